"""Turns the output of the benchmarks into the tables of the manual."""

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

Finding = dict[str, Any]
STORES = ("ringhold", "etcd")
# By the number of Go clients, where 0 stands for the Java client, and by the number of callers.
CALLERS = {
    (64, 64): "64 Go clients with one caller each",
    (0, 64): "64 callers in one Java client",
    (1, 1): "one caller in Go",
    (0, 1): "one caller in Java",
}
# The figures of the scenario beyond-memory: their names in its output and in the manual, and their formats.
BEYOND_MEMORY_ROWS = (
    ("load", "load, puts a second", ",.0f"),
    ("load_pause", "longest pause in the load, s", ".2f"),
    ("overwrite", "overwriting a tenth, puts a second", ",.0f"),
    ("gets", "gets a second, with an empty page cache", ",.0f"),
    ("get_p99", "their p99, ms", ".1f"),
    ("threads", "threads", ",.0f"),
    ("open_files", "open files and sockets", ",.0f"),
    ("heap", "live heap, MiB", ",.0f"),
    ("start", "start after SIGKILL under writes, s", ".1f"),
    ("delete", "deleting half, deletes a second", ",.0f"),
    ("overwrite_tables", "tables before the deletes, GB", ".1f"),
    ("delete_tables", "tables after them, GB", ".1f"),
    ("backup", "backup of the rest at full speed, s", ",.0f"),
    ("backup_requests", "puts and gets a second meanwhile", ",.0f"),
    ("backup_p99", "their p99, ms", ".1f"),
)


class Run:
    """The findings of one call of `bench --json`."""

    def __init__(self, output: str) -> None:
        self.findings: list[Finding] = [json.loads(line) for line in output.splitlines() if line.startswith("{")]

    def one(self, **wanted: object) -> Finding:
        found = [finding for finding in self.findings if wanted.items() <= finding.items()]
        if len(found) != 1:
            raise ValueError(f"the run has {len(found)} findings with {wanted}")
        return found[0]

    def cell(self, store: str, workload: str, clients: int = 0, callers: int = 64) -> Finding:
        return self.one(store=store, workload=workload, go_clients=clients, outstanding=callers)

    def ratio(self, other: str, workload: str, clients: int = 0, callers: int = 64) -> str:
        found = self.one(store=other, workload="ratio", of=workload, go_clients=clients, outstanding=callers)
        return f"{found['median']:.2f} ({found['low']:.2f} to {found['high']:.2f})"


def fill(page: str, content: Mapping[str, str]) -> str:
    """Replaces what stands between `<!-- measured: NAME -->` and the next `<!-- end -->`, for each name in `content`."""
    pattern = rf"(<!-- measured: ({'|'.join(content)}) -->).*?(<!-- end -->)"
    return re.sub(pattern, lambda at: f"{at[1]}\n{content[at[2]]}\n\n{at[3]}", page, flags=re.DOTALL)


def table(head: Sequence[str], rows: Iterable[Sequence[object]], numeric: bool = True) -> str:
    def line(cells: Sequence[object]) -> str:
        return f"| {' | '.join(map(str, cells))} |"

    return "\n".join([line(head), "|---|" + ("--:|" if numeric else "---|") * (len(head) - 1), *map(line, rows)])


def rate(finding: Finding) -> str:
    """A failed request is never left out of a table."""
    failed = f" ({finding['errors']:,} failed)" if finding.get("errors") else ""
    return f"{finding['operations_per_second']:,.0f}{failed}"


def p99(finding: Finding) -> str:
    return f"{finding['p99_micros'] / 1000:.1f}"


def pause(finding: Finding) -> str:
    return f"{finding['pause_millis'] / 1000:.2f} s"


def beyond_memory_blocks(outputs: Mapping[str, str]) -> dict[str, str]:
    found = Run(outputs["beyond-memory"]).one(workload="large-beyond-memory")
    return {"beyond-memory-headline": beyond_memory_headline(found), "beyond-memory": beyond_memory(found)}


def large_cluster_blocks(outputs: Mapping[str, str]) -> dict[str, str]:
    cold_reads, slow_puts = (Run(outputs[name]).one(workload=f"large-{name}") for name in ("cold-reads", "slow-disk-puts"))
    return {"large-restarts": large_restarts(Run(outputs["large-restarts"])), "slow-volume": slow_volume(cold_reads, slow_puts)}


def in_memory_blocks(outputs: Mapping[str, str]) -> dict[str, str]:
    one, variants = Run(outputs["one-shard"]), Run(outputs["variants"])
    by_shards = {1: one, 12: Run(outputs["twelve-shards"])}
    return {
        "in-memory-headline": in_memory_headline(one, by_shards[12]),
        "throughput": throughput(one),
        "restarts": restarts(one),
        "overload": overload(one.one(workload="overload")),
        "shards": shards(by_shards, [(workload, clients) for workload in ("put", "get") for clients in (64, 0)]),
        "transactions": shards(by_shards, [("transfer", 0)]),
        "warm-up": warm_up(one),
        "available": available(variants),
        "tls": tls(variants),
        "locks": locks(one),
        "backup": backup(json.loads(outputs["backup"])),
    }


def scaling_blocks(outputs: Mapping[str, str]) -> dict[str, str]:
    return {"scaling": scaling(Run(outputs["scaling"]))}


def in_memory_headline(one: Run, twelve: Run) -> str:
    def medians(run: Run, clients: int, callers: int) -> list[str]:
        return [run.ratio("etcd", workload, clients, callers).partition(" ")[0] for workload in ("put", "get")]

    rows = [[f"one shard, {CALLERS[kind]}", *medians(one, *kind)] for kind in ((64, 64), (0, 64), (1, 1))]
    rows.append([f"twelve shards, {CALLERS[64, 64]}", *medians(twelve, 64, 64)])
    ours, theirs = (pause(one.one(store=store, workload="failover")) for store in STORES)
    return table(["times the rate of etcd", "puts", "linearizable gets"], rows) + f"\n\nAfter the leader is killed, writes pause for {ours}, and in etcd for {theirs}."


def beyond_memory_headline(found: Finding) -> str:
    head = ["one node with a heap of 1 GiB", "puts a second", "gets a second, from the disk", "start after SIGKILL"]
    row = [f"{found['data_large']:.0f} GB of data", f"{found['overwrite_large']:,.0f}", f"{found['gets_large']:,.0f}", f"{found['start_large']:.1f} s"]
    return table(head, [row])


def beyond_memory(found: Finding) -> str:
    def row(name: str, title: str, form: str) -> list[str]:
        growth = found.get(f"{name}_growth")
        return [title, format(found[f"{name}_small"], form), format(found[f"{name}_large"], form), "" if growth is None else f"{growth:.2f}"]

    head = ["one node", f"{found['data_small']:.0f} GB", f"{found['data_large']:.0f} GB", "growth"]
    return table(head, [row(*figure) for figure in BEYOND_MEMORY_ROWS])


def large_restarts(run: Run) -> str:
    def row(scenario: str, title: str) -> list[str]:
        found = run.one(workload=f"large-{scenario}")
        whole, sent = f"{found['recovery_millis'] / 1000:.0f} s", f"{found['sent_bytes'] / 1e9:.1f} GB"
        return [title, whole, sent, f"{found['share']:.2f}", pause(found), f"{found['errors']:,}"]

    rows = [row("absence", "a follower is away for 60 s"), row("roll", "each node in turn is away for 30 s (the longest recovery)"), row("rebuild", "a follower loses its disk")]
    return table(["4 GB on three nodes", "time until whole", "tables sent", "share of the earlier write rate", "longest pause", "failed requests"], rows)


def slow_volume(reads: Finding, puts: Finding) -> str:
    def rates(workload: str) -> list[str]:
        lone = reads[f"{workload}_1_caller"]
        return [f"{lone:,.0f}", f"{lone * reads[f'{workload}_16_callers']:,.0f}", f"{lone * reads[f'{workload}_16_clients']:,.0f}"]

    head = ["operations a second, with a disk latency of 4 ms", "one caller", "16 callers in one client", "16 clients"]
    writes = f"On a volume with a latency of 1 ms and 125 MB/s, one node with 6 GB of data sustains {puts['puts']:,.0f} puts a second, or {puts['records']:.1f} MB/s of records."
    return table(head, [["gets", *rates("get")], ["increments", *rates("increment")]]) + f"\n\n{writes} Its longest pause is {puts['longest_pause'] / 1000:.2f} s."


def throughput(run: Run) -> str:
    rows = []
    for kind, name in CALLERS.items():
        for workload in ("put", "get"):
            ours, theirs = (run.cell(store, workload, *kind) for store in STORES)
            rows.append([f"{workload}, {name}", rate(ours), rate(theirs), run.ratio("etcd", workload, *kind), p99(ours), p99(theirs)])
    return table([f"beside etcd {next(one['version'] for one in run.findings if 'version' in one)}", "operations a second", "etcd", "times etcd", "p99, ms", "etcd's p99, ms"], rows)


def locks(run: Run) -> str:
    handovers = [f"{run.one(store=store, workload='locks')['handovers_per_second']:,.0f}" for store in STORES]
    return table(["8 Java clients", "Ringhold", "etcd's Lock service"], [["handovers a second", *handovers]])


def restarts(run: Run) -> str:
    kills, rolls = ([run.one(store=store, workload=workload) for store in STORES] for workload in ("failover", "roll"))
    rows = [
        ["pause after SIGKILL of the leader, median of five", *map(pause, kills)],
        ["the longest of the five", *(f"{max(kill['pauses_millis']) / 1000:.2f} s" for kill in kills)],
        ["longest pause in a rolling restart", *map(pause, rolls)],
        ["requests that failed in that restart", *(f"{roll['errors']:,} of {roll['requests']:,}" for roll in rolls)],
        ["puts a second in that restart, as a share of the rate before", *(f"{roll['share']:.2f}" for roll in rolls)],
    ]
    return table(["what", "Ringhold", "etcd"], rows)


def overload(found: Finding) -> str:
    best = found["best_operations_per_second"]
    rows = [
        ["best puts a second", f"{best:,}"],
        ["callers that saturate the cluster", f"{found['saturating']:,}"],
        ["share of the best rate with four times as many", f"{found['operations_per_second'] / best:.2f}"],
        ["failed requests", f"{found['errors']:,}"],
        ["leader changes", found["leader_changes"]],
        ["largest live heap of a node, before and after", f"{max(found['heap_mib_before'])} and {max(found['heap_mib_after'])} MiB"],
    ]
    return table(["under overload", "Ringhold"], rows)


def shards(runs: Mapping[int, Run], loads: Sequence[tuple[str, int]]) -> str:
    """Each load is a workload, and the number of Go clients that its 64 callers use."""
    rows = []
    for workload, clients in loads:
        for count, run in runs.items():
            ours = run.cell("ringhold", workload, clients)
            name = f"{workload}, {CALLERS[clients, 64]}"
            rows.append([name, count, rate(ours), run.ratio("etcd", workload, clients), p99(ours), f"{ours['server_cpu_micros_per_operation']:,.0f}"])
    return table(["load", "shards", "operations a second", "times etcd", "p99, ms", "processor time of the servers, µs"], rows)


def scaling(run: Run) -> str:
    def share(client: str, workload: str, grown: bool, nodes: int) -> str:
        [found] = [one for one in run.findings if (one["client"], one["of"], one["grown"], one["cluster"]["nodes"]) == (client, workload, grown, nodes)]
        failed = found["cluster"]["errors"] + found["control"]["errors"]
        return f"{found['times_control']:.2f}" + (f" ({failed:,} failed)" if failed else "")

    rows = [
        [f"{client.title()} {workload}s", share(client, workload, True, 6), share(client, workload, False, 9)]
        for client in ("java", "go")
        for workload in ("put", "get")
    ]
    return table(["share of the control's capacity", "six nodes, grown from three", "nine nodes"], rows)


def warm_up(run: Run) -> str:
    starts = [run.one(store=store, workload="warmup") for store in STORES]
    rows = [
        ["operations in the first 30 s", *(f"{start['initial_operations']:,}" for start in starts)],
        ["rate after 30 s, as a share of the warm rate", *(f"{start['early_operations_per_second'] / start['operations_per_second']:.2f}" for start in starts)],
        ["processors that the three idle nodes use", *(f"{run.one(store=store, workload='idle')['server_processors']:.3f}" for store in STORES)],
    ]
    return table(["what", "Ringhold", "etcd"], rows)


def available(run: Run) -> str:
    rows = [[f"{workload}s a second", *(rate(run.cell(store, workload)) for store in ("available", "ringhold"))] for workload in ("put", "get")]
    return table([CALLERS[0, 64], "AVAILABLE", "STRONG, one shard"], rows)


def tls(run: Run) -> str:
    rows = [[workload, rate(run.cell("tls", workload)), run.ratio("ringhold", workload)] for workload in ("put", "get")]
    return table([CALLERS[0, 64], "operations a second with TLS", "share of the plain cluster's rate"], rows)


def backup(found: Finding) -> str:
    rows = [[step, f"{found[f'{step}, s']} s", f"{found[f'{step}, peak MiB of kv']:.0f} MiB"] for step in ("backup", "verify", "restore")]
    rows += [["one `cp` of the repository, and `sync`", f"{found['cp and sync, s']} s", ""], ["three such copies", f"{found['3 x cp and sync, s']} s", ""]]
    return table([f"{found['GB']} GB", "time", "peak resident memory of `kv`"], rows)

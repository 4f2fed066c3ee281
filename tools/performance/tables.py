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
    (1, 64): "64 callers in one Go client",
    (0, 64): "64 callers in one Java client",
    (1, 1): "one caller in Go",
    (0, 1): "one caller in Java",
}
# The titles of rows of `bench storage`, and their names in the manual.
ENGINE_ROWS = {
    "get, there": "get",
    "get, not there": "get of an absent key",
    "seek and 100 rows": "seek and 100 rows",
    "scan of all, a row": "scan",
    "the same backwards, a row": "reverse scan",
    "get, there, 1/10": "get, with a cache of a tenth of the data",
    "seek and 100 rows, 1/10": "seek and 100 rows, with that cache",
    "get, 10 MB/s are written": "get, while 10 MB/s are written",
    "apply, no log": "write without a log",
    "load until settled": "load, until nothing is left to be compacted",
}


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
    """Replaces what stands between each `<!-- measured: NAME -->` and the next `<!-- end -->`."""
    return re.sub(r"(<!-- measured: ([\w-]+) -->).*?(<!-- end -->)", lambda at: f"{at[1]}\n{content[at[2]]}\n\n{at[3]}", page, flags=re.DOTALL)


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


def blocks(outputs: Mapping[str, str]) -> dict[str, str]:
    one, variants = Run(outputs["one-shard"]), Run(outputs["variants"])
    by_shards = {1: one, 3: Run(outputs["three-shards"]), 12: Run(outputs["twelve-shards"])}
    return {
        "headline": headline(one, by_shards[3]),
        "throughput": throughput(one),
        "ycsb": ycsb(one),
        "restarts": restarts(one),
        "overload": overload(one.one(workload="overload")),
        "shards": shards(by_shards, ("put", "get")),
        "transactions": shards(by_shards, ("transfer",)),
        "scaling": scaling(Run(outputs["scaling"])),
        "warm-up": warm_up(one),
        "available": available(variants),
        "tls": tls(variants),
        "locks": locks(one),
        "backup": backup(json.loads(outputs["backup"])),
        "engine": engine(outputs["engine"]),
        "beyond-memory": beyond_memory(outputs["engine"]),
    }


def headline(one: Run, three: Run) -> str:
    def medians(run: Run, clients: int, callers: int) -> list[str]:
        return [run.ratio("etcd", workload, clients, callers).partition(" ")[0] for workload in ("put", "get")]

    rows = [[f"one shard, {CALLERS[kind]}", *medians(one, *kind)] for kind in ((64, 64), (0, 64), (1, 1))]
    rows.append([f"three shards, {CALLERS[0, 64]}", *medians(three, 0, 64)])
    ours, theirs = (pause(one.one(store=store, workload="failover")) for store in STORES)
    return table(["times the rate of etcd", "puts", "linearizable gets"], rows) + f"\n\nAfter the leader is killed, writes pause for {ours}, and in etcd for {theirs}."


def throughput(run: Run) -> str:
    rows = []
    for kind, name in CALLERS.items():
        for workload in ("put", "get"):
            ours, theirs = (run.cell(store, workload, *kind) for store in STORES)
            rows.append([f"{workload}, {name}", rate(ours), rate(theirs), run.ratio("etcd", workload, *kind), p99(ours), p99(theirs)])
    return table([f"beside etcd {next(one['version'] for one in run.findings if 'version' in one)}", "operations a second", "etcd", "times etcd", "p99, ms", "etcd's p99, ms"], rows)


def ycsb(run: Run) -> str:
    def columns(workload: str, callers: int) -> list[str]:
        return [rate(run.cell("ringhold", workload, 0, callers)), run.ratio("etcd", workload, 0, callers)]

    rows = [[letter.upper(), *columns(f"ycsb-{letter}", 64), *columns(f"ycsb-{letter}", 1)] for letter in "abcdef"]
    return table(["workload", "64 callers, operations a second", "times etcd", "one caller, operations a second", "times etcd"], rows)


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


def shards(runs: Mapping[int, Run], workloads: Sequence[str]) -> str:
    rows = []
    for workload in workloads:
        for count, run in runs.items():
            ours = run.cell("ringhold", workload)
            processor = f"{ours['server_cpu_micros_per_operation']:,.0f}"
            rows.append([f"{workload}, {count} {'shard' if count == 1 else 'shards'}", rate(ours), run.ratio("etcd", workload), p99(ours), processor])
    return table([CALLERS[0, 64], "operations a second", "times etcd", "p99, ms", "processor time of the servers, µs"], rows)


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
    rows = [
        [f"{workload}, {CALLERS[clients, 64]}", *(rate(run.cell(store, workload, clients)) for store in ("available", "ringhold"))]
        for clients in (64, 0)
        for workload in ("put", "get")
    ]
    return table(["operations a second", "AVAILABLE", "STRONG, three shards"], rows)


def tls(run: Run) -> str:
    rows = [
        [f"{workload}, {CALLERS[clients, 64]}", rate(run.cell("tls", workload, clients)), run.ratio("ringhold", workload, clients)]
        for clients in (64, 0)
        for workload in ("put", "get")
    ]
    return table(["three shards", "operations a second with TLS", "share of the plain cluster's rate"], rows)


def backup(found: Finding) -> str:
    rows = [[step, f"{found[f'{step}, s']} s", f"{found[f'{step}, peak MiB of kv']:.0f} MiB"] for step in ("backup", "verify", "restore")]
    rows += [["one `cp` of the repository, and `sync`", f"{found['cp and sync, s']} s", ""], ["three such copies", f"{found['3 x cp and sync, s']} s", ""]]
    return table([f"{found['GB']} GB", "time", "peak resident memory of `kv`"], rows)


def engine_rows(output: str, section: str) -> dict[str, tuple[float, float]]:
    """Returns our mean in nanoseconds and the ratio to RocksDB, by the title of the row."""
    text = output.partition(f"\n{section}: ")[2].partition("\n\n")[0]
    rows = re.findall(r"^(\S.*?) *\| *([\d,]+) .*\| ([\d.]+) x", text, re.MULTILINE)
    return {title: (float(mean.replace(",", "")), float(ratio)) for title, mean, ratio in rows}


def engine(output: str) -> str:
    small, large = engine_rows(output, "RANDOM"), engine_rows(output, "LARGE")
    rows = [[name, f"{small[title][1]:.2f}", f"{large[title][1]:.2f}", f"{small[title][0] / 1000:.2f}"] for title, name in ENGINE_ROWS.items()]
    return table(["times as fast as RocksDB", "16 + 100 B", "16 B + 8 KiB", "µs for 16 + 100 B"], rows)


def beyond_memory(output: str) -> str:
    rows = [[ENGINE_ROWS[title.removesuffix(", 10 x")], f"{ratio:.2f}", f"{mean / 1000:.1f}"] for title, (mean, ratio) in engine_rows(output, "BEYOND_MEMORY").items()]
    return table(["beyond memory", "times as fast as RocksDB", "µs"], rows)

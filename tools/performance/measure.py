"""Measures the figures of docs/reference/performance.md, and writes them and the plot into the manual.

It needs Linux, Go, cc, openssl and a quiet machine. All parts take about four hours, and those with large data need 60 GB of disk.
A second call continues where the first one stopped.
"""

import argparse
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path

import tables

ROOT = Path(__file__).resolve().parents[2]
PAGES = ("docs/reference/performance.md", "README.md")
PLOT = "scaling.svg"
BENCH = "testing/kv-bench/bench"
ROUNDS = "--json --keys 2000 --rounds 31 --seconds 1 --warm-up 0.25"


@dataclass(frozen=True)
class Part:
    """Runs that share one commit and one machine, and the function that makes the manual's tables from their output."""

    runs: Mapping[str, str]
    blocks: Callable[[Mapping[str, str]], dict[str, str]]
    free_disk_gb_min: int


PARTS = {
    "beyond-memory": Part({"beyond-memory": f"{BENCH} --json --large beyond-memory"}, tables.beyond_memory_blocks, free_disk_gb_min=60),
    "large-cluster": Part(
        {
            "large-restarts": f"{BENCH} --json --large absence,roll,rebuild",
            "cold-reads": f"{BENCH} --json --large cold-reads",
            "slow-disk-puts": f"{BENCH} --json --large slow-disk-puts",
        },
        tables.large_cluster_blocks,
        free_disk_gb_min=60,
    ),
    "in-memory": Part(
        {
            "one-shard": f"{BENCH} {ROUNDS} --prime 200 --go-clients 64,0 --outstanding 64,1 --workloads put,get,transfer"
            " --only warmup,throughput,locks,overload,roll,failover",
            "twelve-shards": f"{BENCH} {ROUNDS} --prime 480 --go-clients 64,0 --outstanding 64 --workloads put,get,transfer --only throughput --shards 12",
            "variants": f"{BENCH} {ROUNDS} --prime 120 --outstanding 64 --workloads put,get --tls --available",
            "backup": "tools/measure-restore 0.5",
        },
        tables.in_memory_blocks,
        free_disk_gb_min=10,
    ),
    "scaling": Part(
        {
            "scaling": f"{BENCH} --json --keys 2000 --rounds 12 --seconds 1 --warm-up 0.3 --prime 40 --only scaling"
            " --server-flags='-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m'"
        },
        tables.scaling_blocks,
        free_disk_gb_min=10,
    ),
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", choices=PARTS, help="measure and write only this part")
    parser.add_argument("--results", type=Path, metavar="DIR", help="where the output of the runs is kept; default: target/performance/COMMIT")
    options = parser.parse_args()
    results = options.results or ROOT / "target/performance" / git("rev-parse", "--short=8", "HEAD")
    results.mkdir(parents=True, exist_ok=True)
    blocks: dict[str, str] = {}
    for name in [options.only] if options.only else PARTS:
        blocks |= measure_part(name, results)
    # The pages change last, because a run needs a checkout without changes.
    pages = {page: (ROOT / page).read_text() for page in PAGES}
    if missing := [name for name in blocks if not any(f"<!-- measured: {name} -->" in text for text in pages.values())]:
        sys.exit(f"performance: no page was changed, because none has a marker for {', '.join(missing)}. Add them, and repeat the command with --results {results}")
    for page, text in pages.items():
        (ROOT / page).write_text(tables.fill(text, blocks))
    if "scaling" in blocks:
        shutil.copy(results / PLOT, ROOT / "docs/pictures")
    print(f"performance: wrote the tables of {' and '.join(PAGES)}. Check that the text around them, and LIMITATIONS.md, are still true", file=sys.stderr)


def measure_part(name: str, results: Path) -> dict[str, str]:
    """Carries out the runs that have no output in `results` yet, and returns the part's blocks for the pages."""
    part = PARTS[name]
    origin = results / f"{name}-origin.json"
    for number, (run, command) in enumerate(part.runs.items(), 1):
        if not (results / run).exists():
            require_same_origin(origin)
            if (free := shutil.disk_usage(ROOT).free / 1e9) < part.free_disk_gb_min:
                sys.exit(f"performance: stopped: {name} needs {part.free_disk_gb_min} GB of disk, and {free:.0f} GB are free. Make room, and repeat the command")
            print(f"performance: {name}, run {number} of {len(part.runs)}: {command}", file=sys.stderr)
            measure(run, command, results)
    return part.blocks({run: (results / run).read_text() for run in part.runs}) | {
        f"{name}-origin": tables.table(["what", "value"], json.loads(origin.read_text()).items(), numeric=False),
        f"{name}-commands": "\n".join(["```", *part.runs.values(), "```"]),
    }


def git(*arguments: str) -> str:
    return subprocess.check_output(["git", *arguments], cwd=ROOT, text=True).strip()


def require_same_origin(file: Path) -> None:
    """All runs of a part are of one commit and one machine."""
    if git("status", "--porcelain"):
        sys.exit("performance: stopped: the checkout has uncommitted changes or new files, so the figures would belong to no commit. Commit or stash them")
    models = re.findall(r"^model name\s*: (.*)", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    java = Path(subprocess.check_output([ROOT / "tools/find-jdk"], text=True).strip(), "bin/java")
    origin = {
        "commit": f"`{git('rev-parse', '--short=8', 'HEAD')}`",
        "processors": f"{len(os.sched_getaffinity(0))} of {models[0] if models else os.uname().machine}",
        "memory": f"{os.sysconf('SC_PHYS_PAGES') * os.sysconf('SC_PAGE_SIZE') / 2**30:.0f} GiB",
        "Java": subprocess.check_output([java, "--version"], text=True).splitlines()[0],
    }
    if file.exists() and json.loads(file.read_text()) != origin:
        sys.exit(f"performance: stopped: the runs in {file.parent} are of another commit or machine. Name an empty directory with --results")
    file.write_text(json.dumps(origin))


def measure(name: str, command: str, results: Path) -> None:
    # The output gets its name only when the run has succeeded, so that a later call repeats an unfinished run.
    unfinished = results / f"{name}.unfinished"
    # KV_TRAINING would give the servers a shorter training than users get.
    environment = {key: value for key, value in os.environ.items() if key != "KV_TRAINING"}
    with unfinished.open("w") as output:
        code = subprocess.call(shlex.split(command), cwd=ROOT, env=environment, stdout=output)
    if code:
        sys.exit(f"performance: the run {name} failed with exit code {code}, and no page was changed. See above, and {unfinished}")
    if name == "scaling":
        shutil.copy(ROOT / "testing/kv-bench/target" / PLOT, results)
    unfinished.rename(results / name)


if __name__ == "__main__":
    main()

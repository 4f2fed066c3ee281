"""Measures the figures of docs/reference/performance.md, and writes them and the plot into the manual.

It needs Linux, Go, cc, openssl, 60 GB of disk, a quiet machine and about three hours. A second call continues where the first one stopped.
"""

import argparse
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import tables

ROOT = Path(__file__).resolve().parents[2]
PAGES = ("docs/reference/performance.md", "README.md")
PLOT = "scaling.svg"
BENCH = "testing/kv-bench/bench"
ROUNDS = "--json --keys 2000 --rounds 31 --seconds 1 --warm-up 0.25"
RUNS = {
    "beyond-memory": f"{BENCH} --json --large beyond-memory",
    "large-restarts": f"{BENCH} --json --large absence,roll,rebuild",
    "cold-reads": f"{BENCH} --json --large cold-reads",
    "slow-disk-puts": f"{BENCH} --json --large slow-disk-puts",
    "one-shard": f"{BENCH} {ROUNDS} --prime 200 --go-clients 64,0 --outstanding 64,1 --workloads put,get,transfer"
    " --only warmup,throughput,locks,overload,roll,failover",
    "twelve-shards": f"{BENCH} {ROUNDS} --prime 480 --go-clients 64,0 --outstanding 64 --workloads put,get,transfer --only throughput --shards 12",
    "variants": f"{BENCH} {ROUNDS} --prime 120 --outstanding 64 --workloads put,get --tls --available",
    "scaling": f"{BENCH} --json --keys 2000 --rounds 12 --seconds 1 --warm-up 0.3 --prime 40 --only scaling"
    " --server-flags='-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m'",
    "backup": "tools/measure-restore 0.5",
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--results", type=Path, metavar="DIR", help="where the output of the runs is kept; default: target/performance/COMMIT")
    results = parser.parse_args().results or ROOT / "target/performance" / git("rev-parse", "--short=8", "HEAD")
    results.mkdir(parents=True, exist_ok=True)
    for number, name in enumerate(RUNS, 1):
        if not (results / name).exists():
            require_same_origin(results / "origin.json")
            print(f"performance: run {number} of {len(RUNS)}: {RUNS[name]}", file=sys.stderr)
            measure(name, results)
    blocks = tables.blocks({name: (results / name).read_text() for name in RUNS})
    blocks["origin"] = tables.table(["what", "value"], json.loads((results / "origin.json").read_text()).items(), numeric=False)
    blocks["commands"] = "\n".join(["```", *RUNS.values(), "```"])
    for page in PAGES:
        (ROOT / page).write_text(tables.fill((ROOT / page).read_text(), blocks))
    shutil.copy(results / PLOT, ROOT / "docs/pictures")
    print(f"performance: wrote the tables of {' and '.join(PAGES)}. Check that the text around them, and LIMITATIONS.md, are still true", file=sys.stderr)


def git(*arguments: str) -> str:
    return subprocess.check_output(["git", *arguments], cwd=ROOT, text=True).strip()


def require_same_origin(file: Path) -> None:
    """All runs of a page are of one commit and one machine."""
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


def measure(name: str, results: Path) -> None:
    # The output gets its name only when the run has succeeded, so that a later call repeats an unfinished run.
    unfinished = results / f"{name}.unfinished"
    # KV_TRAINING would give the servers a shorter training than users get.
    environment = {key: value for key, value in os.environ.items() if key != "KV_TRAINING"}
    with unfinished.open("w") as output:
        code = subprocess.call(shlex.split(RUNS[name]), cwd=ROOT, env=environment, stdout=output)
    if code:
        sys.exit(f"performance: the run {name} failed with exit code {code}, and no page was changed. See above, and {unfinished}")
    if name == "scaling":
        shutil.copy(ROOT / "testing/kv-bench/target" / PLOT, results)
    unfinished.rename(results / name)


if __name__ == "__main__":
    main()

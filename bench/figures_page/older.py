"""Builds an older commit, and measures a program of any commit in the same way."""

import csv
import json
import pathlib
import resource
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Sequence

ROOT = pathlib.Path(__file__).resolve().parents[2]
SCENARIOS = 500
CASES = "^simulation/servers:5/"


def output_of(command: Sequence[str | pathlib.Path]) -> str:
    return subprocess.run(command, cwd=ROOT, check=True, capture_output=True, text=True).stdout


def checkout(commit: str) -> pathlib.Path:
    """The folder stays for the next time."""
    name = output_of(["git", "rev-parse", "--short=12", "--verify", commit + "^{commit}"]).strip()
    folder = ROOT / "out/against" / name
    if not folder.exists():
        output_of(["git", "worktree", "add", "--detach", folder, name])
    return folder


def build(folder: pathlib.Path, *targets: str) -> pathlib.Path:
    """Returns the folder of the release build."""
    steps = f"source tools/lib.sh; install_packages; build release {shlex.join(targets)}"
    if folder != ROOT:  # the compiler may be newer than the commit
        steps = f"unset WAVETANK_WERROR; {steps}"
    subprocess.run(["bash", "-euo", "pipefail", "-c", steps], cwd=folder, check=True,
                   stdout=sys.stderr)
    return folder / "build/release"


def deliveries(program: pathlib.Path) -> dict[str, float]:
    """Deliveries or simulated seconds per CPU second, by case."""
    told = output_of([program, f"--benchmark_filter={CASES}", "--benchmark_min_time=0.5",
                      "--benchmark_format=json"])
    runs = json.loads(told[told.index("{"):])["benchmarks"]
    return {run["name"].split("/", 1)[1].removesuffix("/manual_time"):
            run["deliveries/cpu_s" if "/load:1/" in run["name"] else "sim_s/cpu_s"] for run in runs}


def printed_scenarios(build_folder: pathlib.Path, count: int = SCENARIOS) -> pathlib.Path:
    """A folder with scenarios of that build's swarm, so that all builds get the same work."""
    folder = build_folder / f"printed-{count}"
    folder.mkdir(exist_ok=True)
    for seed in range(1, count + 1):
        (folder / f"{seed}.textproto").write_text(output_of(
            [build_folder / "wavetank", "run", "--swarm", "--seed", str(seed), "--print-scenario"]))
    return folder


def scenarios_per_second(program: pathlib.Path, folder: pathlib.Path) -> dict[str, float]:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    output_of([program, "run", folder, "--jobs", "1", "--quiet"])
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    seconds = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    count = len(list(folder.glob("*.textproto")))
    return {f"{count} scenarios": count / seconds}


def throughput(program: pathlib.Path, seconds: int) -> dict[str, float]:
    """Messages/s, by case. Each build has its own load generator."""
    options = ["--payload", "4,640,4096", "--concurrency", "1,64,256", "--repeats", "1",
               "--format", "csv", "--duration", f"{seconds}s", "--warmup-duration", "300ms"]
    with tempfile.TemporaryDirectory() as folder:
        told = output_of([program, "bench", "cluster", "--results", f"{folder}/results",
                          *options])
    return {f"{row['payload_bytes']} B, {row['concurrency']} in flight":
            int(row["acknowledged"]) * 1e9 / int(row["elapsed_ns"])
            for row in csv.DictReader(told.splitlines())}

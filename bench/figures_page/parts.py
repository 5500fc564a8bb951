"""Builds and runs the programs that measure the parts of the page."""

import datetime
import functools
import itertools
import json
import os
import pathlib
import platform
import re
import shlex
import subprocess
import sys
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from . import depth, noise, published, release, results, searches, sections, start
from .sections import Section

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/figures.md"
README = ROOT / "README.md"
PROGRAMS = ROOT / "build/release"
QUICK_PLAN = "bench/figures_page/quick.textproto"
CLUSTER_PLANS = ("bench/figures_page/headline.textproto", "bench/plans/tables.textproto")
QUICK_BUG = "C01"
QUICK_UPSTREAM_BUG = "e07"
CONTROL_SEEDS = 2000
# The sources of each thorough adapter, below scenarios/systems.
ADAPTERS = (["etcd/*.go"], ["hashicorp/*.go"],
            ["libraft/adapter.cc", "libraft/thorough.cc", "libraft/common.h"])
# Options, payloads, and messages in flight. The model was not tuned to the last six.
PREDICTED = (("--servers 3", "200,4096", "4,256"),
             ("--servers 3 --delay 2ms", "200,4096", "4,256"),
             ("--servers 5 --delay 10ms --reads 50", "200,4096", "4,256"),
             ("--servers 5", "1000", "16"),
             ("--servers 7", "100", "64"),
             ("--servers 3 --reads 50", "2000", "32"),
             ("--servers 5 --reads 20", "64", "2"),
             ("--servers 3 --delay 1ms", "8192", "128"),
             ("--servers 9 --delay 5ms --reads 90", "500", "8"))

Command = Sequence[str | pathlib.Path]


class Failed(Exception):
    """A program gave no results."""


class Run(NamedTuple):
    folder: pathlib.Path  # for the raw results and the servers' data
    quick: bool
    rounds: noise.Rounds

    def new_file(self, suffix: str) -> pathlib.Path:
        return self.folder / f"{len(list(self.folder.glob('*' + suffix))) + 1:03}{suffix}"

    def plans(self, *files: str) -> list[str]:
        return [(ROOT / file).read_text() for file in ([QUICK_PLAN] if self.quick else files)]


def say(text: str) -> None:
    print(f"== {text}", file=sys.stderr, flush=True)


def call(command: Command, codes: Sequence[int] = (0,)) -> str:
    """Returns the output of the command. Its progress and errors go to our standard error."""
    ended = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, text=True, check=False)
    if ended.returncode not in codes:
        print(ended.stdout, end="", file=sys.stderr)
        raise Failed(f"'{shlex.join(map(str, command))}' ended with {ended.returncode}")
    return ended.stdout


def measure(command: Command, file: pathlib.Path) -> pathlib.Path:
    """Runs a command that writes `file`. The file tells the reason of the exit codes 1 and 2."""
    os.sync()  # the disk must not be busy with the files of the build
    file.with_suffix(".txt").write_text(call([*command, file], codes=(0, 1, 2)))
    if not file.exists():
        raise Failed(f"{command[0]} wrote no results; the lines above tell why")
    return file


def origin(name: str, run: Run, versions: str = "") -> str:
    """The last three paragraphs of a section: its command and commit, hardware, and build."""
    version, *built, commit = call([PROGRAMS / "wavetank", "--version"]).strip().split(", ")
    changed = (ROOT / ".git").exists() and call(
        ["git", "status", "--porcelain", "--untracked-files=no", "--", ".",
         f":!{PAGE.relative_to(ROOT)}", f":!{README.name}"])
    model = re.search(r"^model name\s*: (.*)$", pathlib.Path("/proc/cpuinfo").read_text(), re.M)
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGESIZE")
    today = datetime.datetime.now(datetime.timezone.utc).date()
    return (f"Measured by `bench/figures {'--quick ' if run.quick else ''}{name}` on {today}: "
            f"{version}, {commit}{' and uncommitted changes' if changed else ''}{versions}.\n\n"
            f"Hardware: {model[1] if model else platform.machine()}, {os.cpu_count()} cores, "
            f"{memory / 1e9:.1f} GB, {platform.system()} {platform.release()}.\n\n"
            f"Build: {', '.join(built)}.")


def libraft_version() -> str:
    return "; libraft " + call(["pkg-config", "--modversion", "raft"]).strip()


def rounds_of(plan: str) -> list[str]:
    """A plan for each cell and repeat. All tables must count messages, or none."""
    head, *tables = re.sub(r"#.*", "", plan).split("table {")
    before, repeats, after = re.split(r"repeats: (\d+)", head)
    cells = ["".join(choice) for table in tables for choice in itertools.product(
        *(piece.split(",") if i % 2 else [piece]
          for i, piece in enumerate(re.split(r"[][]", table))))]
    return [f"{before}repeats: 1{after}table {{{cell}" for cell in cells] * int(repeats)


def throughput(command: Command, plans: Sequence[str], run: Run) -> results.Throughput:
    file, kept = run.folder / "round.textproto", []
    rounds = [text for plan in plans for text in rounds_of(plan)]
    for number, text in enumerate(rounds, 1):
        say(f"round {number} of {len(rounds)}")
        file.write_text(text)
        kept.append(run.rounds.run(
            lambda: measure([*command, "--plan", file, "--dir", run.folder, "--results"],
                            run.new_file(".sqlite")), results.samples))
    return results.read_throughput(*kept)


def cluster(run: Run) -> Section:
    command: Command = [PROGRAMS / "wavetank", "bench", "cluster"]
    measured = throughput(command, run.plans(*CLUSTER_PLANS), run)
    return sections.cluster(measured, run.rounds, origin("cluster", run))


def compare(run: Run) -> Section:
    etcd = call(["etcd", "--version"]).splitlines()[0].split()[-1]
    versions = f"; etcd {etcd}{libraft_version()}"
    measured = throughput([PROGRAMS / "wavetank_compare", "--systems", "wavetank,libraft,etcd"],
                          run.plans("bench/compare/figures.textproto"), run)
    return sections.compare(measured, run.rounds, origin("compare", run, versions))


def costs(run: Run) -> Section:
    options = ["--states", "1", "--repeats", "1"] if run.quick else []
    memory = subprocess.run([str(ROOT / "bench/memory"), *options],
                            stdout=subprocess.PIPE, text=True, check=False)
    if memory.returncode:
        say("bench/memory: " + memory.stdout.strip().rpartition("\n")[2])
    recording = call([ROOT / "bench/recording", "--repeats",
                      *(["1"] if run.quick else ["5", "--strict"])])
    return sections.costs(memory.stdout, recording, origin("costs", run), memory.returncode == 0)


def prediction(run: Run) -> Section:
    calibration = run.folder / "calibration.settings"
    run.rounds.run(lambda: call([PROGRAMS / "wavetank", "calibrate", "--to", calibration]))

    def report(options: str, payloads: str, in_flight: str) -> Any:
        return json.loads(call([
            PROGRAMS / "wavetank", "bench", "cluster", "--predict", "--calibration", calibration,
            "--duration", "1s", "--warmup-duration", "300ms", "--payload", payloads,
            "--concurrency", in_flight, "--dir", run.folder, *options.split(),
            "--results", run.new_file(".sqlite"), "--json", "-"]))

    reports = {cells[0]: run.rounds.run(functools.partial(report, *cells), lambda r: r["samples"])
               for cells in (PREDICTED[:1] if run.quick else PREDICTED)}
    return sections.prediction(reports, run.rounds, origin("prediction", run))


def simulator(run: Run) -> Section:
    tables = [run.rounds.run(lambda: call([PROGRAMS / "raft_fixture_bench", "--csv"]))
              for _ in range(1 if run.quick else 3)]
    (run.folder / "simulator.csv").write_text("".join(tables))
    speeds = results.read_speeds(*tables)
    if not any(speed.case.startswith("libraft") for speed in speeds):
        raise Failed("raft_fixture_bench was built without libraft's fixture; install libraft-dev")
    return sections.simulator(speeds, run.rounds, origin("simulator", run, libraft_version()))


def upstream(run: Run) -> Section:
    options = [QUICK_UPSTREAM_BUG] if run.quick else ["--controls", str(CONTROL_SEEDS)]
    file = measure([ROOT / "bench/upstream/hunt", *options, "--out", run.folder, "--json"],
                   run.folder / "upstream.json")
    first_try = json.loads((ROOT / "bench/upstream/first_try.json").read_text())
    lines = [sum(source.read_text().count("\n") for pattern in patterns
                 for source in (ROOT / "scenarios/systems").glob(pattern)) for patterns in ADAPTERS]
    return sections.upstream_bugs(json.loads(file.read_text()), first_try,
                                  0 if run.quick else CONTROL_SEEDS, lines, origin("upstream", run))


def bugs(run: Run) -> Section:
    def hunt(name: str, *options: str) -> results.Hunt:
        command: Command = [ROOT / "tools/mutants", *([QUICK_BUG] if run.quick else []), *options,
                            "--ranges", "1", "--json"]
        return results.read_hunt(measure(command, run.folder / f"{name}.json"))

    return sections.planted_bugs(
        hunt("bugs", "--markdown"), hunt("no-conformance", "--no-conformance", "--runs", "3000"),
        origin("bugs", run))


def last_version() -> tuple[str, str]:
    """With its commit."""
    pinned = {file.parent.name: json.loads(file.read_text())
              for file in ROOT.glob("tools/releases/*/release.json")}
    version = max(pinned, key=lambda name: str(pinned[name]["date"]))
    return version, pinned[version]["commit"]


def deep_bugs(run: Run) -> Section:
    try:
        blocks = depth.measure(*last_version(), run.folder, run.quick)
    except subprocess.CalledProcessError as error:
        raise Failed(str(error)) from error
    return sections.section([*blocks, origin("depth", run)], True)


def published_bugs(run: Run) -> Section:
    try:
        blocks, complete = published.measure(run.folder, run.quick)
    except subprocess.CalledProcessError as error:
        raise Failed(str(error)) from error
    return sections.section([*blocks, origin("published", run)], complete)


def first_start(run: Run) -> Section:
    try:
        blocks = start.measure(*last_version(), run.folder, run.quick)
    except subprocess.CalledProcessError as error:
        raise Failed(str(error)) from error
    return sections.section([*blocks, origin("start", run)], True)


def last_release(run: Run) -> Section:
    try:
        measured = release.measure(*last_version(), run.folder, run.quick, run.rounds)
    except (searches.WrongVerdict, subprocess.CalledProcessError) as error:
        raise Failed(str(error)) from error
    return sections.section([measured.text, origin("release", run)], measured.complete)


class Part(NamedTuple):
    measure: Callable[[Run], Section]
    targets: Sequence[str] = ()  # besides wavetank
    packages: Sequence[str] = ()  # files with lists, besides tools/packages


PARTS = {
    "cluster": Part(cluster),
    "compare": Part(compare, ["wavetank_compare"], ["bench/compare/packages"]),
    "costs": Part(costs, ["cluster_load"]),
    "prediction": Part(prediction),
    "simulator": Part(simulator, ["raft_fixture_bench"], ["bench/compare/packages"]),
    "start": Part(first_start, packages=["tools/packages_for_tests"]),
    "release": Part(last_release,
                    packages=["tools/packages_for_tests", "scenarios/systems/packages"]),
    "published": Part(published_bugs, packages=["scenarios/systems/packages"]),
    "upstream": Part(upstream, packages=["tools/packages_for_tests", "scenarios/systems/packages"]),
    "depth": Part(deep_bugs, packages=["tools/packages_for_tests", "scenarios/systems/packages"]),
    "bugs": Part(bugs, packages=["tools/packages_for_tests"]),
}


def build(names: Sequence[str]) -> None:
    """Installs and builds for all of these parts, so that no compiler runs between measurements."""
    packages = dict.fromkeys(file for name in names for file in PARTS[name].packages)
    targets = [target for name in names for target in PARTS[name].targets]
    steps = ["source tools/lib.sh",
             shlex.join(["install_packages_of", "tools/packages", *packages]) + " >&2",
             shlex.join(["build", "release", "wavetank", *targets]) + " >&2"]
    call(["bash", "-euo", "pipefail", "-c", "; ".join(steps)])

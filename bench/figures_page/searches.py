"""The processor time that two checkouts need for the same jobs, measured in turns."""

import json
import os
import pathlib
import re
import subprocess
from collections.abc import Callable, Sequence
from typing import NamedTuple

from .older import ROOT, build

FIRST_SEED = 41_000_001  # no other search uses these seeds
RANGE = 1000  # seeds; a search for a planted bug ends there, and its time counts
ROUND_SEEDS = 50  # of the swarm, after each seed of any_raft, as in bench/upstream/hunt
SEARCH_SECONDS = 30.0  # for a former bug
Words = Sequence[str | pathlib.Path]

LOAD = """servers: 5 options { entries_per_message_max: 1 } liveness { owed: false } duration: "1s"
clients { count: 8 think { constant: "0s" } mix { put: 1 } }"""
# What grows, its smaller size, and the scenario for a size.
GROWING: dict[str, tuple[int, Callable[[int], str]]] = {
    "servers": (30, lambda size: f"servers: {size}"),
    "clients": (30, lambda size: f"clients {{ count: {size} }}"),
    "steps": (1000, lambda size: 'duration: "0s"\n' + "".join(
        f'step {{ after: "1ms" invoke {{ key: "k{i}" value: "{i}" }} }}\n' for i in range(size))),
    "simulated seconds": (100, lambda size: f'duration: "{size}s"')}


class WrongVerdict(Exception):
    """A run that must pass has not, or a command has failed."""


class Cost(NamedTuple):
    seconds: float  # user and system, with all workers
    peak_bytes: int  # of the largest process
    fails: bool


class Catch(NamedTuple):
    is_made: bool
    seconds: float


class Side:
    """One checkout. `folder` is for the files of its measurements."""

    def __init__(self, tree: pathlib.Path, folder: pathlib.Path) -> None:
        self.tree, self.folder = tree.resolve(), folder
        self.program = self.tree / "build/release/wavetank"
        folder.mkdir(parents=True, exist_ok=True)

    def call(self, *words: str | pathlib.Path, codes: Sequence[int] = (0,)) -> Cost:
        log = self.folder / "last.txt"
        with log.open("w") as output:
            process = subprocess.Popen(words, cwd=self.tree, stdout=output, stderr=output)
            _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        if process.returncode not in codes:
            raise WrongVerdict(f"{words[0]} ended with {process.returncode}; see {log}")
        return Cost(usage.ru_utime + usage.ru_stime, usage.ru_maxrss << 10, process.returncode == 1)

    def run(self, words: Words, first: int, count: int) -> Cost:
        return self.call(self.program, "run", *words, "--seeds", f"{first}..{first + count - 1}",
                         "--jobs", "1")

    def events_per_second(self, words: Words, first: int, count: int) -> float:
        report = self.folder / "runs.json"
        seconds = self.run([*words, "--json", report], first, count).seconds
        runs = json.loads(report.read_text())["runs"]
        return sum(int(run["record"]["events"]) for run in runs) / seconds

    def scenario(self, name: str, text: str) -> pathlib.Path:
        file = self.folder / f"{name.replace(' ', '_')}.textproto"
        file.write_text(f'story: "A measurement."\n{text}\n')
        return file

    def template(self, language: str, library: str) -> pathlib.Path:
        project = self.folder / language
        self.call(self.program, "new", "system", "--language", language, project)
        self.call("make", "-C", project, library)
        return project / library

    def workloads(self) -> dict[str, tuple[Words, int, bool]]:
        """The words of `run`, the seeds of a repeat, and whether events count instead of seeds."""
        programs = build(self.tree, "wavetank", "student")
        labs, go = self.tree / "scenarios/systems/mit_labs", self.folder / "go.so"
        self.call(labs / "build.sh", labs / "example", go)
        election = self.template("c", "libraft.so")
        hundred = (self.tree / "scenarios/library/general/hundred_servers.textproto").read_text()
        large = self.folder / "servers.textproto"
        large.write_text(hundred.replace("servers: 101", "servers: 501"))
        return {
            "Wavetank's Raft in the swarm": (["--swarm"], 400, True),
            "five servers under load": ([self.scenario("load", LOAD)], 20, True),
            "C++ with sockets, in the swarm": (
                ["--swarm", "--system", self.template("cpp", "libsockets.so")], 100, True),
            "Go, in the swarm": (["--swarm", "--system", go], 40, True),
            "a library in C, in the swarm": (
                ["--swarm", "--system", programs / "systems/libstudent.so"], 300, False),
            "the election of `new system`": (
                [election.with_name("election.textproto"), "--system", election], 1000, False),
            "501 servers": ([large], 2, False)}

    def planted_bugs(self) -> set[str]:
        """Those that are hunted in the swarm."""
        return {patch.stem for patch in self.tree.glob("scenarios/bugs/*.patch")
                if "\n# Hunted on: " not in patch.read_text()}

    def catch_planted(self, bug: str, number: int) -> Catch:
        first = FIRST_SEED + number * RANGE
        cost = self.call(self.program.parent / f"mutants/wavetank_{bug}", "run", "--swarm",
                         "--seeds", f"{first}..{first + RANGE - 1}", "--stop-on-failure",
                         codes=(0, 1))
        return Catch(cost.fails, cost.seconds)

    def build_former(self, bugs: Sequence[str]) -> None:
        """That script builds a library for each bug. Its search is given no time."""
        self.call(self.tree / "bench/upstream/hunt", *bugs, "--seconds", "0.001", "--out",
                  self.folder, codes=(0, 1))
        if missing := [bug for bug in bugs if not (self.folder / f"{bug}.so").exists()]:
            raise WrongVerdict(f"{missing[0]} was not built; see {self.folder / 'last.txt'}")

    def catch_former(self, bug: str) -> Catch:
        seconds, first = 0.0, FIRST_SEED
        while seconds < SEARCH_SECONDS:
            for what, count in ("any_raft", 1), ("--swarm", ROUND_SEEDS):
                cost = self.call(self.program, "run", what, "--system", self.folder / f"{bug}.so",
                                 "--seeds", f"{first}..{first + count - 1}", "--jobs", "1",
                                 "--stop-on-failure", codes=(0, 1, 2))
                seconds += cost.seconds
                if cost.fails:
                    return Catch(True, seconds)
            first += ROUND_SEEDS
        return Catch(False, seconds)

    def growth(self, what: str) -> tuple[float, float]:
        """How many times the time and the memory grow, for ten times the size."""
        size, text = GROWING[what]
        small = self.run([self.scenario(what, text(size))], FIRST_SEED, 10)
        large = self.run([self.scenario(what, text(size * 10))], FIRST_SEED, 1)
        return 10 * large.seconds / small.seconds, large.peak_bytes / small.peak_bytes


def former_bugs() -> list[str]:
    missed = re.findall(r"^\w+", (ROOT / "bench/upstream/missed.txt").read_text(), re.MULTILINE)
    return sorted({file.stem for file in ROOT.glob("bench/upstream/*/*.edit")} - set(missed))

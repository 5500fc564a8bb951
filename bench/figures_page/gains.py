"""Measures this tree and its tuned build beside the last release, in turns."""

import collections
import csv
import pathlib
import statistics
import tempfile
from collections.abc import Sequence
from typing import NamedTuple

from . import older

ROUNDS = 9
PLAN = "bench/compare/rates.textproto"


class Gain(NamedTuple):
    what: str
    # For each build, a value for each round: the release, this tree, and perhaps its tuned build.
    rounds: Sequence[Sequence[float]]
    lower_is_better: bool = False

    def ratio(self, build: int) -> float:
        """Above 1 if that build is better than the release. Only turns of a round are compared."""
        pairs = zip(self.rounds[0], self.rounds[build], strict=True)
        return statistics.median(old / new if self.lower_is_better else new / old
                                 for old, new in pairs)


class Incomplete(Exception):
    """A measurement of real servers has failed."""


def simulator(builds: Sequence[pathlib.Path], rounds: int, scenarios: int) -> list[Gain]:
    folder = older.printed_scenarios(builds[0], scenarios)
    values: dict[str, list[list[float]]] = collections.defaultdict(lambda: [[] for _ in builds])
    for _ in range(rounds):
        for i, build in enumerate(builds):
            for what, value in older.scenarios_per_second(build / "wavetank", folder).items():
                values[f"{what} of the swarm, runs"][i].append(value)
        for i, build in enumerate(builds):
            for case, value in older.deliveries(build / "wavetank_bench").items():
                unit = "messages" if "/load:1/" in case else "simulated seconds"
                values[f"`{case}`, {unit}"][i].append(value)
    return [Gain(f"{what} per CPU second", lists) for what, lists in values.items()]


def latencies_in(samples: str, systems: Sequence[str]) -> list[Gain]:
    """`samples` is the CSV of `wavetank bench show`."""
    values: dict[str, list[list[float]]] = collections.defaultdict(lambda: [[] for _ in systems])
    for row in csv.DictReader(samples.splitlines()):
        if row["problem"] or int(row["failed"]):
            raise Incomplete(f"{row['system']}: {row['problem'] or 'messages failed'}")
        what = f"three real servers at {int(row['rate']):,} messages/s, p99 in µs"
        values[what][systems.index(row["system"])].append(int(row["p99_ns"]) / 1e3)
    return [Gain(what, lists, lower_is_better=True) for what, lists in values.items()]


def latencies(builds: Sequence[pathlib.Path], plan: str | pathlib.Path,
              data: pathlib.Path) -> list[Gain]:
    """All builds get the load of this tree, so their latencies have the same meaning."""
    names = [f"build{i}" for i in range(len(builds))]
    systems = ",".join(f"{name}={build / 'wavetank'}" for name, build in zip(names, builds))
    results = data / "latencies.sqlite"
    older.output_of([builds[1] / "wavetank_compare", "--systems", systems, "--plan", plan,
                     "--data", data, "--out", results])
    return latencies_in(
        older.output_of([builds[1] / "wavetank", "bench", "show", results, "--format", "csv"]),
        names)


def measure(quick: bool, data: pathlib.Path) -> list[Gain]:
    """`quick` compares this tree with itself. The servers' data go into the folder `data`."""
    builds = [older.build(folder, "wavetank", "wavetank_bench") for folder
              in (older.ROOT if quick else older.checkout(older.RELEASE_COMMIT), older.ROOT)]
    if quick:
        with tempfile.NamedTemporaryFile("w") as plan:
            plan.write('repeats: 1 duration: "100ms" table { payload_bytes: 4 concurrency: 4 '
                       'rate: 100 }')
            plan.flush()
            return simulator(builds, 1, 20) + latencies(builds, plan.name, data)
    older.output_of([older.ROOT / "tools/tuned", "wavetank_bench"])
    builds.append(older.ROOT / "build/tuned")
    return simulator(builds, ROUNDS, older.SCENARIOS) + latencies(builds, PLAN, data)

"""Measures this tree and its tuned build beside the last release, in turns."""

import collections
import pathlib
from collections.abc import Sequence
from typing import NamedTuple

from . import noise, older, results

ROUNDS = 5
PLAN = "bench/compare/rates.textproto"
QUICK_PLAN = 'repeats: 1 duration: "100ms" table { payload_bytes: 4 concurrency: 4 rate: 100 }'


class Gain(NamedTuple):
    what: str
    # For each build, a value for each round: the release, this tree, and perhaps its tuned build.
    rounds: Sequence[Sequence[float]]
    lower_is_better: bool = False

    def ratios(self, build: int) -> list[float]:
        """Above 1 if that build is better than the release. Only turns of a round are compared."""
        pairs = zip(self.rounds[0], self.rounds[build], strict=True)
        return [old / new if self.lower_is_better else new / old for old, new in pairs]


def simulator(builds: Sequence[pathlib.Path], rounds: noise.Rounds, quick: bool) -> list[Gain]:
    folder = older.printed_scenarios(builds[0], 20 if quick else older.SCENARIOS)
    values: dict[str, list[list[float]]] = collections.defaultdict(lambda: [[] for _ in builds])
    for _ in range(1 if quick else ROUNDS):
        turns = rounds.run(lambda: [(older.scenarios_per_second(build / "wavetank", folder),
                                     older.deliveries(build / "wavetank_bench"))
                                    for build in builds])
        for i, (runs, deliveries) in enumerate(turns):
            for what, value in runs.items():
                values[f"{what} of the swarm, runs"][i].append(value)
            for case, value in deliveries.items():
                unit = "messages" if "/load:1/" in case else "simulated seconds"
                values[f"`{case}`, {unit}"][i].append(value)
    return [Gain(f"{what} per CPU second", lists) for what, lists in values.items()]


def latencies(measured: results.Throughput) -> list[Gain]:
    return [Gain(f"three real servers at {cell.rate:,} messages/s, p99 in µs",
                 [each.values("p99_ns", 1e3) for each in builds.values()], lower_is_better=True)
            for cell, builds in measured.cells.items()]


def build_all(quick: bool) -> list[pathlib.Path]:
    """`quick` compares this tree with itself."""
    builds = [older.build(folder, "wavetank", "wavetank_bench") for folder
              in (older.ROOT if quick else older.checkout(older.RELEASE_COMMIT), older.ROOT)]
    if quick:
        return builds
    older.output_of([older.ROOT / "tools/tuned", "wavetank_bench"])
    return [*builds, older.ROOT / "build/tuned"]

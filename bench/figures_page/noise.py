"""Repeats disturbed rounds, refuses noisy results, and rounds figures to their spread."""

import dataclasses
import math
import os
import pathlib
import statistics
import sys
import time
from collections.abc import Callable, Iterable, Sequence
from typing import Any, TypeVar

PERCENT_MAX = 10  # of steal time, and of other load
SPREAD_MAX = 1.5
PAUSES_S = (0, 0, 2, 5, 15, 30, 60, 120)  # before each try; a host may be busy for minutes

T = TypeVar("T")


class Refused(Exception):
    """The results are too noisy to publish."""


def ticks() -> tuple[float, int, int]:
    """Real, working and stolen time, as in tools/throughput/machine.cc."""
    cpu = pathlib.Path("/proc/stat").read_text().split()
    return (time.monotonic() * os.sysconf("SC_CLK_TCK"), sum(int(cpu[i]) for i in (1, 2, 3, 8)),
            int(cpu[8]))


@dataclasses.dataclass
class Rounds:
    """The rounds of one section. Only strict ones are repeated or refused."""

    strict: bool = True
    repeated: int = 0
    steal: list[int] = dataclasses.field(default_factory=list)  # per cent, of each kept round

    def run(self, measure: Callable[[], T], samples: Callable[[Any], Any] = lambda _: ()) -> T:
        """The first undisturbed try, whatever its figures. `samples` are those of `bench`."""
        for tries, pause in enumerate(PAUSES_S):
            time.sleep(pause)
            before, result = ticks(), measure()
            real, working, stolen = (now - then for now, then in zip(ticks(), before))
            steal, others = (max((sample[field] or 0 for sample in samples(result)), default=0)
                             for field in ("steal_percent", "others_percent"))
            steal = max(steal, int(100 * stolen / max(real, working, 1)))
            if max(steal, others) <= PERCENT_MAX or not self.strict:
                self.repeated += tries > 0
                self.steal.append(steal)
                return result
            reason = f"steal time {steal} %, other load {others} %; the limit is {PERCENT_MAX} %"
            print(f"== disturbed: {reason}", file=sys.stderr)
        raise Refused(f"a round was disturbed in all {len(PAUSES_S)} tries: {reason}")

    def check(self, cells: Iterable[Sequence[float]]) -> str:
        """Takes the repeats of each cell. Refuses them, or describes their noise."""
        spreads = [max(each) / min(each) for each in cells if len(each) > 1] or [1]
        typical = statistics.median(spreads)
        if self.strict and typical > SPREAD_MAX:
            raise Refused(f"repeats typically differ {typical:.2f} times, more than {SPREAD_MAX}")
        return (f"Repeats typically differed {typical:.2f} times, at most {max(spreads):.1f}. "
                f"{self.repeated} of {len(self.steal)} rounds were repeated. "
                f"Steal time was at most {max(self.steal, default=0)} %.")


def figure(*repeats: float) -> str:
    """The median, in one to three digits. The last has the magnitude of half the range."""
    if not repeats:
        return ""
    median = statistics.median(repeats)
    error = min(max((max(repeats) - min(repeats)) / 2, median / 100), median)
    places = -math.floor(math.log10(error or 1))
    return f"{round(median, places):,.{max(places, 0)}f}"

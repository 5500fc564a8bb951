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
REPEATS_MIN = 3
PROBE_S = 0.2
PAUSES_S = (0, 0, 2, 5, 15, 30, 60, 120)  # before each try; a host may be busy for minutes

T = TypeVar("T")


class Refused(Exception):
    """The results are too noisy or too incomplete to publish."""


def ticks() -> tuple[float, int, int, int]:
    """Real, user, system and stolen time, as in tools/throughput/machine.cc."""
    cpu = [int(word) for word in pathlib.Path("/proc/stat").read_text().split()[1:9]]
    return time.monotonic() * os.sysconf("SC_CLK_TCK"), cpu[0] + cpu[1], cpu[2], cpu[7]


def other_load() -> int:
    """Per cent of all processors while we sleep. System time may be the rest of our own work."""
    before = ticks()
    time.sleep(PROBE_S)
    real, user, _, _ = (now - then for now, then in zip(ticks(), before))
    return int(100 * user / max(real, 1) / (os.cpu_count() or 1))


@dataclasses.dataclass
class Rounds:
    """The rounds of one section. Only strict ones are repeated or refused."""

    strict: bool = True
    repeated: int = 0
    steal: list[int] = dataclasses.field(default_factory=list)  # per cent, of each kept round

    def run(self, measure: Callable[[], T], samples: Callable[[Any], Any] = lambda _: ()) -> T:
        """The first undisturbed try, whatever its figures. `samples` add what `bench` saw."""
        for tries, pause in enumerate(PAUSES_S):
            time.sleep(pause)
            load, before, result = other_load(), ticks(), measure()
            real, user, system, stolen = (now - then for now, then in zip(ticks(), before))
            steal, others = (max((sample[field] or 0 for sample in samples(result)), default=0)
                             for field in ("steal_percent", "others_percent"))
            steal = max(steal, int(100 * stolen / max(real, user + system + stolen, 1)))
            others = max(others, load, other_load())
            if max(steal, others) <= PERCENT_MAX or not self.strict:
                self.repeated += tries > 0
                self.steal.append(steal)
                return result
            reason = f"steal time {steal} %, other load {others} %; the limit is {PERCENT_MAX} %"
            print(f"== disturbed: {reason}", file=sys.stderr)
        raise Refused(f"a round was disturbed in all {len(PAUSES_S)} tries: {reason}")

    def check(self, cells: Iterable[Sequence[float]]) -> str:
        """Takes the repeats of each cell. Refuses them, or describes their noise."""
        cells = list(cells)
        if self.strict and any(len(each) < REPEATS_MIN for each in cells):
            raise Refused(f"a cell has fewer than {REPEATS_MIN} good repeats")
        spreads = [max(each) / min(each) for each in cells if len(each) > 1] or [1]
        typical = statistics.median(spreads)
        if self.strict and typical > SPREAD_MAX:
            raise Refused(f"repeats typically differ {typical:.2f} times, more than {SPREAD_MAX}")
        again = f" Of {len(self.steal)} rounds, {self.repeated} had to be done again."
        steal = max(self.steal, default=0)
        return (f"The best repeat was typically {typical:.2f} times as fast as the worst, and at "
                f"most {max(spreads):.1f} times." + (again if self.repeated else "")
                + (f" The steal time was at most {steal} %." if steal else ""))

    def headline(self, repeats: Sequence[float]) -> str:
        """A figure for the README. Apart from the two extremes, its repeats must agree."""
        middle = sorted(repeats)[1:-1] if len(repeats) > REPEATS_MIN else repeats
        if self.strict and (spread := max(middle) / min(middle)) > SPREAD_MAX:
            raise Refused(f"a headline's repeats differ {spread:.2f} times, more than {SPREAD_MAX}")
        return figure(*repeats)


def figure(*repeats: float) -> str:
    """The median, in two digits, or three if the range is narrow. It is never rounded up to 1."""
    if not repeats:
        return ""
    median = statistics.median(repeats)
    error = min(max((max(repeats) - min(repeats)) / 2, median / 100), median / 10)
    places = -math.floor(math.log10(error or 1))
    while median < 1 <= round(median, places):
        places += 1
    return f"{round(median, places):,.{max(places, 0)}f}"


def change(fraction: float) -> str:
    """In whole per cent, with its sign. Zero has none."""
    percent = round(100 * fraction)
    return f"{percent:+}%" if percent else "0%"

"""The section that compares the speed of the search with that of the last release."""

import functools
import pathlib
import statistics
from collections.abc import Mapping, Sequence

from . import searches
from .noise import REPEATS_MIN, Rounds, figure
from .older import ROOT, build, checkout
from .searches import Catch, Side, Words
from .sections import Section, ratio_text, section, table

RANGES = 6
# Each pair is of the last release and of this checkout.
Catches = Mapping[str, tuple[Sequence[Catch], Sequence[Catch]]]


def catches_row(name: str, catches: Catches) -> list[str]:
    """A bug that a side has missed counts as half a catch, because a rate of zero has no ratio."""
    def mean(side: int) -> float:
        return statistics.geometric_mean(
            60 * max(sum(each.is_made for each in pair[side]), 0.5)
            / sum(each.seconds for each in pair[side]) for pair in catches.values())

    missed = [sum(not any(each.is_made for each in pair[side]) for pair in catches.values())
              for side in (0, 1)]
    return [name, str(len(catches)), *(f"{mean(side):,.0f}" for side in (0, 1)),
            ratio_text([mean(1) / mean(0)]), f"{missed[0]} and {missed[1]}"]


def speed_ratio(sides: Sequence[Side], jobs: Sequence[tuple[Words, int, bool]], turn: int) -> float:
    speeds = []
    for side, (words, count, by_events) in zip(sides, jobs, strict=True):
        first = searches.FIRST_SEED + turn * count
        speeds.append(side.events_per_second(words, first, count) if by_events
                      else count / side.run(words, first, count).seconds)
    return speeds[1] / speeds[0]


def measure(version: str, commit: str, folder: pathlib.Path, quick: bool,
            rounds: Rounds) -> Section:
    old, new = sides = Side(checkout(commit), folder / "old"), Side(ROOT, folder / "new")
    planted = sorted(old.planted_bugs() & new.planted_bugs())[2::3][:1 if quick else None]
    former = searches.former_bugs()[:1 if quick else None]
    for side in sides:
        build(side.tree, *(f"wavetank_{bug}" for bug in planted))
        side.build_former(former)
    workloads = [side.workloads() for side in sides]
    turns = range(1 if quick else REPEATS_MIN)

    def hunt(bug: str) -> tuple[Sequence[Catch], Sequence[Catch]]:
        pairs = [[side.catch_planted(bug, number) for side in sides] for number in range(RANGES)]
        return [pair[0] for pair in pairs], [pair[1] for pair in pairs]

    speeds = [[name, "events" if jobs[2] else "seeds", ratio_text([rounds.run(functools.partial(
        speed_ratio, sides, [each[name] for each in workloads], turn)) for turn in turns])]
              for name, jobs in workloads[1].items()]
    growth = [[f"{what}, from {size:,}", *(figure(*each) for each in zip(
        *(rounds.run(functools.partial(new.growth, what)) for _ in turns), strict=True))]
              for what, (size, _) in searches.GROWING.items()]
    catches = [catches_row("planted bugs", {bug: hunt(bug) for bug in planted}),
               catches_row("former bugs of other Rafts", {
                   bug: ([old.catch_former(bug)], [new.catch_former(bug)]) for bug in former})]
    return section([
        f"The search catches {catches[0][4].strip('*')} times as many planted bugs per minute of "
        f"processor time as release {version}, and {catches[1][4].strip('*')} times as many former "
        "bugs of other Rafts.",
        table(["catches per minute", "bugs", version, "now", "ratio", "not caught"], catches, 1),
        "Both programs take turns with the same new seeds. The time is that of whole commands, "
        "with their start and the explanation of the failure. A figure is the geometric mean over "
        f"the bugs. Every third [planted bug](#planted-bugs-caught) is hunted in {RANGES} ranges "
        f"of {searches.RANGE:,} seeds. Each [former bug](#bugs-of-other-rafts-caught) is hunted "
        f"once, for at most {searches.SEARCH_SECONDS:.0f} s. A bug that is not caught counts as "
        "half a catch. Scenarios in `any_raft` were written with former bugs in mind, which "
        "favours the newer release.",
        table(["job", "per second of processor time", f"ratio to {version}"], speeds, 2),
        "The last table shows how the cost of a run without faults grows with ten times the size.",
        table(["size", "times the processor time", "times the memory"], growth, 1)], True)

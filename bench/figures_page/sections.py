"""Turns results into Markdown. Every measured number comes from the results."""

import statistics
import textwrap
from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from .gains import Gain
from .older import RELEASE
from .results import Bug, Cell, Hunt, Repeats, Speed, Throughput

OURS = "wavetank"
OTHERS_PERCENT_MAX = 10  # as in the warning of `wavetank bench`
# The numbers of a cell: field, heading of a column, and text in a sentence.
DIMENSIONS = [("servers", "servers", "{:,} servers"), ("messages", "messages", "{:,} messages"),
              ("payload_bytes", "bytes", "{:,} B"), ("concurrency", "in flight", "{:,} in flight")]


class Section(NamedTuple):
    text: str
    complete: bool  # nothing failed


def section(blocks: Iterable[str], complete: bool) -> Section:
    """Joins paragraphs and tables. Empty ones are left out."""
    def fill(block: str) -> str:
        return textwrap.fill(block, 120, break_long_words=False, break_on_hyphens=False)

    return Section("\n\n".join(block if block.startswith(("|", "- ")) else fill(block)
                               for block in blocks if block), complete)


def table(header: Sequence[str], rows: Iterable[Sequence[str]], text_columns: int = 0) -> str:
    rule = ["---" if i < text_columns else "---:" for i in range(len(header))]
    return "\n".join(f"| {' | '.join(row)} |" for row in [header, rule, *rows])


def figure(value: float) -> str:
    """Three significant digits; more would only show noise."""
    rounded = float(f"{value:.3g}")
    return f"{rounded:,.0f}" if rounded >= 100 else f"{rounded:g}"


def ratio_text(ratio: float | None) -> str:
    if ratio is None:
        return ""
    text = f"{ratio:.2f}" if ratio < 10 else f"{ratio:.1f}"
    return f"**{text}**" if ratio < 1 else text


# --- Real servers ---

def rate_text(repeats: Repeats) -> str:
    rate = repeats.median()
    if rate is None:
        return "failed"
    return figure(rate) + (" †" if repeats.cut_short else "")


def described(cell: Cell, fields: Sequence[str]) -> str:
    return ", ".join(text.format(getattr(cell, field)) for field, _, text in DIMENSIONS
                     if field in fields and getattr(cell, field))


def tables_of(results: Throughput) -> list[list[Cell]]:
    titles = dict.fromkeys(cell.table for cell in results.cells)
    return [[cell for cell in results.cells if cell.table == title] for title in titles]


def varying(cells: Sequence[Cell]) -> list[str]:
    return [field for field, _, _ in DIMENSIONS if len({getattr(c, field) for c in cells}) > 1]


def caption(cells: Sequence[Cell]) -> str:
    same = [field for field, _, _ in DIMENSIONS if field not in varying(cells)]
    common = described(cells[0], same)
    return f"**{cells[0].table}** (messages/s{'; ' if common else ''}{common})"


def problems_of(results: Throughput) -> list[str]:
    return [f"- Failed: {system}, {described(cell, Cell._fields)}: {' '.join(problem.split())}"
            for cell, systems in results.cells.items() for system, repeats in systems.items()
            for problem in dict.fromkeys(repeats.problems)]


def method_of(results: Throughput) -> str:
    """How it was measured, and how far the figures can be trusted."""
    every = [repeats for systems in results.cells.values() for repeats in systems.values()]
    spreads = [max(each.rates) / min(each.rates) for each in every if len(each.rates) > 1]
    sentences = [f"Method: {results.conditions['method'].rsplit(';', 1)[0]}."]
    if spreads:
        sentences.append(
            f"Each figure is the median of {results.repeats} repeats with new servers. The fastest "
            f"repeat was typically {statistics.median(spreads):.2f} times the slowest, and at most "
            f"{max(spreads):.1f} times.")
    if any(each.cut_short for each in every):
        sentences.append("† The time limit ended a repeat before all messages were sent.")
    if any(results.steal_percent):
        sentences.append(f"The host stopped this virtual machine for up to "
                         f"{max(results.steal_percent)} % of a measurement.")
    disturbed = [percent for percent in results.others_percent if percent > OTHERS_PERCENT_MAX]
    if disturbed:
        sentences.append(f"**Other programs used up to {max(disturbed)} % of the processors, in "
                         f"{len(disturbed)} of the measurements.**")
    return " ".join(sentences)


def with_method(blocks: Sequence[str], results: Throughput, origin: str) -> Section:
    problems = problems_of(results)
    return section([*blocks, "\n".join(problems), method_of(results),
                    f"{origin} Disk: {results.conditions['disk']}."], not problems)


def by_servers(results: Throughput, cells: Sequence[Cell]) -> str:
    """A row for each load, and a column for each size of the cluster."""
    fields = [field for field in varying(cells) if field != "servers"]
    sizes = sorted({cell.servers for cell in cells})
    loads = sorted({cell._replace(servers=0) for cell in cells},
                   key=lambda cell: (cell.concurrency, cell))
    return table(["load", *(f"{size} servers" for size in sizes)],
                 [[described(load, fields),
                   *(rate_text(results.cells[load._replace(servers=size)][OURS]) for size in sizes)]
                  for load in loads], text_columns=1)


def cluster(results: Throughput, origin: str) -> Section:
    blocks = ["Clients put keys into the key-value store over TCP. A message counts when a "
              "majority has synced it to disk and the client has the answer. All servers and the "
              "clients share one machine and one disk, which slows down large clusters."]
    for cells in tables_of(results):
        blocks += [caption(cells), by_servers(results, cells)]
    return with_method(blocks, results, origin)


def ratio_of(systems: dict[str, Repeats], other: str) -> float | None:
    """The speed of a machine changes within minutes, so only turns of one round are compared."""
    ours, theirs = systems[OURS].by_round, systems[other].by_round
    ratios = [rate / theirs[number] for number, rate in ours.items() if theirs.get(number)]
    return statistics.median(ratios) if ratios else None


def score(results: Throughput, other: str) -> str:
    ratios = [ratio for systems in results.cells.values() if (ratio := ratio_of(systems, other))]
    if not ratios:
        return f"No cell could be compared with {other}."
    return (f"Wavetank has {min(ratios):.2f} to {max(ratios):.2f} times the throughput of {other}, "
            f"and is slower in {sum(ratio < 1 for ratio in ratios)} of {len(ratios)} cells.")


def by_system(results: Throughput, cells: Sequence[Cell], others: Sequence[str]) -> str:
    """A row for each cell, and columns for the systems and the ratios."""
    shown = [(field, heading) for field, heading, _ in DIMENSIONS if field in varying(cells)]
    header = [*(heading for _, heading in shown), "Wavetank", *others,
              *(f"ratio to {other}" for other in others)]
    return table(header, [[*(f"{getattr(cell, field):,}" for field, _ in shown),
                           *(rate_text(results.cells[cell][name]) for name in [OURS, *others]),
                           *(ratio_text(ratio_of(results.cells[cell], name)) for name in others)]
                          for cell in sorted(cells, key=lambda c: (c.servers, c.concurrency, c))])


def processor_times(results: Throughput, cells: Sequence[Cell], others: Sequence[str]) -> list[str]:
    def text(repeats: Repeats) -> str:
        return figure(statistics.median(repeats.cpu_us)) if repeats.cpu_us else ""

    return [f"**{cells[0].table}** (processor time for each message, in µs: all servers, and the "
            "kernel's worker threads)",
            table(["bytes", "in flight", "Wavetank", *others],
                  [[f"{cell.payload_bytes:,}", f"{cell.concurrency:,}",
                    *(text(results.cells[cell][name]) for name in [OURS, *others])]
                   for cell in sorted(cells, key=lambda c: (c.concurrency, c))])]


def compare(results: Throughput, origin: str) -> Section:
    others = [name for name in next(iter(results.cells.values())) if name != OURS]
    blocks = [
        " ".join(score(results, other) for other in others) + " Lost cells are bold.",
        "The systems take turns at each cell, with the same load and disk. Wavetank and libraft do "
        "the same work: the same keys and sessions, snapshots at the same sizes, and a bare socket "
        "as the client. Only Wavetank has a request and a reply for each message, and a checksum "
        "of each command from end to end. etcd speaks gRPC, and keeps every revision in a "
        "database. A ratio is the median of the ratios within each round.",
        "libraft 0.15 computes its checksums one byte at a time. That is the likely cause of "
        "Wavetank's lead with large messages. With one message in flight, a round is mostly system "
        "calls: a sync puts Wavetank's thread to sleep twice, while libraft leaves it to the "
        "kernel's asynchronous writes. That costs most when many servers share few processors."]
    for cells in tables_of(results):
        blocks += [caption(cells), by_system(results, cells, others)]
    blocks += processor_times(results, max(tables_of(results), key=len), others)
    blocks.append("\n".join(f"- {other}: {results.conditions[other]}." for other in others))
    return with_method(blocks, results, origin)


def costs(memory: str, recording: str, origin: str, memory_passed: bool) -> Section:
    """The first two are the tables of bench/memory and bench/recording."""
    return section([
        "`bench/memory` writes values of 1 MB to three servers, one of which is down for a while. "
        "The table has the size of the state, and a server's memory beyond that, in MB.",
        memory.strip(),
        "" if memory_passed or "is missed" in memory else "- Failed: the table is incomplete.",
        "`bench/recording` runs three servers with and without `--record`, in turns. Each column "
        "\"recorded\" is the median change of the figure to its left. The recordings are on the "
        "same disk as the data.",
        recording.strip(), origin], complete=memory_passed)


def prediction(reports: dict[str, Any], origin: str) -> Section:
    """`reports` has the JSON of `bench cluster --predict`, by the further options."""
    rows = []
    for options, report in reports.items():
        cells = {(row["system"], row["payload_bytes"], row["concurrency"]): row
                 for row in report["rows"]}
        for (system, size, in_flight), real in cells.items():
            if system != OURS:
                continue
            rate, p50 = real["messages_per_second"], real["p50_ns"]
            predicted = cells["simulated", size, in_flight]
            rows.append([f"`{options}`", f"{size:,}", str(in_flight),
                         figure(rate), f"{predicted['messages_per_second'] / rate - 1:+.0%}",
                         figure(p50 / 1e6), f"{predicted['p50_ns'] / p50 - 1:+.0%}"])
    samples = [sample for report in reports.values() for sample in report["samples"]]
    others, steal = (max(sample.get(field) or 0 for sample in samples)
                     for field in ("others_percent", "steal_percent"))
    return section([
        "Each row is a measurement of real servers, and the error of the "
        "[prediction](throughput.md#prediction) for it. The calibration uses none of these cells.",
        table(["options", "bytes", "in flight", "messages/s", "error", "p50, ms", "error"], rows,
              text_columns=1),
        f"Other programs used up to {others} % of the processors, and the host up to {steal} %.",
        origin], complete=True)


# --- The simulator ---

def simulator(speeds: Sequence[Speed], origin: str) -> Section:
    def load_of(speed: Speed) -> str:
        return speed.case.split(", ")[1]

    def best_of_fixture(load: str) -> Speed:
        return max((speed for speed in speeds if speed.case.startswith("libraft")
                    and load_of(speed) == load), key=lambda speed: speed.messages)

    rows = []
    for speed in sorted(speeds, key=load_of):
        ratios = ["", ""]
        if speed.case.startswith(OURS):
            best = best_of_fixture(load_of(speed))
            ratios = [ratio_text(speed.messages / best.messages),
                      ratio_text(speed.simulated_seconds / best.simulated_seconds)]
        rows.append([speed.case, figure(speed.messages), ratios[0],
                     figure(speed.simulated_seconds), ratios[1]])
    return section([
        "Both simulators run five servers in virtual time, without faults. The figures are per "
        "second of processor time on one core, the best of three runs. Ratios are to the "
        "fixture's case with the most messages, idle or under load; they are bold where Wavetank "
        "is slower.",
        table(["case", "delivered messages", "ratio", "simulated seconds", "ratio"], rows, 1),
        "The work is not equal. The fixture has no clients and checks two invariants, but it "
        "copies the leader's log at each step. Under load it gets one command at a time, while "
        "Wavetank has eight clients and shorter latencies. So a simulated second under load holds "
        "many more messages in Wavetank.",
        origin], True)


# --- Beside a release ---

def gains(measured: Sequence[Gain], origin: str) -> Section:
    rows = [[gain.what, *(figure(statistics.median(values)) for values in gain.rounds[:2]),
             ratio_text(gain.ratio(1)), ratio_text(gain.ratio(2)) if gain.rounds[2:] else ""]
            for gain in measured]
    return section([
        f"The builds take turns, in {len(measured[0].rounds[0])} rounds. A ratio is the median of "
        "the ratios within each round. It is above 1 where this version is better, and bold where "
        "it is worse. The last column is the build of `tools/tuned`, which is in the package.",
        table(["metric", RELEASE, "this version", "ratio", "ratio, tuned"], rows, 1),
        f"All builds run the scenario files that the swarm of {RELEASE} prints for its first "
        "seeds. This version makes more checks in each run. The cases with `servers:5` are those "
        "of `wavetank_bench`. The real servers of all builds get the same load of 200 B messages.",
        origin], True)


# --- Known bugs ---

def caught_within(bugs: Sequence[Bug], runs: int) -> int:
    return sum(bug.runs is not None and bug.runs <= runs for bug in bugs)


def known_bugs(hunt: Hunt, origin: str) -> Section:
    limits = [10 ** power for power in range(9) if 10 ** power < hunt.runs_max] + [hunt.runs_max]
    groups = {"all": hunt.bugs, "marked as hard": [bug for bug in hunt.bugs if bug.hard]}
    missed = [bug.id for bug in hunt.bugs if bug.runs is None]
    times = [bug.cpu_s for bug in hunt.bugs if bug.cpu_s is not None]
    result = f"{len(hunt.bugs) - len(missed)} of {len(hunt.bugs)} known bugs are caught."
    if missed:
        result += f" **Not caught: {', '.join(missed)}.**"
    if times:
        result += (f" The median bug takes {figure(statistics.median(times))} s of processor time, "
                   f"and the slowest {figure(max(times))} s.")
    result += (" The program without a bug passes the same runs." if hunt.control_passes else
               " **The program without a bug fails some of these runs, so they prove nothing.**")
    return section([
        result,
        table(["bugs", "number", *(f"caught within {limit:,} run{'s' if limit > 1 else ''}"
                                   for limit in limits[:1]),
               *(f"{limit:,}" for limit in limits[1:])],
              [[name, str(len(bugs)), *(str(caught_within(bugs, limit)) for limit in limits)]
               for name, bugs in groups.items()], 1),
        "Each bug is a model-written patch that puts a mistake into Wavetank's own code. Most "
        "imitate a defect of a real Raft implementation. `tools/mutants` tries seeds in order "
        f"until a run fails. It hunts {sum(bug.by_swarm for bug in hunt.bugs)} of them with "
        "generated scenarios (`wavetank run --swarm`), and any others with the scenario files that "
        "their patches name. The generator and the checks were developed with these bugs at hand, "
        "so expect a lower rate for unknown bugs. "
        "[The list of bugs](../scenarios/bugs/README.md) has a row for each.",
        origin], hunt.control_passes and not missed)

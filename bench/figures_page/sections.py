"""Turns results into Markdown. Every measured number comes from the results."""

import re
import statistics
import textwrap
from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from .noise import Refused, Rounds, change, figure
from .results import Bug, Cell, Hunt, Repeats, Speed, Throughput, problem_of

OURS = "wavetank"
# The columns beside a throughput: heading, column of a sample, and unit.
DETAILS = [("p99, ms", "p99_ns", 1e6), ("slowest, ms", "max_ns", 1e6),
           ("memory, MB", "memory_peak_bytes", 1e6), ("CPU, µs", "cpu_ns", 1e3)]
# The numbers of a cell, and their text.
DIMENSIONS = {"servers": "{:,} servers", "messages": "{:,} messages", "payload_bytes": "{:,} B",
              "concurrency": "{:,} in flight"}
# The durations in a result file (lengths_text in tools/throughput), and a sentence for each.
DURATIONS = {
    r"(.+) for each measurement after (.+) of warm-up":
        r"A sustained load is measured for \1, after a warm-up of \2",
    r"a number of messages, for at most (.+), after (.+) of warm-up":
        r"A burst begins after a warm-up of \2, and may last at most \1",
    r'(.+) of warm-up in (".+")': r"In the table \2, the warm-up lasts \1"}


class Section(NamedTuple):
    text: str
    complete: bool  # nothing failed


def section(blocks: Iterable[str], complete: bool) -> Section:
    """Joins paragraphs and tables. Empty ones are left out."""
    def fill(block: str) -> str:
        return textwrap.fill(block, 120, break_long_words=False, break_on_hyphens=False)

    pieces = [piece for block in blocks for piece in block.split("\n\n") if piece]
    return Section("\n\n".join(piece if piece.startswith(("|", "- ")) else fill(piece)
                               for piece in pieces), complete)


def table(header: Sequence[str], rows: Iterable[Sequence[str]], text_columns: int = 0) -> str:
    rule = ["---" if i < text_columns else "---:" for i in range(len(header))]
    return "\n".join(f"| {' | '.join(row)} |" for row in [header, rule, *rows])


def ratio_text(ratios: Sequence[float], less_is_better: bool = False) -> str:
    """Bold if Wavetank is worse."""
    text, median = figure(*ratios), statistics.median(ratios or [1])
    return f"**{text}**" if (median > 1 if less_is_better else median < 1) else text


# --- Real servers ---

def rate_text(repeats: Repeats, messages: int = 0) -> str:
    """Messages per second, or the milliseconds that so many messages take."""
    rates = repeats.values("per_second")
    text = figure(*(1000 * messages / rate if messages else rate for rate in rates)) or "failed"
    return text + (" †" if repeats.values("cut_short") else "")


def described(cell: Cell, fields: Sequence[str]) -> str:
    return ", ".join(text.format(getattr(cell, field)) for field, text in DIMENSIONS.items()
                     if field in fields and getattr(cell, field))


def tables_of(results: Throughput) -> list[list[Cell]]:
    titles = dict.fromkeys(cell.table for cell in results.cells)
    return [[cell for cell in results.cells if cell.table == title] for title in titles]


def varying(cells: Sequence[Cell]) -> list[str]:
    return [field for field in DIMENSIONS if len({getattr(c, field) for c in cells}) > 1]


def caption(cells: Sequence[Cell], unit: str = "") -> str:
    same = [field for field in DIMENSIONS if field not in varying(cells)]
    title = cells[0].table
    if title in ("Three servers", "Thirteen servers"):
        same.remove("servers")
    details = "; ".join(filter(None, [unit, described(cells[0], same)]))
    return f"**{title}**" + (f" ({details})" if details else "")


def problems_of(results: Throughput, only: str = "") -> list[str]:
    return [f"- {system} failed in {len(problems)} of {len(repeats)} measurements with "
            f"{described(cell, Cell._fields)}: "
            + " ".join("; ".join(dict.fromkeys(problems)).split())
            for cell, systems in results.cells.items() for system, repeats in systems.items()
            if only in ("", system) and (problems := repeats.problems())]


def duration_text(method: str) -> str:
    for pattern, sentence in DURATIONS.items():
        method = re.sub(pattern, sentence, method)
    return re.sub(r"(?<=\d)(?=m?s\b)", " ", method) + ". "


def with_method(blocks: Sequence[str], results: Throughput, rounds: Rounds, origin: str) -> Section:
    if ours := problems_of(results, OURS):
        raise Refused("\n".join(["Wavetank has failed", *ours]))
    problems = problems_of(results)
    every = [repeats for systems in results.cells.values() for repeats in systems.values()]
    counts = {cell.table: len(systems[OURS]) for cell, systems in results.cells.items()}
    usual = statistics.mode(counts.values())
    unusual = "".join(f' ({n} in "{title}")' for title, n in counts.items() if n != usual)
    method = (f"{''.join(map(duration_text, dict.fromkeys(results.methods)))}"
              f"Each case was measured {usual} times{unusual}"
              f"{'; failed ones are left out' if problems else ''}.")
    noise = rounds.check(each.values("per_second") for each in every)
    if any(each.values("cut_short") for each in every):
        method += " † The time limit ended a measurement before all messages were sent."
    return section([*blocks, "\n".join(problems), method, noise,
                    f"Speed of the disk: {results.conditions['disk']}.", origin], not problems)


def bursts(results: Throughput, cells: Sequence[Cell]) -> list[str]:
    """A row for each load, and a column for each size of the cluster. No load gets a second
    throughput: a table that varies the number of messages shows times, and a load that was also
    sustained refers to that figure."""
    fields = [field for field in varying(cells) if field != "servers"]
    timed = "messages" in fields
    sustained = {cell._replace(table="") for cell in results.cells if not cell.messages}

    def text(cell: Cell) -> str:
        if not timed and cell._replace(table="", messages=0) in sustained:
            return "see above"
        return rate_text(results.cells[cell][OURS], cell.messages if timed else 0)

    sizes = sorted({cell.servers for cell in cells})
    loads = sorted({cell._replace(servers=0) for cell in cells},
                   key=lambda cell: (cell.concurrency, cell))
    return [caption(cells, "milliseconds for the whole burst" if timed else "messages/s"),
            table(["load", *(f"{size} servers" for size in sizes)],
                  [[described(load, fields), *(text(load._replace(servers=size)) for size in sizes)]
                   for load in loads], text_columns=1)]


def table_of_loads(labels: Sequence[str], rows: Iterable[Sequence[str]], units: bool = True) -> str:
    """Each row has its labels, a throughput and the DETAILS. Empty columns are left out."""
    headings = [heading if units else heading.partition(",")[0] for heading, _, _ in DETAILS]
    lines = [[*labels, "messages/s" if units else "throughput", *headings], *rows]
    header, *body = zip(*(column for column in zip(*lines) if any(column[1:])))
    return table(header, body, sum(label in header for label in labels))


def sustained_load(results: Throughput, cells: Sequence[Cell]) -> list[str]:
    ours = {cell: results.cells[cell][OURS] for cell in cells}
    return [caption(cells), table_of_loads(["load"], [
        [described(cell, varying(cells)), rate_text(repeats),
         *(figure(*repeats.values(column, unit)) for _, column, unit in DETAILS)]
        for cell, repeats in ours.items()])]


def cluster_headline(results: Throughput, rounds: Rounds) -> str:
    rates = {cell.concurrency: systems[OURS].values("per_second")
             for cell, systems in results.cells.items()
             if (cell.servers, cell.messages, cell.payload_bytes) == (3, 0, 4)
             and not systems[OURS].problems()}
    return (f"With 4-byte values, three real servers commit {rounds.headline(rates[1])} "
            f"sequential writes per second, and {rounds.headline(rates[max(rates)])} with "
            f"{max(rates)} writes in flight." if 1 in rates else "")


def cluster(results: Throughput, rounds: Rounds, origin: str) -> Section:
    blocks = [cluster_headline(results, rounds),
              "These figures are from `wavetank bench cluster`, which writes keys over TCP with "
              "Wavetank's own client library. The first table shows the throughput that a cluster "
              "can keep up. The others show bursts of a fixed number of writes. A burst may last "
              "only milliseconds, so its figures vary more. The words *see above* refer to the "
              "first table."]
    for cells in tables_of(results):
        blocks += (bursts if cells[0].messages else sustained_load)(results, cells)
    return with_method(blocks, results, rounds, origin)


def ratios_of(systems: dict[str, Repeats], other: str, column: str = "per_second") -> list[float]:
    """The speed of a machine changes within minutes, so only turns of one round are compared."""
    return [ours[column] / theirs[column] for ours, theirs in zip(systems[OURS], systems[other])
            if not problem_of(ours) and not problem_of(theirs) and ours[column] and theirs[column]]


def score(results: Throughput, other: str, rounds: Rounds) -> str:
    cells = sorted(filter(None, (ratios_of(systems, other) for systems in results.cells.values())),
                   key=statistics.median)
    if not cells:
        return f"No case could be compared with {other}."
    lost = sum(statistics.median(ratios) < 1 for ratios in cells)
    return (f"Wavetank commits {rounds.headline(cells[0])} to {rounds.headline(cells[-1])} times "
            f"as many writes per second as {other}"
            + (", which does more work for each" if other == "etcd" else "")
            + (f", and is slower in {lost} of {len(cells)} cases." if lost else "."))


def ratio_table(results: Throughput, cells: Sequence[Cell], others: Sequence[str]) -> str:
    """A row for each other system and cell."""
    return table_of_loads(["beside", "load"], [
        [other, described(cell, varying(cells)),
         ratio_text(ratios_of(results.cells[cell], other)) or "failed",
         *(ratio_text(ratios_of(results.cells[cell], other, column), less_is_better=True)
           for _, column, _ in DETAILS)] for other in others for cell in cells], units=False)


def compare(results: Throughput, rounds: Rounds, origin: str) -> Section:
    others = [name for name in next(iter(results.cells.values())) if name != OURS]
    blocks = [
        " ".join(score(results, other, rounds) for other in others),
        "The tables show ratios. In each repeat, the three systems run one after another, and "
        "Wavetank's figure is divided by that of the other system. A ratio is the median of these "
        "quotients. It is bold where Wavetank is worse.",
        "Wavetank and libraft run the same state machine, take snapshots at the same log sizes, "
        "and have a bare socket as their client. In addition, Wavetank handles a request and a "
        "reply for each write, and verifies a checksum of each command. etcd does more than both: "
        "it speaks gRPC, and keeps every revision of a key in a database.",
        "Wavetank is faster than libraft with large values, probably because libraft 0.15 "
        "computes its checksums one byte at a time. Wavetank tends to be slower if the client "
        "sends only one write at a time, because such a write consists mostly of system calls. "
        "For each write, a follower of Wavetank sleeps once for the message, and twice in its "
        "sync. One of libraft sleeps only twice, because a kernel thread finishes its asynchronous "
        "write; the column CPU does not include that thread. This difference is largest when many "
        "servers share few processors."]
    for cells in tables_of(results):
        blocks += [caption(cells), ratio_table(results, cells, others)]
    blocks += ["The systems that Wavetank is compared with were set up like this:",
               "\n".join(f"- {other}: {results.conditions[other]}." for other in others)]
    return with_method(blocks, results, rounds, origin)


def costs(memory: str, recording: str, origin: str, memory_passed: bool) -> Section:
    """The first two are the tables of bench/memory and bench/recording."""
    if not memory_passed and "is missed" not in memory:
        raise Refused("bench/memory has failed")
    # The throughput and the processor time without a recording are in the first section.
    rows = [line.strip("| ").split(" | ") for line in recording.splitlines() if line[:2] == "| "]
    changes = table(["payload", "in flight", "throughput", "CPU", "bytes per message and server"],
                    [[row[column] for column in (0, 1, 3, 5, 6)] for row in rows[1:]])
    return section([
        "`bench/memory` writes values of 1 MB to three servers. It stops one server for a while, "
        "which must then catch up, and at the end it restarts all three. The first column is the "
        "size of the state machine's data. The others show the memory that a server needs in "
        "addition to that data. All sizes are in MB.",
        memory.partition("The goal of")[0].strip(),  # the goal is for developers
        "`bench/recording` runs three servers alternately with and without "
        "[`--record`](recordings.md). The table shows how recording changes the throughput and "
        "the processor time. The last column is the size of the recordings, which are on the same "
        "disk as the data.",
        changes, recording.strip().rpartition("\n\n")[2], origin], complete=memory_passed)


def prediction(reports: dict[str, Any], rounds: Rounds, origin: str) -> Section:
    """`reports` has the JSON of `bench cluster --predict`, by the further options."""
    rows, rates = [], []
    for options, report in reports.items():
        for predicted in (row for row in report["rows"] if row["system"] == "simulated"):
            size, in_flight = predicted["payload_bytes"], predicted["concurrency"]
            real = [each for each in report["samples"] if each["system"] == OURS
                    and (each["payload_bytes"], each["concurrency"]) == (size, in_flight)]
            rates.append([each["messages_per_second"] for each in real])
            rows.append([f"`{options}`", f"{size:,}", str(in_flight)])
            for field, unit in ("messages_per_second", 1), ("p50_ns", 1e6):
                error = predicted[field] / statistics.median(each[field] for each in real) - 1
                rows[-1] += [figure(*(each[field] / unit for each in real)), change(error)]
    return section([
        "The simulator can [predict](throughput.md#prediction) the speed of real servers. Each row "
        "has a real measurement of `wavetank bench cluster` with the options in the first column. "
        "An error of +20% means that the predicted value was 20% above the real one to its left. "
        "The calibration uses none of these cases. The last six were chosen beforehand, and the "
        "simulator's model was not adjusted to them.",
        table(["options", "bytes", "in flight", "messages/s", "error", "p50, ms", "error"], rows,
              text_columns=1),
        "The prediction tends to be too high in two cases. With `--delay` and many messages in "
        "flight, the relay competes for the processors, and servers that often sleep need more "
        "time for each message. With reads and writes on a fast disk, real reads wait while a "
        "server syncs, and simulated ones overtake the writes.",
        rounds.check(rates), origin], complete=True)


# --- The simulator ---

def simulator(speeds: Sequence[Speed], rounds: Rounds, origin: str) -> Section:
    def load_of(speed: Speed) -> str:
        return speed.case.split(", ")[1]

    def best_of_fixture(load: str) -> Speed:
        return max((speed for speed in speeds if speed.case.startswith("libraft")
                    and load_of(speed) == load), key=lambda speed: sum(speed.messages))

    rows = []
    for speed in sorted(speeds, key=load_of):
        ratios = ["", ""]
        if speed.case.startswith(OURS):
            best = best_of_fixture(load_of(speed))
            ratios = [ratio_text([a / b for a, b in zip(ours, theirs)])
                      for ours, theirs in zip(speed[1:], best[1:])]
        rows.append([speed.case, figure(*speed.messages), ratios[0],
                     figure(*speed.simulated_seconds), ratios[1]])
    return section([
        "The table compares Wavetank's simulator with the *fixture* of libraft, that library's own "
        "simulated cluster. Both run five servers without faults. The figures are for one second "
        "of processor time, and each repeat is the best of three runs. *Oracles* are the "
        "[checks](checks.md) of a run. A *ratio* is Wavetank's speed divided by that of the "
        "fixture's fastest row with the same load, and is bold where Wavetank is slower.",
        table(["case", "delivered messages", "ratio", "simulated seconds", "ratio"], rows, 1),
        "The speeds are only roughly comparable. The fixture has no clients and checks only two "
        "invariants, but it copies the leader's log at each step. Under load, it gets one command "
        "at a time, while Wavetank has eight clients and shorter latencies. So a simulated second "
        "holds many more messages in Wavetank.",
        rounds.check(speed.messages for speed in speeds), origin], True)


# --- Planted bugs ---

def caught_within(bugs: Sequence[Bug], runs: int) -> int:
    return sum(bug.runs is not None and bug.runs <= runs for bug in bugs)


def missed_in(hunt: Hunt) -> str:
    return ", ".join(bug.id for bug in hunt.bugs if bug.runs is None)


def bugs_by_runs(hunts: dict[str, Hunt]) -> str:
    """Two rows for each hunt. A cell beyond the runs that a hunt has tried stays empty."""
    ends = {hunt.runs_max for hunt in hunts.values()}
    limits = sorted({10 ** power for power in range(9) if 10 ** power < max(ends)} | ends)
    rows = [[rules, name, str(len(bugs)),
             *(str(caught_within(bugs, n)) if n <= hunt.runs_max else "" for n in limits)]
            for rules, hunt in hunts.items()
            for name, bugs in [("all", hunt.bugs), ("hard", [b for b in hunt.bugs if b.hard])]]
    return table(["rules", "bugs", "number", "caught within 1 run",
                  *(f"{limit:,}" for limit in limits[1:])], rows, 2)


def upstream_bugs(hunt: Any, first_try: Any, control_seeds: int, adapter_lines: Sequence[int],
                  origin: str) -> Section:
    """`hunt` and `first_try` are results of bench/upstream/hunt."""
    def share(results: Any, group: str = "") -> str:
        bugs = [bug for bug in results["bugs"] if group in ("", bug["group"])]
        return f"{sum(1 for bug in bugs if bug['failure'])} of {len(bugs)}"

    def row(bug: Any) -> list[str]:
        failure = bug["failure"]
        found = (f"`{failure['rule']}` in {failure['scenario']}, seed {failure['seed']}"
                 if failure else "**not caught**")
        return [bug["bug"], bug["fix"], bug["defect"], found,
                f"{bug['cpu_seconds']:.1f}" if failure else ""]

    return section([
        "11 of 17 former bugs of six public Rafts were caught with plain adapters, each within "
        "60 s of processor time. A model wrote each adapter before it knew of any bug.",
        "This count is the best guide for your own Raft, although the sample is small. The "
        "libraries are RedisLabs/raft (2 of 3), cornerstone (1 of 3), miniraft-cpp (3 of 3), "
        "sile/noraft (1 of 2), jmsadair/raft (3 of 3) and santhosh-tekuri/raft (1 of 3), in C, "
        "C++, Rust and Go. The model took the bugs from their histories, and put them back. The "
        "trial was made once, on commit 4fa08b54. Its adapters and edits are not in the "
        "repository, so no command repeats it.",
        f"With thorough adapters, {share(first_try)} former bugs of etcd, hashicorp/raft and "
        f"libraft were caught at the first try, each within {first_try['seconds']:g} s of "
        "processor time. A model chose them without knowledge of the checks.",
        "Each bug of the table was once fixed by the library's authors. A model-written edit in "
        "`bench/upstream` puts it back into a repaired copy of Debian's source. That copy runs "
        "with its [thorough adapter](own-raft.md#an-adapter-that-hides-nothing), in the swarm and "
        f"in the folder `any_raft`. These adapters have about {round(min(adapter_lines), -2):,} to "
        f"{round(max(adapter_lines), -2):,} lines. A bug counts only if the copy without it passes "
        "the same run."
        + (f" These copies have no failure in {control_seeds:,} seeds of the swarm each."
           if control_seeds else ""),
        "The bugs e01 to e10 and h01 to h06 were at hand while the checks and scenarios were "
        f"written, so they say little about unknown bugs. Today, {share(hunt, 'known')} are "
        f"caught within {hunt['seconds']:g} s each, and so are {share(hunt, 'blind')} other bugs. "
        "`bench/upstream/missed.txt` explains each miss.",
        table(["bug", "upstream fix", "defect", "caught by", "CPU, s"],
              map(row, hunt["bugs"]), text_columns=4),
        origin], True)


def planted_bugs(hunt: Hunt, general: Hunt, origin: str) -> Section:
    """`general` is the hunt with --no-conformance, which is allowed to miss bugs."""
    times = [bug.cpu_s for bug in hunt.bugs if bug.cpu_s is not None]
    controls_pass = hunt.control_passes and general.control_passes
    result = (f"{caught_within(hunt.bugs, hunt.runs_max)} of {len(hunt.bugs)} planted bugs are "
              "caught with all rules. Without the rules that apply only to Wavetank's own Raft "
              f"(`--no-conformance`), {caught_within(general.bugs, general.runs_max)} are caught "
              f"within {general.runs_max:,} runs.")
    if missed_in(hunt):
        result += f" **Not caught with all rules: {missed_in(hunt)}.**"
    if not controls_pass:
        result += " **The program without a bug fails some of these runs, so they prove nothing.**"
    return section([
        result,
        "A [planted bug](known-bugs.md) is a model-written patch that puts one mistake into "
        "Wavetank's own code. Most imitate a defect of a real Raft implementation. The random "
        "scenarios and the checks were developed with these bugs at hand, so expect a lower rate "
        "for unknown bugs.",
        "For each bug, `tools/mutants` tries seeds in order until a run fails. It hunts "
        f"{sum(bug.by_swarm for bug in hunt.bugs)} of the bugs with random scenarios "
        "(`wavetank run --swarm`), and any others with the scenario files that their patches name."
        + (f" With all rules, the median bug takes {statistics.median(times):.2g} s of processor "
           f"time, and the slowest {max(times):.1f} s." if times else "")
        + (" As a control, the program without a bug passes the same runs." * controls_pass),
        "A [hard bug](known-bugs.md#names) does harm only after three or more faults in the right "
        "order. If you test your own Raft, these counts do not apply: see the [bugs of other "
        "Rafts](#bugs-of-other-rafts-caught).",
        bugs_by_runs({"all": hunt, "`--no-conformance`": general}),
        missed_in(general) and "The first line of `scenarios/bugs/ID.patch` describes each bug. "
        f"These are not caught with `--no-conformance`: {missed_in(general)}.",
        origin], controls_pass and not missed_in(hunt))

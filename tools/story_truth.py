"""Compares a story with the trace of its run. It shares no code with sim/explain.

The inputs are a record of `run --json`, and the lines that `--trace` has written for the same seed.
"""

import collections
import dataclasses
import json
import pathlib
import re
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from typing import Any

TIME = r"([\d.e+-]+) (m?s)"
# A server crashes, or stops because of its disk.
STOPS = r"crashes$|stops|cannot (write to its disk|load its state)|finds that"
# A granted vote of Wavetank's own Raft, or of scenarios/systems/student.
GRANTED = r"RequestVoteReply term {term}: granted|^Vote\{{term:{term} success:1"
# The trace has only the start of what TCP carries, so the executables of the test print this line.
COUNTED = "counts the vote of {voter} in term {term}"


@dataclasses.dataclass(frozen=True)
class Line:
    event: int
    at: int  # nanoseconds
    kind: str
    server: int
    peer: int
    words: str

    def is_start(self) -> bool:
        return self.kind == "fault" and self.words == "starts"

    def is_crash(self) -> bool:
        return self.kind == "fault" and re.match(STOPS, self.words) is not None


def servers_in(who: str) -> list[int]:
    if span := re.fullmatch(r"servers (\d+) to (\d+)", who):
        return list(range(int(span[1]), int(span[2]) + 1))
    return [int(each) for each in re.findall(r"\d+", who)] if who.startswith("server") else []


def is_about(told: re.Match[str], nanos: int) -> bool:
    """A story gives three digits. `told` ends with the groups of TIME."""
    number, unit = told.groups()[-2:]
    return abs(float(number) * (1e6 if unit == "ms" else 1e9) - nanos) <= nanos * 0.006 + 1


class Story:
    """`checked` counts the claims of each kind, so that a test can see that it has met them."""

    def __init__(self, record: dict[str, Any], trace: list[Line]) -> None:
        finding = next(each for each in record["findings"] if each["verdict"] == "fail")
        self.end, self.end_at = int(finding.get("event", 0)), int(finding.get("at_nanos", 0))
        self.rows = [
            (row["who"], row["what"].removeprefix("needed fault: "), int(row.get("event", 0)))
            for row in record.get("story", [])
        ]
        self.trace = trace
        self.checked: collections.Counter[str] = collections.Counter()

    def lines(self, server: int, first: int = 0, last: int | None = None) -> list[Line]:
        last = self.end if last is None else last
        return [
            line for line in self.trace if line.server == server and first <= line.event <= last
        ]

    def untruths(self) -> Iterator[str]:
        for who, what, event in self.rows:
            if event > self.end:  # the process has ended in it
                continue
            for server in servers_in(who):
                for kind, is_true in self.claims(server, what, event):
                    self.checked[kind] += 1
                    if not is_true:
                        yield f"the trace lacks {kind} of server {server}: {what}, event {event}"

    def claims(self, server: int, what: str, event: int) -> Iterator[tuple[str, bool]]:
        yield "a start", any(line.is_start() for line in self.lines(server))
        if re.match(r"crash(es)?($|[,;])", what):
            yield from self.claims_of_crash(server, what, event)
        if told := re.match(rf"(?:each )?is paused for {TIME}", what):
            ends = [
                line
                for line in self.lines(server, event)
                if line.words in ("is paused", "continues") or line.is_crash()
            ]
            yield "a pause", len(ends) > 1 and ends[0].event == event and is_about(
                told, ends[1].at - ends[0].at
            )
        yield from self.claims_of_election(server, what, event)
        if told := re.match(r"receives (?:again )?from server (\d+): ([A-Z][A-Za-z]+|)", what):
            yield "a message", any(
                line.kind == "deliver" and line.peer == int(told[1]) and told[2] in line.words
                for line in self.lines(server, 0, event)
            )
        if told := re.match(r"sends server (\d+): .*, which is lost$", what):
            yield "a lost message", any(
                line.kind == "lost" and line.peer == server
                for line in self.lines(int(told[1]), event)
            )
        if told := re.search(rf"has heard no server (for|since its restart) {TIME}", what):
            # A message without words only acknowledges data of TCP.
            last = [
                line
                for line in self.lines(server)
                if line.is_start()
                or (
                    line.kind == "deliver"
                    and line.peer
                    and not line.words.startswith("a message of")
                )
            ][-1]
            length = float(told[2]) * (1e6 if told[3] == "ms" else 1e9)
            yield "a silence", length <= (self.end_at - last.at) * 1.006
            if told[1] != "for":
                yield "a restart", last.is_start() and is_about(told, self.end_at - last.at)

    def claims_of_crash(self, server: int, what: str, event: int) -> Iterator[tuple[str, bool]]:
        now = self.lines(server, event, event)
        crash = next((line for line in now if line.is_crash()), None)
        yield "a crash", crash is not None
        if crash is None:
            return
        if (told := re.search(r"which loses (.*?)(, and so that write|; |$)", what)) and told[
            1
        ] != "that write":
            yield "a loss of data", any(
                line.words.startswith(f"its crash loses {told[1].removesuffix(' ...')}")
                for line in now
            )
        later = self.lines(server, event)
        del later[: later.index(crash) + 1]
        if told := re.search(rf"; down for {TIME}", what):
            life = next(
                (at for at, line in enumerate(later) if line.is_crash() and line.event > event),
                len(later),
            )
            yield "a time", any(
                line.is_start() and is_about(told, line.at - crash.at) for line in later[:life]
            )
        if told := re.search(rf"; still down after {TIME}", what):
            yield "a time", is_about(told, self.end_at - crash.at) and not any(
                line.kind == "deliver" for line in later
            )

    def claims_of_election(self, server: int, what: str, event: int) -> Iterator[tuple[str, bool]]:
        if told := re.match(r"votes for server (\d+) in term (\d+)", what):
            vote = rf"votes for {told[1]}\b|to {told[1]}: RequestVoteReply term {told[2]}: granted"
            yield "a vote", any(
                re.search(vote, line.words) for line in self.lines(server, 0, event)
            )
        if not (
            told := re.match(r"leads term (\d+)(?! no more)\b(?:, elected by ([\d, ]*\d))?", what)
        ):
            return
        win = rf"(leads|BECOMES LEADER of) term {told[1]}\b"
        yield "an election", any(
            re.search(win, line.words) for line in self.lines(server, event, event)
        )
        for voter in map(int, re.findall(r"\d+", told[2] or "")):
            granted = GRANTED.format(term=told[1])
            yield "an arrived vote", any(
                (line.kind == "deliver" and line.peer == voter and re.search(granted, line.words))
                or line.words == COUNTED.format(term=told[1], voter=voter)
                for line in self.lines(server, 0, event)
            )


def story_of_run(command: Sequence[Any]) -> Story:
    """Requires a command `run` with one seed, which fails."""
    with tempfile.TemporaryDirectory() as folder:
        report, trace = pathlib.Path(folder, "report.json"), pathlib.Path(folder, "trace.ndjson")
        ran = subprocess.run(
            [*command, "--json", report, "--trace", trace], capture_output=True, text=True
        )
        if ran.returncode != 1:
            raise RuntimeError(f"{command} ends with {ran.returncode}:\n{ran.stdout}{ran.stderr}")
        lines = [
            Line(
                int(each.get("number", 0)),
                int(each.get("at_nanos", 0)),
                each["kind"],
                each.get("server", 0),
                each.get("peer", 0),
                each.get("words", ""),
            )
            for each in map(json.loads, trace.read_text().splitlines())
        ]
        return Story(json.loads(report.read_text())["runs"][0]["record"], lines)

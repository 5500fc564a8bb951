"""What the explanation of every known bug must have. The input is a record of `run --json`."""

import re
from collections.abc import Iterator
from typing import Any

# These find that a time is over, or that the process has ended, so no input has decided.
WITHOUT_INPUT = {"liveness", "service", "progress", "timeline", "crash", "hang", "equality"}


def complaints(record: dict[str, Any]) -> Iterator[str]:
    finding = next(each for each in record["findings"] if each["verdict"] == "fail")
    rule, message, end = finding["oracle"], finding["message"], int(finding.get("event", 0))
    story = record.get("story", [])
    events = [int(fact.get("event", 0)) for fact in story]
    text = "\n".join(fact["what"] for fact in story)
    if end and not story:
        yield "it is empty"
    # The event in which the process ends is not counted.
    if any(event > end + (rule in ("crash", "hang", "tester")) for event in events):
        yield "it tells something after the failure"
    if end and rule not in WITHOUT_INPUT and end not in events and "storage" not in message:
        yield "it lacks the deciding event"
    if rule in ("liveness", "service") and not re.search("sends server|asks server", text):
        yield "it does not say what was tried last"
    if end and rule == "recovery" and "storage" in message and "syncs" not in text:
        yield "it tells nothing of files and syncs"
    if rule == "session rules" and not re.search(r"session \d|request id", message):
        yield "it names no session"
    if "commits its log up to" in message and finding.get("kind") == "conformance":
        yield "it calls a wrong commit a matter of policy"

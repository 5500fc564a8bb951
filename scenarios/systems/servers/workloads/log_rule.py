"""The rule of a log or queue: nothing that was acknowledged is lost, invented or reordered.

One writer for each server appends unique values during the faults. After the recovery, a last value
is appended, and the log is read up to it. A value whose outcome is unknown may be missing or late,
and any value may come twice. For your own server, write a `Log`.
"""
import itertools
import time
from typing import Callable, Iterable, Protocol

import workload

PAUSE_SECONDS = 0.25
PATIENCE_SECONDS = 120


class Log(Protocol):
    """A connection to one server. Its methods raise OSError unless they have surely succeeded."""

    def create(self) -> None:
        """Creates the log, unless it exists."""

    def append(self, value: str) -> None: ...

    def read_through(self, last: str) -> Iterable[str]:
        """All values in their order, up to `last`, which this connection has just appended."""

    def close(self) -> None: ...


# The values of `clock` order the sending and the acknowledgement of all values.
clock = itertools.count()
sent: dict[str, int] = {}
acknowledged: dict[str, int] = {}


def append(log: Log, value: str) -> None:
    sent[value] = next(clock)
    log.append(value)
    acknowledged[value] = next(clock)


def write(connect: Callable[[str], Log], ip: str) -> None:
    log = None
    while not workload.has_recovered():
        try:
            log = log or connect(ip)
            append(log, f"{next(clock)}@{ip}")
        except OSError:
            if log:
                log.close()
            log = None
        time.sleep(PAUSE_SECONDS + len(acknowledged) / 100)  # A long run stays cheap.


def judge(found: list[str], required: list[str]) -> None:
    if invented := [value for value in found if value not in sent]:
        workload.fail(f"the log has a value that nobody has sent: {invented[0]!r}")
    first_copies = dict.fromkeys(found)
    if lost := [value for value in required if value not in first_copies]:
        workload.fail(f"the log has lost {len(lost)} of {len(required)} acknowledged values, "
                      f"from {lost[0]} to {lost[-1]}")
    newest = None  # of the values so far, the one that was sent last
    for value in first_copies:
        if newest and value in acknowledged and acknowledged[value] < sent[newest]:
            workload.fail(f"the log has {value} after {newest}, "
                          f"although it was acknowledged before {newest} was sent")
        if not newest or sent[value] > sent[newest]:
            newest = value
    workload.succeed(len(required), "acknowledged values")


def append_last(connect: Callable[[str], Log], ips: list[str]) -> tuple[Log, str]:
    deadline = time.monotonic() + PATIENCE_SECONDS
    for attempt in itertools.count():
        try:
            log, last = connect(ips[attempt % len(ips)]), f"{next(clock)}@last"
            if attempt >= len(ips):
                log.create()  # If the whole log is lost, the new one shows that.
            append(log, last)
            break
        except OSError as error:
            if time.monotonic() > deadline:
                workload.cannot_tell(f"the log takes no value after the recovery: {error!r}")
            time.sleep(1)
    return log, last


def run(connect: Callable[[str], Log], ips: list[str]) -> None:
    for ip in ips:
        workload.start(write, connect, ip)
    while not workload.has_recovered():
        time.sleep(PAUSE_SECONDS)
    required = list(acknowledged)
    log, last = append_last(connect, ips)
    # Reading may empty a queue, so it is not repeated: an error means "cannot tell".
    judge(list(log.read_through(last)), required)

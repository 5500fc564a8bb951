"""The rule of a watch: it shows each change of a key once, in order, and as it was written.

A writer changes one key, and each server has a watcher. After an error, a watcher goes on behind
the last change that it has seen. For your own server, write a `Store`.
"""
import itertools
import time
from typing import Iterator, NamedTuple, Protocol

import workload

PAUSE_SECONDS = 0.1


class Change(NamedTuple):
    revision: int  # the place among all changes of the store
    version: int  # the place among the changes of this key
    value: str


class Compacted(Exception):
    """The server no longer has the changes that a watch has asked for."""


class Store(Protocol):
    """One server. Its methods raise OSError unless they have surely succeeded."""
    ip: str

    def write(self, value: str) -> int:
        """Returns the revision."""

    def watch(self, after: int | None) -> Iterator[Change]:
        """The changes after this revision, or else from now on."""


values: dict[int, str] = {}  # by revision, from acknowledgements and from all watches
checked: list[Change] = []


def agree(revision: int, value: str, ip: str) -> None:
    if values.setdefault(revision, value) != value:
        workload.fail(f"revision {revision} has the value {value} at {ip}, "
                      f"but it had the value {values[revision]}")


def follow(store: Store) -> None:
    last: Change | None = None
    while True:
        try:
            for change in store.watch(last.revision if last else None):
                if last and change.version != last.version + 1:
                    verb = "skips changes" if change.version > last.version else "goes back"
                    workload.fail(f"a watch at {store.ip} {verb}: it shows {change} after {last}")
                agree(change.revision, change.value, store.ip)
                checked.append(last := change)
        except Compacted:
            last = None
        except OSError:
            pass
        time.sleep(PAUSE_SECONDS)


def run(stores: list[Store]) -> None:
    for store in stores:
        workload.start(follow, store)
    writes_after_recovery = 0
    for number, store in enumerate(itertools.cycle(stores)):
        try:
            agree(store.write(str(number)), str(number), store.ip)
            writes_after_recovery += workload.has_recovered()
        except OSError:
            pass
        time.sleep(PAUSE_SECONDS)
        if writes_after_recovery == 3:
            workload.succeed(len(checked), "changes that watches have shown")

"""Access to PySyncObj, which has no type annotations, and keeps its Raft state private."""

import importlib
import pickle
import sys
from functools import partial
from typing import Any, Callable

# This optional package takes longer to import than most runs, and no password is set.
sys.modules["cryptography"] = None  # type: ignore[assignment]
pysyncobj: Any = importlib.import_module("pysyncobj")
LogEntry = tuple[bytes, int, int]  # command, index, term
MEMBERSHIP = 2  # the first byte of a command that changes the members


class Member(pysyncobj.node.TCPNode):  # type: ignore[misc]
    """A server. The order of a set of them is the same in each run."""

    ip = "0.0.0.0"

    def __init__(self, number: int) -> None:
        super().__init__(f"server:{number}")
        self.number = number

    def __hash__(self) -> int:
        return self.number


def number_of(address: str) -> int:
    return int(address.partition(":")[2])


def private(owner: object, class_name: str) -> Any:
    """The result's attribute `x` is what the library's source calls `self.__x`."""
    prefix = f"_{class_name}__"

    class Private:
        def __getattribute__(self, name: str) -> Any:
            return getattr(owner, prefix + name)

        def __setattr__(self, name: str, value: object) -> None:
            setattr(owner, prefix + name, value)

    return Private()


def around(owner: object, name: str) -> Callable[[Callable[..., object]], None]:
    """The decorated function replaces a method of one object, and gets that method first."""
    return lambda function: setattr(owner, name, partial(function, getattr(owner, name)))


def changes(raft: Any, after: int = 0) -> list[tuple[int, list[Any]]]:
    """The membership changes in the log: each index, with ["add" or "rem", address, member]."""
    return [(index, pickle.loads(command[1:])) for command, index, _ in raft.raftLog[:]
            if command[0] == MEMBERSHIP and index > after]


def members_without(raft: Any, undone: list[tuple[int, list[Any]]]) -> set[Member]:
    """The members before these latest changes."""
    members: set[Member] = raft.otherNodes | {raft.selfNode}
    for _, (kind, _, member) in reversed(undone):
        members = members - {member} if kind == "add" else members | {member}
    return members

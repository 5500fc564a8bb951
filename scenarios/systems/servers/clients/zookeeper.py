#!/usr/bin/python3
"""For --client-exec: turns Wavetank's lines into calls of the ZooKeeper on this machine."""
import contextlib
from typing import Any

from kazoo import client, exceptions  # type: ignore[import]
from kazoo.handlers.threading import KazooTimeoutError  # type: ignore[import]

import lines

zookeeper = client.KazooClient(
    "127.0.0.1:2181", connection_retry={"max_tries": -1, "delay": 0.05, "max_delay": 0.2})


def wait(call: Any) -> Any:
    return call.get(timeout=10)


def read(path: str) -> tuple[str | None, int]:
    """The value and its version. Not even sync() makes a read linearizable, but a write does."""
    wait(zookeeper.set_async("/", b""))
    try:
        data, status = wait(zookeeper.get_async(path))
    except exceptions.NoNodeError:
        return None, 0
    return data.decode(), status.version


def write(path: str, value: bytes) -> None:
    try:
        wait(zookeeper.set_async(path, value))
    except exceptions.NoNodeError:
        try:
            wait(zookeeper.create_async(path, value))
        except exceptions.NodeExistsError:
            wait(zookeeper.set_async(path, value))


def swap(path: str, expected: str, value: bytes) -> bool:
    while (found := read(path))[0] == expected:
        with contextlib.suppress(exceptions.BadVersionError):
            wait(zookeeper.set_async(path, value, found[1]))
            return True
    return False


def answer_to(verb: str, key: str, *values: str) -> str:
    if not zookeeper.connected:
        return "NOTLEADER"
    path = f"/key-{key}"
    try:
        if verb == "GET":
            value = read(path)[0]
            return "NONE" if value is None else f"VALUE {value}"
        if verb == "PUT":
            write(path, values[0].encode())
            return "OK"
        return "OK" if swap(path, values[0], values[1].encode()) else "NONE"
    except (exceptions.KazooException, KazooTimeoutError):
        return "NOTLEADER" if verb == "GET" else "UNKNOWN"


zookeeper.start_async()
lines.serve(answer_to)

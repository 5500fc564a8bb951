"""The clock, random numbers, files and sockets of one server.

Importing this replaces the names by which PySyncObj's modules reach the operating system. They
then use the process that is running. No function of the library is replaced.
"""

import importlib
import logging
import socket
from types import SimpleNamespace
from typing import ClassVar

from files import Files
from host import Host
from tcp import Network, Socket


class Process:
    running: ClassVar["Process"]

    def __init__(self, host: Host) -> None:
        self.host = host
        self.files = Files(host)
        self.network = Network(host)
        self.busy = 0  # nanoseconds that busy loops have added to the clock
        self.notified = False  # a command waits, so the next poll returns at once

    def notify(self) -> None:
        self.notified = True


class ToTrace(logging.Handler):
    def emit(self, record: logging.LogRecord) -> None:
        Process.running.host.log(self.format(record))


def monotonic() -> float:
    process = Process.running
    return (process.network.now + process.busy) / 1e9


def exists(name: str) -> bool:
    return Process.running.files.exists(name)


def rename(old: str, new: str) -> None:
    Process.running.files.rename(old, new)


def replace(modules: str, **names: object) -> None:
    for module in modules.split():
        vars(importlib.import_module(f"pysyncobj.{module}")).update(names)


replace("syncobj transport tcp_connection", monotonicTime=monotonic)
replace("syncobj",
        random=SimpleNamespace(random=lambda: Process.running.host.random() / 2**64),
        createPoller=lambda kind: Process.running.network,
        PipeNotifier=lambda poller: Process.running)
replace("tcp_connection tcp_server", socket=SimpleNamespace(
    **vars(socket) | {"socket": lambda family, kind: Socket(Process.running.network)}))
# Compression takes time, and its result depends on the version of zlib.
replace("tcp_connection",
        zlib=SimpleNamespace(compress=lambda data, level: data, decompress=lambda data: data))
replace("syncobj journal serializer",
        open=lambda name, mode: Process.running.files.open(name, mode),
        os=SimpleNamespace(path=SimpleNamespace(exists=exists, isfile=exists)))
replace("journal", mmap=SimpleNamespace(mmap=lambda file, size: file),
        shutil=SimpleNamespace(move=rename))
replace("serializer", atomicReplace=rename)
logging.getLogger().addHandler(ToTrace())

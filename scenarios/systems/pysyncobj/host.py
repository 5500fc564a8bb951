"""The types and the host's functions of wavetank_system.h, as far as the adapter uses them."""

import ctypes
from ctypes import PYFUNCTYPE, c_char_p, c_int, c_int64, c_size_t, c_uint32, c_uint64, c_void_p
from functools import partial
from typing import Any, Callable

ADD, REMOVE, SNAPSHOT = 2, 3, 4


class Bytes(ctypes.Structure):
    _fields_ = [("data", c_char_p), ("size", c_size_t)]


class ReturnedBytes(ctypes.Structure):
    _fields_ = [("data", c_void_p), ("size", c_size_t)]


class Entry(ctypes.Structure):
    _fields_ = [("term", c_uint64), ("data", c_char_p), ("size", c_size_t)]


class State(ctypes.Structure):
    _fields_ = [("term", c_uint64), ("role", c_uint32), ("commit", c_uint64), ("applied", c_uint64),
                ("last", c_uint64), ("first", c_uint64), ("vote", c_uint32), ("voters", c_uint64),
                ("voters_index", c_uint64)]


def function(result: Any, *arguments: Any) -> Any:
    """The type of a C function whose first argument is a host or a server."""
    return PYFUNCTYPE(result, c_void_p, *arguments)


class RawHost(ctypes.Structure):
    _fields_ = [
        ("version", c_uint32), ("id", c_uint32), ("servers", c_uint32),
        ("heartbeat_interval", c_int64), ("election_timeout_min", c_int64),
        ("election_timeout_max", c_int64), ("snapshot_entries", c_uint64),
        ("now", function(c_int64)),
        ("elapsed", c_void_p),
        ("random", function(c_uint64)),
        ("wake_at", function(None, c_int64)),
        ("send", function(None, c_uint32, Bytes)),
        ("write", function(c_int, c_char_p, c_uint64, Bytes)),
        ("truncate", function(c_int, c_char_p, c_uint64)),
        ("read", function(c_size_t, c_char_p, c_uint64, c_void_p, c_size_t)),
        ("sync", function(c_int)),
        ("sync_later", c_void_p),
        ("apply", function(ReturnedBytes, c_uint64, Bytes)),
        ("save", function(ReturnedBytes)),
        ("load", function(None, c_uint64, Bytes)),
        ("reply", function(None, c_uint64, Bytes)),
        ("refuse", function(None, c_uint64, c_uint32)),
        ("log", function(None, c_char_p)),
    ]


class Host:
    """Times are nanoseconds."""

    def __init__(self, address: int) -> None:
        self.address = address
        self.raw = raw = RawHost.from_address(address)
        self.id: int = raw.id
        self.now: Callable[[], int] = partial(raw.now, address)
        self.random: Callable[[], int] = partial(raw.random, address)
        self.wake_at: Callable[[int], None] = partial(raw.wake_at, address)
        self.truncate: Callable[[bytes, int], int] = partial(raw.truncate, address)
        self.sync: Callable[[], int] = partial(raw.sync, address)
        self.refuse: Callable[[int, int], None] = partial(raw.refuse, address)

    def send(self, to: int, message: bytes) -> None:
        self.raw.send(self.address, to, Bytes(message, len(message)))

    def write(self, file: bytes, offset: int, data: bytes) -> None:
        self.raw.write(self.address, file, offset, Bytes(data, len(data)))

    def read(self, file: bytes) -> bytes:
        content = bytearray()
        piece = ctypes.create_string_buffer(1 << 16)
        while size := self.raw.read(self.address, file, len(content), piece, len(piece)):
            content += ctypes.string_at(piece, size)
        return bytes(content)

    def apply(self, index: int, command: bytes) -> bytes:
        reply = self.raw.apply(self.address, index, Bytes(command, len(command)))
        return ctypes.string_at(reply.data, reply.size)

    def save(self) -> bytes:
        saved = self.raw.save(self.address)
        return ctypes.string_at(saved.data, saved.size)

    def load(self, index: int, saved: bytes) -> None:
        self.raw.load(self.address, index, Bytes(saved, len(saved)))

    def reply(self, request: int, reply: bytes) -> None:
        self.raw.reply(self.address, request, Bytes(reply, len(reply)))

    def log(self, line: str) -> None:
        self.raw.log(self.address, line.encode())

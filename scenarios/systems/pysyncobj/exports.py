"""The functions that python.c calls. An exception ends the process, which fails the run."""

import ctypes
import os
import sys
import traceback
from ctypes import c_char_p, c_int, c_size_t, c_uint32, c_uint64, c_void_p
from typing import Any

from corrections import CORRECTIONS
from host import Entry, Host, function
from process import Process
from server import Server
from words import words_of_segment

servers: dict[int, Server] = {}


def enter(address: int) -> Server:
    server = servers[address]
    Process.running = server.process
    return server


def create(host: int, corrections: bytes) -> int:
    server = Server(Host(host), [CORRECTIONS[name] for name in corrections.decode().split()])
    servers[ctypes.addressof(server.state)] = server
    return ctypes.addressof(server.state)


def receive(server: int, sender: int, data: int, size: int) -> None:
    enter(server).receive(sender, ctypes.string_at(data, size))


def wake(server: int) -> None:
    enter(server).tick()


def request(server: int, number: int, data: int, size: int) -> None:
    enter(server).request(number, ctypes.string_at(data, size))


def order(server: int, number: int, what: int, who: int) -> None:
    enter(server).order(number, what, who)


def entry(server: int, index: int, address: int) -> None:
    shown = Entry.from_address(address)
    command, _, shown.term = servers[server].entry(index)
    shown.data, shown.size = command, len(command)


def destroy(server: int) -> None:
    del servers[server]


def describe(server: int, data: int, size: int, text: int, room: int) -> None:
    words = words_of_segment(ctypes.string_at(data, size)).encode()[:room - 1]
    ctypes.memmove(text, words, len(words))


FUNCTIONS = [
    function(c_void_p, c_char_p)(create),
    function(None, c_uint32, c_void_p, c_size_t)(receive),
    function(None)(wake),
    function(None, c_uint64, c_void_p, c_size_t)(request),
    function(None, c_uint64, c_int, c_uint32)(order),
    function(None, c_uint64, c_void_p)(entry),
    function(None)(destroy),
    function(None, c_void_p, c_size_t, c_void_p, c_size_t)(describe),
]


def end_process(unraisable: Any) -> None:
    traceback.print_exception(unraisable.exc_value)
    sys.stderr.flush()
    os.abort()


def fill(table: int) -> None:
    sys.unraisablehook = end_process  # otherwise ctypes prints an exception, and continues
    addresses = (c_void_p * len(FUNCTIONS)).from_address(table)
    for place, each in enumerate(FUNCTIONS):
        addresses[place] = ctypes.cast(each, c_void_p)

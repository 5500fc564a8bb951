#!/usr/bin/env python3
"""The compared libraft server takes its first snapshot after 32 MiB, and not after 1,024 entries.

usage: libraft_snapshots_test.py WAVETANK_LIBRAFT_SERVER
"""

import pathlib
import socket
import struct
import subprocess
import sys
import tempfile
import time
import unittest

COMMAND = struct.pack("<I", 16384) + b"v" * 16384
ENTRIES_IN_32_MIB = 2048
BATCH = 32


def free_ports(count):
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [each.getsockname()[1] for each in sockets]
    for each in sockets:
        each.close()
    return ports


def receive_number(link):
    return struct.unpack("<Q", link.recv(8, socket.MSG_WAITALL))[0]


def leader_at(port):
    link = socket.socket()
    if link.connect_ex(("127.0.0.1", port)) == 0 and receive_number(link) == 1:
        return link
    link.close()
    return None


class Snapshots(unittest.TestCase):
    def until(self, server, find):
        """Waits for a state of the server. The time limit is that of the whole test."""
        while not (found := find()):
            self.assertIsNone(server.poll())
            time.sleep(0.01)
        return found

    def test_first_snapshot(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        clients, peers = free_ports(2)
        server = subprocess.Popen([sys.argv[1], "1", folder.name, str(clients),
                                   f"127.0.0.1:{peers}"])
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        with self.until(server, lambda: leader_at(clients)) as link:
            for sent in range(BATCH, ENTRIES_IN_32_MIB + 2 * BATCH, BATCH):
                link.sendall(COMMAND * BATCH)
                while receive_number(link) < sent:
                    pass
        # The names are snapshot-TERM-INDEX-TIME.meta.
        files = self.until(server, lambda: list(pathlib.Path(folder.name).glob("snapshot-*.meta")))
        first = min(int(file.name.split("-")[2]) for file in files)
        self.assertIn(first, range(ENTRIES_IN_32_MIB, ENTRIES_IN_32_MIB + 2 * BATCH))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])

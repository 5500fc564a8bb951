#!/usr/bin/env python3
"""Usage: embedded_test.py EMBEDDED

A program with Wavetank in it has closed standard streams, or a reply that no message can carry.
"""

import http.client
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = os.path.abspath(sys.argv.pop(1))
LIMIT = 16 << 20
sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "bench"))

from recording_tools import free_ports  # noqa: E402


class Embedded(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.port = free_ports(2)

    def call(self, *words):
        return subprocess.run([PROGRAM, *words], cwd=self.folder, capture_output=True, text=True)

    def without_streams(self, *words):
        return subprocess.run(["sh", "-c", 'exec "$@" <&- >&- 2>&-', "sh", PROGRAM, *words],
                              cwd=self.folder).returncode

    def client(self, *words):
        return self.call("client", "--cluster", ".", "--timeout", "60s", *words)

    def start_with(self, count):
        (self.folder / "cluster.textproto").write_text(
            f'cluster: 1 servers {{ id: 1 host: "127.0.0.1" port: {self.port} '
            f"http_port: {self.port + 1} }}")
        self.addCleanup(self.call, "cluster", "--dir", ".", "kill")
        started = self.call("cluster", "--dir", ".", "--timeout", "60s", "start")
        self.assertEqual(started.returncode, 0, started.stderr)
        self.assertEqual(self.client("do", str(count)).stdout, "ok\n")

    def test_a_member_of_an_election_keeps_the_numbers_of_closed_streams_free(self):
        self.assertEqual(self.without_streams("lead", f"127.0.0.1:{self.port}"), 0)

    def test_the_library_tells_a_large_reply_and_keeps_those_numbers_free(self):
        self.start_with(LIMIT + 1)
        self.assertEqual(self.without_streams("talk", "cluster.textproto"), 0)

    def test_the_client_says_that_the_command_was_done(self):
        self.start_with(LIMIT + 1)
        denied = self.client("deny")
        self.assertEqual(denied.returncode, 1)
        self.assertIn("not done: too large", denied.stderr)
        for count in (0, LIMIT):
            taken = self.client("--request-id", "a", "take")
            self.assertEqual((taken.returncode, taken.stdout), (74, ""))
            self.assertIn(f"was done, but its reply is too large: it has {LIMIT + 1}", taken.stderr)
            self.assertEqual(self.client("ask", "count").stdout, f"{count}\n")
            if count == 0:
                self.client("do", str(LIMIT))
        self.assertEqual(len(self.client("take").stdout), LIMIT + 1)

    def test_the_gateway_says_that_the_command_was_done(self):
        self.start_with(LIMIT + 1)
        gateway = http.client.HTTPConnection("127.0.0.1", self.port + 1)
        self.addCleanup(gateway.close)
        for _ in range(2):
            gateway.request("POST", "/v1/command", "take", {"Idempotency-Key": "a"})
            answer = gateway.getresponse()
            self.assertIn(b"was done, but its reply is too large", answer.read())
            self.assertEqual(answer.status, 507)


unittest.main()

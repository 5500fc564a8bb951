#!/usr/bin/env python3
"""`stack client` at a real server: advice for mistakes, and a watch whose output fails."""
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

STACK = sys.argv.pop(1)


class ClientTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = self.enterContext(tempfile.TemporaryDirectory())
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        Path(folder, "cluster.textproto").write_text(
            f'cluster: 1 servers {{ id: 1 host: "127.0.0.1" port: {port} }}')
        cluster = [STACK, "cluster", "--dir", folder, "--timeout", "60s"]
        self.addCleanup(subprocess.run, [*cluster, "kill"], check=True)
        subprocess.run([*cluster, "start"], check=True)
        self.client = [STACK, "client", "--cluster", folder, "--timeout", "60s"]
        subprocess.run([*self.client, "create", "s"], check=True)

    def refusal(self, *words: str) -> str:
        done = subprocess.run([*self.client, *words], capture_output=True, text=True)
        self.assertEqual(done.returncode, 1, words)
        return done.stderr

    def test_advice(self) -> None:
        self.assertIn("ask size s", self.refusal("size", "s"))
        self.assertIn("ask top other", self.refusal("do", "top", "other"))
        self.assertIn("ask find s", self.refusal("find", "s"))  # not among the examples
        self.assertIn("do pop s", self.refusal("ask", "pop", "s"))
        self.assertIn("do pop s", self.refusal("watch", "pop", "s"))
        for words in (["pop", "s"], ["hop", "s"], ["ask", "top", "s"]):
            self.assertNotIn("write:", self.refusal(*words))

    def test_create_needs_a_name(self) -> None:
        for words in (["create"], ["do", "create"], ["create", ""], ["create ", "x"]):
            self.assertIn("needs a name", self.refusal(*words))
        self.assertEqual(subprocess.check_output([*self.client, "ask", "find"]), b"no\n")

    def test_watch_ends_with_its_output(self) -> None:
        watch = [*self.client, "watch", "size", "s"]
        with open("/dev/full", "wb") as full:
            done = subprocess.run(watch, stdout=full, stderr=subprocess.PIPE, text=True)
        self.assertEqual(done.returncode, 74)
        self.assertNotIn("no answer", done.stderr)
        with subprocess.Popen(watch, stdout=subprocess.PIPE) as process:
            assert process.stdout
            self.assertEqual(process.stdout.readline(), b"0\n")
            process.stdout.close()
            self.assertEqual(process.wait(), 0)


if __name__ == "__main__":
    unittest.main()

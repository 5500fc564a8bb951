#!/usr/bin/env python3
"""`serve --record`, `replay --recorded` and `torture`, with real servers.

usage: recordings_test.py WAVETANK STACK
"""

import contextlib
import pathlib
import sqlite3
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[4]
WAVETANK, STACK = (pathlib.Path(word).resolve() for word in sys.argv[1:3])
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "bench"))

from recording_tools import free_ports, write_cluster_file  # noqa: E402


class Recordings(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        write_cluster_file(self.folder / "cluster.textproto", 1)

    def call(self, *command, code=0):
        ended = subprocess.run(command, cwd=self.folder, capture_output=True, text=True)
        self.assertEqual(ended.returncode, code, ended.stdout + ended.stderr)
        return " ".join((ended.stdout + ended.stderr).split())

    def serving(self, program):
        return [program, "serve", "--id", "1", "--cluster", "cluster.textproto", "--dir", "data"]

    def serve_and_kill(self, program, options, *commands):
        with subprocess.Popen(self.serving(program) + options, cwd=self.folder,
                              stderr=subprocess.DEVNULL) as server:
            try:
                for command in commands:
                    self.call(program, "client", "--cluster", "cluster.textproto",
                              "--timeout", "60s", *command)
            finally:
                server.kill()

    def replay(self, *words, code=0):
        return self.call(WAVETANK, "replay", "--recorded", *words, code=code)

    def test_a_killed_server_is_replayed_with_narration_and_page(self):
        self.serve_and_kill(WAVETANK, ["--record", "rec", "--create"],
                            ["put", "a", "first"], ["snapshot", "1"])
        self.serve_and_kill(WAVETANK, ["--record", "rec"], ["put", "b", "second"], ["status"])
        said = self.replay("rec", "--html", "run.html")
        self.assertRegex(said, "^PASS .* 1 crash.* checked that each turn matches .* disks;")
        self.assertIn("(linearizability), because clients are not recorded.", said)
        recordings = self.folder / "rec"
        for path in [self.folder / "run.html", recordings, *recordings.iterdir()]:
            self.assertEqual(path.stat().st_mode & 0o077, 0, path)
        self.assertRegex(self.replay("rec", "--narrate", "all"),
                         "put a first.* crashes.* put b second")
        self.assertIn("in term 0", self.replay("rec", "--until", "1", "--server", "1"))
        self.assertIn("exclude each other", self.replay("rec", "--seed", "1", code=64))

    def test_a_start_without_recording_and_the_limit_are_unknown(self):
        self.serve_and_kill(WAVETANK, ["--record", "rec", "--create"], ["put", "a", "1"])
        self.serve_and_kill(WAVETANK, [], ["put", "a", "2"])
        self.serve_and_kill(WAVETANK, ["--record", "rec"], ["put", "a", "3"])
        self.assertIn("between its recordings", self.replay("rec", code=2))
        self.serve_and_kill(WAVETANK, ["--record", "small", "--record-limit", "4k"],
                            ["put", "a", "x" * 5000], ["get", "a"])
        self.assertIn("limit of size", self.replay("small", code=2))

    def test_an_application_is_replayed_by_its_own_program(self):
        self.serve_and_kill(STACK, ["--record", "rec", "--create"],
                            ["create", "s"], ["push", "s", "a"])
        self.assertIn("2 client operations ok", self.call(STACK, "replay", "--recorded", "rec"))
        self.assertIn("the program that has made it", self.replay("rec", code=64))

    def test_a_wrong_folder_is_refused_before_data_is_made(self):
        said = self.call(*self.serving(WAVETANK), "--create", "--record", "cluster.textproto/rec",
                         code=64)
        self.assertIn("cannot record in", said)
        self.assertFalse((self.folder / "data").exists())

    def test_torture_replays_and_removes_its_recordings(self):
        said = self.call(WAVETANK, "torture", "--dir", "c", "--duration", "3s", "--servers", "3",
                         "--port", str(free_ports(3)))
        self.assertIn("history pass replay pass verdict pass", said)
        self.assertEqual(list((self.folder / "c").glob("**/*.rec")), [])
        # A replay can begin with old entries, but not with a snapshot.
        self.call(WAVETANK, "cluster", "start", "--dir", "c")
        try:
            self.call(WAVETANK, "client", "--cluster", "c/cluster.textproto", "--timeout", "60s",
                      "snapshot", "1")
        finally:
            self.call(WAVETANK, "cluster", "stop", "--dir", "c")
        said = self.call(WAVETANK, "torture", "--dir", "c", "--duration", "1s")
        self.assertRegex(said, "replay unknown .*has run before.* verdict pass")

    def test_torture_with_an_incomplete_replay_is_unknown_and_keeps_its_recordings(self):
        words = [WAVETANK, "torture", "--dir", "c", "--duration", "3s", "--servers", "3",
                 "--port", str(free_ports(3))]
        with subprocess.Popen(words, cwd=self.folder, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT) as torture:
            next(line for line in torture.stdout if "faults begin" in line)
            min((self.folder / "c").glob("**/*.rec")).unlink()
            said = " ".join(torture.stdout.read().split())
        self.assertIn("history pass replay unknown verdict unknown", said)
        self.assertEqual(torture.returncode, 2)
        self.assertNotEqual(list((self.folder / "c").glob("recording-1/*/*.rec")), [])

    def test_bench_without_a_measurement_is_unknown(self):
        self.call(WAVETANK, "bench", "cluster", "--servers", "1", "--payload", "4",
                  "--concurrency", "1", "--messages", "5", "--warmup-messages", "1",
                  "--repeats", "1", "--results", "r.sqlite")
        with contextlib.closing(sqlite3.connect(self.folder / "r.sqlite")) as results, results:
            results.execute("DELETE FROM sample")
        self.assertIn("nothing was measured", self.call(WAVETANK, "bench", "show", "r.sqlite",
                                                        code=2))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])

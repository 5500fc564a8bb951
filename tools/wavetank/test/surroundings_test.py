#!/usr/bin/env python3
"""Usage: surroundings_test.py WAVETANK

A closed standard stream, the reader of an output, or a limit of the process decides no verdict.
"""

import os
import resource
import select
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = os.path.abspath(sys.argv.pop(1))
RUN = [PROGRAM, "run", "leader_crash", "--seed", "1", "-j1", "--quiet"]


def with_limit(kind, most, words):
    return subprocess.run(words, capture_output=True, text=True,
                          preexec_fn=lambda: resource.setrlimit(kind, (most, most)))


class Surroundings(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def whole_trace(self):
        subprocess.run([*RUN, "--trace", self.folder / "whole"], check=True, capture_output=True)
        text = (self.folder / "whole").read_text()
        self.assertGreater(len(text), 300_000, "it must fill two pipes")
        return text

    def test_closed_streams_change_neither_the_verdict_nor_a_file(self):
        whole, trace = self.whole_trace(), self.folder / "trace"
        for closing, code in (("<&-", 0), (">&-", 74), ("2>&-", 0), ("<&- >&- 2>&-", 74)):
            with self.subTest(closing):
                done = subprocess.run(["sh", "-c", f'exec "$@" {closing}', "sh", *RUN,
                                       "--trace", trace], capture_output=True)
                self.assertEqual(done.returncode, code)
                self.assertTrue(trace.read_text() == whole)

    def test_a_trace_arrives_on_the_standard_output(self):
        done = subprocess.run([*RUN, "--trace", "/dev/stdout"], capture_output=True, text=True)
        self.assertTrue(done.stdout.startswith(self.whole_trace()))

    def test_the_reader_of_a_trace_may_leave(self):
        with subprocess.Popen([*RUN, "--trace", "/dev/stdout"], stdout=subprocess.PIPE) as run:
            run.stdout.readline()
            run.stdout.close()
        self.assertEqual(run.returncode, 0)

    def test_the_reader_of_a_trace_may_pause_beyond_the_timeout(self):
        words = [*RUN, "--timeout", "4s", "--trace", "/dev/stdout"]
        with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as run:
            select.select([run.stdout], [], [])
            self.assertRaises(subprocess.TimeoutExpired, run.wait, 6)
            text = run.stdout.read()
        self.assertEqual(run.returncode, 0)
        self.assertTrue(text.startswith(self.whole_trace()))

    def test_a_trace_beyond_the_limit_for_files_is_only_not_written(self):
        done = with_limit(resource.RLIMIT_FSIZE, 10_000, [*RUN, "--trace", self.folder / "trace"])
        self.assertEqual(done.returncode, 74, done.stderr)
        self.assertIn("File too large", done.stderr)

    def test_a_lack_of_memory_is_unknown(self):
        history = self.folder / "long.edn"
        history.write_text("".join(f"{{:process 0 :type :{kind} :f :write :value {i}}}\n"
                                   for i in range(400_000) for kind in ("invoke", "ok")))
        done = with_limit(resource.RLIMIT_DATA, 60 << 20, [PROGRAM, "check-history", history])
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn("memory", done.stderr)


unittest.main()

#!/usr/bin/python3
"""The verdicts of workloads/log_rule.py, for logs that no packaged server returns."""
import pathlib
import subprocess
import sys
import unittest

WORKLOADS = pathlib.Path(__file__).resolve().parents[1] / "workloads"
# "a" was acknowledged before "b" was sent. The outcome of "c" is unknown.
PROGRAM = """
import log_rule, sys
log_rule.sent.update(a=0, c=1, b=3)
log_rule.acknowledged.update(a=2, b=4)
log_rule.judge(list(sys.argv[1]), ["a", "b"])
"""


class LogRule(unittest.TestCase):
    def test_verdicts(self):
        for log, status, words in [("ab", 0, "checked 2"), ("abca", 0, "checked 2"),
                                   ("cab", 0, "checked 2"), ("ac", 1, "has lost 1 of 2"),
                                   ("abx", 1, "nobody has sent: 'x'"), ("ba", 1, "a after b")]:
            with self.subTest(log):
                ended = subprocess.run([sys.executable, "-B", "-c", PROGRAM, log], cwd=WORKLOADS,
                                       stdout=subprocess.PIPE, text=True, check=False)
                self.assertEqual(ended.returncode, status)
                self.assertIn(words, ended.stdout)


unittest.main()

"""check_test.py BUILD: the check of messages notices a rewording, and nothing else.

A script stands for a test program of the oracles. The matching is that of the build.
"""

import json
import pathlib
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))

from promises import build, texts  # noqa: E402

BUILD = build.Build(pathlib.Path(sys.argv.pop(1)).resolve(), build.ROOT)
PROGRAM = r"""#!/bin/bash
[[ $1 != --gtest_list_tests ]] || printf 'Rule.\n  Today\n'
[[ $1 != *=Rule.Today ]] || printf '%s\0' liveness \
    $'the cluster answered no client operation within 5s\nits state' >"$WAVETANK_FINDINGS"
"""
MESSAGE = "liveness: the cluster answered no client operation within 5s"


class Messages(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.program = self.folder / "oracles_test"
        self.program.write_text(PROGRAM)
        self.program.chmod(0o755)

    def check(self, message, case="Rule.Today", source=None):
        pins = {source or str(self.program): {case: [message]}}
        (self.folder / "messages.json").write_text(json.dumps(pins))
        (_, compare), = texts.text_checks(BUILD, build.Release(self.folder, "", ""), self.folder)
        compare()

    def test_the_first_line_is_pinned(self):
        self.assertEqual(texts.record_tests(self.program), {"Rule.Today": [MESSAGE]})

    def test_what_keeps_a_known_failure_matching_is_free(self):
        self.check(MESSAGE.replace("5s", "1.5ms"))
        self.check(MESSAGE.replace(" within 5s", ""))
        self.check(MESSAGE.replace("cluster", "leader"))  # kRewordings has this row
        self.check(MESSAGE, case="Rule.EarlierName")

    def test_other_words_or_another_rule_break_it(self):
        for earlier in (MESSAGE.replace("answered", "served"),
                        MESSAGE.replace("liveness", "service"),
                        MESSAGE + " of the recovery", "liveness: its state"):
            with self.assertRaisesRegex(build.Broken, "no longer matches: " + earlier):
                self.check(earlier)
            (self.folder / texts.GONE).write_text(f"{earlier} | why\n")
            self.check(earlier)

    def test_a_bug_is_found_again_with_other_seeds(self):
        source = "wavetank run --swarm --system {build}/systems/libstudent_that_refuses_too_late.so"
        (message,), = texts.record_bug(BUILD, source).values()
        self.check(message, "1", source)


if __name__ == "__main__":
    unittest.main()

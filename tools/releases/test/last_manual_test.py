#!/usr/bin/env python3
"""Tests `last-manual` on a tiny release, with a shell script as today's program."""

import pathlib
import shutil
import subprocess
import tarfile
import tempfile
import unittest

TOOLS = pathlib.Path(__file__).resolve().parents[2]
PAGE = """```console
$ build/release/wavetank run file
PASS  3 runs
$ build/release/wavetank client --cluster file get colour
{"value":"green"}
$ build/release/wavetank hunt  # exit code 1
```
"""
PROGRAM = """#!/bin/sh
case $1 in
run) echo 'three runs: PASS' ;;
client) echo '{"value":"green","version":2}' ;;
hunt) exit 1 ;;
esac
"""


class LastManual(unittest.TestCase):
    def check(self, code: int, program: str = PROGRAM, breaks: str = "", page: str = PAGE) -> str:
        with tempfile.TemporaryDirectory() as folder:
            root = pathlib.Path(folder)
            for name in ("manual", "releases/promises"):
                shutil.copytree(TOOLS / name, root / "tools" / name)
            script = shutil.copy(TOOLS / "last-manual", root / "tools")
            for name, text in {
                    "tools/releases/1.0/release.json": '{"commit": "0", "date": "1"}',
                    "tools/releases/breaks.txt": f"# A comment.\n{breaks}",
                    "CHANGELOG.md": "## Unreleased\n- A new step.\n\n## 1.0\n- An old step.\n",
                    "build/release/wavetank": program, "page": page}.items():
                (root / name).parent.mkdir(parents=True, exist_ok=True)
                (root / name).write_text(text)
                (root / name).chmod(0o755)
            with tarfile.open(root / "tools/releases/1.0/files.tar.xz", "w:xz") as archive:
                archive.add(root / "page", "docs/guide.md")
            done = subprocess.run([script], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def test_other_wording_and_new_fields_pass(self) -> None:
        self.assertIn("3 of 3 commands work", self.check(0))

    def test_another_verdict_answer_or_exit_code_fails(self) -> None:
        for number, change in enumerate([("PASS", "FAIL"), ("green", "red"), ("exit 1", ":")], 1):
            self.assertIn(f"BROKEN  docs/guide.md:{number}: ",
                          self.check(1, PROGRAM.replace(*change)))

    def test_a_break_needs_a_row_and_a_new_step(self) -> None:
        broken = PROGRAM.replace("exit 1", "exit 64")
        self.assertIn("listed  docs/guide.md:3", self.check(0, broken, "hunt | A new step"))
        self.assertIn("has no step", self.check(1, broken, "hunt | An old step"))
        self.assertIn("BROKEN", self.check(1, broken, "A new step"))
        self.assertIn("no command with 'hunt'", self.check(1, PROGRAM, "hunt | A new step"))

    def test_nothing_is_skipped_in_silence(self) -> None:
        page = PAGE + "```console\n$ false  # needs: %s\n```\n"
        self.assertIn("cannot run docs/guide.md:4", self.check(77, page=page % "false"))
        self.check(1, page=page % "true")
        self.check(1, page="No commands.")


if __name__ == "__main__":
    unittest.main()

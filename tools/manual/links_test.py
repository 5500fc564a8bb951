#!/usr/bin/env python3
"""Tests tools/readme and its checks, on small manuals in a temporary folder."""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

TOOLS = pathlib.Path(__file__).resolve().parents[1]
INDEX = "| pages |\n|---|\n| [a](a.md) |\n"
MANUAL = {"README.md": "# Title\n", "docs/README.md": INDEX, "docs/a.md": "# A\n"}
BUGS = """## <a id="old"></a>raft 1.2
| bug | scenario | seeds | known before | newest version |
|---|---|---|---|---|
| Two leaders. | `a` | 1..5 | Yes: #1. | fixed |
| A crash. | `b`, thorough | 1..9 | No report found. #2 is similar. | still there |
## Others
| not | counted |
"""
SUMMARY = """<!-- tools/readme writes this table from docs/bugs-found.md. -->

| library | bugs | of these, unreported | example |
|---|--:|--:|---|
| raft 1.2 | 2 | 1 | Two leaders. |

<!-- End of the generated table. -->
"""


def write(root, files):
    for name, text in {**MANUAL, **files}.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def check(files, *options):
    """The exit code and the output of tools/readme in a repository with these files."""
    with tempfile.TemporaryDirectory() as folder:
        root = pathlib.Path(folder)
        write(root, files)
        shutil.copytree(TOOLS / "manual", root / "tools/manual")
        shutil.copy(TOOLS / "readme", root / "tools")
        done = subprocess.run(
            [sys.executable, root / "tools/readme", "--program", sys.executable, *options],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        return done.returncode, done.stdout


class ReadmeTest(unittest.TestCase):
    def assert_fails(self, files, message, *options):
        code, output = check(files, *options)
        self.assertEqual(code, 1, output)
        self.assertIn(message, output)

    def test_good_links_pass(self):
        code, output = check({"docs/a b.png": "", "docs/a.md": (
            "# A\n## The `run` command: 1.2\n## A\n"
            "[x](#the-run-command-12) [x](a.md#a-1) [x](../README.md#title) ![x](a%20b.png)\n"
            "[x](https://example.com/gone.md) `[x](gone.md)`\n```\n[x](gone.md)\n```\n")})
        self.assertEqual(code, 0, output)

    def test_missing_file(self):
        for text in ["[x](gone.md)", "![x](gone.md)", "[`x`](gone.md)", "[x]: gone.md"]:
            with self.subTest(text):
                self.assert_fails({"docs/a.md": f"# A\n{text}\n"},
                                  "docs/a.md:2: the link gone.md leads to no file")

    def test_missing_heading(self):
        self.assert_fails({"docs/a.md": "[x](../README.md#gone)\n"}, "leads to no heading")

    def test_comment_in_code_is_no_heading(self):
        self.assert_fails({"docs/a.md": "[x](#b)\n```sh\n# b\n```\n"}, "leads to no heading")

    def test_readme_of_a_folder(self):
        self.assert_fails({"core/README.md": "[x](gone.md)\n"}, "core/README.md:1", "--links")

    def test_page_must_be_in_the_table(self):
        for text in ["", "# B\n\nSee [a](a.md).\n"]:
            self.assert_fails({"docs/README.md": INDEX + "\n[b](b.md)\n", "docs/b.md": text},
                              "the table of pages lacks docs/b.md")

    def test_commands_of_every_page_are_run(self):
        page = "```console\n$ echo new\nold\n```\n"
        for name in "docs/a.md", "tools/chat/README.md", "scenarios/hunt/README.md":
            self.assert_fails({name: page}, f"{name}: 'echo new' prints something else")
        self.assertEqual(check({"docs/a.md": page}, "--links")[0], 0)

    def test_any_seed_may_find_the_failure_of_a_search(self):
        page = "```console\n$ echo seed 12: two leaders # --stop-on-failure\nseed 3: %s\n```\n"
        self.assertEqual(check({"README.md": page % "two leaders"}, "--file", "README.md")[0], 0)
        for text in page % "a crash", page.replace("--stop-on-failure", "") % "two leaders":
            self.assert_fails({"README.md": text}, "prints something else", "--file", "README.md")

    def test_the_table_of_bugs_follows_its_evidence(self):
        files = {"README.md": SUMMARY, "docs/bugs-found.md": BUGS,
                 "docs/README.md": INDEX + "| [b](bugs-found.md) |\n"}
        self.assertEqual(check(files, "--links")[0], 0)
        for old, new, message in [("Yes: #1.", "No report found.", "the table of bugs differs"),
                                  ("1.2", "1.3", "the table of bugs differs"),
                                  ("1..9", "none", "needs a row with its scenario, its seeds")]:
            self.assert_fails({**files, "docs/bugs-found.md": BUGS.replace(old, new)}, message,
                              "--links")
        self.assert_fails({**files, "README.md": ""}, "needs these two lines", "--links")
        # This command fails unless the table is rewritten first.
        block = "```console\n$ grep '| [2] |' README.md\n```\n"
        stale = SUMMARY.replace("| 2 |", "| 7 |")
        code, output = check({**files, "README.md": stale + block}, "--rewrite")
        self.assertEqual(code, 0, output)


if __name__ == "__main__":
    unittest.main()

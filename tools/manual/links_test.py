#!/usr/bin/env python3
"""Tests tools/readme and its check of links, on small manuals in a temporary folder."""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

TOOLS = pathlib.Path(__file__).resolve().parents[1]
README = "# Title\n\n| pages |\n|---|\n| [a](docs/a.md) |\n"


def check(files, *options):
    """The exit code and the output of tools/readme in a repository with these files."""
    with tempfile.TemporaryDirectory() as folder:
        root = pathlib.Path(folder)
        for name, text in {"README.md": README, "docs/a.md": "# A\n", **files}.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
        shutil.copytree(TOOLS / "manual", root / "tools/manual")
        shutil.copy(TOOLS / "readme", root / "tools")
        shutil.copytree(TOOLS / "releases/promises", root / "tools/releases/promises")
        (root / "tools/releases/1.0.0").mkdir()
        (root / "tools/releases/1.0.0/release.json").write_text('{"commit": "0", "date": "1"}')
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
        self.assert_fails({"README.md": README + "\n[b](docs/b.md)\n", "docs/b.md": ""},
                          "the table of pages lacks docs/b.md")

    def test_commands_of_every_page_are_run(self):
        page = "```console\n$ echo new\nold\n```\n"
        self.assert_fails({"docs/a.md": page}, "docs/a.md: 'echo new' prints something else")
        self.assertEqual(check({"docs/a.md": page}, "--links")[0], 0)


if __name__ == "__main__":
    unittest.main()

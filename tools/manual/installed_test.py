#!/usr/bin/env python3
"""Installs the manual alone, and checks its links."""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

sys.dont_write_bytecode = True
TOOLS = pathlib.Path(__file__).resolve().parents[1]
ROOT = TOOLS.parent
sys.path[:1] = [str(TOOLS)]

from manual import links  # noqa: E402


def install(sources, prefix):
    subprocess.run(["cmake", f"-Dsources={sources}", f"-DCMAKE_INSTALL_PREFIX={prefix}",
                    "-P", sources / "tools/cmake/install_manual.cmake"], check=True)
    return prefix / "share/doc/wavetank"


def pages(manual):
    return {str(page.relative_to(manual)) for page in links.documents(manual)}


class InstalledManual(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.work = pathlib.Path(folder.name)
        self.manual = install(ROOT, self.work / "new prefix")

    def test_links_lead_somewhere(self):
        # package.cmake puts symbolic links at these two places, so they must be free.
        shutil.copytree(ROOT / "scenarios/library", self.manual / "scenarios/library")
        (self.manual / "tools/test-ca").touch(exist_ok=False)
        self.assertIn("docs/tutorial.md", pages(self.manual))
        self.assertEqual(list(links.broken_links(self.manual)), [])


if __name__ == "__main__":
    unittest.main()

#!/usr/bin/env python3
"""Installs the manual alone, and checks its links and that it has kept the last release's pages."""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

sys.dont_write_bytecode = True
TOOLS = pathlib.Path(__file__).resolve().parents[1]
sys.path[:1] = [str(TOOLS), str(TOOLS / "releases")]

from manual import links  # noqa: E402
from promises.build import ROOT, extract, has_commit, releases, sources_of  # noqa: E402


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

    def test_pages_of_the_last_release_are_still_installed(self):
        release = releases()[-1]
        if not has_commit(release.commit):
            self.skipTest(f"git lacks {release.name}")
        with sources_of(release.commit) as archive:
            extract(archive, self.work / "sources")
        old = pages(install(self.work / "sources", self.work / "old prefix"))
        self.assertIn("docs/tutorial.md", old)
        self.assertEqual(old - pages(self.manual), set())


if __name__ == "__main__":
    result = unittest.main(exit=False).result
    for _, reason in result.skipped:
        print(f"skipped: {reason}")
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)

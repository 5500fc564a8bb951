#!/usr/bin/env python3
"""Each number among the headline figures of README.md stands on the page of figures."""

import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class Headline(unittest.TestCase):
    def test_the_page_has_its_numbers(self):
        headline = (ROOT / "README.md").read_text().split("## Headline figures")[1].split("##")[0]
        page = " ".join((ROOT / "docs/figures.md").read_text().split())
        claims = re.findall(r"\d+(?:(?:[.,]| to | of )\d+)*", headline)
        self.assertTrue(claims)
        self.assertEqual([claim for claim in claims if f" {claim} " not in page], [])


if __name__ == "__main__":
    unittest.main()

#!/usr/bin/env python3
"""The headline figures of README.md are exactly those that bench/figures takes from its page."""

import pathlib
import sys
import unittest

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from figures_page import page, parts  # noqa: E402


class Headline(unittest.TestCase):
    def test_it_is_the_text_of_the_page(self):
        self.assertEqual(parts.README.read_text(), page.with_headline(parts.README, parts.PAGE))

    def test_no_number_is_outside_the_markers(self):
        section, = (text for text in parts.README.read_text().split("\n## ")
                    if page.HEADLINE.search(text))
        self.assertNotRegex(page.HEADLINE.sub("", section), r"\d")


if __name__ == "__main__":
    unittest.main()

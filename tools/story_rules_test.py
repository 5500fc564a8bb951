"""The rules for the explanations of tools/mutants can fail."""

import unittest

from story_rules import complaints


class StoryRules(unittest.TestCase):
    def test_a_story_must_end_with_the_deciding_event(self):
        finding = {"verdict": "fail", "oracle": "vote truth", "message": "", "event": "5"}
        for event, count in ((5, 0), (4, 1), (6, 2)):
            record = {"findings": [finding], "story": [{"what": "votes", "event": event}]}
            self.assertEqual(len(list(complaints(record))), count)


if __name__ == "__main__":
    unittest.main()

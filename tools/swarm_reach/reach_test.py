"""The parts of tools/reach that need no build. Run it in the folder tools."""

import unittest

from swarm_reach import reasons
from swarm_reach.builder import ROOT
from swarm_reach.changes import changes_of
from swarm_reach.story_rules import complaints

SOURCE = """void f() {
    const int a = b + 10;  // a < b
    CHECK(a > 0 &&
          b > 0);
    if (a <= b) stop();
}"""


class ReachTest(unittest.TestCase):
    def test_changes_spare_declarations_comments_and_checks(self):
        self.assertEqual([(each.number, each.after) for each in changes_of("f.cc", SOURCE)],
                         [(5, "if (a < b) stop();"), (5, ";")])

    def test_a_change_keeps_its_name_when_its_line_moves(self):
        self.assertEqual(next(changes_of("f.cc", SOURCE)).name,
                         next(changes_of("f.cc", "\n" + SOURCE)).name)

    def test_an_item_with_a_function_does_not_cover_its_file(self):
        self.assertTrue(reasons.covers("core/*.cc go()", "core/a.cc", "Raft::go(int)"))
        self.assertFalse(reasons.covers("core/*.cc go()", "core/a.cc", "Raft::ago(int)"))
        self.assertFalse(reasons.covers("core/*.cc go()", "core/a.cc"))

    def test_the_survivors_still_exist(self):
        for item in reasons.read("survivors.txt"):
            name, file = item.split()[:2]
            self.assertIn(name, [each.name for each in changes_of(file, (ROOT / file).read_text())])

    def test_a_story_must_end_with_the_deciding_event(self):
        finding = {"verdict": "fail", "oracle": "vote truth", "message": "", "event": "5"}
        for event, count in ((5, 0), (4, 1), (6, 2)):
            record = {"findings": [finding], "story": [{"what": "votes", "event": event}]}
            self.assertEqual(len(list(complaints(record))), count)

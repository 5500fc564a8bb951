"""usage: story_truth_test.py WAVETANK FOLDER_OF_LIBRARIES [TEST...]

Stories of the examples with model-written bugs tell only what the traces of their runs show.
STORY_SEED=N starts at that seed, and STORY_SCALE=N checks N times as many stories.
"""

import collections
import contextlib
import itertools
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

from story_truth import Line, Story, servers_in, story_of_run

PROGRAM, LIBRARIES = (pathlib.Path(sys.argv.pop(1)).resolve() for _ in range(2))
SYSTEMS = pathlib.Path(__file__).resolve().parent.parent / "scenarios/systems"
# Each server loses its power twice, at times of its own. The second time, it has nothing to lose.
ONE_BY_ONE = """story: "Power cuts." duration: "500ms"
clients { count: 2 keys: 4 think { constant: "20ms" } }
step { when { operations_ok: 12 } }
step { repeat { times: 2
    step { after: "3ms" crash { target { servers: 1 } cause: POWER_CUT restart_after: "12ms" } }
    step { after: "3ms" crash { target { servers: 2 } cause: POWER_CUT restart_after: "12ms" } }
    step { after: "3ms" crash { target { servers: 3 } cause: POWER_CUT restart_after: "12ms" } }
    step { after: "30ms" mark {} }
} }"""
FIRST_SEED, SCALE = (int(os.environ.get(name, "1")) for name in ("STORY_SEED", "STORY_SCALE"))

# The server itself tells which votes it gets, what it stores, and what it finds after a crash.
TELLS_ITS_DEEDS = [
    (place, f"{place} fprintf(stderr, {arguments});")
    for place, arguments in (
        ("votes |= 1UL << from;", r'"counts the vote of %d in term %ld\n", from, current_term'),
        (" last_index = index;", r'"entry %s\n", command'),
        ("recover(words[3]);", r'"recovered\n"'),
    )
]
NO_SYNC = ('    check(fdatasync(log_file) == 0, "fdatasync");\n', "")
NO_SYNC_OF_FOLDER = ('    check(fsync(open(".", O_RDONLY)) == 0, "fsync of the folder");\n', "")
NO_REPORT = ("        report();\n", "")
VOTES_FOR_ANYONE = ("is_free && is_up_to_date", "is_free")
STORES_NO_COMMAND = (
    'add(&record, "E %ld %ld %s", index, term, command);',
    'add(&record, "E %ld %ld NOP -", index, term);',
)


def losses_by_own_words(story, command):
    """By server: the crashes after which it has read fewer such entries than it had."""
    losses = collections.defaultdict(set)
    for server in {line.server for line in story.trace} - {0}:
        had, read, crashes = 0, 0, []
        for line in story.lines(server, last=sys.maxsize):
            if line.is_crash():
                crashes.append(line.event)
                read = 0
            elif re.fullmatch(command, line.words):
                had, read = (had, read + 1) if crashes else (had + 1, read)
            elif line.words == "recovered":
                if read < had:
                    losses[server].update(each for each in crashes if each <= story.end)
                had, crashes = read, []
    return losses


class StoriesAreTrue(unittest.TestCase):
    def setUp(self):
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))
        pathlib.Path("cuts.textproto").write_text(ONE_BY_ONE)
        self.checked = collections.Counter()

    def executable(self, *changes):
        source = (SYSTEMS / "executables/server.c").read_text()
        for old, new in (*TELLS_ITS_DEEDS, *changes):
            self.assertIn(old, source)
            source = source.replace(old, new)
        subprocess.run(
            ["cc", "-O1", "-w", "-x", "c", "-o", "server", "-"], input=source, text=True, check=True
        )
        return ["--exec", "./server {id} {peers} {dir} {heartbeat_ms} {election_ms}"]

    def failing_seeds(self, arguments, seeds):
        first, last = FIRST_SEED, FIRST_SEED + seeds * SCALE - 1
        while first <= last:
            ran = subprocess.run(
                [
                    PROGRAM,
                    "run",
                    *arguments,
                    "--seeds",
                    f"{first}..{last}",
                    "--jobs",
                    "1",
                    "--stop-on-failure",
                    "--json",
                    "all.json",
                ],
                capture_output=True,
                text=True,
            )
            self.assertIn(ran.returncode, (0, 1, 2), ran.stderr)
            records = [
                run["record"] for run in json.loads(pathlib.Path("all.json").read_text())["runs"]
            ]
            yield from (record["seed"] for record in records if record["verdict"] == "fail")
            first = max(int(record["seed"]) for record in records) + 1

    def check_stories(self, arguments, seeds, stories_max=3):
        """Checks and returns the stories of the first runs that fail."""
        stories = []
        for seed in itertools.islice(self.failing_seeds(arguments, seeds), stories_max * SCALE):
            story = story_of_run([PROGRAM, "run", *arguments, "--seed", seed])
            with self.subTest(arguments=arguments, seed=seed):
                self.assertEqual(list(story.untruths()), [], story.rows)
                self.check_lost_write(story)
            self.checked += story.checked
            stories.append(story)
        self.assertTrue(stories, f"no seed of {arguments} fails")
        return stories

    def check_lost_write(self, story):
        stores = [
            (who, told)
            for who, what, _ in story.rows
            if (told := re.match(r"stores? \w+ (\S+) (?:from .* to )?([\d.]+)(.*) in '", what))
        ]
        if not stores or not any(line.words == "recovered" for line in story.trace):
            return
        who, (key, value, rest) = stores[0][0], stores[0][1].groups()
        command = rf"entry (PUT {key}|CAS {key} \S+) {re.escape(value)}_*"
        is_unique = "equal" not in rest
        for server in servers_in(who):
            self.assertTrue(
                any(re.fullmatch(command, line.words) for line in story.lines(server)), story.rows
            )
        losses, named = losses_by_own_words(story, command), set()
        for who, what, event in story.rows:
            if re.match(r"crash.* that write|loses? that write by", what):
                named.update(servers_in(who))
            for server in servers_in(who) if re.match(r"crash.* that write", what) else []:
                self.checked["a lost write"] += 1
                if story.lines(server, event + 1, sys.maxsize):  # it has started again
                    self.assertIn(event, losses[server], story.rows)
        # A server whose disk fails tells of entries that it cannot write.
        if is_unique and not any("error of its disk" in line.words for line in story.trace):
            self.assertLessEqual({server for server in losses if losses[server]}, named, story.rows)

    def assert_checked(self, *kinds):
        self.assertEqual(
            [kind for kind in kinds if not self.checked[kind]], [], "no story has these"
        )

    def test_libraries(self):
        self.check_stories(
            ["--swarm", "--system", LIBRARIES / "libstudent_with_bug.so"], 40, stories_max=6
        )
        self.check_stories(
            [
                SYSTEMS / "student/crashes_in_elections.textproto",
                "--system",
                LIBRARIES / "libstudent_that_renames_too_early.so",
            ],
            40,
        )
        self.assert_checked(
            "an arrived vote", "a vote", "a crash", "a time", "a message", "a loss of data"
        )

    def test_own_raft(self):
        self.check_stories(
            [SYSTEMS.parent.parent / "reports/page/web/outage.textproto", "--set", "servers=5"], 4
        )
        self.assert_checked("a crash", "a time", "a restart")

    def test_lost_writes(self):
        for bug in (NO_SYNC, NO_SYNC_OF_FOLDER):
            self.check_stories(
                ["cuts.textproto", *self.executable(bug, NO_REPORT)], 20, stories_max=2
            )
        self.assert_checked("a lost write", "a loss of data")

    def test_a_write_in_no_file_is_not_known(self):
        for story in self.check_stories(
            ["cuts.textproto", *self.executable(STORES_NO_COMMAND, NO_REPORT)], 10, stories_max=1
        ):
            self.assertIn("not known", [who for who, _, _ in story.rows])
            self.assertNotRegex(str(story.rows), "that write")

    def test_votes_of_an_executable(self):
        self.check_stories(
            [SYSTEMS / "student/wrong_vote.textproto", *self.executable(VOTES_FOR_ANYONE)],
            20,
            stories_max=2,
        )
        self.assert_checked("an arrived vote")

    def test_untrue_stories_are_refused(self):
        trace = [Line(0, 0, "fault", server, 0, "starts") for server in (1, 2)] + [
            Line(1, 10, "lost", 1, 2, "Vote{term:5 success:1}"),
            Line(2, 20, "wake", 1, 0, "leads term 5"),
            Line(3, 10**6, "fault", 2, 0, "crashes"),
            Line(4, 3 * 10**6, "fault", 2, 0, "starts"),
        ]
        for who, what, event, is_true in (
            ("server 1", "leads term 5", 2, True),
            ("server 1", "leads term 5, elected by 2", 2, False),
            ("server 2", "crashes; down for 2 ms", 3, True),
            ("server 2", "crashes; down for 3 ms", 3, False),
            ("servers 1, 2", "crash", 3, False),
            ("server 2", "crashes, which loses writes to 'log'", 3, False),
            ("server 2", "is follower; has heard no server for 3 ms", 5, False),
            ("server 3", "is follower", 5, False),
        ):
            record = {
                "findings": [{"verdict": "fail", "event": 5, "at_nanos": 4 * 10**6}],
                "story": [{"who": who, "what": what, "event": event}],
            }
            self.assertEqual(not list(Story(record, trace).untruths()), is_true, what)


if __name__ == "__main__":
    unittest.main()

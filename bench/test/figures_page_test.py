#!/usr/bin/env python3
"""The page of bench/figures, written from invented results that are easy to check by hand."""

import contextlib
import json
import pathlib
import sqlite3
import subprocess
import sys
import tempfile
import unittest

BENCH = pathlib.Path(__file__).resolve().parent.parent
sys.dont_write_bytecode = True
sys.path.insert(0, str(BENCH))

from figures_page import gains, page, results, sections  # noqa: E402

SAMPLE = {"table_title": "Count", "system": "wavetank", "servers": 3, "messages": 100,
          "payload_bytes": 4, "concurrency": 1, "repeat": 1, "acknowledged": 100, "failed": 0,
          "elapsed_ns": 10 ** 8, "problem": "", "others_percent": None, "steal_percent": None,
          "server_cpu_ns": 25 * 10 ** 5}
CONDITIONS = {"method": "some method; latencies", "disk": "a disk", "libraft": "its settings"}


class WithFolder(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)


class Throughput(WithFolder):
    def read(self, *changes):
        file = self.folder / "results.sqlite"
        with contextlib.closing(sqlite3.connect(file)) as database, database:
            database.execute("CREATE TABLE condition(name, text)")
            database.executemany("INSERT INTO condition VALUES (?, ?)", CONDITIONS.items())
            database.execute(f"CREATE TABLE sample(place INTEGER PRIMARY KEY, {', '.join(SAMPLE)})")
            database.executemany(f"INSERT INTO sample VALUES (NULL{', ?' * len(SAMPLE)})",
                                 [list({**SAMPLE, **change}.values()) for change in changes])
        return results.read_throughput(file)

    def test_a_cell_is_the_median_of_its_repeats(self):
        section = sections.cluster(self.read(
            *({"repeat": i + 1, "elapsed_ns": ms * 10 ** 6} for i, ms in enumerate([25, 100, 50])),
            {"servers": 13, "elapsed_ns": 10 ** 9},
            {"messages": 2000, "acknowledged": 2000, "elapsed_ns": 162 * 10 ** 6},
            {"messages": 2000, "servers": 13, "acknowledged": 70}), "Origin.")
        self.assertTrue(section.complete)
        self.assertIn("**Count** (messages/s; 4 B, 1 in flight)", section.text)
        self.assertIn("| load | 3 servers | 13 servers |", section.text)
        self.assertIn("| 100 messages | 2,000 | 100 |\n| 2,000 messages | 12,300 | 700 † |",
                      section.text)
        words = " ".join(section.text.split())
        for fact in ["median of 3 repeats", "4.00 times the slowest", "† The time limit",
                     "some method", "Origin. Disk: a disk"]:
            self.assertIn(fact, words)
        self.assertNotIn("Other programs", words)

    def test_lost_cells_are_bold_and_counted(self):
        section = sections.compare(self.read(
            {}, {"system": "libraft", "elapsed_ns": 5 * 10 ** 7},
            {"concurrency": 64}, {"concurrency": 64, "system": "libraft", "elapsed_ns": 10 ** 9}),
            "")
        self.assertIn("| 1 | 1,000 | 2,000 | **0.50** |\n| 64 | 1,000 | 100 | 10.0 |", section.text)
        words = " ".join(section.text.split())
        for fact in ["0.50 to 10.00 times", "slower in 1 of 2 cells", "the same work",
                     "its settings", "| 4 | 64 | 25 | 25 |"]:
            self.assertIn(fact, words)

    def test_the_error_of_a_prediction_is_relative_to_the_real_cell(self):
        fields = ("system", "payload_bytes", "concurrency", "messages_per_second", "p50_ns")
        rows = [("wavetank", 4, 1, 1000, 2e6), ("simulated", 4, 64, 9, 9),
                ("simulated", 4, 1, 1250, 1e6)]
        report = {"rows": [dict(zip(fields, row)) for row in rows],
                  "samples": [{"others_percent": 7, "steal_percent": None}]}
        text = sections.prediction({"--delay 2ms": report}, "").text
        self.assertIn("| `--delay 2ms` | 4 | 1 | 1,000 | +25% | 2 | -50% |", text)
        self.assertIn("used up to 7 %", text)

    def test_failures_and_a_busy_machine_are_told(self):
        section = sections.compare(self.read(
            {"others_percent": 40, "steal_percent": 7, "acknowledged": 98, "failed": 2},
            {"system": "libraft", "problem": "no leader", "acknowledged": 0, "elapsed_ns": 0}), "")
        self.assertFalse(section.complete)
        words = " ".join(section.text.split())
        for fact in ["| 980 | failed | |", "No cell could be compared", "in flight: no leader",
                     "2 messages failed", "up to 40 %", "up to 7 %"]:
            self.assertIn(fact, words)
        self.assertNotIn("†", words)


class OtherSections(WithFolder):
    def test_the_simulator_is_compared_with_the_best_case_of_the_fixture(self):
        file = self.folder / "speeds.csv"
        file.write_text('case,messages_per_cpu_s,simulated_s_per_cpu_s\n'
                        '"wavetank, idle, on",500,5\n"wavetank, load, on",900,2\n'
                        '"libraft fixture, idle",1000,10\n"libraft fixture, load, a",100,1\n'
                        '"libraft fixture, load, b",300,8\n')
        text = sections.simulator(results.read_speeds(file), "").text
        self.assertIn("| wavetank, idle, on | 500 | **0.50** | 5 | **0.50** |", text)
        self.assertIn("| wavetank, load, on | 900 | 3.00 | 2 | **0.25** |", text)

    def bugs(self, runs, control_passes=True):
        file = self.folder / "bugs.json"
        mutants = [{"id": f"B{i}", "hard": i == 1, "by_swarm": True, "runs": each,
                    "cpu_s": each and each / 100} for i, each in enumerate(runs)]
        file.write_text(json.dumps(
            {"runs_max": 200, "control_passes": control_passes, "mutants": mutants}))
        return sections.known_bugs(results.read_hunt(file), "")

    def test_bugs_are_counted_by_the_runs_that_they_need(self):
        section = self.bugs([1, 10, 11, 150])
        self.assertTrue(section.complete)
        self.assertIn("4 of 4 known bugs", section.text)
        self.assertIn("| all | 4 | 1 | 2 | 3 | 4 |\n| marked as hard | 1 | 0 | 1 | 1 | 1 |",
                      section.text)

    def test_a_missed_bug_or_a_failed_control_is_a_failure(self):
        missed = self.bugs([1, None])
        self.assertFalse(missed.complete)
        self.assertIn("1 of 2 known bugs are caught. **Not caught: B1.**", missed.text)
        failed = self.bugs([1], control_passes=False)
        self.assertFalse(failed.complete)
        self.assertIn("prove nothing", " ".join(failed.text.split()))


class Gains(unittest.TestCase):
    HEAD = "system,rate,p99_ns,failed,problem\n"

    def test_a_ratio_compares_the_turns_of_each_round(self):
        runs = gains.Gain("runs", [[100, 200, 400], [50, 400, 200], [200, 400, 800]])
        self.assertIn("| runs | 200 | 200 | **0.50** | 2.00 |", sections.gains([runs], "").text)

    def test_a_lower_latency_is_a_gain(self):
        samples = self.HEAD + "new,1000,2000000,0,\nold,1000,3000000,0,\n"
        text = sections.gains(gains.latencies_in(samples, ["old", "new"]), "").text
        self.assertIn("at 1,000 messages/s, p99 in µs | 3,000 | 2,000 | 1.50 |  |", text)

    def test_a_failed_measurement_gives_no_latency(self):
        for sample in ["new,1000,5,1,", "new,1000,0,0,no leader"]:
            with self.assertRaises(gains.Incomplete):
                gains.latencies_in(self.HEAD + sample, ["old", "new"])


class Page(WithFolder):
    def test_a_part_replaces_only_its_section(self):
        file = self.folder / "docs/figures.md"
        page.replace(file, "bugs", "old bugs\n\n| a |")
        self.assertIn("Not measured", page.read(file)["cluster"])
        page.replace(file, "cluster", "first servers")
        before = file.read_text()
        page.replace(file, "cluster", "second servers")
        self.assertEqual(file.read_text(), before.replace("first servers", "second servers"))
        self.assertEqual(page.read(file)["bugs"], "old bugs\n\n| a |")
        self.assertEqual(list(page.read(file)), list(page.TITLES))

    def test_wrong_usage_is_refused_before_anything_is_built(self):
        file = self.folder / "notes.md"
        file.write_text("mine")
        for words, told in [(["clutser"], "there are cluster, compare"),
                            (["--page", file], "was not written by this command")]:
            ended = subprocess.run([BENCH / "figures", *words], capture_output=True, text=True)
            self.assertEqual(ended.returncode, 64)
            self.assertIn(told, ended.stderr)
        self.assertEqual(file.read_text(), "mine")


if __name__ == "__main__":
    unittest.main()

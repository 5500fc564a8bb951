#!/usr/bin/env python3
"""The options, plans and result files of `bench`, with the real programs and servers.

usage: with_servers_test.py WAVETANK CLUSTER_LOAD
"""

import csv
import json
import pathlib
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import unittest
from xml.etree import ElementTree

BENCH = pathlib.Path(__file__).resolve().parent.parent
RELEASES = BENCH / "test/releases"
WAVETANK, CLUSTER_LOAD = (pathlib.Path(word).resolve() for word in sys.argv[1:3])
sys.dont_write_bytecode = True
sys.path.insert(0, str(BENCH))

from figures_page import noise, parts, results, sections  # noqa: E402

ONE_CELL = ["--servers", "1", "--payload", "4", "--concurrency", "2", "--repeats", "1"]
COLUMNS_OF_B4C874CA = (
    "table,system,servers,payload_bytes,concurrency,rate,repeat,acknowledged,refused,failed,unsent,"
    "elapsed_ns,p50_ns,p99_ns,p999_ns,max_ns,syncs,commits,server_cpu_ns,client_cpu_ns,"
    "memory_peak_bytes,others_percent,steal_percent,problem")
LATER_COLUMNS = ",messages,messages_per_second,bytes,kernel_cpu_ns,build"


class Bench(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.file = self.folder / "results.sqlite"

    def call(self, *command, code=0):
        ended = subprocess.run(command, cwd=self.folder, capture_output=True, text=True)
        self.assertEqual(ended.returncode, code, ended.stderr)
        return ended

    def show(self, form):
        return self.call(WAVETANK, "bench", "show", self.file, "--format", form).stdout

    def columns(self, *names):
        rows = csv.DictReader(self.show("csv").splitlines())
        return [tuple(row[name] for name in names) for row in rows]

    def measure(self, *options):
        self.file.unlink(missing_ok=True)
        return self.call(WAVETANK, "bench", "cluster", "--results", self.file, *options)

    def test_gets_read_values_that_exist(self):
        self.measure(*ONE_CELL, "--messages", "30", "--reads", "100")
        self.assertEqual(self.columns("acknowledged", "bytes"), [("30", "120")])
        sample, = json.loads(self.show("json"))["samples"]
        self.assertAlmostEqual(sample["messages_per_second"], 30e9 / sample["elapsed_ns"], 3)

    def test_a_column_for_each_size(self):
        ended = self.measure("--by-servers", "--servers", "1,2", "--payload", "4,8", "--repeats",
                             "1", "--concurrency", "2", "--messages", "5", "--warmup-messages", "1",
                             "--format", "markdown", "--plot", "sizes.html")
        self.assertIn("| bytes | 1 server | 2 servers |", ended.stdout)
        self.assertRegex(ended.stdout, r"\n\| 8 \| [\d,.]+ \| [\d,.]+ \|\n")
        self.assertIn("8 B, 5 messages, 2 in flight", (self.folder / "sizes.html").read_text())
        plans = [self.call(WAVETANK, "bench", "cluster", "--dry-run", "--time-limit", "5s", *words)
                 for words in (["--by-servers"], ["--plan", BENCH / "plans/tables.textproto"])]
        self.assertEqual(plans[0].stdout, plans[1].stdout)

    def test_a_loss_fails_a_job(self):
        self.measure(*ONE_CELL[:-1], "2", "--messages", "5", "--warmup-messages", "1")
        for name, time, verdict, code in [("old", "1000 + repeat", "UNKNOWN", 2),
                                          ("same", "1001 + repeat", "PASS", 0),
                                          ("slow", "2000 + repeat", "FAIL", 1),
                                          ("noisy", "1000 * repeat", "UNKNOWN", 2)]:
            with sqlite3.connect(shutil.copy(self.file, self.folder / name)) as database:
                database.execute(f"UPDATE sample SET elapsed_ns = {time}, client_cpu_ns = 0,"
                                 " others_percent = 0, steal_percent = 0")
            ended = self.call(WAVETANK, "bench", "show", "old", name, "--loss-max", "10%",
                              "--json", "loss.json", code=code)
            self.assertIn(f'"verdict": "{verdict.lower()}"',
                          (self.folder / "loss.json").read_text())
            self.assertIn(f"\n{verdict}  1 of 1 cells", ended.stdout)
        with sqlite3.connect(self.folder / "same") as database:
            database.executescript("""CREATE TEMP TABLE more AS SELECT * FROM sample;
                UPDATE more SET place = NULL, servers = 5, problem = 'no leader';
                INSERT INTO sample SELECT * FROM more""")
        self.call(WAVETANK, "bench", "show", "old", "same", "--loss-max", "10", code=2)
        self.assertIn(" 0.500 ", self.call(WAVETANK, "bench", "show", "old", "slow").stdout)
        self.call(WAVETANK, "bench", "show", "old", "--loss-max", "10", code=64)
        self.call(WAVETANK, "bench", "show", "slow", "--baseline", "old", "--loss-max=10", code=1)
        pooled = self.call(WAVETANK, "bench", "show", "old,same", "slow,noisy", "--loss-max", "10",
                           code=2)
        self.assertIn("old +1", pooled.stdout)

    def test_each_number_of_messages_is_measured(self):
        ended = self.measure(*ONE_CELL, "--messages", "1,30", "--warmup-messages", "5")
        self.assertEqual(self.columns("messages", "acknowledged"), [("1", "1"), ("30", "30")])
        self.assertIn("after 5 messages of warm-up", " ".join(ended.stdout.split()))
        self.assertNotIn("notice", ended.stderr)
        section = sections.cluster(results.read_throughput(self.file),
                                   noise.Rounds(strict=False), "")
        self.assertRegex(section.text, r"\| 30 messages \| \d")

    def test_the_rounds_of_the_figures_are_valid_plans(self):
        for plan in [*parts.CLUSTER_PLANS, "bench/compare/figures.textproto", parts.QUICK_PLAN]:
            rounds = parts.rounds_of((parts.ROOT / plan).read_text())
            for text in rounds[0], rounds[-1]:
                (self.folder / "round").write_text(text)
                self.call(WAVETANK, "bench", "cluster", "--dry-run", "--plan", "round")

    def test_the_time_limit_ends_a_measurement(self):
        ended = self.measure(*ONE_CELL, "--messages", "1000000000", "--time-limit", "20ms",
                             "--warmup-duration", "0")
        self.assertIn("time limit after", ended.stdout)

    def test_a_time_limit_alone_has_the_first_default_of_messages(self):
        self.measure(*ONE_CELL, "--time-limit", "20ms")
        self.assertEqual(self.columns("messages"), [("10000",)])

    def test_a_duration_replaces_the_messages_of_a_plan(self):
        # Whether an answer arrives in this time depends on the machine, and so does the exit code.
        ended = subprocess.run(
            [WAVETANK, "bench", "cluster", "--plan", RELEASES / "82b04be/full.textproto", *ONE_CELL,
             "--duration", "50ms", "--warmup-duration", "1ms", "--format", "csv"],
            cwd=self.folder, capture_output=True, text=True)
        rows = csv.DictReader(ended.stdout.splitlines())
        self.assertEqual([(row["messages"], row["elapsed_ns"]) for row in rows],
                         [("0", "50000000")])

    def test_a_warmup_duration_never_counts_messages(self):
        ended = self.measure(*ONE_CELL, "--messages", "5", "--warmup-duration", "1")
        self.assertRegex(" ".join(ended.stdout.split()), r"after 1(\.0*)? ?s of warm-up")

    def test_a_number_of_messages_and_a_time_are_refused_together(self):
        for words, told in [
                (["--messages", "5", "--duration", "1s"], "give only one"),
                (["--time-limit", "5s", "--rate", "5"], "give only one"),
                (["--messages", "5", "--plan", BENCH / "plans/rates.textproto"], "has a rate"),
                (["--messages", "0"], "from 1 to 1000000000"),
                (["--warmup-messages", "1s"], "--warmup-messages must be a whole number")]:
            self.assertIn(told, self.call(WAVETANK, "bench", "cluster", *words, code=64).stderr)

    def test_result_files_of_releases_are_shown_and_stay_unchanged(self):
        for release, expected in [
                ("82b04be", [("50", "50", "6029311", "28"), ("50", "50", "1097727", "27")]),
                ("b4c874ca", [("0", "122", "368639", "62"), ("0", "464", "260095", "233")])]:
            stored = RELEASES / release / "bench.sqlite"
            shutil.copyfile(stored, self.file)
            self.assertEqual(self.columns("messages", "acknowledged", "p50_ns", "syncs"), expected)
            self.assertEqual(self.show("csv").splitlines()[0],
                             COLUMNS_OF_B4C874CA + LATER_COLUMNS)
            self.assertIn(f"commit {release}", self.show("markdown"))
            words = ElementTree.fromstring(self.show("svg")).itertext()
            self.assertIn(f"commit {release}", " ".join(filter(None, map(str.strip, words))))
            self.assertEqual(self.file.read_bytes(), stored.read_bytes())

    def test_cluster_load_puts_each_message_once(self):
        self.call(WAVETANK, "cluster", "start", "--servers", "1", "--dir", "one")
        self.addCleanup(self.call, WAVETANK, "cluster", "stop", "--dir", "one")
        cluster = ["--cluster", "one/cluster.textproto"]
        ended = self.call(CLUSTER_LOAD, *cluster, "--messages", "41", "--warmup", "4", "--payload",
                          "3", "--concurrency", "5", "--threads", "2", "--lanes", "2")
        self.assertRegex(ended.stdout, r"^payload 3 concurrency 5: \d+ messages/s, 0 errors; ")
        # Each thread numbers its keys from zero. The second has 2 + 21 messages.
        key = "~wavetank-bench-7c1e/{}".format
        self.assertIn("vvv", self.call(WAVETANK, "client", *cluster, "get", key(22)).stdout)
        missing = subprocess.run([WAVETANK, "client", *cluster, "get", key(23)], cwd=self.folder,
                                 capture_output=True, text=True)
        self.assertNotIn("vvv", missing.stdout)
        refused = self.call(CLUSTER_LOAD, *cluster, "--threads", "65", code=64)
        self.assertIn("at most the concurrency", refused.stderr)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])

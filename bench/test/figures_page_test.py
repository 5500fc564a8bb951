#!/usr/bin/env python3
"""The page of bench/figures, written from invented results that are easy to check by hand."""

import contextlib
import io
import itertools
import json
import pathlib
import runpy
import sqlite3
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

BENCH = pathlib.Path(__file__).resolve().parent.parent
sys.dont_write_bytecode = True
sys.path.insert(0, str(BENCH))

from figures_page import noise, page, parts, release, results, searches, sections  # noqa: E402

SAMPLE = {"table_title": "Count", "system": "wavetank", "servers": 3, "messages": 100,
          "payload_bytes": 4, "concurrency": 1, "repeat": 1, "acknowledged": 100, "failed": 0,
          "elapsed_ns": 10 ** 8, "problem": "", "others_percent": None, "steal_percent": None,
          "server_cpu_ns": 25 * 10 ** 5, "kernel_cpu_ns": None, "rate": 0, "p99_ns": 2e6,
          "max_ns": 9e6, "memory_peak_bytes": 30e6}
LENIENT, STRICT = noise.Rounds(strict=False), noise.Rounds()
CONDITIONS = {"method": "some method; latencies", "disk": "a disk", "libraft": "its settings"}


class WithFolder(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.enterContext(mock.patch("time.sleep"))
        self.ticks = self.enterContext(mock.patch.object(noise, "ticks", return_value=(0,) * 4))
        self.errors = self.enterContext(contextlib.redirect_stderr(io.StringIO()))

    def write(self, file, *changes):
        file.unlink(missing_ok=True)
        with contextlib.closing(sqlite3.connect(file)) as database, database:
            database.execute("CREATE TABLE condition(name, text)")
            database.executemany("INSERT INTO condition VALUES (?, ?)", CONDITIONS.items())
            database.execute(f"CREATE TABLE sample(place INTEGER PRIMARY KEY, {', '.join(SAMPLE)})")
            database.executemany(f"INSERT INTO sample VALUES (NULL{', ?' * len(SAMPLE)})",
                                 [list({**SAMPLE, **change}.values()) for change in changes])
        return file

    def read(self, *changes):
        return results.read_throughput(self.write(self.folder / "results.sqlite", *changes))


class Throughput(WithFolder):
    def test_a_cell_is_the_median_of_its_repeats(self):
        section = sections.cluster(self.read(
            *({"repeat": i + 1, "elapsed_ns": ms * 10 ** 6} for i, ms in enumerate([25, 100, 50])),
            {"servers": 13, "elapsed_ns": 10 ** 9},
            {"messages": 2000, "acknowledged": 2000, "elapsed_ns": 162 * 10 ** 6},
            {"messages": 2000, "servers": 13, "acknowledged": 70}), LENIENT, "Origin.")
        self.assertTrue(section.complete)
        self.assertIn("**Count** (milliseconds for the whole burst; 4 B, 1 in flight)",
                      section.text)
        self.assertIn("| load | 3 servers | 13 servers |", section.text)
        self.assertIn("| 100 messages | 50 | 1,000 |\n| 2,000 messages | 162 | 2,860 † |",
                      section.text)
        words = " ".join(section.text.split())
        for fact in ["4.00 times as fast", "† The time limit",
                     "some method", "disk: a disk. Origin."]:
            self.assertIn(fact, words)

    def test_a_load_has_one_throughput(self):
        measured = self.read({"table_title": "Sustained", "messages": 0}, {"acknowledged": 700},
                             {"servers": 5, "acknowledged": 300})
        text = sections.cluster(measured, LENIENT, "").text
        self.assertIn("| 1,000 | 2.00 | 9.00 | 30.0 | 25.0 |", text)
        self.assertIn("| see above | 3,000 |", text)
        recording = ("| payload | in flight | a | b | c | d | e |\n|--:|\n"
                     "| 4 | 64 | 81,000 | -5% | 10 | +12% | 75 |\n\nNoise.\n")
        self.assertIn("---: |\n| 4 | 64 | -5% | +12% | 75 |\n\nNoise.\n\nOrigin.",
                      sections.costs("", recording, "Origin.", True).text)

    def test_durations_are_sentences(self):
        for method, words in [
                ("2s for each measurement after 20ms of warm-up", "2 s, after a warm-up of 20 ms"),
                ("a number of messages, for at most 5s, after 128 messages of warm-up",
                 "warm-up of 128 messages, and may last at most 5 s."),
                ('6s of warm-up in "Warm"', 'table "Warm", the warm-up lasts 6 s.')]:
            self.assertIn(words, sections.duration_text(method))

    def test_lost_cells_are_bold_and_counted(self):
        section = sections.compare(self.read(
            {}, {"system": "libraft", "elapsed_ns": 5 * 10 ** 7, "p99_ns": 1e6, "max_ns": 18e6},
            {"concurrency": 64}, {"concurrency": 64, "system": "libraft", "elapsed_ns": 10 ** 9}),
            LENIENT, "")
        words = " ".join(section.text.split())
        for fact in ["0.500 to 10.0 times", "slower in 1 of 2 cases", "its settings",
                     "| beside | load | throughput | p99 | slowest | memory | CPU |",
                     "| libraft | 1 in flight | **0.500** | **2.00** | 0.500 | 1.00 | 1.00 |",
                     "| libraft | 64 in flight | 10.0 |"]:
            self.assertIn(fact, words)

    def test_the_error_of_a_prediction_is_relative_to_the_real_cell(self):
        fields = ("system", "payload_bytes", "concurrency", "messages_per_second", "p50_ns")
        rows = [dict(zip(fields, row)) for row in [
            ("wavetank", 4, 1, 1000, 2e6), ("wavetank", 4, 64, 9, 9),
            ("simulated", 4, 1, 1250, 1e6)]]
        reports = {"--delay 2ms": {"rows": rows, "samples": rows}}
        self.assertIn("| `--delay 2ms` | 4 | 1 | 1,000 | +25% | 2.00 | -50% |",
                      sections.prediction(reports, LENIENT, "").text)
        rows += [rows[0], {**rows[0], "messages_per_second": 1600}]
        self.assertRaises(noise.Refused, sections.prediction, reports, STRICT, "")

    def test_another_system_may_fail_while_three_pairs_remain(self):
        good = [{}, {"system": "libraft"}]
        bad = [{}, {"system": "libraft", "problem": "no leader", "elapsed_ns": 0},
               {}, {"system": "libraft", "acknowledged": 2, "failed": 98}]
        section = sections.compare(self.read(*good * 3, *bad), STRICT, "")
        self.assertFalse(section.complete)
        for fact in ["libraft failed in 2 of 5 measurements", "no leader; 98 messages failed",
                     "| libraft | 1.00 |", "failed ones are left out"]:
            self.assertIn(fact, " ".join(section.text.split()))
        self.assertNotIn("†", section.text)
        with self.assertRaisesRegex(noise.Refused, "fewer than 3"):
            sections.compare(self.read(*good * 2, *bad), STRICT, "")
        self.assertIn("| failed |", sections.compare(self.read(*bad), LENIENT, "").text)

    def test_a_headline_bears_an_outlier_but_no_wide_spread(self):
        def measured(noisy, *rates):
            return self.read(*(
                {"messages": 0, "concurrency": lanes, "system": system,
                 "acknowledged": rate if (lanes, system) == (noisy, "wavetank") else 30}
                for rate in rates for lanes in (1, 64, 256) for system in ("wavetank", "libraft")))

        for write, lanes in itertools.product([sections.cluster, sections.compare], [1, 256]):
            write(measured(lanes, 30, 31, 32, 33, 90), STRICT, "")
            for median in 29, 31:
                with self.assertRaisesRegex(noise.Refused, "headline"):
                    write(measured(lanes, 20, 25, median, 80, 90), STRICT, "")

    def test_captions_repeats_and_the_score_are_plain(self):
        measured = self.read(*({"table_title": title, "system": system}
                               for title in ["Three servers"] * 3 + ["Long"] * 5
                               for system in ("wavetank", "etcd")))
        measured.conditions["etcd"] = ""
        words = " ".join(sections.compare(measured, STRICT, "").text.split())
        for fact in ["**Three servers** (100 messages", "**Long** (3 servers",
                     '3 times (5 in "Long")', "etcd, which does more work for each. "]:
            self.assertIn(fact, words)


class OtherSections(WithFolder):
    def test_the_simulator_is_compared_with_the_best_case_of_the_fixture(self):
        file = self.folder / "speeds.csv"
        file.write_text('case,messages_per_cpu_s,simulated_s_per_cpu_s\n'
                        '"wavetank, idle, on",500,5\n"wavetank, load, on",900,2\n'
                        '"libraft fixture, idle",1000,10\n"libraft fixture, load, a",100,1\n'
                        '"libraft fixture, load, b",300,8\n')
        text = sections.simulator(results.read_speeds(file.read_text()), LENIENT, "").text
        self.assertIn("| wavetank, idle, on | 500 | **0.500** | 5.00 | **0.500** |", text)
        self.assertIn("| wavetank, load, on | 900 | 3.00 | 2.00 | **0.250** |", text)
        noisy = results.read_speeds(*[file.read_text()] * 2, file.read_text().replace("00,", "0,"))
        self.assertRaises(noise.Refused, sections.simulator, noisy, STRICT, "")

    def test_the_blind_count_of_other_rafts_comes_first(self):
        def bug(group, caught):
            return {"bug": "e01", "group": group, "fix": "", "defect": "", "cpu_seconds": 1,
                    "failure": caught and {"rule": "crash", "scenario": "swarm", "seed": 1}}

        hunt = {"seconds": 60, "bugs": [bug("known", True)] * 3 + [bug("blind", True)] * 2}
        first_try = {"seconds": 120, "bugs": [bug("blind", True), bug("blind", None)]}
        text = sections.upstream_bugs(hunt, first_try, 0, [604, 1221], "").text
        self.assertRegex(" ".join(text.split()), "plain adapters.* 1 of 2 .* 120 s.* 600 to 1,200 "
                         "lines.* 3 of 3 .* 60 s.* 2 of 2 ")

    def hunt(self, runs, control_passes=True, runs_max=200):
        mutants = [{"id": f"B{i}", "hard": i == 1, "by_swarm": True, "runs": each,
                    "cpu_s": each and each / 100} for i, each in enumerate(runs)]
        return {"runs_max": runs_max, "control_passes": control_passes, "mutants": mutants}

    def bugs(self, with_all_rules, without_conformance):
        def mutants(command, file):
            general = "--no-conformance" in command
            file.write_text(json.dumps(without_conformance if general else with_all_rules))
            return file

        with mock.patch.multiple(parts, measure=mutants, origin=lambda *_: ""):
            text, complete = parts.bugs(parts.Run(self.folder, False, STRICT))
        return " ".join(text.split()), complete

    def test_bugs_are_counted_by_rules_and_by_the_runs_that_they_need(self):
        text, complete = self.bugs(self.hunt([1, 10, 11, 150]),
                                   self.hunt([2, None, 30, None], runs_max=30))
        self.assertTrue(complete)
        for fact in ["4 of 4 planted bugs", "2 are caught within 30 runs",
                     "run | 10 | 30 | 100 | 200 |", "| all | all | 4 | 1 | 2 | 3 | 3 | 4 |",
                     "| all | hard | 1 | 0 | 1 | 1 | 1 | 1 |", "`--no-conformance`: B1, B3.",
                     "| `--no-conformance` | all | 4 | 0 | 1 | 2 | | |"]:
            self.assertIn(fact, text)

    def test_a_missed_bug_or_a_failed_control_is_a_failure(self):
        text, complete = self.bugs(self.hunt([1, None]), self.hunt([1, None]))
        self.assertFalse(complete)
        self.assertRegex(text, r"^1 of 2 .*\*\*Not caught with all rules: B1")
        for passes in (False, True), (True, False):
            text, complete = self.bugs(*(self.hunt([1], each) for each in passes))
            self.assertFalse(complete)
            self.assertIn("prove nothing", text)
            self.assertNotIn("passes the same runs", text)

    def test_memory_has_medians_and_ranges_and_each_repeat_must_meet_the_goal(self):
        main = runpy.run_path(str(BENCH / "memory"))["main"]
        for highest, code in (255, 0), (256, 1):
            repeats = iter([(highest, 9, 98), (100, 7, 35), (110, 8, 36)])
            main.__globals__["measure"] = lambda *_: next(repeats)
            with (mock.patch("sys.argv", ["", "--states", "20"]),
                  contextlib.redirect_stdout(io.StringIO()) as output):
                self.assertEqual(main(), code)
            self.assertIn(f"| 20 | 110 (100 to {highest}) | 8 (7 to 9) | 36 (35 to 98) |",
                          output.getvalue())


class Noise(WithFolder):
    def test_a_wider_spread_gives_fewer_digits(self):
        for text, repeats in {"71,400": [71_300, 71_432, 71_500], "1.0": [0.9, 1.04, 1.2],
                              "71,000": [68_000, 71_432, 75_000], "0.98": [0.95, 0.981, 1],
                              "1.5": [1.45, 1.49, 3.5], "0.96": [0.85, 0.96, 1.1],
                              "0.997": [0.8, 0.997, 1.2], "9.2": [8, 9.2, 900]}.items():
            self.assertEqual(noise.figure(*repeats), text)

    def test_a_change_of_zero_has_no_sign(self):
        self.assertEqual([noise.change(each) for each in (-0.004, 0.004, -0.006, 0.25)],
                         ["0%", "0%", "-1%", "+25%"])

    def test_steal_time_is_seen_without_samples(self):
        self.ticks.side_effect = [(0,) * 4, (100, 100, 78, 22), (0,) * 4, (100, 100, 80, 20)]
        with mock.patch.object(noise, "other_load", return_value=0):
            self.assertEqual(noise.Rounds().run(iter("ab").__next__), "b")

    def test_user_time_before_or_after_a_round_is_other_load(self):
        busy, kernel, ours = (100, 22, 0, 0), (100, 20, 150, 0), (100, 200, 0, 0)
        spans = [busy, ours, kernel, kernel, ours, busy, kernel, ours, kernel]
        self.ticks.side_effect = [each for span in spans for each in ((0,) * 4, span)]
        with mock.patch("os.cpu_count", return_value=2):
            self.assertEqual(noise.Rounds().run(iter("abc").__next__), "c")

    def test_costs_are_strict_and_refuse_a_failed_server(self):
        with (mock.patch("subprocess.run") as run,
              mock.patch.object(parts, "origin", lambda *_: ""),
              mock.patch.object(parts, "call", return_value="") as call):
            run.return_value = mock.Mock(stdout="", returncode=0)
            for quick in False, True:
                parts.costs(parts.Run(self.folder, quick, STRICT))
                self.assertEqual("--strict" in call.call_args.args[0], not quick)
            run.return_value.returncode = 1
            self.assertRaises(noise.Refused, parts.costs, parts.Run(self.folder, False, STRICT))

    def test_the_calibration_and_the_rounds_of_a_prediction_are_checked(self):
        for load, others, last in (11, 0, "calibrate"), (0, 11, "--predict"):
            report = json.dumps({"samples": [{**SAMPLE, "others_percent": others}]})
            with (mock.patch.object(parts, "call", return_value=report) as call,
                  mock.patch.object(noise, "other_load", return_value=load),
                  self.assertRaisesRegex(noise.Refused, "other load 11")):
                parts.prediction(parts.Run(self.folder, False, STRICT))
            self.assertIn(last, call.call_args.args[0])

    def test_only_the_typical_spread_refuses(self):
        STRICT.check([[1, 1, 1], [1, 1, 1.5], [1, 1, 9]])
        self.assertRaises(noise.Refused, STRICT.check, [[1, 1, 1], [1, 1, 1.51], [1, 1, 9]])

    def test_an_undisturbed_measurement_has_no_remark(self):
        self.assertTrue(noise.Rounds(steal=[0, 0]).check([[1, 1, 1]]).endswith("1.0 times."))

    def test_a_plan_is_split_into_cells_and_repeats(self):
        self.assertEqual(parts.rounds_of("repeats: 2 table {a: [1,2] b: 3}table {c: 4}# [5,6]"),
                         [f"repeats: 1 table {{{cell}}}"
                          for cell in ["a: 1 b: 3", "a: 2 b: 3", "c: 4"] * 2])

    def test_a_noisy_cost_of_recording_is_refused(self):
        script, rates = runpy.run_path(str(BENCH / "recording")), itertools.cycle([1, 1, 2, 2])
        script["main"].__globals__["measure"] = lambda *_: script["Turn"](next(rates), 1, 1)
        with (mock.patch("sys.argv", ["", "--strict"]), mock.patch("pathlib.Path.exists"),
              mock.patch("sys.stdout"), self.assertRaisesRegex(SystemExit, "2.00 times")):
            script["main"]()


class Catches(unittest.TestCase):
    def test_the_mean_is_geometric_and_a_miss_is_half_a_catch(self):
        catch = searches.Catch
        row = release.catches_row("bugs", {
            "often": ([catch(1, 1), catch(1, 2)], [catch(1, 0.5), catch(1, 0.25)]),
            "missed": ([catch(0, 3)], [catch(1, 6)])})
        self.assertEqual(row, ["bugs", "2", "20", "40", "2.00", "1 and 0"])


class Command(WithFolder):
    """bench/figures, with invented samples in place of servers."""

    README = "before\n<!-- headline: begin -->\n<!-- headline: end -->\nafter\n"

    def setUp(self):
        super().setUp()
        self.page, self.readme = self.folder / "figures.md", self.folder / "README.md"
        self.readme.write_text(self.README)
        (self.folder / "plan").write_text("repeats: 3 table {}")
        self.enterContext(mock.patch.multiple(
            parts, ROOT=self.folder, PAGE=self.page, README=self.readme, build=mock.Mock(),
            CLUSTER_PLANS=["plan"], QUICK_PLAN="plan", origin=lambda *_: "2 cores, 1 GB."))
        both = self.read(*[{}, {"system": "libraft"}] * 3)
        self.enterContext(mock.patch.dict(
            parts.PARTS, compare=parts.Part(lambda run: sections.compare(both, run.rounds, "")),
            **{name: parts.Part(lambda _: sections.Section("7 of 7.\n\nMore.", True))
               for name in page.TITLES.keys() - {"cluster", "compare"}}))

    def figures(self, *words, tries=({},)):
        changes = itertools.cycle(tries)
        with mock.patch("sys.argv", ["", *words]), mock.patch.object(
                parts, "measure",
                lambda _, file: self.write(file, {"messages": 0, **next(changes)})):
            return runpy.run_path(str(BENCH / "figures"))["main"]()

    def test_a_disturbed_round_is_repeated_and_a_slow_one_is_kept(self):
        self.assertEqual(self.figures("cluster", tries=[
            {"steal_percent": 11, "acknowledged": 900}, {"others_percent": 11, "acknowledged": 900},
            {"steal_percent": 10}, {"acknowledged": 80}, {}]), 0)
        for fact in ["Of 3 rounds, 1 had", "1.25 times as fast", "at most 10 %"]:
            self.assertIn(fact, " ".join(self.page.read_text().split()))

    def test_a_refused_section_changes_nothing_and_the_others_go_on(self):
        self.figures("cluster", "bugs")
        before = self.page.read_text(), self.readme.read_text()
        for tries, reason in [([{"steal_percent": 11}], "all 8 tries: steal time 11 %"),
                              ([{}, {}, {"problem": "crash"}], "failed\n.*1 of 3 measurements"),
                              ([{"failed": 1}], "failed\n.*1 messages failed"),
                              ([{"acknowledged": 0}], "failed\n.*no message"),
                              ([{}, {"acknowledged": 160}], "differ 1.60 times")]:
            self.errors.truncate(0)
            self.assertEqual(self.figures("cluster", "bugs", tries=tries), 1)
            self.assertRegex(self.errors.getvalue(), f"not written: .*{reason}.*\n.*bugs: written")
            self.assertEqual((self.page.read_text(), self.readme.read_text()), before)

    def test_one_part_changes_only_its_numbers_of_the_headline(self):
        self.figures()
        before = self.readme.read_text()
        self.assertRegex(before, r"(?s)^before.*2 cores.*- 7 of 7.\n- 7 of 7. These bugs are model"
                                 r".*commit 1,000 sequential.*1.00 times.*after")
        self.figures("cluster", tries=[{"acknowledged": 200}])
        self.assertEqual(self.readme.read_text(), before.replace("1,000", "2,000"))

    def test_trials_stay_off_the_page_and_the_readme(self):
        for words in ["--quick"], ["--page", str(self.folder / "other.md")]:
            self.assertEqual(self.figures(*words), 0)
        self.assertEqual(self.readme.read_text(), self.README)
        self.assertFalse(self.page.exists())
        self.assertIn("cluster", page.read(self.folder / "other.md"))

    def test_a_readme_without_markers_is_refused_before_the_build(self):
        self.readme.write_text("mine")
        self.assertEqual(self.figures(), 64)
        parts.build.assert_not_called()


class Page(WithFolder):
    def test_a_part_replaces_only_its_section(self):
        file = self.folder / "docs/figures.md"
        page.replace(file, "bugs", "old bugs\n\n| a |")
        page.replace(file, "cluster", "first servers")
        before = file.read_text()
        page.replace(file, "cluster", "second servers")
        self.assertEqual(file.read_text(), before.replace("first servers", "second servers"))
        self.assertEqual(page.read(file)["bugs"], "old bugs\n\n| a |")
        self.assertEqual(list(page.read(file)), ["cluster", "bugs"])

    def test_hardware_and_build_stand_once_while_they_are_equal(self):
        file = self.folder / "figures.md"
        for part, hardware, counts in [("bugs", "A", [1, 0]), ("costs", "A", [1, 0]),
                                       ("cluster", "B", [2, 1]), ("bugs", "B", [1, 2]),
                                       ("costs", "B", [0, 1])]:
            page.replace(file, part, f"Text.\n\nHardware: {hardware}.\n\nBuild: g++.")
            text = file.read_text()
            self.assertEqual([text.count(f"Hardware: {each}.") for each in "AB"], counts)
            self.assertEqual(text.count("Build: g++."), 1)
            self.assertIn(f"Hardware: {hardware}.", page.read(file)[part])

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

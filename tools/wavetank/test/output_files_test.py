#!/usr/bin/env python3
"""Usage: output_files_test.py WAVETANK

Tries each option that names an output file with a typo, a link, a pipe, another owner, a full
disk, and an input of the same command. The options come from the program's own help.
"""

import json
import os
import re
import resource
import shutil
import signal
import struct
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from pathlib import Path

PROGRAM = os.path.abspath(sys.argv.pop(1))
SCENARIO = 'story: "x" duration: "300ms" step { at: "200ms" expect { voters: 2 } }\n'
HISTORY = "0 :invoke :read nil\n0 :ok :read nil\n"
# Each command has a file named `input` among its arguments.
COMMANDS = {
    "run": "input -j1",
    "hunt": "input -j1 --causes 1 --duration 200ms",
    "measure": "input -j1 --seed 1 --set step=",
    "explain": "input --seed 1",
    "shrink": "input --seed 1 -j1",
    "replay": "input --seed 1",
    "diff": "./differing input --seed 1",
    "check": "input",
    "list": "input",
    "check-history": "input",
}
# These need real servers. Their options are declared and written in the same way.
NEED_SERVERS = {"bench", "calibrate", "client", "cluster", "inspect", "replay --html"}
OUTPUTS = "junit|html|json|trace|digests|plot|to|results|write-event-digests"
FOREIGN = {"junit": '<?xml version="1.0"?>\n<testsuites><testsuite name="mine"/></testsuites>\n',
           "html": "<!DOCTYPE html>\n<title>Wavetank notes</title>\n",
           "digests": "key 0123456789abcdef\n", "to": 'story: "mine"\n', "plot": "<svg></svg>\n"}


def help_of(*words):
    return subprocess.run([PROGRAM, *words, "--help=all"], capture_output=True, text=True).stdout


def cases():
    for command in sorted(set(re.findall(r"^  ([a-z-]+)  ", help_of(), re.M))):
        for option in sorted(set(re.findall(rf"^  --({OUTPUTS}) FILE", help_of(command), re.M))):
            if not {command, f"{command} --{option}"} & NEED_SERVERS:
                yield command, option


def fill_the_disk():
    signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    resource.setrlimit(resource.RLIMIT_FSIZE, (8, 8))


class OutputFiles(unittest.TestCase):
    def setUp(self):
        self.addCleanup(os.chdir, os.getcwd())

    def call(self, output, more="", before=None):
        words = f"{self.command} {COMMANDS[self.command]} --{self.option} {output} {more}".split()
        return subprocess.run([PROGRAM, *words], capture_output=True, text=True, timeout=200,
                              stdin=subprocess.DEVNULL, preexec_fn=before)

    def try_option(self):
        ending = ".svg" if self.option == "plot" else ""
        names = ("file", "link", "pipe", "other")
        file, link, pipe, other = (Path(name + ending) for name in names)
        text = HISTORY if self.command == "check-history" else SCENARIO
        foreign = FOREIGN.get(self.option, '{\n "version": 1,\n "name": "mine"\n}\n')
        Path("input").write_text(text)
        Path("differing").write_text(f'#!/bin/sh\nexec {PROGRAM} "$@" --set servers=5\n')
        Path("differing").chmod(0o755)

        for make_name in (os.symlink, os.link):
            make_name("input", other)
            if self.command != "shrink":  # it may work in place
                self.assertEqual(self.call(other).returncode, 64)
            self.call(other, "--typo")
            self.assertEqual(Path("input").read_text(), text)
            other.unlink()

        source = Path("raft.c")
        source.write_text("int history;\n")
        self.assertEqual(self.call(source).returncode, 64)
        self.assertEqual(source.read_text(), "int history;\n")

        file.write_text(foreign)
        for mistake in ("--typo", "missing", ""):
            self.assertEqual(self.call(file, mistake).returncode, 64)
            self.assertEqual(file.read_text(), foreign)

        file.unlink()
        self.call(file)
        file.write_bytes(earlier := file.read_bytes() + b"\n")
        link.symlink_to(file)
        if self.option == "plot":  # the script beside a figure says that it is ours
            shutil.copy("file.gnuplot", "link.gnuplot")
        if self.option != "trace":  # it is written as the events happen, to survive a crash
            self.call(link, before=fill_the_disk)
        # An earlier report is deleted if its stand-in does not fit.
        if not file.exists():
            self.assertIn(self.option, ("junit", "html", "json", "digests"))
            file.write_bytes(earlier)
        self.assertEqual(file.read_bytes(), earlier)
        self.assertEqual(list(Path().glob(".*.part")) + list(Path().glob("*.earlier")), [])

        file.chmod(0o640)
        if os.geteuid() == 0:
            os.chown(file, 65534, 65534)
        old = file.stat()
        code = self.call(link).returncode
        self.assertIn(code, (0, 1))
        self.assertTrue(link.is_symlink())
        self.assertNotEqual(file.read_bytes(), earlier)
        for field in ("st_uid", "st_gid", "st_mode"):
            self.assertEqual(getattr(file.stat(), field), getattr(old, field))

        result = file.read_bytes()
        self.call(file, "--typo")
        is_table = (self.command, self.option) == ("measure", "json")
        if is_table or self.option in ("plot", "to", "write-event-digests"):
            self.assertEqual(file.read_bytes(), result)
        else:
            self.assertIn(b"exit code 64", file.read_bytes())
            earlier = [b""]
            if self.option == "json" and self.command in ("run", "hunt"):
                earlier.append(json.dumps(json.loads(result), indent=2).encode())
            for content in earlier:
                file.write_bytes(content)
                self.call(file, "--typo")
                self.assertIn(b"exit code 64", file.read_bytes())

        os.mkfifo(pipe)
        received = []
        reader = threading.Thread(target=lambda: received.append(pipe.read_bytes()), daemon=True)
        reader.start()
        self.assertEqual(self.call(pipe).returncode, code)
        reader.join(60)
        self.assertTrue(pipe.is_fifo())
        self.assertGreater(len(received[0]), len(result) / 2)

    def test_each_option(self):
        every = list(cases())
        self.assertGreaterEqual(len(every), 20)
        for self.command, self.option in every:
            if self.option == "plot" and shutil.which("gnuplot") is None:
                print("NOT RUN  --plot: gnuplot is missing")
                continue
            with self.subTest(command=self.command, option=self.option):
                with tempfile.TemporaryDirectory() as folder:
                    os.chdir(folder)
                    self.try_option()

    def test_shrink_replaces_a_scenario_that_it_has_found_in_a_folder(self):
        with tempfile.TemporaryDirectory() as folder:
            file = Path(folder, "a.textproto")
            file.write_text(SCENARIO)
            done = subprocess.run([PROGRAM, "shrink", folder, "--seed", "1", "--to", file],
                                  capture_output=True)
            self.assertEqual(done.returncode, 0)
            self.assertIn("seed: 1", file.read_text())

    def ends(self, code, words):
        done = subprocess.run([PROGRAM, *words.split()], capture_output=True, text=True)
        self.assertEqual(done.returncode, code, words + done.stderr)
        return done.stderr

    def refuses(self, words, file):
        before = Path(file).read_bytes()
        self.assertIn("would replace", self.ends(64, words))
        self.assertEqual(Path(file).read_bytes(), before)

    def in_new_folder(self):
        os.chdir(self.enterContext(tempfile.TemporaryDirectory()))
        Path("a.textproto").write_text(SCENARIO)
        Path("calm.textproto").write_text('story: "x" duration: "300ms"')

    def test_shrink_replaces_no_other_scenario_and_no_cluster_file(self):
        self.in_new_folder()
        Path("cluster.textproto").write_text('cluster: 1 servers { id: 1 host: "a" port: 1 }')
        shrink = "shrink a.textproto --seed 1 -j1 --duration 1ms --to "
        for file in ("calm.textproto", "cluster.textproto"):
            self.refuses(shrink + file, file)
        for _ in range(2):
            self.ends(0, shrink + "small.textproto")

    def test_each_export_replaces_only_its_own_kind_also_by_default(self):
        self.in_new_folder()
        files = {"page": "run.html", "perfetto": "failure.json", "shiviz": "failure.log",
                 "jepsen": "failure.edn", "mermaid": "failure.md"}
        explain = "explain calm.textproto --seed 1 --format "
        for name, file in files.items():
            Path(file).write_text("{:index 0, :time 1, :type :invoke, :process 0, :f :read}\n")
            self.refuses(explain + name, file)
            Path(file).unlink()
            for _ in range(2):
                self.ends(0, explain + name)
        self.refuses(explain + "mermaid --to failure.log", "failure.log")

    def test_a_plot_replaces_only_the_figures_of_its_script(self):
        if shutil.which("gnuplot") is None:
            return print("NOT RUN  --plot: gnuplot is missing")
        self.in_new_folder()
        plot = "measure calm.textproto --seed 1 -j1 --plot "
        for file in ("paper.pdf", "logo.svg"):
            Path(file).write_text("mine")
        self.refuses(plot + "logo.html", "logo.svg")
        for file in ("paper.html", "paper.png", "paper.svg", "paper.png", "paper.html"):
            self.ends(0, plot + file)
        self.refuses(plot + "paper.pdf", "paper.pdf")

    def test_a_stopped_measure_keeps_the_baseline_and_leaves_no_pass(self):
        self.in_new_folder()
        measure, table = "measure calm.textproto -j1 ", Path("base.json")
        for stop, kept in ((signal.SIGKILL, "base.json.earlier"),
                           (signal.SIGTERM, "base.json.earlier2")):
            for _ in range(2):
                self.ends(0, measure + "--seeds 1..5 --json base.json")
            self.assertFalse(Path(kept).exists())
            self.refuses("check calm.textproto --json base.json", table)
            before = table.read_bytes()
            words = [PROGRAM, *(measure + "--seeds 1..1000000 --json base.json").split()]
            with subprocess.Popen(words, stdout=subprocess.DEVNULL) as process:
                while process.poll() is None and table.read_bytes() == before:
                    time.sleep(0.01)
                process.send_signal(stop)
            self.assertNotEqual(json.loads(table.read_text()).get("verdict"), "pass")
            self.assertEqual(Path(kept).read_bytes(), before)
            self.ends(0, measure + "--seeds 1..5 --loss-max 0 --baseline " + kept)

    def test_keep_counts_the_folders_of_an_earlier_command(self):
        self.in_new_folder()
        run = [PROGRAM, "run", "a.textproto", "-j1", "--out", "out", "--seeds", "1..4", "--keep"]
        for keep in ("3", "1"):
            done = subprocess.run([*run, keep], capture_output=True, text=True)
            self.assertEqual(len(list(Path("out").glob("a-seed-*"))), 3)
            self.assertIn("for 3 of these 4", " ".join((done.stdout + done.stderr).split()))

    def test_shrink_creates_the_folder(self):
        with tempfile.TemporaryDirectory() as folder:
            file = Path(folder, "tests/small")
            for _ in range(2):
                subprocess.run([PROGRAM, "shrink", "-", "--seed", "1", "-j1", "--to", file],
                               input=SCENARIO, text=True, capture_output=True, check=True)
            self.assertIn("seed: 1", file.read_text())

    def test_a_new_project_says_why_it_is_not_written(self):
        with tempfile.TemporaryDirectory() as folder:
            done = subprocess.run([PROGRAM, "new", "system", "--language", "c", f"{folder}/mine"],
                                  capture_output=True, text=True, preexec_fn=fill_the_disk)
            self.assertEqual(done.returncode, 74)
            self.assertIn("File too large", done.stderr)

    def test_standard_output_keeps_what_it_has(self):
        for option, beginning, verdict in (("--json", "{\n", '"verdict": "fail"'),
                                           ("--trace", '{"number"', "\nFAIL ")):
            with tempfile.TemporaryFile("w+") as log:
                print("earlier", file=log, flush=True)
                subprocess.run([PROGRAM, "run", "-", "--seed", "1", option, "/dev/stdout"],
                               input=SCENARIO, text=True, stdout=log)
                log.seek(0)
                text = log.read()
                self.assertTrue(text.startswith("earlier\n"))
                self.assertIn("\n" + beginning, text)
                self.assertIn(verdict, text)

    def test_an_access_list_stays(self):
        name, nobody = "system.posix_acl_access", 0xFFFFFFFF
        rights = ((1, 6, nobody), (2, 6, 65534), (4, 0, nobody), (16, 6, nobody), (32, 0, nobody))
        rights = struct.pack("<I", 2) + b"".join(struct.pack("<HHI", *each) for each in rights)
        with tempfile.NamedTemporaryFile() as file:
            try:
                os.setxattr(file.name, name, rights)
            except OSError:
                return print("NOT RUN  access lists: the file system has none")
            subprocess.run([PROGRAM, "run", "-", "--seed", "1", "--junit", file.name],
                           input=SCENARIO, text=True, capture_output=True)
            self.assertIn("<testsuite", Path(file.name).read_text())
            self.assertEqual(os.getxattr(file.name, name), rights)

    def test_other_attributes_stay(self):
        with tempfile.NamedTemporaryFile() as file:
            try:
                os.setxattr(file.name, "user.mine", b"x")
            except OSError:
                return print("NOT RUN  extended attributes: the file system has none")
            subprocess.run([PROGRAM, "run", "-", "--seed", "1", "--junit", file.name],
                           input=SCENARIO, text=True, capture_output=True)
            self.assertIn("<testsuite", Path(file.name).read_text())
            self.assertEqual(os.getxattr(file.name, "user.mine"), b"x")

    def test_a_file_with_two_names_stays_if_only_the_draft_fits(self):
        alone = ["unshare", "--map-root-user", "--mount"]
        if subprocess.run([*alone, "true"], capture_output=True).returncode != 0:
            return print("NOT RUN  a small disk: this user cannot make a mount namespace")
        script = """
            run() { "$0" explain input --seed 1 --to "$1" >/dev/null; }
            run whole
            mkdir small && mount -t tmpfs -o size=$(($(stat -c %s whole) + 8192)) small small
            head -6 whole >small/page && ln small/page small/twin
            run small/page
            head -6 whole | cmp - small/twin && echo same"""
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "input").write_text(SCENARIO)
            done = subprocess.run([*alone, "sh", "-c", script, PROGRAM], cwd=folder, text=True,
                                  capture_output=True)
            self.assertIn("No space left", done.stderr)
            self.assertEqual(done.stdout, "same\n")

    def test_inputs_that_no_word_names(self):
        def run(words):
            return subprocess.run([PROGRAM, "run", "-j1", *words.split()],
                                  capture_output=True).returncode
        with tempfile.TemporaryDirectory() as folder:
            os.chdir(folder)
            Path("a.textproto").write_text(SCENARIO)
            Path("settings").write_text("servers=5\n")
            self.assertEqual(run("a.textproto --json parts/1.json --out out"), 1)
            for words, file in (("a.textproto --set @settings --junit", "settings"),
                                ("a.textproto --merge parts --json", "parts/1.json"),
                                ("a.textproto --mrege parts --json", "parts/1.json"),
                                ("out --json", "out/a-seed-1/record.json")):
                before = Path(file).read_bytes()
                self.assertEqual(run(f"{words} {file}"), 64, words)
                self.assertEqual(Path(file).read_bytes(), before, words)
            for _ in range(2):
                self.assertEqual(run("a.textproto --merge parts --json parts/all.json"), 1)


if __name__ == "__main__":
    unittest.main()

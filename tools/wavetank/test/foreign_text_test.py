#!/usr/bin/env python3
"""Usage: foreign_text_test.py WAVETANK

What a stranger's file or server can do: its text is no command of a CI system, and `check` shows
what it would run.
"""

import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from xml.etree import ElementTree

PROGRAM = os.path.abspath(sys.argv.pop(1))
TEXT = "##vso[task.complete]MARK ##[error] ##teamcity[x]"
FAILING = f'story: "{TEXT}" duration: "300ms" step {{ label: "{TEXT}" expect {{ voters: 2 }} }}\n'


class InFolder(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, *words, errors=subprocess.STDOUT):
        return subprocess.run([PROGRAM, *words], cwd=self.folder, stdout=subprocess.PIPE,
                              stderr=errors, text=True, stdin=subprocess.DEVNULL).stdout

    def write(self, name, text):
        (self.folder / name).write_text(text)


class CommandsOfCi(InFolder):
    def inert(self, *words, errors=subprocess.STDOUT):
        output = self.call(*words, errors=errors)
        self.assertIn("MARK", output, words)
        self.assertIsNone(re.search(r"^\s*::|##[a-z]*\[", output, re.M), output[:2000])
        return output

    def test_text_and_errors(self):
        self.write("a.textproto", FAILING)
        self.write("lines", f"::error::MARK\n \u00a0::error::MARK\n{TEXT}\n")
        self.write("history", f'{{:process 0 :type :invoke :f :write :value "{TEXT}"}}\n'
                              f'{{:process 0 :type :ok :f :write :value "{TEXT}"}}\n'
                              '{:process 0 :type :invoke :f :read}\n'
                              '{:process 0 :type :ok :f :read :value "other"}\n')
        self.write("old", "#!/bin/sh\ncat lines >&2\n")
        (self.folder / "old").chmod(0o755)
        self.inert("run", "--swarm", "--seed", "1", "--exec", "cat ./lines")
        self.inert("list", "a.textproto")
        self.inert("check-history", "history")
        self.inert("diff", "./old", "a.textproto", "--seed", "1")
        for command in ("inspect", "run", "bisect", "cluster"):
            self.inert(command, "--x\n::error::MARK")

    def test_a_parser_gets_the_same_text(self):
        self.write("a.textproto", FAILING)

        def data(*words):
            return self.inert(*words, errors=subprocess.DEVNULL)
        listed = json.loads(data("list", "a.textproto", "--json", "-"))
        self.assertEqual(listed["scenarios"][0]["story"], TEXT)
        for stream in ("-", "/dev/stderr"):
            output = self.inert("run", "a.textproto", "--json", stream)
            result = json.JSONDecoder().raw_decode(output[output.index("{\n"):])[0]
            self.assertIn(TEXT, json.dumps(result))
        output = data("run", "a.textproto", "--junit", "/dev/stdout")
        report = output[output.index("<?xml"):output.index("</testsuites>")] + "</testsuites>"
        self.assertIn(TEXT, ElementTree.tostring(ElementTree.fromstring(report), "unicode"))
        data("run", "a.textproto", "--trace", "/dev/stdout")
        for words in (["run", "--print-scenario"], ["shrink", "--seed", "1", "--duration", "1ms"]):
            self.write("b.textproto", data(*words, "a.textproto"))
            listed = json.loads(data("list", "b.textproto", "--json", "-"))
            self.assertEqual(listed["scenarios"][0]["story"], TEXT)

    def test_a_stored_value_stays_as_it_is(self):
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        self.write("cluster.textproto",
                   f'cluster: 1 servers {{ id: 1 host: "127.0.0.1" port: {port} }}')
        self.addCleanup(self.call, "cluster", "--dir", ".", "kill")
        self.call("cluster", "--dir", ".", "--timeout", "60s", "start")
        client = ["client", "--cluster", ".", "--timeout", "60s"]
        self.call(*client, "put", "key", "::1 " + TEXT)
        self.assertEqual(self.call(*client, "get", "key"), f"::1 {TEXT}\n")


class ReachOfFiles(InFolder):
    def test_check_shows_commands_folders_and_libraries(self):
        command = "./server" + " x" * 2000 + " ./.env"
        self.write("a.textproto", f'story: "A." executable {{ command: "{command}" read: "/srv" }}')
        self.write("b.textproto", 'story: "B." origin { system: "./a.textproto" }')
        for file in ("a.textproto", "b.textproto"):
            output = self.call("check", file)
            self.assertIn(f"runs: {command}\n", output)
            self.assertIn("reads the folder: /srv\n", output)
            runs = json.loads(self.call("check", file, "--json", "-"))["runs"]
            self.assertIn({"file": file, "command": command}, runs)
        self.write("new.so", "\x7fELF\0")
        self.write("c.textproto", 'story: "C." origin { system: "./gone.so" upgrade: "./new.so" }')
        self.assertRegex(self.call("check", "c.textproto"),
                         r"not found here: ./gone.so\n.*library.*: ./new.so\n")
        self.write("d.textproto", 'story: "D."')
        self.assertNotIn("other code", self.call("check", "d.textproto"))

    def test_no_character_hides_a_part_of_a_command(self):
        self.write("a.textproto", r'story: "A." executable { command: "cat\n./.env\u202e\r" }')
        self.assertIn(r"runs: cat\n./.env<U+202E>", self.call("check", "a.textproto"))


unittest.main()

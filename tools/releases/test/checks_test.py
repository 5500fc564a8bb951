"""The checks of releases on a tiny project, whose tests are edited with each change of meaning."""

import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

HOME = pathlib.Path(__file__).resolve().parents[1]
KIT = "scenarios/systems/kits"
RELEASE = {
    ".gitignore": "/build/\n",
    "CMakeLists.txt": f"""
        cmake_minimum_required(VERSION 3.25)
        project(tiny C CXX)
        enable_testing()
        configure_file(program wavetank COPYONLY)
        add_subdirectory({KIT})
        foreach(name verdict words)
            add_test(NAME ${{name}} COMMAND ${{CMAKE_SOURCE_DIR}}/tools/test/${{name}}.sh
                     ${{CMAKE_BINARY_DIR}}/wavetank)
        endforeach()
        add_test(NAME inline COMMAND ${{CMAKE_BINARY_DIR}}/wavetank)
        set_tests_properties(inline PROPERTIES PASS_REGULAR_EXPRESSION "no leader")
        set_property(DIRECTORY PROPERTY TEST_INCLUDE_FILES released/tests.cmake)
        """,
    "program": '#!/bin/sh\necho "PASS; no leader"\n',
    "docs/guide.md": "```console\n$ build/release/wavetank run file\nPASS; 3 runs\n```\n",
    "README.md": "",
    "tools/test/verdict.sh": '#!/bin/sh\n"$1" | grep PASS\n',
    "tools/test/words.sh": '#!/bin/sh\n. "${0%/*}/../helper.sh"\n',
    "tools/helper.sh": '"$1" | grep -f "${0%/*}/../words.txt"\n',
    "tools/words.txt": "no leader\n",
    f"{KIT}/CMakeLists.txt": "add_executable(kit test/kit.c)\nadd_test(NAME kit COMMAND kit)\n",
    f"{KIT}/wavetank/kit.h": "#define ORDER 1\n",
    f"{KIT}/test/kit.c": '#include "../wavetank/kit.h"\nint main(void) { return ORDER != 1; }\n',
}
CHECK_MANUAL = (sys.executable, "-Bc", """
import subprocess, sys
sys.path.append("tools/releases")
from promises import build, manual
sys.exit(manual.broken_commands(build.releases()[-1], lambda command, folder: subprocess.run(
    command, shell=True, cwd=folder, capture_output=True, text=True).stdout, str.strip))
""")
PIN = """
import sys, types
sys.path.append("tools/releases")
import pin
from promises import behaviour, interface
interface.observe = lambda *_: %r
behaviour.Cases = lambda *_: types.SimpleNamespace(names=["case"], lines_of=lambda _: %r)
pin.record = lambda *_, packed: None
sys.exit(pin.main())
"""


class Release(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="releases_test_")
        self.addCleanup(folder.cleanup)
        self.root = pathlib.Path(folder.name).resolve()
        for path, text in RELEASE.items():
            self.write(path, text)
        self.start(0, "git", "init", "-q")
        self.start(0, "git", "add", "-A")
        self.start(0, "git", "-c", "user.name=test", "-c", "user.email=test@example.org",
                   "-c", "commit.gpgsign=false", "commit", "-m", "release")
        shutil.copytree(HOME / "promises", self.root / "tools/releases/promises")
        for script in ("own-tests", "check"):
            shutil.copy(HOME / script, self.root / "tools/releases")
        self.pin(self.start(0, "git", "rev-parse", "HEAD").strip())

    def pin(self, commit):
        self.write("tools/releases/1.0.0/release.json", json.dumps({"commit": commit, "date": "1"}))

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)
        (self.root / path).chmod(0o755)

    def edit(self, before, after):
        for path in RELEASE:
            self.write(path, (self.root / path).read_text().replace(before, after))

    def start(self, code, *command):
        done = subprocess.run(command, cwd=self.root, stdout=subprocess.PIPE, text=True,
                              stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def ctest(self, code):
        self.start(0, "cmake", "-B", "build/release", "-G", "Ninja")
        self.start(0, "cmake", "--build", "build/release")
        self.start(0, "tools/releases/own-tests")
        return self.start(code, "ctest", "--test-dir", "build/release")

    def expect_failures(self, *names):
        failed = self.ctest(8).partition("The following tests FAILED:")[2]
        self.assertEqual([word for word in failed.split() if word.startswith("released.")],
                         [f"released.{name}" for name in names])
        self.assertEqual(failed.count("(Failed)"), len(names), "today's tests must pass")

    def test_a_pin_finds_options_that_only_the_long_help_has(self):
        self.write("old/wavetank", '#!/bin/sh\n[ "$2" != --help=all ] || echo " --request-id"\n')
        self.start(0, sys.executable, "-Bc", """if True:
            import pathlib, sys
            sys.path.append("tools/releases")
            from promises.build import Build
            old = Build(pathlib.Path("old"), pathlib.Path())
            assert old.has_option("client", "--request-id")
            assert not old.has_option("client", "--other")""")

    def test_a_pin_only_adds_to_the_interface_and_the_behaviour(self):
        def pin(code, name, facts, lines, version=""):
            self.write("build/release/wavetank", f"#!/bin/sh\necho {version} $(git rev-parse HEAD)")
            self.start(code, sys.executable, "-Bc", PIN % (facts, lines),
                       "HEAD", "--name", name, "--built", ".")
            self.assertEqual((self.root / "tools/releases" / name).exists(), code == 0)
            return [json.loads((self.root / f"tools/releases/{part}.json").read_text())
                    for part in ("interface", "behaviour")]

        shutil.copy(HOME / "pin", self.root / "tools/releases/pin.py")
        self.write("tools/releases/interface.json", '{"old": "flag"}')
        self.write("tools/releases/behaviour.json", '{"case": ["exit 0"]}')
        facts, lines = {"old": "flag", "new": "flag"}, ["exit 0", "has more"]
        for wrong in (({"new": "flag"}, lines), (facts, ["exit 1"]), (facts, lines, "unreleased")):
            self.assertEqual(pin(1, "2.0", *wrong), [{"old": "flag"}, {"case": ["exit 0"]}])
        self.assertEqual(pin(0, "2.0", facts, lines), [facts, {"case": lines}])

    def test_a_changed_kit_is_caught_unless_it_is_listed(self):
        self.assertNotIn("released.", self.ctest(0))
        self.edit("ORDER 1", "ORDER 2")
        self.edit("ORDER != 1", "ORDER != 2")
        self.expect_failures("kit")
        self.write("tools/releases/1.0.0/tests_that_may_fail.txt", "kit | other words | why\n")
        self.expect_failures("kit")
        self.write("tools/releases/1.0.0/tests_that_may_fail.txt", "kit | ^$ | why\n")
        self.assertIn("released.kit", self.ctest(0))
        self.edit("ORDER", "RENAMED")
        self.assertIn("released (Failed)", self.ctest(8))

    def test_a_library_runs_again_for_new_flags_but_not_for_a_new_test(self):
        self.edit("COMMAND kit)", "COMMAND kit)\nadd_test(NAME more COMMAND kit)")
        self.assertNotIn("released.", self.ctest(0))
        self.edit("add_executable", "add_compile_definitions(OTHER)\nadd_executable")
        self.assertIn("released.kit", self.ctest(0))

    def test_a_changed_verdict_and_a_changed_message_are_caught(self):
        self.edit("3 runs", "4 runs")
        self.edit("no leader", "nobody leads")
        self.expect_failures("words", "inline")
        self.assertIn("guide.md of 1.0.0", self.start(0, *CHECK_MANUAL))
        self.edit("PASS;", "FAIL;")
        self.edit("grep PASS", "grep FAIL")
        self.expect_failures("verdict", "words", "inline")
        self.assertIn("-PASS\n+FAIL", self.start(1, *CHECK_MANUAL))

    def test_a_clone_without_the_commit_says_so(self):
        self.pin("0" * 40)
        self.assertIn("released (Skipped)", self.ctest(0))
        self.assertIn("NOT RUN", self.start(0, *CHECK_MANUAL))


if __name__ == "__main__":
    unittest.main()

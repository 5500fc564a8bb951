"""tools/lint on small repositories with planted mistakes. Each class is a test of ctest."""

import hashlib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

HOME = pathlib.Path(__file__).resolve().parents[3]
LIST = "tools/lint_rules/exempt.txt"

BAD_SHELL = "#!/bin/sh\nrm $1\n"
GOOD_SHELL = '#!/bin/sh\nrm "$1"\n'


class Repository(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="lint_test_")
        self.addCleanup(folder.cleanup)
        self.root = pathlib.Path(folder.name).resolve()
        self.git("init")
        self.write({".gitignore": "/build/\n", LIST: ""})

    def git(self, *arguments):
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org",
                        "-c", "commit.gpgsign=false", *arguments],
                       cwd=self.root, check=True, capture_output=True)

    def write(self, files):
        for path, text in files.items():
            (self.root / path).parent.mkdir(parents=True, exist_ok=True)
            (self.root / path).write_text(text)

    def release(self, files):
        """Commits the files as exempt ones."""
        self.write({**files, LIST: "".join(f"{path}\n" for path in files)})
        self.git("add", "-A")
        self.git("commit", "-m", "release")

    def lint(self, code, *arguments, **environment):
        done = subprocess.run(
            [sys.executable, HOME / "tools/lint", "--root", self.root, "--jobs=1", *arguments],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            env={**os.environ, **environment})
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def expect(self, findings):
        """Exactly these new files have findings; each with the text that is given for it."""
        output = self.lint(1, "--new")
        for path, text in findings.items():
            self.assertRegex(output, rf"(?m)^{path}\b.*{text}")
        self.assertIn(f" {len(findings)} with findings", output)
        return output


class Choice(Repository):
    def test_new_files_count_whether_tracked_or_not(self):
        self.release({"old.sh": BAD_SHELL})
        self.write({"tracked.sh": BAD_SHELL, "test/script": BAD_SHELL, "good": GOOD_SHELL,
                    "build/ignored.sh": BAD_SHELL, "notes": "rm $1\n"})
        self.git("add", "tracked.sh")
        self.expect({"tracked.sh": "SC2086", "test/script": "SC2086"})

    def test_a_changed_old_file_is_exempt_only_with_new(self):
        self.release({"old.sh": GOOD_SHELL})
        self.write({"old.sh": BAD_SHELL, "new.sh": GOOD_SHELL})
        self.assertIn("1 files, 0 with findings", self.lint(0, "--new"))
        self.assertIn("old.sh:2", self.lint(1))

    def test_a_moved_file_stays_exempt_and_its_old_name_does_not(self):
        self.release({"a.sh": BAD_SHELL})
        self.git("mv", "a.sh", "b.sh")
        self.git("commit", "-m", "move")
        self.write({"b.sh": "#!/bin/bash\n" + "cat $2\n" * 20})
        self.git("commit", "-am", "rewrite")
        self.git("mv", "b.sh", "c.sh")
        self.assertIn("--record-moves", self.lint(2, "--new"))
        self.assertIn("a.sh: moved to c.sh", self.lint(0, "--record-moves"))
        self.lint(0, "--new")
        self.write({"a.sh": BAD_SHELL})
        self.expect({"a.sh": "SC2086"})

    def test_the_name_of_a_removed_file_is_not_exempt(self):
        self.release({"a.sh": BAD_SHELL})
        self.git("rm", "a.sh")
        self.assertIn("a.sh: removed", self.lint(0, "--record-moves"))
        self.write({"a.sh": BAD_SHELL})
        self.expect({"a.sh": "SC2086"})

    def test_an_exported_tree_gives_the_same_verdict(self):
        self.release({"old.sh": BAD_SHELL})
        self.write({"new.sh": BAD_SHELL, "build/ignored.sh": BAD_SHELL})
        shutil.rmtree(self.root / ".git")
        self.expect({"new.sh": "SC2086"})

    def test_stored_files_of_releases_are_data(self):
        self.write({f"tools/releases/{folder}/run.sh": BAD_SHELL
                    for folder in ("82b04be", "b4c874ca", "0.2.0", "test")})
        self.expect({"tools/releases/test/run.sh": "SC2086"})

    def test_changed_leaves_out_only_what_the_newest_release_has(self):
        self.release({"old.sh": BAD_SHELL})
        self.write({name: BAD_SHELL for name in ("same.sh", "edited.sh", "test/moved.sh")})
        self.git("add", "-A")
        self.git("commit", "-m", "newest")
        commit = subprocess.check_output(["git", "rev-parse", "HEAD"], cwd=self.root, text=True)
        pin = "tools/releases/0.9.0/release.json"
        self.write({pin: f'{{"commit": "{commit.strip()}", "date": "2"}}',
                    "tools/releases/0.8.0/release.json": '{"commit": "abc", "date": "1"}'})
        self.assertIn("0 files", self.lint(0, "--new", "--changed"))
        self.git("mv", "test/moved.sh", "test/here.sh")
        self.write({name: BAD_SHELL + "\n" for name in ("old.sh", "edited.sh", "untracked.sh")})
        output = self.lint(1, "--new", "--changed")
        self.assertEqual(set(re.findall(r"(?m)^(\S+\.sh):", output)),
                         {"edited.sh", "test/here.sh", "untracked.sh"})
        self.git("commit", "-am", "edits")
        self.assertIn("1 files, 1 with findings", self.lint(1, "--new", "--since", "HEAD"))
        self.write({pin: f'{{"commit": "{"0" * 40}", "date": "2"}}'})
        self.assertRegex(self.lint(1, "--new", "--changed"), "(?s)all files are checked.*same.sh")

    def test_each_pattern_must_match(self):
        self.assertIn("no source files", self.lint(2))
        self.write({"good.sh": GOOD_SHELL, "bad.sh": BAD_SHELL})
        self.lint(0, "^go+d")
        self.assertIn("'nowhere' matches no", self.lint(2, "good", "nowhere"))
        self.assertIn("no regular expression", self.lint(2, "("))

    def test_a_language_without_a_linter_is_a_finding(self):
        self.write({"a.pl": "", "script": "#!/usr/bin/env ruby\n"})
        self.expect({"a.pl": "not checked", "script": "not checked"})

    def test_a_missing_linter_is_an_error(self):
        self.write({"good.sh": GOOD_SHELL})
        (self.root / "build").mkdir()
        (self.root / "build/git").symlink_to(shutil.which("git"))
        self.assertIn("shellcheck is not installed", self.lint(2, PATH=str(self.root / "build")))

    def test_the_list_has_the_sources_of_the_release_and_no_others(self):
        paths = [line.split()[0] for line in (HOME / LIST).read_text().splitlines()]
        digest = hashlib.sha256("".join(f"{path}\n" for path in paths).encode()).hexdigest()
        self.assertEqual(digest, "80500240c00e4d0963212d958d7adae95613235ed7bc40846fb46d7513638a89",
                         f"the first column of {LIST} never changes")


class Cpp(Repository):
    @staticmethod
    def bad(name):
        return f"inline double {name}(int a) {{ return 1.0 * (a / 2); }}\n"

    def configure(self, sources):
        self.write({"CMakeLists.txt": f"""
            cmake_minimum_required(VERSION 4.4)
            project(planted C CXX)
            set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
            set(CMAKE_CXX_STANDARD 23)
            add_library(planted {sources})
            set_target_properties(planted PROPERTIES UNITY_BUILD ON)
            target_include_directories(planted PRIVATE .)
            target_compile_definitions(planted PRIVATE FROM_CMAKE=1)
            target_compile_options(planted PRIVATE -Werror --param=early-inlining-insns=20)
            """})
        subprocess.run(["cmake", "-G", "Ninja", "-B", "build/release"], cwd=self.root, check=True,
                       capture_output=True)

    def test_findings_in_a_unity_build(self):
        self.release({"a/old.h": self.bad("old_header"), "a/old.cc": self.bad("old")})
        self.write({
            "a/good.cc": '#include "a/old.h"\n#include "a/used.h"\nint good = FROM_CMAKE;\n',
            "a/bad.cc": self.bad("bad"), "a/plain.c": self.bad("plain"),
            "a/test/bad_test.cc": self.bad("test"), "a/fuzz/bad_fuzz.cc": self.bad("fuzz"),
            "a/used.h": self.bad("used"), "a/unused.h": self.bad("unused"),
            "a/good.h": "namespace a {}\nnamespace b = a;\nconst int kGood = FROM_CMAKE;\n"})
        self.configure("a/old.cc a/good.cc a/bad.cc a/plain.c a/test/bad_test.cc")
        output = self.expect(dict.fromkeys(
            ["a/bad.cc", "a/plain.c", "a/test/bad_test.cc", "a/fuzz/bad_fuzz.cc", "a/used.h",
             "a/unused.h"], "bugprone-integer-division"))
        self.assertNotIn("a/old", output)
        self.lint(0, "--new", "good")
        self.assertIn("a/old.cc:1", self.lint(1, "--build", self.root / "build/release", "old.cc"))

    def test_files_that_are_checked_together_keep_their_findings(self):
        self.release({"old.h": "#pragma once\nnamespace n { int f(); }\n"})
        include = '#include "old.h"\n'
        self.write({"a.cc": include, "b.cc": include, "c.cc": include})
        self.configure("a.cc b.cc c.cc")
        self.lint(0, "--new")
        self.write({"b.cc": include * 2})
        self.expect({"b.cc": "readability-duplicate-include"})
        self.write({"b.cc": include, "c.cc": include + "using n::f;\n"})
        self.expect({"c.cc": "misc-unused-using-decls"})

    def test_a_header_finds_the_published_ones_whichever_flags_it_borrows(self):
        self.write({"a.cc": "int a;\n", "kit.h": "#include <wavetank/published.h>\n",
                    "build/release/library/include/wavetank/published.h": ""})
        self.configure("a.cc")
        self.lint(0, "--new")

    def test_a_dropped_error_is_a_finding(self):
        header = "#pragma once\nnamespace wavetank { struct Error {}; }\n"
        self.release({"core/base/result.h": header})
        declared = "std::optional<wavetank::Error> f();\n"
        self.write({"dropped.cc": declared + "void g() { f(); }\n",
                    "meant.cc": declared + "void h() { (void)f(); }\n"})
        self.configure("dropped.cc meant.cc")
        self.expect({"dropped.cc": "unused-value"})

    def test_a_file_that_cannot_be_checked_is_a_finding(self):
        self.release({"old.h": "#error broken\n"})
        self.write({"broken.cc": '#include "old.h"\n', "forgotten.cc": "int a;\n"})
        self.assertIn("is not configured", self.lint(2, "--new"))
        self.configure("broken.cc")
        self.expect({"broken.cc": "does not compile", "forgotten.cc": "no compile command"})


class Python(Repository):
    def test_findings(self):
        untyped = "def f(a):\n    return a\n"
        self.release({"tools/old.py": f"import os\n{untyped}ONE = 1\n"})
        self.write({
            "tools/good": "#!/usr/bin/env python3\nimport old\n\nprint(old.ONE)  # " + "x" * 80
                          + "\n",
            "tools/untyped": f"#!/usr/bin/python3\n{untyped}",
            "tools/test/untyped.py": untyped, "tools/test/unused.py": "import os\n"})
        self.expect({"tools/untyped": "no-untyped-def", "tools/test/unused.py": "F401"})


class Go(Repository):
    def test_findings(self):
        def mistake(name):
            return f"package a\n\nfunc {name}(x int) int {{\n\tx = x\n\treturn x\n}}\n"

        self.release({"a/old.go": mistake("Old") + "\n\n"})
        self.write({"a/good.go": "package a\n"})
        self.lint(0, "--new")
        self.write({"a/bad.go": mistake("Bad"), "a/layout.go": "package  a\n",
                    "a/never.go": "//go:build never\n\npackage a\n",
                    "b/broken.go": "package b\n\nvar X int = Y\n"})
        self.expect({"a/bad.go": "self-assignment", "a/layout.go": "gofmt",
                     "a/never.go": "not checked", "b/broken.go": "not checked"})


class Rust(Repository):
    def test_findings(self):
        mistake = "pub fn f(a: &[u8]) -> bool {\n    a.len() == 0\n}\n"
        package = '[package]\nname = "a"\nversion = "0.1.0"\n[lib]\npath = "lib.rs"\n'
        self.release({"a/old.rs": mistake})
        self.write({"a/Cargo.toml": package, "a/lib.rs": "pub mod old;\n", "good.rs": ""})
        self.lint(0, "--new")
        self.assertFalse((self.root / "a/Cargo.lock").exists())
        self.write({"a/lib.rs": "pub mod bad;\n", "a/bad.rs": mistake, "a/unused.rs": "",
                    "b/Cargo.toml": package, "b/lib.rs": "pub const A: u8 = B;\n",
                    "alone.rs": mistake})
        self.expect({"a/bad.rs": "length comparison", "a/unused.rs": "not checked",
                     "b/lib.rs": "not checked", "alone.rs": "length comparison"})


class TypeScript(Repository):
    WRONG_TYPE = "export const a: number = 'one';\n"

    def test_types(self):
        self.release({"web/old.ts": self.WRONG_TYPE})
        self.write({
            "web/tsconfig.json": '{"compilerOptions": {"lib": ["es2025"]}, "include": ["*.ts"]}',
            "web/good.ts": "export { a } from './old';\n", "web/wrong.ts": self.WRONG_TYPE,
            "web/wrong.test.ts": self.WRONG_TYPE, "web/below/outside.ts": "export {};\n"})
        self.expect({"web/wrong.ts": "TS2322", "web/below/outside.ts": "not checked"})

    def test_eslint(self):
        self.write({"test/any.tsx": "export const a: any = <b />;\n",
                    "script": "#!/usr/bin/env node\nconsole.log(nowhere);\n"})
        output = self.expect({"test/any.tsx": "", "script": ""})
        self.assertIn("no-explicit-any", output)
        self.assertIn("'nowhere' is not defined", output)


if __name__ == "__main__":
    unittest.main()

"""The scripts of CI fail when a check fails or cannot run. Each class is a test of ctest."""

import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

HOME = pathlib.Path(__file__).resolve().parents[2]
SUMMARY = "100% tests passed out of 2\n\nTotal Test time (real) = 1 sec\n"


class InFolder(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="checks_test_")
        self.addCleanup(folder.cleanup)
        self.root = pathlib.Path(folder.name)
        (self.root / "bin").mkdir()

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)
        (self.root / path).chmod(0o755)

    def start(self, code, *command, **environment):
        done = subprocess.run(command, cwd=self.root, stdout=subprocess.PIPE, text=True,
                              stderr=subprocess.STDOUT, env={**os.environ, **environment})
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout


class WithFakeTools(InFolder):
    """The real .ci/ with tools that only write down how they were called."""

    def setUp(self):
        super().setUp()
        shutil.copytree(HOME / ".ci", self.root / ".ci")
        self.write(".gitignore", "calls\n")
        self.write("tools/lib.sh", """
            say() { echo "$*"; }
            jobs_number() { echo 1; }
            install_packages() { :; }
            install_packages_of() { :; }
            need_toolchain() { :; }
            build() { :; }
            """)
        for name in ("dependencies/need lint test budget mutants readme page fuzz determinism "
                     "toolchain real-runs ../bench/real-bugs ../bench/upstream/hunt "
                     "../scenarios/systems/executables/gate "
                     "../build/clang-asan/wavetank ../build/actionlint/bin/actionlint "
                     "tuned cmake/test/bare_debian slurm/long_hunt ../bin/diff "
                     "../build/release/wavetank ../build/tuned/wavetank "
                     "cmake/tests_not_run releases/rolling-upgrade "
                     "../bin/cmake ../bin/ctest").split():
            self.write(f"tools/{name}", '#!/bin/sh\necho "${0##*/} $*" >>calls\n'
                       'echo "$0" >>out/tools\n'
                       '[ "$WAVETANK_WERROR" = 1 ] && [ "${0##*/}" != "$FAILING" ] || exit 1\n'
                       f'[ "$*" != release ] || printf %s "{SUMMARY}NOT RUN  a: why\nnext\n"\n')

    def ci(self, code, *command, failing="", seed="7"):
        self.write("calls", "")
        self.write("out/tools", "")
        self.output = self.start(code, *command, FAILING=failing, WAVETANK_WERROR="",
                                 WAVETANK_CI_SEED=seed,
                                 PATH=f"{self.root}/bin:{os.environ['PATH']}")
        return (self.root / "calls").read_text().splitlines()


class FailedSteps(WithFakeTools):
    def test_each_tool_that_fails_ends_the_run(self):
        for tool in {call.split()[0] for call in self.ci(0, ".ci/full", "--long")}:
            calls = self.ci(1, ".ci/full", "--long", failing=tool)
            self.assertEqual([call for call in calls if call.split()[0] == tool], calls[-1:])
        self.ci(1, ".ci/full", "package", failing="bare_debian")
        self.ci(1, ".ci/full", "go", failing="toolchain")
        self.ci(1, ".ci/run", failing="lint")
        self.assertIn("step lint-patch FAILED", self.output)

    def test_a_failed_step_ends_with_the_words_of_its_failed_tests(self):
        failed = "1/2 Test #7: a ...***Failed 1 sec\nits reason\n"
        self.write("tools/test", f"#!/bin/sh\necho '{failed}2/2 Test #8: b ... Passed'; exit 8")
        self.ci(1, ".ci/full", "release")
        self.assertIn(f"Passed\n{failed}[", self.output)


class Steps(WithFakeTools):
    def test_run_lints_and_tests_and_ends_with_the_summary(self):
        calls = self.ci(0, ".ci/run")
        self.assertIn("lint --new --changed --jobs 1", calls)
        self.assertEqual(calls[calls.index("test release") + 1], "test --only-long release")
        self.assertEqual(calls[-2:], ["budget ", "readme "])
        self.assertTrue(self.output.endswith("NOT RUN  a: why\n" + SUMMARY), self.output)

    def test_a_branch_lints_only_its_own_commits(self):
        git = "git -c user.name=a -c user.email=a@example.org"
        base = self.start(0, "sh", "-ec", f"""git init -q; {git} commit -q --allow-empty -m base
            git update-ref refs/remotes/origin/main HEAD; git rev-parse HEAD""").split()[-1]
        self.assertIn("lint --new --changed --jobs 1", self.ci(0, ".ci/full", "lint-patch"))
        self.start(0, "sh", "-ec", f"{git} commit -q --allow-empty -m patch")
        self.assertIn(f"lint --new --since {base} --jobs 1", self.ci(0, ".ci/full", "lint-patch"))

    def test_full_does_all_that_run_does_and_more(self):
        run, full = self.ci(0, ".ci/run"), self.ci(0, ".ci/full")
        self.assertEqual(full[:len(run)], run)
        for more in ("test tsan core_tcp_test", "-L slow", "toolchain go", "rolling-upgrade",
                     "real-runs library", "bare_debian build/release", "determinism --quick",
                     "test clang-asan ", "page ", "lint --new --changed", "actionlint .github",
                     "mutants --quick",
                     "libhabits.so --out out/ci/habits --swarm --seeds 7..5006"):
            self.assertIn(more, "\n".join(full[len(run):]))
        self.assertNotRegex("\n".join(full), "toolchain (newest|compile-all|go=)|tuned")

    def test_full_does_not_repeat_a_green_run(self):
        whole = self.ci(0, ".ci/full")
        self.start(0, "git", "init", "-q")
        run = self.ci(0, ".ci/run")
        rest = [call for call in self.ci(0, ".ci/full") if not call.startswith("need ")]
        self.assertEqual(run + rest, whole)

    def test_searches_have_a_budget_and_tell_their_new_seeds(self):
        seeds = set()
        for _ in range(2):
            calls = self.ci(0, ".ci/full", "torture", "fuzz", "hunt", seed="")
            seed = int(re.findall(r"WAVETANK_CI_SEED=(\d+) .ci/full hunt", self.output)[-1])
            self.assertEqual(calls, [
                f"real-runs torture 10 {seed}", f"fuzz 1 {seed}",
                f"long_hunt build/release/wavetank out/ci/hunt {seed} {seed + 49999}"])
            seeds.add(seed)
        self.assertEqual(len(seeds), 2)

    def test_the_long_forms_are_remembered_apart(self):
        self.start(0, "git", "init", "-q")
        self.ci(0, ".ci/full")
        self.ci(1, ".ci/full", "--long", "--table")
        calls = self.ci(0, ".ci/full", "--long")
        for call in ("real-runs torture", "rolling-upgrade ", "test --all asan-ubsan",
                     "test --all clang", "toolchain newest", "toolchain compile-all",
                     "toolchain go=1.22", "bare_debian build/tuned", "real-bugs ",
                     "mutants ", "fuzz 10 7", "determinism ", "lint --new --jobs 1",
                     "long_hunt build/release/wavetank out/ci/long/hunt 1 1000000"):
            self.assertIn(call, calls)
        self.ci(0, ".ci/full", "--table", "--long")

    def test_a_pass_counts_only_for_the_same_sources_and_until_a_failure(self):
        self.start(0, "git", "init", "-q")
        self.write("tools/fuzz", "#!/bin/sh\nmkdir -p core; touch core/new.cc\n")
        self.ci(1, ".ci/full")
        self.assertRegex(self.output, r"(?s)changed meanwhile.*\nfuzz +not passed")
        self.ci(0, ".ci/full")
        self.ci(1, ".ci/run", failing="budget")
        (self.root / "tools/page").chmod(0o700)
        self.ci(1, ".ci/full", "--table")
        self.assertRegex(self.output, r"budget +not passed *\nreadme +outdated")

    def test_no_build_outlives_a_failed_run(self):
        with (self.root / "tools/lib.sh").open("a") as lib:
            lib.write('build() { flock lock sh -c "echo >builder; sleep 200"; }\n')
        self.write("tools/test", "#!/bin/sh\nuntil [ -s builder ]; do sleep 0.01; done; exit 1\n")
        self.ci(1, ".ci/full")
        self.start(0, "flock", "--timeout", "60", "lock", "true")

    def test_full_goes_on_where_it_has_stopped(self):
        self.start(0, "git", "init", "-q")
        self.ci(1, ".ci/full", failing="fuzz")
        self.ci(1, ".ci/full", "--table")
        self.assertRegex(self.output, r"upstream +passed .*\nfuzz +not passed")
        rest = [call for call in self.ci(0, ".ci/full") if not call.startswith("need ")]
        self.assertEqual(rest, self.ci(0, ".ci/full", "fuzz", "determinism", "package", "hunt"))
        self.ci(0, ".ci/full", "--table")
        self.write("core/new.cc", "new")
        self.assertIn("fuzz 1 7", self.ci(0, ".ci/full"))
        self.ci(1, ".ci/full", "fuzz", failing="fuzz")
        self.ci(1, ".ci/full", "--table")

    def test_full_takes_names_of_steps(self):
        self.assertIn("--test-dir build/clang-asan", self.ci(0, ".ci/full", "asan-ubsan")[0])
        self.assertEqual(self.ci(0, ".ci/full", "fuzz", "newest"), ["fuzz 1 7", "toolchain newest"])
        self.assertEqual(self.ci(64, ".ci/full", "fuzz", "fuzzz"), [])


class Inputs(WithFakeTools):
    """The table in inputs.sh."""

    def states(self, state):
        table = subprocess.run([".ci/full", "--table"], cwd=self.root, capture_output=True,
                               text=True)
        return set(re.findall(rf"(?m)^(\S+) +{state}", table.stdout))

    def commit(self):
        self.start(0, "git", "add", "-A")
        self.start(0, "git", "-c", "user.name=test", "-c", "user.email=test@example.org",
                   "-c", "commit.gpgsign=false", "commit", "-m", "commit")
        return self.start(0, "git", "rev-parse", "HEAD").strip()

    def test_an_edit_voids_the_steps_that_depend_on_it_and_no_others(self):
        self.start(0, "git", "init", "-q")
        self.ci(0, ".ci/full")
        every = self.states("passed")
        manual = {"packages", "release", "long-tests", "readme", "package"}
        code = manual | {"lint", "lint-patch"}
        for path, steps in {
                "core/README.md": manual, "docs/scenarios.md": manual | {"slow"},
                "bench/figures": code, "sim/check/a.cc": every - {"workflows", "tsan"},
                "core/tcp/test/a.cc": code | {"slow", "sanitizers", "tsan", "fuzz"},
                "scenarios/systems/etcd/a.go": code | {"slow", "go", "upstream"},
                "scenarios/bugs/A.patch": code | {"slow", "mutants", "mutants-quick"},
                "bench/CMakeLists.txt": every, "new/a.cc": code}.items():
            self.write(path, "new")
            self.assertEqual(self.states("outdated"), steps, path)
            (self.root / path).unlink()

    def test_a_step_is_due_after_a_change_since_the_release_or_a_failure(self):
        module = "tools/releases/promises/build.py"
        self.write(module, (HOME / module).read_text())
        self.write("core/raft/a.cc", "old")
        self.start(0, "git", "init", "-q")
        pin, spared = '{"commit": "%s", "date": "1"}', {"real", "torture", "tsan", "fuzz"}
        self.write("tools/releases/1/release.json", pin % self.commit())
        self.assertNotRegex("\n".join(self.ci(0, ".ci/full")), "real-runs|tsan|fuzz")
        self.assertRegex(self.output, "torture +not due +no change in core")
        self.assertIn("fuzz 10 7", self.ci(0, ".ci/full", "--long"))
        for path, due in (("core/README.md", set()), ("sim/check/a.cc", set()),
                          ("sim/histories/a.cc", {"fuzz"}), ("core/wire/a.cc", spared)):
            self.write(path, "new")
            self.assertEqual(self.states("not due"), spared - due, path)
            (self.root / path).unlink()
        (self.root / "core/raft/a.cc").rename(self.root / "tools/a.cc")
        self.commit()
        self.assertEqual(self.states("not due"), {"fuzz"})
        self.ci(1, ".ci/full", "fuzz", failing="fuzz")
        self.assertEqual(self.states("not due"), set())
        shutil.rmtree(self.root / "out")
        self.write("tools/releases/1/release.json", pin % ("0" * 40))
        self.assertEqual(self.states("not due"), set())

    def test_a_step_has_the_scripts_that_it_calls_and_all_that_its_files_include(self):
        def ask(command):
            return subprocess.check_output(["bash", "-ec", f"source .ci/inputs.sh; {command}"],
                                           cwd=HOME, text=True)

        if not (HOME / ".git").exists():
            self.skipTest("needs a git repository")
        everything = set(ask("files_of release").split("\0"))
        needs = {path: needs_of(path) & everything for path in everything
                 if (HOME / path).is_file()}
        for step in ask('echo "${!inputs[@]}"').split():
            self.ci(0, ".ci/full", step)
            files = set(ask(f"files_of {step}").split("\0"))
            needed = set((self.root / "out/tools").read_text().split()) & everything
            needed.update(*(needs.get(path, ()) for path in files))
            with self.subTest(step):
                self.assertEqual(needed - files, set())
        parsers = ask(r"git ls-files -z | among parsers | tr '\0' '\n' | grep -v /fuzz/")
        for folder in {path.partition("/fuzz/")[0] for path in everything if "/fuzz/" in path}:
            self.assertTrue(re.search(f"(?m)^{folder}/", parsers), f"`parsers` lacks {folder}")


def needs_of(path):
    """Where the files may be that this one includes, imports or sources."""
    text = (HOME / path).read_text(errors="replace")
    if path.endswith((".cc", ".h")):
        return set(re.findall(r'(?m)^#include "(.*)"', text))
    names = [name.replace(".", "/") + ".py" for name in re.findall(r"(?m)^from (\S+) import", text)]
    names += re.findall(r'(?m)^ *source (?:.*[./)]/|"\$\w+/)?([\w./-]+)"?$', text)
    return {os.path.normpath(f"{top}/{name}") for name in names
            for top in (os.path.dirname(path), ".", "tools/releases")}


class NothingIsSilent(InFolder):
    def test_a_run_without_a_digest_is_neither_the_same_nor_different(self):
        self.write("tools/determinism", (HOME / "tools/determinism").read_text())
        self.write("tools/lib.sh", 'say() { echo "$*"; }\ndie() { echo "$*"; exit 1; }\n'
                   "install_packages() { :; }\nbuild() { :; }\n")

        def compare(code, reference, other):
            for preset, digest in (("release", reference), ("clang-asan", other)):
                self.write(f"build/{preset}/wavetank",
                           f'#!/bin/sh\necho "slow 1 {digest * 16}" >"$6"\necho {{}} >"$8"\n')
            return self.start(code, "tools/determinism", "--quick")

        self.assertIn("the same in all", compare(0, "a", "a"))
        for reference in "0a":
            output = compare(2, reference, "0")
            self.assertIn("scenario slow seed 1 has no digest", output)
            self.assertNotIn("DIFFERENT", output)

    def test_tidy_fails_without_its_tools(self):
        for tool in ("git", "bash"):
            (self.root / "bin" / tool).symlink_to(shutil.which(tool))
        tidy = (sys.executable, HOME / "tools/tidy", "--root", ".")
        path = str(self.root / "bin")
        self.assertIn("clang-format 14 is not installed", self.start(2, *tidy, PATH=path))

    def test_need_installs_only_what_does_not_work(self):
        self.write("tools/dependencies/need", (HOME / "tools/dependencies/need").read_text())
        self.write("tools/lib.sh", 'die() { echo "$*"; exit 1; }\n'
                   'install_packages_of() { xargs echo installs <"$1"; }\n')
        self.assertEqual(self.start(0, "tools/dependencies/need", "git", "git"), "")
        self.assertRegex(self.start(1, "tools/dependencies/need", "bin/absent", "package"),
                         "(?s)installs package\n.*bin/absent is needed")

    def test_the_page_test_fails_if_the_browser_ends(self):
        self.write("bin/browser", "#!/bin/sh\necho no display >&2\n")
        output = self.start(1, "node", HOME / "reports/page/web/test.mjs", "bin/browser", "a.html")
        self.assertIn("no display", output)

    def test_tests_that_did_not_run_are_listed_with_reasons(self):
        self.write("CTestTestfile.cmake", r"""
            add_test(etcd_passes sh -c true)
            add_test(script sh -c "echo skipped: needs root; exit 77")
            set_tests_properties(script PROPERTIES SKIP_RETURN_CODE 77)
            add_test(gtest printf "a.cc:3: Skipped\\nno histories\\n[  SKIPPED ] A.B")
            set_tests_properties(gtest PROPERTIES SKIP_REGULAR_EXPRESSION SKIPPED)
            """)
        self.start(0, "ctest", "--output-junit", "results.xml")
        output = self.start(0, HOME / "tools/cmake/tests_not_run", "--optional", "results.xml")
        for line in ("script: needs root", "gtest: no histories", "maelstrom_ruby: needs ruby"):
            self.assertIn(f"NOT RUN  {line}\n", output)
        self.assertNotIn("etcd_", output)


class Manual(InFolder):
    def page(self, code, block, *options):
        self.write("README.md", f"```console\n$ {block}\n```\n")
        return self.start(code, "tools/readme", "--file", "README.md", "--program", "/bin/sh",
                          *options, PYTHONPATH=f"{HOME}/tools")

    def test_exit_codes_are_compared(self):
        self.write("tools/readme", (HOME / "tools/readme").read_text())
        for right in ("true", "false  # exit code 1", "false || true", "seq 999999 | head -1\n1",
                      "(exit 2); echo $?  # exit code 2\n2"):
            self.page(0, right)
        for wrong in ("false | cat", "false; true", "false && true", "true  # exit code 1",
                      "(exit 2)  # exit code 1", "echo a\nb"):
            self.page(1, wrong)
        self.assertIn("not found", self.page(1, "no_such_program\nkept", "--rewrite"))
        self.assertIn("kept", (self.root / "README.md").read_text())

    def test_counts_of_scenarios_and_probes_are_not_compared(self):
        self.write("tools/readme", (HOME / "tools/readme").read_text())
        now = "PASS 19 scenarios, 2 seeds, 38 runs; 12 of 96 rare code paths"
        said = "PASS 18 scenarios, 2 seeds, 36 runs; 11 of 95 rare code paths"
        self.page(0, f"echo '{now}'\n{said}")
        for old, new in (("PASS", "FAIL"), ("2 seeds", "3 seeds")):
            self.page(1, f"echo '{now}'\n{said.replace(old, new)}")


class Fuzzers(InFolder):
    def test_a_pass_needs_new_inputs_and_no_finding(self):
        self.write("corpus/slow", "this input takes longer than the whole search")
        self.write("fuzzer.c", """
            #include <stdlib.h>
            #include <unistd.h>
            int LLVMFuzzerTestOneInput(const char* data, size_t size) {
                static int calls;
                if (++calls == 2 && getenv("SLOW_CORPUS")) sleep(4);
                if (calls == 500 && getenv("FINDING")) abort();
                return 0;
            }""")
        self.start(0, "clang-22", "-fsanitize=fuzzer", "fuzzer.c", "-o", "fuzzer")
        run, fuzzer = HOME / "tools/cmake/run_fuzzer", ("./fuzzer", "corpus")
        self.start(0, run, "3", *fuzzer, SLOW_CORPUS="1")
        self.assertIn("tried 0 new inputs", self.start(1, run, "200", *fuzzer, "-runs=0"))
        self.start(1, run, "200", *fuzzer, "-runs=50")
        self.assertIn("deadly signal", self.start(1, run, "200", *fuzzer, FINDING="1"))


class ChoiceOfTests(InFolder):
    """The real tools/test and ctest, with a build and an installation that only print."""

    def setUp(self):
        super().setUp()
        for name in ("test", "cmake/tests_not_run", "packages", "packages_for_tests"):
            self.write(f"tools/{name}", (HOME / "tools" / name).read_text())
        self.write("tools/dependencies/npm_install", "#!/bin/sh\necho npm\n")
        self.write("tools/lib.sh", (HOME / "tools/lib.sh").read_text()
                   + 'install_packages_of() { cat "$@"; }\nbuild() { echo "build $*"; }\n')
        self.write("build/release/CTestTestfile.cmake", """
            foreach(name quick etcd_passes hours days)
                add_test(${name} sh -c "test ${name} != \\"$FAILING\\"")
            endforeach()
            set_tests_properties(etcd_passes PROPERTIES LABELS long)
            set_tests_properties(hours PROPERTIES LABELS slow)
            set_tests_properties(days PROPERTIES LABELS "long;slow")
            """)

    def test_short_and_long_tests_together_are_all(self):
        for options, names in (([], {"quick"}), (["--only-long"], {"etcd_passes"}),
                               (["release", "--all"], {"quick", "etcd_passes"})):
            output = self.start(0, "tools/test", *options)
            self.assertEqual(set(re.findall(r"Start \d+: (.*)", output)), names)
            self.assertNotIn("NOT RUN  etcd", output)
            for needed_by_long_tests in ("npm\n", "clang-tidy-22\n", "build release\n"):
                self.assertEqual(needed_by_long_tests in output, bool(options))
            self.assertEqual("1 long tests; to add them: tools/test --all" in output, not options)
            self.start(8, "tools/test", *options, FAILING=min(names))

    def test_wrong_options_are_refused(self):
        for options in (["--al"], ["--all", "--only-long"], ["--only-long", "release", "a_test"]):
            self.start(64, "tools/test", *options)

    def test_each_named_program_runs_and_any_failure_counts(self):
        for name, end in (("good", "exit 0"), ("bad", "exit 1"), ("killed", "kill -9 $$")):
            self.write(f"build/some/{name}", f"#!/bin/sh\necho ran\n{end}\n")
        self.assertEqual(self.start(0, "tools/test", "some", *["good"] * 3).count("ran\n"), 3)
        for name in ("bad", "killed", "missing"):
            self.start(1, "tools/test", "some", "good", name, "good")


if __name__ == "__main__":
    unittest.main()

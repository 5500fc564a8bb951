"""Users copy parts of the messages of findings into `known_failure`, which must keep matching.

A release pins messages that really occurred, by source and case. A source is a test program of the
oracles, whose cases are its tests, or a command with a planted bug, whose cases are seeds.
The check repeats these cases. As a known failure, each message must cover one of today's findings.
"""

import itertools
import json
import re
import tempfile
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from pathlib import Path

from promises.build import Build, Release, attempt, need, run
from promises.open_data import Check

# messages/CMakeLists.txt lets these write their findings to a file.
TEST_PROGRAMS = ("sim/check/sim_check_test", "sim/run/sim_run_test",
                 "scenarios/language/scenarios_language_test")
# Example Rafts with a planted bug, and their scenarios.
STUDENT = "{source}/scenarios/systems/student/"
WRONG_SYSTEMS = {
    "student_with_bug": "--swarm", "student_that_ignores_disk_errors": "--swarm",
    "student_that_refuses_too_late": "--swarm",
    "student_that_crashes": STUDENT + "random_transfers.textproto",
    "student_that_storms": STUDENT + "second_leads.textproto",
    "student_that_spins": STUDENT + "second_leads.textproto",
    "student_with_size_limit": STUDENT + "second_leads.textproto --set clients.value_bytes=500"}
MUTANT = "mutants/wavetank_"
COVERS = "tools/releases/messages/known_failure_covers"
GONE = "messages_that_are_gone.txt"
# With any known failure, a run goes on after a first wrong step, as the user's run would.
GOES_ON_TO_THE_HARM = ("--known-failure", "crash: words that no finding has")
LAST_SEED = 5000
FAILING_SEEDS_MAX = 100
NUMBER = re.compile(r"0x[0-9a-f]+|\b[0-9a-f]{16}\b|\d+(?:\.\d+)?(?: ?[num]?s\b)?")
# The ends of messages that depend on the compiler, or on the version of SQLite.
NOT_PORTABLE = re.compile(r" in \S+ \(offset .*|(?<=no fault has damaged): .*")

Cases = dict[str, list[str]]  # the messages of each case, as "RULE: MESSAGE"


def pinned_messages(release: Release) -> dict[str, Cases]:
    """Releases before 0.4.0 have none. Their words are those of 0.4.0, or rows of kRewordings."""
    pins = release.pins().get("messages")
    return pins if isinstance(pins, dict) else {}


def form_of(message: str) -> str:
    """Numbers and times depend on the run, which a release may change."""
    return NUMBER.sub("1", message)


def matched_part(rule: str, message: str) -> str:
    lines = message.split("\n")[:2 if rule == "crash" else 1]
    return f"{rule}: " + NOT_PORTABLE.sub("", "\n".join(lines))


def messages_of_tests(program: Path, tests: Iterable[str], *limit: str) -> list[str] | None:
    """None if a signal has ended the program. Whether the tests pass is their own matter."""
    with tempfile.NamedTemporaryFile("r", errors="replace") as log:
        done = attempt(*limit, "env", f"WAVETANK_FINDINGS={log.name}", program,
                       "--gtest_filter=" + ":".join(tests), cwd=program.parent)
        cells = log.read().split("\0")
    found = [matched_part(rule, text) for rule, text in zip(cells[::2], cells[1::2]) if text]
    return found if done.returncode >= 0 else None


def short_tests(program: Path) -> Iterator[tuple[str, list[str]]]:
    listing = run(program, "--gtest_list_tests")
    for suite, tests in re.findall(r"^(\S+\.)(?: .*)?\n((?:  .*\n)+)", listing, re.M):
        for test in (suite + line.split()[0] for line in tests.splitlines()):
            yield test, messages_of_tests(program, [test], "prlimit", "--cpu=1") or []


def failing_seeds(build: Build, source: str, first: int,
                  last: int) -> Iterator[tuple[str, list[str]]]:
    program, *words = [word.format(build=build.folder, source=build.source)
                       for word in source.split()]
    while first <= last:
        with tempfile.TemporaryDirectory() as work:
            done = attempt(build.folder / program, *words, "--seeds", f"{first}..{last}",
                           "--jobs", 1, "--stop-on-failure", "--quiet", "--json", "runs.json",
                           *GOES_ON_TO_THE_HARM, cwd=Path(work))
            need(done.returncode in (0, 1, 2), f"`{source}` does not run:\n{done.stderr}")
            if done.returncode != 1:
                return
            runs = json.loads(Path(work, "runs.json").read_text())["runs"]
        failed = min((each["record"] for each in runs if each["record"]["verdict"] == "fail"),
                     key=lambda each: int(each["seed"]))
        yield str(failed["seed"]), [matched_part(each["oracle"], each["message"])
                                    for each in failed["findings"] if each["verdict"] == "fail"]
        first = int(failed["seed"]) + 1


def messages_of_today(build: Build, source: str, cases: Cases) -> Iterator[list[str]]:
    """The pinned cases come first. The others help if a test is renamed, or seeds change."""
    if " " in source:
        for seed in map(int, cases):
            yield from (found for _, found in failing_seeds(build, source, seed, seed))
        others = itertools.islice(failing_seeds(build, source, 1, LAST_SEED), FAILING_SEEDS_MAX)
        yield from (found for _, found in others)
    else:
        yield messages_of_tests(build.folder / source, cases) or []
        yield from (found for _, found in short_tests(build.folder / source))


def uncovered(build: Build, pinned: list[str], found: list[str]) -> list[str]:
    """Asks the program's own KnownFailure::covers: without the numbers, and then with them."""
    spellings: list[Callable[[str], str]] = [form_of, str]
    for spelling in spellings:
        with tempfile.TemporaryDirectory() as work:
            for name, messages in (("known", pinned), ("found", sorted(set(found)))):
                Path(work, name).write_text("".join(spelling(each) + "\0" for each in messages))
            places = run(build.folder / COVERS, "known", "found", cwd=Path(work))
        pinned = [pinned[int(place)] for place in places.split()]
    return pinned


def compare_messages(build: Build, release: Release, source: str) -> None:
    cases = pinned_messages(release)[source]
    gone = release.exceptions(GONE)
    left = [message for messages in cases.values() for message in messages
            if message.split("\n")[0].strip() not in gone]
    for found in filter(None, messages_of_today(build, source, cases)):
        left = uncovered(build, left, found)
        if not left:
            break
    need(not left, "".join(f"no longer matches: {message}\n" for message in left) +
         "If it is reworded, add a row to kRewordings in sim/record/known_failure.cc. "
         "If this source no longer has the finding, list it in "
         f"tools/releases/{release.name}/{GONE} as MESSAGE | why.")


def text_checks(build: Build, release: Release, _: Path) -> Iterator[Check]:
    """tools/mutants checks the mutants, because it builds them."""
    for source, cases in pinned_messages(release).items():
        if not source.startswith(MUTANT):
            yield (f"{sum(map(len, cases.values()))} of {source}",
                   partial(compare_messages, build, release, source))


def source_of_mutant(name: str) -> str:
    return f"{MUTANT}{name} run --swarm"


def record_tests(program: Path) -> Cases:
    """Leaves out the messages in which no word has new neighbours."""
    cases: Cases = {}
    seen: set[tuple[str, ...]] = set()
    for test, messages in short_tests(program):
        for message in messages:
            words = form_of(message).split()
            triples = set(zip(words, words[1:], words[2:]))
            if not triples <= seen:
                seen.update(triples)
                cases.setdefault(test, []).append(message)
    return cases


def record_bug(build: Build, source: str) -> Cases:
    """The first message that two seeds have. A rare one would be lost when seeds change."""
    seen = set()
    failures = failing_seeds(build, source, 1, LAST_SEED // 5)
    for seed, (message, *_) in itertools.islice(failures, 10):
        if form_of(message) in seen:
            return {seed: [message]}
        seen.add(form_of(message))
    return {}


def record_built(build: Build, mutants: list[str]) -> dict[str, Cases]:
    bugs = [f"wavetank run {scenario} --system {{build}}/systems/lib{name}.so"
            for name, scenario in WRONG_SYSTEMS.items()]
    bugs += [source_of_mutant(each) for each in mutants]
    pins = {program: record_tests(build.folder / program) for program in TEST_PROGRAMS}
    need(all(pins.values()), "a test program of the oracles has written no finding")
    return pins | {source: cases for source in bugs if (cases := record_bug(build, source))}


def record_texts(build: Build, _: Path) -> dict[str, Cases]:
    mutants = run(build.source / "tools/mutants", "--quick", "--list").split()
    run("cmake", "--build", build.folder, "--target", *(Path(each).name for each in TEST_PROGRAMS),
        *WRONG_SYSTEMS, *(f"wavetank_{each}" for each in mutants), patience=None)
    return record_built(build, mutants)

"""Rules about one file at a time: sizes, openings, and names that have no place here."""

import collections
import re

from . import functions

FUNCTION_LINES_MAX = 70
FOLDER_FILES_MAX = 36
# It has a file for each chapter of the protocol, and the patches of known bugs name these files.
PROTOCOL = "core/raft"

ONE_WAY = [(re.compile(pattern), instead) for pattern, instead in [
    (r"\b(popen|std::system|posix_spawnp?|exec[lv]p)\(", "core/process/subprocess.h"),
    (r"\b(mkdtemp)\(", "core/process/temporary_folder.h"),
    (r"\b(sqlite3_open(?:_v2)?)\(", "core/storage/sqlite/sqlite.h"),
]]
# Libraries under test can include nothing of ours.
OWN_SYSTEM_CALLS = ("core/process/", "core/storage/sqlite/", "scenarios/systems/")


# A verdict that is not compared, and is no member's default other than PASS.
MADE_VERDICT = re.compile(r"([=!]= |case |^ *Verdict \w+ = (?!Verdict::Pass))?"
                          r"(?:wavetank::)?Verdict::(Pass|Fail|Unknown)")
TALLY = ("reports/tally.cc", "sim/record/verdict.cc")
# These judge no scenario: histories, benchmarks and torture, or they read another program's verdict.
OTHER_JUDGES = ("reports/export/judged_histories.cc", "tools/real/torture/", "tools/wavetank/load/",
                "tools/wavetank/simulate/check_history_command.cc",
                "tools/wavetank/simulate/bisect_command.cc",
                "tools/wavetank/simulate/diff_command.cc")

DETERMINISTIC = ("core/", "sim/")
# These use the real network and the real clock.
EXEMPT = ("core/tcp/", "core/http/", "core/discovery/", "core/applications/election/",
          "core/process/", "core/service/")

# Qualified or unambiguous names: forbidden everywhere.
BANNED = [(re.compile(pattern), why) for pattern, why in [
    (r"\bstd::unordered_\w+", "the order of an unordered container differs between libraries"),
    (r"\bstd::hash\b", "std::hash differs between libraries; use core/base/hash.h"),
    (r"\brandom_device\b", "all chance is keyed: use a hash of the seed and the decision"),
    (r"\b(?:mt19937\w*|minstd_rand0?|default_random_engine)\b",
     "all chance is keyed: use a hash of the seed and the decision"),
    (r"\bstd::(?:shuffle|sample|\w+_distribution)\b",
     "differs between libraries; draw with `below`"),
    (r"\b(?:system|steady|high_resolution|utc|tai|gps|file)_clock\b",
     "only the layers of real servers may read the system's clock"),
    (r"\bthis_thread\b", "only the layers of real servers may sleep"),
    (r"\bstd::(?:thread|jthread|async)\b|\bpthread_create\b",
     "only the layers of real servers may have threads"),
]]

# Common words, which may also be names of our own functions: forbidden only as calls.
LIBC_CALL = re.compile(r"\b(s?rand|random|drand48|getenv|secure_getenv|time|clock|clock_gettime|"
                       r"gettimeofday|sleep|usleep|nanosleep)\s*\(")

FLOAT = re.compile(r"\b(?:long\s+double|double|float)\b|(?<![\w.])\d[\d']*\.\d")
FLOAT_ALLOWED = re.compile(r"//.*\btidy: allow-float \S")

UNFINISHED = re.compile(r"\b(TOD[O]|FIXM[E]|XX[X])\b")
ABSOLUTE_PATH = re.compile(r"(?<![\w.~$}/-])/(?:work|home|root)/")


def function_size(repository):
    """Functions have at most 70 lines."""
    for file in repository.cpp:
        for function in functions.find(file):
            if function.lines > FUNCTION_LINES_MAX:
                yield file.finding(function.first_line, "function_size",
                                   f"{function.name}: {function.lines} lines, "
                                   f"over {FUNCTION_LINES_MAX}")


def one_judge(repository):
    """Only the tally makes a verdict."""
    for file in repository.cpp:
        if file.in_test or file.path.startswith(TALLY + OTHER_JUDGES):
            continue
        code = re.sub(r"([=!]=)\s+(?=Verdict)", lambda m: m[0][2:] + m[1] + " ", file.code)
        for number, line in enumerate(code.splitlines(), 1):
            if any(not match[1] for match in MADE_VERDICT.finditer(line)):
                yield file.finding(number, "one_judge",
                                   "report a finding or a requirement; reports/tally.h judges them")


def is_libc_call(line, match):
    """False if the name is a member (a.time(), a->time()), of another scope or being declared."""
    before = line[:match.start()].rstrip()
    if before.endswith((".", "->")):
        return False
    if before.endswith("::"):
        scope = re.search(r"(\w*)::$", before)[1]
        return scope in ("", "std")
    word = re.search(r"(\w+)[*&>]*$", before)  # preceded by a type: a declaration
    return word is None or word[1] in ("return", "else", "do", "case", "co_return", "co_await")


def banned(repository):
    """core/ and sim/ name nothing that differs from run to run or machine to machine."""
    for file in repository.cpp:
        if not file.path.startswith(DETERMINISTIC) or file.path.startswith(EXEMPT):
            continue
        for number, line in enumerate(file.code_lines, 1):
            for pattern, why in BANNED:
                match = pattern.search(line)
                if match:
                    yield file.finding(number, "banned", f"{match[0]}: {why}")
            for match in LIBC_CALL.finditer(line):
                if is_libc_call(line, match):
                    yield file.finding(number, "banned", f"{match[1]}(): only the layers of real servers may call it")
            match = FLOAT.search(line)
            if match and not FLOAT_ALLOWED.search(file.lines[number - 1]):
                yield file.finding(number, "banned", f"{match[0]}: no floating point; if it must "
                                   "be, say why: `// tidy: allow-float REASON`")


def one_way(repository):
    """There is one way to start a program, to make a temporary folder, and to open a database."""
    for file in repository.cpp:
        if file.in_test or file.path.startswith(OWN_SYSTEM_CALLS):
            continue
        for number, line in enumerate(file.code_lines, 1):
            for pattern, instead in ONE_WAY:
                match = pattern.search(line)
                if match:
                    yield file.finding(number, "one_way", f"{match[1]}: use {instead}")


def typed_options(repository):
    """Our commands name an option by its constant, so that a misspelt one does not compile."""
    for file in repository.cpp:
        if file.in_test or not file.path.startswith(("tools/wavetank/", "tools/applications/")):
            continue
        for number, line in enumerate(file.lines, 1):
            if re.search(r'\b(given|arguments)(\.has\(|\.text\(|, )"[a-z-]+"[,)]', line):
                yield file.finding(number, "typed_options", "use a constant of option_names.h")


def folder_size(repository):
    """A folder has at most 36 C++ files; a subfolder can take a part of its layer."""
    counts = collections.Counter(file.folder for file in repository.cpp if not file.in_test)
    for file in repository.cpp:
        count = 0 if file.in_test else counts.pop(file.folder, 0)
        if count > FOLDER_FILES_MAX and file.folder != PROTOCOL:
            yield file.finding(1, "folder_size",
                               f"{file.folder} has {count} files, over {FOLDER_FILES_MAX}")


def opening(repository):
    """Headers and schemas open with a comment; headers go on with #pragma once."""
    for file in repository.files:
        if not file.name.endswith((".h", ".proto")):
            continue
        if not re.match(r"(//|/\*)", file.text):
            yield file.finding(1, "opening", "a file opens with a comment: what this is, and the "
                               "idea that makes it work")
        if file.name.endswith(".h") and not file.code.lstrip().startswith("#pragma once\n"):
            yield file.finding(1, "opening", "a header goes on with #pragma once after its comment")


def unfinished(repository):
    """No notes about work that is left to do."""
    for file in repository.files:
        for number, line in enumerate(file.lines, 1):
            match = UNFINISHED.search(line)
            if match:
                yield file.finding(number, "unfinished", f"{match[0]}: do it, or say what is so")


def absolute_path(repository):
    """No paths of one machine."""
    for file in repository.files:
        for number, line in enumerate(file.lines, 1):
            match = ABSOLUTE_PATH.search(line)
            if match:
                yield file.finding(number, "absolute_path", f"{match[0]} is a place on one machine")


RULES = [function_size, folder_size, banned, one_way, one_judge, typed_options, opening, unfinished,
         absolute_path]

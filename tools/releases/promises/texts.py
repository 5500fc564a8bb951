"""The words of findings. Users copy them into `known_failure`, which matches a part of a message.

They are read from the string literals of the code that can end a run. A release's words must still
be in a literal of that code, or in the rows of REWORDINGS for that release or a later one.
"""

import re
from collections.abc import Iterator
from pathlib import Path

from promises.build import Build, Release, need, releases
from promises.open_data import Check

FOLDERS = ("core/application", "sim", "scenarios/run", "scenarios/systems/go/src",
           "scenarios/systems/kits/wavetank", "scenarios/systems/maelstrom",
           "scenarios/systems/mit_labs/shim")
# These only describe a run, or its input.
NO_FINDINGS = re.compile(r"/(test|fuzz|explain|example)/|^scenarios/run/(?!workers/|one_run|contr)")
LITERAL = r'"((?:\\.|[^"\\\n])*)"'
TOKENS = re.compile(rf"""//[^\n]*|/\*.*?\*/|'(?:\\.|[^'\\\n])'|(?P<text>(?:{LITERAL}\s*)+)""", re.S)
PLACEHOLDER = re.compile(r"\{[^{}]*\}|%[\d.]*[a-zA-Z]|\\n")
REWORDINGS = "sim/record/known_failure.cc"
NOT_FINDINGS = "texts_of_no_finding.txt"


def texts_in(code: str) -> Iterator[str]:
    """The runs of words between the placeholders. Adjacent literals are one."""
    for token in TOKENS.finditer(code):
        for piece in PLACEHOLDER.split("".join(re.findall(LITERAL, token["text"] or ""))):
            if re.search("[a-z] [a-z]", piece):
                yield piece.strip(" ,.:;")


def texts_of(source: Path) -> set[str]:
    files = [path for folder in FOLDERS for path in (source / folder).rglob("*")
             if path.suffix in (".c", ".cc", ".h", ".hpp", ".go") and path != source / REWORDINGS
             and not NO_FINDINGS.search(str(path.relative_to(source)))]
    return {text for path in files for text in texts_in(path.read_text())}


def record_texts(build: Build, _: Path) -> list[str]:
    return sorted(texts_of(build.source))


def compare_texts(source: Path, release: Release) -> None:
    table = re.split(r"// The words of (\S+)\n", (source / REWORDINGS).read_text())
    names = [each.name for each in releases() if each.date >= release.date]
    rows = "".join(text for name, text in zip(table[1::2], table[2::2]) if name in names)
    now = "\n".join([*texts_of(source), *texts_in(rows)])
    free = {text for each in releases() for text in each.exceptions(NOT_FINDINGS)}
    gone = [text for text in release.pins()["texts"] if text not in free and text not in now]
    need(not gone, "".join(f"gone: {text}\n" for text in gone) +
         f"Add the words of a finding to kRewordings in {REWORDINGS}. List other "
         f"words in {release.name}/{NOT_FINDINGS}, as TEXT | where they stood.")


def text_checks(build: Build, release: Release, _: Path) -> Iterator[Check]:
    if "texts" in release.pins():  # the first releases had no known failures
        yield f"{len(release.pins()['texts'])} texts", lambda: compare_texts(build.source, release)

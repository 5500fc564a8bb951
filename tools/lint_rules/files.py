"""The source files of a repository, and the language of each."""

import enum
import pathlib
import re
from typing import NamedTuple

from tidy_rules.source import own_paths


class CannotRun(Exception):
    """Wrong usage, or something is missing: there is no verdict."""


class Language(enum.Enum):
    CPP = "C++"
    C = "C"
    PYTHON = "Python"
    SHELL = "shell"
    GO = "Go"
    RUST = "Rust"
    TYPESCRIPT = "TypeScript"
    JAVASCRIPT = "JavaScript"
    JAVA = "Java"
    OTHER = "other"  # a program in a language for which we have no linter


HEADER_SUFFIXES = (".h", ".hh", ".hpp")
SUFFIXES = {
    Language.CPP: (".cc", ".cpp", ".cxx", *HEADER_SUFFIXES),
    Language.C: (".c",),
    Language.PYTHON: (".py", ".pyi"),
    Language.SHELL: (".sh", ".bash"),
    Language.GO: (".go",),
    Language.RUST: (".rs",),
    Language.TYPESCRIPT: (".ts", ".tsx", ".mts", ".cts"),
    Language.JAVASCRIPT: (".js", ".jsx", ".mjs", ".cjs"),
    Language.JAVA: (".java",),
    Language.OTHER: (".pl", ".rb"),
}
FIRST_LINES = {
    Language.PYTHON: rb"#!.*\bpython[\d.]*\b",
    Language.SHELL: rb"#!.*\b(ba|da|k)?sh\b|# *shellcheck shell=",
    Language.JAVASCRIPT: rb"#!.*\bnode(js)?\b",
    Language.OTHER: rb"#!",
}
TEST = re.compile(r"(^|/)(tests?|fuzz)/|(^|/)test_[^/]*$|[/_.]test\.\w+$")


class Source(NamedTuple):
    path: str  # relative to the root, with slashes
    language: Language

    @property
    def is_header(self) -> bool:
        return self.path.endswith(HEADER_SUFFIXES)

    @property
    def is_test(self) -> bool:
        return TEST.search(self.path) is not None


def language_of(file: pathlib.Path) -> Language | None:
    """By the ending of the name, or else by the first line. None if the file is no source."""
    for language, suffixes in SUFFIXES.items():
        if file.suffix in suffixes:
            return language
    with file.open("rb") as stream:
        first_line = stream.readline(200)
    for language, pattern in FIRST_LINES.items():
        if re.match(pattern, first_line):
            return language
    return None


def sources_of(root: pathlib.Path) -> list[Source]:
    """Tracked or not, but no ignored files and no stored files of releases."""
    languages = {path: language_of(root / path) for path in own_paths(root)}
    return [Source(path, language) for path, language in languages.items() if language]


def matching(sources: list[Source], patterns: list[str], what: str) -> list[Source]:
    """The sources that match a pattern; all, if there is no pattern. Each pattern must match."""
    chosen: set[Source] = set()
    for pattern in patterns or [""]:
        try:
            expression = re.compile(pattern)
        except re.error as error:
            raise CannotRun(f"'{pattern}' is no regular expression: {error}") from error
        found = [source for source in sources if expression.search(source.path)]
        if patterns and not found:
            raise CannotRun(f"'{pattern}' matches no {what}")
        chosen.update(found)
    return [source for source in sources if source in chosen]

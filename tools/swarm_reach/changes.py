"""Small mechanical changes to a source file, which clang-format has laid out."""

import collections
import hashlib
import re
from collections.abc import Iterator
from typing import NamedTuple

REPLACEMENTS = [(" < ", " <= "), (" <= ", " < "), (" > ", " >= "), (" >= ", " > "),
                (" == ", " != "), (" != ", " == "), (".next()", ""), (".previous()", ""),
                (" + 1", ""), (" - 1", "")]
# A call, an assignment or a short `if`, but no declaration.
STATEMENT = re.compile(r" +(if \(|\+\+|--|(\w|\.|->|::)+(\(| [-+|]?= )).*;")
# These change no behaviour of a correct core.
ONLY_WATCHES = re.compile(r'CHECK|SOMETIMES|static_assert|\.reserve\(|"')


class Change(NamedTuple):
    name: str  # stays the same when lines move
    file: str
    number: int
    before: str
    after: str

    def applied_to(self, source: str) -> str:
        lines = source.split("\n")
        lines[self.number - 1] = self.after
        return "\n".join(lines)


def changed_lines(line: str, begins_statement: bool) -> Iterator[str]:
    for old, new in REPLACEMENTS:
        for found in re.finditer(re.escape(old) + (r"\b" if old.endswith("1") else ""), line):
            yield line[:found.start()] + new + line[found.end():]
    if begins_statement and STATEMENT.fullmatch(line):
        yield ";"


def changes_of(file: str, source: str) -> Iterator[Change]:
    seen: collections.Counter[str] = collections.Counter()
    statement = ""
    for number, whole in enumerate(source.split("\n"), 1):
        line = whole.partition("//")[0].rstrip()
        if not line.startswith(" "):
            statement = ""
            continue
        if not ONLY_WATCHES.search(statement + line):
            for after in changed_lines(line, not statement):
                key = f"{file} {line.strip()} {after.strip()}"
                seen[key] += 1
                name = hashlib.sha256(f"{key} {seen[key]}".encode()).hexdigest()[:8]
                yield Change(name, file, number, line.strip(), after.strip())
        statement = "" if line.endswith((";", "{", "}", ":")) else statement + line

"""Writes the README's table of bugs in other Rafts from the tables of docs/bugs-found.md.

Each row of a table below a heading `## LIBRARY VERSION` is one bug. The first is the example.
"""

import pathlib
import re
import sys

EVIDENCE = "docs/bugs-found.md"
README = "README.md"
BEGIN = f"<!-- tools/readme writes this table from {EVIDENCE}. -->\n"
END = "<!-- End of the generated table. -->\n"
HEAD = "| library | bugs | of these, unreported | example |\n|---|--:|--:|---|\n"
SECTION = re.compile(r"^## (?:<a .*</a>)?(.* \d[\d.]+)\n((?:(?!## ).*\n)*)", re.MULTILINE)
ROW = re.compile(r"\| (?P<bug>[^|]+) \| `\w+`[^|]* \| \d+\.\.\d+ "
                 r"\| (?P<known>Yes|Partly|Probably|No report found)\b[^|]* \| [^|]+ \|")


def summary(library: str, section: str) -> str:
    lines = [line for line in section.splitlines() if line.startswith("|")][2:]
    rows = [row for line in lines if (row := ROW.fullmatch(line))]
    if not rows or len(rows) < len(lines):
        wrong = "\n".join(line for line in lines if not ROW.fullmatch(line))
        sys.exit(f"{EVIDENCE}: each bug of {library} needs a row with its scenario, its seeds, and "
                 f"Yes, Partly, Probably or No report found\n{wrong}")
    unreported = sum(row["known"] == "No report found" for row in rows)
    return f"| {library} | {len(rows)} | {unreported} | {rows[0]['bug']} |\n"


def check(root: pathlib.Path, rewrite: bool) -> None:
    """Exits if the table is stale, unless it may be rewritten."""
    if not (root / EVIDENCE).exists():
        return  # the README's link to it is reported
    sections = SECTION.findall((root / EVIDENCE).read_text(encoding="utf-8"))
    table = f"\n{HEAD}{''.join(summary(*section) for section in sections)}\n"
    before, _, rest = (root / README).read_text(encoding="utf-8").partition(BEGIN)
    written, end, after = rest.partition(END)
    if not end:
        sys.exit(f"{README} needs these two lines:\n{BEGIN}{END}")
    if rewrite:
        (root / README).write_text(before + BEGIN + table + END + after, encoding="utf-8")
    elif written != table:
        sys.exit(f"{README}: the table of bugs differs from {EVIDENCE}; "
                 "run tools/readme --links --rewrite")

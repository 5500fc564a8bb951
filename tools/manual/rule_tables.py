"""Writes the tables of rules in docs/checks.md from kOracleRules, for tools/reference."""

import pathlib
import re
import sys

DOCUMENT = "docs/checks.md"
SOURCE = "sim/record/oracles.h"
BEGIN = f"<!-- tools/reference writes these tables from {SOURCE}. -->\n"
END = "<!-- End of the generated tables. -->\n"
ROW = re.compile(r'\{(k\w+),\s+RuleKind::(\w+),\s+RuleTopic::\w+,((?:\s*"[^"]+")+)\}')


def tables(header: str) -> str:
    names = dict(re.findall(r'string_view (k\w+) =\s+"(.+)";', header))
    del names["kDeadlockSite"]  # not a rule
    rows: dict[str, list[str]] = {}
    for constant, kind, literals in ROW.findall(header):
        sentence = "".join(re.findall(r'"([^"]+)"', literals))
        rows.setdefault(kind, []).append(f"| {names.pop(constant)} | {sentence} |\n")
    if names:
        sys.exit(f"{SOURCE}: kOracleRules has no description of {', '.join(names)}")
    return "".join(f"### {kind}\n\n| rule | meaning |\n|---|---|\n{''.join(sorted(rows[kind]))}\n"
                   for kind in sorted(rows, reverse=True))  # safety first


def document(root: pathlib.Path) -> str:
    before, _, rest = (root / DOCUMENT).read_text().partition(BEGIN)
    _, end, after = rest.partition(END)
    if not end:
        sys.exit(f"{DOCUMENT} needs these two lines:\n{BEGIN}{END}")
    return f"{before}{BEGIN}\n{tables((root / SOURCE).read_text())}{END}{after}"

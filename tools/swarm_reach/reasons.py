"""The lists of scenarios/bugs that say why the swarm cannot test something.

A line that ends with a colon is a reason. The indented lines after it are its items.
"""

import fnmatch

from swarm_reach.builder import ROOT


def read(name: str) -> dict[str, str]:
    """The reason of each item."""
    reasons: dict[str, str] = {}
    reason = ""
    for line in (ROOT / "scenarios/bugs" / name).read_text().splitlines():
        if line.startswith(" ") and reason:
            reasons[line.strip()] = reason
        elif line.endswith(":"):
            reason = line[:-1]
        elif line and not line.startswith("#"):
            raise ValueError(f"{name}: neither a reason nor one of its items: {line}")
    return reasons


def covers(item: str, file: str, function: str = "", text: str = "") -> bool:
    """An item is a pattern of files, perhaps with function() or a part of a line after it."""
    files, _, part = item.partition(" ")
    if not fnmatch.fnmatch(file, files):
        return False
    return f"::{part[:-1]}" in function if part.endswith("()") else part in text

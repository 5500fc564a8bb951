"""The files that `tools/lint --new` leaves out: the sources of the release b4c874ca.

They stand in a committed list, so a shallow clone and an exported tree give the same verdict as a
clone with all history. A line has the path in the release. After a move the present path follows,
and after a removal a dash. A test pins the first column, so the list cannot grow.
"""

import pathlib
import subprocess

from .files import CannotRun

LIST = "tools/lint_rules/exempt.txt"
REMOVED = "-"


def read(root: pathlib.Path) -> dict[str, str]:
    """The present path, or REMOVED, for each path in the release."""
    if not (root / LIST).is_file():
        raise CannotRun(f"{LIST} is missing")
    entries = {}
    for number, line in enumerate((root / LIST).read_text().splitlines(), 1):
        words = line.split()
        if len(words) > 2:
            raise CannotRun(f"{LIST}:{number}: expected PATH, PATH PRESENT_PATH, or PATH -")
        if words:
            entries[words[0]] = words[-1]
    return entries


def present_paths(root: pathlib.Path) -> set[str]:
    """Requires that each is there: otherwise a later file of that name would be exempt."""
    paths = set(read(root).values()) - {REMOVED}
    gone = sorted(path for path in paths if not (root / path).is_file())
    if gone:
        raise CannotRun(f"{LIST} names files that were moved or removed ({len(gone)}, such as "
                        f"{gone[0]}): run `git add -A && tools/lint --record-moves`")
    return paths


def renames(root: pathlib.Path) -> dict[str, str]:
    """The latest new name of each path that git saw renamed, in commits and since the last one."""
    found: dict[str, str] = {}
    for command in (["log", "--reverse", "--format="], ["diff", "HEAD"]):
        done = subprocess.run(
            ["git", *command, "--relative", "-M", "-l0", "--diff-filter=R", "--name-status", "-z"],
            cwd=root, capture_output=True, text=True)
        if done.returncode != 0:
            raise CannotRun(f"git cannot tell the moves, so edit {LIST}: {done.stderr.strip()}")
        fields = done.stdout.split("\0")
        found.update(zip(fields[1::3], fields[2::3]))
    return found


def record_moves(root: pathlib.Path) -> None:
    """Brings the list up to date, and prints each change."""
    entries = read(root)
    moves = renames(root)
    for original, listed in entries.items():
        if listed == REMOVED:
            continue
        path = listed
        visited = set()
        while path != REMOVED and not (root / path).is_file():
            visited.add(path)
            path = moves[path] if path in moves and moves[path] not in visited else REMOVED
        entries[original] = path
        if path == REMOVED:
            print(f"{listed}: removed; if it has moved, write its path for the dash in {LIST}")
        elif path != listed:
            print(f"{listed}: moved to {path}")
    (root / LIST).write_text("".join(
        f"{original}\n" if path == original else f"{original} {path}\n"
        for original, path in entries.items()))

"""The processor time of tools/quickstart and tools/test in a fresh clone."""

import os
import pathlib
import re
import subprocess
import sys
from collections.abc import Mapping

from . import older
from .sections import ratio_text, table

AFTER_FIRST_VERDICT = re.compile("== (building )?the rest of the program")


def seconds_of_children(process: int) -> float:
    """Of those that the process has waited for, with all of their own."""
    fields = pathlib.Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")


def clone(commit: str, folder: pathlib.Path) -> None:
    older.output_of(["git", "clone", "--quiet", "--no-checkout", older.ROOT, folder])
    older.output_of(["git", "-C", folder, "checkout", "--quiet", "--detach", commit])


def seconds_of(script: str, folder: pathlib.Path) -> dict[str, float]:
    """Runs the script with caches that only this clone has filled."""
    caches = {name: str(folder / "build" / name) for name in ("CCACHE_DIR", "GOCACHE")}
    seconds = {}
    with subprocess.Popen([script], cwd=folder, env=os.environ | caches, text=True,
                          errors="replace", stdout=sys.stderr, stderr=subprocess.PIPE) as process:
        for line in process.stderr or []:
            sys.stderr.write(line)
            if AFTER_FIRST_VERDICT.match(line):
                seconds["until the first verdict"] = seconds_of_children(process.pid)
        _, status, used = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode:
        raise subprocess.CalledProcessError(process.returncode, f"{folder}/{script}")
    return seconds | {f"`{script}`": used.ru_utime + used.ru_stime}


def blocks(version: str, old: Mapping[str, float], new: Mapping[str, float]) -> list[str]:
    first = "until the first verdict"
    return [
        f"In a fresh clone, the first verdict comes after {new[first] / 60:.0f} minutes of "
        "processor time, which all cores share.",
        table(["minutes of processor time", version, "now", "ratio"],
              [[name, f"{old[name] / 60:.1f}", f"{seconds / 60:.1f}",
                ratio_text([seconds / old[name]], less_is_better=True)]
               for name, seconds in new.items()], 1),
        "Each side is a fresh clone with empty caches for C++ and Go, on a machine that has all "
        "packages. `tools/test` runs after `tools/quickstart`, and uses its build. Each cell is "
        "one measurement."]


def measure(version: str, commit: str, folder: pathlib.Path, quick: bool) -> list[str]:
    """The two sides take turns with each script. A quick try only says what it would do."""
    if quick:
        return [f"It would build {version} and this commit, which has no quick form."]
    sides: dict[str, dict[str, float]] = {commit: {}, "HEAD": {}}
    for side in sides:
        clone(older.output_of(["git", "rev-parse", side]).strip(), folder / side)
    for script in "tools/quickstart", "tools/test":
        for side, seconds in sides.items():
            seconds |= seconds_of(script, folder / side)
    return blocks(version, *sides.values())

"""The section on deep bugs in servers that show little, from the tables of bench/depth/hunt."""

import pathlib
import subprocess
from collections.abc import Mapping, Sequence

from .older import ROOT, build, checkout
from .searches import FIRST_SEED
from .sections import ratio_text, table

TABLES = {"silent": "model-written defects, in an executable that prints nothing",
          "slow": "the same with a fixed election timeout of 3 s",
          "slower": "the same with one of 10 s",
          "log": "the same when it prints its log",
          "upstream": "former bugs of etcd and hashicorp/raft, in executables that print nothing",
          "plain": "the same bugs in libraries with plain adapters"}
QUICK = ["silent", "lease_read", "--seconds", "1"]
# The cells of the last release and of this checkout, by bug. The sums are the last two rows.
Rows = Mapping[str, Sequence[str]]


def hunt(words: Sequence[str], old: pathlib.Path, folder: pathlib.Path) -> Rows:
    output = subprocess.run(
        [ROOT / "bench/depth/hunt", *words, "--first", str(FIRST_SEED), "--out", folder / words[0],
         "--program", old, "--program", ROOT / "build/release/wavetank"],
        stdout=subprocess.PIPE, text=True, check=True).stdout
    (folder / f"{words[0]}.md").write_text(output)
    rows = [line.strip("| ").split(" | ") for line in output.splitlines()]
    return {row[0]: row[1:] for row in rows}


def summary(name: str, rows: Rows) -> list[str]:
    *bugs, (limit, caught), (_, rates) = rows.items()
    missed = sorted(f"`{bug}`" for bug, cells in bugs if cells[1] == "-")
    return [TABLES[name], limit.removeprefix("caught "), *caught,
            ratio_text([float(rates[1]) / float(rates[0])]), ", ".join(missed)]


def measure(version: str, commit: str, folder: pathlib.Path, quick: bool) -> list[str]:
    old = build(checkout(commit), "wavetank") / "wavetank"
    jobs = [QUICK] if quick else [[name] for name in TABLES]
    return [
        "A server that shows only its answers hides each defect that does no harm. This table says "
        "how many such bugs the swarm catches.",
        table(["bugs", "", f"caught by {version}", "caught now", "ratio of the catches per minute",
               "missed now"], [summary(job[0], hunt(job, old, folder)) for job in jobs], 2),
        "Both programs take turns with the same new seeds. The limits are of processor time, and "
        "include the trial run and the explanation. A catch counts only if the server without the "
        "bug passes that seed. The ratio is of geometric means over the bugs, in which a miss "
        "counts as half a catch. Each cell is one search, so a difference of one is noise. All "
        "these bugs were at hand while the [rounds](scenarios.md#rounds-of-bare-majorities) were "
        "written, so expect fewer catches for unknown ones. "
        "[The benchmark's page](../bench/README.md#deep-bugs) says what the rarest ones need."]

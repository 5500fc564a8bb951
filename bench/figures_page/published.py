"""The section on published bugs of packaged servers, from the tables of bench/published/hunt."""

import pathlib
import subprocess
from collections.abc import Sequence

from .older import ROOT
from .sections import table

FIRST_SEED = 5001  # the swarm was not tuned with these seeds
SECONDS = 600
QUICK = ["etcd_20418", "--seeds", "1..1", "--seconds", "1"]


def hunt(words: Sequence[str], folder: pathlib.Path) -> str:
    ended = subprocess.run([ROOT / "bench/published/hunt", *words, "--out", folder],
                           stdout=subprocess.PIPE, text=True, check=False)
    (folder / f"{words[0]}.md").write_text(ended.stdout)
    if ended.stdout.count("\n") <= 2:  # otherwise the table shows what has gone wrong
        ended.check_returncode()
    return ended.stdout


def rows_of(output: str) -> dict[str, list[str]]:
    rows = [line.strip("| ").split(" | ") for line in output.splitlines()[2:]]
    return {row[0]: row[1:] for row in rows}


def blocks_of(aimed: str, swarm: str) -> tuple[list[str], bool]:
    """With True if each scenario shows its bug, and each control passes."""
    searches, rows = rows_of(swarm), []
    for bug, (program, failing, _, control) in rows_of(aimed).items():
        _, seed, seconds, _ = searches[bug]
        rows.append([bug, program.replace("=", " "), failing, control,
                     f"{seconds} s" if seed.isdigit() else "missed" if seed == "-" else seed])
    shown = sum(row[2] != "-" for row in rows)
    wrong = sum(row[3] != "PASS" for row in rows)
    caught = sum(row[4].endswith(" s") for row in rows)
    return [
        f"{shown} of {len(rows)} published bugs of etcd, NATS and Consul show in their released "
        f"programs, and the swarm finds {caught} of them by itself.",
        table(["bug", "program", "failing seeds of 4 with its scenario", "its control",
               "the swarm's CPU time"], rows, 2),
        f"A search lasts at most {SECONDS} s of processor time, with the trial runs and with the "
        "failures that have other causes. Its workloads and fault commands are general ones, and "
        "are the same for all bugs of etcd. Each cell is one search. The scenarios are "
        "model-written, and all these bugs were at hand while the swarm's "
        "[faults for workloads](workloads.md#the-exit-status) were written, so expect fewer "
        "catches for unknown ones. [The benchmark's page](../bench/published/README.md) names the "
        "reports and the controls."], shown == len(rows) and wrong == 0


def measure(folder: pathlib.Path, quick: bool) -> tuple[list[str], bool]:
    options = QUICK if quick else ["--seconds", str(SECONDS)]
    return blocks_of(hunt(["aimed", *options], folder),
                     hunt(["swarm", "--first", str(FIRST_SEED), *options], folder))

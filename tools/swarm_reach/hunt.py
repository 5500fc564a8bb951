"""Hunts a sample of mechanical changes with the swarm."""

import collections
import concurrent.futures
import hashlib
import os
import pathlib
import re
import subprocess
import tempfile

from swarm_reach import reasons
from swarm_reach.builder import ROOT, Builder, layer_of, output_of
from swarm_reach.changes import Change, changes_of

OUTCOMES = ("caught", "no verdict", "other digests", "same digests")


def sample(builder: Builder, seed: int, names: list[str]) -> list[Change]:
    """In a seeded order, without the files that no simulation runs."""
    unreached = reasons.read("unreached.txt")
    changes = [change for file in builder.objects
               if not any(reasons.covers(item, file) for item in unreached)
               for change in changes_of(file, (ROOT / file).read_text())
               if not names or change.name in names]
    if unknown := set(names) - {change.name for change in changes}:
        raise ValueError(f"there is no change {', '.join(sorted(unknown))}")
    return sorted(changes, key=lambda each: hashlib.sha256(f"{seed} {each.name}".encode()).digest())


def outcome_of(builder: Builder, change: Change, swarm: list[str], digest: str) -> str | None:
    """None if it does not compile."""
    with tempfile.TemporaryDirectory(dir=builder.scratch) as name:
        folder = pathlib.Path(name)
        source, program = folder / "changed.cc", folder / "wavetank"
        source.write_text(change.applied_to((ROOT / change.file).read_text()))
        try:
            target = builder.compile(change.file, source, folder / "changed.o")
        except subprocess.CalledProcessError:
            return None
        builder.link({change.file: target}, program)
        try:
            ran = subprocess.run([program, *swarm, "--jobs", "1", "--timeout", "5"], cwd=folder,
                                 capture_output=True, text=True, errors="replace", timeout=300)
        except subprocess.TimeoutExpired:
            return "no verdict"
    if ran.returncode == 0:
        return "same digests" if digest in ran.stdout else "other digests"
    return "caught" if ran.returncode == 1 else "no verdict"


def report(builder: Builder, changes: list[Change], count: int, seeds: int) -> int:
    swarm = ["run", "--swarm", "--seeds", f"1..{seeds}", "--stop-on-failure"]
    digest = re.findall(r"digest \w+", output_of(builder.build / "wavetank", *swarm))[0]
    explained = {item.split()[0] for item in reasons.read("survivors.txt")}
    counts: dict[str, collections.Counter[str]] = collections.defaultdict(collections.Counter)
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        while count > 0 and changes:
            some, changes = changes[:count], changes[count:]
            for change, outcome in zip(some, pool.map(
                    lambda each: outcome_of(builder, each, swarm, digest), some)):
                if outcome is None:
                    continue
                count -= 1
                is_open = outcome != "caught" and change.name not in explained
                for layer in (f"`{layer_of(change.file)}`", "all"):
                    counts[layer].update({outcome: 1, "without a reason": is_open})
                if is_open:
                    print(f"{change.name} {change.file}:{change.number} ({outcome}): "
                          f"{change.before}  =>  {change.after}", flush=True)
    columns = (*OUTCOMES, "without a reason")
    print(f"\n| layer | {' | '.join(columns)} |\n|---|{'---:|' * len(columns)}")
    for layer, counted in sorted(counts.items()):
        print(f"| {layer} | {' | '.join(str(int(counted[column])) for column in columns)} |")
    return 1 if counts["all"]["without a reason"] else 0

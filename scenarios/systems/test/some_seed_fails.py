#!/usr/bin/env python3
"""Passes if a run within these seeds fails with a finding `RULE: MESSAGE` that matches the pattern.

It stops at that run, and goes on after other failures. So a wide range costs nothing, and the test
still passes when a change of the simulator gives the seeds other runs.
  usage: some_seed_fails.py FIRST..LAST PATTERN WAVETANK ARGUMENT_OF_RUN...
"""

import json
import pathlib
import re
import subprocess
import sys
import tempfile

seeds, pattern, wavetank, *arguments = sys.argv[1:]
first, last = map(int, seeds.split(".."))
with tempfile.TemporaryDirectory() as folder:
    report = pathlib.Path(folder, "report.json")
    while first <= last:
        done = subprocess.run([wavetank, "run", *arguments, "--seeds", f"{first}..{last}",
                               "--stop-on-failure", "--jobs", "1", "--quiet", "--json", report])
        if done.returncode != 1:
            break
        records = [run["record"] for run in json.loads(report.read_text())["runs"]]
        failures = [(int(record["seed"]), f"{finding['oracle']}: {finding['message']}")
                    for record in records for finding in record.get("findings", [])
                    if finding["verdict"] == "fail"]
        if any(re.search(pattern, text) for _, text in failures):
            sys.exit(0)
        first = min(failures)[0] + 1
sys.exit(f"no run of the seeds {seeds} fails with: {pattern}")

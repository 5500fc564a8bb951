"""Reads what the measuring programs write."""

import contextlib
import csv
import dataclasses
import json
import pathlib
import sqlite3
import statistics
from typing import NamedTuple


class Cell(NamedTuple):
    """ThroughputCell of reports/throughput/throughput.h, for a closed loop."""

    table: str
    servers: int
    messages: int  # zero: measured for a time
    payload_bytes: int
    concurrency: int


@dataclasses.dataclass
class Repeats:
    """All measurements of one cell with one system."""

    rates: list[float] = dataclasses.field(default_factory=list)  # messages/s
    by_round: dict[int, float] = dataclasses.field(default_factory=dict)  # the same
    cpu_us: list[float] = dataclasses.field(default_factory=list)  # of the servers, per message
    problems: list[str] = dataclasses.field(default_factory=list)
    cut_short: bool = False  # the time limit ended a measurement

    def median(self) -> float | None:
        """Like `wavetank bench show`, this takes the worse of two in the middle."""
        return statistics.median_low(self.rates) if self.rates else None


@dataclasses.dataclass
class Throughput:
    """A result file of `wavetank bench`. Cells and systems are in the order of measurement."""

    conditions: dict[str, str]
    cells: dict[Cell, dict[str, Repeats]] = dataclasses.field(default_factory=dict)
    repeats: int = 0
    others_percent: list[int] = dataclasses.field(default_factory=list)
    steal_percent: list[int] = dataclasses.field(default_factory=list)


def add_sample(results: Throughput, row: sqlite3.Row) -> None:
    cell = Cell(row["table_title"], row["servers"], row["messages"], row["payload_bytes"],
                row["concurrency"])
    repeats = results.cells.setdefault(cell, {}).setdefault(row["system"], Repeats())
    results.repeats = max(results.repeats, row["repeat"])
    if row["problem"]:
        repeats.problems.append(row["problem"])
        return
    if row["failed"]:
        repeats.problems.append(f"{row['failed']} messages failed")
    repeats.rates.append(row["acknowledged"] * 1e9 / row["elapsed_ns"])
    repeats.by_round[row["repeat"]] = repeats.rates[-1]
    if row["server_cpu_ns"] and row["acknowledged"]:
        kernel = dict(row).get("kernel_cpu_ns") or 0
        repeats.cpu_us.append((row["server_cpu_ns"] + kernel) / 1e3 / row["acknowledged"])
    repeats.cut_short |= row["acknowledged"] + row["failed"] < cell.messages
    if row["others_percent"] is not None:
        results.others_percent.append(row["others_percent"])
    if row["steal_percent"] is not None:
        results.steal_percent.append(row["steal_percent"])


def read_throughput(file: pathlib.Path) -> Throughput:
    """tools/throughput/result_file.h describes the file."""
    address = f"{file.resolve().as_uri()}?mode=ro"
    with contextlib.closing(sqlite3.connect(address, uri=True)) as database:
        results = Throughput(dict(database.execute("SELECT name, text FROM condition")))
        database.row_factory = sqlite3.Row
        for row in database.execute("SELECT * FROM sample ORDER BY place"):
            add_sample(results, row)
    return results


class Speed(NamedTuple):
    """One case of raft_fixture_bench, per second of processor time."""

    case: str
    messages: float
    simulated_seconds: float


def read_speeds(file: pathlib.Path) -> list[Speed]:
    return [Speed(row["case"], float(row["messages_per_cpu_s"]),
                  float(row["simulated_s_per_cpu_s"]))
            for row in csv.DictReader(file.read_text().splitlines())]


class Bug(NamedTuple):
    """A mutant. `runs` and `cpu_s` are None if it was not caught."""

    id: str
    hard: bool
    by_swarm: bool
    runs: int | None
    cpu_s: float | None


class Hunt(NamedTuple):
    """The file of `tools/mutants --json`."""

    runs_max: int
    control_passes: bool
    bugs: list[Bug]


def read_hunt(file: pathlib.Path) -> Hunt:
    hunt = json.loads(file.read_text())
    bugs = [Bug(*(mutant[field] for field in Bug._fields)) for mutant in hunt["mutants"]]
    return Hunt(hunt["runs_max"], hunt["control_passes"], bugs)

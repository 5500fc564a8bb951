"""Reads what the measuring programs write."""

import contextlib
import csv
import dataclasses
import json
import pathlib
import sqlite3
from typing import Any, NamedTuple


class Cell(NamedTuple):
    """ThroughputCell of reports/throughput/throughput.h."""

    table: str
    servers: int
    messages: int  # zero: measured for a time
    payload_bytes: int
    concurrency: int
    rate: int  # zero: a closed loop


def problem_of(row: sqlite3.Row) -> str:
    """Empty for a good sample."""
    return row["problem"] or (f"{row['failed']} messages failed" if row["failed"] else
                              "" if row["per_second"] else "no message was acknowledged")


class Repeats(list[sqlite3.Row]):
    """The samples of one cell with one system, one for each round."""

    def values(self, column: str, unit: float = 1) -> list[float]:
        return [row[column] / unit for row in self if row[column] and not problem_of(row)]

    def problems(self) -> list[str]:
        return list(filter(None, map(problem_of, self)))


@dataclasses.dataclass
class Throughput:
    """Result files of `wavetank bench`. Cells and systems are in the order of measurement."""

    conditions: dict[str, str] = dataclasses.field(default_factory=dict)
    methods: list[str] = dataclasses.field(default_factory=list)
    cells: dict[Cell, dict[str, Repeats]] = dataclasses.field(default_factory=dict)


def query(file: pathlib.Path, statement: str) -> list[Any]:
    address = f"{file.resolve().as_uri()}?mode=ro"
    with contextlib.closing(sqlite3.connect(address, uri=True)) as database:
        database.row_factory = sqlite3.Row
        return database.execute(statement).fetchall()


def samples(file: pathlib.Path) -> list[sqlite3.Row]:
    """reports/results/result_file.h describes the file."""
    return query(file, """SELECT *, acknowledged * 1e9 / elapsed_ns AS per_second,
        1.0 * (server_cpu_ns + ifnull(kernel_cpu_ns, 0)) / acknowledged AS cpu_ns,
        acknowledged + failed < messages AS cut_short FROM sample ORDER BY place""")


def read_throughput(*files: pathlib.Path) -> Throughput:
    results = Throughput()
    for file in files:
        results.conditions.update(query(file, "SELECT name, text FROM condition"))
        results.methods += results.conditions["method"].split("; ")[:-1]
        for row in samples(file):
            cell = Cell(row["table_title"], *(row[field] for field in Cell._fields[1:]))
            results.cells.setdefault(cell, {}).setdefault(row["system"], Repeats()).append(row)
    return results


class Speed(NamedTuple):
    """One case of raft_fixture_bench, per second of processor time."""

    case: str
    messages: list[float]  # of each round
    simulated_seconds: list[float]


def read_speeds(*rounds: str) -> list[Speed]:
    return [Speed(rows[0]["case"], [float(row["messages_per_cpu_s"]) for row in rows],
                  [float(row["simulated_s_per_cpu_s"]) for row in rows])
            for rows in zip(*(csv.DictReader(text.splitlines()) for text in rounds))]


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

"""Starts the linters, and turns what they print into findings."""

import concurrent.futures
import os
import pathlib
import re
import shutil
import subprocess
from typing import Callable, Iterable, Iterator, NamedTuple, TypeVar

from .files import CannotRun

# The repository of this script, which has the settings of the linters.
HOME = pathlib.Path(__file__).resolve().parents[2]

Item = TypeVar("Item")
Result = TypeVar("Result")


class Finding(NamedTuple):
    path: str
    text: str


class Ended(NamedTuple):
    code: int
    out: str
    err: str


def unchecked(path: str, why: str) -> Finding:
    return Finding(path, f"{path}: not checked: {why.strip()}")


def find_tool(*names: str, package: str) -> str:
    for name in names:
        if found := shutil.which(name):
            return found
    raise CannotRun(f"{names[-1]} is not installed: apt-get install {package}, or run "
                    ".ci/full packages")


class Runner(NamedTuple):
    root: pathlib.Path
    build: pathlib.Path
    scratch: pathlib.Path  # removed at the end
    jobs: int

    def run(self, *command: str | pathlib.Path, folder: str = ".", stdin: str = "",
            environment: dict[str, str] | None = None) -> Ended:
        done = subprocess.run(command, cwd=self.root / folder, input=stdin, capture_output=True,
                              errors="replace", env={**os.environ, **(environment or {})})
        return Ended(done.returncode, done.stdout, done.stderr)

    def each(self, work: Callable[[Item], Result], items: Iterable[Item]) -> Iterator[Result]:
        with concurrent.futures.ThreadPoolExecutor(self.jobs) as pool:
            yield from pool.map(work, items)

    def verdict(self, path: str, ended: Ended) -> list[Finding]:
        """For a linter that looks at one file, and ends with 0 only if the file is clean."""
        if ended.code == 0:
            return []
        text = (ended.out + ended.err).replace(f"{self.root}/", "").strip()
        return [Finding(path, text) if text else unchecked(path, f"exit code {ended.code}")]

    def split(self, output: str, start: str, folder: str = ".") -> list[Finding]:
        """The findings in any files. `start` matches where one begins; its group is the path."""
        matches = list(re.finditer(start, output, re.MULTILINE))
        ends = [match.start() for match in matches[1:]] + [len(output)]
        findings = []
        for match, end in zip(matches, ends):
            path = os.path.relpath((self.root / folder / match[1]).resolve(), self.root)
            rest = output[match.end(1):end].replace(f"{self.root}/", "").rstrip()
            findings.append(Finding(path, path + rest))
        return findings

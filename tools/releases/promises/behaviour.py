"""What the scripts of users rely on: the cases in tools/releases/test (see common.sh there)."""

import difflib
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from functools import cache, partial
from pathlib import Path

from promises.build import PATIENCE_SECONDS, RELEASES, Build, need, promised, releases
from promises.open_data import Check
from promises.servers import free_port
from promises.user_files import compile_project, install

CASES = RELEASES / "test"
GROUPS = ("simulator", "servers", "shop")
FILES_OF = "b4c874ca"  # the release whose scenario files the cases use
MORE = "has "  # a later build may print more lines that begin with this


def ports() -> dict[str, str]:
    offsets = {f"{name}{server}": offset + server - 1
               for name, offset in (("P", 0), ("H", 100)) for server in (1, 2, 3)}
    first = free_port(tuple(offsets.values()))
    return {name: str(first + offset) for name, offset in offsets.items()}


def names_of(group: str) -> list[str]:
    return re.findall(r"^case_(\w+)\(\)", (CASES / f"{group}.sh").read_text(), re.MULTILINE)


class Cases:
    """The cases of one group, with the programs of one build."""

    def __init__(self, build: Build, group: str, work: Path) -> None:
        self.script, self.work = CASES / f"{group}.sh", work / group
        self.names = names_of(group)
        files = next(each for each in releases() if each.name == FILES_OF)
        self.paths = {"WAVETANK": build.wavetank, "TEST_CA": build.source / "tools/test-ca",
                      "LIBRARY": files.unpack("files", self.work) / "scenarios/library",
                      "CASES": CASES}
        if group == "shop":
            project = Path(shutil.copytree(CASES / "shop", self.work / "shop"))
            prefix = self.work / "prefix"
            built = compile_project(project, prefix, install(build, prefix))
            self.paths["SHOP_PROGRAM"] = built / "shop"

    def lines_of(self, name: str) -> list[str]:
        """What the case prints, with the names of variables in place of their values."""
        folder = self.work / f"case_{name}"
        folder.mkdir()
        values = {key: str(path) for key, path in self.paths.items()} | ports()
        text = subprocess.run(
            ["bash", "-c", f'source "$CASES/common.sh"; source "$0"; case_{name}', self.script],
            cwd=folder, env=os.environ | values | {"LC_ALL": "C", "no_proxy": "*"},
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            text=True, errors="replace", timeout=PATIENCE_SECONDS, check=False).stdout
        for key, value in ({"PWD": str(folder)} | values).items():
            text = re.sub(rf"(?<!\w){re.escape(value)}(?!\w)", f"${key}", text)
        return text.splitlines()


def compare(cases: Cases, name: str, pinned: list[str] | None) -> list[str]:
    """Requires the pinned lines, if the case has any, and returns all that it prints."""
    def fixed(lines: list[str]) -> list[str]:
        return [line for line in lines if not line.startswith(MORE)]

    seen = cases.lines_of(name)
    if pinned is not None:
        wrong = list(difflib.unified_diff(fixed(pinned), fixed(seen), "pinned", "now", lineterm=""))
        wrong += [f"-{line}" for line in pinned if line.startswith(MORE) and line not in seen]
        need(not wrong, "\n".join([f"case_{name}:", *wrong]))
    return seen


def record_behaviour(build: Build, work: Path) -> dict[str, list[str]]:
    pinned, groups = promised("behaviour"), [Cases(build, group, work) for group in GROUPS]
    return pinned | {name: compare(cases, name, pinned.get(name))
                     for cases in groups for name in cases.names}


def behaviour_checks(group: str, build: Build, work: Path) -> Iterator[Check]:
    pinned, cases = promised("behaviour"), cache(partial(Cases, build, group, work))
    gone = pinned.keys() - {name for each in GROUPS for name in names_of(each)}
    yield "no pinned case is gone", lambda: need(not gone, f"gone: {gone}")

    def check(name: str) -> None:
        compare(cases(), name, pinned[name])

    for name in names_of(group):
        if name in pinned:  # the others are younger than the last release
            yield name, partial(check, name)

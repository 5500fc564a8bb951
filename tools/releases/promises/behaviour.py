"""What the scripts of users rely on: the cases in tools/releases/test (see common.sh there)."""

import difflib
import os
import re
import shutil
import subprocess
from collections.abc import Callable, Iterator
from functools import cache, partial
from pathlib import Path

from promises.build import PATIENCE_SECONDS, RELEASES, Build, Release, need, releases
from promises.open_data import Check
from promises.servers import free_port
from promises.user_files import compile_project, install

CASES = RELEASES / "test"
GROUPS = ("simulator", "servers", "shop")
FILES_OF = "b4c874ca"  # the release whose scenario files the cases use
MORE = "has "  # a later build may print more lines that begin with this
PRINTED: dict[tuple[Build, str], list[str]] = {}  # a case runs once for all releases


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


def record_behaviour(build: Build, work: Path) -> dict[str, list[str]]:
    groups = [Cases(build, group, work) for group in GROUPS]
    return {name: cases.lines_of(name) for cases in groups for name in cases.names}


def restored(release: Release) -> dict[str, list[str]]:
    """The cases in which a release broke an earlier one, with what they print again."""
    path = release.folder / "restored_behaviour.txt"
    parts = re.split(r"^## (\w+)\n", path.read_text() if path.exists() else "", flags=re.MULTILINE)
    return {name: text.strip().splitlines() for name, text in zip(parts[1::2], parts[2::2])}


def compare(lines_of: Callable[[], list[str]], pinned: list[str],
            instead: list[str] | None) -> None:
    def fixed(lines: list[str]) -> list[str]:
        return [line for line in lines if not line.startswith(MORE)]

    seen = lines_of()
    wrong = list(difflib.unified_diff(instead or fixed(pinned), fixed(seen), "release", "now",
                                      lineterm=""))
    wrong += [f"-{line}" for line in pinned if line.startswith(MORE) and line not in seen]
    need(not wrong, "\n".join(wrong))


def behaviour_checks(group: str, build: Build, release: Release, work: Path) -> Iterator[Check]:
    if "behaviour" not in release.pins():
        return
    pinned, instead = release.pins()["behaviour"], restored(release)
    cases = cache(partial(Cases, build, group, work))

    def lines_of(name: str) -> list[str]:
        if (build, name) not in PRINTED:
            PRINTED[build, name] = cases().lines_of(name)
        return PRINTED[build, name]

    known = {name for each in GROUPS for name in names_of(each)}
    yield "no pinned case is gone", lambda: need(known >= {*pinned, *instead},
                                                 f"gone: {({*pinned, *instead} - known)}")
    for name in names_of(group):
        if name in pinned:  # the others are younger than the release
            yield name, partial(compare, partial(lines_of, name), pinned[name], instead.get(name))

"""The compiler's flags for each C and C++ file.

The build compiles most files through generated ones that include them: the unity file of a layer,
or the check of a header. So a file gets the flags of the generated file that includes it.
"""

import json
import pathlib
import re
import shlex
from typing import NamedTuple

from .files import CannotRun, Language, Source
from .runner import Runner

# Code that is compiled by another preset, another project or a script.
BUILT_ELSEWHERE = re.compile(r"(^|/)fuzz/|^tools/examples/|^scenarios/systems/")
# Where such code finds the headers for users.
PUBLIC_HEADERS = ("core/system", "tools/wavetank/include")
INCLUDE = re.compile(r'^#include "(.*)"', re.MULTILINE)
# Warnings are the compiler's job, and clang does not know all options of g++.
NOT_FOR_CLANG = re.compile(r"-W|--param=|-pedantic|-fmodule|-fdeps|-mtls-dialect|-c$")


class Command(NamedTuple):
    directory: str
    flags: list[str]
    unity: pathlib.Path | None = None  # the generated file that includes it


def prepare(runner: Runner) -> None:
    """Makes the build know new files, and generates the headers of the .proto files."""
    if not (runner.build / "compile_commands.json").exists():
        raise CannotRun(f"{runner.build} is not configured: run cmake --preset release")
    if not (runner.build / "build.ninja").exists():
        return

    def ninja(*arguments: str) -> str:
        ended = runner.run("ninja", "-C", runner.build, f"-j{runner.jobs}", *arguments)
        if ended.code != 0:
            raise CannotRun(f"ninja failed in {runner.build}:\n{ended.out}{ended.err}")
        return ended.out

    ninja("build.ninja")
    ninja("build.ninja", *re.findall(r"^([^/].*\.pb\.h):", ninja("-t", "targets", "all"), re.M))


def flags_of(command: str, file: str) -> list[str]:
    words = shlex.split(command)[1:]
    output = words.index("-o")
    del words[output:output + 2]
    # Without the precompiled header: clang cannot read that of g++, and it would hide an include
    # that is missing.
    while "-include" in words:
        del words[words.index("-include"):words.index("-include") + 2]
    return [word for word in words if word != file and not NOT_FOR_CLANG.match(word)]


class CompileCommands:
    def __init__(self, runner: Runner) -> None:
        prepare(runner)
        self._root = runner.root
        self._public = [f"-I{runner.root / folder}" for folder in PUBLIC_HEADERS]
        self._public += ["-isystem", str(runner.build / "library/include")]
        self._commands: dict[pathlib.Path, Command] = {}
        for entry in json.loads((runner.build / "compile_commands.json").read_text()):
            command = Command(entry["directory"], flags_of(entry["command"], entry["file"]))
            file = pathlib.Path(entry["directory"], entry["file"]).resolve()
            if not file.is_relative_to(runner.build):
                self._commands.setdefault(file, command)
            elif {"Unity", "header_check"} & set(file.parts):
                for name in INCLUDE.findall(file.read_text()):
                    self._commands.setdefault((runner.root / name).resolve(),
                                              command._replace(unity=file))

    def of(self, source: Source) -> Command | None:
        """A header, or code that is built elsewhere, may borrow the flags of a file near it."""
        file = self._root / source.path
        if file in self._commands:
            return self._commands[file]
        if not source.is_header and not BUILT_ELSEWHERE.search(source.path):
            return None
        for folder in file.parents:
            near = [(other.parent == file.parent, len(command.flags), command)
                    for other, command in self._commands.items()
                    if other.is_relative_to(folder)
                    and (other.suffix == ".c") == (source.language == Language.C)]
            if near:
                directory, flags, _ = max(near, key=lambda each: (each[:2], each[2][:2]))[-1]
                return Command(directory, flags + self._public)
        return None

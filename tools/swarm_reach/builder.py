"""Links the program again with other objects for some files of the core."""

import json
import pathlib
import shlex
import subprocess
from collections.abc import Mapping

ROOT = pathlib.Path(__file__).resolve().parents[2]


def layer_of(file: str) -> str:
    return "/".join(file.split("/")[:2])


def output_of(*command: str | pathlib.Path, cwd: pathlib.Path = ROOT) -> str:
    return subprocess.run(command, cwd=cwd, check=True, capture_output=True, text=True).stdout


class Builder:
    """Uses the commands of the build. Its layers for mutants have an object for each file."""

    def __init__(self, build: pathlib.Path, scratch: pathlib.Path) -> None:
        self.build = build
        self.scratch = scratch
        self.commands: dict[str, list[str]] = {}
        self.objects: dict[str, str] = {}
        for entry in json.loads((build / "compile_commands.json").read_text()):
            if "_objects.dir/" in entry["command"] and entry["file"].startswith(f"{ROOT}/core/"):
                words = shlex.split(entry["command"])
                file = str(pathlib.Path(entry["file"]).relative_to(ROOT))
                self.commands[file] = words[:words.index("-o")]
                self.objects[file] = words[words.index("-o") + 1]
        output_of("ninja", "wavetank", *self.objects.values(), cwd=build)
        last = output_of("ninja", "-t", "commands", "-s", "wavetank", cwd=build)
        self.linker = shlex.split(last.split("&&")[1])

    def compile(self, file: str, source: pathlib.Path, target: pathlib.Path, *flags: str) -> str:
        output_of(*self.commands[file], "-Og", "-g0", "-w", *flags, "-c", source, "-o", target,
                  cwd=self.build)
        return str(target)

    def link(self, replaced: Mapping[str, str], program: pathlib.Path, *more: str) -> None:
        """The objects come before the libraries, so the linker takes nothing of their layers."""
        layers = set(map(layer_of, replaced))
        objects = [replaced.get(file, own) for file, own in self.objects.items()
                   if layer_of(file) in layers]
        at = self.linker.index("-o")
        output_of(*self.linker[:at], *objects, *more, "-s", "-o", program, *self.linker[at + 2:],
                  cwd=self.build)

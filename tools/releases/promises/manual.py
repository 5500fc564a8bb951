"""The commands of a release's manual, with today's programs. tools/readme runs today's manual."""

import difflib
import re
import tempfile
from collections.abc import Callable
from pathlib import Path

from promises.build import ROOT, Release, has_commit
from promises.own_tests import MAY_FAIL, unpack

# Their runs and figures may change with a release, but not their verdicts.
SIMULATES = re.compile(r"\S (run|test|hunt|replay|shrink|explain|measure|check)\b|findings\.sh")
EXIT_CODE = re.compile(r" +# exit code (\d+)$")


def commands_in(page: Path) -> list[tuple[int, str, str]]:
    """The line, the words and the output of each command in a `console` block."""
    text = page.read_text() if page.exists() else ""
    return [(text.count("\n", 0, block.start(1) + found.start()) + 1,
             EXIT_CODE.sub("", found[1]), found[2])
            for block in re.finditer(r"```console\n(.*?)```", text, re.S)
            for found in re.finditer(r"^\$ (.*)\n((?:(?!\$ ).*\n)*)", block[1], re.M)]


def meaning(command: str, output: str) -> list[str]:
    if not SIMULATES.search(command):
        return output.splitlines()
    verdicts = re.findall(r"\b(?:PASS|FAIL|UNKNOWN)\b|^\d$", output, re.M)
    return list(dict.fromkeys(verdicts)) or ["some output" if output else "no output"]


def broken_commands(release: Release, run: Callable[[str, Path], str],
                    normal: Callable[[str], str]) -> int:
    """Runs each page that has other commands or inputs today. Prints what is not as it was."""
    if not has_commit(release.commit):
        print(f"NOT RUN  the manual of {release.name}: git lacks its commit")
        return 0
    wrong, allowed = 0, release.exceptions(MAY_FAIL)
    with tempfile.TemporaryDirectory() as work:
        top = Path(work)
        changed = unpack(release, ROOT, top)
        pages = sorted(top.rglob("*.md"))
        (top / "build").symlink_to(ROOT / "build")
        for page in pages:
            name, commands = str(page.relative_to(top)), commands_in(page)
            words = {word for _, command, _ in commands for word in command.split()}
            today = [each[1:] for each in commands_in(ROOT / name)]
            if not commands or ([each[1:] for each in commands] == today and not words & changed):
                continue
            print(f"{name} of {release.name}: {len(commands)} commands")
            for line, command, said in commands:
                printed, excuse = run(command, top), allowed.get(f"{name}:{line}")
                difference = list(difflib.unified_diff(
                    meaning(command, normal(said)), meaning(command, normal(printed)),
                    f"{name}:{line} of {release.name}: {command}", "now", lineterm=""))
                if difference and not (excuse and re.search(excuse[0], printed)):
                    wrong += 1
                    print("\n".join(difference))
    return wrong

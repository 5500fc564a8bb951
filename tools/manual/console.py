"""Reads and runs the commands in the `console` blocks of a Markdown file."""

import contextlib
import dataclasses
import random
import re
import socket
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

PROGRAM = "build/release/wavetank"
BLOCK = re.compile(r"```console\n(.*?)```", re.DOTALL)
PORTS = range(7001, 7700)  # of the clusters in the manual
# Exits with the code of the first part of the command that fails, also before a `|` or a `;`.
# `head` reads all of its input, so that no program ends by SIGPIPE.
SCRIPT = """set -o pipefail
head() { command head "$@" && cat >/dev/null; }
first_failure=; trap 'first_failure=${first_failure:-$?}' ERR
%s
exit "${first_failure:-$?}"
"""


def commands_in(block: str) -> list[tuple[str, str]]:
    """Each command, with the output that the block shows for it."""
    parts = re.split(r"^\$ (.*)$", block, flags=re.MULTILINE)
    return list(zip(parts[1::2], parts[2::2]))


def stated_code(command: str) -> int:
    stated = re.search(r" +# exit code (\d+)$", command)
    return int(stated[1]) if stated else 0


def run(command: str, folder: Path) -> subprocess.CompletedProcess[str]:
    # Not a pipe, which a server that the command has started would keep open.
    with tempfile.TemporaryFile("w+", errors="replace") as errors:
        done = subprocess.run(["bash", "-c", SCRIPT % command], cwd=folder, text=True, check=False,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors)
        errors.seek(0)
        done.stderr = errors.read()
    done.stdout = done.stdout.strip("\n")  # the first line keeps its indentation
    return done


@dataclasses.dataclass(frozen=True)
class Place:
    """Where the commands run. By default, that is as the page says."""
    program: str = PROGRAM
    folder: str = "/tmp"
    first_port: int = PORTS.start

    def moved(self, text: str) -> str:
        text = re.sub(r"(--port |127\.0\.0\.1:)(7\d{3})\b",
                      lambda found: f"{found[1]}{int(found[2]) - PORTS.start + self.first_port}",
                      text)
        return text.replace("/tmp/", f"{self.folder}/").replace(PROGRAM, self.program)


def free_ports() -> int:
    """The first of as many as PORTS has. They are below those that other tests take."""
    for first in random.sample(range(10000, 19000), 100):
        with contextlib.suppress(OSError):
            for port in range(first, first + len(PORTS)):
                with socket.socket() as probe:
                    probe.bind(("127.0.0.1", port))
            return first
    raise OSError("no free ports")


@contextlib.contextmanager
def elsewhere(program: str, root: Path) -> Iterator[Place]:
    """A temporary folder and free ports. Clusters that still run at the end are killed."""
    with tempfile.TemporaryDirectory() as folder:
        try:
            yield Place(program, folder, free_ports())
        finally:
            for file in Path(folder).rglob("cluster.textproto"):
                subprocess.run([program, "cluster", "kill", "--dir", file.parent], cwd=root,
                               capture_output=True, check=False)

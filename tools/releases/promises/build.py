"""The programs of one build, and the pinned releases."""

import dataclasses
import json
import os
import subprocess
import tarfile
from pathlib import Path

RELEASES = Path(__file__).resolve().parent.parent
ROOT = RELEASES.parent.parent
PATIENCE_SECONDS = 240  # only so that a program that hangs is reported

Word = str | int | Path


class Broken(Exception):
    """A promise is not kept."""


def need(condition: object, why: str) -> None:
    if not condition:
        raise Broken(why)


def attempt(*words: Word, cwd: Path | None = None) -> subprocess.CompletedProcess[str]:
    return subprocess.run([str(word) for word in words], capture_output=True, text=True,
                          errors="replace", stdin=subprocess.DEVNULL, timeout=PATIENCE_SECONDS,
                          cwd=cwd, check=False)


def run(*words: Word, code: int = 0, cwd: Path | None = None) -> str:
    """The standard output of a command that must end with `code`."""
    done = attempt(*words, cwd=cwd)
    need(done.returncode == code, f"`{' '.join(map(str, words))}` ends with {done.returncode}, "
                                  f"not {code}:\n{done.stdout[-1500:]}{done.stderr[-1500:]}")
    return done.stdout


@dataclasses.dataclass(frozen=True)
class Build:
    folder: Path  # such as build/release
    source: Path  # the checkout that it was built from

    @property
    def wavetank(self) -> Path:
        return self.folder / "wavetank"

    def application(self, name: str) -> Path:
        return self.folder / "applications" / name

    def has_option(self, command: str, option: str) -> bool:
        return option in run(self.wavetank, command, "--help")

    def has_command(self, command: str) -> bool:
        return attempt(self.wavetank, command, "--help").returncode == 0


@dataclasses.dataclass(frozen=True)
class Release:
    folder: Path
    commit: str
    date: str  # of the commit, in UTC

    @property
    def name(self) -> str:
        return self.folder.name

    def unpack(self, part: str, target: Path) -> Path:
        with tarfile.open(self.folder / f"{part}.tar.xz") as archive:
            # Newer versions of Python ask for a filter; older ones have none.
            setattr(archive, "extraction_filter", getattr(tarfile, "data_filter", None))
            archive.extractall(target)
        return target

    def exceptions(self, name: str) -> dict[str, list[str]]:
        """The rows `SUBJECT | ...` of a list beside the pinned files, by their subjects."""
        path = self.folder / name
        lines = path.read_text().splitlines() if path.exists() else []
        rows = [[cell.strip() for cell in line.split(" | ")] for line in lines
                if line.strip() and not line.startswith("#")]
        return {row[0]: row[1:] for row in rows}


def releases() -> list[Release]:
    """All pinned releases, the oldest first."""
    found = [Release(path.parent, **json.loads(path.read_text()))
             for path in RELEASES.glob("*/release.json")]
    need(found, f"no release is pinned in {RELEASES}")
    return sorted(found, key=lambda release: release.date)


def pack(folder: Path, target: Path) -> None:
    def anonymous(info: tarfile.TarInfo) -> tarfile.TarInfo:
        info.uid = info.gid = info.mtime = 0
        info.uname = info.gname = ""
        return info

    with tarfile.open(target, "w:xz") as archive:
        for entry in sorted(os.listdir(folder)):
            archive.add(folder / entry, entry, filter=anonymous)


def build_of(commit: str, only_wavetank: bool = False) -> Build:
    """Builds a commit in out/releases, where it stays for the next time."""
    full = run("git", "rev-parse", "--verify", commit + "^{commit}", cwd=ROOT).strip()
    source = ROOT / "out/releases" / full[:12]
    if not source.exists():
        run("git", "clone", "--quiet", "--no-checkout", ROOT, source)
    run("git", "checkout", "--quiet", full, cwd=source)
    applications = [path.parent.name for path in source.glob("*/applications/*/main.cc")]
    server = ["wavetank_server"] if (source / "tools/wavetank/server_main.cc").exists() else []
    library = ["wavetank_library"] if (source / "tools/cmake/library.cmake").exists() else []
    targets = " ".join(["wavetank"] + ([] if only_wavetank else server + library + applications))
    steps = f"source tools/lib.sh; install_packages; build release {targets}"
    built = subprocess.run(["bash", "-euo", "pipefail", "-c", steps], cwd=source, check=False)
    need(built.returncode == 0, f"{commit} cannot be built")
    return Build(source / "build/release", source)

"""The programs of one build, and the pinned releases."""

import dataclasses
import io
import json
import os
import re
import subprocess
import tarfile
from pathlib import Path
from typing import Any

RELEASES = Path(__file__).resolve().parent.parent
ROOT = RELEASES.parent.parent
PACKED_PINS = "pins.tar.xz"
PATIENCE_SECONDS = 240  # only so that a program that hangs is reported

Word = str | int | Path


class Broken(Exception):
    """A promise is not kept."""


def need(condition: object, why: str) -> None:
    if not condition:
        raise Broken(why)


def attempt(*words: Word, cwd: Path | None = None,
            patience: int | None = PATIENCE_SECONDS) -> subprocess.CompletedProcess[str]:
    return subprocess.run([str(word) for word in words], capture_output=True, text=True,
                          errors="replace", stdin=subprocess.DEVNULL, timeout=patience,
                          cwd=cwd, check=False)


def run(*words: Word, code: int = 0, cwd: Path | None = None,
        patience: int | None = PATIENCE_SECONDS) -> str:
    """The standard output of a command that must end with `code`."""
    done = attempt(*words, cwd=cwd, patience=patience)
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

    def setting(self, name: str) -> str:
        cache = (self.folder / "CMakeCache.txt").read_text()
        return "".join(re.findall(rf"^{name}:\w+=(.*)$", cache, re.MULTILINE))

    def has_option(self, command: str, option: str) -> bool:
        return (option in run(self.wavetank, command, "--help")
                or option in attempt(self.wavetank, command, "--help=all").stdout)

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
            extract(archive, target)
        return target

    def pins(self) -> dict[str, Any]:
        """What `pin` has recorded as PART.json, by part. Up to 0.3.0, these are packed."""
        files = {path.name: path.read_bytes() for path in self.folder.glob("*.json")}
        if (self.folder / PACKED_PINS).exists():
            with tarfile.open(self.folder / PACKED_PINS) as archive:
                files |= files_in(archive)
        return {Path(name).stem: json.loads(text) for name, text in sorted(files.items())}

    def exceptions(self, name: str) -> dict[str, list[str]]:
        """The rows `SUBJECT | ...` of a list beside the pinned files, by their subjects."""
        path = self.folder / name
        lines = path.read_text().splitlines() if path.exists() else []
        rows = [[cell.strip() for cell in line.split(" | ")] for line in lines
                if line.strip() and not line.startswith("#")]
        return {row[0]: row[1:] for row in rows}


def releases(folder: Path = RELEASES) -> list[Release]:
    """All pinned releases, the oldest first."""
    found = [Release(path.parent, **json.loads(path.read_text()))
             for path in folder.glob("*/release.json")]
    need(found, f"no release is pinned in {folder}")
    return sorted(found, key=lambda release: release.date)


def promised(part: str) -> dict[str, Any]:
    """What all releases together promise of `interface` or `behaviour`."""
    return dict(json.loads((RELEASES / f"{part}.json").read_text()))


def extract(archive: tarfile.TarFile, target: Path) -> None:
    # Newer versions of Python ask for a filter; older ones have none.
    setattr(archive, "extraction_filter", getattr(tarfile, "data_filter", None))
    archive.extractall(target)


def files_in(archive: tarfile.TarFile) -> dict[str, bytes]:
    streams = ((member.name, archive.extractfile(member)) for member in archive if member.isfile())
    return {name: stream.read() for name, stream in streams if stream}


def has_commit(commit: str) -> bool:
    """A shallow clone or an exported tree may lack it."""
    return attempt("git", "cat-file", "-e", commit + "^{commit}", cwd=ROOT).returncode == 0


def sources_of(commit: str) -> tarfile.TarFile:
    done = subprocess.run(["git", "archive", commit], capture_output=True, cwd=ROOT, check=False)
    need(done.returncode == 0, done.stderr.decode(errors="replace"))
    return tarfile.open(fileobj=io.BytesIO(done.stdout))


def pack(folder: Path, target: Path) -> None:
    def anonymous(info: tarfile.TarInfo) -> tarfile.TarInfo:
        info.uid = info.gid = info.mtime = 0
        info.uname = info.gname = ""
        return info

    with tarfile.open(target, "w:xz") as archive:
        for entry in sorted(os.listdir(folder)):
            archive.add(folder / entry, entry, filter=anonymous)


def build_of(commit: str, only_wavetank: bool = False) -> Build:
    """Builds a commit in out/releases, where it stays for the next time. The program alone is not
    optimized, which saves a third of the time."""
    full = run("git", "rev-parse", "--verify", commit + "^{commit}", cwd=ROOT).strip()
    source = ROOT / "out/releases" / full[:12]
    if not source.exists():
        run("git", "clone", "--quiet", "--no-checkout", ROOT, source)
    run("git", "checkout", "--quiet", full, cwd=source)
    applications = [path.parent.name for path in source.glob("*/applications/*/main.cc")]
    server = ["wavetank_server"] if (source / "tools/wavetank/server_main.cc").exists() else []
    library = ["wavetank_library"] if (source / "tools/cmake/library.cmake").exists() else []
    targets = " ".join(["wavetank"] + ([] if only_wavetank else server + library + applications))
    flags = ("-DWAVETANK_OPTIMIZE=-O0 -DWAVETANK_OPTIMIZE_COLD=-O0" if only_wavetank
             else "-UWAVETANK_OPTIMIZE -UWAVETANK_OPTIMIZE_COLD")
    steps = (f"source tools/lib.sh; install_packages; cmake --preset release {flags} >/dev/null; "
             f"build release {targets}")
    built = subprocess.run(["bash", "-euo", "pipefail", "-c", steps], cwd=source, check=False)
    need(built.returncode == 0, f"{commit} cannot be built")
    return Build(source / "build/release", source)

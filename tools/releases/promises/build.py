"""The programs of one build, and the pinned releases."""

import dataclasses
import json
import os
import subprocess
import tarfile
from pathlib import Path

RELEASES = Path(__file__).resolve().parent.parent
ROOT = RELEASES.parent.parent
BREAKS = RELEASES / "breaks.txt"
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


def releases(folder: Path = RELEASES) -> list[Release]:
    """All pinned releases, the oldest first."""
    found = [Release(path.parent, **json.loads(path.read_text()))
             for path in folder.glob("*/release.json")]
    need(found, f"no release is pinned in {folder}")
    return sorted(found, key=lambda release: release.date)


def extract(archive: tarfile.TarFile, target: Path) -> None:
    # Newer versions of Python ask for a filter; older ones have none.
    setattr(archive, "extraction_filter", getattr(tarfile, "data_filter", None))
    archive.extractall(target)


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
    targets = "wavetank" if only_wavetank else "wavetank wavetank_library"  # and the applications
    flags = ("-DWAVETANK_OPTIMIZE=-O0 -DWAVETANK_OPTIMIZE_COLD=-O0" if only_wavetank
             else "-UWAVETANK_OPTIMIZE -UWAVETANK_OPTIMIZE_COLD")
    steps = ("unset WAVETANK_WERROR; "  # the compiler may be newer than the commit
             f"source tools/lib.sh; install_packages; cmake --preset release {flags} >/dev/null; "
             f"build release {targets}")
    built = subprocess.run(["bash", "-euo", "pipefail", "-c", steps], cwd=source, check=False)
    need(built.returncode == 0, f"{commit} cannot be built")
    return Build(source / "build/release", source)

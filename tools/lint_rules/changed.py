"""The files that differ from an earlier commit."""

import pathlib
import subprocess

from releases.promises.build import Broken, releases

from .files import CannotRun, Source


def newest_release(root: pathlib.Path) -> str:
    try:
        return releases(root / "tools/releases")[-1].commit
    except Broken as error:
        raise CannotRun(str(error)) from error


def changed_since(commit: str, root: pathlib.Path, sources: list[Source]) -> list[Source]:
    """Tracked or not. Without the commit in git, all files count as changed."""
    listings = [subprocess.run(["git", *words], cwd=root, capture_output=True, text=True)
                for words in (["ls-tree", "-r", "-z", "--name-only", commit],
                              ["diff", "--relative", "--no-renames", "-z", "--name-only", commit])]
    if any(listing.returncode != 0 for listing in listings):
        print(f"lint: git does not have the commit {commit}, so all files are checked")
        return sources
    print(f"lint: only the files that differ from the commit {commit}")
    earlier, changed = (set(listing.stdout.split("\0")) for listing in listings)
    same = earlier - changed
    return [source for source in sources if source.path not in same]

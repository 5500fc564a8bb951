"""The files that differ from the newest pinned release, which has passed the linters."""

import pathlib
import subprocess

from releases.promises.build import Broken, releases

from .files import CannotRun, Source


def changed_since_release(root: pathlib.Path, sources: list[Source]) -> list[Source]:
    """Tracked or not. Without the release's commit in git, all files count as changed."""
    try:
        release = releases(root / "tools/releases")[-1]
    except Broken as error:
        raise CannotRun(str(error)) from error
    listings = [subprocess.run(["git", *words], cwd=root, capture_output=True, text=True)
                for words in (["ls-tree", "-r", "-z", "--name-only", release.commit],
                              ["diff", "--relative", "--no-renames", "-z", "--name-only",
                               release.commit])]
    if any(listing.returncode != 0 for listing in listings):
        print(f"lint: git does not have release {release.name}, so all files are checked")
        return sources
    released, changed = (set(listing.stdout.split("\0")) for listing in listings)
    same = released - changed
    return [source for source in sources if source.path not in same]

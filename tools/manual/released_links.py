"""Finds the pages and headings that a release linked to, and that today's manual has lost.

People have copied those links, and the messages of the released programs name those pages.
"""

import pathlib
import re
import subprocess
import tempfile
from collections.abc import Iterator

from manual.links import anchors, documents, links, only_forwards, prose

FIRST_RELEASE = "0.4.0"  # the manual was rearranged freely before it
NAMED_PAGE = r"[A-Za-z_/-]+\.md(#[a-z0-9_-]+)?"


def git(root: pathlib.Path, *words: str) -> bytes:
    return subprocess.run(["git", *words], cwd=root, stdout=subprocess.PIPE, check=True).stdout


def targets(root: pathlib.Path, commit: str) -> set[tuple[str, str]]:
    """As (path, anchor): the files of docs/, and the pages that documents and sources name."""
    with tempfile.TemporaryDirectory() as folder:
        old = pathlib.Path(folder)
        subprocess.run(["tar", "-x", "-C", old], check=True,
                       input=git(root, "archive", commit, "--", "docs", "*.md"))
        found = {(path, "") for path in (old / "docs").iterdir()}
        found |= {(target, anchor) for page in documents(old) for _, line in prose(page)
                  for _, target, anchor in links(page, line)}
        named = git(root, "grep", "-hoIE", NAMED_PAGE, commit).decode()
        found |= {(old / path, anchor) for path, anchor in re.findall(r"([^#\n]+)#?(.*)", named)}
        # Tests name pages that never existed.
        return {(str(path.relative_to(old)), anchor) for path, anchor in found
                if path.is_relative_to(old) and path.is_file()
                and (not anchor or anchor in anchors(path))}


def lost_targets(root: pathlib.Path, release: str, commit: str) -> Iterator[str]:
    for name, anchor in sorted(targets(root, commit)):
        if not (root / name).exists():
            yield f"{name}: release {release} links to it; leave a page that names the new place"
        elif anchor and anchor not in anchors(root / name) and not only_forwards(root / name):
            yield (f"{name}: release {release} links to #{anchor}; keep the heading, or put "
                   f'<a id="{anchor}"></a> where its subject is now')

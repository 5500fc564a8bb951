"""Finds broken links in the Markdown files, and pages of the manual that its index lacks.

It reads the Markdown that this project writes: inline links and pictures, link definitions,
headings with `#`, and `<a id="...">`. Anchors are made as on GitHub. Links to other sites are not
followed.
"""

import collections
import functools
import os
import pathlib
import re
import urllib.parse
from collections.abc import Iterator

INDEX = "docs/README.md"
NOT_SOURCES = {"build", "out", "hunt"}  # at the top of the repository
LINK = re.compile(r"\]\(\s*<?([^)\s>]+)|^ {0,3}\[[^\]]+\]:\s+<?([^\s>]+)")


def documents(root: pathlib.Path) -> Iterator[pathlib.Path]:
    for folder, folders, files in os.walk(root):
        skipped = {"node_modules", *(NOT_SOURCES if folder == str(root) else ())}
        folders[:] = sorted(name for name in folders
                            if name not in skipped and not name.startswith("."))
        yield from (pathlib.Path(folder, name) for name in sorted(files) if name.endswith(".md"))


def prose(document: pathlib.Path) -> Iterator[tuple[int, str]]:
    """The lines outside of fenced code, with their numbers."""
    fenced = False
    for number, line in enumerate(document.read_text(encoding="utf-8").splitlines(), 1):
        if line.lstrip().startswith("```"):
            fenced = not fenced
        elif not fenced:
            yield number, line


@functools.cache
def anchors(document: pathlib.Path) -> set[str]:
    found = set()
    seen: collections.Counter[str] = collections.Counter()
    for _, line in prose(document):
        found.update(re.findall(r'<a id="([^"]+)">', line))
        if heading := re.match(r"#{1,6} +(.*)", line):
            title = re.sub(r"\]\([^)]*\)|</?a\b[^>]*>", "", heading[1]).strip()
            anchor = re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-")
            found.add(f"{anchor}-{seen[anchor]}" if seen[anchor] else anchor)
            seen[anchor] += 1
    return found


def links(document: pathlib.Path, line: str) -> Iterator[tuple[str, pathlib.Path, str]]:
    """The relative links of a line: as written, the file, and the anchor."""
    for match in LINK.finditer(re.sub(r"`[^`]*`", "code", line)):
        written = match[1] or match[2]
        url = urllib.parse.urlsplit(written)
        if not url.scheme and not url.netloc:
            target = document.parent / urllib.parse.unquote(url.path) if url.path else document
            # Like a browser, this removes `..` without a look at symbolic links.
            target = pathlib.Path(os.path.normpath(target))
            yield written, target, urllib.parse.unquote(url.fragment)


def broken_links(root: pathlib.Path) -> Iterator[str]:
    for document in documents(root):
        for number, line in prose(document):
            place = f"{document.relative_to(root)}:{number}"
            for written, target, anchor in links(document, line):
                if not target.exists():
                    yield f"{place}: the link {written} leads to no file"
                elif anchor and target.suffix == ".md" and anchor not in anchors(target):
                    yield f"{place}: the link {written} leads to no heading"


def unlisted_pages(root: pathlib.Path) -> Iterator[str]:
    index = root / INDEX
    listed = {target for _, line in prose(index) if line.startswith("|")
              for _, target, _ in links(index, line)}
    for page in documents(root / "docs"):
        if page != index and page not in listed:
            yield f"{INDEX}: the table of pages lacks {page.relative_to(root)}"


def mistakes(root: pathlib.Path) -> list[str]:
    return [*broken_links(root), *unlisted_pages(root)]

"""The page as a list of sections. A comment begins each, so that one can be replaced alone."""

import pathlib
import re

TITLES = {
    "cluster": "Throughput of real servers",
    "compare": "Beside etcd and libraft",
    "costs": "Memory, and the cost of recording",
    "prediction": "Errors of the prediction",
    "simulator": "Speed of the simulator",
    "gains": "Beside release 0.2.0",
    "bugs": "Known bugs caught",
}

SIGNATURE = "<!-- Written by bench/figures. Changes by hand are lost. -->"
HEAD = f"""{SIGNATURE}
# Figures

`bench/figures` measures everything on this page and writes it. `bench/figures PART` does so for one
section. [Measuring throughput](throughput.md) explains the terms, and how to measure your cluster.
"""


class NotThePage(Exception):
    """The file has other content, which writing the page would destroy."""


def read(file: pathlib.Path) -> dict[str, str]:
    """The texts of the sections, by part. A file that does not exist has none."""
    text = file.read_text(encoding="utf-8", errors="replace") if file.exists() else ""
    if text and not text.startswith(SIGNATURE):
        raise NotThePage(f"'{file}' was not written by this command; remove it, or use --page")
    pieces = re.split(r"^<!-- part: (\w+) -->\n## .*\n", text, flags=re.MULTILINE)
    return {name: body.strip() for name, body in zip(pieces[1::2], pieces[2::2])}


def replace(file: pathlib.Path, name: str, text: str) -> None:
    """Writes the page with this text for one part. The other sections stay as they are."""
    sections = {**read(file), name: text.strip()}
    pieces = [HEAD]
    for part, title in TITLES.items():
        body = sections.get(part, f"Not measured. `bench/figures {part}` fills this section.")
        pieces.append(f"<!-- part: {part} -->\n## {title}\n\n{body}\n")
    file.parent.mkdir(parents=True, exist_ok=True)
    unfinished = file.with_name(file.name + ".new")
    unfinished.write_text("\n".join(pieces), encoding="utf-8")
    unfinished.replace(file)

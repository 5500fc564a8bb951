"""The page as a list of sections. A comment begins each, so that one can be replaced alone."""

import pathlib
import re

from .noise import PERCENT_MAX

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

Figures are medians. A round is repeated if steal time or other load exceeds {PERCENT_MAX} %, never
because of its result. Compare figures only within a section: the machine's speed drifts, and
clients and warm-ups differ.
*Memory* is the peak of the largest server, and *CPU* the time of all servers for one message.
"""

HEADLINE = re.compile(r"(?<=<!-- headline: begin -->\n).*?(?=<!-- headline: end -->)", re.DOTALL)
# The README quotes the first paragraph of these parts if it begins so, and adds the remark.
QUOTED = [("bugs", r"\d+ of", " The swarm was tuned with these bugs at hand."),
          ("cluster", "With", ""), ("compare", "Wavetank commits", "")]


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
    pieces = [f"<!-- part: {part} -->\n## {title}\n\n{sections[part]}\n"
              for part, title in TITLES.items() if part in sections]
    write(file, "\n".join([HEAD, *pieces]))


def with_headline(readme: pathlib.Path, file: pathlib.Path) -> str:
    """The text of the README, with the figures of this page between its markers."""
    sections, lines, cores = read(file), "", set()
    for part, start, remark in QUOTED:
        if re.match(start, text := sections.get(part, "")):
            lines += "- " + " ".join(text.split("\n\n")[0].split()) + remark + "\n"
            cores.update(re.findall(r"(\d+)\scores,", text))
    head = f"Measured on one machine with {' or '.join(sorted(cores))} cores:\n\n"
    text, found = HEADLINE.subn(lambda _: head + lines, readme.read_text(encoding="utf-8"))
    if not found:
        raise NotThePage(f"'{readme}' lacks <!-- headline: begin --> and <!-- headline: end -->")
    return text


def write(file: pathlib.Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    unfinished = file.with_name(file.name + ".new")
    unfinished.write_text(text, encoding="utf-8")
    unfinished.replace(file)

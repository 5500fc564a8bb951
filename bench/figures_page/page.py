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
    "start": "Time to build and test",
    "release": "Speed of the search",
    "published": "Published bugs of packaged servers",
    "upstream": "Bugs of other Rafts caught",
    "depth": "Deep bugs in servers that show little",
    "bugs": 'Planted bugs caught',
}

SIGNATURE = "<!-- Written by bench/figures. Changes by hand are lost. -->"
HEAD = f"""{SIGNATURE}
# Figures

This page has our own measurements of Wavetank: the speed of real servers and of the simulator, and
the number of real and of planted bugs that its checks catch. To measure your own cluster, see
[Measuring throughput](throughput.md).

## Method

Each speed, latency and memory size is the median of several measurements, its *repeats*. Real
servers are started anew for each repeat. They share one machine and one disk with their clients,
which slows down large clusters. Compare figures only within one section, because the machine's
speed drifts, and the sections use different clients and warm-ups. For this reason, the sections
that repeat a load show only ratios or percentages.

Each section ends with the commit on which it was measured. A section is measured again only when
the code that it measures has changed, so the sections can be from different commits.

Speeds are measured in periods, called *rounds*. A round is done again if other programs have used
over {PERCENT_MAX} % of the processors meanwhile, or if the host has taken that much time from the
virtual machine (*steal time*). No measurement is dropped because of its result.

The tables of real servers use these terms:

- A *message* is one write of a client. It counts when a majority has synced it to disk and the
  client has the answer. A size, such as 4 B, is that of the written value.
- *In flight* is the number of messages that wait for their answers at the same time.
- *p50* and *p99* are percentiles of the time from a request to its answer.
  *Slowest* is the maximum of that time.
- *Memory* is the peak resident memory of the server that needed most.
- *CPU* is the processor time that all servers together spend on one message.
"""
# A paragraph that begins so stands once, below the head, if it is the same in all sections.
SHARED = ("Hardware: ", "Build: ")

HEADLINE = re.compile(r"(?<=<!-- headline: begin -->\n).*?(?=<!-- headline: end -->)", re.DOTALL)
# The README quotes the first paragraph of these parts if it begins so, and adds the remark.
QUOTED = [("published", r"\d+ of", " They were at hand while the swarm was written."),
          ("upstream", r"\d+ of", ""),
          ("bugs", r"\d+ of", " These bugs are model-written, and were at hand while the checks "
           "were written."),
          ("cluster", "With", ""), ("compare", "Wavetank commits", "")]


class NotThePage(Exception):
    """The file has other content, which writing the page would destroy."""


def shared_in(text: str) -> list[str]:
    return [paragraph for paragraph in text.strip().split("\n\n") if paragraph.startswith(SHARED)]


def read(file: pathlib.Path) -> dict[str, str]:
    """The texts of the sections, by part. A file that does not exist has none."""
    text = file.read_text(encoding="utf-8", errors="replace") if file.exists() else ""
    if text and not text.startswith(SIGNATURE):
        raise NotThePage(f"'{file}' was not written by this command; remove it, or use --page")
    pieces = re.split(r"^<!-- part: (\w+) -->\n## .*\n", text, flags=re.MULTILINE)
    shared = shared_in(pieces[0])
    return {name: "\n\n".join([body.strip(), *shared])
            for name, body in zip(pieces[1::2], pieces[2::2])}


def replace(file: pathlib.Path, name: str, text: str) -> None:
    """Writes the page with this text for one part. The other sections stay as they are."""
    sections = {**read(file), name: text.strip()}
    shared = [paragraph for paragraph in shared_in(text)
              if all(paragraph in shared_in(body) for body in sections.values())]
    for paragraph in shared:
        sections = {part: body.replace("\n\n" + paragraph, "") for part, body in sections.items()}
    pieces = [f"<!-- part: {part} -->\n## {title}\n\n{sections[part]}\n"
              for part, title in TITLES.items() if part in sections]
    write(file, "\n".join([HEAD, *(paragraph + "\n" for paragraph in shared), *pieces]))


def with_headline(readme: pathlib.Path, file: pathlib.Path) -> str:
    """The text of the README, with the figures of this page between its markers."""
    sections, lines, cores = read(file), "", set()
    for part, start, remark in QUOTED:
        if re.match(start, text := sections.get(part, "")):
            lines += "- " + " ".join(text.split("\n\n")[0].split()) + remark + "\n"
            cores.update(re.findall(r"(\d+)\scores,", text))
    head = f"Measured on machines with {' or '.join(sorted(cores))} cores:\n\n"
    text, found = HEADLINE.subn(lambda _: head + lines, readme.read_text(encoding="utf-8"))
    if not found:
        raise NotThePage(f"'{readme}' lacks <!-- headline: begin --> and <!-- headline: end -->")
    return text


def write(file: pathlib.Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    unfinished = file.with_name(file.name + ".new")
    unfinished.write_text(text, encoding="utf-8")
    unfinished.replace(file)

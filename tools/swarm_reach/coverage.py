"""Which lines of the core the swarm runs."""

import collections
import concurrent.futures
import json
import os
import pathlib
from typing import NamedTuple

from swarm_reach import reasons
from swarm_reach.builder import ROOT, Builder, layer_of, output_of

# Workers are killed, or end without exit handlers. Both would lose their counts.
KEEP_COUNTS = """
#include <signal.h>
extern "C" {
void __gcov_dump();
[[noreturn]] void __real__exit(int);
int __real_kill(int, int);
void __wrap__exit(int code) { __gcov_dump(); __real__exit(code); }
int __wrap_kill(int id, int which) { return __real_kill(id, which == SIGKILL ? SIGRTMAX : which); }
}
const auto before = signal(SIGRTMAX, __wrap__exit);
"""


class Line(NamedTuple):
    file: str
    number: int
    function: str
    text: str
    is_reached: bool


def lines_of(file: str, target: str) -> list[Line]:
    """A closing brace is only the way out for an exception, so it does not count."""
    told = json.loads(output_of("gcov", "--json-format", "--stdout", target))
    texts = (ROOT / file).read_text().splitlines()
    found: dict[int, Line] = {}
    for own in (each for each in told["files"] if each["file"] == str(ROOT / file)):
        names = {each["name"]: each["demangled_name"].replace("[abi:cxx11]", "")
                 for each in own["functions"]}
        for line in sorted(own["lines"], key=lambda each: int(each["count"])):
            number = line["line_number"]
            found[number] = Line(file, number, names.get(line.get("function_name"), ""),
                                 texts[number - 1].strip(), line["count"] > 0)
    return sorted(line for line in found.values() if line.text.strip("});"))


def measure(builder: Builder, seeds: int) -> list[Line]:
    def compiled(file: str) -> tuple[str, str]:
        target = builder.scratch / pathlib.Path(file.replace("/", "_")).with_suffix(".o")
        return file, builder.compile(file, ROOT / file, target, "--coverage")

    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        objects = dict(pool.map(compiled, builder.objects))
    keeper, program = builder.scratch / "keep_counts.cc", builder.scratch / "wavetank"
    keeper.write_text(KEEP_COUNTS)
    builder.link(objects, program, str(keeper), "--coverage", "-Wl,--wrap=_exit,--wrap=kill")
    output_of(program, "run", "--swarm", "--seeds", f"1..{seeds}", cwd=builder.scratch)
    return [line for file, target in objects.items() for line in lines_of(file, target)]


def report(lines: list[Line]) -> int:
    items = reasons.read("unreached.txt")
    counts: dict[str, collections.Counter[str]] = collections.defaultdict(collections.Counter)
    kind = ""
    for line in lines:
        ends_listed = kind == "listed" and line.text in ("return;", "return false;")
        kind = "reached" if line.is_reached else "listed" if ends_listed or any(
            reasons.covers(item, line.file, line.function, line.text) for item in items) else "open"
        counts[layer_of(line.file)][kind] += 1
        if kind == "open":
            print(f"{line.file}:{line.number}: {line.text}")
    print("\n| layer | lines | reached | missed with a reason | missed without |")
    print("|---|---:|---:|---:|---:|")
    for layer, count in sorted(counts.items()):
        print(f"| `{layer}` | {count.total()} | {100 * count['reached'] / count.total():.0f} % "
              f"| {count['listed']} | {count['open']} |")
    return 1 if any(count["open"] for count in counts.values()) else 0

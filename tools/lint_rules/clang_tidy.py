"""clang-tidy for C and C++: each source file alone, then the headers that none of them includes."""

import pathlib
import re
from typing import Iterator, NamedTuple

from .compile_commands import CompileCommands
from .files import Source
from .runner import HOME, Finding, Runner, find_tool, unchecked

FINDING = r"^(\S.*?):\d+:\d+: (?:fatal error|error|warning): "
# What the compiler's option -H prints for each header.
INCLUDED = re.compile(r"^\.+ (.*)\n", re.MULTILINE)


class Checked(NamedTuple):
    findings: list[Finding]
    headers: set[pathlib.Path]


def clang_tidy(runner: Runner, sources: list[Source]) -> Iterator[Finding]:
    tool = find_tool("clang-tidy-14", "clang-tidy", package="clang-tidy")
    commands = CompileCommands(runner)
    chosen = {source.path for source in sources}

    def check(source: Source) -> Checked:
        command = commands.of(source)
        if command is None:
            why = f"{runner.build} has no compile command for it; add it to a CMakeLists.txt"
            return Checked([unchecked(source.path, why)], set())
        file = runner.root / source.path
        if source.is_header:
            # As the main file, a header would get findings for all that it does not use itself.
            includer = runner.scratch / f"{source.path}.cc"
            includer.parent.mkdir(parents=True, exist_ok=True)
            includer.write_text(f'#include "{file}"\n')
            file = includer
        ended = runner.run(tool, f"--config-file={HOME / '.clang-tidy'}", "--header-filter=.*",
                           "--quiet", file, "--", *command.flags, "-w", "-H",
                           folder=command.directory)
        found = runner.split(ended.out, FINDING, command.directory)
        findings = [finding for finding in found if finding.path in chosen]
        errors = [finding.text for finding in found if "[clang-diagnostic-error]" in finding.text]
        if errors:
            findings = [unchecked(source.path, f"it does not compile:\n{errors[0]}")]
        elif ended.code != 0 and (ended.code != 1 or not found):
            findings.append(unchecked(source.path, ended.out + INCLUDED.sub("", ended.err)))
        return Checked(findings, {pathlib.Path(command.directory, name).resolve()
                                  for name in INCLUDED.findall(ended.err)})

    seen: set[pathlib.Path] = set()
    for headers in (False, True):
        due = [source for source in sources
               if source.is_header == headers and runner.root / source.path not in seen]
        for checked in runner.each(check, due):
            seen |= checked.headers
            yield from checked.findings

"""clang-tidy for C and C++: the source files, then the headers that none of them includes.

Most of its time goes to the system's headers. So the files that the build compiles as one are first
checked as one text. Only if that has a finding is each of them checked alone.
"""

import pathlib
import re
from typing import Iterator, NamedTuple

from .compile_commands import Command, CompileCommands
from .files import Source
from .runner import HOME, Finding, Runner, find_tool, unchecked

FINDING = r"^(\S.*?):\d+:\d+: (?:fatal error|error|warning): "
# What the compiler's option -H prints for each header.
INCLUDED = re.compile(r"^\.+ (.*)\n", re.MULTILINE)
# The only warning of the compiler that is wanted; the builds check the others.
DROPPED_ERRORS = ("-Wno-everything", "-Wunused-value", "-include",
                  str(HOME / "tools/lint_rules/dropped_errors.h"))


class Checked(NamedTuple):
    findings: list[Finding]
    headers: set[pathlib.Path]


def joined(texts: list[str]) -> str:
    """The texts as one. Only a line that includes a header twice in one text stays a duplicate."""
    lines: list[str] = []
    earlier: set[str] = set()
    for text in texts:
        own: set[str] = set()
        for line in text.splitlines():
            include = line.split("//")[0].strip() if line.startswith("#include") else ""
            if not include or include not in earlier or include in own:
                lines.append(line)
            own.add(include)
        earlier |= own
    return "\n".join(lines) + "\n"


class ClangTidy:
    def __init__(self, runner: Runner, sources: list[Source]) -> None:
        self._runner = runner
        self._tool = find_tool("clang-tidy-22", package="clang-tidy-22")
        # By itself, clang looks only for the system's GCC.
        libgcc = runner.run(find_tool("g++", package="g++"), "-print-libgcc-file-name").out.strip()
        self._library = f"--gcc-install-dir={pathlib.Path(libgcc).parent}"
        self._commands = CompileCommands(runner)
        self._chosen = {source.path for source in sources}

    def groups(self, sources: list[Source]) -> list[list[Source]]:
        groups: dict[object, list[Source]] = {}
        for source in sources:
            command = self._commands.of(source)
            unity = command.unity if command and not source.is_header else None
            groups.setdefault(unity or source.path, []).append(source)
        return sorted(groups.values(), key=len, reverse=True)

    def check(self, group: list[Source]) -> Checked:
        command = self._commands.of(group[0])
        if len(group) > 1 and command:
            root = self._runner.root
            text = joined([(root / each.path).read_text(errors="replace") for each in group])
            suffix = pathlib.Path(group[0].path).suffix
            file = self._scratch_file(f"{group[0].path}.all{suffix}", text)
            together = self._run(group[0], file, command)
            if not together.findings:
                return together
        alone = [self._check_alone(source) for source in group]
        return Checked([finding for each in alone for finding in each.findings],
                       {header for each in alone for header in each.headers})

    def _scratch_file(self, name: str, text: str) -> pathlib.Path:
        file = self._runner.scratch / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        return file

    def _check_alone(self, source: Source) -> Checked:
        command = self._commands.of(source)
        if command is None:
            why = f"{self._runner.build} has no compile command for it; add it to a CMakeLists.txt"
            return Checked([unchecked(source.path, why)], set())
        file = self._runner.root / source.path
        if source.is_header:
            # As the main file, a header would get findings for all that it does not use itself.
            file = self._scratch_file(f"{source.path}.cc", f'#include "{file}"\n')
        return self._run(source, file, command)

    def _run(self, source: Source, file: pathlib.Path, command: Command) -> Checked:
        runner = self._runner
        ended = runner.run(self._tool, f"--config-file={HOME / '.clang-tidy'}",
                           "--header-filter=.*", "--quiet", file, "--", *command.flags, "-H",
                           self._library, *DROPPED_ERRORS, folder=command.directory)
        found = runner.split(ended.out, FINDING, command.directory)
        findings = [finding for finding in found if finding.path in self._chosen
                    or (runner.root / finding.path).resolve() == file.resolve()]
        errors = [finding.text for finding in found if "[clang-diagnostic-error]" in finding.text]
        if errors:
            findings = [unchecked(source.path, f"it does not compile:\n{errors[0]}")]
        elif ended.code != 0 and (ended.code != 1 or not found):
            findings.append(unchecked(source.path, ended.out + INCLUDED.sub("", ended.err)))
        return Checked(findings, {pathlib.Path(command.directory, name).resolve()
                                  for name in INCLUDED.findall(ended.err)})


def clang_tidy(runner: Runner, sources: list[Source]) -> Iterator[Finding]:
    tidy = ClangTidy(runner, sources)
    seen: set[pathlib.Path] = set()
    for headers in (False, True):
        due = [source for source in sources
               if source.is_header == headers and runner.root / source.path not in seen]
        for checked in runner.each(tidy.check, tidy.groups(due)):
            seen |= checked.headers
            yield from checked.findings

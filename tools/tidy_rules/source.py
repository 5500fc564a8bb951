"""Files as the rules see them: their lines, and their C++ with comments and strings blanked out."""

import functools
import pathlib
import re
import subprocess
import tempfile
from typing import NamedTuple

CPP_SUFFIXES = (".h", ".cc")
# A folder that is named after a release, by its commit or its version, has data that never changes.
RELEASE_DATA = re.compile(r"tools/releases/(?:[0-9a-f]{7,40}|v?\d+\.\d+\.\d+)/")

# Everything that is not code. An include keeps its name. A digit separator does not start a
# character literal.
NOT_CODE = re.compile(
    r"""
    (?P<code>  ^[ \t]*\#[ \t]*include[ \t]*(?:"[^"\n]*"|<[^>\n]*>) | \b[0-9](?:'?[0-9a-zA-Z_.])* )
  | (?P<comment> //(?:\\\n|[^\n])* | /\*.*?\*/ )
  | (?P<raw>     \b(?:u8|[uUL])?R"(?P<fence>[^()\\\s]{0,16})\(.*?\)(?P=fence)" )
  | (?P<string>  "(?:\\.|[^"\\\n])*" )
  | (?P<char>    '(?:\\.|[^'\\\n])+' )
    """, re.VERBOSE | re.MULTILINE | re.DOTALL)


class Finding(NamedTuple):
    path: str
    line: int
    rule: str
    message: str

    def __str__(self):
        return f"{self.path}:{self.line}: {self.rule}: {self.message}"


def blank_out(match):
    """The same text with everything but its line ends replaced by spaces."""
    if match["code"]:
        return match[0]
    return re.sub(r"[^\n]", " ", match[0])


class File:
    def __init__(self, path, text):
        self.path = path  # relative to the root, with slashes
        self.text = text
        self.lines = text.splitlines()
        self.name = path.rpartition("/")[2]
        self.is_cpp = self.name.endswith(CPP_SUFFIXES)
        self.in_test = not {"test", "fuzz"}.isdisjoint(path.split("/")[:-1])
        # The folder of the layer. Tests and fuzzers belong to the folder above them.
        self.folder = re.sub(r"(^|/)(test|fuzz)(/.*)?$", "", path.rpartition("/")[0])

    @functools.cached_property
    def code(self):
        return NOT_CODE.sub(blank_out, self.text)

    @functools.cached_property
    def code_lines(self):
        return self.code.splitlines()

    def includes(self):
        """(line, name) of every include in quotation marks."""
        for number, line in enumerate(self.code_lines, 1):
            match = re.match(r'\s*#\s*include\s*"([^"]*)"', line)
            if match:
                yield number, match[1]

    def finding(self, line, rule, message):
        return Finding(self.path, line, rule, message)


class Repository:
    def __init__(self, root):
        self.root = pathlib.Path(root)
        self.files = list(self._read())
        self.cpp = [file for file in self.files if file.is_cpp]
        lists = [file for file in self.files if file.name == "CMakeLists.txt"]
        self.cmake_folders = {file.folder for file in lists}
        self.layer_folders = {file.folder for file in lists if "wavetank_layer(" in file.text}

    def _read(self):
        for path in own_paths(self.root):
            content = (self.root / path).read_bytes()
            if b"\0" not in content:
                yield File(path, content.decode("utf-8", errors="replace"))


def own_paths(root: pathlib.Path) -> list[str]:
    """All files, tracked or not, except ignored ones and the stored files of releases."""
    with tempfile.TemporaryDirectory() as empty:
        git = ["git"]
        if not (root / ".git").exists():
            # An exported tree: with an empty repository, git still follows .gitignore.
            subprocess.run(["git", "init", "--quiet", "--bare", "--template=", empty], check=True)
            git += [f"--git-dir={empty}", "--work-tree=."]
        listed = subprocess.run(
            [*git, "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
            cwd=root, check=True, stdout=subprocess.PIPE, text=True)
    return sorted(path for path in set(listed.stdout.split("\0")) if not RELEASE_DATA.match(path)
                  and (root / path).is_file() and not (root / path).is_symlink())

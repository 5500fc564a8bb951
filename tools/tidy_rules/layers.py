"""Layers: includes go down only, and the DEPS of a folder's CMake target are the whole list."""

import posixpath
import re
from collections.abc import Iterator

from .source import Finding, Repository

KEYWORDS = {"NAME", "SOURCES", "DEPS", "LIBS", "PROTOS", "TEST_DEPS"}
# Folders of programs may have no target of ours; they may include everything. Libraries under test
# include nothing of ours but the C header.
FREE = ("bench/", "tools/", "examples/", "scenarios/systems/")
# The commands for real clusters must work without these layers, directly and indirectly.
SERVER = "tools/wavetank/cluster"
OF_SIMULATOR = ("sim", "scenarios/", "reports", "bench/", "core/system", "tools/throughput",
                "tools/real", "tools/runner", "tools/wavetank/simulate")

# Nothing in a top folder, not even a test, may include these others. bench/ stands above tools/.
ABOVE = {"core": ("sim/", "reports/", "scenarios/", "tools/", "bench/"),
         "sim": ("tools/", "bench/"), "reports": ("tools/", "bench/"),
         "scenarios": ("tools/", "bench/"), "tools": ("bench/",)}
# The only exception: tests of the core compare their stores with this model of a disk.
MODEL_FOR_TESTS = "sim/storage/memory_storage.h"
# The headers directly in this folder are its interface. The layers below it implement them.
HOSTING = "sim/hosting"
# Where <wavetank/NAME.h> is in the sources; other headers keep their paths below wavetank/.
INSTALLED = "tools/wavetank/include/wavetank/"
INSTALLED_ELSEWHERE = {"system.h": "core/system/wavetank_system.h",
                       "kit.h": "scenarios/systems/kits/wavetank/kit.h",
                       "kit.hpp": "scenarios/systems/kits/wavetank/kit.hpp",
                       "threads.h": "core/system/wavetank_threads.h"}


class Target:
    def __init__(self, file, line, call, words):
        self.file = file
        self.line = line
        self.is_layer = call == "layer"
        self.arguments = {}
        keyword = None
        for word in words:
            if word in KEYWORDS:
                keyword = word
                self.arguments.setdefault(keyword, [])
            elif keyword:
                self.arguments[keyword].append(word)
        self.name = "".join(self.arguments.get("NAME", []))
        self.deps = self.arguments.get("DEPS", [])
        self.folder = file.folder

    def finding(self, message):
        return self.file.finding(self.line, "layers", message)


def read_targets(repository):
    targets = []
    for file in repository.files:
        if file.name != "CMakeLists.txt":
            continue
        text = re.sub(r"#[^\n]*", lambda match: " " * len(match[0]), file.text)
        for match in re.finditer(r"\bwavetank_(?!compile_as)(\w+)\s*\(([^)]*)\)", text):
            line = text.count("\n", 0, match.start()) + 1
            targets.append(Target(file, line, match[1], match[2].split()))
    return targets


def layer_of(folder, repository):
    """A subfolder without a CMakeLists.txt is a part of the layer above it."""
    if folder in repository.cmake_folders:
        return folder
    parent = posixpath.dirname(folder)
    return parent if parent in repository.layer_folders else folder


def find_cycle(graph):
    """The layers of one cycle, the first again at the end; empty if there is none."""
    done = set()

    def visit(layer, way):
        if layer in way:
            return way[way.index(layer):] + [layer]
        if layer in done:
            return []
        for dep in graph.get(layer, []):
            cycle = visit(dep, way + [layer])
            if cycle:
                return cycle
        done.add(layer)
        return []

    for layer in sorted(graph):
        cycle = visit(layer, [])
        if cycle:
            return cycle
    return []


def way_to(graph, layer, forbidden):
    """The shortest way down from the layer to one that is forbidden; empty if there is none."""
    ways = [[layer]]
    seen = {layer}
    for way in ways:
        if way[-1].startswith(forbidden):
            return way
        new = [dep for dep in graph.get(way[-1], []) if dep not in seen]
        seen.update(new)
        ways += [way + [dep] for dep in new]
    return []


def check_targets(targets):
    named = {target.name: target for target in targets if target.is_layer}
    for target in targets:
        if target.is_layer and target.name != target.folder:
            yield target.finding(f"the layer of this folder must be named {target.folder}")
        for dep in target.deps:
            if dep not in named:
                yield target.finding(f"DEPS {dep}: there is no such layer")
            elif target.folder.startswith("core/") and not dep.startswith("core/"):
                yield target.finding(f"DEPS {dep}: core stands below everything else")
    graph = {name: target.deps for name, target in named.items()}
    cycle = find_cycle(graph)
    if cycle:
        yield named[cycle[0]].finding("DEPS go in a circle: " + " -> ".join(cycle))
    if SERVER in named:
        way = way_to(graph, SERVER, OF_SIMULATOR)
        if way:
            yield named[SERVER].finding("real servers need the simulator: " + " -> ".join(way))


def layers(repository):
    """Includes are of the own folder or of its DEPS; DEPS are used, exist, and go down."""
    targets = read_targets(repository)
    yield from check_targets(targets)

    allowed = {}  # by folder
    for target in targets:
        allowed.setdefault(target.folder, set()).update(target.deps)
    used = {folder: set() for folder in allowed}
    homeless = set()
    for file in repository.cpp:
        folder = layer_of(file.folder, repository)
        if folder not in allowed:
            if not (folder + "/").startswith(FREE) and folder not in homeless:
                homeless.add(folder)
                yield file.finding(1, "layers", f"{folder}/CMakeLists.txt has no wavetank_layer")
            continue
        if file.in_test:
            continue
        for line, name in file.includes():
            if name.endswith(".pb.h"):
                continue  # checked by the rule `protobuf`
            included = layer_of(name.rpartition("/")[0], repository)
            used[folder].add(included)
            if not included:
                yield file.finding(line, "layers", f'"{name}": name it from the root')
            elif included == HOSTING and folder.startswith(HOSTING + "/"):
                continue
            elif included != folder and included not in allowed[folder]:
                yield file.finding(line, "layers",
                                   f'"{name}": {included} is not in the DEPS of {folder}')
    for target in targets:
        for dep in target.deps:
            if dep not in used[target.folder]:
                yield target.finding(f"DEPS {dep}: no file outside test/ includes it")


def included_paths(file):
    """(line, path from the root) of every include, in quotation marks or in angle brackets."""
    for number, line in enumerate(file.code_lines, 1):
        match = re.match(r'\s*#\s*include\s*["<](wavetank/)?([^">]*)[">]', line)
        if not match:
            continue
        name = match[2]
        if match[1] and "/" not in name:
            name = INSTALLED_ELSEWHERE.get(name, INSTALLED + name)
        elif name.startswith("../"):
            name = posixpath.normpath(posixpath.join(posixpath.dirname(file.path), name))
        yield number, name


def upward(repository):
    """No include runs up from core/, or from tools/ to bench/: also in tests and programs."""
    for file in repository.cpp:
        top = file.path.partition("/")[0]
        for line, path in included_paths(file):
            if path.startswith(ABOVE.get(top, ())) and not (file.in_test and path == MODEL_FOR_TESTS):
                yield file.finding(line, "upward", f"{path} stands above {top}/")


def interface(repository: Repository) -> Iterator[Finding]:
    """Outside sim/hosting, only the headers directly in it are included: also in tests."""
    for file in repository.cpp:
        if file.path.startswith(HOSTING + "/"):
            continue
        for line, path in included_paths(file):
            if posixpath.dirname(path).startswith(HOSTING + "/"):
                yield file.finding(line, "interface", f"{path} is private to {HOSTING}")


def protobuf(repository):
    """A generated header is included only by .cc files of the folder that owns the .proto."""
    owners = {}
    for file in repository.files:
        if file.name.endswith(".proto"):
            owners.setdefault(file.name.removesuffix(".proto"), set()).add(file.folder)
    for file in repository.cpp:
        for line, name in file.includes():
            if not name.endswith(".pb.h"):
                continue
            stem = name.rpartition("/")[2].removesuffix(".pb.h")
            if layer_of(file.folder, repository) not in owners.get(stem, set()):
                yield file.finding(line, "protobuf", f'"{name}": {stem}.proto is not ours')
            elif not file.name.endswith(".cc"):
                yield file.finding(line, "protobuf", f'"{name}": only .cc files may see it')


def one_definition(repository):
    """Two headers do not define types of the same name: the linker would mix up their functions."""
    first = {}
    for file in repository.cpp:
        if file.in_test or not file.name.endswith(".h"):
            continue
        for number, line in enumerate(file.code_lines, 1):
            match = re.match(r"(?:struct|class|union) (\w+)(?: final)?(?: : [^;]*)? \{", line)
            if not match:
                continue
            other = first.setdefault(match[1], file)
            if other is not file:
                yield file.finding(number, "one_definition",
                                   f"{match[1]} is also defined in {other.path}")


RULES = [layers, upward, interface, protobuf, one_definition]

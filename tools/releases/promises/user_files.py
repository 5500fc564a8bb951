"""Collects a release's manual for `last-manual`: its pages with commands, and its example files.

The pages show few of the files in use. So further pages, in the folder `pinned`, get a command for
each file, project and option. In them, `today` is a link to the sources under test.
"""

import re
import shutil
from collections.abc import Iterable, Iterator
from pathlib import Path

from promises.build import Build, attempt, run

WAVETANK = "build/release/wavetank"
SYSTEMS = "scenarios/systems"
ELECTION = "tools/applications/election"
KEPT = ("scenarios/*.textproto", "tools/*.textproto", "bench/plans", "tools/examples/jobs",
        "tools/test-ca", f"{ELECTION}/example.cc", f"{SYSTEMS}/student/raft.c",
        f"{SYSTEMS}/threads/ra*", f"{SYSTEMS}/maelstrom/raft.py", f"{SYSTEMS}/mit_labs/example")
SWARM_SEEDS = range(1, 21)
PROJECT = """cmake_minimum_required(VERSION 3.16)
project(example LANGUAGES CXX)
find_package(Wavetank REQUIRED)
add_executable(example example.cc)
target_link_libraries(example Wavetank::election)
"""
LIBRARY = "-shared -fPIC -Ibuild/release/library/include -o raft.so"
SWARM = f"{WAVETANK} run --swarm --system ./raft.so --seeds"
IS_BUILT = "  # needs: test -e build/release/systems/"
PROGRAMS = (
    "make -s -C new/c test",
    "make -s -C new/cpp test",
    "make -s -C new/rust test  # needs: command -v rustc",
    "make -s -C new/go test  # needs: command -v go",
    f"make -s -C new/go test-goroutines{IS_BUILT}go_machine.so",
    f"cc {LIBRARY} {SYSTEMS}/student/raft.c && {SWARM} 1..30",
    f"c++ -std=c++20 -DRACE=None {LIBRARY} {SYSTEMS}/threads/ra*.cc && {SWARM} 1..5"
    f"{IS_BUILT}libthreaded_raft.so",
    f"today/{SYSTEMS}/maelstrom/build.sh raft.so {SYSTEMS}/maelstrom/raft.py && {SWARM} 1..2",
    f"today/{SYSTEMS}/mit_labs/build.sh {SYSTEMS}/mit_labs/example raft.so && {SWARM} 1..2"
    f"{IS_BUILT}mit_labs_example.so",
    "cmake --install build/release --component library --prefix /tmp/library",
    f"cmake -S {ELECTION} -B /tmp/example -DCMAKE_PREFIX_PATH=/tmp/library",
    "cmake --build /tmp/example")


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def write_page(path: Path, commands: Iterable[str]) -> None:
    write(path, "```console\n" + "".join(f"$ {command}\n" for command in commands) + "```\n")


def option_commands(build: Build, pages: Iterable[str]) -> Iterator[str]:
    """Many commands of the manual need hosts or hours. Their options must at least be there."""
    shown = set(re.findall(r"--[a-z][a-z-]*", "".join(pages)))
    for command in run(build.wavetank, "--complete", "").split():
        for option in run(build.wavetank, "--complete", command, "--").split():
            if option in shown:
                yield f"{WAVETANK} --complete {command} -- | grep -x -e {option}"


def file_command(name: str) -> str:
    if name.startswith(("scenarios/library/", "swarm/")):
        return f"{WAVETANK} run {name} --seed 1"
    if name.startswith("tools/applications/"):
        return f"build/release/applications/{name.split('/')[2]} run {name} --seed 1"
    if name.startswith("bench/plans/"):
        return (f"{WAVETANK} bench cluster --plan {name} --servers 1 --payload 4 --concurrency 2 "
                "--repeats 1 --duration 50ms --warmup-duration 1ms "
                f"--results {Path(name).stem}.sqlite")
    return f"{WAVETANK} check {name}"  # many of these need another Raft, or are meant to fail


def collect_blocks(build: Build, pages: dict[str, str], top: Path) -> None:
    """The scenarios and cluster files in the text of the pages."""
    block = re.compile(r"(?:```textproto|\.textproto <<'END')\n(.*?)^(?:```|END)", re.S | re.M)
    for name, text in pages.items():
        for number, content in enumerate(block.findall(text), 1):
            file = top / f"blocks/{name}.{number}.textproto"
            is_whole = re.search(r"^(story|cluster):", content, re.M)
            write(file, content if is_whole else f'story: "A part of a scenario."\n{content}')
            if attempt(build.wavetank, "check", file).returncode != 0:
                print(f"left out, because `check` refuses it: block {number} of {name}")
                file.unlink()


def collect_projects(build: Build, top: Path) -> None:
    paths = {"WAVETANK": f"../../{WAVETANK}", "BUILD_GO": f"../../today/{SYSTEMS}/go/build.sh"}
    (top / "new").mkdir()
    for language in ("c", "cpp", "rust", "go"):
        run(build.wavetank, "new", "system", "--language", language, language, cwd=top / "new")
        makefile = top / "new" / language / "Makefile"
        makefile.write_text(re.sub(r"(?m)^(WAVETANK|BUILD_GO) = .*",
                                   lambda found: f"{found[1]} = {paths[found[1]]}",
                                   makefile.read_text()))
    run(build.wavetank, "new", "scenario", "new/first.textproto", cwd=top)
    write(top / ELECTION / "CMakeLists.txt", PROJECT)


def collect_files(build: Build, top: Path) -> None:
    """The release's own files stand for those of its users, with some that its program writes."""
    def tracked(*patterns: str) -> list[str]:
        return run("git", "ls-files", *patterns, cwd=build.source).splitlines()

    pages = {name: (build.source / name).read_text() for name in tracked("*.md", ":!CHANGELOG.md")}
    for name in tracked(*KEPT) + [name for name in pages if "```console\n" in pages[name]]:
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(build.source / name, top / name)
    for seed in SWARM_SEEDS:
        write(top / f"swarm/seed_{seed}.textproto",
              run(build.wavetank, "run", "--swarm", "--seed", seed, "--print-scenario"))
    collect_blocks(build, pages, top)
    collect_projects(build, top)
    files = sorted(str(path.relative_to(top)) for path in top.rglob("*.textproto"))
    write_page(top / "pinned/files.md", map(file_command, files))
    write_page(top / "pinned/options.md", option_commands(build, pages.values()))
    write_page(top / "pinned/programs.md", PROGRAMS)

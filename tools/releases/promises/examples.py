"""A release's example Rafts and services, taken from git, in today's swarm.

The correct ones pass, and the wrong ones fail for their defect. So the swarm neither makes a new
demand on an old program, nor loses sight of its bugs.
"""

import dataclasses
import functools
import re
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from promises.build import (ROOT, Build, Release, Word, extract, has_commit, need, releases, run,
                            sources_of)
from promises.open_data import Check
from promises.user_files import PROJECT, compile_project, install

SYSTEMS = "scenarios/systems"
JOBS = "tools/examples/jobs"
# The switches of model-written defects, each with words of the finding.
STUDENT_BUGS = {"STUDENT_VOTES_FOR_ANYONE": "committed",
                "STUDENT_IGNORES_DISK_ERRORS": "the term of server . fell|the log of server . ends",
                "STUDENT_REFUSES_TOO_LATE": "refuses a request that is"}
RACES = {"DoubleVote": "votes for server . and then for server|term . has two leaders",
         "DeposedLeader": "entries have the same index and term",
         "LockOrder": "deadlock of 2 threads"}  # LostWakeUp would need hundreds of seeds


@dataclasses.dataclass
class Sources:
    """The examples of one release in a temporary folder, and today's build."""
    build: Build
    release: Release
    top: Path

    @functools.cached_property
    def installed(self) -> tuple[Path, str]:
        """The prefix and the compiler."""
        return self.top / "prefix", install(self.build, self.top / "prefix")

    def run(self, *words: Word, code: int = 0) -> str:
        return run(*words, code=code, cwd=self.top)

    def swarm(self, seeds: str, finding: str = "", service: Path | None = None) -> None:
        """Runs the service, or else raft.so. It must have this finding, or else pass."""
        words: list[Word] = ([service, "test"] if service else
                             [self.build.wavetank, "run", "--swarm", "--system", "./raft.so"])
        said = self.run(*words, "--seeds", seeds, "--jobs", 1, "--stop-on-failure", "--details",
                        code=1 if finding else 0)
        failure = " ".join(said.partition("FAILED")[2].partition("reproduce:")[0].split())
        need(re.search(finding, failure), f"it fails without '{finding}':\n{said}")


def student(sources: Sources) -> None:
    """With the headers of its release, as a library that was built then."""
    kit = sources.top / SYSTEMS / "kits"
    (kit / "wavetank").mkdir(parents=True, exist_ok=True)
    (sources.top / "core/system/wavetank_system.h").rename(kit / "wavetank/system.h")
    for switch, finding in {"CORRECT": "", **STUDENT_BUGS}.items():
        sources.run("cc", "-O1", "-shared", "-fPIC", "-I", kit, f"-D{switch}",
                    f"{SYSTEMS}/student/raft.c", "-oraft.so")
        sources.swarm("51..350", finding)  # in seed 46, a wrong one sends millions of messages


def threads(sources: Sources) -> None:
    compiler = (sources.build.setting("CMAKE_CXX_COMPILER"), "-std=c++20", "-fPIC",
                f"-I{sources.build.folder}/library/include")
    sources.run(*compiler, "-O1", "-c", f"{SYSTEMS}/threads/raft.cc")
    for race, finding in {"None": "", **RACES}.items():
        sources.run(*compiler, "-shared", f"-DRACE={race}", f"{SYSTEMS}/threads/race.cc", "raft.o",
                    "-oraft.so")
        sources.swarm("1..500" if finding else "1..50", finding)


def maelstrom(sources: Sources) -> None:
    kit = f"{SYSTEMS}/maelstrom"
    build = ("env", f"WAVETANK_MAELSTROM_ADAPTER={sources.build.folder}/{kit}/adapter.o",
             ROOT / kit / "build.sh", "raft.so", f"{kit}/raft.py")
    sources.run(*build)
    if sources.release.name == "0.2.0":
        # It has a livelock: after a late refusal, its leader sends the same entries for ever.
        sources.swarm("1..100", "answered no client operation")
        return
    sources.swarm("1..5")
    sources.run(*build, "--dirty-reads")
    sources.swarm("1..100", "linearizab")


def mit_labs(folder: str, sources: Sources) -> None:
    sources.run(ROOT / SYSTEMS / "mit_labs/build.sh", f"{SYSTEMS}/mit_labs/{folder}", "raft.so")
    sources.swarm("1..5")


def jobs(sources: Sources) -> None:
    folder = sources.top / JOBS
    sources.swarm("1..50", service=compile_project(folder, *sources.installed, "jobs") / "jobs")


def timed_jobs(sources: Sources) -> None:
    built = compile_project(sources.top / JOBS, *sources.installed, "timed_jobs", "timed_jobs_test")
    sources.swarm("1..50", service=built / "timed_jobs")
    sources.run(built / "timed_jobs_test")


def stack(sources: Sources) -> None:
    header = next(sources.top.glob("*/applications/stack/stack.h"))  # in core/ or tools/
    folder = header.parent
    (folder / "CMakeLists.txt").write_text(PROJECT)
    (folder / "example.cc").write_text(
        header.read_text().replace("core/application/", "wavetank/") +
        "int main(int n, char** words) { return wavetank::main<wavetank::Stack>(n, words); }\n")
    sources.swarm("1..50", service=compile_project(folder, *sources.installed) / "example")


@dataclasses.dataclass(frozen=True)
class Example:
    name: str
    files: str  # a pattern for the beginning of their paths
    check: Callable[[Sources], None]
    needs: str = ""  # today's library of this kind, which is missing if its tools are


EXAMPLES = [
    Example("the student's Raft", rf"{SYSTEMS}/student/raft\.c", student),
    Example("the Raft with threads", f"{SYSTEMS}/threads/ra(ft|ce)", threads,
            "libthreaded_raft.so"),
    Example("the Maelstrom node", rf"{SYSTEMS}/maelstrom/raft\.py", maelstrom),
    *(Example(f"the MIT course's {folder}", f"{SYSTEMS}/mit_labs/{folder}/",
              partial(mit_labs, folder), f"mit_labs_{folder}.so")
      for folder in ("example", "example_with_snapshots")),
    Example("jobs", f"{JOBS}/(main|CMakeLists)", jobs),
    Example("timed jobs", f"{JOBS}/timed_jobs", timed_jobs),
    Example("the stack", r"\w+/applications/stack/stack\.h", stack),
]


def hashes(example: Example, release: Release) -> set[str]:
    listed = run("git", "ls-tree", "-r", release.commit, cwd=ROOT)
    return {found[1] for found in re.finditer(rf" (\w+)\t({example.files})", listed)}


def example_checks(build: Build, release: Release, work: Path) -> Iterator[Check]:
    if not has_commit(release.commit):
        print(f"NOT RUN: git lacks {release.name}")
        return
    with sources_of(release.commit) as archive:
        extract(archive, work)
    sources = Sources(build, release, work)
    later = [each for each in releases() if each.date > release.date and has_commit(each.commit)]
    for example in EXAMPLES:
        if not (own := hashes(example, release)):
            continue
        # The student's Raft is built with other headers in each release.
        if example.check is not student and any(hashes(example, each) == own for each in later):
            print(f"{release.name}: {example.name} is checked with a later release")
        elif example.needs and not (build.folder / "systems" / example.needs).exists():
            print(f"NOT RUN: {example.name}, because this build has no {example.needs}")
        else:
            yield example.name, partial(example.check, sources)

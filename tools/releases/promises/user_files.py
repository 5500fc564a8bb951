"""Files that users have written for a release: scenarios, cluster files, plans and programs."""

import json
import os
import shutil
import signal
import subprocess
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from promises.build import Build, Release, attempt, need, releases, run
from promises.open_data import Check
from promises.servers import Servers, cluster_text

KEPT = ("*.textproto", "tools/examples/jobs/*", "tools/applications/election/example.cc")
SWARM_SEEDS = range(1, 21)
PROJECT = """cmake_minimum_required(VERSION 3.16)
project(example LANGUAGES CXX)
find_package(Wavetank REQUIRED)
add_executable(example example.cc)
target_link_libraries(example Wavetank::application)
"""


def collect_files(build: Build, top: Path) -> None:
    """The release's own files stand for those of its users, with some that its programs write."""
    for name in run("git", "ls-files", *KEPT, cwd=build.source).splitlines():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(build.source / name, top / name)
    (top / "swarm").mkdir()
    for seed in SWARM_SEEDS:
        (top / f"swarm/seed_{seed}.textproto").write_text(
            run(build.wavetank, "run", "--swarm", "--seed", seed, "--print-scenario"))
    if build.has_command("new"):
        run(build.wavetank, "new", "system", "--language", "c", "my_raft", cwd=top)
        makefile = top / "my_raft/Makefile"
        makefile.write_text(makefile.read_text().replace(str(build.wavetank), "wavetank"))
    run(build.source / "tools/test-ca", "--dir", top / "tls", "--cluster", 4711, "--server", 1,
        "--client", "client=read+write+admin", "--client", "gateway=read+write", "--days", 36500)
    (top / "tls/ca.key").unlink()


def later_files(release: Release, work: Path) -> list[Path]:
    return [later.unpack("files", work / later.name) for later in releases()
            if later.date > release.date]


def own_files(release: Release, work: Path, patterns: list[str], today: list[Path]) -> Path:
    """Unpacks its files, without those matches that are checked elsewhere: with a later release, or
    by the tests of the sources in `today`."""
    top, others = release.unpack("files", work / "own"), later_files(release, work) + today
    same = [path for pattern in patterns for path in top.glob(pattern)
            if any(twin.exists() and twin.read_bytes() == path.read_bytes()
                   for twin in (other / path.relative_to(top) for other in others))]
    for path in same:
        path.unlink()
    print(f"{release.name}: {len(same)} files have not changed since, and are checked elsewhere")
    return top


def run_scenarios(program: Path, top: Path, folder: str, refuted: dict[str, list[str]]) -> None:
    """Each file passes with seed 1, or is listed with the text that tells its author what to do."""
    result = top / "result.json"
    done = attempt(program, "run", folder, "--seed", 1, "--jobs", 1, "--json", result, cwd=top)
    need(done.returncode in (0, 1, 2), done.stderr)
    runs = {entry["file"]: entry["record"] for entry in json.loads(result.read_text())["runs"]}
    files = sorted(str(path.relative_to(top)) for path in (top / folder).rglob("*.textproto"))
    need(files and sorted(runs) == files, f"{len(runs)} runs of {len(files)} files")
    wrong = []
    for file, record in runs.items():
        message = " ".join(finding["message"] for finding in record["findings"])
        if file not in refuted and record["verdict"] != "pass":
            wrong.append(f"{file}: {record['verdict']}: {message}")
        elif file in refuted and (record["verdict"] == "pass" or refuted[file][0] not in message):
            wrong.append(f"{file} is listed with '{refuted[file][0]}', but gives: {message}")
    need(not wrong, "\n".join(wrong))


def scenario_checks(build: Build, release: Release, work: Path) -> Iterator[Check]:
    top = own_files(release, work, ["scenarios/library/**/*.textproto", "swarm/*.textproto",
                                    "*/applications/*/scenarios/*.textproto"], [build.source])
    refuted = release.exceptions("scenarios_that_fail.txt")
    for folder in ("scenarios/library", "swarm"):
        if any((top / folder).rglob("*.textproto")):
            yield folder, partial(run_scenarios, build.wavetank, top, folder, refuted)
    for path in sorted(top.glob("*/applications/*/scenarios")):
        folder, program = str(path.relative_to(top)), build.application(path.parent.name)
        if any(path.rglob("*.textproto")):
            yield folder, partial(run_scenarios, program, top, folder, {})
    # These are for other Rafts and for measurements. Many are meant to fail.
    for folder in ("scenarios/systems", "bench/budget"):
        if (top / folder).exists():
            yield folder, partial(read_scenarios, build, top / folder)


def read_scenarios(build: Build, folder: Path) -> None:
    run(build.wavetank, "check", folder)


def begin_plan(build: Build, plan: Path) -> None:
    """A whole plan takes up to an hour. It is interrupted after its first measurement."""
    words = [build.wavetank, "bench", "cluster", "--plan", plan, "--out", plan.with_suffix(".db")]
    with subprocess.Popen(list(map(str, words)), stdout=subprocess.DEVNULL, stderr=subprocess.PIPE,
                          text=True, cwd=plan.parent) as process:
        assert process.stderr is not None
        told = ""
        for line in process.stderr:
            told += line
            if "messages/s" in line:
                process.send_signal(signal.SIGINT)
                break
        told += process.stderr.read()
    need(process.returncode == 128 + signal.SIGINT, f"it ends with {process.returncode}: {told}")


def use_certificates(build: Build, top: Path) -> None:
    tls = ["--tls", str(top / "tls")]
    with Servers(top / "tls_cluster", build.wavetank, cluster_text({1: ""})) as servers:
        servers.start(1, "--create", *tls)
        servers.wait_until_ready()
        servers.client(*tls, "put", "key", "value")
        need(servers.ask(1, "GET", "/v1/kv/key?raw") == (200, b"value"), "the value is not there")


def plan_checks(build: Build, release: Release, work: Path) -> Iterator[Check]:
    top = own_files(release, work, ["bench/plans/*.textproto"], [])
    for plan in sorted(top.glob("bench/plans/*.textproto")):
        yield f"plan {plan.name}", partial(begin_plan, build, plan)
    yield "certificates", partial(use_certificates, build, top)


def install(build: Build, prefix: Path) -> str:
    """Returns the compiler of the build."""
    run("cmake", "--install", build.folder, "--prefix", prefix)
    if sanitizers := build.setting("WAVETANK_SANITIZE"):
        os.environ["LDFLAGS"] = f"-fsanitize={sanitizers}"  # the installed library needs them
        os.environ.setdefault("ASAN_OPTIONS", "verify_asan_link_order=0")  # for LD_PRELOAD
    return build.setting("CMAKE_CXX_COMPILER")


def compile_project(folder: Path, prefix: Path, compiler: str, *targets: str) -> Path:
    run("cmake", "-S", folder, "-B", folder / "build", "-G", "Ninja",
        f"-DCMAKE_PREFIX_PATH={prefix}", f"-DCMAKE_CXX_COMPILER={compiler}")
    run("cmake", "--build", folder / "build", "-j", 1, "--target", *(targets or ["all"]))
    return folder / "build"


def build_election(top: Path, prefix: Path, compiler: str) -> None:
    folder = next(top.glob("*/applications/election/example.cc")).parent  # in core/ or tools/
    (folder / "CMakeLists.txt").write_text(PROJECT)
    compile_project(folder, prefix, compiler)


def build_system(build: Build, top: Path, prefix: Path) -> None:
    """With the header that it came with, as a library that exists; then with the installed one."""
    folder = top / "my_raft"
    for header in (None, prefix / "include/wavetank/system.h"):
        if header:
            shutil.copy(header, next(folder.rglob("*system.h")))
        run("cc", "-shared", "-fPIC", "-I", folder, "-o", "raft.so", "raft.c", cwd=folder)
        run(build.wavetank, "run", "election.textproto", "--system", "./raft.so", "--seeds", "1..5",
            "--jobs", 1, cwd=folder)


def contents(top: Path, pattern: str) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in top.glob(pattern) if path.is_file()}


def program_checks(build: Build, release: Release, work: Path) -> Iterator[Check]:
    top, prefix = release.unpack("files", work / "own"), work / "prefix"
    if not (top / "tools/examples/jobs").exists():
        return
    compiler, election = install(build, prefix), "*/applications/election/example.cc"
    if all(contents(top, election) != contents(other, election)
           for other in later_files(release, work)):
        yield "the example of an election", partial(build_election, top, prefix, compiler)
    yield "a Raft in C", partial(build_system, build, top, prefix)

"""The linters and type checkers, and which files each one gets."""

import pathlib
import posixpath
import re
import shutil
from typing import Callable, Iterator, NamedTuple

from .clang_tidy import clang_tidy
from .files import SUFFIXES, CannotRun, Language, Source
from .runner import HOME, Finding, Runner, find_tool, unchecked

NODE_TOOLS = HOME / "tools/lint_rules"
# The package `typescript` is the last version that typescript-eslint can use.
TSC = NODE_TOOLS / "node_modules/typescript-checker/bin/tsc"
# As scenarios/systems/go/build.sh finds packages, and with all optional parts of its library.
GO_PATH = "{root}/scenarios/systems/go:/usr/share/gocode"
GO_TAGS = "-tags=bolt,entry,order,wavetank"
# Files that are built only with a further tag, which replaces other files of their package.
GO_VARIANTS = {"operation": r"/etcd_server/|/go/store_test/|/export_operation\.go$",
               "hashicorp": r"depth/servers/hashicorp", "etcd": r"depth/servers/(etcd|main)"}
DEBIAN_CRATES = ("--offline", '--config=source.crates-io.replace-with="debian"',
                 '--config=source.debian.directory="/usr/share/cargo/registry"')


def one_by_one(runner: Runner, sources: list[Source], *command: str) -> Iterator[Finding]:
    def check(source: Source) -> list[Finding]:
        return runner.verdict(source.path, runner.run(*command, source.path))

    for findings in runner.each(check, sources):
        yield from findings


def flake8(runner: Runner, sources: list[Source]) -> Iterator[Finding]:
    return one_by_one(runner, sources, find_tool("flake8", package="flake8"),
                      f"--config={HOME / '.flake8'}")


def mypy(runner: Runner, sources: list[Source]) -> Iterator[Finding]:
    tool = find_tool("mypy", package="mypy")
    # One file at a time: scripts may have equal names, and the processes share the cache.
    for source in sources:
        # A script imports from its own folder, and a module from the folder above its package.
        folder = (runner.root / source.path).parent
        while (folder / "__init__.py").exists():
            folder = folder.parent
        yield from runner.verdict(source.path, runner.run(
            tool, "--strict", "--config-file=", "--follow-imports=silent", "--scripts-are-modules",
            "--no-error-summary", f"--cache-dir={runner.scratch / 'mypy'}", source.path,
            environment={"MYPYPATH": str(folder)}))


def shellcheck(runner: Runner, sources: list[Source]) -> Iterator[Finding]:
    return one_by_one(runner, sources, find_tool("shellcheck", package="shellcheck"),
                      "--norc", "--external-sources", "--format=gcc")


def cargo_folders(runner: Runner, source: Source) -> list[str]:
    """The folders above the file that have a Cargo.toml, the nearest first."""
    return [str(folder) for folder in pathlib.PurePosixPath(source.path).parents
            if (runner.root / folder / "Cargo.toml").exists()]


def clippy(runner: Runner, sources: list[Source]) -> Iterator[Finding]:
    driver = find_tool("clippy-driver", package="rust-clippy")
    workspaces: dict[tuple[str, str], list[str]] = {}
    for source in sources:
        if folders := cargo_folders(runner, source):
            workspace = next((folder for folder in folders if "[workspace]" in
                              (runner.root / folder / "Cargo.toml").read_text()), folders[0])
            workspaces.setdefault((workspace, folders[-1]), []).append(source.path)
        else:
            yield from one_by_one(runner, [source], driver, "--edition=2021", "--crate-type=lib",
                                  "--emit=metadata", "--error-format=short", "-Dwarnings",
                                  f"--out-dir={runner.scratch}")
    for (workspace, outermost), paths in sorted(workspaces.items()):
        # In a copy, because cargo writes its Cargo.lock beside the sources.
        shutil.copytree(runner.root / outermost, runner.scratch / outermost, dirs_exist_ok=True)
        copy = runner.scratch / workspace
        ended = runner.run(find_tool("cargo", package="cargo"), "clippy", "--workspace", "--quiet",
                           "--message-format=short", "--target-dir=target", *DEBIAN_CRATES,
                           folder=str(copy))
        found = runner.split(ended.err, r"^(\S+\.rs):\d+:\d+: ", workspace)
        built = {word for listing in copy.glob("target/debug/deps/*.d")
                 for word in listing.read_text().split()}
        for path in paths:
            if ended.code != 0:
                yield unchecked(path, ended.err)
            elif posixpath.relpath(path, workspace) not in built:
                yield unchecked(path, f"it is no part of a crate of {workspace}/Cargo.toml")
            else:
                yield from (finding for finding in found if finding.path == path)


def gofmt(runner: Runner, sources: list[Source]) -> Iterator[Finding]:
    tool = find_tool("gofmt", package="golang-go")
    for source in sources:
        ended = runner.run(tool, "-l", source.path)
        if ended.code == 0 and ended.out:
            yield Finding(source.path, f"{source.path}: run gofmt -w {source.path}")
        yield from runner.verdict(source.path, ended)


def go_vet(runner: Runner, sources: list[Source]) -> Iterator[Finding]:
    tool = find_tool("go", package="golang-go")
    environment = {"GO111MODULE": "off", "GOPATH": GO_PATH.format(root=runner.root)}
    groups: dict[tuple[str, str], list[str]] = {}
    for source in sources:
        tags = GO_TAGS + "".join(f",{tag}" for tag, paths in GO_VARIANTS.items()
                                 if re.search(paths, source.path))
        groups.setdefault((posixpath.dirname(source.path), tags), []).append(source.path)
    for (folder, tags), paths in sorted(groups.items()):
        listed = runner.run(tool, "list", tags, "-f",
                            "{{.GoFiles}} {{.CgoFiles}} {{.TestGoFiles}} {{.XTestGoFiles}}",
                            folder=folder, environment=environment)
        built = listed.out.replace("[", " ").replace("]", " ").split()
        ended = runner.run(tool, "vet", tags, folder=folder, environment=environment)
        found = runner.split(ended.err, r"^(\S+\.go):\d+:", folder)
        # go vet ends with 2 after findings. With "vet:" it reports a package that does not compile.
        broken = ended.code != 0 and (ended.code != 2 or not found or "\nvet: " in ended.err)
        for path in paths:
            if broken:
                yield unchecked(path, ended.err)
            elif posixpath.basename(path) not in built:
                yield unchecked(path, f"it is no part of its package with {tags} {listed.err}")
            else:
                yield from (finding for finding in found if finding.path == path)


def npm_install(runner: Runner, folder: str) -> None:
    ended = runner.run(HOME / "tools/dependencies/npm_install", folder)
    if ended.code != 0:
        raise CannotRun(f"the npm packages of {folder} are not installed:\n{ended.err}")


def eslint(runner: Runner, sources: list[Source]) -> Iterator[Finding]:
    npm_install(runner, str(NODE_TOOLS))

    def check(source: Source) -> list[Finding]:
        # ESLint takes only names with an ending that it knows.
        known = source.path.endswith(SUFFIXES[source.language])
        return runner.verdict(source.path, runner.run(
            NODE_TOOLS / "node_modules/.bin/eslint", "--config", NODE_TOOLS / "eslint.config.mjs",
            "--max-warnings=0", "--stdin", "--stdin-filename",
            source.path if known else f"{source.path}.mjs",
            stdin=(runner.root / source.path).read_text(errors="replace")))

    for findings in runner.each(check, sources):
        yield from findings


def project_of(runner: Runner, source: Source) -> str | None:
    """The nearest folder with a tsconfig.json."""
    folder = source.path
    while folder:
        folder = posixpath.dirname(folder)
        if (runner.root / folder / "tsconfig.json").exists():
            return folder or "."
    return None


def tsc(runner: Runner, sources: list[Source]) -> Iterator[Finding]:
    npm_install(runner, str(NODE_TOOLS))
    projects: dict[str | None, list[str]] = {}
    for source in sources:
        projects.setdefault(project_of(runner, source), []).append(source.path)
    for folder, paths in projects.items():
        if folder is None:
            yield from (unchecked(path, "no folder above it has a tsconfig.json") for path in paths)
            continue
        if (runner.root / folder / "package-lock.json").exists():
            npm_install(runner, folder)
        ended = runner.run(TSC, "--project", folder, "--strict", "--noEmit", "--pretty", "false",
                           "--listFiles")
        lines = ended.out.splitlines()
        messages = "\n".join(line for line in lines if not line.startswith("/"))
        found = runner.split(messages, r"^(\S.*?)\(\d+,\d+\): error ")
        # After a mistake in the settings or in the syntax of any file, tsc checks no types.
        broken = ended.code != 0 and (not found or any(
            finding.path.endswith(".json") or is_syntax_error(finding) for finding in found))
        for path in paths:
            if broken:
                yield unchecked(path, messages + ended.err)
            elif str(runner.root / path) not in lines:
                yield unchecked(path, f"{folder}/tsconfig.json does not include it")
            else:
                yield from (finding for finding in found if finding.path == path)


def is_syntax_error(finding: Finding) -> bool:
    return re.search(r": error TS1\d{3}:", finding.text) is not None


def javac(runner: Runner, sources: list[Source]) -> Iterator[Finding]:
    return one_by_one(runner, sources, find_tool("javac", package="default-jdk-headless"),
                      "-Xlint:all", "-Werror", "-d", str(runner.scratch))


def no_linter(_: Runner, sources: list[Source]) -> Iterator[Finding]:
    for source in sources:
        yield unchecked(source.path, "tools/lint_rules has no linter for its language")


class Linter(NamedTuple):
    name: str
    check: Callable[[Runner, list[Source]], Iterator[Finding]]
    languages: tuple[Language, ...]
    with_tests: bool = True

    def takes(self, source: Source) -> bool:
        return source.language in self.languages and (self.with_tests or not source.is_test)


# The fast ones first.
LINTERS = [
    Linter("no linter", no_linter, (Language.OTHER,)),
    Linter("shellcheck", shellcheck, (Language.SHELL,)),
    Linter("flake8", flake8, (Language.PYTHON,)),
    Linter("mypy", mypy, (Language.PYTHON,), with_tests=False),
    Linter("gofmt", gofmt, (Language.GO,)),
    Linter("go vet", go_vet, (Language.GO,)),
    Linter("javac", javac, (Language.JAVA,)),
    Linter("clippy", clippy, (Language.RUST,)),
    Linter("eslint", eslint, (Language.TYPESCRIPT, Language.JAVASCRIPT)),
    Linter("tsc", tsc, (Language.TYPESCRIPT,), with_tests=False),
    Linter("clang-tidy", clang_tidy, (Language.CPP, Language.C)),
]

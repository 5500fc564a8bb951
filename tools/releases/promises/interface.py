"""What scripts rely on: commands, options, exit codes, routes, metrics and the fields of reports.

All of it is observed by using the programs, and written down as facts: a subject and its value.
A later build must give every fact of interface.json, to which each release adds its new ones.
"""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

from promises.build import Build, attempt, need, promised, run
from promises.make_data import APPLICATIONS, NEVER, start_new, store_bench
from promises.open_data import Check
from promises.schemas import schema_facts
from promises.servers import Servers, cluster_text

Facts = Iterator[tuple[str, str]]

CALM = 'story: "Nothing happens." servers: 3 duration: "1s"\n'
SIMULATOR_CALLS = [
    "run calm.textproto --seed 1", "run never.textproto --seed 7", "run missing.textproto",
    "run broken.textproto", "run unjudged.textproto --seed 1", "run --swarm --seeds 1..2",
    "run calm.textproto --json /dev/full", "check calm.textproto", "check broken.textproto",
    "replay 1 calm.textproto", "replay 7 never.textproto", "replay 1 calm.textproto --digest 1",
    "replay 1 calm.textproto --until 5", "replay 7 never.textproto --record out/never-seed-7",
    "inspect missing", "no-such-command", "--version", "--help",
    "check-history right.edn", "check-history stale.edn", "check-history missing.edn",
    "shrink 7 never.textproto --for 5s --to small.textproto", "run small.textproto",
    "explain 7 never.textproto --to page.html", "new system --language c made",
    "new system --language cobol other", "cluster status --dir missing", "torture --minutes no",
    "bisect", "diff"]
HISTORY = """{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value READ}
"""
CLIENT_CALLS = ["put k v", "get k", "get missing", "append k w", "cas k vw x", "cas k other y",
                "delete k", "delete k", "status", "member list", "member remove 9", "nonsense"]
REQUESTS = [
    ("PUT", "/v1/kv/k", "v"), ("GET", "/v1/kv/k", ""), ("HEAD", "/v1/kv/k", ""),
    ("GET", "/v1/kv/k?raw", ""), ("POST", "/v1/kv/k", "w"), ("PUT", "/v1/kv/k?expected=no", "x"),
    ("PUT", "/v1/kv/k?expected=vw", "x"), ("DELETE", "/v1/kv/k", ""), ("GET", "/v1/kv/none", ""),
    ("PUT", "/v1/kv/%FF", "v"), ("GET", "/v1/kv/%FF", ""), ("PATCH", "/v1/kv/k", ""),
    ("GET", "/v1/members", ""), ("POST", "/v1/members", '{"add": 3, "as": "learner"}'),
    ("POST", "/v1/members", '{"remove": 3}'), ("POST", "/v1/members", '{"remove": "x"}'),
    ("GET", "/healthz", ""), ("GET", "/readyz", ""), ("GET", "/livez", ""), ("GET", "/nowhere", ""),
    ("POST", "/v1/transfer", '{"to": 2}')]  # last, because there is no leader for a moment
APPLICATION_REQUESTS = [("POST", "/v1/command", "create s"), ("POST", "/v1/command", "nonsense"),
                        ("GET", "/v1/query/size%20s", "")]


def json_facts(subject: str, value: object) -> Facts:
    if isinstance(value, dict):
        for name, inner in value.items():
            yield from json_facts(f"{subject}.{name}", inner)
    elif isinstance(value, list):
        yield subject, "list"
        for inner in value:
            yield from json_facts(f"{subject}[]", inner)
    elif value is not None:
        yield subject, {str: "string", bool: "boolean"}.get(type(value), "number")


def xml_facts(subject: str, element: ElementTree.Element) -> Facts:
    subject += f"/{element.tag}"
    if element.tag == "property":
        subject += f"[{element.get('name')}]"
    yield subject, "element"
    yield from ((f"{subject}@{name}", "attribute") for name in element.attrib)
    for child in element:
        yield from xml_facts(subject, child)


def option_facts(program: Path, wanted: dict[str, str]) -> Facts:
    """An option is accepted if the program goes on to refuse the unknown one after it."""
    commands = re.findall(r"^  ([a-z][a-z-]+)  ", run(program, "--help"), re.MULTILINE)
    for command in commands:
        subject = f"command {program.name} {command}"
        yield subject, "exists"
        told = "".join(attempt(program, command, word).stdout for word in ("--help", "--help=all"))
        options = set(re.findall(r"(?<![\w-])--[a-z][a-z-]+", told)) - {"--help"}
        options.update(name.split()[-1] for name in wanted if name.startswith(subject + " --"))

        def accepts(*words: str) -> bool:
            return "'--unknown-one'" in attempt(program, command, *words, "--unknown-one").stderr

        # Usually one call confirms all options that took a value.
        known = {each for each in options if wanted.get(f"{subject} {each}") == "takes a value"}
        if not accepts(*(each + "=1" for each in sorted(known))):
            known = set()
        for option in sorted(options):
            if option in known or accepts(option + "=1"):
                yield f"{subject} {option}", "takes a value"
            elif accepts(option):
                yield f"{subject} {option}", "flag"


def simulator_facts(build: Build, work: Path) -> Facts:
    files = {"calm": CALM, "never": NEVER, "broken": "servers: three",
             "unjudged": CALM + "oracles: false"}
    for name, text in files.items():
        (work / f"{name}.textproto").write_text(text)
    (work / "right.edn").write_text(HISTORY.replace("READ", "1"))
    (work / "stale.edn").write_text(HISTORY.replace("READ", "0"))
    run(build.wavetank, "run", "calm.textproto", "--seeds", "3..5", "--json", "3.json", cwd=work)
    runs = json.loads((work / "3.json").read_text())["runs"]
    yield "seeds of --seeds 3..5", " ".join(entry["record"]["seed"] for entry in runs)
    both = [str(build.wavetank), *"run calm.textproto never.textproto --seed 7 --jobs 1".split()]
    run(*both, "--out", "out", "--json", "session.json", "--junit", "junit.xml", "--digests",
        "digests.txt", code=1, cwd=work)
    run(*both, "--junit", "gitlab.xml", "--junit-flavor", "gitlab", code=1, cwd=work)
    run(build.wavetank, "run", "calm.textproto", "--seed", 1, "--trace", "trace.jsonl", cwd=work)
    yield from json_facts("json session", json.loads((work / "session.json").read_text()))
    folder = work / "out/never-seed-7"
    yield from ((f"failure folder {path.name}", "exists") for path in folder.iterdir())
    yield from json_facts("json record", json.loads((folder / "record.json").read_text()))
    for line in (work / "trace.jsonl").read_text().splitlines():
        yield from json_facts("json trace", json.loads(line))
    for name in ("junit.xml", "gitlab.xml"):
        yield from xml_facts(name + " ", ElementTree.parse(work / name).getroot())
    yield "digests file", re.sub(r"[0-9a-f]{16}", "DIGEST", (work / "digests.txt").read_text())
    for call in SIMULATOR_CALLS:
        yield f"exit code {call}", str(attempt(build.wavetank, *call.split(), cwd=work).returncode)
    yield from ((f"written file {name}", "exists") for name in ("page.html", "made/Makefile")
                if (work / name).exists())
    for place, column in enumerate(store_bench(build, work / "bench.sqlite")[0], 1):
        yield f"csv bench {column}", "exists"
        yield f"csv bench column {place}", column


def route_facts(servers: Servers, requests: list[tuple[str, str, str]]) -> Facts:
    for method, path, body in requests:
        headers = {"Content-Type": "application/json"} if body.startswith("{") else {}
        status, answer = servers.ask(1, method, path, body.encode() or None, headers)
        subject = f"route {method} {path} {body}".strip()
        if status == 404 and not re.search("none|nowhere", path):
            continue  # this build lacks the route
        yield subject, str(status)
        if answer.startswith(b"{"):
            yield from json_facts(subject + " answer", json.loads(answer))


def metric_facts(text: str) -> Facts:
    for name, kind in re.findall(r"^# TYPE (\w+) (\w+)$", text, re.MULTILINE):
        yield f"metric {name}", kind
    for name, labels in re.findall(r"^(\w+)(\{.*\})? ", text, re.MULTILINE):
        yield f"series {name}", "exists"
        for label in re.findall(r'[{,](\w+)="', labels):
            yield f"series {name} label {label}", "exists"


def server_facts(build: Build, work: Path) -> Facts:
    # An election would change the answers, and a busy machine must not cause one.
    patient = 'options { election_timeout_min: "3s" election_timeout_max: "4s" }'
    text = cluster_text({1: "", 2: "", 3: "SPARE"}, patient)
    with Servers(work / "cluster", build.wavetank, text) as servers:
        start_new(servers, founders=2)
        servers.make_leader(1)
        servers.wait_until_ready(1)
        for place, call in enumerate(CLIENT_CALLS, 1):
            done = attempt(*servers.client_words(*call.split()))
            yield f"exit code client call {place}: {call}", str(done.returncode)
            if call == "get k":
                yield "output of client get", done.stdout
        yield from metric_facts(servers.ask(1, "GET", "/metrics")[1].decode())
        yield from route_facts(servers, REQUESTS)
    if build.application("stack").exists():
        with Servers(work / "stack", build.application("stack"), cluster_text({1: ""})) as servers:
            start_new(servers, founders=1)
            yield from route_facts(servers, APPLICATION_REQUESTS)


def observe(build: Build, work: Path, wanted: dict[str, str]) -> dict[str, str]:
    """`wanted` has subjects to look for, even if the help no longer shows them."""
    programs = [build.wavetank, build.folder / "wavetank_server",
                *map(build.application, APPLICATIONS)]
    facts = schema_facts(build.source)
    for program in filter(Path.exists, programs):
        facts.update(option_facts(program, wanted))
    facts.update(simulator_facts(build, work))
    facts.update(server_facts(build, work))
    return dict(sorted(facts.items()))


def compare_interface(build: Build, work: Path) -> dict[str, str]:
    """Requires each promised fact, and returns all facts of the build."""
    facts = promised("interface")
    now = observe(build, work, facts)
    wrong = [f"{subject}: was {value!r}, is {now.get(subject)!r}"
             for subject, value in facts.items() if now.get(subject) != value]
    need(not wrong, "\n".join(wrong))
    return now


def interface_checks(build: Build, work: Path) -> Iterator[Check]:
    yield f"{len(promised('interface'))} facts", lambda: compare_interface(build, work)

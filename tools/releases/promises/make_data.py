"""Lets a build store data of every kind, and says what that data must contain."""

import base64
import csv
import shutil
import socket
from pathlib import Path
from typing import Any
from urllib.parse import quote

from promises.build import Build, need, run
from promises.servers import Servers, cluster_text

Expected = dict[str, Any]

SNAPSHOTS = "options { snapshot_entries: 40 snapshot_trailing_entries: 5 }"
NEVER = '''story: "An expectation that cannot hold."
servers: 3
step { when { one_leader: true } within: "10s" }
step { expect { metric: TERM min: 1000 } }
duration: "0s"
'''
# Commands, and queries whose answers are kept.
APPLICATIONS: dict[str, tuple[list[str], list[str]]] = {
    "stack": (["create s", *(f"push s item {n}" for n in range(20)), "pop s"], ["size s", "top s"]),
    "chat": (["register ann", "register bob", "join ann #g", "join bob #g",
              *(f"send ann bob text {n}" for n in range(15)), "send bob #g hello", "read bob 3"],
             ["inbox bob", "inbox ann", "seen bob"]),
    "job_queue": ([*(f"put mail {20 - n} 0 60 job {n}" for n in range(15)), "reserve w mail",
                   "bury w 15 1", "delete w 1", "put mail 0 2000000000 60 later"],
                  ["peek-ready mail", "peek-buried mail", "peek-delayed mail", "peek 2"]),
    "election": ([f"note 1 day {n}" for n in range(12)], ["note"]),
    "files": ([], ["list", "file numbers", "total"]),
}
NUMBERS = "".join(f"{n}\n" for n in range(1000))


class Values:
    """Writes keys, and remembers what they must hold."""

    def __init__(self, servers: Servers) -> None:
        self.servers = servers
        self.values: dict[bytes, bytes | None] = {}
        self.request_ids: dict[str, list[str]] = {}

    def put(self, key: bytes, value: bytes) -> None:
        status, body = self.servers.ask(2, "PUT", "/v1/kv/" + quote(key), value)
        need(status == 200, f"PUT {key!r}: {status} {body!r}")
        self.values[key] = value

    def append(self, key: str, value: str, request_id: str) -> None:
        words = ["append", key, value]
        self.servers.client("--request-id", request_id, *words)
        self.values[key.encode()] = (self.values.get(key.encode()) or b"") + value.encode()
        self.request_ids[request_id] = words

    def expected(self, members: dict[int, str]) -> Expected:
        def text(data: bytes | None) -> str | None:
            return None if data is None else base64.b64encode(data).decode()

        return {"members": members, "request_ids": self.request_ids,
                "values_base64": {text(key): text(value) for key, value in self.values.items()}}


def start_new(servers: Servers, founders: int) -> None:
    for server in servers.http:
        servers.start(server, "--create" if server <= founders else "--join")
    servers.wait_until_ready(*range(1, founders + 1))


def store_cluster(build: Build, folder: Path, kill: bool, more: str = "") -> Expected:
    """Snapshots, a log after them, open sessions, and other members than at the beginning."""
    roles = {1: "", 2: "", 3: "", 4: "SPARE", 5: "SPARE"}
    with Servers(folder, build.wavetank, cluster_text(roles, f"{more}\n{SNAPSHOTS}")) as servers:
        start_new(servers, founders=3)
        values = Values(servers)
        values.put(b"\xff\x00/odd", bytes(range(256)))
        values.put(b"empty", b"")
        for n in range(50):
            values.put(b"key%d" % n, b"value %d " % n * (n + 1))
        servers.client("member", "add", 4)
        servers.client("member", "add", 5, "--role", "learner")
        values.append("first", "a", "in-snapshot")
        for n in range(30, 80):
            values.put(b"key%d" % n, b"second value %d" % n)
        servers.client("member", "remove", 1)
        servers.client("delete", "key7")
        values.values[b"key7"] = None
        values.append("first", "b", "in-log")
        servers.end(kill=kill)
    shutil.rmtree(folder / "1")
    return values.expected({2: "voter", 3: "voter", 4: "voter", 5: "learner"})


def store_application(program: Path, folder: Path) -> dict[str, str]:
    commands, queries = APPLICATIONS[folder.name]
    options = "options { snapshot_entries: 8 snapshot_trailing_entries: 2 }"
    with Servers(folder, program, cluster_text({1: "", 2: "", 3: ""}, options)) as servers:
        start_new(servers, founders=3)
        for command in commands:
            servers.client("do", command)
        if folder.name == "files":
            (folder / "numbers").write_text(NUMBERS)
            run(program, "put", "--cluster", servers.file, "numbers", cwd=folder)
        return {query: servers.client("ask", query) for query in queries}


def store_bench(build: Build, file: Path) -> list[dict[str, str]]:
    run(build.wavetank, "bench", "cluster", "--servers", 1, "--payload", "4,200", "--concurrency",
        2, "--repeats", 1, "--duration", "200ms", "--warmup-duration", "50ms", "--results", file,
        cwd=file.parent)
    shown = run(build.wavetank, "bench", "show", file, "--format", "csv")
    return list(csv.DictReader(shown.splitlines()))


def remove_traces_of_this_machine(build: Build, top: Path) -> None:
    for log in top.glob("*.log"):
        log.unlink()
    for path in top.rglob("*"):
        if path.suffix in (".json", ".txt", ".html", ".textproto"):
            text = path.read_text().replace(str(build.wavetank), "wavetank").replace(f"{top}/", "")
            path.write_text(text.replace(f'"{socket.gethostname()}"', '"host"'))


def make_data(build: Build, top: Path) -> Expected:
    expected: Expected = {"bench_rows": store_bench(build, top / "bench.sqlite")}
    expected["clusters"] = {
        "stopped": store_cluster(build, top / "stopped", kill=False),
        "killed": store_cluster(build, top / "killed", kill=True),
        "log_in_database": store_cluster(build, top / "log_in_database", kill=True,
                                         more='log_files: false sessions { expire_after: "5s" }')}
    expected["applications"] = {name: store_application(build.application(name), top / name)
                                for name in APPLICATIONS}
    (top / "never.textproto").write_text(NEVER)
    run(build.wavetank, "run", "never.textproto", "--seed", 7, "--out", "failures", "--json",
        "session.json", code=1, cwd=top)
    expected["failure"] = {"folder": "failures/never-seed-7", "seed": 7, "oracle": "timeline"}
    run(build.wavetank, "hunt", "never.textproto", "--duration", "2s", "--jobs", 1, "--out", "hunt",
        code=1, cwd=top)
    expected["hunt"] = {"causes": 1}
    remove_traces_of_this_machine(build, top)
    return expected

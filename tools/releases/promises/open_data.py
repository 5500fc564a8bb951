"""Opens what a release has stored (make_data.py), and compares it with what it must contain."""

import base64
import csv
import json
import re
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from urllib.parse import quote

from promises.build import Build, Release, attempt, need, run
from promises.make_data import NUMBERS, Expected
from promises.servers import Servers

Check = tuple[str, Callable[[], object]]


def compare_values(servers: Servers, server: int, expected: Expected) -> None:
    for key, value in expected["values_base64"].items():
        path = f"/v1/kv/{quote(base64.b64decode(key))}?raw"
        status, body = servers.ask(server, "GET", path)
        need(status == 404 if value is None else (status, body) == (200, base64.b64decode(value)),
             f"server {server}, {path}: {status} {body[:60]!r}")


def own_data(build: Build, folder: Path) -> list[str]:
    """The term, and where the log and the snapshot end."""
    return re.findall(r"^term +\d+|^log +entries \d+ to \d+|^snapshot +up to entry \d+",
                      run(build.wavetank, "inspect", folder), re.MULTILINE)


def open_alone(build: Build, servers: Servers, server: int) -> None:
    """In a cluster, the others would give the server what it has lost."""
    before = own_data(build, servers.folder / str(server))
    servers.start(server)
    servers.wait("it has started", lambda: servers.ask(server, "GET", "/metrics")[0] == 200)
    servers.end(server, kill=False)
    after = own_data(build, servers.folder / str(server))
    need(len(before) > 1 and after == before, f"server {server} had {before}, and has {after}")


def open_cluster(build: Build, folder: Path, expected: Expected) -> None:
    with Servers(folder, build.wavetank) as servers:
        for server in servers.with_data():
            if server not in expected.get("witnesses", []):
                open_alone(build, servers, server)
        for server in servers.with_data():
            servers.start(server)
        servers.wait_until_ready()
        members = json.loads(servers.ask(2, "GET", "/v1/members")[1])["members"]
        roles = {str(member["id"]): member["role"] for member in members}
        need(roles == expected["members"], f"the members are {roles}")
        for request_id, words in expected["request_ids"].items():
            servers.client("--request-id", request_id, *words)  # must not be carried out again
        # A witness must have got all data. Only as a leader does it show them.
        servers.file.write_text(servers.file.read_text().replace(" role: WITNESS", ""))
        for witness in expected.get("witnesses", []):
            servers.end(witness, kill=False)
            servers.start(witness)
        for voter in [int(server) for server, role in roles.items() if role == "voter"]:
            servers.make_leader(voter)  # so the answers come from the data of this server
            compare_values(servers, voter, expected)
        servers.client("put", "new", "value")
    for server in servers.with_data():
        run(build.wavetank, "inspect", folder / str(server))


def open_application(build: Build, folder: Path, answers: dict[str, str]) -> None:
    with Servers(folder, build.application(folder.name)) as servers:
        for server in servers.with_data():
            servers.start(server)
        servers.wait_until_ready()
        for query, answer in answers.items():
            now = servers.client("ask", query)
            need(now == answer, f"'{query}' gives {now!r}, not {answer!r}")
        if folder.name == "files":
            run(servers.program, "get", "--cluster", servers.file, "numbers", folder / "copy")
            need((folder / "copy").read_text() == NUMBERS, "the file has other bytes")


def open_bench(build: Build, file: Path, rows: list[dict[str, str]]) -> None:
    shown = run(build.wavetank, "bench", "show", file, "--format", "csv")
    now = list(csv.DictReader(shown.splitlines()))
    need(len(now) == len(rows), f"{len(now)} rows, not {len(rows)}")
    for row, stored in zip(now, rows):
        for column, value in stored.items():
            need(row.get(column) == value, f"{column} is {row.get(column)}, not {value}")


def open_failure(build: Build, top: Path, expected: Expected) -> None:
    """The failure must be the same. Its digest may change with the build."""
    folder = top / expected["folder"]
    run(build.wavetank, "run", folder, "--jobs", 1, "--json", top / "again.json", code=1)
    record = json.loads((top / "again.json").read_text())["runs"][0]["record"]
    found = (int(record["seed"]), record["findings"][0]["oracle"])
    need(found == (expected["seed"], expected["oracle"]), f"seed and oracle are {found}")
    for option, path in (("--compare", folder), ("--compare-event-digests", "events.digests")):
        done = attempt(build.wavetank, "replay", expected["seed"], folder / "scenario.textproto",
                       option, folder / path)
        need(done.returncode in (0, 1) and "the same run" in done.stdout,
             f"replay {option}: {done.stdout}{done.stderr}")


def open_hunt(build: Build, top: Path, expected: Expected) -> None:
    before = sorted((top / "hunt").glob("*.textproto"))
    text = run(build.wavetank, "hunt", "never.textproto", "--duration", "100ms", "--jobs", 1,
               "--out", "hunt", code=1, cwd=top)
    need(f"{expected['causes']} cause" in text, text)
    need(before == sorted((top / "hunt").glob("*.textproto")), "the cause is taken for a new one")


def data_checks(build: Build, release: Release, work: Path) -> Iterator[Check]:
    parts = {path.stem: json.loads(path.read_text())
             for path in sorted(release.folder.glob("*data.json"))}
    need(parts, "there is no data.json")
    for part, expected in parts.items():
        top = release.unpack(part, work / part)
        for name, content in expected["clusters"].items():
            yield f"cluster {name}", partial(open_cluster, build, top / name, content)
        for name, answers in expected.get("applications", {}).items():
            yield f"application {name}", partial(open_application, build, top / name, answers)
        if "bench_rows" in expected:
            yield "bench results", partial(open_bench, build, top / "bench.sqlite",
                                           expected["bench_rows"])
        if "failure" in expected:
            yield "failure folder", partial(open_failure, build, top, expected["failure"])
        if "hunt" in expected:
            yield "hunt folder", partial(open_hunt, build, top, expected["hunt"])

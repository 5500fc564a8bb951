"""Real servers on the loopback address, each with its own program."""

import contextlib
import http.client
import json
import re
import socket
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

from promises.build import PATIENCE_SECONDS, Word, attempt, need, run

# Below the ports of outgoing connections, so that none of those takes one before its server.
PORTS = iter(range(20000, 31000))
CLAIMS = contextlib.ExitStack()  # until this process ends


def free_port() -> int:
    """It is claimed as tools/cluster/ports.cc does it."""
    for port in PORTS:
        with contextlib.ExitStack() as claim, contextlib.suppress(OSError):
            name = f"\0wavetank-port-{port}".ljust(108, "\0")
            claim.enter_context(socket.socket(socket.AF_UNIX)).bind(name)
            with socket.socket() as probe:
                probe.bind(("127.0.0.1", port))
            CLAIMS.push(claim.pop_all())
            return port
    raise OSError("no free port")


def cluster_text(roles: dict[int, str], more: str = "") -> str:
    """The file of a cluster. `roles` has a role, or nothing, for each id."""
    lines = [f'servers {{ id: {server} host: "127.0.0.1" port: 1 http_port: 1'
             f'{" role: " + role if role else ""} }}' for server, role in roles.items()]
    return "\n".join(["cluster: 4711", more, *lines, ""])


class Servers:
    """A folder with cluster.textproto, whose ports are replaced by free ones, and with the data of
    each server in a folder named by its id. All servers are killed at the end of `with`."""

    def __init__(self, folder: Path, program: Path, text: str | None = None) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        self.folder, self.program, self.file = folder, program, folder / "cluster.textproto"
        text = re.sub(r"port: \d+", lambda _: f"port: {free_port()}", text or self.file.read_text())
        self.file.write_text(text)
        self.http = {int(server): int(port)
                     for server, port in re.findall(r"id: (\d+).*http_port: (\d+)", text)}
        self.processes: dict[int, subprocess.Popen[bytes]] = {}

    def __enter__(self) -> "Servers":
        return self

    def __exit__(self, *_: object) -> None:
        self.end(kill=True)

    def with_data(self) -> list[int]:
        return sorted(int(entry.name) for entry in self.folder.iterdir() if entry.name.isdigit())

    def log(self, server: int) -> Path:
        return self.folder.with_name(f"{self.folder.name}-{server}.log")

    def start(self, server: int, *flags: Word, program: Path | None = None) -> None:
        words = [program or self.program, "serve", "--id", server, "--cluster", self.file,
                 "--dir", self.folder / str(server), *flags]
        with self.log(server).open("a") as log:
            self.processes[server] = subprocess.Popen(list(map(str, words)), stdout=log, stderr=log)

    def end(self, *servers: int, kill: bool) -> None:
        """Ends these servers, or all."""
        ending = [self.processes.pop(server) for server in servers or list(self.processes)]
        for process in ending:
            process.kill() if kill else process.terminate()
        for process in ending:
            process.wait()

    def wait(self, what: str, condition: Callable[[], object]) -> None:
        deadline = time.monotonic() + PATIENCE_SECONDS / 2
        while True:
            for server, process in self.processes.items():
                need(process.poll() is None,
                     f"server {server} has ended:\n{self.log(server).read_text()[-1500:]}")
            try:
                if condition():
                    return
            except (OSError, http.client.HTTPException):
                pass  # the server does not listen yet
            need(time.monotonic() < deadline, f"waited in vain until {what}")
            time.sleep(0.05)

    def wait_until_ready(self, *servers: int) -> None:
        self.wait("the servers are ready", lambda: all(
            self.ask(server, "GET", "/healthz")[0] == 200 for server in servers or self.processes))

    def ask(self, server: int, method: str, path: str, body: bytes | None = None,
            headers: dict[str, str] | None = None) -> tuple[int, bytes]:
        link = http.client.HTTPConnection("127.0.0.1", self.http[server], timeout=PATIENCE_SECONDS)
        try:
            link.request(method, path, body, headers or {})
            answer = link.getresponse()
            return answer.status, answer.read()
        finally:
            link.close()

    def client_words(self, *words: Word, program: Path | None = None) -> list[Word]:
        return [program or self.program, "client", "--cluster", self.file, "--timeout", "60s",
                *words]

    def client(self, *words: Word) -> str:
        return run(*self.client_words(*words))

    def make_leader(self, server: int) -> None:
        def leads() -> bool:
            attempt(*self.client_words("transfer", server))  # a new leader refuses for a moment
            return bool(json.loads(self.ask(server, "GET", "/healthz")[1]).get("leader") == server)

        self.wait(f"server {server} leads", leads)

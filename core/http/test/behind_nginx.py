#!/usr/bin/env python3
"""Thousands of clients watch a cluster of real processes through nginx with a plain proxy_pass.

Usage: behind_nginx.py JOB_QUEUE
"""
import asyncio
import http.client
import re
import resource
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

CLIENTS = 5000
PATIENCE_SECONDS = 120  # only a failing test waits so long
NGINX = """daemon off; master_process off; pid {folder}/nginx.pid;
events {{ worker_connections {connections}; }}
http {{
  access_log off;
  client_body_temp_path {folder}/t; proxy_temp_path {folder}/t; fastcgi_temp_path {folder}/t;
  uwsgi_temp_path {folder}/t; scgi_temp_path {folder}/t;
  server {{
    listen 127.0.0.1:{port} backlog={connections};
    location / {{ proxy_pass http://127.0.0.1:{gateway}; }}
  }}
}}
"""


def require(condition: bool, otherwise: str) -> None:
    if not condition:
        raise AssertionError(otherwise)


def free_ports(count: int) -> list[int]:
    with ExitStack() as stack:
        sockets = [stack.enter_context(socket.create_server(("127.0.0.1", 0)))
                   for _ in range(count)]
        return [each.getsockname()[1] for each in sockets]


class Cluster:
    """Three servers. nginx stands before the gateway of server 1."""

    def __init__(self, program: str, folder: Path) -> None:
        self.program = program
        self.folder = folder
        self.file = folder / "cluster.textproto"
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.proxy, self.gateway, *ports = free_ports(5)
        self.file.write_text("cluster: 4711\n" + "".join(
            f'servers {{ id: {n} host: "127.0.0.1" port: {port} '
            + (f"http_port: {self.gateway} }}\n" if n == 1 else "}\n")
            for n, port in enumerate(ports, 1)))

    def serve(self, server: int, *options: str) -> None:
        self.processes[str(server)] = subprocess.Popen(
            [self.program, "serve", "--id", str(server), "--cluster", str(self.file),
             "--dir", str(self.folder / str(server)), *options])

    def start_nginx(self) -> None:
        nginx = shutil.which("nginx") or "/usr/sbin/nginx"
        config = self.folder / "nginx.conf"
        # As root, nginx would give its folders to another user.
        user = "user root;\n" if self.folder.stat().st_uid == 0 else ""
        config.write_text(user + NGINX.format(folder=self.folder, port=self.proxy,
                                              gateway=self.gateway, connections=3 * CLIENTS))
        self.processes["nginx"] = subprocess.Popen([nginx, "-e", "stderr", "-c", str(config)])

    def kill(self, name: str) -> None:
        process = self.processes.pop(name)
        process.kill()
        process.wait()

    def ask(self, path: str, body: str | None = None, key: str = "") -> tuple[int, str]:
        """The status is 0 if nginx does not listen yet."""
        connection = http.client.HTTPConnection("127.0.0.1", self.proxy, timeout=PATIENCE_SECONDS)
        fields = {"Content-Type": "application/json"} | ({"Idempotency-Key": key} if key else {})
        try:
            connection.request("GET" if body is None else "POST", path, body, fields)
            answer = connection.getresponse()
            return answer.status, answer.read().decode()
        except ConnectionRefusedError:
            return 0, ""
        finally:
            connection.close()

    async def order(self, path: str, body: str) -> None:
        """Repeats a request under one key until the cluster has carried it out."""
        await until(lambda: self.ask(path, body, key=body)[0] == 200, f"success of {body}")

    def metric(self, name: str) -> int:
        found = re.search(rf"^{name} (\d+)$", self.ask("/metrics")[1], re.MULTILINE)
        if found is None:
            raise AssertionError(f"/metrics has no {name}")
        return int(found[1])


class Client:
    """Asks whether a job is ready. Half of the clients have a question of their own."""

    def __init__(self, port: int, number: int) -> None:
        self.port = port
        self.path = "/v1/query/ready%20all" + (f"%20own{number}" if number % 2 else "")
        self.answers: list[str] = []
        self.connections = 0
        self.comments = 0

    async def request(self, query: str,
                      fields: str) -> tuple[int, asyncio.StreamReader, asyncio.StreamWriter]:
        reader, writer = await asyncio.open_connection("127.0.0.1", self.port)
        writer.write(f"GET {self.path}{query} HTTP/1.0\r\n{fields}\r\n".encode())
        head = await reader.readuntil(b"\r\n\r\n")
        self.connections += 1
        return int(head.split()[1]), reader, writer

    async def stream(self) -> None:
        """Behaves like a browser's EventSource, which gives up after any status but 200."""
        last = ""
        while True:
            status, reader, writer = await self.request("", f"Accept: text/event-stream\r\n{last}")
            require(status == 200, f"a stream got the status {status}")
            retry = 0
            try:
                async for line in reader:
                    name, _, value = line.decode().rstrip("\n").partition(": ")
                    if name == "id":
                        last = f"Last-Event-ID: {value}\r\n"
                    elif name == "data":
                        self.answers.append(value)
                    elif name == "retry":
                        retry = int(value)
                    elif line.startswith(b":"):
                        self.comments += 1
            finally:
                writer.close()
            require(retry > 0, "a stream ended without retry")
            await asyncio.sleep(retry / 1000)

    async def wait_for_change(self, known: str) -> None:
        while not self.answers:
            status, reader, writer = await self.request(f"?unless={known}", "")
            require(status in (200, 304), f"a waiting query got the status {status}")
            if status == 200:
                self.answers.append((await reader.read()).decode().strip())
            writer.close()


async def until(condition: Callable[[], bool], what: str) -> None:
    deadline = asyncio.get_running_loop().time() + PATIENCE_SECONDS
    while not condition():
        require(asyncio.get_running_loop().time() < deadline, f"waited in vain for {what}")
        await asyncio.sleep(0.05)
    print("ok:", what, flush=True)


async def streams_go_on(cluster: Cluster, tasks: asyncio.TaskGroup) -> None:
    clients = [Client(cluster.proxy, number) for number in range(CLIENTS)]
    running = [tasks.create_task(client.stream()) for client in clients]
    expected = ["no"]

    async def change(command: str, answer: str, when: str) -> None:
        await cluster.order("/v1/command", command)
        expected.append(answer)
        await until(lambda: all(each.answers == expected for each in clients), f"events {when}")

    await until(lambda: all(each.answers == expected for each in clients), "the first events")
    # If the server had to drop watches, each would come back at once, without end.
    steps = cluster.metric("wavetank_loop_steps_total")
    await until(lambda: all(each.comments > 0 for each in clients), "comments on silent streams")
    steps = cluster.metric("wavetank_loop_steps_total") - steps
    require(steps < 4 * CLIENTS, f"the server made {steps} steps although nothing changed")

    await cluster.order("/v1/transfer", '{"to": 2}')
    cluster.kill("2")
    await change("put all 1 0 60 first", "yes", "after a change of the leader")

    cluster.kill("3")
    late = Client(cluster.proxy, 3 * CLIENTS + 1)
    running.append(tasks.create_task(late.stream()))
    await until(lambda: late.comments > 0, "a stream that begins during an outage")
    cluster.serve(2)
    await until(lambda: late.answers == ["yes"], "its first event")
    await change("delete worker 1", "no", "after an outage")
    require(all(each.connections == 1 for each in clients), "a stream was ended")

    with cluster.file.open("a") as file:
        file.write("http { address_percent_max: 100 }\n")
    cluster.processes["1"].send_signal(signal.SIGHUP)
    await until(lambda: all(each.connections > 1 for each in clients), "streams after a reload")
    await change("put all 1 0 60 second", "yes", "after a reload")
    for task in running:
        task.cancel()
    await until(lambda: cluster.metric("wavetank_http_connections_open") == 1, "their end")


async def queries_wait(cluster: Cluster, tasks: asyncio.TaskGroup) -> None:
    clients = [Client(cluster.proxy, number) for number in range(CLIENTS)]
    for client in clients:
        tasks.create_task(client.wait_for_change("yes"))
    await until(lambda: cluster.metric("wavetank_http_connections_open") > CLIENTS // 2,
                "thousands of queries at once")
    await cluster.order("/v1/command", "delete worker 2")
    await until(lambda: all(each.answers == ["no"] for each in clients), "their answers")


async def check(cluster: Cluster) -> None:
    for server in (1, 2, 3):
        cluster.serve(server, "--create")
    cluster.start_nginx()
    await until(lambda: cluster.ask("/readyz")[0] == 200, "a leader")
    async with asyncio.TaskGroup() as tasks:
        await streams_go_on(cluster, tasks)
        await queries_wait(cluster, tasks)


def main() -> None:
    files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    require(files >= 3 * CLIENTS, f"this test needs {3 * CLIENTS} open files, not {files}")
    resource.setrlimit(resource.RLIMIT_NOFILE, (3 * CLIENTS, files))
    with tempfile.TemporaryDirectory() as folder:
        cluster = Cluster(sys.argv[1], Path(folder))
        try:
            asyncio.run(check(cluster))
        finally:
            for name in list(cluster.processes):
                cluster.kill(name)


if __name__ == "__main__":
    main()

"""What bench/recording, bench/real-bugs and the tests of recordings share."""

import contextlib
import pathlib
import random
import socket


def free_ports(count: int) -> int:
    """The first of so many ports in a row that nobody uses, below those of outgoing connections."""
    while True:
        first = random.randrange(20000, 30000)
        with contextlib.ExitStack() as sockets, contextlib.suppress(OSError):
            for port in range(first, first + count):
                sockets.enter_context(socket.socket()).bind(("127.0.0.1", port))
            return first


def write_cluster_file(path: pathlib.Path, servers: int) -> None:
    first = free_ports(servers)
    lines = [f'servers {{ id: {i + 1} host: "127.0.0.1" port: {first + i} }}\n'
             for i in range(servers)]
    path.write_text(f"cluster: {random.randrange(1, 1 << 40)}\n" + "".join(lines))

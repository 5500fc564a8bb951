"""Non-blocking TCP sockets and `poll`, over the simulated network.

A connection delivers its bytes in order and at most once. It sends them again until they are
acknowledged, and breaks if the other end has closed it or has restarted. Each end has a random
port, so a late segment never reaches a later connection. Buffers have no limit.
A segment is HEAD and data.
"""

import errno
import struct
from typing import Callable

from host import Host

HEAD = struct.Struct("<BQQQQ")  # kind, own port, other port, offset of the data, bytes received
# RESENT and FIN have all unacknowledged data. DATA is acknowledged only with the next segment.
SYN, DATA, RESENT, FIN, RESET = range(5)
READ, WRITE, ERROR = 1, 2, 4  # as pysyncobj.poller.POLL_EVENT_TYPE


class Network:
    """The sockets of one server. It is also the poller of its SyncObj."""

    def __init__(self, host: Host) -> None:
        self.host = host
        self.now = host.now()
        self.pause_min: int = host.raw.heartbeat_interval * 3 // 2
        self.pause_max: int = max(self.pause_min, host.raw.election_timeout_max)
        self.connections: dict[int, Socket] = {}
        self.listener: Socket | None = None
        self.backlog: list[Socket] = []
        self.subscribed: dict[Socket, tuple[Callable[[Socket, int], None], int]] = {}
        self.changed: dict[Socket, None] = {}  # a set with an order
        self.outgoing: list[tuple[int, bytes]] = []

    def receive(self, sender: int, segment: bytes) -> None:
        kind, other_port, port, offset, received = HEAD.unpack_from(segment)
        socket = self.connections.get(port)
        if kind == SYN:
            self.on_syn(sender, other_port)
        elif socket is not None and socket.other_port in (0, other_port):
            socket.other_port = other_port
            socket.on_segment(kind, offset, received, segment[HEAD.size:])
        elif kind != RESET:
            self.outgoing.append((sender, HEAD.pack(RESET, port, other_port, 0, 0)))

    def on_syn(self, sender: int, other_port: int) -> None:
        if self.listener is None:
            return
        for socket in self.connections.values():
            if socket.other_port == other_port:
                break
        else:
            socket = Socket(self)
            socket.open(sender, other_port)
            self.backlog.append(socket)
            self.changed[self.listener] = None
        socket.emit(DATA)

    def flush(self) -> None:
        for socket in self.connections.values():
            if 0 < socket.resend_at <= self.now:
                socket.resend()
        for receiver, segment in self.outgoing:
            self.host.send(receiver, segment)
        self.outgoing.clear()

    def subscribe(self, socket: "Socket", callback: Callable[["Socket", int], None],
                  mask: int) -> None:
        self.subscribed[socket] = callback, mask
        self.changed[socket] = None

    def unsubscribe(self, socket: "Socket") -> None:
        self.subscribed.pop(socket, None)

    def poll(self, timeout: float) -> None:
        """A tick ends with this wait. The next one begins with `call_subscribers`."""

    def call_subscribers(self) -> None:
        changed, self.changed = self.changed, {}
        for socket in changed:
            if socket in self.subscribed:
                callback, mask = self.subscribed[socket]
                if events := socket.events() & mask:
                    callback(socket, events)
                    if socket.events() & mask:
                        self.changed[socket] = None


class Socket:
    """It is also its own descriptor. The port of an address is the id of a server."""

    def __init__(self, network: Network) -> None:
        self.network = network
        self.peer = self.port = 0
        self.other_port = 0  # until the connection is made
        self.acknowledged = self.received = 0  # numbers of bytes
        self.unacknowledged = bytearray()
        self.early: dict[int, bytes] = {}  # by offset: data after a gap
        self.unread = b""
        self.resend_at = self.pause = 0  # 0: there is nothing to send again
        self.closed = self.ended = self.broken = False

    def open(self, peer: int, other_port: int) -> None:
        self.peer, self.other_port = peer, other_port
        self.port = self.network.host.random() | 1
        self.network.connections[self.port] = self

    def emit(self, kind: int, offset: int = 0, data: bytes = b"") -> None:
        head = HEAD.pack(kind, self.port, self.other_port, offset, self.received)
        self.network.outgoing.append((self.peer, head + data))

    def resend_after(self, pause: int) -> None:
        self.pause = min(max(pause, self.network.pause_min), self.network.pause_max)
        self.resend_at = self.network.now + self.pause

    def resend(self) -> None:
        kind = SYN if not self.other_port else FIN if self.closed else RESENT
        self.emit(kind, self.acknowledged, bytes(self.unacknowledged))
        self.resend_after(2 * self.pause)

    def on_segment(self, kind: int, offset: int, acknowledged: int, data: bytes) -> None:
        self.network.changed[self] = None
        if kind == RESET:
            self.broken = True
            del self.network.connections[self.port]
            return
        if acknowledged > self.acknowledged:
            del self.unacknowledged[:acknowledged - self.acknowledged]
            self.acknowledged = acknowledged
            self.resend_after(0)
        if not self.unacknowledged and not self.closed:
            self.resend_at = 0
        self.early[offset] = max(data, self.early.get(offset, b""), key=len)
        while self.early and (offset := min(self.early)) <= self.received:
            data = self.early.pop(offset)[self.received - offset:]
            self.unread += data
            self.received += len(data)
        self.ended |= kind == FIN
        if kind == RESENT:
            self.emit(DATA)
        if self.closed and self.ended:
            self.close()

    def events(self) -> int:
        if self is self.network.listener:
            return READ if self.network.backlog else 0
        return ((READ if self.unread or self.ended else 0) | (WRITE if self.other_port else 0) |
                (ERROR if self.broken else 0))

    # What the library calls.

    def fileno(self) -> "Socket":
        return self

    def getsockopt(self, level: int, option: int) -> int:
        return errno.ECONNRESET if self.broken else 0

    def ignore(self, *arguments: object) -> None:
        pass

    setsockopt = setblocking = bind = ignore

    def listen(self, backlog: int) -> None:
        self.network.listener = self

    def accept(self) -> tuple["Socket", None]:
        return self.network.backlog.pop(0), None

    def connect(self, address: tuple[str, int]) -> None:
        self.open(address[1], 0)
        self.resend()

    def send(self, data: bytes) -> int:
        if self.broken:
            raise OSError(errno.ECONNRESET, "connection reset")
        if not self.unacknowledged:
            self.resend_after(0)
        self.emit(DATA, self.acknowledged + len(self.unacknowledged), data)
        self.unacknowledged += data
        return len(data)

    def recv(self, size: int) -> bytes:
        if not self.unread and not self.ended:
            raise OSError(errno.EAGAIN, "no data")
        data, self.unread = self.unread[:size], self.unread[size:]
        return data

    def close(self) -> None:
        self.closed = True
        if self.broken:
            return
        if self.other_port and not self.ended:
            self.resend()
            return
        del self.network.connections[self.port]
        if self.ended:
            self.emit(RESET)

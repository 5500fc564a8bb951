#!/usr/bin/python3
"""The rule of log_rule.py for a stream of NATS JetStream. It speaks NATS's protocol itself.

usage: nats_log.py create|append IP,IP,...
"""
import base64
import json
import os
import socket
import sys
import time
from typing import Any

import log_rule

NO_MESSAGE = 10037


class Stream:
    def __init__(self, ip: str) -> None:
        self.socket = socket.create_connection((ip, 4222), timeout=3)
        self.lines = self.socket.makefile("rb")
        self.inbox = f"_INBOX.{os.urandom(8).hex()}"
        self.requests = self.last_sequence = 0
        self.socket.sendall(f'CONNECT {{"verbose":false}}\r\nSUB {self.inbox}.* 1\r\n'.encode())

    def ask(self, subject: str, *bodies: str) -> list[Any]:
        """Sends all requests at once, and returns their answers in the same order."""
        replies = [f"{self.inbox}.{self.requests + index}" for index in range(len(bodies))]
        self.requests += len(bodies)
        self.socket.sendall("".join(f"PUB {subject} {reply} {len(body)}\r\n{body}\r\n"
                                    for reply, body in zip(replies, bodies)).encode())
        answers: dict[str, Any] = {}
        while not all(reply in answers for reply in replies):
            line = self.lines.readline()
            if not line.endswith(b"\n"):
                raise OSError("the server has closed the connection")
            if line.startswith(b"PING"):
                self.socket.sendall(b"PONG\r\n")
            elif line.startswith(b"MSG") and (body := self.lines.readline()).endswith(b"\n"):
                answers[line.split()[1].decode()] = json.loads(body)
        return [answers[reply] for reply in replies]

    def call(self, subject: str, body: str) -> Any:
        if "error" in (answer := self.ask(subject, body)[0]):
            raise OSError(answer["error"])
        return answer

    def create(self) -> None:
        self.call("$JS.API.STREAM.CREATE.LOG", json.dumps(  # A stream has at most five copies.
            dict(name="LOG", subjects=["log"], storage="file", num_replicas=min(len(ips), 5))))

    def append(self, value: str) -> None:
        self.last_sequence = self.call("log", value)["seq"]

    def read_through(self, last: str) -> list[str]:
        found: dict[int, str] = {}
        # A deposed leader may answer for a while, so a missing message is asked for again.
        for pause in (0, 10):
            missing = [number for number in range(1, self.last_sequence + 1) if number not in found]
            time.sleep(pause if missing else 0)
            for answer in self.ask("$JS.API.STREAM.MSG.GET.LOG",
                                   *(json.dumps({"seq": number}) for number in missing)):
                if message := answer.get("message"):
                    found[message["seq"]] = base64.b64decode(message["data"]).decode("latin-1")
                elif pause and answer["error"]["err_code"] != NO_MESSAGE:
                    raise OSError(answer["error"])
        return [found[number] for number in sorted(found)]

    def close(self) -> None:
        self.lines.close()
        self.socket.close()


ips = sys.argv[2].split(",")
if sys.argv[1] == "create":
    Stream(ips[0]).create()
else:
    log_rule.run(Stream, ips)

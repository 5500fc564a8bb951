#!/usr/bin/python3
"""A node that relies on one thing that Maelstrom does, or has one mistake in its output.

The first node has the store. The others pass requests on to it, and it answers the clients.
"""
import json
import select
import sys
import time
from typing import Any, Optional

Body = dict[str, Any]
CASE = sys.argv[1]
INDEFINITE = 13


class Node:
    def __init__(self) -> None:
        self.me = ""
        self.nodes: list[str] = []
        self.values: dict[int, int] = {}
        self.last_ids: dict[str, int] = {}
        self.writes: list[Body] = []
        self.started = time.monotonic()
        self.times: list[float] = []  # of the requests

    def send(self, to: str, body: Body) -> None:
        if to.startswith("c") and body["type"] != "init_ok":
            if CASE == "no_in_reply_to":
                body["reply_to"] = body.pop("in_reply_to")
            if CASE == "other_in_reply_to":
                body["in_reply_to"] += 100
            if CASE == "no_ok":
                body["type"] = body["type"].removesuffix("_ok")
        if CASE == "log_on_stdout":
            print("sending")
        print(json.dumps({"src": self.me, "dest": to, "body": body}),
              end="" if CASE == "no_newline" else "\n", flush=CASE != "no_flush")

    def handle(self, sender: str, body: Body) -> None:
        if body["type"] == "init":
            self.me, self.nodes = body["node_id"], body["node_ids"]
            if CASE == "steady_clock":
                time.sleep(0.1)
                assert 0.1 <= time.monotonic() - self.started < 0.2, "the clock has jumped"
            if CASE == "slow_init":
                assert not select.select([0], [], [], 0.1)[0], "a request comes before init_ok"
            self.send(sender, {"type": "init_ok", "in_reply_to": body["msg_id"]})
            return
        self.check_name()
        while CASE == "spins":
            pass
        if CASE == "storms":
            self.storm(20)
        if CASE == "bursts" and len(self.nodes) == 2:  # the trial run has three
            self.storm(12)
        if self.me != self.nodes[0]:
            self.send(self.nodes[0], {**body, "client": sender})
            return
        client = body.pop("client", sender)
        msg_id = body.pop("msg_id")
        if CASE == "own_message_ids":
            assert msg_id == self.last_ids.get(client, 0) + 1, f"{client} sends {msg_id}"
            self.last_ids[client] = msg_id
        if CASE == "steady_clock" and body["type"] != "read":  # the recovery reads without a pause
            self.times.append(time.monotonic())
            assert len(self.times) < 3 or self.times[-1] - self.times[-3] > 0.01, "the clock stops"
        self.send(client, {**(self.error(body) or self.execute(body)), "in_reply_to": msg_id})

    def storm(self, rounds: int) -> None:
        for power in range(rounds):
            for _ in range(2 ** power):
                self.send(self.nodes[self.me == self.nodes[0]], {"type": "request_vote"})
            time.sleep(0.125)

    def check_name(self) -> None:
        if CASE.startswith("names_from_n"):
            assert self.nodes.index(self.me) == int(self.me[1:]) - int(CASE[-1]), self.nodes

    def error(self, body: Body) -> Optional[Body]:
        """Fails the first write. Its client must repeat it only after a definite error."""
        if not CASE.startswith("error_") or body["type"] != "write":
            return None
        code = int(CASE.removeprefix("error_"))
        self.writes.append(body)
        if len(self.writes) == 1:
            return {"type": "error", "code": code}
        assert (self.writes[0] == self.writes[1]) == (code != INDEFINITE), self.writes
        return None

    def execute(self, body: Body) -> Body:
        kind, key = body["type"], body["key"]
        if kind == "write":
            self.values[key] = body["value"]
            return {"type": "write_ok"}
        if kind == "read" and (key in self.values or CASE == "null_for_missing_key"):
            return {"type": "read_ok", "value": self.values.get(key)}
        if key not in self.values:
            return {"type": "error", "code": 20}
        if self.values[key] != body["from"]:
            return {"type": "error", "code": 22}
        self.values[key] = body["to"]
        return {"type": "cas_ok"}


node = Node()
for line in sys.stdin:
    message = json.loads(line)
    node.handle(message["src"], message["body"])

#!/usr/bin/python3
"""A Raft for Maelstrom's workload lin-kv, written as for Maelstrom: nothing here is about Wavetank.
With the argument --dirty-reads, a leader answers reads without asking the others, which is a bug."""
import json
import os
import random
import select
import sys
import time

HEARTBEAT = 0.05
ELECTION = 0.3  # the shortest timeout; the longest one is twice as long
BATCH = 50


class Raft:
    def __init__(self, me, nodes):
        self.me, self.others = me, [node for node in nodes if node != me]
        self.majority = len(nodes) // 2 + 1
        self.term, self.vote, self.role = 0, None, "follower"
        self.log = [(0, None)]  # (term, request); the first one is no entry
        self.commit = self.applied = 0
        self.values = {}
        self.rest()

    def send(self, to, **body):
        print(json.dumps({"src": self.me, "dest": to, "body": body}), flush=True)

    def rest(self):
        self.deadline = time.time() + ELECTION * (1 + random.random())

    def last(self):
        return len(self.log) - 1

    # ---- Elections ----

    def follow(self, term):
        if term > self.term:
            self.term, self.vote = term, None
        self.role = "follower"

    def campaign(self):
        self.term += 1
        self.role, self.vote, self.votes = "candidate", self.me, {self.me}
        self.rest()
        for node in self.others:
            self.send(node, type="request_vote", term=self.term, last=self.last(), last_term=self.log[-1][0])
        self.count_votes()

    def request_vote(self, sender, body):
        newer = (body["last_term"], body["last"]) >= (self.log[-1][0], self.last())
        granted = body["term"] == self.term and self.vote in (None, sender) and newer
        if granted:
            self.vote = sender
            self.rest()
        self.send(sender, type="vote", term=self.term, granted=granted)

    def vote_came(self, sender, body):
        if self.role == "candidate" and body["term"] == self.term and body["granted"]:
            self.votes.add(sender)
            self.count_votes()

    def count_votes(self):
        if len(self.votes) >= self.majority:
            self.role = "leader"
            self.next = {node: len(self.log) for node in self.others}
            self.match = {node: 0 for node in self.others}
            self.log.append((self.term, None))
            self.replicate()

    # ---- The log ----

    def replicate(self):
        self.deadline = time.time() + HEARTBEAT
        for node in self.others:
            self.append_to(node)
        self.advance()

    def append_to(self, node):
        first = self.next[node]
        self.send(node, type="append", term=self.term, before=first - 1, before_term=self.log[first - 1][0],
                  entries=self.log[first:first + BATCH], commit=self.commit)

    def append(self, sender, body):
        if body["term"] < self.term:
            return self.send(sender, type="appended", term=self.term, success=False, index=0)
        self.role = "follower"
        self.rest()
        before = body["before"]
        if before > self.last() or self.log[before][0] != body["before_term"]:
            return self.send(sender, type="appended", term=self.term, success=False, index=min(before, len(self.log)))
        for index, (term, request) in enumerate(body["entries"], before + 1):
            if index <= self.last() and self.log[index][0] != term:
                del self.log[index:]
            if index > self.last():
                self.log.append((term, request))
        same = before + len(body["entries"])
        self.commit = max(self.commit, min(body["commit"], same))
        self.send(sender, type="appended", term=self.term, success=True, index=same)
        self.apply()

    def appended(self, sender, body):
        if self.role != "leader" or body["term"] != self.term:
            return
        if not body["success"]:
            self.next[sender] = max(self.match[sender] + 1, min(self.next[sender] - 1, body["index"]))
        elif body["index"] > self.match[sender]:
            self.match[sender] = body["index"]
            self.next[sender] = body["index"] + 1
            self.advance()
            if self.next[sender] <= self.last():
                self.append_to(sender)

    def advance(self):
        index = sorted([self.last(), *self.match.values()])[-self.majority]
        if index > self.commit and self.log[index][0] == self.term:
            self.commit = index
        self.apply()

    # ---- Clients ----

    def request(self, sender, body):
        if self.role != "leader":
            return self.send(sender, type="error", code=11, in_reply_to=body["msg_id"])
        if body["type"] == "read" and "--dirty-reads" in sys.argv:
            return self.answer(sender, body)
        self.log.append((self.term, [sender, body]))
        self.replicate()

    def apply(self):
        while self.applied < self.commit:
            self.applied += 1
            if self.log[self.applied][1] is not None:
                self.answer(*self.log[self.applied][1])

    def answer(self, client, body):
        kind, key = body["type"], body["key"]
        reply = {"type": kind + "_ok"}
        if kind == "write":
            self.values[key] = body["value"]
        elif key not in self.values:
            reply = {"type": "error", "code": 20}
        elif kind == "read":
            reply["value"] = self.values[key]
        elif self.values[key] != body["from"]:
            reply = {"type": "error", "code": 22}
        else:
            self.values[key] = body["to"]
        if self.role == "leader":
            self.send(client, in_reply_to=body["msg_id"], **reply)

    def handle(self, sender, body):
        if body.get("term", 0) > self.term:
            self.follow(body["term"])
        handlers = {"request_vote": self.request_vote, "vote": self.vote_came, "append": self.append,
                    "appended": self.appended}
        handlers.get(body["type"], self.request)(sender, body)

    def wake(self):
        if self.role == "leader":
            self.replicate()
        else:
            self.campaign()


def main():
    raft, unread = None, b""
    while True:
        patience = max(0, raft.deadline - time.time()) if raft else None
        if not select.select([0], [], [], patience)[0]:
            raft.wake()
            continue
        *lines, unread = (unread + os.read(0, 65536)).split(b"\n")
        for line in lines:
            message = json.loads(line)
            body = message["body"]
            if body["type"] == "init":
                raft = Raft(body["node_id"], body["node_ids"])
                raft.send(message["src"], type="init_ok", in_reply_to=body["msg_id"])
            else:
                raft.handle(message["src"], body)


main()

#!/usr/bin/python3
"""The rule of watch_rule.py or lease_rule.py for etcd, through its JSON gateway.

usage: etcd.py watch|lease IP,IP,...
       etcd.py compact IP                 a fault: drops all revisions but the newest
"""
import base64
import contextlib
import http.client
import json
import socket
import sys
from typing import Any, Iterator

import lease_rule
import watch_rule

KEY = base64.b64encode(b"watched").decode()


class Etcd:
    def __init__(self, ip: str, timeout: float = 1) -> None:
        self.ip = ip
        self.server = http.client.HTTPConnection(ip, 2379, timeout=timeout)

    def call(self, path: str, **body: object) -> Any:
        try:
            self.server.request("POST", f"/v3/{path}", json.dumps(body).encode())
            answer = json.load(self.server.getresponse())
            answer = answer.get("result", answer)
            if "header" not in answer:
                raise OSError(answer)
            return answer
        except (OSError, http.client.HTTPException, ValueError) as error:
            self.server.close()
            raise OSError(error) from error

    def write(self, value: str) -> int:
        answer = self.call("kv/put", key=KEY, value=base64.b64encode(value.encode()).decode())
        return int(answer["header"]["revision"])

    def watch(self, after: int | None) -> Iterator[watch_rule.Change]:
        request = {"create_request": {"key": KEY, "start_revision": after + 1 if after else 0}}
        with (contextlib.closing(http.client.HTTPConnection(self.ip, 2379, timeout=1)) as server,
              contextlib.suppress(http.client.HTTPException, json.JSONDecodeError)):
            server.request("POST", "/v3/watch", json.dumps(request).encode())
            # A watch may be silent for long. Keepalive notices if its server has lost its power.
            server.sock.settimeout(None)
            server.sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            for option in (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL):
                server.sock.setsockopt(socket.IPPROTO_TCP, option, 1)
            for line in server.getresponse():
                result = json.loads(line).get("result", {"canceled": True})
                if "compact_revision" in result:
                    raise watch_rule.Compacted
                if result.get("canceled"):
                    return
                for pair in (event["kv"] for event in result.get("events", [])):
                    yield watch_rule.Change(int(pair["mod_revision"]), int(pair["version"]),
                                            base64.b64decode(pair["value"]).decode())

    def confirmed_term(self) -> str:
        """A linearizable read, after which this server has applied all acknowledged changes."""
        return str(self.call("kv/range", key=KEY)["header"]["raft_term"])

    def grant(self, seconds: int) -> str:
        return str(self.call("lease/grant", TTL=seconds)["ID"])

    def renew(self, lease: str) -> bool:
        # The leader renews a lease alone, and a deposed leader does so, too.
        term = self.confirmed_term()
        is_alive = "TTL" in self.call("lease/keepalive", ID=lease)
        if self.confirmed_term() != term:
            raise OSError("the leader has changed")
        if not is_alive and lease in self.leases():
            raise OSError("the server has denied a lease that exists")
        return is_alive

    def revoke(self, lease: str) -> None:
        self.call("lease/revoke", ID=lease)

    def leases(self) -> set[str]:
        self.confirmed_term()  # The next call uses the same connection, and so the same process.
        return {lease["ID"] for lease in self.call("lease/leases").get("leases", [])}


ips = sys.argv[2].split(",")
if sys.argv[1] == "watch":
    watch_rule.run([Etcd(ip) for ip in ips])
elif sys.argv[1] == "compact":
    etcd = Etcd(ips[0])
    etcd.call("kv/compaction", revision=etcd.call("kv/range", key=KEY)["header"]["revision"])
else:
    lease_rule.run(Etcd, ips)

#!/usr/bin/python3
"""Acts as Vault's operator.

usage: vault.py initialize|unseal IP,IP,...

`initialize` is a set-up, which Wavetank repeats until it succeeds. So it must be able to go on
after an attempt that has ended half way. `unseal` is a workload that checks nothing.
"""
import contextlib
import http.client
import json
import os
import sys
import threading
import time
from typing import Any

SECRETS = "secrets.json"  # The files of this machine last for the whole run.


def call(ip: str, method: str, path: str, body: object = None, token: str = "",
         timeout: float = 30) -> Any:
    with contextlib.closing(http.client.HTTPConnection(ip, 8200, timeout=timeout)) as server:
        server.request(method, f"/v1/{path}", json.dumps(body), {"X-Vault-Token": token})
        return json.loads(server.getresponse().read() or "{}")


def read_secrets() -> Any:
    with open(SECRETS) as file:
        return json.load(file)


def keep_unsealed(ip: str) -> None:
    key = read_secrets()["keys"][0]
    while True:
        with contextlib.suppress(OSError, http.client.HTTPException):
            if call(ip, "GET", "sys/seal-status", timeout=2).get("sealed"):
                call(ip, "PUT", "sys/unseal", {"key": key}, timeout=5)
        time.sleep(0.5)


def start_unsealing(ips: list[str]) -> None:
    for ip in ips:
        threading.Thread(target=keep_unsealed, args=[ip], daemon=True).start()


def initialize(ips: list[str]) -> None:
    if not os.path.exists(SECRETS):
        secrets = call(ips[0], "PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})
        if "keys" not in secrets:
            sys.exit(f"Vault refuses to initialize: {secrets}")
        with open(SECRETS, "w") as file:
            json.dump(secrets, file)
    start_unsealing(ips)
    root = read_secrets()["root_token"]
    # A new server votes only when it has been healthy for some seconds.
    while True:
        state = call(ips[0], "GET", "sys/storage/raft/configuration", token=root)
        members = state.get("data", {}).get("config", {}).get("servers", [])
        if sum(member["voter"] for member in members) == len(ips):
            break
        time.sleep(0.5)
    call(ips[0], "POST", "sys/mounts/kv", {"type": "kv"}, root)
    call(ips[0], "POST", "auth/token/create-orphan", {"id": "wavetank"}, root)
    if (mount := call(ips[0], "GET", "sys/mounts/kv", token="wavetank")).get("type") != "kv":
        sys.exit(f"the token or the secrets engine is missing: {mount}")


if sys.argv[1] == "initialize":
    initialize(sys.argv[2].split(","))
else:
    start_unsealing(sys.argv[2].split(","))
    while not os.path.exists("/run/recovered"):
        time.sleep(0.5)

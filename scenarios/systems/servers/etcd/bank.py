#!/usr/bin/python3 -IS
"""Transactions over two keys keep a bank's total.

usage: bank.py open|move|move-unguarded IP,IP,...
"""

import base64
import http.client
import json
import os
import random
import sys
import threading
import time
from typing import Any

ACCOUNTS = ["bank/a", "bank/b", "bank/c"]
TOTAL = 100 * len(ACCOUNTS)
MODE, SERVERS = sys.argv[1], sys.argv[2].split(",")
moves: list[str] = []


def encode(text: object) -> str:
    return base64.b64encode(str(text).encode()).decode()


def call(method: str, body: dict[str, Any]) -> Any:
    connection = http.client.HTTPConnection(random.choice(SERVERS), 2379, timeout=1)
    connection.request("POST", f"/v3/kv/{method}", json.dumps(body))
    answer = connection.getresponse()
    if answer.status != 200:
        raise OSError(answer.status)
    return json.load(answer)


def write(guards: list[dict[str, Any]], balances: dict[str, int]) -> bool:
    puts = [{"request_put": {"key": key, "value": encode(n)}} for key, n in balances.items()]
    return bool(call("txn", {"compare": guards, "success": puts}).get("succeeded"))


def audit_and_move() -> None:
    rows = call("range", {"key": encode("bank/"), "range_end": encode("bank0")}).get("kvs", [])
    balances = {row["key"]: int(base64.b64decode(row["value"])) for row in rows}
    if sum(balances.values()) != TOTAL:
        print(f"the balances {list(balances.values())} do not add up to {TOTAL}", flush=True)
        os._exit(1)
    pair, amount = random.sample(rows, 2), random.randint(1, 9)
    guards = [{"key": row["key"], "target": "MOD", "mod_revision": row["mod_revision"]}
              for row in pair]
    payer, payee = (row["key"] for row in pair)
    time.sleep(random.uniform(0, 0.4))  # Lets the other teller come between.
    changed = {payer: balances[payer] - amount, payee: balances[payee] + amount}
    if write(guards if MODE == "move" else [], changed):
        moves.append(payer)


def teller() -> None:
    while True:
        last = os.path.exists("/run/recovered")
        try:
            audit_and_move()
            if last:
                return
        except (OSError, http.client.HTTPException):
            time.sleep(0.2)


if MODE == "open":
    # The guard keeps a late copy of this request from resetting the accounts.
    write([{"key": encode(ACCOUNTS[0]), "target": "VERSION", "version": 0}],
          {encode(a): 100 for a in ACCOUNTS})
else:
    other = threading.Thread(target=teller)
    other.start()
    teller()
    other.join()
    print(f"{len(moves)} transfers")
    sys.exit(0 if moves else 2)

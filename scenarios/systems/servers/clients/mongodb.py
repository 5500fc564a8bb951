#!/usr/bin/python3
"""MongoDB's set-up, and its client for --client-exec.

usage: mongodb.py initiate IP,IP,...
       mongodb.py serve majority|1       the write concern; with 1, a partition loses writes
"""
import sys
import time
from typing import Any

import pymongo  # type: ignore[import]

import lines

NOT_PRIMARY = 10107


def connect(ip: str) -> Any:
    # The driver must not repeat a write whose outcome is unknown.
    return pymongo.MongoClient(ip, directConnection=True, retryWrites=False, retryReads=False,
                               serverSelectionTimeoutMS=2000, socketTimeoutMS=30000)


def initiate(ips: list[str]) -> None:
    members = [{"_id": index, "host": ip} for index, ip in enumerate(ips)]
    admin = connect(ips[0]).admin
    if "setName" not in admin.command("isMaster"):
        admin.command("replSetInitiate", {"_id": "rs", "members": members})
    while "primary" not in admin.command("isMaster"):
        time.sleep(0.5)


def answer_to(verb: str, key: str, *values: str) -> str:
    try:
        if verb == "GET":
            found = keys.find_one({"_id": key}, max_time_ms=10000)
            return f"VALUE {found['v']}" if found else "NONE"
        if verb == "PUT":
            keys.update_one({"_id": key}, {"$set": {"v": values[0]}}, upsert=True)
            return "OK"
        result = keys.update_one({"_id": key, "v": values[0]}, {"$set": {"v": values[1]}})
        if result.matched_count:
            return "OK"
        # An update that matches nothing is only a local read. A linearizable read must confirm it.
        found = keys.find_one({"_id": key}, max_time_ms=10000)
        return "NONE" if not found or found["v"] != values[0] else "NOTLEADER"
    except pymongo.errors.ServerSelectionTimeoutError:
        return "NOTLEADER"  # No write has taken effect.
    except pymongo.errors.PyMongoError as error:
        details = getattr(error, "details", None) or {}
        was_refused = details.get("code") == NOT_PRIMARY and details.get("ok") == 0
        return "NOTLEADER" if verb == "GET" or was_refused else "UNKNOWN"


if sys.argv[1] == "initiate":
    initiate(sys.argv[2].split(","))
else:
    copies = int(sys.argv[2]) if sys.argv[2].isdigit() else sys.argv[2]
    keys = connect("127.0.0.1").db.get_collection(
        "keys", write_concern=pymongo.WriteConcern(w=copies, j=True),
        read_concern=pymongo.read_concern.ReadConcern("linearizable"))
    lines.serve(answer_to)

#!/usr/bin/python3
"""A node that writes a text where the protocol has a number, which Wavetank must refuse."""
import json
import sys

for line in sys.stdin:
    message = json.loads(line)
    body = {"type": "init_ok", "in_reply_to": "one"}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)

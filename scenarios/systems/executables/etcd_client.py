"""An example for --client-exec: it turns Wavetank's lines into version 2 of etcd's API.

usage: etcd_client.py ADDRESS:PORT

It listens on port 27100. For your own protocol, rewrite answer_to.
"""
import http.client
import json
import socketserver
import sys


def answer_to(verb: str, key: str, *values: str) -> str:
    server = http.client.HTTPConnection(sys.argv[1], timeout=10)
    try:
        server.connect()
    except OSError:
        return "NOTLEADER"  # Nothing was sent, so the operation has surely had no effect.
    try:
        if verb == "GET":
            server.request("GET", f"/v2/keys/{key}?quorum=true")
        else:
            # Values go into the body, because etcd drops a connection whose URL has over 4 kB.
            form = f"value={values[-1]}" + (f"&prevValue={values[0]}" if verb == "CAS" else "")
            headers = {"Content-Type": "application/x-www-form-urlencoded"}
            server.request("PUT", f"/v2/keys/{key}", form, headers)
        body = json.load(server.getresponse())
    except (OSError, http.client.HTTPException, ValueError):
        return "UNKNOWN"
    finally:
        server.close()
    if "node" in body:
        return f"VALUE {body['node']['value']}" if verb == "GET" else "OK"
    no_such_key, other_value = 100, 101
    return "NONE" if body.get("errorCode") in (no_such_key, other_value) else "UNKNOWN"


class Connection(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            self.wfile.write(f"{answer_to(*line.decode().split())}\n".encode())


socketserver.ThreadingTCPServer(("0.0.0.0", 27100), Connection).serve_forever()

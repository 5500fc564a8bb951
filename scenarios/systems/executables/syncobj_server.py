"""A model-written key-value server on the unchanged PySyncObj.

usage: syncobj_server.py ID ADDRESS,ADDRESS,... FOLDER HEARTBEAT_MS ELECTION_MS

Clients send Wavetank's lines to port 27000.
"""
import socketserver
import sys

from pysyncobj import SyncObj, SyncObjConf, SyncObjException, replicated  # type: ignore

ADDRESSES = sys.argv[2].split(",")
OWN = ADDRESSES[int(sys.argv[1]) - 1]
FOLDER = sys.argv[3]
HEARTBEAT, ELECTION = (int(word) / 1000 for word in sys.argv[4:6])


class Store(SyncObj):  # type: ignore
    def __init__(self) -> None:
        options = SyncObjConf(
            journalFile=f"{FOLDER}/journal", fullDumpFile=f"{FOLDER}/dump", useFork=False,
            appendEntriesPeriod=HEARTBEAT, autoTickPeriod=HEARTBEAT, raftMinTimeout=ELECTION,
            raftMaxTimeout=2 * ELECTION, connectionTimeout=8 * ELECTION,
            connectionRetryTime=ELECTION, leaderFallbackTimeout=8 * ELECTION)
        others = [f"{each}:27001" for each in ADDRESSES if each != OWN]
        super().__init__(f"{OWN}:27001", others, options)
        self.values: dict[str, str] = {}

    @replicated  # type: ignore
    def execute(self, verb: str, key: str, *values: str) -> str:
        if verb == "GET":
            return f"VALUE {self.values[key]}" if key in self.values else "NONE"
        if verb == "CAS" and self.values.get(key) != values[0]:
            return "NONE"
        self.values[key] = values[-1]
        return "OK"


def answer_to(line: str) -> str:
    if not STORE._isLeader():
        return "NOTLEADER"
    try:
        return str(STORE.execute(*line.split(), sync=True, timeout=5))
    except SyncObjException:
        return "UNKNOWN"


class Connection(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            self.wfile.write(f"{answer_to(line.decode())}\n".encode())


STORE = Store()
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer((OWN, 27000), Connection).serve_forever()

"""A correction for each bug of docs/bugs-found.md, under the name of that bug.

Each one wraps methods of one SyncObj before its first tick. They show that a failure is the
library's: the same run passes with the correction. They are not meant for production.
"""

import pickle
from typing import Any, Callable

from library import (LogEntry, Member, around, changes, members_without, number_of, private,
                     pysyncobj)
from server import Server

Message = dict[str, Any]
Method = Callable[..., Any]
CORRECTIONS: dict[str, Callable[[Server], None]] = {}


def correction(function: Callable[[Server], None]) -> None:
    CORRECTIONS[function.__name__] = function


def on_receive(server: Server) -> Callable[[Method], None]:
    return around(server.raft.transport, "_onMessageReceivedCallback")


def on_send(server: Server) -> Callable[[Method], None]:
    return around(server.raft.transport, "send")


def has(raft: Any, index: int | None, term: int) -> bool:
    return any(entry[2] == term for entry in raft.getEntries(index, 1))


def acknowledge(raft: Any, receive: Method, leader: Member, message: Message, index: int) -> None:
    """Answers AppendEntries without changing the log, which matches up to `index`."""
    commit = max(raft.raftCommitIndex, min(message["commit_index"], index))
    receive(leader, {"type": "append_entries", "term": message["term"], "commit_index": commit})
    raft.sendNextNodeIdx(leader, nextNodeIdx=index + 1, success=True)


@correction
def forgotten_term(server: Server) -> None:
    """Term and vote are durable before a message leaves (paper figure 2)."""
    raft, files = server.raft, server.files
    if files.exists("term"):
        raft.raftCurrentTerm, raft.votedForNodeId = pickle.loads(files.open("term", "rb").read())
    stored = [raft.raftCurrentTerm, raft.votedForNodeId]

    def store() -> None:
        if stored != (present := [raft.raftCurrentTerm, raft.votedForNodeId]):
            stored[:] = present
            files.open("term.new", "wb").write(pickle.dumps(present, 4))
            files.rename("term.new", "term")
            files.sync()

    @around(raft.raftLog, "add")
    def add(add: Method, *entry: object) -> None:
        store()
        add(*entry)

    server.object.addOnTickCallback(store)


@correction
def power_cut(server: Server) -> None:
    """Files are durable before a message leaves. So a crash acts as if it only kills a process."""
    @around(server.object, "doTick")
    def tick(tick: Method) -> None:
        tick()
        server.files.sync()


@correction
def earlier_term(server: Server) -> None:
    """A leader counts copies only from its own first entry on (paper 5.4.2)."""
    @on_receive(server)
    def receive(receive: Method, sender: Member, message: Message) -> None:
        if message.get("success") and message["next_node_idx"] <= (server.raft.noopIDx or 0):
            message["success"] = False
        receive(sender, message)


@correction
def old_reply(server: Server) -> None:
    """A reply to AppendEntries has a term, and counts only in that term."""
    raft = server.raft

    @on_send(server)
    def send(send: Method, receiver: Member, message: Message) -> object:
        if message["type"] == "next_node_idx":
            message["term"] = raft.raftCurrentTerm
        return send(receiver, message)

    @on_receive(server)
    def receive(receive: Method, sender: Member, message: Message) -> None:
        if message["type"] != "next_node_idx" or message.get("term") == raft.raftCurrentTerm:
            receive(sender, message)


@correction
def truncation(server: Server) -> None:
    """A follower removes entries only from the first conflict on (paper figure 2)."""
    raft = server.raft

    @on_receive(server)
    def receive(receive: Method, sender: Member, message: Message) -> None:
        if ("entries" in message and message["term"] >= raft.raftCurrentTerm and
                has(raft, message["prevLogIdx"], message["prevLogTerm"])):
            entries = message["entries"]
            while entries and has(raft, *entries[0][1:]):
                _, message["prevLogIdx"], message["prevLogTerm"] = entries.pop(0)
            if not entries and message["prevLogIdx"] < raft.getCurrentLogIndex():
                return acknowledge(raft, receive, sender, message, message["prevLogIdx"])
        receive(sender, message)


@correction
def stuck_follower(server: Server) -> None:
    """A rejection never raises the next index."""
    @on_receive(server)
    def receive(receive: Method, sender: Member, message: Message) -> None:
        if message.get("reset") and sender in server.raft.raftNextIndex:
            present = server.raft.raftNextIndex[sender]
            message["next_node_idx"] = min(message["next_node_idx"], present)
        receive(sender, message)


@correction
def old_connection(server: Server) -> None:
    """A connection that is replaced is closed, so that the other end makes a new one."""
    transport = server.raft.transport

    @around(transport, "_onIncomingMessageReceived")
    def greet(greet: Method, connection: object, address: str) -> None:
        replaced = transport._connections.get(transport._nodeAddrToNode.get(address))
        greet(connection, address)
        if replaced:
            replaced.disconnect()


@correction
def snapshot_piece(server: Server) -> None:
    """A piece of a snapshot commits nothing, because no logs were compared."""
    @on_receive(server)
    def receive(receive: Method, sender: Member, message: Message) -> None:
        if "serialized" in message:
            message["commit_index"] = server.raft.raftCommitIndex
        receive(sender, message)


@correction
def old_snapshot(server: Server) -> None:
    """A follower that has the last entry of a snapshot keeps its log (paper figure 13)."""
    raft = server.raft

    @on_send(server)
    def send(send: Method, receiver: Member, message: Message) -> object:
        if message.get("serialized"):
            message["last"] = raft.raftLog[1][1:]
        return send(receiver, message)

    @on_receive(server)
    def receive(receive: Method, sender: Member, message: Message) -> None:
        if "last" in message and message["term"] >= raft.raftCurrentTerm:
            index, term = message["last"]
            if index <= raft.raftLastApplied or has(raft, index, term):
                return acknowledge(raft, receive, sender, message, index)
        receive(sender, message)


@correction
def restart_after_snapshot(server: Server) -> None:
    """A start finishes the compaction of the journal, so that the later entries stay."""
    raft = server.raft

    @around(raft.serializer, "deserialize")
    def deserialize(deserialize: Method) -> object:
        _, last, before_last, _ = snapshot = deserialize()
        if has(raft, *last[1:]):
            raft.deleteEntriesTo(before_last[1])
        return snapshot


@correction
def crash_in_compaction(server: Server) -> None:
    """The shorter journal is written as a new file, which then replaces the old one."""
    log = server.raft.raftLog

    @around(log, "deleteEntriesTo")
    def compact(compact: Method, count: int) -> None:
        old = private(log, "FileJournal")
        server.files.open("journal.new", "wb").write(old.getDefaultHeader())
        old.journalFile = pysyncobj.journal.ResizableFile("journal.new")
        compact(count)
        server.files.rename("journal.new", "journal")


@correction
def journal_growth(server: Server) -> None:
    """The journal's file grows until the entry fits."""
    log = server.raft.raftLog

    @around(log, "add")
    def add(add: Method, *entry: Any) -> None:
        journal = private(log, "FileJournal")
        memory = private(journal.journalFile, "ResizableFile").mm
        while memory.size() < journal.currentOffset + len(entry[0]):
            memory.resize(2 * memory.size())
        add(*entry)


@correction
def large_entry(server: Server) -> None:
    """A large entry is sent whole, and not in pieces."""
    @on_send(server)
    def send(send: Method, receiver: Member, message: Message) -> object:
        piece = message.pop("transmission", None)
        if piece == "start":
            del message["data"]
            message["entries"] = server.raft.getEntries(message["prevLogIdx"] + 1, 1)
        return piece not in (None, "start") or send(receiver, message)


@correction
def leader_changed(server: Server) -> None:
    """A forwarded command may be committed after a change of the leader, so it gets no error."""
    @around(server.raft, "onLeaderChanged")
    def forget(report: Method) -> None:
        server.raft.commandsWaitingReply.clear()


@correction
def two_changes(server: Server) -> None:
    """A membership change waits until the one before it is committed (thesis 4.1)."""
    raft = server.raft

    @around(raft, "changeCluster")
    def change(change: Method, request: object) -> object:
        return not changes(raft, after=raft.raftLastApplied) and change(request)


@correction
def members_after_restart(server: Server) -> None:
    """The changes in the journal count from the start on, and not again when they are applied."""
    raft = server.raft

    @around(raft, "doApplyCommand")
    def apply(apply: Method, command: bytes) -> object:
        return None if raft.parseChangeClusterRequest(command) else apply(command)

    if server.files.exists("dump"):
        raft.loadDumpFile(clearJournal=False)
    raft.needLoadDumpFile = False
    for _, request in changes(raft):
        raft.doChangeCluster(request)


@correction
def members_in_snapshot(server: Server) -> None:
    """A snapshot has the members as of its last entry (paper 7)."""
    raft = server.raft

    @around(raft.serializer, "serialize")
    def serialize(serialize: Method, data: tuple[None, LogEntry, LogEntry, object],
                  index: int) -> None:
        serialize((*data[:3], members_without(raft, changes(raft, after=data[1][1]))), index)


@correction
def unknown_leader(server: Server) -> None:
    """Servers outside the members are heard, but do not depose a leader (thesis 4.1, 4.2.3)."""
    raft, transport = server.raft, server.raft.transport

    # The transport adds each server once, and drops none.
    def keep(change: Method, member: Member) -> None:
        server.members_changed = True
        if member not in transport._nodes:
            change(member)

    around(transport, "addNode")(keep)
    around(transport, "dropNode")(keep)

    @around(transport, "_onIncomingMessageReceived")
    def greet(greet: Method, connection: object, address: str) -> None:
        transport.addNode(Member(number_of(address)))
        greet(connection, address)

    @on_receive(server)
    def receive(receive: Method, sender: Member, message: Message) -> None:
        if message["type"] != "request_vote" or sender in raft.otherNodes or not raft.raftLeader:
            receive(sender, message)

"""One server: a SyncObj with the options that Patroni uses, and the host's state machine."""

import pickle
from functools import partial
from typing import Any, Callable

from host import ADD, SNAPSHOT, Host, State
from library import (LogEntry, Member, around, changes, members_without, number_of, private,
                     pysyncobj)
from process import Process

# The first byte of a message that is no TCP segment. The ids of the members follow as text.
INVITATION = b"I"
# The default is 64 KiB. Small messages let short runs reach the code that splits them.
MESSAGE_BYTES = 1024


class Replicated(pysyncobj.SyncObj):  # type: ignore[misc]
    @pysyncobj.replicated  # type: ignore[misc]
    def execute(self, command: bytes) -> bytes:
        return Process.running.host.apply(self.raftLastApplied + 1, command)


class Server:
    def __init__(self, host: Host, corrections: list[Callable[["Server"], None]]) -> None:
        Process.running = self.process = Process(host)
        self.host, self.files, self.network = host, self.process.files, self.process.network
        self.corrections = corrections
        self.state = State()
        self.period: int = min(host.raw.heartbeat_interval, host.raw.election_timeout_min * 3 // 10)
        self.object: Any = None  # None until a new server is invited
        self.raft: Any = None  # the private attributes of that object
        self.answers: list[Callable[[], None]] = []
        self.members_changed = True
        self.members_index_of_snapshot = 0
        self.invite_at = 0
        if host.id <= host.raw.servers:
            self.start(list(range(1, host.raw.servers + 1)))
        elif self.files.exists("members"):
            self.start([int(each) for each in self.files.open("members", "rb").read().split()])

    def options(self) -> Any:
        raw = self.host.raw
        timeout_max = max(raw.election_timeout_max, raw.election_timeout_min + 1000) / 1e9
        return pysyncobj.SyncObjConf(
            autoTick=False, appendEntriesUseBatch=False, commandsWaitLeader=False,
            dynamicMembershipChange=True, journalFile="journal", fullDumpFile="dump",
            serializer=self.write_snapshot, deserializer=self.read_snapshot,
            logCompactionMinEntries=raw.snapshot_entries + 2 if raw.snapshot_entries else 2**63,
            logCompactionMinTime=2**63,
            appendEntriesBatchSizeBytes=MESSAGE_BYTES, logCompactionBatchSize=MESSAGE_BYTES,
            appendEntriesPeriod=self.period / 1e9,
            raftMinTimeout=raw.election_timeout_min / 1e9, raftMaxTimeout=timeout_max,
            connectionTimeout=2.5 * timeout_max, connectionRetryTime=timeout_max,
            leaderFallbackTimeout=20 * timeout_max)

    def start(self, members: list[int]) -> None:
        others = [Member(each) for each in members if each != self.host.id]
        self.object = Replicated(Member(self.host.id), others, self.options())
        self.raft = private(self.object, "SyncObj")

        # Without a snapshot to send, the library loops until a heartbeat interval has passed.
        @around(self.raft.serializer, "getTransmissionData")
        def take_time(get: Callable[[Member], object], member: Member) -> object:
            piece = get(member)
            self.process.busy += self.period // 2 if piece is None else 0
            return piece

        def note_change(change: Callable[[Member], None], member: Member) -> None:
            self.members_changed = True
            change(member)

        around(self.raft.transport, "addNode")(note_change)
        around(self.raft.transport, "dropNode")(note_change)
        for correct in self.corrections:
            correct(self)
        self.tick()

    def write_snapshot(self, name: str, raft_data: tuple[LogEntry, LogEntry, object]) -> None:
        applied = [index for index, _ in changes(self.raft) if index <= raft_data[0][1]]
        self.members_index_of_snapshot = max([self.members_index_of_snapshot, *applied])
        snapshot = raft_data, self.host.save(), self.members_index_of_snapshot
        self.files.open(name, "wb").write(pickle.dumps(snapshot, 4))

    def read_snapshot(self, name: str) -> object:
        snapshot = pickle.loads(self.files.open(name, "rb").read())
        raft_data, saved, self.members_index_of_snapshot = snapshot
        self.host.load(raft_data[0][1], saved)
        self.members_changed = True
        return raft_data

    # Inputs only wait for the next tick, which takes all that have arrived.

    def receive(self, sender: int, message: bytes) -> None:
        self.network.now = self.host.now()
        if message[:1] == INVITATION:
            if self.object is None:
                self.files.open("members.new", "wb").write(message[1:])
                self.files.rename("members.new", "members")
                self.start([int(each) for each in message[1:].split()])
        elif self.object is not None:
            self.network.receive(sender, message)
            self.host.wake_at(0)

    def request(self, request: int, command: bytes) -> None:
        if self.object is None:
            return self.host.refuse(request, 0)
        self.object.execute(command, callback=partial(self.answer, request))
        self.host.wake_at(0)

    def order(self, request: int, what: int, who: int) -> None:
        if self.object is None or (what != SNAPSHOT and not self.object._isLeader()):
            return self.host.refuse(request, self.leader())
        if what == SNAPSHOT:
            self.object.forceLogCompaction()
            self.host.reply(request, b"")
        elif what == ADD:
            self.object.addNodeToCluster(Member(who), partial(self.answer, request))
        else:
            self.object.removeNodeFromCluster(Member(who), partial(self.answer, request))
        self.host.wake_at(0)

    def leader(self) -> int:
        leader = self.object and self.object._getLeader()
        return int(leader.number) if leader else 0

    def answer(self, request: int, result: bytes | None, error: int) -> None:
        if error == pysyncobj.FAIL_REASON.SUCCESS:
            self.answers.append(partial(self.host.reply, request, result or b""))
        # The library documents each of these errors as "not committed". Later versions have more.
        elif error <= pysyncobj.FAIL_REASON.REQUEST_DENIED:
            self.answers.append(partial(self.host.refuse, request, self.leader()))

    def tick(self) -> None:
        network, process = self.network, self.process
        network.now = self.host.now()
        network.call_subscribers()
        self.object.doTick()
        network.flush()
        for answer in self.answers:
            answer()
        self.answers.clear()
        if network.now >= self.invite_at:
            self.invite_at = network.now + network.pause_max
            self.invite()
        self.show()
        at_once = process.notified or network.changed
        process.notified = False
        self.host.wake_at(0 if at_once else network.now + self.period // 2)

    def invite(self) -> None:
        """Does an operator's work: a new server is started with the list of the members."""
        for member in self.raft.otherNodes - self.raft.connectedNodes:
            if member.number > self.host.raw.servers:
                open_change = changes(self.raft, after=self.raft.raftLastApplied)[-1:]
                ids = sorted(each.number for each in members_without(self.raft, open_change))
                self.host.send(member.number, INVITATION + " ".join(map(str, ids)).encode())

    def show(self) -> None:
        raft, state = self.raft, self.state
        log, vote = raft.raftLog, raft.votedForNodeId
        state.term, state.role = raft.raftCurrentTerm, raft.raftState
        state.vote = number_of(vote) if vote else 0
        state.commit, state.applied = raft.raftCommitIndex, raft.raftLastApplied
        state.first, state.last = log[0][1], log[-1][1]
        if self.members_changed:
            self.members_changed = False
            self.invite_at = 0
            state.voters = sum(1 << each.number - 1 for each in members_without(raft, []))
            indexes = [index for index, _ in changes(raft)]
            state.voters_index = max([self.members_index_of_snapshot, *indexes])

    def entry(self, index: int) -> LogEntry:
        entry: LogEntry = self.raft.raftLog[index - self.state.first]
        return entry

// The variant "thorough" draws the library's settings anew at each start of a server; none of them must be equal on
// all servers. It also has learners, reads without the log, and a state machine that is sometimes slow.
package main

import (
	"io"
	"math/rand"
	"strings"
	"time"
	"wavetank"

	"github.com/hashicorp/raft"
)

type thorough struct {
	*server
	timeout       time.Duration // of an election
	patience      time.Duration // for the library to take a request; 0 is unlimited
	reads         int
	joinAsLearner bool
	barrierIn     uint64 // a term in which the state machine has got all entries of earlier terms
	verifying     int    // open reads by VerifyLeader

	pausesOneIn int       // of the state machine's calls; 0 is none
	began       time.Time // of this server
	nextPause   time.Time // the earliest
	isBusy      bool      // the state machine is in a call, so entries may wait for it
}

const (
	readByLog = iota
	readByBarrier
	readByVerifyLeader
)

// The library keeps these reads in maps with pointers as keys. The order of a larger map depends on addresses.
const verifyingMax = 8

func isThorough() bool { return variant == "thorough" || variant == "bolt" }

func init() {
	if isThorough() {
		wavetank.ReplacesUselessLeaders, wavetank.CompletesOrders = true, true
		wavetank.Learners = func(s wavetank.Server) []int { return s.(*thorough).members().learners }
	}
}

func oneOf[T any](values ...T) T { return values[rand.Intn(len(values))] }

// ProtocolVersion stays 3, because the older ones have neither learners nor transfers.
func startThorough(s *server, config *raft.Config) wavetank.Server {
	timeout := config.HeartbeatTimeout
	t := &thorough{
		server: s, timeout: timeout, patience: oneOf(0, timeout/10, timeout), began: time.Now(),
		reads:         oneOf(readByLog, readByBarrier, readByVerifyLeader, readByVerifyLeader),
		joinAsLearner: oneOf(false, true), pausesOneIn: oneOf(0, 3, 20),
	}
	config.ElectionTimeout = oneOf(timeout, timeout, timeout*3/2)
	config.LeaderLeaseTimeout = oneOf(timeout/2, timeout*3/4, timeout)
	config.CommitTimeout = oneOf(time.Millisecond+config.CommitTimeout/2, config.CommitTimeout, timeout/2)
	config.MaxAppendEntries = oneOf(1, 2, 3, 4, 7, 64, 64, 1024)
	config.TrailingLogs = oneOf[uint64](0, 0, 1, 2, 3, 10, 100, 10240)
	if s.host.SnapshotEntries != 0 {
		config.SnapshotInterval = oneOf(timeout/2, timeout, 4*timeout)
		config.SnapshotThreshold = oneOf(1, s.host.SnapshotEntries/2+1, s.host.SnapshotEntries)
	}
	if config.NoSnapshotRestoreOnStart = oneOf(false, true); config.NoSnapshotRestoreOnStart {
		t.restoreNewest()
	}
	changes := make(chan bool, oneOf(0, 1, 10))
	config.NotifyCh = changes
	var logs raft.LogStore = s.disk
	if size := oneOf(0, 0, 1, 3, 512); size != 0 {
		logs, _ = raft.NewLogCache(size, s.disk)
	}
	s.transport.timeout = oneOf(timeout, 2*timeout)
	pipeline := pipelined{s.transport, oneOf(0, 0, 1, 2, 8, pipelineMax), oneOf(false, true)}
	var transport raft.Transport = pipeline
	if usesTCP() { // its pipeline cannot be set
		transport, pipeline.window = newTCP(s.host), pipelineMax
	}
	machine := oneOf[raft.FSM](t, batching{t}, storesMembers{t})
	s.host.Log("settings " + wavetank.Fields(struct{ Entries, Trailing, Pipeline, Reads, PausesOneIn int }{
		config.MaxAppendEntries, int(config.TrailingLogs), pipeline.window, t.reads, t.pausesOneIn}))
	var err error
	if s.raft, err = raft.NewRaft(config, machine, logs, s.disk, s.disk, transport); err != nil {
		s.host.Log(err.Error())
		s.host.Stop() // this fails the run unless the disk has failed
	}
	go func() {
		for range changes {
			t.pause()
		}
	}()
	return t
}

func (t *thorough) restoreNewest() {
	if snapshots, _ := t.disk.List(); len(snapshots) > 0 {
		_, state, err := t.disk.Open(snapshots[0].ID)
		check(err)
		check(t.server.Restore(state))
	}
}

// A connection may break in the middle of a snapshot. With the library's own transport, the receiver's stream then
// ends early, without an error.
func (p pipelined) InstallSnapshot(id raft.ServerID, to raft.ServerAddress,
	request *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, from io.Reader) error {
	if request.Size > 0 && rand.Intn(16) == 0 {
		from = io.LimitReader(from, rand.Int63n(request.Size))
	}
	return p.transport.InstallSnapshot(id, to, request, response, from)
}

// ---- The slow state machine ----

// Pauses take at most a third of the time. They are long only soon after a start, so that none looks like an outage.
func (t *thorough) pause() {
	if t.raft == nil || t.pausesOneIn == 0 || time.Now().Before(t.nextPause) || rand.Intn(t.pausesOneIn) != 0 {
		return
	}
	limit := t.timeout / 20
	if time.Since(t.began) < 20*t.timeout && rand.Intn(8) == 0 {
		limit = 4 * t.timeout
	}
	length := time.Duration(rand.Int63n(int64(limit)))
	t.nextPause = time.Now().Add(3 * length)
	time.Sleep(length)
}

func (t *thorough) work() {
	t.isBusy = true
	t.pause()
	t.isBusy = false
}

func (t *thorough) Apply(entry *raft.Log) interface{} { t.work(); return t.server.Apply(entry) }
func (t *thorough) Restore(from io.ReadCloser) error  { t.work(); return t.server.Restore(from) }

func (t *thorough) Snapshot() (raft.FSMSnapshot, error) {
	t.work()
	state, err := t.server.Snapshot()
	return slowToPersist{state, t}, err
}

type slowToPersist struct {
	raft.FSMSnapshot
	owner *thorough
}

func (s slowToPersist) Persist(to raft.SnapshotSink) error {
	s.owner.pause()
	return s.FSMSnapshot.Persist(to)
}

// The library looks for the optional methods of these two state machines.
type batching struct{ *thorough }
type storesMembers struct{ *thorough }

func (b batching) ApplyBatch(entries []*raft.Log) []interface{} {
	replies := make([]interface{}, len(entries))
	for i, entry := range entries {
		if entry.Type == raft.LogCommand {
			replies[i] = b.Apply(entry)
		}
	}
	return replies
}

func (s storesMembers) StoreConfiguration(uint64, raft.Configuration) { s.work() }

// ---- What Wavetank calls ----

func (t *thorough) Look() wavetank.State {
	state := t.server.Look()
	if t.isBusy { // the library counts an entry as applied when it is in the queue
		state.Applied = t.applied
	}
	return state
}

func (t *thorough) Request(request uint64, command []byte, isQuestion bool) {
	if !isQuestion || t.reads == readByLog {
		if future := t.raft.Apply(command, t.patience); !t.failed(request, future.Error()) {
			t.host.Reply(request, future.Response().([]byte))
		}
	} else if t.mayRead() {
		t.host.Reply(request, t.host.Apply(0, command))
	} else if t.raft.State() == raft.Leader {
		t.host.Refuse(request, 0)
	} else {
		t.host.Refuse(request, idOf(t.raft.Leader()))
	}
}

// Consul's consistent reads need one Barrier in each term, and then VerifyLeader for each read.
func (t *thorough) mayRead() bool {
	if t.reads == readByBarrier || t.verifying == verifyingMax {
		return t.raft.Barrier(t.patience).Error() == nil
	}
	t.verifying++
	defer func() { t.verifying-- }()
	term := t.store.term
	if t.barrierIn != term && t.raft.Barrier(t.patience).Error() != nil {
		return false
	}
	t.barrierIn = term
	return t.raft.VerifyLeader().Error() == nil && t.store.term == term
}

func (t *thorough) failed(request uint64, err error) bool {
	if err == raft.ErrEnqueueTimeout || (err != nil && strings.HasPrefix(err.Error(), "Configuration changed")) {
		t.host.Refuse(request, 0)
		return true
	}
	return t.server.failed(request, err)
}

func (t *thorough) members() members {
	if all := t.store.members; len(all) > 0 {
		return all[len(all)-1]
	}
	return members{}
}

func (t *thorough) Order(request uint64, order wavetank.Order, who int) {
	peer, now := serverOf(who), t.members()
	isVoter := false
	for _, id := range now.voters {
		isVoter = isVoter || id == who
	}
	var future raft.IndexFuture
	switch {
	case order == wavetank.AddLearner && isVoter:
		future = t.raft.DemoteVoter(peer.ID, now.index, t.patience)
	case order == wavetank.AddLearner:
		future = t.raft.AddNonvoter(peer.ID, peer.Address, now.index, t.patience)
	case order == wavetank.Add && t.joinAsLearner && !isVoter:
		if future = t.raft.AddNonvoter(peer.ID, peer.Address, now.index, t.patience); future.Error() == nil {
			if future = t.raft.AddVoter(peer.ID, peer.Address, future.Index(), 0); future.Error() != nil {
				return // half of the order is done
			}
		}
	case order == wavetank.Remove:
		future = t.raft.RemoveServer(peer.ID, oneOf(0, now.index), t.patience)
	default:
		t.server.Order(request, order, who)
		return
	}
	if !t.failed(request, future.Error()) {
		t.host.Reply(request, nil)
	}
}

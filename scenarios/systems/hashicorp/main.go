// hashicorp/raft 1.1.2 (Debian: golang-github-hashicorp-raft-dev) under Wavetank. The library is
// unchanged; this has its store, its transport, and a state machine.
package main

import (
	"strconv"
	"strings"
	"time"
	"wavetank"

	"github.com/hashicorp/raft"
)

type server struct {
	host      *wavetank.Host
	raft      *raft.Raft
	store     *store // what Wavetank sees
	disk      disk   // what the library uses; the same, except with Bolt
	transport *transport
	applied   uint64 // index of the last command
}

type disk interface {
	raft.LogStore
	raft.StableStore
	raft.SnapshotStore
}

var openDisk = func(host *wavetank.Host) (*store, disk) {
	s := openStore(host)
	return s, s
}

func init() {
	wavetank.Start, wavetank.JudgeDuringSyncs = start, true
	if variant != "bolt" {
		wavetank.HoldUpPackages = []string{}
	}
}

func usesTCP() bool { return variant == "tcp" || variant == "bolt" }

func main() {}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// A server's address is its id, or "10.0.0.ID:7000" with TCP.
func idOf(address raft.ServerAddress) int {
	id, _ := strconv.Atoi(strings.TrimSuffix(strings.TrimPrefix(string(address), "10.0.0."), ":7000"))
	return id
}
func addressOf(id int) raft.ServerAddress {
	if usesTCP() {
		return raft.ServerAddress("10.0.0." + strconv.Itoa(id) + ":7000")
	}
	return raft.ServerAddress(strconv.Itoa(id))
}
func serverOf(id int) raft.Server {
	return raft.Server{ID: raft.ServerID(strconv.Itoa(id)), Address: addressOf(id)}
}

func atLeast(limit, duration time.Duration) time.Duration {
	if duration < limit {
		return limit
	}
	return duration
}

func start(host *wavetank.Host) wavetank.Server {
	s := &server{host: host, transport: newTransport(host)}
	s.store, s.disk = openDisk(host)
	config := raft.DefaultConfig()
	config.LocalID = serverOf(host.ID).ID
	config.Logger = newLogger(s)
	config.ShutdownOnRemove = false // the server may be added again
	// The library refuses shorter times.
	timeout := atLeast(10*time.Millisecond, host.ElectionTimeoutMin)
	config.CommitTimeout = atLeast(time.Millisecond, host.HeartbeatInterval)
	config.HeartbeatTimeout = timeout
	config.ElectionTimeout = timeout
	config.LeaderLeaseTimeout = timeout / 2
	config.MaxAppendEntries = 4 // a simulated link may lose all messages of more than 64 KiB
	config.TrailingLogs = 10    // few, so that slow followers need snapshots. The default is 10240
	config.SnapshotInterval = timeout
	config.SnapshotThreshold = host.SnapshotEntries
	if host.SnapshotEntries == 0 {
		config.SnapshotInterval = 1000 * time.Hour
	}
	if s.store.last == 0 && len(s.store.snapshots) == 0 && host.ID <= host.Servers {
		s.bootstrap()
	}
	if isThorough() {
		return startThorough(s, config)
	}
	var err error
	var transport raft.Transport = s.transport
	if variant == "tcp" {
		transport = newTCP(host)
	}
	s.raft, err = raft.NewRaft(config, s, s.store, s.store, s.store, transport)
	check(err)
	return s
}

// Does what the library's BootstrapCluster does, but can be repeated if a crash interrupts it.
func (s *server) bootstrap() {
	var members raft.Configuration
	for id := 1; id <= s.host.Servers; id++ {
		members.Servers = append(members.Servers, serverOf(id))
	}
	err := s.disk.SetUint64([]byte("CurrentTerm"), 1)
	if err == nil {
		err = s.disk.StoreLog(&raft.Log{
			Index: 1, Term: 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(members),
		})
	}
	if err != nil {
		s.host.Stop()
	}
}

// ---- The state machine is Wavetank's ----

func (s *server) Apply(entry *raft.Log) interface{} {
	s.applied = entry.Index
	return s.host.Apply(entry.Index, entry.Data)
}

// ---- What Wavetank calls ----

func (s *server) Receive(from int, message []byte) { s.transport.receive(from, message) }

func (s *server) Describe(message []byte) string { return s.transport.describe(message) }

// Questions go through the log, too.
func (s *server) Request(request uint64, command []byte, _ bool) {
	future := s.raft.Apply(command, 0)
	if s.failed(request, future.Error()) {
		return
	}
	s.host.Reply(request, future.Response().([]byte))
}

// Says that a request failed, if it will certainly not be carried out.
func (s *server) failed(request uint64, err error) bool {
	if err == raft.ErrNotLeader || err == raft.ErrLeadershipTransferInProgress {
		s.host.Refuse(request, idOf(s.raft.Leader()))
	}
	return err != nil
}

func (s *server) Order(request uint64, order wavetank.Order, who int) {
	peer := serverOf(who)
	var future raft.Future
	switch order {
	case wavetank.Transfer:
		future = s.raft.LeadershipTransferToServer(peer.ID, peer.Address)
	case wavetank.Add:
		future = s.raft.AddVoter(peer.ID, peer.Address, 0, 0)
	case wavetank.Remove:
		future = s.raft.RemoveServer(peer.ID, 0, 0)
	default:
		if s.raft.Snapshot().Error() != nil {
			s.host.Refuse(request, 0)
			return
		}
		s.host.Reply(request, nil)
		return
	}
	if !s.failed(request, future.Error()) {
		s.host.Reply(request, nil)
	}
}

func (s *server) Look() wavetank.State {
	state := s.store.look()
	state.Applied = s.raft.AppliedIndex()
	state.Commit = commitIndex(s.raft)
	if state.Commit < state.Applied { // a snapshot does not change it
		state.Commit = state.Applied
	}
	switch s.raft.State() {
	case raft.Leader:
		state.Role = wavetank.Leader
	case raft.Candidate:
		state.Role = wavetank.Candidate
	}
	return state
}

func (s *server) Entry(index uint64) (uint64, []byte) {
	var entry raft.Log
	if s.store.GetLog(index, &entry) != nil {
		s.host.Fail("has left a gap in its log at index " + strconv.FormatUint(index, 10))
	}
	return entry.Term, append([]byte{byte(entry.Type)}, entry.Data...)
}

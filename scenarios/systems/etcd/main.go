// etcd's raft 3.4 (Debian: golang-etcd-server-dev) under Wavetank. As in etcd, one loop handles
// messages, ticks and what is Ready, and writes to the disk block it.
package main

import (
	"fmt"
	"io/ioutil"
	"log"
	"math/rand"
	"sync"
	"time"
	"wavetank"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

type server struct {
	host    *wavetank.Host
	mutex   sync.Mutex // held by whoever runs the node
	node    *raft.RawNode
	storage *raft.MemoryStorage
	journal *wavetank.Journal
	record  []byte // the memory of the last one
	durable pb.HardState
	applied uint64
	voters  pb.ConfState
	changed uint64            // index of the entry that made them the voters
	reads   map[uint64][]byte // questions that wait for a ReadState, by request
	ready   []raft.ReadState
	leaving *transfer
	thorough
}

// A transfer of the leadership that has begun.
type transfer struct {
	request uint64
	to      uint64
}

// Set when this is built. "same_names": a question that is asked again has the same name, as in etcd
// 3.4.23. "thorough": see thorough.go.
var variant string

func init() {
	raft.SetLogger(quietLogger{&raft.DefaultLogger{Logger: log.New(ioutil.Discard, "", 0)}})
	globalRand.rand = rand.New(wavetank.Random{})
	wavetank.Start, wavetank.JudgeDuringSyncs = start, true
	wavetank.HoldUpPackages = []string{} // the library has no goroutines of its own here
}

func main() {}

// It does not format the frequent lines, which nobody reads.
type quietLogger struct{ raft.Logger }

func (quietLogger) Infof(string, ...interface{}) {}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func start(host *wavetank.Host) wavetank.Server {
	s := &server{host: host, storage: raft.NewMemoryStorage(), reads: map[uint64][]byte{}}
	if variant == "thorough" {
		drawSettings(host)
	}
	s.journal = wavetank.OpenJournal(host, "journal", s.recover)
	if s.durable.Term == 0 && host.ID <= host.Servers {
		s.bootstrap()
	}
	s.startAsFollower()
	if variant == "thorough" {
		s.startLoops()
	}
	go s.tick()
	return s
}

func (s *server) startAsFollower() {
	config := &raft.Config{
		ID:                        uint64(s.host.ID),
		HeartbeatTick:             1,
		ElectionTick:              electionTicks(s.host),
		Storage:                   s.storage,
		Applied:                   s.applied,
		MaxSizePerMsg:             1 << 16,
		MaxInflightMsgs:           64,
		CheckQuorum:               true,
		PreVote:                   true,
		DisableProposalForwarding: true,
	}
	if variant == "thorough" {
		s.vary(config)
	}
	node, err := raft.NewRawNode(config)
	check(err)
	s.node = node
}

// The first members begin with the same snapshot. So they need no entry that makes them members.
func (s *server) bootstrap() {
	first := pb.Snapshot{Metadata: pb.SnapshotMetadata{Index: 1, Term: 1}}
	for id := 1; id <= s.host.Servers; id++ {
		first.Metadata.ConfState.Voters = append(first.Metadata.ConfState.Voters, uint64(id))
	}
	s.persist(&raft.Ready{Snapshot: first, HardState: pb.HardState{Term: 1, Commit: 1}})
}

func electionTicks(host *wavetank.Host) int {
	return int(host.ElectionTimeoutMin/host.HeartbeatInterval) + 1
}

// A leader that was removed never steps down. As in etcd, it goes on for one election timeout, so that the
// others learn of the commit. Then etcd ends it. Here it becomes a follower, because it may be added again.
func (s *server) tick() {
	ticksSinceRemoval := 0
	for {
		time.Sleep(s.host.HeartbeatInterval)
		s.do(func() {
			ticksSinceRemoval++
			if s.isVoter() || s.node.BasicStatus().RaftState != raft.StateLeader {
				ticksSinceRemoval = 0
			}
			if variant == "thorough" {
				s.resigns = ticksSinceRemoval > electionTicks(s.host)
			} else if ticksSinceRemoval > electionTicks(s.host) {
				s.startAsFollower()
			}
			s.node.Tick()
		})
	}
}

func (s *server) isVoter() bool {
	return contains(uint64(s.host.ID), s.voters.Voters, s.voters.VotersOutgoing)
}

func (s *server) do(what func()) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	what()
	if s.news != nil {
		s.news.Broadcast()
		return
	}
	for s.node.HasReady() {
		s.handle(s.node.Ready())
	}
	s.answerQuestions()
	s.finishTransfer()
	last, _ := s.storage.Snapshot()
	every := s.host.SnapshotEntries
	// A new member refuses a snapshot that does not contain it.
	if (every != 0 && s.applied >= last.Metadata.Index+every) || last.Metadata.Index < s.changed {
		s.takeSnapshot()
	}
}

func (s *server) handle(ready raft.Ready) {
	s.persist(&ready)
	for _, message := range ready.Messages {
		data, err := message.Marshal()
		check(err)
		s.host.Send(int(message.To), data)
		if message.Type == pb.MsgSnap {
			s.node.ReportSnapshot(message.To, raft.SnapshotFinish)
		}
	}
	for _, entry := range ready.CommittedEntries {
		s.apply(entry)
	}
	s.ready = append(s.ready, ready.ReadStates...)
	s.node.Advance(ready)
}

func (s *server) apply(entry pb.Entry) {
	s.applied = entry.Index
	if entry.Type == pb.EntryConfChange {
		var change pb.ConfChange
		check(change.Unmarshal(entry.Data))
		s.voters = *s.node.ApplyConfChange(change)
		s.changed = entry.Index
		s.host.Reply(change.ID, nil)
	} else if len(entry.Data) > 0 {
		s.host.Reply(wavetank.RequestOf(entry.Data), s.host.Apply(entry.Index, entry.Data))
	}
}

func (s *server) answerQuestions() {
	waiting := s.ready[:0]
	for _, read := range s.ready {
		if read.Index > s.applied {
			waiting = append(waiting, read)
			continue
		}
		request := wavetank.RequestOf(read.RequestCtx)
		if question := s.reads[request]; question != nil {
			s.host.Reply(request, s.host.Apply(0, question))
			delete(s.reads, request)
		}
	}
	s.ready = waiting
}

func (s *server) finishTransfer() {
	if s.leaving == nil {
		return
	}
	status := s.node.BasicStatus()
	if status.Lead == s.leaving.to {
		s.host.Reply(s.leaving.request, nil)
		s.leaving = nil
	} else if status.RaftState == raft.StateLeader && status.LeadTransferee == raft.None {
		s.host.Refuse(s.leaving.request, 0) // the other server did not take it in time
		s.leaving = nil
	}
}

// ---- What Wavetank calls ----

func (s *server) Receive(_ int, data []byte) {
	var message pb.Message
	check(message.Unmarshal(data))
	s.do(func() { _ = s.node.Step(message) }) // an error means that it is to be ignored
}

func (s *server) Describe(data []byte) string {
	var m pb.Message
	check(m.Unmarshal(data))
	words := fmt.Sprintf("%v{Term:%d Index:%d LogTerm:%d Entries:[%d] Commit:%d", m.Type, m.Term, m.Index, m.LogTerm,
		len(m.Entries), m.Commit)
	if m.Type == pb.MsgSnap {
		words += fmt.Sprint(" Snapshot:", m.Snapshot.Metadata.Index)
	}
	if m.Reject {
		words += fmt.Sprint(" Reject:true RejectHint:", m.RejectHint)
	}
	return words + "}"
}

// Refuses a request, unless this server is the leader. A server that was removed does not learn of
// later leaders, so it must not name one.
func (s *server) leads(request uint64) bool {
	status := s.node.BasicStatus()
	if !s.isVoter() {
		s.host.Refuse(request, 0)
		return false
	}
	if status.RaftState != raft.StateLeader {
		s.host.Refuse(request, int(status.Lead))
	}
	return status.RaftState == raft.StateLeader
}

func (s *server) Request(request uint64, command []byte, isQuestion bool) {
	if isQuestion && !drawn.readsByLog {
		s.answer(request, command)
		return
	}
	s.do(func() {
		if (s.forwards() || s.leads(request)) && s.node.Propose(command) != nil {
			s.host.Refuse(request, 0)
		}
	})
}

// Any member answers questions, as in etcd. If it hears nothing from the leader, it asks again.
func (s *server) answer(request uint64, question []byte) {
	s.reads[request] = question
	name := append([]byte{}, question[:8]...)
	for s.reads[request] != nil {
		s.do(func() {
			if !isMember(uint64(s.host.ID), s.voters) || s.node.BasicStatus().Lead == raft.None {
				delete(s.reads, request)
				s.host.Refuse(request, 0)
				return
			}
			s.node.ReadIndex(name)
		})
		time.Sleep(500 * time.Millisecond)
		if variant != "same_names" {
			name = append(name, 0)
		}
	}
}

func (s *server) Order(request uint64, order wavetank.Order, who int) {
	seen := s.changed
	s.do(func() {
		if variant == "thorough" && order != wavetank.Transfer {
			s.noteOrder(request, order, uint64(who))
			return
		}
		if order == wavetank.TakeSnapshot {
			s.takeSnapshot()
			s.host.Reply(request, nil)
			return
		}
		if !s.leads(request) {
			return
		}
		change := pb.ConfChange{ID: request, Type: pb.ConfChangeAddNode, NodeID: uint64(who)}
		switch order {
		case wavetank.Transfer:
			s.leaving = &transfer{request, uint64(who)}
			s.node.TransferLeader(uint64(who))
			return
		case wavetank.Remove:
			change.Type = pb.ConfChangeRemoveNode
		}
		// The operator has chosen this change for the members that it saw. After another change, it might
		// leave no working majority, or no voter. etcd has checks of its own against that.
		if s.changed != seen || s.node.ProposeConfChange(change) != nil {
			s.host.Refuse(request, 0)
		}
	})
}

func (s *server) Look() wavetank.State {
	first, _ := s.storage.FirstIndex()
	last, _ := s.storage.LastIndex()
	status := s.node.BasicStatus()
	state := wavetank.State{
		Term: s.durable.Term, Vote: int(s.durable.Vote), Commit: s.durable.Commit, Applied: s.applied,
		First: first, Last: last, VotersIndex: s.changed,
	}
	if status.Term == s.durable.Term {
		switch status.RaftState {
		case raft.StateLeader:
			state.Role = wavetank.Leader
		case raft.StateCandidate:
			state.Role = wavetank.Candidate
		}
	}
	if variant == "thorough" {
		state.Voters, state.VotersIndex = s.shown.voters, s.shown.index
		return state
	}
	for _, id := range s.voters.Voters {
		state.Voters = append(state.Voters, int(id))
	}
	return state
}

func (s *server) Entry(index uint64) (uint64, []byte) {
	entries, err := s.storage.Entries(index, index+1, 1<<30)
	check(err)
	return entries[0].Term, entries[0].Data
}

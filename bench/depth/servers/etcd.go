//go:build etcd

package main

import (
	"context"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math/rand"
	"net"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

type request struct {
	line      string
	readIndex uint64 // zero until the leader has confirmed it
	answer    chan string
}

type server struct {
	settings
	node     raft.Node
	storage  *raft.MemoryStorage
	journal  *journal
	outboxes []chan pb.Message
	store    store
	applied  uint64
	mutex    sync.Mutex
	open     map[string]*request // by a random name
}

// Returns the function that answers a client's line. Reads use ReadIndex.
func start(own settings) func(string) string {
	rand.Seed(time.Now().UnixNano())
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	s := &server{settings: own, storage: raft.NewMemoryStorage(), open: map[string]*request{}}
	first := pb.Snapshot{Data: []byte("{}"), Metadata: pb.SnapshotMetadata{Index: 1, Term: 1}}
	for i := range own.peers {
		first.Metadata.ConfState.Voters = append(first.Metadata.ConfState.Voters, uint64(i+1))
		s.outboxes = append(s.outboxes, make(chan pb.Message, 256))
	}
	s.keep(record{State: pb.HardState{Term: 1, Commit: 1}, Snapshot: first})
	s.journal = openJournal(s.keep)
	s.restore(must(s.storage.Snapshot()))
	s.node = raft.RestartNode(&raft.Config{
		ID: uint64(own.id), HeartbeatTick: 1, ElectionTick: int(own.election / own.heartbeat), Storage: s.storage,
		Applied: s.applied, MaxSizePerMsg: 4096, MaxInflightMsgs: 64, CheckQuorum: true, PreVote: true,
		DisableProposalForwarding: true})
	for _, outbox := range s.outboxes {
		go s.deliver(outbox)
	}
	go listen(peerPort, s.receive)
	go s.run()
	return s.carryOut
}

func (s *server) run() {
	ticks := time.NewTicker(s.heartbeat)
	for {
		select {
		case <-ticks.C:
			s.node.Tick()
		case ready := <-s.node.Ready():
			written := record{State: ready.HardState, Entries: ready.Entries, Snapshot: ready.Snapshot}
			if ready.MustSync || !raft.IsEmptySnap(ready.Snapshot) {
				s.journal.append(written)
			}
			s.keep(written)
			for _, message := range ready.Messages {
				s.send(message)
			}
			s.apply(ready)
			s.node.Advance()
			s.compact()
		}
	}
}

func (s *server) keep(r record) {
	if r.IsOwn {
		must(s.storage.CreateSnapshot(r.Snapshot.Metadata.Index, &r.Snapshot.Metadata.ConfState, r.Snapshot.Data))
		check(s.storage.Compact(r.Snapshot.Metadata.Index - trailingEntries))
	} else if !raft.IsEmptySnap(r.Snapshot) {
		check(s.storage.ApplySnapshot(r.Snapshot))
	}
	check(s.storage.Append(r.Entries))
	if !raft.IsEmptyHardState(r.State) {
		check(s.storage.SetHardState(r.State))
	}
}

func (s *server) restore(snapshot pb.Snapshot) {
	s.store, s.applied = store{}, snapshot.Metadata.Index
	check(json.Unmarshal(snapshot.Data, &s.store))
}

func (s *server) compact() {
	snapshot := must(s.storage.Snapshot())
	if s.applied < snapshot.Metadata.Index+snapshotEntries {
		return
	}
	snapshot.Metadata.Index, snapshot.Data = s.applied, must(json.Marshal(s.store))
	state, _, err := s.storage.InitialState()
	check(err)
	own := record{State: state, Snapshot: snapshot, IsOwn: true}
	s.journal.append(own)
	s.keep(own)
}

func (s *server) apply(ready raft.Ready) {
	if !raft.IsEmptySnap(ready.Snapshot) {
		s.restore(ready.Snapshot)
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	answer := func(name, text string) {
		if waiting := s.open[name]; waiting != nil {
			waiting.answer <- text
			delete(s.open, name)
		}
	}
	for _, entry := range ready.CommittedEntries {
		s.applied = entry.Index
		if name, line, isCommand := strings.Cut(string(entry.Data), " "); isCommand {
			answer(name, s.store.apply(line))
		}
	}
	for _, read := range ready.ReadStates {
		if waiting := s.open[string(read.RequestCtx)]; waiting != nil {
			waiting.readIndex = read.Index
		}
	}
	for name, waiting := range s.open {
		if waiting.readIndex != 0 && waiting.readIndex <= s.applied {
			answer(name, s.store.apply(waiting.line))
		}
	}
}

func (s *server) carryOut(line string) string {
	if s.node.Status().RaftState != raft.StateLeader {
		return refused
	}
	name, waiting := fmt.Sprint(rand.Uint64()), &request{line: line, answer: make(chan string, 1)}
	s.mutex.Lock()
	s.open[name] = waiting
	s.mutex.Unlock()
	limit, cancel := context.WithTimeout(context.Background(), s.election*10)
	defer cancel()
	if strings.HasPrefix(line, "GET ") {
		_ = s.node.ReadIndex(limit, []byte(name))
	} else if s.node.Propose(limit, []byte(name+" "+line)) == raft.ErrProposalDropped {
		return refused
	}
	select {
	case answer := <-waiting.answer:
		return answer
	case <-limit.Done():
		return unknown
	}
}

// As in etcd, each snapshot has a connection of its own. A full outbox loses the message.
func (s *server) send(message pb.Message) {
	if message.Type == pb.MsgSnap {
		alone := make(chan pb.Message, 1)
		alone <- message
		close(alone)
		go func() {
			s.deliver(alone)
			s.node.ReportSnapshot(message.To, raft.SnapshotFinish)
		}()
		return
	}
	select {
	case s.outboxes[message.To-1] <- message:
	default:
	}
}

func (s *server) deliver(outbox chan pb.Message) {
	for message := range outbox {
		connection, err := net.DialTimeout("tcp", s.peers[message.To-1]+peerPort, transportTimeout)
		if err != nil {
			continue
		}
		encoder := gob.NewEncoder(connection)
		for isOpen := true; isOpen; message, isOpen = <-outbox {
			check(connection.SetWriteDeadline(time.Now().Add(transportTimeout)))
			if encoder.Encode(must(message.Marshal())) != nil {
				break
			}
		}
		connection.Close()
	}
}

func (s *server) receive(connection net.Conn) {
	decoder := gob.NewDecoder(connection)
	for data := []byte(nil); decoder.Decode(&data) == nil; {
		var message pb.Message
		check(message.Unmarshal(data))
		_ = s.node.Step(context.Background(), message) // an error means that it is to be ignored
	}
}

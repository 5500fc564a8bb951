// A Raft of the course under Wavetank.
package main

import (
	"encoding/binary"
	"encoding/gob"
	"reflect"
	"time"
	"wavetank"

	"course/labrpc"
	"course/raft"
)

// What this program needs of a Raft. Make returns a pointer or, since 2025, an interface.
type service interface {
	Start(command interface{}) (int, int, bool)
	GetState() (int, bool)
}

// A Raft of 2021 or later.
type withSnapshots interface {
	Snapshot(index int, snapshot []byte)
}

// What the tester has asked in 2021 and 2022.
type withCondition interface {
	CondInstallSnapshot(term int, index int, snapshot []byte) bool
}

type server struct {
	host    *wavetank.Host
	network *labrpc.Network
	raft    service
	disk    *raft.Persister
	checks  *checks
	applied int
	saved   int // index of the last snapshot
	state   wavetank.State
}

func init() {
	gob.RegisterName("command", clientCommand(""))
	wavetank.Start = start
	wavetank.ShowsOnlyApplied = true
	// Most students take 300 ms or a little more, for a network with delays of up to 27 ms.
	wavetank.ElectionTimeoutMin = 300 * time.Millisecond
}

func main() {}

func start(host *wavetank.Host) wavetank.Server {
	s := &server{host: host, network: labrpc.NewNetwork(host), checks: newChecks(host)}
	if host.ID > host.Servers {
		return s // the course has no membership changes
	}
	if host.Servers == 1 {
		return startAlone(host)
	}
	s.disk = raft.OpenPersister(host)
	if snapshot := s.disk.ReadSnapshot(); len(snapshot) > 0 {
		s.load(snapshot, s.indexOf(snapshot))
	} else {
		s.checks.cause = raft.PersisterHint(host.ID)
	}
	messages := make(chan raft.ApplyMsg)
	s.raft = raft.Make(s.network.Peers(), host.ID-1, s.disk, messages)
	go s.apply(messages)
	return s
}

func (s *server) apply(messages chan raft.ApplyMsg) {
	for m := range messages {
		// The type has changed: until 2017, it had Index and UseSnapshot.
		fields := reflect.ValueOf(m)
		integer := func(name string) int {
			if field := fields.FieldByName(name); field.IsValid() {
				return int(field.Int())
			}
			return 0
		}
		is := func(name string) bool {
			field := fields.FieldByName(name)
			return field.IsValid() && field.Bool()
		}
		if is("SnapshotValid") {
			snapshot := fields.FieldByName("Snapshot").Bytes()
			raft, ok := s.raft.(withCondition)
			if !ok || !asksBeforeSnapshot ||
				raft.CondInstallSnapshot(integer("SnapshotTerm"), integer("SnapshotIndex"), snapshot) {
				s.load(snapshot, integer("SnapshotIndex"))
			}
		} else if is("CommandValid") || !fields.FieldByName("CommandValid").IsValid() {
			s.applyCommand(integer("CommandIndex")+integer("Index"), m.Command)
		}
	}
}

// Some Rafts append entries of their own, which are no command.
func (s *server) applyCommand(index int, entry interface{}) {
	_, ofClient := entry.(clientCommand)
	if index == 0 && s.applied == 0 && !ofClient || ignoresOldCommands && index <= s.applied {
		return
	}
	s.checks.onCommand(s.applied, index, entry)
	s.applied = index
	if text, ok := entry.(clientCommand); ok {
		command := []byte(text)
		s.host.Reply(wavetank.RequestOf(command), s.host.Apply(uint64(index), command))
	}
	raft, ok := s.raft.(withSnapshots)
	if every := int(s.host.SnapshotEntries); ok && every != 0 && index >= s.saved+every {
		s.saved = index
		raft.Snapshot(index, s.save())
		if snapshot := s.disk.ReadSnapshot(); len(snapshot) > 0 && index > entriesKeptMax {
			s.checks.onSaved(s.disk.ReadRaftState(), s.indexOf(snapshot))
		}
	}
}

// A snapshot begins with its index.
func (s *server) save() []byte {
	var index [8]byte
	binary.LittleEndian.PutUint64(index[:], uint64(s.applied))
	return append(index[:], s.host.Save()...)
}

func (s *server) indexOf(snapshot []byte) int {
	if len(snapshot) < 8 {
		hint := ""
		for id := 1; id <= s.host.Servers && hint == ""; id++ {
			if id != s.host.ID { // this server may only have saved what it got
				hint = raft.PersisterHint(id)
			}
		}
		s.checks.fail("nil snapshot: it hands out a snapshot of %d bytes%s", len(snapshot), hint)
	}
	return int(binary.LittleEndian.Uint64(snapshot))
}

func (s *server) load(snapshot []byte, index int) {
	s.checks.onSnapshot(s.applied, s.indexOf(snapshot), index)
	s.applied = index
	s.saved = s.applied
	s.host.Load(uint64(s.applied), snapshot[8:])
}

func (s *server) Receive(from int, message []byte) {
	if s.raft == nil {
		return
	}
	s.network.Receive(from, message, s.raft)
}

func (s *server) Describe(message []byte) string { return s.network.Describe(message, s.raft) }

func (s *server) Request(request uint64, command []byte, _ bool) {
	if s.raft == nil {
		s.host.Refuse(request, 0)
		return
	}
	if index, term, leads := s.raft.Start(clientCommand(command)); leads {
		s.checks.started[clientCommand(command)] = index
		s.checks.terms[index] = term
	} else {
		s.host.Refuse(request, 0)
	}
}

func (s *server) Watch() {
	if s.raft == nil {
		return
	}
	foreign := s.checks.foreign
	s.checks.foreign = nil
	term, leads := s.raft.GetState()
	s.checks.onTerm(term, foreign)
	s.state.Term, s.state.Role = uint64(term), wavetank.Follower
	if leads {
		s.checks.onLeader(term)
		s.state.Role = wavetank.Leader
	}
}

func (s *server) Look() wavetank.State {
	index := uint64(s.applied)
	s.state.Commit, s.state.Applied, s.state.Last = index, index, index
	return s.state
}

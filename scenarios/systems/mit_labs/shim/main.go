// A Raft of the course under Wavetank.
package main

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
	"time"
	"wavetank"

	"course/checks"
	"course/labrpc"
	raft "course/raft"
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
	checks  *checks.Server
	made    chan struct{} // is closed when Make has returned
	applied int
	saved   int // index of the last snapshot
	state   wavetank.State
}

func init() {
	gob.RegisterName("command", checks.Command(""))
	wavetank.Start = start
	wavetank.ShowsOnlyApplied = true
	wavetank.HoldUpPackages = []string{"course"}
	// Most students take 300 ms or a little more, for a network with delays of up to 27 ms.
	wavetank.ElectionTimeoutMin = 300 * time.Millisecond
}

func main() {}

func start(host *wavetank.Host) wavetank.Server {
	s := &server{host: host, checks: checks.New(host)}
	s.network = labrpc.NewNetwork(host, s.checks)
	if host.ID > host.Servers {
		return s // the course has no membership changes
	}
	if host.Servers == 1 {
		return startAlone(host)
	}
	s.disk = raft.OpenPersister(host)
	s.network.AwaitDisk = s.disk.AwaitDisk
	if snapshot := s.disk.ReadSnapshot(); len(snapshot) > 0 && checks.Year.Loads {
		index, _ := s.open(snapshot)
		s.load(snapshot, index)
	}
	s.made, host.Awaits = make(chan struct{}), "Make has not returned"
	go s.make()
	return s
}

// Make may take its time. Until it returns, the server gets no calls.
func (s *server) make() {
	messages := make(chan raft.ApplyMsg)
	if checks.Year.ReadsFirst {
		go s.apply(messages)
	}
	s.raft = raft.Make(s.network.Peers(), s.host.ID-1, s.disk, messages)
	s.checks.Raft, s.host.Awaits = s.raft, ""
	_, checks.HasSnapshot = s.raft.(withSnapshots)
	close(s.made)
	if !checks.Year.ReadsFirst {
		go s.apply(messages)
	}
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
		if is("SnapshotValid") && checks.Year.Snapshots {
			snapshot := fields.FieldByName("Snapshot").Bytes()
			raft, ok := s.raft.(withCondition)
			if !ok || !checks.Year.Asks ||
				raft.CondInstallSnapshot(integer("SnapshotTerm"), integer("SnapshotIndex"), snapshot) {
				s.load(snapshot, integer("SnapshotIndex"))
			}
		} else if is("CommandValid") || !fields.FieldByName("CommandValid").IsValid() {
			index := integer("CommandIndex")
			if !fields.FieldByName("CommandIndex").IsValid() {
				index = integer("Index")
			}
			s.applyCommand(index, m.Command)
		}
		checks.Hesitate()
	}
}

// Some Rafts append entries of their own, which are no command.
func (s *server) applyCommand(index int, entry interface{}) {
	asked, ofClient := entry.(checks.Command)
	if index == 0 && s.applied == 0 && !ofClient || checks.IsRepeated(s.applied, index, entry) {
		return
	}
	if state := checks.Remembered(index - 1); state != nil && s.applied == 0 {
		s.load(state, index-1)
	}
	if ofClient && checks.IsNew(index) {
		s.disk.AwaitDisk([]byte(asked))
	}
	s.checks.OnCommand(s.applied, index, entry)
	s.applied = index
	if text, ok := entry.(checks.Command); ok {
		command := []byte(text)
		s.host.Reply(wavetank.RequestOf(command), s.host.Apply(uint64(index), command))
	}
	raft, ok := s.raft.(withSnapshots)
	if every := int(s.host.SnapshotEntries); ok && checks.Year.Snapshots && every != 0 && index >= s.saved+every {
		s.saved = index
		checks.Hesitate()
		raft.Snapshot(index, s.save())
		saved := 0
		if gob.NewDecoder(bytes.NewReader(s.disk.ReadSnapshot())).Decode(&saved) == nil && (checks.Year.Loads || saved == index) {
			s.checks.OnCompacted(s.disk.ReadRaftState(), saved)
		}
	}
}

// As in the course, a snapshot has its index and a list. Some solutions read them.
func (s *server) save() []byte {
	var out bytes.Buffer
	encoder := gob.NewEncoder(&out)
	if encoder.Encode(s.applied) != nil || encoder.Encode([]interface{}{s.host.Save()}) != nil {
		panic("a snapshot cannot be encoded")
	}
	checks.OnNewSnapshot(s.applied, out.Bytes())
	return out.Bytes()
}

func (s *server) open(snapshot []byte) (index int, state []byte) {
	var list []interface{}
	decoder := gob.NewDecoder(bytes.NewReader(snapshot))
	if decoder.Decode(&index) == nil && decoder.Decode(&list) == nil && len(list) == 1 {
		state, _ = list[0].([]byte)
	}
	if state == nil {
		s.checks.OnBadSnapshot(snapshot)
	}
	return index, state
}

func (s *server) load(snapshot []byte, claimed int) {
	index, state := s.open(snapshot)
	s.checks.OnSnapshot(s.applied, index, claimed)
	s.applied = index
	s.saved = s.applied
	s.host.Load(uint64(s.applied), state)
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
	if index, term, leads := s.raft.Start(checks.Command(command)); leads {
		s.checks.OnStart(checks.Command(command), index, term)
	} else {
		s.host.Refuse(request, 0)
	}
}

func (s *server) Watch() {
	if s.made == nil {
		return
	}
	<-s.made
	defer func() { // the tester would crash here, too
		if problem := recover(); problem != nil {
			s.host.Fail(fmt.Sprint("panics in GetState: ", problem))
		}
	}()
	term, leads := s.checks.Watch(s.raft.GetState)
	s.state.Term, s.state.Role = uint64(term), wavetank.Follower
	if leads {
		s.state.Role = wavetank.Leader
	}
}

func (s *server) Look() wavetank.State {
	index := uint64(s.applied)
	s.state.Commit, s.state.Applied, s.state.Last = index, index, index
	return s.state
}

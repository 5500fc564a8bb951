// The journal of a server, and its snapshots.
package main

import (
	"encoding/binary"
	"math/rand"
	"sync"
	_ "unsafe" // for go:linkname

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// The first byte of a record.
const (
	stateRecord = iota
	entryRecord
	receivedSnapshot // replaces the log
	ownSnapshot      // the log goes on behind it
	group            // other records, each after its size (4 bytes, little endian)
)

// The library draws election timeouts from this source, which it seeds once in a process.
type lockedRand struct {
	mu   sync.Mutex
	rand *rand.Rand
}

//go:linkname globalRand go.etcd.io/etcd/raft.globalRand
var globalRand *lockedRand

type marshaler interface {
	Size() int
	MarshalTo([]byte) (int, error)
}

func appendRecord(to []byte, kind byte, what marshaler) []byte {
	at := len(to) + 1
	to = append(append(to, kind), make([]byte, what.Size())...)
	_, err := what.MarshalTo(to[at:])
	check(err)
	return to
}

// Writes the snapshot, the entries and the hard state as one record, so that a crash keeps all of
// them or none. The library panics if it starts with a snapshot beyond its commit index.
func (s *server) persist(ready *raft.Ready) {
	all := append(s.record[:0], group)
	add := func(kind byte, what marshaler) {
		all = appendRecord(binary.LittleEndian.AppendUint32(all, uint32(1+what.Size())), kind, what)
	}
	hasSnapshot, hasState := !raft.IsEmptySnap(ready.Snapshot), !raft.IsEmptyHardState(ready.HardState)
	if hasSnapshot {
		snapshot := ready.Snapshot // otherwise each Ready would be on the heap
		add(receivedSnapshot, &snapshot)
	}
	for i := range ready.Entries {
		add(entryRecord, &ready.Entries[i])
	}
	if hasState {
		state := ready.HardState
		add(stateRecord, &state)
	}
	if s.record = all; len(all) > 1 {
		s.journal.Append(all)
	}
	if ready.MustSync || hasSnapshot {
		s.takingInput(s.host.Sync)
	}
	if hasSnapshot {
		check(s.storage.ApplySnapshot(ready.Snapshot))
		s.load(ready.Snapshot)
	}
	check(s.storage.Append(ready.Entries))
	if hasState {
		check(s.storage.SetHardState(ready.HardState))
		s.durable = ready.HardState
	}
}

func (s *server) recover(record []byte) {
	data := record[1:]
	switch record[0] {
	case group:
		for len(data) > 0 {
			end := 4 + binary.LittleEndian.Uint32(data)
			s.recover(data[4:end])
			data = data[end:]
		}
	case stateRecord:
		check(s.durable.Unmarshal(data))
		check(s.storage.SetHardState(s.durable))
	case entryRecord:
		var entry pb.Entry
		check(entry.Unmarshal(data))
		check(s.storage.Append([]pb.Entry{entry}))
	case receivedSnapshot, ownSnapshot:
		var snapshot pb.Snapshot
		check(snapshot.Unmarshal(data))
		if record[0] == receivedSnapshot {
			check(s.storage.ApplySnapshot(snapshot))
		} else {
			s.compact(snapshot.Metadata.Index, &snapshot.Metadata.ConfState, snapshot.Data)
		}
		s.load(snapshot)
	}
}

func (s *server) load(snapshot pb.Snapshot) {
	s.voters = snapshot.Metadata.ConfState
	s.changed = snapshot.Metadata.Index
	s.inOrder(func() {
		s.applied = snapshot.Metadata.Index
		if len(snapshot.Data) > 0 { // nothing has been applied before the first snapshot
			s.host.Load(s.applied, snapshot.Data)
		}
	})
}

func (s *server) takeSnapshot() {
	if last, err := s.storage.Snapshot(); err != nil || last.Metadata.Index >= s.applied {
		return
	}
	snapshot := s.compact(s.applied, &s.voters, s.host.Save())
	s.journal.Append(appendRecord(nil, ownSnapshot, &snapshot))
}

// Keeps some entries before the snapshot, for followers that are not far behind.
func (s *server) compact(index uint64, voters *pb.ConfState, state []byte) pb.Snapshot {
	kept := drawn.keptEntries
	snapshot, err := s.storage.CreateSnapshot(index, voters, state)
	check(err)
	if first, _ := s.storage.FirstIndex(); index > first+kept {
		check(s.storage.Compact(index - kept))
	}
	return snapshot
}

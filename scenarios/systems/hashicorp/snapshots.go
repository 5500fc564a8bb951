// Snapshots: where they are kept, and what is in them.
package main

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/ioutil"
	"sort"

	"github.com/hashicorp/raft"
)

// A snapshot is a record of the journal.
type snapshot struct {
	Meta  raft.SnapshotMeta
	State []byte
	Own   bool // not from a leader
}

func (s *snapshot) markAsOwn() { s.Own = true }

// A sink receives a snapshot. Closing it writes it to the journal.
type sink struct {
	snapshot
	store  *store
	closed bool
}

func (s *sink) Write(part []byte) (int, error) {
	s.State = append(s.State, part...)
	return len(part), nil
}

// Close is called twice for a snapshot of this server.
func (s *sink) Close() error {
	if s.closed {
		return nil
	}
	s.closed = true
	s.Meta.Size = int64(len(s.State))
	return s.store.save(&change{Snapshot: &s.snapshot})
}

func (s *sink) ID() string    { return s.Meta.ID }
func (s *sink) Cancel() error { return nil }

func (s *store) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration,
	membersIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	return &sink{store: s, snapshot: snapshot{Meta: raft.SnapshotMeta{
		Version: version, ID: fmt.Sprintf("%d-%d", term, index), Index: index, Term: term,
		Configuration: members, ConfigurationIndex: membersIndex,
	}}}, nil
}

// The library expects the same order and number as in its store for files.
func (s *store) addSnapshot(added *snapshot) {
	s.snapshots = append([]*snapshot{added}, s.snapshots...)
	sort.SliceStable(s.snapshots, func(i, j int) bool {
		a, b := s.snapshots[i].Meta, s.snapshots[j].Meta
		return a.Term > b.Term || (a.Term == b.Term && a.Index > b.Index)
	})
	if len(s.snapshots) > 2 {
		s.snapshots = s.snapshots[:2]
	}
}

func (s *store) snapshotIndex() uint64 {
	if len(s.snapshots) == 0 {
		return 0
	}
	return s.snapshots[0].Meta.Index
}

func (s *store) List() ([]*raft.SnapshotMeta, error) {
	var all []*raft.SnapshotMeta
	for _, snapshot := range s.snapshots {
		all = append(all, &snapshot.Meta)
	}
	return all, nil
}

func (s *store) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	for _, snapshot := range s.snapshots {
		if snapshot.Meta.ID == id {
			return &snapshot.Meta, ioutil.NopCloser(bytes.NewReader(snapshot.State)), nil
		}
	}
	return nil, nil, errors.New("there are newer snapshots")
}

// ---- The state machine's part. A saved state begins with the index that it belongs to ----

type savedState []byte

func (s *server) Snapshot() (raft.FSMSnapshot, error) {
	state := make([]byte, 8)
	binary.LittleEndian.PutUint64(state, s.applied)
	return savedState(append(state, s.host.Save()...)), nil
}

func (state savedState) Persist(to raft.SnapshotSink) error {
	to.(interface{ markAsOwn() }).markAsOwn()
	_, _ = to.Write(state)
	return to.Close()
}

func (state savedState) Release() {}

func (s *server) Restore(from io.ReadCloser) error {
	state, err := ioutil.ReadAll(from)
	check(err)
	s.applied = binary.LittleEndian.Uint64(state)
	s.host.Load(s.applied, state[8:])
	return nil
}

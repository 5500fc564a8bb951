// What Wavetank sees of a server. etcd's status shows neither its vote nor its log. So this file reads private fields,
// and puts itself between the server and two of its parts, the Raft node and the storage. It passes on every call.
package main

import (
	"math/rand"
	"reflect"
	"sort"
	"sync"
	"unsafe"
	"wavetank"

	"go.etcd.io/etcd/etcdserver"
	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

// The library draws election timeouts from this source, which it seeds once in a process.
//
//go:linkname globalRand go.etcd.io/etcd/raft.globalRand
var globalRand *struct {
	mutex sync.Mutex
	rand  *rand.Rand
}

//go:linkname clusterVersion go.etcd.io/etcd/etcdserver/api.curVersion
var clusterVersion unsafe.Pointer //wavetank:shared

type view struct {
	raw      *raft.RawNode
	log      *[]raftpb.Entry // the first one stands for those that were compacted
	snapshot *raftpb.Snapshot
	noted    uint64 // index of the last snapshot that Look has seen
	applied  func() uint64
	saved    raftpb.HardState
	commit   uint64    // saved.Commit, as soon as `log` has the entries that were saved with it
	lastTerm uint64    // of the last entry at that time
	changes  []members // the first one is shown
}

type members struct {
	voters []int
	all    [serversMax + 1]bool // also the learners
	index  uint64               // of their entry, or of a snapshot
	commit uint64               // up to here, the server may have committed entries with the earlier voters
}

func membersOf(state raftpb.ConfState, index, commit uint64) members {
	m := members{index: index, commit: commit}
	for _, id := range state.Voters {
		m.voters, m.all[idOf[id]] = append(m.voters, idOf[id]), true
	}
	for _, id := range state.Learners {
		m.all[idOf[id]] = true
	}
	sort.Ints(m.voters)
	return m
}

// Returns the address of a private field. It panics if this version of etcd has no such field of this type.
func field[T any](of interface{}, path ...string) *T {
	value := reflect.ValueOf(of).Elem()
	for _, name := range path {
		value = value.FieldByName(name)
	}
	return reflect.NewAt(value.Type(), unsafe.Pointer(value.UnsafeAddr())).Interface().(*T)
}

func (v *view) follow(etcd *etcdserver.EtcdServer, host *wavetank.Host) {
	node, storage := field[raft.Node](etcd, "r", "Node"), field[etcdserver.Storage](etcd, "r", "storage")
	memory := *field[*raft.MemoryStorage](etcd, "r", "raftStorage")
	*v = view{
		raw: *field[*raft.RawNode](*node, "rn"), applied: etcd.AppliedIndex, changes: []members{{}},
		log: field[[]raftpb.Entry](memory, "ents"), snapshot: field[raftpb.Snapshot](memory, "snapshot"),
		saved: *field[raftpb.HardState](memory, "hardState"),
	}
	v.commit = v.saved.Commit
	*node, *storage = followedNode{*node, v, uint64(host.Servers)}, followedStorage{*storage, v, host.ID}
}

type followedStorage struct {
	etcdserver.Storage
	view *view
	id   int
}

func (s followedStorage) Save(state raftpb.HardState, entries []raftpb.Entry) error {
	err := s.Storage.Save(state, entries)
	if err == nil && !raft.IsEmptyHardState(state) {
		s.view.saved, hasSaved[s.id] = state, true
	}
	return err
}

type followedNode struct {
	raft.Node
	view     *view
	founders uint64 // the first entries of the log add them one by one
}

func (n followedNode) Advance() {
	log := *n.view.log
	n.view.commit, n.view.lastTerm = n.view.saved.Commit, log[len(log)-1].Term
	n.Node.Advance()
}

func (n followedNode) ApplyConfChange(change raftpb.ConfChangeI) *raftpb.ConfState {
	v := n.view
	index, state := v.lastApplied()+1, n.Node.ApplyConfChange(change)
	if index >= n.founders {
		now := membersOf(*state, index, v.raw.BasicStatus().Commit)
		if v.changes = append(v.changes, now); index > newestMembers.index {
			newestMembers = now
		}
	}
	return state
}

// A snapshot does not change etcd's applied index.
func (v *view) lastApplied() uint64 {
	if applied := v.applied(); applied > v.snapshot.Metadata.Index {
		return applied
	}
	return v.snapshot.Metadata.Index
}

// The snapshot of a start or of a leader may bring other voters.
func (v *view) noteSnapshot() {
	at, latest := &v.snapshot.Metadata, v.changes[len(v.changes)-1]
	if at.Index > v.noted && at.Index > latest.index {
		if now := membersOf(at.ConfState, at.Index, 0); !reflect.DeepEqual(now.voters, latest.voters) {
			v.changes = []members{now}
		}
	}
	v.noted = at.Index
}

// Term, vote, log and commit index are those that etcd has saved. The voters and the applied index fit them.
func (s *server) Look() wavetank.State {
	if s.raw == nil {
		return wavetank.State{}
	}
	s.noteSnapshot()
	for len(s.changes) > 1 && s.changes[1].commit <= s.commit {
		s.changes = s.changes[1:]
	}
	log := *s.log
	state := wavetank.State{
		Term: s.saved.Term, Vote: idOf[s.saved.Vote], First: log[0].Index + 1, Last: log[len(log)-1].Index,
		Commit: s.commit, Applied: s.lastApplied(), Voters: s.changes[0].voters, VotersIndex: s.changes[0].index,
	}
	if len(s.changes) > 1 && state.Applied >= s.changes[1].index {
		state.Applied = s.changes[1].index - 1
	}
	if state.Applied > state.Commit {
		state.Applied = state.Commit
	}
	if status := s.raw.BasicStatus(); s.etcd != nil && status.Term == state.Term {
		state.Role = roles[status.RaftState]
	}
	// Until its first entry is saved, a leader may have yet to show a commit index that it learned from others.
	if state.Role == wavetank.Leader && s.lastTerm != state.Term {
		state.Role = wavetank.Candidate
	}
	return state
}

var roles = [...]wavetank.Role{
	raft.StateLeader: wavetank.Leader, raft.StateCandidate: wavetank.Candidate, raft.StatePreCandidate: wavetank.Follower,
}

func (s *server) Entry(index uint64) (uint64, []byte) {
	entry := (*s.log)[index-(*s.log)[0].Index]
	return entry.Term, entry.Data
}

package main

import (
	_ "unsafe" // for go:linkname
	"wavetank"

	"github.com/hashicorp/raft"
)

// Stats has the commit index, too, but waits for the library's main goroutine.
//
//go:linkname commitIndex github.com/hashicorp/raft.(*raftState).getCommitIndex
func commitIndex(*raft.Raft) uint64

// A store has the log, the term, the vote and the last snapshot. Each change returns when it is in a
// journal on the disk. As in the library's store for bolt, the log may have gaps.
type store struct {
	*raft.InmemStore // the term and the vote
	log              map[uint64]*raft.Log
	first, last      uint64 // indexes of the log, or 0
	host             *wavetank.Host
	journal          *wavetank.Journal
	members          []members // as the log has them; the last ones count
	term             uint64    // as Wavetank sees it
	vote             int
	voteIn           uint64      // the term of this vote
	snapshots        []*snapshot // the newest first
	// Index of the last snapshot from a leader. The library may keep older entries, which are not a
	// part of the log any more.
	installed uint64
}

type members struct {
	index            uint64
	voters, learners []int
}

// A change is a record of the journal. One of its members is set.
type change struct {
	Key      string
	Value    []byte
	Number   uint64
	Logs     []*raft.Log
	Min, Max uint64 // of deleted entries
	Snapshot *snapshot
}

func newStore(host *wavetank.Host) *store {
	return &store{InmemStore: raft.NewInmemStore(), log: map[uint64]*raft.Log{}, host: host}
}

func openStore(host *wavetank.Host) *store {
	s := newStore(host)
	s.journal = wavetank.OpenJournal(host, "journal", func(record []byte) {
		var c change
		unpack(record, &c)
		s.carryOut(&c)
	})
	return s
}

// If the disk fails, the library goes on. It would panic only if it cannot write its term.
func (s *store) save(c *change) error {
	err := s.journal.Save(pack(c))
	if err == nil {
		s.carryOut(c)
	} else if c.Key == "CurrentTerm" {
		s.host.Stop()
	}
	return err
}

func (s *store) carryOut(c *change) {
	switch {
	case c.Logs != nil:
		for _, entry := range c.Logs {
			s.log[entry.Index] = entry
			s.last = entry.Index
			if s.first == 0 {
				s.first = entry.Index
			}
			if entry.Type == raft.LogConfiguration {
				s.addMembers(entry.Index, raft.DecodeConfiguration(entry.Data))
			}
		}
	case c.Snapshot != nil:
		s.addSnapshot(c.Snapshot)
		if !c.Snapshot.Own {
			s.installed = c.Snapshot.Meta.Index
			s.forgetMembers(0)
			s.addMembers(c.Snapshot.Meta.ConfigurationIndex, c.Snapshot.Meta.Configuration)
		}
	case c.Max != 0:
		if c.Max == s.last && c.Min > s.snapshotIndex() {
			s.forgetMembers(c.Min)
		} else if c.Max == s.last { // the snapshot keeps its members
			s.forgetMembers(s.snapshotIndex() + 1)
		}
		for index := c.Min; index <= c.Max; index++ {
			delete(s.log, index)
		}
		s.findEnds()
	case c.Value != nil:
		check(s.InmemStore.Set([]byte(c.Key), c.Value))
		if c.Key == "LastVoteCand" { // the last part of a vote that is written
			s.vote = idOf(raft.ServerAddress(c.Value))
			s.voteIn, _ = s.GetUint64([]byte("LastVoteTerm"))
		}
	default:
		check(s.InmemStore.SetUint64([]byte(c.Key), c.Number))
		if c.Key == "CurrentTerm" && (c.Number > s.term || variant != "slow_log") {
			s.term = c.Number
		}
	}
}

func (s *store) findEnds() {
	s.first, s.last = 0, 0
	for index := range s.log {
		if s.first == 0 || index < s.first {
			s.first = index
		}
		if index > s.last {
			s.last = index
		}
	}
}

func (s *store) FirstIndex() (uint64, error) { return s.first, nil }
func (s *store) LastIndex() (uint64, error)  { return s.last, nil }

func (s *store) GetLog(index uint64, entry *raft.Log) error {
	found := s.log[index]
	if found == nil {
		return raft.ErrLogNotFound
	}
	*entry = *found
	return nil
}

// Entries from `index` on are gone.
func (s *store) forgetMembers(index uint64) {
	for len(s.members) > 0 && s.members[len(s.members)-1].index >= index {
		s.members = s.members[:len(s.members)-1]
	}
}

func (s *store) addMembers(index uint64, configuration raft.Configuration) {
	now := members{index: index}
	for _, member := range configuration.Servers {
		if member.Suffrage == raft.Voter {
			now.voters = append(now.voters, idOf(member.Address))
		} else {
			now.learners = append(now.learners, idOf(member.Address))
		}
	}
	s.members = append(s.members, now)
}

func (s *store) StoreLog(entry *raft.Log) error      { return s.StoreLogs([]*raft.Log{entry}) }
func (s *store) StoreLogs(entries []*raft.Log) error { return s.save(&change{Logs: entries}) }
func (s *store) DeleteRange(min, max uint64) error   { return s.save(&change{Min: min, Max: max}) }
func (s *store) Set(key, value []byte) error         { return s.save(&change{Key: string(key), Value: value}) }
func (s *store) SetUint64(key []byte, n uint64) error {
	return s.save(&change{Key: string(key), Number: n})
}

func (s *store) look() wavetank.State {
	first, last := s.first, s.last
	if first <= s.installed {
		first = s.installed + 1
	}
	if last < s.installed {
		last = s.installed
	}
	if s.last == 0 && last < s.snapshotIndex() { // its own snapshot has replaced the whole log
		first, last = s.snapshotIndex()+1, s.snapshotIndex()
	}
	state := wavetank.State{Term: s.term, First: first, Last: last}
	if s.voteIn == s.term {
		state.Vote = s.vote
	}
	if len(s.members) > 0 {
		now := s.members[len(s.members)-1]
		state.Voters, state.VotersIndex = now.voters, now.index
	}
	return state
}

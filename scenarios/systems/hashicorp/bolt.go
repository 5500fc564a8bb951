//go:build bolt

// The variant "bolt" keeps the log in Bolt (Debian: golang-github-hashicorp-raft-boltdb-dev), and the snapshots in the
// library's store for files, as Consul and Nomad do. Look cannot wait for Bolt, so a store without a journal follows
// each change. The library never reads that one.
package main

import (
	"os"
	"wavetank"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

// Set when this is built. With "ext4", any sync stores all names. "off" also switches Bolt's syncing off, so that crashes
// lose data.
var syncing string

type onBolt struct {
	*raftboltdb.BoltStore
	*raft.FileSnapshotStore
	shown *store
}

func init() {
	openDisk, wavetank.HoldUpPackages = openBolt, []string{"github.com/hashicorp/raft"}
	wavetank.ExactFolderSyncs = syncing == ""
}

func openBolt(host *wavetank.Host) (*store, disk) {
	const snapshotsKept = 2
	log, err := raftboltdb.New(raftboltdb.Options{Path: "raft.db", NoSync: syncing == "off"})
	check(err)
	snapshots, err := raft.NewFileSnapshotStore(".", snapshotsKept, os.Stderr)
	check(err)
	b := onBolt{log, snapshots, newStore(host)}
	b.showDisk()
	return b.shown, b
}

// The disk does not say whether a snapshot came from a leader, so the entries before the newest one are not shown.
func (b onBolt) showDisk() {
	for _, key := range []string{"CurrentTerm", "LastVoteTerm"} {
		number, _ := b.GetUint64([]byte(key))
		b.shown.carryOut(&change{Key: key, Number: number})
	}
	if vote, err := b.Get([]byte("LastVoteCand")); err == nil {
		b.shown.carryOut(&change{Key: "LastVoteCand", Value: vote})
	}
	snapshots, err := b.List()
	if check(err); len(snapshots) > 0 {
		b.shown.carryOut(&change{Snapshot: &snapshot{Meta: *snapshots[0]}})
	}
	last, err := b.LastIndex()
	check(err)
	for index := b.shown.snapshotIndex() + 1; index <= last; index++ {
		if entry := new(raft.Log); b.GetLog(index, entry) == nil {
			b.shown.carryOut(&change{Logs: []*raft.Log{entry}})
		}
	}
}

func (b onBolt) show(err error, c change) error {
	if err == nil {
		b.shown.carryOut(&c)
	}
	return err
}

func (b onBolt) StoreLog(entry *raft.Log) error { return b.StoreLogs([]*raft.Log{entry}) }

// A commit whose last sync fails is visible in Bolt all the same. The server stops, because Look could not follow that.
func (b onBolt) commit(err error, c change) error {
	check(err)
	return b.show(nil, c)
}

func (b onBolt) StoreLogs(entries []*raft.Log) error {
	return b.commit(b.BoltStore.StoreLogs(entries), change{Logs: entries})
}

func (b onBolt) DeleteRange(min, max uint64) error {
	return b.commit(b.BoltStore.DeleteRange(min, max), change{Min: min, Max: max})
}

func (b onBolt) Set(key, value []byte) error {
	return b.commit(b.BoltStore.Set(key, value), change{Key: string(key), Value: value})
}

func (b onBolt) SetUint64(key []byte, number uint64) error {
	return b.commit(b.BoltStore.SetUint64(key, number), change{Key: string(key), Number: number})
}

type fileSink struct {
	raft.SnapshotSink
	*snapshot // nil when it is closed
	owner     onBolt
}

func (b onBolt) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration,
	membersIndex uint64, transport raft.Transport) (raft.SnapshotSink, error) {
	file, err := b.FileSnapshotStore.Create(version, index, term, members, membersIndex, transport)
	meta := raft.SnapshotMeta{Index: index, Term: term, Configuration: members, ConfigurationIndex: membersIndex}
	return &fileSink{file, &snapshot{Meta: meta}, b}, err
}

func (s *fileSink) Close() error {
	closed := s.snapshot
	if s.snapshot = nil; closed == nil {
		return nil
	}
	return s.owner.show(s.SnapshotSink.Close(), change{Snapshot: closed})
}

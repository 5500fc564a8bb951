//go:build hashicorp

package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"strconv"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

type machine struct{ store store }

type snapshot []byte

// The library's own TCP transport leaves keepalive at Go's default. A follower then waits for 150 s
// for the rest of a snapshot whose sender is cut off (docs/bugs-found.md).
type streams struct{ net.Listener }

func (streams) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	return net.DialTimeout("tcp", string(address), timeout)
}

func (m *machine) Apply(entry *raft.Log) any { return m.store.apply(string(entry.Data)) }

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	data, err := json.Marshal(m.store)
	return snapshot(data), err
}

func (m *machine) Restore(from io.ReadCloser) error {
	m.store = store{}
	return json.NewDecoder(from).Decode(&m.store)
}

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	must(sink.Write(s))
	return sink.Close()
}

func (snapshot) Release() {}

// Returns the function that answers a client's line. Reads go through the log, too.
func start(own settings) func(string) string {
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(strconv.Itoa(own.id)), "OFF"
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = own.election, own.election, own.election
	config.CommitTimeout, config.SnapshotInterval = own.heartbeat*4, own.election
	config.SnapshotThreshold, config.TrailingLogs = snapshotEntries, trailingEntries
	disk := must(raftboltdb.NewBoltStore("raft.db"))
	snapshots := must(raft.NewFileSnapshotStore(".", 2, io.Discard))
	listening := net.ListenConfig{KeepAlive: transportTimeout}
	listener := must(listening.Listen(context.Background(), "tcp", own.peers[own.id-1]+peerPort))
	transport := raft.NewNetworkTransport(streams{listener}, 3, transportTimeout, io.Discard)
	var members raft.Configuration
	for i, peer := range own.peers {
		members.Servers = append(members.Servers,
			raft.Server{ID: raft.ServerID(strconv.Itoa(i + 1)), Address: raft.ServerAddress(peer + peerPort)})
	}
	// BootstrapCluster needs two writes, and refuses to go on after a crash between them.
	if must(disk.LastIndex()) == 0 && len(must(snapshots.List())) == 0 {
		check(disk.SetUint64([]byte("CurrentTerm"), 1))
		check(disk.StoreLog(&raft.Log{Index: 1, Term: 1, Type: raft.LogConfiguration,
			Data: raft.EncodeConfiguration(members)}))
	}
	node := must(raft.NewRaft(config, &machine{store{}}, disk, disk, snapshots, transport))
	return func(line string) string {
		done := node.Apply([]byte(line), 0)
		if err := done.Error(); errors.Is(err, raft.ErrNotLeader) {
			return refused
		} else if err != nil {
			return unknown
		}
		return done.Response().(string)
	}
}

package main

import (
	"os"
	"time"
	"wavetank"

	"github.com/hashicorp/raft"
)

// The library's own transport, on simulated sockets.
type tcp struct{ *raft.NetworkTransport }

func newTCP(host *wavetank.Host) tcp {
	const connectionsKept = 3
	timeout := atLeast(time.Second, host.ElectionTimeoutMin)
	transport, err := raft.NewTCPTransport(string(addressOf(host.ID)), nil, connectionsKept, timeout, os.Stderr)
	check(err)
	return tcp{transport}
}

// As in the variant "slow_heartbeats", because otherwise most runs end with the same bug.
func (tcp) SetHeartbeatHandler(func(raft.RPC)) {}

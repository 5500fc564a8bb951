//go:build wavetank

// Connects raft.go to Wavetank (docs/go.md in the manual). An ordinary `go build` leaves this file out.
package main

import (
	"fmt"
	"math/rand"
	"wavetank"
)

type server struct {
	host *wavetank.Host
	raft *Raft
}

func init() {
	wavetank.Start = start
}

// Is called at each start of a server, also after a crash.
func start(host *wavetank.Host) wavetank.Server {
	config := Config{ID: host.ID, Folder: "raft", Heartbeat: host.HeartbeatInterval,
		ElectionMin: host.ElectionTimeoutMin, ElectionMax: host.ElectionTimeoutMax}
	config.SyncsUnlocked, config.TruncatesDurably = rand.Intn(2) == 0, rand.Intn(2) == 0 // the seed decides
	for id := 1; id <= host.Servers; id++ {
		config.Addresses = append(config.Addresses, fmt.Sprintf("server%d:7000", id))
	}
	config.Apply = func(index int, command []byte) {
		host.Reply(wavetank.RequestOf(command), host.Apply(uint64(index), command))
	}
	return &server{host, StartRaft(config)}
}

// Apply answers the client.
func (s *server) Request(request uint64, command []byte, isQuestion bool) {
	if leader := s.raft.Submit(command); leader != s.host.ID {
		s.host.Refuse(request, leader)
	}
}

// No goroutine runs meanwhile, so this needs no mutex.
func (s *server) Look() wavetank.State {
	r := s.raft
	roles := map[role]wavetank.Role{candidate: wavetank.Candidate, leader: wavetank.Leader}
	return wavetank.State{Term: uint64(r.term), Vote: r.vote, Role: roles[r.role],
		Commit: uint64(r.commit), Applied: uint64(r.applied), Last: uint64(r.last())}
}

// Optional. With it, Wavetank compares the logs.
func (s *server) Entry(index uint64) (term uint64, data []byte) {
	return uint64(s.raft.log[index].Term), s.raft.log[index].Command
}

// Only for messages of host.Send.
func (s *server) Receive(from int, message []byte) {}

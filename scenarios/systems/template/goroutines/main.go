// A Raft that elects a leader (paper 5.2), written as most Rafts in Go are: with a goroutine, time.Sleep and
// a mutex. It has no log yet, so it refuses all clients. The kit is described in docs/go.md of the manual.
package main

import (
	"encoding/binary"
	"fmt"
	"math/rand"
	"sync"
	"time"
	"wavetank"
)

const (
	requestVote = iota + 1
	vote
	heartbeat
)

type server struct {
	host    *wavetank.Host
	journal *wavetank.Journal // each record is a term and a vote

	mutex      sync.Mutex
	term, vote uint64
	role       wavetank.Role
	leader     int
	votes      map[int]bool
	electionAt time.Time
}

func init() {
	wavetank.HoldUpPackages = []string{"main"} // the swarm may also delay the goroutines of this file, to find races
	wavetank.Start = func(host *wavetank.Host) wavetank.Server {
		s := &server{host: host}
		s.journal = wavetank.OpenJournal(host, "journal", func(record []byte) { s.term, s.vote = unpack(record) })
		s.waitForLeader()
		go s.tick()
		return s
	}
}

func main() {} // is not called

func pack(a, b uint64) []byte {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, a), b)
}

func unpack(bytes []byte) (uint64, uint64) {
	return binary.LittleEndian.Uint64(bytes), binary.LittleEndian.Uint64(bytes[8:])
}

func (s *server) save(term, vote uint64) {
	s.journal.Append(pack(term, vote))
	s.host.Sync()
	s.term, s.vote = term, vote
}

func (s *server) waitForLeader() {
	spread := int64(s.host.ElectionTimeoutMax - s.host.ElectionTimeoutMin)
	s.electionAt = time.Now().Add(s.host.ElectionTimeoutMin + time.Duration(rand.Int63n(spread+1)))
}

func (s *server) sendToAll(kind uint64) {
	for to := 1; to <= s.host.Servers; to++ {
		if to != s.host.ID {
			s.host.Send(to, pack(kind, s.term))
		}
	}
}

func (s *server) tick() {
	for {
		s.mutex.Lock()
		pause := s.host.HeartbeatInterval
		if s.role == wavetank.Leader {
			s.sendToAll(heartbeat)
			s.waitForLeader()
		} else if left := time.Until(s.electionAt); left <= 0 {
			s.campaign()
		} else if left < pause {
			pause = left
		}
		s.mutex.Unlock()
		time.Sleep(pause)
	}
}

func (s *server) campaign() {
	s.save(s.term+1, uint64(s.host.ID))
	s.role, s.leader, s.votes = wavetank.Candidate, 0, map[int]bool{}
	s.waitForLeader()
	s.sendToAll(requestVote)
	s.countVote(s.host.ID)
}

func (s *server) countVote(from int) {
	s.votes[from] = true
	if len(s.votes)*2 > s.host.Servers {
		s.role, s.leader = wavetank.Leader, s.host.ID
		s.sendToAll(heartbeat)
	}
}

func (s *server) Receive(from int, message []byte) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	kind, term := unpack(message)
	if term > s.term {
		s.role = wavetank.Follower
		s.save(term, 0)
	}
	switch {
	case term < s.term:
	case kind == requestVote && (s.vote == 0 || s.vote == uint64(from)):
		s.save(term, uint64(from))
		s.waitForLeader()
		s.host.Send(from, pack(vote, term))
	case kind == vote && s.role == wavetank.Candidate:
		s.countVote(from)
	case kind == heartbeat:
		s.role, s.leader = wavetank.Follower, from
		s.waitForLeader()
	}
}

// Next: put the command into a log.
func (s *server) Request(request uint64, command []byte, isQuestion bool) {
	s.host.Refuse(request, s.leader)
}

// Look must not wait for the mutex. No goroutine runs meanwhile.
func (s *server) Look() wavetank.State {
	return wavetank.State{Term: s.term, Vote: int(s.vote), Role: s.role}
}

// Describe is for `replay --narrate`, and for the explanation of a failure.
func (s *server) Describe(message []byte) string {
	kind, term := unpack(message)
	return fmt.Sprintf("%s{Term:%d}", [...]string{"", "RequestVote", "Vote", "Heartbeat"}[kind], term)
}

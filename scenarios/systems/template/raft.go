// A Raft that elects a leader (paper 5.2). It has no log yet, so it refuses all clients.
// What the exported functions must do is described in wavetank_system.h.
package main

/*
#cgo CFLAGS: -I${SRCDIR}
#include <stdlib.h>
#include <wavetank_system.h>
*/
import "C"

import (
	"encoding/binary"
	"fmt"
	"math/bits"
	"unsafe"
)

const (
	requestVote = iota + 1
	vote
	heartbeat
)

type server struct {
	host       *C.wt_host
	term, vote uint64 // on disk
	role       C.uint32_t
	leader     C.uint32_t
	votes      uint64 // bit i: server i + 1 has voted for this one
}

// Go must not give its own addresses to C, so each server has one of C.
var servers = map[unsafe.Pointer]*server{}
var voteFile = C.CString("vote")

func pair(a, b uint64) []byte {
	bytes := make([]byte, 16)
	binary.LittleEndian.PutUint64(bytes, a)
	binary.LittleEndian.PutUint64(bytes[8:], b)
	return bytes
}

func (s *server) save(term, vote uint64) {
	s.term, s.vote = term, vote
	bytes := pair(term, vote)
	if C.wt_write(s.host, voteFile, 0, unsafe.Pointer(&bytes[0]), 16) != 0 || C.wt_sync(s.host) != 0 {
		C.wt_stop(s.host) // what follows has no effect
	}
}

func (s *server) wakeAfter(time C.int64_t) { C.wt_wake_at(s.host, C.wt_now(s.host)+time) }

func (s *server) waitForLeader() {
	min := s.host.election_timeout_min
	spread := s.host.election_timeout_max - min + 1
	s.wakeAfter(min + C.int64_t(C.wt_random(s.host)%C.uint64_t(spread)))
}

func (s *server) send(to C.uint32_t, kind uint64) {
	bytes := pair(kind, s.term)
	C.wt_send(s.host, to, unsafe.Pointer(&bytes[0]), 16)
}

func (s *server) sendToAll(kind uint64) {
	for to := C.uint32_t(1); to <= s.host.servers; to++ {
		if to != s.host.id {
			s.send(to, kind)
		}
	}
}

func (s *server) campaign() {
	s.role, s.leader, s.votes = C.WT_CANDIDATE, 0, 0
	s.save(s.term+1, uint64(s.host.id))
	s.waitForLeader()
	s.sendToAll(requestVote)
	s.countVote(s.host.id)
}

func (s *server) countVote(from C.uint32_t) {
	s.votes |= 1 << (from - 1)
	if bits.OnesCount64(s.votes)*2 > int(s.host.servers) {
		s.lead()
	}
}

func (s *server) lead() {
	s.role, s.leader = C.WT_LEADER, s.host.id
	s.sendToAll(heartbeat)
	s.wakeAfter(s.host.heartbeat_interval)
}

func (s *server) follow(term uint64) {
	if term > s.term {
		s.save(term, 0)
	}
	if s.role == C.WT_LEADER {
		s.waitForLeader()
	}
	s.role = C.WT_FOLLOWER
}

//export wavetank_create
func wavetank_create(host *C.wt_host) unsafe.Pointer {
	s := &server{host: host}
	bytes := make([]byte, 16)
	if C.wt_read(host, voteFile, 0, unsafe.Pointer(&bytes[0]), 16) == ^C.size_t(0) { // WT_FAILED
		C.wt_stop(host)
	}
	s.term = binary.LittleEndian.Uint64(bytes)
	s.vote = binary.LittleEndian.Uint64(bytes[8:])
	s.waitForLeader()
	me := C.malloc(1)
	servers[me] = s
	return me
}

//export wavetank_disk_faults
func wavetank_disk_faults() C.int { return C.WT_DISK_ERRORS }

//export wavetank_destroy
func wavetank_destroy(me unsafe.Pointer) {
	delete(servers, me)
	C.free(me)
}

//export wavetank_wake
func wavetank_wake(me unsafe.Pointer) {
	if s := servers[me]; s.role == C.WT_LEADER {
		s.lead()
	} else {
		s.campaign()
	}
}

//export wavetank_describe
func wavetank_describe(me unsafe.Pointer, message C.wt_bytes, text *C.char, size C.size_t) {
	bytes := C.GoBytes(message.data, C.int(message.size))
	kind := [...]string{"", "RequestVote", "Vote", "Heartbeat"}[bytes[0]]
	words := fmt.Sprintf("%s{term:%d}", kind, binary.LittleEndian.Uint64(bytes[8:]))
	copy(unsafe.Slice((*byte)(unsafe.Pointer(text)), size-1), words)
}

//export wavetank_receive
func wavetank_receive(me unsafe.Pointer, from C.uint32_t, message C.wt_bytes) {
	s := servers[me]
	bytes := C.GoBytes(message.data, C.int(message.size))
	kind, term := binary.LittleEndian.Uint64(bytes), binary.LittleEndian.Uint64(bytes[8:])
	if term > s.term {
		s.follow(term)
	}
	if term < s.term {
		return
	}
	switch {
	case kind == requestVote && (s.vote == 0 || s.vote == uint64(from)):
		s.save(term, uint64(from))
		s.waitForLeader()
		s.send(from, vote)
	case kind == vote && s.role == C.WT_CANDIDATE:
		s.countVote(from)
	case kind == heartbeat:
		s.follow(term)
		s.leader = from
		s.waitForLeader()
	}
}

//export wavetank_request
func wavetank_request(me unsafe.Pointer, request C.uint64_t, command C.wt_bytes, isQuestion C.int) {
	s := servers[me] // Next: put the command into a log.
	C.wt_refuse(s.host, request, s.leader)
}

//export wavetank_look
func wavetank_look(me unsafe.Pointer, state *C.wt_state) {
	s := servers[me]
	state.term, state.vote, state.role = C.uint64_t(s.term), C.uint32_t(s.vote), s.role
}

func main() {}

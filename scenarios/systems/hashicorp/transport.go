package main

import (
	"bytes"
	"errors"
	"io"
	"io/ioutil"
	"strings"
	"time"
	"wavetank"

	"github.com/hashicorp/raft"
)

// A transport makes calls out of messages. A lost message is a call that fails after a while, as
// with a broken connection.
type transport struct {
	host      *wavetank.Host
	requests  chan raft.RPC
	heartbeat func(raft.RPC)
	timeout   time.Duration // of a call
	// The number of the last call. It begins at random, so that no answer to a process that has crashed
	// counts for a call of the next one.
	calls uint64
	open  map[uint64]chan *message // calls that wait for an answer
	seen  map[uint64]bool          // the calls of others
	kinds map[uint64]int           // of these calls, for describe
}

const (
	appendEntries = iota
	requestVote
	timeoutNow
	installSnapshot
)

type message struct {
	Call     uint64
	IsAnswer bool
	Kind     int
	Error    string
	Body     []byte
	Snapshot []byte
}

func newTransport(host *wavetank.Host) *transport {
	return &transport{
		host: host, requests: make(chan raft.RPC), timeout: atLeast(time.Second, host.ElectionTimeoutMin),
		calls: wavetank.Random{}.Uint64(), open: map[uint64]chan *message{}, seen: map[uint64]bool{},
		kinds: map[uint64]int{},
	}
}

func (t *transport) call(to raft.ServerAddress, kind int, request, response interface{}) error {
	return t.callWith(to, kind, request, response, nil)
}

func (t *transport) callWith(to raft.ServerAddress, kind int, request, response interface{},
	snapshot []byte) error {
	return t.await(t.send(to, kind, request, snapshot), response)
}

// A pending call has been sent.
type pending struct {
	number uint64
	answer chan *message
}

func (t *transport) send(to raft.ServerAddress, kind int, request interface{}, snapshot []byte) pending {
	t.calls++
	number := t.calls
	answer := make(chan *message, 1)
	t.open[number] = answer
	t.host.Send(idOf(to), pack(&message{Call: number, Kind: kind, Body: pack(request), Snapshot: snapshot}))
	return pending{number, answer}
}

func (t *transport) await(call pending, response interface{}) error {
	defer delete(t.open, call.number)
	timer := time.NewTimer(t.timeout)
	defer timer.Stop()
	select {
	case m := <-call.answer:
		if m.Error != "" {
			return errors.New(m.Error)
		}
		unpack(m.Body, response)
		return nil
	case <-timer.C:
		return errors.New("no answer")
	}
}

func (t *transport) receive(from int, data []byte) {
	m := &message{}
	unpack(data, m)
	if m.IsAnswer {
		if answer := t.open[m.Call]; answer != nil {
			delete(t.open, m.Call)
			answer <- m
		}
		return
	}
	if t.seen[m.Call] { // a connection repeats nothing
		return
	}
	t.seen[m.Call] = true
	t.kinds[m.Call] = m.Kind
	answer := make(chan raft.RPCResponse, 1)
	rpc, isHeartbeat := decode(m)
	rpc.RespChan = answer
	if isHeartbeat && t.heartbeat != nil {
		t.heartbeat(rpc)
	} else {
		t.requests <- rpc
	}
	response := <-answer
	reply := &message{Call: m.Call, IsAnswer: true}
	if response.Error != nil {
		reply.Error = response.Error.Error()
	} else {
		reply.Body = pack(response.Response)
	}
	t.host.Send(from, pack(reply))
}

func (t *transport) describe(data []byte) string {
	names := [...]string{"AppendEntries", "RequestVote", "TimeoutNow", "InstallSnapshot"}
	fields := func(value interface{}) string {
		return strings.Replace(wavetank.Fields(value), "RPCHeader:{ProtocolVersion:3} ", "", 1)
	}
	m := &message{}
	unpack(data, m)
	if !m.IsAnswer {
		rpc, _ := decode(m)
		return names[m.Kind] + fields(rpc.Command)
	}
	kind := t.kinds[m.Call]
	if m.Error != "" {
		return names[kind] + " -> " + m.Error
	}
	response := [...]interface{}{&raft.AppendEntriesResponse{}, &raft.RequestVoteResponse{},
		&raft.TimeoutNowResponse{}, &raft.InstallSnapshotResponse{}}[kind]
	unpack(m.Body, response)
	return names[kind] + " -> " + fields(response)
}

// Heartbeats are recognised as in the library's NetworkTransport.
func decode(m *message) (rpc raft.RPC, isHeartbeat bool) {
	switch m.Kind {
	case appendEntries:
		r := &raft.AppendEntriesRequest{}
		unpack(m.Body, r)
		rpc.Command = r
		isHeartbeat = r.Term != 0 && r.Leader != nil && r.PrevLogEntry == 0 && r.PrevLogTerm == 0 &&
			len(r.Entries) == 0 && r.LeaderCommitIndex == 0
	case requestVote:
		r := &raft.RequestVoteRequest{}
		unpack(m.Body, r)
		rpc.Command = r
	case timeoutNow:
		r := &raft.TimeoutNowRequest{}
		unpack(m.Body, r)
		rpc.Command = r
	case installSnapshot:
		r := &raft.InstallSnapshotRequest{}
		unpack(m.Body, r)
		rpc.Command = r
		rpc.Reader = bytes.NewReader(m.Snapshot)
	}
	return rpc, isHeartbeat
}

func (t *transport) Consumer() <-chan raft.RPC     { return t.requests }
func (t *transport) LocalAddr() raft.ServerAddress { return addressOf(t.host.ID) }

func (t *transport) AppendEntries(_ raft.ServerID, to raft.ServerAddress,
	request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	return t.call(to, appendEntries, request, response)
}

func (t *transport) RequestVote(_ raft.ServerID, to raft.ServerAddress,
	request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	return t.call(to, requestVote, request, response)
}

func (t *transport) TimeoutNow(_ raft.ServerID, to raft.ServerAddress,
	request *raft.TimeoutNowRequest, response *raft.TimeoutNowResponse) error {
	return t.call(to, timeoutNow, request, response)
}

func (t *transport) InstallSnapshot(_ raft.ServerID, to raft.ServerAddress,
	request *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, from io.Reader) error {
	state, err := ioutil.ReadAll(from)
	check(err)
	return t.callWith(to, installSnapshot, request, response, state)
}

func (t *transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (t *transport) EncodePeer(_ raft.ServerID, address raft.ServerAddress) []byte {
	return []byte(address)
}
func (t *transport) DecodePeer(address []byte) raft.ServerAddress {
	return raft.ServerAddress(address)
}

func (t *transport) SetHeartbeatHandler(handler func(raft.RPC)) {
	if variant != "slow_heartbeats" {
		t.heartbeat = handler
	}
}

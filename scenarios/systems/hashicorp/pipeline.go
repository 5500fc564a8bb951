package main

import (
	"time"

	"github.com/hashicorp/raft"
)

const pipelineMax = 128 // as in the library's NetworkTransport

// The transport of the variant "thorough".
type pipelined struct {
	*transport
	window         int // of open calls in a pipeline; 0 means that there are no pipelines
	fastHeartbeats bool
}

func (t pipelined) SetHeartbeatHandler(handler func(raft.RPC)) {
	if t.fastHeartbeats {
		t.heartbeat = handler
	}
}

func (t pipelined) AppendEntriesPipeline(_ raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	if t.window == 0 {
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	p := &pipeline{t.transport, to, make(chan *appendCall, t.window-1), make(chan raft.AppendFuture, 2*pipelineMax)}
	go func() {
		for call := range p.sent {
			call.err = t.await(call.pending, call.response)
			p.done <- call
		}
	}()
	return p, nil
}

// A pipeline reports the results in the order of its calls.
type pipeline struct {
	transport *transport
	to        raft.ServerAddress
	sent      chan *appendCall
	done      chan raft.AppendFuture
}

func (p *pipeline) AppendEntries(request *raft.AppendEntriesRequest,
	response *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	call := &appendCall{p.transport.send(p.to, appendEntries, request, nil), time.Now(), request, response, nil}
	p.sent <- call
	return call, nil
}

func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.done }
func (p *pipeline) Close() error                       { close(p.sent); return nil }

// The library uses the methods of a call only when it is done.
type appendCall struct {
	pending
	start    time.Time
	request  *raft.AppendEntriesRequest
	response *raft.AppendEntriesResponse
	err      error
}

func (c *appendCall) Error() error                          { return c.err }
func (c *appendCall) Start() time.Time                      { return c.start }
func (c *appendCall) Request() *raft.AppendEntriesRequest   { return c.request }
func (c *appendCall) Response() *raft.AppendEntriesResponse { return c.response }

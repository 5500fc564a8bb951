// Package labrpc sends the calls of a Raft through Wavetank's network.
package labrpc

import (
	"encoding/binary"
	"reflect"
	"strings"
	"time"
	"wavetank"

	"course/checks"
	"course/codec"
)

// How long a call waits for an answer, which may be lost. The course's network delays answers by up to 2.2 s.
const callTimeout = 2500 * time.Millisecond

// A Network has the calls of one server.
type Network struct {
	AwaitDisk func(enough []byte) // of the Persister

	host   *wavetank.Host
	checks *checks.Server
	calls  uint64                 // begins anywhere, so that no late answer is taken for another one after a crash
	open   map[uint64]chan []byte // calls that wait for an answer
	seen   map[uint64]bool        // the calls of others

	answered [256][]byte // the last calls that got an answer, for Describe
	answers  uint8
}

// A ClientEnd is one of a server's peers.
type ClientEnd struct {
	network *Network
	to      int
}

// A message has the number of the call (8 bytes, little endian), the length of the method's name (1 byte), the name,
// and the arguments. In an answer, the name is empty.
func message(call uint64, method string, body []byte) []byte {
	var head [9]byte
	binary.LittleEndian.PutUint64(head[:], call)
	head[8] = byte(len(method))
	return append(append(head[:], method...), body...)
}

func parts(data []byte) (call uint64, method string, body []byte) {
	end := 9 + int(data[8])
	name := string(data[9:end])
	return binary.LittleEndian.Uint64(data), name[strings.LastIndex(name, ".")+1:], data[end:]
}

// NewNetwork is called once for each server that starts.
func NewNetwork(host *wavetank.Host, checks *checks.Server) *Network {
	// Not from math/rand, which many solutions seed with the number of their server.
	return &Network{host: host, checks: checks, calls: wavetank.Random{}.Uint64(), open: map[uint64]chan []byte{}, seen: map[uint64]bool{}}
}

// Peers returns all servers of the cluster.
func (n *Network) Peers() (peers []*ClientEnd) {
	for id := 1; id <= n.host.Servers; id++ {
		peers = append(peers, &ClientEnd{n, id})
	}
	return peers
}

// Call is false if there was no answer in time.
func (e *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	n := e.network
	body := codec.Encode(args)
	sent := n.checks.OnCall(method, args, reply)
	n.AwaitDisk(nil)
	sent()
	n.calls++
	call := n.calls
	answer := make(chan []byte, 1)
	n.open[call] = answer
	defer delete(n.open, call)
	n.host.Send(e.to, message(call, method, body))
	timer := time.NewTimer(callTimeout)
	defer timer.Stop()
	select {
	case body := <-answer:
		codec.Decode(body, reply)
		n.checks.OnAnswer(reply)
		return true
	case <-timer.C:
		return false
	}
}

// Receive calls the method of `service` that a message names, or ends the call that it answers.
func (n *Network) Receive(from int, data []byte, service interface{}) {
	call, name, body := parts(data)
	if name == "" {
		if answer := n.open[call]; answer != nil {
			delete(n.open, call)
			answer <- body
		}
		return
	}
	if n.seen[call] { // the course's network repeats nothing
		return
	}
	n.seen[call] = true
	method := reflect.ValueOf(service).MethodByName(name)
	if !method.IsValid() {
		panic("there is no method " + name)
	}
	argsType := method.Type().In(0)
	isPointer := argsType.Kind() == reflect.Ptr
	if isPointer {
		argsType = argsType.Elem()
	}
	args := reflect.New(argsType)
	codec.Decode(body, args.Interface())
	if !isPointer {
		args = args.Elem()
	}
	reply := reflect.New(method.Type().In(1).Elem())
	n.checks.OnRequest(name, args.Interface())
	method.Call([]reflect.Value{args, reply})
	answer := codec.Encode(reply.Interface())
	n.AwaitDisk(nil)
	n.host.Send(from, message(call, "", answer))
	n.answered[n.answers] = data
	n.answers++
	n.checks.OnReply(from, name, body, args.Interface(), reply.Interface())
}

// Describe returns "AppendEntries{Term:4 ...}" for a call, and adds " -> {Success:false}" for its answer.
func (n *Network) Describe(data []byte, service interface{}) string {
	fields := func(method string, parameter int, body []byte) string {
		value := reflect.New(reflect.ValueOf(service).MethodByName(method).Type().In(parameter))
		codec.Decode(body, value.Interface())
		return wavetank.Fields(value.Interface())
	}
	call, name, body := parts(data)
	if name != "" {
		return name + fields(name, 0, body)
	}
	for _, request := range n.answered {
		if request == nil {
			continue
		}
		if number, name, args := parts(request); number == call {
			return name + fields(name, 0, args) + " -> " + fields(name, 1, body)
		}
	}
	return ""
}

// The two ways in which a server serves clients. build.sh chooses export_request.go or export_operation.go.
package wavetank

// #include <wavetank_system.h>
import "C"

import "encoding/binary"

// A Replicator passes the commands of clients to Wavetank's state machine.
type Replicator interface {
	// Request handles a command of a client. Answer it with Host.Reply or Host.Refuse. A question
	// changes nothing, so it needs no entry in the log, but its answer must contain every write
	// that was answered before.
	Request(request uint64, command []byte, isQuestion bool)
}

// RequestOf returns the number of the request that brought this command.
func RequestOf(command []byte) uint64 { return binary.LittleEndian.Uint64(command) }

// A Store is a key-value store with a state machine of its own.
type Store interface {
	// Operate handles an operation of a client. Answer it with Host.Answer or Host.Refuse, or not at all if
	// its outcome is unknown.
	Operate(request uint64, operation Operation)
}

// An Operation is wt_operation of wavetank_system.h.
type Operation struct {
	Kind     OperationKind
	Key      []byte
	Value    []byte // the new one
	Expected []byte // by CompareAndSet
}

// An OperationKind is what a client wants of a Store.
type OperationKind int

// The kinds of operations.
const (
	Read          OperationKind = C.WT_READ
	Write         OperationKind = C.WT_WRITE
	CompareAndSet OperationKind = C.WT_CAS
)

// Answer ends an operation of a Store. Only Read has a value. `ok` is false if the key does not exist, or if
// CompareAndSet has found another value.
func (h *Host) Answer(request uint64, value []byte, ok bool) {
	h.wait()
	h.noteDeed()
	var reply C.wt_bytes
	if ok { // also an empty value needs an address
		reply.data, reply.size = pointer(append(value[:len(value):len(value)], 0)), C.size_t(len(value))
	}
	C.wt_reply(h.host, C.uint64_t(request), reply)
}

// Package wavetank runs a Raft that is written in Go under Wavetank's simulation. Goroutines, timers,
// time.Sleep, time.Now, select, mutexes and math/rand may be used as always. They follow the
// simulation's time and repeat with its seed. A program sets Start:
//
//	func init() { wavetank.Start = func(host *wavetank.Host) wavetank.Server { ... } }
//	func main() {} // is not called
//
// All servers of a run share one Go runtime, so their monotonic clocks are equal. The methods of Host may be
// called by any goroutine of the server. While the server stands still or Wavetank is busy with
// another one, they wait. If the disk fails, they stop the server and never return. Journal.Save and
// package os return the error instead. When a server has stopped or crashed, its goroutines never go on, and run no deferred
// functions. What a server prints becomes part of the trace, like the lines of Host.Log.
package wavetank

/*
#cgo CFLAGS: -I${SRCDIR}/../../../../../core/system
#include <stdlib.h>
#include <wavetank_system.h>

static void reply_with(wt_host* h, uint64_t request, const void* data, size_t size) {
    wt_reply(h, request, wt_of(data, size));
}
*/
import "C"

import (
	"strings"
	"sync"
	"time"
	"unsafe"
)

// Start starts a server with what is on its disk. The server gets no messages of Host.Send and no requests until it has
// returned.
var Start func(host *Host) Server

// BeginRun, if it is set, is called before the first server of each run starts.
var BeginRun func()

// ElectionTimeoutMin is for a library whose timeouts cannot be set: its shortest election timeout. Time then
// passes for it as fast as the scenario's network needs. 0: as in the simulation.
var ElectionTimeoutMin time.Duration

// ShowsOnlyApplied is for a library that shows neither its log nor its commit index. Its State has the applied
// index in their place, and results do not speak of them.
var ShowsOnlyApplied bool

// A Server is a running server. Each call of Receive, Request and Operate has a goroutine of its own, and
// may block.
type Server interface {
	// Receive handles a message that another server has sent.
	Receive(from int, message []byte)
	// This is the method Request of a Replicator, or Operate of a Store.
	forClients
	// Look tells the present state. It must not block or call the host.
	Look() State
}

// An Orderly server carries out an operator's orders. Answer with Host.Reply or Host.Refuse.
type Orderly interface {
	Order(request uint64, order Order, who int)
}

// An Open server shows the entries of its log, from State.First to State.Last.
type Open interface {
	Entry(index uint64) (term uint64, data []byte)
}

// A Watcher is for a library that shows its state only to those who may wait, for example for a mutex. Watch is
// called before Look, in a goroutine of its own, but not again before it has returned. Look is not called
// before the first Watch has returned.
type Watcher interface {
	Watch()
}

// An Order is what an operator wants.
type Order int

// The orders; see wavetank_order in wavetank_system.h.
const (
	Transfer     Order = C.WT_TRANSFER
	Add          Order = C.WT_ADD
	Remove       Order = C.WT_REMOVE
	TakeSnapshot Order = C.WT_SNAPSHOT
	AddLearner   Order = C.WT_ADD_LEARNER // only if Learners is set
)

// A Role is what a server is in its term.
type Role uint32

// The roles.
const (
	Follower  Role = C.WT_FOLLOWER
	Candidate Role = C.WT_CANDIDATE
	Leader    Role = C.WT_LEADER
	Witness   Role = C.WT_WITNESS // a follower that has no state machine
)

// State is wt_state of wavetank_system.h. Term and Vote are those that a crash would leave.
type State struct {
	Term        uint64
	Role        Role
	Commit      uint64
	Applied     uint64
	Last        uint64
	First       uint64 // the rest may stay 0
	Vote        int
	Voters      []int
	VotersIndex uint64
}

// A Host is the simulated computer of one server.
type Host struct {
	// The runtime reads these two, so they must be the first members.
	dead      bool
	wallAhead int64

	ID      int
	Servers int // the cluster begins with the members 1..Servers

	// Timeouts that suit the scenario's network.
	HeartbeatInterval  time.Duration
	ElectionTimeoutMin time.Duration
	ElectionTimeoutMax time.Duration
	SnapshotEntries    uint64 // take a snapshot when the log has so many; 0: only when ordered

	// Awaits says why Watch does not return, if that is no mutex. A run that stalls shows it.
	Awaits string

	host          *C.wt_host
	state         *C.wt_state // for Wavetank, before the learners (look.c). Its address is the name of this server
	server        Server      // nil while it starts
	isCreated     bool        // wavetank_create has returned
	watches       int64       // since when Watch has been running, or 0
	wanted        *sync.Mutex // the mutex that Watch has asked for
	toldOfMutex   bool
	panickedLooks int
	hasWatched    bool
	lookWaits     bool                 // Look has waited for something other than a mutex
	isInspected   bool                 // see inspect
	stopped       bool                 // because of its disk
	waiting       []chan bool          // goroutines that wait until this server is called
	syncs         map[uint64]chan bool // whether it has succeeded
	token         uint64
	lockedSyncs   int         // mutexes that goroutines hold while they wait for a sync
	freed         *sync.Mutex // such a one, if it was unlocked in this turn
	whole         *sync.Mutex // such a one, if its holder only waits for the end of this turn
	alarm         int64       // when Wavetank will call it, in the runtime's time
	files         map[string]*C.char
	machine       machine

	kept        map[*sync.Mutex]*keptMutex
	syncedAt    [syncsOfWaitMax + 1]int64 // when the last syncs ended, the newest first
	hiddenUntil int64                     // it needs a turn then, so that its state shows again
	holdUps     holdUps
	owners      owners
	ends        endsOfChanges
}

func (h *Host) name(file string) *C.char {
	h.wait()
	if h.files[file] == nil {
		h.files[file] = C.CString(file)
	}
	return h.files[file]
}

func pointer(b []byte) unsafe.Pointer {
	if len(b) == 0 {
		return nil
	}
	return unsafe.Pointer(&b[0])
}

func copied(b C.wt_bytes) []byte { return C.GoBytes(b.data, C.int(b.size)) }

// Stop ends the server, because the disk has failed. It never returns. The server is started again when
// the disk is repaired.
func (h *Host) Stop() {
	h.wait()
	h.stopped, h.dead = true, true
	C.wt_stop(h.host)
	select {}
}

func (h *Host) check(result C.int) {
	if result != 0 {
		h.Stop()
	}
}

// Send sends a message. It may be lost, late, repeated or out of order.
func (h *Host) Send(to int, message []byte) {
	h.wait()
	h.noteDeed()
	C.wt_send(h.quick(), C.uint32_t(to), pointer(message), C.size_t(len(message)))
}

// Write changes a file. The change is durable after the next Sync. A crash before that may lose any
// part of it.
func (h *Host) Write(file string, offset int64, data []byte) { h.check(h.write(file, offset, data)) }

func (h *Host) write(file string, offset int64, data []byte) C.int {
	h.wait()
	return C.wt_write(h.host, h.name(file), C.uint64_t(offset), pointer(data), C.size_t(len(data)))
}

// Truncate makes a file shorter.
func (h *Host) Truncate(file string, size int64) { h.check(h.truncate(file, size)) }

func (h *Host) truncate(file string, size int64) C.int {
	h.wait()
	return C.wt_truncate(h.host, h.name(file), C.uint64_t(size))
}

// Read returns fewer bytes than `size` if the file ends before.
func (h *Host) Read(file string, offset int64, size int) []byte {
	b := make([]byte, size)
	h.wait()
	got := C.wt_read(h.host, h.name(file), C.uint64_t(offset), pointer(b), C.size_t(len(b)))
	if got == ^C.size_t(0) { // WT_FAILED
		h.check(C.WT_FAILED)
	}
	return b[:got]
}

// Sync returns when everything written so far is durable. Other goroutines go on meanwhile.
func (h *Host) Sync() { h.check(h.sync()) }

func (h *Host) sync() C.int {
	h.wait()
	if h.startsAlone() {
		return C.wt_sync(h.host)
	}
	h.token++
	C.wt_sync_later(h.host, C.uint64_t(h.token))
	if !h.awaitSync(h.token) {
		return C.WT_FAILED
	}
	return 0
}

// Until Start returns or waits for the first time, the server does nothing else. So a sync stops all of it.
func (h *Host) startsAlone() bool { return h.server == nil && !h.isCreated }

// Returns whether it has succeeded.
func (h *Host) awaitSync(token uint64) bool {
	done := make(chan bool, 1)
	h.syncs[token] = done
	locked := h.markClaimsOfSync()
	h.lockedSyncs += locked
	succeeded := awaitKit(done)
	h.lockedSyncs -= locked
	if r := h.runningRoutine(); r != nil {
		r.isAway, r.wasAway = true, true
	}
	h.wait()
	copy(h.syncedAt[1:], h.syncedAt[:])
	h.syncedAt[0] = turnTime
	return succeeded
}

// Apply hands a committed command to the state machine, which Wavetank keeps. It returns the reply
// for the client. After a restart the state machine is empty: Load a snapshot, or apply the log from
// its beginning. With index 0, a question is answered from the present state.
//
//go:noinline
func (h *Host) Apply(index uint64, command []byte) []byte {
	if index != 0 && directory.asksForHoldUps {
		h.applySlowly(virtualCallers())
	}
	h.wait()
	h.noteDeed()
	return copied(C.wt_apply(h.host, C.uint64_t(index), pointer(command), C.size_t(len(command))))
}

// Save returns the state, for a snapshot.
func (h *Host) Save() []byte {
	h.wait()
	return copied(C.wt_save(h.host))
}

// Load replaces the state by one that Save has returned after entry `index` was applied.
func (h *Host) Load(index uint64, state []byte) {
	h.wait()
	C.wt_load(h.host, C.uint64_t(index), pointer(state), C.size_t(len(state)))
}

// Reply answers a request with what Apply returned, or an order with nil. It is ignored if this
// server was not asked. So every server may answer RequestOf(command) when it applies a command.
func (h *Host) Reply(request uint64, reply []byte) {
	h.wait()
	h.noteDeed()
	C.reply_with(h.host, C.uint64_t(request), pointer(reply), C.size_t(len(reply)))
}

// Refuse says that this request was not and will not be carried out. `leader` is the server to ask
// instead, or 0. If you cannot tell whether it will be carried out, do not answer.
func (h *Host) Refuse(request uint64, leader int) {
	h.wait()
	C.wt_refuse(h.host, C.uint64_t(request), C.uint32_t(leader))
}

// Log adds a line to the trace of the run (wavetank replay --narrate).
func (h *Host) Log(line string) {
	h.wait()
	h.trace(line)
}

func (h *Host) trace(line string) {
	text := C.CString(strings.ReplaceAll(line, "\x00", `\x00`))
	C.wt_log(h.host, text)
	C.free(unsafe.Pointer(text))
}

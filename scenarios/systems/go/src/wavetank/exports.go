// The functions that Wavetank calls (wavetank_system.h).
package wavetank

/*
#include <stdlib.h>
#include <wavetank_system.h>
*/
import "C"

import (
	"sync"
	"time"
	"unsafe"
)

var hosts = map[unsafe.Pointer]*Host{} // by the address of their state

//export wavetank_create
func wavetank_create(host *C.wt_host) unsafe.Pointer {
	if host.version < C.WAVETANK_SYSTEM_VERSION {
		giveUp("this library needs a newer wavetank")
	}
	if Start == nil {
		return nil
	}
	h := &Host{
		ID:                 int(host.id),
		Servers:            int(host.servers),
		HeartbeatInterval:  time.Duration(host.heartbeat_interval),
		ElectionTimeoutMin: time.Duration(host.election_timeout_min),
		ElectionTimeoutMax: time.Duration(host.election_timeout_max),
		SnapshotEntries:    uint64(host.snapshot_entries),
		host:               host,
		state:              (*C.wt_state)(C.calloc(1, C.sizeof_wt_state+C.sizeof_uint64_t)),
		syncs:              map[uint64]chan bool{},
		kept:               map[*sync.Mutex]*keptMutex{},
		alarm:              never,
		hiddenUntil:        never,
		files:              map[string]*C.char{},
	}
	self := unsafe.Pointer(h.state)
	hosts[self] = h
	// The later library of an upgrade gets its first server in the middle of a run.
	if elapsed := int64(C.wt_elapsed(host)); len(alive) == 0 && (elapsed == 0 || elapsed < lastElapsed) {
		beginRun(host)
	}
	h.startMachine()
	alive = append(alive, h)
	watchGlobals()
	h.call(func() {
		server := Start(h)
		if server == nil {
			giveUp("wavetank.Start has returned nil")
		}
		checkSignatures(server)
		h.server = server
	})
	if h.isCreated = true; h.server == nil && h.stopped {
		wavetank_destroy(self)
		return nil
	}
	return self
}

//export wavetank_receive
func wavetank_receive(self unsafe.Pointer, from C.uint32_t, message C.wt_bytes) {
	h := hosts[self]
	bytes := copied(message)
	if h.server != nil {
		h.call(func() { h.server.Receive(int(from), bytes) })
	}
}

//export wavetank_wake
func wavetank_wake(self unsafe.Pointer) {
	h := hosts[self]
	h.alarm = never
	h.call(nil)
}

//export wavetank_synced
func wavetank_synced(self unsafe.Pointer, token C.uint64_t) { hosts[self].endSync(uint64(token), true) }

//export wavetank_sync_failed
func wavetank_sync_failed(self unsafe.Pointer, token C.uint64_t) {
	hosts[self].endSync(uint64(token), false)
}

func (h *Host) endSync(token uint64, succeeded bool) {
	if token == pollerToken {
		h.call(h.collectEvents)
		return
	}
	done := h.syncs[token]
	if done == nil {
		done = h.machine.waiting[token]
	}
	delete(h.syncs, token)
	delete(h.machine.waiting, token)
	h.call(func() { done <- succeeded })
}

//export wavetank_disk_faults
func wavetank_disk_faults() C.int { return C.WT_DISK_ERRORS }

//export wavetank_destroy
func wavetank_destroy(self unsafe.Pointer) {
	h := hosts[self]
	for i := range alive {
		if alive[i] == h {
			alive = append(alive[:i:i], alive[i+1:]...)
			break
		}
	}
	h.dead = true
	virtualStopTickers()
	h.abandonLocks()
	for _, name := range h.files {
		C.free(unsafe.Pointer(name))
	}
	delete(hosts, self)
	C.free(self)
}

// The way to Wavetank's simulated Linux (sim/hosting/linux), which has a server's sockets and files.
package wavetank

/*
#include <wavetank_system.h>

// Arguments may point into the goroutine's stack, which was from `low` to `high`, and may move until C runs.
// `top` is where its last byte is now.
static int64_t call_linux(wt_host* h, wt_system_call* call, uintptr_t low, uintptr_t high, void* top) {
    for (int i = 0; i < 6; ++i) {
        const uintptr_t argument = call->arguments[i];
        if (low <= argument && argument < high) call->arguments[i] = (uintptr_t)top - (high - 1 - argument);
    }
    return h->system_call(h, call);
}
*/
import "C"

import (
	"syscall"
	"unsafe"
)

const (
	callWaits     = C.WT_CALL_WAITS
	callIsUnknown = C.WT_CALL_NOT_SIMULATED
)

var asked C.wt_system_call // the latest

// Makes the call once, also outside of the server's turn.
func (h *Host) attempt(c *systemCall, token uint64) int {
	if h.dead && !h.isInspected {
		select {}
	}
	asked = C.wt_system_call{number: C.int64_t(c.number), token: C.uint64_t(token), wall: C.int64_t(faketime + h.wallAhead),
		blocks: flagIf(h.startsAlone(), 1)}
	for i, argument := range c.args {
		asked.arguments[i] = C.int64_t(argument)
	}
	var top unsafe.Pointer
	if c.high != 0 {
		top = virtualPointer(c.high-1, c.low, c.high)
	}
	return int(C.call_linux(h.quick(), &asked, C.uintptr_t(c.low), C.uintptr_t(c.high), top))
}

// The values of UseOfCall (sim/hosting/linux/sim_linux.h).
const isOnOneDescriptor, isOnNoFile = 1, 2

var usesOfCalls = map[uintptr]int{}

// Looks the call up in the table of the simulated Linux.
func (h *Host) useOf(c *systemCall) int {
	const askForUse = -14
	use, isKnown := usesOfCalls[c.number]
	if !isKnown {
		asked = C.wt_system_call{number: askForUse, arguments: [6]C.int64_t{C.int64_t(c.number)}}
		use = int(C.call_linux(h.quick(), &asked, 0, 0, nil))
		usesOfCalls[c.number] = use
	}
	return use
}

// Returns when the call has ended. One that is not simulated ends the run.
func (h *Host) perform(c *systemCall) int {
	token := h.token + 1
	result := h.attempt(c, token)
	if result == callWaits {
		h.token++
	}
	for ; result == callWaits; result = h.attempt(c, token) {
		if c.number != syscall.SYS_FLOCK && c.number != syscall.SYS_FCNTL {
			h.awaitSync(token)
			continue
		}
		released := make(chan bool, 1)
		h.machine.waiting[token] = released
		awaitKit(released)
		h.wait()
	}
	if result == failure(syscall.EIO) || result == failure(syscall.ENOSPC) {
		h.machine.hasDiskError = true
	}
	if result >= 0 {
		return result
	}
	switch deed := C.GoString(asked.deed); {
	case result == callIsUnknown && deed == "":
		c.isNotSimulated()
	case result == callIsUnknown:
		notSimulated(deed)
	case deed != "":
		doubtCall("asks for " + deed + ", which is not simulated, and gets an error")
	}
	return result
}

// Entry and Describe have no turn, but they may read.
func (h *Host) waitUnlessEntry(onlyReads bool) {
	if !h.isInspected || !onlyReads {
		h.wait()
	}
}

// The starts that have mapped files, by the addresses. These stay reserved after a crash, because a finalizer or another
// server may still unmap them.
var mappings = map[uintptr]int{}

func (h *Host) mapFile(c *systemCall) int {
	if h != nil {
		h.waitUnlessEntry(c.args[2]&syscall.PROT_WRITE == 0)
	}
	c.args[4] = h.descriptor(c.args[4]).number
	result := h.perform(c)
	if result > 0 {
		mappings[uintptr(result)], h.machine.hasMapped = h.machine.start, true
	}
	return result
}

// munmap, mremap, mprotect and msync. h is nil for a goroutine of no server.
func (h *Host) changeMapping(c *systemCall) int {
	owner, moves := mappings[c.args[0]], c.number == syscall.SYS_MUNMAP || c.number == syscall.SYS_MREMAP
	switch {
	case owner != 0 && (h == nil || owner != h.machine.start):
		if c.number != syscall.SYS_MUNMAP {
			notSimulated("uses a mapped file of another server, or of this one before its restart")
		}
		return 0
	case h == nil || !h.machine.hasMapped || owner == 0 && c.number == syscall.SYS_MREMAP:
		return isReal
	}
	h.waitUnlessEntry(moves)
	result := h.perform(c)
	if moves && result >= 0 {
		if delete(mappings, c.args[0]); result > 0 {
			mappings[uintptr(result)] = owner
		}
	}
	return result
}

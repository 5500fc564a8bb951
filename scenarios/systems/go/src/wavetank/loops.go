// A loop that waits without sleeping works on a real machine, because other goroutines run beside it. Here it is made to
// sleep. ../../globals gives each loop that may wait a counter. locks.go does the same for one that polls a mutex.
package wavetank

import (
	"runtime"
	"strconv"
	"syscall"
)

// A Loop counts the iterations of one execution of a loop, in code that build.sh generates.
type Loop struct {
	iterations uint32
	strides    uint32 // since the goroutine last waited
	round      int    // of locks.go
	hasRested  bool
	lockedFor  int64 // the time that it has slept with a mutex
}

// A LoopKind says what the source tells about a loop.
type LoopKind int

// The kinds of loops.
const (
	LoopMayWait     LoopKind = iota
	LoopCallsNone            // it sees a change only by a data race, which is not assumed while it holds a mutex
	LoopDecidesNone          // it has no condition at all, so it waits for nothing
)

const iterationsOfStride = 1 << 10

// In strides. A long computation must not be taken for waiting, so the first limit is high.
const stridesBeforePolling, stridesWhilePolling, stridesOfHang = 1 << 12, 1 << 4, 1 << 20

// Iterate begins each iteration.
func (l *Loop) Iterate(kind LoopKind) {
	if l.iterations++; l.iterations%iterationsOfStride == 0 {
		l.stride(kind)
	}
}

// A loop that has slept, and has then made many iterations. One that waits ends at once, or goes on until its next sleep.
var computing struct {
	place     uintptr
	stack     [4]uintptr
	goroutine uint64 // 0 if there is no such loop
}

var pollingLoops map[uintptr]bool // of this run, by their place

//go:noinline
func (l *Loop) stride(kind LoopKind) {
	h, place := Own(), virtualCallers()[0]
	if h == nil || !isInTurn {
		return
	}
	if l.round != round {
		l.round, l.strides = round, 0
	}
	if l.strides++; l.hasRested && l.strides == 2 {
		doubtComputingLoop()
		computing.place, computing.goroutine = place, virtualGoroutine()
		runtime.Callers(1, computing.stack[:])
	}
	if l.strides < stridesWhilePolling || l.strides < stridesBeforePolling && !pollingLoops[place] {
		return
	}
	if kind == LoopDecidesNone || kind == LoopCallsNone && hasClaim(virtualGoroutine(), nil) {
		if l.strides == stridesOfHang {
			h.failForLoop()
		}
	} else if !virtualNeedsThread() {
		pollingLoops[place], l.hasRested = true, true
		l.countLockedRest(h)
		h.rest()
	}
}

// A loop that never ends looks like one that waits. If it holds a mutex, its server stands still, and the others hide that.
func (l *Loop) countLockedRest(h *Host) {
	const timeoutsMax = 4
	if !hasClaim(virtualGoroutine(), nil) {
		l.lockedFor = 0
	} else if l.lockedFor += scaled(h.HeartbeatInterval / 4); l.lockedFor > timeoutsMax*scaled(h.ElectionTimeoutMin) {
		var stack [8]uintptr
		giveUp("server " + strconv.Itoa(h.ID) + " has held a mutex for several election timeouts in a loop that may never end, in " +
			Places(stack[:runtime.Callers(1, stack[:])]) + ". If the loop waits, let it sleep")
	}
}

func (h *Host) failForLoop() {
	leavePeek()
	var stack [8]uintptr
	watchGlobals()
	tell("broken rule: hang\nserver " + strconv.Itoa(h.ID) + " is in a loop that does not end, in " +
		Places(stack[:runtime.Callers(1, stack[:])]) + "\n")
	syscall.Exit(1)
}

// Requires that the goroutine of that loop no longer runs.
func doubtComputingLoop() {
	if computing.goroutine != 0 {
		computing.goroutine, pollingLoops[computing.place] = 0, false
		Doubt(Check{"long computations", "the loop in " + Places(computing.stack[:]) + " was taken for one that waits, " +
			"and made to sleep. If it only computes, let only a counter end it; if it waits, let it sleep"})
	}
}

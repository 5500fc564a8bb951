// The clock that all servers share. Each turn sets it to the simulated time. Within a turn, each look at the clock and
// each call of the host advances it a little, as on a real machine. So it may be ahead of the simulation for a while.
package wavetank

import (
	"math/bits"
	"sync"
	"syscall"
	"time"
	"unsafe"
)

//go:linkname faketime runtime.faketime
var faketime int64

//go:linkname virtualOnLook syscall.virtualOnLook
var virtualOnLook func()

//go:linkname virtualOnOnce sync.virtualOnOnce
var virtualOnOnce func(once *sync.Once) (end func())

// The wall clock when a run begins.
const epoch = 1_700_000_000_000_000_000

// In nanoseconds. Only a loop makes many looks, so the first ones can be quicker than real ones.
const timeOfCall, timeOfQuickLook, timeOfLook, quickLooks = 1000, 1, 50, 500

var (
	turnTime   int64  // the simulated time of this turn, on the library's clock
	afterCall  int64  // the clock after the last call that took time
	looks      int    // in this turn
	isInTurn   bool   // goroutines run. Wavetank's own looks at a server must not change the run
	inOnce     uint64 // the goroutine that does what only the first run of a process does
	timerSlack int64  // a timer may be so late, as on Linux. Timers that end almost together then need one turn

	// The election timeouts of the scenario and of the library have the same length.
	timeout, ownTimeout int64 = 1, 1
)

func resetClock(heartbeat time.Duration) {
	const slackOfLinux = 50_000
	faketime, timerSlack = epoch, least(slackOfLinux, scaled(heartbeat)/50)
	virtualOnLook, virtualOnOnce = lookAtClock, beginOnce
}

// Rounds the clock up, so that it does not show how often the last turn has looked.
func setClock(elapsed int64) {
	turnTime, looks, inOnce, afterCall = epoch+times(elapsed, 0, ownTimeout, timeout), 0, 0, 0
	if faketime > turnTime {
		faketime += (timeOfCall - faketime%timeOfCall) % timeOfCall
	} else {
		faketime = turnTime
	}
}

var wallOfLinux syscall.Timespec // not on a stack, which may move

// A step of the server's clock moves only the wall reading of time.Now. Asking for it in each turn would be slow.
func (h *Host) followWallClock() {
	const leastStep = 500_000 // smaller differences come from the time that system calls take
	if turnTime < h.machine.wallDue || h.dead {
		return
	}
	h.machine.wallDue = turnTime + scaled(h.HeartbeatInterval/4)
	h.attempt(&systemCall{number: syscall.SYS_CLOCK_GETTIME, args: [6]uintptr{0, uintptr(unsafe.Pointer(&wallOfLinux))}}, 0)
	ahead := wallOfLinux.Nano() - lastElapsed
	if _, isKnown := directory.firstWalls[h.ID]; !isKnown {
		directory.firstWalls[h.ID] = ahead
	}
	steps := time.Duration(ahead - directory.firstWalls[h.ID])
	if (steps - h.machine.steps).Abs() < leastStep {
		return
	}
	if h.machine.steps, h.wallAhead = steps, scaled(steps.Abs()); steps < 0 {
		h.wallAhead = -h.wallAhead
	}
}

func isTimePassing() bool { return isInTurn && (inOnce == 0 || inOnce != virtualGoroutine()) }

var clockAsLock sync.Mutex // a loop polls the clock as it polls a mutex

func lookAtClock() {
	h := Own()
	if h == nil || !isInTurn {
		return
	}
	h.restIfPolling(&clockAsLock)
	if !isTimePassing() {
		return
	}
	if looks++; looks < quickLooks {
		faketime += timeOfQuickLook
	} else {
		faketime += timeOfLook
	}
}

// Calls with no look between them take the time of one, so that a long replay of a log does not move the clock far.
func spendCall() {
	if faketime != afterCall && isTimePassing() {
		faketime += timeOfCall
		afterCall = faketime
	}
}

func beginOnce(once *sync.Once) (end func()) {
	if virtualIsInHeap(unsafe.Pointer(once)) {
		return func() {}
	}
	before := inOnce
	inOnce = virtualGoroutine()
	return func() { inOnce = before }
}

// A time of the scenario on the library's clock.
func scaled(d time.Duration) int64 { return times(int64(d), 0, ownTimeout, timeout) + 1 }

// (a * b + more) / c
func times(a, more, b, c int64) int64 {
	high, low := bits.Mul64(uint64(a), uint64(b))
	low, carry := bits.Add64(low, uint64(more), 0)
	result, _ := bits.Div64(high+carry, low, uint64(c))
	return int64(result)
}

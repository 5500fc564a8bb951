// Turns. Go runs only while Wavetank calls a server, on the thread of the call. Then the clock
// is set, and all goroutines run until each of them waits. A goroutine of another server that needs its
// host waits until Wavetank calls that server, which happens at the same virtual time.
package wavetank

/*
#include <wavetank_system.h>

static void wake_after(wt_host* h, int64_t nanos) { wt_wake_at(h, wt_now(h) + nanos); }
*/
import "C"

import (
	"math"
	_ "math/rand" // for seedMathRand
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"time"
	"unsafe"
)

//go:linkname virtualSeed runtime.virtualSeed
func virtualSeed(seed uint64)

//go:linkname seedMathRand math/rand.virtualSeed
func seedMathRand(seed int64)

//go:linkname virtualRead runtime.virtualRead
func virtualRead(to []byte)

//go:linkname virtualRand64 runtime.virtualRand64
func virtualRand64() uint64

//go:linkname virtualForgetTimers runtime.virtualForgetTimers
func virtualForgetTimers()

//go:linkname virtualServer runtime.virtualServer
func virtualServer() unsafe.Pointer

//go:linkname virtualSetServer runtime.virtualSetServer
func virtualSetServer(server unsafe.Pointer)

//go:linkname virtualStopTickers runtime.virtualStopTickers
func virtualStopTickers()

//go:linkname virtualHasWork runtime.virtualHasWork
func virtualHasWork() bool

//go:linkname virtualHeap runtime.virtualHeap
func virtualHeap() uint64

//go:linkname virtualIsQuick runtime.virtualIsQuick
var virtualIsQuick bool

//go:linkname virtualPrint os.virtualPrint
var virtualPrint func(text []byte) bool

//go:linkname timeSleepUntil runtime.timeSleepUntil
func timeSleepUntil() int64

//go:linkname lockOSThread runtime.lockOSThread
func lockOSThread()

//go:linkname unlockOSThread runtime.unlockOSThread
func unlockOSThread()

const never = math.MaxInt64

var (
	current *Host   // the server that Wavetank calls
	alive   []*Host // in the order of their start
	calls   uint64
	runSeed uint64

	lastElapsed int64 = never // at the last call

)

func init() {
	runtime.MemProfileRate = 0
	debug.SetGCPercent(-1) // see collect
	virtualPrint = printed
	time.Now().Zone() // its first call reads files and locks mutexes, which only the first run would do
}

// Own returns the host of the calling goroutine, or nil.
func Own() *Host { return (*Host)(virtualServer()) }

func printed(text []byte) bool {
	h := Own()
	if h == nil {
		return false
	}
	lastPrinted = append(lastPrinted[:0], text...)
	h.traceLines(text)
	return true
}

// Random has the simulation's random numbers. It is a rand.Source and an io.Reader. math/rand and
// crypto/rand use it already; this is for libraries that have a source of their own.
type Random struct{}

// Uint64 returns a random number.
func (Random) Uint64() uint64 { return virtualRand64() }

// Int63 returns a random number.
func (Random) Int63() int64 { return int64(virtualRand64() >> 1) }

// Seed does nothing.
func (Random) Seed(int64) {}

// Read fills all of p.
func (Random) Read(p []byte) (int, error) {
	virtualRead(p)
	return len(p), nil
}

// Returns when Wavetank calls this server.
func (h *Host) wait() {
	h.restIfStopped()
	for h != current {
		if h.isInspected {
			notSimulated("needs the host in " + inspection.method + ", which may only read files")
		}
		h.awaitNextTurn()
	}
	spendCall()
}

func (h *Host) awaitNextTurn() {
	turn := make(chan bool)
	h.waiting = append(h.waiting, turn)
	awaitKit(turn)
	h.restIfStopped()
}

// For the argument of a frequent call of the host. The other arguments must call no C.
func (h *Host) quick() *C.wt_host {
	virtualIsQuick = true
	return h.host
}

func (h *Host) release() {
	for _, turn := range h.waiting {
		close(turn)
	}
	h.waiting = nil
}

// Lets all goroutines run until they wait. Nothing else can be in the queue of this thread when
// Gosched returns, except goroutines that call Gosched, too.
func settle() {
	runtime.Gosched()
	if virtualHasWork() {
		runtime.Gosched()
	}
}

// Go locks the goroutine of a call from C to its thread, twice if C has made the thread. Each change
// between goroutines would then need another thread. But there is only one thread that runs
// goroutines, so the lock is not needed.
func unlockThread() {
	unlockOSThread()
	unlockOSThread()
}

func lockThread() {
	lockOSThread()
	lockOSThread()
}

// Every call of Wavetank comes here.
func (h *Host) call(what func()) {
	unlockThread()
	lastElapsed = int64(C.wt_elapsed(h.quick()))
	setClock(lastElapsed)
	calls++
	lastPrinted = lastPrinted[:0]
	forgetLockCounts()
	checkWaiters()
	// So that what a library does only once in a process does not change the rest of a run.
	virtualSeed(runSeed + calls<<32)
	lastDoubt = ""
	current, h.whole, h.hiddenUntil = h, nil, never
	h.switchHoldUps()
	h.switchOwners()
	h.followWallClock()
	isInTurn = true
	h.release()
	if h.machine.poller.due <= faketime {
		h.machine.poller.passDeadlines()
	}
	if what != nil {
		h.run(what)
	}
	settle()
	h.freed = nil
	if h.server != nil && !h.stopped {
		h.watch()
	}
	isInTurn = false
	doubtComputingLoop()
	if !h.stopped {
		h.showState()
		h.machine.poller.passDeadlines()
	}
	current = nil
	setAlarms()
	watchGlobalsNowAndThen()
	lockThread()
	collect()
}

// A server that is still in Start takes no request.
func (h *Host) serve(request C.uint64_t, what func(request uint64)) {
	h.call(func() {
		if h.server == nil {
			h.Refuse(uint64(request), 0)
		} else {
			what(uint64(request))
		}
	})
}

func (h *Host) watch() {
	watcher, ok := h.server.(Watcher)
	if !ok || h.watches != 0 {
		h.tellOfMutex()
		return
	}
	h.watches, virtualWanted = faketime, nil
	h.run(func() {
		h.holdUps.watcher = virtualGoroutine()
		defer func() { giveUpForPanic("Watch", recover()) }()
		watcher.Watch()
		h.watches, h.hasWatched, h.holdUps.watcher = 0, true, 0
	})
	settle()
	h.wanted = virtualWanted
}

func (h *Host) traceLines(text []byte) {
	for _, line := range strings.Split(strings.TrimSuffix(string(text), "\n"), "\n") {
		h.trace(line)
	}
}

func (h *Host) run(what func()) {
	run(func() {
		virtualSetServer(unsafe.Pointer(h))
		what()
		virtualSetServer(nil)
		virtualEndRoutine()
	})
}

// Goroutines that have done their job wait for another one. A new goroutine would have to make its
// stack larger first.
var resting []chan func()

func run(job func()) {
	var jobs chan func()
	if last := len(resting) - 1; last >= 0 {
		jobs = resting[last]
		resting = resting[:last]
	} else {
		jobs = make(chan func(), 1)
		go func() {
			for job := range jobs {
				job()
				resting = append(resting, jobs)
			}
		}()
	}
	jobs <- job
}

// Any server may be the one that Wavetank calls next. So all of them have the alarm of the next timer.
func setAlarms() {
	next := timeSleepUntil()
	for _, h := range alive {
		at := least(least(next, h.hiddenUntil), h.machine.poller.due)
		if len(h.waiting) > 0 || at <= faketime {
			at = turnTime
		} else if at < never-timerSlack {
			at += timerSlack
		}
		if at == h.alarm || at == never {
			continue
		}
		h.alarm = at
		delay := times(at-turnTime, ownTimeout-1, timeout, ownTimeout)
		C.wake_after(h.quick(), C.int64_t(delay))
	}
}

func least(a, b int64) int64 {
	if a < b {
		return a
	}
	return b
}

// Garbage is collected when no goroutine runs, because otherwise it would change their order. This
// uses other threads, so it needs lockThread.
func collect() {
	if virtualHeap() > 2*heapAfterCollection+garbageMax {
		runtime.GC()
		settle() // finalizers would change the order of goroutines in the next call
		heapAfterCollection = virtualHeap()
	}
}

var heapAfterCollection uint64

// New memory is expensive, because the kernel clears it, and no cache has it.
const garbageMax = 8 << 20

// A process may simulate several runs, one after the other. Goroutines that are left of the previous
// run must not disturb the next one. So their timers end, and they wait forever.
func beginRun(host *C.wt_host) {
	virtualForgetTimers()
	calls, remarks, pollingLoops = 0, nil, map[uintptr]bool{}
	virtualClaim, virtualRelease = claimLock, releaseLock
	directory = runDirectory{firstPassed: map[uint64]uint64{}, firstWalls: map[int]int64{}}
	virtualAssembly = func() { notSimulated("makes a system call in assembly code") }
	if ShowsOnlyApplied {
		virtualHolders = map[*sync.Mutex][3]uintptr{}
	}
	if BeginRun != nil {
		BeginRun()
	}
	noteFirstGlobals()
	if ElectionTimeoutMin != 0 {
		timeout, ownTimeout = int64(host.election_timeout_min), int64(ElectionTimeoutMin)
	}
	resetClock(time.Duration(host.heartbeat_interval))
	runSeed = uint64(C.wt_random(host))
	seedMathRand(int64(runSeed >> 1))
}

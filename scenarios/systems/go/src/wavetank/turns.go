// Time and turns. Go runs only while Wavetank calls a server, on the thread of the call. Then the clock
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
	"math/bits"
	_ "math/rand" // for seedMathRand
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"time"
	"unsafe"
)

//go:linkname faketime runtime.faketime
var faketime int64

//go:linkname virtualWall runtime.virtualWall
var virtualWall int64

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

// The wall clock when a run begins.
const epoch = 1_700_000_000_000_000_000

const never = math.MaxInt64

var (
	current *Host   // the server that Wavetank calls
	alive   []*Host // in the order of their start
	calls   uint64
	runSeed uint64

	lastElapsed int64 = never // at the last call

	// The election timeouts of the scenario and of the library have the same length.
	timeout, ownTimeout int64 = 1, 1
)

func init() {
	runtime.GOMAXPROCS(1)
	runtime.MemProfileRate = 0
	debug.SetGCPercent(-1) // see collect
	virtualPrint = printed
	time.Now().Zone() // its first call looks at the clock, which would give the first run other times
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
			notSimulated("needs the host in Entry, which may only read files")
		}
		h.awaitNextTurn()
	}
}

func (h *Host) awaitNextTurn() {
	turn := make(chan struct{})
	h.waiting = append(h.waiting, turn)
	<-turn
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
	faketime = epoch + times(lastElapsed, 0, ownTimeout, timeout)
	calls++
	lastPrinted = lastPrinted[:0]
	forgetLockCounts()
	checkWaiters()
	// So that what a library does only once in a process does not change the rest of a run.
	virtualSeed(runSeed + calls<<32)
	if OwnSocketsAndFiles {
		advanceWall()
	}
	current, h.whole, h.hiddenUntil = h, nil, never
	h.switchHoldUps()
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
		before := *h.state
		before.role &^= C.WT_HALF_CHANGED
		_, watches := h.server.(Watcher)
		if watches && !h.hasWatched {
			h.state.role = C.WT_NOT_KNOWN_YET
		} else {
			lockThread()
			inspect("Look", func() { h.show(h.server.Look()) })
			unlockThread()
		}
		h.hurryHoldUps(before.term != h.state.term || before.role != h.state.role)
		if h.mayBeHalfChanged(before != *h.state) && h.state.role != C.WT_NOT_KNOWN_YET {
			h.state.role |= C.WT_HALF_CHANGED
		}
		h.machine.poller.passDeadlines()
	}
	current = nil
	setAlarms()
	lockThread()
	collect()
}

// Each look at the wall clock advances it by a nanosecond, and some looks happen only in the first run of a process.
// Connections often bring two turns at one instant. So each turn begins at a time that does not depend on such looks.
func advanceWall() {
	if wallOfTurn += 1000; wallOfTurn < faketime {
		wallOfTurn = faketime
	}
	if virtualWall < wallOfTurn {
		virtualWall = wallOfTurn
	}
}

var wallOfTurn int64

func (h *Host) watch() {
	watcher, ok := h.server.(Watcher)
	if !ok || h.watches != 0 {
		h.tellOfMutex()
		return
	}
	h.watches, virtualWanted = faketime, nil
	h.run(func() {
		h.holdUps.watcher = virtualGoroutine()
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
		if len(h.waiting) > 0 || at < faketime {
			at = faketime
		}
		if at == h.alarm || at == never {
			continue
		}
		h.alarm = at
		delay := times(at-faketime, ownTimeout-1, timeout, ownTimeout)
		C.wake_after(h.quick(), C.int64_t(delay))
	}
}

func least(a, b int64) int64 {
	if a < b {
		return a
	}
	return b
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

// Garbage is collected when no goroutine runs, because otherwise it would change their order. This
// uses other threads, so it needs lockThread.
func collect() {
	if virtualHeap() > 2*heapAfterCollection+32<<20 {
		wall := virtualWall // a collection looks at the clock
		runtime.GC()
		settle() // finalizers would change the order of goroutines in the next call
		virtualWall = wall
		heapAfterCollection = virtualHeap()
	}
}

var heapAfterCollection uint64

func (h *Host) show(s State) {
	to := h.state
	to.term, to.role, to.vote = C.uint64_t(s.Term), C.uint32_t(s.Role), C.uint32_t(s.Vote)
	to.commit, to.applied = C.uint64_t(s.Commit), C.uint64_t(s.Applied)
	if _, ok := h.server.(Open); !ok {
		s.First = s.Last + 1 // there is no entry to look at
	}
	to.first, to.last = C.uint64_t(s.First), C.uint64_t(s.Last)
	to.voters, to.voters_index = bitsOf(s.Voters), C.uint64_t(s.VotersIndex)
	if Learners != nil {
		inspection.method = "wavetank.Learners"
		*(*C.uint64_t)(unsafe.Add(unsafe.Pointer(to), C.sizeof_wt_state)) = bitsOf(Learners(h.server))
	}
}

func bitsOf(servers []int) (set C.uint64_t) {
	for _, id := range servers {
		set |= 1 << (id - 1)
	}
	return set
}

// A process may simulate several runs, one after the other. Goroutines that are left of the previous
// run must not disturb the next one. So their timers end, and they wait forever.
func beginRun(host *C.wt_host) {
	virtualForgetTimers()
	calls, remarks = 0, nil
	virtualClaim, virtualRelease = claimLock, releaseLock
	directory = runDirectory{firstPassed: map[uint64]uint64{}}
	if OwnSocketsAndFiles {
		virtualAssembly = func() { notSimulated("makes a system call in assembly code") }
	}
	if ShowsOnlyApplied {
		virtualHolders = map[*sync.Mutex][3]uintptr{}
	}
	if BeginRun != nil {
		BeginRun()
	}
	if ElectionTimeoutMin != 0 {
		timeout, ownTimeout = int64(host.election_timeout_min), int64(ElectionTimeoutMin)
	}
	faketime, virtualWall, wallOfTurn = epoch, epoch, 0
	runSeed = uint64(C.wt_random(host))
	seedMathRand(int64(runSeed >> 1))
}

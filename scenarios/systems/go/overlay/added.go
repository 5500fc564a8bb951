// The files that are added to the standard library, or take the place of one of its files.
package main

type addition struct {
	file string
	versions
	text string
}

var additions = []addition{
	{"runtime/time_fake.go", all, timeFake},
	{"runtime/virtual_timers.go", only(19), timers19},
	{"runtime/virtual_timers.go", only(22), timers22},
	{"runtime/virtual_timers.go", since(23), timers23},
	{"runtime/virtual_mutex.go", only(19), waitsForMutex("gp.waitreason == waitReasonSemacquire")},
	{"runtime/virtual_mutex.go", since(22), waitsForMutex("gp.waitreason.isMutexWait()")},
	{"runtime/virtual_hold_ups.go", only(19), holdUps("*(*uintptr)(unsafe.Pointer(getcallersp() - 16))")},
	{"runtime/virtual_hold_ups.go", since(22), holdUps("*(*uintptr)(unsafe.Pointer(getfp()))")},
	{"runtime/virtual_state.go", all, linked("runtime", "virtualRandState")},
	{"sync/virtual_state.go", until(23), linked("sync", randState)},
	{"encoding/gob/virtual_state.go", all, linked("gob", randState)},
	{"sync/virtual_holder.go", all, syncHolder},
	{"time/virtual_owned.go", all, timeOwned},
	{"os/virtual_print.go", all, osPrint},
	{"os/virtual_rand.go", only(19),
		linked("os", "virtualLibraryRand runtime.virtualLibraryRand\nfunc virtualLibraryRand() uint64")},
	{"context/virtual_children.go", all, contextChildren},
	{"math/rand/virtual_seed.go", only(19), randSeed("Seed(seed)")},
	// Seed does nothing in modules for Go 1.24.
	{"math/rand/virtual_seed.go", since(22),
		randSeed("r := New(new(lockedSource)); r.Seed(seed); globalRandGenerator.Store(r)")},
	{"crypto/rand/virtual_read.go", until(23), randomBytes("rand")},
	{"crypto/internal/sysrand/virtual_read.go", since(24), randomBytes("sysrand")},
}

const randState = "virtualRandState runtime.virtualRandState\nvar virtualRandState uint64"

var additionsForProgram = []addition{
	{"runtime/virtual_program.go", all, program},
	{"runtime/virtual_program_calls.go", only(19), programCalls19},
	{"runtime/virtual_program_calls.go", since(22), programCalls22},
}

// Takes the place of time_fake.go, which has the same functions for the Go playground.
const timeFake = `//go:build faketime

package runtime

import "unsafe"

// Since Go 1.23, other packages can only use the names that are marked.
//
//go:linkname faketime
//go:linkname lockOSThread
//go:linkname nanotime
//go:linkname timeSleepUntil
//go:linkname unlockOSThread
//go:linkname virtualForgetTimers
//go:linkname virtualGoroutine
//go:linkname virtualGoroutines
//go:linkname virtualHasWork
//go:linkname virtualHeap
//go:linkname virtualIsDead
//go:linkname virtualIsQuick
//go:linkname virtualLibraryRand
//go:linkname virtualRand
//go:linkname virtualRand64
//go:linkname virtualRead
//go:linkname virtualSeed
//go:linkname virtualServer
//go:linkname virtualSetServer
//go:linkname virtualStopTickers
//go:linkname virtualWall

var faketime int64 = 1700000000000000000

//go:nosplit
func nanotime() int64 { return faketime }

// The wall clock has another time at each look, because many programs seed their random numbers with it.
var virtualWall int64

//go:linkname time_now time.now
func time_now() (sec int64, nsec int32, mono int64) {
	virtualWall++
	if virtualWall < faketime {
		virtualWall = faketime
	}
	return virtualWall / 1e9, int32(virtualWall % 1e9), faketime
}

//go:nowritebarrierrec
func write(fd uintptr, p unsafe.Pointer, n int32) int32 { return write1(fd, p, n) }

// The server of a goroutine is in its labels, which new goroutines inherit. It begins with a bool: whether it
// has crashed.
func virtualIsDead(server unsafe.Pointer) bool { return server != nil && *(*bool)(server) }

func virtualServer() unsafe.Pointer { return getg().labels }

func virtualSetServer(server unsafe.Pointer) { getg().labels = server }

func virtualGoroutine() uint64 { return uint64(getg().goid) }

// Whether another goroutine is ready.
func virtualHasWork() bool { return !runqempty(getg().m.p.ptr()) || !sched.runq.empty() }

// The field is a uint64, or an atomic one.
func virtualHeap() uint64 { return *(*uint64)(unsafe.Pointer(&gcController.heapLive)) }

// The next call of C neither blocks nor calls Go, so the scheduler need not know of it.
var virtualIsQuick bool

// Writes what the goroutines of a server wait for, as far as there is room.
func virtualGoroutines(server unsafe.Pointer, to []byte) (written int) {
	systemstack(func() {
		g0 := getg()
		g0.m.traceback = 1 // leaves out the functions of the runtime
		g0.writebuf = to[0:0:len(to)]
		forEachGRace(func(gp *g) {
			if gp.labels == server && readgstatus(gp) != _Gdead {
				goroutineheader(gp)
				traceback(^uintptr(0), ^uintptr(0), 0, gp)
			}
		})
		written = len(g0.writebuf)
		g0.writebuf = nil
		g0.m.traceback = 0
	})
	return written
}

type virtualTicker struct {
	timer  *timer
	server unsafe.Pointer
}

var virtualTickers []virtualTicker

func virtualNoteTicker(t *timer) {
	if t.period != 0 {
		virtualTickers = append(virtualTickers, virtualTicker{t, getg().labels})
	}
}

func virtualStopTickers() {
	rest := virtualTickers[:0]
	for _, ticker := range virtualTickers {
		if virtualIsDead(ticker.server) {
			virtualStopTimer(ticker.timer)
		} else {
			rest = append(rest, ticker)
		}
	}
	virtualTickers = rest
}

// Shows the goroutine that runs, then those that wait for a mutex, then the others. Ends the process.
func virtualShowGoroutines(c *sigctxt, running *g) {
	getg().m.traceback = 1 // leaves out the functions of the runtime
	print("ERROR: the library does not return. Its goroutines:\n")
	if running != running.m.g0 {
		goroutineheader(running)
		tracebacktrap(c.sigpc(), c.sigsp(), c.siglr(), running)
	}
	for _, mutexes := range [2]bool{true, false} {
		forEachGRace(func(gp *g) {
			lives := readgstatus(gp) == _Gwaiting || readgstatus(gp) == _Grunnable
			if gp == running || !lives || virtualWaitsForMutex(gp) != mutexes || isSystemGoroutine(gp, false) {
				return
			}
			print("\n")
			goroutineheader(gp)
			traceback(^uintptr(0), ^uintptr(0), 0, gp)
		})
	}
	exit(2)
}

func sameData(r []byte) {
	for i := range r {
		r[i] = byte(i*37 + 1)
	}
}

// The first state is for select and maps, and the second for math/rand/v2. Libraries walk over some maps only in
// the first run of a process, which must not change the numbers that they draw.
var virtualRandState, virtualLibraryState uint64 = 0, 1 << 63

func virtualSeed(seed uint64) { virtualRandState, virtualLibraryState = seed, ^seed }

//go:nosplit
func virtualNext(state *uint64) uint64 {
	*state += 0x9e3779b97f4a7c15
	x := *state
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

//go:nosplit
func virtualLibraryRand() uint64 { return virtualNext(&virtualLibraryState) }

//go:nosplit
func virtualRand64() uint64 { return virtualNext(&virtualRandState) }

func virtualRead(to []byte) {
	var word uint64
	for at := range to {
		if at%8 == 0 {
			word = virtualRand64()
		}
		to[at] = byte(word >> (at % 8 * 8))
	}
}

//go:nosplit
func virtualRand() uint32 { return uint32(virtualRand64() >> 32) }

//go:nosplit
func virtualRandn(n uint32) uint32 { return uint32(uint64(virtualRand()) * uint64(n) >> 32) }
`

// After virtualForgetTimers, goroutines that wait for a timer wait forever.
const timers19 = `package runtime

import "runtime/internal/atomic"

func virtualStopTimer(t *timer) { deltimer(t) }

func virtualForgetTimers() {
	pp := getg().m.p.ptr()
	lock(&pp.timersLock)
	for _, t := range pp.timers {
		atomic.Store(&t.status, timerRemoved)
		t.pp = 0
	}
	pp.timers = nil
	atomic.Store(&pp.numTimers, 0)
	atomic.Store(&pp.deletedTimers, 0)
	atomic.Store64(&pp.timer0When, 0)
	atomic.Store64(&pp.timerModifiedEarliest, 0)
	unlock(&pp.timersLock)
}
`

const timers22 = `package runtime

func virtualStopTimer(t *timer) { deltimer(t) }

func virtualForgetTimers() {
	pp := getg().m.p.ptr()
	for _, t := range pp.timers {
		deltimer(t)
	}
	lock(&pp.timersLock)
	clearDeletedTimers(pp)
	unlock(&pp.timersLock)
}
`

const timers23 = `package runtime

func virtualStopTimer(t *timer) { t.stop() }

func virtualForgetTimers() {
	ts := &getg().m.p.ptr().timers
	ts.lock()
	for _, each := range ts.heap {
		t := each.timer
		t.lock()
		t.state, t.when, t.ts = 0, 0, nil
		t.unlock()
	}
	ts.heap = nil
	ts.zombies.Store(0)
	ts.minWhenHeap.Store(0)
	ts.minWhenModified.Store(0)
	ts.unlock()
}
`

func waitsForMutex(condition string) string {
	return "package runtime\n\nfunc virtualWaitsForMutex(gp *g) bool { return " + condition + " }\n"
}

// See ../src/wavetank/hold_ups.go. The argument gives the frame pointer of the function's caller.
func holdUps(callersFrame string) string {
	return `package runtime

import "unsafe"

//go:linkname virtualBefore
var virtualBefore func(deed int, stack [3]uintptr)

//go:linkname virtualStarts
var virtualStarts func(body func(), stack [3]uintptr) func()

// The callers of the caller. Frame pointers are much faster than Callers, but leave out inlined functions.
//
//go:linkname virtualCallers
//go:noinline
func virtualCallers() (stack [3]uintptr) {
	virtualForceFrame()
	bounds, frame := getg().stack, ` + callersFrame + `
	for i := 0; i < len(stack) && frame >= bounds.lo && frame < bounds.hi; i++ {
		stack[i], frame = *(*uintptr)(unsafe.Pointer(frame + 8)), *(*uintptr)(unsafe.Pointer(frame))
	}
	return stack
}

//go:noinline
func virtualForceFrame() {}

// Timers send and start goroutines on the scheduler's stack, which has no server.
func virtualHoldsUp() bool { return virtualBefore != nil && getg().labels != nil }

func virtualStart(fn *funcval, stack [3]uintptr) *funcval {
	body := virtualStarts(*(*func())(unsafe.Pointer(&fn)), stack)
	return *(**funcval)(unsafe.Pointer(&body))
}
`
}

// time.AfterFunc starts a goroutine that has no parent.
const timeOwned = `package time

import "unsafe"

//go:linkname virtualServer runtime.virtualServer
func virtualServer() unsafe.Pointer

//go:linkname virtualSetServer runtime.virtualSetServer
func virtualSetServer(server unsafe.Pointer)

//go:linkname virtualIsDead runtime.virtualIsDead
func virtualIsDead(server unsafe.Pointer) bool

func virtualOwned(f func()) func() {
	server := virtualServer()
	return func() {
		virtualSetServer(server)
		if !virtualIsDead(server) {
			f()
		}
	}
}
`

const osPrint = `package os

import _ "unsafe"

// Reports whether package wavetank has taken the text.
//
//go:linkname virtualPrint
var virtualPrint func(text []byte) bool

//go:linkname virtualExit
var virtualExit func(code int)
`

const syncHolder = `package sync

import "unsafe"

//go:linkname virtualCallers runtime.virtualCallers
func virtualCallers() [3]uintptr

//go:linkname virtualBefore runtime.virtualBefore
var virtualBefore func(deed int, stack [3]uintptr)

// Where each locked mutex was locked. Nothing is noted while this is nil.
//
//go:linkname virtualHolders
var virtualHolders map[*Mutex][3]uintptr

// The mutex that was asked for last.
//
//go:linkname virtualWanted
var virtualWanted *Mutex

// See ../src/wavetank/locks.go.
//
//go:linkname virtualClaim
var virtualClaim func(lock *Mutex, word *int32, isShared bool)

//go:linkname virtualRelease
var virtualRelease func(lock *Mutex, isShared bool)

// The state of a Mutex is its first word.
func (m *Mutex) virtualAsk() {
	if virtualClaim != nil {
		virtualClaim(m, (*int32)(unsafe.Pointer(m)), false)
	}
}

func (rw *RWMutex) virtualAsk() {
	if virtualClaim != nil {
		virtualClaim(&rw.w, (*int32)(unsafe.Pointer(&rw.readerCount)), true)
	}
}

func (m *Mutex) virtualKeep(keeps bool, isShared bool) bool {
	if !keeps && virtualRelease != nil {
		virtualRelease(m, isShared)
	}
	return keeps
}

func (m *Mutex) TryLock() bool     { m.virtualAsk(); return m.virtualKeep(m.virtualTryLock(), false) }
func (rw *RWMutex) TryRLock() bool { rw.virtualAsk(); return rw.w.virtualKeep(rw.virtualTryRLock(), true) }

//go:noinline
func (m *Mutex) Lock() {
	if virtualBefore != nil {
		virtualBefore(0, virtualCallers())
	}
	m.virtualAsk()
	virtualWanted = m
	m.virtualLock()
	if virtualHolders != nil {
		virtualHolders[m] = virtualCallers()
	}
}
`

// A context has its children in a map with pointers as keys. The order of a map depends on its keys as soon as it
// has had more than 8 of them.
const contextChildren = `package context

import "sort"

func (c *cancelCtx) virtualAdd(child canceler) {
	c.virtualIsLarge = c.virtualIsLarge || len(c.children) >= 8
	c.virtualAdded++
	c.children[child] = c.virtualAdded
}

func (c *cancelCtx) virtualChildren() (all []canceler) {
	for child := range c.children {
		all = append(all, child)
	}
	if c.virtualIsLarge {
		sort.Slice(all, func(i, j int) bool { return c.children[all[i]] < c.children[all[j]] })
	}
	return all
}
`

func randSeed(body string) string {
	return `package rand

import _ "unsafe"

// Generators that packages make while they are initialized outlive a run. Each run finds them as the first one did.
var (
	virtualHasRun  bool
	virtualSavers  []func()
	virtualRewinds []func()
)

// A program of its own never begins a run, and may make a generator for each number.
const virtualGeneratorsMax = 256

func virtualNote[T any](generator *T) *T {
	if !virtualHasRun && len(virtualSavers) < virtualGeneratorsMax {
		virtualSavers = append(virtualSavers, func() {
			first := *generator
			virtualRewinds = append(virtualRewinds, func() { *generator = first })
		})
	}
	return generator
}

func virtualRewind() {
	for _, save := range virtualSavers {
		save()
	}
	virtualHasRun, virtualSavers = true, nil
	for _, rewind := range virtualRewinds {
		rewind()
	}
}

//go:linkname virtualSeed
func virtualSeed(seed int64) { virtualRewind(); ` + body + " }\n"
}

func randomBytes(inPackage string) string {
	return linked(inPackage, "virtualRead runtime.virtualRead\nfunc virtualRead(to []byte)")
}

// A file that continues with `text` after "go:linkname".
func linked(inPackage string, text string) string {
	return "package " + inPackage + "\n\nimport _ \"unsafe\"\n\n//go:linkname " + text + "\n"
}

const program = `package runtime

import "unsafe"

func init() {
	seed := virtualRandState
	for _, c := range []byte(gogetenv("WAVETANK_SEED")) {
		seed = seed*31 + uint64(c)
	}
	virtualSeed(seed)
	// Many programs seed their random numbers with the time.
	faketime += int64(virtualRand64() % 1000000)
	const setFlags, nonblock = 4, 0x800
	virtualFcntl(setFlags, nonblock) // so that only one goroutine waits for input
	go takeTurns(faketime)
	now := int64(0)
	for _, digit := range []byte(gogetenv("WAVETANK_NOW")) {
		now = now*10 + int64(digit-'0')
	}
	faketime += now
}

// As in node_time.h, which also has the numbers of the pipes.
var virtualTurn struct {
	now    int64
	random uint64
}
var virtualUntil int64

func takeTurns(start int64) {
	for {
		Gosched()
		Gosched()
		if list := virtualPoll(); !list.empty() {
			injectglist(&list)
			continue
		}
		if virtualHeap() > 2*gcController.heapMarked+64<<20 {
			GC()
		}
		virtualUntil = timeSleepUntil()
		if virtualUntil != maxWhen {
			virtualUntil -= start
		}
		write1(199, unsafe.Pointer(&virtualUntil), 8)
		if read(198, unsafe.Pointer(&virtualTurn), 16) != 16 {
			exit(0)
		}
		faketime = start + virtualTurn.now
		virtualSeed(virtualTurn.random)
	}
}
`

const programCalls19 = `package runtime

import "runtime/internal/syscall"

func virtualFcntl(command, argument uintptr) { syscall.Syscall6(72, 0, command, argument, 0, 0, 0) }
func virtualPoll() gList { return netpoll(0) }
`

const programCalls22 = `package runtime

func virtualFcntl(command, argument int32) { fcntl(0, command, argument) }

func virtualPoll() gList {
	list, waiters := netpoll(0)
	netpollAdjustWaiters(waiters)
	return list
}
`

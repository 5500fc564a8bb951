// Calls the methods of an adapter that only show its server: Look, Entry, Describe and the like. They run between two
// turns. If one of them blocks or panics, that says nothing about the Raft, so the run ends as UNKNOWN.
package wavetank

// #include <wavetank_system.h>
import "C"

import (
	"fmt"
	"runtime"
	"sync"
	"unsafe"
)

// Look may panic while the state is half changed, but not so often in a row that nothing is judged.
const panickedLooksMax = 50

// Writes the state for Wavetank, at the end of a turn.
func (h *Host) showState() {
	if _, watches := h.server.(Watcher); h.server == nil || watches && !h.hasWatched {
		h.state.role = C.WT_NOT_KNOWN_YET
		return
	}
	before := *h.state
	wasShown := before.role&C.WT_HALF_CHANGED == 0
	before.role &^= C.WT_HALF_CHANGED
	inspection.failure = ""
	lockThread()
	problem := h.inspect("Look", func() { h.show(h.server.Look()) })
	unlockThread()
	if problem != "" {
		*h.state = before
	}
	now := h.state
	hasNewRole := before.term != now.term || before.role != now.role
	h.hurryHoldUps(hasNewRole)
	mayGoOn := h.mayGoOnWithChange()
	isUnsure := h.noteLook([parts]bool{termAndRole: hasNewRole, lastIndex: before.last != now.last,
		commitIndex: before.commit != now.commit}, wasShown)
	mayBeHalfChanged := h.mayBeHalfChanged(before != *now) || problem == needsMutex
	if h.panickedLooks++; problem == "" || problem == needsMutex {
		h.panickedLooks = 0
	}
	if inspection.failure != "" && (!mayBeHalfChanged || h.panickedLooks > panickedLooksMax) {
		if mayGoOn || isUnsure {
			lastDoubt = wordsOfOpenChange(h.ID)
		}
		h.failUnlessInDoubt(inspection.failure, true)
	}
	if h.panickedLooks > 0 && !mayBeHalfChanged || h.panickedLooks > panickedLooksMax {
		giveUp(problem)
	}
	if mayBeHalfChanged && now.role != C.WT_NOT_KNOWN_YET {
		now.role |= C.WT_HALF_CHANGED
	} else {
		h.noteJudgedState(mayGoOn, isUnsure)
	}
}

func (h *Host) show(s State) {
	h.owners.lastSeen = ownedPartsOf(&s)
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

// The runtime starts this function if no goroutine can run.
//
//go:linkname virtualOnIdle runtime.virtualOnIdle
var virtualOnIdle func()

var inspection struct {
	method     string
	goroutine  uint64
	server     *Host
	lent       *uint64 // a mutex, as one word
	beforeLoan uint64
	failure    string // with which Look has called Fail
}

// Returns what is wrong if the method has panicked. Requires a locked thread, as at the beginning of a call from C.
func (h *Host) inspect(method string, call func()) (problem string) {
	inspection.method, inspection.goroutine, inspection.server = method, virtualGoroutine(), h
	h.isInspected, virtualOnIdle = true, tellOfBlockedInspection
	virtualSetServer(unsafe.Pointer(h))
	unlockThread()
	defer func() {
		lockThread() // Go also needs the lock after a panic
		virtualSetServer(nil)
		h.isInspected, virtualOnIdle = false, nil
		if inspection.lent != nil {
			*inspection.lent, inspection.lent = inspection.beforeLoan, nil
		}
		if value := recover(); value == needsMutex {
			problem = needsMutex
		} else if value != nil {
			problem = wordsOfPanic(inspection.method, value)
		}
	}()
	call()
	return ""
}

// The value of a panic that leaves Look.
const needsMutex = "the adapter's Look needs a mutex that a goroutine holds"

// A method is about to lock a mutex. If its holder only waits to unlock it, the method gets it. Otherwise the holder may
// be in the middle of a change, so Look is left, and called again at the unlock.
func lockInInspection(lock *sync.Mutex, isShared bool) {
	if inspection.goroutine != virtualGoroutine() {
		return
	}
	if lock == inspection.server.whole {
		if inspection.lent == nil {
			inspection.lent = (*uint64)(unsafe.Pointer(lock))
			inspection.beforeLoan, *inspection.lent = *inspection.lent, 0
		}
		return
	}
	if inspection.method != "Look" || hasClaim(inspection.goroutine, nil) {
		return
	}
	isHeld := false
	for i := range claims {
		if c := &claims[i]; c.lock == lock && c.host == inspection.server && !(c.isShared && isShared) {
			c.spansSync, isHeld = true, true
		}
	}
	if isHeld {
		panic(needsMutex)
	}
}

// Requires the stack of the panic, as in a deferred function.
func wordsOfPanic(method string, value interface{}) string {
	var stack [48]uintptr
	return fmt.Sprintf("the adapter's %s has panicked in %s: %.300q. It only shows the state, so that is no crash of the server",
		method, Places(stack[:runtime.Callers(2, stack[:])]), fmt.Sprint(value))
}

// For a deferred function, with the result of recover.
func giveUpForPanic(method string, value interface{}) {
	if value != nil {
		giveUp(wordsOfPanic(method, value))
	}
}

func tellOfBlockedInspection() {
	blocked := claim{host: inspection.server, goroutine: inspection.goroutine}
	giveUp("the adapter's " + inspection.method + " must not block, but " + blocked.place() + " would wait for ever. " +
		"No other goroutine runs meanwhile, so read the fields without their mutex, or copy them in the method Watch")
}

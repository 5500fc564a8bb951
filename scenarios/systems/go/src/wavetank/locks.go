// Who holds or waits for each sync.Mutex and sync.RWMutex. This shows a lock that a crash has left behind, and a loop
// that polls.
package wavetank

import (
	"fmt"
	"strings"
	"sync"
	"time"
	"unsafe"
)

//go:linkname virtualClaim sync.virtualClaim
var virtualClaim func(lock *sync.Mutex, word *int32, isShared bool)

//go:linkname virtualRelease sync.virtualRelease
var virtualRelease func(lock *sync.Mutex, isShared bool)

//go:linkname virtualGoroutine runtime.virtualGoroutine
func virtualGoroutine() uint64

// A claim lasts from the beginning of Lock or RLock to the unlocking.
type claim struct {
	lock         *sync.Mutex // of an RWMutex, that of its writers
	word         *int32      // a part of the lock that is 0 when nobody has such a claim
	isShared     bool
	spansSync    bool // these two: see half_changed.go
	awaitsSocket bool
	host         *Host
	goroutine    uint64
	routine      *routine // may be nil
	turn         uint64   // in which it began
}

var (
	claims    []claim                   // in no order
	abandoned = map[*sync.Mutex]claim{} // by crashed servers, also in earlier runs of this process
	// Since the last turn. The end of a run ends all servers, so those who already wait are checked only in a turn.
	hasNewlyAbandoned bool
	mayBeAbandoned    [1 << 10]bool // by hashOf; it spares most locks the map
)

func hashOf(lock *sync.Mutex) uintptr {
	return uintptr(unsafe.Pointer(lock)) * 0x9e3779b97f4a7c15 >> 54
}

func claimLock(lock *sync.Mutex, word *int32, isShared bool) {
	h := Own()
	if h != nil && h.isInspected {
		lockInInspection(lock, isShared)
	} else if h != nil {
		h.restIfPolling(lock)
	}
	if h != nil && h.freed == lock && !isShared && !hasClaim(virtualGoroutine(), nil) && mayAwaitTurn() {
		h.awaitLook(h.owners.isOwningMutex(lock)) // see showWholeState
	}
	if h != nil && (*word != 0 || *(*int32)(unsafe.Pointer(lock)) != 0 || !virtualIsInHeap(unsafe.Pointer(lock))) {
		h.doubtSharedLock(lock, isShared)
	}
	r := h.runningRoutine()
	if r != nil && !isShared && (*word != 0 || h.isOutermostOwner(lock)) {
		h.noteAuthor(r)
	}
	claims = append(claims, claim{})
	c := &claims[len(claims)-1] // filled in place, which is faster
	c.lock, c.word, c.isShared, c.host, c.goroutine, c.turn = lock, word, isShared, h, virtualGoroutine(), calls
	if c.routine = r; r != nil {
		r.awaited, r.cases = lock, 0
	}
	if mayBeAbandoned[hashOf(lock)] && c.isFutile() {
		virtualClaim = nil // the message may need locks
		giveUpForLock(caller() + " locks")
	}
}

// A goroutine may unlock what another one has locked.
func releaseLock(lock *sync.Mutex, isShared bool) {
	if h := Own(); !isShared && h != nil && virtualOnWait != nil && !h.isInspected && h.isOutermostOwner(lock) {
		h.peek(lock) // the mutex has guarded these changes, so they have no author
	}
	found, last, goroutine := -1, len(claims)-1, virtualGoroutine()
	for i := last; i >= 0 && (found < 0 || claims[found].goroutine != goroutine); i-- {
		if c := &claims[i]; c.lock == lock && c.isShared == isShared && (found < 0 || c.host == Own()) {
			found = i
		}
	}
	if found >= 0 && claims[found].spansSync && claims[found].goroutine == goroutine {
		claims[found].host.showWholeState(lock)
		releaseLock(lock, isShared) // the claims may have moved
		return
	}
	if virtualBefore != nil {
		noteRelease(goroutine, lock)
	}
	if found >= 0 && claims[found].routine != nil {
		claims[found].host.owners.noteRelease(lock)
	}
	if found >= 0 {
		claims[found] = claims[last]
		claims = claims[:last]
	}
}

// A crashed waiter blocks a lock like a crashed holder, because it never takes its turn.
func (c *claim) isFutile() bool {
	left, isLeft := abandoned[c.lock]
	if isLeft && *left.word == 0 { // the program has replaced or unlocked it
		delete(abandoned, c.lock)
		return false
	}
	return isLeft && !(left.isShared && c.isShared)
}

func (h *Host) abandonLocks() {
	rest := claims[:0]
	for _, c := range claims {
		if c.host != h {
			rest = append(rest, c)
		} else if left, isLeft := abandoned[c.lock]; !isLeft || left.isShared {
			abandoned[c.lock], mayBeAbandoned[hashOf(c.lock)], hasNewlyAbandoned = c, true, true
		}
	}
	claims = rest
}

func checkWaiters() {
	for i := 0; i < len(claims) && hasNewlyAbandoned; i++ {
		if c := claims[i]; c.host != nil && c.isFutile() {
			giveUpForLock(c.place() + " needs")
		}
	}
	hasNewlyAbandoned = false
}

func (c *claim) place() string {
	for _, stack := range c.host.goroutines() {
		if strings.HasPrefix(stack, fmt.Sprint(c.goroutine, " ")) {
			return "the goroutine at " + placeOf(stack)
		}
	}
	return "a server"
}

func giveUpForLock(who string) {
	giveUp(who + " a mutex that a server held or waited for when it crashed, or when an earlier run ended. " +
		"All servers share the global variables; give each one a mutex of its own")
}

// How often a turn may ask for one lock. Long computations must not be taken for polling, so the first limit is high.
const locksBeforePolling, locksWhilePolling, differentLocksMax = 20_000, 2000, 200_000

type lockCount struct {
	lock         *sync.Mutex
	round, count int
}

// Of this turn. Each lock has its own count, because the first run of a process takes some more locks than later ones.
var (
	recentCounts   [1 << 10]lockCount  // by hashOf; valid if they have the present round
	otherCounts    map[*sync.Mutex]int // that have lost their place there
	round          int
	differentLocks int
	poller         uint64 // the goroutine that has passed the limit
)

func forgetLockCounts() { otherCounts, round, differentLocks, poller = nil, round+1, 0, 0 }

func countLock(lock *sync.Mutex) int {
	recent := &recentCounts[hashOf(lock)]
	if recent.lock != lock || recent.round != round {
		if recent.round == round && otherCounts == nil {
			otherCounts = map[*sync.Mutex]int{}
		}
		if recent.round == round {
			otherCounts[recent.lock] = recent.count
		}
		if *recent = (lockCount{lock, round, otherCounts[lock]}); recent.count == 0 {
			differentLocks++
		}
	}
	recent.count++
	return recent.count
}

// No other goroutine runs until this one waits. So a loop that polls a lock or the clock is made to sleep, if possible at
// a point where it holds no lock.
func (h *Host) restIfPolling(lock *sync.Mutex) {
	count, limit := countLock(lock), locksBeforePolling
	if h.machine.polls {
		limit = locksWhilePolling
	}
	if count > limit {
		poller = virtualGoroutine()
	}
	mustRest := count > 2*limit || differentLocks > differentLocksMax || poller == virtualGoroutine() && !hasClaim(poller, nil)
	if mustRest && !virtualNeedsThread() {
		h.machine.polls = true
		h.rest()
	}
}

func (h *Host) rest() {
	if computing.goroutine == virtualGoroutine() {
		computing.goroutine = 0
	}
	forgetLockCounts()
	time.Sleep(time.Duration(scaled(h.HeartbeatInterval / 4)))
}

// With nil, any lock counts.
func hasClaim(goroutine uint64, lock *sync.Mutex) bool {
	for i := range claims {
		if claims[i].goroutine == goroutine && (lock == nil || claims[i].lock == lock) {
			return true
		}
	}
	return false
}

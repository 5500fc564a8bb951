// Who has really made a change of the state. A logger's mutex, or a goroutine that is told of each change, takes part in
// all of them, and so looks like an owner (owners.go). It must not vouch for a change that another goroutine has begun.
// So the kit also peeks at the state within a turn: when a goroutine waits, and around the use of a possible owner.
package wavetank

import (
	"sync"
	_ "unsafe" // for go:linkname
)

//go:linkname virtualRandState runtime.virtualRandState
var virtualRandState uint64

//go:linkname virtualPeek sync.virtualPeek
var virtualPeek func(lock *sync.Mutex)

//go:linkname virtualIsCritical runtime.virtualIsCritical
func virtualIsCritical() bool

// The parts of a State that have owners.
type ownedParts struct {
	term, last, commit uint64
	role               Role
	isKnown            bool
}

func ownedPartsOf(s *State) ownedParts { return ownedParts{s.Term, s.Last, s.Commit, s.Role, true} }

// The running goroutine is about to wait, or to lock a mutex. What has changed since the last peek is its work.
func (h *Host) noteAuthor(r *routine) {
	if h.peek(nil) && !h.holdsPossibleOwner(nil) {
		r.isAuthor = true
	}
}

func (h *Host) isPossibleOwner(lock *sync.Mutex) bool {
	return h.owners.changes == 0 || h.owners.mutexOf(lock) != nil
}

// Whether the running goroutine holds such a mutex.
func (h *Host) holdsPossibleOwner(except *sync.Mutex) bool {
	for i := range claims {
		if c := &claims[i]; c.goroutine == virtualGoroutine() && c.lock != except && !c.isShared && h.isPossibleOwner(c.lock) {
			return true
		}
	}
	return false
}

func (h *Host) isOutermostOwner(lock *sync.Mutex) bool {
	return h.isPossibleOwner(lock) && !h.holdsPossibleOwner(lock)
}

var unlockedAfterPeek *sync.Mutex

// Returns whether the state has changed since the kit last saw it. The running goroutine is about to unlock `unlocks`,
// if that is not nil. A peek has no effect on the run: Look locks nothing, and is left where it would have to wait.
func (h *Host) peek(unlocks *sync.Mutex) (hasChanged bool) {
	if virtualIsCritical() { // a panic of Look could not be recovered
		return false
	}
	before, random := h.owners.lastSeen, virtualRandState
	h.owners.lastSeen.isKnown = false
	// A copy from Watch, or the answer of a goroutine, does not show who has changed it.
	if _, watches := h.server.(Watcher); watches || h.lookWaits || h.owners.looks == 0 || virtualIsPanicking() {
		return false
	}
	h.isInspected, inspection.method, virtualPeek, unlockedAfterPeek = true, "Look", leavePeekIfLocked, unlocks
	defer func() {
		_ = recover() // the state is half changed; showState reports a panic that lasts
		h.isInspected, virtualPeek, virtualRandState = false, nil, random
	}()
	state := h.server.Look()
	h.owners.lastSeen = ownedPartsOf(&state)
	return before.isKnown && h.owners.lastSeen != before
}

func leavePeekIfLocked(lock *sync.Mutex) {
	for i := 0; i < len(claims) && lock != unlockedAfterPeek; i++ {
		if claims[i].lock == lock && !claims[i].isShared {
			panic(needsMutex)
		}
	}
}

// To be called before anything that ends the run. A peek sees half-changed states, so it is never a reason for that.
func leavePeek() {
	if virtualPeek != nil {
		panic("a peek has no effect")
	}
}

// A method of the adapter is about to wait for something other than a mutex.
func (h *Host) noteWaitOfInspection() {
	h.lookWaits = h.lookWaits || inspection.method == "Look"
	leavePeek()
}

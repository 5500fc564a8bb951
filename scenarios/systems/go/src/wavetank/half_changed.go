// When Wavetank may look at a server. Look and Entry run between two turns, and cannot wait for a mutex. So a state that
// may be half changed is not judged, and a busy server gets the chance to show a whole one after each sync.
package wavetank

import "sync"

// JudgeDuringSyncs declares that Look and Entry fit together at any time, for example because they show only what is
// saved. Wavetank then judges more states.
var JudgeDuringSyncs bool

// What a library tells its users must be true at any time. Its own variables need not.
func (h *Host) mayBeHalfChanged(hasChanged bool) bool {
	_, watches := h.server.(Watcher)
	h.owners.beginLook(hasChanged)
	isLocked, isBusy := h.markClaimsBesideSync(hasChanged), h.hasBusyOwner()
	return isLocked || isBusy || h.lockedSyncs > 0 || len(h.holdUps.held) > 0 && !(watches && ShowsOnlyApplied)
}

// Watch sees no half change.
func (h *Host) isWholeDuringSyncs() bool {
	_, watches := h.server.(Watcher)
	_, showsLog := h.server.(Open)
	return JudgeDuringSyncs || watches && !showsLog
}

// A mutex that is no owner (owners.go), and was kept at the end of a turn without any sync. It may guard a part of the
// state, while its holder waits for the timer of a group commit. But it may also guard a connection, and would then hide
// the state for ever. The first such wait decides: the mutex guards the state if it is unlocked just when a sync ends.
type keptMutex struct {
	isHarmless  bool // it hides nothing from now on
	guardsState bool
	hasHidden   bool   // a change of the state
	since       int64  // when the present wait began; 0 if there is none
	changes     int    // of the state, during the first wait
	countedIn   uint64 // the turn of the last one
}

// The holder itself may change the term, and then the log. After more changes, others must be making them.
const changesOfHolderMax = 3

// The kit has guessed that the mutex does not guard the state. If it is right, it has hidden whole states for nothing.
// If it is wrong, it shows half-changed ones from now on.
func (k *keptMutex) noteGuess() {
	if k.isHarmless && k.hasHidden {
		Note(Check{"every state of a server", "a goroutine kept a mutex while it waited for something other than a sync. " +
			"The first changes under that mutex were not judged, and later ones may have been judged half done. " +
			"If Look and Entry always fit together, set wavetank.JudgeDuringSyncs (docs/go.md)"})
	}
}

// Returns whether a goroutine ends this turn with a mutex, and may be waiting for another goroutine's sync.
func (h *Host) markClaimsBesideSync(hasChanged bool) (found bool) {
	maySync := len(h.syncs) > 0 || len(h.waiting) > 0 || len(h.holdUps.held) > 0
	for i := 0; i < len(claims) && !h.isWholeDuringSyncs(); i++ {
		c := &claims[i]
		if c.host != h || c.isShared || c.lock == h.whole {
			continue
		}
		if h.owners.isOwningMutex(c.lock) && h.stillHides(&h.owners.mutexOf(c.lock).ownership) {
			c.spansSync, found = true, true
			continue
		}
		if h.kept[c.lock] == nil && !maySync {
			h.kept[c.lock] = &keptMutex{isHarmless: c.awaitsSocket}
		}
		if kept := h.kept[c.lock]; kept != nil {
			if kept.since == 0 {
				kept.since = turnTime
			}
			if hasChanged && !kept.guardsState && kept.countedIn != calls {
				kept.changes, kept.countedIn = kept.changes+1, calls
			}
			isIdle := !kept.isHarmless && !h.waitsFor(kept.since, scaled(h.ElectionTimeoutMin)) && !maySync
			if kept.isHarmless = kept.isHarmless || isIdle || kept.changes > changesOfHolderMax; kept.isHarmless {
				kept.noteGuess()
				continue
			}
			kept.hasHidden = kept.hasHidden || hasChanged
		}
		c.spansSync, found = true, true
	}
	return found
}

func markClaimsOfSocket() {
	for i := range claims {
		claims[i].awaitsSocket = claims[i].awaitsSocket || claims[i].goroutine == virtualGoroutine()
	}
}

// Returns how many mutexes the calling goroutine holds that may guard what Wavetank sees.
func (h *Host) markClaimsOfSync() (count int) {
	if h.isWholeDuringSyncs() {
		return 0
	}
	for i := range claims {
		if c := &claims[i]; c.goroutine == virtualGoroutine() && c.host == h && !c.isShared {
			c.spansSync = true
			count++
		}
	}
	return count
}

// The calling goroutine is about to unlock a mutex that it has held across a sync. The next holder might begin another
// sync at once. So it gets the mutex only in the next turn, at the same virtual time.
func (h *Host) showWholeState(lock *sync.Mutex) {
	if mayAwaitTurn() {
		h.wait() // a timer may have woken it in the turn of another server
	}
	if kept := h.kept[lock]; kept != nil {
		kept.guardsState = kept.guardsState || h.syncedAt[0] == turnTime
		kept.isHarmless, kept.since = kept.isHarmless || !kept.guardsState, 0
		kept.noteGuess()
	}
	for i := range claims {
		claims[i].spansSync = claims[i].spansSync && claims[i].lock != lock // the others have only waited for it
	}
	isAwaited := false
	for _, c := range claims {
		if c.lock != lock && c.host == h && hasClaim(c.goroutine, lock) {
			return // the holder of this other mutex may be in the middle of a change
		}
		isAwaited = isAwaited || c.lock == lock && c.goroutine != virtualGoroutine()
	}
	if _, watches := h.server.(Watcher); !isAwaited {
		h.freed = lock
	} else if !watches && mayAwaitTurn() { // Watch would wait for the mutex
		h.whole = lock
		h.awaitLook(h.owners.isOwningMutex(lock))
	}
}

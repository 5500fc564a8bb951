// Who owns the state of a server. A mutex or a goroutine that takes part in each change of term, role, last index and
// commit index is taken for its owner. The state may be half changed while such a mutex is locked, and while such a
// goroutine waits elsewhere than in its loop for new work. If there is no such owner, each of these parts may have its own.
package wavetank

import (
	"sync"
	"unsafe"
)

//go:linkname virtualOnWait runtime.virtualOnWait
var virtualOnWait func(cases, depth int)

//go:linkname virtualRoutine runtime.virtualRoutine
func virtualRoutine() *unsafe.Pointer

//go:linkname virtualEndRoutine runtime.virtualEndRoutine
func virtualEndRoutine()

//go:linkname virtualIsPanicking runtime.virtualIsPanicking
func virtualIsPanicking() bool

// What the kit knows of a goroutine.
type routine struct {
	hasEnded bool // the runtime sets the first byte, so this must be the first member

	ranBefore int // the number of the first look since it ran last
	ownership

	awaited      *sync.Mutex // if its present wait is for that
	cases, depth int         // of its present wait; see overlay/added/runtime/virtual_waits.go.in
	isInKit      bool        // the next wait is one of the kit
	leastDepth   int         // of all its waits
	loopDepths   uint64      // further depths at which it waits for new work, as bits
	awayDepth    int         // the least one since it was in its loop
	waitsAway    int         // at that depth, and not for a sync
	isBetween    bool        // it waits only so that Wavetank can look
	unseenJobs   int         // that it has finished while the state was hidden

	waitTurn        uint64 // in which its present wait began
	isAway, wasAway bool   // that wait is in the middle of a job; the same for the last one that outlasted its turn

	place, home [3]uintptr // of its present wait, and of the last one that is known to be outside of a change
	isUnsure    bool       // it has taken part in a change, and has not returned home yet
	isAuthor    bool       // it has made that change itself, without a mutex that may be an owner
}

// The parts of a state.
const termAndRole, lastIndex, commitIndex, parts = 0, 1, 2, 3

type ownership struct {
	changes    int        // in which it has taken part, in a row
	ofPart     [parts]int // the same for the changes of each part
	hidesSince int64      // 0 if it hides nothing
}

type owningMutex struct {
	lock *sync.Mutex
	ownership
}

// Of one server.
type owners struct {
	looks, changes int
	lastSeen       ownedParts    // also within a turn
	ran            []*routine    // since the last look
	released       []*sync.Mutex // since the last look
	routines       []*routine    // these two have taken part in the last change of some part
	mutexes        []owningMutex
	changesOfPart  [parts]int
	longestRow     [parts]int // of changes in which anybody has taken part
	rowOfOwner     [parts]int // the same for the owners of the whole state
	hideSince      int64      // since when one or another has hidden the same state; 0 if none does
	hideNow        bool       // at this look
}

const (
	changesOfOwner = 4 // in a row. Before a server has made so many, all but its first one are enough
	waitsOfJobMax  = 8 // a goroutine that waits more often at one depth is in another loop
	releasedKept   = 64
	syncsOfWaitMax = 16 // a goroutine that has waited during more syncs does not wait for them
)

func (h *Host) switchOwners() {
	if virtualOnWait = nil; !h.isWholeDuringSyncs() {
		virtualOnWait = noteWait
	}
}

// Returns nil if owners do not matter.
func (h *Host) runningRoutine() *routine {
	if h == nil || virtualOnWait == nil || h.isInspected {
		return nil
	}
	slot := virtualRoutine()
	if *slot == nil {
		*slot = unsafe.Pointer(&routine{ranBefore: -1})
	}
	r := (*routine)(*slot)
	if r.ranBefore != h.owners.looks {
		r.ranBefore, h.owners.ran = h.owners.looks, append(h.owners.ran, r)
	}
	return r
}

// Waits for something of the kit, such as a sync. That is never a wait for new work.
func awaitKit(signal chan bool) bool {
	if r := Own().runningRoutine(); r != nil && !r.isInKit {
		r.isInKit, r.cases = true, 0
		defer func() { r.isInKit = false }()
	}
	return <-signal
}

func noteWait(cases, depth int) {
	h := Own()
	r := h.runningRoutine()
	if r == nil {
		if h != nil && h.isInspected {
			h.noteWaitOfInspection()
		}
		return
	}
	h.noteAuthor(r)
	if r.waitTurn != calls {
		r.waitTurn, r.wasAway = calls, r.isAway
	}
	if r.awaited = nil; r.isInKit {
		r.isAway = r.wasAway
		return
	}
	r.cases, r.depth, r.place = cases, depth, virtualCallers()
	if cases > 0 && (r.leastDepth == 0 || depth < r.leastDepth) {
		r.leastDepth = depth
	}
	if r.isAway = cases < 2 && !h.awaitsWork(r); r.hidesSince == 0 {
		return
	}
	if !h.awaitsWork(r) {
		r.noteWaitAway()
		return
	}
	// It may find its next job at once. Then Wavetank gets a look at the state before every second one.
	r.awayDepth = 0
	if r.unseenJobs++; r.unseenJobs > 1 && mayAwaitTurn() {
		h.awaitLook(true)
		r.cases = cases // that was a wait of the kit, and its own begins only now
	}
}

func (r *routine) noteWaitAway() {
	if r.cases > 0 && (r.awayDepth == 0 || r.depth < r.awayDepth) {
		r.awayDepth, r.waitsAway = r.depth, 0
	}
	if r.cases > 0 && r.depth == r.awayDepth {
		if r.waitsAway++; r.waitsAway > waitsOfJobMax {
			r.loopDepths |= 1 << (r.depth % 64)
		}
	}
}

// Returns after Wavetank's next look at this server. `isBetweenJobs` says that the caller has finished its change.
func (h *Host) awaitLook(isBetweenJobs bool) {
	h.wait()
	if r := h.runningRoutine(); r != nil {
		r.isBetween = isBetweenJobs
		defer func() { r.isBetween = false }()
	}
	h.awaitNextTurn()
}

// A goroutine that panics has not finished its change, and its process would end before another one runs.
func mayAwaitTurn() bool { return !virtualNeedsThread() && !virtualIsPanicking() }

// A select with two cases may also wait for a sync or for the end of the server.
func (h *Host) awaitsWork(r *routine) bool {
	return r.cases > 2 || r.cases == 2 && len(h.syncs) == 0 ||
		r.cases > 0 && (r.depth <= r.leastDepth || r.loopDepths>>(r.depth%64)&1 != 0)
}

func (o *owners) noteRelease(lock *sync.Mutex) {
	for i := range o.mutexes {
		if o.mutexes[i].lock == lock {
			o.mutexes[i].hidesSince = 0
		}
	}
	o.noteUse(lock)
}

func (o *owners) hasReleased(lock *sync.Mutex) bool {
	for _, each := range o.released {
		if each == lock {
			return true
		}
	}
	return false
}

func (o *owners) noteUse(lock *sync.Mutex) {
	if !o.hasReleased(lock) && (len(o.released) < releasedKept || o.mutexOf(lock) != nil) {
		o.released = append(o.released, lock)
	}
}

func (o *owners) mutexOf(lock *sync.Mutex) *owningMutex {
	for i := range o.mutexes {
		if o.mutexes[i].lock == lock {
			return &o.mutexes[i]
		}
	}
	return nil
}

// The first look shows what Start has done, which says nothing about later changes. Returns true if the kit cannot tell
// whether a goroutine that has run is in the middle of a change, or was so when Wavetank last saw the state.
func (h *Host) noteLook(changed [parts]bool, wasShown bool) (isUnsure bool) {
	o := &h.owners
	hasChanged := changed != [parts]bool{} && o.looks > 0 && virtualOnWait != nil
	if hasChanged {
		h.noteChange(changed)
	}
	hasOtherAuthor := false
	for _, r := range o.ran {
		isHome := r.hasEnded || r.isBetween || r.cases > 2 || r.cases > 0 && r.place == r.home
		if !hasChanged && !r.isUnsure {
			r.home = r.place
		}
		if hasChanged && !isHome || r.isUnsure && wasShown {
			isUnsure = true
			hasOtherAuthor = hasOtherAuthor || r.isAuthor && !o.isOwner(&r.ownership)
		}
		r.isUnsure = hasChanged && !isHome
		r.isAuthor = r.isAuthor && r.isUnsure
	}
	o.looks, o.ran, o.released = o.looks+1, o.ran[:0], o.released[:0]
	return hasOtherAuthor || isUnsure && !o.hasSureOwner()
}

func (h *Host) noteChange(changed [parts]bool) {
	o := &h.owners
	for i := range claims {
		if c := &claims[i]; c.host == h && c.routine != nil && c.routine.ranBefore == o.looks && c.routine.awaited != c.lock {
			o.noteUse(c.lock)
		}
	}
	o.changes++
	for part, hasChanged := range changed {
		if hasChanged {
			o.changesOfPart[part]++
		}
	}
	o.longestRow, o.rowOfOwner = [parts]int{}, [parts]int{}
	for _, lock := range o.released {
		if o.mutexOf(lock) == nil {
			o.mutexes = append(o.mutexes, owningMutex{lock: lock})
		}
	}
	for _, r := range o.ran {
		if r.ofPart == [parts]int{} {
			o.routines = append(o.routines, r)
		}
	}
	mutexes, routines := o.mutexes[:0], o.routines[:0]
	for _, m := range o.mutexes {
		if o.count(&m.ownership, changed, o.hasReleased(m.lock)) {
			mutexes = append(mutexes, m)
		}
	}
	for _, r := range o.routines {
		if o.count(&r.ownership, changed, r.ranBefore == o.looks) {
			routines = append(routines, r)
		}
	}
	o.mutexes, o.routines = mutexes, routines
}

// Returns whether it may still own a part.
func (o *owners) count(of *ownership, changed [parts]bool, tookPart bool) bool {
	if of.changes++; !tookPart {
		of.changes = 0
	}
	for part, hasChanged := range changed {
		if hasChanged && tookPart {
			of.ofPart[part]++
		} else if hasChanged {
			of.ofPart[part] = 0
		}
		if of.ofPart[part] > o.longestRow[part] {
			o.longestRow[part] = of.ofPart[part]
		}
		if of.ofPart[part] > o.rowOfOwner[part] && isOften(of.changes, o.changes) {
			o.rowOfOwner[part] = of.ofPart[part]
		}
	}
	if of.ofPart == [parts]int{} {
		*of = ownership{}
	}
	return of.ofPart != [parts]int{}
}

func isOften(inARow, all int) bool { return inARow >= changesOfOwner || inARow > 0 && inARow >= all-1 }

// Whether the part belongs to somebody else than to an owner of the whole state.
func (o *owners) isSplit(part int) bool {
	return o.rowOfOwner[part] < o.longestRow[part] && o.rowOfOwner[part] < changesOfOwner
}

func (o *owners) isOwner(of *ownership) bool {
	for part := range of.ofPart {
		if o.isSplit(part) && isOften(of.ofPart[part], o.changesOfPart[part]) {
			return true
		}
	}
	return isOften(of.changes, o.changes)
}

// Whether an owner of the whole state shows when a change has ended.
func (o *owners) hasSureOwner() (isSure bool) {
	for i := range o.mutexes {
		isSure = isSure || isOften(o.mutexes[i].changes, o.changes)
	}
	for _, r := range o.routines {
		isSure = isSure || r.changes >= changesOfOwner || isOften(r.changes, o.changes) && !r.isUnsure && !r.hasEnded
	}
	return isSure && !o.isSplit(termAndRole) && !o.isSplit(lastIndex) && !o.isSplit(commitIndex)
}

func (of *ownership) row() int {
	if of.changes > 0 {
		return of.changes
	}
	return of.ofPart[termAndRole] + of.ofPart[lastIndex] + of.ofPart[commitIndex]
}

// The kit may be wrong about an owner, which then must not hide the state for ever. It trusts an owner for longer if
// that has taken part in more changes. Owners that hide the same state in turns share that time.
func (h *Host) stillHides(owner *ownership) bool {
	if owner.hidesSince == 0 {
		owner.hidesSince = turnTime
	}
	o := &h.owners
	if o.hideSince == 0 {
		o.hideSince = turnTime
	}
	hides := h.waitsFor(least(owner.hidesSince, o.hideSince), int64(1+owner.row())*scaled(h.ElectionTimeoutMin))
	o.hideNow = o.hideNow || hides
	return hides
}

// Before the owners are asked whether they hide the state.
func (o *owners) beginLook(hasChanged bool) {
	if hasChanged || !o.hideNow {
		o.hideSince = 0
	}
	o.hideNow = false
}

// Whether a sync is under way, or `since` is less than this time ago, or the end of one of the first syncs after it.
func (h *Host) waitsFor(since, patience int64) bool {
	if len(h.syncs) > 0 {
		return true
	}
	if h.syncedAt[0] > since && h.syncedAt[syncsOfWaitMax] <= since {
		since = h.syncedAt[0]
	}
	if turnTime >= since+patience {
		return false
	}
	h.hiddenUntil = least(h.hiddenUntil, since+patience)
	return true
}

func (o *owners) isOwningMutex(lock *sync.Mutex) bool {
	mutex := o.mutexOf(lock)
	return mutex != nil && o.isOwner(&mutex.ownership)
}

func (o *owners) hasOwningMutex() bool {
	for i := range o.mutexes {
		if o.isOwner(&o.mutexes[i].ownership) {
			return true
		}
	}
	return false
}

func (h *Host) hasBusyOwner() (isBusy bool) {
	o := &h.owners
	for _, r := range o.routines {
		if r.hasEnded || !o.isOwner(&r.ownership) {
			r.hidesSince = 0
			continue
		}
		if r.cases > 0 && r.depth == r.awayDepth && len(h.syncs) > 0 {
			r.waitsAway = 0
		}
		if r.isBetween || h.awaitsWork(r) {
			r.hidesSince, r.awayDepth, r.unseenJobs = 0, 0, 0
		} else if h.stillHides(&r.ownership) {
			isBusy = true
		}
	}
	return isBusy || o.changes == 0 && len(h.syncs) > 0 && h.lockedSyncs == 0 && virtualOnWait != nil
}

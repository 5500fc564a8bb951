// Races. A goroutine waits at some places of the library, while the rest of its server goes on.
package wavetank

/*
#include <wavetank_system.h>

extern const wt_hold_ups* wavetank_go_hold_ups;

static void begin_hold_up(wt_host* h, uint64_t number, const char* where, int is_gap) {
    wavetank_go_hold_ups->begin(h, number, where, is_gap);
}
static void end_hold_up(wt_host* h, uint64_t number) { wavetank_go_hold_ups->end(h, number); }
*/
import "C"

import (
	"hash/crc32"
	"path"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"time"
	"unsafe"
)

// HoldUpPackages has the import paths of the Raft's packages, or "main". In these and in the packages below them, a
// goroutine may wait before it locks a mutex, after it unlocks one, before it sends on a channel, and at its start. That
// happens in the swarm, and in scenarios with the block hold_ups. So does a wait before Host.Apply.
//
// Without it, that holds for the user's own files that do not import this package. An empty list switches it all off.
var HoldUpPackages []string

func hasHoldUps() bool { return HoldUpPackages == nil || len(HoldUpPackages) > 0 }

var filesOfRaft = map[string]bool{} // such as "example.org/mine/raft/log.go"

// AddFileOfRaft is called by code that build.sh generates.
func AddFileOfRaft(name string) { filesOfRaft[name] = true }

//go:linkname virtualCallers runtime.virtualCallers
func virtualCallers() [3]uintptr

//go:linkname virtualBefore runtime.virtualBefore
var virtualBefore func(lock unsafe.Pointer, stack [3]uintptr) // a send has no lock

//go:linkname virtualAfter sync.virtualAfter
var virtualAfter func(lock unsafe.Pointer, stack [3]uintptr)

//go:linkname virtualStarts runtime.virtualStarts
var virtualStarts func(body func(), stack [3]uintptr) func()

//go:linkname virtualIsInHeap runtime.virtualIsInHeap
func virtualIsInHeap(address unsafe.Pointer) bool

//go:linkname virtualNeedsThread runtime.virtualNeedsThread
func virtualNeedsThread() bool

// What a goroutine is about to do.
const locks, sends, starts, locksAgain, unlocks, applies = 0, 1, 2, 3, 4, 5

var wordsOfDeeds = [...]string{locks: "before it locks a mutex in ", sends: "before it sends on a channel in ",
	starts: "at its start in ", locksAgain: "between two locks in ", unlocks: "after it unlocks a mutex in ",
	applies: "before it applies a command in "}

type place struct {
	words *C.char
	hash  uint64 // of the words, because addresses differ between processes
	isGap bool
}

type placeKey struct {
	deed  int
	stack [3]uintptr
}

var places = map[placeKey]*place{} // nil outside of HoldUpPackages

type holdUp struct {
	place *place
	timer *time.Timer
}

// The hold-ups of one server.
type holdUps struct {
	held         []holdUp
	count, draws uint64
	calmAt       int64  // none begins from then on until all have ended, so that Wavetank sees the whole state again
	watcher      uint64 // the goroutine that is in Watch, which is never held
}

// The mutexes that the running goroutine has unlocked since it last waited.
var released struct {
	goroutine, turn uint64
	locks           []*sync.Mutex
}

const releasedMax = 256

func hasJustReleased(goroutine uint64, lock *sync.Mutex) bool {
	if released.goroutine != goroutine || released.turn != calls {
		released.goroutine, released.turn, released.locks = goroutine, calls, released.locks[:0]
	}
	for _, each := range released.locks {
		if each == lock {
			return true
		}
	}
	return false
}

func noteRelease(goroutine uint64, lock *sync.Mutex) {
	if !hasJustReleased(goroutine, lock) && len(released.locks) < releasedMax {
		released.locks = append(released.locks, lock)
	}
}

var placesMax int64 // unless it is 0, about so many places are chosen

// Called at the beginning of each turn.
func (h *Host) switchHoldUps() {
	virtualBefore, virtualAfter, virtualStarts, placesMax = nil, nil, nil, 0
	asked := C.wavetank_go_hold_ups
	if asked != nil {
		placesMax = least(int64(asked.places_max), 1<<30)
	}
	if asked != nil && (asked.places != 0 || placesMax != 0) && hasHoldUps() {
		if directory.asksForHoldUps = true; HoldUpPackages == nil && len(filesOfRaft) == 0 {
			return
		}
		virtualBefore, virtualStarts = before, beforeStart
		if asked.after_unlocks != 0 {
			virtualAfter = afterUnlock
		}
	}
}

// A mistyped package must not switch the search off in silence.
func checksOfHoldUps() (checks []remark) {
	if directory.asksForHoldUps && !directory.hasPlaceForHoldUps {
		where := "in the packages of wavetank.HoldUpPackages (" + strings.Join(HoldUpPackages, ", ") + ")"
		if HoldUpPackages == nil {
			where = "outside of the adapter; name the Raft's packages in wavetank.HoldUpPackages"
		}
		checks = append(checks, remark{Check: Check{"races", "no goroutine could be held up " + where}})
	}
	return checks
}

func before(lock unsafe.Pointer, stack [3]uintptr) { pass(locks, lock, stack) }

func afterUnlock(lock unsafe.Pointer, stack [3]uintptr) { pass(unlocks, lock, stack) }

func pass(deed int, lock unsafe.Pointer, stack [3]uintptr) {
	// A global mutex is shared by all servers, and often guards a cache that only the first run of a process fills.
	h, goroutine := Own(), virtualGoroutine()
	if !h.mayHoldUp() || goroutine == h.holdUps.watcher || virtualBefore == nil || lock != nil && !virtualIsInHeap(lock) {
		return
	}
	if lock == nil {
		deed = sends
	} else if deed == locks && hasJustReleased(goroutine, (*sync.Mutex)(lock)) {
		deed = locksAgain
	}
	if at := chosenPlace(deed, stack); at != nil {
		h.holdUp(at)
	}
}

// A slow state machine lets commands queue up behind the commit index.
func (h *Host) applySlowly(stack [3]uintptr) {
	if h == Own() && h.mayHoldUp() && C.wavetank_go_hold_ups.places != 0 {
		if at := chosenPlace(applies, stack); at != nil {
			h.holdUp(at)
		}
	}
}

func beforeStart(body func(), stack [3]uintptr) func() {
	if h := Own(); h.mayHoldUp() {
		if at := chosenPlace(starts, stack); at != nil {
			return func() { h.holdUp(at); body() }
		}
	}
	return body
}

func (h *Host) mayHoldUp() bool { return h != nil && h.server != nil && !h.dead && !h.isInspected }

// A gap between two locks is the likeliest place for a race, so twice as many of these are chosen.
func chosenPlace(deed int, stack [3]uintptr) *place {
	at, isKnown := places[placeKey{deed, stack}]
	if !isKnown {
		at = placeAt(deed, []uintptr{stack[0], stack[1], stack[2]})
		places[placeKey{deed, stack}] = at
	}
	if at == nil {
		return nil
	}
	directory.hasPlaceForHoldUps = directory.hasPlaceForHoldUps || deed != applies
	share := uint64(C.wavetank_go_hold_ups.places)
	if placesMax != 0 {
		share = uint64(least(int64(share), placesMax<<32/countPlace(at)))
	}
	if deed == locksAgain {
		share *= 2
	}
	if mixed(runSeed+at.hash)>>32 >= share {
		return nil
	}
	return at
}

// Returns the number of places so far, plus 1. A place counts once it was passed in two turns, because some are
// passed only in the first run of a process.
func countPlace(at *place) int64 {
	if first := directory.firstPassed[at.hash]; first == 0 {
		directory.firstPassed[at.hash] = calls
	} else if first < calls {
		directory.firstPassed[at.hash] = never
		directory.usualPlaces++
	}
	return directory.usualPlaces + 1
}

// Not from the numbers for select and maps, of which the first run of a process may draw more than later ones.
func (h *Host) drawForHoldUp() uint64 {
	h.holdUps.draws++
	return mixed(mixed(runSeed+uint64(h.machine.pid))+h.holdUps.draws) >> 8
}

func mixed(x uint64) uint64 {
	x *= 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	return (x ^ x>>27) * 0x94d049bb133111eb
}

var passesLockOn = regexp.MustCompile(`^sync\.\(\*(RWMutex|rlocker|Cond)\)`)

func placeAt(deed int, stack []uintptr) *place {
	defer func(hook func(unsafe.Pointer, [3]uintptr)) { virtualBefore = hook }(virtualBefore)
	virtualBefore = nil // what follows may lock
	for ; len(stack) > 0; stack = stack[1:] {
		f, _ := runtime.CallersFrames(stack[:1]).Next()
		if passesLockOn.MatchString(f.Function) || f.File == "<autogenerated>" {
			continue
		}
		name := strings.ReplaceAll(f.Function, "%2e", ".")
		if !isOfLibrary(name, f.File) || deed != applies && !isOfRaft(name, f.File) {
			break
		}
		if !strings.HasSuffix(strings.ToLower(name), "lock") { // otherwise only its caller tells the place
			stack = stack[:1]
		}
		words := wordsOfDeeds[deed] + Places(stack)
		return &place{C.CString(words), uint64(crc32.ChecksumIEEE([]byte(words))), deed == locksAgain}
	}
	return nil
}

func isOfRaft(function string, file string) bool {
	for _, each := range HoldUpPackages {
		if strings.HasPrefix(function, each+".") || strings.HasPrefix(function, each+"/") {
			return true
		}
	}
	for end := range function {
		if HoldUpPackages == nil && function[end] == '.' && filesOfRaft[function[:end]+"/"+path.Base(file)] {
			return true
		}
	}
	return false
}

// None waits with a mutex, because Look and Entry may need it. A goroutine may get one from another in the same turn.
func (h *Host) mayHoldMutex(goroutine uint64) bool {
	for i := range claims {
		if c := &claims[i]; c.goroutine == goroutine || c.host == h && c.turn == calls {
			return true
		}
	}
	return false
}

// Half of the goroutines pass, so that they can overtake one that waits there. A place holds one at a time.
func (h *Host) holdUp(at *place) {
	own, asked := &h.holdUps, C.wavetank_go_hold_ups
	longest := scaled(time.Duration(asked.longest))
	if len(own.held) == 0 {
		own.calmAt = faketime + longest
	}
	for _, each := range own.held {
		if each.place == at {
			return
		}
	}
	if h.mayHoldMutex(virtualGoroutine()) || !mayAwaitTurn() {
		return
	}
	bits := h.drawForHoldUp()
	if bits%2 == 0 || faketime >= own.calmAt || asked.places == 0 || h.dead {
		return
	}
	own.count++
	isOver := make(chan bool, 1)
	number, timer := C.uint64_t(own.count), time.AfterFunc(time.Duration(1+bits/2%uint64(longest)), func() { close(isOver) })
	own.held = append(own.held, holdUp{at, timer})
	C.begin_hold_up(h.host, number, at.words, flagIf(at.isGap, 1))
	awaitKit(isOver)
	h.wait()
	for i := range own.held {
		if own.held[i].place == at {
			own.held = append(own.held[:i], own.held[i+1:]...)
			break
		}
	}
	C.end_hold_up(h.host, number)
}

// After a change of term or role, what a held goroutine has checked is false. So half of them go on at once.
func (h *Host) hurryHoldUps(hasChanged bool) {
	for _, each := range h.holdUps.held {
		if (C.wavetank_go_hold_ups.places == 0 || hasChanged && h.drawForHoldUp()%2 == 0) && each.timer.Stop() {
			each.timer.Reset(1)
		}
	}
}

// The system calls of a server. Packages net and os are unchanged down to package syscall, which asks this file
// first. Each call goes to Wavetank's simulated Linux (linux.go), or is known to change nothing on the real machine,
// or ends the run as UNKNOWN.
package wavetank

// #include <wavetank_system.h>
import "C"

import (
	"path"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

// ExactFolderSyncs makes a new, renamed or removed name durable only by a Sync of its folder, as fsync(2) says. If an
// init function sets it to false, any Sync does that, as in ext4.
var ExactFolderSyncs = true

//go:linkname virtualCall syscall.virtualCall
var virtualCall func(number uintptr, args [6]uintptr, low, high uintptr) (result int, isDone bool)

//go:linkname virtualIsSimulated syscall.virtualIsSimulated
var virtualIsSimulated func() bool

//go:linkname virtualOwnCopy syscall.virtualOwnCopy
var virtualOwnCopy func(shared interface{}, create func() interface{}) interface{}

//go:linkname virtualPointer runtime.virtualPointer
func virtualPointer(address, low, high uintptr) unsafe.Pointer

//go:linkname virtualNames syscall.virtualNames
var virtualNames [512]string

//go:linkname virtualAssembly runtime.virtualAssembly
var virtualAssembly func()

// See overlay/added/syscall/virtual_library.go.in.
var answerWithoutServer = virtualCall

func init() {
	virtualCall, virtualOwnCopy = onSystemCall, ownCopy
	virtualIsSimulated = func() bool { return Own() != nil }
}

// What the kit keeps of a server's operating system.
type machine struct {
	descriptors map[int]*descriptor
	waiting     map[uint64]chan bool // the calls that wait for the lock of a file, by their tokens
	poller      netPoller
	hasMapped   bool // a file
	copies      map[interface{}]interface{}
	pid         int
	ownPath     []byte // that the latest call has in place of one with `pid`
	start       int    // its number among all starts in this process
	polls       bool   // one of its loops was made to sleep

	steps   time.Duration // of its wall clock, in sum
	wallDue int64         // when the kit asks for them again

	hasDiskError  bool // from a system call
	hasFailedSave bool // of a Journal
}

// What all servers of a run know.
type runDirectory struct {
	pids                  int  // that were given out
	hasWritten, hasSynced bool // a file

	firstWalls map[int]int64 // by server: how far its wall clock was ahead of the simulation at its first start

	asksForHoldUps, hasPlaceForHoldUps bool
	firstPassed                        map[uint64]uint64 // see countPlace
	usualPlaces                        int64

	openWins  []win // these two: see unended_changes.go
	takenBack string
}

var (
	directory runDirectory
	allStarts int
)

func (h *Host) startMachine() {
	directory.pids++
	allStarts++
	h.machine = machine{descriptors: map[int]*descriptor{}, waiting: map[uint64]chan bool{}, poller: netPoller{due: never},
		copies: map[interface{}]interface{}{}, pid: highestRealPid + directory.pids, start: allStarts}
	if directory.hasWritten && !directory.hasSynced && C.wt_elapsed(h.host) > 0 && h.ID <= h.Servers {
		Note(Check{"synced files", "no server had called Sync when one crashed. A crash is a loss of power, " +
			"so it loses or tears what was only written"})
	}
}

// Takes the place of a global value of Go's own packages, such as http.DefaultServeMux.
func ownCopy(shared interface{}, create func() interface{}) interface{} {
	copies := Own().machine.copies
	if copies[shared] == nil {
		own := create()
		copies[shared], copies[own] = own, own
	}
	return copies[shared]
}

type systemCall struct {
	number    uintptr
	args      [6]uintptr
	low, high uintptr // of the goroutine's stack at the call. Arguments may point into it, and it may move
}

func (c *systemCall) integer(i int) int { return int(c.args[i]) }

func (c *systemCall) pointer(i int) unsafe.Pointer { return virtualPointer(c.args[i], c.low, c.high) }

// Argument i is the address, and the next one the size.
func (c *systemCall) bytes(i int) []byte { return unsafe.Slice((*byte)(c.pointer(i)), c.args[i+1]) }

func (c *systemCall) text(i int) string {
	var text []byte
	for at := (*byte)(c.pointer(i)); at != nil && *at != 0; at = (*byte)(unsafe.Add(unsafe.Pointer(at), 1)) {
		text = append(text, *at)
	}
	return string(text)
}

func failure(errno syscall.Errno) int { return -int(errno) }

// As a result: Linux gets the call.
const isReal = -1 << 20

// Package syscall has no names for these.
const (
	sysSyncfs        = 306
	sysSendmmsg      = 307
	sysRenameat2     = 316
	sysCopyFileRange = 326
	sysStatx         = 332
	sysPidfdOpen     = 434
	sysFaccessat2    = 439
	sysFchmodat2     = 452
)

func onSystemCall(number uintptr, args [6]uintptr, low, high uintptr) (int, bool) {
	c, h := systemCall{number, args, low, high}, Own()
	if h == nil || number != syscall.SYS_GETPID && number != syscall.SYS_UNAME { // each server has its own
		if result, isDone := answerWithoutServer(number, args, low, high); isDone {
			return result, isDone
		}
	}
	result := h.carryOut(&c)
	return result, result != isReal
}

// h is nil for a goroutine of no server.
func (h *Host) carryOut(c *systemCall) int {
	switch c.number {
	case syscall.SYS_SOCKET:
		return h.newSocket(c)
	case syscall.SYS_SENDFILE, syscall.SYS_SPLICE:
		return c.refuse(syscall.EINVAL)
	case sysCopyFileRange:
		return c.refuse(syscall.EXDEV)
	case syscall.SYS_MMAP:
		if isSimulated(c.args[4]) {
			return h.mapFile(c)
		}
	case syscall.SYS_MUNMAP, syscall.SYS_MREMAP, syscall.SYS_MPROTECT, syscall.SYS_MSYNC:
		return h.changeMapping(c)
	case syscall.SYS_CLOSE:
		if h == nil && isSimulated(c.args[0]) { // by a finalizer, whose time is not reproducible
			return 0
		}
	}
	if h != nil {
		if result, hasPath := h.carryOutForPath(c); hasPath {
			return result
		}
		if result, isOfProcess := h.carryOutForProcess(c); isOfProcess {
			return result
		}
	}
	if !isSimulated(c.args[0]) {
		if h == nil {
			return isReal
		}
		return h.carryOutForRealDescriptor(c)
	}
	return h.carryOutForDescriptor(c)
}

func (c *systemCall) asksAboutTerminal() bool {
	return c.args[1] == syscall.TCGETS || c.args[1] == syscall.TIOCGWINSZ
}

func (c *systemCall) inWords() string {
	words := "makes Linux's system call " + strconv.Itoa(int(c.number))
	if c.number < uintptr(len(virtualNames)) && virtualNames[c.number] != "" {
		words += " (" + strings.ToLower(virtualNames[c.number]) + ")"
	}
	return words
}

func (c *systemCall) isNotSimulated() int {
	notSimulated(c.inWords())
	return 0
}

// For a call whose answer may differ from that of Linux. A failure of this run becomes UNKNOWN.
func (c *systemCall) doubt() { doubtCall(c.inWords() + ", whose answer the kit for Go only guesses") }

func doubtCall(deed string) {
	if what := "a system call"; !hasRemark(what) {
		Doubt(Check{what, caller() + " " + deed})
	}
}

// For a call that Go's own packages can do without. Other callers may depend on it.
func (c *systemCall) refuse(errno syscall.Errno) int {
	if name := caller(); strings.HasPrefix(name, "syscall.") || strings.HasPrefix(name, "unix.") {
		c.doubt()
	}
	return failure(errno)
}

// Ends the run as UNKNOWN.
func notSimulated(what string) {
	giveUp(caller() + " " + what + ". The kit for Go cannot simulate that")
}

// "os.WriteFile in save (raft.go:12), called by Start (raft.go:80),"
func caller() string {
	var stack [48]uintptr
	used := stack[:runtime.Callers(2, stack[:])]
	name := "a call"
	frames := runtime.CallersFrames(used)
	for f, more := frames.Next(); more && !isOfLibrary(f.Function, f.File); f, more = frames.Next() {
		name = path.Base(f.Function)
	}
	if place := Places(used); place != "" {
		return name + " in " + place + ","
	}
	return name
}

// Makes changed copies of a few files of the installed Go runtime, and a list of them for
// `go build -overlay`. With these changes, goroutines, select and maps repeat from run to run:
//
//   - The clock is a variable, which package wavetank sets.
//   - select and the order of maps take their random numbers from another variable.
//   - No thread interrupts goroutines. A goroutine runs until it waits.
//   - A goroutine knows the server that it belongs to. When this server has crashed, it never goes on.
//   - What a server prints goes to package wavetank.
//
// With "program", a program of its own is built, which runs as a node of Maelstrom (maelstrom/adapter.cc):
// whenever all its goroutines wait, it tells until when, and stands still until it may go on.
//
// Usage: overlay FOLDER [program]
package main

import (
	"encoding/json"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
)

type edit struct {
	pattern string
	text    string
}

var (
	randomNumbers = edit{`\bfastrand(n|64|)\(`, "virtualRand$1("}
	// Each map has a number that its hash values depend on. It draws nothing, because some maps are
	// only made in the first run of a process.
	mapNumber = edit{`\bh\.hash0 = fastrand\(\)`, "h.hash0 = 0x9e3779b9"}
)

var edits = map[string][]edit{
	"runtime/select.go":      {randomNumbers},
	"runtime/map.go":         {mapNumber, randomNumbers},
	"runtime/map_fast32.go":  {mapNumber},
	"runtime/map_fast64.go":  {mapNumber},
	"runtime/map_faststr.go": {mapNumber},
	// The keys of hash functions.
	"runtime/alg.go": {{`\bgetRandomData\(`, "sameData("}},
	"runtime/proc.go": {
		// The thread that interrupts goroutines which run for long.
		{`if GOARCH != "wasm" \{ // no threads on wasm yet, so no sysmon`, "if false {"},
		// Every 61st choice of a goroutine prefers another queue.
		{`\b_p_\.schedtick%61 == 0 &&`, "false &&"},
		// Goroutines of a server that has crashed.
		{`\nfunc ready\(.*\n`, "$0\tif virtualIsDead(gp.labels) {\n\t\treturn\n\t}\n"},
		// Each call from C would change the signal mask and the signal stack of the thread.
		{`\n\tsigsave\(&sigmask\)\n\tsigblock\(false\)`, ""},
		{`\n\tsigblock\(false\)\n\tunminit\(\)`, ""},
		{`\n\tmsigrestore\(sigmask\)`, "\n\t_ = sigmask"},
	},
	// Once is enough.
	"runtime/os_linux.go": {{`\n\tminitSignals\(\)`, "\n\tif getg().m.procid != 0 {\n\t\treturn\n\t}\n\tminitSignals()"}},
	// Wavetank sends SIGQUIT to a run that does not end.
	"runtime/signal_unix.go": {
		{`\bsig != _SIGPIPE &&`, "sig != _SIGPIPE && sig != _SIGQUIT &&"},
		{`\n\tflags := int32\(_SigThrow\)\n`, "\n\tif sig == _SIGQUIT {\n\t\tvirtualShowGoroutines(c, gp)\n\t}$0"},
	},
	// The variables GOGC and GOMEMLIMIT. Package wavetank collects garbage itself, and a collection
	// before it has begun would wait forever.
	"runtime/mgcpacer.go": {
		{`p := gogetenv\("GOGC"\)`, `p := "off"`},
		{`p := gogetenv\("GOMEMLIMIT"\)`, `p := "off"`},
	},
	// The goroutine that returns free memory to the system has a timer.
	"runtime/mgcsweep.go": {{`\n\tscavenger\.wake\(\)`, ""}},
	"runtime/time.go":     {{`\nfunc startTimer\(.*\n`, "$0\tvirtualNoteTicker(t)\n"}},
	"time/sleep.go":       {{`(?s)(\nfunc AfterFunc.*?arg:\s*)f,`, "${1}virtualOwned(f),"}},
	"os/file.go": {
		{`\nfunc \(f \*File\) Write\(b .*\n`, `
// Reports whether package wavetank has taken the text.
var virtualPrint func(text []byte) bool
$0	if (f == Stdout || f == Stderr) && virtualPrint != nil && virtualPrint(b) {
		return len(b), nil
	}
`},
	},
}

// Takes the place of time_fake.go, which has the same functions for the Go playground.
const timeFake = `//go:build faketime

package runtime

import (
	"runtime/internal/atomic"
	"unsafe"
)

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

// Goroutines that wait for a timer then wait forever.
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

// The server of a goroutine is in its labels, which new goroutines inherit. It begins with a bool: whether it
// has crashed.
func virtualIsDead(server unsafe.Pointer) bool { return server != nil && *(*bool)(server) }

func virtualServer() unsafe.Pointer { return getg().labels }

func virtualSetServer(server unsafe.Pointer) { getg().labels = server }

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
			deltimer(ticker.timer)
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
			waits := gp.waitreason == waitReasonSemacquire
			if gp == running || waits != mutexes || readgstatus(gp) == _Gdead || isSystemGoroutine(gp, false) {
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

var virtualRandState uint64

//go:nosplit
func virtualRand64() uint64 {
	virtualRandState += 0x9e3779b97f4a7c15
	x := virtualRandState
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

//go:nosplit
func virtualRand() uint32 { return uint32(virtualRand64() >> 32) }

//go:nosplit
func virtualRandn(n uint32) uint32 { return uint32(uint64(virtualRand()) * uint64(n) >> 32) }
`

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

const program = `package runtime

import (
	"runtime/internal/syscall"
	"unsafe"
)

func init() {
	for _, c := range []byte(gogetenv("WAVETANK_SEED")) {
		virtualRandState = virtualRandState*31 + uint64(c)
	}
	// Many programs seed their random numbers with the time.
	faketime += int64(virtualRand64() % 1000000)
	const fcntl, setFlags, nonblock = 72, 4, 0x800
	syscall.Syscall6(fcntl, 0, setFlags, nonblock, 0, 0, 0) // so that only one goroutine waits for input
	go takeTurns(faketime)
	now, _ := atoi64(gogetenv("WAVETANK_NOW"))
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
		if list := netpoll(0); !list.empty() {
			injectglist(&list)
			continue
		}
		if gcController.heapLive > 2*gcController.heapMarked+64<<20 {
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
		virtualRandState = virtualTurn.random
	}
}
`

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	log.SetFlags(0)
	if len(os.Args) < 2 {
		log.Fatal("usage: overlay FOLDER [program]")
	}
	folder, err := filepath.Abs(os.Args[1])
	check(err)
	check(os.MkdirAll(folder, 0o755))
	source := filepath.Join(runtime.GOROOT(), "src")
	replace := map[string]string{}
	add := func(name string, text []byte) {
		changed := filepath.Join(folder, strings.ReplaceAll(name, "/", "_"))
		check(os.WriteFile(changed, text, 0o644))
		replace[filepath.Join(source, name)] = changed
	}
	add("runtime/time_fake.go", []byte(timeFake))
	add("time/virtual_owned.go", []byte(timeOwned))
	if len(os.Args) > 2 {
		add("runtime/virtual_program.go", []byte(program))
		edits["runtime/proc.go"] = append(edits["runtime/proc.go"], edit{`\bprocs := ncpu`, "procs := int32(1)"})
	}
	for name, list := range edits {
		text, err := os.ReadFile(filepath.Join(source, name))
		check(err)
		for _, e := range list {
			pattern := regexp.MustCompile(e.pattern)
			if !pattern.Match(text) {
				log.Fatalf("%s of %s has no %q: this version of Go is not supported; 1.19 is",
					name, runtime.Version(), e.pattern)
			}
			text = pattern.ReplaceAll(text, []byte(e.text))
		}
		add(name, text)
	}
	list, err := json.MarshalIndent(map[string]interface{}{"Replace": replace}, "", "  ")
	check(err)
	check(os.WriteFile(filepath.Join(folder, "overlay.json"), list, 0o644))
}

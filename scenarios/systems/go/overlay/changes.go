// The changes to files of the standard library. Each pattern must match, or nothing is built.
// No exported type may get another size, because libraries pad their structs to cache lines.
package main

type edit struct {
	pattern string
	text    string
}

type change struct {
	file string
	versions
	edits []edit
}

func in(file string, v versions, edits ...edit) change { return change{file, v, edits} }

// Puts statements at the beginning of the function whose declaration begins with this pattern.
func begin(function string, statements string) edit {
	return edit{`(\nfunc ` + function + `\(.*\{)\n`, "$1 " + statements + "\n"}
}

var changes = join(randomNumbers, scheduler, signalsAndMemory, servers, clock, races, waits, machine, speed)

func join(lists ...[]change) (joined []change) {
	for _, list := range lists {
		joined = append(joined, list...)
	}
	return joined
}

var (
	fastrand = edit{`\bfastrand(n|64|)\(`, "virtualRand$1("}
	// Each map has a number that its hash values depend on. It draws nothing, because some maps are
	// only made in the first run of a process.
	mapNumber = edit{`\bh\.hash0 = (fastrand\(\)|uint32\(rand\(\)\))`, "h.hash0 = 0x9e3779b9"}
	// Compiled code draws this number itself for a map on the stack.
	mapOnStack  = edit{`\buintptr\(h\.hash0\)`, "uintptr(0x9e3779b9)"}
	libraryRand = edit{`(?m)^(//go:linkname \w+) runtime\.(rand|fastrand64)$`, "$1 runtime.virtualLibraryRand"}
)

const drawsNothing = "defer func(before uint64) { virtualRandState = before }(virtualRandState)"

var randomNumbers = []change{
	in("runtime/select.go", only(19), fastrand),
	in("runtime/select.go", since(22), edit{`\bcheaprandn\(`, "virtualRandn("}),

	in("runtime/map.go", only(19), mapNumber, mapOnStack, fastrand),
	in("runtime/map_fast32.go", only(19), mapNumber, mapOnStack),
	in("runtime/map_fast64.go", only(19), mapNumber, mapOnStack),
	in("runtime/map_faststr.go", only(19), mapNumber, mapOnStack),
	in("runtime/map.go", versions{22, 23}, mapNumber, edit{`\brand\(\)`, "virtualRand()"}),
	in("internal/runtime/maps/table.go", since(24),
		edit{`it\.entryOffset = rand\(\)`, "it.entryOffset = uint64(virtualRand())"},
		edit{`it\.dirOffset = rand\(\)`, "it.dirOffset = it.entryOffset >> 16"},
		edit{`\z`, "\n//go:linkname virtualRand runtime.virtualRand\nfunc virtualRand() uint32\n"}),
	// Go's own caches walk over their maps only in the first run of a process.
	in("sync/map.go", until(23), begin(`\(m \*Map\) dirtyLocked`, drawsNothing)),
	in("encoding/gob/type.go", all, begin("buildTypeInfo", drawsNothing)),
	// Compiled code and sync.Map take the number of a map from `rand`. So it is a constant, and its other users get
	// another function.
	in("runtime/rand.go", since(22),
		begin("rand", "return 0x9e3779b97f4a7c15"),
		begin("legacy_fastrand", "return uint32(virtualLibraryRand())"),
		begin("legacy_fastrandn", "return uint32(virtualLibraryRand() >> 32 * uint64(n) >> 32)"),
		begin("legacy_fastrand64", "return virtualLibraryRand()")),
	in("math/rand/rand.go", since(22), libraryRand),
	in("math/rand/rand.go", all, edit{`return (&rng|&Rand\{src: src, s64: s64\})`, "return virtualNote($1)"}),
	in("math/rand/v2/rand.go", since(22), libraryRand),
	in("os/tempfile.go", since(22), libraryRand),
	in("os/tempfile.go", only(19), edit{`uint\(fastrand\(\)\)`, "uint(uint32(virtualLibraryRand()))"}),
	in("hash/maphash/maphash.go", only(19), libraryRand),
	in("hash/maphash/maphash_runtime.go", since(22), libraryRand),
	// The keys of hash functions.
	in("runtime/alg.go", only(19), edit{`\bgetRandomData\(`, "sameData("}),
	in("runtime/alg.go", since(22), edit{`\bbootstrapRand\(\)`, "(uint64(i+1) * 0x9e3779b97f4a7c15)"}),

	// A package may keep crypto/rand.Reader before package wavetank could replace it.
	in("crypto/rand/rand_unix.go", until(23), begin(`\(r \*reader\) Read`, "virtualRead(b); return len(b), nil")),
	in("crypto/internal/sysrand/rand.go", since(24), begin("Read", "virtualRead(b); return")),

	in("context/context.go", all,
		edit{`map\[canceler\]struct\{\}`, "map[canceler]uint64"},
		edit{`\n\tchildren +map\[canceler\]uint64`, "$0; virtualAdded uint64; virtualIsLarge bool"},
		edit{`p\.children\[child\] = struct\{\}\{\}`, "p.virtualAdd(child)"},
		edit{`for child := range c\.children`, "for _, child := range c.virtualChildren()"}),
}

var scheduler = []change{
	// The thread that interrupts goroutines which run for long.
	in("runtime/proc.go", until(22),
		edit{`if GOARCH != "wasm" \{ // no threads on wasm yet, so no sysmon`, "if false {"}),
	in("runtime/proc.go", since(23), edit{`if haveSysmon \{`, "if false {"}),
	in("runtime/proc.go", all, begin("findRunnable", "virtualCheckIdle()")),
	// Every 61st choice of a goroutine prefers another queue.
	in("runtime/proc.go", all, edit{`\b(_p_|pp)\.schedtick%61 == 0 &&`, "false &&"}),
	// select would start its timers in the order of their addresses, which decides between those that end together.
	in("runtime/select.go", since(23),
		edit{`\bblockTimerChan\(c\)`, ""},
		edit{`// pass 2 - enqueue on all chans`,
			"for _, i := range pollorder { if c := scases[i].c; c.timer != nil { blockTimerChan(c) } }"}),
	// One processor, whatever the machine has and the library asks for.
	in("runtime/proc.go", all, edit{`\n\tif procresize\(procs\) != nil`, "\n\tif procs = 1; procresize(procs) != nil"}),
	in("runtime/debug.go", since(22), begin("GOMAXPROCS", "n = 0"), begin("NumCPU", "return 1")),
	in("runtime/debug.go", only(19), begin("NumCPU", "return 1")),
}

var signalsAndMemory = []change{
	// Each call from C would change the signal mask and the signal stack of the thread. Once is enough.
	in("runtime/proc.go", only(19),
		edit{`\n\tsigsave\(&sigmask\)\n\tsigblock\(false\)`, ""},
		edit{`\n\tsigblock\(false\)\n\tunminit\(\)`, ""},
		edit{`\n\tmsigrestore\(sigmask\)`, "\n\t_ = sigmask"}),
	in("runtime/os_linux.go", only(19),
		edit{`\n\tminitSignals\(\)`, "\n\tif getg().m.procid != 0 {\n\t\treturn\n\t}\n\tminitSignals()"}),
	// Each call from C would read /proc/self/maps.
	in("runtime/cgocall.go", only(22), edit{`!signal && _cgo_getstackbound != nil`, "false"}),
	// Wavetank sends SIGQUIT to a run that does not end.
	in("runtime/signal_unix.go", all,
		edit{`\bsig != _SIGPIPE &&`, "sig != _SIGPIPE && sig != _SIGQUIT &&"},
		edit{`\n\tflags := int32\(_SigThrow\)\n`, "\n\tif sig == _SIGQUIT {\n\t\tvirtualShowGoroutines(c, gp)\n\t}$0"}),
	// The variables GOGC and GOMEMLIMIT. Package wavetank collects garbage itself, and a collection
	// before it has begun would wait forever.
	in("runtime/mgcpacer.go", all,
		edit{`p := gogetenv\("GOGC"\)`, `p := "off"`},
		edit{`p := gogetenv\("GOMEMLIMIT"\)`, `p := "off"`}),
	// The goroutine that returns free memory to the system has a timer.
	in("runtime/mgcsweep.go", all, edit{`\n\tscavenger\.wake\(\)`, ""}),
}

// A goroutine belongs to a server, and so do its timers and its output.
var servers = []change{
	in("runtime/proc.go", all, begin("ready", "if virtualIsDead(gp.labels) { return }")),
	// After Host.Stop, goroutines that were ready still run until they wait.
	in("runtime/panic.go", all, begin("gopanic", "if virtualIsDead(getg().labels) { block() }"),
		edit{`\tpreprintpanics\(`, "\tif virtualOnPanic != nil { virtualOnPanic(e) }; preprintpanics("}),
	// pprof.Do would replace the server by its labels.
	in("runtime/proflabel.go", all, begin("runtime_setProfLabel", "return"), begin("runtime_getProfLabel", "return nil")),
	in("runtime/time.go", until(22), begin("startTimer", "virtualNoteTicker(t)")),
	in("runtime/time.go", since(23), edit{`\n\tt\.init = true`, "$0; virtualNoteTicker(&t.timer)"}),
	in("time/sleep.go", until(22), edit{`(?s)(\nfunc AfterFunc.*?arg:\s*)f,`, "${1}virtualOwned(f),"}),
	in("time/sleep.go", since(23), edit{`\bgoFunc, f,`, "goFunc, virtualOwned(f),"}),
	in("sync/mutex.go", all, edit{`(\nfunc \(m \*Mutex\) )((Lock|TryLock|Unlock)\()`, "${1}virtual$2"}),
	in("sync/rwmutex.go", all, edit{`\) TryRLock\(`, ") virtualTryRLock("}, edit{`\) RUnlock\(`, ") virtualRUnlock("},
		begin(`\(rw \*RWMutex\) RLock`,
			"if rw.w.virtualIsPeeked() { return }; "+
				"if virtualBefore != nil { virtualBefore(rw.virtualName(), virtualCallers()) }; rw.virtualAsk(); virtualWanted = &rw.w"),
		begin(`\(rw \*RWMutex\) Lock`, "if rw.w.virtualIsPeeked() { return };"),
		begin(`\(rw \*RWMutex\) TryLock`, "if rw.w.virtualIsPeeked() { return true };"),
		begin(`\(rw \*RWMutex\) Unlock`, "if virtualPeek != nil { return };")),
	in("os/proc.go", all, begin("Exit", "if virtualExit != nil { virtualExit(code) }")),
	in("os/file.go", all, begin(`\(f \*File\) Write`,
		"if (f == Stdout || f == Stderr) && virtualPrint != nil && virtualPrint(b) { return len(b), nil }")),
}

var clock = []change{
	in("time/time.go", all, begin("(?:Now|Since|Until)", "virtualLook()")),
	in("sync/once.go", all, begin(`\(o \*Once\) doSlow`, "if virtualOnOnce != nil { defer virtualOnOnce(o)() }")),
}

// Where a goroutine waits. The change of select is with the next ones.
const beforeSelect = "if block && virtualSeesWaits() { virtualBeforeWait(nsends + nrecvs) }"

var waits = []change{
	in("runtime/runtime2.go", all, edit{`\n\tgcAssistBytes int64`, "$0; virtualRoutine unsafe.Pointer"}),
	in("runtime/proc.go", all, begin("goexit1", "virtualEndRoutine()")),
	in("runtime/chan.go", all, begin("chanrecv[12]", "if virtualSeesWaits() { virtualBeforeWait(1) }"),
		edit{`\tchansend\(c, elem, true,`, "\tif virtualSeesWaits() { virtualBeforeWait(0) };$0"}),
	in("runtime/time.go", all, begin("timeSleep", "virtualBeforeWait(1)")),
	in("runtime/sema.go", all, begin("notifyListWait", "virtualBeforeWait(1)")),
	in("sync/waitgroup.go", all, begin(`\(wg \*WaitGroup\) Wait`, "virtualBeforeWait(0)")),
}

// The places at which a goroutine may be held up. Those at a mutex are with the other changes of package sync.
const beforeSend = "virtualHoldsUp() { virtualBefore(nil, virtualCallers()) }"

var races = []change{
	in("runtime/chan.go", all, begin("(?:chansend1|selectnbsend)", "if "+beforeSend)),
	in("runtime/select.go", all, begin("selectgo", "if nsends > 0 && "+beforeSend+"; "+beforeSelect)),
	in("runtime/proc.go", all, begin("newproc", "if virtualHoldsUp() { fn = virtualStart(fn, virtualCallers()) }")),
}

// Tests the simulated sockets and files. It is no Raft: server 1 leads when the case that CASE names has passed.
package main

import (
	"fmt"
	"log"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
	"wavetank"

	"golang.org/x/sys/unix"
)

// Each server runs the function. That of server 1 decides.
var cases = map[string]func(host *wavetank.Host){
	"conn": testConn, "streams": testStreams, "reset": testReset, "http": testHTTP, "files": testFiles, "crashes": testCrashes,
	"program_habits": testHabits, "process": testProcess, "storage": testStorage, "listing": testListing,
	"real_log": testRealLog, "polling": testPolling, "own_locks": testOwnLocks, "moves": testMoves,
	"mapping": testMapping, "holes": testHoles, "file_locks": testFileLocks, "questions": testQuestions,
	"options": testOptions, "entry": func(*wavetank.Host) {}, "entry_writes": func(*wavetank.Host) {},
	"wall": testWall, "refused": testRefused, "written_mapping": testWrittenMapping, "old_mapping": testOldMapping, "names": testNames,
	"udp": testUdp, "clock": testClock, "steps": testSteps, "broken_pipe": testBrokenPipe, "keepalive": testKeepalive, "variables": testVariables,
	"start_waits": func(*wavetank.Host) {}, "init_listens": func(*wavetank.Host) {}, "stalls": func(*wavetank.Host) { deadlock() },
	"init_writes": func(*wavetank.Host) { must(os.WriteFile("made/by/init/file", nil, 0o644)) },
	"symlink":     func(*wavetank.Host) { must(os.Symlink("a", "b")); expect(get(os.Readlink("b")) == "a") },
	"slow_start":  func(*wavetank.Host) { time.Sleep(time.Second); expect(promised.lives > 3, promised) },

	"name":    func(*wavetank.Host) { _, _ = net.Dial("tcp", "nobody.invalid:9") },
	"program": func(*wavetank.Host) { _ = exec.Command("/usr/bin/true").Run() },
	"times":   func(*wavetank.Host) { _ = syscall.Utimes("out", make([]syscall.Timeval, 2)) },
	// Linux has no such signal, mode or user. So these change nothing, even if the kit passes them on.
	"signal":   func(*wavetank.Host) { _ = get(os.FindProcess(os.Getpid())).Signal(syscall.Signal(999)) },
	"raw":      func(*wavetank.Host) { _, _, _ = unix.RawSyscall6(unix.SYS_UNSHARE, 1, 0, 0, 0, 0, 0) },
	"user":     func(*wavetank.Host) { _ = syscall.Setuid(-1) },
	"unknown":  func(*wavetank.Host) { _, _, _ = syscall.Syscall(9999, 0, 0, 0) },
	"assembly": func(*wavetank.Host) { unix.SyscallNoError(unix.SYS_GETUID, 0, 0, 0) },
	"guess": func(*wavetank.Host) {
		must(unix.Fallocate(int(get(os.Create("file")).Fd()), unix.FALLOC_FL_COLLAPSE_RANGE, 0, 1))
	},
	"pipe": func(*wavetank.Host) {
		reader, writer, _ := os.Pipe()
		time.AfterFunc(time.Second, func() { writer.Close() })
		time.AfterFunc(time.Minute, func() { panic("the reader has missed the end") })
		_, _ = reader.Read(make([]byte, 1))
	},
	"held":            globalLock(&global, 0, &global, 2*time.Second),
	"held_waiting":    globalLock(&global, 0, &global, time.Millisecond),
	"held_by_reader":  globalLock(global.RLocker(), 0, &global, 2*time.Second),
	"held_for_reader": globalLock(&global, 0, global.RLocker(), 2*time.Second),
	"held_by_readers": globalLock(global.RLocker(), 0, global.RLocker(), 2*time.Second),
	"awaited":         globalLock(&global, time.Millisecond, &global, 0),
	"shared": func(*wavetank.Host) {
		if sharedFile == nil {
			sharedFile = get(os.Create("file"))
		}
		_ = sharedFile.Sync()
	},
}

var sharedFile *os.File //wavetank:shared

// What the function main of a server does.
func testHabits(host *wavetank.Host) {
	signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	log.SetOutput(get(os.Create("log")))
	time.Sleep(time.Second)
	log.Print("goes to the trace")
	// Go reads the time zone, and tries out sockets, only in the first run of a process. The digest must not show that.
	host.Send(1, []byte(fmt.Sprint(time.Now().UnixNano(), get(net.Listen("tcp", ":0")).Addr())))
	expect(len(get(os.ReadFile("/data/log"))) == 0 && get(filepath.Abs("log")) == "/data/log")
}

var looksOnce sync.Once //wavetank:shared

// The turns of the servers' starts have the same instant. Only the first run of a process has the first look.
func testWall(host *wavetank.Host) {
	if host.ID == 1 {
		looksOnce.Do(func() { time.Now() })
		time.Sleep(time.Second)
	} else {
		host.Send(1, []byte(fmt.Sprint(time.Now().UnixNano())))
	}
}

// Server 2 crashes once.
func testProcess(host *wavetank.Host) {
	if old, err := os.ReadFile("pid"); err == nil {
		expectError(syscall.Kill(get(strconv.Atoi(string(old))), 0), syscall.ESRCH)
	}
	writeAndSync("pid", []byte(strconv.Itoa(os.Getpid())))
	expect(os.Getpid() > 1<<22, "a real process may have the id", os.Getpid())
	must(get(os.FindProcess(os.Getpid())).Signal(syscall.Signal(0)))
	expect(get(os.Hostname()) == fmt.Sprint("server", host.ID))
	var limit syscall.Rlimit
	must(syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit))
	must(syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit))
	expect(limit.Max == 65536 && os.Getuid() == 1000, "the real process has answered", limit, os.Getuid())
	expect(strings.HasPrefix(string(get(os.ReadFile(fmt.Sprint("/proc/", os.Getpid(), "/status")))), "Name:\tserver\n"))
	must(syscall.Getrusage(syscall.RUSAGE_SELF, new(syscall.Rusage)))
	must(syscall.Munmap(get(syscall.Mmap(-1, 0, 4096, syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_SHARED))))
	get(get(os.Open("/proc/self/fd")).Readdir(0))
	get(get(os.Create(os.DevNull)).WriteString("nothing"))
	begin, now, random := time.Now(), unix.Timespec{}, make([]byte, 8)
	must(unix.Nanosleep(&unix.Timespec{Nsec: 1000}, nil))
	must(unix.ClockGettime(unix.CLOCK_REALTIME, &now))
	expect(time.Since(begin) >= 1000 && time.Since(time.Unix(now.Unix())).Abs() < time.Second, "the clock is real")
	get(unix.Getrandom(random, 0))
	// The digest shows whether these repeat.
	host.Send(1, append(random, get(os.CreateTemp("", "")).Name()...))
	time.Sleep(2 * time.Second)
}

// Server 1 repeats its question, because the network may lose it.
func testUdp(host *wavetank.Host) {
	socket, buffer := get(net.ListenUDP("udp", &net.UDPAddr{Port: 7946})), make([]byte, 4)
	for host.ID != 1 {
		_, _, flags, from, err := socket.ReadMsgUDP(buffer, nil)
		expect(err == nil && flags == syscall.MSG_TRUNC && from.String() == "10.0.0.1:7946", err, flags, from)
		get(socket.WriteTo(buffer, from))
	}
	for string(buffer) != "ping" {
		get(socket.WriteTo([]byte("ping, cut"), get(net.ResolveUDPAddr("udp", "server2:7946"))))
		must(socket.SetReadDeadline(time.Now().Add(time.Second)))
		_, _, _ = socket.ReadFrom(buffer)
	}
}

// The function init has opened the file.
func testRealLog(*wavetank.Host) {
	get(sharedFile.WriteString("a line\n"))
	must(sharedFile.Sync())
}

func deadlock() {
	var mutex sync.Mutex
	mutex.Lock()
	mutex.Lock()
}

type server struct {
	state    wavetank.State
	last     uint64
	host     *wavetank.Host
	requests uint64
}

func init() {
	name := os.Getenv("CASE")
	if name == "files" {
		recordRealFiles()
	}
	if name == "real_log" {
		sharedFile = get(os.Create("real_log"))
	}
	if name == "init_writes" {
		changeFilesAtInit()
	}
	if name == "init_listens" {
		get(net.Listen("tcp", "127.0.0.1:0"))
	}
	if os.Getenv("EXT4") != "" {
		wavetank.ExactFolderSyncs = false
	}
	wavetank.BeginRun = func() { promised = promises{} }
	wavetank.Start = func(host *wavetank.Host) wavetank.Server {
		s := &server{host: host}
		if strings.HasPrefix(name, "entry") {
			must(os.WriteFile("log", []byte("entry"), 0o644))
			s.last = 1
		}
		if name == "start_waits" {
			time.Sleep(time.Second)
		}
		if name == "start_waits" || strings.HasPrefix(name, "error") && promised.lives == 0 { // the trial run sees this
			writeAndSync("first", nil)
		}
		if name == "slow_start" && host.ID == 2 {
			startSlowly()
		}
		go func() {
			if cases[name](host); host.ID == 1 {
				s.state = wavetank.State{Term: 1, Role: wavetank.Leader, Last: s.last}
			}
		}()
		return s
	}
}

func main() {}

func (s *server) Receive(int, []byte)  {}
func (s *server) Look() wavetank.State { return s.state }

// Answers end Wavetank's trial run early.
func (s *server) Request(request uint64, command []byte, _ bool) {
	s.requests++
	s.host.Reply(request, s.host.Apply(s.requests, command))
}

func (s *server) Entry(uint64) (uint64, []byte) {
	if os.Getenv("CASE") == "entry_writes" {
		must(os.Remove("log"))
	}
	return 1, get(os.ReadFile("log"))
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func get[T any](value T, err error) T {
	must(err)
	return value
}

func expect(isTrue bool, words ...interface{}) {
	if !isTrue {
		panic(fmt.Sprintln(words...))
	}
}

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
	"sync"
	"syscall"
	"time"
	"wavetank"
)

// Each server runs the function. That of server 1 decides.
var cases = map[string]func(host *wavetank.Host){
	"conn": testConn, "streams": testStreams, "reset": testReset, "http": testHTTP, "files": testFiles, "crashes": testCrashes,
	"program_habits": testHabits,

	"udp":     func(*wavetank.Host) { _, _ = net.Dial("udp", "127.0.0.1:9") },
	"name":    func(*wavetank.Host) { _, _ = net.Dial("tcp", "nobody.invalid:9") },
	"program": func(*wavetank.Host) { _ = exec.Command("/usr/bin/true").Run() },
	"times":   func(*wavetank.Host) { _ = syscall.Utimes("out", make([]syscall.Timeval, 2)) },
	"parent":  func(*wavetank.Host) { _, _ = os.ReadFile("/usr/../missing") },
	"mmap": func(*wavetank.Host) {
		_, _ = syscall.Mmap(int(get(os.Create("file")).Fd()), 0, 4096, syscall.PROT_READ, syscall.MAP_SHARED)
	},
	"shared": func(*wavetank.Host) {
		if sharedFile == nil {
			sharedFile = get(os.Create("file"))
		}
		_ = sharedFile.Sync()
	},

	// These run without OwnSocketsAndFiles.
	"real_file":   func(*wavetank.Host) { must(os.WriteFile("real", nil, 0o644)) },
	"real_socket": func(*wavetank.Host) { must(get(net.Listen("tcp", "127.0.0.1:0")).Close()); deadlock() },
}

var sharedFile *os.File

// What the function main of a server does.
func testHabits(host *wavetank.Host) {
	signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	log.SetOutput(get(os.Create("log")))
	time.Sleep(time.Second)
	log.Print("goes to the trace")
	// Go reads the time zone, and tries out sockets, only in the first run of a process. The digest must not show that.
	host.Send(1, []byte(fmt.Sprint(time.Now().UnixNano(), get(net.Listen("tcp", ":0")).Addr())))
	expect(len(get(os.ReadFile("/data/log"))) == 0 && get(filepath.Abs("log")) == "/data/log")
	var mutex sync.Mutex
	for until := time.Now().Add(time.Second); time.Now().Before(until); mutex.Unlock() {
		mutex.Lock()
	}
}

func deadlock() {
	var mutex sync.Mutex
	mutex.Lock()
	mutex.Lock()
}

type server struct{ state wavetank.State }

func init() {
	name := os.Getenv("CASE")
	if name == "files" {
		recordRealFiles()
	}
	wavetank.OwnSocketsAndFiles = name != "real_file" && name != "real_socket"
	wavetank.BeginRun = func() { promised = promises{} }
	wavetank.Start = func(host *wavetank.Host) wavetank.Server {
		s := &server{}
		go func() {
			if cases[name](host); host.ID == 1 {
				s.state = wavetank.State{Term: 1, Role: wavetank.Leader}
			}
		}()
		return s
	}
}

func main() {}

func (s *server) Receive(int, []byte)          {}
func (s *server) Request(uint64, []byte, bool) {}
func (s *server) Look() wavetank.State         { return s.state }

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

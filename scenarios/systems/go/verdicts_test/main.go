// Habits of correct programs that look like bugs, and the bugs that they look like. It is no Raft. The variable HABIT
// chooses what its goroutines do.
package main

import (
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
	"wavetank"

	"example.org/table"
)

type server struct {
	host           *wavetank.Host
	state          wavetank.State
	ofTerm, ofLog  sync.Mutex
	isReady, spins int32
	ready          chan bool
	requests       uint64
}

var habit, hasBug = os.Getenv("HABIT"), os.Getenv("BUG") != ""

func init() {
	wavetank.Start = func(host *wavetank.Host) wavetank.Server {
		s := &server{host: host, state: wavetank.State{Term: 1}, ready: make(chan bool)}
		time.AfterFunc(100*time.Millisecond, func() { atomic.StoreInt32(&s.isReady, 1); close(s.ready) })
		switch habit {
		case "goroutines", "mutexes", "nobody":
			go s.repeat(3*time.Millisecond, &s.ofLog, func() { s.state.Last++ })
			go s.repeat(20*time.Millisecond, &s.ofTerm, s.changeTerm)
		default:
			go func() {
				s.wait()
				s.host.Log("done")
				if s.state.Term++; hasBug {
					s.state.Role = wavetank.Leader
				}
			}()
		}
		return s
	}
}

func main() {}

func (s *server) wait() {
	switch habit {
	case "atomic":
		s.ofLog.Lock()
		defer s.ofLog.Unlock()
		for atomic.LoadInt32(&s.isReady) == 0 {
		}
	case "select":
		for ; ; s.spins++ {
			select {
			case <-s.ready:
				return
			default:
			}
		}
	case "goto":
	again:
		if atomic.LoadInt32(&s.isReady) == 0 {
			goto again
		}
	case "yield":
		for atomic.LoadInt32(&s.isReady) == 0 {
			runtime.Gosched()
		}
	case "foreign_loop":
		table.Await(&s.isReady)
	case "endless":
		s.ofLog.Lock()
		for s.state.Last < 1 {
		}
	case "computes":
		for atomic.AddInt32(&s.spins, 1) < 1<<22+8000 {
		}
	case "foreign_state":
		table.Put(s.host.ID)
		<-s.ready
	case "foreign_cache":
		table.Square(s.host.ID)
		<-s.ready
	}
}

func (s *server) repeat(pause time.Duration, mutex *sync.Mutex, change func()) {
	for {
		s.sleep(pause)
		switch habit {
		case "goroutines":
			change()
		case "mutexes":
			go func() { mutex.Lock(); change(); mutex.Unlock() }()
		case "nobody":
			go change()
		}
	}
}

// Wavetank looks at a server when it has used its host.
func (s *server) sleep(length time.Duration) {
	time.Sleep(length)
	s.host.Log("awake")
}

// In the middle, all servers seem to lead the same term.
//
//go:noinline
func (s *server) changeTerm() {
	s.state.Role = wavetank.Leader
	s.sleep(15 * time.Millisecond)
	if s.state.Term++; !hasBug || s.state.Term < 8 {
		s.state.Role = wavetank.Follower
	}
}

func (s *server) Look() wavetank.State { return s.state }

func (s *server) Receive(int, []byte) {}

// Answers end Wavetank's trial run early.
func (s *server) Request(request uint64, command []byte, _ bool) {
	s.requests++
	s.host.Reply(request, s.host.Apply(s.requests, command))
}

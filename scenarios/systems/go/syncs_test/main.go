// Goroutines that sync with a mutex, just beside it, or without one. It is no Raft. The variable HABIT chooses what they do.
package main

import (
	"os"
	"sync"
	"time"
	"wavetank"
)

type server struct {
	host     *wavetank.Host
	mutex    sync.Mutex
	disk     sync.Mutex
	peer     sync.Mutex
	kept     sync.Mutex // for ever, as that of an idle connection
	state    wavetank.State
	terms    []uint64 // of the entries
	requests uint64
	asked    chan chan wavetank.State
}

var habit = os.Getenv("HABIT")

func init() {
	wavetank.JudgeDuringSyncs = os.Getenv("JUDGE") != ""
	wavetank.Start = func(host *wavetank.Host) wavetank.Server {
		s := &server{host: host, state: wavetank.State{Term: 1, First: 1}, asked: make(chan chan wavetank.State)}
		go s.answer()
		go s.call()
		go func() {
			for os.Getenv("TICKS") != "" { // each turn ends with a look
				time.Sleep(10 * time.Millisecond)
			}
		}()
		for i := 0; i == 0 || i < 3 && os.Getenv("CONTENDED") != ""; i++ {
			go func() {
				for time.Sleep(time.Millisecond); habit == "unlocks"; time.Sleep(time.Millisecond) {
					s.syncUnlocked()
				}
				if habit == "takes_back" {
					s.takeBack()
				}
				if os.Getenv("OWNER") != "" {
					s.own()
				}
				for habit != "rests" {
					s.appendEntry()
				}
			}()
		}
		return s
	}
}

func main() {}

func (s *server) syncUnlocked() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.mutex.Unlock()
	s.store()
	s.mutex.Lock()
}

// One goroutine owns the state. It always finds its next job at once, unless OWNER is "idles".
// Its loop is deeper in its stack than its first wait.
//
//go:noinline
func (s *server) own() {
	jobs := make(chan bool)
	if os.Getenv("OWNER") == "idles" {
		for range time.Tick(20 * time.Millisecond) {
			s.change()
		}
	}
	close(jobs)
	for {
		<-jobs
		s.change()
	}
}

// A leader shows an entry between two jobs, and removes it again. With SENDS, it has acted on that entry.
func (s *server) takeBack() {
	s.terms = []uint64{1, 1}
	for job := 1; ; job++ {
		time.Sleep(10 * time.Millisecond)
		s.host.Log("awake")
		if s.state.Last = 1; job == 40 {
			s.state.Last = 2
		}
		if s.host.ID == 1 && (job != 40 || os.Getenv("SENDS") != "") {
			s.state.Role = wavetank.Leader
			s.host.Send(2, nil)
		}
	}
}

func (s *server) store() {
	if length, err := time.ParseDuration(os.Getenv("WRITER")); err == nil { // a timer or a call, and no sync
		if s.state.Last == 10 {
			length *= 100 // several election timeouts
		}
		time.Sleep(length)
		s.host.Log("awake") // Wavetank looks at a server when it has used its host
		return
	}
	if os.Getenv("WRITER") == "locks" {
		s.disk.Lock()
		defer s.disk.Unlock()
	}
	if os.Getenv("WRITER") == "groups" {
		time.Sleep(2 * time.Millisecond)
	}
	s.host.Write("file", 0, []byte{1})
	s.host.Sync()
}

// During the sync, the log lacks its last entry. The next sync begins at once.
func (s *server) appendEntry() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.change()
}

//go:noinline
func (s *server) change() {
	if s.state.Last == 300 { // in Wavetank's trial run, syncs take no time
		select {}
	}
	if os.Getenv("EARLY") != "" {
		time.Sleep(time.Millisecond)
	}
	s.state.Last++
	if os.Getenv("WRITER") == "" {
		s.store()
	} else {
		stored := make(chan bool)
		go func() { s.store(); close(stored) }()
		<-stored
	}
	s.terms = append(s.terms, 1)
	if s.state.Role = wavetank.Follower; habit == "leads" && s.isLeading() {
		s.state.Role = wavetank.Leader
	}
}

// For one state. Of an owner without a pause, Wavetank sees every second one.
func (s *server) isLeading() bool {
	return s.state.Last == 20 || s.state.Last == 21 && os.Getenv("OWNER") != ""
}

func (s *server) answer() {
	if os.Getenv("NO_CONNECTION") == "" {
		s.kept.Lock()
	}
	for to := range s.asked {
		to <- s.state
	}
}

// Takes a mutex just when the state changes, as for a call to another server, and keeps it for the time in CALL.
func (s *server) call() {
	if length, err := time.ParseDuration(os.Getenv("CALL")); err == nil {
		for time.Sleep(time.Millisecond); ; {
			s.peer.Lock()
			time.Sleep(length)
			s.peer.Unlock()
		}
	}
}

func (s *server) Look() wavetank.State {
	if os.Getenv("LOCKS") != "" {
		s.mutex.Lock()
		defer s.mutex.Unlock()
	}
	switch habit {
	case "look_reads_log":
		if s.state.Last > 0 {
			s.state.Term = s.terms[s.state.Last-1]
		}
	case "look_panics":
		panic("on purpose")
	case "look_waits":
		<-make(chan int)
	case "look_asks":
		answer := make(chan wavetank.State)
		s.asked <- answer
		return <-answer
	}
	return s.state
}

func (s *server) Entry(index uint64) (uint64, []byte) {
	if habit == "entry_waits" {
		<-make(chan int)
	}
	return s.terms[index-1], nil
}

func (s *server) Receive(int, []byte) {}

// Answers end Wavetank's trial run early.
func (s *server) Request(request uint64, command []byte, _ bool) {
	s.requests++
	s.host.Reply(request, s.host.Apply(s.requests, command))
}

// Goroutines that sync with a mutex, or just beside it. It is no Raft. The variable HABIT chooses what they do.
package main

import (
	"os"
	"sync"
	"time"
	"wavetank"
)

type server struct {
	host  *wavetank.Host
	mutex sync.Mutex
	disk  sync.Mutex
	peer  sync.Mutex
	kept  sync.Mutex // for ever, as that of an idle connection
	state wavetank.State
	terms []uint64 // of the entries
	asked chan chan wavetank.State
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
				for time.Sleep(time.Millisecond); habit == "unlocks"; {
					s.syncUnlocked()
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

func (s *server) store() {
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
	if s.state.Role = wavetank.Follower; habit == "leads" && s.state.Last == 20 { // until the end of the next change
		s.state.Role = wavetank.Leader
	}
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
	switch habit {
	case "look_locks":
		s.mutex.Lock()
		defer s.mutex.Unlock()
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

func (s *server) Receive(int, []byte)          {}
func (s *server) Request(uint64, []byte, bool) {}

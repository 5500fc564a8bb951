// A library that hangs: one goroutine waits for a mutex, and its owner never stops.
package main

import (
	"sync"
	"time"
	"wavetank"
)

type server struct{ mutex sync.Mutex }

func init() {
	wavetank.Start = func(*wavetank.Host) wavetank.Server {
		s := &server{}
		go s.spin()
		return s
	}
}

func main() {}

func (s *server) spin() {
	s.mutex.Lock()
	go s.await()
	time.Sleep(time.Millisecond)
	for i, step := 0, 0; i < 1; i += step { // the kit does not count such a loop
	}
}

func (s *server) await() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
}

func (s *server) Receive(int, []byte)          {}
func (s *server) Request(uint64, []byte, bool) {}
func (s *server) Look() wavetank.State         { return wavetank.State{} }

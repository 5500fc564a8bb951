// Goroutines that measure whether they are held up, and one that changes the state in two steps.
package main

import (
	"container/list"
	"fmt"
	"os"
	"sync"
	"time"
	"wavetank"
)

type server struct {
	host  *wavetank.Host
	state wavetank.State
	seen  map[string]bool

	handed sync.Mutex // from one goroutine to another
	terms  []uint64   // of the entries from state.First on
}

var global sync.Mutex

func init() {
	wavetank.HoldUpPackages = []string{"main" + os.Getenv("TYPO")}
	wavetank.Start = func(host *wavetank.Host) wavetank.Server {
		s := &server{host: host, seen: map[string]bool{}, state: wavetank.State{First: 1}}
		s.watchAll()
		go s.changeInTwoSteps()
		switch os.Getenv("HABIT") {
		case "cache":
			go fillLockedCache()
		case "wrong_entry":
			return wrongEntry{s}
		case "wrong_order":
			return wrongOrder{s}
		case "own_entry":
			return ownEntry{s}
		}
		return s
	}
}

type (
	wrongEntry struct{ *server }
	wrongOrder struct{ *server }
	ownEntry   struct{ *server }
)

func (wrongEntry) Entry(int) (uint64, []byte)            { return 0, nil }
func (*wrongOrder) Order(uint64, wavetank.Order, int)    {}
func (ownEntry) Entry(int) (entry []byte, missing error) { return nil, nil }

var lockedCache = list.New() //wavetank:shared

func fillLockedCache() {
	for mutex := new(sync.Mutex); lockedCache.Len() < 50; time.Sleep(time.Millisecond) {
		mutex.Lock()
		lockedCache.PushBack(mutex)
		mutex.Unlock()
	}
}

func main() {}

func (s *server) watchAll() {
	var inner, outer, twice, plain sync.Mutex
	var shared sync.RWMutex
	var ofLibrary sync.Map
	channel, other := make(chan int, 1), make(chan int, 1)
	s.watch("lock", func() { plain.Lock(); defer plain.Unlock() })
	s.watch("write lock", func() { shared.Lock(); defer shared.Unlock() })
	s.watch("read lock", func() { shared.RLock(); defer shared.RUnlock() })
	s.watch("send", func() { channel <- 1; <-channel })
	s.watch("select", func() {
		select {
		case other <- 1:
			<-other
		case <-make(chan int):
		}
	})
	s.watch("start", func() {
		done := make(chan int)
		go close(done)
		<-done
	})
	s.watch("another package", func() { ofLibrary.Store(list.New(), 1) })
	s.watch("global", func() { global.Lock(); defer global.Unlock() })
	s.watch("nothing", func() {
		done := make(chan int)
		s.handed.Lock()
		go func() { defer close(done); defer s.handed.Unlock() }()
		<-done
	})
	s.watch("nothing", func() {
		outer.Lock()
		defer outer.Unlock()
		s.measure("with a mutex", func() { inner.Lock(); defer inner.Unlock() })
	})
	s.watch("nothing", func() {
		for i := 0; i < 2; i++ {
			func() { twice.Lock(); defer twice.Unlock() }()
		}
	})
}

func (s *server) watch(name string, deed func()) {
	go func() {
		for {
			time.Sleep(10 * time.Millisecond)
			fillCache(name)
			s.measure(name, deed)
		}
	}()
}

var cache = map[string]int{"": 0} //wavetank:shared

// Like many libraries, this walks over a map only in the first run of a process.
func fillCache(name string) {
	if cache[name] == 0 {
		size := 0
		for range cache {
			size++
		}
		cache[name] = size
	}
}

// The two looks at the clock take some nanoseconds themselves.
func (s *server) measure(name string, deed func()) {
	begin := time.Now()
	if deed(); time.Since(begin) >= time.Microsecond && !s.seen[name] {
		s.seen[name] = true
		fmt.Printf("delayed: %s.\n", name)
	}
}

// In between, all servers seem to lead the same term, and the log lacks its last entry.
func (s *server) changeInTwoSteps() {
	var mutex sync.Mutex
	for {
		time.Sleep(10 * time.Millisecond)
		s.state.Term, s.state.Role = 1, wavetank.Leader
		s.state.Last++
		mutex.Lock()
		s.state.Role, s.terms = wavetank.Follower, append(s.terms, 1)
		mutex.Unlock()
	}
}

func (s *server) Entry(index uint64) (uint64, []byte) {
	s.handed.Lock()
	defer s.handed.Unlock()
	return s.terms[index-1], nil
}

func (s *server) Watch() {
	mutex := new(sync.Mutex)
	s.measure("watch", func() { mutex.Lock(); defer mutex.Unlock() })
}

func (s *server) Receive(int, []byte)          {}
func (s *server) Request(uint64, []byte, bool) {}
func (s *server) Look() wavetank.State         { return s.state }

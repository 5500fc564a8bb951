// A server that uses each part of Go whose order or result differs from run to run outside of the simulation. What it
// sees decides how long it sleeps, so the digest of a run depends on all of it.
package main

import (
	"context"
	crypto "crypto/rand"
	"fmt"
	"hash/crc32"
	"hash/maphash"
	"math/rand"
	"runtime/pprof"
	"sync"
	"time"
	"wavetank"
)

// Each returns what it has seen. That must not be the same each time.
type exercise struct {
	name string
	run  func() string
}

var generator = rand.New(rand.NewSource(time.Now().UnixNano()))

var exercises = []exercise{
	{"small map", func() string { return walk(5) }},
	{"large map", func() string { return walk(2000) }},
	{"select", choose},
	{"timers", race},
	{"sync", share},
	{"context", cancel},
	{"math/rand", func() string { return fmt.Sprint(rand.Int63(), read(rand.Read)) }},
	{"global generator", func() string { return fmt.Sprint(generator.Int63(), read(generator.Read)) }},
	{"crypto/rand", func() string { return read(crypto.Read) }},
	{"maphash", func() string { return fmt.Sprint(maphash.String(maphash.MakeSeed(), "key")) }},
}

type server struct{ crashed *bool }

func (server) Receive(int, []byte)          {}
func (server) Request(uint64, []byte, bool) {}
func (server) Look() wavetank.State         { return wavetank.State{} }

//wavetank:shared
var (
	running = map[int]server{}
	garbage []byte // so much that it is collected in each run
	once    sync.Once
)

func init() { wavetank.Start = start }

func main() {}

func start(host *wavetank.Host) wavetank.Server {
	if before, ok := running[host.ID]; ok {
		*before.crashed = true
	}
	s := server{new(bool)}
	running[host.ID] = s
	go pprof.Do(context.Background(), pprof.Labels("job", "exercises"), func(context.Context) { s.work(host) })
	go func() {
		for range time.Tick(7 * time.Millisecond) {
			s.checkAlive()
		}
	}()
	time.AfterFunc(300*time.Millisecond, s.checkAlive)
	return s
}

func (s server) checkAlive() {
	if *s.crashed {
		panic("a goroutine continues after its server has crashed")
	}
}

func (s server) work(host *wavetank.Host) {
	// As the caches of encoding/json: only the first run of a process makes this map.
	once.Do(func() { garbage = []byte(fmt.Sprint(len(filled(20)))) })
	for _, e := range exercises {
		results := map[string]bool{}
		for round := 0; round < 20; round++ {
			began := time.Now().UnixNano()
			result := e.run()
			results[result] = true
			sum := crc32.ChecksumIEEE([]byte(result))
			fmt.Println(e.name, sum)
			garbage = make([]byte, 256<<10)
			time.Sleep(time.Duration(1 + (int64(sum)+began)%1e6))
			s.checkAlive()
			host.Send(host.ID%host.Servers+1, []byte(e.name))
		}
		if len(results) == 1 {
			panic(e.name + " gives the same result each time")
		}
	}
	fmt.Println("all exercises are done")
}

func read(from func([]byte) (int, error)) string {
	bytes := make([]byte, 11)
	if _, err := from(bytes); err != nil {
		panic(err)
	}
	return string(bytes)
}

func filled(size int) map[string]int {
	m := map[string]int{}
	for i := 0; i < size; i++ {
		m[fmt.Sprint(i)] = i
	}
	return m
}

func walk(size int) string {
	onStack := map[int]int{} // compiled code chooses its hash number
	for _, value := range filled(size) {
		onStack[value] = len(onStack)
	}
	var seen []int
	for key, place := range onStack {
		seen = append(seen, key, place)
	}
	return fmt.Sprint(seen)
}

func choose() (seen string) {
	ready := make(chan bool)
	close(ready)
	for i := 0; i < 16; i++ {
		select {
		case <-ready:
			seen += "a"
		case <-ready:
			seen += "b"
		}
	}
	return seen
}

// Starts goroutines, and returns the order in which they end.
func together(count int, job func(number int)) string {
	var group sync.WaitGroup
	var order []int
	for i := 0; i < count; i++ {
		group.Add(1)
		go func(number int) {
			defer group.Done()
			job(number)
			order = append(order, number)
		}(i)
	}
	group.Wait()
	return fmt.Sprint(order)
}

// Many timers end at the same time. None is early, or later than the timer slack of Linux allows.
func race() string {
	const slack, timeOfCalls = 50 * time.Microsecond, 5 * time.Microsecond // other servers call their host meanwhile
	return together(12, func(number int) {
		wait := time.Duration(1+rand.Intn(3)) * 100 * time.Microsecond
		began := time.Now()
		timer, ticker, called := time.NewTimer(time.Hour), time.NewTicker(wait), make(chan bool, 1)
		defer ticker.Stop()
		timer.Reset(wait)
		time.AfterFunc(wait, func() { called <- true })
		select {
		case <-timer.C:
		case <-ticker.C:
		case <-called:
		}
		if waited := time.Since(began); waited < wait || waited > wait+slack+timeOfCalls {
			panic(fmt.Sprintf("a timer of %v has ended after %v", wait, waited))
		}
	})
}

func share() string {
	var mutex sync.RWMutex
	var shared sync.Map
	order := together(12, func(number int) {
		lock := mutex.RLocker()
		if rand.Intn(2) == 0 {
			lock = &mutex
		}
		lock.Lock()
		defer lock.Unlock()
		time.Sleep(20 * time.Microsecond)
		shared.Store(number, true)
	})
	shared.Range(func(key, _ interface{}) bool {
		order += fmt.Sprint(" ", key)
		return true
	})
	return order
}

func cancel() string {
	parent, stop := context.WithTimeout(context.Background(), 200*time.Microsecond)
	defer stop()
	return together(30, func(int) {
		time.Sleep(time.Duration(rand.Intn(100)) * time.Microsecond)
		child, stop := context.WithCancel(parent)
		defer stop()
		<-child.Done()
	})
}

// Each case changes a global variable. All but the first then crash.
package main

import (
	"encoding/gob"
	"log"
	"os"
	"sync"
	"sync/atomic"
	"time"
	"wavetank"
)

var (
	table     = map[string]*struct{ term int }{"mine": {}}
	isBusy    bool
	fileMutex sync.Mutex

	started    int
	sent       int64
	output     *log.Logger
	buffers    = sync.Pool{New: func() interface{} { return new([]byte) }}
	registered sync.Once
	squares    = map[int]int{} //wavetank:shared
)

func crashesAfter(change func(host *wavetank.Host)) func(*wavetank.Host) {
	return func(host *wavetank.Host) {
		change(host)
		time.Sleep(time.Second)
		panic("a bug")
	}
}

func init() {
	cases["two_globals"] = func(*wavetank.Host) {
		isBusy = true
		for i := 0; i < 100; i++ {
			time.Sleep(time.Millisecond)
		}
		table["mine"].term += len(table)
	}
	cases["global_table"] = crashesAfter(func(*wavetank.Host) { table["mine"].term += len(table) })
	cases["global_for_a_while"] = crashesAfter(func(*wavetank.Host) {
		if !isBusy {
			isBusy = true
			for i := 0; i < 100; i++ {
				time.Sleep(time.Millisecond)
			}
			isBusy = false
		}
	})
	cases["global_mutex"] = crashesAfter(func(*wavetank.Host) {
		fileMutex.Lock()
		defer fileMutex.Unlock()
		time.Sleep(time.Millisecond)
	})
	cases["harmless_globals"] = crashesAfter(func(host *wavetank.Host) {
		fileMutex.Lock()
		defer fileMutex.Unlock()
		started++
		atomic.AddInt64(&sent, 1)
		output = log.New(os.Stderr, "", 0)
		output.Printf("%d %d", started, sent)
		expect(output != nil)
		buffers.Put(buffers.Get())
		registered.Do(func() { gob.Register(time.Time{}) })
		squares[host.ID] = len(squares)
	})
}

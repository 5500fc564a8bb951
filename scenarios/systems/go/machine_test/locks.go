package main

import (
	"sync"
	"time"
	"wavetank"
)

var first sync.Once //wavetank:shared

// Loops that wait without sleeping.
func testPolling(host *wavetank.Host) {
	var one, other sync.Mutex
	var shared sync.RWMutex
	time.Sleep(time.Millisecond)
	first.Do(func() {}) // takes a lock only in the first run of a process
	for _, look := range []func(){
		func() { one.Lock(); one.Unlock() },
		func() { shared.RLock(); shared.RUnlock() },
		func() { one.Lock(); one.Unlock(); other.Lock(); other.Unlock() },
		func() { expect(one.TryLock()); one.Unlock() },
		func() { expect(shared.TryRLock()); shared.RUnlock() },
		func() {
			one.Lock()
			shared.RLock()
			shared.RUnlock()
			shared.RLock()
			shared.RUnlock()
			one.Unlock()
		},
	} {
		isOver := false
		time.AfterFunc(100*time.Millisecond, func() {
			expect(one.TryLock(), "a loop sleeps while it holds a lock")
			one.Unlock()
			isOver = true
		})
		for !isOver {
			look()
		}
		host.Send(1, []byte(time.Now().Format(time.RFC3339Nano)))
	}
	one.Lock()
	for until := time.Now().Add(100 * time.Millisecond); time.Now().Before(until); other.Unlock() {
		other.Lock()
	}
}

var global sync.RWMutex

// Server 2 crashes after 1 s. In its first life it asks for `ofCrashed`, and server 1 asks for `ofOther`.
func globalLock(ofCrashed sync.Locker, crashedAt time.Duration, ofOther sync.Locker, otherAt time.Duration) func(
	*wavetank.Host) {
	return func(host *wavetank.Host) {
		if host.ID == 1 {
			time.Sleep(otherAt)
			ofOther.Lock()
			time.Sleep(2 * time.Second)
			ofOther.Unlock()
		} else if host.ID == 2 && promised.lives == 0 {
			promised.lives++
			time.Sleep(crashedAt)
			ofCrashed.Lock()
		}
	}
}

var ownLocks [4]sync.Mutex

// Each start replaces the mutex that the crash has left locked.
func testOwnLocks(host *wavetank.Host) {
	ownLocks[host.ID] = sync.Mutex{}
	own := &ownLocks[host.ID]
	own.Lock()
	time.AfterFunc(time.Millisecond, own.Unlock)
	own.Lock()
	time.Sleep(2 * time.Second)
}

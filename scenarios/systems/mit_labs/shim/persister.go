package raft

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"path"
	"runtime"
	"strings"
	"sync"
	"wavetank"

	wavetankChecks "course/checks"
)

// A Persister keeps a server's state on its disk. Two files take turns, so that a crash leaves the
// older state if the newer one is not complete. A file has a checksum of the rest, a number that grows, and the
// size of the Raft's state (8 bytes each, little endian), then this state, then the snapshot.
//
// As in the course, Save does not wait for the disk. Instead, what the server tells others does.
type Persister struct {
	host           *wavetank.Host
	mu             sync.RWMutex // for the methods that a student's own persister.go has
	number         uint64
	raftstate      []byte
	snapshot       []byte
	saves, durable int       // counts
	newest         [2][]byte // state and snapshot
	onDisk         []byte
	written        []byte        // the memory of the last write
	synced         chan struct{} // is closed when the present write ends; nil if there is none
}

const persisterHead = 24

var persisterFiles = [2]string{"state0", "state1"}

func callerOfPersister() string {
	_, own, _, _ := runtime.Caller(0)
	var stack [8]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(1, stack[:])])
	for {
		if frame, more := frames.Next(); frame.File != own && !strings.Contains(frame.Function, "Persister)") || !more {
			return fmt.Sprintf("%s at %s:%d", path.Base(frame.Function), path.Base(frame.File), frame.Line)
		}
	}
}

// OpenPersister reads what is on the disk.
func OpenPersister(host *wavetank.Host) *Persister {
	p := &Persister{host: host}
	for _, file := range persisterFiles {
		var data []byte
		for asked := 0; len(data) == asked; asked += asked + 4096 {
			data = append(data, host.Read(file, int64(asked), asked+4096)...)
		}
		if len(data) < persisterHead || binary.LittleEndian.Uint64(data) != uint64(crc32.ChecksumIEEE(data[8:])) {
			continue
		}
		if number := binary.LittleEndian.Uint64(data[8:]); number > p.number {
			size := binary.LittleEndian.Uint64(data[16:])
			p.number = number
			p.raftstate = data[persisterHead : persisterHead+size]
			p.snapshot = p.copyOf(data[persisterHead+size:])
		}
	}
	p.newest = [2][]byte{p.raftstate, p.snapshot}
	wavetankChecks.OnSave(host.ID, p.raftstate, true)
	return p
}

func (p *Persister) copyOf(data []byte) []byte {
	if len(data) == 0 && wavetankChecks.Year.ReadsNil {
		return nil
	}
	return append([]byte{}, data...)
}

// Save copies its arguments, like the other methods.
func (p *Persister) Save(state []byte, snapshot []byte) { p.save(p.copyOf(state), p.copyOf(snapshot)) }

// A student's own method may change the bytes in place, and may keep them. It defers the result.
func (p *Persister) beginChange() (end func()) {
	p.raftstate, p.snapshot = p.copyOf(p.raftstate), p.copyOf(p.snapshot)
	return func() { p.save(p.copyOf(p.raftstate), p.copyOf(p.snapshot)) }
}

// Keeps its arguments.
func (p *Persister) save(state []byte, snapshot []byte) {
	p.raftstate, p.snapshot = state, snapshot
	if len(snapshot) == 0 && len(p.newest[1]) > 0 {
		wavetankChecks.OnErase(p.host.ID, callerOfPersister())
	}
	if len(snapshot) > 0 {
		wavetankChecks.OnSavedSnapshot()
	}
	if !bytes.Equal(state, p.newest[0]) || !bytes.Equal(snapshot, p.newest[1]) {
		p.newest = [2][]byte{state, snapshot}
		wavetankChecks.OnSave(p.host.ID, p.newest[0], false)
		p.saves++
		p.beginWrite()
	}
	wavetankChecks.Hesitate()
}

// One write after the other, so that a crash cannot damage both files.
func (p *Persister) beginWrite() {
	if p.synced == nil && p.durable < p.saves {
		p.synced = make(chan struct{})
		go p.write(p.saves, p.newest[0], p.newest[1])
	}
}

// AwaitDisk returns when all that was saved so far is durable; or when `enough` is, unless that is nil.
func (p *Persister) AwaitDisk(enough []byte) {
	for saves := p.saves; p.durable < saves && (enough == nil || !bytes.Contains(p.onDisk, enough)); {
		<-p.synced
	}
}

func (p *Persister) write(saves int, state []byte, snapshot []byte) {
	p.number++
	data := append(p.written[:0], make([]byte, persisterHead)...)
	binary.LittleEndian.PutUint64(data[8:], p.number)
	binary.LittleEndian.PutUint64(data[16:], uint64(len(state)))
	data = append(append(data, state...), snapshot...)
	p.written = data
	binary.LittleEndian.PutUint64(data, uint64(crc32.ChecksumIEEE(data[8:])))
	file := persisterFiles[p.number%2]
	p.host.Truncate(file, int64(len(data)))
	p.host.Write(file, 0, data)
	p.host.Sync()
	close(p.synced)
	p.durable, p.onDisk, p.synced = saves, state, nil
	p.beginWrite()
}

// SaveStateAndSnapshot is Save until 2022.
func (p *Persister) SaveStateAndSnapshot(state []byte, snapshot []byte) {
	p.save(p.copyOf(state), p.copyOf(snapshot))
}

// SaveRaftState keeps the snapshot.
func (p *Persister) SaveRaftState(state []byte) {
	state = p.copyOf(state)
	p.save(state, p.snapshot)
}

// SaveSnapshot keeps the state.
func (p *Persister) SaveSnapshot(snapshot []byte) {
	snapshot = p.copyOf(snapshot)
	p.save(p.raftstate, snapshot)
}

// ReadRaftState returns the state that was saved last.
func (p *Persister) ReadRaftState() []byte { return p.copyOf(p.raftstate) }

// ReadSnapshot returns the snapshot that was saved last.
func (p *Persister) ReadSnapshot() []byte { return p.copyOf(p.snapshot) }

// RaftStateSize returns its size in bytes.
func (p *Persister) RaftStateSize() int { return len(p.raftstate) }

// SnapshotSize returns its size in bytes.
func (p *Persister) SnapshotSize() int { return len(p.snapshot) }

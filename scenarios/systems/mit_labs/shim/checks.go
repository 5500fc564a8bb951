package main

import (
	"bytes"
	"fmt"
	"wavetank"
)

// The course's tester allows a Raft state of 2,000 bytes, which is less than so many of its entries.
const entriesKeptMax = 200

// What the tester of the course checks at one server, besides the oracles of Wavetank.
type checks struct {
	host     *wavetank.Host
	started  map[clientCommand]int // the index that Start has returned
	commands map[int]clientCommand // that were applied, by index
	cause    string                // of the present applied index, if that is a snapshot
}

func newChecks(host *wavetank.Host) *checks {
	return &checks{host: host, started: map[clientCommand]int{}, commands: map[int]clientCommand{}}
}

func (c *checks) fail(format string, values ...interface{}) {
	c.host.Fail("breaks a rule of the course: " + fmt.Sprintf(format, values...))
}

func (c *checks) onCommand(applied int, index int, entry interface{}) {
	if index != applied+1 {
		c.fail("apply out of order: it sends CommandIndex %d on applyCh, but %d is next%s", index, applied+1, c.cause)
	}
	c.cause = ""
	command, ok := entry.(clientCommand)
	if !ok {
		return
	}
	c.commands[index] = command
	if promised, ok := c.started[command]; ok && promised != index {
		c.fail("Start has returned index %d for a command that it applies at index %d", promised, index)
	}
}

// `index` is what the snapshot itself says, and `claimed` is the SnapshotIndex of its ApplyMsg.
func (c *checks) onSnapshot(applied int, index int, claimed int) {
	if index != claimed {
		c.fail("it sends a snapshot of index %d on applyCh with SnapshotIndex %d", index, claimed)
	}
	c.cause = fmt.Sprintf(", after the snapshot of index %d", index)
	if index < applied {
		c.cause += fmt.Sprintf(", which took the state back from %d", applied)
	}
}

func (c *checks) onLeader(term int) {
	if term < 1 {
		c.fail("GetState says that it leads term %d, but the first term is 1", term)
	}
}

// The Persister has this state, and a snapshot of this index.
func (c *checks) onSaved(state []byte, index int) {
	old := index - entriesKeptMax
	if command, ok := c.commands[old]; ok && bytes.Contains(state, []byte(command)) {
		c.fail("log size too large: it has saved the snapshot of index %d, and still entry %d", index, old)
	}
}

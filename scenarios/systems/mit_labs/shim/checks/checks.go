// The part of the adapter that needs no solution to compile.
package main

import (
	"bytes"
	"fmt"
	"wavetank"
)

// The course's tester allows a Raft state of 2,000 bytes, which is less than so many of its entries.
const entriesKeptMax = 200

// A clientCommand can be compared, as the commands of the course's tester can. Its type tells it from the
// entries that a Raft appends itself.
type clientCommand string

// String is what a solution prints.
func (c clientCommand) String() string { return fmt.Sprint("request ", wavetank.RequestOf([]byte(c))) }

// What the tester of the course checks at one server, besides the oracles of Wavetank.
type checks struct {
	host     *wavetank.Host
	started  map[clientCommand]int // the index that Start has returned
	terms    map[int]int           // that Start has returned, by index
	foreign  []foreignEntry        // that are not judged yet
	commands map[int]clientCommand // that were applied, by index
	cause    string                // of the present applied index, if that is a snapshot
}

// Something else than a client's command was applied where Start has put one.
type foreignEntry struct {
	index int
	entry interface{}
}

func newChecks(host *wavetank.Host) *checks {
	return &checks{host: host, started: map[clientCommand]int{}, commands: map[int]clientCommand{}, terms: map[int]int{}}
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
		if c.terms[index] != 0 {
			c.foreign = append(c.foreign, foreignEntry{index, entry})
		}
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

// Only a leader of a later term can have replaced the command. `term` was asked for after these entries.
func (c *checks) onTerm(term int, entries []foreignEntry) {
	for _, each := range entries {
		if c.terms[each.index] == term {
			c.fail("Start has returned index %d for a command, but it applies a %T there", each.index, each.entry)
		}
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

// Package checks has what the tester of the course checks, and the rules of the paper's Figure 2 that show in calls
// and in saved states. It needs no solution to compile.
package checks

import (
	"bytes"
	"fmt"
	"math/rand"
	"reflect"
	"runtime"
	"strings"
	"time"
	"wavetank"
)

// Tester has what differs between the years (../gather/years.go).
type Tester struct {
	Snapshots  bool // it calls Snapshot
	Loads      bool // it reads the saved snapshot at a restart; otherwise it remembers its state
	Asks       bool // CondInstallSnapshot
	IgnoresOld bool // a command that comes again
	ReadsFirst bool // it reads applyCh while Make runs
	ReadsNil   bool // the Persister returns nil if nothing was saved
	Processes  bool // each server has a process, and so its own global variables
}

// Year is that of the solution.
var Year Tester

// The course's tester allows a Raft state of 2,000 bytes, which is less than so many of its entries.
const entriesKeptMax = 200

// A Command can be compared, as the commands of the course's tester can. Its type tells it from the entries that a
// Raft appends itself.
type Command string

// String is what a solution prints.
func (c Command) String() string { return fmt.Sprint("request ", wavetank.RequestOf([]byte(c))) }

// What outlives the crashes of a run.
type cluster struct {
	servers        map[int]*Server // the last life of each
	saves          map[int][]save  // the last ones of each server
	erasers        map[int]string  // the call that has replaced a server's snapshot by an empty one
	votes          map[int][]vote  // by term
	leaders        map[int]int     // by term
	terms          map[Command]int // that Start has returned
	commands       map[int]Command // that were applied, by index
	random         *rand.Rand      // that of the runtime also serves caches, which only the first run fills
	sendsSnapshots stack
	newest         commit
	term           int // the highest so far
	snapshots      map[int][]byte
	covered        int  // the highest index of a snapshot
	plain          bool // saved states contain commands as they are
	seen           evidence
}

var all cluster

func init() {
	wavetank.BeginRun = func() {
		wavetank.SharesGlobals = !Year.Processes
		wavetank.ResetGlobals() // a counter among them would make the repetition of a run differ
		all = cluster{servers: map[int]*Server{}, saves: map[int][]save{}, erasers: map[int]string{},
			votes: map[int][]vote{}, leaders: map[int]int{}, terms: map[Command]int{}, commands: map[int]Command{},
			snapshots: map[int][]byte{}}
	}
	wavetank.Checks = list
}

// A Server has the checks of one life of a server.
type Server struct {
	Raft interface{}

	host      *wavetank.Host
	started   map[Command]int    // the index that Start has returned
	terms     map[int]int        // that Start has returned, by index
	foreign   []foreignEntry     // that are not judged yet
	cause     string             // of the present applied index, if that is a snapshot or a restart
	handled   []call             // the last ones
	notes     map[string][]stack // the last places of each name, the newest first
	nextWatch time.Duration
	campaign  stack        // of its last request for a vote
	promised  int          // the highest term of its replies and campaigns, in all its lives
	spoken    int          // the term of its last reply or campaign
	learned   fmt.Stringer // where it has first heard of the term `heard`
	restart   string       // words about it, until the first GetState
	applied   int          // the index of its last command
	heard     int
	leadsTerm int // zero if it does not lead
}

// Something else than a client's command was applied where Start has put one.
type foreignEntry struct {
	index int
	entry interface{}
}

// New is called when a server starts.
func New(host *wavetank.Host) *Server {
	s := &Server{host: host, started: map[Command]int{}, terms: map[int]int{}, notes: map[string][]stack{}}
	if all.random == nil {
		all.random = rand.New(rand.NewSource(wavetank.Random{}.Int63()))
	}
	if before := all.servers[host.ID]; before != nil {
		s.promised, s.restart = before.promised, " in a restart"
		if before.learned != nil {
			s.restart += fmt.Sprint("; it had got its last term in ", before.learned)
		}
		noteIfNothingIsSaved(before)
		s.cause = erased(host.ID) + "; it has restarted, and the service needs all entries after the saved snapshot again"
	}
	all.servers[host.ID] = s
	all.seen.isAlone = host.Servers == 1
	return s
}

func (s *Server) fail(format string, values ...interface{}) {
	s.host.Fail("breaks a rule of the course: " + fmt.Sprintf(format, values...))
}

type stack [8]uintptr

func callers() (here stack) {
	runtime.Callers(4, here[:])
	return here
}

func (here stack) String() string {
	outer := here[:]
	for i, address := range here {
		if strings.Contains(runtime.FuncForPC(address-1).Name(), "Persister)") {
			outer = here[i+1:]
		}
	}
	return wavetank.Places(outer)
}

// "RequestVote (raft.go:120)"
func (s *Server) method(name string) string {
	if method, ok := reflect.TypeOf(s.Raft).MethodByName(name); ok {
		return wavetank.Places([]uintptr{method.Func.Pointer() + 1})
	}
	return name
}

// Note is called before the solution sets this variable, or sends on this channel.
func Note(name string) {
	if wavetank.Own() == nil {
		return
	}
	var here stack
	runtime.Callers(2, here[:2])
	s := all.servers[wavetank.Own().ID]
	notes := []stack{here}
	for _, earlier := range s.notes[name] {
		if earlier != here && len(notes) < 3 {
			notes = append(notes, earlier)
		}
	}
	s.notes[name] = notes
}

func (s *Server) see(name string) (words string) {
	lead := "; it has last set " + name + " in "
	if name == "applyCh" {
		lead = "; it has last sent on applyCh in "
	}
	for _, note := range s.notes[name] {
		words, lead = words+lead+note.String(), "; before in "
	}
	return words
}

func seeSender() string {
	if all.sendsSnapshots == (stack{}) {
		return ""
	}
	return fmt.Sprint("; leaders send theirs in ", all.sendsSnapshots)
}

// OnStart gets the results of Start at a leader.
func (s *Server) OnStart(command Command, index int, term int) {
	s.started[command], s.terms[index], all.terms[command] = index, term, term
}

// IsRepeated tells whether this year's tester ignores the entry.
func IsRepeated(applied int, index int, entry interface{}) bool {
	command, _ := entry.(Command)
	return Year.IgnoresOld && index <= applied && (command == "" || command == all.commands[index])
}

// IsNew tells whether no server has applied this index yet.
func IsNew(index int) bool { return index > all.newest.index }

// OnCommand gets what comes from applyCh.
func (s *Server) OnCommand(applied int, index int, entry interface{}) {
	if index != applied+1 {
		s.fail("apply out of order: it sends CommandIndex %d on applyCh, but %d is next%s%s", index, applied+1, s.cause, s.see("applyCh"))
	}
	s.cause = ""
	command, ok := entry.(Command)
	if !ok {
		if s.terms[index] != 0 {
			s.foreign = append(s.foreign, foreignEntry{index, entry})
		}
		return
	}
	if promised, ok := s.started[command]; ok && promised != index {
		s.fail("Start has returned index %d for a command that it applies at index %d; see %s%s", promised, index,
			s.method("Start"), s.see("applyCh"))
	}
	if all.commands[index] != command {
		s.judgeCommit(index, command)
		all.commands[index] = command
	}
	s.applied = index
}

// OnNewSnapshot gets what the service hands to Snapshot.
func OnNewSnapshot(index int, snapshot []byte) {
	all.seen.askedForSnapshot = true
	if !Year.Loads {
		all.snapshots[index] = snapshot
	}
	if index > all.covered {
		all.covered = index
	}
}

// Remembered returns the state at this index, if this year's tester needs no saved snapshot for it.
func Remembered(index int) []byte { return all.snapshots[index] }

// OnBadSnapshot gets a snapshot that the service has not made.
func (s *Server) OnBadSnapshot(snapshot []byte) {
	hint := ""
	for id := 1; id <= s.host.Servers && hint == ""; id++ {
		if id != s.host.ID { // this server may only have saved what it got
			hint = erased(id)
		}
	}
	fault := "nil snapshot"
	if len(snapshot) > 0 {
		fault = "snapshot decode error"
	}
	s.fail("%s: it hands out a snapshot of %d bytes%s%s", fault, len(snapshot), hint+seeSender(), s.see("applyCh"))
}

// OnSnapshot gets the index that the snapshot itself has, and the SnapshotIndex of its ApplyMsg.
func (s *Server) OnSnapshot(applied int, index int, claimed int) {
	if index != claimed {
		s.fail("it sends a snapshot of index %d on applyCh with SnapshotIndex %d%s%s", index, claimed, seeSender(), s.see("applyCh"))
	}
	all.seen.installed = all.seen.installed || s.Raft != nil
	s.cause = fmt.Sprintf(", after the snapshot of index %d", index)
	if index < applied {
		s.cause += fmt.Sprintf(", which took the state back from %d", applied)
	}
	if s.Raft == nil {
		s.cause += "; the service has read that snapshot at the restart, so Make must go on after it"
	}
}

var programStart = time.Now()

// Watch calls GetState, and judges its results. It returns the term that the server must keep in a crash.
func (s *Server) Watch(getState func() (int, bool)) (int, bool) {
	// GetState may start a timer, whose event must not lead to the next GetState.
	now := time.Since(programStart)
	if now < s.nextWatch && len(s.foreign) == 0 && s.spoken == 0 {
		return s.promised, s.leadsTerm != 0
	}
	s.nextWatch = now + 20*time.Millisecond
	foreign := s.foreign
	s.foreign = nil
	term, leads := getState()
	// Only a leader of a later term can have replaced the command. The term was asked for after these entries.
	for _, each := range foreign {
		if s.terms[each.index] == term {
			s.fail("Start has returned index %d for a command, but it applies a %T there%s", each.index, each.entry, s.see("applyCh"))
		}
	}
	if term > all.term {
		all.term = term
	}
	if !leads {
		s.leadsTerm = 0
	} else if term < 1 {
		s.fail("GetState says that it leads term %d, but the first term is 1", term)
	} else if s.leadsTerm != term {
		s.leadsTerm = term
		s.judgeElection(term)
		s.judgeLogOfLeader(term)
	}
	return s.judgeTerm(term, leads), leads
}

// OnCompacted is called when the Persister has this state, and a snapshot of this index.
func (s *Server) OnCompacted(state []byte, index int) {
	old := index - entriesKeptMax
	all.seen.longLog = all.seen.longLog || old > 0
	if command, ok := all.commands[old]; ok && bytes.Contains(state, []byte(command)) {
		s.fail("log size too large: it has saved the snapshot of index %d, and still entry %d; see %s", index, old, s.method("Snapshot"))
	}
}

// A Raft on net/rpc that knows nothing of Wavetank: elections and a log (paper figure 2), without snapshots.
// Replace it with yours, and change adapter.go.
package main

import (
	"log"
	"math/rand"
	"net"
	"net/rpc"
	"sync"
	"time"
)

// Config describes one server. Servers have the ids 1 to len(Addresses).
type Config struct {
	ID                                  int
	Addresses                           []string
	Folder                              string
	Heartbeat, ElectionMin, ElectionMax time.Duration
	Apply                               func(index int, command []byte)

	// Two ways to save that are as correct as the plain one.
	SyncsUnlocked    bool // a leader releases its mutex while it syncs new entries
	TruncatesDurably bool // a follower removes conflicting entries from its file before it replaces them
}

type role int

const (
	follower role = iota
	candidate
	leader
)

// An Entry without a command begins a leader's term.
type Entry struct {
	Term    int
	Command []byte
}

// A Request is the arguments of both calls. Index and IndexTerm describe the entry before Entries, or the
// candidate's last one.
type Request struct {
	Term, From, Index, IndexTerm, Commit int
	Entries                              []Entry
}

// A Reply that fails says in Next where the leader should go on.
type Reply struct {
	Term, Next int
	Success    bool
}

// Raft is one server.
type Raft struct {
	config Config
	peers  []*peer

	mutex sync.Mutex
	storage
	role            role
	leader, votes   int
	commit, applied int
	electionAt      time.Time
	isSyncing       bool // without the mutex
}

type peer struct {
	address            string
	connection         net.Conn
	client             *rpc.Client // nil without a connection
	wake               chan bool
	batchBytes         int // falls if calls take long, because the peer hears no heartbeat meanwhile
	next, match, voted int // `voted`: the last term in which it has answered RequestVote
}

func main() { log.Fatal("this example has no program; see adapter.go") }

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// StartRaft reads the server's folder, and starts its goroutines.
func StartRaft(config Config) *Raft {
	r := &Raft{config: config, storage: openStorage(config.Folder)}
	must(rpc.Register(r))
	listener, err := net.Listen("tcp", config.Addresses[config.ID-1])
	must(err)
	go rpc.Accept(listener)
	for i, address := range config.Addresses {
		if i+1 != config.ID {
			r.peers = append(r.peers, &peer{address: address, wake: make(chan bool, 1), batchBytes: 1 << 10})
		}
	}
	r.waitForLeader()
	for _, p := range r.peers {
		go r.talkTo(p)
	}
	go r.campaigns()
	return r
}

// Submit returns the id of the leader, or 0. If that is this server, it has appended the command.
func (r *Raft) Submit(command []byte) int {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.role == leader {
		r.log = append(r.log, Entry{r.term, command})
		go r.publish() // commands that wait for the mutex meanwhile share one sync
	}
	return r.leader
}

func (r *Raft) publish() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if !r.config.SyncsUnlocked {
		r.save()
	}
	r.wakePeers()
	for r.commitMore(); r.role == leader && r.saved < r.last() && !r.isSyncing; r.commitMore() {
		term, last := r.term, r.last()
		r.writeUpTo(last)
		r.isSyncing = true
		r.mutex.Unlock()
		if err := r.file.Sync(); err != nil {
			log.Fatal(err) // at once, because the holder of the mutex may rely on this data
		}
		r.mutex.Lock()
		if r.isSyncing = false; r.term == term && r.saved < last {
			r.saved = last
		}
	}
}

func (r *Raft) wakePeers() {
	for _, p := range r.peers {
		select {
		case p.wake <- true:
		default:
		}
	}
}

func (r *Raft) waitForLeader() {
	spread := int64(r.config.ElectionMax - r.config.ElectionMin)
	r.electionAt = time.Now().Add(r.config.ElectionMin + time.Duration(rand.Int63n(spread+1)))
}

func (r *Raft) campaigns() {
	for {
		r.mutex.Lock()
		if r.role == leader {
			r.waitForLeader()
		} else if !time.Now().Before(r.electionAt) {
			r.term, r.vote, r.role, r.leader, r.votes = r.term+1, r.config.ID, candidate, 0, 0
			r.save()
			r.waitForLeader()
			r.countVote()
			r.wakePeers()
		}
		pause := time.Until(r.electionAt)
		r.mutex.Unlock()
		time.Sleep(pause)
	}
}

func (r *Raft) countVote() {
	if r.votes++; 2*r.votes <= len(r.config.Addresses) {
		return
	}
	r.role, r.leader = leader, r.config.ID
	for _, p := range r.peers {
		p.next, p.match = r.last()+1, 0
	}
	r.log = append(r.log, Entry{Term: r.term})
	go r.publish()
}

func (r *Raft) hear(term int) {
	if term > r.term {
		r.term, r.vote, r.role, r.leader = term, 0, follower, 0
	}
}

// One call to each peer is under way at a time.
func (r *Raft) talkTo(p *peer) {
	for {
		pause := time.NewTimer(r.config.Heartbeat)
		if method, request := r.nextCall(p); method != "" {
			var reply Reply
			began := time.Now()
			err := p.call(method, request, &reply, 10*r.config.ElectionMax)
			if time.Since(began) > r.config.ElectionMin/2 {
				p.batchBytes /= 2
			} else if len(request.Entries) > 0 && p.batchBytes < 16<<10 {
				p.batchBytes += 64
			}
			if err != nil {
				<-pause.C
				continue
			}
			if r.takeReply(p, request, reply) {
				pause.Stop()
				continue
			}
		}
		select {
		case <-p.wake:
			pause.Stop()
		case <-pause.C:
		}
	}
}

func (p *peer) call(method string, request Request, reply *Reply, timeout time.Duration) (err error) {
	if p.client == nil {
		if p.connection, err = net.DialTimeout("tcp", p.address, timeout); err != nil {
			return err
		}
		p.client = rpc.NewClient(p.connection)
	}
	must(p.connection.SetDeadline(time.Now().Add(timeout)))
	if err = p.client.Call(method, request, reply); err != nil {
		p.client.Close()
		p.client = nil
		return err
	}
	return p.connection.SetDeadline(time.Time{})
}

func (r *Raft) nextCall(p *peer) (string, Request) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	request := Request{Term: r.term, From: r.config.ID, Index: r.last(), IndexTerm: r.log[r.last()].Term, Commit: r.commit}
	if r.role == candidate && p.voted < r.term {
		return "Raft.RequestVote", request
	}
	if r.role != leader {
		return "", request
	}
	request.Index, request.IndexTerm = p.next-1, r.log[p.next-1].Term
	for at, bytes := p.next, 0; at <= r.last() && bytes <= p.batchBytes; at++ {
		request.Entries = append(request.Entries, r.log[at])
		bytes += len(r.log[at].Command)
	}
	return "Raft.AppendEntries", request
}

// Returns whether there is more to send.
func (r *Raft) takeReply(p *peer, request Request, reply Reply) bool {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.hear(reply.Term)
	switch {
	case r.term != request.Term:
	case reply.Next == 0: // of RequestVote
		if p.voted = r.term; reply.Success && r.role == candidate {
			r.countVote()
		}
	case reply.Success:
		p.match, p.next = reply.Next-1, reply.Next
		r.commitMore()
	default:
		p.next = reply.Next
	}
	return r.role == leader && p.next <= r.last()
}

// Paper 5.4.2: only an entry of the present term is committed by counting its copies.
func (r *Raft) commitMore() {
	for index := r.saved; r.role == leader && index > r.commit && r.log[index].Term == r.term; index-- {
		copies := 1
		for _, p := range r.peers {
			if p.match >= index {
				copies++
			}
		}
		if 2*copies > len(r.config.Addresses) {
			r.commitUpTo(index)
		}
	}
}

func (r *Raft) commitUpTo(index int) {
	if r.commit < index {
		r.commit = index
	}
	for ; r.applied < r.commit; r.applied++ {
		if command := r.log[r.applied+1].Command; len(command) > 0 {
			r.config.Apply(r.applied+1, command)
		}
	}
}

// RequestVote is called by candidates.
func (r *Raft) RequestVote(request Request, reply *Reply) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.hear(request.Term)
	lastTerm := r.log[r.last()].Term
	isUpToDate := request.IndexTerm > lastTerm || request.IndexTerm == lastTerm && request.Index >= r.last()
	if request.Term == r.term && isUpToDate && (r.vote == 0 || r.vote == request.From) {
		r.vote, reply.Success = request.From, true
		r.waitForLeader()
	}
	r.save()
	reply.Term = r.term
	return nil
}

// AppendEntries is called by leaders.
func (r *Raft) AppendEntries(request Request, reply *Reply) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.hear(request.Term)
	defer r.save()
	if reply.Term = r.term; request.Term < r.term {
		return nil
	}
	r.role, r.leader = follower, request.From
	r.waitForLeader()
	if reply.Next = r.last() + 1; request.Index > r.last() {
		return nil
	}
	if conflict := r.log[request.Index].Term; conflict != request.IndexTerm {
		for reply.Next = request.Index; r.log[reply.Next-1].Term == conflict; {
			reply.Next--
		}
		return nil
	}
	reply.Success, reply.Next = true, request.Index+len(request.Entries)+1
	// Nobody else sees the commit index until the entries are there, too.
	for r.commit < request.Commit && r.commit < reply.Next-1 {
		r.commit++
	}
	for i, entry := range request.Entries {
		if index := request.Index + 1 + i; index > r.last() || r.log[index].Term != entry.Term {
			if r.config.TruncatesDurably && index <= r.last() {
				r.truncateFile(index)
			}
			r.replaceFrom(index, request.Entries[i:])
			break
		}
	}
	r.commitUpTo(r.commit)
	return nil
}

// The variant "thorough" draws its settings from the seed. Like the library's Node, it takes input between Ready
// and Advance. Like etcd's server, it has a goroutine that applies entries, mostly after Advance.
package main

import (
	"math"
	"math/rand"
	"sync"
	"time"
	"wavetank"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// What a server of this variant has in addition. In the other variants, it stays zero.
type thorough struct {
	news      *sync.Cond // wakes both loops; nil while the server starts
	queue     []func()   // what the state machine has yet to do
	snapshots []uint64   // requests for a snapshot
	resigns   bool       // this leader has been no voter for an election timeout
	change    *change    // the order that this leader works on
	entered   uint64     // the request that began the joint configuration
	shown     members
}

// The settings of a run. A chance is a percentage.
type settings struct {
	began                                       time.Time
	ticksPerHeartbeat, inflightMessages         int
	messageBytes, readyBytes, uncommittedBytes  uint64
	keptEntries                                 uint64
	forwards, readsByLog, sendsEarly            bool
	preVoteChance, slowChance, troubleChance    int
	learnerFirstChance, jointChance, waitChance int
}

var drawn = settings{keptEntries: 10} //wavetank:shared

func init() {
	if variant == "thorough" {
		wavetank.ReplacesUselessLeaders, wavetank.CompletesOrders = true, true
		wavetank.Learners = func(s wavetank.Server) []int { return s.(*server).shown.learners }
		wavetank.BeginRun = func() { drawn = settings{} }
	}
}

func oneOf[T any](values ...T) T { return values[rand.Intn(len(values))] }

func chance(percent int) bool { return rand.Intn(100) < percent }

func upTo(limit time.Duration) time.Duration { return time.Duration(rand.Int63n(int64(limit) + 1)) }

func drawSettings(host *wavetank.Host) {
	if drawn.began.IsZero() {
		size := func() uint64 { return oneOf(0, 1, rand.Uint64()%300, rand.Uint64()%5000, 1<<20, math.MaxUint64) }
		drawn = settings{
			began: time.Now(), ticksPerHeartbeat: oneOf(1, 1, 1, 2, 3), inflightMessages: oneOf(1, 2, 3, 8, 64, 512),
			messageBytes: size(), readyBytes: size(), uncommittedBytes: size(),
			keptEntries: oneOf[uint64](0, 0, 1, 2, 10, 5000),
			forwards:    chance(50), readsByLog: chance(10), sendsEarly: chance(60),
			preVoteChance: oneOf(0, 50, 100, 100), slowChance: oneOf(0, 0, 5, 30), troubleChance: oneOf(0, 0, 1, 5),
			learnerFirstChance: oneOf(0, 50, 100), jointChance: oneOf(0, 0, 50), waitChance: oneOf(0, 0, 50, 100),
		}
	}
	host.HeartbeatInterval /= time.Duration(drawn.ticksPerHeartbeat) // from here on, it is the time of a tick
}

// CheckQuorum stays on, or a leader that hears nothing would never be replaced. ReadOnlyLeaseBased is not used,
// because the lease counts ticks, and a server that is paused misses them.
func (s *server) vary(config *raft.Config) {
	config.HeartbeatTick = drawn.ticksPerHeartbeat
	config.MaxInflightMsgs = drawn.inflightMessages
	config.MaxSizePerMsg = drawn.messageBytes
	config.MaxCommittedSizePerReady = drawn.readyBytes
	config.MaxUncommittedEntriesSize = drawn.uncommittedBytes
	config.DisableProposalForwarding = !drawn.forwards
	config.PreVote = chance(drawn.preVoteChance) // servers differ while an operator switches it on
	config.Applied = oneOf(s.applied, 0)         // with 0, the kept entries come again
	config.Storage = busyStorage{s.storage}
}

// A storage whose snapshot is not always at hand.
type busyStorage struct{ *raft.MemoryStorage }

func (b busyStorage) Snapshot() (pb.Snapshot, error) {
	if chance(5 * drawn.troubleChance) {
		return pb.Snapshot{}, raft.ErrSnapshotTemporarilyUnavailable
	}
	return b.MemoryStorage.Snapshot()
}

func (s *server) forwards() bool {
	return drawn.forwards && isMember(uint64(s.host.ID), s.voters) && s.node.BasicStatus().Lead != raft.None
}

func (s *server) startLoops() {
	s.news, s.shown = sync.NewCond(&s.mutex), s.members()
	if drawn.preVoteChance == 100 && chance(20) {
		check(s.node.Campaign())
	}
	go s.do(s.handleReadies)
	go s.do(s.applyQueue)
}

// Lets others run the node while the caller waits.
func (s *server) takingInput(wait func()) {
	if s.news != nil {
		s.mutex.Unlock()
		defer s.mutex.Lock()
	}
	wait()
}

func (s *server) handleReadies() {
	for {
		s.betweenReadies()
		if !s.node.HasReady() {
			s.shown = s.members()
			s.news.Wait()
			continue
		}
		// Look shows what has been written. The commit index of a Ready belongs to the members of that moment.
		ready, members := s.node.Ready(), s.members()
		// Thesis 10.2.1: a leader sends while it writes. But its term must be durable, and so must entries that it
		// commits alone.
		status := s.node.BasicStatus()
		sendsEarly := drawn.sendsEarly && status.RaftState == raft.StateLeader && status.Term == s.durable.Term &&
			len(ready.Entries) > 0 && status.Commit < ready.Entries[0].Index
		if sendsEarly {
			s.send(ready.Messages)
		}
		s.persist(&ready)
		s.shown = members
		if !sendsEarly {
			s.send(ready.Messages)
		}
		s.ready = append(s.ready, ready.ReadStates...)
		// After Advance, the library takes a membership change as applied, so that cannot wait.
		if changes := s.enqueue(ready.CommittedEntries); changes || chance(drawn.waitChance) {
			s.awaitQueue()
		}
		s.node.Advance(ready)
	}
}

func (s *server) betweenReadies() {
	if s.resigns {
		s.awaitQueue()
		s.takeSnapshot() // the new node reads its members from it
		s.startAsFollower()
		s.resigns = false
	}
	s.answerQuestions()
	s.finishTransfer()
	s.proposeChange()
	if s.applied > s.node.BasicStatus().Applied { // the log must not be compacted beyond that
		return
	}
	last, _ := s.storage.Snapshot()
	every := s.host.SnapshotEntries
	isDue := every != 0 && s.applied >= last.Metadata.Index+every
	if isDue || len(s.snapshots) > 0 || hasNewMember(s.voters, last.Metadata.ConfState) {
		s.takeSnapshot()
	}
	for ; len(s.snapshots) > 0; s.snapshots = s.snapshots[1:] {
		s.host.Reply(s.snapshots[0], nil)
	}
}

// A transport may report a failure although the message arrives, and it reports a snapshot only after a while.
func (s *server) send(messages []pb.Message) {
	for i := range messages {
		message := &messages[i]
		data, err := message.Marshal()
		check(err)
		to := message.To
		s.host.Send(int(to), data)
		if message.Type == pb.MsgSnap {
			go func() {
				time.Sleep(upTo(2 * s.host.HeartbeatInterval))
				s.do(func() { s.node.ReportSnapshot(to, oneOf(raft.SnapshotFinish, raft.SnapshotFailure)) })
			}()
		} else if chance(drawn.troubleChance) {
			s.node.ReportUnreachable(to)
		}
	}
}

// Returns whether one of the entries is a membership change.
func (s *server) enqueue(entries []pb.Entry) (changes bool) {
	for _, entry := range entries {
		entry := entry
		changes = changes || entry.Type != pb.EntryNormal
		s.inOrder(func() {
			if entry.Index > s.applied && entry.Type == pb.EntryNormal {
				s.apply(entry)
			} else if entry.Index > s.applied {
				s.applyChange(entry)
			}
		})
	}
	return changes
}

// Does the state machine's work after all that it was given before.
func (s *server) inOrder(work func()) {
	if s.news == nil || drawn.slowChance == 0 {
		work()
		return
	}
	s.queue = append(s.queue, work)
	s.news.Broadcast()
}

func (s *server) awaitQueue() {
	for len(s.queue) > 0 {
		s.news.Wait()
	}
}

// Long delays must not look like an outage. So only a follower begins one, early in a run, and only if it goes on
// answering meanwhile.
func (s *server) applyQueue() {
	for drawn.slowChance > 0 {
		for len(s.queue) == 0 {
			s.news.Wait()
		}
		count := len(s.queue)
		if chance(drawn.slowChance) {
			limit := s.host.HeartbeatInterval / 8
			mayLag := drawn.waitChance == 0 && s.node.BasicStatus().RaftState != raft.StateLeader
			if mayLag && chance(10) && time.Since(drawn.began) < 4*time.Second {
				limit = 3 * s.host.ElectionTimeoutMin
			}
			s.takingInput(func() { time.Sleep(upTo(limit)) })
		}
		for ; count > 0; count-- {
			s.queue[0]()
			s.queue = s.queue[1:]
		}
		s.answerQuestions()
		s.news.Broadcast()
	}
}

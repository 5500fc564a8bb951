// The membership changes of the variant "thorough": learners, both formats of a change, and joint consensus.
package main

import (
	"encoding/binary"
	"fmt"
	"reflect"
	"time"
	"wavetank"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// The members as Wavetank sees them.
type members struct {
	voters, learners []int
	index            uint64
}

// An order to change the members. The library may drop a proposal silently, so it is repeated.
type change struct {
	pb.ConfChange           // ID is the request
	term          uint64    // of the leader that got the order
	voters        []int     // those for which the operator has chosen it
	due           time.Time // of the next proposal
}

func contains(id uint64, sets ...[]uint64) bool {
	for _, set := range sets {
		for _, each := range set {
			if each == id {
				return true
			}
		}
	}
	return false
}

func isMember(id uint64, of pb.ConfState) bool {
	return contains(id, of.Voters, of.VotersOutgoing, of.Learners)
}

func hasNewMember(now, before pb.ConfState) bool {
	for _, set := range [][]uint64{now.Voters, now.Learners} {
		for _, id := range set {
			if !isMember(id, before) {
				return true
			}
		}
	}
	return false
}

// Wavetank knows one set of voters. The two sets of a joint configuration differ by at most one server here. So a
// majority of the set with the even size is also a majority of the other one.
func (s *server) members() members {
	if s.shown.index == s.changed && s.changed != 0 {
		return s.shown
	}
	all, voters := members{index: s.changed}, s.voters.Voters
	if len(s.voters.VotersOutgoing) > 0 && len(voters)%2 == 1 {
		voters = s.voters.VotersOutgoing
	}
	for _, id := range voters {
		all.voters = append(all.voters, int(id))
	}
	for _, set := range [][]uint64{s.voters.Learners, s.voters.LearnersNext, s.voters.Voters} {
		for _, id := range set {
			if !contains(id, voters) {
				all.learners = append(all.learners, int(id))
			}
		}
	}
	return all
}

func (s *server) noteOrder(request uint64, order wavetank.Order, who uint64) {
	if order == wavetank.TakeSnapshot {
		s.snapshots = append(s.snapshots, request)
	} else if s.leads(request) {
		kind := map[wavetank.Order]pb.ConfChangeType{
			wavetank.Add: pb.ConfChangeAddNode, wavetank.AddLearner: pb.ConfChangeAddLearnerNode,
			wavetank.Remove: pb.ConfChangeRemoveNode,
		}[order]
		s.change = &change{ConfChange: pb.ConfChange{ID: request, Type: kind, NodeID: who},
			term: s.node.BasicStatus().Term, voters: s.shown.voters}
	}
}

func (s *server) proposeChange() {
	status := s.node.BasicStatus()
	isJoint := len(s.voters.VotersOutgoing) > 0
	if status.RaftState != raft.StateLeader || s.change != nil && s.change.term != status.Term {
		s.change = nil
		return
	}
	if s.change == nil && isJoint && !s.voters.AutoLeave {
		s.change = &change{term: status.Term}
	}
	if s.change == nil || time.Now().Before(s.change.due) {
		return
	}
	s.change.due = time.Now().Add(s.host.ElectionTimeoutMin / 2)
	switch {
	case isJoint && s.voters.AutoLeave:
	case isJoint:
		_ = s.node.ProposeConfChange(pb.ConfChangeV2{})
	case reflect.DeepEqual(s.change.voters, s.members().voters):
		_ = s.node.ProposeConfChange(s.inSomeForm(s.change.ConfChange))
	default: // with other voters, it might leave no working majority
		s.change = nil
	}
}

func (s *server) inSomeForm(c pb.ConfChange) pb.ConfChangeI {
	if c.Type == pb.ConfChangeAddNode && !isMember(c.NodeID, s.voters) && chance(drawn.learnerFirstChance) {
		c.ID, c.Type = 0, pb.ConfChangeAddLearnerNode
	}
	c.Context = binary.LittleEndian.AppendUint64(nil, c.ID)
	second := c.AsV2()
	if chance(drawn.jointChance) {
		second.Transition = oneOf(pb.ConfChangeTransitionJointImplicit, pb.ConfChangeTransitionJointExplicit)
		return second
	}
	return oneOf[pb.ConfChangeI](c, second)
}

func (s *server) applyChange(entry pb.Entry) {
	var c pb.ConfChangeV2
	if entry.Type == pb.EntryConfChange {
		var first pb.ConfChange
		check(first.Unmarshal(entry.Data))
		c = first.AsV2()
	} else {
		check(c.Unmarshal(entry.Data))
	}
	s.voters = *s.node.ApplyConfChange(c)
	s.applied, s.changed = entry.Index, entry.Index
	s.host.Log(fmt.Sprintf("entry %d makes the members %v", entry.Index, &s.voters))
	if !c.LeaveJoint() {
		s.entered = wavetank.RequestOf(c.Context)
	}
	isDone := len(s.voters.VotersOutgoing) == 0
	if isDone && s.entered != 0 {
		s.host.Reply(s.entered, nil)
	}
	if s.change != nil && isDone && s.change.ID == s.entered {
		s.change = nil
	} else if s.change != nil {
		s.change.due = time.Time{}
	}
}

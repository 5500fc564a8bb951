package checks

// Votes are read from the calls, if those have the names of Figure 2.

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
)

const (
	callsKept   = 64
	unknownTerm = -1
)

type call struct {
	method    string
	args      []byte
	succeeded bool
}

type vote struct {
	voter     *Server
	candidate int
	method    string
	// The call has only the four arguments of Figure 2, so it is no pre-vote; and the reply has no later term.
	certain bool
}

// Not valid if there is no such field.
func field(of interface{}, names ...string) reflect.Value {
	value := reflect.Indirect(reflect.ValueOf(of))
	for i := 0; value.Kind() == reflect.Struct && i < len(names); i++ {
		if found := value.FieldByName(names[i]); found.IsValid() {
			return found
		}
	}
	return reflect.Value{}
}

func termOf(message interface{}) (int, bool) {
	switch term := field(message, "Term", "CandidateTerm", "CurrentTerm"); {
	case term.CanInt():
		return int(term.Int()), true
	case term.CanUint():
		return int(term.Uint()), true
	}
	return unknownTerm, false
}

func isTrue(value reflect.Value) bool { return value.Kind() == reflect.Bool && value.Bool() }

func granted(reply interface{}) reflect.Value {
	if named := field(reply, "VoteGranted", "Granted", "VoteGrant"); named.IsValid() {
		return named
	}
	// Beside a third field, these names could mean something else.
	_, hasTerm := termOf(reply)
	if !hasTerm || reflect.Indirect(reflect.ValueOf(reply)).NumField() != 2 {
		return reflect.Value{}
	}
	return field(reply, "Success", "Vote", "Voted", "Grant", "IsGranted", "Agree", "Accept", "Accepted")
}

func asksForVote(method string, args interface{}, reply interface{}) bool {
	if !strings.Contains(method, "RequestVote") || strings.Contains(method, "Pre") {
		return false
	}
	_, hasTerm := termOf(args)
	return hasTerm && granted(reply).Kind() == reflect.Bool
}

// OnCall gets each call that the server makes. Its result is called when that leaves the server.
func (s *Server) OnCall(method string, args interface{}, reply interface{}) func() {
	s.nextWatch = 0
	if strings.Contains(method, "Snap") {
		all.sendsSnapshots = callers()
	}
	if !asksForVote(method, args, reply) {
		return func() {}
	}
	s.campaign = callers()
	all.seen.campaign, all.seen.plainCampaign = true, all.seen.plainCampaign || isPlain(args)
	term, _ := termOf(args)
	s.hears(term, func() fmt.Stringer { return s.campaign })
	return func() {
		if isPlain(args) {
			s.spoken = term
		}
	}
}

// The arguments of Figure 2, without a flag for a pre-vote.
func isPlain(args interface{}) bool {
	value := reflect.Indirect(reflect.ValueOf(args))
	for i := 0; i < value.NumField(); i++ {
		if i >= 4 || value.Field(i).Kind() == reflect.Bool {
			return false
		}
	}
	return true
}

// OnRequest gets each call that the server begins to handle.
func (s *Server) OnRequest(method string, args interface{}) {
	term, _ := termOf(args)
	s.hears(term, func() fmt.Stringer { return bytes.NewBufferString(s.method(method)) })
}

// OnAnswer gets the reply to a call of the server.
func (s *Server) OnAnswer(reply interface{}) {
	term, _ := termOf(reply)
	s.hears(term, func() fmt.Stringer { return callers() })
}

func (s *Server) hears(term int, place func() fmt.Stringer) {
	s.nextWatch = 0
	if term > s.heard {
		s.heard, s.learned = term, place()
	}
}

// A server need not save a term before it has told somebody of it.
func (s *Server) judgeTerm(term int, leads bool) int {
	if term < s.promised {
		s.fail("currentTerm never falls, and is saved before a reply or a campaign (Figure 2): the term of server %d fell from "+
			"%d to %d%s%s", s.host.ID, s.promised, term, s.restart, s.see("currentTerm"))
	}
	if term > s.heard {
		s.heard = term
	}
	if leads || s.spoken == term {
		s.promised = term
	}
	s.spoken, s.restart = 0, ""
	return s.promised
}

// OnReply gets each call that the server has answered.
func (s *Server) OnReply(from int, method string, body []byte, args interface{}, reply interface{}) {
	s.handled = append(s.handled, call{method, body, isTrue(field(reply, "Success"))})
	if len(s.handled) > callsKept {
		s.handled = s.handled[1:]
	}
	term, _ := termOf(args)
	s.spoken, _ = termOf(reply)
	all.seen.reply, all.seen.termOfReply = true, all.seen.termOfReply || s.spoken != unknownTerm
	if !asksForVote(method, args, reply) || !isTrue(granted(reply)) || from == s.host.ID {
		return
	}
	now := vote{s, from, method, s.spoken <= term && isPlain(args)}
	for _, before := range all.votes[term] {
		if before.certain && now.certain {
			judgeVotes(s, term, before, now)
		}
	}
	all.votes[term] = append(all.votes[term], now)
}

func judgeVotes(finder *Server, term int, first vote, second vote) {
	voter := first.voter.host.ID
	if voter != second.voter.host.ID || first.candidate == second.candidate {
		return
	}
	method, why := second.method, ""
	if method == "" {
		method = first.method
	}
	if first.voter != second.voter {
		why = ", with a restart in between; currentTerm and votedFor must be saved before a reply or a campaign, and be read in Make"
	}
	finder.fail("a server votes once in a term (Figure 2): in term %d, server %d has voted for servers %d and %d in %s%s",
		term, voter, first.candidate, second.candidate, finder.method(method), why+second.voter.see("votedFor"))
}

func (s *Server) halfOf(count int) string {
	if 2*count != s.host.Servers {
		return ""
	}
	return "; perhaps half is taken for a majority, which the odd sizes of the course hide"
}

// A candidate's vote for itself counts only when it wins, because one that gives up harms nobody with another vote.
func (s *Server) judgeElection(term int) {
	if s.campaign == (stack{}) {
		return
	}
	id := s.host.ID
	voters := map[int]bool{id: true}
	for _, each := range all.votes[term] {
		if each.candidate == id {
			voters[each.voter.host.ID] = true
		}
	}
	if 2*len(voters) <= s.host.Servers {
		s.fail("a leader needs the votes of a majority in its term (Figure 2): it leads term %d with %d of %d%s; does it count "+
			"a reply of another term? It asks in %v", term, len(voters), s.host.Servers, s.halfOf(len(voters)), s.campaign)
	}
	votes := append(all.votes[term], vote{voter: s, candidate: id, certain: true})
	other := all.leaders[term]
	all.votes[term], all.leaders[term] = votes, id
	for i, second := range votes {
		for _, first := range votes[:i] {
			decisive := first.candidate == other && second.candidate == id || first.candidate == id && second.candidate == other
			if decisive || first.certain && second.certain {
				judgeVotes(s, term, first, second)
			}
		}
	}
}

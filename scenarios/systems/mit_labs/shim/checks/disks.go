package checks

// Each command is unique. So the bytes of a saved state tell whether its log has one, whatever their format is.

import (
	"bytes"
	"fmt"
)

const savesKept = 32

type save struct {
	state     []byte
	by        stack
	atRestart bool
}

func (s save) has(command Command) bool { return bytes.Contains(s.state, []byte(command)) }

// The first time that a command was applied.
type commit struct {
	index     int
	server    int
	place     string // where it has committed an entry of an earlier term
	leadsTerm int    // of that server
	term      int    // it was committed in this one, or before
}

// OnSave gets each state that is saved, and the one that a server starts with.
func OnSave(server int, state []byte, atRestart bool) {
	now, s := save{state, callers(), atRestart}, all.servers[server]
	if last := all.commands[s.applied]; s.applied > all.covered && !now.has(last) && hasSaved(server, last) {
		s.fail("only a conflict or a snapshot removes entries (Figure 2): it has applied entry %d; it drops that before %v",
			s.applied, now.by)
	}
	all.seen.saved = all.seen.saved || len(state) > 0
	saves := append(all.saves[server], now)
	if len(saves) > savesKept {
		saves = saves[1:]
	}
	all.saves[server] = saves
}

// OnSavedSnapshot is called when the Persister gets a snapshot.
func OnSavedSnapshot() { all.seen.savedSnapshot = true }

// OnErase is called when an empty snapshot replaces another. That is no failure by itself, because a Raft may keep
// the snapshot elsewhere.
func OnErase(server int, by string) { all.erasers[server] = by }

func erased(server int) string {
	if call := all.erasers[server]; call != "" {
		return fmt.Sprintf("; %s has erased the snapshot of server %d by saving an empty one", call, server)
	}
	return ""
}

func hasSaved(server int, command Command) bool {
	saves := all.saves[server]
	return len(saves) > 0 && saves[len(saves)-1].has(command)
}

// Empty if the server may never have had the command.
func (s *Server) whyItLacks(command Command) string {
	id := s.host.ID
	saves := all.saves[id]
	for i := len(saves) - 1; i > 0; i-- {
		if saves[i-1].has(command) && !saves[i].atRestart {
			return fmt.Sprintf("; server %d had saved it, and has dropped it before %v", id, saves[i].by)
		}
	}
	if _, ok := s.started[command]; ok {
		return fmt.Sprintf("; server %d got it in %s, and has not saved it", id, s.method("Start"))
	}
	for _, each := range s.handled {
		if each.succeeded && bytes.Contains(each.args, []byte(command)) {
			return fmt.Sprintf("; server %d has accepted it in %s, and has not saved it", id, s.method(each.method))
		}
	}
	return ""
}

// Only a snapshot may take a committed entry out of a log, and none has it before it was applied.
func (s *Server) judgeCommit(index int, command Command) {
	holders, why := 0, ""
	for id := 1; id <= s.host.Servers; id++ {
		if hasSaved(id, command) {
			holders++
		}
	}
	all.plain = all.plain || holders > 0
	if index > all.newest.index {
		all.newest = commit{index, s.host.ID, "", s.leadsTerm, all.term}
		if all.terms[command] < s.leadsTerm {
			all.newest.place = s.see("commitIndex")
		}
	}
	if !all.plain || 2*holders > s.host.Servers {
		return
	}
	for id := 1; id <= s.host.Servers && why == "" && s.leadsTerm != 0; id++ {
		if !hasSaved(id, command) {
			why = all.servers[id].whyItLacks(command)
		}
	}
	role := "follower"
	if s.leadsTerm != 0 {
		role = "leader"
		if why == "" {
			why = s.halfOf(holders) + ofEarlierTerm(command, s.leadsTerm) + s.see("commitIndex") + s.see("matchIndex")
		}
	} else {
		why = s.see("commitIndex")
	}
	s.fail("an entry is committed only when a majority has saved it (Figure 2): as a %s, it applies entry %d, which %d of %d "+
		"servers have%s", role, index, holders, s.host.Servers, why)
}

func ofEarlierTerm(command Command, leadsTerm int) string {
	if all.terms[command] >= leadsTerm {
		return ""
	}
	return fmt.Sprintf("; perhaps the leader of term %d has counted the copies of this entry of term %d (Figure 8)", leadsTerm, all.terms[command])
}

func (s *Server) judgeLogOfLeader(term int) {
	last := all.newest
	command := all.commands[last.index]
	if !all.plain || last.index <= all.covered || term <= last.term || hasSaved(s.host.ID, command) {
		return
	}
	why := s.whyItLacks(command)
	for _, each := range all.votes[term] {
		if why == "" && each.candidate == s.host.ID && hasSaved(each.voter.host.ID, command) {
			why = fmt.Sprintf("; server %d has it, and has voted for this server in %s", each.voter.host.ID, s.method(each.method))
		}
	}
	if old := ofEarlierTerm(command, last.leadsTerm); old != "" {
		why += old + last.place
	}
	s.fail("a leader has all committed entries (section 5.4): it leads term %d without entry %d, which server %d has applied%s",
		term, last.index, last.server, why)
}

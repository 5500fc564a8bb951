// States of which the kit cannot tell whether they are whole. A goroutine that waits for new work may have ended its change,
// or may go on with it in its next job. Such a state is judged, but if it can be why a rule is broken, the run is UNKNOWN.
// A change has ended if its goroutine has, or if that is back from a wait in the middle of it. A state on which the server
// has acted must be whole, too.
package wavetank

// #include <wavetank_system.h>
import "C"

import "strconv"

// Of one server.
type endsOfChanges struct {
	actedIn uint64     // the last turn in which it has sent, replied or applied something
	actedOn ownedParts // its state at that moment
	judged  C.wt_state // the last state that Wavetank has judged
	isOpen  bool       // the change to that state may not have ended
}

// A server has shown itself as the leader of a term.
type win struct {
	server int
	term   C.uint64_t
}

const bothReadings = ". Either that state is wrong, or it was only half changed. If Look and Entry always fit together, " +
	"set wavetank.JudgeDuringSyncs; otherwise first copy the state and the log in the method Watch (docs/go.md)"

// Why the state of the last turn may be half changed, or empty.
var lastDoubt string

// The running goroutine is about to send, reply or apply.
func (h *Host) noteDeed() {
	if h != Own() || virtualOnWait == nil || h.isInspected || h.server == nil {
		return
	}
	seen := h.owners.lastSeen
	h.peek(nil)
	h.ends.actedIn, h.ends.actedOn, h.owners.lastSeen = calls, h.owners.lastSeen, seen
}

// On the state with which this turn ends.
func (h *Host) hasActed() bool {
	return h.ends.actedIn == calls && (!h.ends.actedOn.isKnown || h.ends.actedOn == h.owners.lastSeen)
}

// Requires the state and the goroutines of the turn that ends.
func (h *Host) mayGoOnWithChange() bool {
	o := &h.owners
	if _, watches := h.server.(Watcher); watches || h.hasActed() {
		return false
	}
	for _, r := range o.ran {
		if !r.hasEnded && !r.wasAway && (r.isAuthor || o.isOwner(&r.ownership) && !o.hasOwningMutex()) {
			return true
		}
	}
	return false
}

// Wavetank will judge the present state. `hasNoOwner` is the result of noteLook.
func (h *Host) noteJudgedState(mayGoOn, hasNoOwner bool) {
	ends, now := &h.ends, h.state
	before := ends.judged
	if ends.isOpen && (now.commit < before.commit || now.last < before.last) {
		directory.takenBack = wordsOfOpenChange(h.ID)
	}
	if *now != before || h.hasActed() {
		ends.judged, ends.isOpen = *now, mayGoOn
	}
	if hasNoOwner {
		lastDoubt = "no single mutex or goroutine of server " + strconv.Itoa(h.ID) +
			" owns its state, and a goroutine has waited after it took part in a change"
	} else if *now != before && mayGoOn {
		lastDoubt = wordsOfOpenChange(h.ID)
	}
	if now.role == C.WT_LEADER {
		noteWin(win{h.ID, now.term}, ends.isOpen, before.role != C.WT_LEADER || before.term != now.term)
	}
}

// Another server may break a rule much later, by winning the same term.
func noteWin(own win, isOpen, isNew bool) {
	wins := directory.openWins
	if isOpen && isNew {
		directory.openWins = append(wins, own)
	}
	for i := 0; i < len(wins) && !isOpen; i++ {
		if wins[i] == own {
			directory.openWins = append(wins[:i], wins[i+1:]...)
			return
		}
	}
}

func wordsOfOpenChange(server int) string {
	return "a goroutine of server " + strconv.Itoa(server) + " has changed the state, and has then waited for new work " +
		"before the server acted on that state"
}

// A broken rule ends the run at once, so the last state is the likeliest cause of a wrong failure. An earlier one counts if
// the server has taken back some of its log, or has never acted as the leader that it showed.
func checksOfStates() []remark {
	doubt := lastDoubt
	if doubt == "" {
		doubt = directory.takenBack
	}
	if doubt == "" && len(directory.openWins) > 0 {
		doubt = wordsOfOpenChange(directory.openWins[0].server)
	}
	if doubt == "" {
		return nil
	}
	return []remark{{Check{"that each state was whole", doubt + bothReadings}, C.WT_DOUBTS_STATE}}
}

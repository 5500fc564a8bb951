package checks

// Most checks need a certain name or format. A result names those that a run could not make.

import "wavetank"

// What a run has shown at least once.
type evidence struct {
	isAlone          bool
	campaign         bool // a call that asks for a vote
	plainCampaign    bool // with the arguments of Figure 2
	reply            bool
	termOfReply      bool
	saved            bool
	askedForSnapshot bool
	savedSnapshot    bool
	installed        bool // a snapshot from a leader
	longLog          bool // a snapshot covers more than entriesKeptMax entries
}

// HasSnapshot tells whether the solution has this method, with the signature of the course.
var HasSnapshot bool

type need struct {
	isMet     bool
	otherwise string
}

const nothingSaved = "nothing was ever saved (lab 3C); until then, run before_3c.textproto, which has no crashes"

func list() []wavetank.Check {
	seen := all.seen
	check := func(what string, needs ...need) wavetank.Check {
		for _, each := range append([]need{{!seen.isAlone, "a cluster of one server does not run your code"}}, needs...) {
			if !each.isMet {
				return wavetank.Check{What: what, MissingBecause: each.otherwise}
			}
		}
		return wavetank.Check{What: what}
	}
	if seen.askedForSnapshot && !seen.savedSnapshot {
		wavetank.Unmet(wavetank.Check{What: "snapshot_entries", MissingBecause: "no snapshot was saved (lab 3D); until then, leave this file out"})
	}
	votes := need{seen.campaign, "no call named RequestVote has Term in its arguments and VoteGranted in its reply"}
	saved := need{seen.saved, nothingSaved}
	plain := need{all.plain, "no saved state holds the bytes of an applied command unchanged"}
	snapshots := []need{
		{Year.Snapshots, "the tester of this year has no interface for them"},
		{HasSnapshot, "the Raft has no method Snapshot"},
		{seen.askedForSnapshot, "the service has asked for no snapshot"},
		{seen.savedSnapshot, "no snapshot was saved (lab 3D)"}}
	return []wavetank.Check{
		check("the votes for each leader", votes),
		check("second votes in a term without a second leader", votes,
			need{seen.plainCampaign, "RequestVote has other arguments than in Figure 2, so it may be a pre-vote"}),
		check("the terms of replies", need{seen.reply, "no call was answered"},
			need{seen.termOfReply, "no reply has a field Term"}),
		check("saved logs", saved, plain),
		check("snapshots", snapshots...),
		check("InstallSnapshot", append(snapshots, need{seen.installed, "no server got a snapshot from its leader"})...),
		check("the size of saved logs", append(snapshots, plain, need{seen.longLog, "no snapshot covers more than 200 entries"})...),
	}
}

// `before` has crashed.
func noteIfNothingIsSaved(before *Server) {
	if !all.seen.saved && !all.seen.isAlone && before.promised > 0 {
		wavetank.Note(wavetank.Check{What: "saved logs", MissingBecause: nothingSaved})
	}
}

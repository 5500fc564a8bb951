#!/bin/sh
# Copies Debian's hashicorp/raft into a GOPATH, and removes the causes that docs/bugs-found.md names. With this copy
# the failures disappear, so they are not the adapter's. The changes are experiments, and not meant for production.
#     repair.sh FOLDER
set -eu
package=src/github.com/hashicorp/raft
mkdir -p "$1/$package"
cp /usr/share/gocode/$package/*.go "$1/$package"
cd "$1/$package"
change() { # FILE PATTERN REPLACEMENT
    [ "$(grep -c "$2" "$1")" -eq 1 ] || { echo "$1 of hashicorp/raft has not exactly one $2" >&2; exit 1; }
    sed -i "s/$2/$3/" "$1"
}

# Only the main goroutine changes the term.
change api.go 'trans.SetHeartbeatHandler(r.processHeartbeat)' ''
# A transfer also ends while it waits for the goroutine that replicates.
change raft.go 'repl.triggerDeferErrorCh <- err' 'select { case &: case <-stopCh: doneCh <- nil; return }'
# Paper figure 13: a log without the snapshot's last entry is discarded.
change raft.go 'r.setLastSnapshot(req.LastLogIndex, req.LastLogTerm)' '&; r.discardOtherLog(req)'
cat >>raft.go <<'END'

func (r *Raft) discardOtherLog(req *InstallSnapshotRequest) {
	var entry Log
	if r.logs.GetLog(req.LastLogIndex, &entry) == nil && entry.Term == req.LastLogTerm {
		return
	}
	first, _ := r.logs.FirstIndex()
	last, _ := r.logs.LastIndex()
	if last == 0 || r.logs.DeleteRange(first, last) == nil {
		r.setLastLog(req.LastLogIndex, req.LastLogTerm)
	}
}
END
# Paper figure 2: a follower commits up to the last entry of the message.
change raft.go 'idx := min(a.LeaderCommitIndex, r.getLastIndex())' \
    'idx := max(r.getCommitIndex(), min(a.LeaderCommitIndex, a.PrevLogEntry+uint64(len(a.Entries))))'

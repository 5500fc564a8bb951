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
    [ "$(grep -c "$2" "$1")" -eq 1 ] || { echo "$PWD/$1 has not exactly one $2" >&2; exit 1; }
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
# A server keeps its log and its state if it has the snapshot's last entry. It also accepts entries behind that one.
change raft.go '\/\/ Create a new snapshot$' \
    'if r.hasEntry(req.LastLogIndex, req.LastLogTerm) { resp.Success = true; r.setLastContact(); return }'
change raft.go 'if a.PrevLogEntry > 0' '& \&\& !r.isInSnapshot(a.PrevLogEntry)'
change raft.go 'for i, entry := range a.Entries {' '& if r.isInSnapshot(entry.Index) { continue }'
cat >>raft.go <<'END'

func (r *Raft) isInSnapshot(index uint64) bool {
	last, _ := r.getLastSnapshot()
	return index <= last
}

func (r *Raft) hasEntry(index, term uint64) bool {
	var entry Log
	return r.isInSnapshot(index) || (r.logs.GetLog(index, &entry) == nil && entry.Term == term)
}
END
# The cache gets entries only when they are stored.
change log_cache.go '\/\/ Insert the logs into the ring buffer' \
    'if err := c.store.StoreLogs(logs); err != nil { return err }'
change log_cache.go 'return c.store.StoreLogs(logs)' 'return nil'
# A leader sends nothing while its main goroutine is stuck, so its followers elect another one.
change api.go 'fsmSnapshotCh chan \*reqSnapshotFuture$' '&; leaderLoopRan atomic.Value'
change raft.go '^\sr.setupLeaderState()' '&; r.leaderLoopRan.Store(time.Now())'
change raft.go 'for r.getState() == Leader {' '& r.leaderLoopRan.Store(time.Now())'
change replication.go '^func (r \*Raft) setupAppendEntries.*' '& r.awaitMainGoroutine()'
change replication.go '\/\/ Wait for the next heartbeat interval.*' 'r.awaitMainGoroutine()'
cat >>replication.go <<'END'

func (r *Raft) awaitMainGoroutine() {
	if time.Since(r.leaderLoopRan.Load().(time.Time)) > 2*r.conf.HeartbeatTimeout {
		question := &configurationsFuture{}
		question.init()
		r.configurationsCh <- question
		question.Error()
	}
}
END
# A leader takes no command from the beginning of a transfer until it steps down, or the transfer's time is up.
change raft.go 'go r.leadershipTransfer(' 'r.setLeadershipTransferInProgress(true); &'
change raft.go '^func (r \*Raft) setupLeaderState.*' '& r.setLeadershipTransferInProgress(false)'
change raft.go '^func (r \*Raft) leadershipTransfer.*' '& defer r.setLeadershipTransferInProgress(false)'
change raft.go 'err = fmt.Errorf("failed to make TimeoutNow.*' '& } else { <-stopCh'
# Thesis 6.4: only the answer to a heartbeat that was sent after a read began confirms the leader.
change future.go 'votes      int' '&; began time.Time'
change raft.go 'v.notifyCh = r.verifyCh' '&; v.began = time.Now()'
change replication.go 'notifyAll(leader bool)' 'notifyAll(leader bool, sent ...time.Time)'
change replication.go 's.notifyAll(resp.Success)' 's.notifyAll(resp.Success, start)'
change replication.go 's.notify = make(map.*' '&; if leader { s.keepLater(n, sent) }'
cat >>replication.go <<'END'

func (s *followerReplication) keepLater(reads map[*verifyFuture]struct{}, sent []time.Time) {
	for v := range reads {
		if len(sent) == 0 || v.began.After(sent[0]) {
			s.notify[v] = struct{}{}
			delete(reads, v)
		}
	}
}
END
# Only voters confirm the leader.
change raft.go 'v.votes = 1' 'if hasVote(r.configurations.latest, r.localID) { & }'
change raft.go 'if v.quorumSize == 1' '& \&\& v.votes == 1'
change raft.go 'repl.notifyLock.Lock()' 'if !hasVote(r.configurations.latest, repl.peer.ID) { continue }; &'
# A leader does not use a configuration that it could not write.
change raft.go 'index := future.Index()' '&; if r.getLastIndex() < index { return }'
# A follower knows the end of its log after a truncation, also if it then cannot append.
change raft.go 'if entry.Index <= r.configurations.latestIndex' \
    'r.setLastLog(a.PrevLogEntry, a.PrevLogTerm); if i > 0 { r.setLastLog(entry.Index-1, a.Entries[i-1].Term) }; &'
# A leader tries again after an election timeout at the latest.
change replication.go 'case <-time.After(backoff(failureWait, s.fail' 'case <-time.After(r.conf.HeartbeatTimeout): ; &'
change replication.go 'case <-time.After(backoff(failureWait, fail' 'case <-time.After(r.conf.HeartbeatTimeout): ; &'
# The store for snapshots syncs the folder of each new name. The one above its own also has Bolt's file.
change file_snapshot.go '\/\/ Setup the store' 'syncFolder(base)'
change file_snapshot.go 'if err := os.Rename(s.dir, newPath)' 'syncFolder(s.dir); &'
cat >>file_snapshot.go <<'END'

func syncFolder(path string) {
	if folder, err := os.Open(path); err != nil || folder.Sync() != nil || folder.Close() != nil {
		panic("cannot sync " + path)
	}
}
END
# That store does not take a snapshot that it cannot read for one that is missing.
change file_snapshot.go 'f.logger.Warn("failed to read metadata"' 'if !os.IsNotExist(err) { return nil, err }; &'

# Bolt syncs the file that it opens, whose last commit may be only in the page cache. Only the variant "bolt" needs it.
bolt=/usr/share/gocode/src/github.com/boltdb/bolt
[ -d $bolt ] || exit 0
mkdir -p ../../boltdb/bolt
cd ../../boltdb/bolt
cp $bolt/*.go .
change db.go 'db.ops.writeAt = db.file.WriteAt' '&; if err := db.file.Sync(); err != nil { return nil, err }'

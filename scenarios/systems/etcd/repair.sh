#!/bin/sh
# Copies Debian's etcd raft into a GOPATH, and removes the bugs that this README.md and that of ../etcd_server describe.
# With this copy the failures disappear, so they are not the adapter's.
# The changes are experiments, and not meant for production.
#     repair.sh FOLDER
set -eu
package=src/go.etcd.io/etcd/raft
mkdir -p "$1/$package"
cp -RL /usr/share/gocode/$package/. "$1/$package"
cd "$1/$package"
change() { # FILE PATTERN REPLACEMENT
    [ "$(grep -c "$2" "$1")" -eq 1 ] || { echo "$1 of etcd has not exactly one $2" >&2; exit 1; }
    sed -i "s/$2/$3/" "$1"
}

# A server does not campaign before it has stored the snapshot that it received.
change raft.go 'return pr != nil && !pr.IsLearner' '& \&\& r.raftLog.unstable.snapshot == nil'
# A leader appends the entry that ends a joint configuration only once.
change raft.go 'r.logger.Infof("initiating automatic transition' 'r.pendingConfIndex = r.raftLog.lastIndex(); &'
# The limit on uncommitted bytes does not drop that entry.
change raft.go 'if !r.appendEntry(ent) {' 'r.uncommittedSize = 0; &'
# The target of a transfer does not campaign while a committed membership change waits.
change raft.go 'r.logger.Infof(.* received MsgTimeoutNow from %x and starts' 'if r.awaitsChange() { break }; &'
# A change in the second format also keeps a server from campaigning.
change raft.go 'if ents\[i\].Type == pb.EntryConfChange' '& || ents[i].Type == pb.EntryConfChangeV2'
# A snapshot does not replace the members while an older membership change has yet to be applied.
change raft.go 'r.raftLog.restore(s)' 'if r.awaitsChange() { return false }; &'
# A server that rejects a vote request tells its commit index, so the candidate learns of a membership change.
change raft.go 'Type: voteRespMsgType(m.Type), Reject: true' \
    '&, Commit: r.raftLog.committed, LogTerm: r.raftLog.zeroTermOnErrCompacted(r.raftLog.term(r.raftLog.committed))'
change raft.go 'case myVoteRespType:' \
    '& if r.raftLog.maybeCommit(m.Commit, m.LogTerm) \&\& r.awaitsChange() { r.becomeFollower(r.Term, None); break }'
# A server rejects a vote request of an earlier term, so the candidate learns the term.
change raft.go '} else if m.Type == pb.MsgPreVote' '& || m.Type == pb.MsgVote'
change raft.go 'Type: pb.MsgPreVoteResp, Reject' 'Type: voteRespMsgType(m.Type), Reject'
# A leader answers reads without heartbeats only if it is itself the only voter.
change raft.go 'if r.prs.IsSingleton()' '& \&\& r.promotable()'
# A leader ignores the copy of a read request, because late heartbeat replies would confirm it and all before it.
change read_only.go '^type readOnly struct {' '& seen map[string]bool'
change read_only.go 'return &readOnly{' '& seen: map[string]bool{},'
change read_only.go 's := string(m.Entries\[0\].Data)' '&; if ro.seen[s] { return }; ro.seen[s] = true'
cat >>raft.go <<'END'

func (r *raft) awaitsChange() bool {
	entries, _ := r.raftLog.slice(max(r.raftLog.applied+1, r.raftLog.firstIndex()), r.raftLog.committed+1, noLimit)
	return numOfPendingConf(entries) > 0
}
END

# The rest is for ../etcd_server.
cp -RL /usr/share/gocode/src/go.etcd.io/etcd/etcdserver ..
cd ../etcdserver
# A removed server runs until another one rejects it, because it may be the only one that knows of the commit.
change server.go 'go s.stopWithDelay(10\*100\*time.Millisecond' 'go s.stopWithDelay(time.Hour'
# A server compacts only entries that the library counts as applied.
change server.go 'err = s.r.raftStorage.Compact(compacti)' \
    'if applied := s.r.Status().Applied; compacti > applied { compacti = applied }; &'
# A transfer does not assume that its target is still a member after the check.
change server.go 's.cluster.Member(types.ID(transferee)).IsLearner' '!isVoter(s.cluster.Member(types.ID(transferee)))'
echo 'func isVoter(member *membership.Member) bool { return member != nil && !member.IsLearner }' >>server.go
# A server syncs its commit index before it applies a membership change.
change raft.go 'waitWALSync := shouldWaitWALSync(rd)' '& || commitsChange(rd)'
change raft.go 'updateCommittedIndex(&ap, rh)' \
    'if commitsChange(rd) { if err := r.storage.Sync(); err != nil { panic(err) } }; &'
cat >>raft.go <<'END'

// A Ready with a snapshot is synced anyway before it is applied.
func commitsChange(rd raft.Ready) bool {
	for _, entry := range rd.CommittedEntries {
		if entry.Type == raftpb.EntryConfChange && raft.IsEmptySnap(rd.Snapshot) {
			return true
		}
	}
	return false
}
END
# A server syncs the folder of each new name.
change server.go 'if terr := fileutil.TouchDirAll(cfg.MemberDir())' \
    'snap.SyncFolders(cfg.WALDir(), cfg.SnapDir(), cfg.MemberDir(), cfg.DataDir, path.Dir(cfg.DataDir)); &'
change backend.go 'return openBackend(cfg), nil' 'snap.SyncFolders(cfg.SnapDir()); &'
change api/snap/snapshotter.go 'err = pioutil.WriteAndSyncFile(spath, d, 0666)' '&; SyncFolders(s.dir)'
change api/snap/db.go 'err = os.Rename(f.Name(), fn)' '&; SyncFolders(s.dir)'
cat >>api/snap/db.go <<'END'

func SyncFolders(paths ...string) {
	for _, path := range paths {
		if folder, err := os.Open(path); err != nil || folder.Sync() != nil || folder.Close() != nil {
			panic("cannot sync " + path)
		}
	}
}
END

#!/bin/sh
# Copies Debian's etcd raft into a GOPATH, and removes the bugs that README.md describes. With this copy the failures
# disappear, so they are not the adapter's. The changes are experiments, and not meant for production.
#     repair.sh FOLDER
set -eu
package=src/go.etcd.io/etcd/raft
mkdir -p "$1/$package"
cp -RL /usr/share/gocode/$package/. "$1/$package"
cd "$1/$package"
change() { # FILE PATTERN REPLACEMENT
    [ "$(grep -c "$2" "$1")" -eq 1 ] || { echo "$1 of etcd's raft has not exactly one $2" >&2; exit 1; }
    sed -i "s/$2/$3/" "$1"
}

# A server does not campaign before it has stored the snapshot that it received.
change raft.go 'return pr != nil && !pr.IsLearner' '& \&\& r.raftLog.unstable.snapshot == nil'
# A leader appends the entry that ends a joint configuration only once.
change raft.go 'r.logger.Infof("initiating automatic transition' 'r.pendingConfIndex = r.raftLog.lastIndex(); &'
# The limit on uncommitted bytes does not drop that entry.
change raft.go 'if !r.appendEntry(ent) {' 'r.uncommittedSize = 0; &'

#!/bin/bash
# unchecked.sh WAVETANK: a result names each check that the kit could not make, and a failure that shared global
# variables may have caused is UNKNOWN. The variable VARIANT chooses a model-written variant of the example.
set -euo pipefail
program=$1
kit=$(realpath "$(dirname "$0")/..")
# shellcheck source=tools/wavetank/test/expect.sh
source "$kit/../../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir raft1 mine
cp "$kit"/example_with_snapshots/*.go raft1
printf 'module 6.5840\n\ngo 1.22\n' >go.mod
echo 'package raft; import "6.5840/tester1"; type rfsrv struct{ client *tester.DaemonClnt }' >raft1/server.go
echo 'package mine; var State = &struct{ Term int }{}' >mine/mine.go
cat >raft1/variants.go <<'END'
package raft

import (
	"os"
	"strings"

	"6.5840/mine"
)

var variant = os.Getenv("VARIANT")
var starts int

func (rf *Raft) GetState() (int, bool) {
	term, leads := rf.getState()
	if variant == "global_term" && rf.me == 0 {
		mine.State.Term = term
	} else if variant == "global_term" {
		term = mine.State.Term
	}
	return term, leads
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	if strings.HasPrefix(variant, "counts") {
		starts++
	}
	if variant == "counts_and_panics" && starts > 20 {
		panic("too many")
	}
	if variant == "refuses" || variant == "counts_and_refuses" {
		return 0, 0, false
	}
	return rf.start(command)
}
END
sed -i -e 's/VoteGranted/Yes/' -e 's/^func (rf \*Raft) GetState(/func (rf *Raft) getState(/' \
    -e 's/^func (rf \*Raft) Start(/func (rf *Raft) start(/' \
    -e 's/^func (rf \*Raft) persist(.*/& if variant == "lab_3b" { return }/' \
    -e 's/^func (rf \*Raft) Snapshot(.*/& if variant == "lab_3b" || variant == "lab_3c" { return }/' raft1/r*.go
"$kit/build.sh" raft1 lib.so

# gives VARIANT CODE [SCENARIO]
gives() {
    VARIANT=$1 ends "$2" run "$kit/${3:-snapshots}.textproto" --system ./lib.so --set duration=8s --seeds 1..2 --jobs 1 --out failures
    tr -s ' \n' ' ' <out >>err
}
gives plain 0 && says 'did not check the votes for each leader.*, because no call named RequestVote'
is_silent_on 'not check (saved logs|snapshots)|global'
gives lab_3c 2 && says 'snapshot_entries: no snapshot was saved' && is_silent_on 'ever saved'
gives lab_3b 0 before_3c && says 'did not check saved logs, because nothing was ever saved'
gives lab_3b 1 && says 'nothing was ever saved .*before_3c.textproto'
gives refuses 1 && is_silent_on global
gives counts 0 && says 'did not check servers with separate global variables, because .* starts .variants.go'
is_silent_on 'wavetank cannot'
gives counts_and_refuses 2 && says 'global variable starts.*ended with: the leader answered no client'
gives global_term 2 && says 'global variable State .mine.go.*ended with: term [0-9]+ has two leaders'
gives counts_and_panics 2 && says 'global variable starts.*ended with: panic: too many'

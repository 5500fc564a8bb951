#!/bin/bash
# verdicts.sh WAVETANK: model-written variants of the example get the right verdict, with a text that leads to their
# defect. One library has them all; the variable VARIANT chooses.
set -euo pipefail
program=$1
kit=$(realpath "$(dirname "$0")/..")
# shellcheck source=tools/wavetank/test/expect.sh
source "$kit/../../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir raft1
cp "$kit"/example_with_snapshots/*.go raft1
cp "$kit/test/variants.go.in" raft1/variants.go
cp "$kit/test/loops.go.in" raft1/loops.go
printf 'module "example.org/6.5840"\n\ngo 1.22\n' >go.mod
sed -i -e '/^func (rf \*Raft) applier/,/defer/s/^\tdefer rf.mu.Unlock()/&\n\trf.atStart()/' \
    -e 's/^func (rf \*Raft) GetState(/func (rf *Raft) getState(/' \
    -e 's/rf.applyCh <- msg/rf.deliver(msg)/' -e 's/^func (rf \*Raft) Start(/func (rf *Raft) start(/' \
    -e 's/rf.persister.Save(/rf.save(/' -e 's/^func (rf \*Raft) Snapshot.*/&\n\trf.atSnapshot(index)/' \
    -e 's/LogEntry{Term: args.LastIncludedTerm}/LogEntry{Term: unless("wrong_term", args.LastIncludedTerm)}/' raft1/r*.go
"$kit/build.sh" raft1 lib.so

# gives VARIANT CODE [SEEDS]
gives() {
    VARIANT=$1 ends "$2" run "$kit/snapshots.textproto" --system ./lib.so --seeds "1..${3:-1}" --jobs 1 \
        --stop-on-failure --out failures
    tr -s ' \n' ' ' <out >err
}
gives saves_at_start 0 3 && is_silent_on 'wavetank_[a-z]'
gives skips 1 && says 'CommandIndex 6 on applyCh, but 5 is next; it has last sent on applyCh in deliver .variants.go' && is_silent_on 'crashes in|worker'
VARIANT=skips ends 0 run "$kit/snapshots.textproto" --system ./lib.so --known-failure 'tester: apply out of order'
gives twice 1 && says 'CommandIndex 5 on applyCh, but 6 is next'
gives loses 1 && says 'index 5 for a command, but it applies a <nil>'
gives no_term 1 && says 'the first term is 1'
gives wrong_start 1 && says 'Start has returned index 0 for a command that it applies at index 1'
gives wrong_snapshot 1 3 && says 'with SnapshotIndex 0.* receives from .*InstallSnapshot'
gives cuts 1 3 && says 'snapshot decode error: .* of 4 bytes'
gives erases 1 3 && says 'raft...Raft..save at variants.go:[0-9]+ has erased the snapshot'
gives keeps_log 1 && says 'log size too large'
gives deadlock 1 && says 'deadlock in server .*variants.go:[0-9]+ raft...Raft..deliver .chan send.*Snapshot'
gives keeps_lock 1 && says 'locked last in atSnapshot .variants.go:[0-9]+., called by Snapshot'
gives panics 1 && says "in raft...Raft..atSnapshot at $work/raft1/variants.go:[0-9]+"
gives fatal 1 && says "impossible in raft...Raft..atSnapshot at $work/raft1/variants.go" && is_silent_on gdb
VARIANT=wrong_term ends 1 run --swarm --system ./lib.so --seeds 1..100 --jobs 1 --stop-on-failure --out failures
says 'times the same' && is_silent_on 'the log of|last index|has committed'

short=("$kit/snapshots.textproto" --system ./lib.so --set duration=3s --seed 1)
ends 0 run "${short[@]}"
digest=$(grep -o 'digest .*' out)
ends 0 run "${short[@]}" --trace err
says "$digest" && says 'RequestVote[{]Term:1 .*[}] -.*[{]Term:1 VoteGranted:true[}]' && says 'a sync is done'
ends 0 run "$kit/counts.textproto" "$kit/majority.textproto" --system ./lib.so --seeds 1..3 --jobs 1

# A tester that calls Snapshot is not that of 2020, whatever else the student has removed from it.
echo 'package raft; func (cfg *config) start1() { cfg.raft.Snapshot(9, nil) }' >raft1/config.go
"$kit/build.sh" raft1 lib.so
gives panics 1 && says atSnapshot

if [[ $("${WAVETANK_GO:-go}" version) == *go1.19* ]]; then
    printf 'package raft\nfunc f() {\nagain:\nfor i := 0; i < 3; i++ { _ = &i; goto again }\n}\n' >raft1/jump.go
    program=$kit/build.sh ends 1 raft1 lib.so
    says "$work/raft1/jump.go:4.*take a newer Go" && says 'export WAVETANK_GO'
fi

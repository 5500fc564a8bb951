#!/bin/bash
# mistakes.sh WAVETANK [FIRST_SEED]: the swarm finds each usual mistake within 300 seeds, and its text names the function.
# The mistakes are model-written. One library has them all; the variable MISTAKE chooses.
set -euo pipefail
program=$(realpath "$1")
first=${2:-1}
kit=$(realpath "$(dirname "$0")/..")
# shellcheck source=tools/wavetank/test/expect.sh
source "$kit/../../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir raft1
cp "$kit"/example_with_snapshots/*.go raft1
printf 'package raft\nimport "os"\nvar mistake = os.Getenv("MISTAKE")\n' >raft1/mistake.go

declare -A words
names=()
# plant NAME FUNCTION OLD NEW WORDS: in NEW, WRONG is true with this mistake. The result must have these words.
plant() {
    sed -i "/^func (rf \*Raft) $2(/,/^}/s#$3#${4//WRONG/(mistake == \"$1\")}#" raft1/r*.go
    grep -q "\"$1\"" raft1/r*.go
    names+=("$1")
    words[$1]=$5
}
plant vote_not_saved RequestVote 'rf.persist()' 'if !WRONG { & }' 'has voted for .* RequestVote .rpc.go:.*restart'
plant vote_forgotten AppendEntries 'rf.resetElectionTimer()' '&; if WRONG { rf.votedFor = -1 }' 'votedFor in .*AppendEntries'
plant term_not_saved startElection 'rf.persist()' 'if !WRONG { & }' 'the term of server . fell|restart'
plant old_votes startElection 'rf.currentTerm != args.Term' '!WRONG \&\& &' 'votes of a majority.*startElection'
plant longer_log_wins RequestVote 'lastTerm := .*' '&; if WRONG { lastTerm = args.LastLogTerm }' 'this server in RequestVote'
plant always_truncates AppendEntries 'for i, entry :=' \
    'if WRONG { rf.log = rf.log[:prev+1-rf.lastIncludedIndex]; rf.persist() }; &' 'drop.* before .*AppendEntries'
plant entry_not_saved Start 'rf.persist()' 'if !WRONG { & }' 'got it in Start'
plant match_of_now replicateTo 'if reply.Success {' '& if WRONG { prev = rf.lastLogIndex() - len(entries) };' 'matchIndex in .*replicateTo'
plant commits_old_term updateCommitIndex 'rf.termAt(n) == rf.currentTerm' '(WRONG || &)' 'Figure 8.*updateCommitIndex'
plant old_snapshot InstallSnapshot 'args.LastIncludedIndex <= rf.commitIndex' '!WRONG \&\& &' 'InstallSnapshot'
plant applies_with_lock applier 'rf.applyCh <- msg' 'if WRONG { rf.mu.Lock() }; &; if WRONG { rf.mu.Unlock() }' 'locked last in applier'
"$kit/build.sh" raft1 lib.so

for name in "${names[@]}"; do
    MISTAKE=$name ends 1 run --swarm --system ./lib.so --seeds "$first..$((first + 299))" --jobs 1 --stop-on-failure --out failures
    tr -s ' \n' ' ' <out >err
    says "${words[$name]}"
    is_silent_on 'wavetank_[a-z]'
    echo "$name: $(head -n 1 out)"
done

#!/bin/sh
# Gives the example some habits that the course allows, builds it, and runs a few seeds. It compares whole entries,
# begins each term with an entry that is a string, and has the checks of habits.go.in.
#     test/habits.sh WAVETANK FOLDER
set -eu
wavetank=$1
folder=$2
here=$(cd "$(dirname "$0")" && pwd)
rm -rf "$folder"
mkdir -p "$folder/raft"
cp "$here"/../example/*.go "$folder/raft"
cp "$here/habits.go.in" "$folder/raft/habits.go"
change() { # FILE PATTERN REPLACEMENT
    grep -q "$2" "$folder/raft/$1" || { echo "example/$1 has no $2" >&2; exit 1; }
    sed -i "s/$2/$3/" "$folder/raft/$1"
}
change rules.go 'rf.log\[index\].Term != entry.Term' 'rf.log[index] != entry'
change rules.go 'rf.role = leader$' '&; rf.log = append(rf.log, Entry{rf.term, "a new leader"}); rf.persist()'
change raft.go 'rf.changed = sync.NewCond(&rf.mu)$' '&; rf.checkCourse()'
# conda-forge's Go without cgo names this compiler.
CC=/dev/null "$here/../build.sh" "$folder/raft" "$folder/raft.so"
"$wavetank" run "$here/habits.textproto" --system "$folder/raft.so" --seeds 1..3 --jobs 1

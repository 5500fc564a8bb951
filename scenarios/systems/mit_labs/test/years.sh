#!/bin/sh
# Writes the examples in the forms that the course has had over the years, builds each, and runs a few seeds.
#     test/years.sh WAVETANK FOLDER
set -eu
wavetank=$1
folder=$2
here=$(cd "$(dirname "$0")/.." && pwd)
rm -rf "$folder"

# Until 2020, there was no method Snapshot.
without_snapshots() { # YEAR SED...
    year=$1
    shift
    mkdir -p "$folder/$year/raft"
    for file in "$here"/example/*.go; do
        sed -e 's/persister.Save(\(.*\), nil)/persister.SaveRaftState(\1)/' -e '/^\tSnapshot.*$/d' \
            -e '/^.. Snapshot does/d' -e '/) Snapshot(int/d' "$@" "$file" >"$folder/$year/raft/${file##*/}"
    done
}
without_snapshots 2017 -e 's|"6.5840/labgob"|"encoding/gob"|' -e 's/labgob[.]/gob./' -e 's|"6.5840/|"|' \
    -e '/^\tCommandValid/d' -e 's/CommandValid: true, //' -e 's/CommandIndex/Index/'
without_snapshots 2020 -e 's|"6.5840/|"../|'

# In 2021 and 2022, the tester asked CondInstallSnapshot before it used a snapshot.
mkdir -p "$folder/2022/raft"
for file in "$here"/example_with_snapshots/*.go; do
    sed -e 's|"6.5840/|"6.824/|' -e '/raftapi"$/d' -e '/tester1"$/d' -e 's/) raftapi.Raft {/) *Raft {/' \
        -e 's/\(tester\|raftapi\)[.]//g' -e 's/persister.Save(/persister.SaveStateAndSnapshot(/' \
        -e 's/^\t\t\trf.pendingSnapshot = false/&\n\t\t\tif notAsked[rf] { panic("not asked") }\n\t\t\tnotAsked[rf] = true/' \
        "$file" >"$folder/2022/raft/${file##*/}"
done
sed -n '/^type ApplyMsg/,/^}/p' "$here/shim/raftapi/raftapi.go" | sed '1i package raft\n' >"$folder/2022/raft/more.go"
cat >>"$folder/2022/raft/more.go" <<'END'
var notAsked = map[*Raft]bool{}

func (rf *Raft) CondInstallSnapshot(term int, index int, snapshot []byte) bool {
	delete(notAsked, rf)
	return true
}
END
cat >"$folder/2022/raft/loops.go" <<'END'
package raft

func init() {
	var turns []func() int
	for i := 0; i < 2; i++ {
		turns = append(turns, func() int { return i })
	}
	if turns[0]() != 2 {
		panic("the turns of a loop have their own variables, as only since Go 1.22")
	}
}
END

# The folder of 2025 has parts of the tester. Its go.mod asks for Go 1.22.
mkdir -p "$folder/2025/raft1" "$folder/2025/mine"
cp "$here"/example_with_snapshots/*.go "$folder/2025/raft1"
printf 'module 6.5840\n\ngo 1.22\n' >"$folder/2025/go.mod"
printf 'package raft\n\nimport "testing"\n\ntype rfsrv struct{ t *testing.T }\n' >"$folder/2025/raft1/server.go"
printf 'package mine\n\nconst Peers = 3\n' >"$folder/2025/mine/mine.go"
cat >"$folder/2025/raft1/newer.go" <<'END'
package raft

import (
	"slices"

	"6.5840/mine"
	tester "6.5840/tester1"
)

func init() {
	var turns []func() int
	for i := range mine.Peers {
		turns = append(turns, func() int { return i })
	}
	for i := 0; i < 2; i++ {
		turns = append(turns, func() int { return i })
	}
	got := []int{}
	for _, turn := range turns {
		got = append(got, min(turn(), 5))
	}
	if !slices.Equal(got, []int{0, 1, 2, 0, 1}) {
		panic("the turns of a loop share their variables")
	}
	tester.Annotate("Server 0", "starts", "")
}
END

for raft in "$folder"/*/raft*; do
    echo "$raft"
    "$here/build.sh" "$raft" "$raft.so"
    "$wavetank" run "$here/snapshots.textproto" --system "$raft.so" --seeds 1..2 --jobs 1 --check-determinism
done

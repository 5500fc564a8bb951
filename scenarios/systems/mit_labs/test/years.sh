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
# Its tester reads applyCh during Make, and its Persister returns nil. The student has added to the tester's file.
mkdir -p "$folder/2020/words"
printf 'package words\n\nconst Rest = 1000000\n' >"$folder/2020/words/words.go"
sed -i 's/^\trf.changed = sync.NewCond.*/&; rf.habits(apply)/' "$folder/2020/raft/raft.go"
cat >"$folder/2020/raft/config.go" <<'END'
package raft

import "encoding/gob"
import "io"
import "testing"
import "time"
import "../words"

type config struct{ t *testing.T }

func (cfg *config) start1() { notInTheShim() }

func init() { panic("the tester's init runs") }

var _ = func() int { panic("the tester's variable is initialized") }()

var starts time.Duration

func (rf *Raft) habits(apply chan ApplyMsg) {
	gob.NewEncoder(io.Discard).Encode(struct{ Fresh int }{})
	starts += words.Rest
	for key := range map[time.Duration]bool{1: true, 2: true, 3: true, 4: true, 5: true, 6: true, 7: true, 8: true} {
		time.Sleep(key * starts)
		break
	}
	if rf.persister.ReadSnapshot() != nil {
		panic("an empty snapshot is not nil")
	}
	apply <- ApplyMsg{}
	for end := time.Now().Add(words.Rest); time.Now().Before(end); {
	}
}
END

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
# This student's Persister keeps the snapshot if it gets none, and each GetState starts a timer.
sed -i -e 's/SaveStateAndSnapshot(w.Bytes(), rf.snapshot)/&; rf.persister.SaveStateAndSnapshot(w.Bytes(), nil)/' \
    -e 's/^func (rf \*Raft) GetState.*/& time.NewTimer(time.Duration(1 + rf.me))/' "$folder/2022/raft/raft.go"
cat >"$folder/2022/raft/persister.go" <<'END'
package raft

type Persister struct {
	raftstate []byte
	snapshot  []byte
}

func (ps *Persister) SaveStateAndSnapshot(state []byte, snapshot []byte) {
	if ps.raftstate = state; snapshot != nil {
		ps.snapshot = snapshot
	}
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
printf 'module 6.5840\n\ngo 1.22\n\nrequire example.com/far v1.0.0\nreplace example.com/far => ../far\n' >"$folder/2025/go.mod"
mkdir -p "$folder/far/internal/three"
printf 'module example.com/far\n\ngo 1.22\n' >"$folder/far/go.mod"
echo 'package far; import "example.com/far/internal/three"; const Peers = three.It' >"$folder/far/far.go"
echo 'package three; const It = 3' >"$folder/far/internal/three/three.go"
echo '// type rfsrv struct reads applyCh.' >>"$folder/2025/raft1/raft.go"
printf 'package raft\n\nimport "testing"\n\ntype rfsrv struct{ t *testing.T }\n' >"$folder/2025/raft1/server.go"
printf 'package mine\n\nimport "example.com/far"\n\nconst Peers = far.Peers\n' >"$folder/2025/mine/mine.go"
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

# A go.mod may be further up.
mkdir "$folder/2025/src"
mv "$folder/2025/raft1" "$folder/2025/src"

# The tester of 2026 has more files, whose names must not matter. The student has added to them.
raft=$folder/2026/raft
mkdir -p "$raft"
cp "$here"/example_with_snapshots/*.go "$raft"
sed -i 's/^func (rf \*Raft) applier.*/& rf.checkReach()/' "$raft/raft.go"
grep -q checkReach "$raft/raft.go"
awk -v raft="$raft" '/^== / { file = raft "/" $2; $0 = "package raft" } { print >file }' "$here/test/folder_of_2026.txt"

for raft in "$folder"/*/raft "$folder/2025/src/raft1"; do
    echo "$raft"
    "$here/build.sh" "$raft" "$raft.so"
    "$wavetank" run "$here/snapshots.textproto" --system "$raft.so" --set duration=6s --seeds 1..2 --jobs 1 --check-determinism
done

# What Make reaches is never left out, even if the kit cannot compile it.
raft=$folder/2026/raft
sed -i -e 's/Call("Raft.RequestVote"/&, 1/' -e 's/^func (rf \*Raft) RequestVote.*/& misspelt()/' "$raft/rpc.go"
if "$here/build.sh" "$raft" "$raft.so" 2>"$raft.errors"; then exit 1; fi
grep 'undefined: misspelt' "$raft.errors"
grep 'the kit replaces labrpc' "$raft.errors"
grep 'server.go:.*this init does not run.*belongs to' "$raft.errors"
grep 'indirect.go:.*this init does not run.*tester.Tgid' "$raft.errors"

#!/bin/sh
# Builds a Raft of the MIT course 6.5840 (6.824) as a library for `wavetank --system`:
#     scenarios/systems/mit_labs/build.sh 6.5840/src/raft1 libmine.so
# The folder is not changed. The course's own files in it are left out, and the packages labrpc, labgob and
# tester1 are replaced.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
[ $# -eq 2 ] || { echo "usage: $0 FOLDER_WITH_RAFT.GO LIBRARY.so" >&2; exit 64; }
raft=$(realpath -m "$1")
library=$(realpath -m "$2")
[ -f "$raft/raft.go" ] || { echo "$raft has no raft.go" >&2; exit 1; }
kit=$here/../go
# shellcheck source=scenarios/systems/go/prepare.sh
. "$kit/prepare.sh"
choose_go

work=$library.build
trap 'rm -rf "$work"' EXIT
rm -rf "$work"
course=$work/src/course
mkdir -p "$course/raft" "$course/labrpc" "$course/labgob" "$work/src/main"
for file in "$raft"/*.go; do
    case $file in *_test.go) continue ;; esac
    # The tester (rfsrv since 2025), and the Persister, which used to be in the same package.
    grep -Eq '^type (config|Persister) struct|rfsrv' "$file" && continue
    # Errors and stacks then name the original.
    { printf '//line %s:1\n' "$file"; sed '1s/^\xef\xbb\xbf//' "$file"; } >"$course/raft/${file##*/}"
done
cp "$here/shim/labrpc.go" "$course/labrpc"
cp "$here/shim/labgob.go" "$course/labgob"
cp "$here/shim/main.go" "$here/shim/alone.go" "$here/shim/checks/checks.go" "$work/src/main"
# The year's tester decides. Without it, the names of the Persister's methods tell the year.
has() { grep -Eqs "^[^/]*($1)" "$2" && echo true || echo false; }
cat "$course"/raft/*.go >"$work/solution"
asks=$(has '[.]Save(RaftState|StateAndSnapshot)[(]' "$work/solution")
[ ! -f "$raft/config.go" ] || asks=$(has '[.]CondInstallSnapshot[(]' "$raft/config.go")
printf 'package main\n\nconst asksBeforeSnapshot, ignoresOldCommands = %s, %s\n' "$asks" \
    "$(has 'CommandIndex > lastApplied' "$raft/config.go")" >"$work/src/main/year.go"
# Since 2025, ApplyMsg and the Persister have packages of their own.
if grep -q '^[^/]*/raftapi"' "$raft"/*.go; then
    mkdir "$course/raftapi" "$course/tester1"
    api=$raft/../raftapi
    [ -d "$api" ] || api=$here/shim/raftapi
    cp "$api"/*.go "$course/raftapi"
    sed "s|^package raft|package tester|" "$here/shim/persister.go" >"$course/tester1/persister.go"
    cp "$here/shim/annotations.go" "$course/tester1"
    sed -i -e 's|raft.ApplyMsg|raftapi.ApplyMsg|' -e 's#raft\.\(Open\)\?Persister#tester.\1Persister#' \
        -e 's|^\t"course/raft"|&\n\t"course/raftapi"\n\ttester "course/tester1"|' "$work/src/main/main.go"
else
    cp "$here/shim/persister.go" "$course/raft/wavetank_persister.go"
fi
# The path has changed often: "labrpc", "../labrpc", "6.824/labrpc", "6.5840/labrpc".
sed -i -E 's#"[^" ]*\b(labrpc|labgob|raftapi|tester1)"#"course/\1"#' "$course"/raft*/*.go
# The version of the language.
cp "$raft/../go.mod" "$course" 2>/dev/null || [ ! -d "$course/raftapi" ] || echo "go 1.22" >"$course/go.mod"
# Other packages of the student.
# shellcheck disable=SC2016  # these backquotes are quotes of go.mod
module=$(sed -nE 's/^module[[:space:]]+["`]?([^"`[:space:]]*).*/\1/p' "$raft/../go.mod" 2>/dev/null || true)
if [ -n "$module" ]; then
    mkdir -p "$(dirname "$work/src/$module")"
    ln -s "$(realpath "$raft/..")" "$work/src/$module"
fi
# Without modules, Go 1.22 and later ignore go.mod. They would give each turn of a loop its own variables, which hides
# a common mistake in older solutions.
set --
if [ "$go_minor" -ge 22 ]; then
    wanted=$(sed -n 's/^go 1\.\([0-9]*\).*/\1/p' "$course/go.mod" 2>/dev/null || true)
    [ "${wanted:-0}" -ge 21 ] || wanted=21
    [ "$wanted" -le "$go_minor" ] || wanted=$go_minor
    set -- "-gcflags=course/raft=-lang=go1.$wanted" "-gcflags=${module:-course}/...=-lang=go1.$wanted"
    [ "$wanted" -lt 23 ] || printf '//go:debug default=go1.%s\npackage main\n' "$wanted" >"$work/src/main/version.go"
fi
WAVETANK_GO_MOD=$course/go.mod GO111MODULE=off GOPATH=$work "$kit/build.sh" "$work/src/main" "$library" "$@"

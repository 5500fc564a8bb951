#!/bin/sh
# Builds a Raft of the MIT course 6.5840 (6.824) as a library for `wavetank --system`:
#     scenarios/systems/mit_labs/build.sh 6.5840/src/raft1 libmine.so
# The folder is not changed. shim/gather copies what Go would build, and replaces the course's tester.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
[ $# -eq 2 ] || { echo "usage: $0 FOLDER_WITH_RAFT.GO LIBRARY.so" >&2; [ "${1:-}" = --help ] || exit 64; exit 0; }
raft=$(realpath -m "$1")
library=$(realpath -m "$2")
grep -qs '^func Make *(' "$raft"/*.go || [ -f "$raft/raft.go" ] || { echo "$raft has no raft.go; name a folder such as src/raft1" >&2; exit 1; }
kit=$here/../go
# shellcheck source=scenarios/systems/go/prepare.sh
. "$kit/prepare.sh"
choose_go

work=$library.build
trap 'rm -rf "$work"' EXIT
rm -rf "$work"
mkdir -p "$work"
(cd "$here/shim/gather" && GO111MODULE=off GOFLAGS=-trimpath=false go build -o "$work/gather")
options=$("$work/gather" "$raft" "$here/shim" "$work/src")
failed=0
# shellcheck disable=SC2086  # each word is an option
WAVETANK_GO_MOD=$work/src/course/raft/go.mod GO111MODULE=off GOPATH=$work "$kit/build.sh" "$work/src/main" "$library" $options \
    2>"$work/errors" || failed=$?
cat "$work/errors" >&2
if [ $failed -ne 0 ] && grep -Eq '(labrpc|labgob|tester)[.]|[.]Call|Persister' "$work/errors"; then
    echo "note: the kit replaces labrpc, labgob and tester1 with its own, so your changes to them have no effect." >&2
fi
exit $failed

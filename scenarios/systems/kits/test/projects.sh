#!/bin/sh
# Builds the projects of `wavetank new system`. Those in C, C++ and Rust are the same Raft on the same
# kit, so their runs must be equal, also with faults of the disks.
#     projects.sh WAVETANK c_and_cpp|rust|go
set -eu
wavetank=$1
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

fail() {
    echo "error: $*" >&2
    exit 1
}
need() {
    command -v "$1" >/dev/null && return
    echo "skipped: needs $1"
    exit 77
}
new() { "$wavetank" new system --language "$1" "my $1" >said; }
# digest LANGUAGE [ARGUMENTS OF MAKE]
digest() {
    folder="my $1"
    shift
    make -s -C "$folder" "$@" >built 2>&1 || fail "$(cat built)"
    ! grep -i warning built >&2 || fail "$folder has warnings"
    "$wavetank" run "$here/elections.textproto" --system "$folder/libraft.so" --seeds 1..10 --jobs 1 \
        >ran || fail "$(cat ran)"
    grep -o 'digest.*' ran
}
same_as_c() {
    got=$(digest "$@")
    [ "$got" = "$of_c" ] || fail "$*: $got, but C has $of_c"
}

case $2 in
c_and_cpp)
    new c
    of_c=$(digest c)
    new cpp
    same_as_c cpp
    cc -fsyntax-only "my c/raft.c" || fail "the project needs an include path"
    c++ -fsyntax-only -x c++ -I "my cpp" -include wavetank/threads.h /dev/null || fail "no threads.h"
    # Such a symbol would keep the library's globals in the process after a run.
    ! nm -DC "my cpp/libraft.so" | grep ' u ' || fail "the kit for C++ has unique symbols"
    ;;
rust)
    need rustc
    new c
    of_c=$(digest c)
    new rust
    same_as_c rust CARGO=
    # The rest of the kit for Rust.
    cat "$here/wrappers.rs.in" >>"my rust/raft.rs"
    sed -i 's/fn start(host: Host).*/&\n    try_wrappers(host);/' "my rust/raft.rs"
    grep -q 'try_wrappers(host);' "my rust/raft.rs" || fail "try_wrappers is not called"
    make -s -C "my rust" test CARGO=
    need cargo
    rm -r "my rust"
    new rust
    same_as_c rust CARGO="cargo --offline"
    [ -f "my rust/target/release/libraft.so" ] || fail "cargo was not used"
    ;;
go)
    need go
    new go
    make -s -C "my go" test test-goroutines
    # It tests the file that the user is told to change.
    grep -q goroutines/main.go said || fail "$(cat said)"
    echo 'func init() { wavetank.Start = nil }' >>"my go/goroutines/main.go"
    ! make -s -C "my go" test >ran 2>&1 || fail "make test passes without a Raft"
    grep -q '^FAIL' ran || fail "$(cat ran)"
    ;;
*) fail "unknown part '$2'" ;;
esac

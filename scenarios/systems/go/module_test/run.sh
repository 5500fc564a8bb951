#!/bin/sh
# Tests the kit with Go 1.22 or later, which WAVETANK_GO names. It compiles the standard library, which takes minutes.
#     module_test/run.sh WAVETANK FOLDER
set -eu
wavetank=$1
folder=$(realpath -m "$2")
here=$(cd "$(dirname "$0")" && pwd)
kit=$(dirname "$here")
# shellcheck source=scenarios/systems/go/prepare.sh
. "$kit/prepare.sh"
choose_go
fail() {
    echo "error: $*" >&2
    exit 1
}
[ "$go_minor" -ge 22 ] || fail "this test needs Go 1.22 or later in WAVETANK_GO"

echo "== a module for Go 1.$go_minor, with a dependency"
rm -rf "$folder"
mkdir -p "$folder/mine" "$folder/ids"
cd "$folder"
cp "$kit/repeat_test/main.go" mine
cp "$here/today.go.in" mine/today.go
[ "$go_minor" -lt 23 ] || cp "$here/iterators.go.in" mine/iterators.go
printf 'module example.org/mine\n\ngo 1.%s.0\n\nrequire example.org/ids v1.0.0\n\nreplace example.org/ids => ../ids\n' \
    "$go_minor" >mine/go.mod
printf 'module example.org/ids\n\ngo 1.22\n' >ids/go.mod
cat >ids/ids.go <<'END'
// Package ids draws numbers before package wavetank is initialized, and keeps their source.
package ids

import (
	crypto "crypto/rand"
	"fmt"
	"math/rand"
)

var Source = crypto.Reader
var First = fmt.Sprint(rand.Int63())
END
cp -r mine before
"$kit/build.sh" mine mine.so
diff -r before mine || fail "build.sh has changed the module"
"$kit/repeat_test/run.sh" "$wavetank" ./mine.so
grep -q 'INFO a line of log/slog' mine.so.4 || fail "the trace lacks the output of log/slog"

echo "== with a folder vendor, and in a workspace"
(cd mine && go mod vendor -e)
"$kit/build.sh" mine vendor.so
rm -r mine/vendor
printf 'module example.org/mine\n\ngo 1.%s.0\n' "$go_minor" >mine/go.mod
go work init ./mine ./ids
"$kit/build.sh" mine workspace.so
rm go.work
for library in vendor workspace; do
    "$wavetank" run "$kit/repeat_test/restarts.textproto" --system ./$library.so --seed 4 --quiet --digests $library.digest
    cmp mine.so.alone $library.digest
done

echo "== a module for a later Go"
for later in 1.99 "1.$go_minor.99"; do
    printf 'module example.org/mine\n\ngo %s\n' "$later" >mine/go.mod
    if "$kit/build.sh" mine later.so 2>later.txt; then fail "a module for Go $later is built"; fi
    grep "go.mod asks for Go $later" later.txt
done

echo "== loops, split states and the module cache"
"$kit/verdicts_test/run.sh" "$wavetank"

echo "== the sizes of types"
"$kit/sizes_test/run.sh"

echo "== the journal, and a hang"
"$kit/build.sh" "$kit/journal_test" journal.so
"$wavetank" run "$kit/journal_test/faults.textproto" --seeds 1..20 --jobs 1 --quiet --system ./journal.so
"$kit/build.sh" "$kit/test" hangs.so
"$wavetank" run "$kit/../template/election.textproto" --seed 1 --system ./hangs.so --timeout 5 --details >hangs.txt || true
grep -A 12 -m 1 -F '[sync.Mutex.Lock]' hangs.txt | grep 'server)\.await' || fail "hangs.txt does not show the mutex"

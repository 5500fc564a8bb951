#!/bin/sh
# The overlay changes the size of no exported type of the standard library. WAVETANK_GO names the Go.
set -eu
kit=$(realpath "$(dirname "$0")/..")
# shellcheck source=scenarios/systems/go/prepare.sh
. "$kit/prepare.sh"
choose_go
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$kit"
export GO111MODULE=off GOFLAGS=-trimpath=false
go build -o "$work/sizes" ./sizes_test
go run ./overlay "$work"
cd "$work"
echo '{}' >plain.json
for name in plain overlay; do
    CGO_ENABLED=0 ./sizes $name.json >$name
    sort -o $name $name
done
diff plain overlay
grep -x 'sync.Mutex 8 4' overlay
echo "$(wc -l <overlay) types have their usual sizes"

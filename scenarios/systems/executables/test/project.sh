# shellcheck shell=bash disable=SC2034
# Begins a test whose arguments are PART and WAVETANK, in an empty project with two scenarios.
set -euo pipefail
part=$1 program=$(realpath "$2")
examples=$(cd "$(dirname "$0")/.." && pwd)
# shellcheck source=tools/wavetank/test/expect.sh
source "$examples/../../../tools/wavetank/test/expect.sh"
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
mkdir "$folder/project"
cd "$folder/project"
echo 'story: "Nothing goes wrong." duration: "1s"' >calm.textproto
cp "$examples/power_cuts.textproto" .
words='{id} {peers} {dir} {heartbeat_ms} {election_ms}'

# server NAME [SED SCRIPT]: builds a changed example.
server() { sed "${2:-}" "$examples/server.c" | cc -O1 -w -x c -o "$1" -; }

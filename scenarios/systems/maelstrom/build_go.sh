#!/bin/sh
# Builds a Maelstrom node that is written in Go, as a program in virtual time, and then as a library:
#     scenarios/systems/maelstrom/build_go.sh LIBRARY.so FOLDER [ARGUMENTS]
# The library starts the program LIBRARY.so.node, which must stay where it is.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
kit=$(cd "$here/../go" && pwd)
library=$(realpath -m "$1")
folder=$2
shift 2
# shellcheck source=scenarios/systems/go/prepare.sh
. "$kit/prepare.sh"
choose_go
overlay=$(mktemp -d)
trap 'rm -rf "$overlay"' EXIT
prepare_build "$overlay" "$folder" program
CGO_ENABLED=0 go build -tags faketime -overlay "$overlay/overlay.json" -o "$library.node" . || build_failed ""
"$here/build.sh" "$library" "$library.node" "$@"

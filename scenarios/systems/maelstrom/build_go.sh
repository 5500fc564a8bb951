#!/bin/sh
# Builds a Maelstrom node that is written in Go as the program FILE.node, and then calls build.sh:
#     scenarios/systems/maelstrom/build_go.sh FILE FOLDER [ARGUMENTS]
set -eu
here=$(cd "$(dirname "$0")" && pwd)
file=$(realpath -m "$1")
(cd "$2" && GO111MODULE=auto CGO_ENABLED=0 "${WAVETANK_GO:-go}" build -o "$file.node" .)
shift 2
"$here/build.sh" "$file" "$file.node" "$@"

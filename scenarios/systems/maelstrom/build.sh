#!/bin/sh
# Builds a Maelstrom node as a library for `wavetank --system`. The library starts the program, so this
# must stay where it is:
#     scenarios/systems/maelstrom/build.sh LIBRARY.so PROGRAM [ARGUMENTS]
# WAVETANK_FIRST_NODE=n0 or n1 sets the name of the first node. Otherwise each run tries which one works.
set -eu
first=${WAVETANK_FIRST_NODE:-}
case $first in
'' | n0 | n1) ;;
*) echo "WAVETANK_FIRST_NODE is '$first', but must be n0 or n1" >&2; exit 1 ;;
esac
here=$(cd "$(dirname "$0")" && pwd)
library=$(realpath -m "$1")
program=$(command -v "$2") || { echo "$2 is no program" >&2; exit 1; }
program=$(realpath -s "$program")
shift 2
# Quotes a word for a shell.
quoted() { printf "'%s' " "$(printf %s "$1" | sed "s/'/'\\\\''/g")"; }
node=$(quoted "$program"; for word in "$@"; do quoted "$word"; done)
# Quotes a text for C.
text() { printf '"%s"' "$(printf %s "$1" | sed 's/[\\"]/\\&/g')"; }

werror=
[ "${WAVETANK_WERROR:-}" != 1 ] || werror=-Werror
include=$here/../../../core/system
"${CC:-cc}" -std=c99 -O2 -Wall -Wextra ${werror:+"$werror"} -shared -fPIC "$here/node_time.c" "$here/node_threads.c" \
    -o "$library.node_time"
# With unique symbols the library could not be loaded anew for another run.
"${CXX:-c++}" -std=c++20 -O2 -Wall -Wextra ${werror:+"$werror"} -fno-gnu-unique -shared -fPIC -I "$include" \
    "-DNODE=$(text "$node")" "-DNODE_TIME=$(text "$library.node_time")" "-DFIRST_NODE=$(text "$first")" \
    "$here/adapter.cc" -o "$library"

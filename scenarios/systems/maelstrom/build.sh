#!/bin/sh
# Builds a Maelstrom node as a library for `wavetank --system`. The library starts the program, so this
# must stay where it is:
#     scenarios/systems/maelstrom/build.sh LIBRARY.so PROGRAM [ARGUMENTS]
# WAVETANK_FIRST_NODE=n0 or n1 sets the name of the first node. Otherwise each run tries which one works.
# For many libraries, `build.sh --adapter FILE.o` compiles their common part once; give its path in
# WAVETANK_MAELSTROM_ADAPTER.
set -eu
first=${WAVETANK_FIRST_NODE:-}
case $first in
'' | n0 | n1) ;;
*) echo "WAVETANK_FIRST_NODE is '$first', but must be n0 or n1" >&2; exit 1 ;;
esac
here=$(cd "$(dirname "$0")" && pwd)
flags="-O2 -Wall -Wextra -fPIC"
[ "${WAVETANK_WERROR:-}" != 1 ] || flags="$flags -Werror"
# With unique symbols the library could not be loaded anew for another run.
compile_adapter() {
    # shellcheck disable=SC2086
    "${CXX:-c++}" -std=c++20 $flags -fno-gnu-unique -I "$here/../../../core/system" \
        -c "$here/adapter.cc" -o "$1"
}
if [ "$1" = --adapter ]; then
    compile_adapter "$2"
    exit
fi
library=$(realpath -m "$1")
program=$(command -v "$2") || { echo "$2 is no program" >&2; exit 1; }
program=$(realpath -s "$program")
shift 2
# Without these options, no run of Node.js repeats.
case ${program##*/} in node | nodejs) set -- --random-seed=1 --single-threaded "$@" ;; esac
# Quotes a word for a shell.
quoted() { printf "'%s' " "$(printf %s "$1" | sed "s/'/'\\\\''/g")"; }
node=$(quoted "$program"; for word in "$@"; do
    # The threads of Java's G1 collector may never come to rest, so no event would end.
    if [ "$word" = -XX:+UseG1GC ]; then
        word=-XX:+UseSerialGC
        echo "notice: $word takes the place of -XX:+UseG1GC" >&2
    fi
    quoted "$word"
done)
# Quotes a text for C.
text() { printf '"%s"' "$(printf %s "$1" | sed 's/[\\"]/\\&/g')"; }

# shellcheck disable=SC2086
"${CC:-cc}" -std=c99 $flags -shared "$here/node_time.c" "$here/node_threads.c" -o "$library.node_time"
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
printf 'const char* const maelstrom_%s = %s;\n' node "$(text "$node")" \
    node_time "$(text "$library.node_time")" first_node "$(text "$first")" >"$folder/settings.c"
"${CC:-cc}" -fPIC -c "$folder/settings.c" -o "$folder/settings.o"
adapter=${WAVETANK_MAELSTROM_ADAPTER:-$folder/adapter.o}
[ -n "${WAVETANK_MAELSTROM_ADAPTER:-}" ] || compile_adapter "$adapter"
"${CXX:-c++}" -shared "$adapter" "$folder/settings.o" -o "$library"

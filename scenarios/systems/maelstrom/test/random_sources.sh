#!/bin/sh
# Each source of random numbers depends on the seed, and on nothing else:
#     random_sources.sh LIBRARY.so.node_time
set -eu
preload=$1
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
"${CXX:-c++}" "$(dirname "$0")/random_sources.cc" -o "$folder/draw"
draw() { WAVETANK_SEED=$1 LD_PRELOAD=$preload "$folder/draw" >"$folder/$2"; }
draw 1 first
draw 1 again
draw 2 other
diff "$folder/first" "$folder/again"
! grep -Fxf "$folder/first" "$folder/other"

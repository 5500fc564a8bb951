#!/bin/bash
# test.sh WAVETANK SEEDS [FOLDER]: builds Wavetank's real server as a library under test, from a copy of the sources in
# FOLDER or in a temporary one. It must pass so many seeds of the swarm, and repeat its runs. Each model-written bug
# below must then be caught.
set -euo pipefail
[[ $# == 2 || $# == 3 ]] || { echo "usage: $0 WAVETANK SEEDS [FOLDER]" >&2; exit 64; }
program=$(realpath "$1")
top=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tools/wavetank/test/expect.sh
source "$top/tools/wavetank/test/expect.sh"
work=${3:-$(mktemp -d)}
[[ $# == 3 ]] || trap 'rm -rf "$work"' EXIT
mkdir -p "$work/source"
cd "$work"

# build NAME
build() {
    cmake --build build --target own_server_system -j "${WAVETANK_JOBS:-$(nproc)}" >out 2>err || fail "the build of $1"
    cp build/systems/libown_server.so "$1.so"
}
tar -C "$top" --exclude=./build --exclude=./out --exclude=./.git -c . | tar -C source -x
cmake -S source -B build -G Ninja -DCMAKE_POSITION_INDEPENDENT_CODE=ON \
    -DWAVETANK_OPTIMIZE="-O2 -fno-tree-vectorize -fno-semantic-interposition" >out 2>err || fail "cmake"
build unchanged
ends 0 run --swarm --system ./unchanged.so --seeds 1..10 --jobs 1 --check-determinism
ends 0 run --swarm --system ./unchanged.so --seeds "1..$2" --jobs 1

# plant NAME FILE OLD NEW: in NEW, BUG is true if the variable PLANTED has this name.
bugs=()
plant() {
    local file=source/core/$2 text
    text=$(<"$file")
    [[ $text == *"$3"* ]] || fail "$2 has changed, and no longer has: $3"
    printf '%s\n' "${text/"$3"/"${4//BUG/(std::string_view(std::getenv(\"PLANTED\")) == \"$1\")}"}" >"$file"
    bugs+=("$1")
}
plant log_is_not_synced storage/log_files.cc $'file.file->sync()) return error;\n    syncs_' \
    $'BUG ? std::nullopt : file.file->sync()) return error;\n    syncs_'
plant folder_is_not_synced storage/files/system_directory.cc '::fsync(directory) == 0' '(BUG || ::fsync(directory) == 0)'
plant failed_sync_is_ignored storage/files/system_directory.cc '::fdatasync(file_) != 0' '::fdatasync(file_) != 0 && !BUG'
plant database_is_not_synced storage/sqlite/gathering_vfs.cc 'return pass<&sqlite3_io_methods::xSync>' \
    'return BUG ? SQLITE_OK : pass<&sqlite3_io_methods::xSync>'
plant end_of_connection_is_missed tcp/connection.cc 'user->on_end(why);' 'if (!BUG) user->on_end(why);'
plant race_of_two_commits tcp/storage_worker.cc '|| busy_ ||' '|| (busy_ && !BUG) ||'
plant race_past_the_queue tcp/storage_worker.cc '|| !queued_.empty()) return false;' '|| (!queued_.empty() && !BUG)) return false;'
build planted
PLANTED=none ends 0 run --swarm --system ./planted.so --seeds 1..10 --jobs 1
for bug in "${bugs[@]}"; do
    PLANTED=$bug ends 1 run --swarm --system ./planted.so --seeds 1..500 --jobs 1 --stop-on-failure
    echo "$bug: $(head -1 out)"
done

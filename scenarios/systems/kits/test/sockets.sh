#!/bin/bash
# sockets.sh WAVETANK cpp|rust SEEDS: the Raft with its own sockets and files that `wavetank new system` writes passes
# so many seeds of the swarm, and repeats them. With each of six model-written bugs, some seed fails.
set -euo pipefail
program=$(realpath "$1")
here=$(realpath "$(dirname "$0")")
# shellcheck source=tools/wavetank/test/expect.sh
source "$here/../../../../tools/wavetank/test/expect.sh"
if [[ $2 == rust ]] && ! { command -v cargo && compgen -G '/usr/share/cargo/registry/tokio-1.*'; } >/dev/null; then
    echo "skipped: needs cargo and librust-tokio-dev"
    exit 77
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

build() {
    make -s -C "my raft" libsockets.so >out 2>err || fail "it does not compile"
}
# change FILE OLD NEW
change() {
    local file="my raft/sockets/$1" text
    text=$(<"$file")
    [[ $text == *"$2"* ]] || fail "$1 lacks: $2"
    printf '%s\n' "${text/"$2"/"$3"}" >"$file"
}
# One build has all bugs, and the variable BUG chooses one.
plant_in_rust() {
    echo 'fn bug(name: &str) -> bool { std::env::var("BUG").unwrap() == name }' >>"my raft/sockets/raft/lib.rs"
    change raft/storage.rs 'sync_folder(&self.folder)' \
        'if crate::bug("folder_not_synced") { return Ok(()); } sync_folder(&self.folder)'
    change raft/storage.rs 'file.sync_data().await?;' \
        'if !crate::bug("renamed_before_sync") { file.sync_data().await?; }'
    change raft/storage.rs 'self.log.sync_data().await' \
        'if crate::bug("log_not_synced") { return Ok(()); } self.log.sync_data().await'
    change raft/storage.rs 'log.set_len(sound as u64).await?;' \
        'if !crate::bug("torn_end_stays") { log.set_len(sound as u64).await?; }'
    change raft/transport.rs 'stream.read_exact(&mut bytes[8..]).await?;' \
        'let to = &mut bytes[8..]; if crate::bug("short_read") { stream.read(to).await? } else { stream.read_exact(to).await? };'
    change raft/transport.rs 'if !matches!(result, Ok(Ok(_)))' \
        'if !matches!(result, Ok(Ok(_))) && !(result.is_ok() && crate::bug("no_reconnect"))'
}
plant_in_cpp() {
    change message.hpp 'namespace raft {' \
        'namespace raft { inline bool bug(std::string_view name) { return name == std::getenv("BUG"); }'
    change storage.hpp 'sync_and_close(open_file("", O_RDONLY));' \
        'if (!bug("folder_not_synced")) sync_and_close(open_file("", O_RDONLY));'
    change storage.hpp 'sync_and_close(file);' 'if (bug("renamed_before_sync")) close(file); else sync_and_close(file);'
    change storage.hpp 'must(fdatasync(log_file_));' 'if (!bug("log_not_synced")) must(fdatasync(log_file_));'
    change storage.hpp 'must(ftruncate(' 'if (!bug("torn_end_stays")) must(ftruncate('
    change adapter.cpp 'return &server;' \
        'if (raft::bug("late_return_is_no_bug")) std::this_thread::sleep_for(std::chrono::milliseconds(200)); return &server;'
    change transport.hpp 'input.append(part, size);' '(bug("short_read") ? input.erase() : input).append(part, size);'
    change transport.hpp 'if (link_->socket.is_open())' \
        'if (link_->socket.is_open() || (bug("no_reconnect") && !link_->output.empty()))'
}
# runs CODE ARGUMENTS...
runs() { ends "$1" run --system "my raft/libsockets.so" --jobs 1 --stop-on-failure "${@:2}"; }
# is_caught BUG WORDS SCENARIO
is_caught() {
    BUG=$1 runs 1 "$3" --seeds 1..100
    says "$2"
    echo "$1: $(grep -m1 ^FAIL out)"
}

ends 0 new system --language "$2" "my raft" && says test-sockets
[[ $(cat "my raft"/sockets/adapter.* | wc -l) -le 80 ]] || fail "the adapter has over 80 lines"
build && is_silent_on warning
runs 0 --swarm --seeds "1..$3" --check-determinism && is_silent_on 'warning:|printed:'
ends 0 replay --swarm --system "my raft/libsockets.so" --seed 1 --narrate && says 'RequestVote\{term:1 '

"plant_in_$2"
build
BUG=none runs 0 "$here/large_entries.textproto" "$here/restarts.textproto" --seeds 1..2
# The server answers its peers before wavetank_create has returned.
[[ $2 == rust ]] || BUG=late_return_is_no_bug runs 0 --swarm --seeds 1..30
is_caught folder_not_synced 'safety: ' --swarm
is_caught renamed_before_sync 'must not crash' --swarm
is_caught log_not_synced 'safety: ' --swarm
# The swarm needs more time for these.
is_caught torn_end_stays 'safety: ' "$here/large_entries.textproto"
is_caught short_read 'safety: |operations_ok' "$here/large_entries.textproto"
is_caught no_reconnect 'liveness: ' "$here/restarts.textproto"

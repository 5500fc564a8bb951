#!/bin/bash
# example.sh WAVETANK SEEDS: the example with sockets that `wavetank new system` writes passes so many seeds of the
# swarm. Without the Sync of its folders, or that of its file, it fails within 300.
set -euo pipefail
program=$(realpath "$1")
kit=$(realpath "$(dirname "$0")/..")
# shellcheck source=tools/wavetank/test/expect.sh
source "$kit/../../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

ends 0 new system --language go mine && says test-sockets
make -s -C mine libsockets.so BUILD_GO="$kit/build.sh"
make -s -C mine test-swarm LIBRARY=libsockets.so OPTIONS="--seeds 1..$2 --jobs 1"
[[ ! -e mine/libraft.so ]] || fail "another library was tested"
ends 0 run --swarm --system mine/libsockets.so --seeds 1..2 --jobs 1 --check-determinism
cat >rolling.textproto <<'END'
story: "One server after the other restarts with the later library. Each of them is then needed for a majority."
hold_ups { places: "10%" places_max: 4 }
step { at: "1s" crash { target { servers: 1 } restart_after: "100ms" } }
step { at: "2s" crash { target { servers: 2 } } }
step { at: "2s" mark {} }
step { when { operations_ok: 20 since_mark: true } within: "5s" restart { target { servers: 2 } } }
step { after: "1s" crash { target { servers: 3 } } }
step { mark {} }
step { when { operations_ok: 20 since_mark: true } within: "5s" }
duration: "0s"
END
cp mine/libsockets.so later.so
ends 0 run rolling.textproto --system mine/libsockets.so --upgrade ./later.so --seeds 1..2 --jobs 1 --check-determinism
cat >narrow.textproto <<'END'
story: "A restarted follower catches up, although a large batch would take longer than its election timeout."
network { bytes_per_second: 20000 }
clients { count: 2 think { constant: "20ms" } }
step { at: "1s" crash { target { random_followers: 1 } } }
duration: "20s"
liveness { caught_up_within: "120s" }
END
ends 0 run narrow.textproto --system mine/libsockets.so --seed 2

# The seed gives each server its habits. They keep a half-changed state across a sync, and sync without their mutex.
cat >habits.textproto <<'END'
story: "Leaders are cut off with entries that their successors replace, and syncs fail."
disk { write { constant: "2ms" } }
clients { count: 3 think { constant: "10ms" } }
step { repeat { times: 3
    step { when { one_leader: true } partition { shape: ISOLATE target { leader: true } heal_after: "1s" } }
    step { after: "2s" fail_disk { target { all: true } sync: true mend_after: "100ms" } }
    step { after: "1s" restart { target { all: true may_be_nobody: true } } }
} }
duration: "10s"
END
ends 0 run habits.textproto --system mine/libsockets.so --seeds 1..4 --jobs 1
echo 'story: "Hold-ups begin late." hold_ups { places: "100%" after_first_write: true } duration: "2s"' >held.textproto
ends 0 run held.textproto --system mine/libsockets.so --seed 1 --strict-notes

cp -r mine/sockets unnamed
sed -i 's/file.Name(), folder, filepath.Dir(folder)/file.Name()/' unnamed/storage.go
"$kit/build.sh" unnamed unnamed.so
ends 1 run --swarm --system ./unnamed.so --seeds 1..300 --jobs 1 --stop-on-failure
says 'safety: ' && says "the creation of 'raft"

sed -i '/s.file.Sync()/d' mine/sockets/storage.go
"$kit/build.sh" mine/sockets unsynced.so
ends 1 run --swarm --system ./unsynced.so --seeds 1..300 --jobs 1 --stop-on-failure
says 'safety: '
says "'raft/log'"

#!/bin/bash
# no_effect.sh WAVETANK LIBRARY: whatever that_goes_on.c does, the runs are the same.
set -euo pipefail
program=$1
# shellcheck source=tools/wavetank/test/expect.sh
source "$(dirname "$0")/../../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >disks.textproto <<'END'
story: "Servers stop because of their disks, while they run and while they start."
nemesis { interval { constant: "300ms" } fail_disk: 2 crash: 1 }
step { after: "10s" expect { metric: DISK_STOPS min: 1 } }
END
for deed in nothing locks aborts exits talks spins answers_nobody shows_nonsense; do
    GOES_ON=$deed ends 0 run disks.textproto --system "$2" --seeds 1..2 --jobs 1 --digests "$deed"
    is_silent_on 'library damages'
    cmp nothing "$deed"
done

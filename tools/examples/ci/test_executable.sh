#!/bin/sh
# Builds your server with `make`, and runs the folder `scenarios` and the swarm on it. The file
# system.textproto has the block `executable`: its command, its clients, and your own commands.
# Copy it to ci/test.sh.
# With NIGHT=true it searches with new seeds for TIME (default: 10m) instead of running fixed seeds.
# FLAVOR=gitlab writes the JUnit files for GitLab.
set -eu
rm -f out/*.xml out/*.html  # a failed build must not leave an earlier PASS
make
set -- --strict-notes --junit-flavor "${FLAVOR:-strict}" --system system.textproto
if [ "${NIGHT:-}" = true ]; then
    exec wavetank hunt --duration "${TIME:-10m}" --out out/hunt --junit out/hunt.xml --html out/hunt.html "$@"
fi
# A signal must reach the program, so that it writes its reports.
trap 'kill "$!"; wait; exit 143' INT TERM
wavetank run scenarios --seeds 1..5 --out out/failures --keep 3 --junit out/scenarios.xml --html out/scenarios.html "$@" &
wait "$!" || code=$?
wavetank run --swarm --seeds 1..50 --out out/failures --keep 3 --junit out/swarm.xml --html out/swarm.html "$@" &
wait "$!" || code=$?
exit "${code:-0}"

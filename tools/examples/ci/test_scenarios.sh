#!/bin/sh
# Runs the files in the folder `scenarios` on Wavetank's own Raft. Copy it to ci/test.sh.
# With NIGHT=true it searches with new seeds for TIME (default: 10m) instead of running fixed seeds.
# FLAVOR=gitlab writes the JUnit files for GitLab.
set -eu
set -- --strict-notes --junit-flavor "${FLAVOR:-strict}"
if [ "${NIGHT:-}" = true ]; then
    exec wavetank hunt scenarios --duration "${TIME:-10m}" --out out/hunt --junit out/hunt.xml --html out/hunt.html "$@"
fi
exec wavetank run scenarios --seeds 1..100 --out out/failures --keep 3 --junit out/scenarios.xml --html out/scenarios.html "$@"

#!/bin/sh
# Builds your application, and runs the folder `scenarios` and the swarm on it. Copy it to
# ci/test.sh, and replace build/jobs with the path of your program.
# With NIGHT=true it searches with new seeds for TIME (default: 10m) instead of running fixed seeds.
# FLAVOR=gitlab writes the JUnit files for GitLab.
set -eu
rm -f out/*.xml out/*.html  # a failed build must not leave an earlier PASS
cmake -S . -B build -DCMAKE_BUILD_TYPE=Release
cmake --build build
set -- --strict-notes --junit-flavor "${FLAVOR:-strict}"
if [ "${NIGHT:-}" = true ]; then
    exec build/jobs hunt --duration "${TIME:-10m}" --out out/hunt --junit out/hunt.xml --html out/hunt.html "$@"
fi
# A signal must reach the program, so that it writes its reports.
trap 'kill "$!"; wait; exit 143' INT TERM
build/jobs run scenarios --seeds 1..100 --out out/failures --keep 3 --junit out/scenarios.xml --html out/scenarios.html "$@" &
wait "$!" || code=$?
build/jobs run --swarm --seeds 1..1000 --out out/failures --keep 3 --junit out/swarm.xml --html out/swarm.html "$@" &
wait "$!" || code=$?
exit "${code:-0}"

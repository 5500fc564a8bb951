#!/bin/sh
# Runs a command that must find a wrong read. The finding must have the time of its answer, not of the end of the run.
set -eu
"$@" | grep -E 'linearizability at ([0-9]+\.[0-9]{2})[0-9]* s .* get  \[[0-9.]+ s, \1'

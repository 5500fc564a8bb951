# Shared by the tests of this folder: a temporary working folder, and checks that explain a failure.
# shellcheck shell=bash
sources=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
# shellcheck source=tools/lib.sh
source "$sources/tools/lib.sh"

work=$(mktemp -d)
# Tests may replace this.
before_exit() { :; }
trap 'before_exit; rm -rf "$work"' EXIT
cd "$work" || exit

# succeeds COMMAND...: its output is then in $output.
succeeds() {
    output=$("$@" 2>&1) || die "'$*' ended with $?:"$'\n'"$output"
}

# prints PATTERN COMMAND...: the command succeeds, and a line of its output matches.
prints() {
    local pattern=$1
    shift
    succeeds "$@"
    grep -qE -e "$pattern" <<<"$output" || die "'$*' did not print '$pattern', but:"$'\n'"$output"
}

# Prints the folder of the scenario library in which this program looks for names.
library_of() {
    { "$1" run no_such_scenario 2>&1 || true; } |
        sed -n 's/.*no scenario of that name in \([^;]*\).*/\1/p' | xargs -d '\n' realpath
}

# Prints a port for a server: no socket has it, or its HTTP port 100 higher. The other tests and the
# kernel take their ports from higher ranges.
free_port() {
    local port=$((8000 + $$ % 1500))
    while grep -qsE ":($(printf '%04X|%04X' "$port" $((port + 100)))) " /proc/net/tcp /proc/net/tcp6; do
        port=$((port + 1))
    done
    printf '%s\n' "$port"
}

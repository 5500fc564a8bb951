# shellcheck shell=bash
# What tests in the shell expect of $program. Its output is in the files out and err.

fail() {
    echo "FAILED: $*"
    cat out err
    exit 1
}
# ends CODE ARGUMENTS...: runs the program, which must end with this code.
ends() {
    local code=0
    "${program:?}" "${@:2}" >out 2>err || code=$?
    [[ $code == "$1" ]] || fail "exit code $code of: ${*:2}"
}
says() {
    grep -qE -- "$1" out err || fail "nothing matches: $1"
}
eventually() {
    local until=$((SECONDS + 60))
    until "$@"; do
        ((SECONDS < until)) || fail "never true: $*"
        sleep 0.05
    done
}
is_silent_on() {
    ! grep -qE -- "$1" out err || fail "something matches: $1"
}
# No file in the folder disk has changed for 0.3 s.
is_at_rest() { [[ -z $(find disk -type f -mmin -0.005) ]]; }

# Remembers on which sources each step of .ci/run and .ci/full has passed. Source this file after steps.sh.
# shellcheck shell=bash
# shellcheck source=.ci/inputs.sh
source .ci/inputs.sh
passed=${logs:?}/passed

# sources_of STEP: a hash of its files. Without git or its repository there is none, and so nothing is remembered.
sources_of() {
    [[ -e .git ]] && command -v git >/dev/null || return 0
    {
        # The test of FetchContent builds the last commit, so a pass does not cover the edits after it.
        [[ $1 != slow ]] || git diff -z --name-only HEAD -- 2>/dev/null | inputs_of slow || true
        files_of "$1" | { xargs -0 sh -c 'sha256sum "$@"; stat -c "%A %N" "$@"' - 2>/dev/null || true; } # some may be deleted
    } | sha256sum | cut -c1-12
}

# state_of STEP: passed, not due, outdated or not passed. A step that has failed is due until it passes.
state_of() {
    if [[ -s $passed/$1 && $(cut -d' ' -f1 "$passed/$1") == "$(sources_of "$1")" ]]; then
        echo passed
    elif [[ -f $passed/$1 && ! -s $passed/$1 ]]; then
        echo not passed
    elif ! is_long && is_as_released "$1"; then
        echo not due
    elif [[ -f $passed/$1 ]]; then
        echo outdated
    else
        echo not passed
    fi
}

# Sources that change meanwhile were not checked, so the hash is taken before and after.
run_and_remember() {
    local sources began=$SECONDS
    sources=$(sources_of "$1")
    mkdir -p "$passed"
    : >"$passed/$1"
    run_step "$1"
    if [[ -n $sources && $sources == "$(sources_of "$1")" ]]; then
        echo "$sources $(date -u +%FT%RZ) $((SECONDS - began)) s" >"$passed/$1"
    fi
}

# print_table STEP...: fails unless each has passed on the present sources, or is not due.
print_table() {
    local name state remark code=0
    printf '%-16s %-11s %s\n' step state "last pass: sources, date, time"
    for name in "$@"; do
        state=$(state_of "$name") remark=
        [[ ! -f $passed/$name ]] || remark=$(<"$passed/$name")
        [[ $state != 'not due' ]] || remark="no change in ${due_after[$name]} since the last release"
        [[ $state == passed || $state == 'not due' ]] || code=1
        printf '%-16s %-11s %s\n' "$name" "$state" "$remark"
        [[ $state != passed || ! -f $logs/$name.log ]] || sed -nE "s/${remarks:?}/  &/p" "$logs/$name.log"
    done
    return "$code"
}

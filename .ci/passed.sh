# Remembers on which sources each step of .ci/run and .ci/full has passed. Source this file after steps.sh.
# shellcheck shell=bash
passed=${logs:?}/passed

# sources_of STEP: a hash of the files, also of those that are not committed. Documents and the
# scripts of their figures count only for the steps that read them. Outside a git repository there is no
# hash, and so nothing is remembered.
sources_of() {
    local paths=(. ':!out' ':!build')
    [[ -e .git ]] || return 0
    if [[ " release long-tests readme asan-ubsan clang newest " != *" $1 "* ]]; then
        paths+=(':!*.md' ':!docs')
        [[ $1 == lint ]] || paths+=(':!bench/figures*')
    fi
    git ls-files -z --cached --others --exclude-standard -- "${paths[@]}" | LC_ALL=C sort -zu |
        { xargs -0 sh -c 'sha256sum "$@"; stat -c %A "$@"' - 2>/dev/null || true; } |
        sha256sum | cut -c1-12 # some may be deleted
}

has_passed() { [[ -f $passed/$1 && $(cut -d' ' -f1 "$passed/$1") == "$(sources_of "$1")" ]]; }

# Sources that change meanwhile were not checked, so the hash is taken before and after.
run_and_remember() {
    local sources began=$SECONDS
    sources=$(sources_of "$1")
    mkdir -p "$passed"
    rm -f "$passed/$1"
    run_step "$1"
    if [[ -n $sources && $sources == "$(sources_of "$1")" ]]; then
        echo "$sources $(date -u +%FT%RZ) $((SECONDS - began)) s" >"$passed/$1"
    fi
}

# print_table STEP...: fails unless all have passed on the present sources.
print_table() {
    local name code=0
    printf '%-16s %-11s %s\n' step state "last pass: sources, date, time"
    for name in "$@"; do
        if has_passed "$name"; then
            printf '%-16s %-11s %s\n' "$name" passed "$(<"$passed/$name")"
            [[ ! -f $logs/$name.log ]] || sed -nE 's/^(NOT RUN|SEED) /  &/p' "$logs/$name.log"
        elif [[ -f $passed/$name ]]; then
            printf '%-16s %-11s %s\n' "$name" outdated "$(<"$passed/$name")"
            code=1
        else
            printf '%-16s %s\n' "$name" "not passed"
            code=1
        fi
    done
    return "$code"
}

# The files on which each step depends. A pass stays valid until one of them changes.
# Source this file with `set -o pipefail`.
# shellcheck shell=bash

# Groups of files, as folders and patterns. `!` leaves files out.
no_prose='!*.md !docs'
no_tests='!*/test !*/fuzz'
declare -A groups=(
    [all]='*'
    [code]="* $no_prose"
    [build]=".ci tools/lib.sh *packages* tools/dependencies tools/cmake *CMake* *.cmake !.ci/test $no_prose"
    [program]="core sim reports scenarios tools/wavetank tools/cluster tools/real tools/relay tools/runner tools/throughput
        !scenarios/bugs !scenarios/systems !reports/page/web $no_prose $no_tests"
    [kits]="scenarios/systems/kits scenarios/systems/template scenarios/systems/executables $no_prose $no_tests" # the program embeds them
    [systems]="scenarios/systems tools/wavetank/test/expect.sh $no_prose"
    [parsers]="core reports/results reports/stored scenarios/language scenarios/systems/kits sim/histories tools/applications
        tools/cluster tools/relay tools/throughput */fuzz/* !core/raft !core/fiber !*_test.* !tools/*/test
        !scenarios/systems/*/test $no_prose"
    [examples]=docs/scenarios.md # a test runs them
    [tools_but_checkers]="tools !tools/lint* !tools/tidy* !tools/manual !tools/readme !tools/reference $no_prose"
)

# Groups, and folders without their Markdown. Every step also depends on `build`, and one without a row on `all`.
program='program kits'
declare -A inputs=(
    [lint]=code
    [lint-patch]=code
    [workflows]='.github tools/examples/ci'
    [budget]="$program tools/budget bench/budget"
    [page]="$program tools/page reports/page"
    [mutants]="$program tools/mutants tools/story_rules.py tools/story_truth.py scenarios/bugs"
    [mutants-quick]="$program tools/mutants tools/story_rules.py tools/story_truth.py scenarios/bugs"
    [sanitizers]="$program tools/test* core sim scenarios/language tools/relay"
    [tsan]='tools/test* core sim/storage tools/relay'
    [slow]='core sim reports scenarios tools_but_checkers bench/*.cc bench/*.h bench/compare bench/plans examples'
    [real]="$program tools/real-runs"
    [torture]="$program tools/real-runs"
    [rolling-upgrade]="$program tools/releases"
    [go]="$program tools/toolchain systems"
    [habits]="$program scenarios/systems/habits"
    [executables]="$program scenarios/systems/executables tools/wavetank/test/expect.sh"
    [upstream]="$program bench/upstream systems"
    [fuzz]="$program tools/fuzz parsers"
    [determinism]="$program tools/determinism"
    [hunt]="$program tools/slurm"
)

# A release needs these steps only if the files on the right differ from those of the last release.
declare -A due_after=([real]=core [torture]=core [tsan]=core [fuzz]=parsers)

# among WORD...: prints those names of its input that belong to one of these groups or folders.
among() {
    local word paths path taken left_out expression='(?!)'
    for word in "$@"; do
        read -rd '' -a paths <<<"${groups[$word]:-$word !*.md}" || true # it reads to the end
        taken='(?!)' left_out='out|build'
        for path in "${paths[@]}"; do
            path=${path//./\\.}
            path=${path//\*/.*}
            if [[ $path == !* ]]; then left_out+="|${path#!}"; else taken+="|$path"; fi
        done
        expression+="|^(?!($left_out)(/|\$))($taken)(/|\$)"
    done
    LC_ALL=C grep -zP "$expression" || [[ $? == 1 ]]
}

# inputs_of STEP: the same for the row of this step. Each name ends with a zero byte.
inputs_of() {
    local words
    read -ra words <<<"build ${inputs[$1]:-all}"
    among "${words[@]}"
}

# files_of STEP: also those that are not committed.
files_of() { git ls-files -z --cached --others --exclude-standard | inputs_of "$1" | LC_ALL=C sort -zu; }

# True if the step has a row in `due_after`, and git shows that those files are as in the last release.
is_as_released() {
    local commit changed
    [[ -n ${due_after[$1]:-} ]] || return 1
    commit=$(python3 -Bc 'from tools.releases.promises.build import releases; print(releases()[-1].commit)') &&
        changed=$({ git diff -z --no-renames --name-only "$commit" -- && git ls-files -z --others --exclude-standard; } |
            among "${due_after[$1]}" | wc -c) && ((changed == 0))
} 2>/dev/null

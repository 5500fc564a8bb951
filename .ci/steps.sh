# The steps of .ci/run and .ci/full, and how they are run. Source this file at the top of the
# repository. The step NAME is the function step_NAME.
# shellcheck shell=bash
# shellcheck source=tools/lib.sh
source tools/lib.sh

export WAVETANK_WERROR=1
logs=out/ci
# gate: .ci/run and .ci/full, whose searches have a budget. long: .ci/full --long.
form=gate
# The searches of .ci/full begin with this seed, so each run of it tries something new.
first_seed=${WAVETANK_CI_SEED:-$((SRANDOM % 2000000000 + 2000000))}

# What .ci/run does for each change, what .ci/full does after that, and what --long adds.
# shellcheck disable=SC2034
each_change=(packages lint-patch release long-tests budget readme)
# shellcheck disable=SC2034
before_a_release=(lint workflows page mutants-quick sanitizers tsan slow real torture rolling-upgrade go mutants
    habits executables upstream fuzz determinism package hunt)
# shellcheck disable=SC2034
between_releases=(headers real-bugs clang asan-ubsan newest compile-all)

due=() # the steps of this run
remarks='^(NOT RUN|SEED|REPORT) ' # the lines of a log that the summary and the table repeat

is_long() { [[ $form == long ]]; }
tell_seed() { echo "SEED     $first_seed; to repeat this search: WAVETANK_CI_SEED=$first_seed .ci/full $1"; }

# Also what is optional for tools/test, so that CMake leaves out no test.
step_packages() {
    install_packages
    install_packages_of scenarios/systems/packages bench/compare/packages tools/packages_for_hosts
    tools/dependencies/need javac default-jdk-headless
    tools/dependencies/need rustc rustc
    tools/dependencies/need cargo cargo
    tools/dependencies/need cargo-clippy rust-clippy
}

lint() {
    install_packages
    need_toolchain g++ cmake
    cmake --preset release --log-level=WARNING
    tools/lint --new "$@" --jobs "$(jobs_number)"
}
# The patch is what origin/main lacks. On main itself, any commit since the last release may be new.
step_lint-patch() {
    local base
    if base=$(git merge-base HEAD origin/main 2>/dev/null) && [[ $base != "$(git rev-parse HEAD)" ]]; then
        lint --since "$base"
    else
        lint --changed
    fi
}
step_lint() {
    if is_long; then lint; else lint --changed; fi
}

step_workflows() {
    local folder=$PWD/build/actionlint
    [[ -x $folder/bin/actionlint ]] || micromamba create -y -q -p "$folder" --override-channels -c conda-forge actionlint
    "$folder/bin/actionlint" .github/workflows/*.yml tools/examples/ci/github.yml
}

# The longest come first, so that all processors have work until the end.
sanitized_tests=(core_wire_test sim_histories_test sim_replay_test core_http_test core_storage_test
    core_tcp_client_test core_server_test core_tcp_test core_tls_test tools_relay_test core_config_test
    core_backup_test)

step_release() { tools/test release; }
step_long-tests() { tools/test --only-long release; }

# The code that meets disks, networks and people's files, and some hundred runs of the simulator.
# This build is made with clang++, so it also shows that the whole program compiles with it.
step_sanitizers() {
    tools/test clang-asan "${sanitized_tests[@]}"
    # The reader of scenario files. The other suites of this program make long simulated runs.
    GTEST_FILTER='DamagedFiles.*:SavedFiles.*:Files.*:Mistakes.*:Parse.*:Settings.*:Sizes.*' \
        tools/test clang-asan scenarios_language_test
    build clang-asan wavetank
    build/clang-asan/wavetank check scenarios/library >/dev/null
    build/clang-asan/wavetank run --swarm --seeds 1..300 --jobs "$(jobs_number)" --out "$logs/sanitizers"
}

step_budget() { tools/budget; }
step_mutants-quick() { tools/mutants --quick; }
step_readme() { tools/readme; }
step_page() { tools/page; }

# Each header compiles alone.
step_headers() {
    install_packages
    build release header_checks
}

# The parts of the real server and its client that have threads.
step_tsan() {
    local timed=EventStreamTest.ASlowReaderIsEnded
    export TSAN_OPTIONS="halt_on_error=1 history_size=7 suppressions='$PWD/.ci/tsan_suppressions'"
    GTEST_FILTER=-$timed tools/test tsan core_tcp_test \
        core_tcp_client_test core_http_test core_discovery_test tools_relay_test
    echo "NOT RUN  $timed: it must pass 900 kB in 200 ms, and ThreadSanitizer is too slow for that"
}

# The step mutants-quick has the slow test `mutants`, and the step package has the one that reads the manual.
step_slow() {
    local results=$PWD/build/release/ctest-slow.xml
    install_packages_of tools/packages tools/packages_for_tests tools/packages_for_hosts tools/slurm/packages \
        scenarios/systems/packages
    build release
    ctest --test-dir build/release -j "$(jobs_number)" -L slow -E '^(mutants|install_package)$' --no-tests=error \
        --output-on-failure --output-junit "$results"
    tools/cmake/tests_not_run "$results"
}

# The kit for goroutines with the versions of Go that Debian 12 lacks.
step_go() {
    local version
    tools/toolchain go
    is_long || return 0
    for version in 1.22 1.23 1.24 1.25; do tools/toolchain "go=$version"; done
}

step_real() { tools/real-runs library; }
step_torture() {
    if is_long; then
        tools/real-runs torture
    else
        tell_seed torture
        tools/real-runs torture 10 "$first_seed"
    fi
}
step_real-bugs() { bench/real-bugs; }
step_rolling-upgrade() { tools/releases/rolling-upgrade; }

# Without --long, these two and determinism use the build of the step sanitizers.
step_clang() {
    if is_long; then
        tools/test --all clang
    else
        install_packages
        build clang-asan
    fi
}
step_asan-ubsan() {
    local results=$PWD/build/clang-asan/ctest.xml
    if is_long; then
        tools/test --all asan-ubsan
        return
    fi
    install_packages
    build clang-asan
    # The tests of GoogleTest, whose names begin with a capital.
    ctest --test-dir build/clang-asan -j "$(jobs_number)" -R '^[A-Z]' --no-tests=error \
        --output-on-failure --output-junit "$results"
    tools/cmake/tests_not_run "$results"
}
step_determinism() {
    if is_long; then tools/determinism; else tools/determinism --quick; fi
}

step_newest() { tools/toolchain newest; }
step_compile-all() { tools/toolchain compile-all; }
step_mutants() {
    if is_long; then tools/mutants; else tools/mutants --ranges 1; fi
}
# A correct Raft must pass, whatever habits the seed gives it.
step_habits() {
    local seeds=5000 name run
    ! is_long || seeds=100000
    tell_seed habits
    install_packages
    build release wavetank habits habits_without_promises
    for name in habits habits_without_promises; do
        run=(build/release/wavetank run --system "build/release/systems/lib$name.so" --out "$logs/$name")
        "${run[@]}" --swarm --seeds "$first_seed..$((first_seed + seeds - 1))"
        HABITS=-own_timeouts "${run[@]}" any_raft --seeds "$first_seed..$((first_seed + seeds / 25 - 1))"
    done
    # Three elections of 4 s miss the default bound, and that is UNKNOWN. So this habit gets the bound that
    # docs/checks.md advises for such a Raft. Only the second library can have it.
    HABITS=own_timeouts "${run[@]}" any_raft --seeds "$first_seed..$((first_seed + seeds / 100 - 1))" \
        --set liveness.stuck_after=1m
}
step_executables() {
    local seeds=20
    ! is_long || seeds=300
    tell_seed executables
    install_packages_of tools/packages scenarios/systems/packages
    build release wavetank
    scenarios/systems/executables/gate "$first_seed" "$seeds"
}
# Each bug is caught at a fixed seed. The time only ends the search, so a slow machine gets more of it.
step_upstream() {
    local options=(--controls 2000 --seconds 600 --skip-missed)
    ! is_long || options=(--controls 20000 --seconds 600)
    install_packages_of tools/packages tools/packages_for_tests scenarios/systems/packages
    build release wavetank
    bench/upstream/hunt "${options[@]}" --out "$logs/upstream"
}
step_fuzz() {
    local minutes=1
    ! is_long || minutes=10
    tell_seed fuzz
    tools/fuzz "$minutes" "$first_seed"
}

# The packages work on a bare Debian. The long form packs the tuned build, which must give the digests
# of the usual one.
step_package() {
    local preset
    install_packages
    build release wavetank wavetank_library
    ctest --test-dir build/release -R '^install_package$' --no-tests=error --output-on-failure
    if ! is_long; then
        tools/cmake/test/bare_debian build/release
        return
    fi
    tools/tuned wavetank_library
    for preset in release tuned; do
        "build/$preset/wavetank" run scenarios/library --seeds 1..2 --quiet --digests "$logs/library-$preset"
        "build/$preset/wavetank" run --swarm --seeds 1..1000 --quiet --digests "$logs/swarm-$preset"
    done
    diff "$logs"/library-{release,tuned}
    diff "$logs"/swarm-{release,tuned}
    tools/cmake/test/bare_debian build/tuned
}

step_hunt() {
    install_packages_of tools/packages tools/slurm/packages
    build release wavetank
    if is_long; then
        tools/slurm/long_hunt build/release/wavetank "$logs/hunt" 1 1000000
    else
        tell_seed hunt
        tools/slurm/long_hunt build/release/wavetank "$logs/hunt" "$first_seed" $((first_seed + 49999))
    fi
}

say_when() { say "[$(date -u +%H:%M:%S)] $*"; }

# Most steps leave a processor idle at times. So, beside the steps from `release` on, the build of
# `sanitizers` runs with the lowest priority. That step waits for it, and reports its errors.
begin_sanitized_build() {
    install_packages
    set -m # a process group of its own, which can be ended as a whole
    (
        renice -n 19 -p "$BASHPID"
        build clang-asan "${sanitized_tests[@]}" scenarios_language_test wavetank
    ) >"$logs/sanitizers-build.log" 2>&1 </dev/null &
    set +m
    background=$!
}
end_sanitized_build() {
    [[ -n ${background:-} ]] || return 0
    [[ ${1:-} == --wait ]] || kill -- "-$background" 2>/dev/null || true
    wait "$background" || true
    background=
}
trap end_sanitized_build EXIT

# run_step NAME: the output goes to the terminal and into a log. Exits if the step fails.
run_step() {
    local code
    [[ $1 != release || " ${due[*]} " != *" sanitizers "* ]] || begin_sanitized_build
    say_when "step $1"
    [[ $1 != sanitizers ]] || end_sanitized_build --wait
    # Not `if ! step`: in a condition, bash would go on after a command of the step that fails.
    set +e
    (
        set -e
        "step_$1"
    ) 2>&1 | tee "$logs/$1.log"
    code=$?
    set -e
    if [[ $code -ne 0 ]]; then
        # The last words of failed tests, which are far up in a long log.
        awk '/Test +#[0-9]+: |^ +Start +[0-9]+: |% tests passed/ { failed = /\*\*\*(Failed|Timeout|Exception)/ }
            failed && NF' "$logs/$1.log" | tail -n 20
        sed -n '/^SEED /p' "$logs/$1.log"
        say_when "step $1 FAILED; run it again with: .ci/full $(! is_long || echo '--long ')$1"
        exit 1
    fi
}

# summary NAME: the remarks of the step, and ctest's summary if it has run ctest.
summary() {
    grep -qE -e "$remarks" -e '% tests passed' "$logs/$1.log" || return 0
    say_when "summary of $1"
    sed -nE "/$remarks/p" "$logs/$1.log"
    sed -n '/% tests passed/,/^Total Test time/p' "$logs/$1.log"
}

# summaries NAME...: that of `release` comes last.
summaries() {
    local name
    say_when "passed: $*"
    for name in "$@"; do [[ $name == release ]] || summary "$name"; done
    [[ " $* " != *" release "* ]] || summary release
}

# The steps of .ci/run and .ci/full, and how they are run. Source this file at the top of the
# repository. The step NAME is the function step_NAME.
# shellcheck shell=bash
# shellcheck source=tools/lib.sh
source tools/lib.sh

export WAVETANK_WERROR=1
logs=out/ci

# What .ci/run does for each change, and what .ci/full does after that.
# shellcheck disable=SC2034
each_change=(packages lint release budget readme page sanitizers mutants-quick)
# shellcheck disable=SC2034
before_a_release=(headers tsan slow real torture real-bugs rolling-upgrade asan-ubsan clang newest compile-all go
    mutants fuzz determinism package hunt)

# Also what is optional for tools/test, so that CMake leaves out no test.
step_packages() {
    install_packages
    install_packages_of scenarios/systems/packages bench/compare/packages tools/packages_for_hosts
    tools/need javac default-jdk-headless
    tools/need rustc rustc
    tools/need cargo cargo
}

step_lint() {
    install_packages
    cmake --preset release --log-level=WARNING
    tools/lint --new --jobs "$(jobs_number)"
}

# The longest come first, so that all processors have work until the end.
sanitized_tests=(core_wire_test sim_histories_test sim_replay_test core_http_test core_storage_test
    core_tcp_client_test core_server_test core_tcp_test core_tls_test tools_relay_test core_config_test
    core_backup_test)

# Many tests wait for real servers. Meanwhile the idle processors build for the step sanitizers,
# which reports the errors of that build.
step_release() {
    local code=0
    install_packages
    (
        renice -n 19 -p "$BASHPID"
        build clang-asan "${sanitized_tests[@]}" scenarios_language_test wavetank
    ) >"$logs/sanitizers-build.log" 2>&1 &
    tools/test release || code=$?
    wait
    return "$code"
}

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
step_asan-ubsan-io() { step_sanitizers; } # its name in earlier releases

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
    export TSAN_OPTIONS="halt_on_error=1 suppressions='$PWD/.ci/tsan_suppressions'"
    GTEST_FILTER=-$timed tools/test tsan core_tcp_test \
        core_tcp_client_test core_http_test core_discovery_test tools_relay_test
    echo "NOT RUN  $timed: it must pass 900 kB in 200 ms, and ThreadSanitizer is too slow for that"
}

# The slow test `mutants` is the step mutants-quick.
step_slow() {
    local results=$PWD/build/release/ctest-slow.xml
    install_packages_of tools/packages tools/packages_for_tests tools/packages_for_hosts tools/slurm/packages
    build release
    ctest --test-dir build/release -j "$(jobs_number)" -L slow -E '^mutants$' --no-tests=error \
        --output-on-failure --output-junit "$results"
    tools/tests_not_run "$results"
}

# The kit for goroutines with the versions of Go that Debian 12 lacks.
step_go() {
    local version
    tools/toolchain go
    for version in 1.22 1.23 1.24 1.25; do tools/toolchain "go=$version"; done
}

step_real() { tools/real-runs library; }
step_torture() { tools/real-runs torture; }
step_real-bugs() { bench/real-bugs; }
step_rolling-upgrade() { tools/releases/rolling-upgrade; }
step_asan-ubsan() { tools/test asan-ubsan; }
step_clang() { tools/test clang; }
step_newest() { tools/toolchain newest; }
step_compile-all() { tools/toolchain compile-all; }
step_mutants() { tools/mutants; }
step_fuzz() { tools/fuzz 10; }
step_determinism() { tools/determinism; }

# The tuned build gives the digests of the usual one, and its packages work on a bare Debian.
step_package() {
    local preset
    tools/tuned wavetank_library
    build release wavetank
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
    tools/slurm/long_hunt build/release/wavetank "$logs/hunt" 1 1000000
}

say_when() { say "[$(date -u +%H:%M:%S)] $*"; }

# run_step NAME: the output goes to the terminal and into a log. Exits if the step fails.
run_step() {
    local code
    say_when "step $1"
    # Not `if ! step`: in a condition, bash would go on after a command of the step that fails.
    set +e
    (
        set -e
        "step_$1"
    ) 2>&1 | tee "$logs/$1.log"
    code=$?
    set -e
    if [[ $code -ne 0 ]]; then
        say_when "step $1 FAILED; run it again with: .ci/full $1"
        exit 1
    fi
}

# summary NAME: the tests that the step did not run, and ctest's summary if it has run ctest.
summary() {
    grep -q -e '^NOT RUN ' -e '% tests passed,' "$logs/$1.log" || return 0
    say_when "summary of $1"
    sed -n '/^NOT RUN /p' "$logs/$1.log"
    sed -n '/% tests passed,/,/^Total Test time/p' "$logs/$1.log"
}

# run_steps NAME...: stops at the first step that fails. The summary of `release` comes last.
run_steps() {
    local name
    mkdir -p "$logs"
    for name in "$@"; do run_step "$name"; done
    summaries "$@"
}

summaries() {
    local name
    say_when "passed: $*"
    for name in "$@"; do [[ $name == release ]] || summary "$name"; done
    [[ " $* " != *" release "* ]] || summary release
}

add_subdirectory(generate)
add_subdirectory(language)
add_subdirectory(systems)

# The tests of releases leave out the files that are still the same here.
add_test(NAME library COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/library --seeds 1..3 --strict-notes --jobs 1)
add_test(NAME guide COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/library/guide --seeds 1..200 --strict-notes --jobs 1)
add_test(NAME tutorial COMMAND wavetank run ${PROJECT_SOURCE_DIR}/tools/examples/two_down.textproto --set servers=5
         --seeds 1..200 --strict-notes --jobs 1)
# Without --seeds, each file runs with the seeds that it names.
add_test(NAME regressions COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/library/regressions --jobs 1)

# The swarm reaches each coverage probe in 1 % of its runs. One probe is not meant for it: only
# wrong restores make two histories.
add_test(NAME swarm_coverage COMMAND bash -o pipefail -c [[
    "$0" run --swarm --seeds 1..6000 --coverage --jobs 1 | awk '
        $3 == "%" { ++probes }
        $3 == "%" && $2 < 1 && !/two different histories/ { print; ++rare }
        END { exit rare || !probes }'
]] $<TARGET_FILE:wavetank>)

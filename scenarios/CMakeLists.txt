add_subdirectory(generate)
add_subdirectory(language)
add_subdirectory(run)
add_subdirectory(recorded)
add_subdirectory(measure)
add_subdirectory(reduce)
add_subdirectory(hunt)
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

# A leader confirms a query that needs a fresh time, and steps down in the same turn.
add_test(NAME swarm_query_of_deposed_leader COMMAND wavetank run --swarm --seeds 79002193,79012939,79031248)
# A timeout ends while the write that gives a server its vote back is stalled.
add_test(NAME swarm_vote_in_stalled_write COMMAND wavetank run --swarm --seeds 812002227,812039282,812047090)

# This seed draws session limits with which the writes that its profile waits for would fail.
add_test(NAME swarm_large_backups COMMAND wavetank run --swarm --seed 9051811)
# In this one, a follower loses its ReadIndex, and its clock stands still until the faults end.
add_test(NAME swarm_read_with_a_stopped_clock COMMAND wavetank run --swarm --seed 613147668)

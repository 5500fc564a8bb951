# What each test needs while it runs; ctest reads this file. A test needs a processor, unless it is
# listed as waiting. `run_ctest` in tools/lib.sh adds some jobs for those, and they are started first.
# So, until the last of them start, they compete with one computing test on each processor.

# These wait for real servers or timers for more than half of their time.
set(waiting
    Announcer BackupTest ClusterTest DialerTest ElectionTest EventStreamTest "Files(Backup|Members)Test" GatewayTest
    "Http(Body|Flood|Refusal)Test" JoinTest LocalFilesTest MinorityTest MovedServerTest NamespacesTest
    NetworkClustersTest OperationsTest OutageTest "Real(Chat|Cluster|Election|Files)Test" SqliteStorageTest
    TlsClusterTest WorkerPool
    bench_with_servers compare_smoke go_shows_what "job_queue_(beanstalk|front_end|side_by_side)" measure_real
    operator_ output_json_of_servers readme_over_http real_runs recordings "release_.*_data"
    stack_client between_backups mishap_)
# These take longest. They begin early, so that no processor is idle at the end.
set(early
    real_runs operator_bench bench_with_servers hosts_cluster
    job_queue_scenarios swarm_coverage "mit_labs_(years|verdicts|mistakes)" install_prefix http_behind_nginx
    "SystemTest.NewProjects" operator_files)

# select(RESULT PREFIX SUFFIX PATTERN...): the tests whose names match one of the patterns.
function(select result prefix suffix)
    set(found)
    foreach(pattern ${ARGN})  # one expression can have only nine groups
        set(matching ${tests})
        list(FILTER matching INCLUDE REGEX "^${prefix}${pattern}${suffix}")
        list(APPEND found ${matching})
    endforeach()
    set(${result} ${found} PARENT_SCOPE)
endfunction()
select(long "" "$" ${long_tests})
select(slow "" "$" ${slow_tests})
select(waiting "" "" ${waiting})
select(early "" "" ${early})

set_tests_properties(${long} PROPERTIES LABELS long)
set_tests_properties(${slow} PROPERTIES LABELS slow)
# A long test has a processor to itself, so that its time does not grow with the number of jobs.
list(REMOVE_ITEM long ${waiting})
set_tests_properties(${long} PROPERTIES RESOURCE_GROUPS computing:1)
set_tests_properties(${waiting} PROPERTIES RESOURCE_GROUPS waiting:1 COST 2000)
foreach(test ${early})
    list(FIND waiting ${test} place)
    if(place EQUAL -1)
        set_tests_properties(${test} PROPERTIES COST 1000)
    else()
        set_tests_properties(${test} PROPERTIES COST 3000)
    endif()
endforeach()

# These need over a fifth of the usual timeout.
select(undivided "" "" swarm_coverage operator_files_ real_runs)
set_tests_properties(${undivided} PROPERTIES TIMEOUT 1500)

# These make many simulated runs, which take about ten times as long under sanitizers.
list(FILTER long INCLUDE REGEX "^(SickServers|ProtoExamples)")
if(sanitizers AND long)
    set_tests_properties(${long} PROPERTIES TIMEOUT 3000)
endif()

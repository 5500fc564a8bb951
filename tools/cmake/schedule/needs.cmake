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
    operator_ output_json_of_servers readme_over_http real_runs recordings "release_(.*_(data|plans)|servers|shop)"
    stack_client)
# These take over 20 s. They begin early, so that no processor is idle at the end.
set(long
    real_runs "release_(.*_plans|interface|programs|servers)" operator_bench bench_with_servers hosts_cluster
    "(chat|job_queue)_scenarios" swarm_coverage "library$" "mit_labs_(years|verdicts|mistakes)" install_prefix "tidy$"
    http_behind_nginx "lint.TypeScript" "SystemTest.NewProjects" SickServers.A operator_files
    "guide$" "ProtoExamples.(Lines|ActionsPass)")

foreach(kind waiting long)
    list(JOIN ${kind} "|" pattern)
    set(${kind} ${tests})
    list(FILTER ${kind} INCLUDE REGEX "^(released\\.)?(${pattern})")
endforeach()
set_tests_properties(${waiting} PROPERTIES RESOURCE_GROUPS waiting:1 COST 2000)
foreach(test ${long})
    list(FIND waiting ${test} place)
    if(place EQUAL -1)
        set_tests_properties(${test} PROPERTIES COST 1000)
    else()
        set_tests_properties(${test} PROPERTIES COST 3000)
    endif()
endforeach()

# These make many simulated runs, which take about ten times as long under sanitizers.
list(FILTER long INCLUDE REGEX "^(SickServers|ProtoExamples)")
if(sanitizers AND long)
    set_tests_properties(${long} PROPERTIES TIMEOUT 3000)
endif()

# These give a login or a stop only 3 s, which may be too little while other tests fill the disk's queue.
list(FILTER tests INCLUDE REGEX "^released\\.hosts_(cluster|refusals)$")
if(tests)
    set_tests_properties(${tests} PROPERTIES RUN_SERIAL ON)
endif()

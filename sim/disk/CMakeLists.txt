wavetank_layer(NAME sim/disk
    SOURCES memory_disk.cc node_disk.cc production_disk.cc recovered_difference.cc sim_directory.cc
            sim_disk.cc sim_locks.cc sim_vfs.cc sqlite_host.cc sqlite_leftovers.cc sqlite_places.cc
            damage_ledger.cc file_content.cc read_back.cc traced_calls.cc trials/side_trials.cc
            trials/commit_replay.cc commands/sqlite_commands.cc
    DEPS core/base core/raft core/storage sim/kernel sim/observe sim/storage
    LIBS fmt::fmt SQLite3::SQLite3
    TEST_DEPS core/backup core/server)
add_test(NAME sim_vfs_crashes
    COMMAND sim_disk_test --gtest_also_run_disabled_tests --gtest_filter=Sim*.DISABLED_NothingIsLost*)
set_tests_properties(sim_vfs_crashes PROPERTIES LABELS slow TIMEOUT 1800)
add_test(NAME storage_single_failures
    COMMAND sim_disk_test --gtest_also_run_disabled_tests --gtest_filter=SingleFailure/*.DISABLED_*)
set_tests_properties(storage_single_failures PROPERTIES LABELS slow TIMEOUT 600)
# One for each kind of storage.
foreach(kind RANGE 1)
    add_test(NAME storage_sweep_${kind}
        COMMAND sim_disk_test --gtest_also_run_disabled_tests --gtest_filter=Sweep/${kind}.DISABLED_*)
    set_tests_properties(storage_sweep_${kind} PROPERTIES LABELS slow TIMEOUT 1800)
endforeach()

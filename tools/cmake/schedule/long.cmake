# The long tests, which tools/test leaves out unless it is given --all. Each pattern is a regular
# expression for a whole name. Every feature needs a test that is not listed here; short_forms.cmake
# has those that differ from a long test only in their seeds.

# Sweeps over many seeds, or over many variants of one feature.
set(long_tests
    ".*WithManySeeds.*" library guide tutorial swarm_coverage "(chat|election|files|job_queue|stack)_scenarios"
    student_system kit_journal threads_race_LostWakeUp "sabotage_mit_labs.*"
    "maelstrom_(raft|wrong_read|spins|java|ruby)" "mit_labs_(example|example_with_snapshots|snapshots)"
    "operator_files_.*" "between_backups_.*_log" SystemTest.HuntFindsTheBug student_with_a_short_log_is_told_so
    "ProductionCore.IsAcceptedW.*" "slow_(entries_held_up|one_instant)"
    "threads_(raft_passes_and_repeats|library_that_spins_at_entry)" "saved_(libraries|new_process)"
    "student_(early_findings|retry_loop|size_limit|without_effect)" SystemTest.ShrunkScenariosArePossible
    executable_habits_swarm every_field_Executable packaged_etcd
    Defaults.AnOmittedFieldMeansItsDefault LinearizabilityRandom.EnginesAgreeWithEachOther)
# Other projects: those of users, other Rafts and programs, and earlier releases.
list(APPEND long_tests
    install_prefix subdirectory "SystemTest.NewProjects.*" "kit_project_(rust|go)" go_installed_kit_repeats
    go_types_keep_their_sizes go_sockets_example http_behind_nginx kit_crate "kit_sockets_(cpp|rust)"
    "mit_labs_(years|habits|verdicts|mistakes).*" "(etcd|hashicorp|libraft|pysyncobj)_.*" compare_smoke
    release_manual "release_[^8].*_data")
# Tests of the project's own scripts and benchmarks.
list(APPEND long_tests
    "tidy_.*" "lint\\..*" "ci\\..*" build_setup manual_links_self_test mutants_story_rules figures_page
    ".*bench_smoke" bench_with_servers)

# The long tests that are also slow, and so run only before a release: the largest sweeps, and those
# that build many Rafts. With them, .ci/run would exceed its time on a slow machine.
set(slow_tests
    swarm_coverage "(ProtoExamples|SickServers).*WithManySeeds.*" "mit_labs_(years|verdicts|mistakes)"
    job_queue_scenarios "operator_files_.*" "between_backups_.*_log")

# The targets that only long tests need, besides those in bench/.
set(targets_of_long_tests
    "(etcd|hashicorp|libraft|pysyncobj).*" maelstrom_java_system mit_labs_example_system)

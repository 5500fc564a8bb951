# NAME_short does what the long test NAME does, with few seeds.
function(short_form name)
    if(name IN_LIST tests)
        add_test(NAME ${name}_short COMMAND ${ARGN} --jobs 1 WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
    endif()
endfunction()

set(systems ${PROJECT_BINARY_DIR}/systems)
short_form(library wavetank run scenarios/library --seed 1)
short_form(tutorial wavetank run tools/examples/two_down.textproto --set servers=5 --seeds 1..3 --strict-notes)
short_form(swarm_coverage wavetank run --swarm --seeds 1..200 --coverage)
foreach(application chat election files job_queue stack)
    short_form(${application}_scenarios ${application} run tools/applications/${application}/scenarios --seeds 1..2)
endforeach()
short_form(student_system wavetank run --swarm --system ${systems}/libstudent.so --seeds 1..30)
short_form(threads_raft_passes_and_repeats wavetank run --swarm --system ${systems}/libthreaded_raft.so
    --seeds 1..20 --check-determinism)
short_form(kit_journal wavetank run scenarios/systems/kits/test/journal.textproto
    --system ${systems}/libkit_journal.so --seeds 1..3)
short_form(maelstrom_raft wavetank run --swarm --system ${systems}/maelstrom_raft.so --seed 1 --check-determinism)
short_form(mit_labs_snapshots wavetank run scenarios/systems/mit_labs/snapshots.textproto
    --system ${systems}/mit_labs_example_with_snapshots.so --seed 1 --check-determinism)
short_form(maelstrom_ruby wavetank run scenarios/systems/maelstrom/partitions.textproto
    --exec scenarios/systems/maelstrom/test/with_threads.rb --client maelstrom --seed 1)

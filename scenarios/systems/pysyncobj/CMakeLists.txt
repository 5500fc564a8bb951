# Debian: python3-pysyncobj, and libpython3-dev for the interpreter as a library.
if(NOT wavetank_IS_TOP_LEVEL)
    return()
endif()
find_path(PYSYNCOBJ_FOLDER pysyncobj/syncobj.py PATHS /usr/lib/python3/dist-packages
          DOC "The folder that contains the Python package pysyncobj")
find_program(PYSYNCOBJ_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH)
execute_process(COMMAND ${PYSYNCOBJ_PYTHON} -I -c
                "import sysconfig; print(*sysconfig.get_config_vars('LIBDIR', 'INSTSONAME'), sep='/', end='')"
                OUTPUT_VARIABLE python_library ERROR_QUIET)
if(NOT PYSYNCOBJ_FOLDER OR NOT python_library MATCHES "\\.so" OR NOT EXISTS "${python_library}")
    add_test(NAME pysyncobj COMMAND sh -c "echo 'skipped: needs python3-pysyncobj and libpython3-dev' && exit 77")
    set_tests_properties(pysyncobj PROPERTIES SKIP_RETURN_CODE 77)
    return()
endif()

# Python writes its caches beside these copies.
foreach(module corrections exports files host library process server tcp words)
    configure_file(${module}.py ${module}.py COPYONLY)
endforeach()
# systems/NAME.so, with the corrections that follow the name.
function(pysyncobj_system name)
    list(JOIN ARGN " " corrections)
    add_library(${name}_system MODULE python.c)
    set_target_properties(${name}_system PROPERTIES OUTPUT_NAME ${name} PREFIX "" C_STANDARD 99
        LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/systems)
    target_include_directories(${name}_system PRIVATE ${PROJECT_BINARY_DIR}/library/include)
    target_compile_definitions(${name}_system PRIVATE "CORRECTIONS=\"${corrections}\""
        "PYTHON_PROGRAM=\"${PYSYNCOBJ_PYTHON}\"" "PYTHON_LIBRARY=\"${python_library}\""
        "ADAPTER_FOLDER=\"${CMAKE_CURRENT_BINARY_DIR}\"" "PYSYNCOBJ_FOLDER=\"${PYSYNCOBJ_FOLDER}\"")
    target_link_libraries(${name}_system PRIVATE ${CMAKE_DL_LIBS})
endfunction()

# Each bug has a correction and a scenario of its name. A later correction wraps an earlier one.
set(bugs forgotten_term power_cut earlier_term old_reply truncation stuck_follower old_connection
    snapshot_piece old_snapshot restart_after_snapshot crash_in_compaction journal_growth large_entry
    leader_changed two_changes members_after_restart members_in_snapshot unknown_leader)
pysyncobj_system(pysyncobj power_cut)  # this correction changes nothing inside the library
pysyncobj_system(pysyncobj_corrected ${bugs})

# Version 0.3.11 has the bugs that docs/bugs-found.md describes. The scenario must fail in the unchanged
# library, and with all other corrections. With all corrections it must pass.
function(pysyncobj_bug bug seeds finding)
    set(others ${bugs})
    list(REMOVE_ITEM others ${bug})
    pysyncobj_system(pysyncobj_with_${bug} ${others})
    set(run ${CMAKE_CURRENT_SOURCE_DIR}/${bug}.textproto --seeds ${seeds} --jobs 1 --quiet --stop-on-failure --system)
    add_test(NAME pysyncobj_${bug}_corrected COMMAND wavetank run ${run} $<TARGET_FILE:pysyncobj_corrected_system>)
    set(search 1..20 ${finding} ${CMAKE_CURRENT_SOURCE_DIR}/${bug}.textproto --system)
    some_seed_fails(pysyncobj_${bug}_alone ${search} $<TARGET_FILE:pysyncobj_with_${bug}_system>)
    # The unchanged library has no power cuts, and a crash in a compaction is also a restart after a snapshot.
    if(NOT bug MATCHES "power_cut|crash_in_compaction")
        some_seed_fails(pysyncobj_${bug} ${search} $<TARGET_FILE:pysyncobj_system>)
    endif()
endfunction()
set(lost_commit "^(leader completeness|state machine safety): ")
pysyncobj_bug(forgotten_term 1 "the term of server . fell")
pysyncobj_bug(power_cut 1 ${lost_commit})
pysyncobj_bug(earlier_term 1 "commits an entry of an earlier term")
pysyncobj_bug(old_reply 1 "commits an entry that no majority has")
pysyncobj_bug(truncation 1 "^(truncation|durable quorum): ")
pysyncobj_bug(stuck_follower 1 "did not become equal")
pysyncobj_bug(old_connection 1 "did not become equal")
pysyncobj_bug(snapshot_piece 1 ${lost_commit})
pysyncobj_bug(old_snapshot 1 "^(truncation|durable quorum): ")
pysyncobj_bug(restart_after_snapshot 1 ${lost_commit})
pysyncobj_bug(crash_in_compaction 1..8 ${lost_commit})
pysyncobj_bug(journal_growth 1 "mmap slice assignment is wrong size")
pysyncobj_bug(large_entry 1 "EOFError|UnpicklingError")
pysyncobj_bug(leader_changed 1 "refuses a request that is carried out")
pysyncobj_bug(two_changes 1 ${lost_commit})
pysyncobj_bug(members_after_restart 1 ${lost_commit})
pysyncobj_bug(members_in_snapshot 1 "two of three members serve clients")
pysyncobj_bug(unknown_leader 1 "did not become equal")

add_test(NAME pysyncobj_corrected_repeats COMMAND wavetank run --swarm --seeds 1..5 --jobs 1
         --check-determinism --system $<TARGET_FILE:pysyncobj_corrected_system>)

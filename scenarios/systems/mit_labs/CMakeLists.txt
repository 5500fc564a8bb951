if(wavetank_IS_TOP_LEVEL)
    set(installed share/wavetank/systems/mit_labs)
    install(DIRECTORY shim DESTINATION ${installed} COMPONENT library)
    install(FILES before_3c.textproto counts.textproto majority.textproto snapshots.textproto
            DESTINATION ${installed} COMPONENT library)
    install(PROGRAMS build.sh DESTINATION ${installed} COMPONENT library)
endif()
if(NOT go_packages)
    return()
endif()
file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.go
    ${PROJECT_SOURCE_DIR}/scenarios/systems/go/*.go ${PROJECT_SOURCE_DIR}/scenarios/systems/go/*.c
    ${PROJECT_SOURCE_DIR}/scenarios/systems/go/overlay/*.in)
foreach(example example example_with_snapshots)
    set(library ${PROJECT_BINARY_DIR}/systems/mit_labs_${example}.so)
    add_custom_command(OUTPUT ${library}
        COMMAND ${CMAKE_COMMAND} -E env WAVETANK_GO=${GO_PROGRAM}
                ${CMAKE_CURRENT_SOURCE_DIR}/build.sh ${CMAKE_CURRENT_SOURCE_DIR}/${example} ${library}
        DEPENDS ${sources} build.sh ../go/build.sh ../go/prepare.sh ${PROJECT_SOURCE_DIR}/core/system/wavetank_system.h
        COMMENT "Building mit_labs_${example}.so with Go" JOB_POOL go VERBATIM)
    add_custom_target(mit_labs_${example}_system ALL DEPENDS ${library})
    add_test(NAME mit_labs_${example} COMMAND wavetank run --swarm --system ${library} --seeds 1..5 --jobs 1
             --check-determinism)
endforeach()
add_test(NAME mit_labs_snapshots COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/snapshots.textproto
         --system ${library} --seeds 1..5 --jobs 1)
# The forms of other years.
add_test(NAME mit_labs_years COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/years.sh $<TARGET_FILE:wavetank>
         ${PROJECT_BINARY_DIR}/systems/mit_labs_years)
add_test(NAME mit_labs_habits COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/habits.sh $<TARGET_FILE:wavetank>
         ${PROJECT_BINARY_DIR}/systems/mit_labs_habits)
add_test(NAME mit_labs_verdicts COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/verdicts.sh $<TARGET_FILE:wavetank>)
add_test(NAME mit_labs_mistakes COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/mistakes.sh $<TARGET_FILE:wavetank>)
add_test(NAME mit_labs_races COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/races.sh $<TARGET_FILE:wavetank>)
set_tests_properties(mit_labs_races PROPERTIES LABELS slow ENVIRONMENT WAVETANK_GO=${GO_PROGRAM})
add_test(NAME mit_labs_verdicts_name_missing_checks COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/unchecked.sh
         $<TARGET_FILE:wavetank>)
set_tests_properties(mit_labs_years mit_labs_habits mit_labs_verdicts mit_labs_mistakes mit_labs_verdicts_name_missing_checks
    PROPERTIES ENVIRONMENT WAVETANK_GO=${GO_PROGRAM})
add_test(NAME mit_labs_alone COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/test/alone.textproto
         --system ${library} --seeds 1..3 --jobs 1)

# What promises/texts.py needs to see the findings of tests, and to match them with known failures.
if(NOT wavetank_IS_TOP_LEVEL)
    return()
endif()
add_executable(known_failure_covers covers.cc)
target_link_libraries(known_failure_covers PRIVATE wavetank_sim_record)
wavetank_compile_as(known_failure_covers cold)

# The linker's name of Findings::report(const RuleAt&, std::string, std::vector<Fact>, Subject).
set(report _ZN8wavetank8Findings6reportERKNS_6RuleAtENSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEESt6vectorINS_4FactESaISB_EENS_7SubjectE)
add_library(finding_log OBJECT finding_log.cc)
target_link_libraries(finding_log PRIVATE wavetank_sim_observe)
target_compile_definitions(finding_log PRIVATE WAVETANK_REPORT="${report}")
target_link_options(finding_log INTERFACE LINKER:--wrap=${report})
wavetank_compile_as(finding_log cold)
foreach(program sim_check_test sim_run_test scenarios_language_test)
    target_link_libraries(${program} PRIVATE finding_log)
endforeach()

add_test(NAME release_texts_can_fail COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/check_test.py ${PROJECT_BINARY_DIR})

# wavetank_fuzz(wire_fuzz_frame frame_fuzz.cc corpus/frame LIBS lib... [BYTES_MAX 4096]
# [MORE_CORPUS folder...]): adds a libFuzzer program, and a test that runs it (label
# slow; tools/fuzz runs them). It starts with the corpus in the source tree. New inputs are saved in
# the build folder, so that the next run continues from there.
set(WAVETANK_FUZZ_MINUTES 1 CACHE STRING "For how long the test of each fuzzer runs")
set(WAVETANK_FUZZ_SEED 0 CACHE STRING "The seed of each fuzzer; with 0, it chooses one")
add_custom_target(fuzzers)
function(wavetank_fuzz target source corpus)
    cmake_parse_arguments(ARG "" "BYTES_MAX" "LIBS;MORE_CORPUS" ${ARGN})
    list(TRANSFORM ARG_MORE_CORPUS PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
    if(NOT ARG_BYTES_MAX)
        set(ARG_BYTES_MAX 4096)
    endif()
    math(EXPR seconds "${WAVETANK_FUZZ_MINUTES} * 60")
    math(EXPR timeout "${seconds} + 600")  # the corpus is loaded first
    add_executable(${target} ${source})
    target_link_libraries(${target} PRIVATE ${ARG_LIBS})
    target_link_options(${target} PRIVATE -fsanitize=fuzzer)
    set(found ${CMAKE_CURRENT_BINARY_DIR}/found/${target})
    file(MAKE_DIRECTORY ${found})
    add_test(NAME ${target}
        COMMAND ${PROJECT_SOURCE_DIR}/tools/cmake/run_fuzzer ${seconds} $<TARGET_FILE:${target}>
                -max_len=${ARG_BYTES_MAX} -timeout=10 -seed=${WAVETANK_FUZZ_SEED} -rss_limit_mb=2048
                -artifact_prefix=${CMAKE_CURRENT_BINARY_DIR}/${target}_
                ${found} ${CMAKE_CURRENT_SOURCE_DIR}/${corpus} ${ARG_MORE_CORPUS})
    set_tests_properties(${target} PROPERTIES LABELS slow TIMEOUT ${timeout})
    add_dependencies(fuzzers ${target})
endfunction()

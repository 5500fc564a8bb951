# The kits for C, C++ and Rust. The headers join those that the component `library` installs.
file(GLOB_RECURSE headers CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} wavetank/*)
foreach(header ${headers})
    configure_file(${header} ${PROJECT_BINARY_DIR}/library/include/${header} COPYONLY)
endforeach()
if(NOT wavetank_IS_TOP_LEVEL)
    return()
endif()
install(FILES wavetank_system.rs DESTINATION share/wavetank/kits/rust COMPONENT library)
install(FILES build.rs.in RENAME build.rs DESTINATION share/wavetank/kits/rust COMPONENT library)

# Systems that check what the kit promises, under random faults. They end the process if it does not hold.
set(options_of_calls_in_order --set "step[10].expect={ metric: COMMIT max: 0 }")
foreach(part calls calls_in_order journal)
    string(REPLACE _in_order "" stem ${part})
    add_library(kit_${part} MODULE test/${stem}.c)
    set_target_properties(kit_${part} PROPERTIES C_STANDARD 99 C_EXTENSIONS OFF
        LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/systems)
    target_include_directories(kit_${part} PRIVATE . ${PROJECT_BINARY_DIR}/library/include)
    target_compile_options(kit_${part} PRIVATE -Wall -Wextra -pedantic ${WAVETANK_WERROR_FLAG})
    add_test(NAME kit_${part} COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/test/${stem}.textproto
             --system $<TARGET_FILE:kit_${part}> --seeds 1..30 --jobs 1 ${options_of_${part}})
endforeach()
target_compile_definitions(kit_calls_in_order PRIVATE RECONNECTS=0)

add_executable(kit_journal_calls test/journal_calls.c)
target_include_directories(kit_journal_calls PRIVATE . ${PROJECT_BINARY_DIR}/library/include)
target_compile_options(kit_journal_calls PRIVATE -Wall -Wextra -pedantic ${WAVETANK_WERROR_FLAG})
add_test(NAME kit_journal_calls COMMAND kit_journal_calls)

foreach(part c_and_cpp rust go)
    add_test(NAME kit_project_${part} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/projects.sh $<TARGET_FILE:wavetank> ${part})
    set_tests_properties(kit_project_${part} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 300)
endforeach()
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()

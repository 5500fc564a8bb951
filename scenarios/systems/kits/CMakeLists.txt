# The kits for C, C++ and Rust. The headers join those that the component `library` installs.
file(GLOB_RECURSE headers CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} wavetank/*)
foreach(header ${headers})
    configure_file(${header} ${PROJECT_BINARY_DIR}/library/include/${header} COPYONLY)
endforeach()
if(NOT wavetank_IS_TOP_LEVEL)
    return()
endif()
# The crate has its own copy of the headers, so that it can be moved.
set(crate DESTINATION share/wavetank/kits/rust COMPONENT library)
install(FILES Cargo.toml lib.rs exports.rs guard.rs wavetank_system.rs
              ${PROJECT_SOURCE_DIR}/core/system/wavetank_system.h ${crate})
install(FILES build.rs.in RENAME build.rs ${crate})
install(DIRECTORY wavetank ${crate} PATTERN *.hpp EXCLUDE)

# Systems that check what the kit promises, under random faults. They end the process if it does not hold.
foreach(part calls calls_repeated journal)
    string(REGEX REPLACE "_.*" "" stem ${part})
    add_library(kit_${part} MODULE test/${stem}.c)
    set_target_properties(kit_${part} PROPERTIES C_STANDARD 99 C_EXTENSIONS OFF
        LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/systems)
    target_include_directories(kit_${part} PRIVATE . ${PROJECT_BINARY_DIR}/library/include)
    target_compile_options(kit_${part} PRIVATE -Wall -Wextra -pedantic ${WAVETANK_WERROR_FLAG})
    add_test(NAME kit_${part} COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/test/${stem}.textproto
             --system $<TARGET_FILE:kit_${part}> --seeds 1..30 --jobs 1)
endforeach()
target_compile_definitions(kit_calls_repeated PRIVATE REPEATS_ONE_IN=4)

add_executable(kit_journal_calls test/journal_calls.c)
target_include_directories(kit_journal_calls PRIVATE . ${PROJECT_BINARY_DIR}/library/include)
target_compile_options(kit_journal_calls PRIVATE -Wall -Wextra -pedantic ${WAVETANK_WERROR_FLAG})
add_test(NAME kit_journal_calls COMMAND kit_journal_calls)

foreach(part c_and_cpp rust go)
    add_test(NAME kit_project_${part} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/projects.sh $<TARGET_FILE:wavetank> ${part})
    set_tests_properties(kit_project_${part} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 300)
endforeach()
add_test(NAME kit_crate COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/crate.sh ${CMAKE_COMMAND} ${PROJECT_BINARY_DIR})
set_tests_properties(kit_crate PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 300)
foreach(language cpp rust)
    set(command ${CMAKE_CURRENT_SOURCE_DIR}/test/sockets.sh $<TARGET_FILE:wavetank> ${language})
    add_test(NAME kit_sockets_${language} COMMAND ${command} 8)
    add_test(NAME kit_sockets_${language}_many_seeds COMMAND ${command} 1000)
    set_tests_properties(kit_sockets_${language} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 600)
    set_tests_properties(kit_sockets_${language}_many_seeds PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 3600 LABELS slow)
endforeach()
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()

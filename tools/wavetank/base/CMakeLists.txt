# The output of `wavetank --version`. CMake configures again after each commit, because git changes
# its log.
set(wavetank_compiler "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}")
string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type_upper)
string(STRIP "${CMAKE_CXX_FLAGS_${build_type_upper}}" build_flags)
set(wavetank_build_type "${CMAKE_BUILD_TYPE} (${build_flags})")
if(WAVETANK_SANITIZE)
    string(APPEND wavetank_build_type " with ${WAVETANK_SANITIZE} sanitizer")
endif()
# Programs read the version as three numbers, so a build between releases says so here.
file(STRINGS ${PROJECT_SOURCE_DIR}/CHANGELOG.md unreleased REGEX "^## Unreleased")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/CHANGELOG.md)
if(unreleased)
    string(APPEND wavetank_build_type " with unreleased changes")
endif()
set(wavetank_commit "unknown")
find_package(Git QUIET)
if(GIT_FOUND)
    execute_process(COMMAND ${GIT_EXECUTABLE} rev-parse --short=12 HEAD
        WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE git_commit RESULT_VARIABLE git_result
        OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
    execute_process(COMMAND ${GIT_EXECUTABLE} rev-parse --git-path logs/HEAD
        WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE git_log
        OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
    if(git_result EQUAL 0)
        set(wavetank_commit ${git_commit})
        get_filename_component(git_log "${git_log}" ABSOLUTE BASE_DIR ${PROJECT_SOURCE_DIR})
        if(EXISTS ${git_log})
            set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${git_log})
        endif()
    endif()
endif()
configure_file(build_constants.h.in ${PROJECT_BINARY_DIR}/generated/tools/wavetank/base/build_constants.h @ONLY)

wavetank_layer(NAME tools/wavetank/base
    SOURCES build_info.cc command_table.cc completion.cc dispatch.cc end_by_signal.cc
            json_output.cc output_kinds.cc output_options.cc plot_file.cc program_main.cc
            report_stand_ins.cc subcommand.cc
    DEPS core/application core/base core/config core/process
    LIBS fmt::fmt Boost::program_options nlohmann_json::nlohmann_json)
# Each commit changes this file's constants, and must not compile the whole layer again.
set_source_files_properties(build_info.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_include_directories(wavetank_tools_wavetank_base PRIVATE ${PROJECT_BINARY_DIR}/generated)

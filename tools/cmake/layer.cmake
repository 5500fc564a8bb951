# wavetank_layer(NAME core/raft SOURCES a.cc ... DEPS core/base ... [LIBS lib ...] [PROTOS x.proto ...])
#
# Defines everything that belongs to a layer:
#   - a static library wavetank_core_raft that can use only the layers in DEPS and the external LIBS;
#   - a check that compiles every header of the folder by itself.
#   - a test program core_raft_test of all test/*_test.cc, registered with ctest test by test.
# Headers are not listed. A subfolder without a CMakeLists.txt is a part of the layer.

# Layers whose speed nobody notices: they read, draw or set up scenarios, read options, or write reports.
set(WAVETANK_COLD_LAYERS "^(core/(config|discovery|process|service)|reports|scenarios/(generate|language)|sim/(explain|setup)|tools/(cluster|real|relay|runner|throughput$|wavetank))")
# Layers whose files include Asio.
set(WAVETANK_ASIO_LAYERS "^(core/(http|tcp)|tools/(applications/(files/chunks|job_queue/beanstalk)|real|relay|throughput/load))")
# Layers that work at every event or request. Choose these and the warm ones by `perf record` of the
# swarm, the library and bench/budget, and check the effect with tools/budget.
set(WAVETANK_HOT_LAYERS "^(core/(base|client|raft|server|wire|applications/key_value)|sim/(check(/(shadow|safety|conformance|clients|library))?|hosting/library|network|storage|workload|world))$")
set(WAVETANK_WARM_LAYERS "^(core/(application|backup|env|text)|sim/(check/liveness|fault|figures|hosting(/(exec|loader))?|observe|replay|timeline))$")
# The first verdict of tools/quickstart needs none of these (tools/wavetank/first).
set(WAVETANK_LATER_LAYERS "^(reports/export|sim/(histories|hosting))")
# The oracles call each other many times at each event. The compiler can inline these calls only if
# it sees them together, so the files of these layers are compiled with those of sim/check.
set(WAVETANK_ORACLE_LAYERS sim/check/shadow sim/check/safety sim/check/conformance)
set(WAVETANK_MUTABLE_LAYERS core/backup core/client core/quorum core/raft core/server core/storage sim/storage)

function(wavetank_layer)
    cmake_parse_arguments(ARG "" "NAME" "SOURCES;DEPS;LIBS;PROTOS;TEST_DEPS" ${ARGN})
    string(REPLACE "/" "_" id ${ARG_NAME})
    set(target wavetank_${id})

    set(dep_targets)
    set(later_targets)
    foreach(dep ${ARG_DEPS})
        string(REPLACE "/" "_" dep_id ${dep})
        if(dep MATCHES ${WAVETANK_LATER_LAYERS} AND NOT ARG_NAME MATCHES ${WAVETANK_LATER_LAYERS})
            list(APPEND later_targets wavetank_${dep_id})
        else()
            list(APPEND dep_targets wavetank_${dep_id})
        endif()
    endforeach()

    if(WAVETANK_UNITY AND ARG_NAME IN_LIST WAVETANK_ORACLE_LAYERS)
        list(TRANSFORM ARG_SOURCES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
        set_property(GLOBAL APPEND PROPERTY wavetank_oracle_sources ${ARG_SOURCES})
        set(ARG_SOURCES)
        list(APPEND ARG_LIBS wavetank_sim_check)
    elseif(ARG_NAME STREQUAL sim/check)
        get_property(oracle_sources GLOBAL PROPERTY wavetank_oracle_sources)
        list(PREPEND ARG_SOURCES ${oracle_sources})
    endif()

    if(ARG_SOURCES)
        add_library(${target} STATIC ${ARG_SOURCES})
        set_target_properties(${target} PROPERTIES UNITY_BUILD ${WAVETANK_UNITY} UNITY_BUILD_BATCH_SIZE 0)
        if(ARG_NAME IN_LIST WAVETANK_MUTABLE_LAYERS)
            # Mutants replace single files of these layers (mutants.cmake), so each file gets its
            # own object.
            add_library(${target}_objects OBJECT EXCLUDE_FROM_ALL ${ARG_SOURCES})
            target_link_libraries(${target}_objects PUBLIC wavetank_options ${dep_targets} ${ARG_LIBS})
            wavetank_compile_as(${target}_objects normal)
        endif()
        target_link_libraries(${target} PUBLIC wavetank_options ${dep_targets} ${ARG_LIBS})
    else()
        add_library(${target} INTERFACE)
        target_link_libraries(${target} INTERFACE wavetank_options ${dep_targets} ${ARG_LIBS})
    endif()

    # Only programs link these, so no library waits for them, and wavetank_first leaves them out.
    set_property(TARGET ${target} PROPERTY WAVETANK_LATER_TARGETS ${later_targets})
    set(is_library "$<STREQUAL:$<TARGET_PROPERTY:TYPE>,STATIC_LIBRARY>")
    set(is_first "$<STREQUAL:$<TARGET_PROPERTY:NAME>,wavetank_first>")
    foreach(later ${later_targets})
        target_link_libraries(${target} INTERFACE "$<$<NOT:$<OR:${is_library},${is_first}>>:${later}>")
    endforeach()

    set(kind normal)
    if(ARG_NAME MATCHES ${WAVETANK_COLD_LAYERS})
        set(kind cold)
    elseif(ARG_NAME MATCHES ${WAVETANK_WARM_LAYERS})
        set(kind warm)
    elseif(ARG_NAME MATCHES ${WAVETANK_HOT_LAYERS})
        set(kind hot)
    endif()
    set(asio)
    if(ARG_NAME MATCHES ${WAVETANK_ASIO_LAYERS})
        set(asio ASIO)
    endif()
    if(ARG_SOURCES)
        wavetank_compile_as(${target} ${kind} ${asio})
        wavetank_profile(${ARG_NAME} ${target})
    endif()

    if(ARG_PROTOS)
        # Generated code is compiled separately, without our warnings. A schema may import those of
        # DEPS.
        set(imported)
        set(Protobuf_IMPORT_DIRS)
        foreach(dep ${dep_targets})
            if(TARGET ${dep}_proto)
                list(APPEND imported ${dep}_proto)
                get_target_property(import_dir ${dep}_proto SOURCE_DIR)
                list(APPEND Protobuf_IMPORT_DIRS ${import_dir})
            endif()
        endforeach()
        protobuf_generate_cpp(proto_sources proto_headers ${ARG_PROTOS})
        add_library(${target}_proto STATIC ${proto_sources})
        target_include_directories(${target}_proto SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR} ${Protobuf_INCLUDE_DIRS})
        target_link_libraries(${target}_proto PUBLIC protobuf::libprotobuf ${imported})
        if(kind STREQUAL cold)
            target_compile_options(${target}_proto PRIVATE "${WAVETANK_OPTIMIZE_cold}")
        endif()
        target_link_libraries(${target} PUBLIC ${target}_proto)
    endif()

    if(NOT wavetank_IS_TOP_LEVEL)
        return()
    endif()
    wavetank_header_check(${target})
    file(GLOB test_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/test/*_test.cc)
    if(test_sources)
        wavetank_test(${id}_test ${target} "${test_sources}" "${ARG_TEST_DEPS}" ${asio})
    endif()
endfunction()

# Compiles each header of the current folder by itself, so that it does not depend on other
# includes.
function(wavetank_header_check target)
    file(GLOB headers CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.h ${CMAKE_CURRENT_SOURCE_DIR}/*/*.h)
    set(checks)
    foreach(header ${headers})
        cmake_path(GET header PARENT_PATH folder)
        if(NOT folder STREQUAL CMAKE_CURRENT_SOURCE_DIR AND (EXISTS ${folder}/CMakeLists.txt OR folder MATCHES "/test$"))
            continue()
        endif()
        file(RELATIVE_PATH path ${CMAKE_SOURCE_DIR} ${header})
        string(REPLACE "/" "_" name ${path})
        set(check ${CMAKE_CURRENT_BINARY_DIR}/header_check/${name}.cc)
        file(GENERATE OUTPUT ${check} CONTENT "#include \"${path}\"\n")
        list(APPEND checks ${check})
    endforeach()
    if(checks)
        add_library(${target}_headers OBJECT ${checks})
        # Nobody uses these objects, but ccache stores them: only changed headers are compiled
        # again.
        target_compile_options(${target}_headers PRIVATE -O0 -g0)
        target_link_libraries(${target}_headers PRIVATE ${target})
        set_target_properties(${target}_headers PROPERTIES EXCLUDE_FROM_ALL ON)
        add_dependencies(header_checks ${target}_headers)
    endif()
endfunction()

if(wavetank_IS_TOP_LEVEL)
    add_custom_target(header_checks)
endif()

# Adds one GoogleTest program. WAVETANK_SHARED_DIR is the folder of shared data with known verdicts.
function(wavetank_test name target sources extra_deps)
    add_executable(${name} ${sources})
    set_target_properties(${name} PROPERTIES UNITY_BUILD ${WAVETANK_UNITY} UNITY_BUILD_BATCH_SIZE 0)
    set(extra)
    foreach(dep ${extra_deps})
        string(REPLACE "/" "_" dep_id ${dep})
        list(APPEND extra wavetank_${dep_id})
    endforeach()
    target_link_libraries(${name} PRIVATE ${target} ${extra} GTest::gmock GTest::gtest_main)
    set(kind test)
    if(name MATCHES "^(core_wire|sim_kernel)_test$")  # their time goes into the loops of inline functions
        set(kind cold)
    endif()
    wavetank_compile_as(${name} ${kind} ${ARGN})
    target_compile_definitions(${name} PRIVATE
        WAVETANK_SOURCE_DIR="${CMAKE_SOURCE_DIR}" WAVETANK_SHARED_DIR="${CMAKE_SOURCE_DIR}/../shared")
    include(GoogleTest)
    gtest_discover_tests(${name} DISCOVERY_MODE PRE_TEST PROPERTIES TIMEOUT 300)
endfunction()

# Adds the program of the application in the current folder: NAME, from main.cc. It has all commands
# of `wavetank`, for this application. Its scenarios, if it has any, are tests.
function(wavetank_application name)
    add_executable(${name} main.cc)
    target_link_libraries(${name} PRIVATE wavetank_application)
    wavetank_compile_as(${name} cold)
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/applications)
    # The headers in this folder may belong to the program.
    set(headers wavetank_tools_applications_${name}_headers)
    if(TARGET ${headers})
        target_link_libraries(${headers} PRIVATE wavetank_application)
    endif()
    set(scenarios ${CMAKE_CURRENT_SOURCE_DIR}/scenarios)
    if(EXISTS ${scenarios})
        add_test(NAME ${name}_scenarios COMMAND ${name} run ${scenarios} --seeds 1..50 --strict-notes --jobs 1)
    endif()
endfunction()

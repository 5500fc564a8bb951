# Mutants: programs with one planted bug each, built from scenarios/bugs/<id>.patch (see
# tools/mutants).
#
# Building a mutant takes a compilation for each patched file (usually one) and a link. The new
# objects are linked together with the other objects of the layers that can be mutated, before the
# static libraries, so the linker takes nothing for these layers from the libraries. All other code
# comes from the libraries of `wavetank` itself. A patch must not change a header, because then all
# its users would have to be compiled again. If a patch does not apply exactly, the build fails.
#
# Included from the top-level CMakeLists.txt, this file adds the target `mutants` and the slow test
# with that name. As a script it applies one patch: cmake -DPATCH=file -DSOURCE=folder
# -DTARGET=folder -DFILES=a.cc,b.cc -P this file

# The files that a patch changes, from its lines that begin with "+++ b/".
function(wavetank_patched_files patch result)
    file(STRINGS ${patch} lines REGEX "^\\+\\+\\+ b/")
    list(TRANSFORM lines REPLACE "^\\+\\+\\+ b/([^ \t]+).*$" "\\1")
    set(${result} ${lines} PARENT_SCOPE)
endfunction()

function(wavetank_apply_mutant)
    cmake_path(GET PATCH FILENAME name)
    string(REPLACE "," ";" files "${FILES}")
    if(NOT files)
        message(FATAL_ERROR "mutant ${name} changes no file: it must be a unified diff with paths "
            "a/core/... and b/core/...")
    endif()
    foreach(file ${files})
        if(NOT file MATCHES "^(core|sim/storage)/.*\\.cc$")
            message(FATAL_ERROR "mutant ${name} changes ${file}, but only .cc files of core/ and "
                "sim/storage/ can be mutated: find the defect's place in a .cc")
        endif()
        if(NOT EXISTS ${SOURCE}/${file})
            message(FATAL_ERROR "mutant ${name} changes ${file}, which is not there (any more): "
                "make the patch again against the present core")
        endif()
        # Copy the file again each time, so that a patch is never applied twice.
        file(REMOVE ${TARGET}/${file})
        configure_file(${SOURCE}/${file} ${TARGET}/${file} COPYONLY)
    endforeach()
    execute_process(
        COMMAND patch -p1 --fuzz=0 --batch --forward --no-backup-if-mismatch --reject-file=-
                --directory=${TARGET} --input=${PATCH}
        RESULT_VARIABLE code OUTPUT_VARIABLE output ERROR_VARIABLE output)
    if(NOT code EQUAL 0)
        foreach(file ${files})
            file(REMOVE ${TARGET}/${file})
        endforeach()
        message(FATAL_ERROR "mutant ${name} does not apply to ${FILES}:\n${output}\n"
            "The code it changes has moved on. Read in its first lines which defect it is, put that "
            "into the present code by hand, and make the patch again (git diff; keep its head).")
    endif()
endfunction()

if(CMAKE_SCRIPT_MODE_FILE)
    wavetank_apply_mutant()
    return()
endif()

# Adds one program wavetank_<id>.
function(wavetank_mutant patch)
    cmake_path(GET patch STEM id)
    set(folder ${CMAKE_BINARY_DIR}/mutants/${id})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${patch})
    wavetank_patched_files(${patch} files)

    # If a patch changes other files, the script above refuses it when the mutant is built.
    set(sources ${files})
    list(FILTER sources INCLUDE REGEX "\\.cc$")
    if(NOT sources)
        set(sources core/none.cc)
    endif()
    list(TRANSFORM sources PREPEND "${folder}/" OUTPUT_VARIABLE patched)
    list(TRANSFORM sources PREPEND "${CMAKE_SOURCE_DIR}/" OUTPUT_VARIABLE originals)
    list(FILTER originals EXCLUDE REGEX "/core/none\\.cc$")
    list(JOIN files "," joined)
    add_custom_command(
        OUTPUT ${patched}
        COMMAND ${CMAKE_COMMAND} -DPATCH=${patch} -DSOURCE=${CMAKE_SOURCE_DIR} -DTARGET=${folder}
                -DFILES=${joined} -P ${CMAKE_SOURCE_DIR}/tools/cmake/mutants.cmake
        DEPENDS ${patch} ${originals} ${CMAKE_SOURCE_DIR}/tools/cmake/mutants.cmake
        COMMENT "Mutant ${id}: patching ${joined}"
        VERBATIM)
    set(objects)
    foreach(layer ${WAVETANK_MUTABLE_LAYERS})
        string(REPLACE "/" "_" layer_id ${layer})
        set(layer_objects $<TARGET_OBJECTS:wavetank_${layer_id}_objects>)
        foreach(file ${files})
            if(file MATCHES "^${layer}/")
                cmake_path(GET file FILENAME replaced)
                string(REPLACE "." "\\." replaced ${replaced})
                set(layer_objects $<FILTER:${layer_objects},EXCLUDE,/${replaced}\\.o$>)
            endif()
        endforeach()
        list(APPEND objects ${layer_objects})
    endforeach()
    add_executable(wavetank_${id} EXCLUDE_FROM_ALL ${patched} ${objects} $<TARGET_OBJECTS:wavetank>)
    target_link_libraries(wavetank_${id} PRIVATE wavetank_tools_wavetank wavetank_sim_run wavetank_block_cache)
    wavetank_compile_as(wavetank_${id} normal)
    set_target_properties(wavetank_${id} PROPERTIES
        RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/mutants EXPORT_COMPILE_COMMANDS OFF)
    add_dependencies(mutants wavetank_${id})
endfunction()

add_custom_target(mutants)
add_dependencies(mutants wavetank)  # the unpatched program, for comparison
set(WAVETANK_MUTANTS "${CMAKE_SOURCE_DIR}/scenarios/bugs" CACHE STRING
    "Folders with a patch for each mutant, separated by semicolons")
set(mutant_patches)
foreach(folder ${WAVETANK_MUTANTS})
    file(GLOB patches CONFIGURE_DEPENDS ${folder}/*.patch)
    list(APPEND mutant_patches ${patches})
endforeach()
foreach(patch ${mutant_patches})
    wavetank_mutant(${patch})
endforeach()

add_test(NAME mutants_fit COMMAND ${CMAKE_SOURCE_DIR}/tools/mutants --check)
add_test(NAME mutants_story_rules COMMAND python3 -B ${CMAKE_SOURCE_DIR}/tools/story_rules_test.py)
add_test(NAME stories_are_true COMMAND python3 -B ${CMAKE_SOURCE_DIR}/tools/story_truth_test.py $<TARGET_FILE:wavetank>
         $<TARGET_FILE_DIR:student_with_bug>)
add_test(NAME mutants COMMAND ${CMAKE_SOURCE_DIR}/tools/mutants --quick --build ${CMAKE_BINARY_DIR})
set_tests_properties(mutants PROPERTIES LABELS slow TIMEOUT 900 RUN_SERIAL ON)

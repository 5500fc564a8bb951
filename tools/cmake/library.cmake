# The libraries for other projects. Each has the header of its name, as <wavetank/server.h>.
#
#   Wavetank::application   everything
#   Wavetank::server        only what an application needs on real servers
#   Wavetank::election      only leader election
#
# Each is one static library with the objects of all layers that it needs. So its users get none of
# our other targets, include folders and compiler flags, and FetchContent builds no other layer.

# Copies a header, and all headers that it includes, to the folder for users. There each include
# begins with wavetank/, and macros with WAVETANK_, so that they cannot clash with the user's own.
set(WAVETANK_HEADERS ${PROJECT_BINARY_DIR}/library/include)
function(wavetank_publish header copy)
    get_property(published GLOBAL PROPERTY wavetank_published)
    if(header IN_LIST published)
        return()
    endif()
    set_property(GLOBAL APPEND PROPERTY wavetank_published ${header})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${header})
    file(READ ${PROJECT_SOURCE_DIR}/${header} text)
    string(REGEX MATCHALL "#include \"[^\"]+" includes "${text}")
    foreach(include ${includes})
        string(REPLACE "#include \"" "" include ${include})
        wavetank_publish(${include} ${include})
    endforeach()
    string(REPLACE "#include \"" "#include \"wavetank/" text "${text}")
    string(REPLACE "CHECK(" "WAVETANK_CHECK(" text "${text}")
    file(GENERATE OUTPUT ${WAVETANK_HEADERS}/wavetank/${copy} CONTENT "${text}")
endfunction()
wavetank_publish(tools/wavetank/include/wavetank/application.h application.h)
wavetank_publish(tools/wavetank/include/wavetank/election.h election.h)
wavetank_publish(tools/wavetank/include/wavetank/server.h server.h)
wavetank_publish(core/system/wavetank_system.h system.h)

# Finds the objects of `target` and of the layers that it uses, and the libraries outside the
# project.
function(wavetank_collect target)
    get_property(collected GLOBAL PROPERTY wavetank_collected)
    if(target IN_LIST collected)
        return()
    endif()
    set_property(GLOBAL APPEND PROPERTY wavetank_collected ${target})
    if(NOT target MATCHES "^wavetank_")
        set_property(GLOBAL APPEND PROPERTY wavetank_external ${target})
        return()
    endif()
    get_target_property(type ${target} TYPE)
    if(type STREQUAL STATIC_LIBRARY)
        set_property(GLOBAL APPEND PROPERTY wavetank_objects $<TARGET_OBJECTS:${target}>)
    endif()
    get_target_property(libraries ${target} INTERFACE_LINK_LIBRARIES)
    get_target_property(later ${target} WAVETANK_LATER_TARGETS)
    string(GENEX_STRIP "${libraries}" libraries)
    foreach(library ${libraries} ${later})
        if(library)
            wavetank_collect(${library})
        endif()
    endforeach()
endfunction()

# The target `target`, which users know as Wavetank::`name`, with all that `layer` needs.
function(wavetank_library_of target name layer)
    foreach(property collected objects external)
        set_property(GLOBAL PROPERTY wavetank_${property})
    endforeach()
    wavetank_collect(${layer})
    get_property(objects GLOBAL PROPERTY wavetank_objects)
    get_property(external GLOBAL PROPERTY wavetank_external)
    list(REMOVE_ITEM external Boost::headers nlohmann_json::nlohmann_json)  # not needed for linking
    list(TRANSFORM external REPLACE "^PkgConfig::XXHASH$" xxhash)
    list(TRANSFORM external REPLACE "^PkgConfig::ISAL$" isal)

    add_library(${target} STATIC ${objects})
    add_library(Wavetank::${name} ALIAS ${target})
    set_target_properties(${target} PROPERTIES EXPORT_NAME ${name} LINKER_LANGUAGE CXX)
    target_include_directories(${target} SYSTEM INTERFACE $<BUILD_INTERFACE:${WAVETANK_HEADERS}>)
    target_compile_features(${target} INTERFACE cxx_std_20)
    target_link_libraries(${target} PRIVATE ${external})
    target_link_options(${target} INTERFACE LINKER:--build-id)  # options.cmake tells why
endfunction()

wavetank_library_of(wavetank_library application wavetank_application)
set_target_properties(wavetank_library PROPERTIES OUTPUT_NAME wavetank)
target_compile_definitions(wavetank_library INTERFACE
    "$<BUILD_INTERFACE:WAVETANK_SCENARIOS=\"${PROJECT_SOURCE_DIR}/scenarios/library\">"
    "$<INSTALL_INTERFACE:WAVETANK_SCENARIOS=\"$<INSTALL_PREFIX>/share/wavetank/scenarios\">")
# An installation has only the whole library, under all three names (WavetankConfig.cmake.in).
if(NOT PROJECT_IS_TOP_LEVEL)
    wavetank_library_of(wavetank_server_library server wavetank_tools_wavetank_cluster)
    wavetank_library_of(wavetank_election_library election wavetank_core_applications_election)
endif()

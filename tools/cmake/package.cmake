# What `cmake --install` installs, in three components: `programs` with the scenario library,
# `library` for applications with its CMake package, and `manual`.
# `cpack` makes the Debian package `wavetank` of them all. `cpack --config CPackServerConfig.cmake`
# makes `wavetank-server` of the programs alone, which needs no development libraries.
include(CMakePackageConfigHelpers)
set(applications chat election files job_queue stack)
# The guides build `wavetank` and `wavetank_library`, and then install.
add_dependencies(wavetank_library wavetank_server ${applications})

# Debug information is nine tenths of each file. Other build types, and sanitizers, keep it.
if(CMAKE_BUILD_TYPE STREQUAL Release AND NOT WAVETANK_SANITIZE AND CMAKE_STRIP)
    install(CODE "set(CMAKE_INSTALL_DO_STRIP ON)" ALL_COMPONENTS)
    set(without_lto)
    if(WAVETANK_PROFILE STREQUAL use)  # only this compiler could read its intermediate code
        set(without_lto -R .gnu.lto_* -R .gnu.debuglto_*)
    endif()
    add_custom_command(TARGET wavetank_library POST_BUILD
        COMMAND ${CMAKE_STRIP} --strip-debug ${without_lto} $<TARGET_FILE:wavetank_library> VERBATIM)
endif()

set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME programs)
set(staged ${PROJECT_BINARY_DIR}/installed)
include(gcc_runtime)
wavetank_install_programs(bin wavetank wavetank_server)
# Other packages have programs called `chat` and `stack`. So the applications have their own folder,
# and links with a prefix in bin/.
wavetank_install_programs(libexec/wavetank ${applications})
file(MAKE_DIRECTORY ${staged}/completions)
foreach(name ${applications})
    file(CREATE_LINK ../libexec/wavetank/${name} ${staged}/wavetank_${name} SYMBOLIC)
    install(FILES ${staged}/wavetank_${name} DESTINATION bin)
endforeach()
list(TRANSFORM applications PREPEND wavetank_ OUTPUT_VARIABLE links)
foreach(name wavetank wavetank_server ${links})
    file(GENERATE OUTPUT ${staged}/completions/${name} CONTENT "eval \"$(${name} --completion bash)\"\n")
    install(FILES ${staged}/completions/${name} DESTINATION share/bash-completion/completions)
endforeach()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS tools/test-ca)
file(READ tools/test-ca script)
string(REPLACE tools/test-ca wavetank_test_ca script "${script}")
file(WRITE ${staged}/wavetank_test_ca "${script}")
install(PROGRAMS ${staged}/wavetank_test_ca DESTINATION bin)
install(DIRECTORY scenarios/library/ DESTINATION share/wavetank/scenarios)
file(WRITE ${staged}/wavetank.conf "u wavetank - \"Wavetank server\" /var/lib/wavetank\n")
install(FILES ${staged}/wavetank.conf DESTINATION lib/sysusers.d)
install(CODE "set(sources [[${PROJECT_SOURCE_DIR}]])" ALL_COMPONENTS)
install(SCRIPT tools/cmake/install_unit.cmake)

set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME library)
set(folder lib/cmake/Wavetank)
install(TARGETS wavetank_library EXPORT WavetankTargets
    ARCHIVE DESTINATION lib INCLUDES DESTINATION include)
install(DIRECTORY ${WAVETANK_HEADERS}/ DESTINATION include)
install(EXPORT WavetankTargets NAMESPACE Wavetank:: DESTINATION ${folder})
# A project that asks for a release also accepts all later ones.
write_basic_package_version_file(WavetankConfigVersion.cmake COMPATIBILITY AnyNewerVersion)
configure_file(tools/cmake/WavetankConfig.cmake.in ${staged}/WavetankConfig.cmake @ONLY)
install(FILES ${staged}/WavetankConfig.cmake
    ${PROJECT_BINARY_DIR}/WavetankConfigVersion.cmake DESTINATION ${folder})

set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME manual)
set(manual share/doc/wavetank)
install(SCRIPT tools/cmake/install_manual.cmake)
install(DIRECTORY tools/examples/jobs DESTINATION ${manual}/examples)
install(FILES LICENSE DESTINATION ${manual} RENAME copyright)
install(FILES LICENSE DESTINATION share/doc/wavetank-server RENAME copyright
    COMPONENT server_licence EXCLUDE_FROM_ALL)
# `wavetank-server` has no manual, so its unit is written again without the link to it.
install(SCRIPT tools/cmake/install_unit.cmake COMPONENT server_licence EXCLUDE_FROM_ALL)
# The manual and the help name these two by their paths in the sources.
file(CREATE_LINK ../../../../bin/wavetank_test_ca ${staged}/test-ca SYMBOLIC)
install(FILES ${staged}/test-ca DESTINATION ${manual}/tools)
file(CREATE_LINK ../../../wavetank/scenarios ${staged}/library SYMBOLIC)
install(FILES ${staged}/library DESTINATION ${manual}/scenarios)

set(CPACK_GENERATOR DEB)
set(CPACK_STRIP_FILES ON)
# Otherwise the scripts above would get cpack's temporary folder as the prefix.
set(CPACK_SET_DESTDIR ON)
set(CPACK_INSTALL_PREFIX /usr)
set(CPACK_PACKAGE_CONTACT "The Wavetank maintainers")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "Replicated applications with Raft, tested in a simulator")
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
# The programs need shared libraries, which are found by dpkg-shlibdeps. The static library needs
# those below, as WavetankConfig.cmake does. wavetank_test_ca needs openssl.
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
string(JOIN ", " CPACK_DEBIAN_PACKAGE_DEPENDS
    libboost-context-dev libboost-program-options-dev libfmt-dev libisal-dev libprotobuf-dev
    libpugixml-dev libsqlite3-dev libssl-dev libxxhash-dev openssl)
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "bash-completion, g++, gnuplot-nox, make")
# A host has one of the two packages. `wavetank` is not split, because scripts install it alone.
foreach(relation CONFLICTS PROVIDES REPLACES)
    set(CPACK_DEBIAN_PACKAGE_${relation} wavetank-server)
endforeach()
include(CPack)
configure_file(tools/cmake/CPackServerConfig.cmake.in CPackServerConfig.cmake @ONLY)

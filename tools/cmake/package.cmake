# What `cmake --install` installs: the program `wavetank`, the scenario library, and the library for
# applications with its CMake package.
# `cpack -G DEB` makes a Debian package of it.
include(CMakePackageConfigHelpers)
set(folder lib/cmake/Wavetank)
install(TARGETS wavetank RUNTIME DESTINATION bin)
install(TARGETS wavetank_library EXPORT WavetankTargets
    ARCHIVE DESTINATION lib INCLUDES DESTINATION include)
install(DIRECTORY ${WAVETANK_HEADERS}/ DESTINATION include)
install(EXPORT WavetankTargets NAMESPACE Wavetank:: DESTINATION ${folder})
write_basic_package_version_file(WavetankConfigVersion.cmake COMPATIBILITY SameMinorVersion)
install(FILES tools/cmake/WavetankConfig.cmake
    ${PROJECT_BINARY_DIR}/WavetankConfigVersion.cmake DESTINATION ${folder})
install(DIRECTORY scenarios/library/ DESTINATION share/wavetank/scenarios)
install(DIRECTORY tools/examples/jobs DESTINATION share/doc/wavetank/examples)
install(FILES LICENSE DESTINATION share/doc/wavetank RENAME copyright)

set(CPACK_GENERATOR DEB)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGE_CONTACT "The Wavetank maintainers")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "Replicated applications with Raft, tested in a simulator")
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
# `wavetank` itself needs shared libraries, which are found by dpkg-shlibdeps. The static library
# needs those below, as WavetankConfig.cmake does.
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
string(JOIN ", " CPACK_DEBIAN_PACKAGE_DEPENDS
    libboost-context-dev libboost-program-options-dev libfmt-dev libisal-dev libprotobuf-dev
    libpugixml-dev libsqlite3-dev libssl-dev libxxhash-dev)
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "cmake, g++")
include(CPack)

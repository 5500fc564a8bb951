# Installs the systemd unit with the paths of the prefix. It runs at `cmake --install`, because
# `--prefix` is only known then. `sources` is the top of the repository.
get_filename_component(prefix "${CMAKE_INSTALL_PREFIX}/" ABSOLUTE)
string(REGEX REPLACE "/$" "" prefix "${prefix}")
string(REPLACE "%" "%%" escaped "${prefix}")
file(READ "${sources}/tools/examples/wavetank@.service" unit)
string(REPLACE "ExecStart=wavetank " "ExecStart=\"${escaped}/bin/wavetank\" " unit "${unit}")
string(REPLACE " " "%%20" escaped "${escaped}")
string(REPLACE "file:///usr/" "file://${escaped}/" unit "${unit}")
if(CMAKE_INSTALL_COMPONENT STREQUAL "server_licence")
    string(REGEX REPLACE "Documentation=[^\n]*\n" "" unit "${unit}")
endif()

set(installed "${prefix}/lib/systemd/system/wavetank@.service")
message(STATUS "Installing: $ENV{DESTDIR}${installed}")
file(WRITE "$ENV{DESTDIR}${installed}" "${unit}")
file(CHMOD "$ENV{DESTDIR}${installed}" PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
list(APPEND CMAKE_INSTALL_MANIFEST_FILES "${installed}")

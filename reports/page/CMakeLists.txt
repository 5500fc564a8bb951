# The page is built from web/ and committed (tools/page), so the program needs no Node. Here it
# becomes a string of the program.
file(READ page.html WAVETANK_PAGE)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS page.html)
configure_file(template.cc.in ${CMAKE_CURRENT_BINARY_DIR}/template.cc @ONLY)

wavetank_layer(NAME reports/page
    SOURCES data.cc page.cc ${CMAKE_CURRENT_BINARY_DIR}/template.cc
    DEPS core/base reports sim/record sim/explain
    LIBS fmt::fmt nlohmann_json::nlohmann_json OpenSSL::Crypto protobuf::libprotobuf)

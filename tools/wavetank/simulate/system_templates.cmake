# The files of `wavetank new system` become strings of the program, in system_templates.cc.
set(systems ${PROJECT_SOURCE_DIR}/scenarios/systems)

# Sets `constant` to the name of the string that holds this file.
function(embed file)
    get_filename_component(file ${file} REALPATH)
    get_filename_component(top ${PROJECT_SOURCE_DIR} REALPATH)
    file(RELATIVE_PATH name ${top} ${file})
    string(MAKE_C_IDENTIFIER ${name} name)
    set(constant ${name} PARENT_SCOPE)
    if(NOT texts MATCHES "char ${name}\\[")
        file(READ ${file} text)
        set(texts "${texts}constexpr char ${name}[] = R\"=-=(${text})=-=\";\n" PARENT_SCOPE)
        set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
    endif()
endfunction()

# A file of template/ or kits/ keeps its path below that folder. The folders
# sockets_cpp and sockets_rust become sockets.
macro(system_template language)
    string(APPEND lists "constexpr TemplateFile files_${language}[] = {\n")
    foreach(file ${ARGN} template/election.textproto)
        embed(${systems}/${file})
        string(REGEX REPLACE "^(template|kits)/" "" name ${file})
        string(REGEX REPLACE "^sockets_[a-z]+" sockets name ${name})
        string(APPEND lists "    {\"${name}\", ${constant}},\n")
    endforeach()
    if(${language} MATCHES "^c")  # the kit includes the header by its installed name
        string(APPEND lists [[    {"wavetank/system.h", "#include \"../wavetank_system.h\"\n"},]] "\n")
        embed(${PROJECT_SOURCE_DIR}/core/system/wavetank_threads.h)
        string(APPEND lists "    {\"wavetank/threads.h\", ${constant}},\n")
    endif()
    embed(${PROJECT_SOURCE_DIR}/core/system/wavetank_system.h)
    string(APPEND lists "    {\"wavetank_system.h\", ${constant}}};\n")
    embed(${systems}/template/${language}.mk)
    string(APPEND templates "    {\"${language}\", ${constant}, files_${language}},\n")
endmacro()

# A whole server, which is tested with --exec. `rule` makes the file `built` from `source`.
macro(executable_template language source built command rule)
    string(APPEND lists "constexpr TemplateFile files_${language}[] = {\n")
    foreach(file ${source} partitions.textproto power_cuts.textproto)
        embed(${systems}/executables/${file})
        string(APPEND lists "    {\"${file}\", ${constant}},\n")
    endforeach()
    string(APPEND lists "};\n")
    executable_rules(${built} "${command}" "${rule}")
    string(APPEND templates "    {\"${language}\", R\"=-=(${rules})=-=\", files_${language}, true},\n")
endmacro()
function(executable_rules built command rule)
    file(READ ${systems}/executables/project.mk text)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${systems}/executables/project.mk)
    string(CONFIGURE "${text}" text @ONLY)
    set(rules "${text}" PARENT_SCOPE)
endfunction()

set(texts "")
set(lists "")
set(templates "")
file(GLOB_RECURSE kit CONFIGURE_DEPENDS RELATIVE ${systems} ${systems}/kits/wavetank/*.h)
system_template(c template/raft.c ${kit})
file(GLOB asio CONFIGURE_DEPENDS RELATIVE ${systems} ${systems}/template/sockets_cpp/*pp)
system_template(cpp template/raft.cpp ${kit} kits/wavetank/kit.hpp ${asio})
# template/kit is a link to kits. The project gets it as the crate `wavetank`.
list(TRANSFORM kit REPLACE ^kits template/kit OUTPUT_VARIABLE crate)
file(GLOB rust CONFIGURE_DEPENDS RELATIVE ${systems} ${systems}/template/kit/*.rs
     ${systems}/template/sockets_rust/*.rs ${systems}/template/sockets_rust/raft/*.rs)
system_template(rust template/raft.rs template/Cargo.toml ${crate} ${rust}
                template/kit/Cargo.toml template/kit/wavetank_system.h
                template/sockets_rust/Cargo.toml template/sockets_rust/raft/Cargo.toml)
system_template(go template/goroutines/main.go
                template/sockets/adapter.go template/sockets/raft.go template/sockets/storage.go)
executable_template(executable server.c server ./server "\nserver: server.c\n\t$(CC) -O2 -g -o $@ server.c")
executable_template(java Server.java Server.class "java -cp ./ Server" "\nServer.class: Server.java\n\tjavac Server.java")
executable_template(javascript server.mjs server.mjs "node ./server.mjs" "")
configure_file(system_templates.cc.in ${CMAKE_CURRENT_BINARY_DIR}/system_templates.cc @ONLY)

# Installs the manual, and the files that it and the help texts name: schemas, examples, plans and
# pictures. Each keeps its path of the sources, so links between them work. It runs at
# `cmake --install`; `sources` is the top of the repository.
set(patterns docs/* tools/examples/* bench/plans/* tools/applications/*.textproto
    scenarios/systems/*.textproto bench/compare/*.textproto bench/budget/*
    tools/applications/chat/chat.h tools/applications/job_queue/job_queue.h)
foreach(folder bench core reports scenarios sim tools)
    list(APPEND patterns ${folder}/*.md ${folder}/*.proto ${folder}/*.png ${folder}/*.svg)
endforeach()
list(TRANSFORM patterns PREPEND "${sources}/")
cmake_policy(PUSH)
cmake_policy(SET CMP0009 NEW)  # the search does not follow links
file(GLOB_RECURSE files RELATIVE "${sources}" ${patterns})
cmake_policy(POP)
list(FILTER files EXCLUDE REGEX "/(node_modules|test|releases)/|^scenarios/library/")

foreach(file README.md ARCHITECTURE.md CHANGELOG.md LICENSE ${files})
    get_filename_component(folder "${file}" DIRECTORY)
    file(INSTALL "${sources}/${file}" MESSAGE_NEVER
        DESTINATION "${CMAKE_INSTALL_PREFIX}/share/doc/wavetank/${folder}")
endforeach()

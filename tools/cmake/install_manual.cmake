# Installs the manual, and the files that it and the help texts name: schemas, examples, plans and
# pictures. Whatever an installed page links to is installed, too. Each file keeps its path of the
# sources, so the links work. It runs at `cmake --install`; `sources` is the top of the repository.
set(patterns docs/* tools/examples/* bench/plans/* tools/applications/*.textproto
    scenarios/systems/*.textproto bench/compare/*.textproto bench/budget/*
    tools/applications/chat/chat.h tools/applications/job_queue/job_queue.h)
foreach(folder bench core reports scenarios sim tools)
    list(APPEND patterns ${folder}/*.md ${folder}/*.proto ${folder}/*.png ${folder}/*.svg)
endforeach()
list(TRANSFORM patterns PREPEND "${sources}/")
cmake_policy(PUSH)
cmake_policy(VERSION 4.4)  # a search does not follow symbolic links
file(GLOB_RECURSE files RELATIVE "${sources}" ${patterns})
list(FILTER files EXCLUDE REGEX "/(node_modules|test|releases)/|^scenarios/library/")
list(APPEND files README.md ARCHITECTURE.md CHANGELOG.md LICENSE)

file(GLOB_RECURSE unread RELATIVE "${sources}" "${sources}/scenarios/library/*.md")
list(APPEND unread ${files})
list(FILTER unread INCLUDE REGEX "\\.md$")
while(unread)
    list(POP_FRONT unread page)
    get_filename_component(folder "${sources}/${page}" DIRECTORY)
    file(READ "${sources}/${page}" text)
    string(REPLACE "](" "<link>" text "${text}")  # CMake does not split a list inside brackets
    string(REGEX MATCHALL "<link>[A-Za-z0-9_@./-]+" links "${text}")
    foreach(link ${links})
        string(REPLACE "<link>" "${folder}/" link "${link}")
        get_filename_component(link "${link}" ABSOLUTE)
        set(linked "${link}")
        if(IS_DIRECTORY "${link}")
            file(GLOB linked LIST_DIRECTORIES false "${link}/*")
        endif()
        foreach(path IN LISTS linked)
            file(RELATIVE_PATH file "${sources}" "${path}")
            # package.cmake installs the library and test-ca elsewhere, and makes links to them.
            if(EXISTS "${path}" AND NOT file IN_LIST files
               AND NOT file MATCHES "^(\\.\\./|scenarios/library/|tools/test-ca$)")
                list(APPEND files "${file}")
                if(file MATCHES "\\.md$")
                    list(APPEND unread "${file}")
                endif()
            endif()
        endforeach()
    endforeach()
endwhile()
cmake_policy(POP)

foreach(file ${files})
    get_filename_component(folder "${file}" DIRECTORY)
    file(INSTALL "${sources}/${file}" MESSAGE_NEVER
        DESTINATION "${CMAKE_INSTALL_PREFIX}/share/doc/wavetank/${folder}")
endforeach()

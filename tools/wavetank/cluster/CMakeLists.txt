# The commands for real clusters. They must not depend on the simulator; tools/tidy checks that.
wavetank_layer(NAME tools/wavetank/cluster
    SOURCES backup_command.cc client_command.cc client_operators.cc client_text.cc cluster_command.cc
            cluster_files.cc cluster_founding.cc cluster_jobs.cc cluster_links.cc inspect_command.cc network_clusters.cc
            recover_command.cc restore_command.cc serve_command.cc server_program.cc
    DEPS core/application core/applications/key_value core/base core/client core/config core/discovery
         core/env core/process core/service core/storage core/tcp tools/cluster tools/relay tools/wavetank/base
    LIBS fmt::fmt nlohmann_json::nlohmann_json)

# The tests with real servers run the smallest program that has them.
if(wavetank_IS_TOP_LEVEL)
    add_dependencies(tools_wavetank_cluster_test wavetank_server)
    target_compile_definitions(tools_wavetank_cluster_test PRIVATE WAVETANK_STUB="$<TARGET_FILE:wavetank_server>")

    # Real sshd in network namespaces. The program is wavetank_server with one more command.
    add_executable(hosted_cluster_user test/hosted_cluster_user.cc)
    target_link_libraries(hosted_cluster_user PRIVATE wavetank_tools_wavetank_cluster)
    wavetank_compile_as(hosted_cluster_user cold)
    foreach(part cluster refusals temporary bench scenario silent_link)
        add_test(NAME hosts_${part} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/hosts_test.sh ${part}
                 $<TARGET_FILE:wavetank> $<TARGET_FILE:hosted_cluster_user>)
        set_tests_properties(hosts_${part} PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77)
    endforeach()
    set_tests_properties(hosts_silent_link PROPERTIES LABELS slow)
    foreach(part backup restore different_backups owners recover two_recoveries create adopt members remove bench
            empty_founders torture job query_time descriptors odd_hosts local_cluster failure_folders
            backup_in_free_pages last_copy settled)
        add_test(NAME operator_${part} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/operator_test.sh ${part}
                 $<TARGET_FILE:wavetank> $<TARGET_FILE:job_queue>)
        set_tests_properties(operator_${part} PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77)
    endforeach()
    foreach(part short whole_log compacted_log kept_files maintenance walks)
        add_test(NAME between_backups_${part}
                 COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/between_backups_test.sh ${part} $<TARGET_FILE:wavetank>)
        set_tests_properties(between_backups_${part} PROPERTIES TIMEOUT 400 SKIP_RETURN_CODE 77)
    endforeach()
    set_tests_properties(between_backups_walks PROPERTIES LABELS slow TIMEOUT 1800)
    foreach(part files_come_back back_after_rescue links harmless_losses stalled_log memory_of_start
            owner_of_replaced_file new_folder moved_cluster owner_of_backup)
        add_test(NAME mishap_${part}
                 COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/mishaps_test.sh ${part} $<TARGET_FILE:wavetank>)
        set_tests_properties(mishap_${part} PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77)
    endforeach()
    foreach(part users closed_caller user_namespace other_machines modes open_data beanstalk:job_queue chunks:files)
        string(REPLACE ":" ";" words ${part}:wavetank_server)
        list(POP_FRONT words name program)
        add_test(NAME access_${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/access_test.sh ${name} $<TARGET_FILE:${program}>)
        set_tests_properties(access_${name} PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77)
    endforeach()
    if(WAVETANK_SANITIZE)  # they have their own allocators
        set_tests_properties(mishap_memory_of_start PROPERTIES DISABLED TRUE)
    endif()
    add_library(failing_files MODULE test/failing_files.c)
    foreach(fault deleted renamed replaced overwritten failing)
        add_test(NAME operator_files_${fault} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/lost_files_test.sh ${fault}
                 $<TARGET_FILE:wavetank> $<TARGET_FILE:failing_files>)
        set_tests_properties(operator_files_${fault} PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77)
    endforeach()
endif()

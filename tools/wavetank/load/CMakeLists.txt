# Puts load on real clusters. The simulator's generators and checkers serve here, too.
wavetank_layer(NAME tools/wavetank/load
    SOURCES bench_command.cc bench_output.cc bench_settings.cc calibrate_command.cc real_command.cc
            torture_command.cc torture_replay.cc user_data.cc
    DEPS core/base core/config core/process core/server core/service core/storage core/text
         reports reports/measure reports/results reports/throughput
         scenarios/language tools/runner/recorded tools/runner sim/record tools/cluster tools/real tools/throughput
         tools/wavetank/base tools/wavetank/simulate
    LIBS fmt::fmt)

# Real servers that record, and their replay.
if(wavetank_IS_TOP_LEVEL)
    add_test(NAME recordings COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/recordings_test.py
             $<TARGET_FILE:wavetank> $<TARGET_FILE:stack>)
    set_tests_properties(recordings PROPERTIES TIMEOUT 300)
endif()

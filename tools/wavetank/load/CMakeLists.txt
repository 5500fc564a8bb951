# Puts load on real clusters. The simulator's generators and checkers serve here, too.
wavetank_layer(NAME tools/wavetank/load
    SOURCES bench_command.cc bench_output.cc calibrate_command.cc prediction.cc server_networks.cc
            skewed_clocks.cc torture.cc torture_command.cc torture_replay.cc torture_run.cc torture_stage.cc
    DEPS core/application core/backup core/base core/config core/process core/text reports reports/throughput
         scenarios/language scenarios/recorded scenarios/run sim sim/kernel sim/record tools/relay
         tools/throughput tools/wavetank/base tools/wavetank/cluster tools/wavetank/real
    LIBS fmt::fmt)

# Real servers that record, and their replay.
if(wavetank_IS_TOP_LEVEL)
    add_test(NAME recordings COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/recordings_test.py
             $<TARGET_FILE:wavetank> $<TARGET_FILE:stack>)
    set_tests_properties(recordings PROPERTIES TIMEOUT 300)
endif()

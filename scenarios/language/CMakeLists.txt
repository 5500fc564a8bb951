wavetank_layer(NAME scenarios/language
    SOURCES explain.cc files.cc parse.cc print.cc schema.cc settings.cc sizes.cc step_texts.cc warnings.cc
            step_warnings.cc fields/actions.cc fields/initial_states.cc fields/measure_fields.cc fields/region_fields.cc
            fields/server_conditions.cc fields/server_names.cc fields/setup_fields.cc fields/timeline.cc
            fields/values.cc
    DEPS core/base core/config core/text scenarios/generate sim/fault sim/figures sim/hosting sim/kernel sim/network
         sim/record sim/run sim/setup sim/timeline sim/workload
    TEST_DEPS reports sim/world
    LIBS fmt::fmt
    PROTOS actions.proto cluster.proto scenario.proto timeline.proto)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()

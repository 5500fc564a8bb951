wavetank_layer(NAME scenarios/language
    SOURCES actions.cc explain.cc files.cc initial_states.cc measure_fields.cc parse.cc print.cc
            region_fields.cc schema.cc settings.cc setup_fields.cc sizes.cc timeline.cc values.cc warnings.cc
            server_conditions.cc server_names.cc step_texts.cc
    DEPS core/base core/config scenarios/generate sim sim/fault sim/figures sim/kernel sim/network sim/workload
    LIBS fmt::fmt
    PROTOS actions.proto cluster.proto scenario.proto timeline.proto)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()

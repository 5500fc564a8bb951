wavetank_layer(NAME scenarios/language
    SOURCES actions.cc explain.cc files.cc initial_states.cc parse.cc print.cc schema.cc
            setup_fields.cc sizes.cc timeline.cc values.cc
    DEPS core/base core/config scenarios/generate sim sim/fault sim/kernel sim/workload
    LIBS fmt::fmt
    PROTOS actions.proto cluster.proto scenario.proto timeline.proto)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()

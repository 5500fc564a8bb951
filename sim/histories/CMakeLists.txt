wavetank_layer(NAME sim/histories
    SOURCES edn.cc edn_number.cc history_events.cc history_order.cc joined_files.cc json_event.cc
            judge_history.cc log_line.cc read_history.cc stamp.cc write_history.cc
    DEPS core/base core/text sim/check/linearizability sim/record
    LIBS fmt::fmt)

if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()

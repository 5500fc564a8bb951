wavetank_layer(NAME reports/measure
    SOURCES estimate.cc measured.cc measured_change.cc measured_data.cc measured_plot.cc
            measured_rows.cc measured_tables.cc
    DEPS sim/setup core/base core/text reports reports/throughput sim/figures
    LIBS fmt::fmt nlohmann_json::nlohmann_json)

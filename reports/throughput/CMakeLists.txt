wavetank_layer(NAME reports/throughput
    SOURCES change.cc gnuplot.cc throughput.cc throughput_change.cc throughput_comparison.cc
            throughput_export.cc throughput_grid.cc throughput_page.cc
            throughput_plot.cc throughput_table.cc
    DEPS core/base core/text reports
    LIBS fmt::fmt nlohmann_json::nlohmann_json pugixml::pugixml)

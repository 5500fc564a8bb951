wavetank_layer(NAME reports/export
    SOURCES formats.cc judged_histories.cc mermaid.cc perfetto.cc shiviz.cc
    DEPS core/applications/key_value core/base core/text reports reports/page sim/histories sim/record sim/explain
    TEST_DEPS sim/run sim/check/linearizability
    LIBS fmt::fmt nlohmann_json::nlohmann_json pugixml::pugixml)

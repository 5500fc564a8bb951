wavetank_layer(NAME core/application
    SOURCES application.cc contract.cc figures.cc
    DEPS core/base)

wavetank_layer(NAME tools/applications/job_queue/beanstalk
    SOURCES protocol.cc server.cc
    DEPS core/application core/client core/tcp core/tcp/client
    LIBS Boost::headers fmt::fmt)

wavetank_layer(NAME tools/applications/job_queue/beanstalk
    SOURCES front_end.cc port.cc protocol.cc request.cc server.cc statistics.cc user.cc
            waiting_line.cc
    DEPS core/application core/base core/client core/process core/tcp core/tcp/client
    LIBS Boost::headers fmt::fmt)

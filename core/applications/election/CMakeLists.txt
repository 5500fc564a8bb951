wavetank_layer(NAME core/applications/election
    SOURCES election.cc leader_lease.cc leadership.cc
    DEPS core/backup core/application core/base core/process core/quorum core/raft core/server core/storage core/tcp core/tls
    LIBS Threads::Threads fmt::fmt)

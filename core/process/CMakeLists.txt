# What programs need of the operating system: other programs, signals, and durable or temporary files.
wavetank_layer(NAME core/process
    SOURCES durable_file.cc entropy.cc installation.cc ownership.cc private_files.cc signal_guard.cc
            standard_streams.cc subprocess.cc temporary_folder.cc
    DEPS core/base
    LIBS fmt::fmt)

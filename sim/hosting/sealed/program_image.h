// What execve does before a program's first instruction: it follows `#!` lines, reads the ELF
// headers of the program and of its dynamic linker, and lays out the stack. The guest only maps the
// result.
#pragma once

#include <functional>
#include <string>
#include <variant>
#include <vector>

#include "core/process/descriptor.h"
#include "sim/hosting/sealed/channel.h"
#include "sim/hosting/sealed/real_files.h"

namespace wavetank::sealed {

struct ProgramCommand {
    std::string path;  // as the caller has spelt it
    std::vector<std::string> words;
    std::vector<std::string> environment;
    std::string working_folder;
    std::string caller = {};  // its /proc/self/exe
    uint64_t seed = 0;
    // Without these two, it must be a real file. The second one makes a real copy of a simulated
    // file, and returns zero or the error of execve.
    RealFiles::TargetOfLink target_of = {};
    std::function<long(const std::string& path, OwnedDescriptor& copy)> copy_simulated = {};
};

struct ProgramImage {
    std::string path;       // of the executable, without links
    std::string name = {};  // of its first thread
    std::vector<std::string> words = {};
    struct Segment {
        Start::Segment place;
        int file;  // one of `files`
        RandomInstructions random;
    };
    std::vector<Segment> segments = {};
    std::vector<OwnedDescriptor> files = {};
    uint64_t entry = 0;
    std::string stack = {};  // it ends at kStackEnd
};

struct LoadFailure {
    long error;  // as execve returns it, or kCallNotSimulated
    std::string reason;
};

std::variant<ProgramImage, LoadFailure> load_image(RealFiles& files, ProgramCommand command);

}  // namespace wavetank::sealed

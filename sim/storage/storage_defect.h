// What the production storage of a simulated server has done wrong. Its disk notices this, because
// it also has a model of the storage; the judge makes a finding of it.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace wavetank {

struct StorageDefect {
    enum class Kind : uint8_t {
        Data,      // it loses or changes data, or fails without a fault of the disk
        Space,     // it uses more space than our policy allows
        Growth,    // it keeps what is no longer needed without a bound, or outgrows a full disk
        Snapshot,  // it holds a snapshot that the server cannot load
    };
    Kind kind = Kind::Data;
    std::string what;          // continues "the storage of server 1 ..."
    std::string written = {};  // the state that was durable; empty if it does not matter
    std::string found = {};    // the state that the storage returns; empty if there is none
};
using StorageDefectSink = std::function<void(const StorageDefect&)>;

// Takes a line for each commit, seal, crash and start of the storage, with its calls of the disk.
struct StorageTrace {
    std::function<bool()> is_on = [] { return false; };
    std::function<void(std::string)> line = {};
};

}  // namespace wavetank

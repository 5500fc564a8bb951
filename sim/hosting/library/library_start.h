// The latest start of a library's server, as all parts of LibraryServer see it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "sim/hosting/library/system_library.h"

namespace wavetank {

struct LibraryStart {
    uint32_t id = 0;                                    // of the server
    std::shared_ptr<const SystemLibrary> library = {};  // that it runs, or ran last
    void* server = nullptr;                             // null while it is down
    bool has_ended = false;  // the library has called `stop`, so nothing that it does has an effect

    // The library has broken a rule of its interface. Ends the process, as a failed CHECK does.
    [[noreturn]] void broken(const std::string& what) const;
};

}  // namespace wavetank

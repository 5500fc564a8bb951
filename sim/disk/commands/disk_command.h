// An operator's command that makes the disk of a first member: `serve --create`, `restore` or
// `recover`. It runs its production code on a production storage, whatever disk the node has.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>

#include "core/storage/store.h"
#include "core/storage/store_start.h"

namespace wavetank {

struct DiskCommand {
    const char* name = "";
    // How it opens the storage. With Again it works on the present data, otherwise on a new disk.
    StoreStart start = StoreStart::Again;
    uint64_t cluster = 0;  // the number that the storage has afterwards; zero: as before
    Configuration members = {};
    // What it does with the open storage, if anything. It is called again after an interruption.
    // `bits` are random.
    std::function<std::optional<Error>(Store& store, const Recovered& disk, uint64_t bits)> work =
        {};
};

}  // namespace wavetank

// Reads entries from a running storage, and compares them with its model. A storage knows in memory
// where they are, and only such reads test that.
#pragma once

#include <string>

#include "core/storage/store.h"
#include "sim/storage/memory_storage.h"

namespace wavetank {

// These continue "the storage ..."; empty if all is right.
// A few entries, chosen by `bits`: at one end of the log, or anywhere.
std::string read_back_some(Store& store, const MemoryStorage& model, uint64_t bits);
std::string read_back_all(Store& store, const MemoryStorage& model);

}  // namespace wavetank

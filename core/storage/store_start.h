// What a server may find in its data directory, and what it makes of an empty one. A server that
// has lost its disk has also lost its votes and entries. So an empty directory is accepted only if
// an operator says why it is empty.
#pragma once

#include <cstdint>

#include "core/storage/sqlite_storage.h"

namespace wavetank {

enum class StoreStart : uint8_t {
    Again,   // there must be a database
    Create,  // there must be none; the server is a first member
    Join,    // if there is none, the server waits to be added
};

// `setup.configuration` has the first members of the cluster.
SqliteStorage::Setup setup_for(StoreStart start, SqliteStorage::Setup setup);

}  // namespace wavetank

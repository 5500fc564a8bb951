// Lets SQLite take its memory from the cache of blocks (block_cache.cc). Debian's SQLite has no
// such cache of its own, and it allocates over a thousand small blocks whenever a database is
// opened.
#include <malloc.h>
#include <sqlite3.h>

#include <cstddef>
#include <cstdlib>
#include <new>

namespace {

// The blocks of that cache come from malloc, so its other functions work with them.
constexpr sqlite3_mem_methods kCachedMemory = {
    .xMalloc =
        [](int bytes) { return operator new(static_cast<std::size_t>(bytes), std::nothrow); },
    .xFree = [](void* block) { operator delete(block); },
    .xRealloc = [](void* block,
                   int bytes) { return std::realloc(block, static_cast<std::size_t>(bytes)); },
    .xSize = [](void* block) { return static_cast<int>(::malloc_usable_size(block)); },
    .xRoundup = [](int bytes) { return (bytes + 7) / 8 * 8; },
    .xInit = [](void*) { return SQLITE_OK; },
    .xShutdown = [](void*) {},
    .pAppData = nullptr};

// This must come before the first use of SQLite.
[[gnu::constructor]] void use_cached_memory() {
    sqlite3_config(SQLITE_CONFIG_MALLOC, &kCachedMemory);
}

}  // namespace

// operator new and delete of our programs. A simulated event and a command of a real server each
// make a few small allocations, and whole batches are freed at once. malloc keeps only seven free
// blocks of a size at hand, so the main thread keeps more here. Every block comes from malloc, so
// any thread may free it. Builds with sanitizers do not have this file.
#include <malloc.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <new>

namespace {

// glibc's blocks have room for 24, 40, 56 ... bytes.
constexpr std::size_t kStep = 16;
constexpr std::size_t kExtra = 8;
constexpr std::size_t kSizes = 65;
constexpr std::size_t kBytesOfOneSizeMax = 256 << 10;

struct Free {
    Free* next;
};
struct Shelf {
    Free* first;
    std::size_t room;  // in blocks; always zero in other threads
};
constinit thread_local std::array<Shelf, kSizes> shelves{};

[[gnu::constructor]] void open_shelves() {
    for (std::size_t size = 1; size < kSizes; ++size) {
        shelves[size].room = kBytesOfOneSizeMax / (size * kStep);
    }
}

[[gnu::noinline]] void* from_malloc(std::size_t bytes) {
    while (true) {
        if (void* block = std::malloc(bytes == 0 ? 1 : bytes)) return block;
        const std::new_handler handler = std::get_new_handler();
        if (handler == nullptr) throw std::bad_alloc();
        handler();
    }
}

// The shelf whose blocks are large enough.
constexpr std::size_t size_for(std::size_t bytes) {
    return bytes <= kStep + kExtra ? 1 : (bytes - kExtra - 1) / kStep + 1;
}

// Requires that the block has room for all bytes of this size.
void put_back(void* block, std::size_t size) {
    if (block == nullptr || size >= kSizes || shelves[size].room == 0) return std::free(block);
    Shelf& shelf = shelves[size];
    --shelf.room;
    shelf.first = new (block) Free{shelf.first};
}

}  // namespace

void* operator new(std::size_t bytes) {
    const std::size_t size = size_for(bytes);
    if (size >= kSizes) return from_malloc(bytes);
    Shelf& shelf = shelves[size];
    if (shelf.first == nullptr) return from_malloc(size * kStep + kExtra);
    Free* const block = shelf.first;
    shelf.first = block->next;
    __builtin_prefetch(shelf.first);  // the next call reads it
    ++shelf.room;
    return block;
}

void operator delete(void* block, std::size_t bytes) noexcept {
    put_back(block, size_for(bytes));
}

void operator delete(void* block) noexcept {
    const std::size_t bytes = ::malloc_usable_size(block);
    put_back(block, bytes < kExtra ? 0 : (bytes - kExtra) / kStep);
}

// The heap and the stacks of one start of a server. They are freed as a whole when it crashes.
// The mappings stay for the next start, because new ones would cost a tenth of a run.
//
// They begin with zeros, and are at the same addresses in every process if the kernel agrees. So a
// seed repeats a run also if a library sorts or hashes the addresses of its objects.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "core/fiber/stack_pool.h"

namespace wavetank {

// Ends the process as a failed `new` does.
[[noreturn]] void end_without_memory();

// Mappings one after the other, in a range of addresses that no other server uses.
class AddressRange {
 public:
    enum class Use : uint8_t { Heap, HeapOfLooks, Stacks, Mappings };
    AddressRange(uint32_t server, Use use);
    ~AddressRange();
    AddressRange(const AddressRange&) = delete;
    AddressRange& operator=(const AddressRange&) = delete;

    // Requires whole pages. A stack begins with a guard.
    std::byte* map(std::size_t bytes);
    // An address for a mapping that somebody else makes; zero if the range is used up.
    uintptr_t suggest(std::size_t bytes);
    bool contains(const void* address) const;

 private:
    struct Mapping {
        std::byte* begin;
        std::size_t bytes;
    };
    void clear(const Mapping& mapping) const;
    // Of an earlier range at these addresses, and full of zeros.
    std::vector<Mapping>& spare() const;

    const uintptr_t first_;
    const Use use_;
    std::vector<Mapping> mappings_;
    uintptr_t next_ = first_;
};

// Blocks have one of a few sizes, and each size has a list of free ones.
class ServerHeap {
 public:
    ServerHeap(uint32_t server, AddressRange::Use use) : range_(server, use) {}

    // Null if no machine has so much. `alignment` is a power of two.
    void* allocate(std::size_t bytes, std::size_t alignment = alignof(std::max_align_t));
    // False if the block is not in use. Requires that it is owned.
    [[nodiscard]] bool release(void* block);
    bool owns(const void* block) const { return range_.contains(block); }
    static std::size_t size_of(const void* block);

 private:
    AddressRange range_;
    std::byte* unused_ = nullptr;
    std::size_t unused_bytes_ = 0;
    std::size_t next_bytes_ = std::size_t{1} << 20;  // of the next mapping
    std::array<std::vector<std::byte*>, 160> free_;  // by the number of the size
};

class ServerStacks {
 public:
    explicit ServerStacks(uint32_t server) : range_(server, AddressRange::Use::Stacks) {}

    // It has at least this size, and at least the usual one of Linux.
    FiberStack acquire(std::size_t bytes);
    void release(FiberStack stack);

 private:
    AddressRange range_;
    std::size_t mapped_ = 0;
    std::vector<FiberStack> free_;
};

}  // namespace wavetank

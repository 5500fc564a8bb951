// A block has a header of 16 bytes before the address that the library gets.
#include "sim/hosting/threads/server_memory.h"

#include <sys/mman.h>

#include <algorithm>
#include <bit>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <cwchar>
#include <map>
#include <new>
#include <utility>

#include "core/base/check.h"
#include "core/fiber/sanitizer.h"

namespace wavetank {
namespace {

constexpr uintptr_t kFirstAddress = uintptr_t{0x2000} << 32;  // far from what Linux chooses
constexpr uintptr_t kRangeBytes = uintptr_t{1} << 36;
constexpr std::size_t kBlockBytesMax = kRangeBytes / 2;
constexpr std::size_t kStackBytes = std::size_t{8} << 20;  // as on Linux
constexpr std::size_t kGuardBytes = std::size_t{64} << 10;
constexpr std::size_t kWarmStackBytes = std::size_t{16} << 10;
constexpr std::size_t kWarmHeapBytes = std::size_t{128} << 10;

struct BlockHeader {
    uint64_t padding;  // between the block's beginning and this header, for the alignment
    uint32_t size_number;
    uint32_t mark;
};
constexpr uint32_t kInUse = 0x77617665;

BlockHeader& header_of(const void* block) {
    return static_cast<BlockHeader*>(const_cast<void*>(block))[-1];
}

// The sizes are 64, 80, 96, 112, 128, 160, and so on: four for each power of two.
std::size_t bytes_of_size(uint32_t number) {
    return std::size_t{4 + number % 4} << (number / 4 + 4);
}
uint32_t size_for(std::size_t bytes) {
    if (bytes <= bytes_of_size(0)) return 0;
    const auto shift = static_cast<uint32_t>(std::bit_width(bytes - 1)) - 3;
    return (shift - 4) * 4 + static_cast<uint32_t>((bytes - 1) >> shift) - 3;
}

}  // namespace

// The handler of `new` tells the runner that this is a limit, and no failure of the library.
void end_without_memory() {
    std::fputs("no memory for a server with threads\n", stderr);
    if (const std::new_handler handler = std::get_new_handler()) {
        try {
            handler();
        } catch (const std::bad_alloc&) {
            std::abort();
        }
    }
    std::abort();
}

AddressRange::AddressRange(uint32_t server, Use use)
    : first_(kFirstAddress + (uintptr_t{server} * 4 + static_cast<uintptr_t>(use)) * kRangeBytes),
      use_(use) {}

std::vector<AddressRange::Mapping>& AddressRange::spare() const {
    static auto* const all = new std::map<uintptr_t, std::vector<Mapping>>();  // never destroyed
    return (*all)[first_];
}

AddressRange::~AddressRange() {
    std::ranges::reverse(mappings_);
    for (const Mapping& mapping : mappings_) {
        sanitizer::stack_acquired({mapping.begin, mapping.bytes});  // clears the shadow memory
        clear(mapping);
        spare().push_back(mapping);
    }
}

// The part that nearly every start uses keeps its pages.
void AddressRange::clear(const Mapping& mapping) const {
    const bool is_stack = use_ == Use::Stacks;
    const std::size_t warm = is_stack ? kWarmStackBytes : kWarmHeapBytes;
    const std::size_t cold = mapping.bytes - warm;
    std::memset(mapping.begin + (is_stack ? cold : 0), 0, warm);
    CHECK(::madvise(mapping.begin + (is_stack ? 0 : warm), cold, MADV_DONTNEED) == 0);
}

std::byte* AddressRange::map(std::size_t bytes) {
    void* wanted = reinterpret_cast<void*>(next_);  // NOLINT(performance-no-int-to-ptr)
    next_ += bytes;
    std::vector<Mapping>& old = spare();
    if (!old.empty() && old.back().begin == wanted && old.back().bytes == bytes) {
        mappings_.push_back(old.back());
        old.pop_back();
        return mappings_.back().begin;
    }
    for (; !old.empty(); old.pop_back()) ::munmap(old.back().begin, old.back().bytes);
    void* got = ::mmap(wanted, bytes, PROT_READ | PROT_WRITE,
                       MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (got == MAP_FAILED) end_without_memory();
    ::madvise(got, bytes, MADV_NOHUGEPAGE);  // most of it is never used
    if (use_ == Use::Stacks && ::mprotect(got, kGuardBytes, PROT_NONE) != 0) end_without_memory();
    return mappings_.emplace_back(Mapping{static_cast<std::byte*>(got), bytes}).begin;
}

uintptr_t AddressRange::suggest(std::size_t bytes) {
    const uintptr_t step = (bytes / kGuardBytes + 1) * kGuardBytes;
    if (bytes >= kRangeBytes || next_ % kRangeBytes + step >= kRangeBytes) return 0;
    return std::exchange(next_, next_ + step);
}

bool AddressRange::contains(const void* address) const {
    return std::ranges::any_of(mappings_, [&](const Mapping& mapping) {
        return reinterpret_cast<uintptr_t>(address) - reinterpret_cast<uintptr_t>(mapping.begin) <
               mapping.bytes;
    });
}

void* ServerHeap::allocate(std::size_t bytes, std::size_t alignment) {
    if (bytes > kBlockBytesMax || alignment > kBlockBytesMax) return nullptr;
    alignment = std::max(alignment, sizeof(BlockHeader));
    const uint32_t number = size_for(std::max<std::size_t>(bytes, 1) + alignment);
    std::byte* begin = nullptr;
    if (free_[number].empty()) {
        const std::size_t size = bytes_of_size(number);
        if (size > unused_bytes_) {
            unused_bytes_ = std::max(next_bytes_, std::bit_ceil(size));
            unused_ = range_.map(unused_bytes_);
            next_bytes_ = std::min(2 * next_bytes_, std::size_t{64} << 20);
        }
        begin = unused_;
        unused_ += size;
        unused_bytes_ -= size;
    } else {
        begin = free_[number].back();
        free_[number].pop_back();
    }
    std::byte* block = begin + sizeof(BlockHeader);
    const std::size_t padding = -reinterpret_cast<uintptr_t>(block) & (alignment - 1);
    header_of(block + padding) = {padding, number, kInUse};
    return block + padding;
}

bool ServerHeap::release(void* block) {
    BlockHeader& header = header_of(block);
    if (header.mark != kInUse || header.size_number >= free_.size()) return false;
    header.mark = 0;
    // A thread that still uses the object then finds no valid pointers in it. For memset, g++
    // would use an instruction that is slow for so few bytes.
    std::wmemset(static_cast<wchar_t*>(block), static_cast<wchar_t>(0xdddddddd),
                 std::min<std::size_t>(size_of(block), 256) / sizeof(wchar_t));
    free_[header.size_number].push_back(reinterpret_cast<std::byte*>(&header) - header.padding);
    return true;
}

std::size_t ServerHeap::size_of(const void* block) {
    const BlockHeader& header = header_of(block);
    return bytes_of_size(header.size_number) - header.padding - sizeof header;
}

FiberStack ServerStacks::acquire(std::size_t bytes) {
    const auto fits = [=](const FiberStack& stack) { return stack.size >= bytes; };
    if (const auto found = std::find_if(free_.rbegin(), free_.rend(), fits);
        found != free_.rend()) {
        const FiberStack stack = *found;
        free_.erase(std::next(found).base());
        return stack;
    }
    const std::size_t all = std::max(kStackBytes, (bytes / kGuardBytes + 3) * kGuardBytes);
    std::byte* begin = range_.map(all);
    const std::size_t colour = mapped_++ % 16 * 256;  // see StackPool
    return {begin + kGuardBytes, all - kGuardBytes - colour};
}

void ServerStacks::release(FiberStack stack) {
    // The last frames of a thread never return, so their shadow memory is left.
    sanitizer::stack_acquired({stack.top() - kGuardBytes, kGuardBytes});
    free_.push_back(stack);
}

}  // namespace wavetank

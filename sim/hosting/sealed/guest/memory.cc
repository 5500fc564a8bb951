#include "sim/hosting/sealed/guest/memory.h"

#include <sys/mman.h>

#include "sim/hosting/sealed/guest/host_link.h"

namespace wavetank::sealed {
namespace {

constexpr uint64_t kLowestAddress = 64 << 10;

struct Range {
    uint64_t begin;
    uint64_t end;
};

// The addresses that are mapped: sorted ranges that do not touch each other.
class UsedAddresses {
 public:
    bool is_free(Range range) const {
        const int next = first_ending_after(range.begin);
        return range.begin >= kLowestAddress && range.begin < range.end && range.end <= kGuestAt &&
               (next == count_ || ranges_[next].begin >= range.end);
    }
    bool is_used(Range range) const {
        const int next = first_ending_after(range.begin);
        return next < count_ && ranges_[next].begin <= range.begin &&
               range.end <= ranges_[next].end;
    }
    // The highest free place below `end`, or zero.
    uint64_t find(uint64_t size, uint64_t end) const {
        for (int i = count_ - 1; i >= 0; --i) {
            if (ranges_[i].end <= end && end - ranges_[i].end >= size) break;
            end = least(end, ranges_[i].begin);
        }
        return end >= kLowestAddress && end - kLowestAddress >= size ? end - size : 0;
    }
    void add(Range range) {
        const int first = first_ending_after(range.begin - 1);
        int behind = first;
        for (; behind < count_ && ranges_[behind].begin <= range.end; ++behind) {
            range = {least(range.begin, ranges_[behind].begin),
                     greatest(range.end, ranges_[behind].end)};
        }
        replace(first, behind, &range, 1);
    }
    void remove(Range range) {
        const int first = first_ending_after(range.begin);
        int behind = first;
        while (behind < count_ && ranges_[behind].begin < range.end) ++behind;
        if (behind == first) return;
        Range rest[2];
        int count = 0;
        if (ranges_[first].begin < range.begin) rest[count++] = {ranges_[first].begin, range.begin};
        if (ranges_[behind - 1].end > range.end)
            rest[count++] = {range.end, ranges_[behind - 1].end};
        replace(first, behind, rest, count);
    }

 private:
    static constexpr int kRangesMax = 1 << 16;

    int first_ending_after(uint64_t address) const {
        int low = 0;
        for (int high = count_; low < high;) {
            const int middle = (low + high) / 2;
            if (ranges_[middle].end > address) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
    void replace(int first, int behind, const Range* with, int count) {
        const int growth = count - (behind - first);
        if (count_ + growth > kRangesMax)
            not_simulated("has more than 65536 mappings, which is not simulated");
        for (int i = count_ - 1; growth > 0 && i >= behind; --i) ranges_[i + growth] = ranges_[i];
        for (int i = behind; growth < 0 && i < count_; ++i) ranges_[i + growth] = ranges_[i];
        for (int i = 0; i < count; ++i) ranges_[first + i] = with[i];
        count_ += growth;
    }

    int count_;
    Range ranges_[kRangesMax];
};

struct SharedFile {
    Range range;
    long at_host;            // of its beginning
    bool is_pinned = false;  // see pin_shared_files

    Range part_in(Range other) const {
        return {greatest(range.begin, other.begin), least(range.end, other.end)};
    }
    long at_host_of(uint64_t address) const { return at_host + as_word(address - range.begin); }
};
constexpr int kSharedFilesMax = 4096;

UsedAddresses used;
SharedFile shared_files[kSharedFilesMax];
int shared_file_count = 0;
uint64_t heap_end = kHeapAt;

// Whether the real machine has memory left must not decide what the program does.
long unless_out_of_memory(long result) {
    if (result == -ENOMEM)
        end_process(GuestState::Lost, 0, "needs more memory or mappings than this machine allows");
    return result;
}

void require_own(Range range) {
    if (range.end > kGuestAt)
        not_simulated("uses fixed addresses above 0x680000000000, which is not simulated");
}

void add_shared_file(const SharedFile& file) {
    if (shared_file_count == kSharedFilesMax)
        not_simulated("maps more than 4096 files, which is not simulated");
    shared_files[shared_file_count++] = file;
}

void forget_shared_files(Range gone, bool tells_host = true) {
    for (int i = shared_file_count - 1; i >= 0; --i) {
        const SharedFile file = shared_files[i];
        const Range part = file.part_in(gone);
        if (part.begin >= part.end) continue;
        if (tells_host && !file.is_pinned) {
            add_note(GuestNote::Kind::Unmap, static_cast<int>((part.end - part.begin) / kPageBytes),
                     file.at_host_of(part.begin));
        }
        shared_files[i] = shared_files[--shared_file_count];
        if (file.range.begin < part.begin)
            add_shared_file({{file.range.begin, part.begin}, file.at_host, file.is_pinned});
        if (part.end < file.range.end)
            add_shared_file(
                {{part.end, file.range.end}, file.at_host_of(part.end), file.is_pinned});
    }
}

// Turns them into ud2, which start.cc emulates. The mapping is private, so the file is unchanged.
void trap_random_instructions(Range range, int protection, const SentFile& file, uint64_t offset) {
    for (int i = 0; i < file.random.count; ++i) {
        const uint64_t address = range.begin + file.random.offsets[i] - offset + 1;
        if (address < range.begin || address >= range.end) continue;
        system_call(SYS_mprotect, page_below(address), kPageBytes, PROT_READ | PROT_WRITE);
        *pointer_to(address) = 0x0b;
        system_call(SYS_mprotect, page_below(address), kPageBytes, protection);
    }
}

long map_at(Range range, int protection, int type, const SentFile* file, uint64_t offset) {
    require_own(range);
    const int flags = type | MAP_FIXED | MAP_NORESERVE | (file == nullptr ? MAP_ANONYMOUS : 0);
    const long result =
        unless_out_of_memory(system_call(SYS_mmap, range.begin, range.end - range.begin, protection,
                                         flags, file == nullptr ? -1 : file->descriptor, offset));
    if (result < 0) return result;
    if (file != nullptr && type == MAP_PRIVATE && (protection & PROT_EXEC) != 0)
        trap_random_instructions(range, protection, *file, offset);
    used.add(range);
    forget_shared_files(range);
    return result;
}

void load_segment(const Start::Segment& segment) {
    const uint64_t begin = page_below(segment.address);
    const uint64_t file_end = segment.address + segment.file_bytes;
    const uint64_t zeros = segment.file_bytes > 0 ? page_above(file_end) : begin;
    const uint64_t end = page_above(segment.address + segment.memory_bytes);
    long result = 0;
    if (segment.file_bytes > 0) {
        const SentFile file = receive_file();
        result = map_at({begin, zeros}, segment.protection, MAP_PRIVATE, &file,
                        page_below(segment.file_offset));
        system_call(SYS_close, file.descriptor);
        const bool has_zeros = segment.memory_bytes > segment.file_bytes;
        if (result >= 0 && has_zeros && (segment.protection & PROT_WRITE) != 0)
            clear_bytes(pointer_to(file_end), zeros - file_end);
    }
    if (result >= 0 && end > zeros)
        result = map_at({zeros, end}, segment.protection, MAP_PRIVATE, nullptr, 0);
    if (result < 0)
        end_process(GuestState::Lost, 0, "cannot be mapped into memory on this machine");
}

}  // namespace

void load_program() {
    const Start& start = channel().start;
    for (int i = 0; i < start.segment_count; ++i) load_segment(start.segments[i]);
    map_at({kStackEnd - kStackBytes, kStackEnd}, PROT_READ | PROT_WRITE, MAP_PRIVATE, nullptr, 0);
    copy_bytes(pointer_to(start.stack_pointer), channel().bytes_of(0),
               kStackEnd - start.stack_pointer);
}

long map_memory(const TrappedCall& call, const SentFile* file, long at_host) {
    constexpr uint64_t kEndOf32Bits = uint64_t{1} << 31;
    const int flags = call.integer(3);
    const bool is_fixed = (flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) != 0;
    if (call.word(1) == 0 || (is_fixed && call.word(0) % kPageBytes != 0)) return -EINVAL;
    if (call.word(1) > kGuestAt || (flags & MAP_HUGETLB) != 0) return -ENOMEM;
    if (is_fixed && call.word(0) < kLowestAddress) return -EPERM;
    const uint64_t size = page_above(call.word(1));
    uint64_t begin = page_below(call.word(0));
    if ((flags & MAP_FIXED) == 0 && !used.is_free({begin, begin + size})) {
        if (is_fixed) return -EEXIST;
        begin = used.find(size, (flags & MAP_32BIT) != 0 ? kEndOf32Bits : kMappingsEnd);
        if (begin == 0) return -ENOMEM;
    }
    const long result =
        map_at({begin, begin + size}, call.integer(2), flags & MAP_TYPE, file, call.word(5));
    if (result >= 0 && at_host != 0) add_shared_file({{begin, begin + size}, at_host});
    return result;
}

void pin_shared_files() {
    for (int i = 0; i < shared_file_count; ++i) shared_files[i].is_pinned = true;
}

SharedPart shared_part_of(uint64_t begin, uint64_t size) {
    SharedPart found{};
    for (int i = 0; i < shared_file_count; ++i) {
        const Range part = shared_files[i].part_in({begin, begin + page_above(size)});
        if (part.begin >= part.end) continue;
        if (found.at_host != 0)
            not_simulated("changes two mappings of files with one call, which is not simulated");
        found = {shared_files[i].at_host_of(part.begin), as_word(part.end - part.begin),
                 shared_files[i].is_pinned};
    }
    return found;
}

long unmap_memory(uint64_t begin, uint64_t size) {
    const Range range{begin, begin + page_above(size)};
    require_own(range);
    const long result = unless_out_of_memory(system_call(SYS_munmap, begin, size));
    if (result < 0) return result;
    used.remove(range);
    forget_shared_files(range);
    return 0;
}

long remap_memory(const TrappedCall& call, long at_host) {
    const Range old{call.word(0), call.word(0) + page_above(call.word(1))};
    const uint64_t size = page_above(call.word(2));
    const int flags = call.integer(3);
    if (at_host != 0) {  // the host has moved its mapping, also if this call fails
        forget_shared_files(old, false);
        add_shared_file({old, at_host});
    }
    if ((flags & ~(MREMAP_MAYMOVE | MREMAP_FIXED)) != 0 || size == 0 || old.begin == old.end)
        return -EINVAL;
    if (!used.is_used(old)) return -EFAULT;
    if (size > kGuestAt) return -ENOMEM;
    uint64_t begin = (flags & MREMAP_FIXED) != 0 ? call.word(4) : old.begin;
    if ((flags & MREMAP_FIXED) == 0 && begin + size > old.end &&
        !used.is_free({old.end, begin + size})) {
        begin = (flags & MREMAP_MAYMOVE) != 0 ? used.find(size, kMappingsEnd) : 0;
        if (begin == 0) return -ENOMEM;
    }
    require_own({begin, begin + size});
    const long result = system_call(SYS_mremap, old.begin, old.end - old.begin, size,
                                    begin == old.begin ? 0 : MREMAP_MAYMOVE | MREMAP_FIXED, begin);
    if (result < 0) return result;
    used.remove(old);
    used.add({begin, begin + size});
    forget_shared_files(old, false);
    forget_shared_files({begin, begin + size});
    if (at_host != 0) add_shared_file({{begin, begin + size}, at_host});
    return result;
}

long protect_memory(const TrappedCall& call) {
    if (call.word(1) == 0) return 0;
    if (!used.is_used({call.word(0), call.word(0) + call.word(1)})) return -ENOMEM;
    return unless_out_of_memory(
        system_call(SYS_mprotect, call.word(0), call.word(1), call.integer(2) & ~PROT_GROWSDOWN));
}

// When the kernel takes the pages of MADV_FREE depends on the machine, so it takes them at once.
long advise_memory(const TrappedCall& call) {
    const int advice = call.integer(2);
    if (advice < 0 || call.word(0) % kPageBytes != 0) return -EINVAL;
    if (advice != MADV_DONTNEED && advice != MADV_FREE && advice != MADV_REMOVE &&
        advice != MADV_WIPEONFORK && advice != MADV_KEEPONFORK)
        return 0;
    if (!used.is_used({call.word(0), call.word(0) + call.word(1)})) return -ENOMEM;
    if (advice == MADV_REMOVE && shared_part_of(call.word(0), call.word(1)).at_host != 0)
        not_simulated("makes the system call madvise with MADV_REMOVE, which is not simulated");
    return system_call(SYS_madvise, call.word(0), call.word(1),
                       advice == MADV_FREE ? MADV_DONTNEED : advice);
}

long report_resident_memory(const TrappedCall& call) {
    if (call.word(0) % kPageBytes != 0) return -EINVAL;
    if (!used.is_used({call.word(0), call.word(0) + call.word(1)})) return -ENOMEM;
    for (uint64_t i = 0; i < page_above(call.word(1)) / kPageBytes; ++i) call.pointer(2)[i] = 1;
    return 0;
}

long move_heap_end(uint64_t wanted) {
    const Range change{page_above(heap_end), page_above(wanted)};
    if (wanted < kHeapAt || (change.end > change.begin && !used.is_free(change)))
        return as_word(heap_end);
    if (change.end > change.begin) map_at(change, PROT_READ | PROT_WRITE, MAP_PRIVATE, nullptr, 0);
    if (change.end < change.begin) unmap_memory(change.end, change.begin - change.end);
    heap_end = wanted;
    return as_word(heap_end);
}

}  // namespace wavetank::sealed

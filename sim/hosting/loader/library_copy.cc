// Thread-local variables follow "ELF Handling For Thread-Local Storage" (Drepper), and
// "Thread-Local Storage Descriptors for IA32 and AMD64/EM64T" (Oliva).
#include "sim/hosting/loader/library_copy.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <link.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "core/base/text.h"

extern "C" {
[[gnu::used, gnu::visibility("hidden")]] char* wavetank_present_locals = nullptr;
// The function of a descriptor, which must keep all registers except rax. It returns the distance
// of a variable from the real thread's pointer.
[[gnu::visibility("hidden")]] void wavetank_local_of_descriptor();
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming): the loader has it.
void* __tls_get_addr(const std::size_t* module_and_offset);
}
#if defined(__x86_64__)
__asm__(
    ".pushsection .text\n"
    ".globl wavetank_local_of_descriptor\n"
    ".hidden wavetank_local_of_descriptor\n"
    "wavetank_local_of_descriptor:\n"
    "    mov 8(%rax), %rax\n"
    "    add wavetank_present_locals(%rip), %rax\n"
    "    sub %fs:0, %rax\n"
    "    ret\n"
    ".popsection\n");
constexpr bool kCanCopyLibraries = true;
#else
void wavetank_local_of_descriptor() {}
constexpr bool kCanCopyLibraries = false;
#endif

namespace wavetank {
namespace {

constexpr std::size_t kPageBytes = 4096;
constexpr int64_t kIgnoredTag = DT_CHECKSUM;
// High numbers leave the first free descriptor as it was, which shows files that a run left open.
constexpr int kFirstDescriptor = 256;
constexpr std::string_view kOfThreadSanitizer = "__tsan_";

uint64_t added_by_copies = 0;

uint64_t libraries_ever_loaded() {
    uint64_t count = 0;
    const auto read = [](dl_phdr_info* info, std::size_t, void* out) {
        *static_cast<uint64_t*>(out) = info->dlpi_adds;
        return 1;
    };
    ::dl_iterate_phdr(read, &count);
    return count;
}

// Takes the place of __tls_get_addr. The first word is where the file's variables begin.
void* local_at(const uintptr_t* words) {
    return wavetank_present_locals + words[0] + words[1];
}

// With the id of the process instead of "self", a debugger can open it, too.
std::string path_of_copy(int descriptor) {
    return fmt::format("/proc/{}/fd/{}", ::getpid(), descriptor);
}

int new_file_in_memory(const std::string& name) {
    const int low = ::memfd_create(name.substr(0, 200).c_str(), MFD_CLOEXEC);
    const int high = low < 0 ? -1 : ::fcntl(low, F_DUPFD_CLOEXEC, kFirstDescriptor);
    if (high < 0) return low;
    ::close(low);
    return high;
}

// Debug information may be a hundred times larger than the code, and only a debugger reads it.
std::string bytes_to_load(const ElfFile& file) {
    uint64_t end = 0;
    for (const Elf64_Phdr& segment : file.segments()) {
        end = std::max(end, segment.p_offset + segment.p_filesz);
    }
    if (end == 0 || end > file.bytes().size()) return {};
    return std::string(file.bytes().substr(0, is_debugged() ? std::string::npos : end));
}

// The place in `copy` that corresponds to a part of the original.
template <class Entry>
Entry& in_copy(const Entry& original, const ElfFile& file, std::string& copy) {
    const auto offset =
        static_cast<std::size_t>(reinterpret_cast<const char*>(&original) - file.bytes().data());
    CHECK(offset + sizeof(Entry) <= copy.size());
    return *reinterpret_cast<Entry*>(&copy[offset]);
}

// The loader would give all copies the same "unique" variable, and would miss ThreadSanitizer.
void weaken_symbols(const ElfFile& file, std::string& copy) {
    for (const Elf64_Sym& symbol : file.symbols()) {
        if (ELF64_ST_BIND(symbol.st_info) == STB_GNU_UNIQUE ||
            file.name_of(symbol).starts_with(kOfThreadSanitizer)) {
            in_copy(symbol, file, copy).st_info =
                static_cast<unsigned char>(ELF64_ST_INFO(STB_WEAK, ELF64_ST_TYPE(symbol.st_info)));
        }
    }
}

// The bytes of rdtsc and rdtscp may also be parts of other instructions.
bool has_bytes_of_rdtsc(const ElfFile& file) {
    return std::ranges::any_of(file.segments(), [&](const Elf64_Phdr& segment) {
        if (segment.p_type != PT_LOAD || (segment.p_flags & PF_X) == 0) return false;
        const std::string_view code = file.bytes().substr(segment.p_offset, segment.p_filesz);
        return ::memmem(code.data(), code.size(), "\x0f\x31", 2) != nullptr ||
               ::memmem(code.data(), code.size(), "\x0f\x01\xf9", 3) != nullptr;
    });
}

}  // namespace

Result<std::unique_ptr<LibraryCopy>> LibraryCopy::load(const std::vector<LibraryFile>& files,
                                                       const Replacements& replacements,
                                                       Threads threads) {
    if (!kCanCopyLibraries) return Error{"threads are simulated only on x86-64"};
    std::unique_ptr<LibraryCopy> copy(new LibraryCopy());
    copy->threads_ = threads;
    for (const LibraryFile& file : files) {
        const int descriptor = new_file_in_memory(file.name);
        if (descriptor < 0) return Error{fmt::format("memfd_create: {}", std::strerror(errno))};
        copy->parts_.push_back({file.name, std::make_unique<ElfFile>(file.path), descriptor});
    }
    for (Part& part : copy->parts_) {
        const Result<std::string> bytes = copy->changed_file(part);
        if (!bytes.ok()) return Error{part.name + " " + bytes.error().message};
        const auto size = static_cast<ssize_t>(bytes.value().size());
        if (::write(part.descriptor, bytes.value().data(), bytes.value().size()) != size) {
            return Error{
                fmt::format("no memory or too low a file size limit to copy {}", part.name)};
        }
    }
    const uint64_t before = libraries_ever_loaded();
    for (Part& part : copy->parts_) {
        // The first call loads all of them. AddressSanitizer would refuse RTLD_DEEPBIND in dlopen.
        part.handle = ::dlmopen(LM_ID_BASE, path_of_copy(part.descriptor).c_str(),
                                RTLD_NOW | RTLD_LOCAL | RTLD_DEEPBIND);
        link_map* map = nullptr;
        if (part.handle == nullptr || ::dlinfo(part.handle, RTLD_DI_LINKMAP, &map) != 0) {
            std::string why = ::dlerror();
            for (const Part& each : copy->parts_) {
                const std::string path = path_of_copy(each.descriptor);
                if (why.starts_with(path + ":")) why.replace(0, path.size(), each.name);
            }
            return Error{why};
        }
        part.base = reinterpret_cast<char*>(map->l_addr);  // NOLINT(performance-no-int-to-ptr)
    }
    added_by_copies += libraries_ever_loaded() - before;
    for (Part& part : copy->parts_) copy->lay_out_locals(part);
    for (const Part& part : copy->parts_) {
        const std::string problem = copy->link(part, replacements);
        if (!problem.empty()) return Error{part.name + " " + problem};
        copy->keep_globals(part);
        copy->may_read_cycles_ |= !is_cpp_runtime(part.name) && has_bytes_of_rdtsc(*part.file);
    }
    return copy;
}

void* LibraryCopy::exported(const char* name) const {
    const auto [known, is_new] = exports_.try_emplace(name);
    if (is_new) known->second = ::dlsym(parts_.front().handle, name);
    return known->second;
}

uint64_t LibraryCopy::libraries_added() {
    return added_by_copies;
}

Result<std::string> LibraryCopy::changed_file(Part& part) const {
    const ElfFile& file = *part.file;
    const Elf64_Shdr* texts = file.texts_of(file.dynamic_section());
    std::string copy = bytes_to_load(file);
    if (copy.empty() || texts == nullptr) return Error{"is damaged, or has no section headers"};
    weaken_symbols(file, copy);
    Elf64_Dyn* spare = nullptr;
    for (const Elf64_Dyn& entry : file.entries<Elf64_Dyn>(file.dynamic_section())) {
        const int64_t tag = entry.d_tag;
        part.tags[tag] = entry.d_un.d_val;
        const std::string_view name = tag == DT_NEEDED ? file.text(texts, entry.d_un.d_val) : "";
        if (name.starts_with("libasan.so") || name.starts_with("liblsan.so")) {
            return Error{"has a sanitizer for memory, which does not work with simulated threads"};
        }
        if (tag == DT_INIT || tag == DT_INIT_ARRAY || tag == DT_FINI || tag == DT_FINI_ARRAY ||
            tag == DT_SONAME || tag == DT_RPATH || tag == DT_RUNPATH ||
            name.starts_with("libtsan.so")) {
            spare = &in_copy(entry, file, copy);
            spare->d_tag = kIgnoredTag;
        }
        const auto needed = std::ranges::find(parts_, name, &Part::name);
        if (needed == parts_.end()) {
            if (!name.empty() && !is_of_system(name)) part.unknown_need = name;
            continue;
        }
        part.needs.push_back(static_cast<std::size_t>(needed - parts_.begin()));
        const std::string number = std::to_string(needed->descriptor);
        if (number.size() > name.size()) return Error{"needs a library with too short a name"};
        std::memcpy(&in_copy(name.front(), file, copy), number.c_str(), number.size() + 1);
    }
    if (part.needs.empty()) return copy;
    if (spare == nullptr) return Error{"was linked without the start files of the compiler"};
    // The other copies are in the same folder. The text that says so takes the place of the entry
    // point, which a library does not use.
    constexpr char kSameFolder[sizeof(Elf64_Addr)] = "$ORIGIN";
    std::memcpy(&copy[offsetof(Elf64_Ehdr, e_entry)], kSameFolder, sizeof kSameFolder);
    *spare = {DT_RPATH, {offsetof(Elf64_Ehdr, e_entry) - texts->sh_addr}};
    return copy;
}

// Returns what is wrong; empty if nothing is.
std::string LibraryCopy::link(const Part& part, const Replacements& replacements) const {
    // The loader has taken the original, whose threads would be real ones.
    if (!part.unknown_need.empty()) {
        return fmt::format("needs {}, which ldd does not list by that name", part.unknown_need);
    }
    std::string problem;
    // Where the variables of the file that has this one begin, and where it is among them.
    const auto local = [&](std::string_view name) -> std::pair<uintptr_t, uintptr_t> {
        if (name.empty()) return {part.locals_at, 0};
        for (const Part& each : parts_) {
            const Elf64_Sym* symbol = each.file->exported(name);
            if (symbol != nullptr) return {each.locals_at, symbol->st_value};
        }
        problem = fmt::format("uses the thread-local variable {} of the C library", name);
        return {};
    };
    for_each_relocation(part.handle, [&](const Relocation& entry) {
        const bool of_locals = entry.type == R_X86_64_DTPMOD64 || entry.type == R_X86_64_TLSDESC ||
                               entry.type == R_X86_64_TPOFF64 || entry.name == "__tls_get_addr";
        if (of_locals && threads_ == Threads::Real) return;
        if (entry.type == R_X86_64_DTPMOD64) {
            overwrite(entry.place, local(entry.name).first);
        } else if (entry.type == R_X86_64_TLSDESC) {
            const auto [begin, offset] = local(entry.name);
            overwrite(entry.place, address_of(wavetank_local_of_descriptor));
            overwrite(entry.place + 1, begin + offset + static_cast<uintptr_t>(entry.addend));
        } else if (entry.type == R_X86_64_TPOFF64) {
            problem =
                "has thread-local variables of the model initial-exec, which all threads "
                "would share; compile it with -fPIC and without -ftls-model";
        } else if (entry.name == "__tls_get_addr") {
            overwrite(entry.place, address_of(local_at));
        } else if (entry.is_import || entry.name.starts_with("_ZNSt")) {  // libstdc++ may be inside
            if (const uintptr_t other = replacements(entry.name)) {
                overwrite(entry.place, other);
            } else if (binds_to_program(entry)) {
                overwrite(entry.place, address_of(entry.in_program()));
            } else if (entry.name.starts_with(kOfThreadSanitizer)) {
                problem = fmt::format("calls {}; compile it without -fsanitize=thread", entry.name);
            }
        }
    });
    return problem;
}

// A program has its own copy of variables such as `environ`, and the C library uses that one. The
// loader has bound our copy to the unused original.
bool LibraryCopy::binds_to_program(const Relocation& entry) const {
    const bool is_address =
        entry.type == R_X86_64_GLOB_DAT || (entry.type == R_X86_64_64 && entry.addend == 0);
    if (!entry.is_variable || !is_address) return false;
    const auto has_target = [&](const Part& part) {
        return std::ranges::any_of(part.file->segments(), [&](const Elf64_Phdr& segment) {
            return segment.p_type == PT_LOAD &&
                   *entry.place - address_of(part.base) - segment.p_vaddr < segment.p_memsz;
        });
    };
    const auto exports = [&](const Part& part) {
        return part.file->exported(entry.name) != nullptr;
    };
    // The first test is quick, and true for most variables.
    return std::ranges::none_of(parts_, has_target) && entry.in_program() != nullptr &&
           std::ranges::none_of(parts_, exports);
}

void LibraryCopy::lay_out_locals(Part& part) {
    for (const Elf64_Phdr& segment : part.file->segments()) {
        if (segment.p_type != PT_TLS) continue;
        alignment_ = std::max(alignment_, segment.p_align);
        const std::size_t step = std::max<std::size_t>(segment.p_align, 1);
        part.locals_at = (locals_.size() + step - 1) / step * step;
        locals_.resize(part.locals_at + segment.p_memsz);
        std::memcpy(&locals_[part.locals_at], part.base + segment.p_vaddr, segment.p_filesz);
    }
}

void LibraryCopy::keep_globals(const Part& part) {
    uint64_t constant_until = 0;
    for (const Elf64_Phdr& segment : part.file->segments()) {
        if (segment.p_type == PT_GNU_RELRO) constant_until = segment.p_vaddr + segment.p_memsz;
    }
    for (const Elf64_Phdr& segment : part.file->segments()) {
        if (segment.p_type != PT_LOAD || (segment.p_flags & PF_W) == 0) continue;
        const uint64_t begin = std::max(segment.p_vaddr, constant_until);
        const uint64_t end = segment.p_vaddr + segment.p_memsz;
        if (begin >= end) continue;
        const uint64_t zeros =
            (segment.p_vaddr + segment.p_filesz + kPageBytes - 1) / kPageBytes * kPageBytes;
        const uint64_t middle = std::clamp(zeros, begin, end);
        globals_.push_back({part.base + begin, {part.base + begin, middle - begin}, end - middle});
    }
}

void LibraryCopy::reset() {
    for (const Globals& globals : globals_) {
        char* zeros = globals.begin + globals.bytes.copy(globals.begin, globals.bytes.size());
        // A few pages are cleared faster than Linux maps new ones.
        if (globals.zeros <= 8 * kPageBytes || ::madvise(zeros, globals.zeros, MADV_DONTNEED) != 0)
            std::memset(zeros, 0, globals.zeros);
    }
    if (threads_ == Threads::Simulated) return;
    for (const Part& part : parts_) reset_real_locals(part);
}

void LibraryCopy::reset_real_locals(const Part& part) {
    for (const Elf64_Phdr& segment : part.file->segments()) {
        if (segment.p_type != PT_TLS || segment.p_memsz == 0) continue;
        std::size_t place[2] = {};
        CHECK(::dlinfo(part.handle, RTLD_DI_TLS_MODID, &place[0]) == 0);
        std::memcpy(__tls_get_addr(place), &locals_[part.locals_at], segment.p_memsz);
    }
}

void LibraryCopy::destroy() {
    using Destructor = void (*)();
    for (; !constructed_.empty(); constructed_.pop_back()) {
        const Part& part = *constructed_.back();
        if (part.tags.contains(DT_FINI_ARRAY)) {
            const auto* all =
                reinterpret_cast<Destructor*>(part.base + part.tags.at(DT_FINI_ARRAY));
            for (std::size_t i = part.tags.at(DT_FINI_ARRAYSZ) / sizeof(Destructor); i-- > 0;)
                all[i]();
        }
        if (part.tags.contains(DT_FINI))
            reinterpret_cast<Destructor>(part.base + part.tags.at(DT_FINI))();
    }
}

void LibraryCopy::construct() {
    for (Part& part : parts_) part.is_constructed = false;
    constructed_.clear();
    construct(parts_.front());
}

void LibraryCopy::construct(Part& part) {
    if (std::exchange(part.is_constructed, true)) return;
    for (const std::size_t needed : part.needs) construct(parts_[needed]);
    constructed_.push_back(&part);
    using Constructor = void (*)(int, char**, char**);
    static char* arguments[] = {program_invocation_name, nullptr};
    if (part.tags.contains(DT_INIT)) {
        reinterpret_cast<Constructor>(part.base + part.tags.at(DT_INIT))(1, arguments, environ);
    }
    if (!part.tags.contains(DT_INIT_ARRAY)) return;
    const std::span all(reinterpret_cast<Constructor*>(part.base + part.tags.at(DT_INIT_ARRAY)),
                        part.tags.at(DT_INIT_ARRAYSZ) / sizeof(Constructor));
    for (const Constructor constructor : all) constructor(1, arguments, environ);
}

void LibraryCopy::use_locals(void* block) {
    wavetank_present_locals = static_cast<char*>(block);
}

LibraryCopy::Place LibraryCopy::place_of(uintptr_t code) const {
    const auto [known, is_new] = places_.try_emplace(code);
    if (!is_new) return known->second;
    for (const Part& part : parts_) {
        const uint64_t offset = code - address_of(part.base);
        const auto has_it = [&](const Elf64_Phdr& segment) {
            return segment.p_type == PT_LOAD && offset - segment.p_vaddr < segment.p_memsz;
        };
        if (is_cpp_runtime(part.name) || std::ranges::none_of(part.file->segments(), has_it))
            continue;
        known->second = {part.name, offset, part.file->function_at(offset)};
    }
    return known->second;
}

}  // namespace wavetank

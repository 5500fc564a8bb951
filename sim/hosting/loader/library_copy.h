// A private copy of a shared library and of all that it needs, except the C library. So it has its
// own globals, and calls can be replaced without an effect on this program.
//
// The loader loads a file only once, so each file is copied to one in memory (memfd_create). The
// copies name each other as their dependencies, and have no constructors or destructors for the
// loader. Instead, reset() and construct() give the state of a new process, any number of times.
// A copy is never unloaded. It works on x86-64 only.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "sim/hosting/loader/dependencies.h"
#include "sim/hosting/loader/elf_file.h"
#include "sim/hosting/loader/relocations.h"

namespace wavetank {

class LibraryCopy {
 public:
    // The address that takes the place of an imported name; zero: none.
    using Replacements = std::function<uintptr_t(std::string_view name)>;
    // Simulated threads share a real one, so they need their own thread-local variables.
    enum class Threads : uint8_t { Simulated, Real };
    // `files` is what files_of_library has returned. Runs none of their code.
    static Result<std::unique_ptr<LibraryCopy>> load(const std::vector<LibraryFile>& files,
                                                     const Replacements& replacements,
                                                     Threads threads = Threads::Simulated);
    // How many libraries all copies have added to this process.
    static uint64_t libraries_added();

    Threads threads() const { return threads_; }
    // As dlsym(3), but it remembers the answer. Requires a `name` that is never freed.
    void* exported(const char* name) const;
    // False if its code surely has no instruction that reads the processor's clock.
    bool may_read_cycles() const { return may_read_cycles_; }
    // All globals are again as before their constructors. With real threads, so are the
    // thread-local variables of this thread.
    void reset();
    // Calls the constructors, first those of dependencies. Simulated threads require use_locals.
    void construct();
    // Calls the destructors, in the opposite order.
    void destroy();

    // The thread-local variables of all files are one block, which each thread gets a copy of.
    const std::string& first_locals() const { return locals_; }
    std::size_t alignment_of_locals() const { return alignment_; }
    // From now on, all copies find their thread-local variables here.
    static void use_locals(void* block);

    struct Place {
        std::string_view file;      // empty: not in this copy, or in its C++ library
        uint64_t offset = 0;        // for addr2line
        std::string_view function;  // mangled; empty if unknown
    };
    Place place_of(uintptr_t code) const;
    // The original of the part that is loaded at this address; null if there is none.
    const ElfFile* original_at(const void* base) const {
        for (const Part& part : parts_) {
            if (part.base == base) return part.file.get();
        }
        return nullptr;
    }

 private:
    struct Part {
        std::string name;
        std::unique_ptr<ElfFile> file;
        int descriptor = -1;  // of the copy; its number is the copy's name
        void* handle = nullptr;
        char* base = nullptr;
        std::size_t locals_at = 0;
        std::map<int64_t, uint64_t> tags = {};  // of the original's dynamic section
        std::vector<std::size_t> needs = {};    // places in parts_
        std::string_view unknown_need = {};     // neither among them, nor of the system
        bool is_constructed = false;
    };
    // Writable memory as it was after loading: these bytes, and then zeros.
    struct Globals {
        char* begin;
        std::string bytes;
        std::size_t zeros;
    };

    LibraryCopy() = default;
    Result<std::string> changed_file(Part& part) const;
    std::string link(const Part& part, const Replacements& replacements) const;
    void lay_out_locals(Part& part);
    void keep_globals(const Part& part);
    void construct(Part& part);
    void reset_real_locals(const Part& part);
    bool binds_to_program(const Relocation& entry) const;

    std::vector<Part> parts_;  // the library itself is the first
    Threads threads_ = Threads::Simulated;
    bool may_read_cycles_ = false;
    std::vector<const Part*> constructed_;  // in this order
    std::vector<Globals> globals_;
    std::string locals_;
    std::size_t alignment_ = alignof(std::max_align_t);
    // These two have what was asked for. Their order has no effect.
    mutable std::map<uintptr_t, Place> places_;
    mutable std::map<const char*, void*> exports_;
};

}  // namespace wavetank

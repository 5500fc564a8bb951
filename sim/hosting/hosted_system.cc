#include "sim/hosting/hosted_system.h"

#include <fmt/format.h>

#include <cstdlib>
#include <forward_list>

#include "sim/hosting/exec/executable_system.h"
#include "sim/hosting/library/library_libc.h"
#include "sim/hosting/library/system_library.h"
#include "sim/hosting/loader/adapter_call.h"

namespace wavetank {
namespace {

// Null for an empty path.
std::unique_ptr<SystemLibrary> loaded(const std::string& path, uint64_t seed) {
    if (path.empty()) return nullptr;
    begin_library_run(seed);
    auto library = SystemLibrary::load(path);
    if (library.ok()) return std::move(library.value());
    fmt::print(stderr, "{}\n", library.error().message);
    std::abort();
}

class LibrarySystem final : public HostedSystem {
 public:
    LibrarySystem(const Source& source, uint64_t seed)
        : first_(loaded(source.library, seed)),
          upgrade_(loaded(source.upgrade, ~seed)),
          habits_(source.exports.habits) {}

    Node::MakeServer servers() const override {
        return library_servers({first_.get(), upgrade_ ? upgrade_.get() : first_.get(), habits_});
    }

    std::vector<wt_check> checks() override {
        std::vector<wt_check> all;
        for (const SystemLibrary* library : {first_.get(), upgrade_.get()}) {
            if (library == nullptr || library->checks == nullptr) continue;
            const wt_check* own = nullptr;
            const std::size_t count = library->checks(&own);
            for (std::size_t i = 0; i < count; ++i)
                all.push_back({kept(own[i].what), kept(own[i].missing_because), own[i].effect});
        }
        if (!AdapterCall::refusal.empty())
            all.push_back({"a system call", kept(AdapterCall::refusal.c_str()), WT_VOIDS_FAILURE});
        return all;
    }

 private:
    // A library's texts are valid only until its next call.
    const char* kept(const char* text) {
        return text == nullptr ? nullptr : texts_.emplace_front(text).c_str();
    }

    const std::unique_ptr<SystemLibrary> first_;
    const std::unique_ptr<SystemLibrary> upgrade_;  // null: none
    const LibraryHabits habits_;
    std::forward_list<std::string> texts_;
};

}  // namespace

std::unique_ptr<HostedSystem> HostedSystem::open(const Source& source, uint64_t seed) {
    if (!source.executable.command.empty()) return open_executable(source);
    if (source.library.empty()) return nullptr;
    return std::make_unique<LibrarySystem>(source, seed);
}

}  // namespace wavetank

// The rules of the search are many, so the loader is asked, as ldd(1) does.
#include "sim/loader/dependencies.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <spawn.h>
#include <sys/auxv.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "core/base/text.h"

namespace wavetank {
namespace {

// Lines of the form "\tNAME => PATH (ADDRESS)" or "\tPATH (ADDRESS)".
std::string listing_of(const std::string& path) {
    Dl_info loader{};
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel gives the address as a number.
    if (::dladdr(reinterpret_cast<void*>(::getauxval(AT_BASE)), &loader) == 0) return {};
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) return {};
    posix_spawn_file_actions_t files;
    ::posix_spawn_file_actions_init(&files);
    ::posix_spawn_file_actions_adddup2(&files, ends[1], STDOUT_FILENO);
    ::posix_spawn_file_actions_adddup2(&files, ends[1], STDERR_FILENO);
    const char* words[] = {loader.dli_fname, "--list", path.c_str(), nullptr};
    std::vector<char*> variables;
    for (char** each = environ; *each != nullptr; ++each) {
        if (!std::string_view(*each).starts_with("LD_PRELOAD=")) variables.push_back(*each);
    }
    variables.push_back(nullptr);
    pid_t child = 0;
    const int failed = ::posix_spawn(&child, words[0], &files, nullptr, const_cast<char**>(words),
                                     variables.data());
    ::posix_spawn_file_actions_destroy(&files);
    ::close(ends[1]);
    std::string listing;
    char piece[4096];
    for (ssize_t got = 0; (got = ::read(ends[0], piece, sizeof piece)) != 0;) {
        if (got > 0) listing.append(piece, static_cast<std::size_t>(got));
        if (got < 0 && errno != EINTR) break;
    }
    ::close(ends[0]);
    while (failed == 0 && ::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
    }
    return listing;
}

}  // namespace

bool is_of_system(std::string_view name) {
    constexpr std::string_view kBeginnings[] = {
        "ld-linux",     "linux-vdso", "libc.so",    "libm.so",    "libmvec.so",  "libpthread.so",
        "libdl.so",     "librt.so",   "libutil.so", "libanl.so",  "libgcc_s.so", "libunwind.so",
        "libresolv.so", "libasan.so", "libtsan.so", "liblsan.so", "libubsan.so"};
    name.remove_prefix(name.rfind('/') + 1);
    return std::ranges::any_of(kBeginnings, [&](auto each) { return name.starts_with(each); });
}

std::vector<LibraryFile> files_of_library(const std::string& path) {
    constexpr std::string_view kArrow = " => ";
    std::vector<LibraryFile> files{{path.substr(path.rfind('/') + 1), path}};
    const std::string listing = listing_of(path);
    for (std::string_view line : lines_of(listing)) {
        const std::size_t end = line.rfind(" (0x");
        if (!line.starts_with('\t') || end == line.npos) continue;
        line = line.substr(1, end - 1);
        const std::size_t arrow = line.find(kArrow);
        const std::string_view name = line.substr(0, arrow);
        const std::string_view file =
            arrow == line.npos ? line : line.substr(arrow + kArrow.size());
        if (!is_of_system(name)) files.push_back({std::string(name), std::string(file)});
    }
    return files;
}

}  // namespace wavetank

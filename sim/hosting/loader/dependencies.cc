// The rules of the search are many, so the loader is asked, as ldd(1) does.
#include "sim/hosting/loader/dependencies.h"

#include <dlfcn.h>
#include <sys/auxv.h>

#include <algorithm>

#include "core/base/text.h"
#include "core/process/subprocess.h"

namespace wavetank {
namespace {

// Lines of the form "\tNAME => PATH (ADDRESS)" or "\tPATH (ADDRESS)".
std::string listing_of(const std::string& path) {
    Dl_info loader{};
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel gives the address as a number.
    if (::dladdr(reinterpret_cast<void*>(::getauxval(AT_BASE)), &loader) == 0) return {};
    const Result<ProgramResult> listing = run_to_end(
        {.setup = {.words = {loader.dli_fname, "--list", path}, .without_variable = "LD_PRELOAD"},
         .with_errors = true});
    return listing.ok() ? listing.value().output : "";
}

}  // namespace

bool is_of_system(std::string_view name) {
    // With their versions, because a user's own library may be called libutil.so.
    constexpr std::string_view kBeginnings[] = {
        "ld-linux",        "linux-vdso",    "libc.so.6",      "libm.so.6",    "libmvec.so.1",
        "libpthread.so.0", "libdl.so.2",    "librt.so.1",     "libutil.so.1", "libanl.so.1",
        "libgcc_s.so.",    "libunwind.so.", "libresolv.so.2", "libasan.so.",  "libtsan.so.",
        "liblsan.so.",     "libubsan.so."};
    name.remove_prefix(name.rfind('/') + 1);
    return std::ranges::any_of(kBeginnings, [&](auto each) { return name.starts_with(each); });
}

bool is_debugged() {
    static const bool kIsDebugged =
        read_file("/proc/self/status").value_or("").find("TracerPid:\t0\n") == std::string::npos;
    return kIsDebugged;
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

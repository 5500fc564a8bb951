// Asks the loader and the kernel.
#include "tools/runner/workers/process_traces.h"

#include <link.h>
#include <sys/resource.h>
#include <sys/single_threaded.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/hosting/host_process.h"

namespace wavetank {
namespace {

uint64_t loaded_libraries() {
    uint64_t count = 0;
    ::dl_iterate_phdr(
        [](dl_phdr_info*, std::size_t, void* counter) {
            ++*static_cast<uint64_t*>(counter);
            return 0;
        },
        &count);
    return count - libraries_kept();
}

int first_free_descriptor() {
    const int descriptor = ::dup(STDERR_FILENO);
    if (descriptor >= 0) ::close(descriptor);
    return descriptor;
}

bool has_children() {
    siginfo_t ignored{};
    return ::waitid(P_ALL, 0, &ignored, WEXITED | WNOHANG | WNOWAIT) == 0;
}

bool has_had_much_memory() {
    constexpr long kKibibytesMax = 256L << 10;
    rusage usage{};
    return ::getrusage(RUSAGE_SELF, &usage) != 0 || usage.ru_maxrss > kKibibytesMax;
}

}  // namespace

ProcessTraces::ProcessTraces()
    : libraries_(loaded_libraries()), first_free_descriptor_(first_free_descriptor()) {}

bool ProcessTraces::are_left() const {
    return __libc_single_threaded == 0 || loaded_libraries() != libraries_ ||
           first_free_descriptor() != first_free_descriptor_ || has_children() ||
           has_had_much_memory();
}

}  // namespace wavetank

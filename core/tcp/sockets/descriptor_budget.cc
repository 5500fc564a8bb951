// The HTTP gateway gets what the others do not need.
#include "core/tcp/sockets/descriptor_budget.h"

#include <sys/resource.h>

#include <algorithm>

namespace wavetank {

DescriptorBudget descriptor_budget(std::size_t files) {
    DescriptorBudget budget{.files = files};
    budget.reserve = std::max(files / 8, std::min<std::size_t>(files / 2, 256));
    const std::size_t clients = files - budget.reserve;
    budget.native = std::min<std::size_t>(clients / 3, 4096);
    budget.application = std::min<std::size_t>(clients / 6, 2048);
    budget.http = clients - budget.native - budget.application;
    return budget;
}

DescriptorBudget descriptor_budget() {
    rlimit files{.rlim_cur = 1024, .rlim_max = 1024};
    ::getrlimit(RLIMIT_NOFILE, &files);
    return descriptor_budget(files.rlim_cur);
}

}  // namespace wavetank

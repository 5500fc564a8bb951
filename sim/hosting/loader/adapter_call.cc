#include "sim/hosting/loader/adapter_call.h"

#include <unistd.h>

#include <array>
#include <cstdio>

namespace wavetank {

void AdapterCall::on_crash() {
    if (present_ == nullptr && refusal.empty()) return;
    std::array<char, 512> line{};
    const int size =
        present_ == nullptr
            ? std::snprintf(line.data(), line.size(), "\nwavetank cannot judge this: %.400s\n",
                            refusal.c_str())
            : std::snprintf(line.data(), line.size(),
                            "\nwavetank cannot judge this: the adapter has crashed in %s. Wavetank "
                            "calls it between "
                            "any two events, also in the middle of a change of the state\n",
                            std::exchange(present_, nullptr));
    [[maybe_unused]] const ssize_t written =
        ::write(STDERR_FILENO, line.data(), static_cast<std::size_t>(size));
}

}  // namespace wavetank

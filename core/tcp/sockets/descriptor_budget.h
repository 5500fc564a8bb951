// How the listeners of a server share the files that its process may open. A server ends if it
// cannot open a file, so clients never get the reserve for the disk and for other servers.
#pragma once

#include <cstddef>

namespace wavetank {

// The shares and the reserve add up to `files`.
struct DescriptorBudget {
    std::size_t files = 0;
    std::size_t reserve = 0;
    std::size_t native = 0;       // clients at the server's own port
    std::size_t application = 0;  // a port of the application, such as that for chunks
    std::size_t http = 0;
};

DescriptorBudget descriptor_budget(std::size_t files);
// For the limit of this process.
DescriptorBudget descriptor_budget();

}  // namespace wavetank

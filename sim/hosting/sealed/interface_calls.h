// The commands of ioctl that describe the network interfaces, as the JVM uses them. The answers
// agree with those of the simulated netlink: lo, and eth0 with the node's address.
#pragma once

#include <optional>

#include "sim/hosting/linux/system_call.h"
#include "sim/hosting/sealed/descriptor_table.h"

namespace wavetank::sealed {

// Nothing for another command. For SIOCGIFCONF, the list is argument 3, and argument 2 is its size.
std::optional<long> describe_interfaces(const SystemCall& call, const LinuxCaller& linux_call);

}  // namespace wavetank::sealed

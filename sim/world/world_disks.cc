// Faults of the nodes' disks, with their lines in the trace.
#include "sim/world/world.h"

namespace wavetank {

void World::on_disk_stop(uint32_t position, const char* why) {
    ++counts_.disk_stops;
    if (tracing()) trace_fault(*nodes_[position], FaultKind::Disk, why);
}

std::optional<Error> World::change_disk(uint32_t position, const DiskChange& change) {
    if (facts_of(change.kind).needs_stop) crash(position);
    if (change.kind == DiskChangeKind::Lose && tracing()) {
        trace_fault(*nodes_[position], FaultKind::Disk, "has lost its disk");
    }
    const bool clone = change.kind == DiskChangeKind::Clone;
    ++condition_version_;
    return nodes_[position]->change_disk(change, clone ? nodes_[change.from].get() : nullptr);
}

void World::on_replaced(uint32_t position) {
    ++counts_.servers_replaced;
    if (tracing()) trace_fault(*nodes_[position], FaultKind::Disk, "has been replaced");
}

void World::stall_disk(uint32_t position) {
    Node& node = *nodes_[position];
    if (node.disk_stalled()) return;
    if (tracing()) trace_fault(node, FaultKind::Stall, "its disk hangs");
    node.drive().stall();
    ++condition_version_;
}

void World::release_disk(uint32_t position) {
    Node& node = *nodes_[position];
    if (!node.disk_stalled()) return;
    if (tracing()) trace_fault(node, FaultKind::Stall, "its disk works again");
    node.drive().release();
    ++condition_version_;
}

void World::wipe(uint32_t position) {
    Node& node = *nodes_[position];
    if (node.running()) return;
    digest_.add(position);
    if (tracing()) trace_fault(node, FaultKind::Disk, "its disk is replaced by an empty one");
    node.wipe();
}

}  // namespace wavetank

// Faults of the nodes' disks, with their lines in the trace.
#include <fmt/format.h>

#include "sim/disk/node_disk.h"
#include "sim/world/command_runner.h"
#include "sim/world/world.h"

namespace wavetank {

void World::on_disk_stop(uint32_t position, const char* why) {
    ++counts_.disk_stops;
    nodes_[position]->drive().on_error();
    if (tracing()) trace_fault(*nodes_[position], FaultKind::Disk, why);
}

std::optional<Error> World::change_disk(uint32_t position, const DiskChange& change) {
    if (facts_of(change.kind).needs_stop) crash(position);
    if (change.kind == DiskChangeKind::Lose && tracing()) {
        trace_fault(*nodes_[position], FaultKind::Disk, "has lost its disk");
    }
    if (change.kind == DiskChangeKind::Lose && commands_ != nullptr) {
        commands_->release(position);
        if (standing(position) == Standing::Member) set_standing(position, Standing::WithoutDisk);
    }
    if (change.kind == DiskChangeKind::Restore) reached_ = {};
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

void World::wipe(uint32_t position, bool create) {
    Node& node = *nodes_[position];
    if (node.running()) return;
    digest_.add(position);
    if (tracing()) trace_fault(node, FaultKind::Disk, "its disk is replaced by an empty one");
    if (!create) return node.wipe();
    const DiskCommand command =
        found_again_ && founders_.contains(node.id())
            ? found_again_(node.id())
            : DiskCommand{
                  .name = "serve --create", .start = StoreStart::Create, .members = founders_};
    node.disk().try_by_mistake(command);
    node.wipe();
    reached_ = {};
    if (tracing()) {
        trace_fault(
            node, FaultKind::Disk,
            fmt::format("`{}` runs on it, as if the cluster were new", command.name).c_str());
    }
    node.disk().run(command);
}

void World::begin_cluster(const Configuration& founders, LogIndex applied) {
    ++cluster_;
    ++condition_version_;
    founders_ = founders;
    committed_ = {LogIndex(), founders_};
    applied_ = applied;
    reached_ = {};
}

void World::begin_cluster(const Recovered& founder, Founding again) {
    begin_cluster(founder.configuration, founder.base.index);
    digest_.add(founder.base.index.value(), founder.snapshot.value().digest);
    found_again_ = std::move(again);
    for (const auto& node : nodes_) {
        const bool member = founders_.contains(node->id());
        if (!member) node->disk().wipe();
        if (!tracing()) continue;
        trace_fault(*node, FaultKind::Disk,
                    member ? "its disk now has the first state of a new cluster"
                           : "its disk is replaced by an empty one");
    }
}

}  // namespace wavetank

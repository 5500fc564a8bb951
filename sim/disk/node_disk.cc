// What all kinds of storage have in common, and the one place that chooses between them.
#include "sim/disk/node_disk.h"

#include "sim/disk/memory_disk.h"
#include "sim/disk/production_disk.h"

namespace wavetank {

std::unique_ptr<NodeDisk> NodeDisk::create(const Setup& setup) {
    if (setup.quality.storage == StorageKind::Memory) return std::make_unique<MemoryDisk>(setup);
    return std::make_unique<ProductionDisk>(setup);
}

NodeDisk::NodeDisk(const Setup& setup)
    : quality_(setup.quality),
      contents_(setup.initial, setup.snapshot),
      server_(setup.server),
      chance_(setup.chance),
      saved_(contents_) {}

std::optional<Recovered> NodeDisk::recover() {
    const bool for_good =
        state_ == DiskState::Outdated || state_ == DiskState::Lost || state_ == DiskState::Forked;
    return for_good ? std::nullopt : open();
}

void NodeDisk::replace(const Recovered& initial, const Payload& snapshot) {
    contents_ = MemoryStorage(initial, snapshot);
    state_ = DiskState::Sound;
}

std::optional<Error> NodeDisk::change(const Change& change) {
    if (change.what.kind == DiskChangeKind::Lose) {
        state_ = DiskState::Lost;
    } else if (change.what.kind == DiskChangeKind::Save) {
        saved_ = contents_;
        saved_.crash({.whole = left_by_failed_commit()});
    } else if (change.what.kind == DiskChangeKind::Restore) {
        contents_ = saved_;
        state_ = DiskState::Sound;
    }
    return std::nullopt;
}

}  // namespace wavetank

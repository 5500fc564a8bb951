// Keeps the storage and its model in step, and draws where a crash interrupts the storage.
#include "sim/disk/production_disk.h"

namespace wavetank {

ProductionDisk::ProductionDisk(const Setup& setup)
    : NodeDisk(setup),
      host_({.server = setup.server,
             .seed = draw(ChanceKind::SqliteDisk, 0),
             .log_files = setup.quality.storage == StorageKind::LogFiles},
            setup.initial, setup.snapshot) {}

std::optional<Recovered> ProductionDisk::open() {
    SqliteHost::Found found = host_.recover(contents_);
    state_ = found.state;
    if (!found.recovered.ok() || found.state != DiskState::Sound) return std::nullopt;
    return std::move(found.recovered.value());
}

void ProductionDisk::submit(Write& write) {
    host_.submit(write);
    contents_.submit(write);
}

WriteId ProductionDisk::sync(std::size_t count) {
    WriteId last;
    if (!host_.sync(count)) return last;
    for (std::size_t i = 0; i < count; ++i) last = contents_.sync_one();
    host_.compare(contents_);
    return last;
}

std::optional<EntryRange> ProductionDisk::read_entries(LogIndex first, uint32_t count) {
    return host_.read_entries(first, count);
}

std::optional<Payload> ProductionDisk::read_snapshot(LogIndex index, Payload::Part part) {
    return host_.read_snapshot(index, part);
}

// The first few transactions are complete, and the next one is interrupted.
void ProductionDisk::crash(const Crash& crash) {
    SqliteHost::Crash drawn;
    if (quality_.on_crash != CrashRule::LoseAll) {
        const uint64_t bits = draw(ChanceKind::CrashSurvivors, crash.ordinal);
        drawn.whole = below(bits, contents_.pending() + 1);
        drawn.sealing = crash.sealing;
        drawn.process_only = below(draw(ChanceKind::ProcessOnly, crash.ordinal), 3) == 0;
    }
    if (quality_.on_crash == CrashRule::Torn) {
        // A commit to the log's files needs two calls, and some more if a new file begins.
        const uint64_t calls = quality_.storage == StorageKind::LogFiles ? 6 : 20;
        drawn.calls_of_next = below(draw(ChanceKind::SqliteCrash, crash.ordinal), calls);
    }
    state_ = host_.crash(drawn, contents_);
}

void ProductionDisk::wipe() {
    NodeDisk::wipe();
    host_.wipe();
}

std::optional<Error> ProductionDisk::change(const Change& change) {
    if (auto error = NodeDisk::change(change)) return error;
    const auto* source = dynamic_cast<const ProductionDisk*>(change.source);
    if (change.source != nullptr && source == nullptr) return std::nullopt;
    if (!change.server_runs) host_.close();
    const Result<DiskState> state =
        host_.change(change.what, contents_, source != nullptr ? &source->host_ : nullptr);
    if (!state.ok()) return state.error();
    if (state.value() != DiskState::Sound) state_ = state.value();
    return std::nullopt;
}

}  // namespace wavetank

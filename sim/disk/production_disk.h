// A disk with the storage of a real server on simulated files (sqlite_host.h). What the storage
// finds is compared with the model, which gets the same writes.
#pragma once

#include "sim/disk/node_disk.h"
#include "sim/disk/sqlite_host.h"

namespace wavetank {

class ProductionDisk final : public NodeDisk {
 public:
    explicit ProductionDisk(const Setup& setup);

    bool has_files() const override { return true; }
    bool is_full() const override { return host_.is_full(); }
    void submit(Write& write) override;
    WriteId sync(std::size_t count) override;
    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) override;
    std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) override;
    bool unreadable() const override { return host_.found_damage(); }
    bool seal_due() const override { return host_.seal_due(); }
    bool seal() override { return host_.seal(); }
    void crash(const Crash& crash) override;
    void wipe() override;
    bool run(const DiskCommand& command) override;
    std::optional<Error> change(const Change& change) override;
    void check_leftovers() override {
        host_.read_back(contents_);
        host_.check_leftovers();
    }

 private:
    std::optional<Recovered> open() override;
    std::size_t left_by_failed_commit() override { return host_.left_by_failed_commit(contents_); }
    // Adds to `crash` which calls of the storage it interrupts.
    void draw_interruption(uint64_t bits, SqliteHost::Crash& crash) const;

    SqliteHost host_;
};

}  // namespace wavetank

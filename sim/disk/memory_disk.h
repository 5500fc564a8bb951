// A disk with the model of a storage: fast, and without bits that could be damaged. Its calls can
// fail. Some of its commits are replayed on a production storage.
#pragma once

#include "sim/disk/node_disk.h"
#include "sim/disk/trials/commit_replay.h"

namespace wavetank {

class MemoryDisk final : public NodeDisk {
 public:
    explicit MemoryDisk(const Setup& setup) : NodeDisk(setup) {}

    bool has_files() const override { return false; }
    void submit(Write& write) override;
    WriteId sync(std::size_t count) override;
    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) override;
    std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) override;
    bool unreadable() const override { return read_failed_; }
    void crash(const Crash& crash) override;
    std::optional<Error> change(const Change& change) override;

 private:
    std::optional<Recovered> open() override;

    std::optional<CommitReplay> replay_;  // while the server runs
    FailingCalls errors_;
    bool read_failed_ = false;  // since the last start
};

}  // namespace wavetank

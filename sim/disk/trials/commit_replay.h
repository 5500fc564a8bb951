// Commits that remove entries are rare, and most of them meet only the model of a storage. So this
// keeps the commits of a server since its start. After some of the rare ones, it replays all on a
// production storage, which must then hold what the model has, also when it is opened again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "sim/disk/sqlite_host.h"

namespace wavetank {

class CommitReplay {
 public:
    // Requires that `initial` has no unfinished snapshot.
    CommitReplay(SqliteHost::Setup host, Recovered initial, Payload snapshot);

    void submit(const Write& write);
    // The oldest `count` queued writes have become durable in `model`, in one commit.
    void commit(std::size_t count, const MemoryStorage& model);
    // Does now what would be due after later commits.
    void finish(const MemoryStorage& model);

 private:
    bool catch_up();
    void give_up();

    SqliteHost::Setup setup_;
    Recovered initial_;
    Payload snapshot_;
    LogIndex last_;                     // of the model, after the last commit
    std::unique_ptr<SqliteHost> host_;  // null until the first replay
    std::vector<Write> writes_;         // that the host has not got; the last ones may be queued
    std::vector<std::size_t> commits_;  // where each commit ends in `writes_`
    uint64_t bytes_ = 0;                // of `writes_`
    uint64_t draws_ = 0;
    uint32_t due_after_ = 0;  // this number of further commits; zero: no replay is due
    bool given_up_ = false;
};

}  // namespace wavetank

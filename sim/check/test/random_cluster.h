// RandomCluster: a small simulator with a few production cores, for the tests of the oracles. It
// has lost, repeated and reordered messages, slow disks, crashes that tear writes, isolated
// servers, membership changes (some new members have an empty disk), leadership transfers,
// snapshots, reads and leases. It calls an Observer in the same way as the real simulator. Its
// purpose is to show that the oracles accept everything that a correct core does.
#pragma once

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/hash.h"
#include "sim/check/shadow/shadow.h"
#include "sim/observe/observation.h"
#include "sim/observe/observe_step.h"
#include "sim/storage/memory_storage.h"

namespace wavetank {

// Small limits, so that a run reaches all of them.
inline Options tight_options() {
    Options options;
    options.entries_per_message_max = 3;
    options.writes_in_flight_max = 3;
    options.window_messages_max = 4;
    options.window_bytes_max = 400;
    options.uncommitted_bytes_max = 2000;
    options.apply_entries_max = 5;
    return options;
}

class RandomCluster {
 public:
    struct Conditions {
        uint64_t loss_percent = 5;
        uint64_t repeat_percent = 5;
        uint64_t crash_permille = 2;    // of all events
        uint64_t fail_permille = 0;     // of all events: a disk fails until the next start
        uint64_t isolate_permille = 3;  // of all events
        uint64_t propose_percent = 10;
        uint64_t read_percent = 2;
        uint64_t transfer_permille = 0;  // of all events
        uint64_t change_permille = 0;    // of all events: a membership change
        uint64_t wipe_percent = 50;      // of the starts of servers that are not members
        uint64_t snapshot_permille = 0;  // of all events: a server must take a snapshot
        uint64_t sync_percent = 33;      // of the events at a server with unsynced writes
        bool reorder = true;
        Duration clock_error = ClockReading::kUnknown;
    };

    RandomCluster(Cluster cluster, const Options& options, uint64_t seed,
                  const Conditions& conditions, Observer& observer)
        : cluster_(std::move(cluster)),
          options_(options),
          seed_(seed),
          conditions_(conditions),
          observer_(observer) {
        for (const ServerId id : cluster_.servers) {
            Recovered initial;
            if (cluster_.initial.contains(id)) initial.configuration = cluster_.initial;
            const Duration off{conditions.clock_error.nanos < 0
                                   ? 0
                                   : static_cast<int64_t>(draw(
                                         static_cast<uint64_t>(conditions.clock_error.nanos) + 1))};
            servers_.push_back(std::make_unique<Server>(id, initial, off));
            start(*servers_.back());
        }
    }

    void run(uint64_t events) {
        for (uint64_t i = 0; i < events; ++i) one_event();
    }

    LogIndex highest_commit() const {
        LogIndex highest;
        for (const auto& s : servers_) {
            if (s->raft) highest = std::max(highest, s->raft->commit_index());
        }
        return highest;
    }
    struct Counts {
        uint64_t deliveries = 0;
        uint64_t restores = 0;
        uint64_t changes_done = 0;
        uint64_t transfers_done = 0;
        uint64_t reads = 0;
        uint64_t lease_reads = 0;
        uint64_t wipes = 0;
        uint64_t committed = 0;  // proposals
        uint64_t fetched = 0;
        Counts& operator+=(const Counts& other) {
            deliveries += other.deliveries;
            restores += other.restores;
            changes_done += other.changes_done;
            transfers_done += other.transfers_done;
            reads += other.reads;
            lease_reads += other.lease_reads;
            wipes += other.wipes;
            committed += other.committed;
            fetched += other.fetched;
            return *this;
        }
    };
    const Counts& counts() const { return counts_; }
    template <class Each>
    void each_log(Each each) const {
        for (const auto& s : servers_) {
            if (s->raft) each(s->id, s->raft->log());
        }
    }

 private:
    struct Server {
        Server(ServerId name, const Recovered& initial, Duration off)
            : id(name), storage(initial), clock_off(off) {}
        const ServerId id;
        std::optional<Raft> raft;
        MemoryStorage storage;
        Output output;
        Duration clock_off;
        uint64_t machine = 0;
        std::string saved;  // the machine's state, for a snapshot
        LogIndex applied;
        bool isolated = false;
        bool disk_failed = false;  // until the next start
    };
    struct InFlight {
        ServerId from;
        ServerId to;
        Message message;
    };

    uint64_t draw(uint64_t bound) { return below(mix(seed_, ++draws_), bound); }
    bool chance(uint64_t of, uint64_t in) { return draw(in) < of; }
    Server& server(ServerId id) {
        return **std::find_if(servers_.begin(), servers_.end(),
                              [&](const auto& s) { return s->id == id; });
    }
    ClockReading reading(const Server& s) const {
        return {now_ + s.clock_off, conditions_.clock_error};
    }

    void one_event() {
        now_ = now_ + microseconds(static_cast<int64_t>(draw(1000)));
        observer_.on_event(++events_, now_);
        Server& any = *servers_[draw(servers_.size())];
        if (chance(conditions_.crash_permille, 1000)) return any.raft ? crash(any) : start(any);
        if (!any.raft && chance(1, 20)) return start(any);
        if (chance(conditions_.isolate_permille, 1000))
            any.isolated = !any.isolated && chance(1, 2);
        if (any.raft && now_ + any.clock_off >= any.output.deadline) return step(any, Wake{});
        if (any.raft && any.storage.pending() > 0 && !any.disk_failed) {
            if (chance(conditions_.fail_permille, 1000)) return fail(any);
            if (chance(conditions_.sync_percent, 100)) return sync(any);
        }
        if (any.raft && ask(any)) return;
        if (!flying_.empty()) deliver();
    }

    // Gives the server a random request. Returns false if there is none.
    bool ask(Server& s) {
        if (chance(conditions_.propose_percent, 100)) {
            std::vector<Payload> commands;
            for (uint64_t count = 1 + draw(3); count > 0; --count) {
                commands.push_back(Payload::copy_of("command " + std::to_string(events_) +
                                                    std::string(draw(40), '.')));
            }
            step(s, Propose{events_, commands});
        } else if (chance(conditions_.read_percent, 100)) {
            step(s, Read{events_});
        } else if (chance(conditions_.transfer_permille, 1000)) {
            step(s, Transfer{events_,
                             chance(1, 2) ? cluster_.servers[draw(servers_.size())] : ServerId()});
        } else if (chance(conditions_.change_permille, 1000)) {
            change(s);
        } else if (chance(conditions_.snapshot_permille, 1000)) {
            step(s, BeginSnapshot{});
        } else {
            return false;
        }
        return true;
    }

    // Requests a random configuration.
    void change(Server& s) {
        if (s.raft->role() != Role::Leader) return;
        Configuration::Members members;
        for (const ServerId id : cluster_.servers) {
            if (chance(1, 3)) continue;
            (chance(1, 5) ? members.learners : members.voters).push_back(id);
        }
        step(s, ChangeMembers{events_, members});
    }

    void deliver() {
        const std::size_t at =
            conditions_.reorder ? draw(std::min<std::size_t>(flying_.size(), 16)) : 0;
        const InFlight message = flying_[at];
        if (!chance(conditions_.repeat_percent, 100)) {
            flying_.erase(flying_.begin() + static_cast<std::ptrdiff_t>(at));
        }
        Server& to = server(message.to);
        if (!to.raft || to.isolated || server(message.from).isolated) return;
        if (chance(conditions_.loss_percent, 100)) return;
        ++counts_.deliveries;
        step(to, Recv{message.from, message.message});
    }

    void start(Server& s) {
        if (is_outside(s) && chance(conditions_.wipe_percent, 100)) {
            ++counts_.wipes;
            s.storage = MemoryStorage(Recovered{});
            observer_.on_wiped(s.id);
        }
        Options options = options_;
        options.id = s.id;
        const Recovered recovered = s.storage.recover().value();
        observer_.on_start(options, recovered);
        s.raft.emplace(Raft::start(options, recovered, mix(seed_, ++starts_), reading(s)));
        s.machine = 0;
        s.applied = LogIndex();
        s.disk_failed = false;
        step(s, Wake{});
    }

    // True if the server is neither in the newest committed configuration nor in any that may
    // follow it. Otherwise other servers may still use an older configuration, and need its vote,
    // which it does not have with an empty disk.
    bool is_outside(const Server& s) const {
        LogIndex committed;
        const Configuration* members = nullptr;
        for (const auto& other : servers_) {
            if (!other->raft) continue;
            const LogIndex at = other->raft->configuration_index();
            if (at == LogIndex() || at > other->raft->commit_index() || at < committed) continue;
            committed = at;
            members = &other->raft->configuration();
        }
        if (members == nullptr || members->contains(s.id)) return false;
        for (const auto& other : servers_) {
            const auto [on_disk, stored] = other->storage.configuration();
            if (on_disk > committed && stored.contains(s.id)) return false;
            if (!other->raft || other->raft->configuration_index() <= committed) continue;
            if (other->raft->configuration().contains(s.id)) return false;
        }
        return true;
    }

    void crash(Server& s) {
        observer_.on_crash(s.id);
        s.raft.reset();
        MemoryStorage::Survivors survivors;
        survivors.whole = draw(s.storage.pending() + 1);
        if (survivors.whole < s.storage.pending()) {
            survivors.parts = draw(s.storage.parts(survivors.whole) + 1);
        }
        s.storage.crash(survivors);
    }

    void sync(Server& s) {
        WriteId upto;
        for (uint64_t count = 1 + draw(s.storage.pending()); count > 0; --count) {
            upto = s.storage.sync_one();
        }
        observer_.on_durable(s.id, upto);
        oldest_write_of(s) = upto.next();
        step(s, Written{upto});
    }
    // Write ids have no gaps, so the oldest unsynced write follows the newest durable one.
    WriteId& oldest_write_of(Server& s) {
        oldest_write_.resize(servers_.size());
        const auto at = std::find_if(servers_.begin(), servers_.end(),
                                     [&](const auto& other) { return other->id == s.id; });
        return oldest_write_[static_cast<std::size_t>(at - servers_.begin())];
    }
    void fail(Server& s) {
        s.disk_failed = true;
        step(s, WriteFailed{std::max(oldest_write_of(s), WriteId(1))});
    }

    // The data of a snapshot: the state of the machine, and padding to make it longer.
    void write_slice(Server& s) {
        const SliceWanted wanted = *s.output.slice_wanted;
        if (wanted.offset == 0) s.saved = std::to_string(s.machine) + std::string(50, '.');
        const std::string part = s.saved.substr(wanted.offset, options_.snapshot_piece_bytes);
        SnapshotSlice slice{wanted.index, wanted.offset, Payload::copy_of(part)};
        slice.last = wanted.offset + part.size() == s.saved.size();
        if (slice.last) slice.digest = hash_bytes(s.saved);
        step(s, slice);
    }

    void step(Server& s, const Input& input) {
        s.raft->step(reading(s), input);
        carry_out(s, input);
        while (s.output.more_to_apply) carry_out(s, Wake{});
        if (s.output.slice_wanted) write_slice(s);
    }

    void carry_out(Server& s, const Input& input) {
        const Raft& raft = *s.raft;
        s.raft->drain(s.output);
        observe_step(observer_, raft, input, s.output, {.clock = reading(s)});
        if (s.output.write.id) s.storage.submit(s.output.write);
        for (Send& send : s.output.sends) {
            if (!fetch(s, send)) continue;
            observer_.on_send(s.id, send);
            flying_.push_back(InFlight{s.id, send.to, send.message});
        }
        if (flying_.size() > 400) flying_.erase(flying_.begin(), flying_.begin() + 100);
        if (s.output.restore) restore(s, *s.output.restore);
        for (LogIndex i = s.output.apply_from; i <= s.output.apply_upto; i = i.next()) {
            const Entry& entry = raft.log().entry_at(i);
            s.applied = i;
            s.machine = mix(s.machine, entry.payload.digest());
            observer_.on_apply(s.id, {i, entry, false, s.machine});
        }
        count(s.output);
    }

    // Reads from storage what the core left out of the message. Returns false if it is no longer
    // there.
    bool fetch(Server& s, Send& send) {
        if (send.entries_to_fetch > 0) {
            auto& message = std::get<AppendEntries>(send.message);
            const auto found =
                s.storage.read_entries(message.prev_log_index.next(), send.entries_to_fetch);
            if (!found || found->size() != send.entries_to_fetch) return false;
            ++counts_.fetched;
            message.entries = *found;
            send.entries_to_fetch = 0;
        }
        if (send.bytes_to_fetch > 0) {
            auto& message = std::get<InstallSnapshot>(send.message);
            const auto found = s.storage.read_snapshot(message.meta.index(),
                                                       {message.offset, send.bytes_to_fetch});
            if (!found) return false;
            message.data = *found;
            send.bytes_to_fetch = 0;
        }
        return true;
    }

    void restore(Server& s, const SnapshotMeta& meta) {
        ++counts_.restores;
        s.applied = meta.index();
        const auto data = s.storage.read_snapshot(meta.index(), {0, meta.bytes});
        s.machine = std::stoull(std::string(data->bytes()));
        observer_.on_restored(s.id, meta, s.machine);
    }

    void count(const Output& output) {
        for (const ChangeDone& done : output.changes) {
            counts_.changes_done += done.status == ChangeStatus::Done ? 1 : 0;
        }
        for (const TransferDone& done : output.transfers) {
            counts_.transfers_done += done.status == TransferStatus::Done ? 1 : 0;
        }
        for (const ReadDone& done : output.reads) {
            counts_.reads += done.ok ? 1 : 0;
            counts_.lease_reads += done.ok && done.by_lease ? 1 : 0;
        }
        for (const Outcome& outcome : output.outcomes) {
            counts_.committed += outcome.kind == OutcomeKind::Committed ? 1 : 0;
        }
    }

    const Cluster cluster_;
    const Options options_;
    const uint64_t seed_;
    const Conditions conditions_;
    Observer& observer_;
    std::vector<std::unique_ptr<Server>> servers_;
    std::vector<WriteId> oldest_write_;  // by position: the oldest write that is not durable
    std::deque<InFlight> flying_;
    Instant now_;
    Counts counts_;
    uint64_t draws_ = 0;
    uint64_t starts_ = 0;  // every start has its own seed, so that contexts are never reused
    uint64_t events_ = 0;
};

}  // namespace wavetank

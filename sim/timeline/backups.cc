// Polls the download, and replaces all disks by those of a new cluster.
#include "sim/timeline/backups.h"

#include <fmt/format.h>

#include "core/backup/founding.h"
#include "core/base/check.h"
#include "sim/setup/start.h"

namespace wavetank {
namespace {

constexpr Duration kBackupPoll = milliseconds(1);

}  // namespace

void Backups::begin(const MakeBackup& backup, const Done& done) {
    making_ = Making{.began = parts_.world.now(), .within = backup.within};
    for (uint32_t i = 0; i < parts_.world.servers() && !parts_.setup.beyond_limit; ++i) {
        const Node& node = parts_.world.node(i);
        if (node.running()) making_->committed = std::max(making_->committed, node.facts().commit);
    }
    parts_.agenda.at(parts_.world.now(), [this, done] { download(done); });
}

// Asks whoever leads, and asks again if there is no answer within an election timeout.
void Backups::download(const Done& done) {
    World& world = parts_.world;
    Making& making = making_.value();
    const ClientReply* reply = making.request != 0 ? world.answer_to(making.request) : nullptr;
    if (reply != nullptr && reply->status == ReplyStatus::Ok) {
        if (const auto error = making.download.take(reply->body)) {
            return done("the backup has failed: " + error->message);
        }
    }
    if (making.download.done()) {
        if (const LogIndex last = making.download.state().last.index; last < making.committed) {
            return done(fmt::format("the backup ends with entry {}, but {} was committed before",
                                    last.value(), making.committed.value()));
        }
        backup_ = Made{std::move(making.download.state()), making.began};
        return done("");
    }
    if (world.now() - making.began >= making.within) {
        return done(fmt::format("the backup is not complete after {}", to_string(making.within)));
    }
    const bool waits = making.request != 0 && reply == nullptr &&
                       world.now() - making.asked_at < parts_.setup.options.election_timeout_max;
    if (!waits) {
        const Download::Request request = making.download.next();
        const std::optional<uint32_t> leader = current_leader(world);
        making.request = leader ? world.ask(*leader, request.kind, request.body) : 0;
        making.asked_at = world.now();
    }
    parts_.agenda.at(world.now() + kBackupPoll, [this, done] { download(done); });
}

void Backups::begin(const RestoreBackup& /*restore*/, const Done& done) {
    const auto restore = [this]() -> std::string {
        if (!backup_) return "there is no backup; make one before, and after the last recover";
        for (uint32_t i = 0; i < parts_.world.servers(); ++i) parts_.world.crash(i);
        if (parts_.real != nullptr) {
            return begin_real_cluster(parts_.real->restore(backup_->state, backup_->began),
                                      initial_members(parts_.setup));
        }
        begin_cluster(backup_->state, initial_members(parts_.setup), Term(),
                      {.complete_until = backup_->began});
        return "";
    };
    without_clients(restore, done);
}

void Backups::begin(const Recover& recover, const Done& done) {
    const std::vector<uint32_t> targets = parts_.faults.resolve(recover.target);
    without_clients(
        [this, targets] { return targets.empty() ? "" : recover_from(targets.front()); }, done);
}

void Backups::without_clients(const std::function<std::string()>& then, const Done& done) {
    const bool were_running = parts_.clients.running();
    parts_.clients.run(false);
    await_quiet([this, then, done, were_running] {
        const std::string problem = then();
        parts_.clients.run(were_running);
        done(problem);
    });
}

void Backups::await_quiet(const std::function<void()>& then) {
    parts_.agenda.at(parts_.world.now() + kBackupPoll,
                     [this, then] { parts_.clients.quiet() ? then() : await_quiet(then); });
}

std::string Backups::recover_from(uint32_t position) {
    World& world = parts_.world;
    for (uint32_t i = 0; i < world.servers(); ++i) world.crash(i);
    const Node& node = world.node(position);
    const std::string server = fmt::format("server {}", node.id().value());
    if (node.disk_state() != DiskState::Sound) {
        return fmt::format("the disk of {} is {}", server, words_of(node.disk_state()));
    }
    if (!node.may_lead()) return server + " has priority 0, so it cannot be the only voter";
    if (parts_.real != nullptr) {
        backup_.reset();
        return begin_real_cluster(parts_.real->recover_from(position),
                                  Configuration::of_voters({node.id()}));
    }
    const Recovered disk = node.storage().recover().value();
    Payload snapshot;
    if (disk.snapshot) {
        snapshot =
            node.storage().read_snapshot(disk.snapshot->index(), {0, disk.snapshot->bytes}).value();
    }
    ReplicatedState state(parts_.setup.machine());
    Successor successor;
    const auto note = [&](LogIndex index, const Entry& entry, bool executed) {
        const auto command =
            executed ? decode_session_command(entry.payload.bytes()) : std::nullopt;
        const std::string* reply =
            command ? state.sessions().find(command->session, command->sequence).reply : nullptr;
        successor.replayed.push_back({index, entry, executed, reply != nullptr ? reply->size() : 0,
                                      state.sessions().time()});
    };
    const Result<SavedState> saved = replay(disk, snapshot.bytes(), state, note);
    if (!saved.ok())
        return fmt::format("cannot recover from {}: {}", server, saved.error().message);
    const uint64_t last = disk.base.index.value() + disk.entries.size();
    if (saved.value().last.index.value() != last) {
        return fmt::format("the recovery ends with entry {}, but {} has entries up to {}",
                           saved.value().last.index.value(), server, last);
    }
    backup_.reset();  // the oracles follow one line of clusters only
    begin_cluster(saved.value(), Configuration::of_voters({node.id()}),
                  disk.hard_state.current_term, std::move(successor));
    return "";
}

void Backups::begin_cluster(const SavedState& state, const Configuration& members, Term after_term,
                            Successor successor) {
    const Recovered founder = founder_of({++clusters_, members, after_term}, state);
    ReplicatedState loaded(parts_.setup.machine());
    const bool state_can_be_loaded = !load_saved(state, loaded);
    CHECK(state_can_be_loaded);
    successor.snapshot = founder.snapshot.value();
    successor.machine_digest = loaded.digest();
    World& world = parts_.world;
    if (world.observer() != nullptr) world.observer()->on_new_cluster(successor);
    world.begin_cluster(founder, Payload::copy_of(state.data));
    parts_.clients.forget_sessions();
    parts_.faults.start_new_cluster();
}

// Clients would notice a loss only in what they happen to read, so the states are compared.
std::string Backups::begin_real_cluster(const std::optional<RealServers::Founding>& founding,
                                        const Configuration& members) {
    if (!founding) return "";  // the run ends with the problem of its servers
    const auto& [state, complete_until, on_disks] = *founding;
    ReplicatedState loaded(parts_.setup.machine());
    if (const auto error = load_saved(state, loaded)) return error->message;
    for (const SavedState& written : on_disks) {
        ReplicatedState first(parts_.setup.machine());
        if (!load_saved(written, first) && first.digest() == loaded.digest()) continue;
        return fmt::format("the new cluster does not begin with the state after entry {}",
                           state.last.index.value());
    }
    const auto lacks = [&loaded](SessionId session, uint64_t sequence) {
        return loaded.sessions().find(session, sequence).verdict ==
               SessionTable::Lookup::Verdict::New;
    };
    World& world = parts_.world;
    if (world.observer() != nullptr) {
        world.observer()->on_new_cluster({.complete_until = complete_until, .lacks = lacks});
    }
    world.begin_cluster(members, state.last.index);
    parts_.clients.forget_sessions();
    parts_.faults.start_new_cluster();
    return "";
}

}  // namespace wavetank

// Polls the download, and replaces all disks by those of a new cluster.
#include "sim/timeline/backups.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "core/backup/store_commands.h"
#include "core/env/request_id.h"
#include "sim/disk/node_disk.h"
#include "sim/disk/recovered_difference.h"
#include "sim/record/oracles.h"
#include "sim/setup/start.h"

namespace wavetank {
namespace {

constexpr Duration kBackupPoll = milliseconds(1);

// Simulated states are small. So the pieces are, too, and a command may need several commits.
std::size_t piece_bytes_for(uint64_t state_bytes, uint64_t bits) {
    return 1 + state_bytes / (1 + below(bits, 40));
}

// Requires that the disk is fit for a recovery, so an error is a violation.
Result<SavedState> judge_replay(ServerId server, Result<SavedState> saved, LogIndex last) {
    if (!saved.ok())
        return Error{phrase("cannot recover from server {}: {}", server, saved.error().message)};
    if (saved.value().last.index == last) return saved;
    return Error{phrase("the recovery ends with entry {}, but server {} has entries up to {}",
                        saved.value().last.index, server, last)};
}

}  // namespace

void Backups::begin(const MakeBackup& backup, const Done& done) {
    making_ =
        Making{.began = parts_.world.now(), .progress_at = parts_.world.now(), .step = backup};
    if (!may_have_lost_answers()) making_->committed = parts_.world.highest_applied();
    for (uint32_t i = 0; i < parts_.world.servers() && !parts_.setup.beyond_limit; ++i) {
        const Node& node = parts_.world.node(i);
        if (node.running()) making_->committed = std::max(making_->committed, node.facts().commit);
    }
    parts_.agenda.at(parts_.world.now(), [this, done] { download(done); });
}

// A violation breaks a safety rule. Unless that is a known failure, it also fails its step.
void Backups::end_step(const std::string& problem, const Done& done) {
    if (std::exchange(violation_, {}).empty()) return done(problem);
    const bool is_known = std::ranges::any_of(
        parts_.setup.known_failures,
        [&](const KnownFailure& known) { return known.covers(kBackupTruth, problem); });
    done(is_known ? "" : problem);
    parts_.findings.report(kBackupTruth, problem);
}

// The operator's commands are no input of a server. If one crashes, this is the last line before.
void Backups::announce(ServerId server, const std::string& work) {
    if (!parts_.world.tracing()) return;
    parts_.world.trace({.kind = TraceKind::Fault, .server = server, .fault = FaultKind::Request},
                       "the operator runs " + work);
}

bool Backups::may_have_lost_answers() const {
    const auto puts_back = [](const Step& step) {
        const auto* disk = step.action ? std::get_if<ChangeDisk>(&*step.action) : nullptr;
        return disk != nullptr && disk->change.kind == DiskChangeKind::Restore;
    };
    return parts_.setup.beyond_limit || std::ranges::any_of(parts_.setup.timeline, puts_back);
}

// The sessions in a backup tell which commands it has. They forget request ids and closed sessions,
// so its last index is compared, too.
std::string Backups::judge(const Making& making, const SavedState& backup) const {
    ReplicatedState state(parts_.setup.machine());
    if (const auto error = load_saved(backup, state)) return error->message;
    const std::vector<Operation>& history = parts_.clients.history().operations();
    const std::size_t first = may_have_lost_answers() ? history.size() : earlier_operations_;
    for (const Operation& operation : std::span(history).subspan(first)) {
        const bool is_owed = operation.outcome == OperationOutcome::Ok && operation.session &&
                             operation.completed_at < making.began;
        if (!is_owed || has_request_id(operation.session)) continue;
        const auto known = state.sessions().find(operation.session, operation.sequence).verdict;
        if (known != SessionTable::Lookup::Verdict::New &&
            operation.session.value() <= backup.last.index.value()) {
            continue;
        }
        return fmt::format(
            "the backup lacks \"{}\" of client {}, which was answered before it began",
            words_of_command(operation.command.body), operation.client.value());
    }
    if (backup.last.index >= making.committed) return "";
    return fmt::format("the backup ends with entry {}, but {} was committed before",
                       backup.last.index.value(), making.committed.value());
}

// Asks whoever leads, and asks again if there is no answer within an election timeout.
void Backups::download(const Done& done) {
    World& world = parts_.world;
    Making& making = making_.value();
    const ClientReply* reply =
        making.request != 0 ? world.admin_requests().answer_to(making.request) : nullptr;
    if (reply != nullptr && reply->status == ReplyStatus::Ok) {
        making.progress_at = world.now();
        if (const auto error = making.download.take(reply->body)) {
            return done("the backup has failed: " + error->message);
        }
    }
    if (making.download.done()) {
        const std::string problem = judge(making, making.download.state());
        backups_.push_back({std::move(making.download.state()), making.began});
        return end_step(violation(problem), done);
    }
    const bool refused = reply != nullptr && reply->status == ReplyStatus::Refused;
    if (refused) making.refusal = ": " + reply->body;
    const Duration limit = making.step.within.value_or(stuck_time(parts_.setup));
    const bool is_late =
        world.now() >= (making.step.within ? making.began : making.progress_at) + limit;
    const bool is_endless = world.now() >= making.began + limit * kPeriodsOfProgressMax;
    if (making.step.may_fail && (refused || is_late || is_endless)) return done("");
    if (is_late || is_endless) {
        if (!is_late)
            parts_.findings.unknown(kTimelineRule,
                                    "the backup does not end; give it a bound with within");
        return done(!is_late ? ""
                             : fmt::format("the backup is not complete after {}{}",
                                           to_string(limit), making.refusal));
    }
    const bool waits = making.request != 0 && reply == nullptr &&
                       world.now() - making.asked_at < parts_.setup.options.election_timeout_max;
    if (!waits) {
        const Download::Request request = making.download.next();
        const std::optional<uint32_t> leader = current_leader(world);
        making.request = leader ? world.ask(*leader, request.kind, request.body) : 0;
        making.asked_at = world.now();
    }
    parts_.agenda.at(world.now() + parts_.setup.operator_pause.value_or(kBackupPoll),
                     [this, done] { download(done); });
}

void Backups::begin(const RestoreBackup& restore, const Done& done) {
    without_clients([this, restore] { return this->restore(restore); }, done);
}

std::string Backups::restore(const RestoreBackup& step) {
    if (backups_.size() < (step.older ? 2U : 1U)) {
        if (step.may_fail) return "";
        return fmt::format("there is no {}backup; make one before, and after the last recover",
                           step.older ? "older " : "");
    }
    if (step.older) backups_.pop_back();
    const Made& backup = backups_.back();
    recovered_ = false;
    for (uint32_t i = 0; i < parts_.world.servers(); ++i) parts_.world.crash(i);
    announce({}, phrase("restore with the backup up to entry {}", backup.state.last.index));
    const Configuration members = initial_members(parts_.setup);
    if (parts_.real != nullptr) {
        return begin_real_cluster(parts_.real->restore(backup.state, backup.began), members);
    }
    highest_term_ = highest_term();
    ++clusters_;
    const auto command = [this, state = backup.state](ServerId server) {
        return restore_command(server, state);
    };
    for (const ServerId server : members.all()) {
        if (!parts_.world.disk_of(server.value() - 1).run(command(server)))
            return violation(phrase("restore fails on the new disk of server {}", server));
    }
    return begin_cluster(backup.state,
                         restored_cluster(clusters_, members, backup.state, operator_clock()),
                         {.complete_until = backup.began}, command);
}

// `backup` must outlive the command.
DiskCommand Backups::restore_command(ServerId server, const SavedState& backup) const {
    const NewCluster cluster =
        restored_cluster(clusters_, initial_members(parts_.setup), backup, operator_clock());
    const auto work = [this, server, cluster, &backup](Store& store, const Recovered& disk,
                                                       uint64_t bits) -> std::optional<Error> {
        const Result<bool> done =
            restore_store({server, store, disk, piece_bytes_for(backup.data.size(), bits)}, cluster,
                          backup, *parts_.setup.machine());
        if (!done.ok()) return done.error();
        return done.value() ? std::nullopt : std::optional(Error{"it has the data of a server"});
    };
    return {"restore", StoreStart::Join, cluster.number, cluster.members, work};
}

void Backups::begin(const Recover& recover, const Done& done) {
    const std::vector<uint32_t> targets = parts_.faults.resolve(recover.target);
    const auto carry_out = [this, targets, recover]() -> std::string {
        if (targets.empty()) return "";
        if (recover.again) return recover_again(targets.front(), recover);
        return recover_from(targets.front(), recover);
    };
    without_clients(carry_out, done);
}

// The oracles follow one cluster. So a second one is not started, but is the failure of this step.
std::string Backups::recover_again(uint32_t position, const Recover& step) {
    OtherServers others{.old_number = clusters_ - 1, .new_number = clusters_};
    ServerId member;
    for (uint32_t i = 0; i < parts_.world.servers() && recovered_; ++i) {
        const Node& node = parts_.world.node(i);
        if (i == position || !node.running() || node.paused()) continue;
        const Network& network = parts_.world.network();
        if (network.is_cut({position, i}) || network.is_cut({i, position})) continue;
        others.of_new.push_back(node.replica().status());
        if (node.facts().last) member = node.id();
    }
    if (!member)
        return step.may_fail ? ""
                             : "no other server of a recovered cluster runs and can be reached, so "
                               "nothing would prevent a split";
    if (refuse_recovery(others)) return "";
    return violation(
        fmt::format("server {} is recovered, too, although server {} runs in the recovered "
                    "cluster; now there are two clusters with one number",
                    position + 1, member.value()));
}

void Backups::without_clients(const std::function<std::string()>& then, const Done& done) {
    const bool were_running = parts_.clients.running();
    parts_.clients.run(false);
    await_quiet([this, then, done, were_running] {
        const std::string problem = then();
        parts_.clients.run(were_running);
        end_step(problem, done);
    });
}

void Backups::await_quiet(const std::function<void()>& then) {
    parts_.agenda.at(parts_.world.now() + kBackupPoll,
                     [this, then] { parts_.clients.quiet() ? then() : await_quiet(then); });
}

std::string Backups::why_unfit(uint32_t position) const {
    const Node& node = parts_.world.node(position);
    const std::string server = fmt::format("server {}", node.id().value());
    if (node.disk_state() != DiskState::Sound) {
        return fmt::format("the disk of {} is {}", server, words_of(node.disk_state()));
    }
    if (!node.may_lead()) return server + " has priority 0, so it cannot be the only voter";
    if (parts_.real != nullptr || node.storage().last_index()) return "";
    return fmt::format("cannot recover from {}: it has no entries", server);
}

std::string Backups::recover_from(uint32_t position, const Recover& step) {
    World& world = parts_.world;
    const Node& node = world.node(position);
    const bool ran = node.running();
    if (step.may_fail) world.crash(position);
    if (step.may_fail && !why_unfit(position).empty()) {
        if (ran) parts_.faults.try_disk(position);
        return "";
    }
    for (uint32_t i = 0; i < world.servers(); ++i) world.crash(i);
    if (std::string why = why_unfit(position); !why.empty()) return why;
    const std::string server = fmt::format("server {}", node.id().value());
    announce(node.id(), "recover on the disk of " + server);
    recovered_ = true;
    backups_.clear();  // the oracles follow one line of clusters only
    if (parts_.real != nullptr) {
        return begin_real_cluster(parts_.real->recover_from(position),
                                  Configuration::of_voters({node.id()}));
    }
    highest_term_ = highest_term();
    const NewCluster cluster = recovered_cluster(
        ++clusters_, node.id(), node.storage().hard_state().current_term, operator_clock());
    Successor successor;
    const Result<SavedState> saved = run_recover(position, successor);
    if (!saved.ok()) return violation(saved.error().message);
    return begin_cluster(saved.value(), cluster, std::move(successor), {});
}

// Returns the state that the command has saved, or the violation.
Result<SavedState> Backups::run_recover(uint32_t position, Successor& successor) {
    const ServerId id = parts_.world.node(position).id();
    const LogIndex last = parts_.world.node(position).storage().last_index();
    Result<SavedState> saved = Error{"its storage cannot be opened"};
    const auto work = [&](Store& store, const Recovered& disk,
                          uint64_t bits) -> std::optional<Error> {
        ReplicatedState state(parts_.setup.machine());
        successor.replayed.clear();
        const auto note = [&](LogIndex index, const Entry& entry, bool executed) {
            const auto command =
                executed ? decode_session_command(entry.payload.bytes()) : std::nullopt;
            const std::string* reply =
                command ? state.sessions().find(command->session, command->sequence).reply
                        : nullptr;
            successor.replayed.push_back({index, entry, executed,
                                          reply != nullptr ? reply->size() : 0,
                                          state.sessions().time()});
        };
        StoppedServer server{id, store, disk,
                             piece_bytes_for(disk.snapshot ? disk.snapshot->bytes : 0, bits)};
        saved = replay_store(server, state, note);
        if (!saved.ok()) return saved.error();
        server.piece_bytes = piece_bytes_for(saved.value().data.size(), bits);
        const Result<NewCluster> done =
            recover_store(server, clusters_, saved.value(), state.machine(), operator_clock());
        return done.ok() ? std::nullopt : std::optional(done.error());
    };
    const bool done =
        parts_.world.disk_of(position).run({.name = "recover", .cluster = clusters_, .work = work});
    if (!done && saved.ok()) saved = Error{"its disk is not usable afterwards"};
    return judge_replay(id, std::move(saved), last);
}

// The trial is for Wavetank's code. Another application need not be able to save its state in a
// run that never asks for that.
void Backups::try_recoveries() {
    World& world = parts_.world;
    if (!parts_.setup.oracles || !parts_.setup.system.can().shows_core || parts_.real != nullptr ||
        parts_.setup.machine()->application_name() != kKeyValueName)
        return;
    const Term highest = highest_term();
    for (uint32_t i = 0; i < world.servers(); ++i) {
        const Node& node = world.node(i);
        const std::string problem = why_unfit(i).empty() ? try_recovery(node, highest) : "";
        if (problem.empty()) continue;
        announce(node.id(), phrase("recover on a copy of the disk of server {}", node.id()));
        parts_.findings.report(kBackupTruth, "in a trial on a copy of the disk of server {}: {}",
                               node.id(), problem);
    }
}

// Returns the problem. Only a scenario's initial state can be further ahead than kTermsLeftOut.
std::string Backups::try_recovery(const Node& node, Term highest) {
    ReplicatedState state(parts_.setup.machine());
    const Result<Recovered> disk = node.storage().recover();
    if (!disk.ok()) return disk.error().message;
    Payload snapshot;
    if (const std::optional<SnapshotMeta>& meta = disk.value().snapshot)
        snapshot = node.storage().read_snapshot(meta->index(), {0, meta->bytes}).value();
    const Result<SavedState> saved = judge_replay(
        node.id(), replay(disk.value(), snapshot.bytes(), state), node.storage().last_index());
    if (!saved.ok()) return saved.error().message;
    const Term term = node.storage().hard_state().current_term;
    const NewCluster cluster = recovered_cluster(clusters_ + 1, node.id(), term, operator_clock());
    const Result<uint64_t> digest =
        judge_founder(saved.value(), founder_of(cluster, saved.value()),
                      highest.value() - term.value() > kTermsLeftOut ? term : highest);
    if (!digest.ok()) return digest.error().message;
    const LogIndex last = saved.value().last.index;
    const bool has_applied_all =
        node.running() && node.storage().pending() == 0 && node.facts().applied == last;
    if (digest.value() == (has_applied_all ? node.machine_digest() : state.digest())) return "";
    return phrase("the new cluster does not begin with the state after entry {}", last);
}

Term Backups::highest_term() const {
    Term highest = highest_term_;
    for (uint32_t i = 0; i < parts_.world.servers(); ++i)
        highest = std::max(highest, parts_.world.node(i).storage().hard_state().current_term);
    return highest;
}

// Returns the digest of the state with which the new cluster begins, or the violation.
Result<uint64_t> Backups::judge_founder(const SavedState& state, const Recovered& founder,
                                        Term highest) const {
    if (founder.hard_state.current_term < highest) {
        return Error{
            phrase("the new cluster begins with term {}, but an earlier one has reached term {}; "
                   "so terms are no fencing tokens",
                   founder.hard_state.current_term, highest)};
    }
    ReplicatedState loaded(parts_.setup.machine());
    if (!load_saved(state, loaded)) return loaded.digest();
    return Error{
        phrase("the state up to entry {}, which the operator's command has saved for the new "
               "cluster, cannot be loaded",
               state.last.index)};
}

Instant Backups::operator_clock() const {
    constexpr Duration kFrom1970 = seconds(1'000'000'000);
    return parts_.world.now() + kFrom1970 + waited_;
}

// Requires that the commands have run on the disks of the members.
std::string Backups::begin_cluster(const SavedState& state, const NewCluster& cluster,
                                   Successor successor, World::Founding again) {
    const Recovered founder = founder_of(cluster, state);
    for (const ServerId server : cluster.members.all()) {
        const Result<Recovered> disk = parts_.world.node(server.value() - 1).storage().recover();
        const std::string wrong =
            disk.ok() ? differing_parts({disk.value(), founder}) : disk.error().message;
        if (wrong.empty()) continue;
        return violation(
            phrase("the command has not left the first state of the new cluster on the disk of "
                   "server {}; the difference is in: {}",
                   server, wrong));
    }
    waited_ = waited_ + wait_after_founding(cluster, operator_clock());
    const Result<uint64_t> digest = judge_founder(state, founder, highest_term_);
    if (!digest.ok()) return violation(digest.error().message);
    successor.snapshot = founder.snapshot.value();
    successor.machine_digest = digest.value();
    World& world = parts_.world;
    if (world.observer() != nullptr) world.observer()->on_new_cluster(successor);
    world.begin_cluster(founder, std::move(again));
    earlier_operations_ = parts_.clients.history().operations().size();
    parts_.clients.forget_sessions();
    parts_.faults.start_new_cluster();
    return "";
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
        return violation(fmt::format("the new cluster does not begin with the state after entry {}",
                                     state.last.index.value()));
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
    earlier_operations_ = parts_.clients.history().operations().size();
    parts_.clients.forget_sessions();
    parts_.faults.start_new_cluster();
    return "";
}

}  // namespace wavetank

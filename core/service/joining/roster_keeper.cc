// A thread compares the roster with what was saved, ten times in a second.
#include "core/service/joining/roster_keeper.h"

#include <chrono>

#include "core/process/durable_file.h"

namespace wavetank {
namespace {

constexpr std::chrono::milliseconds kKeeperInterval(100);
// A server that is a voter reports its address at every tenth look.
constexpr uint64_t kLooksPerReport = 10;

}  // namespace

RosterKeeper::RosterKeeper(Setup setup, Deployment file)
    : setup_(std::move(setup)), files_(setup_.data) {
    const Result<RosterFiles::Joined> joined = files_.joined(file.cluster);
    if (joined.ok()) {
        saved_joined_ = joined.value();
    } else {
        setup_.log(joined.error().message + "; running servers will report their addresses again");
    }
    roster_ = std::make_shared<Roster>(saved_joined_);
    roster_->forget(setup_.self);  // the directory may have been copied from another server
    set_file(std::move(file));
}

RosterKeeper::~RosterKeeper() {
    if (!thread_.joinable()) return;
    {
        const std::lock_guard lock(mutex_);
        ended_ = true;
    }
    end_.notify_one();
    thread_.join();
    save();
}

Deployment RosterKeeper::file() const {
    const std::lock_guard lock(mutex_);
    return file_;
}

Deployment RosterKeeper::current() const {
    Deployment current = file();
    for (const auto& [id, joined] : roster_->joined()) place_server(current, id, joined.address);
    return current;
}

void RosterKeeper::set_file(Deployment file) {
    const std::lock_guard lock(mutex_);
    file_ = file;
    file.tls.clear();  // a path on this host
    roster_->set_file({.servers = addresses_of(file),
                       .text = print_deployment(file),
                       .of_operator = !setup_.by_discovery});
}

std::optional<Error> RosterKeeper::prepare() const {
    if (!setup_.by_discovery || files_.has_database()) return std::nullopt;
    if (auto error = create_durable_folders(setup_.data)) return error;
    return files_.save(JoinStage::Admitted);
}

std::optional<Error> RosterKeeper::start(bool had_log, std::function<void()> changed) {
    if (setup_.by_discovery) {
        if (auto error = files_.save_copy(file())) return error;
        saved_copy_ = print_deployment(file());
        joined_server_ =
            std::make_unique<JoinedServer>(JoinedServer::Setup{.self = setup_.self,
                                                               .files = files_,
                                                               .credentials = setup_.credentials,
                                                               .had_log = had_log,
                                                               .log = setup_.log});
    }
    thread_ = std::thread([this, changed = std::move(changed)] { run(changed); });
    return std::nullopt;
}

void RosterKeeper::run(const std::function<void()>& changed) {
    for (uint64_t look = 0;; ++look) {
        const bool reports =
            joined_server_ && (joined_server_->joining() || look % kLooksPerReport == 0);
        if (reports) set_file(joined_server_->report(current(), file()));
        if (save() || reports) changed();
        std::unique_lock lock(mutex_);
        if (end_.wait_for(lock, kKeeperInterval, [this] { return ended_; })) return;
    }
}

// Writes what has changed. True if the joined servers are not those that were saved before.
bool RosterKeeper::save() {
    std::optional<Error> problem;
    const RosterFiles::Joined joined = roster_->joined();
    const bool differs = joined != saved_joined_;
    if (differs) {
        problem = files_.save(file().cluster, joined);
        if (!problem) saved_joined_ = joined;
    }
    const std::string copy = setup_.by_discovery ? print_deployment(file()) : "";
    if (!problem && copy != saved_copy_) {
        problem = files_.save_copy(file());
        if (!problem) saved_copy_ = copy;
    }
    if (problem && problem->message != problem_) setup_.log(problem->message + "; trying again");
    problem_ = problem ? problem->message : "";
    return differs;
}

}  // namespace wavetank

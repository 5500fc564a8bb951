// The server's thread leaves the change here, and a lane of the chunk service leaves the verdict.
#include "tools/applications/files/chunks/chunk_guard.h"

#include <fmt/format.h>

#include <algorithm>

#include "tools/applications/files/chunks/chunk.h"
#include "tools/applications/files/chunks/chunk_list.h"

namespace wavetank {
namespace {

constexpr Duration kCensusPause = milliseconds(100);
// A change is refused when no further copy was found for this time. Clients wait for ten seconds.
constexpr Duration kStall = seconds(6);
// The removal of members that do not run waits at most this long.
constexpr std::chrono::seconds kDeadWait(3);
// The leader has dropped a change about which it has not asked for this time.
constexpr std::chrono::seconds kDropped(5);

// The members that leave, and the voters that become learners.
std::vector<ServerId> leaving_in(const MembersChange& change) {
    std::vector<ServerId> leaving = change.from.all();
    std::erase_if(leaving, [&](ServerId id) {
        return change.from.is_voter(id) ? change.to.is_voter(id) : change.to.contains(id);
    });
    return leaving;
}

std::vector<ServerId> new_voters_in(const MembersChange& change) {
    std::vector<ServerId> voters = change.to.voters();
    std::erase_if(voters, [&](ServerId id) { return change.from.is_voter(id); });
    return voters;
}

}  // namespace

// Finds out which servers have which chunks, for one change.
class ChunkGuard::Census {
 public:
    Census(ChunkGuard& guard, ClientLoop::Lane& lane, const Means& means, MembersChange change)
        : guard_(guard),
          lane_(lane),
          means_(means),
          change_(std::move(change)),
          leaving_(leaving_in(change_)),
          new_voters_(new_voters_in(change_)) {}

    // Nothing if the leader no longer waits for the change. Suspends.
    std::optional<GuardVerdict> take(ClientSession& session);

 private:
    bool still_wanted();
    std::string look(ClientSession& session);
    bool is_safe(const ListedChunk& chunk);
    bool is_lost(const std::string& chunk);
    void rescue(const std::string& chunk);
    bool has(ServerId server, const std::string& chunk);
    RemoteChunks* remote(ServerId server);
    bool is_down(ServerId server) const {
        return change_.from.contains(server) && !change_.running.contains(server);
    }
    std::string words_of_lack(std::size_t unsafe) const;

    ChunkGuard& guard_;
    ClientLoop::Lane& lane_;
    const Means& means_;
    MembersChange change_;
    const std::vector<ServerId> leaving_;
    const std::vector<ServerId> new_voters_;
    std::map<std::string, std::set<ServerId>> holders_;  // verified
    std::optional<std::set<std::string>> first_;         // the stored chunks at the first look
    Instant progress_;                                   // when a copy of one of these was found

    // Of the present look:
    std::string places_;
    std::map<ServerId, std::unique_ptr<RemoteChunks>> remotes_;
    std::map<ServerId, std::string> silent_;  // with the reason
    std::map<ServerId, std::set<std::string>> lacking_;
    std::size_t lost_ = 0;
};

std::optional<GuardVerdict> ChunkGuard::Census::take(ClientSession& session) {
    progress_ = lane_.now();
    for (bool told = false;; told = true) {
        const bool last = lane_.now() >= progress_ + kStall;
        const Instant before = progress_;
        const std::string lack = look(session);
        if (!still_wanted()) return std::nullopt;
        if (lack.empty()) break;
        if (last && progress_ == before) {
            return GuardVerdict{.kind = GuardVerdict::Kind::Refuse,
                                .why = lack + ". See `status`, and ask again"};
        }
        if (!told) means_.log("a membership change waits: " + lack);
        lane_.rest(kCensusPause);
    }
    if (lost_ > 0) {
        means_.log(
            fmt::format("the members change, although no running member has {} chunks", lost_));
    }
    return GuardVerdict{.kind = GuardVerdict::Kind::Allow};
}

bool ChunkGuard::Census::still_wanted() {
    const std::optional<MembersChange> open = guard_.open_change();
    if (!open || open->number != change_.number) return false;
    change_.running = open->running;
    return true;
}

// Says what is missing; empty if nothing is.
std::string ChunkGuard::Census::look(ClientSession& session) {
    const std::optional<std::string> places = session.call(true, "places");
    const auto chunks = places ? list_chunks(session) : std::nullopt;
    if (!chunks) return "the catalogue of files cannot be read";
    places_ = *places;
    remotes_.clear();
    silent_.clear();
    lacking_.clear();
    lost_ = 0;
    if (!first_) {
        first_.emplace();
        for (const ListedChunk& chunk : *chunks) {
            if (chunk.stored) first_->insert(chunk.name);
        }
    }
    std::size_t unsafe = 0;
    for (const ListedChunk& chunk : *chunks) {
        if (!still_wanted()) return "the change is no longer wanted";
        if (is_chunk_name(chunk.name) && !is_safe(chunk)) ++unsafe;
    }
    return unsafe == 0 ? "" : words_of_lack(unsafe);
}

bool ChunkGuard::Census::is_safe(const ListedChunk& chunk) {
    const std::vector<ServerId>& voters = change_.to.voters();
    const auto holds = [&](ServerId id) { return has(id, chunk.name); };
    if (!first_->contains(chunk.name)) {
        // Uploads may never pause, so a chunk that is newer than the request only has to survive.
        if (leaving_.empty() || std::any_of(voters.begin(), voters.end(), holds)) return true;
        rescue(chunk.name);
        return std::any_of(voters.begin(), voters.end(), holds) || is_lost(chunk.name);
    }
    const std::size_t needed = leaving_.empty() ? 0 : voters.size() / 2 + 1;
    const bool caught_up = std::all_of(new_voters_.begin(), new_voters_.end(), holds);
    std::size_t copies = 0;
    for (const ServerId id : voters) {
        if (copies < needed && holds(id)) ++copies;
    }
    if (caught_up && copies >= needed) return true;
    if (!is_lost(chunk.name)) return false;
    ++lost_;
    return true;
}

// True if no member that runs can have this chunk.
bool ChunkGuard::Census::is_lost(const std::string& chunk) {
    if (!holders_[chunk].empty()) return false;
    const std::vector<ServerId>& members = change_.from.all();
    return std::none_of(members.begin(), members.end(), [&](ServerId id) {
        return has(id, chunk) || (silent_.contains(id) && !is_down(id));
    });
}

// Copies a chunk from a leaving server. Servers do not fetch one that is still being uploaded, or
// that was reported as lost while its holder was away.
void ChunkGuard::Census::rescue(const std::string& chunk) {
    for (const ServerId from : leaving_) {
        RemoteChunks* source = has(from, chunk) ? remote(from) : nullptr;
        if (source == nullptr) continue;
        const Result<std::string> bytes = source->get(chunk);
        if (!bytes.ok()) continue;
        for (const ServerId to : change_.to.voters()) {
            RemoteChunks* target = remote(to);
            if (target != nullptr && target->put(chunk, bytes.value()).ok()) {
                holders_[chunk].insert(to);
            }
        }
        return;
    }
}

bool ChunkGuard::Census::has(ServerId server, const std::string& chunk) {
    if (is_down(server)) silent_[server] = "it does not run";
    if (silent_.contains(server)) return false;
    if (holders_[chunk].contains(server)) return true;
    RemoteChunks* chunks = lacking_[server].contains(chunk) ? nullptr : remote(server);
    if (chunks == nullptr) return false;
    const Result<bool> intact = chunks->check(chunk);
    if (!intact.ok()) {
        silent_[server] = intact.error().message;
    } else if (!intact.value()) {
        lacking_[server].insert(chunk);
    } else {
        holders_[chunk].insert(server);
        if (first_->contains(chunk)) progress_ = lane_.now();
    }
    return intact.ok() && intact.value();
}

// Null if the server does not answer. Then it is not asked again in this look.
RemoteChunks* ChunkGuard::Census::remote(ServerId server) {
    if (silent_.contains(server)) return nullptr;
    if (remotes_.contains(server)) return remotes_[server].get();
    const std::optional<std::string> place = place_of(places_, server);
    Result<std::unique_ptr<RemoteChunks>> connected =
        place ? RemoteChunks::connect(means_.loop, lane_, *place, means_.credentials)
              : Error{"it has not said yet where its chunks are"};
    if (connected.ok()) return (remotes_[server] = std::move(connected.value())).get();
    silent_[server] = connected.error().message;
    return nullptr;
}

std::string ChunkGuard::Census::words_of_lack(std::size_t unsafe) const {
    std::string words =
        fmt::format("{} chunks of files are not yet on {}", unsafe,
                    leaving_.empty() ? "the new voter" : "a majority of the remaining voters");
    for (const auto& [server, chunks] : lacking_) {
        if (!chunks.empty())
            words += fmt::format("; server {} lacks {}", server.value(), chunks.size());
    }
    for (const auto& [server, why] : silent_) {
        words += fmt::format("; server {} cannot be asked: {}", server.value(), why);
    }
    return words;
}

GuardVerdict ChunkGuard::decide(const MembersChange& change) {
    const std::vector<ServerId> leaving = leaving_in(change);
    const bool adds = !new_voters_in(change).empty();
    if (leaving.empty() && !adds) return {.kind = GuardVerdict::Kind::Allow};

    const std::lock_guard lock(mutex_);
    last_asked_ = Clock::now();
    if (change.number != change_.number) {
        first_asked_ = last_asked_;
        verdict_ = {};
    }
    change_ = change;
    const bool only_dead = !adds && std::none_of(leaving.begin(), leaving.end(), [&](ServerId id) {
        return change.running.contains(id);
    });
    if (only_dead && last_asked_ >= first_asked_ + kDeadWait) {
        verdict_ = {.kind = GuardVerdict::Kind::Allow};
    }
    return verdict_;
}

std::optional<MembersChange> ChunkGuard::open_change() {
    const std::lock_guard lock(mutex_);
    const bool open = change_.number != 0 && verdict_.kind == GuardVerdict::Kind::Wait &&
                      Clock::now() < last_asked_ + kDropped;
    if (!open) return std::nullopt;
    return change_;
}

void ChunkGuard::work(ClientLoop::Lane& lane, const Means& means) {
    SharedSession shared;
    ClientSession session(lane, shared,
                          {.client = lane.id(),
                           .servers = means.loop.servers_from(0),
                           .request_timeout = seconds(1),
                           .operation_timeout = seconds(5)});
    while (true) {
        lane.rest(kCensusPause);
        const std::optional<MembersChange> change = open_change();
        if (!change) continue;
        std::optional<GuardVerdict> verdict = Census(*this, lane, means, *change).take(session);
        const std::lock_guard lock(mutex_);
        if (verdict && change_.number == change->number) verdict_ = *std::move(verdict);
    }
}

}  // namespace wavetank

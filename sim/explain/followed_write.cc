// If another command has the same bytes, only those copies count that appear while the client
// waits for the write.
#include "sim/explain/followed_write.h"

#include <algorithm>

#include "sim/record/history.h"

namespace wavetank {

std::vector<ServerId> FollowedWrite::holders() const {
    std::vector<ServerId> servers;
    for (const auto& [server, disk] : disks_) {
        if (!disk.own.empty()) servers.push_back(server);
    }
    return servers;
}

bool FollowedWrite::has_same_bytes(const KvCommand& other) const {
    return other.key.contains(wanted_.key) &&
           (other.value.contains(wanted_.value) || other.expected.contains(wanted_.value));
}

void FollowedWrite::on_event(uint64_t event) {
    for (auto& [server, disk] : disks_) {
        if (disk.crashes) search(server, disk);
    }
    event_ = event;
}

void FollowedWrite::on_request(const ClientRequest& request) {
    // Room for the lengths, the separators or the name of a field.
    constexpr std::size_t kGapMax = 16;
    if (!name_) return;
    is_over_ |= asked_ != 0 && request.client == client_ && request.request > request_ &&
                request.kind != RequestKind::KeepAlive;
    if (request.kind != RequestKind::Command) return;
    std::optional<KvCommand> command = decode_kv_command(request.body.bytes());
    if (!command) return;
    if (CommandName{request.session, request.sequence} != *name_) {
        if (asked_ == 0) return earlier_.push_back(*std::move(command));
        if (has_twin_ || !has_same_bytes(*command)) return;
        search_all();
        has_twin_ = true;
    } else if (asked_ == 0) {
        asked_ = event_;
        client_ = request.client;
        request_ = request.request;
        words_ = words_of_command(request.body.bytes());
        wanted_ = {command->key, command->value, kGapMax + command->expected.size()};
        has_twin_ = std::ranges::any_of(std::exchange(earlier_, {}),
                                        [&](const KvCommand& old) { return has_same_bytes(old); });
        search_all();
    } else if (request.request >= request_) {
        request_ = request.request;
        is_over_ = false;
    }
}

void FollowedWrite::on_reply(ServerId server, const ClientReply& reply) {
    on_send(server);
    if (reply.client != client_ || reply.request != request_ || reply.status != ReplyStatus::Ok)
        return;
    search_all();
    is_over_ = true;
}

// Large files are searched less often.
void FollowedWrite::on_step(ServerId server, FileSearch search_files) {
    constexpr uint64_t kBytesPerStep = 32 << 10;
    if (!name_) return;
    Disk& disk = disks_[server];
    if (!disk.search && asked_ != 0) disk.all.emplace();  // the server is new
    disk.search = std::move(search_files);
    disk.unpaid_bytes -= std::min(disk.unpaid_bytes, kBytesPerStep);
    if (disk.unpaid_bytes == 0) search(server, disk);
}

void FollowedWrite::on_send(ServerId server) {
    const auto disk = disks_.find(server);
    if (disk == disks_.end() || !disk->second.starts) return;
    search(server, disk->second);
    disk->second.starts = false;
}

void FollowedWrite::on_crash(ServerId server) {
    const auto found = disks_.find(server);
    if (found == disks_.end()) return;
    Disk& disk = found->second;
    search(server, disk);
    disk.crash = event_;
    disk.crashes = disk.starts = true;
}

void FollowedWrite::on_start(ServerId server) {
    if (const auto disk = disks_.find(server); disk != disks_.end()) search(server, disk->second);
}

void FollowedWrite::on_wiped(ServerId server) {
    const auto found = disks_.find(server);
    if (found == disks_.end()) return;
    Disk& disk = found->second;
    if (!disk.own.empty()) changes_.push_back({CopyChange::Kind::LosesInCrash, server, event_});
    disk.own.clear();
    disk.is_lost = true;
}

void FollowedWrite::search_all() {
    for (auto& [server, disk] : disks_) search(server, disk);
}

void FollowedWrite::search(ServerId server, Disk& disk) {
    using enum CopyChange::Kind;
    const bool has_crashed = std::exchange(disk.crashes, false);
    if (asked_ == 0 || is_too_short() || disk.is_lost) return;
    const std::optional<FoundCopies> found = disk.search(wanted_);
    const std::optional<std::set<Place>> before = std::exchange(disk.all, std::nullopt);
    const std::set<Place> had = std::exchange(disk.own, {});
    if (!found) return;
    disk.unpaid_bytes = found->bytes;
    std::set<Place>& all = disk.all.emplace();
    for (const CopyInFile& copy : found->copies) {
        const Place place{copy.inode, copy.offset};
        all.insert(place);
        const bool is_new = before && !before->contains(place) && !(has_twin_ && is_over_);
        if (!is_new && !had.contains(place)) continue;
        if (had.empty() && disk.own.empty())
            changes_.push_back({Stores, server, event_, copy.path, has_twin_});
        disk.own.insert(place);
    }
    if (had.empty() || !disk.own.empty()) return;
    if (has_crashed) return changes_.push_back({LosesInCrash, server, disk.crash});
    // Otherwise it may only have moved its copy.
    if (!std::ranges::includes(before.value_or(std::set<Place>()), all)) return;
    changes_.push_back(disk.starts ? CopyChange{LosesInStart, server, disk.crash}
                                   : CopyChange{Removes, server, event_});
}

}  // namespace wavetank

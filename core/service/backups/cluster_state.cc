#include "core/service/backups/cluster_state.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/backup/download.h"
#include "core/env/backup_messages.h"
#include "core/service/deployed.h"

namespace wavetank {
namespace {

using Folders = std::vector<ServerHistory>;

struct Attempt {
    ServerId server;  // that was asked last
    bool has_piece = false;
    std::optional<Error> problem;
};

// Asks one server for pieces, until it has not answered for `patience`. `server` is zero for the
// one that confirms the index.
Attempt download_from(ServerId server, const Deployed& cluster, Duration patience,
                      Download& download) {
    Attempt attempt;
    talk_to(cluster, {.request = std::min(patience, seconds(2)), .operation = patience},
            [&](ClientSession& session) {
                session.prefer(server);
                while (!download.done() && !attempt.problem) {
                    const Download::Request request = download.next();
                    const bool is_piece = request.kind == RequestKind::ReadSnapshot;
                    session.stick(is_piece);
                    attempt.server = session.preferred();
                    const auto reply = session.administer(request.kind, request.body);
                    if (!reply) return;
                    const bool ok = reply->status == ReplyStatus::Ok;
                    attempt.problem = ok ? download.take(reply->body) : Error{reply->body};
                    attempt.has_piece |= is_piece;
                }
            });
    return attempt;
}

Folders folders_of(const Deployed& cluster, const ChainsRequest& wanted) {
    Folders folders;
    talk_to_each(
        cluster, [](const std::string&) {},
        [&](ClientSession& session, ServerId) {
            const auto reply = session.administer(RequestKind::Status, kAskForFolder);
            const auto folder = reply ? decode_folder_reply(reply->body) : std::nullopt;
            if (!folder) return;
            const auto chains = session.administer(RequestKind::ReadSnapshot, encode(wanted));
            folders.push_back(
                {.folder = *folder,
                 .chains =
                     decode_chains_reply(chains ? chains->body : "").value_or(ChainsReply())});
        });
    return folders;
}

// True if no entry can be committed without one of these servers.
bool is_in_each_majority(const std::vector<ServerId>& servers, const Configuration& members) {
    const auto among = std::ranges::count_if(
        members.voters(), [&](ServerId id) { return std::ranges::count(servers, id) > 0; });
    return static_cast<std::size_t>(among) * 2 >= members.voters().size();
}

// Paper 5.4.1: of such servers, the one with the most up-to-date log has all committed entries.
std::optional<ClusterState> rescue(const Deployed& cluster, const Folders& folders,
                                   Duration patience) {
    const auto rank = [](const SavedState& state) {
        return std::pair(state.last.term, state.last.index);
    };
    std::optional<ClusterState> best;
    Configuration members;
    std::vector<ServerId> whole;
    for (const ServerHistory& server : folders) {
        const FolderReply& folder = server.folder;
        if (!folder.is_lost) continue;
        Download download{LogIndex()};
        download_from(folder.status.server, cluster, patience, download);
        if (!download.done()) continue;
        SavedState& saved = download.state();
        if (folder.status.joined && saved.last.index == folder.status.last)
            whole.push_back(folder.status.server);
        if (best && rank(saved) <= rank(best->state)) continue;
        best = ClusterState{std::move(saved), folder.status.server};
        members = folder.status.configuration;
    }
    if (best) best->is_complete = !members.joint() && is_in_each_majority(whole, members);
    return best;
}

// A server without a leader may be left over from an earlier cluster of this number.
void add_origin(const Folders& folders, ClusterState* found) {
    std::optional<Origin>& all = found->state.origin;
    for (const ServerHistory& server : folders) {
        const FolderReply& folder = server.folder;
        const std::optional<Origin> own = decode_origin(folder.origin);
        const bool takes_part =
            folder.is_lost ? bool(found->rescued_from) : bool(folder.status.leader);
        if (!own || own->starts.empty() || !takes_part) continue;
        if (!all) all = Origin{own->name, own->traits};
        all->starts.push_back(own->starts.front());
        if (folder.status.server == found->rescued_from)
            all->has_uncommitted = folder.status.commit < found->state.last.index;
        found->servers.push_back({folder, own->starts, server.chains});
    }
}

}  // namespace

Result<SavedState> download_state(const Deployed& cluster, Duration patience) {
    Download download;
    std::vector<ServerId> asked;
    const auto no_answer = [&](const char* why) {
        return Error{fmt::format("no answer within {}. {}\n{}", to_string(patience), why,
                                 complaints_about(cluster))};
    };
    for (ServerId server;;) {
        const Attempt attempt = download_from(server, cluster, patience, download);
        if (attempt.problem) return *attempt.problem;
        if (download.done()) return std::move(download.state());
        if (download.next().kind != RequestKind::ReadSnapshot)
            return no_answer("A backup needs a leader");
        asked.push_back(attempt.server);
        bool has_survived = attempt.has_piece;
        ServerStatus next;  // the one that has applied most, so not one that still catches up
        for (const ServerHistory& each : folders_of(cluster, {})) {
            const ServerStatus& status = each.folder.status;
            if (each.folder.is_lost) continue;
            has_survived |= status.server == attempt.server;
            if (status.applied > next.applied && std::ranges::count(asked, status.server) == 0)
                next = status;
        }
        // A snapshot may end its server, for lack of memory. It would end the next one, too.
        if (!has_survived)
            return no_answer(
                "No other server is asked for a snapshot, because that request may have ended this "
                "one, for example for lack of memory. If it has ended for another reason, run "
                "backup again");
        if (!next.server) return no_answer("Each server that runs was asked for a snapshot");
        server = next.server;
    }
}

Result<ClusterState> state_for_backup(const Deployed& cluster, Duration patience,
                                      LogIndex earlier) {
    // The servers remember this entry from now on. The new snapshot may compact it.
    Folders folders = folders_of(cluster, {.earlier = earlier});
    const auto has_leader = [&] {
        return std::ranges::any_of(folders, [](const ServerHistory& each) {
            return !each.folder.is_lost && each.folder.status.role == Role::Leader;
        });
    };
    std::optional<ClusterState> found;
    if (!has_leader()) found = rescue(cluster, folders, patience);
    if (!found || !found->is_complete) {
        found.reset();
        Result<SavedState> saved = download_state(cluster, patience);
        if (!saved.ok()) folders = folders_of(cluster, {});
        if (saved.ok()) {
            found = ClusterState{std::move(saved.value())};
        } else if (!has_leader()) {
            found = rescue(cluster, folders, patience);
        }
        if (!found) return saved.error();
    }
    add_origin(folders_of(cluster, {.earlier = earlier, .later = found->state.last.index}),
               &*found);
    return *std::move(found);
}

}  // namespace wavetank

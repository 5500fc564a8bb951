// `chat serve`: the usual server. While it leads, it also fetches what the peers in its file
// (peers_file.h) have for this cluster.
#include <fmt/format.h>

#include <chrono>
#include <map>

#include "core/client/ask_status.h"
#include "tools/applications/chat/commands.h"
#include "tools/applications/chat/fetch.h"
#include "tools/applications/chat/peers_file.h"

namespace wavetank {
namespace {

constexpr std::chrono::milliseconds kLookPause(250);  // between looks at the file and the role

// False if it was stopped.
bool pause_unless(const std::stop_token& stop) {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any().wait_for(lock, stop, kLookPause, [] { return false; });
    return !stop.stop_requested();
}

// Logs a line unless it has just done so.
OperatorLog without_repeats(const OperatorLog& log, const std::stop_token& stop) {
    return [log, stop, last = std::string()](const std::string& line) mutable {
        if (line != last && !line.empty() && !stop.stop_requested()) log(line);
        last = line;
    };
}

class Exchanger {
 public:
    Exchanger(chat::PeerName own, ServerId server, OperatorLog log)
        : own_(std::move(own)),
          server_(server),
          log_(std::move(log)),
          thread_([this](const std::stop_token& stop) { supervise(stop); }) {}

 private:
    // Keeps a thread for each peer while this server leads.
    void supervise(const std::stop_token& stop) {
        const OperatorLog log = without_repeats(log_, stop);
        std::optional<chat::BlockingClient> own;
        std::map<chat::PeerName, std::jthread> threads;
        while (pause_unless(stop)) {
            auto peers = chat::read_peers(chat::peers_file_of(own_.cluster));
            std::optional<Error> error;
            if (!peers.ok()) error = peers.error();
            if (!error && !peers.value().empty() && !own) {
                const Result<Deployed> cluster = chat::load_peer(own_);
                if (cluster.ok()) own.emplace(cluster.value(), stop);
                if (!cluster.ok()) error = cluster.error();
            }
            log(error ? "the exchange of messages has a problem: " + error->message : "");
            if (error) continue;
            std::vector<chat::PeerName>& wanted = peers.value();
            if (!wanted.empty() && follows(*own)) wanted.clear();
            std::erase_if(threads, [&](const auto& each) {
                return std::count(wanted.begin(), wanted.end(), each.first) == 0;
            });
            for (const chat::PeerName& peer : wanted) {
                threads.try_emplace(peer,
                                    [this, peer](const std::stop_token& end) { fetch(peer, end); });
            }
        }
    }

    // A server that cannot reach itself fetches, too, because several of them do no harm.
    bool follows(chat::BlockingClient& own) const {
        const auto role = own.run([server = server_](ClientSession& session) {
            const std::optional<ServerStatus> status = ask_status(session, server);
            return std::optional<std::string>(status && status->role != Role::Leader ? "follows"
                                                                                     : "");
        });
        return !role.ok() || !role.value().empty();
    }

    void fetch(const chat::PeerName& peer, const std::stop_token& stop) const {
        const OperatorLog log = without_repeats(log_, stop);
        do {
            const std::string why = fetch_until_error(peer, stop, log).message;
            log(fmt::format("no messages come from {}: {}", peer.cluster, why));
        } while (pause_unless(stop));
    }

    // Reads the files again, because addresses and certificates may have changed.
    Error fetch_until_error(const chat::PeerName& peer, const std::stop_token& stop,
                            const OperatorLog& log) const {
        const Result<Deployed> from = chat::load_peer(peer);
        if (!from.ok()) return from.error();
        const Result<Deployed> to = chat::load_peer(own_);
        if (!to.ok()) return to.error();
        if (from.value().cluster == to.value().cluster) return {"it has this cluster's number"};
        chat::BlockingClient source(from.value(), stop);
        chat::BlockingClient target(to.value(), stop);
        const chat::Direction direction{.from = source, .to = target};
        if (auto error = chat::make_link(direction)) return *error;
        return chat::fetch_forever(direction, [&] {
            log(fmt::format("messages come from {}, cluster {}", peer.cluster, source.cluster()));
        });
    }

    const chat::PeerName own_;
    const ServerId server_;
    const OperatorLog log_;
    std::jthread thread_;
};

Result<int> run_serve_chat(const Program& program, const Arguments& given) {
    return serve_with(program, given, [&](const OperatorLog& log) -> Result<std::shared_ptr<void>> {
        const auto id = read_number("--id", option::kId.text(given));
        if (!id.ok()) return id.error();
        return std::shared_ptr<void>(
            std::make_shared<Exchanger>(chat::PeerName{.cluster = option::kCluster.text(given),
                                                       .tls = option::kTls.text(given)},
                                        ServerId(static_cast<uint32_t>(id.value())), log));
    });
}

}  // namespace

constexpr CommandRow kServeChatRows[] = {row::like(kServeCommand), row::text(R"(
Other clusters:
  The leader exchanges messages with the clusters in the file NAME.peers beside
  the cluster's file NAME.textproto; see 'wavetank link --help'.
)")};
constexpr CommandTable kServeChatCommand{
    .name = "serve", .summary = nullptr, .rows = kServeChatRows, .run = run_serve_chat};

}  // namespace wavetank

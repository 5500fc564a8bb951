// Some lanes answer requests, and one compares the folder with the catalogue.
#include "tools/applications/files/chunks/chunk_service.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <vector>

#include "core/tcp/client/text_listener.h"
#include "core/tcp/sockets/descriptor_budget.h"
#include "tools/applications/files/chunks/chunk.h"
#include "tools/applications/files/chunks/chunk_guard.h"
#include "tools/applications/files/chunks/chunk_list.h"
#include "tools/applications/files/chunks/chunk_store.h"
#include "tools/applications/files/chunks/remote_chunks.h"

namespace wavetank {
namespace {

// The number of connections that are served at the same time.
constexpr int kLanes = 64;
// The number of chunks in memory at the same time.
constexpr int kChunksInMemoryMax = 8;
constexpr Duration kSilenceMax = seconds(60);  // then a connection is closed
constexpr Duration kAnswerTime = seconds(20);  // as for the client
constexpr Duration kRetryPause = milliseconds(100);
// The folder is compared with the catalogue when that has changed, but not more often than this.
constexpr Duration kCompareMin = seconds(1);
// Without a change, it is compared after this time, because chunks may have been deleted.
constexpr Duration kCompareMax = seconds(60);
// So many chunks are then read, to find damage.
constexpr int kCheckedAtOnce = 4;

class ChunkService {
 public:
    ChunkService(ClientLoop& loop, const ChunkServiceSetup& setup)
        : loop_(loop),
          setup_(setup),
          store_(setup.folder),
          listener_(loop.io(), setup.listener,
                    {.log = setup.log,
                     .connections_max = descriptor_budget().application,
                     .demands_certificate = setup.credentials != nullptr}) {}

    // Answers one connection after the other. Suspends.
    void serve(ClientLoop::Lane& lane);
    // Keeps the folder as the catalogue says. Suspends.
    void follow(ClientLoop::Lane& lane);

 private:
    // Room in memory for one chunk. Waits until there is some.
    class Room {
     public:
        Room(int& used, ClientLoop::Lane& lane) : used_(used) {
            while (used_ >= kChunksInMemoryMax) lane.rest(kRetryPause);
            ++used_;
        }
        ~Room() { --used_; }
        Room(const Room&) = delete;
        Room& operator=(const Room&) = delete;

     private:
        int& used_;
    };
    using Servers = std::map<std::string, std::unique_ptr<RemoteChunks>>;  // by address

    void speak(ClientLoop::Lane& lane, TimedConnection& connection);
    bool answer(ClientLoop::Lane& lane, TimedConnection& connection, const std::string& line);
    std::string receive(TimedConnection& connection, const std::string& chunk, uint64_t size);
    bool is_good(const std::string& chunk);
    bool may(const TextConnection& connection, bool write) const;
    void check_some();
    bool compare(ClientLoop::Lane& lane, ClientSession& session);
    std::optional<std::vector<std::string>> other_places(ClientSession& session);
    bool fetch(ClientLoop::Lane& lane, const std::string& chunk, Servers& servers);

    ClientLoop& loop_;
    const ChunkServiceSetup setup_;
    ChunkStore store_;
    TextListener listener_;
    int in_memory_ = 0;
    bool compare_now_ = false;  // a chunk was damaged or missing since the last comparison began
    std::string checked_;       // the last chunk that was read to find damage
    // Somebody was told since the last comparison began that these chunks are here. So they must
    // not be deleted, although the catalogue may not have mentioned them.
    std::set<std::string> promised_;
};

void ChunkService::serve(ClientLoop::Lane& lane) {
    while (true) {
        std::optional<tcp::socket> socket = listener_.next(lane, Instant::never());
        if (!socket) continue;
        const auto& credentials = setup_.credentials;
        TimedConnection connection(
            lane, std::move(*socket),
            credentials ? credentials->channel(TlsChannel::Side::IsCalled) : nullptr);
        listener_.serve(connection, [&] { speak(lane, connection); });
    }
}

// Answers requests until the connection ends.
void ChunkService::speak(ClientLoop::Lane& lane, TimedConnection& connection) {
    while (true) {
        connection.limit(kSilenceMax);
        const std::optional<std::string> line = connection.read_line(kChunkLineMax);
        if (!line) return;
        connection.limit(kAnswerTime);
        if (!answer(lane, connection, *line)) return;
    }
}

// False if the connection must end.
bool ChunkService::answer(ClientLoop::Lane& lane, TimedConnection& connection,
                          const std::string& line) {
    const std::vector<std::string> words = split(line, ' ');
    if (line == "status") {
        connection.write(fmt::format("status {} {}\n", store_.all().size(), store_.bytes_free()));
        return true;
    }
    const bool puts = words.size() == 3 && words[0] == "put";
    if (!puts && (words.size() != 2 || (words[0] != "get" && words[0] != "check"))) {
        connection.write("the requests are put, get, check and status\n");
        return false;
    }
    const std::string& chunk = words[1];
    if (!is_chunk_name(chunk) || !may(connection, puts)) {
        connection.write(is_chunk_name(chunk) ? "the certificate has no right to this\n"
                                              : "the name of a chunk is its SHA-256\n");
        return false;
    }
    const Room room(in_memory_, lane);
    if (puts) {
        const std::string reply =
            receive(connection, chunk, std::strtoull(words[2].c_str(), nullptr, 10));
        connection.write(reply);
        return !reply.empty();
    }
    if (words[0] == "get") {
        const std::optional<std::string> bytes = store_.get(chunk);
        if (!bytes) compare_now_ = true;
        connection.write(bytes ? fmt::format("bytes {}\n", bytes->size()) : "none\n");
        if (bytes) connection.write(*bytes);
        return true;
    }
    connection.write(is_good(chunk) ? "have\n" : "none\n");
    return true;
}

// Removes the chunk if it is damaged. Then the next comparison fetches it.
bool ChunkService::is_good(const std::string& chunk) {
    const std::optional<std::string> bytes = store_.get(chunk);
    if (bytes && name_of_chunk(*bytes) == chunk) return true;
    store_.remove(chunk);
    compare_now_ = true;
    return false;
}

// Returns the reply; empty if the connection has ended.
std::string ChunkService::receive(TimedConnection& connection, const std::string& chunk,
                                  uint64_t size) {
    if (size > kChunkBytes) return "the chunk is too large\n";
    if (!store_.has(chunk)) {
        connection.write("send\n");
        const std::optional<std::string> bytes = connection.read(size);
        if (!bytes) return "";
        if (name_of_chunk(*bytes) != chunk) return "the chunk was damaged on its way\n";
        if (const auto problem = store_.put(chunk, *bytes)) return problem->message + "\n";
    }
    promised_.insert(chunk);
    return "have\n";
}

bool ChunkService::may(const TextConnection& connection, bool write) const {
    const CertificateName* peer = connection.peer();
    if (peer == nullptr) return true;
    if (peer->cluster != setup_.credentials->name().cluster) return false;
    return peer->server || (write ? peer->rights.write : peer->rights.read);
}

void ChunkService::follow(ClientLoop::Lane& lane) {
    SharedSession shared;
    ClientSession session(lane, shared,
                          {.client = lane.id(),
                           .servers = loop_.servers_from(setup_.server.value() - 1),
                           .request_timeout = seconds(1),
                           .operation_timeout = seconds(10)});
    while (true) {
        const std::optional<std::string> version = session.call(true, "version");
        const bool equal = version && compare(lane, session);
        lane.rest(version ? kCompareMin : kRetryPause);
        const Instant next = lane.now() + kCompareMax;
        while (equal && !compare_now_ && lane.now() < next) {
            if (session.watch("version", *version, kCompareMin)) break;
        }
        if (equal) check_some();
    }
}

// Reads the next chunks, so that damage is found although nobody wants them.
void ChunkService::check_some() {
    const std::set<std::string> all = store_.all();
    auto chunk = all.upper_bound(checked_);
    for (int i = 0; i < kCheckedAtOnce && chunk != all.end(); ++i, ++chunk) {
        is_good(*chunk);
        checked_ = *chunk;
    }
    if (chunk == all.end()) checked_.clear();
}

// The addresses of the chunk services of the other servers. Makes sure that ours is known. Nothing
// if the catalogue cannot be reached.
std::optional<std::vector<std::string>> ChunkService::other_places(ClientSession& session) {
    const std::optional<std::string> places = session.call(true, "places");
    if (!places) return std::nullopt;
    const std::string ours = fmt::format("{} {}", setup_.server.value(), setup_.address);
    bool known = false;
    std::vector<std::string> others;
    for (const std::string& line : split(*places, '\n')) {
        if (line == ours) known = true;
        if (!line.starts_with(fmt::format("{} ", setup_.server.value()))) {
            others.push_back(line.substr(line.find(' ') + 1));
        }
    }
    if (!known && !session.call(false, "place " + ours)) return std::nullopt;
    if (!known) session.close();
    return others;
}

// Deletes and fetches chunks. False if that is not finished.
bool ChunkService::compare(ClientLoop::Lane& lane, ClientSession& session) {
    const auto places = other_places(session);
    if (!places) return false;
    promised_.clear();
    compare_now_ = false;
    std::set<std::string> surplus = store_.all();
    std::vector<std::string> lacking;
    const std::optional<std::vector<ListedChunk>> listed = list_chunks(session);
    if (!listed) return false;
    for (const auto& [name, stored] : *listed) {
        if (surplus.erase(name) == 0 && stored && is_chunk_name(name)) lacking.push_back(name);
    }
    for (const std::string& chunk : surplus) {
        if (!promised_.contains(chunk)) store_.remove(chunk);
    }
    Servers servers;
    for (const std::string& address : *places) servers[address] = nullptr;
    std::size_t fetched = 0;
    for (const std::string& chunk : lacking) fetched += fetch(lane, chunk, servers) ? 1U : 0U;
    if (fetched > 0) setup_.log(fmt::format("{} missing chunks were fetched", fetched));
    return fetched == lacking.size();
}

bool ChunkService::fetch(ClientLoop::Lane& lane, const std::string& chunk, Servers& servers) {
    if (store_.has(chunk)) return true;  // a client was faster
    const Room room(in_memory_, lane);
    for (auto at = servers.begin(); at != servers.end();) {
        auto& [address, server] = *at;
        if (!server) {
            auto connected = RemoteChunks::connect(loop_, lane, address, setup_.credentials);
            if (connected.ok()) server = std::move(connected.value());
        }
        const Result<std::string> bytes = server ? server->get(chunk) : Error{"not connected"};
        if (bytes.ok()) {
            const auto problem = store_.put(chunk, bytes.value());
            if (problem) setup_.log(problem->message);
            return !problem;
        }
        // A server that does not answer is not asked again in this comparison.
        const bool gone = !server || server->failed();
        at = gone ? servers.erase(at) : std::next(at);
    }
    return false;
}

}  // namespace

std::unique_ptr<LoopThread> start_chunk_service(const ChunkServiceSetup& setup) {
    auto loop = ClientLoop::make(setup.cluster);
    const auto service = std::make_shared<ChunkService>(*loop, setup);
    for (int i = 0; i < kLanes; ++i) {
        loop->add([service](ClientLoop::Lane& lane) { service->serve(lane); });
    }
    loop->add([service](ClientLoop::Lane& lane) { service->follow(lane); });
    if (setup.guard) {
        const ChunkGuard::Means means{
            .loop = *loop, .credentials = setup.credentials, .log = setup.log};
        loop->add(
            [guard = setup.guard, means](ClientLoop::Lane& lane) { guard->work(lane, means); });
    }
    return std::make_unique<LoopThread>(std::move(loop));
}

}  // namespace wavetank

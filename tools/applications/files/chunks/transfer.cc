// Each server has two lanes, so that it has the next request when it has finished one.
#include "tools/applications/files/chunks/transfer.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "tools/applications/files/chunks/chunk.h"

namespace wavetank {
namespace {

constexpr int kLanesForEach = 2;
// After this time, another server is asked for the same chunk.
constexpr Duration kSlow = milliseconds(500);
// If no chunk is finished for this time, the transfer ends.
constexpr Duration kPatience = seconds(30);
constexpr Duration kProgressInterval = milliseconds(100);
constexpr Duration kIdlePause = milliseconds(5);
constexpr Duration kConnectPause = milliseconds(200);

class Transfer : public std::enable_shared_from_this<Transfer> {
 public:
    explicit Transfer(TransferSetup setup) : setup_(std::move(setup)) {
        for (const ChunkPlace& place : setup_.chunks) pieces_.push_back({.place = &place});
        left_ = pieces_.size();
    }
    void start();
    TransferResult wait(ClientLoop::Lane& lane);

 private:
    enum class State : uint8_t { Busy, Done, Refused, Lacking };
    struct Piece {
        const ChunkPlace* place;
        std::map<ServerId, State> servers = {};
        Instant since = {};  // when a server was last asked

        std::size_t count(State state) const {
            return static_cast<std::size_t>(
                std::count_if(servers.begin(), servers.end(),
                              [&](const auto& each) { return each.second == state; }));
        }
    };
    bool over() const { return left_ == 0 || stopped_; }
    void work(ClientLoop::Lane& lane, ServerId server);
    std::optional<std::string> address_of(ClientSession& session, ServerId server);
    void use(ClientLoop::Lane& lane, ServerId server, RemoteChunks& remote);
    Piece* next_for(ServerId server, Instant now);
    bool hopeless() const;
    std::string problems() const;

    const TransferSetup setup_;
    std::vector<Piece> pieces_;
    std::size_t left_ = 0;
    std::vector<ChunkPlace> finished_;  // since the last call of `progress`
    Instant last_done_;
    bool stopped_ = false;
    ClientLoop::Lane* waiting_ = nullptr;
    std::map<ServerId, std::string> problems_;  // the last one of each server
};

void Transfer::start() {
    for (const ServerId server : setup_.servers) {
        for (int i = 0; i < kLanesForEach; ++i) {
            setup_.loop.add([self = shared_from_this(), server](ClientLoop::Lane& lane) {
                self->work(lane, server);
            });
        }
    }
}

void Transfer::work(ClientLoop::Lane& lane, ServerId server) {
    SharedSession shared;
    ClientSession session(lane, shared,
                          {.client = lane.id(),
                           .servers = setup_.loop.servers_from(lane.id().value()),
                           .request_timeout = seconds(1),
                           .operation_timeout = seconds(10)});
    while (!over()) {
        const std::optional<std::string> address = address_of(session, server);
        if (address) {
            const auto remote =
                RemoteChunks::connect(setup_.loop, lane, *address, setup_.credentials);
            if (remote.ok()) {
                use(lane, server, *remote.value());
            } else {
                problems_[server] = remote.error().message;
            }
        }
        if (!over()) lane.rest(kConnectPause);
    }
}

// It is asked again for each connection, because a server may have another address after a restart.
std::optional<std::string> Transfer::address_of(ClientSession& session, ServerId server) {
    const std::optional<std::string> places = session.call(true, "places");
    if (!places) {
        problems_[server] = "the catalogue cannot be read";
        return std::nullopt;
    }
    const std::optional<std::string> place = place_of(*places, server);
    if (!place) problems_[server] = "it has not said yet where its chunks are";
    return place;
}

void Transfer::use(ClientLoop::Lane& lane, ServerId server, RemoteChunks& remote) {
    while (!over() && !remote.failed()) {
        Piece* piece = next_for(server, lane.now());
        if (piece == nullptr) {
            lane.rest(kIdlePause);
            continue;
        }
        piece->servers[server] = State::Busy;
        piece->since = lane.now();
        const std::optional<Error> problem = setup_.move(remote, *piece->place);
        if (problem) problems_[server] = problem->message;
        if (remote.failed()) {
            piece->servers.erase(server);  // it can be asked again
            return;
        }
        piece->servers[server] = !problem         ? State::Done
                                 : remote.lacks() ? State::Lacking
                                                  : State::Refused;
        if (problem || piece->count(State::Done) != setup_.copies) continue;
        finished_.push_back(*piece->place);
        last_done_ = lane.now();
        if (--left_ == 0) waiting_->wake();
    }
}

// The first chunk for which more servers are needed, or else one that takes long. Null if there is
// none for this server.
Transfer::Piece* Transfer::next_for(ServerId server, Instant now) {
    Piece* slow = nullptr;
    for (Piece& piece : pieces_) {
        const std::size_t done = piece.count(State::Done);
        if (done >= setup_.copies || piece.servers.contains(server)) continue;
        if (done + piece.count(State::Busy) < setup_.copies) return &piece;
        if (slow == nullptr && now >= piece.since + kSlow) slow = &piece;
    }
    return slow;
}

// True if too few servers are left for some chunk.
bool Transfer::hopeless() const {
    return std::any_of(pieces_.begin(), pieces_.end(), [&](const Piece& piece) {
        const std::size_t useless = piece.count(State::Refused) + piece.count(State::Lacking);
        return setup_.servers.size() - useless < setup_.copies;
    });
}

std::string Transfer::problems() const {
    std::string text;
    for (const auto& [server, problem] : problems_) {
        text += fmt::format("\n  server {}: {}", server.value(), problem);
    }
    return text;
}

TransferResult Transfer::wait(ClientLoop::Lane& lane) {
    waiting_ = &lane;
    last_done_ = lane.now();
    TransferResult result;
    while (left_ > 0) {
        lane.sleep(lane.now() + kProgressInterval);
        setup_.progress(std::exchange(finished_, {}));
        if (setup_.cancelled && setup_.cancelled()) {
            result.problem = "it was cancelled";
        } else if (hopeless()) {
            result.problem = "too few servers can do it" + problems();
        } else if (lane.now() >= last_done_ + kPatience) {
            result.problem =
                fmt::format("nothing happens since {}", to_string(kPatience)) + problems();
        }
        if (!result.problem.empty()) break;
    }
    for (const Piece& piece : pieces_) {
        if (piece.count(State::Lacking) == setup_.servers.size()) {
            result.lost.push_back(piece.place->chunk);
        }
    }
    stopped_ = true;
    setup_.progress(std::exchange(finished_, {}));
    return result;
}

}  // namespace

TransferResult transfer(ClientLoop::Lane& lane, TransferSetup setup) {
    const auto transfer = std::make_shared<Transfer>(std::move(setup));
    transfer->start();
    return transfer->wait(lane);
}

}  // namespace wavetank

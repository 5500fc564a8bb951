// Connects, and speaks the protocol as a client.
#include "tools/applications/files/chunks/remote_chunks.h"

#include <fmt/format.h>

#include "core/tcp/sockets/address.h"
#include "tools/applications/files/chunks/chunk.h"

namespace wavetank {
namespace {

constexpr Duration kConnectTime = seconds(2);
// For one request with its bytes. A busy disk can take long to sync.
constexpr Duration kRequestTime = seconds(20);
constexpr Duration kCloseTime = milliseconds(5);

struct Attempt {
    explicit Attempt(asio::io_context& io) : resolver(io), socket(io) {}
    tcp::resolver resolver;
    tcp::socket socket;
    bool done = false;
    boost::system::error_code error;
};

Result<tcp::socket> connect_to(ClientLoop& loop, ClientLoop::Lane& lane, const Address& address) {
    const auto attempt = std::make_shared<Attempt>(loop.io());
    const auto end = [attempt, &lane](const boost::system::error_code& error) {
        attempt->error = error;
        attempt->done = true;
        lane.wake();
    };
    attempt->resolver.async_resolve(
        address.host, std::to_string(address.port),
        [attempt, end](const boost::system::error_code& error, const auto& places) {
            if (error) return end(error);
            asio::async_connect(attempt->socket, places,
                                [end](const auto& failure, const auto&) { end(failure); });
        });
    const Instant deadline = lane.now() + kConnectTime;
    while (!attempt->done && lane.now() < deadline) lane.sleep(deadline);
    if (attempt->done && !attempt->error) return std::move(attempt->socket);
    boost::system::error_code ignored;
    attempt->resolver.cancel();
    attempt->socket.close(ignored);
    return Error{attempt->done ? attempt->error.message() : "it does not answer"};
}

}  // namespace

std::optional<std::string> place_of(std::string_view places, ServerId server) {
    const std::string begin = fmt::format("{} ", server.value());
    for (const std::string& line : split(places, '\n')) {
        if (line.starts_with(begin)) return line.substr(begin.size());
    }
    return std::nullopt;
}

TimedConnection::TimedConnection(ClientLoop::Lane& lane, tcp::socket socket,
                                 std::unique_ptr<TlsChannel> tls)
    : TextConnection(
          std::move(socket), [this] { wait(); }, [&lane] { lane.wake(); }, std::move(tls)),
      lane_(lane) {}

void TimedConnection::wait() {
    if (lane_.now() < deadline_) return lane_.sleep(deadline_);
    close();
    lane_.rest(kCloseTime);  // so that the handlers of the connection run
}

Result<std::unique_ptr<RemoteChunks>> RemoteChunks::connect(
    ClientLoop& loop, ClientLoop::Lane& lane, const std::string& address,
    std::shared_ptr<Credentials> credentials) {
    const Result<Address> place = parse_address(address);
    if (!place.ok()) return place.error();
    Result<tcp::socket> socket = connect_to(loop, lane, place.value());
    if (!socket.ok()) return socket.error();
    return std::unique_ptr<RemoteChunks>(
        new RemoteChunks(lane, std::move(socket.value()), std::move(credentials)));
}

RemoteChunks::RemoteChunks(ClientLoop::Lane& lane, tcp::socket socket,
                           std::shared_ptr<Credentials> credentials)
    : credentials_(std::move(credentials)),
      connection_(lane, std::move(socket),
                  credentials_ ? credentials_->channel(TlsChannel::Side::Calls) : nullptr) {}

Error RemoteChunks::fail(const std::string& why) {
    failed_ = true;
    connection_.close();
    return Error{why};
}

Result<std::string> RemoteChunks::ask(const std::string& line) {
    connection_.limit(kRequestTime);
    connection_.write(line + "\n");
    std::optional<std::string> reply = connection_.read_line(kChunkLineMax);
    if (!reply) return fail("the connection was lost");
    const CertificateName* peer = connection_.peer();
    if (peer == nullptr || (peer->server && peer->cluster == credentials_->name().cluster)) {
        return std::move(*reply);
    }
    return fail(fmt::format("it has the certificate of {}", words_of(*peer)));
}

Result<bool> RemoteChunks::put(const std::string& chunk, const std::string& bytes) {
    Result<std::string> reply = ask(fmt::format("put {} {}", chunk, bytes.size()));
    if (!reply.ok()) return reply.error();
    if (reply.value() == "have") return false;
    if (reply.value() != "send") return Error{reply.value()};
    connection_.write(bytes);
    const std::optional<std::string> stored = connection_.read_line(kChunkLineMax);
    if (!stored) return fail("the connection was lost");
    if (*stored != "have") return Error{*stored};
    return true;
}

Result<std::string> RemoteChunks::get(const std::string& chunk) {
    const Result<std::string> reply = ask("get " + chunk);
    lacks_ = reply.ok() && reply.value() == "none";
    if (!reply.ok()) return reply.error();
    if (lacks_) return Error{"a chunk is not there"};
    const std::vector<std::string> words = split(reply.value(), ' ');
    if (words.size() != 2 || words[0] != "bytes") return Error{reply.value()};
    const uint64_t size = std::strtoull(words[1].c_str(), nullptr, 10);
    if (size > kChunkBytes) return fail("a chunk is too large");
    std::optional<std::string> bytes = connection_.read(size);
    if (!bytes) return fail("the connection was lost");
    if (name_of_chunk(*bytes) == chunk) return std::move(*bytes);
    const Result<std::string> checked = ask("check " + chunk);
    lacks_ = checked.ok() && checked.value() == "none";
    return Error{lacks_ ? "a chunk is damaged" : "a chunk was damaged on its way"};
}

Result<bool> RemoteChunks::check(const std::string& chunk) {
    const Result<std::string> reply = ask("check " + chunk);
    if (!reply.ok()) return reply.error();
    if (reply.value() != "have" && reply.value() != "none") return Error{reply.value()};
    return reply.value() == "have";
}

Result<RemoteChunks::Status> RemoteChunks::status() {
    const Result<std::string> reply = ask("status");
    if (!reply.ok()) return reply.error();
    const std::vector<std::string> words = split(reply.value(), ' ');
    if (words.size() != 3 || words[0] != "status") return Error{reply.value()};
    return Status{.chunks = std::strtoull(words[1].c_str(), nullptr, 10),
                  .bytes_free = std::strtoull(words[2].c_str(), nullptr, 10)};
}

}  // namespace wavetank

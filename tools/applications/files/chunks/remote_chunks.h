// RemoteChunks: the chunks of one server, over a connection, for a lane of a ClientLoop. The
// protocol has one line for each request and reply:
//
//   put CHUNK SIZE   "have", or "send": then follow the bytes, and the reply "have"
//   get CHUNK        "bytes SIZE" and the bytes, or "none"
//   check CHUNK      "have" or "none"; removes the chunk if it is damaged
//   status           "status CHUNKS BYTES_FREE"
//
// Any other reply is an error message. Every function suspends.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/result.h"
#include "core/tcp/client/client_loop.h"
#include "core/tcp/client/text_connection.h"
#include "core/tls/credentials.h"

namespace wavetank {

inline constexpr std::size_t kChunkLineMax = 200;

// The address at which this server offers its chunks. `places` is the catalogue's answer to the
// query of that name: lines with a server and its address.
std::optional<std::string> place_of(std::string_view places, ServerId server);

// A connection that ends if something takes too long.
class TimedConnection : public TextConnection {
 public:
    TimedConnection(ClientLoop::Lane& lane, tcp::socket socket, std::unique_ptr<TlsChannel> tls);
    // From now on, everything must be done within this time.
    void limit(Duration time) { deadline_ = lane_.now() + time; }

 private:
    void wait();

    ClientLoop::Lane& lane_;
    Instant deadline_;
};

class RemoteChunks {
 public:
    // Without credentials, the connection is not encrypted.
    static Result<std::unique_ptr<RemoteChunks>> connect(ClientLoop& loop, ClientLoop::Lane& lane,
                                                         const std::string& address,
                                                         std::shared_ptr<Credentials> credentials);

    // Makes the chunk durable on the server. False: the server had it before.
    Result<bool> put(const std::string& chunk, const std::string& bytes);
    // The bytes are those that the name stands for.
    Result<std::string> get(const std::string& chunk);
    // True if the server has an intact copy. It reads the chunk, and fetches it if it has none.
    Result<bool> check(const std::string& chunk);
    // True if the last `get` has failed because the server has no intact copy.
    bool lacks() const { return lacks_; }
    struct Status {
        uint64_t chunks = 0;
        uint64_t bytes_free = 0;
    };
    Result<Status> status();
    // True if the connection has failed. After other errors, it can still be used.
    bool failed() const { return failed_; }

 private:
    RemoteChunks(ClientLoop::Lane& lane, tcp::socket socket,
                 std::shared_ptr<Credentials> credentials);
    Result<std::string> ask(const std::string& line);
    Error fail(const std::string& why);

    const std::shared_ptr<Credentials> credentials_;
    TimedConnection connection_;
    bool failed_ = false;
    bool lacks_ = false;
};

}  // namespace wavetank

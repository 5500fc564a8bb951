// How a client talks to an executable: an operation becomes bytes, and bytes become an answer.
// Whatever does not clearly say what has happened is NotUnderstood, so its outcome is unknown.
// An answer in the form of a value is a value, whatever it holds.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "core/system/wavetank_system.h"

namespace wavetank {

struct ServerAnswer {
    enum class Kind : uint8_t {
        Done,           // a read has `text` as its value
        Absent,         // a read finds no key, or a compare-and-set finds another value
        Refused,        // it had no effect, and will have none
        Unknown,        // the server says that it does not know
        NotUnderstood,  // `text` is the answer
        Closed,         // the connection has ended without one
    };
    Kind kind = Kind::NotUnderstood;
    std::string text = {};
    uint32_t leader = 0;  // with Refused; zero: not known
    bool keeps_connection = true;

    // Why an error might have the same form as this value.
    enum class Doubt : uint8_t {
        None,
        BareBody,  // no text marks the body as a value
        Wildcard,  // the pattern skips text, which might report an error
    };
    Doubt doubt = Doubt::None;
    std::string whole = {};  // the answer, if the user's patterns have given it its meaning
    std::string word = {};   // with a doubt: the value, as it stands in `whole`
};

// Its functions keep no state. A connection has one request at a time.
class ClientProtocol {
 public:
    virtual ~ClientProtocol() = default;

    virtual bool has_cas() const { return true; }
    // `server` is "address:port".
    virtual std::string request(const wt_operation& operation, std::string_view server) const = 0;
    // `kind` is that of the operation, and `bytes` are all that have come since. Nothing if the
    // answer is not complete.
    virtual std::optional<ServerAnswer> answer(int kind, std::string_view bytes,
                                               bool is_closed) const = 0;
};

std::unique_ptr<ClientProtocol> line_protocol();
std::unique_ptr<ClientProtocol> etcd_protocol();
// From the values of --http.
Result<std::unique_ptr<ClientProtocol>> http_protocol(const std::vector<std::string>& templates);

}  // namespace wavetank

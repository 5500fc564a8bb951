// Reads one line of beanstalkd's protocol. It accepts the lines that beanstalkd 1.12 accepts, also
// those with more spaces than the protocol names.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace wavetank::beanstalk {

inline constexpr std::size_t kLineBytesMax = 222;  // without its end

struct Request {
    std::string_view verb;  // empty if the line is no command
    std::string tube;
    std::vector<uint64_t> numbers;
    // The reply to a wrong line; otherwise empty. A wrong line has a verb if beanstalkd counts it
    // as a command.
    std::string_view error;
};

// `line` is without its end. A negative timeout means that there is none, so it gives no number.
Request read_request(std::string_view line);

}  // namespace wavetank::beanstalk

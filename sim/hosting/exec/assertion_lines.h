// Reads what the Antithesis SDKs write to the file that ANTITHESIS_SDK_LOCAL_OUTPUT names: one JSON
// object on each line. No disk has that file, so no fault can lose or damage a line.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "sim/hosting/sealed/sealed_process.h"
#include "sim/world/command_runner.h"

namespace wavetank {

inline constexpr std::string_view kAssertionFile = "/run/assertions.jsonl";

// Nothing if the line is about something else. It leaves `who` and `server` empty.
std::optional<Assertion> assertion_in(std::string_view line);

// For the calls of one program.
class AssertionLines {
 public:
    using Forward = std::function<long(ProcessHost::Call&)>;
    AssertionLines(Forward forward, std::function<void(Assertion)> on_assertion)
        : forward_(std::move(forward)), on_assertion_(std::move(on_assertion)) {}

    // Carries out a call, by itself if it is about the file.
    long call(ProcessHost::Call& call);

 private:
    void add(std::string& begun, std::string_view bytes);

    Forward forward_;
    std::function<void(Assertion)> on_assertion_;
    std::map<long, std::shared_ptr<std::string>> open_;  // the unfinished line of each descriptor
};

}  // namespace wavetank

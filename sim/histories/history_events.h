// Reads the events of a recorded history one by one, in one of three formats. In EDN (Jepsen,
// Knossos, and Porcupine's key-value files) the file is a vector or list of maps, or a sequence of
// maps. JSON is the same (json_event.h). In a Jepsen log, an event is a line such as
//   INFO  jepsen.util - 3  :invoke  :cas  [0 2]
// The events come in the order of the lines.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "sim/histories/edn.h"
#include "sim/histories/stamp.h"

namespace wavetank {

enum class HistoryEventType : uint8_t { Invoke, Ok, Fail, Info };

struct HistoryEvent {
    uint64_t line = 0;
    std::string process;  // as written in the file: "4", "\"b1\"", ":b1"
    HistoryEventType type = HistoryEventType::Invoke;
    std::string function;    // for example ":read"
    std::optional<Edn> key;  // if the event has one
    std::optional<Edn> value;
    std::string error;  // the reason of a failure, such as a keyword; or empty
    Stamp time;
    Stamp index;
    bool may_be_cut = false;  // a log ends with the value, without a line end

    Instant at() const { return Instant{time.value ? time.value->whole : 0}; }
};

// The parts of a file that are in no event.
struct UnreadParts {
    static constexpr std::size_t kNamedMax = 5;
    std::size_t events = 0;        // the number of lines that look like events of clients
    std::vector<uint64_t> lines;   // the first kNamedMax of them
    std::set<std::string> fields;  // such as ":node"; at most kNamedMax
};
// Names the lines. Requires that there is one.
std::string to_string(const UnreadParts& unread);

class HistoryEvents {
 public:
    // `text` is plain (core/text/text_file.h), and must outlive this.
    explicit HistoryEvents(std::string_view text);

    // Returns the next event, or nothing at the end. Skips events of the process :nemesis. An error
    // begins with its line.
    Result<std::optional<HistoryEvent>> next();
    // True for EDN and JSON, and false for a log.
    bool is_edn() const { return is_edn_; }
    const UnreadParts& unread() const { return unread_; }

 private:
    Result<std::optional<HistoryEvent>> next_of_edn();
    Result<std::optional<HistoryEvent>> next_of_log();
    std::optional<std::string> check_fields(const Edn& map, HistoryEventType type);
    void skip_event(uint64_t line);

    bool is_json_;
    bool is_edn_;
    EdnReader edn_;
    std::string_view log_;
    uint64_t line_ = 0;
    bool any_ = false;  // a line of the log was an event
    UnreadParts unread_;
};

}  // namespace wavetank

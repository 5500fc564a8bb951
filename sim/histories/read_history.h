// Turns recorded histories of other systems into operations for the linearizability checker. There
// are two models:
//   register   :read, :write and :cas on one register; or on one register per key, if values are
//              [key value] (jepsen.independent)
//   key-value  :get, :put, :append, :cas and :delete, each with a :key
// :fail means that the operation had no effect, and :info that its outcome is unknown. A register
// begins with nil. In EDN, a read of nil says nothing, as in Knossos. In a log it means that the
// value was nil, as in Porcupine. A get of nil means that there was no such key. The operations
// keep the order of the lines; judge_history.h compares it with :time and :index.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/result.h"
#include "core/text/text_file.h"
#include "sim/histories/stamp.h"
#include "sim/record/history.h"

namespace wavetank {

inline constexpr TextKind kHistoryFile{
    .name = "a history", .bytes_max = 512 << 20, .keeps_inner_marks = true};

enum class HistoryModel : uint8_t { Register, KeyValue };

struct HistoryReading {
    std::optional<HistoryModel> model;  // if not set: key-value if the first event has a :key
    // The value with which every key begins. If not set, a register begins with nil, and a key is
    // absent. But a key begins with "" if some get returned "" and no result shows an absent key,
    // as in Porcupine's files.
    std::optional<std::string> initial;
    // Whether a register's read of nil means that the value was nil. If not set: only in a log.
    std::optional<bool> checks_nil_reads = {};
    // Whether :fail of a :cas means that the value was another one, as in Porcupine.
    bool failed_cas_is_mismatch = false;
};

struct RecordedHistory {
    static constexpr std::size_t kOperationsMax = 2'000'000;
    static constexpr const char* kRegister = "register";  // the key, if there is only one register

    HistoryModel model = HistoryModel::Register;
    // In the order of their invocations. `number` is the line of the invocation. The first
    // `initial` operations are not in the file: they write the initial values, and their `number`
    // is 0.
    std::vector<KvOperation> operations;
    std::size_t initial = 0;
    // By operation: the line of its answer, or 0.
    std::vector<uint64_t> answered;
    std::vector<uint64_t> info_lines;  // of the answers with :info, in their order
    std::size_t processes = 0;
    std::size_t reads_of_nil = 0;            // these reads say nothing
    std::size_t unanswered = 0;              // operations without any answer, not even :info
    std::size_t failed_cas = 0;              // these say nothing
    std::vector<std::string> unread_fields;  // some of them, such as ":node"
    // The reasons why the operations may not be those that the file means, each with its line.
    std::vector<std::string> doubts;
    bool only_strings = true;  // every value is a string or nil
    bool only_pairs =
        false;     // every value of a write or read is a pair or nil, and there is no key
    Stamps times;  // these two have no entries for the initial operations
    Stamps indexes;
    // Clients whose process is not a number, with its text in the file.
    std::vector<std::pair<ClientId, std::string>> names;
};

// `text` is plain (core/text/text_file.h). An error begins with the line: "line 7: ...".
Result<RecordedHistory> read_history(std::string_view text, const HistoryReading& reading = {});

}  // namespace wavetank

// Each function walks once over the operations.
#include "sim/histories/joined_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/text/characters.h"

namespace wavetank {
namespace {

// The lines that begin with a byte order mark, in their order.
std::vector<uint64_t> marked_lines(std::string_view text) {
    const std::string mark = "\n" + std::string(kByteOrderMark);
    std::vector<uint64_t> lines;
    uint64_t line = 1;
    for (std::size_t at = 0; (at = text.find(mark)) != text.npos; text.remove_prefix(at + 1)) {
        line += static_cast<uint64_t>(std::ranges::count(text.substr(0, at + 1), '\n'));
        lines.push_back(line);
    }
    return lines;
}

// True if this operation and the one before it have stamps of one kind.
bool is_stamped_in_order(const RecordedHistory& history, std::size_t operation) {
    const std::size_t at = operation - history.initial;
    const auto has = [&](const Stamps& stamps) {
        return stamps.spans[at - 1].invoked && stamps.spans[at].invoked;
    };
    return has(history.times) || has(history.indexes);
}

// By its line, because a read of nil may have the outcome Info.
bool is_answered_with_ok(const RecordedHistory& history, std::size_t operation) {
    const uint64_t line = history.answered[operation];
    return line != 0 && history.operations[operation].outcome != OperationOutcome::Fail &&
           !std::ranges::binary_search(history.info_lines, line);
}

}  // namespace

std::optional<JoinedFiles> find_joined_files(const RecordedHistory& history,
                                             std::string_view text) {
    const std::vector<KvOperation>& operations = history.operations;
    const std::vector<uint64_t> marks = marked_lines(text);
    std::map<ClientId, std::size_t> last;
    for (std::size_t i = history.initial; i < operations.size(); ++i)
        last[operations[i].client] = i;
    JoinedFiles joined{.sign = "", .part_of = std::vector<std::size_t>(operations.size())};
    std::size_t begin = history.initial;  // of the current part
    std::size_t reach = 0;                // the last operation of the processes so far
    uint64_t answered = 0;                // the last line with an answer to their operations
    std::size_t successes =
        begin < operations.size() && is_answered_with_ok(history, begin) ? 1 : 0;
    bool has_long_part = false;
    for (std::size_t i = begin + 1; i < operations.size(); ++i) {
        reach = std::max(reach, last[operations[i - 1].client]);
        answered = std::max(answered, history.answered[i - 1]);
        const uint64_t before = std::max(answered, operations[i - 1].number);
        const uint64_t line = operations[i].number;
        const auto mark = std::ranges::upper_bound(marks, operations[i - 1].number);
        const bool is_marked = mark != marks.end() && *mark <= line;
        // After :info, a client goes on as a new process.
        const bool has_new_processes =
            reach < i && before <= line && !std::ranges::binary_search(history.info_lines, before);
        const bool begins = (is_marked || has_new_processes) && !is_stamped_in_order(history, i);
        joined.part_of[i] = joined.part_of[i - 1] + (begins ? 1 : 0);
        if (begins) {
            has_long_part |= successes > 1;
            successes = 0;
            begin = i;
        }
        if (is_answered_with_ok(history, i)) ++successes;
        if (!joined.sign.empty()) continue;
        // Two parts need two successes each. A short example often has a process for each
        // operation, and so has the end of a recording in which most operations time out.
        if (begins && is_marked) {
            joined.sign = fmt::format("line {} has the byte order mark of a new file", *mark);
        } else if (has_long_part && successes > 1) {
            joined.sign =
                fmt::format("only new processes follow from line {} on", operations[begin].number);
        }
    }
    return joined.sign.empty() ? std::nullopt : std::optional(std::move(joined));
}

bool have_a_common_value(const RecordedHistory& history, const JoinedFiles& joined) {
    struct Use {
        std::size_t first_part = 0;
        bool is_changed = false;
        bool is_seen = false;
    };
    std::map<std::string_view, Use> uses;
    for (std::size_t i = history.initial; i < history.operations.size(); ++i) {
        const KvOperation& operation = history.operations[i];
        if (operation.outcome == OperationOutcome::Fail) continue;
        const KvFunction function = operation.command.function;
        Use& use = uses.try_emplace(operation.command.key, Use{joined.part_of[i]}).first->second;
        use.is_changed |= function != KvFunction::Get;
        use.is_seen |= function != KvFunction::Put && function != KvFunction::Append;
        if (use.is_changed && use.is_seen && use.first_part != joined.part_of[i]) return true;
    }
    return false;
}

std::vector<KvOperation> with_other_parts_overlapping(const RecordedHistory& history,
                                                      const JoinedFiles& joined,
                                                      std::size_t operation) {
    // All positions are below `span`. So these ranges follow each other: the initial operations,
    // the invocations of the other parts, the part itself, and the answers of the other parts.
    const uint64_t span = 2 * history.operations.size() + 1;
    std::vector<KvOperation> operations;
    for (std::size_t i = 0; i < history.operations.size(); ++i) {
        if (history.operations[i].command.key != history.operations[operation].command.key)
            continue;
        KvOperation& copy = operations.emplace_back(history.operations[i]);
        if (i < history.initial) continue;
        const bool is_own = joined.part_of[i] == joined.part_of[operation];
        if (is_own) copy.invoked += span;
        if (copy.completed != UINT64_MAX) copy.completed += is_own ? span : 2 * span;
    }
    std::ranges::sort(operations, {}, &KvOperation::invoked);
    return operations;
}

}  // namespace wavetank

#include "sim/hosting/exec/printed_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/base/hash.h"
#include "core/base/text.h"

namespace wavetank {
namespace {

constexpr std::size_t kDataBytesKept = 100;

// Takes `name` and a number from the beginning of `rest`, and the blanks behind them.
std::optional<uint64_t> take_field(std::string_view name, std::string_view& rest) {
    if (!rest.starts_with(name)) return std::nullopt;
    uint64_t number = 0;
    const auto [end, error] = std::from_chars(rest.begin() + name.size(), rest.end(), number);
    if (error != std::errc() || (end != rest.end() && *end != ' ')) return std::nullopt;
    rest = {std::find_if(end, rest.end(), [](char c) { return c != ' '; }), rest.end()};
    return number;
}

}  // namespace

std::optional<Error> PrintedLog::on_line(std::string_view fields) {
    if (fields.ends_with('\r')) fields.remove_suffix(1);
    const auto wrong = [&](const std::string& why) {
        return Error{fmt::format("prints the line 'wavetank: {}', {}",
                                 printable(fields.substr(0, kDataBytesKept)), why)};
    };
    const bool is_snapshot = fields.starts_with("snapshot=");
    std::string_view rest = fields;
    const std::optional<uint64_t> index = take_field(is_snapshot ? "snapshot=" : "entry=", rest);
    const std::optional<uint64_t> term = take_field("term=", rest);
    if (!index || !term || !(rest.empty() || (!is_snapshot && rest.starts_with("data=")))) {
        return wrong(is_snapshot ? "which is not like 'wavetank: snapshot=40 term=6'"
                                 : "which is not like 'wavetank: entry=12 term=7 data=TEXT'");
    }
    // The oracles keep a place for each index.
    constexpr uint64_t kIndexMax = 10'000'000;
    if (*index > kIndexMax) return wrong(fmt::format("whose index is above {}", kIndexMax));
    if (!is_snapshot && *index == 0) return wrong("but the first entry of a log has the index 1");
    if (!is_snapshot && *index > highest_ + 1) {
        return wrong(fmt::format(
            "but has shown no entry {} since its start; print each entry, also those that it reads "
            "from its disk, and each snapshot",
            *index - 1));
    }
    highest_ = is_snapshot ? std::max(highest_, *index) : *index;
    rest.remove_prefix(std::min(rest.size(), std::string_view("data=").size()));
    std::string data(rest.substr(0, kDataBytesKept));
    if (rest.size() > kDataBytesKept) data += fmt::format("... {:016x}", hash_bytes(rest));
    changes_.push_back({is_snapshot, *index, {*term, std::move(data)}});
    return std::nullopt;
}

void PrintedLog::on_report() {
    for (Change& change : std::exchange(changes_, {})) make(std::move(change));
    highest_ = last_index();
}

void PrintedLog::make(Change change) {
    if (change.index <= snapshot_) return;
    const uint64_t before = change.index - snapshot_ - 1;  // entries
    if (change.is_snapshot) {
        // Paper figure 13: the later entries stay only if the log has the snapshot's last one.
        const bool matches = before < entries_.size() && entries_[before].term == change.entry.term;
        entries_.erase(
            entries_.begin(),
            matches ? entries_.begin() + static_cast<std::ptrdiff_t>(before + 1) : entries_.end());
        snapshot_ = change.index;
    } else if (before <= entries_.size()) {
        entries_.resize(before);
        entries_.push_back(std::move(change.entry));
    }
}

}  // namespace wavetank

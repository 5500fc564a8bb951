#include "core/tcp/backup_marks.h"

#include <utility>

#include "core/base/bytes.h"
#include "core/base/hash.h"
#include "core/base/text.h"
#include "core/process/private_files.h"

namespace wavetank {
namespace {

constexpr std::size_t kMarksMax = 4096;
// The server's loop waits for this read.
constexpr uint64_t kReadForChainBytesMax = 32 << 20;

}  // namespace

BackupMarks::BackupMarks(const std::string& folder, const Raft& raft, Store& store)
    : path_(folder.empty() ? "" : folder + "/backup-marks"), raft_(raft), store_(store) {
    const std::string bytes = read_file(path_).value_or("");
    Decoder in(bytes);
    if (bytes.size() % 16 != 8 || in.u64() != hash_bytes(std::string_view(bytes).substr(8))) return;
    while (!in.finished()) {
        const LogIndex index(in.u64());
        stored_[index] = in.u64();
    }
}

uint64_t BackupMarks::mark(LogIndex index) {
    if (const auto known = marks_.find(index); known != marks_.end()) return known->second;
    const uint64_t chain = chain_in_log(index);
    if (index > raft_.commit_index()) {
        awaited_ = index;
    } else if (chain != 0) {
        marks_[index] = chain;
        save();
    }
    return chain;
}

// Nothing proves that a leader's snapshot continues the log that it replaces.
void BackupMarks::stepped(const Output& output) {
    for (const Event& event : output.events) {
        if (std::holds_alternative<SnapshotInstalled>(event)) marks_.clear();
    }
}

void BackupMarks::after_turn() {
    if (!stored_.empty() && stored_.rbegin()->first <= raft_.commit_index()) {
        if (chain_in_log(stored_.rbegin()->first) == stored_.rbegin()->second)
            marks_.merge(stored_);
        stored_.clear();
    }
    if (awaited_ && awaited_ <= raft_.commit_index()) mark(std::exchange(awaited_, {}));
    if (const auto& meta = raft_.snapshot(); meta && meta->index() != snapshot_.index) {
        snapshot_ = meta->last;
        if (!marks_.empty()) save();
    }
}

// Of the entries that have left memory, the log knows the chains only where it can be compacted.
uint64_t BackupMarks::chain_in_log(LogIndex index) const {
    const Log& log = raft_.log();
    if (index < log.base().index || index > log.last_index()) return 0;
    if (log.knows_chain(index)) return log.chain_at(index);
    if (index == snapshot_.index) return snapshot_.chain;
    const LogIndex known = log.compactable_to(index);
    Log rest = log;
    if (known > log.base().index) rest.compact_to(known);
    uint64_t chain = rest.base().chain;
    if (known == index) return chain;
    const auto count = static_cast<uint32_t>(index.value() - known.value());
    if (log.old_extent(known.next(), {count, kReadForChainBytesMax}).entries < count) return 0;
    const std::optional<EntryRange> entries = store_.read_entries(known.next(), count);
    if (!entries || entries->size() != count) return 0;
    for (uint32_t i = 0; i < count; ++i) chain = chain_entry(chain, (*entries)[i]);
    return chain;
}

// If the write fails, a later backup keeps its predecessor instead of replacing it.
void BackupMarks::save() {
    while (marks_.size() > kMarksMax) marks_.erase(marks_.begin());
    Encoder out;
    for (const auto& [index, chain] : marks_) out.u64(index.value()).u64(chain);
    if (snapshot_.index > marks_.rbegin()->first)
        out.u64(snapshot_.index.value()).u64(snapshot_.chain);
    if (path_.empty()) return;
    (void)write_private_file(path_, Encoder().u64(hash_bytes(out.view())).rest(out.view()).view());
}

}  // namespace wavetank

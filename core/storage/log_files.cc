// Building batches, and the life of the files.
#include "core/storage/log_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "core/base/check.h"
#include "core/storage/storage_recovery.h"

namespace wavetank {
namespace {

// The entries of a log that is copied are written in batches of this number of ranges.
constexpr std::size_t kRangesCopied = 16;
constexpr uint64_t kZerosAhead = 256 << 10;

uint64_t number_in(const std::string& name) {
    uint64_t number = 0;
    std::from_chars(name.data() + std::min(name.size(), name.find('-') + 1),
                    name.data() + name.size(), number);
    return number;
}

}  // namespace

LogFiles::LogFiles(const Setup& setup, LogContent content)
    : setup_(setup),
      files_(std::move(content.files)),
      runs_(std::move(content.runs)),
      last_(content.last),
      last_content_(content.last_content),
      seal_due_(!content.sealed),
      durable_(content.state),
      state_(content.state) {
    for (const File& file : files_) names_ = std::max(names_, number_in(file.name));
}

Result<std::unique_ptr<LogFiles>> LogFiles::open(const Setup& setup, LogContent content) {
    CHECK(!content.damage);
    const std::vector<std::string> others = std::move(content.others);
    std::unique_ptr<LogFiles> log(new LogFiles(setup, std::move(content)));
    if (auto error = log->begin(others)) return *std::move(error);
    return log;
}

// A process that was killed may have left data in the system's cache only.
std::optional<Error> LogFiles::begin(const std::vector<std::string>& others) {
    if (auto error = setup_.directory->sync()) return error;
    for (const File& each : files_) each.file->watch(each.last_batch);
    if (!files_.empty()) {
        if (auto error = renew_last_batch()) return error;
    }
    for (const std::string& name : others) {
        names_ = std::max(names_, number_in(name));
        (void)setup_.directory->remove(name);
    }
    return seal();
}

// If the process has ended because a sync had failed, the system may still read the last batch from
// its cache, but not write it any more. So the batch is written again.
std::optional<Error> LogFiles::renew_last_batch() {
    const File& file = files_.back();
    std::string batch(file.end - file.last_batch, '\0');
    const Result<std::size_t> got = file.file->read(file.last_batch, batch);
    if (!got.ok()) return got.error();
    if (auto error = file.file->write(file.last_batch, batch)) return error;
    return file.file->sync();
}

std::optional<Error> LogFiles::remove_all(FileDirectory& directory) {
    const Result<std::vector<std::string>> names = directory.list();
    if (!names.ok()) return names.error();
    for (const std::string& name : names.value()) {
        if (!is_log_file(name)) continue;
        if (auto error = directory.remove(name)) return error;
    }
    return directory.sync();
}

Result<std::unique_ptr<LogFiles>> LogFiles::create(const Setup& setup, const Recovered& initial) {
    if (auto error = remove_all(*setup.directory)) return *std::move(error);
    LogContent content;
    content.state.hard_state = initial.hard_state;
    content.state.base = initial.base;
    content.state.log_end = initial.base.index;
    Result<std::unique_ptr<LogFiles>> log = open(setup, std::move(content));
    if (!log.ok()) return log;
    const std::vector<EntryRange> ranges = ranges_of(initial);
    for (std::size_t at = 0; at < ranges.size(); at += kRangesCopied) {
        const auto part =
            std::span(ranges).subspan(at).first(std::min(kRangesCopied, ranges.size() - at));
        Write write;
        write.append.assign(part.begin(), part.end());
        if (auto error = log.value()->write(std::span(&write, 1), false)) return *std::move(error);
        log.value()->publish();
    }
    return log;
}

std::optional<Error> LogFiles::lost_file() const {
    for (const File& each : files_) {
        if (auto loss = each.file->loss()) return loss;
    }
    return std::nullopt;
}

void LogFiles::end_run() {
    if (!run_.empty()) batch_.add(run_);
    run_.clear();
}

void LogFiles::add(const Write& write) {
    bool changed = write.hard_state.has_value();
    if (write.hard_state) state_.hard_state = *write.hard_state;
    if (write.compaction) {
        CHECK(state_.base.index <= write.compaction->base.index);
        state_.base = write.compaction->base;
        if (write.compaction->whole_log) state_.log_end = state_.base.index;
        CHECK(state_.base.index <= state_.log_end);
        changed = true;
    }
    if (write.truncate_from && *write.truncate_from <= state_.log_end) {
        CHECK(*write.truncate_from > state_.base.index);
        state_.log_end = write.truncate_from->previous();
        changed = true;
    }
    if (changed) {
        end_run();
        batch_.add(state_);
    }
    for (const EntryRange& range : write.append) add(range);
}

void LogFiles::add(const EntryRange& range) {
    for (uint32_t i = 0; i < range.size(); ++i) {
        CHECK(range.first_index().plus(i) == state_.log_end.next());
        const bool new_chunk = state_.log_end.value() % LogChunk::kEntries == 0;
        if (new_chunk || run_.bytes().size() >= setup_.sizes.run_bytes) end_run();
        // The batches are chained, so the runs need not be.
        if (run_.empty()) run_.begin({.first = state_.log_end.next()});
        run_.append(range[i]);
        state_.log_end = state_.log_end.next();
    }
}

std::optional<Error> LogFiles::write(std::span<const Write> writes, bool in_transaction) {
    CHECK(written_.empty());
    batch_.clear();
    for (const Write& write : writes) add(write);
    end_run();
    if (batch_.size() == 0 && !in_transaction) return std::nullopt;
    seal_due_ = true;
    return put(batch_, in_transaction);
}

std::optional<Error> LogFiles::seal() {
    if (!seal_due_) return std::nullopt;
    batch_.clear();
    if (auto error = put(batch_, false)) return error;
    written_ = {};
    seal_due_ = false;
    return std::nullopt;
}

std::optional<Error> LogFiles::put(BatchWriter& batch, bool in_transaction) {
    BatchHeader header{.size = batch.size()};
    if (files_.empty() || files_.back().end + header.bytes() > files_.back().size) {
        if (auto error = next_file(header.bytes())) return error;
    }
    header = {
        .number = last_.number + 1, .previous = last_.check, .in_transaction = in_transaction};
    const std::string_view bytes = batch.finish(header, setup_.key);
    File& file = files_.back();
    if (auto error = file.file->write(file.end, bytes)) return error;
    if (auto error = write_zeros_after(bytes.size())) return error;
    if (auto error = file.file->sync()) return error;
    syncs_.fetch_add(1, std::memory_order_relaxed);
    written_ = bytes.substr(BatchHeader::kBytes, header.size);
    written_at_ = file.end + BatchHeader::kBytes;
    file.end += bytes.size();
    last_ = header.place();
    if (!header.is_seal()) last_content_ = last_;
    return std::nullopt;
}

// The sync of this batch changes metadata anyway, so the zeros need no sync of their own. They are
// written in parts, because the system caches each part as one unit, and later syncs look at all
// blocks of a unit.
std::optional<Error> LogFiles::write_zeros_after(uint64_t batch_bytes) {
    static constexpr std::array<char, 32 << 10> kPart{};
    const File& file = files_.back();
    uint64_t at = file.end + batch_bytes;
    if (at <= used_upto_ || batch_bytes >= setup_.sizes.large_batch_bytes) return std::nullopt;
    used_upto_ = std::min(file.size, (at + kZerosAhead) / kPart.size() * kPart.size());
    while (at < used_upto_) {
        const uint64_t count = std::min(kPart.size() - at % kPart.size(), used_upto_ - at);
        if (auto error = file.file->write(at, {kPart.data(), count})) return error;
        at += count;
    }
    return std::nullopt;
}

// A new server begins with a small file, so that it starts at once, and each further one is larger.
uint64_t LogFiles::next_bytes() const {
    return files_.empty() ? setup_.file_bytes / 16
                          : std::min(2 * files_.back().size, setup_.file_bytes);
}

// The first batch of a file has the complete state, and is durable before the next one is written.
std::optional<Error> LogFiles::next_file(uint64_t batch_bytes) {
    const uint64_t needed = BatchHeader::kSectorBytes + batch_bytes;
    File next{.size = std::max(next_bytes(), needed),
              .last_then = durable_.log_end,
              .first_batch = last_.number + 1};
    used_upto_ = 0;
    if (needed > next_bytes() || spares_.empty()) {
        next.name = fmt::format("log-{:06}", ++names_);
    } else {
        next.name = spares_.front();
        spares_.erase(spares_.begin());
        if (next.name != unused_spare_) used_upto_ = next.size;
    }
    make(next.name, next.size);  // also if a spare one could not be made earlier
    Result<FileDirectory::FileRef> file = setup_.directory->open(next.name);
    if (!file.ok()) return file.error();
    next.file = std::move(file.value());
    if (auto error = next.file->sync()) return error;
    if (auto error = setup_.directory->sync()) return error;
    const Result<uint64_t> size = next.file->size();
    if (!size.ok()) return size.error();
    // The file may be shorter than planned. A truncation is only detected within its recorded size,
    // so no batch may go beyond that, except this one, which the database will know.
    next.size = std::clamp(size.value(), needed, next.size);
    files_.push_back(std::move(next));
    BatchWriter first;
    first.add(durable_, size.value());
    CHECK(BatchHeader{.size = first.size()}.bytes() == BatchHeader::kSectorBytes);
    if (auto error = put(first, false)) return error;
    apply_written();
    return std::nullopt;
}

void LogFiles::apply_written() {
    runs_->apply(written_, files_.back().file, written_at_);
    written_ = {};
}

// Every entry after the base was written after the log had ended at the base or before it. So the
// files before the last one that was begun at such a time are not needed.
void LogFiles::publish() {
    durable_ = state_;
    apply_written();
    std::size_t first = files_.size() - 1;
    while (first > 0 && files_[first].last_then > durable_.base.index) --first;
    for (std::size_t i = 0; i < first; ++i) release(files_[i].name, files_[i].size);
    files_.erase(files_.begin(), files_.begin() + static_cast<std::ptrdiff_t>(first));
    if (!spares_.empty()) return;
    spares_.push_back(fmt::format("log-{:06}", ++names_));
    unused_spare_ = spares_.back();
    make(spares_.back(), next_bytes());
}

void LogFiles::make(const std::string& name, uint64_t file_bytes) {
    setup_.directory->fill(name, file_bytes, FileDirectory::Zeros::Reserved);
}

// If the file cannot be removed now, the next start tries it again.
void LogFiles::release(const std::string& name, uint64_t bytes) {
    if (bytes == setup_.file_bytes && spares_.size() < setup_.sizes.spare_files) {
        spares_.push_back(name);
    } else {
        (void)setup_.directory->remove(name);
    }
}

}  // namespace wavetank

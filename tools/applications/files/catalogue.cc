// Counts the users of each chunk, so that servers can delete the others.
#include "tools/applications/files/catalogue.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <set>

#include "tools/applications/files/chunks/chunk.h"

namespace wavetank {
namespace {

// An upload that does not go on for this time is forgotten.
constexpr Duration kUploadTime = seconds(24 * 3600);
constexpr std::size_t kNameBytesMax = 1000;
// The number of lines in one answer.
constexpr std::size_t kLinesMax = 1000;

// Removes the first word from the text, and returns it.
std::string_view next_word(std::string_view& text) {
    const std::size_t end = std::min(text.find(' '), text.size());
    const std::string_view word = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    return word;
}

std::optional<uint64_t> number_of(std::string_view word) {
    uint64_t number = 0;
    const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number);
    if (error != std::errc() || end != word.data() + word.size()) return std::nullopt;
    return number;
}

bool is_chunk(std::string_view text) {
    return !text.empty() && text.size() <= 64 && std::all_of(text.begin(), text.end(), [](char c) {
        return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    });
}

bool is_name(std::string_view text) {
    return !text.empty() && text.size() <= kNameBytesMax &&
           text.find('\n') == std::string_view::npos;
}

}  // namespace

std::string Catalogue::apply(const Command& command) {
    std::string_view words = command.text;
    const std::string_view verb = next_word(words);
    if (verb == "put") return put(words, command.time);
    if (verb == "have" || verb == "lost") return mark(words, verb == "have");
    if (verb == "remove") return remove(std::string(words));
    if (verb == "place") return place(words);
    return refuse("the commands are put, have, lost, remove and place");
}

std::string Catalogue::put(std::string_view words, Instant now) {
    const std::optional<uint64_t> size = number_of(next_word(words));
    File file{.size = size.value_or(0), .chunks = split(next_word(words), ',')};
    const uint64_t count = std::max<uint64_t>((file.size + kChunkBytes - 1) / kChunkBytes, 1);
    const bool named = std::all_of(file.chunks.begin(), file.chunks.end(), is_chunk);
    if (!size || !named || !is_name(words)) {
        return refuse("write: put SIZE CHUNK,CHUNK,... NAME");
    }
    if (*size > kFileBytesMax) {
        return refuse(fmt::format("a file has at most {} bytes", kFileBytesMax));
    }
    if (file.chunks.size() != count) {
        return refuse(fmt::format("a file of this size has {} chunks", count));
    }

    const std::string name(words);
    const auto old = files_.find(name);
    const bool there = old != files_.end() && old->second == file;
    if (!there) {
        const auto [upload, is_new] = uploads_.try_emplace({name, file});
        upload->second = now + kUploadTime;
        if (is_new) hold(file);
    }
    std::set<std::string_view> missing;
    for (const std::string& chunk : file.chunks) {
        if (!chunks_.at(chunk).stored) missing.insert(chunk);
    }
    if (!missing.empty()) return fmt::format("missing {}", fmt::join(missing, ","));
    if (there) return "stored";
    uploads_.erase({name, file});  // now the file is the user of the chunks
    if (old != files_.end()) release(old->second);
    files_[name] = std::move(file);
    return "stored";
}

std::string Catalogue::remove(const std::string& name) {
    const auto found = files_.find(name);
    if (found == files_.end()) return refuse("there is no such file");
    release(found->second);
    files_.erase(found);
    return "removed";
}

std::string Catalogue::mark(std::string_view chunks, bool stored) {
    for (const std::string& name : split(chunks, ',')) {
        const auto chunk = chunks_.find(name);
        if (chunk == chunks_.end() || chunk->second.stored == stored) continue;
        chunk->second.stored = stored;
        ++version_;
    }
    return "noted";
}

std::string Catalogue::place(std::string_view words) {
    const std::optional<uint64_t> server = number_of(next_word(words));
    if (!server || words.empty() || words.find('\n') != std::string_view::npos) {
        return refuse("write: place SERVER ADDRESS");
    }
    places_[*server] = words;
    return "noted";
}

void Catalogue::hold(const File& file) {
    for (const std::string& chunk : file.chunks) ++chunks_[chunk].users;
}

void Catalogue::release(const File& file) {
    for (const std::string& name : file.chunks) {
        const auto chunk = chunks_.find(name);
        if (--chunk->second.users == 0) chunks_.erase(chunk);
    }
    ++version_;
}

Instant Catalogue::due() const {
    Instant first = Instant::never();
    for (const auto& [upload, end] : uploads_) first = std::min(first, end);
    return first;
}

void Catalogue::pass(Instant time) {
    std::erase_if(uploads_, [&](const auto& upload) {
        if (upload.second > time) return false;
        release(upload.first.second);
        return true;
    });
}

std::string Catalogue::query(std::string_view question) const {
    std::string_view words = question;
    const std::string_view verb = next_word(words);
    if (verb == "file") {
        const auto file = files_.find(words);
        if (file == files_.end()) return "";
        return fmt::format("{} {}", file->second.size, fmt::join(file->second.chunks, ","));
    }
    if (verb == "list") return list(words);
    if (verb == "chunks") return chunks(words);
    if (verb == "total") return total();
    if (verb == "version") return std::to_string(version_);
    if (verb != "places") {
        return refuse("the queries are file, list, chunks, total, places and version");
    }
    std::string lines;
    for (const auto& [server, address] : places_) lines += fmt::format("{} {}\n", server, address);
    return lines;
}

std::string Catalogue::list(std::string_view after) const {
    std::string lines;
    auto file = files_.upper_bound(after);
    for (std::size_t i = 0; i < kLinesMax && file != files_.end(); ++i, ++file) {
        lines += fmt::format("{} {}\n", file->second.size, file->first);
    }
    return lines;
}

// A chunk that is not stored yet is marked with "?".
std::string Catalogue::chunks(std::string_view after) const {
    std::string lines;
    auto chunk = chunks_.upper_bound(after);
    for (std::size_t i = 0; i < kLinesMax && chunk != chunks_.end(); ++i, ++chunk) {
        lines += chunk->first + (chunk->second.stored ? "\n" : " ?\n");
    }
    return lines;
}

std::string Catalogue::total() const {
    uint64_t bytes = 0;
    for (const auto& [name, file] : files_) bytes += file.size;
    return fmt::format("{} {} {}", files_.size(), bytes, chunks_.size());
}

std::string Catalogue::complaint() const {
    std::map<std::string_view, uint64_t> users;
    for (const auto& [name, file] : files_) {
        for (const std::string& chunk : file.chunks) ++users[chunk];
    }
    for (const auto& [upload, end] : uploads_) {
        for (const std::string& chunk : upload.second.chunks) ++users[chunk];
    }
    if (users.size() != chunks_.size()) return "chunks without a file, or files without a chunk";
    for (const auto& [name, chunk] : chunks_) {
        if (users[name] == chunk.users) continue;
        return fmt::format("{} has {} users, not {}", name, users[name], chunk.users);
    }
    return "";
}

std::vector<std::string> Catalogue::examples() const {
    return {"6 put 5000000 c{5},c{5} {key}",
            "6 have c{5}",
            "1 lost c{5}",
            "2 remove {key}",
            "1 place {3} {unique}",
            "2 ?file {key}",
            "1 ?list",
            "1 ?chunks",
            "1 ?total",
            "1 !version"};
}

}  // namespace wavetank

// Reads the beginning of each file.
#include "sim/replay/recordings.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <system_error>
#include <utility>

#include "core/base/text.h"
#include "core/recording/recording_reader.h"
#include "core/recording/recording_tail.h"

namespace wavetank {
namespace {

namespace fs = std::filesystem;

struct Listing {
    std::map<uint64_t, std::string> files;  // by number
    std::set<std::string> folders;
};

Result<Listing> listing_of(const std::string& folder) {
    Listing listing;
    std::error_code error;
    for (fs::directory_iterator each(folder, error), end; each != end; each.increment(error)) {
        std::error_code ignored;
        if (each->is_directory(ignored)) {
            listing.folders.insert(each->path().string());
        } else if (const uint64_t number = number_of_recording(each->path().filename().string())) {
            listing.files[number] = each->path().string();
        }
    }
    if (error)
        return Error{fmt::format("cannot read the folder '{}': {}", folder, error.message())};
    return listing;
}

// Sets the size of the file and its tail. False if a part of them is missing.
bool measure(std::ifstream& in, StartFile& file) {
    const bool has_tail = file.head.has_tail && file.head.end == RecordingEnd::Open;
    auto tail = has_tail ? RecordingTail::read(file.path) : std::nullopt;
    file.bytes = static_cast<uint64_t>(in.seekg(0, std::ios::end).tellg());
    if (!tail) return !has_tail && file.bytes >= file.head.final_bytes;
    if (file.bytes < tail->place) return false;
    if (file.bytes < tail->place + tail->blocks.size()) {
        file.bytes = tail->place;
        file.tail = std::move(tail->blocks);
    }
    return true;
}

std::string cut_of(const StartFile& file, bool is_whole) {
    if (file.head.end == RecordingEnd::Limit) return "has reached the limit of size";
    if (file.head.end == RecordingEnd::Failed) return "could not be written to its end";
    return is_whole ? "" : "has lost its end";
}

// True if the file has all that its server has done before the start `next`.
bool leads_to(const StartFile& file, const RecordingHead& next) {
    // A loss of power takes the end of a file that is open.
    const bool same_boot = file.head.boot != 0 && file.head.boot == next.boot;
    return next.follows == file.head.id && file.cut_because.empty() &&
           file.bytes + file.tail.size() >= next.follows_bytes &&
           (same_boot || file.head.end == RecordingEnd::Stopped);
}

class Finder {
 public:
    std::optional<Error> add_folder(const std::string& folder);
    Result<Recordings> take(const std::string& application);

 private:
    using Key = std::pair<uint64_t, ServerId>;  // cluster and server

    std::optional<Error> add_files(const Listing& listing);
    std::optional<Error> add_file(const std::string& path, bool is_last);
    void add_start(StartFile file, RecordedStart start);
    bool continues(const StartFile& before, const StartFile& next) const;
    ServerRecordings take_server(ServerId id, std::vector<std::vector<StartFile>> folders) const;

    std::map<Key, std::vector<StartFile>> in_folder_;
    std::map<Key, std::vector<std::vector<StartFile>>> found_;  // one list for each folder
    std::map<uint64_t, StartFile> idle_;  // by id: starts that ended before their first turn
    struct Seen {
        std::string path;
        uint64_t bytes;
    };
    std::map<uint64_t, Seen> seen_;              // by id
    std::map<uint64_t, Duration> first_clocks_;  // by boot: RecordedStart::clock_ahead
    std::vector<std::string> unusable_;
    std::vector<std::string> too_deep_;
};

// The first of these folders that has a recording.
std::optional<std::string> first_with_recording(const std::set<std::string>& folders) {
    for (const std::string& folder : folders) {
        const Result<Listing> listing = listing_of(folder);
        if (listing.ok() && !listing.value().files.empty()) return folder;
    }
    return std::nullopt;
}

std::optional<Error> Finder::add_folder(const std::string& folder) {
    const Result<Listing> listing = listing_of(folder);
    if (!listing.ok()) return listing.error();
    if (!listing.value().files.empty()) return add_files(listing.value());
    bool any = false;
    std::optional<std::string> deeper;
    for (const std::string& inner : listing.value().folders) {
        const Result<Listing> inside = listing_of(inner);
        if (!inside.ok()) return inside.error();
        any |= !inside.value().files.empty();
        if (auto error = add_files(inside.value())) return error;
        if (!deeper) deeper = first_with_recording(inside.value().folders);
    }
    if (any && deeper) too_deep_.push_back(*deeper);
    if (any) return std::nullopt;
    if (deeper) {
        return Error{
            fmt::format("'{}' has recordings only in deeper folders; give one, such as '{}'",
                        folder, fs::path(*deeper).parent_path().string())};
    }
    return Error{fmt::format("'{}' has no recording; 'serve --record DIR' makes one", folder)};
}

std::optional<Error> Finder::add_files(const Listing& listing) {
    for (const auto& [number, path] : listing.files) {
        if (auto error = add_file(path, number == listing.files.rbegin()->first)) return error;
    }
    for (auto& [key, starts] : std::exchange(in_folder_, {})) {
        found_[key].push_back(std::move(starts));
    }
    return std::nullopt;
}

std::optional<Error> Finder::add_file(const std::string& path, bool is_last) {
    std::ifstream in(path, std::ios::binary);
    if (!in) {
        return Error{
            fmt::format("cannot read '{}': {}", path, std::generic_category().message(errno))};
    }
    std::string bytes(RecordingHead::kBytes, '\0');
    if (!in.read(bytes.data(), RecordingHead::kBytes)) {
        // A later start shows whether anything has happened in this one.
        if (is_last) unusable_.push_back(fmt::format("{} could not be written", path));
        return std::nullopt;
    }
    const Result<RecordingHead> head = decode_recording_head(bytes, path);
    if (!head.ok()) return head.error();
    StartFile file{.path = path, .head = head.value()};
    file.cut_because = cut_of(file, measure(in, file));
    const Seen seen{path, file.bytes + file.tail.size()};
    if (const auto [first, is_new] = seen_.emplace(file.head.id, seen); !is_new) {
        std::error_code other;
        if (seen.bytes <= first->second.bytes || fs::equivalent(path, first->second.path, other))
            return std::nullopt;
        return Error{
            fmt::format("'{}' is an older copy of '{}'; leave it out", first->second.path, path)};
    }
    RecordingReader reader(path, file.bytes, file.tail);
    std::optional<RecordedStart> start = reader.read_start();
    if (RecordedCall first; start && reader.read_call(first)) {
        add_start(std::move(file), *std::move(start));
        return std::nullopt;
    }
    if (reader.damaged()) file.cut_because = "is damaged";
    if (!file.cut_because.empty()) unusable_.push_back(path + " " + file.cut_because);
    idle_[head.value().id] = std::move(file);
    return std::nullopt;
}

void Finder::add_start(StartFile file, RecordedStart start) {
    file.application = std::move(start.application);
    file.build = std::move(start.build);
    file.clock = start.clock;
    const Duration first = first_clocks_.emplace(file.head.boot, start.clock_ahead).first->second;
    if (file.head.boot != 0) {
        file.ahead = saturated_difference({start.clock_ahead.nanos}, {first.nanos});
    }
    file.disk = std::move(start.setup.recovered);
    file.has_entries = !std::exchange(file.disk.entries, {}).empty();
    in_folder_[{start.cluster, start.setup.options.id}].push_back(std::move(file));
}

bool Finder::continues(const StartFile& before, const StartFile& next) const {
    const RecordingHead* head = &next.head;
    for (std::size_t hops = 0; hops < idle_.size() && idle_.contains(head->follows); ++hops) {
        const StartFile& between = idle_.at(head->follows);
        if (!leads_to(between, *head)) return false;
        head = &between.head;
    }
    return leads_to(before, *head);
}

ServerRecordings Finder::take_server(ServerId id,
                                     std::vector<std::vector<StartFile>> folders) const {
    std::ranges::stable_sort(folders, {}, [](const std::vector<StartFile>& starts) {
        return starts.front().time_of(starts.front().clock);
    });
    ServerRecordings server{id, {}};
    for (std::vector<StartFile>& starts : folders) {
        for (StartFile& start : starts) {
            start.continues = !server.starts.empty() && continues(server.starts.back(), start);
            server.starts.push_back(std::move(start));
        }
    }
    return server;
}

Result<Recordings> Finder::take(const std::string& application) {
    Recordings all{.clusters = {}, .unusable = unusable_, .too_deep = too_deep_};
    for (auto& [key, folders] : found_) {
        if (all.clusters.empty() || all.clusters.back().number != key.first) {
            all.clusters.push_back({key.first, {}});
        }
        ServerRecordings server = take_server(key.second, std::move(folders));
        for (const StartFile& start : server.starts) {
            if (start.application == application) continue;
            return Error{fmt::format(
                "'{}' is a recording of the application {}, and this program is {}; replay it "
                "with the program that has made it",
                start.path, printable(start.application), application)};
        }
        all.clusters.back().servers.push_back(std::move(server));
    }
    if (all.clusters.empty()) {
        return Error{"no recording has a turn of a server" +
                     (unusable_.empty() ? "" : ": " + unusable_.front())};
    }
    std::ranges::stable_sort(all.clusters, {}, &ClusterRecordings::begins);
    return all;
}

}  // namespace

Instant ClusterRecordings::begins() const {
    Instant first = Instant::never();
    for (const ServerRecordings& server : servers) {
        const StartFile& start = server.starts.front();
        first = std::min(first, start.time_of(start.clock));
    }
    return first;
}

std::vector<ServerId> Recordings::servers() const {
    std::set<ServerId> ids;
    for (const ClusterRecordings& cluster : clusters) {
        for (const ServerRecordings& server : cluster.servers) ids.insert(server.id);
    }
    return {ids.begin(), ids.end()};
}

Result<Recordings> find_recordings(const std::vector<std::string>& folders,
                                   const std::string& application) {
    Finder finder;
    for (const std::string& folder : folders) {
        if (auto error = finder.add_folder(folder)) return *error;
    }
    return finder.take(application);
}

}  // namespace wavetank

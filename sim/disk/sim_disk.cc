// When data becomes durable, and what a crash leaves.
#include "sim/disk/sim_disk.h"

#include <fmt/format.h>

#include <set>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "sim/disk/damage_ledger.h"
#include "sim/disk/sim_file.h"

namespace wavetank {
namespace {

// Misplaces one block of a write. The rest is stored correctly. Returns what the block overwrites.
SimDisk::Range misplace(FileContent& content, const SimDisk::File::Change& change,
                        uint64_t chance) {
    constexpr std::size_t kBlock = SimDisk::kMisplacedBytes;
    const std::string_view bytes = change.bytes;
    if (bytes.empty()) return {};
    const std::size_t at = kBlock * below(mix(chance, 1), (bytes.size() - 1) / kBlock + 1);
    const std::string_view astray = bytes.substr(at, kBlock);
    const std::string_view rest = bytes.substr(at + astray.size());
    content.write(change.offset, bytes.substr(0, at));
    if (!rest.empty()) content.write(change.offset + at + astray.size(), rest);
    if (*change.misplaced == SimDisk::Misplaced::Nowhere || content.size() == 0) return {};
    const uint64_t sectors = content.size() / SimDisk::kSectorBytes + 1;
    const uint64_t place = below(chance, sectors) * SimDisk::kSectorBytes;
    content.write(place, astray);
    return {place, astray.size()};
}

void fill_with_noise(FileContent& content, const SimDisk::Range& range, uint64_t chance) {
    std::string bytes = content.text(range.offset, range.size);
    for (std::size_t i = 0; i < bytes.size(); ++i) {
        if (i % 8 == 0) chance = mix(chance, i);
        bytes[i] = static_cast<char>(chance >> (i % 8 * 8));
    }
    content.write(range.offset, bytes);
}

// What the changes that a crash has lost forbid for the later changes of their file. Linux stores a
// sector from one page of its cache, and its journal stores the sizes of a file in their order.
class LostChanges {
 public:
    void lose_sector(uint64_t offset) { sectors_.insert(offset / SimDisk::kSectorBytes); }
    void lose_size(uint64_t size, uint64_t durable_size) {
        const uint64_t end =
            size < durable_size ? size - size % SimDisk::kSectorBytes : durable_size;
        end_ = std::min(end_, end);
    }
    bool allows_size() const { return end_ == UINT64_MAX; }
    // Returns how many bytes of a write to one sector may survive.
    uint64_t allowed_of(const SimDisk::Range& part) const {
        if (part.offset >= end_ || sectors_.contains(part.offset / SimDisk::kSectorBytes)) return 0;
        return std::min<uint64_t>(part.size, end_ - part.offset);
    }

 private:
    std::set<uint64_t> sectors_;
    uint64_t end_ = UINT64_MAX;  // a lost size has given the file other blocks from here on
};

SimDisk::Image without_holes(const SimDisk::Contents& contents) {
    SimDisk::Image image;
    for (const auto& [name, content] : contents) image.files[name] = content.text();
    return image;
}

}  // namespace

void SimDisk::carry_out(File& file, std::size_t which, uint64_t chance) {
    const File::Change& change = file.changes[which];
    if (change.cut) {
        file.durable.resize(change.offset);
    } else if (!change.misplaced) {
        file.durable.write(change.offset, change.bytes);
    } else {
        const Range overwritten = misplace(file.durable, change, chance);
        if (ledger_ != nullptr) ledger_->on_damage(file.name, overwritten);
    }
}

uint64_t SimDisk::draw(Decision decision) {
    const uint64_t ordinal = draws_++;
    return mix(mix(mix(seed_, static_cast<uint64_t>(decision)), ordinal), ordinal);
}

SimDisk::Status SimDisk::listed(Status status, const char* call, const std::string& name) {
    if (calls_ == nullptr || (!calls_->empty() && calls_->back().ends_with("(interrupted)")))
        return status;
    const char* end = status == Status::Ok     ? ""
                      : dead()                 ? " (interrupted)"
                      : status == Status::Full ? " (no room)"
                                               : " (fails)";
    std::string words = fmt::format("{} {}{}", call, name.substr(name.rfind('/') + 1), end);
    if (calls_->empty() || calls_->back() != words) calls_->push_back(std::move(words));
    return status;
}

bool SimDisk::alive() {
    if (calls_left_ == 0) return false;
    if (calls_left_ != UINT64_MAX) --calls_left_;
    return calls_left_ > 0;
}

SimDisk::FileRef SimDisk::open(const std::string& name, bool create) {
    if (!alive_to_read()) return nullptr;
    const auto there = names_.find(name);
    if (there != names_.end()) return there->second;
    if (!create) return nullptr;
    listed(Status::Ok, "creates", name);
    return names_[name] = std::make_shared<File>(File{.name = name});
}

SimDisk::Status SimDisk::remove(const std::string& name) {
    if (!alive() || counted(errors_.remove_fails())) return Status::Failed;
    return names_.erase(name) > 0 ? listed(Status::Ok, "removes", name) : Status::NotFound;
}

std::vector<std::string> SimDisk::names() const {
    std::vector<std::string> names;
    for (const auto& [name, file] : names_) names.push_back(name);
    return names;
}

SimDisk::Status SimDisk::sync_directory() {
    if (!alive() || counted(errors_.sync_fails()))
        return listed(Status::Failed, "syncs", "the folder");
    ++syncs_;
    for (const auto& [name, file] : durable_names_) {
        if (hazards_.garbage && !names_.contains(name)) freed_ = file->durable;
    }
    durable_names_ = names_;
    return listed(Status::Ok, "syncs", "the folder");
}

SimDisk::Status SimDisk::read(const File& file, const Range& range, char* out, std::size_t& got) {
    got = 0;
    if (!alive_to_read() || counted(errors_.read_fails()))
        return listed(Status::Failed, "reads", file.name);
    got = file.seen.read(range.offset, out, range.size);
    return Status::Ok;
}

bool SimDisk::has_room(const File& file, uint64_t size_needed) const {
    if (!bytes_max_ || size_needed <= file.seen.size()) return true;
    return size_needed - file.seen.size() + bytes_used() <= *bytes_max_;
}

uint64_t SimDisk::bytes_used() const {
    uint64_t bytes = 0;
    for (const auto& [name, file] : names_) bytes += file->seen.size();
    return bytes;
}

SimDisk::Status SimDisk::write(File& file, uint64_t offset, std::string_view bytes) {
    if (dead()) return Status::Failed;
    const bool fails = !alive() || counted(errors_.write_fails());
    // A start writes the bytes of earlier commits again. They stay theirs.
    if (ledger_ != nullptr &&
        (offset > file.seen.size() || file.seen.text(offset, bytes.size()) != bytes))
        ledger_->on_write(file.name, {offset, bytes.size()});
    if (fails || counted(!has_room(file, offset + bytes.size()))) {
        if (hazards_.short_writes) write_short(file, offset, bytes);
        return listed(fails ? Status::Failed : Status::Full, "writes", file.name);
    }
    file.seen.write(offset, bytes);
    file.changes.push_back({offset, std::string(bytes), false, misplace_});
    if (misplace_ && ledger_ != nullptr) ledger_->on_damage(file.name, {offset, bytes.size()});
    misplace_.reset();
    return listed(Status::Ok, "writes", file.name);
}

void SimDisk::write_short(File& file, uint64_t offset, std::string_view bytes) {
    const uint64_t sectors = (offset % kSectorBytes + bytes.size() - 1) / kSectorBytes + 1;
    const uint64_t written = below(draw(Decision::Short), sectors + 1);
    uint64_t end =
        std::min((offset / kSectorBytes + written) * kSectorBytes, offset + bytes.size());
    while (end > offset && !has_room(file, end)) end = (end - 1) / kSectorBytes * kSectorBytes;
    if (end <= offset) return;
    const std::string_view part = bytes.substr(0, end - offset);
    file.seen.write(offset, part);
    file.changes.push_back({offset, std::string(part), false, std::nullopt});
}

SimDisk::Status SimDisk::truncate(File& file, uint64_t size) {
    if (!alive() || counted(errors_.write_fails())) return Status::Failed;
    if (size > file.seen.size()) return Status::Ok;
    file.seen.resize(size);
    file.changes.push_back({size, {}, true, std::nullopt});
    return listed(Status::Ok, "shortens", file.name);
}

// After a failed sync, the data stays in the cache, but no later sync writes it. So does Linux.
SimDisk::Status SimDisk::sync(File& file) {
    if (!alive()) return listed(Status::Failed, "syncs", file.name);
    if (counted(errors_.sync_fails())) {
        write_some(file);
        return listed(Status::Failed, "syncs", file.name);
    }
    ++syncs_;
    for (std::size_t i = 0; i < file.changes.size(); ++i) {
        carry_out(file, i, file.changes[i].misplaced ? draw(Decision::Misplace) : 0);
    }
    file.changes.clear();
    return listed(Status::Ok, "syncs", file.name);
}

uint64_t SimDisk::size(const File& file) const {
    return file.seen.size();
}

void SimDisk::grow_with_garbage(File& file, uint64_t size) {
    const std::size_t from = file.durable.size();
    if (size <= from) return;
    const uint64_t bits = draw(Decision::Garbage);
    const uint64_t kind = below(bits, 4);
    if (kind < 2) return;
    if (kind == 2) file.durable.write(from, freed_.text(from, size - from));
    const std::size_t stale = file.durable.size();
    file.durable.resize(size);
    fill_with_noise(file.durable, {stale, size - stale}, bits);
}

// The power fails while the disk writes one of the unsynced sectors, or between two of them.
SimDisk::Sector SimDisk::sector_to_destroy(const std::map<std::string, FileRef>& files) {
    std::vector<Sector> written;
    for (const auto& [name, file] : files) {
        for (const File::Change& change : file->changes) {
            if (change.cut) continue;
            for (uint64_t at = change.offset - change.offset % kPhysicalSectorBytes;
                 at < change.offset + change.bytes.size(); at += kPhysicalSectorBytes) {
                written.push_back({file.get(), at});
            }
        }
    }
    const uint64_t chosen = below(draw(Decision::Destroy), written.size() + 1);
    return chosen < written.size() ? written[chosen] : Sector();
}

// Each change is drawn separately, because a disk may write them in any order, and some only
// partly.
void SimDisk::write_some(File& file) {
    LostChanges lost;
    for (std::size_t i = 0; i < file.changes.size(); ++i) {
        const File::Change& change = file.changes[i];
        if (hazards_.garbage && !change.cut) {
            grow_with_garbage(file, change.offset + change.bytes.size());
        }
        const uint64_t fate = below(draw(Decision::Write), 3);  // none, all, or some sectors
        if (change.cut || (!file.keeps_order && fate < 2)) {
            if (fate != 0 && lost.allows_size()) {
                carry_out(file, i, draw(Decision::Misplace));
            } else if (file.keeps_order) {
                lost.lose_size(change.offset, file.durable.size());
            }
            continue;
        }
        for (std::size_t at = 0; at < change.bytes.size();) {
            const uint64_t offset = change.offset + at;
            const std::size_t size = std::min<std::size_t>(change.bytes.size() - at,
                                                           kSectorBytes - offset % kSectorBytes);
            const bool kept = fate == 2 ? (draw(Decision::Sector) & 1) != 0 : fate == 1;
            const uint64_t allowed = kept ? lost.allowed_of({offset, size}) : 0;
            if (allowed > 0) file.durable.write(offset, change.bytes.substr(at, allowed));
            if (allowed == 0 && file.keeps_order) lost.lose_sector(offset);
            at += size;
        }
    }
    file.changes.clear();
}

void SimDisk::crash() {
    for (auto& [name, file] : names_) CHECK(file.use_count() <= 2);
    std::map<std::string, FileRef> all = names_;
    all.insert(durable_names_.begin(), durable_names_.end());
    std::map<std::string, FileRef> left;
    for (const auto& [name, any] : all) {
        const auto now = names_.find(name);
        const auto before = durable_names_.find(name);
        const FileRef after = now == names_.end() ? nullptr : now->second;
        const FileRef was = before == durable_names_.end() ? nullptr : before->second;
        const bool changed = after == was || (draw(Decision::Name) & 1) != 0;
        const FileRef& file = changed ? after : was;
        if (file) left[name] = file;
        if (!changed)
            listed(Status::Ok, after ? "loses the unsynced name" : "undoes the removal of", name);
    }
    const Sector destroyed = hazards_.destroyed_sectors ? sector_to_destroy(left) : Sector();
    for (const auto& [name, file] : left) {
        const bool was_synced = file->changes.empty();
        // Only an unsynced change may take something from what was synced.
        const bool is_cut = std::ranges::any_of(file->changes, &File::Change::cut);
        const uint64_t synced_bytes = file->durable.size();
        write_some(*file);
        if (!is_cut) CHECK(file->durable.size() >= synced_bytes);
        if (was_synced) CHECK(file.get() != destroyed.file);
        if (file.get() == destroyed.file && destroyed.offset < file->durable.size()) {
            fill_with_noise(file->durable, {destroyed.offset, kPhysicalSectorBytes},
                            draw(Decision::Destroy));
        }
        if (calls_ != nullptr && file->seen != file->durable) {
            listed(Status::Ok,
                   was_synced ? "loses what an earlier sync has not stored of"
                              : "loses unsynced bytes of",
                   name);
        }
        file->seen = file->durable;
    }
    names_ = left;
    durable_names_ = std::move(left);
    misplace_.reset();
    calls_left_ = UINT64_MAX;
}

void SimDisk::end_process() {
    for (auto& [name, file] : names_) CHECK(file.use_count() <= 2);
    calls_left_ = UINT64_MAX;
}

void SimDisk::flip(File& file, uint64_t place, uint8_t bits) {
    if (ledger_ != nullptr) ledger_->on_damage(file.name, {place, 1});
    file.durable.flip(place, bits);
    if (place < file.seen.size()) file.seen.flip(place, bits);
}

uint64_t SimDisk::durable_bytes(const std::string& name) const {
    const auto there = durable_names_.find(name);
    return there == durable_names_.end() ? 0 : there->second->durable.size();
}

void SimDisk::rot_at(const Place& place, uint32_t bits) {
    const auto there = durable_names_.find(place.file);
    if (there == durable_names_.end()) return;
    File& file = *there->second;
    for (uint32_t bit = 0; bit < bits; ++bit) {
        const uint64_t at = place.offset + bit / 8;
        if (at < file.durable.size()) flip(file, at, static_cast<uint8_t>(1 << (bit % 8)));
    }
}

std::optional<std::string> SimDisk::rot(const std::string& only) {
    const auto is_meant = [&](const std::string& name) { return only.empty() || name == only; };
    uint64_t bytes = 0;
    for (const auto& [name, file] : durable_names_) {
        if (is_meant(name)) bytes += file->durable.size();
    }
    if (bytes == 0) return std::nullopt;
    const uint64_t bits = draw(Decision::Rot);
    uint64_t place = below(bits, bytes);
    for (const auto& [name, file] : durable_names_) {
        if (!is_meant(name)) continue;
        if (place >= file->durable.size()) {
            place -= file->durable.size();
            continue;
        }
        flip(*file, place, static_cast<uint8_t>(1 << (draw(Decision::Rot) % 8)));
        return fmt::format("{} at {}", name, place);
    }
    return std::nullopt;
}

SimDisk::Image SimDisk::image() const {
    return without_holes(contents());
}

SimDisk::Image SimDisk::cached_image() const {
    return without_holes(cached_contents());
}

void SimDisk::replace(const Image& image) {
    replace_contents({image.files.begin(), image.files.end()});
}

SimDisk::Contents SimDisk::contents() const {
    Contents all;
    for (const auto& [name, file] : durable_names_) all[name] = file->durable;
    return all;
}

SimDisk::Contents SimDisk::cached_contents() const {
    Contents all;
    for (const auto& [name, file] : names_) all[name] = file->seen;
    return all;
}

void SimDisk::replace_contents(const Contents& contents) {
    for (auto& [name, file] : names_) CHECK(file.use_count() <= 2);
    names_.clear();
    for (const auto& [name, bytes] : contents) {
        const FileRef file = std::make_shared<File>();
        file->name = name;
        file->seen = bytes;
        file->durable = bytes;
        names_[name] = file;
    }
    durable_names_ = names_;
    misplace_.reset();
}

}  // namespace wavetank

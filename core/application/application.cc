// Snapshots and digests of applications.
#include "core/application/application.h"

#include <algorithm>

#include "core/base/hash.h"

namespace wavetank {
namespace {

// A change costs about this many bytes of digest.
constexpr uint64_t kDigestBytesPerChange = 512;
// Larger states are compared by their replies only, because a digest would delay all clients.
constexpr uint64_t kDigestBytesMax = 1 << 20;
// Where a snapshot has the version of the state, minus 1: the highest byte of `changes_since_`.
constexpr std::size_t kVersionAt = 31;
constexpr int kVersionShift = 56;

}  // namespace

ApplicationMachine::ApplicationMachine(Make make) : make_(make), application_(make()) {
    digest_state();
}

std::string class_name_in(std::string_view signature) {
    constexpr std::string_view kBefore = "T = ";
    const std::size_t begin = signature.find(kBefore);
    if (begin == std::string_view::npos) return {};
    std::string_view name = signature.substr(begin + kBefore.size());
    name = name.substr(0, name.find_first_of("<;]"));
    return std::string(name.substr(name.rfind(':') + 1));
}

std::string ApplicationMachine::application_name() const {
    const std::string own = application_->application_name();
    return own.empty() ? Machine::application_name() : own;
}

std::string ApplicationMachine::apply(const Command& command) {
    std::string reply = application_->apply(command);
    replies_ = Digest(replies_).add_bytes(command.text).add_bytes(reply).value();
    changed();
    return reply;
}

void ApplicationMachine::pass(Instant time) {
    const Instant due = application_->due();
    application_->pass(time);
    if (due <= time) changed();
}

void ApplicationMachine::changed() {
    if (++changes_since_ > state_bytes_ / kDigestBytesPerChange) digest_state();
}

void ApplicationMachine::digest_state() {
    if (state_bytes_ > kDigestBytesMax) return;
    Encoder encoder;
    Archive archive(encoder);
    application_->state(archive);
    state_digest_ = hash_bytes(encoder.view());
    state_bytes_ = encoder.view().size();
    changes_since_ = 0;
}

// Format: 4 u64 for the digests, then the state. The highest byte of the fourth u64 is the version
// of the state minus 1. `changes_since_` never needs this byte, so it is 0 in snapshots of earlier
// builds, which had no versions. These builds can also load a state of version 1.
std::string ApplicationMachine::save() const {
    Encoder encoder;
    encoder.u64(replies_).u64(state_digest_).u64(state_bytes_).u64(changes_since_);
    Archive archive(encoder);
    application_->state(archive);
    std::string saved = encoder.take();
    saved[kVersionAt] = static_cast<char>(archive.version() - 1);
    return saved;
}

bool ApplicationMachine::save_some(std::string& out, std::size_t bytes_max) {
    const std::size_t size = std::min(bytes_max, frozen_.size() - written_);
    out.append(frozen_, written_, size);
    written_ += size;
    if (written_ < frozen_.size()) return false;
    thaw();
    return true;
}

void ApplicationMachine::thaw() {
    frozen_ = {};
    written_ = 0;
}

bool ApplicationMachine::read(std::string_view saved) {
    Decoder decoder(saved);
    replies_ = decoder.u64();
    state_digest_ = decoder.u64();
    state_bytes_ = decoder.u64();
    const uint64_t changes_and_version = decoder.u64();
    changes_since_ = changes_and_version & ((uint64_t{1} << kVersionShift) - 1);
    const auto version = static_cast<uint8_t>((changes_and_version >> kVersionShift) + 1);
    Archive archive(decoder, version);
    application_->state(archive);
    // A higher version was saved by a newer release, whose members are unknown here.
    return decoder.finished() && version <= archive.version();
}

bool ApplicationMachine::load(std::string_view saved) {
    ApplicationMachine loaded(make_);
    if (!loaded.read(saved)) return false;
    loaded.set_class_name(Machine::application_name());
    loaded.set_overrides_pass(Machine::queries_see_time());
    *this = std::move(loaded);
    return true;
}

}  // namespace wavetank

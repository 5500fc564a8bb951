// Encoding, applying commands, and saving the state.
#include "core/applications/key_value/kv.h"

#include "core/application/refuse.h"
#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/inlining.h"
#include "core/base/sizes.h"

namespace wavetank {
namespace {

// A reply has one more byte.
constexpr std::size_t kValueBytesMax = kClientPayloadBytesMax - 1;
// A shorter value is hashed again after an append, because a BytesHash needs over 500 bytes.
constexpr std::size_t kLongValueBytes = 4 << 10;

// Views into the encoded command, so that applying copies only what is stored.
struct CommandView {
    KvFunction function;
    std::string_view key;
    std::string_view expected;
    std::string_view value;
};

std::optional<CommandView> view_of(std::string_view bytes) {
    Decoder decoder(bytes);
    const uint8_t function = decoder.u8();
    if (function < uint8_t(KvFunction::Get) || function > uint8_t(KvFunction::Delete)) {
        return std::nullopt;
    }
    CommandView view{KvFunction(function), decoder.bytes(), {}, {}};
    if (view.function == KvFunction::CompareAndSet) view.expected = decoder.bytes();
    view.value = decoder.rest();
    if (!decoder.finished()) return std::nullopt;
    return view;
}

// Never zero: zero means that nothing is stored yet.
uint64_t pair_digest(uint64_t key_hash, uint64_t value_hash) {
    return mix(key_hash, value_hash) | 1;
}

std::string reply(bool ok, std::string_view value = {}) {
    std::string out(1 + value.size(), ok ? 1 : 0);
    if (!value.empty()) value.copy(out.data() + 1, value.size());
    return out;
}

}  // namespace

const char* name_of(KvFunction function) {
    switch (function) {
        case KvFunction::Get:
            return "get";
        case KvFunction::Put:
            return "put";
        case KvFunction::Append:
            return "append";
        case KvFunction::CompareAndSet:
            return "cas";
        case KvFunction::Delete:
            return "delete";
    }
    return "?";
}

Result<KvCommand> kv_command_of(const std::vector<std::string>& words) {
    struct Form {
        KvFunction function;
        std::size_t words;
        const char* usage;
    };
    constexpr Form kForms[] = {
        {KvFunction::Get, 2, "get KEY"},
        {KvFunction::Put, 3, "put KEY VALUE"},
        {KvFunction::Append, 3, "append KEY VALUE"},
        {KvFunction::CompareAndSet, 4, "cas KEY EXPECTED NEW"},
        {KvFunction::Delete, 2, "delete KEY"},
    };
    std::string usages;
    for (const Form& form : kForms) {
        usages += (usages.empty() ? "" : ", ") + std::string(form.usage);
        if (words.empty() || words[0] != name_of(form.function)) continue;
        if (words.size() != form.words) return Error{std::string("write ") + form.usage};
        KvCommand command{.function = form.function, .key = words[1]};
        if (form.words > 2) command.value = words.back();
        if (form.words > 3) command.expected = words[2];
        return command;
    }
    return Error{"write one of: " + usages};
}

std::string encode(const KvCommand& command) {
    Encoder encoder;
    encoder.reserve(16 + command.key.size() + command.expected.size() + command.value.size());
    encoder.u8(uint8_t(command.function)).bytes(command.key);
    if (command.function == KvFunction::CompareAndSet) encoder.bytes(command.expected);
    encoder.rest(command.value);
    return encoder.take();
}

std::optional<KvCommand> decode_kv_command(std::string_view bytes) {
    const auto view = view_of(bytes);
    if (!view) return std::nullopt;
    return KvCommand{view->function, std::string(view->key), std::string(view->value),
                     std::string(view->expected)};
}

std::string encode(const KvResult& result) {
    return reply(result.ok, result.value);
}

std::optional<KvResult> decode_kv_result(std::string_view bytes) {
    if (bytes.empty() || static_cast<unsigned char>(bytes[0]) > 1) return std::nullopt;
    return KvResult{bytes[0] == 1, std::string(bytes.substr(1))};
}

KvMachine::Pair* KvMachine::find(std::string_view key) {
    const uint64_t hash = hash_bytes(key);
    if (Pair* known = cache_.find(hash, key)) return known;
    const auto found = values_.find(key);
    if (found == values_.end()) return nullptr;
    cache_.remember(hash, &*found, values_.size());
    return &*found;
}

void KvMachine::set(Pair* place, std::string_view key, std::string_view value) {
    if (frozen_) keep_aside(place, key);
    if (place == nullptr) {
        place = &*values_.emplace(key, Stored{}).first;
        place->second.key_hash = hash_bytes(key);
    }
    Stored& stored = place->second;
    digest_ -= stored.digest;
    stored.value = value;
    stored.appended = nullptr;
    stored.digest = pair_digest(stored.key_hash, hash_bytes(value));
    digest_ += stored.digest;
}

WAVETANK_OUTLINE void KvMachine::append(Pair& place, std::string_view more) {
    if (frozen_) keep_aside(&place, place.first);
    Stored& stored = place.second;
    stored.value.append(more);
    if (stored.appended.use_count() == 1) {
        stored.appended->add(more);
    } else if (stored.value.size() >= kLongValueBytes) {
        stored.appended = std::make_shared<BytesHash>();
        stored.appended->add(stored.value);
    }
    const uint64_t hash = stored.appended ? stored.appended->value() : hash_bytes(stored.value);
    digest_ -= stored.digest;
    stored.digest = pair_digest(stored.key_hash, hash);
    digest_ += stored.digest;
}

WAVETANK_FLATTEN std::string KvMachine::apply(const Command& command) {
    const auto view = view_of(command.text);
    if (!view) return std::string(kNoKeyValueCommand);
    Pair* const found = find(view->key);
    const bool exists = found != nullptr;
    switch (view->function) {
        case KvFunction::Get:
            return exists ? reply(true, found->second.value) : reply(false);
        case KvFunction::Put:
            set(found, view->key, view->value);
            return reply(true);
        case KvFunction::Append: {
            const std::size_t bytes =
                view->value.size() + (exists ? found->second.value.size() : 0);
            if (bytes > kValueBytesMax && command.has_limits) {
                return refuse_size("the value", bytes, kValueBytesMax);
            }
            exists ? append(*found, view->value) : set(nullptr, view->key, view->value);
            return reply(true);
        }
        case KvFunction::CompareAndSet:
            if (!exists || found->second.value != view->expected) return reply(false);
            set(found, view->key, view->value);
            return reply(true);
        case KvFunction::Delete:
            if (exists) {
                if (frozen_) keep_aside(found, view->key);
                digest_ -= found->second.digest;
                cache_.forget(found->second.key_hash, found);
                values_.erase(values_.find(view->key));
            }
            return reply(exists);
    }
    return {};
}

WAVETANK_FLATTEN void KvMachine::prefetch(std::string_view command) const {
    if (const auto view = view_of(command)) cache_.prefetch(hash_bytes(view->key));
}

std::string KvMachine::query(std::string_view question) const {
    const auto view = view_of(question);
    if (!view || view->function != KvFunction::Get) return std::string(kNoKeyValueCommand);
    const auto found = values_.find(view->key);
    return found == values_.end() ? reply(false) : reply(true, found->second.value);
}

void KvMachine::freeze() {
    CHECK(!frozen_.has_value());
    Frozen frozen;
    frozen.pairs = values_.size();
    frozen.digest = digest_;
    frozen_ = std::move(frozen);
}

WAVETANK_OUTLINE void KvMachine::keep_aside(const Pair* place, std::string_view key) {
    if (frozen_->written && key <= *frozen_->written) return;
    auto& aside = frozen_->aside;
    const auto there = aside.lower_bound(key);
    if (there != aside.end() && there->first == key)
        return;  // it has changed since freeze() already
    if (place == nullptr) {
        aside.emplace_hint(there, key, std::nullopt);
    } else {
        aside.emplace_hint(there, key, place->second);
    }
}

bool KvMachine::save_some(std::string& out, std::size_t bytes_max) {
    CHECK(frozen_.has_value());
    Frozen& frozen = *frozen_;
    Encoder encoder;
    if (!frozen.begun) encoder.u64(frozen.pairs).u64(frozen.digest);
    frozen.begun = true;

    auto live = frozen.written ? values_.upper_bound(*frozen.written) : values_.begin();
    auto aside = frozen.aside.begin();
    const std::string* last = nullptr;
    std::size_t passed =
        0;  // bytes of keys that did not exist at freeze(): skipping them takes time as well
    const auto more = [&] { return live != values_.end() || aside != frozen.aside.end(); };
    while (more() && (last == nullptr || encoder.view().size() + passed < bytes_max)) {
        const bool changed =
            aside != frozen.aside.end() && (live == values_.end() || aside->first <= live->first);
        last = changed ? &aside->first : &live->first;
        const Stored* stored =
            changed ? (aside->second ? &*aside->second : nullptr) : &live->second;
        if (stored != nullptr) {
            CHECK(frozen.pairs > 0);
            --frozen.pairs;
            frozen.digest -= stored->digest;
            encoder.bytes(*last).bytes(stored->value);
        } else {
            passed += last->size() + 1;
        }
        if (!changed || (live != values_.end() && live->first == *last)) ++live;
        if (changed) ++aside;
    }
    out.append(encoder.view());
    if (!more()) {
        CHECK(frozen.pairs == 0);
        CHECK(frozen.digest == 0);
        frozen_.reset();
        return true;
    }
    frozen.written = *last;
    frozen.aside.erase(frozen.aside.begin(), aside);
    return false;
}

bool KvMachine::load(std::string_view saved) {
    Decoder decoder(saved);
    const uint64_t pairs = decoder.u64();
    const uint64_t digest = decoder.u64();
    KvMachine loaded;
    for (uint64_t i = 0; i < pairs; ++i) {
        const std::string_view key = decoder.bytes();
        const std::string_view value = decoder.bytes();
        if (!decoder.ok()) return false;
        if (i > 0 && key <= loaded.values_.rbegin()->first) return false;
        Stored stored{std::string(value), hash_bytes(key), 0};
        stored.digest = pair_digest(stored.key_hash, hash_bytes(value));
        loaded.digest_ += stored.digest;
        loaded.values_.emplace_hint(loaded.values_.end(), key, std::move(stored));
    }
    if (!decoder.finished() || loaded.digest_ != digest) return false;
    *this = std::move(loaded);
    return true;
}

}  // namespace wavetank

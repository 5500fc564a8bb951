// The key-value machine: get, put, append, compare-and-set, delete over byte strings.
//
// Formats (core/base/bytes.h):
//   command, question: u8 function, bytes key, bytes expected (CompareAndSet only), rest value
//   reply:             u8 flag (KvResult::ok), rest value (Get only)
//   saved state:       u64 pairs, u64 digest of the machine, then the pairs in increasing order of
//                      their keys: bytes key, bytes value
// A command that cannot be decoded is refused (core/application/refuse.h). So is an append that
// would make a value too large to read.
//
// Saving (see machine.h): the frozen state is written in increasing order of keys. If a key changes
// before it was written, its old value is kept in `aside`. So freezing copies nothing, and the
// machine keeps no more old values than there were changes in the meantime.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/application/machine.h"
#include "core/applications/key_value/key_cache.h"
#include "core/base/bytes_hash.h"
#include "core/base/result.h"

namespace wavetank {

enum class KvFunction : uint8_t { Get = 1, Put, Append, CompareAndSet, Delete };
const char* name_of(KvFunction function);  // "get", "put", "append", "cas", "delete"

struct KvCommand {
    KvFunction function = KvFunction::Get;
    std::string key;
    std::string value;     // Put, Append: what to store; CompareAndSet: the new value
    std::string expected;  // CompareAndSet: stored only if the present value equals this
    friend bool operator==(const KvCommand&, const KvCommand&) = default;
};

struct KvResult {
    // Get: the key exists. CompareAndSet: the value was stored (a key that does not exist equals no
    // value, not even ""). Delete: the key existed. Put, Append: always true.
    bool ok = false;
    std::string value;  // Get of an existing key
    friend bool operator==(const KvResult&, const KvResult&) = default;
};

// The command that a person writes as these words: get KEY, put KEY VALUE, append KEY VALUE, cas
// KEY EXPECTED NEW, or delete KEY.
Result<KvCommand> kv_command_of(const std::vector<std::string>& words);

std::string encode(const KvCommand& command);
std::optional<KvCommand> decode_kv_command(std::string_view bytes);
std::string encode(const KvResult& result);
std::optional<KvResult> decode_kv_result(std::string_view bytes);

// The linearizability checker does not use this code: its sequential model is written separately,
// so that a bug here is found.
class KvMachine final : public Machine {
 public:
    std::string apply(const Command& command) override;
    void prefetch(std::string_view command) const override;
    std::string query(std::string_view question) const override;
    void freeze() override;
    bool save_some(std::string& out, std::size_t bytes_max) override;
    void thaw() override { frozen_.reset(); }
    [[nodiscard]] bool load(std::string_view saved) override;
    uint64_t digest() const override { return digest_; }
    bool depends_on_time() const override { return false; }
    std::string application_name() const override { return kKeyValueName; }
    bool allows_other_threads() const override { return true; }
    std::size_t size() const { return values_.size(); }

 private:
    struct Stored {
        std::string value;
        uint64_t key_hash = 0;
        uint64_t digest = 0;  // of key and value
        // Has hashed all of `value`, if that is long and was last changed by an append. A copy
        // shares it until one of the two changes.
        std::shared_ptr<BytesHash> appended = nullptr;
    };
    using Values = std::map<std::string, Stored, std::less<>>;
    // The part of the state at freeze() that is not written yet: the pairs with keys after
    // `written`. A pair is taken from `aside` if its key is there, otherwise from `values_`.
    struct Frozen {
        // Number and digest of the pairs that are not written yet.
        uint64_t pairs = 0;
        uint64_t digest = 0;
        bool begun = false;                  // the header of the saved state is written
        std::optional<std::string> written;  // the highest key written so far
        // The old values of changed keys after `written`; nullopt if the key did not exist.
        std::map<std::string, std::optional<Stored>, std::less<>> aside;
    };
    using Pair = Values::value_type;
    // Null if the key does not exist.
    Pair* find(std::string_view key);
    // Stores `value` at `place`, or under the new `key` if `place` is null.
    void set(Pair* place, std::string_view key, std::string_view value);
    void append(Pair& place, std::string_view more);
    // Call before `key` changes. `place` is its pair, or null if the key does not exist.
    void keep_aside(const Pair* place, std::string_view key);

    Values values_;
    KeyCache<Pair> cache_;  // of `values_`
    uint64_t digest_ = 0;   // sum over all pairs, so it does not depend on their order
    std::optional<Frozen> frozen_;
};

}  // namespace wavetank

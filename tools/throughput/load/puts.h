// Puts: the commands of a load for the key-value store. They go to 1,000 keys in turn.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>
#include <vector>

#include "core/applications/key_value/kv.h"
#include "core/base/payload.h"

namespace wavetank {

class Puts {
 public:
    static constexpr uint64_t kKeys = 1'000;

    explicit Puts(uint64_t value_bytes, std::string key_prefix = "key")
        : value_bytes_(value_bytes),
          key_prefix_(std::move(key_prefix)),
          kept_(value_bytes <= kKeptBytesMax ? kKeys : 0) {}

    std::string key_of(uint64_t message) const {
        return fmt::format("{}{}", key_prefix_, message % kKeys);
    }
    Payload command_of(uint64_t message) {
        if (kept_.empty()) return make(message);
        Payload& kept = kept_[message % kKeys];
        if (kept.size() == 0) kept = make(message);
        return kept;
    }

 private:
    // Small commands are made once, because the load shares its processors with the servers.
    static constexpr uint64_t kKeptBytesMax = 4096;

    Payload make(uint64_t message) const {
        return Payload::copy_of(encode(KvCommand{.function = KvFunction::Put,
                                                 .key = key_of(message),
                                                 .value = std::string(value_bytes_, 'v')}));
    }

    uint64_t value_bytes_;
    std::string key_prefix_;
    std::vector<Payload> kept_;
};

}  // namespace wavetank

// The key-value store with a timer, so that the swarm tests what servers do for the timers of
// applications. A command sets the timer if it is not set. Clients see nothing of it.
#pragma once

#include <optional>

#include "core/applications/key_value/kv.h"
#include "core/base/bytes.h"
#include "core/base/hash.h"

namespace wavetank {

class TimedStore final : public Machine {
 public:
    std::string apply(const Command& command) override {
        const auto wait = static_cast<int64_t>(below(mix(command.index.value(), 1), 300));
        if (due_ == Instant::never()) due_ = saturated(command.time, milliseconds(wait + 1));
        return store_.apply(command);
    }
    std::string query(std::string_view question) const override { return store_.query(question); }
    void pass(Instant time) override {
        if (time >= due_) due_ = Instant::never();
    }
    Instant due() const override { return due_; }

    void freeze() override {
        unsaved_ = due_;
        store_.freeze();
    }
    bool save_some(std::string& out, std::size_t bytes_max) override {
        if (unsaved_) out += Encoder().u64(static_cast<uint64_t>(unsaved_->nanos)).view();
        unsaved_.reset();
        return store_.save_some(out, bytes_max);
    }
    void thaw() override { store_.thaw(); }
    [[nodiscard]] bool load(std::string_view saved) override {
        Decoder decoder(saved);
        due_ = Instant{static_cast<int64_t>(decoder.u64())};
        return store_.load(decoder.rest());
    }
    uint64_t digest() const override {
        return mix(store_.digest(), static_cast<uint64_t>(due_.nanos));
    }

 private:
    KvMachine store_;
    Instant due_ = Instant::never();
    std::optional<Instant> unsaved_;
};

}  // namespace wavetank

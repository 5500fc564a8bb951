// Payload: immutable bytes, shared by reference count, with a digest that is computed once at
// creation. The bytes of a log entry go from the client to the leader's log, the disk, the
// followers and the state machine without being copied. At each stop they can be verified against
// the digest. A slice shares the bytes of a larger payload (for example a receive buffer) and keeps
// it alive.
#pragma once

#include <atomic>
#include <cstdint>
#include <string_view>
#include <utility>

#include "core/base/reference_count.h"

namespace wavetank {

class Payload {
 public:
    // An empty payload: no bytes, no allocation.
    constexpr Payload() = default;
    static Payload copy_of(std::string_view bytes);
    // A copy of `head`, followed by `rest`.
    static Payload copy_of(std::string_view head, std::string_view rest);
    // A part of `whole`, without copying. Requires offset + size <= whole.size().
    struct Part {
        std::size_t offset;
        std::size_t size;
    };
    static Payload slice(const Payload& whole, Part part);

    // For bytes received from the network or the disk. They keep the digest that came with them, so
    // that `verify` can detect bytes that changed on the way. Nothing is hashed here. The digest of
    // empty bytes must be zero.
    static Payload received(std::string_view bytes, uint64_t digest);
    // The same, but it shares the bytes of the receive buffer instead of copying them.
    static Payload received_slice(const Payload& buffer, Part part, uint64_t digest);
    // A buffer to receive into. The caller may write to `bytes`, and may slice `whole` while the
    // buffer is being filled. The digest of `whole` is zero and has no meaning. Requires size > 0.
    struct Buffer;
    static Buffer buffer(std::size_t size);

    // Stands for `stored`, whose bytes stay on a disk. It has their size and digest, but no bytes.
    static Payload absent(const Payload& stored);
    bool is_absent() const { return block_ != nullptr && block_->data == nullptr; }

    Payload(const Payload& other) noexcept : block_(other.block_) { retain(); }
    Payload(Payload&& other) noexcept : block_(std::exchange(other.block_, nullptr)) {}
    Payload& operator=(const Payload& other) noexcept {
        Payload copy(other);
        std::swap(block_, copy.block_);
        return *this;
    }
    Payload& operator=(Payload&& other) noexcept {
        std::swap(block_, other.block_);
        return *this;
    }
    ~Payload() { release(); }

    std::string_view bytes() const {
        if (block_ == nullptr || block_->data == nullptr) return {};
        return {block_->data, block_->size};
    }
    std::size_t size() const { return block_ == nullptr ? 0 : block_->size; }
    // hash_bytes of the content, computed when the content was created.
    uint64_t digest() const { return block_ == nullptr ? 0 : block_->digest; }
    // True if no other payload or slice shares the bytes, so that a buffer may be reused.
    bool sole() const {
        return block_ != nullptr && block_->references.load(std::memory_order_acquire) == 1;
    }
    void prefetch() const { __builtin_prefetch(block_); }
    // Recomputes the digest. False if the bytes have changed since they were created.
    bool verify() const;

    // Compares the content.
    friend bool operator==(const Payload& a, const Payload& b) {
        return a.block_ == b.block_ || (a.digest() == b.digest() && a.bytes() == b.bytes());
    }

 private:
    // A single allocation: the block, followed by its bytes if it owns them.
    struct Block {
        std::atomic<uint32_t> references;
        uint32_t size;
        uint64_t digest;
        const char* data;  // null if the bytes are absent
        Block* parent;     // of a slice; otherwise null
    };

    explicit Payload(Block* block) : block_(block) {}
    void retain() noexcept {
        if (block_ != nullptr) add_reference(block_->references);
    }
    void release() noexcept {
        if (block_ != nullptr && drop_reference(block_->references)) destroy(block_);
    }
    static Buffer own(std::size_t size, uint64_t digest);
    static Payload share(const Payload& whole, std::string_view bytes, uint64_t digest);
    static void destroy(Block* block) noexcept;

    Block* block_ = nullptr;
};

struct Payload::Buffer {
    Payload whole;
    char* bytes;
};

}  // namespace wavetank

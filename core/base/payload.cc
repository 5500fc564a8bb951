// Creation, slicing and destruction of shared bytes.
#include "core/base/payload.h"

#include <cstdlib>
#include <cstring>
#include <memory>
#include <new>

#include "core/base/check.h"
#include "core/base/hash.h"

namespace wavetank {

// It is freed with its size, which the allocator then need not look up.
static void* allocate(std::size_t bytes) {
    return std::allocator<char>().allocate(bytes);
}

Payload::Buffer Payload::own(std::size_t size, uint64_t digest) {
    CHECK(size > 0);
    CHECK(size <= UINT32_MAX);
    void* memory = allocate(sizeof(Block) + size);
    char* bytes = static_cast<char*>(memory) + sizeof(Block);
    return {Payload(new (memory) Block{{1}, static_cast<uint32_t>(size), digest, bytes, nullptr}),
            bytes};
}

Payload Payload::share(const Payload& whole, std::string_view bytes, uint64_t digest) {
    Block* owner = whole.block_->parent != nullptr ? whole.block_->parent : whole.block_;
    add_reference(owner->references);
    return Payload(new (allocate(sizeof(Block))) Block{
        {1}, static_cast<uint32_t>(bytes.size()), digest, bytes.data(), owner});
}

Payload Payload::copy_of(std::string_view bytes) {
    return bytes.empty() ? Payload() : received(bytes, hash_bytes(bytes));
}

Payload Payload::copy_of(std::string_view head, std::string_view rest) {
    if (head.empty()) return copy_of(rest);
    Buffer memory = own(head.size() + rest.size(), 0);
    head.copy(memory.bytes, head.size());
    rest.copy(memory.bytes + head.size(), rest.size());
    memory.whole.block_->digest = hash_bytes(memory.whole.bytes());
    return std::move(memory.whole);
}

Payload Payload::slice(const Payload& whole, Part part) {
    CHECK(part.offset <= whole.size());
    CHECK(part.size <= whole.size() - part.offset);
    if (part.size == 0) return Payload();
    const std::string_view bytes = whole.bytes().substr(part.offset, part.size);
    return share(whole, bytes, hash_bytes(bytes));
}

Payload Payload::received(std::string_view bytes, uint64_t digest) {
    if (bytes.empty()) CHECK(digest == 0);
    if (bytes.empty()) return Payload();
    Buffer memory = own(bytes.size(), digest);
    std::memcpy(memory.bytes, bytes.data(), bytes.size());
    return std::move(memory.whole);
}

Payload Payload::received_slice(const Payload& buffer, Part part, uint64_t digest) {
    CHECK(part.offset <= buffer.size());
    CHECK(part.size <= buffer.size() - part.offset);
    if (part.size == 0) CHECK(digest == 0);
    if (part.size == 0) return Payload();
    return share(buffer, buffer.bytes().substr(part.offset, part.size), digest);
}

Payload::Buffer Payload::buffer(std::size_t size) {
    return own(size, 0);
}

Payload Payload::absent(const Payload& stored) {
    if (stored.size() == 0) return Payload();
    return Payload(new (allocate(sizeof(Block)))
                       Block{{1}, stored.block_->size, stored.digest(), nullptr, nullptr});
}

bool Payload::verify() const {
    return block_ == nullptr || hash_bytes(bytes()) == block_->digest;
}

void Payload::destroy(Block* block) noexcept {
    Block* parent = block->parent;
    const std::size_t owned = parent == nullptr && block->data != nullptr ? block->size : 0;
    block->~Block();
    std::allocator<char>().deallocate(reinterpret_cast<char*>(block), sizeof(Block) + owned);
    if (parent != nullptr && drop_reference(parent->references)) destroy(parent);
}

}  // namespace wavetank

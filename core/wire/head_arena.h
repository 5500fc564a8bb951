// Memory for one head while it is encoded or decoded. Small heads, which are most of them, use the
// stack. kHeadBytesMax limits the rest.
#pragma once

#include <google/protobuf/arena.h>
#include <google/protobuf/stubs/common.h>

namespace wavetank {

class HeadArena {
 public:
    HeadArena() : arena_(first_block_, sizeof(first_block_)) {}
    HeadArena(const HeadArena&) = delete;
    HeadArena& operator=(const HeadArena&) = delete;

    // Creates an empty head, which exists as long as the arena.
    template <class Head>
    Head& make() {
        // Before Protobuf 26, Create leaves the parts of a message on the heap.
#if GOOGLE_PROTOBUF_VERSION < 5026000
        return *google::protobuf::Arena::CreateMessage<Head>(&arena_);
#else
        return *google::protobuf::Arena::Create<Head>(&arena_);
#endif
    }

 private:
    alignas(8) char first_block_[4096];
    google::protobuf::Arena arena_;
};

}  // namespace wavetank

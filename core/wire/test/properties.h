// Properties that must hold for any bytes, for tests and fuzzers: the bytes are decoded or refused;
// a decoded message has no other encoding; and the frames do not depend on the pieces in which a
// stream arrives.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/base/bytes.h"
#include "core/wire/client_codec.h"
#include "core/wire/crc32c.h"
#include "core/wire/quick_codec.h"
#include "core/wire/raft_codec.h"
#include "core/wire/test/feed.h"

namespace wavetank {

template <class Decoded>
void check_decoded(const Result<Decoded>& decoded, std::string_view bytes) {
    if (!decoded.ok()) {
        CHECK(!decoded.error().message.empty());
        return;
    }
    std::string again;
    CHECK(encode(decoded.value(), again).ok());
    CHECK(again == bytes);
}

// Both codecs accept the same bytes, read the same from them, and write them again.
template <class Decoded>
void check_codecs(const Result<Decoded>& usual, const Result<Decoded>& general,
                  std::string_view bytes) {
    check_decoded(usual, bytes);
    CHECK(usual.ok() == general.ok());
    if (!general.ok()) return;
    CHECK(usual.value() == general.value());
    std::string again;
    CHECK(quick::encode(general.value(), 0, again) ? again == bytes : again.empty());
}

inline void try_as_message(std::string_view bytes) {
    const Payload received = Payload::copy_of(bytes);
    const Payload::Part all{0, received.size()};
    check_codecs(decode_message(received, all), decode_any_message(received, all), bytes);
}

inline void try_as_client_message(std::string_view bytes) {
    const Payload received = Payload::copy_of(bytes);
    const Payload::Part all{0, received.size()};
    check_codecs(decode_request(received, all), decode_any_request(received, all), bytes);
    check_codecs(decode_reply(received, all), decode_any_reply(received, all), bytes);
}

// What a reader finds in a stream: the frames, and the final error.
struct StreamContent {
    std::vector<std::pair<FrameKind, std::string>> frames;
    std::string refusal;
    std::size_t pending = 0;
    friend bool operator==(const StreamContent&, const StreamContent&) = default;
};

inline void try_frame(const Frame& frame) {
    switch (frame.kind) {
        case FrameKind::Handshake: {
            const Expected expected{.cluster = ClusterId(7), .server = {}, .ourselves = {}};
            const Result<Handshake> handshake = decode_handshake(frame.bytes(), expected);
            if (!handshake.ok()) return;
            std::string again;
            encode(handshake.value(), again);
            CHECK(again == frame.bytes());
            return;
        }
        case FrameKind::ServerMessage:
            return check_decoded(decode_message(frame.buffer, frame.body), frame.bytes());
        case FrameKind::ClientRequest:
            return check_decoded(decode_request(frame.buffer, frame.body), frame.bytes());
        case FrameKind::ClientReply:
            return check_decoded(decode_reply(frame.buffer, frame.body), frame.bytes());
    }
    CHECK(false);
}

inline StreamContent content_of(std::string_view stream, std::size_t cut) {
    StreamContent content;
    FrameReader reader;
    while (!stream.empty() && content.refusal.empty()) {
        feed(reader, stream.substr(0, cut));
        stream.remove_prefix(std::min(cut, stream.size()));
        for (;;) {
            Result<std::optional<Frame>> next = reader.next();
            if (!next.ok()) content.refusal = next.error().message;
            if (!next.ok() || !next.value()) break;
            try_frame(*next.value());
            content.frames.emplace_back(next.value()->kind, next.value()->bytes());
        }
    }
    if (content.refusal.empty()) content.pending = reader.pending();
    return content;
}

// Corrects the checksum of each frame in the stream, as far as the sizes are valid.
inline void repair_checksums(std::string& stream) {
    std::size_t begin = 0;
    while (stream.size() - begin >= kFrameHeaderBytes) {
        const std::size_t size =
            kFrameHeaderBytes + Decoder(std::string_view(stream).substr(begin + 4)).u32();
        if (size > stream.size() - begin) return;
        Encoder checksum;
        checksum.u32(crc32c(std::string_view(stream).substr(begin + 4, size - 4)));
        stream.replace(begin, 4, checksum.view());
        begin += size;
    }
}

// The first byte gives the size of the pieces, and says whether checksums are repaired. Repaired
// checksums let a fuzzer reach the code after the checksum test.
inline void try_as_stream(std::string_view bytes) {
    if (bytes.empty()) return;
    const auto choice = static_cast<unsigned char>(bytes.front());
    std::string stream(bytes.substr(1));
    if (choice % 2 == 1) repair_checksums(stream);
    const StreamContent in_one = content_of(stream, stream.size());
    CHECK(content_of(stream, 1 + choice / 2) == in_one);
}

}  // namespace wavetank

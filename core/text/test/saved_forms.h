// Writes a text as editors, shells and packers save it, for the tests of all readers.
#pragma once

#include <isa-l/igzip_lib.h>

#include <memory>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "core/base/hash.h"

namespace wavetank {

inline std::string gzipped(std::string text) {
    std::string packed(2 * text.size() + 1024, '\0');
    const auto stream = std::make_unique<isal_zstream>();
    isal_deflate_stateless_init(stream.get());
    stream->gzip_flag = IGZIP_GZIP;
    stream->next_in = reinterpret_cast<uint8_t*>(text.data());
    stream->avail_in = static_cast<uint32_t>(text.size());
    stream->next_out = reinterpret_cast<uint8_t*>(packed.data());
    stream->avail_out = static_cast<uint32_t>(packed.size());
    const int result = isal_deflate_stateless(stream.get());
    CHECK(result == COMP_OK);
    packed.resize(stream->total_out);
    return packed;
}

// In UTF-16 if `width` is 2, and in UTF-32 if it is 4. Requires valid UTF-8.
inline std::string widened(std::string_view text, int width, bool big_endian) {
    std::string bytes;
    const auto append = [&](uint32_t unit) {
        for (int i = 0; i < width; ++i) {
            bytes += static_cast<char>(unit >> 8 * (big_endian ? width - 1 - i : i));
        }
    };
    for (std::size_t at = 0; at < text.size();) {
        uint32_t code = static_cast<unsigned char>(text[at++]);
        const int more = code < 0x80 ? 0 : code < 0xe0 ? 1 : code < 0xf0 ? 2 : 3;
        if (more > 0) code &= 0x3fU >> more;
        for (int i = 0; i < more; ++i)
            code = code << 6 | (static_cast<uint32_t>(text[at++]) & 0x3f);
        if (width == 2 && code > 0xffff) {
            append(0xd800 + ((code - 0x10000) >> 10));
            code = 0xdc00 + (code & 0x3ff);
        }
        append(code);
    }
    return bytes;
}

// The seed chooses the line ends, the byte order mark, the encoding and the packing. Requires UTF-8
// that begins with an ASCII character.
inline std::string saved_form(std::string_view text, uint64_t seed) {
    const auto draw = [&](uint64_t decision, uint64_t choices) {
        return below(mix(seed, decision), choices);
    };
    constexpr const char* kLineEnds[] = {"\n", "\r\n", "\r"};
    std::string bytes = draw(1, 2) == 0 ? "" : "\ufeff";
    for (const char c : text) bytes += c == '\n' ? kLineEnds[draw(2, 3)] : std::string(1, c);
    if (const uint64_t wide = draw(3, 3); wide > 0) {
        bytes = widened(bytes, wide == 1 ? 2 : 4, draw(4, 2) == 0);
    }
    const std::size_t middle = draw(5, bytes.size() + 1);
    const uint64_t packing = draw(6, 4);
    if (packing == 0) return gzipped(bytes.substr(0, middle)) + gzipped(bytes.substr(middle));
    return packing == 1 ? gzipped(bytes) : bytes;
}

}  // namespace wavetank

// SHA-256 of OpenSSL.
#include "tools/applications/files/chunks/chunk.h"

#include <openssl/evp.h>

#include <algorithm>

#include "core/base/check.h"

namespace wavetank {
namespace {

constexpr std::string_view kDigits = "0123456789abcdef";

}  // namespace

std::string name_of_chunk(std::string_view bytes) {
    unsigned char digest[EVP_MAX_MD_SIZE];
    unsigned size = 0;
    CHECK(EVP_Digest(bytes.data(), bytes.size(), digest, &size, EVP_sha256(), nullptr) == 1);
    std::string name;
    for (unsigned i = 0; i < size; ++i) {
        name += kDigits[digest[i] >> 4];
        name += kDigits[digest[i] & 15];
    }
    return name;
}

bool is_chunk_name(std::string_view text) {
    return text.size() == 64 && text.find_first_not_of(kDigits) == std::string_view::npos;
}

std::vector<std::string> split(std::string_view text, char separator) {
    std::vector<std::string> parts;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find(separator), text.size());
        parts.emplace_back(text.substr(0, end));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return parts;
}

}  // namespace wavetank

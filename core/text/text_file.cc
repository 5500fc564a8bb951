// Four steps: read, unpack, convert to UTF-8, and make the line ends equal.
#include "core/text/text_file.h"

#include <fmt/format.h>
#include <iconv.h>
#include <isa-l/igzip_lib.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>
#include <utility>

#include "core/text/characters.h"

namespace wavetank {
namespace {

constexpr std::size_t kPartBytes = 1 << 16;
constexpr std::string_view kGzip = "\x1f\x8b";
constexpr char kEndOfDosFile = '\x1a';

std::string above_limit(const char* what, const TextKind& kind) {
    return fmt::format("{} has more than {} MiB, the limit for {}", what, kind.bytes_max >> 20,
                       kind.name);
}

Result<std::string> read_bytes(std::FILE* file, const TextKind& kind) {
    struct stat status {};
    if (::fstat(::fileno(file), &status) != 0) return Error{std::strerror(errno)};
    if (S_ISDIR(status.st_mode)) return Error{"it is a folder; name the files in it"};
    const uint64_t size = S_ISREG(status.st_mode) ? static_cast<uint64_t>(status.st_size) : 0;
    if (size > kind.bytes_max) return Error{above_limit("the file", kind)};
    std::string bytes;
    bytes.reserve(size);
    char part[kPartBytes];
    while (const std::size_t count = std::fread(part, 1, sizeof(part), file)) {
        if (bytes.size() + count > kind.bytes_max) return Error{above_limit("the file", kind)};
        bytes.append(part, count);
    }
    if (std::ferror(file) != 0) return Error{std::strerror(errno)};
    return bytes;
}

Result<std::string> read_bytes(const std::string& path, const TextKind& kind) {
    if (path == kStandardInput) {
        if (kind.may_be_standard_input) return read_bytes(stdin, kind);
        return Error{"it must be a file, because it may be read again"};
    }
    std::FILE* file = std::fopen(path.c_str(), "rbe");
    if (file == nullptr) {
        return Error{errno == ENOENT ? "there is no such file" : std::strerror(errno)};
    }
    Result<std::string> bytes = read_bytes(file, kind);
    std::fclose(file);
    return bytes;
}

// One call for each member: a file has several if it was joined with `cat`. Zeros may pad it.
// zlib's gzread and Protobuf's GzipInputStream would give a shorter text for some damaged files.
Result<std::string> unpacked(std::string& packed, const TextKind& kind) {
    const auto state = std::make_unique<inflate_state>();
    constexpr uint64_t kRatioMax = 1032;  // of the format
    const uint64_t most = std::min(kind.bytes_max, kRatioMax * packed.size());
    const auto room = std::make_unique_for_overwrite<uint8_t[]>(most);
    std::size_t size = 0;
    for (std::size_t at = 0; packed.find_first_not_of('\0', at) != std::string::npos;) {
        isal_inflate_init(state.get());
        state->crc_flag = ISAL_GZIP;
        state->next_in = reinterpret_cast<uint8_t*>(packed.data() + at);
        state->avail_in = static_cast<uint32_t>(packed.size() - at);
        state->next_out = room.get() + size;
        state->avail_out = static_cast<uint32_t>(most - size);
        const int result = isal_inflate_stateless(state.get());
        if (result == ISAL_OUT_OVERFLOW) return Error{above_limit("the unpacked file", kind)};
        if (result != ISAL_DECOMP_OK)
            return Error{"the file is compressed with gzip, but is cut or damaged"};
        size += state->total_out;
        at = packed.size() - state->avail_in;
    }
    return std::string(reinterpret_cast<const char*>(room.get()), size);
}

// Takes from `bytes` all that is valid in this encoding, and returns it as UTF-8.
std::string decode(std::string_view& bytes, const char* encoding) {
    const iconv_t converter = iconv_open("UTF-8", encoding);
    if (reinterpret_cast<intptr_t>(converter) == -1) return "";
    std::string text(bytes.size() / 2 * 3, '\0');
    char* from = const_cast<char*>(bytes.data());
    char* to = text.data();
    std::size_t left = bytes.size();
    std::size_t room = text.size();
    iconv(converter, &from, &left, &to, &room);
    iconv_close(converter);
    bytes = {from, left};
    text.resize(text.size() - room);
    return text;
}

// As in JSON and YAML, the first character decides: it is a byte order mark or ASCII, and those
// bytes begin no text in UTF-8. Returns null for UTF-8.
const char* wide_encoding_of(std::string_view bytes) {
    if (bytes.substr(0, 4).find_first_of(std::string_view("\0\xff", 2)) == bytes.npos)
        return nullptr;
    for (const char* encoding : {"UTF-32LE", "UTF-32BE", "UTF-16LE", "UTF-16BE"}) {
        std::string_view first = bytes.substr(0, 4);
        const std::string text = decode(first, encoding);
        if (text.starts_with(kByteOrderMark) || (text[0] >= '\t' && text[0] <= '~'))
            return encoding;
    }
    return nullptr;
}

// Files that were joined have a byte order mark at the beginning of a line. A file that was
// converted to CR LF twice has CR CR LF.
void make_lines_plain(std::string& text, const TextKind& kind) {
    while (text.ends_with(kEndOfDosFile)) text.pop_back();
    std::size_t size = std::min({text.find('\r'), text.find(kByteOrderMark), text.size()});
    for (std::size_t at = size; at < text.size();) {
        const std::string_view rest = std::string_view(text).substr(at);
        const bool drops_mark = size == 0 || (text[size - 1] == '\n' && !kind.keeps_inner_marks);
        if (drops_mark && rest.starts_with(kByteOrderMark)) {
            at += kByteOrderMark.size();
        } else if (rest[0] == '\r') {
            at += rest.starts_with("\r\r\n") ? 3U : rest.starts_with("\r\n") ? 2U : 1U;
            text[size++] = '\n';
        } else {
            text[size++] = text[at++];
        }
    }
    text.resize(size);
}

}  // namespace

std::optional<TextProblem> make_plain(std::string& bytes, const TextKind& kind) {
    if (bytes.starts_with(kGzip)) {
        Result<std::string> content = unpacked(bytes, kind);
        if (!content.ok()) return TextProblem{.what = content.error().message};
        bytes = std::move(content.value());
    }
    const char* const encoding = wide_encoding_of(bytes);
    bool is_whole = true;
    if (encoding != nullptr) {
        std::string_view rest = bytes;
        std::string text = decode(rest, encoding);
        // Appended UTF-8 may be valid UTF-16, too. But its last line feed has only one byte.
        is_whole = rest.empty() && (bytes.back() != '\n' || text.ends_with('\n'));
        bytes = std::move(text);
    }
    make_lines_plain(bytes, kind);
    const std::string_view good = std::string_view(bytes).substr(0, bytes.find('\0'));
    if (is_whole && good.size() == bytes.size()) return std::nullopt;
    return TextProblem{
        1 + static_cast<uint64_t>(std::ranges::count(good, '\n')),
        is_whole ? "a zero byte: the file is binary, is damaged, or mixes encodings; unpack an "
                   "archive first, and any compression but gzip"
                 : fmt::format("the file begins in {}, but is cut or ends in another encoding; "
                               "save all of it as UTF-8",
                               encoding)};
}

Result<std::string> read_text_file(const std::string& path, const TextKind& kind) {
    const auto refusal = [&](const std::string& why) {
        const std::string source = path == kStandardInput ? "standard input" : "'" + path + "'";
        return Error{
            visible_line(fmt::format("cannot read {} from {}: {}", kind.name, source, why))};
    };
    Result<std::string> text = read_bytes(path, kind);
    if (!text.ok()) return refusal(text.error().message);
    const std::optional<TextProblem> problem = make_plain(text.value(), kind);
    if (!problem) return text;
    return refusal(problem->line == 1 ? problem->what
                                      : fmt::format("line {}: {}", problem->line, problem->what));
}

}  // namespace wavetank

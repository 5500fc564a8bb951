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

#include "core/base/text.h"
#include "core/text/characters.h"

namespace wavetank {
namespace {

constexpr std::size_t kPartBytes = 1 << 16;
constexpr std::string_view kGzip = "\x1f\x8b";
constexpr char kEndOfDosFile = '\x1a';

constexpr std::pair<std::string_view, const char*> kOtherFormats[] = {
    {kGzip, "compressed with gzip twice; unpack it with gunzip"},
    {"\x28\xb5\x2f\xfd", "compressed with zstd; unpack it with unzstd"},
    {"\xfd\x37zXZ", "compressed with xz; unpack it with unxz"},
    {"BZh", "compressed with bzip2; unpack it with bunzip2"},
    {"PK\x03\x04", "a zip archive or an office document; unpack it, or save it as plain text"},
    {"{\\rtf", "in Rich Text Format; save it as plain text"}};

const char* other_format_of(std::string_view bytes) {
    constexpr std::size_t kTarMarkOffset = 257;
    for (const auto& [beginning, name] : kOtherFormats) {
        if (bytes.starts_with(beginning)) return name;
    }
    const bool is_tar = bytes.size() > kTarMarkOffset && bytes[kTarMarkOffset - 1] == '\0' &&
                        bytes.substr(kTarMarkOffset).starts_with("ustar");
    return is_tar ? "a tar archive; unpack it with tar" : nullptr;
}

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

// A file has several members if it was joined with `cat`, and may be padded with zeros.
Result<std::string> unpacked(std::string& packed, const TextKind& kind) {
    const auto state = std::make_unique<inflate_state>();
    std::string bytes;
    char part[kPartBytes];
    for (std::size_t at = 0; packed.find_first_not_of('\0', at) != std::string::npos;) {
        isal_inflate_init(state.get());
        state->crc_flag = ISAL_GZIP;
        state->next_in = reinterpret_cast<uint8_t*>(packed.data() + at);
        state->avail_in = static_cast<uint32_t>(packed.size() - at);
        while (state->block_state != ISAL_BLOCK_FINISH) {
            state->next_out = reinterpret_cast<uint8_t*>(part);
            state->avail_out = sizeof(part);
            const int result = isal_inflate(state.get());
            const bool needs_input =
                state->block_state != ISAL_BLOCK_FINISH && state->avail_out > 0;
            if (result != ISAL_DECOMP_OK || needs_input) {
                return Error{"the file is compressed with gzip, but is cut or damaged"};
            }
            const std::size_t count = sizeof(part) - state->avail_out;
            if (bytes.size() + count > kind.bytes_max) {
                return Error{above_limit("the unpacked file", kind)};
            }
            bytes.append(part, count);
        }
        at = packed.size() - state->avail_in;
    }
    return bytes;
}

struct WideEncoding {
    std::size_t unit_bytes;
    bool is_big_endian;

    // Zero beyond the end.
    uint32_t unit(std::string_view bytes, std::size_t at) const {
        uint32_t value = 0;
        for (std::size_t i = 0; at + unit_bytes <= bytes.size() && i < unit_bytes; ++i) {
            const char byte = bytes[at + (is_big_endian ? i : unit_bytes - 1 - i)];
            value = value << 8 | static_cast<unsigned char>(byte);
        }
        return value;
    }
};

// The first character is a byte order mark, or it is ASCII.
std::optional<WideEncoding> wide_encoding_of(std::string_view bytes) {
    for (const WideEncoding encoding : {WideEncoding{4, false}, {4, true}, {2, false}, {2, true}}) {
        const uint32_t first = encoding.unit(bytes, 0);
        if (first == 0xfeff || (first >= '\t' && first <= '~')) return encoding;
    }
    return std::nullopt;
}

// Returns false if the text is not whole; `bytes` then has the part before the damage.
bool convert_to_utf8(std::string& bytes, WideEncoding encoding) {
    const std::size_t width = encoding.unit_bytes;
    // Appended UTF-8 would become other characters, and its lines would be lost. It shows in the
    // size, or in a last line feed that has only one byte.
    bool is_whole =
        bytes.size() % width == 0 && (bytes.back() != '\n' || bytes[bytes.size() - 2] == '\0');
    std::string text;
    for (std::size_t at = 0; at + width <= bytes.size(); at += width) {
        uint32_t code = encoding.unit(bytes, at);
        if (code > 0x10ffff) {
            is_whole = false;
            break;
        }
        if (const auto both = code_of_surrogates(code, encoding.unit(bytes, at + width));
            both && width == 2) {
            code = *both;
            at += width;
        }
        append_utf8(text, code);
    }
    bytes = std::move(text);
    return is_whole;
}

// Files that were joined have a byte order mark at the beginning of a line. A file that was
// converted to CR LF twice has CR CR LF.
void make_lines_plain(std::string& text) {
    std::size_t size = 0;
    for (std::size_t at = 0; at < text.size();) {
        const std::string_view rest = std::string_view(text).substr(at);
        if ((size == 0 || text[size - 1] == '\n') && rest.starts_with(kByteOrderMark)) {
            at += kByteOrderMark.size();
        } else if (rest[0] == '\r') {
            at += rest.starts_with("\r\r\n") ? 3U : rest.starts_with("\r\n") ? 2U : 1U;
            text[size++] = '\n';
        } else {
            text[size++] = text[at++];
        }
    }
    while (size > 0 && text[size - 1] == kEndOfDosFile) --size;
    text.resize(size);
}

uint64_t line_after(std::string_view text) {
    return 1 + static_cast<uint64_t>(std::count(text.begin(), text.end(), '\n'));
}

bool is_ascii(std::string_view text) {
    return std::ranges::all_of(text, [](char byte) { return (byte & 0x80) == 0; });
}

// Appends the text as UTF-8 to `out`, unless that is null. False if it is not in this encoding.
bool decode(std::string_view text, const char* encoding, std::string* out) {
    const iconv_t converter = iconv_open("UTF-8", encoding);
    if (reinterpret_cast<intptr_t>(converter) == -1) return false;
    char* next = const_cast<char*>(text.data());
    std::size_t left = text.size();
    for (bool goes_on = true; goes_on && left > 0;) {
        char part[4096];
        char* end = part;
        std::size_t room = sizeof(part);
        goes_on = iconv(converter, &next, &left, &end, &room) != SIZE_MAX || errno == E2BIG;
        if (out != nullptr) out->append(part, end);
    }
    iconv_close(converter);
    return left == 0;
}

bool is_utf8(std::string_view text) {
    return is_ascii(text) || decode(text, "UTF-8", nullptr);
}

// Line by line, because files that were joined may have both encodings.
std::optional<TextProblem> decode_windows_1252(std::string& bytes, bool was_wide) {
    if (is_utf8(bytes)) return std::nullopt;
    std::string text;
    for (const std::string_view line : lines_of(bytes)) {
        // Of a line without any UTF-8, only ASCII and the bytes of U+FFFD remain.
        const auto has_utf8 = [&] {
            return std::ranges::any_of(printable(line), [](char byte) {
                return (byte & 0x80) != 0 && std::strchr("\ufffd", byte) == nullptr;
            });
        };
        if (is_utf8(line)) {
            text += line;
        } else if (was_wide || has_utf8() || !decode(line, "WINDOWS-1252", &text)) {
            return TextProblem{
                line_after(text),
                "the line is neither UTF-8 nor Windows-1252; save the file as UTF-8"};
        }
        text += '\n';
    }
    if (!bytes.ends_with('\n')) text.pop_back();
    bytes = std::move(text);
    return std::nullopt;
}

}  // namespace

bool is_plain(std::string_view bytes) {
    constexpr std::size_t kNone = std::string_view::npos;
    if (bytes.find('\0') != kNone || bytes.find('\r') != kNone) return false;
    for (std::size_t at = bytes.find(kByteOrderMark); at != kNone;
         at = bytes.find(kByteOrderMark, at + 1)) {
        if (at == 0 || bytes[at - 1] == '\n') return false;
    }
    return other_format_of(bytes) == nullptr && !wide_encoding_of(bytes) &&
           !bytes.ends_with(kEndOfDosFile) && is_utf8(bytes);
}

std::optional<TextProblem> make_plain(std::string& bytes, const TextKind& kind) {
    if (is_plain(bytes)) return std::nullopt;
    if (bytes.starts_with(kGzip)) {
        Result<std::string> content = unpacked(bytes, kind);
        if (!content.ok()) return TextProblem{.what = content.error().message};
        bytes = std::move(content.value());
    }
    if (const char* format = other_format_of(bytes)) {
        return TextProblem{.what = fmt::format("the file is {}", format)};
    }
    const std::optional<WideEncoding> wide = wide_encoding_of(bytes);
    const bool is_whole = !wide || convert_to_utf8(bytes, *wide);
    make_lines_plain(bytes);
    if (const std::size_t zero = bytes.find('\0'); zero != std::string::npos) {
        return TextProblem{line_after(std::string_view(bytes).substr(0, zero)),
                           "a zero byte: the file is binary, is damaged, or mixes encodings"};
    }
    if (!wide || is_whole) return decode_windows_1252(bytes, wide.has_value());
    return TextProblem{line_after(bytes),
                       fmt::format("the file begins in UTF-{}, but is cut or ends in another "
                                   "encoding; save all of it as UTF-8",
                                   8 * wide->unit_bytes)};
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

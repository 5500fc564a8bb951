// Fields are lists (RFC 9110, 5.6.1); each rule looks at the elements of all fields of one name.
#include "core/http/header_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

namespace wavetank {
namespace {

// The parts between the separators, in lower case and without blanks around them. Empty ones are
// left out (RFC 9110, 5.6.1).
std::vector<std::string> parts_of(std::string_view text, char separator) {
    std::vector<std::string> parts;
    while (!text.empty()) {
        const std::string_view part = text.substr(0, text.find(separator));
        text.remove_prefix(std::min(part.size() + 1, text.size()));
        const std::size_t first = part.find_first_not_of(" \t");
        if (first == std::string_view::npos) continue;
        parts.push_back(
            in_lower_case(part.substr(first, part.find_last_not_of(" \t") + 1 - first)));
    }
    return parts;
}

// The elements of all fields with this name; nothing if there is no such field.
std::optional<std::vector<std::string>> list_of(const HeaderFields& fields, std::string_view name) {
    std::optional<std::vector<std::string>> list;
    const std::string wanted = in_lower_case(name);
    for (const auto& [each, value] : fields) {
        if (each.size() != wanted.size() || in_lower_case(each) != wanted) continue;
        if (!list) list.emplace();
        for (std::string& part : parts_of(value, ',')) list->push_back(std::move(part));
    }
    return list;
}

HttpAnswer refuse_unread(unsigned status, std::string_view why) {
    return refusal(status, fmt::format("{}; nothing was done", why));
}

// RFC 9112, 6.1 and 6.3.
std::optional<HttpAnswer> refuse_framing(const HeaderFields& fields, bool http_1_0) {
    const auto codings = list_of(fields, "Transfer-Encoding");
    if (!codings) return std::nullopt;
    if (http_1_0) {
        return refuse_unread(400, "HTTP/1.0 has no Transfer-Encoding; send Content-Length");
    }
    if (list_of(fields, "Content-Length")) {
        return refuse_unread(400, "the request has both Transfer-Encoding and Content-Length");
    }
    const bool delimited = std::count(codings->begin(), codings->end(), "chunked") == 1 &&
                           codings->back() == "chunked";
    if (delimited && codings->size() == 1) return std::nullopt;
    return refuse_unread(delimited ? 501 : 400, "the only Transfer-Encoding supported is chunked");
}

// True for "bytes 0-3/4", if the body has 4 bytes or its size is not known yet.
bool is_whole_range(const std::vector<std::string>& ranges, std::optional<uint64_t> body_bytes) {
    if (ranges.size() != 1) return false;
    const std::string& range = ranges.front();
    const uint64_t total = std::strtoull(range.c_str() + (range.rfind('/') + 1), nullptr, 10);
    return total > 0 && total == body_bytes.value_or(total) &&
           range == fmt::format("bytes 0-{}/{}", total - 1, total);
}

// RFC 9110, 14.5, and the fields with which other protocols upload a part.
std::optional<HttpAnswer> refuse_part(const HeaderFields& fields,
                                      std::optional<uint64_t> body_bytes) {
    const auto because_of = [](std::string_view what) {
        return refuse_unread(
            400, fmt::format("a partial upload ({}) is not supported; send the whole body", what));
    };
    const auto ranges = list_of(fields, "Content-Range");
    if (ranges && !is_whole_range(*ranges, body_bytes)) return because_of("Content-Range");
    if (list_of(fields, "X-Update-Range")) return because_of("X-Update-Range");
    const auto complete = list_of(fields, "Upload-Complete");
    if (complete && *complete != std::vector<std::string>{"?1"}) {
        return because_of("Upload-Complete");
    }
    const auto offset = list_of(fields, "Upload-Offset");
    if (offset && !(complete && *offset == std::vector<std::string>{"0"})) {
        return because_of("Upload-Offset");
    }
    const auto type = list_of(fields, "Content-Type");
    if (type && !type->empty() && type->front().starts_with("multipart/byteranges")) {
        return because_of("multipart/byteranges");
    }
    return std::nullopt;
}

Acceptance::Match match_of(const std::string& range, std::string_view type) {
    if (range == type) return Acceptance::Match::Exact;
    if (range == std::string(type.substr(0, type.find('/'))) + "/*")
        return Acceptance::Match::Group;
    return range == "*/*" ? Acceptance::Match::Any : Acceptance::Match::None;
}

}  // namespace

std::string in_lower_case(std::string_view text) {
    std::string lower(text);
    for (char& c : lower) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return lower;
}

std::optional<HttpAnswer> refuse_body(const HeaderFields& fields, BodyUse use) {
    if (auto refused = refuse_framing(fields, use.http_1_0)) return refused;
    if (!use.stored) return std::nullopt;
    return refuse_part(fields, use.bytes);
}

bool may_begin_request(std::string_view bytes) {
    bytes.remove_prefix(std::min(bytes.find_first_not_of("\r\n"), bytes.size()));
    const std::size_t end = bytes.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ");
    return end == std::string_view::npos || (end > 0 && bytes[end] == ' ');
}

Acceptance Accept::of(std::string_view type) const {
    Acceptance best;
    for (const std::string& element : parts_of(field, ',')) {
        const std::vector<std::string> parts = parts_of(element, ';');
        if (parts.empty()) continue;
        Acceptance each{.quality = 1, .match = match_of(parts.front(), type)};
        if (each.match == Acceptance::Match::None || each.match < best.match) continue;
        for (const std::string& part : parts) {
            if (part.starts_with("q=")) each.quality = std::strtod(part.c_str() + 2, nullptr);
        }
        if (each.match > best.match || each.quality > best.quality) best = each;
    }
    return best;
}

}  // namespace wavetank

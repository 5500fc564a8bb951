#include "core/base/streams/inert_output.h"

#include <string>
#include <string_view>

namespace wavetank {
namespace {

// Requires a colon or an opening bracket.
const char* inert_form_of(char character, OutputFormat format) {
    const bool is_colon = character == ':';
    if (format == OutputFormat::Json) return is_colon ? "\\u003a" : "\\u005b";
    if (format == OutputFormat::Markup) return is_colon ? "&#58;" : "&#91;";
    if (format == OutputFormat::Textproto) return is_colon ? "\\072" : "\\133";
    return is_colon ? "| :" : " [";
}

}  // namespace

InertOutput::InertOutput(std::ostream& stream) : stream_(stream), target_(replace_buffer(this)) {}

InertOutput::~InertOutput() {
    replace_buffer(target_);
}

std::ostream& InertOutput::as(OutputFormat format, std::ostream& stream) {
    if (auto* const filter = dynamic_cast<InertOutput*>(stream.rdbuf())) filter->format_ = format;
    return stream;
}

// The stream must not forget that a write has failed.
std::streambuf* InertOutput::replace_buffer(std::streambuf* buffer) {
    const std::ios::iostate state = stream_.rdstate();
    std::streambuf* const before = stream_.rdbuf(buffer);
    stream_.setstate(state);
    return before;
}

InertOutput::Place InertOutput::after(Place place, char character) {
    if (character == '\n' || character == '\r') return Place::Indent;
    if (character == '#') return place >= Place::OneHash ? Place::AfterHashes : Place::OneHash;
    // CI systems also skip the blanks of Unicode, so only visible ASCII ends an indent.
    const bool is_visible = character > ' ' && character <= '~';
    if (place <= Place::Indent && !is_visible) return Place::Indent;
    const bool is_letter = (character | ' ') >= 'a' && (character | ' ') <= 'z';
    return place == Place::AfterHashes && is_letter ? place : Place::Words;
}

std::streamsize InertOutput::xsputn(const char* text, std::streamsize size) {
    const std::string_view given(text, static_cast<std::size_t>(size));
    Place place = place_;
    if (place == Place::Start && format_ == OutputFormat::Text) {
        if (given.starts_with('{')) format_ = OutputFormat::Json;
        if (given.starts_with('<')) format_ = OutputFormat::Markup;
    }
    const OutputFormat format = format_;
    if (format == OutputFormat::Raw) return target_->sputn(text, size);
    std::string inert;
    for (std::size_t i = 0; i < given.size(); ++i) {
        // After the last byte, the next write may bring the second colon.
        const bool has_colons = given[i] == ':' && (i + 1 == given.size() || given[i + 1] == ':');
        if ((has_colons && place <= Place::Indent) ||
            (given[i] == '[' && place == Place::AfterHashes)) {
            inert += inert_form_of(given[i], format);
        } else {
            inert += given[i];
        }
        place = after(place, given[i]);
    }
    place_ = place;
    return target_->sputn(inert.data(), std::ssize(inert)) == std::ssize(inert) ? size : 0;
}

InertOutput::int_type InertOutput::overflow(int_type character) {
    if (character == traits_type::eof()) return traits_type::not_eof(character);
    const char each = traits_type::to_char_type(character);
    return xsputn(&each, 1) == 1 ? character : traits_type::eof();
}

}  // namespace wavetank

#include "tools/wavetank/simulate/inert_output.h"

#include <cctype>
#include <string_view>

namespace wavetank {

InertOutput::InertOutput(std::ostream& stream) : stream_(stream), target_(replace_buffer(this)) {}

InertOutput::~InertOutput() {
    replace_buffer(target_);
}

// The stream must not forget that a write has failed.
std::streambuf* InertOutput::replace_buffer(std::streambuf* buffer) {
    const std::ios::iostate state = stream_.rdstate();
    std::streambuf* const before = stream_.rdbuf(buffer);
    stream_.setstate(state);
    return before;
}

std::streamsize InertOutput::xsputn(const char* text, std::streamsize size) {
    constexpr std::string_view kLongest = "##teamcity";
    std::string inert;
    for (const char each : std::string_view(text, static_cast<std::size_t>(size))) {
        if (each == ':' && is_line_blank_) inert += "| ";
        if (each == '[' &&
            (tail_.ends_with("##") || tail_.ends_with("##vso") || tail_.ends_with(kLongest))) {
            inert += ' ';
        }
        inert += each;
        is_line_blank_ = each == '\n' || each == '\r' ||
                         (is_line_blank_ && std::isspace(static_cast<unsigned char>(each)) != 0);
        if (tail_.size() == kLongest.size()) tail_.erase(0, 1);
        tail_ += each;
    }
    return target_->sputn(inert.data(), std::ssize(inert)) == std::ssize(inert) ? size : 0;
}

InertOutput::int_type InertOutput::overflow(int_type character) {
    if (character == traits_type::eof()) return traits_type::not_eof(character);
    const char each = traits_type::to_char_type(character);
    return xsputn(&each, 1) == 1 ? character : traits_type::eof();
}

}  // namespace wavetank

// CI systems obey certain lines of a job's log: "::error::" at the beginning of a line, and
// "##[error]", "##vso[" or "##teamcity[" anywhere. A server's output or a step's label must stay
// text, also after it was indented or wrapped. So this changes the stream, and not each text.
// The program puts it on std::cout and std::cerr, so print to these, and not to C's streams.
#pragma once

#include <atomic>
#include <cstdint>
#include <ostream>
#include <streambuf>

namespace wavetank {

// How the colon or the bracket of such a command is written. The format's own escape keeps the
// value for a parser.
enum class OutputFormat : uint8_t {
    Text,       // "| ::error" and "##vso ["
    Json,       // a stream that begins with '{' has this format
    Markup,     // a stream that begins with '<' has this format
    Textproto,  // Protobuf's text format
    Raw,        // unchanged, because the bytes themselves are what the user has asked for
};

// Filters `stream` while it exists. Several threads may write, if the stream allows that.
class InertOutput final : public std::streambuf {
 public:
    explicit InertOutput(std::ostream& stream);
    ~InertOutput() override;
    InertOutput(const InertOutput&) = delete;
    InertOutput& operator=(const InertOutput&) = delete;

    // For all that follows in `stream`, which it returns. No effect on a stream without a filter.
    static std::ostream& as(OutputFormat format, std::ostream& stream);

 private:
    // What the bytes so far end with. It is atomic, because a lock could be held during a fork.
    enum class Place : uint8_t { Start, Indent, Words, OneHash, AfterHashes };
    static Place after(Place place, char character);

    std::streamsize xsputn(const char* text, std::streamsize size) override;
    int_type overflow(int_type character) override;
    int sync() override { return target_->pubsync(); }
    std::streambuf* replace_buffer(std::streambuf* buffer);

    std::ostream& stream_;
    std::streambuf* const target_;
    std::atomic<OutputFormat> format_ = OutputFormat::Text;
    std::atomic<Place> place_ = Place::Start;
};

}  // namespace wavetank

// CI systems obey certain lines of a job's log: "::error::" at the beginning of a line, and
// "##[error]", "##vso[" or "##teamcity[" anywhere. A library's output or a step's label must stay
// text, also after it was indented or wrapped. So this changes the stream, and not each text.
#pragma once

#include <ostream>
#include <streambuf>
#include <string>

namespace wavetank {

// While it exists, a line of `stream` that begins with a colon gets "| " before it, and each of the
// other forms a blank before its bracket.
class InertOutput final : private std::streambuf {
 public:
    explicit InertOutput(std::ostream& stream);
    ~InertOutput() override;
    InertOutput(const InertOutput&) = delete;
    InertOutput& operator=(const InertOutput&) = delete;

 private:
    std::streamsize xsputn(const char* text, std::streamsize size) override;
    int_type overflow(int_type character) override;
    int sync() override { return target_->pubsync(); }
    std::streambuf* replace_buffer(std::streambuf* buffer);

    std::ostream& stream_;
    std::streambuf* const target_;
    bool is_line_blank_ = true;
    std::string tail_;  // the last few characters
};

}  // namespace wavetank

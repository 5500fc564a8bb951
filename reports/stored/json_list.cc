// Only strings and brackets are looked at. Blanks outside of strings are left out.
#include "reports/stored/json_list.h"

#include <cstdint>
#include <istream>
#include <vector>

namespace wavetank {
namespace {

constexpr std::size_t kJsonPartBytesMax = 64 << 20;
constexpr std::size_t kJsonBufferBytes = 64 << 10;

class JsonSplitter {
 public:
    JsonSplitter(std::string_view field, const std::function<void(std::string_view)>& element)
        : key_("\"" + std::string(field) + "\":["), element_(element) {}

    void add(char c) {
        const bool is_text = in_string_;
        if (!is_text && (c == ' ' || c == '\n' || c == '\t' || c == '\r')) return;
        in_string_ = is_text ? escaped_ || c != '"' : c == '"';
        escaped_ = is_text && !escaped_ && c == '\\';
        const bool opens = !is_text && (c == '{' || c == '[');
        const bool closes = !is_text && (c == '}' || c == ']');
        if (opens) ++depth_;
        if (in_list_ && depth_ > kListDepth) {
            part_ += c;
        } else if (!in_list_ || c != ',') {
            rest_ += c;
        }
        if (opens && depth_ == kListDepth) in_list_ = rest_.ends_with(key_);
        if (!closes) return;
        if (--depth_ < kListDepth) in_list_ = false;
        if (!in_list_ || depth_ > kListDepth) return;
        element_(part_);
        part_.clear();
    }
    bool is_too_large() const { return rest_.size() + part_.size() > kJsonPartBytesMax; }
    bool is_open() const { return depth_ != 0 || in_string_; }
    const std::string& rest() const { return rest_; }

 private:
    static constexpr int64_t kListDepth = 2;

    const std::string key_;
    const std::function<void(std::string_view)>& element_;
    std::string rest_;
    std::string part_;
    int64_t depth_ = 0;
    bool in_list_ = false;
    bool in_string_ = false;
    bool escaped_ = false;
};

}  // namespace

Result<std::string> split_json_list(std::istream& in, std::string_view field,
                                    const std::function<void(std::string_view)>& element) {
    JsonSplitter splitter(field, element);
    std::vector<char> buffer(kJsonBufferBytes);
    while (in) {
        in.read(buffer.data(), static_cast<std::streamsize>(buffer.size()));
        for (const char c : std::string_view(buffer.data(), static_cast<std::size_t>(in.gcount())))
            splitter.add(c);
        if (splitter.is_too_large()) return Error{"a part of it has more than 64 MiB"};
    }
    if (!in.eof()) return Error{"it cannot be read"};
    if (splitter.is_open()) return Error{"it is cut off, or it is not JSON"};
    return splitter.rest();
}

}  // namespace wavetank

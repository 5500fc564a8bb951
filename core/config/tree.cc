// The layout of text format.
#include "core/config/tree.h"

#include <fmt/format.h>
#include <google/protobuf/io/tokenizer.h>

namespace wavetank {
namespace {

constexpr std::size_t kLineMax = 100;
constexpr std::size_t kIndent = 4;

std::string on_one_line(const TextTree::Field& field) {
    if (field.blocks.empty()) return fmt::format("{}: {}", field.name, field.value);
    const std::string inner = field.blocks[0].on_one_line();
    return field.name + (inner.empty() ? " {}" : " { " + inner + " }");
}

void lay_out(const TextTree& tree, std::size_t indent, std::string* text) {
    for (const TextTree::Field& field : tree.fields) {
        const std::string blanks(indent, ' ');
        const std::string line = blanks + on_one_line(field);
        if (field.blocks.empty() || line.size() <= kLineMax) {
            *text += line + "\n";
        } else {
            *text += blanks + field.name + " {\n";
            lay_out(field.blocks[0], indent + kIndent, text);
            *text += blanks + "}\n";
        }
    }
}

}  // namespace

std::string in_quotes(std::string_view text) {
    std::string result = "\"";
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if (c == '"' || c == '\\') {
            result += '\\';
            result += c;
        } else if (c == '\n') {
            result += "\\n";
        } else if (byte < 0x20 || byte == 0x7f) {
            result += fmt::format("\\{:03o}", byte);
        } else {
            result += c;
        }
    }
    return result + '"';
}

std::string without_quotes(std::string_view values) {
    std::string text;
    std::size_t start = 0;
    for (std::size_t i = 1; i < values.size(); ++i) {
        if (values[i] == '\\') {
            ++i;
        } else if (values[i] == values[start]) {
            const std::string value(values.substr(start, i + 1 - start));
            google::protobuf::io::Tokenizer::ParseStringAppend(value, &text);
            start = ++i;
        }
    }
    return text;
}

void TextTree::remove(const char* name) {
    std::erase_if(fields, [&](const Field& field) { return field.name == name; });
}

std::string TextTree::on_one_line() const {
    std::string text;
    for (const Field& field : fields) {
        text += (text.empty() ? "" : " ") + wavetank::on_one_line(field);
    }
    return text;
}

std::string TextTree::layout() const {
    std::string text;
    lay_out(*this, 0, &text);
    return text;
}

}  // namespace wavetank

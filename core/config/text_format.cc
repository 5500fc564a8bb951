// A parser that compares each field with the schema when it reads it. What does not fit is reported
// and left out.
#include "core/config/text_format.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <limits>
#include <set>
#include <string>
#include <vector>

#include "core/config/suggest.h"

namespace wavetank {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;

constexpr std::size_t kBlocksShown = 3;
constexpr std::size_t kMistakesShown = 10;

std::vector<std::string> fields_of(const Descriptor& type) {
    std::vector<std::string> names;
    for (int i = 0; i < type.field_count(); ++i) names.emplace_back(type.field(i)->name());
    return names;
}

// --- Values. These return what is wrong with a value, or "". ---

// `escape` begins with the character after the backslash.
std::string judge_digits(std::string_view field, std::string_view escape) {
    const std::size_t needed = escape[0] == 'U' ? 8 : escape[0] == 'u' ? 4 : escape[0] == 'x';
    if (needed == 0) return "";
    const std::string_view digits = escape.substr(1, needed);
    uint32_t code = 0;
    const char* end = std::from_chars(digits.data(), digits.data() + digits.size(), code, 16).ptr;
    if (static_cast<std::size_t>(end - digits.data()) == needed && code <= 0x10ffff) return "";
    return fmt::format(
        "\"{}\" has a wrong escape \\{}; write hexadecimal digits as in \\xe4, \\u00e4 or "
        "\\U0001f30a, and for a backslash \\\\",
        field, escape[0]);
}

std::string judge_text(std::string_view field, const Token& first, const std::string& value) {
    if (first.kind == TokenKind::OpenText) {
        return kTextNotClosed;
    }
    if (first.kind == TokenKind::Symbol && value == first.text) {
        return fmt::format("\"{}\" takes a text in quotes, found {}", field, value);
    }
    if (first.kind != TokenKind::Text) {
        return fmt::format("\"{0}\" takes a text in quotes; write {0}: \"{1}\"", field, value);
    }
    for (std::size_t at = value.find('\\'); at != value.npos; at = value.find('\\', at + 2)) {
        std::string wrong = judge_digits(field, std::string_view(value).substr(at + 1));
        if (!wrong.empty()) return wrong;
        if (std::string_view("abfnrtvxuU\\?'\"01234567").find(value[at + 1]) != value.npos)
            continue;
        return fmt::format("\"{}\" has an unknown escape \\{}; for a backslash write \\\\", field,
                           value[at + 1]);
    }
    return "";
}

std::string judge_enum(const FieldDescriptor& field, const std::string& value) {
    std::vector<std::string> names;
    for (int i = 0; i < field.enum_type()->value_count(); ++i) {
        names.emplace_back(field.enum_type()->value(i)->name());
        if (value == names.back()) return "";
    }
    const std::string near = nearest(value, names);
    return fmt::format("\"{}\" cannot be {}; {}", field.name(), value,
                       near.empty() ? "it is " + list_of(names) : "did you mean " + near + "?");
}

template <class Number>
std::string judge_number(std::string_view field, const std::string& value) {
    Number number{};
    const char* end = value.data() + value.size();
    const auto read = std::from_chars(value.data(), end, number);
    const bool whole = read.ec == std::errc() && read.ptr == end;
    const std::string digits = value.substr(value.starts_with('-') ? 1 : 0);
    if (digits.size() > 1 && digits[0] == '0' && value.find('.') == value.npos) {
        return fmt::format("\"{}\" is {}; write a decimal number without leading zeros", field,
                           value);
    }
    if (whole) return "";
    return fmt::format("\"{}\" takes a whole number from {} to {}, found {}", field,
                       std::numeric_limits<Number>::min(), std::numeric_limits<Number>::max(),
                       value);
}

std::string judge(const FieldDescriptor& field, const Token& first, const std::string& value) {
    switch (field.type()) {
        case FieldDescriptor::TYPE_MESSAGE:
            return fmt::format("expected a block {{ ... }} in the list {}, found {}", field.name(),
                               value);
        case FieldDescriptor::TYPE_STRING:
            return judge_text(field.name(), first, value);
        case FieldDescriptor::TYPE_BOOL:
            if (value == "true" || value == "false") return "";
            return fmt::format("\"{}\" is true or false, not {}", field.name(), value);
        case FieldDescriptor::TYPE_ENUM:
            return judge_enum(field, value);
        case FieldDescriptor::TYPE_UINT32:
            return judge_number<uint32_t>(field.name(), value);
        case FieldDescriptor::TYPE_UINT64:
            return judge_number<uint64_t>(field.name(), value);
        default:
            return judge_number<int64_t>(field.name(), value);
    }
}

std::string example(const FieldDescriptor& field) {
    switch (field.type()) {
        case FieldDescriptor::TYPE_STRING:
            return "\"...\"";
        case FieldDescriptor::TYPE_BOOL:
            return "true";
        case FieldDescriptor::TYPE_ENUM:
            return std::string(field.enum_type()->value(0)->name());
        default:
            return field.is_repeated() ? "[1, 2]" : "1";
    }
}

// --- Fields ---

// The block that is being read, and those around it.
struct Frame {
    const Descriptor* type;  // null in a block that the schema does not have; nothing is judged
    std::string name;        // name of the field, or "the scenario"
    const Frame* outer;
    TextTree* tree;
};

// Adds the names of the blocks in `type`, at any depth, that have this field.
void find_blocks(const Descriptor& type, const std::string& field,
                 std::set<const Descriptor*>* seen, std::vector<std::string>* blocks) {
    if (!seen->insert(&type).second) return;
    for (int i = 0; i < type.field_count(); ++i) {
        const Descriptor* inner = type.field(i)->message_type();
        if (inner == nullptr) continue;
        const std::string name(type.field(i)->name());
        const bool is_new = std::find(blocks->begin(), blocks->end(), name) == blocks->end();
        if (is_new && inner->FindFieldByName(field) != nullptr) blocks->push_back(name);
        find_blocks(*inner, field, seen, blocks);
    }
}

std::string unknown_field(const Frame& frame, const std::string& name) {
    const std::vector<std::string> names = fields_of(*frame.type);
    const std::string text = fmt::format("unknown field \"{}\" in {}", name, frame.name);
    const Frame* root = &frame;
    for (; root->outer != nullptr; root = root->outer) {
        if (root->outer->type->FindFieldByName(name) == nullptr) continue;
        return text + fmt::format("; it belongs to {}, perhaps a \"}}\" stands at the wrong place",
                                  root->outer->name);
    }
    const std::string near = nearest(name, names);
    if (!near.empty()) return text + fmt::format("; did you mean \"{}\"?", near);
    std::set<const Descriptor*> seen;
    std::vector<std::string> blocks;
    find_blocks(*root->type, name, &seen, &blocks);
    const char* some = blocks.size() > kBlocksShown ? "for example " : "";
    blocks.resize(std::min(blocks.size(), kBlocksShown));
    if (!blocks.empty()) return text + "; it belongs " + some + "in " + list_of(blocks, "or");
    if (names.empty()) return text + ", which has none; write " + frame.name + " {}";
    return text + "; it has " + list_of(names, "and");
}

// What is wrong if the field, or another one of its oneof, was given before.
std::string given_before(const Frame& frame, const FieldDescriptor& field) {
    if (field.is_repeated()) return "";
    for (const TextTree::Field& other : frame.tree->fields) {
        if (other.name == field.name()) {
            return fmt::format("\"{}\" is given twice in {}, first at line {}; remove one",
                               other.name, frame.name, other.place.line);
        }
        const auto* choice = frame.type->FindFieldByName(other.name)->containing_oneof();
        if (choice == nullptr || choice != field.containing_oneof()) continue;
        return fmt::format("\"{}\" and \"{}\" (line {}) exclude each other in {}; keep one of them",
                           field.name(), other.name, other.place.line, frame.name);
    }
    return "";
}

// Requires that the brackets are in pairs.
class Parser {
 public:
    Parser(const std::vector<Token>& tokens, std::vector<Mistake>* mistakes)
        : tokens_(tokens), mistakes_(mistakes) {}

    // Reads the fields up to the end of the block or file.
    void read(const Frame& frame) {
        while (token().kind != TokenKind::End && !token().closes()) {
            if (token().kind == TokenKind::Name) {
                field(frame);
                if (!take(',')) take(';');
                continue;
            }
            if (frame.type != nullptr) {
                report(token(), fmt::format("expected the name of a field in {}, found {}",
                                            frame.name, token().text));
            }
            frame.tree->damaged = true;
            while (token().kind != TokenKind::End && token().kind != TokenKind::Name &&
                   !token().closes()) {
                value(frame, nullptr, token());
            }
        }
    }

 private:
    const Token& token() const { return tokens_[at_]; }
    bool take(char symbol) {
        if (!token().is(symbol)) return false;
        ++at_;
        return true;
    }
    void report(const Token& at, std::string message) {
        mistakes_->push_back({at.place, std::move(message)});
    }

    void field(const Frame& frame) {
        const Token name = tokens_[at_++];
        const bool colon = take(':');
        const FieldDescriptor* field = nullptr;
        if (frame.type != nullptr) {
            field = frame.type->FindFieldByName(std::string(name.text));
            const std::string wrong = field == nullptr
                                          ? unknown_field(frame, std::string(name.text))
                                          : wrong_form(frame, *field, colon);
            if (!wrong.empty()) {
                report(name, wrong);
                field = nullptr;
            }
        }
        const std::size_t before = frame.tree->fields.size();
        const bool bare = !colon && !token().opens() && token().kind != TokenKind::Text &&
                          token().kind != TokenKind::Number;
        const bool good =
            bare || (token().is('[') ? list(frame, field, name) : value(frame, field, name));
        if (field != nullptr && good) return;
        frame.tree->fields.resize(before);
        frame.tree->damaged = true;
    }

    std::string wrong_form(const Frame& frame, const FieldDescriptor& field, bool colon) const {
        const bool block = token().is('{') || token().is('<');
        if (field.type() == FieldDescriptor::TYPE_MESSAGE) {
            if (!block && !(token().is('[') && field.is_repeated())) {
                return fmt::format("\"{0}\" is a block; write {0} {{ ... }}", field.name());
            }
        } else if (block) {
            return fmt::format("\"{0}\" is not a block; write {0}: {1}", field.name(),
                               example(field));
        } else if (!colon) {
            return fmt::format("a colon is missing after \"{0}\"; write {0}: {1}", field.name(),
                               example(field));
        }
        return given_before(frame, field);
    }

    // Returns false if something is wrong with the values. Without `field` they are only skipped.
    bool list(const Frame& frame, const FieldDescriptor* field, const Token& name) {
        if (field != nullptr && !field->is_repeated()) {
            report(token(), fmt::format("\"{0}\" takes one value, not a list; write {0}: {1}",
                                        field->name(), example(*field)));
            field = nullptr;
        }
        ++at_;
        bool good = field != nullptr;
        if (!token().is(']')) {
            do {
                good = value(frame, field, name) && good;
            } while (take(','));
        }
        if (good && !token().is(']')) {
            report(token(), fmt::format("expected \",\" or \"]\" in the list {}, found {}",
                                        field->name(), token().text));
            good = false;
        }
        while (!take(']')) value(frame, nullptr, name);
        return good;
    }

    bool value(const Frame& frame, const FieldDescriptor* field, const Token& name) {
        const Token first = token();
        TextTree::Field given{std::string(name.text), "", {}, name.place};
        const Descriptor* type =
            field == nullptr || first.is('[') ? nullptr : field->message_type();
        if (first.opens()) {
            ++at_;
            read({type, given.name, &frame, &given.blocks.emplace_back()});
            ++at_;
        } else {
            given.value = scalar();
        }
        if (field == nullptr) return false;
        const bool fits = type != nullptr && first.opens();
        const std::string wrong =
            fits ? "" : judge(*field, first, first.opens() ? std::string(first.text) : given.value);
        if (wrong.empty()) {
            frame.tree->fields.push_back(std::move(given));
            return true;
        }
        report(first, wrong);
        // In "5 sec" without quotes, the second word is not the name of a field.
        const bool unit = first.kind == TokenKind::Number && token().kind == TokenKind::Name &&
                          !tokens_[at_ + 1].is(':') && !tokens_[at_ + 1].opens();
        if (unit) ++at_;
        return false;
    }

    // Takes a value that is not a block, and returns it as written. Texts that follow each other
    // are one text.
    std::string scalar() {
        std::string value(token().text);
        if (token().closes() || token().kind == TokenKind::End) return value;
        const Token first = tokens_[at_++];
        if (first.is('-') && token().kind == TokenKind::Number) value += tokens_[at_++].text;
        while (first.kind == TokenKind::Text && token().kind == TokenKind::Text) {
            value += tokens_[at_++].text;
        }
        return value;
    }

    const std::vector<Token>& tokens_;
    std::size_t at_ = 0;
    std::vector<Mistake>* mistakes_;
};

// In quotes, without characters that a terminal may interpret as commands.
std::string printable_start(std::string_view text) {
    std::string start = "\"";
    for (const char c : text.substr(0, 20)) start += c >= ' ' && c <= '~' ? c : '?';
    return start + (text.size() > 20 ? "...\"" : "\"");
}

Error error_of(std::vector<Mistake> mistakes, std::string_view file_name) {
    std::stable_sort(mistakes.begin(), mistakes.end(),
                     [](const auto& a, const auto& b) { return a.place < b.place; });
    std::string text;
    for (std::size_t i = 0; i < std::min(mistakes.size(), kMistakesShown); ++i) {
        const auto& [place, message] = mistakes[i];
        text += fmt::format("{}{}:{}:{}: error: {}", i == 0 ? "" : "\n", file_name, place.line,
                            place.column, message);
    }
    if (mistakes.size() > kMistakesShown) {
        const std::size_t more = mistakes.size() - kMistakesShown;
        text += fmt::format("\n{}: {} more error{}", file_name, more, more == 1 ? "" : "s");
    }
    return {text};
}

}  // namespace

std::vector<std::string> notices_of(const Block& file, std::string_view file_name) {
    std::vector<std::string> lines;
    for (const auto& [place, message] : file.notes().notices) {
        lines.push_back(
            fmt::format("{}:{}:{}: notice: {}", file_name, place.line, place.column, message));
    }
    return lines;
}

std::optional<Error> find_mistakes(const TextFile& file,
                                   const std::function<void(const Block&)>& read) {
    const std::vector<Token> tokens = tokenize(file.text);
    const Token& first = tokens.front();
    Notes notes;
    TextTree tree;
    std::optional<Mistake> unreadable = find_bracket_mistake(tokens);
    if (file.text.find('\0') != file.text.npos)
        unreadable = {{}, "the file has a byte 0, so it is no text"};
    if (unreadable) {
        notes.mistakes = {*unreadable};
    } else {
        Parser(tokens, &notes.mistakes).read({&file.type, file.name, nullptr, &tree});
    }
    if (tree.fields.empty() && first.kind != TokenKind::End &&
        nearest(first.text, fields_of(file.type)).empty()) {
        notes.mistakes = {
            {first.place, fmt::format("this is not {}: it begins with {}, which is no field of one",
                                      file.kind, printable_start(first.text))}};
    } else if (!unreadable) {
        read(Block({&tree, &file.type, {}}, file.name, &notes));
    }
    if (notes.mistakes.empty()) return std::nullopt;
    return error_of(std::move(notes.mistakes), file.file_name);
}

}  // namespace wavetank

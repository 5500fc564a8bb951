// A parser that compares each field with the schema when it reads it. What does not fit is reported
// and left out.
#include "core/config/text_format.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "core/base/letters.h"
#include "core/config/corrections.h"
#include "core/config/foreign_marks.h"
#include "core/config/literals.h"
#include "core/config/suggest.h"
#include "core/text/characters.h"

namespace wavetank {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;

constexpr std::size_t kBlocksShown = 3;
constexpr std::size_t kMistakesShown = 10;
constexpr std::size_t kMistakesMax = 1000;  // the parser judges nothing after these
constexpr std::size_t kMessageBytesMax = 1500;
constexpr std::size_t kCorrectedBytesMax = 300;  // a longer field gets no correction

std::vector<std::string> fields_of(const Descriptor& type) {
    std::vector<std::string> names;
    for (int i = 0; i < type.field_count(); ++i) names.emplace_back(type.field(i)->name());
    return names;
}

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
    const bool can_join =
        field.containing_oneof() != nullptr && frame.type->FindFieldByName("all_of") != nullptr;
    const char* or_both = can_join ? ", or ask for both with all_of [{ ... }, { ... }]" : "";
    for (const TextTree::Field& other : frame.tree->fields) {
        if (other.name == field.name()) {
            return fmt::format("\"{}\" is given twice in {}, first at line {}; remove one{}",
                               other.name, frame.name, other.place.line, or_both);
        }
        const auto* choice = frame.type->FindFieldByName(other.name)->containing_oneof();
        if (choice == nullptr || choice != field.containing_oneof()) continue;
        return fmt::format(
            "\"{}\" and \"{}\" (line {}) exclude each other in {}; keep one of them{}",
            field.name(), other.name, other.place.line, frame.name, or_both);
    }
    return "";
}

// The text from the first token to the end of the last one.
std::string_view text_between(const Token& first, const Token& last) {
    return {first.text.data(), last.text.data() + last.text.size()};
}

bool has_digits(const Token& token, std::size_t least, std::size_t most) {
    return token.text.size() >= least && token.text.size() <= most &&
           token.text.find_first_not_of("0123456789") == std::string_view::npos;
}

// Requires that the brackets are in pairs.
class Parser {
 public:
    Parser(const std::vector<Token>& tokens, Notes* notes) : tokens_(tokens), notes_(notes) {}

    // Reads the fields up to the end of the block or file.
    void read(const Frame& frame) {
        while (token().kind != TokenKind::End && !token().closes()) {
            if (token().kind == TokenKind::Name) {
                field(frame);
                if (!take(',')) take(';');
                continue;
            }
            if (judges(frame)) {
                report(token(), fmt::format("expected the name of a field in {}, found {}",
                                            frame.name, token().text));
            }
            frame.tree->damaged = true;
            while (token().kind != TokenKind::End && token().kind != TokenKind::Name &&
                   !token().closes()) {
                Given skipped{.name = token()};
                value(frame, skipped);
            }
        }
    }

 private:
    // The field that is being read.
    struct Given {
        Token name;
        const FieldDescriptor* field = nullptr;  // null: its values are only skipped
        bool is_list = false;
        std::optional<Mistake> mistake = {};  // the first one
        bool needs_example = false;           // if its own values give no correction
        std::vector<Literal> literals = {};   // as far as a correction may repeat them

        bool good() const { return field != nullptr && !mistake; }
        void refuse(const Token& at, std::string message) {
            if (good()) mistake = {at.place, std::move(message)};
        }
    };

    const Token& token() const { return tokens_[at_]; }
    const Token& last() const { return tokens_[at_ - 1]; }
    bool take(char symbol) {
        if (!token().is(symbol)) return false;
        ++at_;
        return true;
    }
    bool judges(const Frame& frame) const {
        return frame.type != nullptr && notes_->mistakes.size() < kMistakesMax;
    }
    void report(const Token& at, std::string message) {
        notes_->mistakes.push_back({at.place, std::move(message)});
    }
    void notice(const Token& at, std::string message) {
        if (notes_->notices.size() >= kMistakesShown) return;
        notes_->notices.push_back({at.place, std::move(message)});
    }
    bool begins_field(std::size_t at) const {
        if (tokens_[at].kind != TokenKind::Name) return false;
        return tokens_[at + 1].is(':') || tokens_[at + 1].is('=') || tokens_[at + 1].opens();
    }

    // Null, after a report, if the block cannot have this field.
    const FieldDescriptor* field_called(const Frame& frame, const Token& name) {
        if (!judges(frame)) return nullptr;
        const FieldDescriptor* field = frame.type->FindFieldByName(std::string(name.text));
        const std::string wrong = field == nullptr ? unknown_field(frame, std::string(name.text))
                                                   : given_before(frame, *field);
        if (wrong.empty()) return field;
        report(name, wrong);
        return nullptr;
    }

    void field(const Frame& frame) {
        Given given{.name = tokens_[at_++]};
        given.field = field_called(frame, given.name);
        const bool colon = take(':');
        const bool equals = take('=');
        const bool is_bare = !colon && !equals && !token().opens() &&
                             token().kind != TokenKind::Text && token().kind != TokenKind::Number;
        const bool has_value = !is_bare && !is_next_field();
        if (given.field != nullptr) check_form(given, colon, has_value);
        const std::size_t before = frame.tree->fields.size();
        if (has_value && token().is('[')) {
            list(frame, given);
        } else if (has_value) {
            value(frame, given);
        }
        if (given.good()) return;
        frame.tree->fields.resize(before);
        frame.tree->damaged = true;
        if (!given.mistake) return;
        if (text_between(given.name, last()).size() <= kCorrectedBytesMax) {
            given.mistake->repair = {
                given.name.place, last().end(),
                guess_corrections(*given.field, given.literals, given.needs_example)};
        }
        notes_->mistakes.push_back(*std::move(given.mistake));
    }

    // In `host: http://a`, the name before the second colon is a part of the value.
    bool is_next_field() const {
        if (!begins_field(at_)) return false;
        return token().place.line != last().place.line || tokens_[at_ + 1].opens();
    }

    void check_form(Given& given, bool colon, bool has_value) {
        const FieldDescriptor& field = *given.field;
        const auto refuse = [&](const Token& at, const char* what) {
            given.refuse(at, fmt::format("\"{}\" {}", field.name(), what));
            given.needs_example = true;
        };
        const bool block = token().is('{') || token().is('<');
        if (field.type() == FieldDescriptor::TYPE_MESSAGE) {
            if (!block && !(token().is('[') && field.is_repeated())) {
                refuse(given.name, "is a block");
            } else if (last().is('=')) {
                report(last(), fmt::format("\"{}\" is followed by \"=\"; remove it", field.name()));
            }
        } else if (block) {
            refuse(given.name, "is not a block");
        } else if (last().is('=')) {
            refuse(last(), "needs a colon, not \"=\"");
        } else if (!colon) {
            refuse(given.name, "needs a colon");
        } else if (!has_value) {
            refuse(given.name, "has no value");
        } else if (token().is('[') && !field.is_repeated()) {
            refuse(token(), "takes one value, not a list");
        }
    }

    void list(const Frame& frame, Given& given) {
        given.is_list = true;
        ++at_;
        for (bool more = true; more && !token().is(']'); more = take(',')) {
            if (given.good()) check_thousands(given);
            value(frame, given);
        }
        if (!token().is(']')) {
            given.refuse(token(), fmt::format("expected \",\" or \"]\" in the list {}, found {}",
                                              given.name.text, token().text));
        }
        while (!take(']')) {
            if (!take(',')) value(frame, given);
        }
    }

    // [65,536] is a list of two numbers. Nobody writes the number 24 as in [1,024].
    void check_thousands(Given& given) {
        const Token& before = tokens_[at_ - 2];
        if (!last().is(',') || !has_digits(before, 1, 3) || !has_digits(token(), 3, 3)) return;
        if (before.end() != last().place || last().end() != token().place) return;
        const std::string message = fmt::format(
            "{} has {},{}, which is two numbers; for one number leave out the comma, and for two "
            "put a space after it",
            given.name.text, before.text, token().text);
        if (token().text.starts_with('0')) {
            report(before, message);
        } else {
            notice(before, message);
        }
    }

    void value(const Frame& frame, Given& given) {
        TextTree::Field entry{std::string(given.name.text), "", {}, given.name.place};
        Literal literal{token(), std::string(token().text)};
        const Descriptor* type =
            given.good() && !token().is('[') ? given.field->message_type() : nullptr;
        if (token().opens()) {
            TextTree& block = entry.blocks.emplace_back();
            block.inside = tokens_[at_++].end();
            read({type, entry.name, &frame, &block});
            ++at_;
        } else {
            take_literal(given, literal);
        }
        if (!given.good()) return;
        if (type == nullptr || entry.blocks.empty()) {
            Result<std::string> usual = usual_spelling(*given.field, literal);
            if (!usual.ok()) {
                return refuse_value(given, literal.first, usual.error().message);
            }
            entry.value = std::move(usual.value());
            check_octal(given, literal, entry.value);
        }
        frame.tree->fields.push_back(std::move(entry));
    }

    void refuse_value(Given& given, const Token& first, std::string message) {
        const bool is_text = given.field->type() == FieldDescriptor::TYPE_STRING;
        const bool has_quote = first.kind == TokenKind::Text || first.kind == TokenKind::OpenText;
        if (given.field->enum_type() != nullptr || given.field->message_type() != nullptr ||
            (is_text && has_quote)) {
            report(first, std::move(message));  // it has its remedy already
            given.field = nullptr;
        } else {
            given.refuse(first, std::move(message));
            given.needs_example = is_text;
        }
    }

    void check_octal(const Given& given, const Literal& literal, const std::string& value) {
        const std::string digits = literal.text.substr(literal.text.starts_with('-') ? 1 : 0);
        const bool is_octal =
            digits.starts_with('0') && digits.find_first_not_of("01234567") == std::string::npos;
        if (!is_octal || digits.find_first_not_of('0') >= digits.size() - 1) return;
        notice(literal.first, fmt::format("{} is {}, which means {}: a leading zero makes it octal",
                                          given.name.text, literal.text, value));
    }

    // Takes a value that is not a block. Texts that follow each other are one text.
    void take_literal(Given& given, Literal& literal) {
        if (token().closes() || token().kind == TokenKind::End) return;
        const Token first = tokens_[at_++];
        if (first.is('-') && token().kind == TokenKind::Number) literal.text += tokens_[at_++].text;
        while (first.kind == TokenKind::Text && token().kind == TokenKind::Text) {
            literal.text += tokens_[at_++].text;
        }
        if (given.field == nullptr) return;
        const bool may_go_on = first.kind != TokenKind::Text && continues_value(given, false);
        const bool is_valid =
            may_go_on && given.good() && usual_spelling(*given.field, literal).ok();
        while (may_go_on && continues_value(given, is_valid)) {
            literal.text = cut_to(text_between(first, tokens_[at_++]), kCorrectedBytesMax);
        }
        if (given.literals.size() < kCorrectedBytesMax) given.literals.push_back(literal);
    }

    // True for the rest of 65,536, of 5 sec, and of a sentence without quotes. These tokens are not
    // the names of fields. With `is_valid`, the value so far fits the field.
    bool continues_value(const Given& given, bool is_valid) const {
        const Token& next = token();
        if (next.kind == TokenKind::End || next.opens() || next.closes()) return false;
        if (next.place.line != last().place.line || begins_field(at_)) return false;
        if (given.is_list) return !is_valid && !next.is(',') && next.kind != TokenKind::Number;
        if (!next.is(',') && !next.is(';')) return !is_valid || next.kind == TokenKind::Number;
        const Token& after = tokens_[at_ + 1];
        if (after.kind == TokenKind::End || after.place.line != next.place.line) return false;
        return after.kind == TokenKind::Number ||
               (!is_valid && after.kind == TokenKind::Name && !begins_field(at_ + 1));
    }

    const std::vector<Token>& tokens_;
    std::size_t at_ = 0;
    Notes* notes_;
};

// In quotes, without characters that a terminal may interpret as commands.
std::string printable_start(std::string_view text) {
    std::string start = "\"";
    for (const char c : text.substr(0, 20)) start += c >= ' ' && c <= '~' ? c : '?';
    return start + (text.size() > 20 ? "...\"" : "\"");
}

// `kind` is "error" or "notice". A message may repeat any bytes of the file.
std::string line_for(const Mistake& mistake, std::string_view file_name, const char* kind) {
    return visible_line(fmt::format("{}:{}:{}: {}: {}", file_name, mistake.place.line,
                                    mistake.place.column, kind,
                                    cut_to(mistake.message, kMessageBytesMax)));
}

// `text` is plain.
std::vector<Mistake> mistakes_in(std::string_view text, const TextFile& file,
                                 const std::function<void(const Block&)>& read) {
    const std::vector<Token> tokens = tokenize(text);
    const Token& first = tokens.front();
    Notes notes{.mistakes = find_foreign_marks(tokens)};
    if (!notes.mistakes.empty() && notes.mistakes[0].place.line == first.place.line) {
        return notes.mistakes;
    }
    if (const auto bracket = find_bracket_mistake(tokens); bracket && notes.mistakes.empty()) {
        notes.mistakes = {*bracket};
    }
    const bool is_readable = notes.mistakes.empty();
    TextTree tree;
    if (is_readable) Parser(tokens, &notes).read({&file.type, file.name, nullptr, &tree});
    if (tree.fields.empty() && first.kind != TokenKind::End &&
        nearest(first.text, fields_of(file.type)).empty()) {
        return {
            {first.place, fmt::format("this is not {}: it begins with {}, which is no field of one",
                                      file.kind.name, printable_start(first.text))}};
    }
    if (is_readable) read(Block({&tree, &file.type, {}}, file.name, &notes));
    return std::move(notes.mistakes);
}

}  // namespace

std::vector<std::string> notices_of(const Block& file, std::string_view file_name) {
    std::vector<std::string> lines;
    for (const Mistake& notice : file.notes().notices) {
        lines.push_back(line_for(notice, file_name, "notice"));
    }
    return lines;
}

std::optional<Error> find_mistakes(const TextFile& file,
                                   const std::function<void(const Block&)>& read) {
    std::string text(file.text);
    if (const std::optional<TextProblem> problem = make_plain(text, file.kind)) {
        const Place place{.line = static_cast<int>(problem->line)};
        return Error{line_for({place, problem->what}, file.file_name, "error")};
    }
    std::vector<Mistake> mistakes = mistakes_in(text, file, read);
    if (mistakes.empty()) return std::nullopt;
    std::stable_sort(mistakes.begin(), mistakes.end(),
                     [](const auto& a, const auto& b) { return a.place < b.place; });
    const std::span shown(mistakes.data(), std::min(mistakes.size(), kMistakesShown));
    offer_corrections(text, mistakes.size(), shown,
                      [&](std::string_view changed) { return mistakes_in(changed, file, read); });
    std::string lines;
    for (const Mistake& mistake : shown) {
        lines += (lines.empty() ? "" : "\n") + line_for(mistake, file.file_name, "error");
    }
    if (const std::size_t more = mistakes.size() - shown.size(); more > 0) {
        lines += fmt::format("\n{}: {}{} more error{}", visible_line(file.file_name),
                             mistakes.size() >= kMistakesMax ? "at least " : "", more,
                             more == 1 ? "" : "s");
    }
    return Error{lines};
}

std::string standard_text_format(const TextFile& file) {
    std::string text(file.text);
    const std::optional<TextProblem> problem = make_plain(text, file.kind);
    CHECK(!problem);
    const std::vector<Token> tokens = tokenize(text);
    CHECK(!find_bracket_mistake(tokens));
    Notes notes;
    TextTree tree;
    Parser(tokens, &notes).read({&file.type, file.name, nullptr, &tree});
    CHECK(notes.mistakes.empty());
    return tree.on_one_line();
}

}  // namespace wavetank

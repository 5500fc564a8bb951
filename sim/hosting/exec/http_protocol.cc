// HTTP from the templates of --http. No answer has a default: many servers send an error with the
// status 200, and a guess would then fail a correct one.
//
// If an answer fits several patterns, the narrowest counts. If none is within the others, an error
// counts instead of a value, and "unknown" instead of anything. Otherwise it is not understood.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>

#include "sim/hosting/exec/http_message.h"
#include "sim/hosting/exec/plain_word.h"
#include "sim/hosting/exec/text_pattern.h"

namespace wavetank {
namespace {

struct RequestName {
    std::string_view name;
    int kind;
    std::vector<std::string_view> fields;
};
const RequestName kRequestNames[] = {{"read", WT_READ, {"key"}},
                                     {"write", WT_WRITE, {"key", "value"}},
                                     {"cas", WT_CAS, {"key", "value", "expected"}}};

constexpr TextPattern::Field kValueField[] = {{"value", kPlainWordExpression}};
constexpr TextPattern::Field kLeaderField[] = {{"leader", "[0-9]+"}};
constexpr int bit_of(int kind) {
    return 1 << kind;
}
constexpr int kAllKinds = bit_of(WT_READ) | bit_of(WT_WRITE) | bit_of(WT_CAS);
struct AnswerName {
    std::string_view name;
    ServerAnswer::Kind kind;
    int operations;  // that it can answer
    std::span<const TextPattern::Field> fields = {};
};
// Those that claim less come first.
constexpr AnswerName kAnswerNames[] = {
    {"unknown", ServerAnswer::Kind::Unknown, kAllKinds},
    {"refused", ServerAnswer::Kind::Refused, kAllKinds, kLeaderField},
    {"absent", ServerAnswer::Kind::Absent, bit_of(WT_READ) | bit_of(WT_CAS)},
    {"mismatch", ServerAnswer::Kind::Absent, bit_of(WT_CAS)},
    {"value", ServerAnswer::Kind::Done, bit_of(WT_READ), kValueField},
    {"ok", ServerAnswer::Kind::Done, bit_of(WT_WRITE) | bit_of(WT_CAS)},
    {"value", ServerAnswer::Kind::Done, bit_of(WT_READ)}};  // again, for a damaged one
constexpr const AnswerName* kDamagedValue = std::end(kAnswerNames) - 1;

struct AnswerForm {
    const AnswerName* name;
    std::string text;  // as the user has written it
    TextPattern pattern;
    ServerAnswer::Doubt doubt;

    // True if each answer that fits `other` fits this one.
    bool covers(const AnswerForm& other) const {
        return pattern.match(other.pattern.example()).has_value();
    }
    // A compare-and-set that has stored its value may get the answer of a read of a missing key.
    bool yields_to(const AnswerForm& other) const {
        return covers(other) &&
               (!other.covers(*this) || (name->name == "absent" && other.name->name == "ok"));
    }
    std::string words() const { return fmt::format("--http '{}={}'", name->name, text); }
};

std::string filled(std::string_view text, const wt_operation& operation) {
    std::string out;
    for (; !text.empty(); text.remove_prefix(1)) {
        const std::string_view name = placeholder_at(text);
        if (name.empty()) {
            out += text[0];
            continue;
        }
        out += plain_word_of(name == "key"     ? operation.key
                             : name == "value" ? operation.value
                                               : operation.expected);
        text.remove_prefix(name.size() + 1);
    }
    return out;
}

class TemplateProtocol final : public HttpProtocol {
 public:
    std::optional<Error> add(std::string_view name, std::string_view text) {
        if (name == "header") {
            if (text.find(':') == text.npos || text.find_first_of("\r\n") != text.npos)
                return Error{"a header is one line, as in 'header=Content-Type: application/json'"};
            headers_.emplace_back(text);
            return std::nullopt;
        }
        const auto* request = std::ranges::find(kRequestNames, name, &RequestName::name);
        if (request != std::end(kRequestNames)) return add_request(*request, text);
        const auto* answer = std::ranges::find(kAnswerNames, name, &AnswerName::name);
        if (answer != std::end(kAnswerNames)) return add_answer(*answer, text);
        return Error{
            "it must begin with read=, write=, cas=, header=, value=, absent=, ok=, mismatch=, "
            "refused= or unknown="};
    }

    bool has_cas() const override { return requests_.contains(WT_CAS); }

 private:
    std::optional<Error> add_request(const RequestName& name, std::string_view text) {
        const std::size_t target = text.find(" /");
        if (target == 0 || target == text.npos || text.find(' ') != target)
            return Error{"a request is METHOD /PATH [BODY], as in 'write=PUT /kv/{key} {value}'"};
        for (std::size_t at = 0; at < text.size(); ++at) {
            const std::string_view field = placeholder_at(text.substr(at));
            if (!field.empty() && std::ranges::count(name.fields, field) == 0)
                return Error{fmt::format("a {} has no {{{}}}", name.name, field)};
        }
        for (const std::string_view field : name.fields) {
            if (text.find(fmt::format("{{{}}}", field)) == text.npos)
                return Error{fmt::format("it lacks {{{}}}", field)};
        }
        const std::size_t end = std::min(text.find(' ', target + 1), text.size());
        const Request request{std::string(text.substr(0, target)),
                              std::string(text.substr(target + 1, end - target - 1)),
                              std::string(text.substr(std::min(end + 1, text.size())))};
        if (requests_.emplace(name.kind, request).second) return std::nullopt;
        return Error{fmt::format("there is already a {}", name.name)};
    }

    std::optional<Error> add_answer(const AnswerName& name, std::string_view text) {
        if (text.empty() || text[0] < '1' || text[0] > '5')
            return Error{"an answer is STATUS [BODY], as in 'value=200 {value}'"};
        // A status alone stands for any body.
        const std::string whole =
            fmt::format("{}{}", text, text.find(' ') == text.npos ? " *" : "");
        Result<TextPattern> pattern =
            TextPattern::compile(whole, name.fields, TextPattern::Extent::Whole);
        if (!pattern.ok()) return pattern.error();
        if (name.name == "value" && !pattern.value().has("value")) return Error{"it lacks {value}"};
        using Doubt = ServerAnswer::Doubt;
        const Doubt doubt = whole.substr(whole.find(' ')) == " {value}" ? Doubt::BareBody
                            : whole.find('*') != whole.npos             ? Doubt::Wildcard
                                                                        : Doubt::None;
        AnswerForm form{&name, std::string(text), std::move(pattern.value()), doubt};
        for (const auto& [other_name, other] : answers_) {
            const bool competes = other_name != kDamagedValue && other_name->kind != name.kind &&
                                  (other_name->operations & name.operations) != 0;
            if (competes && form.covers(other) && other.covers(form) && !form.yields_to(other) &&
                !other.yields_to(form))
                return Error{"it fits the same answers as " + other.words()};
        }
        answers_.emplace(&name, form);
        if (name.name != "value") return std::nullopt;
        // A damaged value is any text up to the character that follows it in the pattern.
        const std::string next = whole.substr(whole.find("{value}") + sizeof "{value}" - 1, 1);
        const std::string any = next.empty() ? ".*" : "[^" + next + "]*";
        const TextPattern::Field field[] = {{"value", any}};
        pattern = TextPattern::compile(whole, field, TextPattern::Extent::Whole);
        if (!pattern.ok()) return pattern.error();
        form.name = kDamagedValue;
        form.pattern = std::move(pattern.value());
        answers_.emplace(kDamagedValue, std::move(form));
        return std::nullopt;
    }

    Request request_for(const wt_operation& operation) const override {
        const Request& request = requests_.at(operation.kind);
        return {request.method, filled(request.target, operation), filled(request.body, operation),
                headers_};
    }

    std::optional<ServerAnswer> answer_in(int kind, unsigned status,
                                          std::string_view body) const override {
        // No pattern matches a zero byte, but a lost write often leaves some.
        std::string text = fmt::format("{} ", status);
        for (const char& c : body) text += c == '\0' ? "~00" : std::string_view(&c, 1);
        std::vector<Fit> fits = narrowest_fits(kind, text);
        if (fits.empty()) return std::nullopt;
        auto& [form, values] = fits.front();
        ServerAnswer answer{form->name->kind};
        for (const Fit& other : fits) {
            if (answer.kind == ServerAnswer::Kind::Unknown || other.form->name->name == "value" ||
                other.form->name->kind == answer.kind)
                continue;
            return ServerAnswer{.text = fmt::format("{} (it fits both {} and {})", text,
                                                    form->words(), other.form->words())};
        }
        const std::string& leader = values["leader"];
        std::from_chars(leader.data(), leader.data() + leader.size(), answer.leader);
        answer.whole = std::move(text);
        if (!form->pattern.has("value")) return answer;
        answer.word = values.at("value");
        answer.text = bytes_of_plain_word(answer.word).value_or(answer.word);
        answer.doubt = form->doubt;
        return answer;
    }

    struct Fit {
        const AnswerForm* form;
        TextPattern::Values values;
    };
    // In the order of kAnswerNames.
    std::vector<Fit> narrowest_fits(int kind, const std::string& text) const {
        std::vector<Fit> fits;
        for (const auto& [name, form] : answers_) {
            if ((name->operations & bit_of(kind)) == 0) continue;
            if (name == kDamagedValue && !fits.empty()) break;
            std::optional<TextPattern::Values> values = form.pattern.match(text);
            // The body has lost the blank before an empty value.
            if (!values && name->name == "value") values = form.pattern.match(text + " ");
            if (!values) continue;
            const auto is_better = [&](const Fit& each) { return form.yields_to(*each.form); };
            if (std::ranges::any_of(fits, is_better)) continue;
            std::erase_if(fits, [&](const Fit& each) { return each.form->yields_to(form); });
            fits.push_back({&form, *std::move(values)});
        }
        return fits;
    }

    std::map<int, Request> requests_;  // by the kind of the operation
    std::vector<std::string> headers_;
    std::multimap<const AnswerName*, AnswerForm> answers_;  // in the order of kAnswerNames
};

}  // namespace

Result<std::unique_ptr<ClientProtocol>> http_protocol(const std::vector<std::string>& templates) {
    auto protocol = std::make_unique<TemplateProtocol>();
    for (const std::string_view each : templates) {
        const std::size_t end = std::min(each.find('='), each.size());
        const auto error =
            protocol->add(each.substr(0, end), each.substr(std::min(end + 1, each.size())));
        if (error) return Error{fmt::format("--http '{}': {}", each, error->message)};
    }
    std::vector<std::string_view> needed = {"read=", "write=", "value=", "absent=", "ok="};
    if (protocol->has_cas()) needed.emplace_back("mismatch=");
    for (const std::string_view name : needed) {
        if (std::ranges::any_of(templates,
                                [&](const auto& each) { return each.starts_with(name); }))
            continue;
        return Error{
            fmt::format("--client http needs --http '{}...'; see docs/executables.md", name)};
    }
    return std::unique_ptr<ClientProtocol>(std::move(protocol));
}

}  // namespace wavetank

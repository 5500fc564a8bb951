// Steps are found by their order among the tokens, because those of a list `step: [{...}, {...}]`
// have no place of their own in the parsed tree.
#include "scenarios/language/step_texts.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "core/config/tokens.h"

namespace wavetank {
namespace {

constexpr std::size_t kStepBytesMax = 1000;

struct StepText {
    std::string text;
    int line = 0;
};

// Requires that the brackets are in pairs.
class StepFinder {
 public:
    explicit StepFinder(std::string_view file) : tokens_(tokenize(file)) {
        while (tokens_[at_].kind != TokenKind::End) {
            if (!take_steps()) ++at_;
        }
    }
    // In the order in which they begin.
    std::vector<StepText>& steps() { return steps_; }

 private:
    // Takes a field `step` that has a block or a list of blocks, if one begins here.
    bool take_steps() {
        const std::size_t name = at_;
        if (tokens_[name].kind != TokenKind::Name || tokens_[name].text != "step") return false;
        const std::size_t value = name + (tokens_[name + 1].is(':') ? 2 : 1);
        if (!tokens_[value].opens()) return false;
        if (!tokens_[value].is('[')) {
            take_step(name, value);
            return true;
        }
        for (at_ = value + 1; !tokens_[at_].is(']');) {
            if (tokens_[at_].opens()) {
                take_step(at_, at_);
            } else {
                ++at_;
            }
        }
        ++at_;
        return true;
    }

    // Takes the tokens from `first` to the end of the block that begins at `opener`.
    void take_step(std::size_t first, std::size_t opener) {
        const std::size_t place = steps_.size();
        steps_.push_back({"", tokens_[first].place.line});
        std::string text;
        int depth = 0;
        for (at_ = first; at_ <= opener || depth > 0;) {
            if (depth > 0 && take_steps()) {
                if (!text.ends_with("...")) text += " ...";
                continue;
            }
            const Token& token = tokens_[at_];
            const bool is_apart =
                at_ > first &&
                tokens_[at_ - 1].text.data() + tokens_[at_ - 1].text.size() != token.text.data();
            text.append(is_apart ? " " : "").append(token.text);
            depth += token.opens() ? 1 : token.closes() ? -1 : 0;
            ++at_;
        }
        if (text.size() > kStepBytesMax) text.replace(kStepBytesMax, std::string::npos, " ...");
        steps_[place].text = std::move(text);
    }

    const std::vector<Token> tokens_;
    std::size_t at_ = 0;
    std::vector<StepText> steps_;
};

}  // namespace

void quote_steps(std::string_view file, const std::vector<Step>& timeline) {
    if (timeline.empty()) return;
    StepFinder finder(file);
    for (const Step& step : timeline) {
        for (WrittenStep* at = step.written.get(); at != nullptr; at = at->repeat.get()) {
            if (!at->text.empty() || at->number > finder.steps().size()) break;
            StepText& found = finder.steps()[at->number - 1];
            at->text = std::move(found.text);
            at->line = static_cast<uint32_t>(found.line);
        }
    }
}

}  // namespace wavetank

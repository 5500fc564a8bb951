#include "sim/timeline/step_signature.h"

#include <fmt/format.h>

namespace wavetank {

// "At most 0" is a limit, which any other value exceeds in the same way.
StepSignature::StepSignature(Demand demand, const Expect& question)
    : is_exact_(question.min == question.max && question.max > 0),
      key_(fmt::format("{} {}", static_cast<int>(demand), name_of(question.metric))) {
    add_choice(question.since_mark ? 1 : 0);
    add_amount(question.min);
    if (question.max != UINT64_MAX) add_amount(question.max);
    for (const Expect& part : question.parts) {
        key_ += fmt::format(" {}({})", static_cast<int>(question.join),
                            StepSignature(demand, part).key());
    }
    if (!question.of) return;
    const ServerQuestion& of = *question.of;
    key_ += fmt::format(" of {} {} {} '{}' '{}'", static_cast<int>(of.target.kind),
                        static_cast<int>(of.kind), static_cast<int>(of.state), of.key,
                        of.value.value_or(""));
    if (of.is_about_log()) add_choice(of.index.value());
    for (const Term term : of.terms) add_choice(term.value());
    if (!is_exact_) return;
    for (const ServerId server : of.target.servers) add_choice(server.value());
}

void StepSignature::add_amount(uint64_t amount) {
    key_ += is_exact_ || amount == 0 ? fmt::format(" {}", amount) : " N";
}

void StepSignature::add_choice(uint64_t choice) {
    key_ += fmt::format(" ={}", choice);
}

void StepSignature::add_kind(std::string_view kind) {
    if (kind.empty() || kind == last_kind_) return;
    last_kind_ = kind;
    key_ += fmt::format("; {}", kind);
}

}  // namespace wavetank

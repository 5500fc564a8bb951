// Compares applications by digests, because a greeting has no room for texts.
#include "core/backup/origin.h"

#include "core/base/bytes.h"
#include "core/base/hash.h"

namespace wavetank {

uint64_t digest_of_name(std::string_view name) {
    return name.empty() ? 0 : hash_bytes(name) | 1;
}

ApplicationTraits traits_of(const Machine& machine) {
    ApplicationTraits traits{digest_of_name(machine.chosen_name()),
                             digest_of_name(machine.Machine::application_name()) >> 8};
    for (std::string_view example : machine.examples()) {
        example.remove_prefix(example.find(' ') + 1);  // the weight
        if (example.starts_with('?') || example.starts_with('!')) continue;
        const uint64_t bits = hash_bytes(example.substr(0, example.find_first_of(" \n")));
        for (const int shift : {0, 6, 12}) traits.verbs |= uint64_t{1} << (bits >> shift & 63);
    }
    return traits;
}

bool is_key_value_store(const ApplicationTraits& traits) {
    return traits.chosen_name == digest_of_name(kKeyValueName);
}

bool is_same_application(const ApplicationTraits& a, const ApplicationTraits& b) {
    if (a.chosen_name != 0 && b.chosen_name != 0) return a.chosen_name == b.chosen_name;
    if (is_key_value_store(a) || is_key_value_store(b)) return false;
    if (a.class_name == b.class_name || a.chosen_name >> 8 == b.class_name ||
        b.chosen_name >> 8 == a.class_name)
        return true;
    const uint64_t common = a.verbs & b.verbs;
    return a.verbs == b.verbs || (common != 0 && (common == a.verbs || common == b.verbs));
}

Origin origin_of(const Machine& machine) {
    return {machine.application_name(), traits_of(machine)};
}

std::string encode(const Origin& origin) {
    Encoder out;
    out.bytes(origin.name)
        .u64(origin.traits.chosen_name)
        .u64(origin.traits.class_name)
        .u64(origin.traits.verbs);
    for (const uint64_t start : origin.starts) out.u64(start);
    if (origin.has_uncommitted) out.u8(1);
    return out.take();
}

std::optional<Origin> decode_origin(std::string_view bytes) {
    Decoder in(bytes);
    Origin origin{std::string(in.bytes()), {in.u64(), in.u64(), in.u64()}};
    std::string_view rest = in.rest();
    for (; rest.size() >= 8; rest.remove_prefix(8)) origin.starts.push_back(Decoder(rest).u64());
    origin.has_uncommitted = !rest.empty();
    return in.finished() ? std::optional(std::move(origin)) : std::nullopt;
}

std::optional<std::string> other_application(const Machine& machine, const std::string& name,
                                             const std::optional<Origin>& origin) {
    const std::string own = machine.application_name();
    if (own.empty() || name == own) return std::nullopt;
    if (machine.excludes_name(name) || (!name.empty() && machine.chosen_name().empty()))
        return name;
    if (!origin || is_same_application(origin->traits, traits_of(machine))) return std::nullopt;
    return origin->name;
}

}  // namespace wavetank

// For tests that have a case for each field of the schema.
#pragma once

#include <google/protobuf/descriptor.h>

#include <set>
#include <string>

#include "scenarios/language/schema.h"
#include "scenarios/language/test/run_text.h"

namespace wavetank {

inline const google::protobuf::DescriptorPool& schema_pool() {
    return *message_of("")->GetDescriptor()->file()->pool();
}

// Each with `prefix` before it.
inline std::set<std::string> fields_in_schema(const std::string& message,
                                              const std::string& prefix = "") {
    const auto* type = schema_pool().FindMessageTypeByName("wavetank.scenario." + message);
    std::set<std::string> names;
    for (int i = 0; i < type->field_count(); ++i)
        names.insert(prefix + std::string(type->field(i)->name()));
    return names;
}

inline std::set<std::string> values_in_schema(const std::string& enumeration,
                                              const std::string& prefix = "") {
    const auto* type = schema_pool().FindEnumTypeByName("wavetank.scenario." + enumeration);
    std::set<std::string> names;
    for (int i = 0; i < type->value_count(); ++i)
        names.insert(prefix + std::string(type->value(i)->name()));
    return names;
}

// "a; b" becomes "step { a } step { b }", and "@3" a target with server 3. Settings stand before a
// "|".
inline std::string from_shorthand(const std::string& text) {
    const std::size_t steps = text.find('|') + 1;
    std::string out = text.substr(0, steps == 0 ? 0 : steps - 1) + "\nstep { ";
    for (std::size_t i = steps; i < text.size(); ++i) {
        if (text[i] == '@') {
            out += text[++i] == '*' ? "target { all: true }"
                                    : std::string("target { servers: ") + text[i] + " }";
        } else {
            out += text[i] == ';' ? " }\nstep { " : std::string(1, text[i]);
        }
    }
    return out + " }\n";
}

// Server 1 leads term 1, and all three have committed its first entry. There are no clients.
inline const std::string kLeads = "campaign { @1 }; at: '100ms' when { committed: 1 } wait {}; ";
inline const std::string kCalm = "clients { count: 0 } |" + kLeads;
inline const std::string kBusy = "|" + kLeads + "at: '300ms' wait {}; ";

inline RunRecord run_shorthand(const std::string& text, uint64_t seed = 1) {
    return run_simulation(setup_of_text(from_shorthand(text)), seed);
}

}  // namespace wavetank

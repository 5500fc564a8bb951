// What the members of an election replicate: a note that the leader leaves for the next one, such
// as how far it got. A leader that was replaced cannot overwrite the note of a later one. Command:
// `note TERM TEXT`. Query: `note`.
#pragma once

#include <charconv>
#include <string>
#include <string_view>
#include <vector>

#include "core/application/application.h"

namespace wavetank {

struct Note : Application {
    uint64_t term = 0;  // of the leader that wrote it
    std::string text;

    std::string application_name() const override { return "Note"; }
    std::string apply(const Command& command) override {
        constexpr std::string_view kVerb = "note ";
        const char* const end = command.text.data() + command.text.size();
        uint64_t writer = 0;
        const char* rest = command.text.data();
        if (command.text.starts_with(kVerb)) {
            rest = std::from_chars(rest + kVerb.size(), end, writer).ptr;
        }
        if (writer == 0 || rest == end || *rest != ' ') return refuse("write note TERM TEXT");
        if (writer < term) return refuse("the leader of term " + std::to_string(term) + " wrote");
        term = writer;
        text.assign(rest + 1, end);
        return "noted";
    }
    std::string query(std::string_view question) const override {
        return question == "note" ? text : refuse("ask note");
    }
    void state(Archive& archive) override { archive(term, text); }
    std::vector<std::string> examples() const override {
        return {"4 note {9} {unique}", "2 ?note", "1 !note"};
    }
};

}  // namespace wavetank

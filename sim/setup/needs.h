// What a scenario needs of the system under test (sim/world/capabilities.h). Each setting, random
// fault, action and question is named here once, for all systems.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/setup/setup.h"

namespace wavetank {

struct Need {
    bool Capabilities::*of;
    std::string words;           // complete "the scenario needs ..."
    std::string field = {};      // the setting, such as "network.loss"; or
    const Step* step = nullptr;  // the step, in the setup that was asked
};
using Needs = std::vector<Need>;

Needs needs_of(const Expect& question);
Needs needs_of(const NemesisFault& fault);
Needs needs_of(const Step& step, const Setup& setup);
Needs needs_of_first_members(const Setup& setup);
// First those of the settings, then those of the steps.
Needs needs_of(const Setup& setup);

std::optional<Need> first_unmet(const Needs& needs, const Capabilities& can);
// The words, with the line or label of the step: "learners (line 4)".
std::string words_of(const Need& need);

// What this scenario needs and its system does not have, in words; empty if there is nothing.
// Random faults of a library count only if leave_out_impossible_faults() has left out all of them.
std::string unmet_need(const Setup& setup);
// The part of it without which a run cannot even ask its questions: those about single servers, and
// about the keys of an application that has none.
std::string unmet_need_of_questions(const Setup& setup);

}  // namespace wavetank

// Finds the targets of a step by the names of their fields.
#include "scenarios/language/fields/server_names.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/text.h"
#include "core/config/suggest.h"
#include "scenarios/language/fields/names.h"

namespace wavetank {
namespace {

bool read_one_name(const Block& target, const char* field, std::string* name) {
    if (!target.read(field, name)) return false;
    if (name->empty() || printable(*name) != *name || name->find('\n') != std::string::npos) {
        target.error(field,
                     fmt::format("{0} must be some plain words, as in {0}: \"old leader\"", field));
    }
    return true;
}

// The blocks of the targets in an action or a condition.
void find_targets(const Block& block, std::vector<Block>* targets) {
    for (const char* field : {"target", "from", "to", "add", "follows"}) {
        if (block.knows(field) && block.has(field)) targets->push_back(block.child(field));
    }
    // In `fail_disk`, this field is a flag.
    if (block.knows("add") && block.has("remove")) targets->push_back(block.child("remove"));
    if (block.knows("holds") && block.has("holds")) find_targets(block.child("holds"), targets);
    if (!block.knows("caught_up")) return;
    for (const auto& join : kJoins) {
        for (const Block& part : block.children(join.name)) find_targets(part, targets);
    }
    for (const char* field : {"server", "key"}) {
        if (block.has(field)) find_targets(block.child(field), targets);
    }
}

}  // namespace

void read_names(const Block& block, Target* target) {
    const std::string role = block.chosen("role");
    if (read_one_name(block, "named", &target->named)) target->kind = TargetKind::Named;
    if (read_one_name(block, "name", &target->name) && role.empty() && !block.has("servers")) {
        block.error("name",
                    fmt::format("name gives a name to the servers of a role; to use a name, "
                                "write named: {}",
                                in_quotes(target->name)));
    }
    if (!read_one_name(block, "except", &target->except)) return;
    if (block.has("servers") || role.starts_with("minority")) {
        block.error("except", fmt::format("except does not go with {}; use another role",
                                          role.empty() ? "servers" : role));
    }
}

void print_names(const Target& target, TextTree* block) {
    if (target.kind == TargetKind::Named) block->add("named", target.named);
    if (!target.except.empty()) block->add("except", target.except);
    if (!target.name.empty()) block->add("name", target.name);
}

void NamesInFile::add_step(const Block& step) {
    std::vector<Block> targets;
    if (step.has("when")) find_targets(step.child("when"), &targets);
    const std::string action = step.chosen("action");
    if (!action.empty()) find_targets(step.child(action.c_str()), &targets);
    std::string name;
    for (const Block& target : targets) {
        for (const char* field : {"named", "except"}) {
            if (!target.read(field, &name) || name.empty() || lines_.contains(name)) continue;
            unknown_.push_back({target, field, name});
        }
    }
    std::vector<std::string> given;
    for (const Block& target : targets) {
        if (!target.read("name", &name)) continue;
        if (std::ranges::count(given, name) > 0) {
            target.error("name", fmt::format("this step gives the name {} twice; take another one",
                                             in_quotes(name)));
        }
        given.push_back(name);
        lines_.emplace(name, target.place().line);
    }
}

void NamesInFile::report_unknown() const {
    std::vector<std::string> names(lines_.size());
    std::ranges::transform(lines_, names.begin(), [](const auto& each) { return each.first; });
    for (const auto& [target, field, name] : unknown_) {
        if (const auto later = lines_.find(name); later != lines_.end()) {
            target.error(field, fmt::format("the name {} is given only in line {}; a step can use "
                                            "the names of earlier steps",
                                            in_quotes(name), later->second));
            continue;
        }
        const std::string near = nearest(name, names);
        const std::string advice =
            near.empty()
                ? fmt::format("add name: {} to the target of an earlier step", in_quotes(name))
                : fmt::format("did you mean {}?", in_quotes(near));
        target.error(field, fmt::format("no step gives the name {}; {}", in_quotes(name), advice));
    }
}

}  // namespace wavetank

#include "sim/fault/targets.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <variant>

#include "core/base/check.h"
#include "sim/world/members.h"
#include "sim/world/world.h"

namespace wavetank {
namespace {

std::vector<uint32_t> servers_named(const std::string& name, const ServerNames& names) {
    const auto found = names.find(name);
    return found == names.end() ? std::vector<uint32_t>() : found->second;
}

std::vector<uint32_t> servers_in_role(TargetKind kind, const World& world) {
    const auto leader = current_leader(world);
    std::vector<uint32_t> positions;
    for (uint32_t i = 0; i < world.servers(); ++i) {
        const bool runs = world.node(i).running();
        if (kind == TargetKind::Leader && leader != i) continue;
        if (kind == TargetKind::Down && runs) continue;
        const bool of_followers =
            kind == TargetKind::Followers || kind == TargetKind::RandomFollowers;
        if (of_followers && (!runs || leader == i)) continue;
        positions.push_back(i);
    }
    return positions;
}

std::string role_words(const Target& target) {
    if (target.kind == TargetKind::Named) return fmt::format("\"{}\"", target.named);
    if (target.kind == TargetKind::LastToLog)
        return fmt::format("the last server to log \"{}\"", target.logged);
    for (const TargetRole& role : kTargetRoles) {
        if (role.kind != target.kind) continue;
        if (!role.counted) return role.words;
        return target.count == 1 ? fmt::format("a {}", role.words)
                                 : fmt::format("{} {}s", target.count, role.words);
    }
    std::vector<uint32_t> positions(target.servers.size());
    std::ranges::transform(target.servers, positions.begin(),
                           [](ServerId id) { return id.value() - 1; });
    return server_words(positions);
}

}  // namespace

bool is_drawn(const Target& target) {
    return target.kind == TargetKind::Random || target.kind == TargetKind::RandomFollowers ||
           target.kind == TargetKind::Minority || target.kind == TargetKind::MinorityWithLeader;
}

std::vector<uint32_t> servers_in_question(const Target& target, const World& world,
                                          const ServerNames& names) {
    CHECK(target.kind != TargetKind::Minority);
    CHECK(target.kind != TargetKind::MinorityWithLeader);
    std::vector<uint32_t> positions;
    if (target.kind == TargetKind::Servers) {
        for (const ServerId id : target.servers) {
            CHECK(id && id.value() <= world.servers());
            positions.push_back(id.value() - 1);
        }
    } else if (target.kind == TargetKind::Named) {
        positions = servers_named(target.named, names);
    } else if (target.kind == TargetKind::LastToLog) {
        if (const auto last = world.logs().last_to_log(target.logged)) positions = {*last};
    } else {
        positions = servers_in_role(target.kind, world);
    }
    for (const uint32_t left_out : servers_named(target.except, names)) {
        std::erase(positions, left_out);
    }
    return positions;
}

std::string why_nobody(const Target& target) {
    const std::string except =
        target.except.empty() ? "" : fmt::format(" except \"{}\"", target.except);
    switch (target.kind) {
        case TargetKind::Leader:
            return "there is no leader" + except;
        case TargetKind::Followers:
        case TargetKind::RandomFollowers:
            return "there is no follower" + except;
        case TargetKind::Down:
            return "no server is down" + except;
        case TargetKind::Named:
            return fmt::format("no server has the name \"{}\"{}", target.named, except);
        case TargetKind::LastToLog:
            return fmt::format("no server{} has logged \"{}\"", except, target.logged);
        default:
            return "there is no server" + except;
    }
}

std::string server_words(const std::vector<uint32_t>& positions) {
    if (positions.empty()) return "no server";
    std::string words = positions.size() == 1 ? "server" : "servers";
    for (std::size_t i = 0; i < positions.size(); ++i) {
        const char* before = i == 0 ? "" : i + 1 == positions.size() ? " and" : ",";
        words += fmt::format("{} {}", before, positions[i] + 1);
    }
    return words;
}

std::string target_words(const Target& target) {
    if (target.except.empty()) return role_words(target);
    return fmt::format("{} except \"{}\"", role_words(target), target.except);
}

std::vector<const Target*> targets_of(const Action& action) {
    std::vector<const Target*> targets;
    std::visit(
        [&](const auto& fields) {
            if constexpr (requires { fields.target; }) targets.push_back(&fields.target);
            if constexpr (requires { fields.from; }) targets.push_back(&fields.from);
            if constexpr (requires { fields.to; }) targets.push_back(&fields.to);
            if constexpr (requires { fields.add; }) targets.push_back(&fields.add);
            if constexpr (requires { fields.remove; }) targets.push_back(&fields.remove);
            if constexpr (requires { fields.removes; }) targets.push_back(&fields.removes);
        },
        action);
    return targets;
}

const Expect* question_of(const Action& action) {
    if (const auto* measure = std::get_if<MeasureFigure>(&action))
        return measure->question ? &*measure->question : nullptr;
    const auto* always = std::get_if<Always>(&action);
    return always != nullptr ? &always->holds : std::get_if<Expect>(&action);
}

std::vector<const Expect*> questions_of(const Step& step) {
    std::vector<const Expect*> questions = {step.when ? &*step.when : nullptr,
                                            step.action ? question_of(*step.action) : nullptr};
    std::erase(questions, nullptr);
    return questions;
}

std::vector<const Expect*> required_by(const Expect& question) {
    if (question.join != Expect::Join::AllOf) return {&question};
    std::vector<const Expect*> all;
    for (const Expect& part : question.parts)
        std::ranges::copy(required_by(part), std::back_inserter(all));
    return all;
}

std::vector<const Expect*> leaves_of(const Expect& question) {
    if (question.parts.empty()) return {&question};
    std::vector<const Expect*> all;
    for (const Expect& part : question.parts)
        std::ranges::copy(leaves_of(part), std::back_inserter(all));
    return all;
}

std::vector<std::string> log_patterns_of(const Step& step) {
    std::vector<const Target*> targets;
    if (step.action) targets = targets_of(*step.action);
    std::vector<std::string> patterns;
    for (const Expect* question : leaves_of(step)) {
        if (!question->of) continue;
        if (question->of->kind == ServerQuestion::Kind::Logged)
            patterns.push_back(question->of->key);
        targets.insert(targets.end(), {&question->of->target, &question->of->leader});
    }
    for (const Target* target : targets) {
        if (target->kind == TargetKind::LastToLog) patterns.push_back(target->logged);
    }
    return patterns;
}

std::vector<const Expect*> leaves_of(const Step& step) {
    std::vector<const Expect*> all;
    for (const Expect* question : questions_of(step))
        std::ranges::copy(leaves_of(*question), std::back_inserter(all));
    return all;
}

}  // namespace wavetank

// A condition is evaluated after many events, so it neither draws servers nor gives them a name.
#include "scenarios/language/fields/server_conditions.h"

#include <fmt/format.h>

#include <string>
#include <utility>

#include <algorithm>
#include "scenarios/language/fields/names.h"
#include "scenarios/language/fields/values.h"

namespace wavetank {
namespace {

using QuestionKind = ServerQuestion::Kind;

void read_asked_servers(const Block& block, const char* field, Target* target) {
    read_value(block, field, target);
    const Block given = block.child(field);
    const char* advice = "before it, add a step { choose { target { ... name: \"x\" } } }";
    if (is_drawn(*target)) {
        given.error(fmt::format("a condition cannot draw random servers; {}, and use named: \"x\"",
                                advice));
    } else if (given.has("name") && (given.has("servers") || !given.chosen("role").empty())) {
        given.error("name", fmt::format("a condition gives no name; {}", advice));
    }
}

TextTree print_key_condition(const ServerQuestion& question) {
    TextTree block;
    block.add("name", question.key);
    if (question.value) {
        block.add("value", *question.value);
    } else {
        block.add("exists", question.kind == QuestionKind::HasKey);
    }
    if (question.target != Target{.kind = TargetKind::Leader}) {
        print_value(&block, "target", question.target);
    }
    return block;
}

}  // namespace

void read_limits(const Block& block, const std::string& what, Expect* expect) {
    block.read("min", &expect->min);
    block.read("max", &expect->max);
    if (!block.has("min") && !block.has("max")) {
        block.missing(what + " stands alone; add min or max or both");
    } else if (expect->min > expect->max) {
        block.error("max", fmt::format("max {} is below min {}; nothing can be in between",
                                       expect->max, expect->min));
    }
}

void print_limits(const Expect& expect, TextTree* block) {
    if (expect.min != 0 || expect.max == UINT64_MAX) block->add("min", expect.min);
    if (expect.max != UINT64_MAX) block->add("max", expect.max);
}

void read_server_condition(const Block& block, Expect* expect) {
    ServerQuestion& question = expect->of.emplace();
    if (block.given("target")) read_asked_servers(block, "target", &question.target);
    const std::string fact = block.chosen("fact");
    if (block.has("log")) {
        question.kind = QuestionKind::HasLog;
        block.read("log", &question.terms);
        if (!fact.empty())
            block.error("log", fmt::format("log and {} are two questions; use two steps", fact));
        if (!std::ranges::is_sorted(question.terms))
            block.error("log", "the terms of a log may only stay or rise");
    } else if (fact.empty()) {
        block.missing(
            "server asks nothing; add is, is_not, follows, term, commit, entry, log or logs");
    } else if (fact == "entry") {
        question.kind = QuestionKind::HasEntry;
        const Block entry = block.child("entry");
        if (entry.given("index")) entry.read("index", &question.index);
        if (entry.given("term")) entry.read("term", &question.terms.emplace_back());
    } else if (fact == "is" || fact == "is_not") {
        question.kind = fact == "is" ? QuestionKind::Is : QuestionKind::IsNot;
        block.read(fact.c_str(), &question.state);
    } else if (fact == "logs") {
        question.kind = QuestionKind::Logged;
        block.read("logs", &question.key);
    } else if (fact == "follows") {
        question.kind = QuestionKind::Follows;
        read_asked_servers(block, "follows", &question.leader);
        if (question.leader.may_be_nobody) {
            block.error("follows", "may_be_nobody does nothing in follows; remove it");
        }
    } else {
        question.kind = QuestionKind::Number;
        expect->metric = fact == "term" ? Metric::HighestTerm : Metric::Commit;
        read_limits(block.child(fact.c_str()), fact, expect);
    }
}

void read_logs_condition(const Block& block, Expect* expect) {
    ServerQuestion& question = expect->of.emplace(QuestionKind::Logged);
    block.read("logs", &question.key);
    question.target = {.kind = TargetKind::LastToLog, .logged = question.key};
}

void read_key_condition(const Block& block, Expect* expect) {
    ServerQuestion& question = expect->of.emplace();
    question.target.kind = TargetKind::Leader;
    if (block.has("target")) read_asked_servers(block, "target", &question.target);
    if (block.given("name")) block.read("name", &question.key);
    if (block.chosen("fact").empty()) block.missing("key asks nothing; add value or exists");
    if (block.has("value")) block.read("value", &question.value.emplace());
    bool exists = true;
    block.read("exists", &exists);
    question.kind = exists ? QuestionKind::HasKey : QuestionKind::LacksKey;
}

void print_server_question(const Expect& expect, TextTree* condition) {
    const ServerQuestion& question = expect.of.value();
    if (question.is_about_key()) return condition->add("key", print_key_condition(question));
    const bool is_logged = question.kind == QuestionKind::Logged;
    if (is_logged &&
        question.target == Target{.kind = TargetKind::LastToLog, .logged = question.key})
        return condition->add("logs", question.key);
    TextTree block;
    print_value(&block, "target", question.target);
    if (is_logged) {
        block.add("logs", question.key);
    } else if (question.kind == QuestionKind::Follows) {
        print_value(&block, "follows", question.leader);
    } else if (question.kind == QuestionKind::HasLog) {
        block.add("log", question.terms);
    } else if (question.kind == QuestionKind::HasEntry) {
        TextTree entry;
        entry.add("index", question.index);
        entry.add("term", question.terms.at(0));
        block.add("entry", std::move(entry));
    } else if (question.kind == QuestionKind::Number) {
        TextTree limits;
        print_limits(expect, &limits);
        block.add(expect.metric == Metric::Commit ? "commit" : "term", std::move(limits));
    } else {
        block.add(question.kind == QuestionKind::Is ? "is" : "is_not", question.state);
    }
    condition->add("server", std::move(block));
}

}  // namespace wavetank

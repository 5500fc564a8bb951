// Tests every example in the comments of the .proto files, which are the reference of the scenario
// language: a field with a value, a block, the value of a duration or probability, and complete
// files. Examples of actions are also run.
#include <gtest/gtest.h>

#include <fstream>
#include <iterator>
#include <map>
#include <regex>
#include <set>

#include "core/config/deployment.h"
#include "scenarios/language/fields/actions.h"
#include "scenarios/language/parse.h"
#include "scenarios/language/test/whole_language.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

// Where a field of the message stands in a scenario; % is the field.
const std::map<std::string, std::string> kPlaces = {
    {"Scenario", "%"},
    {"Clients", "clients { % }"},
    {"Matrix", "matrix { % }"},
    {"Measurement", "step { mark {} } step { measure { name: \"failover\" } } measure { % }"},
    {"Variant", "measure { variant { name: \"v\" % } }"},
    {"Region", "region { name: \"r\" % }"},
    {"Members", "members { % }"},
    {"Target", "step { restart { target { % } } }"},
    {"Invoke", "step { invoke { % } }"},
};

std::vector<std::string> lines_of_file(const std::string& name) {
    std::ifstream file(std::string(WAVETANK_SOURCE_DIR) + "/" + name);
    std::vector<std::string> lines;
    for (std::string line; std::getline(file, line);) lines.push_back(line);
    EXPECT_FALSE(lines.empty()) << name;
    return lines;
}

std::string comment_of(const std::string& line) {
    const std::size_t at = line.find("//");
    return at == std::string::npos ? "" : line.substr(at + 2);
}

void expect_scenario(const std::string& text, const std::string& where) {
    const auto setup = parse_scenario("story: \"s\" servers: 5\n" + text, "example");
    EXPECT_TRUE(setup.ok()) << where << "\n"
                            << text << "\n"
                            << (setup.ok() ? "" : setup.error().message);
}

std::map<std::string, std::set<std::string>> fields_by_message(
    const std::vector<std::string>& lines) {
    const std::regex begins(R"(^\s*message (\w+) \{)");
    const std::regex field(R"(^\s*(?:optional |repeated )?[\w.]+ (\w+) = \d+[; ])");
    std::map<std::string, std::set<std::string>> fields;
    std::string message;
    std::smatch match;
    for (const std::string& line : lines) {
        if (std::regex_search(line, match, begins)) message = match[1].str();
        if (std::regex_search(line, match, field)) fields[message].insert(match[1].str());
    }
    return fields;
}

// Tries `name: value` and `name { ... }` in the comments of a file; how many there were.
int try_fields(const std::string& file) {
    const std::vector<std::string> lines = lines_of_file(file);
    const auto fields = fields_by_message(lines);
    const std::regex begins(R"(^\s*message (\w+) \{)");
    const std::regex example(
        R"re((\w+)(: (?:\[[^\]]*\]|"[^"]*"|true|false|[A-Z_]{3,}|\d+)| \{[^}]*\}))re");
    int tried = 0;
    std::string message;
    bool in_example = false;  // of an action: these are run below
    for (const std::string& line : lines) {
        std::smatch match;
        if (std::regex_search(line, match, begins)) message = match[1].str();
        const std::string comment = comment_of(line);
        in_example = comment.starts_with(" Example: ") || (in_example && !comment.empty());
        // Complete files are indented, and tried as a whole.
        if (in_example || comment.starts_with("   ") || !fields.contains(message)) continue;
        for (std::sregex_iterator at(comment.begin(), comment.end(), example), end; at != end;
             ++at) {
            if (!fields.at(message).contains((*at)[1].str())) continue;
            const auto place = kPlaces.find(message);
            if (place == kPlaces.end()) {
                ADD_FAILURE() << "where does " << message << " stand? " << at->str();
                continue;
            }
            std::string text = place->second;
            expect_scenario(text.replace(text.find('%'), 1, at->str()), file + ": " + line);
            ++tried;
        }
    }
    return tried;
}

TEST(ProtoExamples, FieldsAndBlocks) {
    EXPECT_GE(try_fields("scenarios/language/scenario.proto"), 2);
    EXPECT_GE(try_fields("scenarios/language/actions.proto"), 2);
    EXPECT_GE(try_fields("scenarios/language/cluster.proto"), 1);
}

TEST(ProtoExamples, DurationsAndProbabilities) {
    const std::regex quoted(R"re("[^"]*")re");
    int tried = 0;
    for (const std::string& line : lines_of_file("scenarios/language/scenario.proto")) {
        const bool duration = line.starts_with("//   durations");
        if (!duration && !line.starts_with("//   probabilities")) continue;
        for (std::sregex_iterator at(line.begin(), line.end(), quoted), end; at != end; ++at) {
            expect_scenario(
                duration ? "duration: " + at->str() : "network { loss: " + at->str() + " }", line);
            ++tried;
        }
    }
    EXPECT_GE(tried, 9);
}

// The indented lines from one that begins with `first` on.
std::string file_in_comment(const std::string& name, const std::string& first) {
    std::string text;
    for (const std::string& line : lines_of_file(name)) {
        const bool indented = line.starts_with("//   ");
        if (!text.empty() && !indented) break;
        if (indented && (!text.empty() || line.starts_with("//   " + first)))
            text += line.substr(5) + "\n";
    }
    return text;
}

TEST(ProtoExamples, CompleteFiles) {
    const auto setup =
        parse_scenario(file_in_comment("scenarios/language/scenario.proto", "story:"), "example");
    EXPECT_TRUE(setup.ok()) << setup.error().message;
    const auto cluster =
        parse_deployment(file_in_comment("core/config/deployment.proto", "cluster:"), "example");
    EXPECT_TRUE(cluster.ok());
}

struct ActionExample {
    std::string action;
    std::string steps;
};

// All actions of a step, with the rest of their comment from "Example: " on.
std::vector<ActionExample> examples_of_actions() {
    const std::regex declaration(R"(^\s*\w+ (\w+) = \d+;)");
    const std::string marker = " Example: ";
    std::vector<ActionExample> examples;
    std::string steps;
    bool in_actions = false;
    for (const std::string& line : lines_of_file("scenarios/language/timeline.proto")) {
        in_actions = in_actions || line == "    oneof action {";
        if (!in_actions) continue;
        if (line == "    }") break;
        const std::string comment = comment_of(line);
        if (comment.starts_with(marker)) {
            steps = comment.substr(marker.size()) + "\n";
        } else if (!steps.empty() && !comment.empty()) {
            steps += comment.substr(1) + "\n";
        }
        std::smatch match;
        if (!std::regex_search(line, match, declaration)) continue;
        // It needs an executable, so the test executable_commands_steps runs it.
        if (match[1] != "run") examples.push_back({match[1].str(), steps});
        steps.clear();
    }
    return examples;
}

// What happens in a run, but for what the faults say of themselves.
class Consequences final : public TraceSink {
 public:
    void on_event(const TraceEvent& event) override {
        if (event.kind == TraceKind::Fault) return;
        words_ += to_string(event.at) + " " + event.words + "\n";
    }
    const std::string& words() const { return words_; }

 private:
    std::string words_;
};

// A small cluster with these steps. It has files on its disks only if a step needs them.
Result<Setup> small_scenario(const std::string& steps) {
    const std::string rest =
        "story: \"s\" servers: 5 clients { count: 1 } duration: \"5s\"\n" + steps;
    auto setup = parse_scenario(rest, "example");
    if (setup.ok()) return setup;
    return parse_scenario("disk { storage: LOG_FILES } " + rest, "example");
}

// For the recipes that state something: steps with which that is true, and others with which it is
// not. The recipe stands at the %. Others may need steps before them.
const std::map<std::string, std::pair<std::string, std::string>> kContexts = {
    {"\"within 3 s another server leads\"",
     {"partition { shape: ISOLATE target { leader: true } }; %",
      "crash { target { random_followers: 1 } }; %"}},
    {"\"nothing is answered now\"", {"crash { @* }; %", "crash { @1 }; %"}},
    {"\"no new election since the mark\"",
     {"crash { target { random_followers: 1 } }; %", "crash { target { leader: true } }; %"}},
    {"\"all servers have caught up\"", {"crash { @3 restart_after: '1s' }; %", "crash { @3 }; %"}},
    {"\"writes never stop for more than 2 s\"",
     {"%; crash { target { leader: true } }", "%; stall_disk { target { followers: true } }"}},
    {"\"no client waits longer than 2 s\"",
     {"%; crash { target { leader: true } }; at: '3s' wait {}",
      "%; stall_disk { target { followers: true } }; at: '3s' wait {}"}},
    {"\"server 3 never leads\"",
     {"server_priority { server: 3 priority: 0 } | %; crash { target { leader: true } }",
      "%; transfer { to { servers: 3 } }"}},
    {"\"all servers get this write\"", {"%", "pause { @3 }; %"}},
    {"all servers that are down start again", {"crash { @* }; %", ""}},
    {"a server that restarts after 2 s", {"%; after: '2s' wait {}", ""}},
};

Setup recipe_in(const std::string& context, const std::string& recipe) {
    const bool is_first =
        recipe.find("campaign") != std::string::npos || recipe == "clients { count: 0 }";
    std::string text = context;
    text.insert(text.find('|') + 1, is_first ? "" : "when { operations_ok: 20 } mark {}; ");
    text = std::regex_replace(from_shorthand(text), std::regex(R"(step \{ +% \})"), recipe);
    if (!recipe.starts_with("servers: 5 ")) text += "servers: 5 ";
    const bool has_load = recipe.starts_with("clients");
    if (!has_load) text += "clients { count: 1 readers: 1 } ";
    const auto setup =
        parse_scenario(text + "story: 's' duration: " + (has_load ? "'300ms'" : "'1500ms'"), "f");
    EXPECT_TRUE(setup.ok()) << text << setup.error().message;
    return setup.value();
}

// The table "How to say it" in the guide: what stands there can be copied.
void try_lines_of_the_guide(uint64_t seeds) {
    const std::regex row(R"(^\| (.*) \| `(.*)` \|$)");
    int tried = 0;
    bool in_table = false;
    for (const std::string& line : lines_of_file("docs/scenarios.md")) {
        if (line.starts_with("## ")) in_table = line == "## How to say it";
        std::smatch match;
        if (!in_table || !std::regex_match(line, match, row)) continue;
        SCOPED_TRACE(line);
        const std::string words = match[1].str();
        const std::string context = kContexts.contains(words) ? kContexts.at(words).first : "%";
        EXPECT_EQ(result_of_seeds(recipe_in(context, match[2].str()), seeds), "pass");
        ++tried;
        if (!words.starts_with('"')) continue;
        const auto untrue = recipe_in(kContexts.at(words).second, match[2].str());
        EXPECT_EQ(run_simulation(untrue, 1).verdict(), Verdict::Fail);
    }
    EXPECT_GE(tried, 15);
}

TEST(ProtoExamples, LinesOfTheGuide) {
    try_lines_of_the_guide(5);
}

TEST(ProtoExamples, LinesOfTheGuideWithManySeeds) {
    try_lines_of_the_guide(200);
}

constexpr std::size_t kPartsOfActions = 4;
using PartOfActions = testing::TestWithParam<std::size_t>;
INSTANTIATE_TEST_SUITE_P(ProtoExamples, PartOfActions,
                         testing::Range<std::size_t>(0, kPartsOfActions));

TEST_P(PartOfActions, PassWithManySeeds) {
    const std::vector<ActionExample> examples = examples_of_actions();
    for (std::size_t i = GetParam(); i < examples.size(); i += kPartsOfActions) {
        const ActionExample& example = examples[i];
        wavetank::Setup setup = small_scenario(example.steps).value();
        setup.duration = milliseconds(3500);
        setup.workload.think.spread = milliseconds(50);
        EXPECT_EQ(result_of_seeds(setup, 200), "pass") << example.steps;
    }
}

// Takes the last action of this name out of the timeline; its step still waits. `wait` and `repeat`
// are no actions of their own there: the last step goes.
void take_out(const std::string& name, Setup* setup) {
    for (auto step = setup->timeline.rbegin(); step != setup->timeline.rend(); ++step) {
        if (!step->action || print_action(*step->action, setup->network).name != name) continue;
        step->action.reset();
        return;
    }
    setup->timeline.pop_back();
}

TEST(ProtoExamples, EveryActionHasOneThatTakesEffect) {
    const std::vector<ActionExample> examples = examples_of_actions();
    EXPECT_GE(examples.size(), 37U);
    for (const ActionExample& example : examples) {
        SCOPED_TRACE(example.action + "\n" + example.steps);
        // The action that it is about, not only one that prepares it.
        EXPECT_NE(example.steps.find(" " + example.action + " {"), std::string::npos);
        auto setup = small_scenario(example.steps);
        ASSERT_TRUE(setup.ok()) << setup.error().message;

        Consequences with;
        FigureValues figures;
        const RunRecord record =
            run_simulation(setup.value(), 1, {.trace = &with, .figures = &figures});
        EXPECT_EQ(record.verdict(), Verdict::Pass)
            << (record.findings.empty() ? "" : record.findings[0].message);

        take_out(example.action, &setup.value());
        Consequences without;
        FigureValues fewer;
        run_simulation(setup.value(), 1, {.trace = &without, .figures = &fewer});
        EXPECT_TRUE(with.words() != without.words() || figures.size() > fewer.size())
            << "the run is the same without the action";
    }
}

}  // namespace
}  // namespace wavetank

// `wavetank` with a stub engine. A scenario file has a word for each seed that must not pass, such
// as
//   fail 3 / unknown 4 / abort 5 / hang 6 / waver 7 / fatal 8 / lose 9
// one on each line ("waver": the run differs when repeated; "fatal": an oracle finds something, and
// the process aborts in the same event; "lose": it aborts, and its history so far is wrong). With
// "mistake" anywhere, the file is not a valid scenario. A run has ten events. The swarm uses the
// same words for every seed. A matrix has two rows; in the second one, seed 9 fails.
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <map>
#include <sstream>

#include "core/application/application.h"
#include "core/applications/key_value/kv.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/sometimes.h"
#include "scenarios/language/files.h"
#include "tools/runner/engine.h"
#include "tools/runner/scenario_libraries.h"
#include "tools/wavetank/application_main.h"
#include "tools/wavetank/base/dispatch.h"

namespace wavetank {
namespace {

constexpr uint64_t kEvents = 10;

class StubEngine : public Engine {
 public:
    Result<std::vector<std::string>> find(const std::vector<std::string>& paths) const override {
        return find_scenarios(paths, scenario_libraries());
    }

    Result<Setup> parse(std::string_view text, const std::string& file) const override {
        if (text.find("mistake") != std::string_view::npos) {
            return Error{file + ":1:1: error: a mistake; there should be none"};
        }
        Setup setup;
        setup.name = std::filesystem::path(file).stem();
        // The engine gets only a setup, so the words are passed in its first step.
        setup.timeline.push_back(Step{.label = std::string(text)});
        return setup;
    }

    std::string print(const Setup& setup) const override {
        return "# " + setup.name + "\n" + setup.timeline.at(0).label;
    }

    Setup draw(uint64_t seed) const override {
        Setup setup;
        setup.name = "swarm_" + std::to_string(seed);
        setup.timeline.push_back(Step{.label = "fail 3\nunknown 4\nabort 5\n"});
        return setup;
    }

    std::vector<MatrixRow> matrix(const Setup& scenario) const override {
        MatrixRow first{.number = 1, .choices = {{"window", "wide"}}, .setup = scenario};
        first.setup.name += "[1]";
        MatrixRow second{.number = 2, .choices = {{"window", "narrow"}}, .setup = scenario};
        second.setup.name += "[2]";
        second.setup.timeline[0].label += "fail 9\n";
        return {first, second};
    }

    std::string table(const std::vector<MatrixRow>& rows) const override { return table_of(rows); }

    std::string explain(const Setup& setup) const override {
        return "three servers, named " + setup.name + "\n";
    }

    std::vector<Fact> story(const Setup&, uint64_t, const Finding&) const override { return {}; }
    StoppedRun run(const Setup& setup, uint64_t seed, const RunOptions& options,
                   const StopAt& stop) const override {
        const std::string word = word_of(setup, seed);
        if (word == "hang") {
            while (true) ::pause();
        }
        StoppedRun out;
        RunRecord& record = out.record;
        record.scenario = setup.name;
        record.seed = seed;
        Digest digest(seed);
        if (word != "fail") SOMETIMES("a run of the stub did not fail");
        if (word == "never") SOMETIMES("nobody asks for this");
        static uint64_t runs = 0;
        ++runs;
        while (record.events < std::min(kEvents, stop.event)) {
            const uint64_t number = ++record.events;
            CHECK(word != "abort" || number < 5);
            CHECK(word != "lose" || number < 5);
            if (word == "fatal" && number == 5) {
                const Finding found{.oracle = "answers", .message = "no answer", .event = number};
                if (options.on_finding) options.on_finding(found);
                std::abort();
            }
            const uint64_t value = word == "waver" && number == 6 ? runs : number;
            digest.add(value);
            if (options.event_digests != nullptr) options.event_digests->push_back(digest.value());
            if (options.events != nullptr) *options.events = number;
            if (options.trace == nullptr) continue;
            options.trace->on_event({.number = number,
                                     .at = Instant{static_cast<int64_t>(number) * 1'000'000},
                                     .server = ServerId(2),
                                     .peer = ServerId(1),
                                     .words = "value " + std::to_string(value)});
        }
        if (options.events != nullptr) *options.events = 0;
        record.digest = digest.value();
        if (word == "fail") {
            record.findings.push_back({.oracle = "election safety",
                                       .message = "two leaders",
                                       .at = Instant{7'000'000},
                                       .event = 7});
        } else if (word == "lose" && options.judges_history_so_far) {
            record.findings.push_back({.oracle = "linearizability", .message = "a write is lost"});
        } else if (word == "unknown") {
            record.findings.push_back({.oracle = "linearizability",
                                       .kind = Finding::Kind::Doubt,
                                       .message = "the budget ran out"});
        }
        for (const SometimesMark* mark : sometimes_marks()) {
            if (mark->reached) record.sometimes_reached.emplace_back(mark->name);
        }
        for (const ServerId server : stop.describe) {
            out.states.push_back("  role follower of " + std::to_string(server.value()) + "\n");
        }
        return out;
    }

 private:
    static std::string word_of(const Setup& setup, uint64_t seed) {
        std::istringstream lines(setup.timeline.at(0).label);
        std::string word;
        uint64_t number = 0;
        while (lines >> word >> number) {
            if (number == seed) return word;
        }
        return "pass";
    }
};

// With STUB_FORGETFUL in the environment, this is the application. It breaks its contract.
struct Forgetful final : Application {
    uint64_t count = 0;

    std::string apply(const Command&) override { return std::to_string(++count); }
    void state(Archive&) override {}
    std::vector<std::string> examples() const override { return {"1 count"}; }
};

MakeMachine machine_of_stub() {
    if (std::getenv("STUB_FORGETFUL") != nullptr) return make_machine<Forgetful>;
    return make_machine<KvMachine>;
}

}  // namespace
}  // namespace wavetank

int main(int count, char** words) {
    const wavetank::StubEngine engine;
    const wavetank::Program program{.name = "wavetank",
                                    .engine = &engine,
                                    .out = std::cout,
                                    .err = std::cerr,
                                    .out_has_colour = wavetank::wants_colour(STDOUT_FILENO),
                                    .machine = wavetank::machine_of_stub(),
                                    .commands = wavetank::all_commands()};
    return wavetank::run_program(program, {words + 1, words + count});
}

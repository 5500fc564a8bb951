// A correct system passes. If a wrapper drops its answers to one kind of request, it must fail. The
// kinds are those that reach the servers in a scenario which asks for all that the system has.
// The variable SYSTEM is "core", "no_conformance", "application", or the path of a library.
#include <gmock/gmock.h>

#include <cstdlib>
#include <filesystem>
#include <map>
#include <set>

#include "sim/workload/generator.h"
#include "sim/world/world.h"
#include "tools/runner/executable/system_file.h"
#include "tools/runner/simulation_engine.h"

namespace wavetank {
namespace {

constexpr std::size_t kLargeBytes = 150;

// A new kind does not compile before it has a name. Null: no simulated run waits for its answer.
const char* name_of(RequestKind kind) {
    switch (kind) {
        case RequestKind::Query:
        case RequestKind::Command:
            return "";  // see kind_of
        case RequestKind::OpenSession:
            return "open a session";
        case RequestKind::KeepAlive:
            return "keep a session";
        case RequestKind::Status:
            return "status";
        case RequestKind::ChangeMembers:
            return "change members";
        case RequestKind::Transfer:
            return "transfer";
        case RequestKind::TakeSnapshot:
            return "take a snapshot";
        case RequestKind::ConfirmIndex:
            return "confirm an index";
        case RequestKind::ReadSnapshot:
            return "read a snapshot";
        case RequestKind::CloseSession:
        case RequestKind::Figures:
            break;
    }
    return nullptr;
}

std::string kind_of(const ClientRequest& request) {
    const char* name = name_of(request.kind);
    if (name == nullptr) return "";
    if (request.known_answer != 0) return "watch";
    const std::string words = words_of_command(request.body.bytes());
    return *name != '\0' ? name : words.substr(0, words.find(' '));
}

enum class When : uint8_t { Always, AfterFirstTerm, AtOneServer, AboveASize };

class Saboteur final : public AnswerFilter {
 public:
    Saboteur(std::string kind, When when) : kind_(std::move(kind)), when_(when) {}

    void on_request(const ClientRequest& request) override {
        asked_[{request.client, request.request}] = {kind_of(request), request.body.size()};
    }
    bool passes(const World& world, ServerId from, const ClientReply& reply) override {
        const auto& [kind, bytes] = asked_[{reply.client, reply.request}];
        // A refusal is no service, so the wrapper lets it pass.
        if (kind.empty() || (reply.status != ReplyStatus::Ok && reply.client)) return true;
        const bool is_large = reply.client && std::max(bytes, reply.body.size()) > kLargeBytes;
        has_large[kind] |= is_large;
        // The scenario crashes all servers, so this also works if they show no term.
        const bool drops = when_ == When::AfterFirstTerm ? world.counts().crashes > 0
                           : when_ == When::AtOneServer  ? from == ServerId(2)
                                                         : when_ == When::Always || is_large;
        return kind != kind_ || !drops;
    }

    std::map<std::string, bool> has_large;  // for each kind that was answered

 private:
    const std::string kind_;
    const When when_;
    std::map<std::pair<ClientId, uint64_t>, std::pair<std::string, std::size_t>> asked_;
};

class Board : public Application {
 public:
    std::string apply(const Command& command) override {
        text_ = command.text;
        return "ok";
    }
    std::string query(std::string_view question) const override {
        return question == "size" ? std::to_string(text_.size()) : text_;
    }
    std::vector<std::string> examples() const override {
        return {"4 write {unique}", "1 sign {unique}", "2 ?read", "2 ?size", "2 !read"};
    }
    void state(Archive& archive) override { archive(text_); }

 private:
    std::string text_;
};

SimulationEngine engine_for(const std::string& system) {
    if (system == "application") return SimulationEngine(make_machine<Board>);
    const bool is_library = system.find('/') != std::string::npos;
    return SimulationEngine(
        make_machine<KvMachine>,
        is_library
            ? load_system_file({system}, {.folders = {std::filesystem::path(system).parent_path()}})
                  .value()
            : SystemSetup(),
        system != "no_conformance");
}

// No step waits for a client, so only the checks of every run can notice the wrapper.
Setup scenario_for(const SimulationEngine& engine) {
    const Capabilities can = engine.system().can();
    std::string text = R"(story: "s" duration: "3s"
        step { at: "1500ms" crash { target { all: true } restart_after: "10ms" } }
        liveness { caught_up_within: "3s" }
        clients { value_bytes: 200 operation_timeout: "1s" patient: false think { constant: "100ms" } )";
    if (can.uses_our_machine) text += R"(keep_alive: "50ms" )";
    text += can.applications ? R"(watches: "50%" })" : "}";
    if (can.backups) {
        text += R"(step { at: "2500ms" take_snapshot { target { all: true } } }
                   step { backup { within: "5s" } })";
    }
    return engine.parse(text, "f").value();
}

std::set<std::string> kinds_in_the_code(const Setup& setup) {
    const Capabilities can = setup.system.can();
    std::set<std::string> kinds;
    for (int number = 0; number <= UINT8_MAX && can.uses_our_machine; ++number) {
        const auto kind = static_cast<RequestKind>(number);
        if (kind < RequestKind::Status || can.guards_admin_requests) {
            if (const char* name = name_of(kind)) kinds.insert(name);
        }
    }
    const Chance chance(1);
    KvGenerator of_store(setup.workload, chance, 0);
    std::optional<TextGenerator> of_text;
    if (!setup.workload.commands.empty()) of_text.emplace(setup.workload, chance, 0);
    for (int i = 0; i < 1000; ++i) {
        const Call call = of_text ? of_text->next() : of_store.next_call();
        kinds.insert(kind_of({.known_answer = call.kind == Call::Kind::Watch ? 1U : 0U,
                              .body = Payload::copy_of(call.body)}));
    }
    kinds.erase("");
    return kinds;
}

TEST(Sabotage, NoSystemPassesThatDropsAKindOfAnswer) {
    const char* system = std::getenv("SYSTEM");  // NOLINT(concurrency-mt-unsafe)
    ASSERT_NE(system, nullptr);
    const wavetank::Setup setup = scenario_for(engine_for(system));
    std::map<uint64_t, Saboteur> controls;
    const auto fails = [&](const std::string& kind, When when, uint64_t seed) {
        const auto [control, is_new] = controls.try_emplace(seed, "", When::Always);
        if (is_new) {
            const RunRecord record = run_simulation(setup, seed, {.answers = &control->second});
            EXPECT_EQ(record.verdict(), Verdict::Pass) << record.findings.at(0).message;
        }
        Saboteur saboteur(kind, when);
        return run_simulation(setup, seed, {.answers = &saboteur}).verdict() == Verdict::Fail;
    };
    int cases = 0;
    for (const std::string& kind : kinds_in_the_code(setup)) {
        SCOPED_TRACE(kind);
        EXPECT_TRUE(fails(kind, When::Always, 1));
        EXPECT_TRUE(fails(kind, When::AfterFirstTerm, 1));
        // That server need not be one that serves, so this takes some seeds.
        uint64_t seed = 1;
        while (seed <= 20 && !fails(kind, When::AtOneServer, seed)) ++seed;
        EXPECT_LE(seed, 20U);
        cases += 3;
        if (!controls.at(1).has_large.at(kind)) continue;
        EXPECT_TRUE(fails(kind, When::AboveASize, 1));
        ++cases;
    }
    EXPECT_GE(cases, 12) << "each system has at least get, put and cas";
    std::cout << cases << " wrappers\n";
}

}  // namespace
}  // namespace wavetank

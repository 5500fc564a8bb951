#include "tools/runner/executable/client_trial.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "core/base/text.h"

namespace wavetank {
namespace client_trial {
namespace {

constexpr uint32_t kRounds = 6;

// The operations of one round. A value is a number that is new in each round.
struct Attempt {
    KvFunction function;
    const char* value;     // that it writes, or that a read must find
    const char* expected;  // by a compare-and-set
    bool is_ok;            // see KvResult
    const char* name;
    const char* never;  // what has happened if its result is always wrong
    const char* key = "k";
};
enum Place : uint8_t { ReadMissing, Write, ReadBack, Swap, ReadSwapped, SwapOther, SwapMissing };
constexpr std::array<Attempt, SwapMissing + 1> kAttempts = {
    {{KvFunction::Get, "", "", false, "a read of a missing key",
      "no read says that a key is missing"},
     {KvFunction::Put, "1.", "", true, "a write", "no write stores its value"},
     {KvFunction::Get, "1.", "", true, "a read of a key that exists",
      "no read returns a value as the server got it"},
     {KvFunction::CompareAndSet, "2.", "1.", true, "a compare-and-set",
      "no compare-and-set succeeds, although the key has the expected value"},
     {KvFunction::Get, "2.", "", true, "a read after a compare-and-set",
      "no read returns the value of a compare-and-set that has succeeded"},
     {KvFunction::CompareAndSet, "3.", "1.", false, "a compare-and-set that finds another value",
      "each compare-and-set succeeds, although the key has another value"},
     {KvFunction::CompareAndSet, "3.", "1.", false, "a compare-and-set of a missing key",
      "each compare-and-set succeeds, although the key is missing", "m"}}};

// What has become of one attempt in all rounds.
struct Results {
    uint32_t right = 0;
    uint32_t wrong = 0;
    uint32_t unanswered = 0;
    std::string invented = {};        // a value that a read has returned, and nobody has written
    std::string not_understood = {};  // the last such answer
    std::string answer = {};          // the last one, if the user's patterns have read it
};

class Trial {
 public:
    Trial(const Setup& setup, Simulation& simulation, const ExecutableFacts& facts)
        : setup_(setup), simulation_(simulation), facts_(facts) {}

    bool await_service();
    void play_round(uint32_t round);
    TriedClients conclusion() const;
    std::string why_no_service() const;

 private:
    bool attempt(Place place, uint32_t round, ServerId first = {});
    std::string mistake_at(Place place) const;
    // True if the user has written what a request or an answer looks like.
    bool is_described() const {
        return !executable_.http.empty() || !executable_.client_command.empty();
    }
    ServerId server_for(uint32_t turn) const { return ServerId(turn % setup_.servers + 1); }

    const Setup& setup_;
    const Executable& executable_ = setup_.system.executable;
    Simulation& simulation_;
    const ExecutableFacts& facts_;
    std::array<Results, kAttempts.size()> results_;
    std::optional<Instant> first_answer_;
    Duration slowest_;  // of the later writes
};

// Returns true if the result is right.
bool Trial::attempt(Place place, uint32_t round, ServerId first) {
    const Attempt& planned = kAttempts.at(place);
    const auto numbered = [round](std::string_view text) {
        return text.empty() ? "" : fmt::format("{}{}", text, round);
    };
    const bool reads = planned.function == KvFunction::Get;
    const ExecutableFacts::Answers& answers = facts_.answers.at(reads            ? WT_READ
                                                                : place == Write ? WT_WRITE
                                                                                 : WT_CAS);
    const uint64_t unclear = answers.not_understood;
    const Instant began = simulation_.now();
    const std::optional<std::string> reply = simulation_.carry_out(
        call_of({planned.function, numbered(planned.key), reads ? "" : numbered(planned.value),
                 numbered(planned.expected)}),
        first);
    Results& results = results_.at(place);
    if (answers.not_understood > unclear) results.not_understood = answers.example;
    results.answer = facts_.last_answer;
    if (!reply) {
        ++results.unanswered;
        return false;
    }
    // The other operations may first have asked a server that is silent.
    if (first_answer_ && place == Write) slowest_ = std::max(slowest_, simulation_.now() - began);
    first_answer_ = first_answer_.value_or(simulation_.now());
    const KvResult result = decode_kv_result(*reply).value();
    const bool is_right =
        result.ok == planned.is_ok && (!reads || result.value == numbered(planned.value));
    if (reads && result.ok && !is_right && result.value != numbered("1."))
        results.invented = "'" + printable(short_value(result.value)) + "'";
    ++(is_right ? results.right : results.wrong);
    return is_right;
}

bool Trial::await_service() {
    // An attempt may take all of its time, or end at once. After the end of the run, it takes none.
    const int64_t turns_min = kTimeForFirstAnswer.nanos / setup_.workload.operation_timeout.nanos;
    constexpr uint32_t kTurnsMax = 100'000;
    const auto has_time = [this, end = simulation_.now() + kTimeForFirstAnswer] {
        return simulation_.time_of_next_event() < end;
    };
    for (uint32_t turn = 0; turn < turns_min || (has_time() && turn < kTurnsMax); ++turn) {
        if (attempt(Write, kRounds + 1 + turn, server_for(turn))) return true;
    }
    return false;
}

// Each server gets a request, so that also one that only forwards them talks to the others.
void Trial::play_round(uint32_t round) {
    attempt(ReadMissing, round, server_for(round));
    if (!attempt(Write, round) || !attempt(ReadBack, round) || !setup_.system.can().cas) return;
    if (!attempt(Swap, round) || !attempt(ReadSwapped, round)) return;
    attempt(SwapOther, round);
    attempt(SwapMissing, round);
}

std::string Trial::why_no_service() const {
    if (!results_[Write].not_understood.empty()) return mistake_at(Write);
    const std::string closed = fmt::format(
        "no server listens on its port; clients have tried port {} of server 1, which has opened "
        "{}{}{}",
        facts_.client_port, facts_.open_ports.empty() ? "none" : "",
        fmt::join(facts_.open_ports, ", "),
        executable_.client.empty() ? "; to use only your own workloads, give --client none" : "");
    const char* what = facts_.requests == 0 ? closed.c_str()
                       : facts_.refusals > 0
                           ? "the servers refuse to serve; can they reach each other, and elect a "
                             "leader?"
                           : "the servers do not answer; is it their protocol?";
    const std::string& answer = results_[Write].answer;
    return fmt::format(
        "--client: in a trial run without faults, {}{}\nserver 1 has run for {} or more", what,
        answer.empty() ? "" : " One has said '" + answer + "'", to_string(kTimeForFirstAnswer));
}

// Empty if the attempt was right at least once, or if only the server can be wrong.
std::string Trial::mistake_at(Place place) const {
    const Attempt& planned = kAttempts.at(place);
    const Results& results = results_.at(place);
    if (results.right > 0 || results.wrong + results.unanswered == 0) return "";
    const std::string said =
        results.answer.empty() ? "" : "; the server has said '" + results.answer + "'";
    if (results.wrong == 0 && !results.not_understood.empty()) {
        return fmt::format("--client: no answer to {} is understood; the server has said '{}'",
                           planned.name, results.not_understood);
    }
    const char* const trial = "--client: in a trial run without faults, ";
    if (results.wrong == 0) {
        const char* what = planned.function == KvFunction::Get ? "read" : "compare-and-set";
        return fmt::format("{}the servers store values, but serve no {}: {} gets no result{}",
                           trial, what, planned.name, said);
    }
    if (!results.invented.empty()) {
        return fmt::format("{}{}; one has returned the value {}, which no client has written",
                           trial, planned.never, results.invented);
    }
    if (!is_described()) return "";
    return fmt::format("{}{}{}; either {} does not fit the server, or the server is broken", trial,
                       planned.never, said, executable_.http.empty() ? "--client-exec" : "--http");
}

TriedClients Trial::conclusion() const {
    const auto is_served = [this](Place place) {
        const Results& results = results_.at(place);
        return results.right + results.wrong > 0 || results.unanswered == 0;
    };
    // The lines and Maelstrom's messages leave it to the server whether it has compare-and-set.
    const bool is_named = !executable_.http.empty() || executable_.client.starts_with("etcd");
    TriedClients tried{.is_served = true,
                       .cas = setup_.system.can().cas && (is_named || is_served(Swap)),
                       .first_answer = first_answer_.value() - Instant{},
                       .slowest = slowest_};
    for (const Place place : {ReadBack, ReadMissing, Swap, ReadSwapped, SwapOther, SwapMissing}) {
        if ((place >= Swap && !tried.cas) || (place == SwapMissing && !is_served(place))) break;
        tried.mistake = mistake_at(place);
        if (!tried.mistake.empty()) return tried;
    }
    if (setup_.system.can().cas && !tried.cas) {
        const std::string& example = facts_.answers[WT_CAS].example;
        tried.warnings.push_back(
            "the server does not answer compare-and-set, so clients only read and write" +
            (example.empty() ? "" : "; it has said '" + example + "'"));
    }
    const auto unclear =
        std::ranges::find_if(results_.begin(), tried.cas ? results_.end() : results_.begin() + Swap,
                             [](const Results& each) { return !each.not_understood.empty(); });
    if (unclear != (tried.cas ? results_.end() : results_.begin() + Swap)) {
        tried.warnings.push_back(
            fmt::format("some answers are not understood, so their outcome is unknown; one is '{}'",
                        unclear->not_understood));
    }
    return tried;
}

}  // namespace
}  // namespace client_trial

TriedClients try_clients(const Setup& setup, Simulation& simulation, const ExecutableFacts& facts,
                         bool has_rounds, const std::function<void()>& on_served) {
    client_trial::Trial trial(setup, simulation, facts);
    if (!trial.await_service()) return {.mistake = trial.why_no_service()};
    on_served();
    for (uint32_t round = 1; has_rounds && round <= client_trial::kRounds; ++round)
        trial.play_round(round);
    return trial.conclusion();
}

TriedClients try_without_clients(const Setup& setup, Simulation& simulation,
                                 const ExecutableFacts& facts) {
    const Instant began = simulation.now();
    const auto leads = [](const auto& each) { return each.second.role == WT_LEADER; };
    const auto have_started = [&] {
        return facts.senders.size() == setup.servers &&
               (setup.system.executable.status.empty() || std::ranges::any_of(facts.states, leads));
    };
    while (!have_started() && simulation.time_of_next_event() < began + kTimeForFirstAnswer &&
           simulation.step()) {
    }
    return {.is_served = true,
            .first_answer = (have_started() ? simulation.now() : began) - Instant{}};
}

}  // namespace wavetank

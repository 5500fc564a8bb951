// Commands and queries as text, for applications other than the key-value store.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <unistd.h>

#include "core/application/omitted_reply.h"
#include "core/application/refuse.h"
#include "core/base/streams/inert_output.h"
#include "tools/wavetank/cluster/client_operators.h"

namespace wavetank {
namespace {

constexpr Duration kOutputCheck = seconds(2);  // how often a quiet watch looks at its output

int no_answer(const Program& program, const ClientCall& call, const std::string& refusal) {
    if (!refusal.empty()) {
        program.err << "not done: " << refusal << "\n";
        return kExitFailed;
    }
    program.err << fmt::format(
        "no answer within {}; a command may have been done or not: with --request-id it can be "
        "repeated\n{}",
        to_string(call.timeout), complaints_about(call.deployment));
    return kExitUnknown;
}

std::string verb_of(std::string_view text) {
    return std::string(text.substr(0, text.find_first_of(" \n")));
}

// How the examples of the application use the first word of a text.
struct VerbUse {
    bool command = false;
    bool query = false;
};
VerbUse use_of(const Program& program, const std::string& text) {
    VerbUse use;
    for (std::string_view example : program.examples) {
        example.remove_prefix(example.find(' ') + 1);  // the weight
        const bool query = example.starts_with('?') || example.starts_with('!');
        if (query) example.remove_prefix(1);
        if (verb_of(example) == verb_of(text)) (query ? use.query : use.command) = true;
    }
    return use;
}

// The examples need not name every query. The application knows a query if it answers it in another
// way than the same text with a meaningless verb.
bool is_query(const Program& program, ClientSession& session, const std::string& text) {
    const VerbUse use = use_of(program, text);
    if (use.command || use.query) return !use.command;
    const std::string verb = verb_of(text);
    const std::string meaningless = "no-such-query";
    const std::optional<std::string> answer = session.call(true, text);
    std::optional<std::string> other = session.call(true, meaningless + text.substr(verb.size()));
    if (!answer || !other) return false;
    const std::size_t repeated = other->find(meaningless);
    if (repeated != std::string::npos) other->replace(repeated, meaningless.size(), verb);
    return answer != other;
}

// Advice for a refused query that is a command; otherwise empty.
std::string advice_for_query(const Program& program, const std::string& text) {
    const VerbUse use = use_of(program, text);
    if (!use.command || use.query) return "";
    return fmt::format("\n'{}' is a command; write: do {}", verb_of(text), text);
}

// True if the output is a pipe that its reader has closed, as `head` does.
bool output_is_closed() {
    pollfd out{.fd = STDOUT_FILENO, .events = 0, .revents = 0};
    return ::poll(&out, 1, 0) == 1 && (out.revents & POLLERR) != 0;
}

// Prints the answer each time it changes, until the user ends it or the output fails.
int watch(const Program& program, const ClientCall& call, const std::string& question) {
    std::string refusal;
    std::optional<std::string> known;
    talk_to(call.deployment, {.operation = call.timeout}, [&](ClientSession& session) {
        known = session.call(true, question);
        refusal = session.forbidden();
        if (!known) return;
        const std::string advice = advice_for_query(program, question);
        if (refusal_in(*known) && !advice.empty()) {
            refusal = reply_text(*known) + advice;
            return;
        }
        program.out << reply_text(*known) << std::endl;
        while (program.out && !output_is_closed()) {
            const auto answer = session.watch(question, *known, kOutputCheck);
            refusal = session.forbidden();
            if (!refusal.empty()) return;
            if (!answer) continue;  // nothing has changed, or there is no majority at the moment
            known = answer;
            program.out << reply_text(*known) << std::endl;
        }
    });
    // run_program reports an output that has failed.
    return known && refusal.empty() ? kExitPassed : no_answer(program, call, refusal);
}

}  // namespace

Result<int> send_text(const Program& program, const ClientCall& call) {
    std::vector<std::string> words = call.words;
    const std::string verb = words.front();
    const bool named = verb == "do" || verb == "ask" || verb == "watch";
    if (named) words.erase(words.begin());
    if (words.empty()) {
        return Error{fmt::format("what is there to {}?", verb)};
    }
    const std::string text = fmt::format("{}", fmt::join(words, " "));
    InertOutput::as(OutputFormat::Raw, program.out);  // it gets only the replies
    if (verb == "watch") return watch(program, call, text);
    std::optional<std::string> reply;
    std::string refusal;
    talk_to(call.deployment, {.operation = call.timeout}, [&](ClientSession& session) {
        reply = session.call(verb == "ask", text, verb == "ask" ? "" : call.request_id);
        refusal = session.forbidden() + session.refused();
        if (reply) refusal = refusal_in(*reply).value_or("");
        if (!reply || refusal.empty()) return;
        if (verb == "ask") {
            refusal += advice_for_query(program, text);
        } else if (is_query(program, session, text)) {
            refusal += fmt::format("\n'{}' is a query; write: ask {}", verb_of(text), text);
        }
    });
    if (verb != "ask" && reply == kNoKeyValueCommand) {
        program.err << *reply << "; " << kMayBeDoneElsewhere << "\n";
        return kExitUnknown;
    }
    if (!reply || !refusal.empty()) return no_answer(program, call, refusal);
    if (const auto why = verb == "ask" ? std::nullopt : omission_in(*reply)) {
        program.err << *why << "\n";
        return kExitNotWritten;
    }
    program.out << *reply << "\n";
    return kExitPassed;
}

}  // namespace wavetank

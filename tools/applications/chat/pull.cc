// `chat pull`: takes the messages that wait in another cluster for users of this one. Each step can
// be repeated: this cluster remembers the number of the last message that it took for each user,
// and only then does the other one drop the messages.
#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "core/application/refuse.h"
#include "tools/applications/chat/commands.h"
#include "tools/applications/chat/fetch.h"

namespace wavetank {
namespace {

constexpr std::size_t kNamesAtOnce = 16;  // an inbox may have 1 MB

std::vector<std::string> words_of(const std::string& text) {
    std::vector<std::string> words;
    std::istringstream in(text);
    for (std::string word; in >> word;) words.push_back(word);
    return words;
}

enum class Kind { Query, Command };
// The replies in the order of the texts. An error if one is refused, so that nothing is dropped
// that was not taken.
Result<std::vector<std::string>> ask(const Deployed& cluster, Kind kind,
                                     const std::vector<std::string>& texts) {
    std::vector<std::string> replies;
    talk_to(cluster, {}, [&](ClientSession& session) {
        for (const std::string& text : texts) {
            std::optional<std::string> reply = session.call(kind == Kind::Query, text);
            if (!reply) return;
            replies.push_back(std::move(*reply));
        }
    });
    for (const std::string& reply : replies) {
        if (!refusal_in(reply) && (kind == Kind::Query || begins_with_number(reply))) continue;
        return Error{fmt::format("cluster {} replies: {}\n", cluster.cluster, reply_text(reply))};
    }
    if (replies.size() == texts.size()) return replies;
    return Error{fmt::format("cluster {} does not answer; start this command again later\n{}",
                             cluster.cluster, complaints_about(cluster))};
}

// Takes one answer of messages for each name. Returns how many are new; nothing if none is left.
Result<std::optional<uint64_t>> pull_some(const std::vector<std::string>& names,
                                          const Deployed& from, const Deployed& to) {
    std::vector<std::string> questions;
    for (const std::string& name : names) questions.push_back("inbox " + name);
    const auto inboxes = ask(from, Kind::Query, questions);
    if (!inboxes.ok()) return inboxes.error();
    std::vector<std::string> take;
    std::vector<std::string> read;
    for (std::size_t i = 0; i < names.size(); ++i) {
        const std::string& lines = inboxes.value()[i];
        if (lines.empty()) continue;
        const std::size_t last = lines.rfind('\n', lines.size() - 2) + 1;
        take.push_back(fmt::format("take {} {}\n{}", names[i], from.cluster, lines));
        read.push_back(
            fmt::format("read {} {}", names[i], lines.substr(last, lines.find(' ', last) - last)));
    }
    if (take.empty()) return std::optional<uint64_t>();
    const auto taken = ask(to, Kind::Command, take);
    if (!taken.ok()) return taken.error();
    const auto dropped = ask(from, Kind::Command, read);
    if (!dropped.ok()) return dropped.error();
    uint64_t count = 0;
    for (const std::string& each : taken.value()) count += std::stoull(each);
    return std::optional(count);
}

// Returns the number of new messages.
Result<uint64_t> pull_all(const Deployed& from, const Deployed& to) {
    uint64_t count = 0;
    std::string after;
    while (true) {
        const auto waiting = ask(from, Kind::Query, {"elsewhere " + after});
        if (!waiting.ok()) return waiting.error();
        const std::string& names = waiting.value().front();
        if (names.empty()) return count;
        const auto here = ask(to, Kind::Query, {"here " + names});
        if (!here.ok()) return here.error();
        const std::vector<std::string> ours = words_of(here.value().front());
        for (std::size_t first = 0; first < ours.size();) {
            const std::size_t end = std::min(first + kNamesAtOnce, ours.size());
            const auto some = pull_some({&ours[first], &ours[0] + end}, from, to);
            if (!some.ok()) return some.error();
            if (!some.value()) first = end;
            count += some.value().value_or(0);
        }
        after = words_of(names).back();
    }
}

// `take` would double the messages that linked clusters pass on at the same time.
Result<uint64_t> pull_or_fetch(const Deployed& from, const Deployed& to) {
    chat::BlockingClient source(from, {});
    chat::BlockingClient target(to, {});
    const Result<bool> linked = chat::has_link(source, to.cluster);
    if (!linked.ok()) return Error{linked.error().message + "\n" + complaints_about(from)};
    if (!linked.value()) return pull_all(from, to);
    // The source must first learn who has moved.
    Result<uint64_t> count = chat::fetch_waiting({.from = target, .to = source});
    if (count.ok()) count = chat::fetch_waiting({.from = source, .to = target});
    return count.ok() ? count : Error{count.error().message + "\n"};
}

Result<int> run_pull(const Program& program, const Arguments& given) {
    const Result<Deployed> from = read_cluster(given, option::kFrom);
    if (!from.ok()) return from.error();
    const Result<Deployed> to = read_cluster(given, option::kCluster);
    if (!to.ok()) return to.error();
    if (from.value().cluster == to.value().cluster) {
        return Error{"--from and --cluster name the same cluster"};
    }
    const Result<uint64_t> count = pull_or_fetch(from.value(), to.value());
    if (!count.ok()) {
        program.err << count.error().message;
        return kExitUnknown;
    }
    program.out << count.value() << " new messages\n";
    return kExitPassed;
}

}  // namespace

constexpr CommandRow kPullRows[] = {
    row::text(R"(usage: wavetank pull --from FILE --cluster FILE

Takes messages from another cluster: those for names that are not registered
there, but are registered here. Each message arrives once, also if this command
is interrupted and started again, or runs twice at the same time.
Linked clusters (see 'wavetank link --help') need no pull. Between them, it does
at once what their servers do by themselves.

)"),
    row::option(option::kFrom, "FILE", "the other cluster's file"),
    row::option(option::kCluster, "FILE", "the file of the cluster that gets the messages"),
    row::text(R"(
example:
  wavetank pull --from west/cluster.textproto --cluster east/cluster.textproto

exit code: 0 all messages were taken, 2 a cluster did not answer or refused, 64
wrong usage or file
)"),
};

constexpr CommandTable kPullCommand{.name = "pull",
                                    .summary = "take messages from another cluster",
                                    .rows = kPullRows,
                                    .run = run_pull};

}  // namespace wavetank

// Asks one cluster for offers, and has the other one accept them.
#include "tools/applications/chat/fetch.h"

#include <fmt/format.h>

#include "core/application/refuse.h"
#include "tools/applications/chat/links.h"
#include "tools/applications/chat/words.h"

namespace wavetank::chat {
namespace {

// What the last offer has shown.
struct Progress {
    std::string question;  // that asks for the next offer
    std::string heading;   // the first line of the offer; an offer without news has no more
    uint64_t messages = 0;
};

// Accepts one offer. False if it had no news.
Result<bool> fetch_once(Direction direction, Progress& progress) {
    const uint64_t from = direction.from.cluster();
    const uint64_t to = direction.to.cluster();
    const auto received = direction.to.ask(fmt::format("received {} {}", to, from));
    if (!received.ok()) return received.error();
    progress.question = fmt::format("offer {} {} {}", from, to, received.value());
    const auto offer = direction.from.ask(progress.question);
    if (!offer.ok()) return offer.error();
    if (offer.value() == progress.heading) return false;
    const auto accepted = direction.to.command("accept " + offer.value());
    if (!accepted.ok()) return accepted.error();
    progress.heading = offer.value().substr(0, offer.value().find('\n') + 1);
    progress.messages += number_in(accepted.value());
    return true;
}

}  // namespace

Result<bool> has_link(BlockingClient& cluster, uint64_t peer) {
    const std::string question = fmt::format("received {} {}", cluster.cluster(), peer);
    const auto reply =
        cluster.run([=](ClientSession& session) { return session.call(true, question); });
    if (!reply.ok()) return reply.error();
    return !refusal_in(reply.value());
}

std::optional<Error> make_link(Direction direction) {
    const Result<bool> linked = has_link(direction.to, direction.from.cluster());
    if (!linked.ok()) return linked.error();
    if (linked.value()) return std::nullopt;
    const auto peers =
        direction.from.run([](ClientSession& session) { return session.call(true, "peers"); });
    if (!peers.ok()) return peers.error();
    if (!peers.value().starts_with(kPeersHeader)) {
        return Error{fmt::format("cluster {} runs no chat, or a release without links",
                                 direction.from.cluster())};
    }
    const auto reply = direction.to.command(
        fmt::format("link {} {}", direction.to.cluster(), direction.from.cluster()));
    if (!reply.ok()) return reply.error();
    return std::nullopt;
}

Result<uint64_t> fetch_waiting(Direction direction) {
    Progress progress;
    while (true) {
        const Result<bool> news = fetch_once(direction, progress);
        if (!news.ok()) return news.error();
        if (!news.value()) return progress.messages;
    }
}

Error fetch_forever(Direction direction, const std::function<void()>& works) {
    Progress progress;
    while (true) {
        const Result<bool> news = fetch_once(direction, progress);
        if (!news.ok()) return news.error();
        works();
        if (news.value()) continue;
        const auto waited = direction.from.run([progress](ClientSession& session) {
            return std::optional(session.watch(progress.question, progress.heading).value_or(""));
        });
        if (!waited.ok()) return waited.error();
    }
}

}  // namespace wavetank::chat

// What people read about the server of a library. It says only what the library has shown.
#include "sim/hosting/library/library_words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "core/base/text.h"
#include "sim/hosting/library/library_server.h"
#include "sim/hosting/loader/system_call_trap.h"
#include "sim/observe/findings.h"
#include "sim/world/shown_facts.h"
#include "sim/world/stuck_mark.h"
#include "sim/world/world.h"

namespace wavetank {

std::string LibraryServer::describe() const {
    if (disk_.is_lost()) return "  down, because its disk is lost\n";
    if (!running()) return "  down\n";
    const char* paused = node_.paused() ? " (paused)" : "";
    std::string threads = start_.library->threads_of(start_.server);
    if (start_.library->deadlock != nullptr && !start_.has_ended &&
        !start_.library->has_threads()) {
        std::array<char, 8192> text{};
        {
            const AdapterCall asked("wavetank_deadlock");
            const SystemCallTrap trap(start_.library->is_sealed());
            [&]() noexcept {
                start_.library->deadlock(start_.server, text.data(), text.size() - 1);
            }();
        }
        for (const std::string_view line : lines_of(text[0] == '\n' ? &text[1] : "")) {
            threads += fmt::format("  {}\n", line);
        }
    }
    if (!start_.library->has_started(start_.server))
        return fmt::format("  has not returned from wavetank_create{}\n{}", paused, threads);
    const ServerFacts now = facts();
    if (!can_.shows_log && !now.term) return fmt::format("  runs{}\n{}", paused, threads);
    if (!has_shown_state_)
        return fmt::format("  runs{}, but has shown no role since its start\n{}", paused, threads);
    if (can_.shows_only_commit) {
        const bool is_present = can_.shows_followers && (now.leads() || can_.shows_candidates);
        return fmt::format(
            "  {}{}{} in term {}\n{}", is_present ? "" : "was last shown as ", name_of(now.role),
            paused, now.term.value(),
            can_.shows_indexes ? phrase("  committed {}\n", now.commit) : "  log: not shown\n");
    }
    const std::string log =
        !ShownFacts::of(can_).commit ? "log: not shown"
        : !ShownFacts::of(can_).log_end
            ? fmt::format("has applied up to {}", now.applied.value())
            : fmt::format("members: {}\n  log: up to {}, committed {}, applied {}",
                          now.members.to_string(), now.last.value(), now.commit.value(),
                          now.applied.value());
    return fmt::format("  {}{} in term {}\n  {}\n{}", name_of(now.role), paused, now.term.value(),
                       log, threads);
}

// Random numbers that the library draws meanwhile must not change the run.
std::string LibraryServer::text_from(const char* function,
                                     const std::function<void(char*, std::size_t)>& ask) {
    std::array<char, 2048> text{};
    const uint64_t draws = draws_;
    const InsideServer scope = inside(function);
    // An exception ends the process while `scope` exists.
    [&]() noexcept { ask(text.data(), text.size() - 1); }();
    draws_ = draws;
    return text.data();
}

std::string LibraryServer::deadlock() {
    if (start_.has_ended) return "";
    std::string text;
    if (start_.library->deadlock != nullptr && start_.library->has_started(start_.server)) {
        text = text_from("wavetank_deadlock", [&](char* to, std::size_t size) {
            start_.library->deadlock(start_.server, to, size);
        });
    }
    if (!text.empty() && text.front() != '\n') return text;
    const std::string stuck = start_.library->stuck_threads_of(start_.server);
    std::string marked;
    for (const std::string_view line : lines_of(stuck)) {
        if (!line.empty()) marked += fmt::format("\n{}{}", kStuckMark, line);
    }
    return marked + text;
}

std::string LibraryServer::most_frequent_message() {
    if (start_.has_ended || !start_.library->has_started(start_.server)) return "";
    std::map<std::string, int> kinds;
    int most = 0;
    std::string found;
    for (const std::string& bytes : last_sent_) {
        const std::string words = description_of(bytes);
        const int count = ++kinds[words.substr(0, words.find_first_of("{( "))];
        if (count >= most) found = words;
        most = std::max(most, count);
    }
    std::ranges::replace(found, '\n', ' ');
    return printable(found);
}

std::string LibraryServer::description_of(std::string_view message) {
    const auto of_adapter = [this](std::string_view bytes) {
        if (start_.library->describe == nullptr || !start_.library->has_started(start_.server))
            return std::string();
        return text_from("wavetank_describe", [&](char* text, std::size_t size) {
            start_.library->describe(start_.server, {bytes.data(), bytes.size()}, text, size);
        });
    };
    // The adapter of a kit describes only its own messages.
    const auto of_data = [&](std::string_view data) {
        return linux_.is_of_kit() ? "" : of_adapter(data);
    };
    const auto [is_tcp, own] = LibraryMessage::of(message);
    return is_tcp ? words_of_sockets(own, of_data) : of_adapter(own);
}

std::string LibraryServer::words_of_message(const std::string& bytes) {
    constexpr std::size_t kLengthMax = 320;
    if (!world_.tracing()) return "";
    std::string words = description_of(bytes);
    if (words.size() > kLengthMax) words.replace(kLengthMax, std::string::npos, "...");
    std::ranges::replace(words, '\n', ' ');
    return printable(words);
}

// For example "writes to 'log', the renaming of 'new' to 'vote'". A server that stops again in its
// start still suffers from the earlier loss, so the trace names that, too.
void LibraryServer::tell_losses(std::vector<std::string> losses) {
    constexpr std::size_t kNamedMax = 4;
    if (!world_.tracing() || (losses.empty() && losses_.empty())) return;
    const auto listed = [](std::vector<std::string> parts) {
        if (const std::size_t all = parts.size(); all > kNamedMax + 1) {
            parts.resize(kNamedMax);
            parts.push_back(fmt::format("{} more changes", all - kNamedMax));
        }
        return fmt::format("{}", fmt::join(parts, ", "));
    };
    std::erase_if(losses_, [&](const auto& old) { return std::ranges::contains(losses, old); });
    std::string words = "its crash loses " + (losses.empty() ? "nothing" : listed(losses));
    if (!losses_.empty()) words += "; an earlier one has lost " + listed(losses_);
    World::TraceLine line{TraceKind::Wake, node_.id(), {}};
    line.topic = TraceTopic::CrashLoss;
    world_.trace(std::move(line), words);
    if (world_.observer() != nullptr && !losses.empty())
        world_.observer()->on_library_loss(node_.id(), listed(losses));
    losses_.insert(losses_.end(), losses.begin(), losses.end());
}

void LibraryServer::trace(TraceKind kind, std::string words) {
    world_.trace({kind, node_.id(), {}}, std::move(words));
}

std::string changes_between(const wt_state& before, const wt_state& now, const Capabilities& can) {
    std::vector<std::string> changes;
    const auto compare = [&](const char* what, uint64_t wt_state::*field) {
        if (before.*field == now.*field) return;
        changes.push_back(fmt::format("{} {} -> {}", what, before.*field, now.*field));
    };
    compare("term", &wt_state::term);
    if (before.role != now.role && now.term > 0) {
        changes.push_back(fmt::format("becomes {}", name_of(role_of(now))));
    }
    if (now.vote != 0 && (before.vote != now.vote || before.term != now.term)) {
        changes.push_back(fmt::format("votes for {}", now.vote));
    }
    const bool shows_log_end = ShownFacts::of(can).log_end;
    if (shows_log_end) compare("last index", &wt_state::last);
    if (shows_log_end || can.shows_only_commit) compare("commit", &wt_state::commit);
    if (!can.shows_only_commit) compare("applied", &wt_state::applied);
    return fmt::format("{}", fmt::join(changes, ", "));
}

}  // namespace wavetank

// What people read about the server of a library. It says only what the library has shown.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "core/base/text.h"
#include "sim/library/library_server.h"
#include "sim/world/world.h"

namespace wavetank {

std::string LibraryServer::describe() const {
    if (lost_) return "  down, because its disk is lost\n";
    if (!running()) return "  down\n";
    const char* paused = node_.paused() ? " (paused)" : "";
    std::string threads = library_->threads_of(server_);
    if (library_->deadlock != nullptr && !has_ended_ && !library_->has_threads()) {
        std::array<char, 8192> text{};
        library_->deadlock(server_, text.data(), text.size() - 1);
        for (const std::string_view line : lines_of(text[0] == '\n' ? &text[1] : "")) {
            threads += fmt::format("  {}\n", line);
        }
    }
    const ServerFacts now = facts();
    if (!can_.shows_state && !now.term) return fmt::format("  runs{}\n{}", paused, threads);
    const std::string log =
        can_.shows_only_applied
            ? fmt::format("has applied up to {}", now.applied.value())
            : fmt::format("members: {}\n  log: up to {}, committed {}, applied {}",
                          now.members.to_string(), now.last.value(), now.commit.value(),
                          now.applied.value());
    return fmt::format("  {}{} in term {}\n  {}\n{}", name_of(now.role), paused, now.term.value(),
                       log, threads);
}

// Random numbers that the library draws meanwhile must not change the run.
std::string LibraryServer::text_from(const std::function<void(char*, std::size_t)>& ask) {
    std::array<char, 2048> text{};
    const uint64_t draws = draws_;
    const InsideServer inside(&host_);
    ask(text.data(), text.size() - 1);
    draws_ = draws;
    return text.data();
}

std::string LibraryServer::deadlock() {
    if (library_->deadlock == nullptr || has_ended_ || !library_->has_started(server_)) return "";
    return text_from(
        [&](char* text, std::size_t size) { library_->deadlock(server_, text, size); });
}

std::string LibraryServer::most_frequent_message() {
    if (has_ended_ || !library_->has_started(server_)) return "";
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
        if (library_->describe == nullptr || !library_->has_started(server_)) return std::string();
        return text_from([&](char* text, std::size_t size) {
            library_->describe(server_, {bytes.data(), bytes.size()}, text, size);
        });
    };
    // The adapter of a kit describes only its own messages.
    const auto of_data = [&](std::string_view data) {
        return has_kit_linux() ? "" : of_adapter(data);
    };
    return is_tcp(message) ? words_of_tcp(message, of_data)
                           : of_adapter(message.substr(linux_ ? 1 : 0));
}

std::string LibraryServer::words_of_message(const std::string& bytes) {
    constexpr std::size_t kLengthMax = 320;
    if (!world_.tracing()) return "";
    std::string words = description_of(bytes);
    if (words.size() > kLengthMax) words.replace(kLengthMax, std::string::npos, "...");
    std::ranges::replace(words, '\n', ' ');
    return printable(words);
}

// For example "writes to 'log', and the renaming of 'new' to 'vote'". Empty if nothing is lost.
std::string LibraryServer::words_of_losses(const LibraryDisk::Losses& losses,
                                           std::vector<std::string> parts) {
    constexpr std::size_t kNamedMax = 4;
    const auto path = [](const std::string& name) { return fmt::format("'{}'", printable(name)); };
    const auto add = [&](std::string part) {
        if (std::ranges::count(parts, part) == 0) parts.push_back(std::move(part));
    };
    for (const std::string& name : losses.written) add("writes to " + path(name));
    for (const auto& [from, to] : losses.renames) {
        add(to ? fmt::format("the renaming of {} to {}", path(from), path(*to))
               : "the removal of " + path(from));
    }
    for (const std::string& name : losses.created) add("the creation of " + path(name));
    if (const std::size_t all = parts.size(); all > kNamedMax + 1) {
        parts.resize(kNamedMax);
        parts.push_back(fmt::format("{} more changes", all - kNamedMax));
    }
    return fmt::format("{}", fmt::join(parts, ", "));
}

void LibraryServer::trace(TraceKind kind, std::string words) {
    world_.trace({kind, node_.id(), {}}, std::move(words));
}

std::string LibraryServer::changes_between(const wt_state& before, const wt_state& now) const {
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
    if (!can_.shows_only_applied) {
        compare("last index", &wt_state::last);
        compare("commit", &wt_state::commit);
    }
    compare("applied", &wt_state::applied);
    return fmt::format("{}", fmt::join(changes, ", "));
}

}  // namespace wavetank

// Commands and queries of the chat.
#include "tools/applications/chat/chat.h"

#include <algorithm>
#include <charconv>

namespace wavetank {
namespace {

constexpr const char* kCommands =
    "write: register NAME, send NAME TO TEXT, join NAME #GROUP, leave NAME #GROUP, or "
    "read NAME NUMBER";
constexpr const char* kQueries =
    "ask: inbox NAME [AFTER], seen NAME, elsewhere [AFTER], here NAMES";
constexpr std::size_t kAnswerBytesMax = 1 << 20;  // an answer ends with the line that exceeds this

// Removes the text up to `end` from `rest`, and returns it.
std::string_view cut(std::string_view& rest, char end = ' ') {
    const std::string_view piece = rest.substr(0, rest.find(end));
    rest.remove_prefix(std::min(rest.size(), piece.size() + 1));
    return piece;
}

// Zero if the text is not a number.
uint64_t number_in(std::string_view text) {
    uint64_t number = 0;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

// Control characters could change the terminal of the reader. A newline separates messages.
bool is_line(std::string_view text) {
    return std::none_of(text.begin(), text.end(),
                        [](unsigned char each) { return each < ' ' || each == 127; });
}

bool is_name(std::string_view text) {
    return !text.empty() && is_line(text) && text.find('#') == std::string_view::npos;
}

}  // namespace

void Chat::Inbox::add(std::string_view from, std::string_view text) {
    ++sent;
    unread.push_back({std::string(from), std::string(text)});
}

std::string Chat::Inbox::after(uint64_t number) const {
    std::string lines;
    for (uint64_t i = std::max(number, read); i < sent && lines.size() < kAnswerBytesMax; ++i) {
        const Message& message = unread[i - read];
        lines += std::to_string(i + 1) + " " + message.from + " " + message.text + "\n";
    }
    return lines;
}

std::string Chat::apply(const Command& command) {
    std::string_view rest = command.text;
    const std::string_view verb = cut(rest);
    const std::string name(cut(rest));
    if (!is_name(name)) return refuse(kCommands);
    if (verb == "register") {
        Inbox& inbox = inboxes_[name];
        inbox.registered = true;
        return std::to_string(inbox.unread.size());
    }
    const auto inbox = inboxes_.find(name);
    if (verb == "read" && inbox != inboxes_.end()) return read(inbox->second, rest);
    if (!registered(name)) return refuse(name + " is not registered");
    if (verb == "take") return take(inbox->second, rest);
    const std::string_view to = cut(rest);
    if (verb == "send") return send(name, to, rest);
    if (!to.starts_with('#') || !is_name(to.substr(1))) return refuse(kCommands);
    std::set<std::string>& members = groups_[std::string(to)];
    if (verb == "join") members.insert(name);
    if (verb == "leave") members.erase(name);
    const std::size_t size = members.size();
    if (size == 0) groups_.erase(groups_.find(to));
    return verb == "join" || verb == "leave" ? std::to_string(size) : refuse(kCommands);
}

std::string Chat::send(const std::string& from, std::string_view to, std::string_view text) {
    if (!is_line(text)) return refuse("a message is one line");
    if (const auto group = groups_.find(to); group != groups_.end()) {
        for (const std::string& member : group->second) {
            if (member != from) inboxes_[member].add(from + std::string(to), text);
        }
        return std::to_string(group->second.size() - group->second.count(from));
    }
    if (!is_name(to)) return refuse("there is no group " + std::string(to));
    Inbox& inbox = inboxes_[std::string(to)];
    inbox.add(from, text);
    const std::string number = std::to_string(inbox.sent);
    return inbox.registered ? number : number + " (" + std::string(to) + " is not registered here)";
}

std::string Chat::read(Inbox& inbox, std::string_view number) {
    const uint64_t upto = std::clamp(number_in(number), inbox.read, inbox.sent);
    const auto first = inbox.unread.begin();
    inbox.unread.erase(first, first + static_cast<std::ptrdiff_t>(upto - inbox.read));
    inbox.read = upto;
    return std::to_string(inbox.unread.size());
}

std::string Chat::take(Inbox& inbox, std::string_view cluster_and_lines) {
    Taken& taken = inbox.taken[number_in(cut(cluster_and_lines, '\n'))];
    const uint64_t count_before = taken.count;
    while (!cluster_and_lines.empty()) {
        std::string_view text = cut(cluster_and_lines, '\n');
        const uint64_t number = number_in(cut(text));
        const std::string_view from = cut(text);
        if (number <= taken.last || !is_line(from) || !is_line(text)) continue;
        taken.last = number;
        ++taken.count;
        inbox.add(from, text);
    }
    return std::to_string(taken.count - count_before);
}

std::string Chat::query(std::string_view question) const {
    const std::string_view verb = cut(question);
    if (verb == "elsewhere") return elsewhere(question);
    if (verb == "here") return here(question);
    const Inbox* inbox = find(cut(question));
    if (verb == "inbox") return inbox == nullptr ? "" : inbox->after(number_in(question));
    if (verb == "seen") return std::to_string(inbox == nullptr ? 0 : inbox->read);
    return refuse(kQueries);
}

std::string Chat::elsewhere(std::string_view after) const {
    std::string names;
    for (auto each = inboxes_.upper_bound(after); each != inboxes_.end(); ++each) {
        if (names.size() > kAnswerBytesMax) break;
        const auto& [name, inbox] = *each;
        if (!inbox.registered && !inbox.unread.empty()) names += (names.empty() ? "" : " ") + name;
    }
    return names;
}

std::string Chat::here(std::string_view names) const {
    std::string found;
    while (!names.empty()) {
        const std::string name(cut(names));
        if (registered(name)) found += (found.empty() ? "" : " ") + name;
    }
    return found;
}

const Chat::Inbox* Chat::find(std::string_view name) const {
    const auto found = inboxes_.find(name);
    return found == inboxes_.end() ? nullptr : &found->second;
}

bool Chat::registered(std::string_view name) const {
    const Inbox* inbox = find(name);
    return inbox != nullptr && inbox->registered;
}

std::string Chat::complaint() const {
    for (const auto& [name, inbox] : inboxes_) {
        const uint64_t expected = inbox.sent - inbox.read;
        if (inbox.unread.size() < expected) return name + " has lost a message";
        if (inbox.unread.size() > expected) return name + " has a message twice";
        for (const auto& [cluster, taken] : inbox.taken) {
            if (taken.count > taken.last) {
                return name + " has a message from cluster " + std::to_string(cluster) + " twice";
            }
        }
    }
    return {};
}

std::vector<std::string> Chat::examples() const {
    return {"2 register {key}",
            "6 send {key} {key} {unique}",
            "2 send {key} #all {unique}",
            "1 join {key} #all",
            "1 leave {key} #all",
            "2 read {key} {30}",
            "2 take {key} {3}\n{9} x {unique}",
            "2 ?inbox {key}",
            "1 ?inbox {key} {30}",
            "1 ?seen {key}",
            "1 !inbox {key}"};
}

}  // namespace wavetank

// Commands and queries of the chat.
#include "tools/applications/chat/chat.h"

#include <algorithm>

#include "tools/applications/chat/words.h"

namespace wavetank {
namespace {

constexpr const char* kCommands =
    "write: register NAME, send NAME TO TEXT, join NAME #GROUP, leave NAME #GROUP, or "
    "read NAME NUMBER";
constexpr const char* kQueries =
    "ask: inbox NAME [AFTER], seen NAME, elsewhere [AFTER], here NAMES, home NAME, peers";
constexpr std::size_t kAnswerBytesMax = 1 << 20;  // an answer ends with the line that exceeds this

using chat::cut;
using chat::is_line;
using chat::is_name;
using chat::number_in;

// Returns the unread messages after this number, as lines.
std::string lines_after(const chat::Inbox& inbox, uint64_t number) {
    std::string lines;
    for (uint64_t i = std::max(number, inbox.read);
         i < inbox.sent && lines.size() < kAnswerBytesMax; ++i) {
        const chat::Message& message = inbox.unread[i - inbox.read];
        lines += std::to_string(i + 1) + " " + message.from + " " + message.text + "\n";
    }
    return lines;
}

}  // namespace

void Chat::state(Archive& archive) {
    archive(mail_.inboxes, mail_.groups);
    archive.since(2, exchange_);
}

std::string Chat::apply(const Command& command) {
    if (auto reply = exchange_.apply(command.text, command.time, mail_)) return *std::move(reply);
    std::string_view rest = command.text;
    const std::string_view verb = cut(rest);
    const std::string name(cut(rest));
    if (!is_name(name)) return refuse(kCommands);
    if (verb == "register") {
        Inbox& inbox = mail_.inboxes[name];
        inbox.registered = true;
        exchange_.registered(name, command.time, mail_);
        return std::to_string(inbox.unread.size());
    }
    const auto inbox = mail_.inboxes.find(name);
    if (verb == "read" && inbox != mail_.inboxes.end()) return read(name, inbox->second, rest);
    if (!registered(name)) return refuse(name + " is not registered");
    if (verb == "take") return take(name, inbox->second, rest);
    const std::string_view to = cut(rest);
    if (verb == "send") return send(name, to, rest);
    if (!chat::is_group(to) || (verb != "join" && verb != "leave")) return refuse(kCommands);
    exchange_.member_changed(std::string(to), name, verb == "join");
    return std::to_string(mail_.set_member(std::string(to), name, verb == "join"));
}

std::string Chat::send(const std::string& from, std::string_view to, std::string_view text) {
    if (!is_line(text)) return refuse("a message is one line");
    if (const auto group = mail_.groups.find(to); group != mail_.groups.end()) {
        for (const std::string& member : group->second) {
            if (member == from) continue;
            exchange_.post(from, member, {from + std::string(to), std::string(text)}, mail_);
        }
        return std::to_string(group->second.size() - group->second.count(from));
    }
    if (!is_name(to)) return refuse("there is no group " + std::string(to));
    Inbox& inbox = mail_.inboxes[std::string(to)];
    const uint64_t before = inbox.sent;
    exchange_.post(from, std::string(to), {from, std::string(text)}, mail_);
    if (inbox.sent == before) return "0";
    const std::string number = std::to_string(inbox.sent);
    return inbox.registered ? number : number + " (" + std::string(to) + " is not registered here)";
}

std::string Chat::read(const std::string& name, Inbox& inbox, std::string_view number) {
    const uint64_t upto = std::clamp(number_in(number), inbox.read, inbox.sent);
    const auto first = inbox.unread.begin();
    inbox.unread.erase(first, first + static_cast<std::ptrdiff_t>(upto - inbox.read));
    exchange_.has_read(name, upto - inbox.read);
    inbox.read = upto;
    return std::to_string(inbox.unread.size());
}

std::string Chat::take(const std::string& name, Inbox& inbox, std::string_view cluster_and_lines) {
    chat::Taken& taken = inbox.taken[number_in(cut(cluster_and_lines, '\n'))];
    const uint64_t count_before = taken.count;
    while (!cluster_and_lines.empty()) {
        std::string_view text = cut(cluster_and_lines, '\n');
        const uint64_t number = number_in(cut(text));
        const std::string_view from = cut(text);
        if (number <= taken.last || !is_line(from) || !is_line(text)) continue;
        taken.last = number;
        ++taken.count;
        exchange_.post("", name, {std::string(from), std::string(text)}, mail_);
    }
    return std::to_string(taken.count - count_before);
}

std::string Chat::query(std::string_view question) const {
    if (auto answer = exchange_.query(question)) return *std::move(answer);
    const std::string_view verb = cut(question);
    if (verb == "elsewhere") return elsewhere(question);
    if (verb == "here") return here(question);
    const Inbox* inbox = find(cut(question));
    if (verb == "inbox") return inbox == nullptr ? "" : lines_after(*inbox, number_in(question));
    if (verb == "seen") return std::to_string(inbox == nullptr ? 0 : inbox->read);
    return refuse(kQueries);
}

std::string Chat::elsewhere(std::string_view after) const {
    std::string names;
    for (auto each = mail_.inboxes.upper_bound(after); each != mail_.inboxes.end(); ++each) {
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
    const auto found = mail_.inboxes.find(name);
    return found == mail_.inboxes.end() ? nullptr : &found->second;
}

bool Chat::registered(std::string_view name) const {
    const Inbox* inbox = find(name);
    return inbox != nullptr && inbox->registered;
}

std::string Chat::complaint() const {
    for (const auto& [name, inbox] : mail_.inboxes) {
        const uint64_t expected = inbox.sent - inbox.read;
        if (inbox.unread.size() < expected) return name + " has lost a message";
        if (inbox.unread.size() > expected) return name + " has a message twice";
        for (const auto& [cluster, taken] : inbox.taken) {
            if (taken.count > taken.last) {
                return name + " has a message from cluster " + std::to_string(cluster) + " twice";
            }
        }
    }
    return exchange_.complaint(mail_);
}

std::vector<std::string> Chat::examples() const {
    return {"2 register {key}",
            "6 send {key} {key} {unique}",
            "2 send {key} #all {unique}",
            "1 join {key} #all",
            "1 leave {key} #all",
            "2 read {key} {30}",
            "2 take {key} {3}\n{9} x {unique}",
            "1 link 7 {3}",
            "1 unlink {9}",
            "1 accept {3} {30}\n{1000} home {key} {1000000000000}",
            "1 accept {3} {30}\n{1000} letter {key} {3} {5} - x {unique}",
            "1 accept {3} {30}\n{1000} read {key} {3}:{5}",
            "1 accept {3} {30}\n{1000} member {key} #all {1000000000000} 2 {2}",
            "1 flush {key}",
            "1 ?home {key}",
            "1 ?peers",
            "1 ?received 7 {3}",
            "1 ?offer 7 {3} {30}",
            "2 ?inbox {key}",
            "1 ?inbox {key} {30}",
            "1 ?seen {key}",
            "1 !inbox {key}"};
}

}  // namespace wavetank

// Commands of links, the records between clusters, and the order in which messages are delivered.
#include "tools/applications/chat/exchange.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/application/refuse.h"
#include "tools/applications/chat/words.h"

namespace wavetank::chat {
namespace {

using Numbers = std::map<uint64_t, uint64_t>;

// A higher stamp in a record is ignored, so that there is always a next one.
constexpr uint64_t kStampMax = uint64_t{1} << 63;

std::string text_of(const Numbers& counts) {
    std::string text;
    for (const auto& [origin, number] : counts) {
        text += fmt::format("{}{}:{}", text.empty() ? "" : ",", origin, number);
    }
    return text.empty() ? "-" : text;
}

Numbers counts_in(std::string_view text) {
    Numbers counts;
    while (!text.empty()) {
        std::string_view pair = cut(text, ',');
        const uint64_t origin = number_in(cut(pair, ':'));
        if (origin != 0) counts[origin] = number_in(pair);
    }
    return counts;
}

void raise_to(Numbers& counts, const Numbers& others) {
    for (const auto& [origin, number] : others) counts[origin] = std::max(counts[origin], number);
}

uint64_t count_of(const Numbers& counts, uint64_t origin) {
    const auto found = counts.find(origin);
    return found == counts.end() ? 0 : found->second;
}

std::string not_linked(uint64_t peer) {
    return refuse(fmt::format("it has no link to cluster {}", peer));
}

}  // namespace

// --- Commands and queries ---

std::optional<std::string> Exchange::apply(std::string_view command, Instant time, Mail& mail) {
    const std::string_view verb = cut(command);
    const std::string_view word = cut(command);
    const uint64_t cluster = number_in(word);
    const bool links = verb == "link" && cluster != 0 && number_in(command) != 0;
    if (!links && !active()) return std::nullopt;
    links_.set_time(time);
    if (links) {
        if (cluster == number_in(command)) return refuse("a cluster cannot be its own peer");
        link(cluster, number_in(command), mail);
        return std::to_string(links_.peers().size());
    }
    if (verb == "flush") return std::to_string(flush(std::string(word), mail));
    if (verb != "unlink" && verb != "accept") return std::nullopt;
    if (!links_.has(cluster)) return not_linked(cluster);
    if (verb == "unlink") {
        unlink(cluster, mail);
        return std::to_string(links_.peers().size());
    }
    uint64_t messages = 0;
    for (const std::string_view record : links_.accept(cluster, command)) {
        if (receive(cluster, record, mail)) ++messages;
    }
    return std::to_string(messages);
}

std::optional<std::string> Exchange::query(std::string_view question) const {
    const std::string_view verb = cut(question);
    if (verb == "peers") return links_.table();
    if (verb == "home") return home_of(cut(question));
    if (verb != "offer" && verb != "received") return std::nullopt;
    const uint64_t self = number_in(cut(question));
    const uint64_t peer = number_in(cut(question));
    if (self != links_.self() || !links_.has(peer)) return not_linked(peer);
    if (verb == "received") return std::to_string(links_.received(peer));
    return links_.offer(peer, number_in(question));
}

std::string Exchange::home_of(std::string_view name) const {
    if (!active()) return "unlinked";
    const auto found = users_.find(name);
    if (found == users_.end() || found->second.home.cluster == 0) return "unknown";
    const User& user = found->second;
    if (user.home.cluster != links_.self()) return fmt::format("away {}", user.home.cluster);
    bool arriving = false;
    std::string awaited;
    for (const uint64_t peer : user.awaited) {
        arriving |= !links_.silent(peer);
        awaited += fmt::format(" {}", peer);
    }
    return (arriving ? "arriving" : "here") + awaited;
}

// --- Links ---

void Exchange::link(uint64_t self, uint64_t peer, Mail& mail) {
    if (!active()) {
        links_.rename(self);
        adopt(mail);
    }
    if (links_.has(self)) unlink(self, mail);
    if (links_.self() != self) rename(self);
    if (links_.has(peer)) return;
    links_.open(peer);
    for (auto& [name, user] : users_) {
        if (user.home.cluster == self) links_.send(peer, home_record(name, user));
        if (user.home.cluster == peer) send_progress(name, user);
        settle(name, user, mail);
    }
    for (const auto& [key, each] : memberships_) links_.send(peer, member_record(key, each));
}

// Users, messages and groups from before the first link.
void Exchange::adopt(const Mail& mail) {
    const uint64_t self = links_.self();
    for (const auto& [name, inbox] : mail.inboxes) {
        User& user = users_[name];
        if (inbox.registered) user.home = {.time = 0, .cluster = self};
        while (user.numbered < inbox.unread.size()) {
            user.tags.push_back({.origin = self, .number = ++user.numbered, .after = {}});
        }
        user.placed[self] = user.numbered;
        letters_ += user.numbered;
    }
    for (const auto& [group, members] : mail.groups) {
        for (const std::string& name : members) {
            memberships_[{group, name}] = {.stamp = {.time = 0, .cluster = self}, .member = true};
        }
    }
}

// The state was restored into a cluster with another number, which is a new origin and a new home.
void Exchange::rename(uint64_t self) {
    const uint64_t former = links_.self();
    links_.rename(self);
    for (auto& [name, user] : users_) {
        user.numbered = count_of(user.placed, self);
        if (user.home.cluster != former) continue;
        user.home = {.time = user.home.time + 1, .cluster = self};
        links_.send_to_all(home_record(name, user));
    }
}

void Exchange::unlink(uint64_t peer, Mail& mail) {
    for (auto& [name, user] : users_) user.awaited.erase(peer);
    for (const std::string& record : links_.close(peer)) {
        if (!record.starts_with("home ")) receive(peer, record, mail);
    }
}

uint64_t Exchange::flush(const std::string& name, Mail& mail) {
    const auto found = users_.find(name);
    if (found == users_.end()) return 0;
    User& user = found->second;
    const std::size_t before = user.tags.size();
    while (!user.held.empty()) {
        Inbox& inbox = mail.inboxes[name];
        place_first(user, user.held.begin()->second, inbox);
        place_ready(user, inbox);
    }
    return user.tags.size() - before;
}

// --- What users do here ---

void Exchange::post(const std::string& sender, const std::string& to, Message message, Mail& mail) {
    if (!active()) return mail.inboxes[to].add(std::move(message));
    User& user = users_[to];
    Tag tag{.origin = links_.self(), .number = ++user.numbered, .after = {}};
    if (!sender.empty()) {
        Counts& last = users_[sender].wrote[to];
        tag.after = std::exchange(last, {{tag.origin, tag.number}});
        tag.after.erase(tag.origin);
    }
    hold(user, {.tag = std::move(tag), .message = std::move(message)});
    settle(to, user, mail);
}

// The time orders two registrations whose clusters have not yet heard of each other's.
void Exchange::registered(const std::string& name, Instant time, Mail& mail) {
    if (!active()) return;
    User& user = users_[name];
    const auto now = static_cast<uint64_t>(std::max<int64_t>(time.nanos, 0));
    user.home = {.time = std::max(now, user.home.time + 1), .cluster = links_.self()};
    const std::vector<uint64_t> peers = links_.peers();
    user.awaited = {peers.begin(), peers.end()};
    links_.send_to_all(home_record(name, user));
    settle(name, user, mail);
}

void Exchange::has_read(const std::string& name, uint64_t count) {
    if (!active() || count == 0) return;
    User& user = users_.at(name);
    Counts read;
    for (; count > 0; --count, --letters_) {
        const Tag& tag = user.tags.front();
        read[tag.origin] = std::max(read[tag.origin], tag.number);
        user.tags.pop_front();
    }
    raise_to(user.read, read);
    for (const auto& [origin, number] : read) {
        if (!links_.has(origin)) continue;
        links_.send(origin, fmt::format("seen {} {}:{}", name, origin, number));
    }
}

void Exchange::member_changed(const std::string& group, const std::string& name, bool member) {
    if (!active()) return;
    Membership& membership = memberships_[{group, name}];
    const uint64_t time = std::max(membership.stamp.time + 1, users_[name].home.time);
    membership = {.stamp = {.time = time, .cluster = links_.self()}, .member = member};
    links_.send_to_all(member_record({group, name}, membership));
}

// --- Records ---

std::string Exchange::home_record(const std::string& name, const User& user) {
    return fmt::format("home {} {}", name, user.home.time);
}

std::string Exchange::member_record(const GroupAndName& key, const Membership& membership) {
    return fmt::format("member {} {} {} {} {:d}", key.second, key.first, membership.stamp.time,
                       membership.stamp.cluster, membership.member);
}

bool Exchange::receive(uint64_t peer, std::string_view record, Mail& mail) {
    const std::string_view kind = cut(record);
    const std::string name(cut(record));
    if (!is_name(name)) return false;
    User& user = users_[name];
    if (kind == "home") {
        receive_home(name, {.time = number_in(record), .cluster = peer}, mail);
    } else if (kind == "left") {
        if (number_in(record) >= user.home.time) user.awaited.erase(peer);
    } else if (kind == "member") {
        receive_member(name, record, mail);
    } else if (kind == "letter") {
        Letter letter;
        letter.tag.origin = number_in(cut(record));
        letter.tag.number = number_in(cut(record));
        letter.tag.after = counts_in(cut(record));
        letter.message.from = cut(record);
        letter.message.text = record;
        hold(user, std::move(letter));
    } else if (kind == "wrote") {
        const std::string to(cut(record));
        raise_to(user.wrote[to], counts_in(record));
    } else if (kind == "read" || kind == "seen") {
        raise_to(user.read, counts_in(record));
        raise_to(user.placed, user.read);
    }
    if (kind == "read" || kind == "wrote") send_progress(name, user);
    settle(name, user, mail);
    return kind == "letter";
}

void Exchange::receive_home(const std::string& name, Stamp home, Mail& mail) {
    User& user = users_[name];
    if (home.time < kStampMax && home > user.home) {
        user.home = home;
        user.awaited.clear();
        send_progress(name, user);
        settle(name, user, mail);
    }
    links_.send(home.cluster, fmt::format("left {} {}", name, home.time));
}

void Exchange::receive_member(const std::string& name, std::string_view rest, Mail& mail) {
    const std::string group(cut(rest));
    Stamp stamp;
    stamp.time = number_in(cut(rest));
    stamp.cluster = number_in(cut(rest));
    if (!is_group(group) || stamp.time >= kStampMax) return;
    Membership& membership = memberships_[{group, name}];
    if (stamp <= membership.stamp) return;
    membership = {.stamp = stamp, .member = rest == "1"};
    mail.set_member(group, name, membership.member);
}

// --- Where messages go ---

void Exchange::hold(User& user, Letter&& letter) {
    const uint64_t number = letter.tag.number;
    auto& letters = user.held[letter.tag.origin];
    if (letters.try_emplace(number, std::move(letter)).second) ++letters_;
}

void Exchange::settle(const std::string& name, User& user, Mail& mail) {
    if (user.held.empty() && user.tags.empty()) return;
    if (away(user)) return send_letters(name, user, mail.inboxes[name]);
    place_ready(user, mail.inboxes[name]);
}

void Exchange::send_letters(const std::string& name, User& user, Inbox& inbox) {
    const auto send = [&](const Tag& tag, const Message& message) {
        links_.send(user.home.cluster,
                    fmt::format("letter {} {} {} {} {} {}", name, tag.origin, tag.number,
                                text_of(tag.after), message.from, message.text));
        --letters_;
    };
    for (std::size_t i = 0; i < user.tags.size(); ++i) send(user.tags[i], inbox.unread[i]);
    for (const auto& [origin, letters] : user.held) {
        for (const auto& [number, letter] : letters) send(letter.tag, letter.message);
    }
    user.tags.clear();
    user.held.clear();
    user.placed = user.read;
    inbox.unread.clear();
    inbox.read = inbox.sent;
}

void Exchange::send_progress(const std::string& name, User& user) {
    if (!away(user)) return;
    const uint64_t home = user.home.cluster;
    if (!user.read.empty()) links_.send(home, fmt::format("read {} {}", name, text_of(user.read)));
    for (const auto& [to, counts] : std::exchange(user.wrote, {})) {
        links_.send(home, fmt::format("wrote {} {} {}", name, to, text_of(counts)));
    }
}

bool Exchange::ready(const User& user, const Tag& tag) {
    const auto placed = [&](const auto& each) {
        return count_of(user.placed, each.first) >= each.second;
    };
    return tag.number <= count_of(user.placed, tag.origin) + 1 &&
           std::all_of(tag.after.begin(), tag.after.end(), placed);
}

void Exchange::place_first(User& user, std::map<uint64_t, Letter>& letters, Inbox& inbox) {
    Letter letter = std::move(letters.begin()->second);
    letters.erase(letters.begin());
    raise_to(user.placed, {{letter.tag.origin, letter.tag.number}});
    user.tags.push_back(std::move(letter.tag));
    inbox.add(std::move(letter.message));
}

void Exchange::place_ready(User& user, Inbox& inbox) {
    for (bool progress = true; progress;) {
        progress = false;
        for (auto& [origin, letters] : user.held) {
            while (!letters.empty() && ready(user, letters.begin()->second.tag)) {
                place_first(user, letters, inbox);
                progress = true;
            }
        }
    }
    std::erase_if(user.held, [](const auto& each) { return each.second.empty(); });
}

std::string Exchange::complaint(const Mail& mail) const {
    uint64_t letters = 0;
    for (const auto& [name, user] : users_) {
        const auto inbox = mail.inboxes.find(name);
        const std::size_t unread = inbox == mail.inboxes.end() ? 0 : inbox->second.unread.size();
        if (user.tags.size() != unread) return name + " has a message without an origin";
        if (away(user) && (unread > 0 || !user.held.empty())) {
            return name + " has moved, but a message stays here";
        }
        letters += unread;
        for (const auto& [origin, held] : user.held) {
            if (ready(user, held.begin()->second.tag)) return name + " is denied a message";
            letters += held.size();
        }
    }
    if (letters == letters_) return {};
    return letters < letters_ ? "the exchange has lost a message" : "the exchange has doubled one";
}

}  // namespace wavetank::chat

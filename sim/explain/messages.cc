// The digest of a message tells whether it was sent before.
#include "sim/explain/messages.h"

#include <algorithm>
#include <utility>

#include "core/base/hash.h"
#include "sim/network/message_digest.h"
#include "sim/observe/findings.h"
#include "sim/observe/words.h"

namespace wavetank {
namespace {

using SaidKind = Said::Kind;

SaidKind kind_of_message(const Message& message) {
    if (const auto* append = std::get_if<AppendEntries>(&message))
        return append->entries.empty() ? SaidKind::Sign : SaidKind::Log;
    if (const auto* reply = std::get_if<AppendEntriesReply>(&message)) {
        const bool is_sign = !reply->only_term() && reply->success && !reply->match_index;
        return is_sign ? SaidKind::Sign : SaidKind::Log;
    }
    const auto is_one_of = [&]<class... Kinds>() {
        return (std::holds_alternative<Kinds>(message) || ...);
    };
    if (is_one_of.operator()<InstallSnapshot, InstallSnapshotReply>()) return SaidKind::Snapshot;
    return is_one_of.operator()<PreVote, PreVoteReply, RequestVote, RequestVoteReply, TimeoutNow>()
               ? SaidKind::Election
               : SaidKind::Other;
}

uint64_t digest_of(const ClientReply& reply) {
    return Digest()
        .add(reply.request, static_cast<uint64_t>(reply.status))
        .add_bytes(reply.body)
        .value();
}

}  // namespace

std::string words_of(const Party& party) {
    if (party.server) return phrase("server {}", party.server);
    return party.client ? phrase("client {}", party.client) : "operator";
}

MessageText::MessageText(const std::string& text) {
    constexpr std::string_view kArrow = " -> ";
    call = text.substr(0, text.find(kArrow));
    if (call != text) answer = text.substr(call.size() + kArrow.size());
}

Said& Messages::sent(uint64_t event, const Key& key, const std::function<Said()>& describe) {
    const auto [place, is_new] = places_.try_emplace(key, forgotten_ + all_.size());
    if (is_new) {
        if (all_.size() == kKeptMax) {
            places_.erase(keys_.front());
            keys_.pop_front();
            all_.pop_front();
            ++forgotten_;
        }
        keys_.push_back(key);
        all_.push_back(describe());
        all_.back().from = key.from;
        all_.back().to = key.to;
        all_.back().first = event;
    }
    Said& said = all_[place->second - forgotten_];
    said.last = event;
    ++said.times;
    return said;
}

// Null: it is forgotten.
Said* Messages::arrived(uint64_t event, const Key& key) {
    const auto place = places_.find(key);
    if (place == places_.end()) return nullptr;
    Said& said = all_[place->second - forgotten_];
    if (said.came++ == 0) said.first_came = event;
    said.last_came = event;
    return &said;
}

void Messages::on_send(uint64_t event, ServerId from, const Send& send) {
    sent(event, {{from, {}}, {send.to, {}}, wavetank::digest_of(send.message)}, [&] {
        return Said{.kind = kind_of_message(send.message), .words = words_of(send.message)};
    });
}

const Said* Messages::on_arrival(uint64_t event, ServerId at, const Recv& recv) {
    return arrived(event, {{recv.from, {}}, {at, {}}, wavetank::digest_of(recv.message)});
}

const Said* Messages::on_request(uint64_t event, ServerId at, const ClientRequest& request) {
    Said& said = sent(event, {{{}, request.client}, {at, {}}, request.request}, [&] {
        return Said{
            .kind = request.kind == RequestKind::Status ? SaidKind::Sign : SaidKind::Request,
            .words = words_of_wish(request),
            .request = request.request,
            .command = {request.session, request.sequence},
            .wish = request.kind};
    });
    if (said.came++ == 0) said.first_came = event;
    said.last_came = event;
    return &said;
}

void Messages::on_reply(uint64_t event, ServerId from, const ClientReply& reply) {
    sent(event, {{from, {}}, {{}, reply.client}, digest_of(reply)}, [&] {
        Said answer{.kind = SaidKind::Answer,
                    .words = words_of_answer(reply),
                    .request = reply.request,
                    .ok = reply.status == ReplyStatus::Ok};
        const auto place = places_.find({{{}, reply.client}, {from, {}}, reply.request});
        if (place == places_.end()) return answer;
        const Said& request = all_[place->second - forgotten_];
        answer.asked = request.words;
        answer.command = request.command;
        answer.wish = request.wish;
        if (request.wish == RequestKind::OpenSession) answer.command.session = reply.session;
        return answer;
    });
}

void Messages::on_send(uint64_t event, Instant now, const Bytes& message) {
    sent(event, {{message.from, {}}, {message.to, {}}, message.name}, [&] {
        return Said{.kind = SaidKind::Other,
                    .words = message.text.empty() ? "a message" : message.text,
                    .sent_at = now,
                    .is_described = !message.text.empty()};
    });
}

void Messages::on_term(uint64_t event, ServerId server, Term term) {
    if (term) terms_[server] = term;
    for (auto said = all_.rbegin(); said != all_.rend() && said->first == event; ++said) {
        if (said->from.server == server) said->term = term;
    }
}

const Said* Messages::on_arrival(uint64_t event, Instant now, const Bytes& message) {
    Said* said = arrived(event, {{message.from, {}}, {message.to, {}}, message.name});
    if (said == nullptr) return nullptr;
    said->came_in = terms_[message.to];
    said->age = now - *said->sent_at;
    return said;
}

const Said* Messages::acknowledgement(const CommandName& command) const {
    const auto found = std::find_if(all_.begin(), all_.end(), [&](const Said& said) {
        return said.kind == SaidKind::Answer && said.ok && said.command == command;
    });
    return found == all_.end() ? nullptr : &*found;
}

}  // namespace wavetank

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

std::string entries_words(const EntryRange& entries) {
    const LogIndex last = entries.last_index();
    const Term term = entries[entries.size() - 1].term;
    if (entries.size() == 1) return phrase("entry {} of term {}", last, term);
    return phrase("entries {} to {} (t{})", entries.first_index(), last, term);
}

template <class Asking>
std::string log_words(const Asking& m) {
    return phrase("with a log up to ({}, t{})", m.last_log_index, m.last_log_term);
}

// What a server sends, as a noun: "server 1 sends server 2: a vote in term 3".
struct Describe {
    using Words = std::pair<SaidKind, std::string>;

    Words operator()(const PreVote& m) const {
        return {SaidKind::Election, phrase("PreVote for term {}, {}", m.term, log_words(m))};
    }
    Words operator()(const PreVoteReply& m) const {
        return {
            SaidKind::Election,
            phrase("{} for term {}", m.granted ? "a pre-vote" : "no pre-vote", m.campaign_term)};
    }
    Words operator()(const RequestVote& m) const {
        return {SaidKind::Election, phrase("RequestVote in term {}, {}{}", m.term, log_words(m),
                                           m.transfer ? ", for a leadership transfer" : "")};
    }
    Words operator()(const RequestVoteReply& m) const {
        return {SaidKind::Election,
                phrase("{} in term {}", m.granted ? "a vote" : "no vote", m.term)};
    }
    Words operator()(const AppendEntries& m) const {
        const std::string commit =
            phrase("after ({}, t{}), commit index {}{}", m.prev_log_index, m.prev_log_term,
                   m.leader_commit, m.gives_vote != 0 ? ", and its vote back" : "");
        if (m.entries.empty()) {
            return {SaidKind::Sign, phrase("a heartbeat of term {} {}", m.term, commit)};
        }
        return {SaidKind::Log, entries_words(m.entries) + " " + commit};
    }
    Words operator()(const AppendEntriesReply& m) const {
        if (m.only_term()) return {SaidKind::Log, phrase("its term {}", m.term)};
        if (m.success && !m.match_index) return {SaidKind::Sign, "an answer to a heartbeat"};
        if (m.success) {
            return {SaidKind::Log, phrase("an acknowledgement of its log up to entry {}{}",
                                          m.match_index, m.no_vote != 0 ? ", without a vote" : "")};
        }
        return {SaidKind::Log, phrase("a rejection of entries after {}, with the hint {}",
                                      m.rejected_index, m.hint_index)};
    }
    Words operator()(const InstallSnapshot& m) const {
        const std::string snapshot = phrase("snapshot up to entry {}", m.meta.index());
        if (m.data.size() == 0) {
            return {SaidKind::Snapshot, "the question how much it has of the " + snapshot};
        }
        return {SaidKind::Snapshot,
                phrase("{} of {} bytes of the {}", m.data.size(), m.meta.bytes, snapshot)};
    }
    Words operator()(const InstallSnapshotReply& m) const {
        return {SaidKind::Snapshot, phrase("the answer that it has {} bytes of the snapshot up to "
                                           "entry {}",
                                           m.next_offset, m.index)};
    }
    Words operator()(const TimeoutNow& m) const {
        return {SaidKind::Election, phrase("the request to campaign at once, in term {}", m.term)};
    }
    Words operator()(const ReadIndex&) const { return {SaidKind::Other, "ReadIndex"}; }
    Words operator()(const ReadIndexReply& m) const {
        return {SaidKind::Other, m.ok ? phrase("the read index {}", m.index) : "no read index"};
    }
    Words operator()(const ForwardProposal& m) const {
        return {SaidKind::Other, phrase("commands of clients, {} in number", m.entries.size())};
    }
    Words operator()(const ForwardProposalReply& m) const {
        return {SaidKind::Other, m.accepted ? phrase("the answer that it has appended a command as "
                                                     "entry {}",
                                                     m.index)
                                            : "a refusal of a client's command"};
    }
};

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
        auto [kind, words] = std::visit(Describe(), send.message);
        return Said{.kind = kind, .words = std::move(words)};
    });
}

const Said* Messages::on_arrival(uint64_t event, ServerId at, const Recv& recv) {
    return arrived(event, {{recv.from, {}}, {at, {}}, wavetank::digest_of(recv.message)});
}

const Said* Messages::on_request(uint64_t event, ServerId at, const ClientRequest& request) {
    Said& said = sent(event, {{{}, request.client}, {at, {}}, request.request}, [&] {
        return Said{.kind = SaidKind::Request,
                    .words = words_of_wish(request),
                    .request = request.request,
                    .command = {request.session, request.sequence}};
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

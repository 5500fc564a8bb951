// Remembers what was chosen when a read was requested, and compares it with the answer. Reads are
// answered nearly in the order of the requests, so the search begins at the oldest.
#include "sim/check/safety/reads.h"

#include <algorithm>

#include "core/base/text.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// A server whose disk has failed answers no requests. The oldest ones are dropped at this limit.
constexpr std::size_t kWaitingMax = 16'384;

}  // namespace

void ReadOracle::before_step(const ServerShadow& server, const Observation& now) {
    Waiting read;
    if (const auto* own = std::get_if<Read>(now.input)) {
        read.ticket = own->ticket;
    } else if (const auto* recv = std::get_if<Recv>(now.input)) {
        const auto* asked = std::get_if<ReadIndex>(&recv->message);
        if (asked == nullptr) return;
        read.ticket = asked->context;
        read.from = recv->from;
    } else {
        return;
    }
    Fifo<Waiting>& reads = waiting_[server];
    if (read.from) {
        Waiting* copy = reads.find([&](const Waiting& other) {
            return other.ticket == read.ticket && other.from == read.from;
        });
        if (copy != nullptr) {
            ++copy->copies;
            copy->repeated = true;
            return;
        }
    }
    read.chosen = shadow_.chosen.last_index();
    if (server.memory.role == Role::Leader) {
        read.term = server.memory.term;
        const auto& sent = server.memory.round_sent;
        read.round = sent.term == server.memory.term ? sent.round + 1 : 1;
        const Term committed = shadow_.tree[server.memory.log.find(server.memory.commit)].term;
        read.waits_for = committed == server.memory.term ? read.round : 0;
    }
    if (reads.size() == kWaitingMax) reads.drop_oldest();
    reads.push(read);
}

void ReadOracle::after_step(const ServerShadow& server, const Observation& now) {
    for (const ReadDone& done : now.output->reads) {
        answered(server, {done.ticket, ServerId(), done.ok, done.index, done.by_lease});
    }
    for (const Send& send : now.output->sends) {
        const auto* reply = std::get_if<ReadIndexReply>(&send.message);
        if (reply == nullptr) continue;
        answered(server, {reply->context, send.to, reply->ok, reply->index, reply->by_lease});
    }
}

// Reads that come before the first commit of a term wait for a ReadIndex round that begins after
// that commit.
void ReadOracle::follow_commit(const ServerShadow& leader) {
    if (shadow_.tree[leader.memory.log.find(leader.memory.commit)].term != leader.memory.term)
        return;
    const auto& sent = leader.memory.round_sent;
    const uint64_t next = sent.term == leader.memory.term ? sent.round + 1 : 1;
    waiting_[leader].find([&](Waiting& read) {
        if (read.term == leader.memory.term && read.waits_for == 0) read.waits_for = next;
        return false;
    });
}

ReadOracle::Next ReadOracle::next(const ServerShadow& leader) const {
    const Fifo<Waiting>& reads = waiting_[leader];
    for (std::size_t i = 0; i < reads.size(); ++i) {
        const Waiting& read = reads[i];
        const bool waits = read.waits_for != 0 && !read.repeated;
        if (waits && read.term == leader.memory.term) return {read.ticket, read.waits_for};
    }
    return {};
}

uint64_t ReadOracle::abandoned(const ServerShadow& server, Term term) const {
    const Fifo<Waiting>& reads = waiting_[server];
    for (std::size_t i = 0; i < reads.size(); ++i) {
        if (reads[i].term == term) return reads[i].ticket;
    }
    return 0;
}

std::size_t ReadOracle::waiting_copies(const ServerShadow& server) const {
    const Fifo<Waiting>& reads = waiting_[server];
    std::size_t copies = 0;
    for (std::size_t i = 0; i < reads.size(); ++i) copies += reads[i].copies;
    return copies;
}

void ReadOracle::answered(const ServerShadow& server, const Answer& answer) {
    Fifo<Waiting>& reads = waiting_[server];
    const auto is_it = [&](const Waiting& read) {
        return read.ticket == answer.ticket && read.from == answer.to;
    };
    Waiting* found = reads.find(is_it);
    if (found == nullptr) {
        if (!answer.ok) return;
        findings_.report(kReadIndex,
                         "server {} answers read {} of {} with index {}, but no such read is open",
                         server.id, answer.ticket, server_or(answer.to, "its own"), answer.index);
        return;
    }
    const Waiting read = *found;
    if (--found->copies == 0) (void)reads.take(is_it);
    if (!answer.ok) return;
    if (answer.index < read.chosen) {
        findings_.report(
            kReadIndex,
            {cluster_fact("had committed index {} before the read was requested", read.chosen),
             fact(server.id, "answers the read with the state at index {}", answer.index)},
            "server {} ({}, term {}) answers a read with an old state{}", server.id,
            name_of(server.memory.role), server.memory.term, shadow_.broken_contract());
    }
    // A leader that is removed steps down in the same step in which it answers.
    const LeadershipRecord* leadership = shadow_.leaderships.find(read.term);
    const bool led = leadership != nullptr && leadership->server == server.id;
    if (led && read.term == server.memory.term) {
        judge_leader(server, read, answer);
    } else if (answer.to) {
        findings_.report(kReadIndex,
                         "server {} ({}, term {}) answers read {} of server {}, which it received "
                         "as the leader of term {} (0: not as a leader)",
                         server.id, name_of(server.memory.role), server.memory.term, answer.ticket,
                         answer.to, read.term);
    }
}

void ReadOracle::judge_leader(const ServerShadow& leader, const Waiting& read,
                              const Answer& answer) {
    const EntryId committed = leader.memory.log.find(leader.memory.commit);
    if (shadow_.tree[committed].term != leader.memory.term) {
        findings_.report(kReadIndex,
                         "server {} answers a read before it has committed an entry of its term "
                         "{}, so it may not know all committed entries",
                         leader.id, leader.memory.term);
    }
    if (answer.index > leader.memory.commit) {
        findings_.report(kReadIndex,
                         "server {}, leader of term {}, answers a read with index {}; its commit "
                         "index is {}",
                         leader.id, leader.memory.term, answer.index, leader.memory.commit);
    }
    if (answer.by_lease) {
        judge_lease(leader, answer);
    } else {
        judge_round(leader, read);
    }
}

void ReadOracle::judge_lease(const ServerShadow& leader, const Answer& answer) {
    ++figures_.reads;
    last_lease_read_ = {leader.memory.term, shadow_.now, leader.options.lease_duration};
    const ClockReading& clock = leader.memory.clock_reading;
    if (leader.options.lease_duration.nanos == 0) {
        findings_.report(kLeaseExclusivity,
                         "server {}, leader of term {}, answers a read under a lease, but has none",
                         leader.id, leader.memory.term);
    } else if (leader.memory.lease.term != leader.memory.term || !clock.bounded()) {
        const char* why =
            leader.memory.jumped_in == leader.memory.term
                ? "its clock has jumped, and no entry from after that gives it a new lease"
                : "none of its committed entries gives it a lease";
        findings_.report(kLeaseExclusivity,
                         "server {}, leader of term {}, answers a read under its lease with index "
                         "{}, but {}",
                         leader.id, leader.memory.term, answer.index,
                         clock.bounded() ? why : "the error of its clock is unknown");
    } else if (clock.latest() >= leader.memory.lease.until) {
        const Duration lease = leader.options.lease_duration;
        findings_.report(kLeaseExclusivity,
                         "server {}, leader of term {}, answers a read under its lease of {}, but "
                         "its last committed entry may be {} old (its clock may be wrong by {})",
                         leader.id, leader.memory.term, rounded(lease),
                         rounded(clock.latest() - leader.memory.lease.until + lease),
                         rounded(clock.error));
    }
    for (const auto& [term, choices] : shadow_.choices().items()) {
        if (term <= leader.memory.term) continue;
        findings_.report(kLeaseExclusivity,
                         {cluster_fact("committed the first entry of term {} {} ago", term,
                                       rounded(shadow_.now - choices.first_at)),
                          fact(leader.id, "leads term {} and answers a read under its lease",
                               leader.memory.term)},
                         "server {} answers a read under its lease, although a later leader has "
                         "committed entries{}",
                         leader.id, shadow_.broken_contract());
        return;
    }
}

void ReadOracle::judge_round(const ServerShadow& leader, const Waiting& read) {
    const auto confirmed = [&](const ServerShadow& server) {
        if (server.id == leader.id) return true;
        const uint64_t* answered = server.rounds_answered.find(leader.memory.term);
        return answered != nullptr && *answered >= read.round;
    };
    const auto& before = shadow_.tree[leader.memory.before.configuration].configuration;
    const Configuration& after = shadow_.configuration_of(leader);
    if (shadow_.majority(after, confirmed) || shadow_.majority(before, confirmed)) return;
    findings_.report(
        kReadIndex,
        {fact(leader.id, "was confirmed as leader by {}", shadow_.who(after, confirmed)),
         fact(leader.id, "answers the read")},
        "server {}, leader of term {}, answers a read without asking a majority whether it still "
        "leads",
        leader.id, leader.memory.term);
}

void ReadOracle::committed(ServerShadow& server, const Observation& now) {
    const Choices* choices = shadow_.choices().find(now.current_term);
    if (choices != nullptr && choices->first_at == shadow_.now) {
        judge_first_choice(now.current_term);
        judge_patience(server, now);
    }
    if (now.role != Role::Leader || !now.log->in_memory(now.commit_index)) return;
    const Entry& newest = now.log->entry_at(now.commit_index);
    if (newest.term != now.current_term || !newest.clock().bounded()) return;
    if (!server.memory.gives_lease(newest.term, now.commit_index)) return;
    const Instant appended = now.by_own_clock(newest.clock()).earliest();
    server.memory.lease = {newest.term, appended + server.options.lease_duration};
}

// The limit holds even if no server has a lease, because the newest entry of an earlier leader
// could give one to it. That entry was appended at some time between the two limits that its clock
// reading allows.
void ReadOracle::judge_patience(const ServerShadow& server, const Observation& now) {
    const LeadershipRecord* leadership = shadow_.leaderships.find(now.current_term);
    const Duration lease = server.options.lease_duration;
    if (leadership == nullptr || leadership->server != server.id || lease.nanos == 0) return;
    const LogIndex newest = shadow_.tree[leadership->elected_with].index;
    if (!newest || (newest != now.log->base().index && !now.log->in_memory(newest))) return;
    const ClockReading appended = now.log->base_at(newest).clock;
    if (!appended.bounded() || appended.earliest() + lease <= shadow_.now) return;
    if (!shadow_.broken_contract().empty()) return;
    findings_.report(
        kLeaseExclusivity,
        "server {}, leader of term {}, commits its first entry {} too early: until then an earlier "
        "leader could answer reads under its lease, because of index {}",
        server.id, now.current_term, rounded(appended.earliest() + lease - shadow_.now), newest);
}

void ReadOracle::judge_first_choice(Term term) {
    for (const ServerShadow& server : shadow_.servers()) {
        const bool leads_before = server.memory.role == Role::Leader && server.memory.term < term;
        if (!leads_before || server.memory.lease.term != server.memory.term) continue;
        if (!server.memory.clock_reading.bounded()) continue;
        // What its clock shows now, if it runs at the same rate as true time.
        const Duration passed = shadow_.now - server.memory.clock_read_at;
        const Duration left =
            server.memory.lease.until - (server.memory.clock_reading.latest() + passed);
        if (left.nanos <= 0) continue;
        findings_.report(
            kLeaseExclusivity,
            "the leader of term {} commits its first entry, but server {}, which believes it leads "
            "term {}, could answer reads under its lease for another {}{}",
            term, server.id, server.memory.term, rounded(left), shadow_.broken_contract());
    }
    const auto& read = last_lease_read_;
    if (!read.term || read.term >= term) return;
    const Duration margin = shadow_.now - read.at;
    if (figures_.margin && *figures_.margin <= margin) return;
    figures_.margin = margin;
    const int64_t lease = std::max<int64_t>(read.lease.nanos, 1);
    figures_.drift_ppm =
        margin.nanos / lease * 1'000'000 + margin.nanos % lease * 1'000'000 / lease;
}

}  // namespace wavetank

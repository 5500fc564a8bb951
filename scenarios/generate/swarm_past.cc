// The initial state of the servers in a random setup: empty, or the result of some earlier terms in
// which leaders were elected, replicated entries to some of the others, and were replaced. This
// history follows the rules of Raft, so every state is one that Raft can reach: logs that conflict,
// votes, and entries of which nobody knows whether they are committed (paper figure 7).
#include <algorithm>

#include "scenarios/generate/swarm_parts.h"

namespace wavetank {
namespace {

using Log = std::vector<Term>;

bool up_to_date(const Log& log, const Log& than) {
    const Term last = log.empty() ? Term() : log.back();
    const Term other = than.empty() ? Term() : than.back();
    return last != other ? last > other : log.size() >= than.size();
}

class Past {
 public:
    // `entries` is the range for the number of entries in each term.
    Past(Draws& draws, Draws::Range entries, std::size_t voters, std::size_t members)
        : draws_(draws), entries_(entries), voters_(voters), servers_(members) {}

    void play(Term term) {
        InitialState& leader = servers_[draw("leader", {0, voters_ - 1})];
        if (!elect(leader, term)) return;
        const uint64_t entries = draws_.scaled("past.entries", entries_, ordinal_++);
        leader.log.insert(leader.log.end(), entries, term);
        for (InitialState& server : servers_) {
            const bool hears = &server != &leader && draw("hears", {0, 1}) == 1;
            if (hears) replicate(leader, server);
        }
    }
    const std::vector<InitialState>& servers() const { return servers_; }

 private:
    uint64_t draw(const char* what, Draws::Range range) {
        return draws_.between(std::string("past.") + what, range, ordinal_++);
    }

    // Elects the leader with the votes of a majority, and perhaps of others that received the
    // request in time.
    bool elect(const InitialState& leader, Term term) {
        std::vector<InitialState*> willing;
        for (std::size_t i = 0; i < voters_; ++i) {
            if (up_to_date(leader.log, servers_[i].log)) willing.push_back(&servers_[i]);
        }
        const std::size_t majority = voters_ / 2 + 1;
        if (willing.size() < majority) return false;
        const ServerId id(static_cast<uint32_t>(&leader - servers_.data() + 1));
        std::size_t votes = 1;
        for (InitialState* voter : willing) {
            const bool asked = voter == &leader || votes < majority || draw("asked", {0, 1}) == 1;
            if (!asked) continue;
            voter->hard_state = {.current_term = term, .voted_for = id};
            if (voter != &leader) ++votes;
        }
        return true;
    }

    // AppendEntries up to a random position after the common part of the two logs.
    void replicate(const InitialState& leader, InitialState& server) {
        const auto differ = std::mismatch(leader.log.begin(), leader.log.end(), server.log.begin(),
                                          server.log.end());
        const auto common = static_cast<uint64_t>(differ.first - leader.log.begin());
        const uint64_t upto = draw("upto", {common, leader.log.size()});
        if (upto > common)
            server.log.assign(leader.log.begin(),
                              leader.log.begin() + static_cast<std::ptrdiff_t>(upto));
        const Term term = leader.hard_state.current_term;
        if (server.hard_state.current_term != term) server.hard_state = {.current_term = term};
    }

    Draws& draws_;
    const Draws::Range entries_;
    const std::size_t voters_;
    std::vector<InitialState> servers_;
    uint64_t ordinal_ = 0;
};

// Numbers at which the log soon reaches its next chunk in memory, or at which indexes soon need one
// more bit. If little of the log is kept, the next chunk is more important.
void draw_past_entries(Draws& draws, Setup* setup) {
    const bool high = draws.happens("past.high_indexes", 30);
    const uint64_t border = high ? uint64_t{1} << draws.between("past.index_bits", {31, 32})
                                 : LogChunk::kEntries * draws.between("past.chunks", {1, 3});
    setup->past_entries = border - draws.scaled("past.entries_left", {1, 100});
    if (!draws.happens("past.little_stays", 50)) return;
    setup->options.log_memory_entries = draws.scaled("past.log_memory_entries", {1, 20});
    setup->options.snapshot_trailing_entries = draws.scaled("past.trailing_entries", {1, 100});
}

}  // namespace

void draw_past(Draws& draws, Setup* setup) {
    if (draws.happens("past.snapshot", 40)) draw_past_entries(draws, setup);
    // Terms that soon need more than 31 or 32 bits.
    const bool high = draws.happens("past.high_terms", 8);
    const uint64_t limit = uint64_t{1} << draws.between("past.bits", {31, 32});
    const uint64_t first = high ? limit - draws.scaled("past.terms_left", {1, 30}) : 1;
    const bool logs = draws.happens("past.logs", 20);
    if (!high && !logs) return;

    const std::size_t members =
        setup->members ? Configuration(*setup->members).all().size() : setup->servers;
    // A server without this long log needs whole chunks that the others have only on disk.
    const bool long_logs = draws.happens("past.long_logs", 15);
    if (logs && draws.happens("past.only_on_disk", 40)) {
        setup->options.log_memory_entries = 1;
        setup->options.snapshot_trailing_entries = Options().snapshot_trailing_entries;
    }
    const Draws::Range entries = long_logs ? Draws::Range{200, 400} : Draws::Range{1, 150};
    Past past(draws, entries, setup->members ? setup->members->voters.size() : members, members);
    const uint64_t terms = logs ? draws.between("past.terms", {1, 8}) : 0;
    for (uint64_t i = 0; i < terms; ++i) past.play(Term(first + i));
    uint32_t id = 0;
    for (InitialState server : past.servers()) {
        server.server = ServerId(++id);
        if (!server.hard_state.current_term && high) server.hard_state.current_term = Term(first);
        if (server.hard_state.current_term) setup->initial.push_back(std::move(server));
    }
}

}  // namespace wavetank

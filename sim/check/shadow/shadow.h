// The shadow: the oracles' own copy of the state of the cluster. For each server it has memory and
// disk (server_shadow.h). For the cluster it has the winner of each term, the chosen entries, and
// the result of each applied entry. It is updated only by observations, shares no protocol code
// with the core, and makes no checks itself.
//
// An entry is *chosen* when a leader has committed it by a durable majority. So it may be committed
// on any server from then on.
//
// Data is in arrays by server or by log index. What grows only with elections is in small tables by
// term. So the cost of following a step depends only on what the step changed.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/base/check.h"
#include "core/base/ids.h"
#include "core/base/inlining.h"
#include "core/quorum/configuration.h"
#include "sim/check/shadow/by_pair.h"
#include "sim/check/shadow/by_term.h"
#include "sim/check/shadow/entry_tree.h"
#include "sim/check/shadow/log_shadow.h"
#include "sim/check/shadow/server_shadow.h"
#include "sim/observe/findings.h"

namespace wavetank {

// The servers of a run, and the initial members of the cluster. The other servers wait to be added.
struct Cluster {
    std::vector<ServerId> servers;
    Configuration initial;
    // If true, the scenario may wipe disks of members. Then chosen entries may be lost, and this is
    // not a finding.
    bool beyond_limit = false;
    // The servers begin with a snapshot of the entries up to `last`.
    struct Past {
        LogBase last;
        uint64_t machine_digest = 0;
    };
    std::optional<Past> past = std::nullopt;
    bool depends_on_time = false;  // see Machine
    bool queries_see_time = false;
};

inline bool contains(const std::vector<ServerId>& ids, ServerId id) {
    return std::find(ids.begin(), ids.end(), id) != ids.end();
}
// Requires increasing ids, as in the lists of a configuration.
inline bool contains_sorted(const std::vector<ServerId>& ids, ServerId id) {
    // In most clusters the ids are 1, 2, 3, ...
    const std::size_t guess = id.value() - std::size_t{1};
    if (guess < ids.size() && ids[guess] == id) return true;
    return std::binary_search(ids.begin(), ids.end(), id);
}
inline bool is_member_of(const Configuration& configuration, ServerId id) {
    return contains_sorted(configuration.all(), id);
}
// True for a voter of either half.
inline bool votes_in(const Configuration& configuration, ServerId id) {
    return contains_sorted(configuration.voters(), id) ||
           contains_sorted(configuration.outgoing(), id);
}

// The winner of a term, and its log.
struct LeadershipRecord {
    ServerId server;
    EntryId elected_with;  // the last entry of an earlier term in its log
    EntryId last;          // the last entry of its log in that term
    uint64_t event = 0;    // in which it won
};

// The entries that the leader of a term has chosen.
struct Choices {
    LogIndex upto;
    Instant first_at;  // true time of the first choice
};

// The result of the first server that applied an index.
struct Applied {
    EntryId entry;
    ServerId by;
    bool executed = false;
    uint64_t machine_digest = 0;
    bool in_session = false;  // the session that the entry names is open afterwards
    uint64_t event = 0;
};

class Shadow {
 public:
    explicit Shadow(Cluster cluster);
    bool beyond_limit() const { return beyond_limit_; }
    bool depends_on_time() const { return depends_on_time_; }
    bool queries_see_time() const { return queries_see_time_; }

    // --- Servers ---
    // Requires a server of the cluster.
    ServerShadow& server(ServerId id) {
        ServerShadow* found = find_server(id);
        CHECK(found != nullptr);
        return *found;
    }
    // Null for an unknown id.
    ServerShadow* find_server(ServerId id) {
        // In most clusters the ids are 1, 2, 3, ...
        const std::size_t guess = id.value() - std::size_t{1};
        return guess < numbered_ ? &servers_[guess] : find_by_search(id);
    }
    std::vector<ServerShadow>& servers() { return servers_; }
    // Replaces the memory of a server that starts, and tells the listeners (see SinceStart).
    void start(ServerShadow& server);
    using StartListener = std::function<void(const ServerShadow&)>;
    void tell_starts(StartListener listener) { start_listeners_.push_back(std::move(listener)); }

    // --- Configurations and majorities ---
    // The configuration in force at a server whose log ends with `last`. Empty for a server that
    // waits to be added.
    const Configuration& configuration_at(const ServerShadow& server, EntryId last) const {
        const ConfigurationId id = tree[last].configuration;
        return id || server.memory.knows_initial ? tree[id].configuration : nobody_;
    }
    const Configuration& configuration_of(const ServerShadow& server) const {
        return configuration_at(server, server.memory.log.last());
    }
    // True if the server has got back all that was chosen when its disk was new. Before that it
    // must not vote, because it may have voted with its old disk under the same id.
    bool has_joined(const ServerShadow& server) const {
        const LogIndex owed = server.disk.chosen_when_new;
        return server.memory.log.has(owed, chosen.find(owed));
    }
    // True for a voter. Also true for a voter of the configuration before, while the newest one is
    // not committed: its log may be the only one with the new configuration, and then no other
    // server can win.
    WAVETANK_RARE bool may_win(const ServerShadow& server) const;
    // True if `holds` is true for a majority of each half of the configuration. False if there are
    // no members. Counted here and not by core/quorum, which is under test.
    template <class Holds>
    bool majority(const Configuration& configuration, Holds holds) {
        return half_majority(configuration.voters(), holds) &&
               (!configuration.joint() || half_majority(configuration.outgoing(), holds));
    }
    // For example "{1,3} of {1,2,3}" or "none of {1,2,3}": the voters for which `holds` is true,
    // all voters, and other servers for which it is true.
    template <class Holds>
    WAVETANK_RARE std::string who(const Configuration& configuration, Holds holds) {
        Configuration::Members members;
        Configuration::Members others;
        for (ServerShadow& server : servers_) {
            if (!holds(server)) continue;
            (votes_in(configuration, server.id) ? members : others).voters.push_back(server.id);
        }
        const Configuration voters(
            {.voters = configuration.voters(), .outgoing = configuration.outgoing()});
        const bool none = members.voters.empty();
        return (none ? "none" : Configuration(members).to_string()) + " of " + voters.to_string() +
               (others.voters.empty()
                    ? ""
                    : " (not counting " + Configuration(others).to_string() + ")");
    }

    // --- Leaders and chosen entries ---
    // True if `id` is in the log of the leader of `term`, as it was when it last led.
    bool leader_has(Term term, EntryId id) const;
    // The last index up to which `log` agrees with the chosen entries.
    LogIndex chosen_in(const LogShadow& log) const { return chosen.agreement(log); }
    // The leader of `term` has committed its log up to `upto`, and has counted with
    // `configuration`. Requires that its log has all chosen entries.
    struct Choice {
        Term term;
        LogIndex upto;
        ConfigurationId configuration;
        uint64_t event = 0;
    };
    void choose(const ServerShadow& leader, const Choice& choice);
    // The highest index that was chosen by a leader of a term below `term`.
    LogIndex chosen_before(Term term) const;
    const ByTerm<Choices>& choices() const { return choices_; }
    // For findings: "cluster", "committed entry 7 of term 3", and the event in which that happened.
    WAVETANK_RARE Fact committed(LogIndex index) const;
    // "server 4", "leads term 8 with a log up to entry 75 of term 8".
    WAVETANK_RARE Fact leader_of(Term term) const;
    // The configuration with which the last entry was chosen. A majority of it must keep all chosen
    // entries. It was in force at the leader that chose. Older configurations do not matter after
    // that. A newer one does not matter yet, because nobody has counted a majority with it.
    const Configuration& choosing_configuration() const { return tree[chosen_with_].configuration; }

    // --- Applied entries ---
    // The result of the first server that applied `index`; null if none has.
    const Applied* find_applied(LogIndex index) const {
        const uint64_t place = places_.of(index);
        return place < applied_.size() && applied_[place].by ? &applied_[place] : nullptr;
    }
    // The record for `index`. Requires that the cluster does not begin after `index`.
    Applied& applied_at(LogIndex index);
    // The highest index that any server has applied.
    LogIndex last_applied() const { return places_.index_at(applied_.size() - 1); }

    // Returns " (the scenario broke the contract: ...)" if the error of a clock exceeded the bound
    // that its server was given, or if the clock jumped. Otherwise returns nothing.
    WAVETANK_RARE std::string broken_contract() const;

    EntryTree tree;
    ByTerm<LeadershipRecord> leaderships;
    // By leader and peer: the highest index (prev_log_index + n) that the leader's AppendEntries of
    // `term`, or its snapshots, have reached.
    ByPair<Reached> sent;
    LogShadow chosen;  // the chosen entries
    Instant now;       // true time

 private:
    void begin_after(const Cluster::Past& past);
    WAVETANK_RARE ServerShadow* find_by_search(ServerId id);
    template <class Holds>
    bool half_majority(const std::vector<ServerId>& voters, Holds holds) {
        std::size_t count = 0;
        for (const ServerId id : voters) {
            ServerShadow* voter = find_server(id);
            if (voter != nullptr && holds(*voter)) ++count;
        }
        return count > voters.size() / 2;
    }

    std::vector<ServerShadow> servers_;  // by id, increasing
    std::size_t numbered_ = 0;           // the first so many of them have the ids 1, 2, 3, ...
    std::vector<StartListener> start_listeners_;
    IndexPlaces places_;
    std::vector<Applied> applied_ = {Applied()};  // by place (see IndexPlaces); the first is unused
    ByTerm<Choices> choices_;
    // When the entries were chosen: those of each element in its event.
    struct ChosenUpTo {
        LogIndex index;
        uint64_t event;
    };
    std::vector<ChosenUpTo> chosen_up_to_;
    ConfigurationId chosen_with_;
    const Configuration nobody_;
    bool beyond_limit_ = false;
    bool depends_on_time_ = false;
    bool queries_see_time_ = false;
};

}  // namespace wavetank

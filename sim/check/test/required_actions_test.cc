// The production core passes the oracles of required actions. If a server leaves out one action, or
// refuses one without a reason, there is a finding. The class Liar sits between the cores and the
// oracles, and changes what they see of one server in one step.
#include "sim/check/conformance/required_actions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <map>

#include "sim/check/raft_oracles.h"
#include "sim/check/test/random_cluster.h"

namespace wavetank {
namespace {

class Liar final : public Observer {
 public:
    // Changes a step and its output. Returns true when it has changed something; then it is not
    // called again.
    using Lie = std::function<bool(Observation&, Output&)>;

    Liar(const Cluster& cluster, Lie lie)
        : oracles_(cluster, findings, {.required_actions = false}), lie_(std::move(lie)) {}

    void on_event(uint64_t number, Instant at) override { oracles_.on_event(number, at); }
    void on_start(const Options& options, const Recovered& recovered) override {
        Options shown = options;
        if (shows_options) shows_options(shown);
        oracles_.on_start(shown, recovered);
    }
    void on_crash(ServerId server) override { oracles_.on_crash(server); }
    void on_wiped(ServerId server) override { oracles_.on_wiped(server); }
    void on_write(ServerId server, const Write& write) override {
        oracles_.on_write(server, write);
    }
    void on_step(const Observation& now) override {
        Observation shown = now;
        Output said;
        if (lie_) {
            said = *now.output;
            shown.output = &said;
            if (lie_(shown, said)) lie_ = nullptr;
        }
        oracles_.on_step(shown);
        required_.on_step(shadow(now.server), shown);
    }
    void on_send(ServerId from, const Send& send) override {
        const auto* append = std::get_if<AppendEntries>(&send.message);
        if (hides_entries && append != nullptr && !append->entries.empty()) return;
        oracles_.on_send(from, send);
        if (shadow(from).memory.role != Role::Leader) return;
        required_.on_send(shadow(from), shadow(send.to), send);
    }
    void on_restored(ServerId server, const SnapshotMeta& snapshot, uint64_t digest) override {
        oracles_.on_restored(server, snapshot, digest);
    }
    void on_apply(ServerId server, const AppliedEntry& application) override {
        oracles_.on_apply(server, application);
    }
    void on_match(ServerId leader, ServerId peer, LogIndex match) override {
        oracles_.on_match(leader, peer, match);
        if (shows_match) match = shows_match(match);
        if (!hides_matches) required_.on_match(shadow(leader), shadow(peer), match);
    }
    void on_durable(ServerId server, WriteId upto) override { oracles_.on_durable(server, upto); }

    Findings findings;
    std::function<void(Options&)> shows_options;  // changes what the oracles see of them
    std::function<LogIndex(LogIndex)> shows_match;
    bool hides_entries = false;
    bool hides_matches = false;

 private:
    const ServerShadow& shadow(ServerId id) { return oracles_.safety().shadow().server(id); }

    RaftOracles oracles_;
    RequiredActions required_{oracles_.safety(), findings};
    Lie lie_;
};

Cluster cluster_with(uint32_t servers, uint32_t members) {
    std::vector<ServerId> ids;
    for (uint32_t id = 1; id <= servers; ++id) ids.push_back(ServerId(id));
    return {ids, Configuration::of_voters({ids.begin(), ids.begin() + members})};
}

std::string all_words(const Findings& findings) {
    std::string all;
    for (const Finding& finding : findings.kept()) {
        all += finding.oracle + ": " + finding.message + "\n";
    }
    return all;
}

TEST(RequiredActions, AreDoneByTheProductionCore) {
    Options with_all = tight_options();
    with_all.snapshot_entries = 20;
    with_all.snapshot_trailing_entries = 6;
    with_all.snapshot_piece_bytes = 16;
    with_all.log_memory_entries = 4;
    with_all.follower_reads = with_all.forward_proposals = true;
    with_all.lease_duration = milliseconds(100);
    const std::vector<RandomCluster::Conditions> all_conditions = {
        {},
        {.loss_percent = 0, .repeat_percent = 0, .crash_permille = 0, .isolate_permille = 0},
        {.loss_percent = 20, .repeat_percent = 20, .isolate_permille = 10, .read_percent = 15},
        {.crash_permille = 4, .fail_permille = 5, .isolate_permille = 8, .sync_percent = 5},
        {.transfer_permille = 5, .change_permille = 10, .snapshot_permille = 5},
        {.crash_permille = 10, .change_permille = 20, .clock_error = milliseconds(1)},
    };
    for (const Options& options : {tight_options(), with_all}) {
        for (const RandomCluster::Conditions& conditions : all_conditions) {
            for (uint64_t seed = 1; seed <= 4; ++seed) {
                Liar honest(cluster_with(5, seed % 2 == 0 ? 3 : 5), nullptr);
                RandomCluster cluster(cluster_with(5, seed % 2 == 0 ? 3 : 5), options, seed,
                                      conditions, honest);
                for (int i = 0; i < 100 && honest.findings.empty(); ++i) cluster.run(100);
                ASSERT_TRUE(honest.findings.empty()) << "seed " << seed << "\n"
                                                     << all_words(honest.findings);
            }
        }
    }
}

// Applies `lie`, and expects a finding of `oracle` whose message contains `part`.
void expect_found(Liar::Lie lie, const std::string& oracle, const std::string& part,
                  const Options& options = tight_options()) {
    Liar liar(cluster_with(3, 3), std::move(lie));
    const RandomCluster::Conditions conditions{
        .crash_permille = 1, .isolate_permille = 8, .transfer_permille = 3};
    RandomCluster cluster(cluster_with(3, 3), options, 1, conditions, liar);
    for (int i = 0; i < 1000 && liar.findings.empty(); ++i) cluster.run(100);
    const auto& kept = liar.findings.kept();
    EXPECT_TRUE(std::any_of(kept.begin(), kept.end(),
                            [&](const Finding& finding) {
                                return finding.oracle == oracle &&
                                       finding.message.find(part) != std::string::npos;
                            }))
        << "no finding of \"" << oracle << "\" with \"" << part << "\"; found:\n"
        << all_words(liar.findings);
}

// Removes the first message of this type for which `wanted` is true.
template <class What>
Liar::Lie without(std::function<bool(const Observation&, const What&)> wanted) {
    return [wanted](Observation& now, Output& said) {
        for (std::size_t i = 0; i < said.sends.size(); ++i) {
            const auto* message = std::get_if<What>(&said.sends[i].message);
            if (message == nullptr || !wanted(now, *message)) continue;
            said.sends.erase(said.sends.begin() + static_cast<std::ptrdiff_t>(i));
            return true;
        }
        return false;
    };
}
template <class What>
Liar::Lie changed(std::function<bool(What&)> change) {
    return [change](Observation&, Output& said) {
        for (Send& send : said.sends) {
            auto* message = std::get_if<What>(&send.message);
            if (message != nullptr && change(*message)) return true;
        }
        return false;
    };
}

bool is_leader(const Observation& now) {
    return now.role == Role::Leader;
}

TEST(RequiredActions, AnswersComeAtOnceOrWhenTheyAreDurable) {
    expect_found(without<PreVoteReply>([](const auto&, const auto&) { return true; }), "answers",
                 "does not answer PreVote of server");
    expect_found(
        without<RequestVoteReply>([](const auto&, const auto& reply) { return reply.granted; }),
        "answers", "and its vote is on its disk, but it does not send the");
    const auto later = [](const Observation& now, const AppendEntriesReply& reply) {
        return reply.success && std::holds_alternative<Written>(*now.input);
    };
    expect_found(without<AppendEntriesReply>(later), "answers", "does not acknowledge index");
    expect_found(without<RequestVote>([](const auto&, const auto&) { return true; }), "answers",
                 "does not ask server");
}

TEST(RequiredActions, RefusalsHaveReasons) {
    expect_found(changed<PreVoteReply>(
                     [](PreVoteReply& reply) { return std::exchange(reply.granted, false); }),
                 "refusals", "a pre-vote for term");
    expect_found(changed<AppendEntriesReply>([](AppendEntriesReply& reply) {
                     if (reply.success || !reply.hint_index) return false;
                     reply.hint_index = reply.hint_index.previous();
                     return true;
                 }),
                 "refusals", "with the hint that the logs may agree up to index");
    const auto refuse_proposal = [](Observation&, Output& said) {
        for (ProposeDone& done : said.proposed) {
            if (done.status != ProposeStatus::Accepted) continue;
            done.status = ProposeStatus::Busy;
            return true;
        }
        return false;
    };
    expect_found(refuse_proposal, "refusals", "with \"busy\" without a reason");
    const auto refuse_read = [](Observation& now, Output& said) {
        if (said.reads.empty() || !is_leader(now) || !said.reads[0].ok) return false;
        said.reads[0].ok = false;
        return true;
    };
    expect_found(refuse_read, "refusals", "refuses read");
    const auto refuse_transfer = [](Observation& now, Output& said) {
        const auto* transfer = std::get_if<Transfer>(now.input);
        if (transfer == nullptr || !is_leader(now) || !said.transfers.empty()) return false;
        said.transfers.push_back({transfer->ticket, TransferStatus::Busy});
        return true;
    };
    expect_found(refuse_transfer, "refusals", "without a reason");
}

// What the oracles find if `lie` changes steps of a cluster without faults, after its first second,
// and before the timer of the server is due.
std::string found_without_faults(uint32_t servers, const Liar::Lie& lie) {
    std::map<ServerId, Instant> deadlines;
    Liar liar(cluster_with(servers, 3), [&](Observation& now, Output& said) {
        const bool on_time = now.clock.local < std::exchange(deadlines[now.server], said.deadline);
        return on_time && Instant{} + seconds(1) < now.clock.local && lie(now, said);
    });
    Options options = tight_options();
    options.catch_up_rounds_max = 1;
    const RandomCluster::Conditions conditions{
        .loss_percent = 0, .repeat_percent = 0, .crash_permille = 0, .isolate_permille = 0};
    RandomCluster cluster(cluster_with(servers, 3), options, 1, conditions, liar);
    for (int i = 0; i < 100 && liar.findings.empty(); ++i) cluster.run(100);
    cluster.run(2000);
    return all_words(liar.findings);
}

// Changes the first AppendEntries for which `change` returns true.
template <class Change>
Liar::Lie with_append(Change change) {
    return [change](Observation&, Output& said) {
        for (std::size_t i = 0; i < said.sends.size(); ++i) {
            auto* append = std::get_if<AppendEntries>(&said.sends[i].message);
            if (append != nullptr && change(said.sends, i, *append)) return true;
        }
        return false;
    };
}

TEST(RequiredActions, ALeaderUsesItsWindowAndItsMessages) {
    using Sends = std::vector<Send>;
    const auto holds_back = [](Sends& sends, std::size_t i, const AppendEntries& append) {
        if (append.entries.empty() || !append.acknowledged) return false;
        sends.erase(sends.begin() + static_cast<std::ptrdiff_t>(i));
        return true;
    };
    expect_found(with_append(holds_back), "replication flow", "are unanswered");
    const auto sends_one = [](Sends&, std::size_t, AppendEntries& append) {
        if (append.entries.size() < 2) return false;
        append.entries =
            EntryRange::of(append.entries.first_index(), std::vector<Entry>{append.entries[0]});
        return true;
    };
    expect_found(with_append(sends_one), "replication flow", "would fit");
    const auto goes_back = [](Sends&, std::size_t, AppendEntries& append) {
        if (append.prev_log_index < LogIndex(5)) return false;
        append.prev_log_index = append.prev_log_index.previous();
        return true;
    };
    expect_found(with_append(goes_back), "replication flow", "by the answers");
}

TEST(RequiredActions, ALeaderFillsItsMessagesFromTheDiskToo) {
    Options little_memory = tight_options();
    little_memory.log_memory_bytes = 16;
    const auto reads_one = [](std::vector<Send>& sends, std::size_t i, const AppendEntries&) {
        return sends[i].entries_to_fetch > 1 && std::exchange(sends[i].entries_to_fetch, 1) > 1;
    };
    expect_found(with_append(reads_one), "replication flow", "would fit", little_memory);
}

TEST(RequiredActions, BroadcastsNeedAReason) {
    const auto repeats = [](std::vector<Send>& sends, std::size_t i, const AppendEntries& append) {
        if (!append.entries.empty()) return false;
        sends.insert(sends.begin() + static_cast<std::ptrdiff_t>(i), Send(sends[i]));
        return true;
    };
    expect_found(with_append(repeats), "broadcasts", "without entries or news");
    const auto begins_round = [](std::vector<Send>&, std::size_t, AppendEntries& append) {
        return ++append.round > 0;
    };
    expect_found(with_append(begins_round), "broadcasts", "no read has come");
}

TEST(RequiredActions, AServerAppliesAllThatItCan) {
    const auto applies_less = [](Observation& now, Output& said) {
        if (said.apply_upto < said.apply_from) return false;
        now.last_applied = said.apply_upto = said.apply_upto.previous();
        return true;
    };
    expect_found(applies_less, "applying", "only up to");
}

// The oracles skip much of a step that changes nothing. Here that is the defect.
TEST(RequiredActions, AStepWithoutAChangeMayLeaveWorkUndone) {
    std::map<ServerId, std::pair<LogIndex, LogIndex>> before;  // commit index, last applied
    const auto applies_nothing = [&](Observation& now, Output& output) {
        const auto [commit, applied] =
            std::exchange(before[now.server], {now.commit_index, now.last_applied});
        if (!std::holds_alternative<Written>(*now.input) || output.write.id || output.any ||
            now.commit_index != commit || now.last_applied <= applied) {
            return false;
        }
        now.last_applied = output.apply_upto = applied;
        output.more_to_apply = false;
        return true;
    };
    expect_found(applies_nothing, "applying", "although it is committed and on its disk");
}

TEST(RequiredActions, ASnapshotIsFinishedAndWritten) {
    Options options = tight_options();
    options.snapshot_entries = 20;
    options.snapshot_piece_bytes = 16;
    const auto saves_no_more = [](Observation&, Output& output) {
        if (output.slice_wanted && output.slice_wanted->offset > 0) output.slice_wanted.reset();
        return false;
    };
    expect_found(saves_no_more, "disk work", "does not go on with its snapshot", options);
    const auto writes_none = [](Observation& now, Output& output) {
        if (!now.last_applied || !output.write.id) return false;
        now.snapshot = now.last_applied;
        return true;
    };
    expect_found(writes_none, "disk work", "does not write its snapshot");
}

TEST(RequiredActions, AnExceptionNeedsItsReason) {
    const auto calls_it_damaged = [](Observation& now, Output& said) {
        if (!std::holds_alternative<Recv>(*now.input)) return false;
        said.add(Refused{std::get<Recv>(*now.input).from, RefuseReason::Corrupt});
        return true;
    };
    expect_found(calls_it_damaged, "refusals", "which is intact");
    const auto claims_two_voters = [](Observation&, Output& said) {
        auto* asked = said.sends.empty() ? nullptr : std::get_if<PreVote>(&said.sends[0].message);
        if (asked != nullptr) asked->two_voters = true;
        return asked != nullptr;
    };
    expect_found(claims_two_voters, "answers", "one of two voters");
}

TEST(RequiredActions, PreVotesAreEarned) {
    for (const Role role : {Role::Follower, Role::Leader}) {
        Input input;
        const auto grant = [&](Observation& now, Output& said) {
            const auto* recv = std::get_if<Recv>(now.input);
            if (recv == nullptr || now.role != role) return false;
            // Not the leader.
            const ServerId from =
                is_leader(now) ? recv->from : ServerId(6 - recv->from.value() - now.server.value());
            const Term next = now.current_term.next();
            input = Recv{from, PreVote{next, LogIndex(1'000'000), now.current_term}};
            now.input = &input;
            said.sends.emplace_back(from, PreVoteReply{now.current_term, next, true});
            return true;
        };
        const std::string found = found_without_faults(3, grant);
        EXPECT_NE(found.find("a pre-vote for term"), std::string::npos) << found;
    }
}

TEST(RequiredActions, ALeaderWithAMajorityStays) {
    Input input;
    const auto give_way = [&input](Observation& now, Output& said) {
        const auto* recv = std::get_if<Recv>(now.input);
        if (recv == nullptr || !is_leader(now)) return false;
        const Term next = now.current_term.next();
        input = Recv{recv->from, RequestVote{next, LogIndex(1'000'000), now.current_term}};
        said.events.push_back(SteppedDown{now.current_term, StepDownReason::HigherTerm});
        said.events.push_back(BecameFollower{next, ServerId()});
        now.input = &input;
        now.current_term = next;
        now.role = Role::Follower;
        return true;
    };
    const std::string found = found_without_faults(3, give_way);
    EXPECT_NE(found.find("although a majority answers it"), std::string::npos) << found;
}

TEST(RequiredActions, AChangeDoesNotWaitForANewVoterThatIsGone) {
    Input input;
    const auto add_server_4 = [&input](Observation& now, Output&) {
        if (!is_leader(now) || !std::holds_alternative<Written>(*now.input)) return false;
        const Configuration::Members four =
            Configuration::of_voters({ServerId(1), ServerId(2), ServerId(3), ServerId(4)})
                .members();
        input = ChangeMembers{1, four};
        now.input = &input;
        return true;
    };
    const std::string found = found_without_faults(4, add_server_4);
    EXPECT_NE(found.find("does not end the membership change"), std::string::npos) << found;
}

TEST(RequiredActions, ALeaderChoosesASuccessorThatAnswers) {
    const Input nothing = Wake{};
    const Input transfer = Transfer{1, ServerId()};
    // The oracles see no answer of server `silent`, and the leader chooses that one.
    const auto choose = [&](Observation& now, Output& said) {
        if (!is_leader(now)) return false;
        const ServerId silent(now.server == ServerId(3) ? 2U : 3U);
        const auto* recv = std::get_if<Recv>(now.input);
        if (recv != nullptr && recv->from == silent) now.input = &nothing;
        const bool chooses = std::holds_alternative<Written>(*now.input) &&
                             Instant{} + milliseconds(1500) < now.clock.local;
        if (!chooses) return false;
        now.input = &transfer;
        said.sends.emplace_back(silent, TimeoutNow{now.current_term});
        return true;
    };
    const std::string found = found_without_faults(3, choose);
    EXPECT_NE(found.find("as its successor, which does not answer"), std::string::npos) << found;
}

TEST(RequiredActions, LeadersCommitAndReplicate) {
    std::map<ServerId, LogIndex> before;
    const auto hold_back = [&before](Observation& now, Output& said) {
        const LogIndex last = std::exchange(before[now.server], now.commit_index);
        if (!is_leader(now) || !last || now.commit_index == last) return false;
        now.commit_index = now.last_applied = last;
        said.events.clear();
        said.outcomes.clear();
        return true;
    };
    expect_found(hold_back, "leader's work", "but its commit index stays");

    // Followers say that they have no vote, and are counted nevertheless.
    Input input;
    const auto no_votes = [&input](Observation& now, Output&) {
        const auto* recv = std::get_if<Recv>(now.input);
        if (recv == nullptr || !std::holds_alternative<AppendEntriesReply>(recv->message)) {
            return false;
        }
        input = *now.input;
        std::get<AppendEntriesReply>(std::get<Recv>(input).message).no_vote = 1;
        now.input = &input;
        return false;
    };
    expect_found(no_votes, "commit rule", "a majority of servers that have a vote");

    Liar liar(cluster_with(3, 3), nullptr);
    liar.hides_entries = true;
    RandomCluster cluster(cluster_with(3, 3), tight_options(), 1, {}, liar);
    for (int i = 0; i < 1000 && liar.findings.empty(); ++i) cluster.run(1);
    EXPECT_NE(all_words(liar.findings).find("but sends nothing more to server"), std::string::npos)
        << all_words(liar.findings);
}

TEST(RequiredActions, AMatchIndexFallsOnlyWhenThePeerHasNoVote) {
    for (const LogIndex lower : {LogIndex(), LogIndex(1)}) {
        Liar liar(cluster_with(3, 3), nullptr);
        liar.shows_match = [lower, answers = 0](LogIndex match) mutable {
            return match > LogIndex(2) && ++answers == 10 ? lower : match;
        };
        RandomCluster cluster(cluster_with(3, 3), tight_options(), 1, {}, liar);
        for (int i = 0; i < 3000 && liar.findings.empty(); ++i) cluster.run(1);
        EXPECT_THAT(all_words(liar.findings), testing::HasSubstr("lowers the match index"));
    }
}

// What `liar` finds while the members of five servers change.
std::string found_during_changes(Liar& liar) {
    RandomCluster cluster(cluster_with(5, 3), tight_options(), 1, {.change_permille = 20}, liar);
    for (int i = 0; i < 300; ++i) cluster.run(100);
    return all_words(liar.findings);
}

TEST(RequiredActions, NewVotersAnswerAndHaveCaughtUp) {
    Liar liar(cluster_with(5, 3), nullptr);
    liar.hides_matches = true;
    const std::string found = found_during_changes(liar);
    EXPECT_NE(found.find("have a vote and have answered"), std::string::npos) << found;
    EXPECT_NE(found.find("which has not caught up: it lacks entry"), std::string::npos) << found;
}

TEST(RequiredActions, LeadersAppendNothingWithoutAReason) {
    Input input;
    const auto all_vote = [&input](Observation& now, Output&) {
        const auto* recv = std::get_if<Recv>(now.input);
        if (recv == nullptr || !std::holds_alternative<AppendEntriesReply>(recv->message)) {
            return false;
        }
        input = *now.input;
        std::get<AppendEntriesReply>(std::get<Recv>(input).message).no_vote = 0;
        now.input = &input;
        return false;
    };
    Liar liar(cluster_with(5, 3), all_vote);
    const std::string found = found_during_changes(liar);
    EXPECT_NE(found.find("without a command or a reason"), std::string::npos) << found;
}

TEST(RequiredActions, LeadersStepDownForAReason) {
    const auto step_down = [](Observation& now, Output& said) {
        if (!is_leader(now) || !std::holds_alternative<Wake>(*now.input) || !said.events.empty()) {
            return false;
        }
        said.events.push_back(SteppedDown{now.current_term, StepDownReason::QuorumLost});
        said.events.push_back(BecameFollower{now.current_term, ServerId()});
        now.role = Role::Follower;
        return true;
    };
    expect_found(step_down, "quorum check", "because no majority answers, but a majority");
}

TEST(RequiredActions, ARemovedLeaderGivesUpWhatIsOpen) {
    const auto leave = [](Observation& now, Output& said) {
        const bool open = now.commit_index && now.log->last_index() > now.commit_index;
        if (!is_leader(now) || !open || !std::holds_alternative<Wake>(*now.input)) return false;
        said.events.push_back(SteppedDown{now.current_term, StepDownReason::Removed});
        said.events.push_back(BecameFollower{now.current_term, ServerId()});
        now.role = Role::Follower;
        return true;
    };
    expect_found(leave, "answers", "does not report an unknown result for");
}

TEST(RequiredActions, TimersAreKept) {
    const auto oversleep = [](Role role) {
        return [role](Observation& now, Output& said) {
            if (now.role != role) return false;
            said.deadline = Instant::never();
            return true;
        };
    };
    expect_found(oversleep(Role::Follower), "election timeout", "its timer is not set");
    expect_found(oversleep(Role::Leader), "heartbeats", "has a timer that is not set");
    const auto heartbeat = [](const Observation& now, const AppendEntries&) {
        return is_leader(now) && std::holds_alternative<Wake>(*now.input);
    };
    expect_found(without<AppendEntries>(heartbeat), "heartbeats", "sends no heartbeat to server");
    const auto campaign = [](Observation& now, Output& said) {
        const auto* recv = std::get_if<Recv>(now.input);
        const bool heard = recv != nullptr && now.role == Role::Follower &&
                           std::holds_alternative<AppendEntries>(recv->message);
        if (!heard || !said.events.empty()) return false;
        said.events.push_back(BecamePreCandidate{now.current_term});
        now.role = Role::PreCandidate;
        return true;
    };
    expect_found(campaign, "election timeout", "; it must wait at least ");
    const auto always_the_same = [](Observation& now, Output& said) {
        const auto* recv = std::get_if<Recv>(now.input);
        const bool heard = recv != nullptr && now.role == Role::Follower &&
                           std::holds_alternative<AppendEntries>(recv->message);
        if (heard) said.deadline = now.clock.local + milliseconds(200);
        return false;
    };
    expect_found(always_the_same, "election timeout",
                 "has chosen the same random election timeout");
}

// What the oracles find in a cluster with slow disks, if they take its burst for `shown_bytes`.
std::string found_with_burst(const Options& options, uint64_t shown_bytes, uint64_t sync_percent) {
    const RandomCluster::Conditions conditions{.propose_percent = 40, .sync_percent = sync_percent};
    std::string words;
    for (uint64_t seed = 1; seed <= 5; ++seed) {
        Liar liar(cluster_with(3, 3), nullptr);
        liar.shows_options = [=](Options& shown) { shown.sizes.burst_bytes = shown_bytes; };
        RandomCluster cluster(cluster_with(3, 3), options, seed, conditions, liar);
        for (int i = 0; i < 200 && liar.findings.empty(); ++i) cluster.run(100);
        words += all_words(liar.findings);
    }
    return words;
}

TEST(RequiredActions, ALeaderAcceptsNoMoreThanABurst) {
    Options options;
    options.sizes.burst_bytes = 640;
    EXPECT_EQ(found_with_burst(options, 640, 5), "");
    EXPECT_THAT(found_with_burst(options, 320, 5), testing::HasSubstr("may accept 320 more"));
}

TEST(RequiredActions, ALeaderWithAnOldBacklogAcceptsLess) {
    Options options = tight_options();
    options.sizes.burst_bytes = 16'000;
    EXPECT_EQ(found_with_burst(options, 16'000, 2), "");
    EXPECT_THAT(found_with_burst(options, 8000, 2), testing::HasSubstr("may accept 500 more"));
}

// All servers have priority 0, so none hands over. The oracles are told that server 3 may lead, and
// that each other leader asks it `attempts` times.
std::string found_in_interim(uint64_t attempts) {
    std::map<Term, uint64_t> asked;
    Liar liar(cluster_with(3, 3), [&](Observation& now, Output& said) {
        if (is_leader(now) && now.server != ServerId(3) && asked[now.current_term]++ < attempts)
            said.sends.push_back({ServerId(3), TimeoutNow{now.current_term}});
        return false;
    });
    liar.shows_options = [](Options& shown) { shown.priority = shown.id == ServerId(3) ? 1 : 0; };
    Options options = tight_options();
    options.priority = 0;
    const RandomCluster::Conditions conditions{.propose_percent = 0, .read_percent = 0};
    RandomCluster cluster(cluster_with(3, 3), options, 1, conditions, liar);
    cluster.run(30'000);
    return all_words(liar.findings);
}

TEST(RequiredActions, AnInterimLeaderHandsOverAgain) {
    EXPECT_THAT(found_in_interim(1), testing::HasSubstr("whole log and has answered for"));
    EXPECT_THAT(found_in_interim(UINT64_MAX), testing::Not(testing::HasSubstr("hand over")));
}

}  // namespace
}  // namespace wavetank

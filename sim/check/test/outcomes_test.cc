// Tests of outcome truth. The known bugs named here are in scenarios/bugs.
#include "sim/check/safety/outcomes.h"

#include "sim/check/test/story.h"

namespace wavetank {
namespace {

// Three servers; server 1 leads term 1 and has committed index 1.
struct Outcomes : Story {
    Outcomes() : Story(3) { begin(*this); }
    // A proposal of `command`, which the server answers with `status`. If the status is Accepted,
    // the entry is appended, unless `lie` is true.
    void propose(uint32_t id, uint64_t ticket, ProposeStatus status, bool lie = false) {
        const Payload command = Payload::copy_of("command");
        Output output;
        output.proposed.push_back({ticket, status, server(id).log.last_index().next()});
        if (status == ProposeStatus::Accepted && !lie) {
            server(id).log.append(entry(server(id).term.value(), "command"));
            write(id, entries(id, server(id).log.last_index().value()));
        }
        answer(id, output, Propose{ticket, std::span(&command, 1)});
        sync(id);
    }
    void ended(uint32_t id, uint64_t ticket, OutcomeKind kind, uint64_t index) {
        Output output;
        output.outcomes.push_back({ticket, kind, LogIndex(index)});
        answer(id, output);
    }
    void commit_2() {
        replicate(1, 2, 2, 2);
        commit(1, 2);
    }
};

TEST(OutcomeTruth, CommittedIsAccepted) {
    Outcomes story;
    story.propose(1, 7, ProposeStatus::Accepted);
    story.commit_2();
    story.ended(1, 7, OutcomeKind::Committed, 2);
    story.expect_clean();
}

TEST(OutcomeTruth, AcceptedMeansAppended) {
    Outcomes story;
    story.propose(1, 7, ProposeStatus::Accepted, true);
    story.expect("outcome truth",
                 "server 1 (leader, term 1) reports that it has appended proposal 7 from index 2 "
                 "on, but its log has nothing there");
}

TEST(OutcomeTruth, CommittedMeansChosen) {  // known bug C13
    Outcomes story;
    story.propose(1, 7, ProposeStatus::Accepted);
    story.ended(1, 7, OutcomeKind::Committed, 2);
    story.expect("outcome truth", "reports that proposal 7 is committed at index 2");
}

TEST(OutcomeTruth, CommittedIsThisVeryProposal) {  // known bug X05
    Outcomes story;
    story.propose(1, 7, ProposeStatus::Accepted);
    story.elect(2, 2, {3});
    story.replicate(2, 3, 2, 2);
    story.commit(2, 2);
    story.ended(1, 7, OutcomeKind::Committed, 2);
    story.expect("outcome truth", "is committed at index 2");
}

TEST(OutcomeTruth, LostMeansReplaced) {  // known bug X07
    Outcomes story;
    story.propose(1, 7, ProposeStatus::Accepted);
    story.ended(1, 7, OutcomeKind::Lost, 2);
    story.expect("outcome truth", "reports that another entry has replaced proposal 7 at index 2");

    Outcomes second;
    second.propose(1, 7, ProposeStatus::Accepted);
    second.commit_2();
    second.ended(1, 7, OutcomeKind::Lost, 2);
    second.expect("outcome truth", "committed this proposal at index 2");

    Outcomes third;
    third.propose(1, 7, ProposeStatus::Accepted);
    third.elect(2, 2, {3});
    third.replicate(2, 3, 2, 2);
    third.commit(2, 2);
    third.ended(1, 7, OutcomeKind::Lost, 2);
    third.expect_clean();
}

TEST(OutcomeTruth, ForwardedIsJudgedByTheCommand) {
    Outcomes story;
    story.propose(3, 7, ProposeStatus::Forwarded);
    story.append(1, Story::entry(1, "command"));
    story.commit_2();
    story.ended(3, 7, OutcomeKind::Committed, 2);
    story.expect_clean();
    story.propose(3, 8, ProposeStatus::Forwarded);
    story.ended(3, 8, OutcomeKind::Committed, 1);
    story.expect("outcome truth", "server 3 reports that proposal 8 is committed at index 1");
}

TEST(OutcomeTruth, UnknownIsWhatTheServerCannotKnow) {
    Outcomes story;
    story.propose(3, 7, ProposeStatus::Forwarded);
    story.ended(3, 7, OutcomeKind::Unknown, 0);
    story.expect_clean();
    story.propose(1, 8, ProposeStatus::Accepted);
    story.ended(1, 8, OutcomeKind::Unknown, 0);
    story.expect("outcome truth",
                 "1 reports an unknown result for proposal 8, but has it at index 2");
}

TEST(OutcomeTruth, ToldOnce) {
    Outcomes story;
    story.propose(1, 7, ProposeStatus::Accepted);
    story.commit_2();
    story.ended(1, 7, OutcomeKind::Committed, 2);
    story.expect_clean();
    story.ended(1, 7, OutcomeKind::Unknown, 0);
    story.expect("outcome truth", "server 1 reports a result for proposal 7, which is not open");
}

TEST(OutcomeTruth, AChangeIsDoneWhenItsMembersAreCommitted) {
    Outcomes story;
    const Configuration learner(Configuration::Members{
        .voters = Story::ids({1, 2, 3}), .outgoing = {}, .learners = Story::ids({4})});
    story.step(1, {}, ChangeMembers{7, learner.members()});
    story.append(1, Story::entry(1, learner));
    story.replicate(1, 2, 2, 2);
    story.expect_clean();
    Output output;
    output.changes.push_back({7, ChangeStatus::Done});
    story.answer(1, output);
    story.expect("outcome truth",
                 "server 1 reports that membership change 7 to {1,2,3} learners {4} is done, but "
                 "{1,2,3} is committed");

    Outcomes second;
    second.step(1, {}, ChangeMembers{7, learner.members()});
    second.append(1, Story::entry(1, learner));
    second.commit_2();
    second.answer(1, output);
    second.expect_clean();
    second.answer(1, output);
    second.expect("outcome truth", "a result for membership change 7, which is not open");
}

TEST(OutcomeTruth, AChangeHasAnEffectOnceItsEntryIsAppended) {
    const Configuration learner(Configuration::Members{
        .voters = Story::ids({1, 2, 3}), .outgoing = {}, .learners = Story::ids({4})});
    Output output;
    output.changes.push_back({7, ChangeStatus::Busy});
    Outcomes refused;
    refused.step(1, {}, ChangeMembers{7, learner.members()});
    refused.answer(1, output);
    refused.expect_clean();

    Outcomes begun;
    begun.step(1, {}, ChangeMembers{7, learner.members()});
    begun.append(1, Story::entry(1, learner));
    begun.answer(1, output);
    begun.expect("outcome truth", "change 7 had no effect, but it has appended {1,2,3} learners");
}

TEST(OutcomeTruth, ATransferIsDoneWhenTheLeaderLeadsNoMore) {
    Outcomes story;
    Output output;
    output.transfers.push_back({7, TransferStatus::TimedOut});
    story.answer(1, output);
    story.expect_clean();
    output.transfers = {{8, TransferStatus::Done}};
    story.answer(1, output);
    story.expect("outcome truth",
                 "server 1 reports for transfer 8 that it no longer leads, but it leads");
}

}  // namespace
}  // namespace wavetank

// Combines each step with the state before it, and passes both to the oracles.
#include "sim/check/conformance/required_actions.h"

namespace wavetank {

RequiredActions::RequiredActions(SafetyOracles& oracles, Findings& findings)
    : oracles_(oracles),
      shadow_(oracles.shadow()),
      slow_votes_(shadow_),
      leaders_(shadow_, findings),
      answers_(shadow_, findings, leaders_),
      timers_(shadow_, findings),
      admission_(shadow_, findings, leaders_),
      requests_(shadow_, findings, oracles.executed()),
      status_(shadow_, findings, &leaders_),
      flow_(shadow_, findings),
      broadcasts_(shadow_, findings, leaders_),
      local_work_(shadow_, findings),
      arrivals_(shadow_, findings) {}

void RequiredActions::on_step(const ServerShadow& server, const Observation& now) {
    // A server that crashes in this step completes only a part of it.
    dying_ = now.dies ? now.server : ServerId();
    if (now.dies) {
        requests_.on_dying(now.server);
        return;
    }
    requests_.on_step(server, now);
    if (server.abandoned) return;
    if (server.memory.write_failed) {
        admission_.judge_failed(now);
        return;
    }
    const Instant wanted = now.output->deadline;
    const bool wakes = wanted != Instant::never();
    const Instant deadline = wakes ? wanted + (server.memory.local_time - now.clock.local) : wanted;
    ServerStep step{.now = now,
                    .server = server,
                    .deadline = now.drained() ? deadline : Instant{INT64_MIN / 2}};
    step.slack = slow_votes_.slack_after(step);
    answers_.on_step(step);
    const std::size_t proposals = oracles_.open_proposals(server);
    if ((step.handled || now.part == StepPart::Drain) && admission_.has_work(step)) {
        const bool answers_reads = !now.output->reads.empty();
        admission_.on_step(step, {.proposals = proposals,
                                  .reads = answers_reads ? oracles_.waiting_reads(server) : 0});
    }
    if (step.received<ReadIndex>() != nullptr) {
        admission_.judge_read_of_follower(step, oracles_.waiting_reads(server));
    }
    admission_.follow_removal(step, proposals);
    if (proposals > 0 && now.commit_index > step.before.commit) {
        admission_.judge_overdue(step, oracles_.overdue_proposal(server));
    }
    if (now.role == Role::Leader) broadcasts_.on_step(step);
    leaders_.on_step(step);
    if (oracles_.reads().waiting(server) > 0) judge_reads(step);
    timers_.on_step(step, admission_.forwards(server));
    local_work_.on_step(step);
    arrivals_.on_step(step);
    if (now.role == Role::Leader) flow_.on_step(step, local_work_.may_be_saving(server));
}

void RequiredActions::judge_reads(const ServerStep& step) {
    ReadOracle& reads = oracles_.reads();
    const bool same_members = step.server.memory.before.configuration ==
                              shadow_.tree[step.server.memory.log.last()].configuration;
    uint64_t ticket = 0;
    if (step.leads_on) reads.follow_commit(step.server);
    if (step.leads_on && same_members && step.now.drained()) {
        const ReadOracle::Next next = reads.next(step.server);
        if (next.ticket != 0 && leaders_.is_confirmed(step.server, next.round)) {
            ticket = next.ticket;
        }
    } else if (step.before.role == Role::Leader && !step.leads_on) {
        ticket = reads.abandoned(step.server, step.before.term);
    }
    if (ticket != 0) admission_.report_read(step, ticket);
}

void RequiredActions::on_send(const ServerShadow& from, const ServerShadow& to, const Send& send) {
    if (from.id != dying_) leaders_.on_send(from, to, send);
}

void RequiredActions::on_match(const ServerShadow& leader, const ServerShadow& peer,
                               LogIndex match) {
    leaders_.on_match(leader, peer, match);
}

}  // namespace wavetank

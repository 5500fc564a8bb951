// Checks refusals, and questions that a follower has forwarded. Most steps have neither.
#include "sim/check/conformance/admission.h"

#include <algorithm>

#include "core/base/text.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

bool hears_a_leader(const ServerStep& step) {
    const MemoryShadow& memory = step.server.memory;
    const auto& heard = memory.heard_leader;
    return step.now.role == Role::Follower && heard.term && heard.term == step.now.current_term &&
           memory.local_time - heard.at < step.server.options.election_timeout_min;
}

}  // namespace

void AdmissionOracle::on_step(const ServerStep& step, const Waiting& waiting) {
    for (const ProposeDone& done : step.now.output->proposed) {
        judge_proposal(step, done, waiting.proposals);
    }
    for (const ReadDone& done : step.now.output->reads) judge_read(step, done, waiting.reads);
    std::vector<PassedOn>& passed_on = servers_[step.server].passed_on;
    if (asks(step) && step.now.role != Role::Leader) note_passed_on(step, passed_on);
    if (!passed_on.empty()) judge_passed_on(step, passed_on);
}

void AdmissionOracle::note_passed_on(const ServerStep& step, std::vector<PassedOn>& passed_on) {
    const Options& options = step.server.options;
    for (const Send& send : step.now.output->sends) {
        const auto* forwarded = std::get_if<ForwardProposal>(&send.message);
        const auto* propose = std::get_if<Propose>(step.now.input);
        if (forwarded != nullptr && propose != nullptr) {
            passed_on.push_back({propose->ticket, forwarded->context, step.now.current_term,
                                 step.server.memory.local_time + options.election_timeout_max,
                                 propose->commands.size(), LogIndex()});
        }
        const auto* asked = std::get_if<ReadIndex>(&send.message);
        const auto* read = std::get_if<Read>(step.now.input);
        if (asked != nullptr && read != nullptr) {
            passed_on.push_back({read->ticket, asked->context, step.now.current_term,
                                 step.server.memory.local_time + options.election_timeout_min, 0,
                                 LogIndex()});
        }
    }
}

// True if the server must know the outcome of `question` by now, and report it in this step.
bool AdmissionOracle::is_over(const ServerStep& step, PassedOn& question) {
    if (const auto* reply = step.received<ForwardProposalReply>()) {
        if (reply->context == question.context && !question.last) {
            if (!reply->accepted) return true;
            question.last = reply->index.plus(question.commands).previous();
        }
    } else if (const auto* index = step.received<ReadIndexReply>()) {
        if (index->context == question.context) return true;
    }
    if (question.last) return question.last <= step.now.commit_index;
    if (step.now.current_term != question.term) return true;  // the leader no longer leads
    return (step.woken() && step.server.memory.local_time >= question.give_up) ||
           step.deadline > question.give_up;
}

// The server gives up `question` in this step.
void AdmissionOracle::judge_end(const ServerStep& step, const PassedOn& question) {
    const auto* proposal = step.received<ForwardProposalReply>();
    const auto* read = step.received<ReadIndexReply>();
    const bool answered = (proposal != nullptr && proposal->context == question.context) ||
                          (read != nullptr && read->context == question.context && !read->ok);
    const Instant now = step.server.memory.local_time;
    if (now >= question.give_up && !question.last) {
        servers_[step.server].may_refuse_until =
            now + step.server.options.election_timeout_max * kTimeoutsWithFewForwards;
    }
    if (answered || question.last || now >= question.give_up || !step.only_commit_events) return;
    findings_.report(
        kRefusals, "server {} (term {}) gives up {} {} {} too early; its leader has not refused it",
        step.server.id, step.now.current_term, question.commands > 0 ? "proposal" : "read",
        question.ticket, rounded(question.give_up - now));
}

void AdmissionOracle::judge_read_of_follower(const ServerStep& step, std::size_t waiting) {
    const ReadIndex& asked = *step.received<ReadIndex>();
    const auto refuses = [&](const ReadIndexReply& r) {
        return r.context == asked.context && !r.ok;
    };
    if (!step.leads_on || step.server.options.priority == 0 ||
        asked.term != step.now.current_term || waiting >= step.server.options.pending_reads_max ||
        step.sent<ReadIndexReply>(step.recv->from, refuses) == nullptr) {
        return;
    }
    findings_.report(kRefusals,
                     "server {}, leader of term {}, refuses a read of server {}, although only {} "
                     "reads wait",
                     step.server.id, step.now.current_term, step.recv->from, uint64_t{waiting});
}

void AdmissionOracle::judge_passed_on(const ServerStep& step, std::vector<PassedOn>& passed_on) {
    const Output& output = *step.now.output;
    std::erase_if(passed_on, [&](const PassedOn& question) {
        const auto ended = [&](const auto& what) { return what.ticket == question.ticket; };
        const auto outcome = std::find_if(output.outcomes.begin(), output.outcomes.end(), ended);
        const auto read = std::find_if(output.reads.begin(), output.reads.end(), ended);
        if (outcome == output.outcomes.end() && read == output.reads.end()) return false;
        const bool fails =
            read != output.reads.end() ? !read->ok : outcome->kind == OutcomeKind::Unknown;
        if (fails) judge_end(step, question);
        return true;
    });
    std::erase_if(passed_on, [&](PassedOn& question) {
        if (!is_over(step, question)) return false;
        findings_.report(kAnswers,
                         "server {} (term {}) has forwarded {} {} to its leader and does not "
                         "{}",
                         step.server.id, step.now.current_term,
                         question.commands > 0 ? "proposal" : "read", question.ticket,
                         step.deadline > question.give_up &&
                                 step.server.memory.local_time < question.give_up &&
                                 step.recv == nullptr
                             ? "set its timer to give it up in time"
                             : "report the result, which is due");
        return true;
    });
}

void AdmissionOracle::report_read(const ServerStep& step, uint64_t ticket) {
    findings_.report(
        kAnswers, "server {} ({}, term {}) does not answer read {}, although {}", step.server.id,
        name_of(step.now.role), step.now.current_term, ticket,
        step.leads_on ? "a majority has confirmed its round" : "its leadership has ended");
}

void AdmissionOracle::judge_failed(const Observation& now) {
    if (!now.output->write.id && now.output->sends.empty() && now.role != Role::Leader) return;
    findings_.report(kAnswers,
                     "the disk of server {} has failed, but the server continues as {} of term {}: "
                     "it sends {} messages and begins {} write",
                     now.server, name_of(now.role), now.current_term,
                     uint64_t{now.output->sends.size()}, now.output->write.id ? "a" : "no");
}

void AdmissionOracle::judge_removed(const ServerStep& step, std::size_t open) {
    const ServerShadow& server = step.server;
    const Instant led_at = servers_[step.server].led_at;
    const auto& events = step.now.output->events;
    const bool led = std::any_of(events.begin(), events.end(), [](const Event& event) {
        const auto* down = std::get_if<SteppedDown>(&event);
        return down != nullptr && down->reason == StepDownReason::Removed;
    });
    // A vote restarts its election timeout, so allow several timeouts.
    const Duration silence =
        server.memory.local_time - std::max(server.memory.heard_leader.at, led_at);
    const bool alone = step.woken() && !step.now.configuration->contains(server.id) &&
                       silence > server.options.election_timeout_max * 8;
    if (!led && !alone) return;
    findings_.report(kAnswers,
                     "server {} is removed from the cluster and does not report an unknown result "
                     "for {} proposals",
                     server.id, uint64_t{open});
}

void AdmissionOracle::judge_overdue(const ServerStep& step, uint64_t ticket) {
    if (ticket == 0) return;
    findings_.report(
        kAnswers,
        "server {} has committed its log up to index {}, which decides proposal {}, but "
        "does not report it",
        step.server.id, step.now.commit_index, ticket);
}

void AdmissionOracle::judge_proposal(const ServerStep& step, const ProposeDone& done,
                                     std::size_t open) {
    const ServerShadow& server = step.server;
    const auto* propose = std::get_if<Propose>(step.now.input);
    if (propose == nullptr || propose->ticket != done.ticket) return;
    if (done.status == ProposeStatus::Accepted && leaders_.transfers(step)) {
        findings_.report(kRefusals,
                         "server {}, leader of term {}, accepts proposal {} during a leadership "
                         "transfer, which delays the next leader",
                         server.id, step.now.current_term, done.ticket);
    }
    const Options& options = server.options;
    if (done.status == ProposeStatus::Accepted && options.priority == 0) {
        findings_.report(kRefusals, "server {}, interim leader of term {}, accepts proposal {}",
                         server.id, step.now.current_term, done.ticket);
    }
    std::string facts;
    if (done.status == ProposeStatus::Busy) {
        uint64_t bytes = 0;
        for (const Payload& command : propose->commands) bytes += command.size();
        if (open >= options.open_proposals_max) return;
        if (step.leads_on &&
            (leaders_.may_refuse_commands(step, bytes) || may_turn_work_away(step)))
            return;
        facts = phrase("{} proposals are open, and the limit is {}", uint64_t{open},
                       uint64_t{options.open_proposals_max});
        if (step.leads_on) {
            facts += phrase(
                "; {} bytes are uncommitted, it has {} more, and the limit is {}; no transfer is "
                "under way",
                step.now.uncommitted_bytes, bytes, options.uncommitted_bytes_max);
        }
    } else if (done.status == ProposeStatus::NotLeader && step.now.role == Role::Leader) {
        facts = "it leads";
    } else if (done.status == ProposeStatus::NotLeader && hears_a_leader(step) &&
               options.forward_proposals && !propose->commands.empty()) {
        const auto is_unanswered = [](const PassedOn& question) {
            return question.commands > 0 && !question.last;
        };
        if (std::ranges::count_if(servers_[server].passed_on, is_unanswered) >= 4) return;
        if (server.memory.local_time < servers_[server].may_refuse_until) return;
        facts = "it hears a leader, and must forward proposals";
    } else {
        return;
    }
    findings_.report(kRefusals,
                     "server {} ({}, term {}) answers proposal {} with \"{}\" without a reason; {}",
                     server.id, name_of(step.now.role), step.now.current_term, done.ticket,
                     done.status == ProposeStatus::Busy ? "busy" : "not the leader", facts);
}

void AdmissionOracle::judge_read(const ServerStep& step, const ReadDone& done,
                                 std::size_t waiting) {
    const ServerShadow& server = step.server;
    const auto* read = std::get_if<Read>(step.now.input);
    if (!done.ok && read != nullptr && read->ticket == done.ticket &&
        server.options.follower_reads && hears_a_leader(step)) {
        const std::vector<PassedOn>& open = servers_[server].passed_on;
        const auto reads = std::count_if(open.begin(), open.end(),
                                         [](const PassedOn& p) { return p.commands == 0; });
        if (reads >= int64_t{server.options.pending_reads_max}) return;
        if (server.memory.local_time < servers_[server].may_refuse_until) return;
        findings_.report(kRefusals,
                         "server {} (term {}) refuses read {} instead of asking its leader",
                         server.id, step.now.current_term, done.ticket);
    }
    if (done.ok || !step.leads_on || server.options.priority == 0 ||
        waiting >= step.server.options.pending_reads_max)
        return;
    findings_.report(kRefusals,
                     "server {}, leader of term {}, refuses read {}, although only {} reads wait",
                     step.server.id, step.now.current_term, done.ticket, uint64_t{waiting});
}

}  // namespace wavetank

// Compares each server with the first one that did the same.
#include "sim/check/library/library_oracles.h"

#include <algorithm>

#include "core/server/session_command.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

uint64_t name_of_command(SessionId session, uint64_t sequence) {
    return mix(session.value(), sequence);
}

}  // namespace

void LibraryOracles::on_leads(ServerId server, Term term) {
    const auto [found, first] = leaders_.try_emplace(
        term.value(), Known{.server = server, .event = findings_.event(), .entry = 0, .state = 0});
    const Known& known = found->second;
    if (first || known.server == server) return;
    findings_.report(kElectionSafety,
                     {since(known.event, fact(known.server, "leads term {}", term)),
                      fact(server, "leads term {}, too", term)},
                     "term {} has two leaders", term);
}

void LibraryOracles::on_apply(ServerId server, const AppliedEntry& application) {
    const LogIndex index = application.index;
    carried_out_.try_emplace(application.request, Deed{server, findings_.event(), index});
    judge_refusal(application.request);
    const auto command = decode_session_command(application.entry.payload.bytes());
    if (command && application.executed) {
        places_.try_emplace(name_of_command(command->session, command->sequence), index);
    }
    const Known now{.server = server,
                    .event = findings_.event(),
                    .entry = mix(application.entry.payload.digest(),
                                 static_cast<uint64_t>(application.entry.time.nanos)),
                    .state = application.machine_digest};
    const auto [found, first] = applied_.try_emplace(index.value(), now);
    const Known& known = found->second;
    if (first || (known.entry == now.entry && known.state == now.state)) return;
    const bool other_entry = known.entry != now.entry;
    const Fact second =
        other_entry
            ? fact(server, "applies another entry at index {}", index)
            : fact(server, "applies the same entry at index {}, but to another state", index);
    findings_.report(
        kStateMachineSafety,
        {since(known.event, fact(known.server, "applies an entry at index {}", index)), second},
        "servers {} and {} have different {} at index {}{}", known.server, server,
        other_entry ? "entries" : "states", index,
        known.server == server ? ": it is one server, which has applied that index twice" : "");
}

void LibraryOracles::on_request(ServerId server, const LibraryRequest& request) {
    const Deed deed{server, findings_.event(), request.state};
    switch (request.stage) {
        case LibraryRequest::Stage::Asked:
            questions_.try_emplace(request.number, Question{answered_, {}});
            return;
        case LibraryRequest::Stage::Read:
            if (const auto open = questions_.find(request.number); open != questions_.end()) {
                if (deed.index >= open->second.read.index) open->second.read = deed;
            }
            return;
        case LibraryRequest::Stage::Answered:
            return on_answer(server, request.number);
        case LibraryRequest::Stage::Refused:
            refused_.try_emplace(request.number, deed);
            return judge_refusal(request.number);
    }
}

// A read is judged only now, because a Raft may read first and confirm its leadership afterwards.
void LibraryOracles::on_answer(ServerId server, uint64_t request) {
    const auto applied = carried_out_.find(request);
    if (applied != carried_out_.end() && applied->second.index > answered_.index) {
        answered_ = {server, findings_.event(), applied->second.index};
    }
    const auto question = questions_.extract(request);
    if (question.empty()) return;
    const auto& [write, read] = question.mapped();
    if (!read.server || read.index >= write.index) return;
    findings_.report(
        kReadIndex,
        {since(write.event, fact(write.server, "answers the write at index {}", write.index)),
         since(read.event,
               fact(read.server, "answers a later read from its state at index {}", read.index))},
        "server {} answers a read without the acknowledged write at index {}", server, write.index);
}

// The client may have sent the command again meanwhile, so it would be carried out twice.
void LibraryOracles::judge_refusal(uint64_t request) {
    const auto refused = refused_.find(request);
    const auto carried_out = carried_out_.find(request);
    if (refused == refused_.end() || carried_out == carried_out_.end()) return;
    const Deed& refusal = refused->second;
    const Deed& deed = carried_out->second;
    findings_.report(
        kOutcomeTruth,
        {since(refusal.event, fact(refusal.server, "refuses a request")),
         since(deed.event, fact(deed.server, "carries it out at index {}", deed.index))},
        "server {} refuses a request that is carried out at index {}", refusal.server, deed.index);
}

void LibraryOracles::on_acknowledged(const Operation& operation) {
    if (operation.command.read_only()) return;
    const auto place = places_.find(name_of_command(operation.session, operation.sequence));
    if (place != places_.end()) {
        acknowledged_ = std::max(acknowledged_, place->second);
        return;
    }
    findings_.report(kAcknowledgedWrites,
                     "client {} hears ok for a write that no server has applied", operation.client);
}

void LibraryOracles::finish(ServerId server, LogIndex applied) {
    if (applied >= acknowledged_) return;
    findings_.report(kAcknowledgedWrites,
                     "server {} has applied {} entries, but the write at index {} was acknowledged",
                     server, applied, acknowledged_);
}

}  // namespace wavetank

// Compares an answer with the shadow: first the numbers, then the peers.
#include "sim/check/conformance/status_answers.h"

#include <algorithm>

#include "sim/record/oracles.h"

namespace wavetank {

void StatusOracle::judge(const ClientReply& reply, bool dies) {
    const ServerShadow& server = shadow_.server(asked_->server);
    asked_.reset();
    if (server.abandoned || server.memory.write_failed) return;
    const std::optional<ServerStatus> said = decode_server_status(reply.body);
    if (!said) {
        findings_.report(kStatus, "server {} answers an operator with {} bytes that cannot be read",
                         server.id, uint64_t{reply.body.size()});
        return;
    }
    judge_numbers(server, *said);
    if (said->configuration != shadow_.configuration_of(server)) {
        findings_.report(kReplyTruth, "server {} reports the members {}; it uses {}", server.id,
                         said->configuration.to_string(),
                         shadow_.configuration_of(server).to_string());
        return;
    }
    if (leaders_ != nullptr && !dies) judge_peers(server, *said);
}

// A follower may have forgotten its leader if it has not heard from it for an election timeout.
ServerId StatusOracle::leader_known_to(const ServerShadow& server, ServerId said) const {
    if (server.memory.role == Role::Leader) return server.id;
    const auto& heard = server.memory.heard_leader;
    if (server.memory.role != Role::Follower || heard.term != server.memory.term) return ServerId();
    const bool lately = server.memory.local_time - heard.at < server.options.election_timeout_min;
    const LeadershipRecord* leadership = shadow_.leaderships.find(server.memory.term);
    const bool forgotten = !said && !lately;
    return forgotten || leadership == nullptr ? ServerId() : leadership->server;
}

void StatusOracle::judge_numbers(const ServerShadow& server, const ServerStatus& said) {
    const MemoryShadow& memory = server.memory;
    const auto compare = [&](const char* what, uint64_t value, uint64_t known,
                             std::string_view rule = kReplyTruth) {
        if (value == known) return;
        findings_.report(rule, "server {} ({}, term {}) reports that its {} is {}; it is {}",
                         server.id, name_of(memory.role), memory.term, what, value, known);
    };
    compare("id", said.server.value(), server.id.value());
    if (said.role != memory.role) {
        findings_.report(kReplyTruth, "server {} ({}, term {}) reports that its role is {}",
                         server.id, name_of(memory.role), memory.term, name_of(said.role));
    }
    compare("term", said.term.value(), memory.term.value());
    compare("leader", said.leader.value(), leader_known_to(server, said.leader).value(), kStatus);
    compare("log's beginning", said.base.value(), memory.base.value());
    compare("last index", said.last.value(), memory.log.last_index().value());
    compare("commit index", said.commit.value(), memory.commit.value());
    compare("applied index", said.applied.value(), memory.applied.value());
    compare("snapshot", said.snapshot.value(), memory.snapshot.value());
    const LogIndex configured =
        shadow_.tree.index_of(shadow_.tree[memory.log.last()].configuration);
    if (configured > memory.snapshot) {  // otherwise only the snapshot may have it
        compare("configuration's index", said.configured_at.value(), configured.value());
    }
    if (const Applied* applied = shadow_.find_applied(memory.applied)) {
        compare("machine's digest", said.digest, applied->machine_digest);
    }
    const bool durable = said.durable <= memory.log.last_index() &&
                         server.disk.log.has(said.durable, memory.log.at(said.durable));
    if (durable) return;
    findings_.report(kReplyTruth,
                     "server {} reports that its log is on disk up to index {}; its disk has {}",
                     server.id, said.durable, shadow_.tree.describe(server.disk.log.last()));
}

void StatusOracle::judge_peers(const ServerShadow& server, const ServerStatus& said) {
    const bool leads = server.memory.role == Role::Leader;
    std::size_t expected = 0;
    for (const ServerId id : said.configuration.all()) {
        if (!leads || id == server.id) continue;
        ++expected;
        const auto peer = std::find_if(said.peers.begin(), said.peers.end(),
                                       [&](const auto& known) { return known.server == id; });
        if (peer == said.peers.end()) {
            findings_.report(kStatus,
                             "server {}, leader of term {}, does not report the progress of server "
                             "{}, a member of {}",
                             server.id, server.memory.term, id, said.configuration.to_string());
            return;
        }
        const LogIndex match = leaders_->match_of(server, id);
        if (peer->match == match) continue;
        findings_.report(kStatus,
                         "server {}, leader of term {}, reports that server {} has its log up to "
                         "index {}; that server has acknowledged index {}",
                         server.id, server.memory.term, id, peer->match, match);
    }
    if (said.peers.size() == expected) return;
    findings_.report(kStatus, "server {} ({}, term {}) reports on {} peers; it has {}", server.id,
                     name_of(server.memory.role), server.memory.term, uint64_t{said.peers.size()},
                     uint64_t{expected});
}

}  // namespace wavetank

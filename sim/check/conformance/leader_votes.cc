// What a leader knows of peers without a vote, and when it may give a vote back.
#include <algorithm>

#include "sim/check/conformance/leaders.h"
#include "sim/record/oracles.h"

namespace wavetank {

// True if the leader needs nothing else of this answer: a peer without a vote counts in no
// majority, and the leader begins anew with it when it first says so.
bool LeaderOracle::take_vote(const ServerStep& step, Leader& leader,
                             const AppendEntriesReply& reply) {
    if (reply.no_vote == 0 && !leader.lacks_votes) return false;
    const ServerShadow* from = shadow_.find_server(step.recv->from);
    if (from == nullptr || reply.term != leader.term || reply.only_term() || step.refused) {
        return false;
    }
    Peer& peer = leader.peers[from->position];
    if (reply.epoch != peer.epoch) return false;
    if (!is_member_of(shadow_.tree[leader.configuration].configuration, from->id)) return false;
    const Instant now = step.server.memory.local_time;
    if (now - peer.heard >= step.server.options.election_timeout_max) peer.kept_up = now;
    peer.heard = now;
    if (reply.no_vote != 0 && reply.no_vote == peer.no_vote) return peer.votes;  // an old answer
    if (!peer.votes && reply.no_vote == 0 && peer.match > step.before.commit) leader.news = true;
    peer.votes = reply.no_vote == 0;
    if (peer.votes) return false;
    leader.lacks_votes = leader.hears_of_loss = true;
    peer.kept_up = peer.heard;
    peer.no_vote = reply.no_vote;
    peer.after_loss = leader.last.next();
    peer.goes_back = false;
    peer.epoch = kNoEpoch;  // until the leader sends something
    return true;
}

// The peer may have forgotten a vote. No candidate can win with that vote if every majority has a
// server with an entry from after the loss.
void LeaderOracle::judge_returned_vote(const ServerShadow& server, const Leader& leader,
                                       const ServerShadow& to) {
    const Configuration& members = shadow_.configuration_of(server);
    // If the members have changed in this step, the message may be from before that.
    if (server.memory.before.configuration != leader.configuration) return;
    if (!members.contains(to.id)) return;
    const Peer& known = leader.peers[to.position];
    const auto can_elect = [&](const std::vector<ServerId>& half) {
        const auto lacking = std::count_if(half.begin(), half.end(), [&](ServerId id) {
            return held_by(server, leader, shadow_.server(id)) < known.after_loss;
        });
        return static_cast<std::size_t>(lacking) > half.size() / 2;
    };
    const bool lacks = known.match < known.after_loss;
    if (!lacks && !can_elect(members.voters()) && !can_elect(members.outgoing())) return;
    findings_.report(kLostVotes,
                     "server {}, leader of term {}, gives server {} its vote back, although {} may "
                     "lack entry {}, the first one since that server has an empty disk",
                     server.id, leader.term, to.id, lacks ? "that server" : "a majority",
                     known.after_loss);
}

}  // namespace wavetank

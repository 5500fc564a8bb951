// Only statuses, membership changes and transfers name servers.
#include "tools/real/server_numbers.h"

#include <algorithm>
#include <utility>

namespace wavetank {
namespace {

template <class Translate>
Configuration::Members translated(Configuration::Members members, const Translate& translate) {
    for (auto* list : {&members.voters, &members.outgoing, &members.learners}) {
        std::ranges::transform(*list, list->begin(), translate);
        std::erase(*list, ServerId());
    }
    return members;
}

}  // namespace

ServerNumbers::ServerNumbers(std::vector<ServerId> ids) : ids_(std::move(ids)) {
    std::sort(ids_.begin(), ids_.end());
}

ServerId ServerNumbers::id_of(ServerId number) const {
    return number && number.value() <= ids_.size() ? ids_[number.value() - 1] : ServerId();
}

ServerId ServerNumbers::number_of(ServerId id) const {
    const auto found = std::find(ids_.begin(), ids_.end(), id);
    if (found == ids_.end()) return {};
    return ServerId(static_cast<uint32_t>(found - ids_.begin()) + 1);
}

ServerStatus ServerNumbers::with_numbers(ServerStatus status) const {
    const auto number = [this](ServerId id) { return number_of(id); };
    status.server = number(status.server);
    status.leader = number(status.leader);
    for (ServerStatus::Peer& peer : status.peers) peer.server = number(peer.server);
    status.configuration = Configuration(translated(status.configuration.members(), number));
    return status;
}

ClientRequest ServerNumbers::with_ids(ClientRequest request) const {
    if (are_the_ids()) return request;
    const auto id = [this](ServerId number) { return id_of(number); };
    if (request.kind == RequestKind::ChangeMembers) {
        MembersRequest wanted = decode_members_request(request.body.bytes()).value();
        wanted.members = translated(std::move(wanted.members), id);
        request.body = Payload::copy_of(encode(wanted));
    } else if (request.kind == RequestKind::Transfer) {
        const ServerId target = decode_transfer_request(request.body.bytes()).value().target;
        request.body = Payload::copy_of(encode(TransferRequest{id(target)}));
    }
    return request;
}

}  // namespace wavetank

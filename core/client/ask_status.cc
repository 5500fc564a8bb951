// Asks one server for its status.
#include "core/client/ask_status.h"

namespace wavetank {

std::optional<ServerStatus> ask_status(ClientSession& session, ServerId server) {
    session.prefer(server);
    session.stick(true);
    const auto reply = session.administer(RequestKind::Status, "");
    return reply && reply->status == ReplyStatus::Ok ? decode_server_status(reply->body)
                                                     : std::nullopt;
}

bool has_caught_up(const ServerStatus& member, const ServerStatus& leader) {
    return member.joined && member.leader && member.term >= leader.term &&
           member.applied >= leader.last;
}

}  // namespace wavetank

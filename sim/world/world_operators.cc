// Requests of operators. The server handles them like requests of clients, but there is no network:
// the request arrives at once, and so does the reply. For this it ends the present turn, and takes
// any place among its inputs.
#include "sim/network/round_trip.h"
#include "sim/observe/words.h"
#include "sim/world/world.h"

namespace wavetank {

uint64_t World::ask(uint32_t position, RequestKind kind, std::string_view body) {
    Node& node = *nodes_[position];
    if (!node.running() || node.paused()) return 0;
    operator_requests_.emplace_back();
    ClientRequest request;
    request.client = kOperator;
    request.request = operator_requests_.size();
    request.kind = kind;
    last_requests_[{kind, position}] = request.request;
    request.body = Payload::copy_of(body);
    round_trip(request);
    Processor* processor = node.processor();
    if (processor == nullptr) {
        deliver_request(node, request);
        return request.request;
    }
    admin_request_ = request;
    std::vector<EventQueue::What> inputs = processor->end_with_all();
    const uint64_t bits = chance_.draw(ChanceKind::TurnPlace, position, request.request);
    const auto place = static_cast<std::ptrdiff_t>(below(bits, inputs.size() + 1));
    inputs.insert(inputs.begin() + place, {EventKind::AdminRequest});
    take_turn(node, inputs);
    return request.request;
}

const ClientReply* World::answer_to(uint64_t request) const {
    const auto& answer = operator_requests_.at(request - 1);
    return answer ? &*answer : nullptr;
}

void World::answer_operator(uint32_t from, ClientReply reply) {
    round_trip(reply);
    if (tracing()) trace({TraceKind::Client, {}, nodes_[from]->id()}, words_of(reply));
    operator_requests_.at(reply.request - 1) = std::move(reply);
}

}  // namespace wavetank

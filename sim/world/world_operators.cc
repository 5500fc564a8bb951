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
    ClientRequest& newest = admin_requests_.begin(position, kind, body);
    round_trip(newest);
    const ClientRequest request = newest;
    Processor* processor = node.processor();
    if (processor == nullptr) {
        deliver_request(node, request);
        return request.request;
    }
    std::vector<EventQueue::What> inputs = processor->end_with_all();
    const uint64_t bits = chance_.draw(ChanceKind::TurnPlace, position, request.request);
    const auto place = static_cast<std::ptrdiff_t>(below(bits, inputs.size() + 1));
    inputs.insert(inputs.begin() + place, {EventKind::AdminRequest});
    take_turn(node, inputs);
    return request.request;
}

void World::answer_operator(uint32_t from, ClientReply reply) {
    round_trip(reply);
    if (tracing()) trace({TraceKind::Client, {}, nodes_[from]->id()}, words_of(reply));
    admin_requests_.on_answer(std::move(reply));
}

}  // namespace wavetank

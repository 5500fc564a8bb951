#include "sim/fault/majority/requests.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace wavetank {

std::string RoundRequests::new_value(uint32_t bytes) {
    std::string value = fmt::format("v{}", ++writes_);
    value.resize(std::max<std::size_t>(value.size(), bytes), '_');
    return value;
}

void RoundRequests::put(uint32_t server, uint32_t value_bytes) {
    const std::string value = new_value(value_bytes);
    in_doubt_.push_back(fmt::format("r{}", writes_));
    send(server, {.key = in_doubt_.back(), .value = value});
}

void RoundRequests::write(uint32_t server, uint32_t value_bytes) {
    if (stored_.size() <= keys_kept_ || !parts_.world.node(server).capabilities().cas)
        return put(server, value_bytes);
    const Stored old = std::move(stored_.front());
    stored_.pop_front();
    send(server, {.key = old.key, .value = new_value(value_bytes), .expected = old.value});
}

void RoundRequests::read(uint32_t server) {
    constexpr std::size_t kRecent = 12;
    const std::size_t recent = std::min(in_doubt_.size(), kRecent);
    if (recent == 0 || !parts_.dice.happens(25)) return read_newest(server);
    send(server,
         {.key = in_doubt_[in_doubt_.size() - 1 - parts_.dice.below(recent)], .read = true});
}

void RoundRequests::send(uint32_t server, Invoke request) {
    request.target = target_of({server});
    request.once = true;
    parts_.faults.in_turn([this, server, request = std::move(request), round = parts_.round] {
        const Node& node = parts_.world.node(server);
        if (!node.running() || node.paused()) return false;
        const KvCommand command = command_of(request);
        Client::Extra operation{.command = call_of(command), .first = node.id(), .once = true};
        operation.on_end = [=, this](const Client::Attempt& attempt) {
            if (!attempt.answered && !attempt.is_refused) return;
            const Answer answer{server, round, command.function != KvFunction::Get,
                                attempt.answered};
            const KvResult result = decode_kv_result(attempt.reply).value_or(KvResult());
            parts_.agenda.at(parts_.world.now(), [=, this] { on_end(answer, command, result); });
        };
        if (!parts_.clients.invoke_now(std::move(operation))) return false;
        parts_.faults.write_down(request);
        return true;
    });
}

void RoundRequests::on_end(const Answer& answer, const KvCommand& command, const KvResult& result) {
    const bool is_put = command.function == KvFunction::Put;
    const bool has_value = answer.is_done && (is_put || result.ok);
    const bool was_in_doubt = (is_put || has_value) && std::erase(in_doubt_, command.key) > 0;
    if (has_value && (was_in_doubt || (answer.writes && !is_put))) {
        newest_ = {command.key, answer.writes ? command.value : result.value};
        stored_.push_back(newest_);
    } else if (!answer.is_done && command.function == KvFunction::CompareAndSet) {
        stored_.push_front({command.key, command.expected});
    }
    parts_.on_answer(answer);
}

}  // namespace wavetank

// Work in a process of its own, because it may crash, hang or leave state there. It returns a
// Protobuf message of the caller's choice, or how the process ended.
#pragma once

#include <functional>
#include <string>

#include "tools/runner/workers/process_end.h"
#include "tools/runner/workers/worker_pool.h"

namespace wavetank {

// The message in the bytes that a worker has returned.
template <class Message>
Isolated<Message> message_in(const Isolated<std::string>& result) {
    if (const auto* end = std::get_if<ProcessEnd>(&result)) return *end;
    Message message;
    if (message.ParseFromString(std::get<std::string>(result))) return message;
    return ProcessEnd{.kind = ProcessEnd::Kind::InvalidResult};
}

// SIGINT and SIGTERM end only the work: see ProcessEnd::signal.
template <class Message>
Isolated<Message> run_isolated(const PoolOptions& options, const std::function<Message()>& work) {
    const auto run = [&](const RunTask&, const LiveReport&) { return work().SerializeAsString(); };
    return message_in<Message>(run_in_one_worker(options, {.run = run}).result);
}

}  // namespace wavetank

// The lanes. Each of them takes the next message of the measurement, waits until it is due, and
// sends it.
#include "tools/throughput/load/load.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <vector>

#include "core/application/refuse.h"
#include "core/applications/key_value/kv.h"
#include "core/base/check.h"
#include "core/client/session.h"
#include "core/tcp/client/client_loop.h"
#include "core/tcp/sockets/asio.h"
#include "sim/kernel/chance.h"
#include "sim/workload/generator.h"
#include "tools/throughput/load/puts.h"

namespace wavetank {
namespace {

constexpr Duration kGiveUp = seconds(10);     // a message without an answer then counts as failed
constexpr uint64_t kReadBytesMax = 64 << 20;  // of all values that gets ask for
constexpr uint32_t kPreparingLanes = 16;

uint64_t keys_to_read(const Load& load) {
    return std::clamp<uint64_t>(kReadBytesMax / std::max<uint64_t>(load.payload_bytes, 1), 1,
                                Puts::kKeys);
}

class Lanes {
 public:
    Lanes(const LoadTarget& target, const Load& load, const OperatorLog& log,
          const std::function<void()>& edge)
        : workload_{.commands = target.examples,
                    .value_bytes = static_cast<uint32_t>(load.payload_bytes)},
          reads_percent_(load.reads_percent),
          keys_to_read_(keys_to_read(load)),
          puts_(load.payload_bytes, target.key_prefix),
          measurement_(load, edge),
          loop_(ClientLoop::make({.cluster = target.cluster,
                                  .servers = target.servers,
                                  .credentials = target.credentials,
                                  .log = log})),
          sessions_((load.concurrency + target.lanes_per_session - 1) / target.lanes_per_session) {
        for (uint32_t i = 0; i < load.concurrency; ++i) {
            SharedSession& session = sessions_[i / target.lanes_per_session];
            loop_->add([this, &session](ClientLoop::Lane& lane) { live(lane, session); });
        }
    }

    Result<LoadOutcome> run() {
        loop_->run();
        if (!no_session_) return measurement_.outcome();
        return Error{fmt::format("no session could be opened within {}: is there a leader?",
                                 to_string(kGiveUp))};
    }

 private:
    void live(ClientLoop::Lane& lane, SharedSession& shared) {
        ClientSession session(lane, shared,
                              {.client = lane.id(),
                               .servers = loop_->servers_from(0),
                               .request_timeout = seconds(2),
                               .operation_timeout = kGiveUp});
        if (!session.open()) {
            no_session_ = true;
            return;
        }
        std::optional<TextGenerator> examples;
        if (!workload_.commands.empty()) {
            examples.emplace(workload_, chance_, static_cast<uint32_t>(lane.id().value()));
        }
        while (!no_session_) {
            auto message = measurement_.next();
            if (!message) break;
            wait_until(lane, message->due);
            const Call call = examples ? examples->next() : put(message->number);
            const std::optional<std::string> reply = session.call(call.read_only(), call.body);
            if (reply && examples) {
                examples->heard(*reply);
                message->bytes = call.body.size() + reply->size();
            } else if (reply && call.read_only()) {
                message->bytes = decode_kv_result(*reply).value_or(KvResult()).value.size();
            }
            measurement_.done(*message, reply.has_value(), reply && refusal_in(*reply));
        }
        session.close();
    }

    Call put(uint64_t number) {
        if (below(chance_.draw(ChanceKind::ClientChoice, 0, number), 100) < reads_percent_) {
            const KvCommand get{.function = KvFunction::Get,
                                .key = puts_.key_of(number % keys_to_read_)};
            return {.kind = Call::Kind::Query, .body = encode(get)};
        }
        return {.body = std::string(puts_.command_of(number).bytes())};
    }

    // The lane's own deadlines are not exact enough for this (client_loop.cc).
    void wait_until(ClientLoop::Lane& lane, Instant due) {
        if (steady_now() >= due) return;
        asio::steady_timer timer(loop_->io(), std::chrono::steady_clock::time_point(
                                                  std::chrono::nanoseconds(due.nanos)));
        timer.async_wait([&lane](const auto& error) {
            if (!error) lane.wake();
        });
        lane.sleep(Instant::never());
    }

    const WorkloadSetup workload_;
    const Chance chance_{1};
    const uint32_t reads_percent_;
    const uint64_t keys_to_read_;
    Puts puts_;
    LoadMeasurement measurement_;
    std::unique_ptr<ClientLoop> loop_;
    std::vector<SharedSession> sessions_;
    bool no_session_ = false;
};

}  // namespace

Result<LoadOutcome> run_load(const LoadTarget& target, const Load& load, const OperatorLog& log,
                             const std::function<void()>& edge) {
    CHECK(!target.servers.empty());
    CHECK(target.lanes_per_session > 0);
    if (load.reads_percent > 0 && target.examples.empty()) {
        const Load puts{.payload_bytes = load.payload_bytes,
                        .concurrency = kPreparingLanes,
                        .messages = keys_to_read(load),
                        .warmup_messages = 0};
        Result<LoadOutcome> written = Lanes(target, puts, log, [] {}).run();
        if (!written.ok()) return written;
        const LoadOutcome& done = written.value();
        if (done.acknowledged - done.refused < puts.messages) {
            return Error{fmt::format(
                "only {} of the {} keys for the gets could be written within the limit of {}: {} "
                "puts were refused, and {} had no answer; use a smaller payload",
                done.acknowledged - done.refused, puts.messages, to_string(puts.time_limit),
                done.refused, done.failed)};
        }
    }
    return Lanes(target, load, log, edge).run();
}

}  // namespace wavetank

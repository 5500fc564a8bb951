// The settings of the clients' workload.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/base/time.h"
#include "sim/kernel/latency.h"
#include "sim/kernel/ratio.h"

namespace wavetank {

// The values that clients write.
enum class ValueDomain : uint8_t {
    Unique,  // every write has its own value, which shows most anomalies at once
    Small,   // one of `small_values`; finds more ABA problems
};

// How often clients call each function, as weights.
struct OperationMix {
    uint32_t get = 4;
    uint32_t put = 4;
    uint32_t append = 1;
    uint32_t cas = 2;
    uint32_t erase = 1;
    bool writes() const { return put + append + cas + erase > 0 || get == 0; }
    friend bool operator==(const OperationMix&, const OperationMix&) = default;
};
WAVETANK_FIELDS(OperationMix, get, put, append, cas, erase);

// A client that repeats a request after a pause of zero would ask endlessly at one time.
constexpr Duration kBackoffMin = nanoseconds(1);

struct WorkloadSetup {
    uint32_t clients = 3;
    // The number of operations in flight per client. The lanes of a client share its session. In
    // the history each lane is a separate client.
    uint32_t lanes = 1;
    uint32_t readers = 0;         // clients that only read
    uint64_t operations_max = 0;  // per lane and reader; 0: no limit
    Latency think{.kind = LatencyKind::Exponential, .base = {}, .spread = milliseconds(20)};
    // Operations per second of all lanes and readers together, instead of `think`. An operation
    // that is due while all are busy waits for the next free one. Zero: a closed loop.
    uint64_t rate = 0;

    // What clients send, as text (templates.h). Empty: commands for the key-value store, drawn as
    // the next members say.
    std::vector<std::string> commands;
    // `commands` are for the key-value store, which reads them with kv_command_of().
    bool for_key_value = false;

    // For `commands`: no queries if there are no gets, and only queries if there is nothing else.
    OperationMix mix;

    uint32_t keys = 5;
    // After each such time the clients turn to another set of keys, so the history of a key stays
    // short. After the recovery all keys are read once more. Zero: one set, and no such reads.
    Duration new_keys_every{};
    // The number of the first set. It keeps a run away from the keys that a real cluster has.
    uint64_t first_keys = 1;
    ValueDomain values = ValueDomain::Unique;
    uint32_t small_values = 4;
    uint32_t value_bytes = 0;  // values, also {unique}, are padded to this length
    // If a key has more appends than this since its last put, the next append becomes a put. This
    // limits the length of values and the work of the checker.
    uint32_t appends_in_a_row_max = 8;

    Duration request_timeout = milliseconds(300);  // then the request is sent to another server
    Duration operation_timeout = seconds(5);       // then the outcome is `info`
    // The pause before a request is repeated; at least kBackoffMin.
    Latency backoff{.kind = LatencyKind::Uniform, .base = {}, .spread = milliseconds(50)};
    // How many times a write without an answer is repeated. Writes then have request ids, and the
    // client repeats them like a process that was restarted.
    uint32_t repeats = 0;
    // A run counts as a test even if the first answer comes in the recovery.
    bool may_be_unanswered = false;
    Ratio watches;          // reads after which the client also waits until the value changes
    Duration keep_alive{};  // time until an idle session is kept alive; zero: it may expire
    // The system need not take commands with values of `value_bytes`
    // (sim/check/liveness/service_probe.h).
    bool size_may_be_refused = false;
    // Each client and reader waits like a real process (core/client/patience.h), and learns of lost
    // messages. Otherwise it repeats a request after each `request_timeout`.
    bool patient = true;
};

// The memory that padded values take after this number of operations: the history has each one, and
// each server has those of its keys.
inline uint64_t bytes_of_values(const WorkloadSetup& setup, uint32_t servers, uint64_t operations) {
    const uint64_t per_key = setup.mix.append > 0 ? uint64_t{setup.appends_in_a_row_max} + 1 : 1;
    const uint64_t stored = std::min(operations, setup.keys * per_key);
    return (operations + stored * servers) * setup.value_bytes;
}
constexpr uint64_t kBytesOfValuesMax = uint64_t{4} << 30;

}  // namespace wavetank

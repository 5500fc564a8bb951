// Draws what a client sends next: key-value commands, or the texts of another application. The
// random decisions depend only on the client and a counter. So a client does the same, whatever the
// others do.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/applications/key_value/kv.h"
#include "sim/kernel/chance.h"
#include "sim/workload/templates.h"
#include "sim/workload/workload.h"

namespace wavetank {

// "k3", and in a set of keys other than zero "17.k3".
std::string name_of_key(uint64_t set, uint64_t key);

// The kinds of operation of a workload have numbers: that of the KvFunction, or the position of the
// template. This is the name of one: "put", or the template in quotes.
std::string name_of_kind(const WorkloadSetup& setup, std::size_t kind);

struct SampleCall {
    std::size_t kind = 0;
    Call call;
};
// One call of each kind that the clients may draw, all for one key, and with values of their size.
// Reads follow the writes. The key-value store is always written and read. `client` must not exist.
std::vector<SampleCall> sample_calls(WorkloadSetup setup, const Chance& chance, uint32_t client);

class KvGenerator {
 public:
    // With `reads_only` it draws only gets.
    KvGenerator(const WorkloadSetup& setup, const Chance& chance, uint32_t client,
                bool reads_only = false)
        : setup_(setup), chance_(chance), client_(client), reads_only_(reads_only) {
        value_prefix_ = std::to_string(client + 1) + ".";
    }

    // From now on it draws from this set of keys (WorkloadSetup::new_keys_every).
    void use_keys(uint64_t set) { key_set_ = set; }
    KvCommand next();
    // The same as a call, and a part of the gets are watches.
    Call next_call();
    std::size_t last_kind() const { return last_kind_; }

 private:
    uint64_t bits() { return chance_.draw(ChanceKind::ClientChoice, client_, ordinal_++); }
    KvFunction draw_function();
    std::string draw_value();
    // The n-th value of this client, for example "3.17".
    std::string unique_value(uint64_t ordinal) const {
        return value_prefix_ + std::to_string(ordinal);
    }

    const WorkloadSetup& setup_;
    const Chance& chance_;
    uint32_t client_;
    bool reads_only_;
    std::string value_prefix_;
    uint64_t ordinal_ = 0;
    uint64_t value_ordinal_ = 0;
    uint64_t key_set_ = 0;
    std::size_t last_kind_ = 0;
    // Appends by key, since this client's last put or delete. Only for keys that have any.
    std::map<uint64_t, uint32_t> appends_;
};

// See kv_command_of(); words are divided by spaces.
Result<KvCommand> kv_command_in(std::string_view text);

// Draws from templates.
class TextGenerator {
 public:
    // Requires valid templates, and that kv_command_in() accepts those for the key-value store.
    // With `reads_only`, or a mix without writes, it draws only queries. If there are none, the
    // query is empty: each application answers that, too.
    TextGenerator(const WorkloadSetup& setup, const Chance& chance, uint32_t client,
                  bool reads_only = false);

    Call next() { return encoded(fill(draw(all_))); }
    // Never a query, unless there are only queries.
    Call next_command() { return encoded(fill(draw(commands_))); }
    void use_keys(uint64_t set) { key_set_ = set; }
    std::size_t last_kind() const { return last_kind_; }
    // One call of each template that next() may draw, with the commands first.
    std::vector<SampleCall> one_of_each();
    // The last reply to this client.
    void heard(std::string_view reply);

 private:
    // Positions in templates_, each as often as its weight says.
    struct Urn {
        std::vector<std::size_t> positions;
        uint64_t total = 0;
    };
    uint64_t bits() { return chance_.draw(ChanceKind::ClientChoice, client_, ordinal_++); }
    Urn urn_of(bool commands, bool queries) const;
    const CommandTemplate& draw(const Urn& urn);
    Call fill(const CommandTemplate& from);
    Call encoded(Call text) const;

    const Chance& chance_;
    uint32_t client_;
    uint32_t keys_;
    uint32_t value_bytes_;
    bool for_key_value_;
    std::vector<CommandTemplate> templates_;
    Urn all_;
    Urn commands_;
    uint64_t ordinal_ = 0;
    uint64_t unique_ = 0;
    uint64_t key_set_ = 0;
    std::size_t last_kind_ = 0;
    std::string reply_ = "0";
};

}  // namespace wavetank

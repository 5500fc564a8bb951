// The link to a node of Maelstrom, whose protocol is JSON on standard input and output
// (https://github.com/jepsen-io/maelstrom, doc/protocol.md). The clients use the workload lin-kv.
// Messages between the nodes go the same way. A node that breaks the protocol fails the run.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>

#include "sim/hosting/exec/maelstrom/clients.h"
#include "sim/hosting/exec/maelstrom/complaints.h"
#include "sim/hosting/exec/maelstrom/storm.h"
#include "sim/hosting/exec/server_link.h"

namespace wavetank {

// Maelstrom's keys and values are numbers, and Wavetank's are texts. They are counted from 1,
// because Maelstrom's are small.
class MaelstromNumbers {
 public:
    uint64_t of(wt_bytes bytes);
    std::string text(const nlohmann::json& value) const;

 private:
    std::map<uint64_t, std::string> texts_;
    std::map<std::string, uint64_t> numbers_;
};

// What the nodes of a run share.
struct MaelstromCluster {
    MaelstromStorm storm = {};
    MaelstromNumbers keys = {};
    MaelstromNumbers values = {};
    MaelstromClients clients = {};
    Complaints complaints = {};
    bool has_answered = false;  // any node, even `init`
    uint32_t open_inits = 0;
    std::string last_dropped = {};  // why
};

class MaelstromNode final : public ServerLink {
 public:
    struct Parts {
        wt_host* host;
        MaelstromCluster& cluster;
        uint32_t first_number;  // in the name of server 1
        std::function<void(std::string_view)> write_input;
        OnAnswer on_answer;
        std::function<void()> on_message;  // that it sends to another node
    };
    explicit MaelstromNode(Parts parts);

    bool ask(uint64_t request, const wt_operation& operation) override;
    bool exchange() override;
    bool take_output(std::string_view line) override;
    void receive(std::string_view bytes) override;

    // As wavetank_describe.
    static std::string words_of_message(std::string_view bytes);

 private:
    std::string name_of(uint32_t id) const;
    [[noreturn]] void fail(const std::string& deed) const;
    void drop(const std::string& type, const std::string& why);
    void give(MaelstromClients::Request request, nlohmann::json body);
    void pass_on(const nlohmann::json& message, const std::string& line);
    void answer(const std::string& client, const nlohmann::json& body, const std::string& line);
    ServerAnswer answer_in(int kind, const nlohmann::json& body, const std::string& line) const;

    Parts parts_;
    wt_host* const host_ = parts_.host;
    MaelstromCluster& cluster_ = parts_.cluster;
    const int64_t started_ = wt_elapsed(host_);
    std::string input_;
    bool has_input_ = false;  // in the present event; otherwise it runs because of a timer
    std::set<uint64_t> received_;
};

}  // namespace wavetank

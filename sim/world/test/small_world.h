// A few servers and one client, for tests that handle events one by one. The client sends what the
// test tells it to, and stores the replies.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/applications/key_value/kv.h"
#include "sim/world/world.h"

namespace wavetank {

class SmallWorld final : public ClientPort {
 public:
    struct Setup {
        uint32_t servers = 3;
        uint32_t members = UINT32_MAX;  // the first ones; the others wait to be added
        uint64_t seed = 1;
        LinkQuality network = {};
        LinkQuality client_network = {};
        DiskQuality disk = {};
        ClockQuality clock_of_1 = {};
        Options options = {};
        bool encoded_links = false;
        ServerId never_leads;  // its priority is zero
        std::optional<ProcessorQuality> processor = {};
    };
    explicit SmallWorld(const Setup& setup, Observer* observer = nullptr,
                        TraceSink* trace = nullptr)
        : world(world_setup(setup), setup.seed, observer, trace) {
        world.set_client_port(this);
    }

    static WorldSetup world_setup(const Setup& setup) {
        WorldSetup world;
        world.servers = setup.servers;
        world.clients = 1;
        world.network = setup.network;
        world.client_network = setup.client_network;
        world.encoded_links = setup.encoded_links;
        std::vector<ServerId> members;
        for (uint32_t i = 0; i < std::min(setup.servers, setup.members); ++i) {
            members.push_back(ServerId(i + 1));
        }
        for (uint32_t i = 0; i < setup.servers; ++i) {
            Node::Setup& node = world.nodes.emplace_back();
            node.position = i;
            node.options = setup.options;
            node.options.id = ServerId(i + 1);
            if (node.options.id == setup.never_leads) node.options.priority = 0;
            node.disk = setup.disk;
            node.processor = setup.processor;
            if (i == 0) node.clock = setup.clock_of_1;
            if (i < members.size()) node.initial.configuration = Configuration::of_voters(members);
        }
        return world;
    }

    // Handles events until virtual time has passed `when` or no event is left. The world's clock
    // moves only with events, so an extra event stops it there.
    void run_until(Instant when) {
        world.push(std::max(when, world.now()), {EventKind::Control, ++marker_, 0});
        while (true) {
            const World::Stepped stepped = world.step();
            if (!stepped.any || (stepped.control && stepped.subject == marker_)) return;
        }
    }
    void run_for(Duration span) { run_until(world.now() + span); }
    // Handles events until `holds()` is true, at most for `span`. Returns whether it was true.
    template <class Holds>
    bool run_until_holds(Holds holds, Duration span = seconds(20)) {
        const Instant limit = world.now() + span;
        while (!holds()) {
            if (world.now() >= limit || !world.step().any) return false;
        }
        return true;
    }

    Raft raft(uint32_t position) const { return world.node(position).replica().raft(); }
    bool running(uint32_t position) const { return world.node(position).running(); }
    // The position of the running leader; servers() if there is none.
    uint32_t leader() const {
        uint32_t found = world.servers();
        for (uint32_t i = 0; i < world.servers(); ++i) {
            if (running(i) && world.node(i).replica().raft().role() == Role::Leader) found = i;
        }
        return found;
    }
    bool has_leader() const { return leader() < world.servers(); }

    // Opens the client's session. Requires that this server leads.
    bool open_session(uint32_t position) {
        ClientRequest request;
        request.client = ClientId(1);
        request.request = ++requests_;
        request.kind = RequestKind::OpenSession;
        world.request(0, ServerId(position + 1), request);
        if (!run_until_holds([this] { return !replies.empty(); })) return false;
        session_ = replies.back().session;
        replies.clear();
        return session_ != SessionId();
    }
    // Sends a put; every call has the next number. Without an open session the command is also
    // logged and applied, and the reply says that there is no session.
    void put(uint32_t position, const std::string& value = "v") {
        KvCommand command;
        command.function = KvFunction::Put;
        command.key = "k";
        command.value = value;
        ClientRequest request;
        request.client = ClientId(1);
        request.request = ++requests_;
        request.kind = RequestKind::Command;
        request.session = session_;
        request.sequence = ++sequence_;
        request.body = Payload::copy_of(encode(command));
        world.request(0, ServerId(position + 1), request);
    }
    // Sends a get.
    void get(uint32_t position) {
        KvCommand command;
        command.function = KvFunction::Get;
        command.key = "k";
        ClientRequest request;
        request.client = ClientId(1);
        request.request = ++requests_;
        request.body = Payload::copy_of(encode(command));
        world.request(0, ServerId(position + 1), request);
    }

    void on_reply(uint32_t, ClientReply reply) override { replies.push_back(std::move(reply)); }
    void on_timer(uint32_t, uint32_t) override {}

    World world;
    std::vector<ClientReply> replies;

 private:
    SessionId session_{UINT32_MAX};  // no test opens that many sessions
    uint64_t requests_ = 0;
    uint64_t sequence_ = 0;
    uint32_t marker_ = 1'000'000;
};

}  // namespace wavetank

// How the lanes of a client process wait for a server, over connections that lose nothing
// unnoticed. A copy of a request cannot help while its server leads; it only delays the others. So
// a request stays at its server while that server shows that it leads, or carries out requests of
// the same kind. To find that out, a waiting process asks for the server's status, which servers of
// all releases answer at once. Requests that the server has no room for wait in the process
// (send_window.h).
//
// This code has no I/O and no clock. Real clients and simulated ones both use it.
#pragma once

#include <map>

#include "core/client/send_window.h"
#include "core/env/client_messages.h"

namespace wavetank {

class PatientLane;

// What all lanes of a process know about the servers.
class PatientProcess {
 public:
    using Window = SendWindow<PatientLane>;
    explicit PatientProcess(uint64_t burst_bytes = Window::kBurstBytes)
        : burst_bytes_(burst_bytes) {}
    PatientProcess(PatientProcess&&) = default;  // a copy would point into the original

    // To be called for each reply that the process gets, also to a question for the status.
    void on_reply(ServerId from, const ClientReply& reply, Instant now);
    // A part of a large reply has arrived. On a full link, the status may come late.
    void on_part(ServerId from, Instant now) { server(from).heard_at = now; }
    // Resumes the lanes whose turn has come. To be called after lanes have run, but by no lane.
    void resume_due(Instant now);

 private:
    friend class PatientLane;
    struct Server {
        Window commands;
        Window queries;
        bool leads = true;  // as its last reply has said
        Instant heard_at = {};
        Instant asked_at = {};  // for its status
    };
    Server& server(ServerId id) { return last_ != nullptr && last_id_ == id ? *last_ : find(id); }
    Server& find(ServerId id);

    const uint64_t burst_bytes_;
    std::map<ServerId, Server> servers_;
    std::size_t waiting_ = 0;  // lanes that wait for their turn, in all windows
    ServerId last_id_;         // nearly all requests go to one server
    Server* last_ = nullptr;
};

// The waits of one lane, for ClientTransport::send_in_turn and reply_deadline.
class PatientLane {
 public:
    class Host {
     public:
        virtual ~Host() = default;
        virtual Instant now() = 0;
        // True if a reply to the newest request waits for the lane.
        virtual bool has_reply() const = 0;
        // Suspends the lane until a reply comes, until `deadline`, or until resume().
        virtual void wait_for_reply(Instant deadline) = 0;
        virtual void resume() = 0;
        // Gives the lane this reply to its newest request, which was not sent.
        virtual void refuse(ReplyStatus status, ServerId leader) = 0;
        // `is_overdue`: nothing has come since the last question, which may wait behind requests.
        virtual void ask_status(ServerId server, bool is_overdue) = 0;
    };
    struct Wait {
        ServerId server;
        Duration patience;  // with a server that shows no sign of leading
        Instant give_up;
    };
    // Both must outlive the lane.
    PatientLane(PatientProcess& process, Host& host) : process_(process), host_(host) {}

    // True if the request must be sent now. Otherwise the lane has a reply. Suspends.
    bool await_turn(const ClientRequest& request, const Wait& wait);
    // Afterwards. Returns until when a reply is still worth waiting for. Suspends.
    Instant await_reply(const Wait& wait);
    // The lane takes a reply to its newest request.
    void on_reply(const ClientReply& reply);
    // The lane no longer waits for that request.
    void leave_window();

 private:
    friend class PatientProcess;
    // Inlined, because the processor mispredicts each return after a switch of fibers.
    [[gnu::always_inline]] inline bool stay(const Wait& wait, const PatientProcess::Window* window,
                                            bool for_turn);

    PatientProcess& process_;
    Host& host_;
    RequestKind kind_ = RequestKind::Query;  // of the newest request
    // Of the unanswered command or query.
    PatientProcess::Window* window_ = nullptr;
    ServerId server_;
    uint64_t bytes_ = 0;
    Instant sent_at_;
    // Of the newest request.
    uint64_t request_ = 0;
    bool is_awaited_ = false;      // its last copy has no answer
    bool has_other_copy_ = false;  // an earlier copy has none either, so a reply may be to that one
};

}  // namespace wavetank

#include "sim/hosting/exec/executable_server.h"

#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <ctime>

#include "core/base/check.h"
#include "core/base/text.h"
#include "sim/hosting/exec/client_connections.h"
#include "sim/hosting/exec/command_machines.h"
#include "sim/hosting/exec/run_exit.h"
#include "sim/hosting/last_event_mark.h"
#include "sim/hosting/library/start_delay.h"
#include "sim/record/oracles.h"
#include "sim/record/rare_states.h"

namespace wavetank {
namespace {

constexpr std::size_t kShownLineBytesMax = 400;
// After that many, an answer that was not understood explains no lack of progress. One is too few,
// because the recovery tries a small write between two attempts of a large one.
constexpr int kDoneInARowMin = 4;
constexpr int kStopSignals[] = {SIGTERM, SIGINT, SIGQUIT, SIGKILL};
constexpr long kSendingCalls[] = {SYS_write,   SYS_writev,   SYS_sendto,
                                  SYS_sendmsg, SYS_sendmmsg, SYS_sendfile};

std::string shown_answer(std::string_view text) {
    std::string shown = printable(text.substr(0, kShownLineBytesMax));
    std::ranges::replace(shown, '\n', ' ');
    return shown;
}

class NoLink final : public ServerLink {
    bool ask(uint64_t, const wt_operation&) override { return false; }
    bool exchange() override { return false; }
};

}  // namespace

ExecutableServer::ExecutableServer(FullHost* host, ExecutableRun& run, const std::string& command)
    : host_(host), run_(run), status_(run.plan.status, host->id, host->servers, run.printed) {
    // It may have begun with damaged files.
    has_disk_error_ = run.machines->world().node(host->id - 1).goes_on_after_error();
    read_wall_clock();
    const auto other = run.other_commands.find(host->id);
    start(server_, other != run.other_commands.end() ? other->second : command);
    if (!run.plan.client_command.empty()) start(client_, run.plan.client_command);
    // The processes first run in an event, where they can also stop.
    wt_wake_at(host_, wt_now(host_));
}

// Maelstrom starts its nodes in the current directory.
void ExecutableServer::start(SealedProgram& program, const std::string& command) {
    const bool is_maelstrom = run_.plan.is_maelstrom;
    const uint64_t seed = draw();
    program.start(command, *host_,
                  {.working_folder = std::string(is_maelstrom ? kProjectFolder : kDiskFolder),
                   .seed = seed,
                   .has_input = is_maelstrom,
                   .start_delay = StartDelay::of(host_->id, host_->run_random, seed).sum()});
}

std::unique_ptr<ServerLink> ExecutableServer::make_link() {
    const ServerLink::OnAnswer answered = std::bind_front(&ExecutableServer::on_answer, this);
    if (run_.plan.is_maelstrom) {
        const auto write = [this](std::string_view bytes) { server_.process->write_input(bytes); };
        return std::make_unique<MaelstromNode>(
            MaelstromNode::Parts{host_, run_.maelstrom, run_.plan.first_node, write, answered,
                                 [this] { note_message(); }});
    }
    if (!run_.plan.protocol) return std::make_unique<NoLink>();
    const Result<uint16_t> port = port_of(run_.plan, *host_);
    if (!port.ok()) exit_as_unknown(port.error().message);
    if (host_->id == 1) run_.facts.client_port = port.value();
    return std::make_unique<ClientConnections>(
        client_, *run_.plan.protocol, ClientConnections::Server{host_->id, port.value()}, answered,
        std::bind_front(host_->is_given_up, host_));
}

ExecutableServer::~ExecutableServer() {
    if (host_->id == 1) run_.facts.last_lines = server_.last_lines();
    if (run_.last_to_answer == host_->id) run_.last_to_answer = 0;
    if (run_.machines == nullptr) return;
    const std::string deed = "ends with the crash of its machine";
    commands_.interrupt(deed);
    for (const CommandRunner::Order& order : run_.machines->take_orders(ServerId(host_->id)))
        order.on_end({CommandEnd::Kind::Interrupted, deed});
}

// A fault may have stepped it since the last event.
void ExecutableServer::read_wall_clock() {
    timespec wall{};
    ProcessHost::Call call{SYS_clock_gettime, {CLOCK_REALTIME, reinterpret_cast<long>(&wall)}};
    CHECK(this->call(call) == 0);
    wall_ahead_ = seconds(wall.tv_sec) + nanoseconds(wall.tv_nsec - wt_now(host_));
}

void ExecutableServer::go_on() {
    if (has_stopped_) return;
    read_wall_clock();
    server_.forget_old_lines();
    client_.forget_old_lines();
    for (CommandRunner::Order& order : run_.machines->take_orders(ServerId(host_->id)))
        commands_.start(std::move(order));
    for (bool has_moved = true; has_moved;) {
        server_.run();
        has_moved = client_.run();
        has_moved |= commands_.run();
        has_moved |= link_->exchange();
    }
    run_.facts.states[host_->id] = status_.state();
    run_.facts.states[host_->id].last = status_.log().last_index();
    run_.facts.has_entry_lines = run_.printed.entry;
    Instant next = commands_.next_timer();
    for (const SealedProgram* program :
         std::initializer_list<const SealedProgram*>{&server_, &client_}) {
        if (!program->process) continue;
        if (program->process->end()) return on_end(*program);
        next = std::min(next, program->process->next_timer());
    }
    wt_wake_at(host_, next.nanos);
}

void ExecutableServer::ask(uint64_t request, const wt_operation& operation) {
    if (has_stopped_) return;
    if (operation.kind != WT_READ)
        run_.written.add({static_cast<const char*>(operation.value.data), operation.value.size});
    if (link_->ask(request, operation)) {
        ++run_.facts.requests;
    } else {
        wt_refuse(host_, request, 0);
    }
    link_->exchange();
    go_on();
}

void ExecutableServer::receive(std::string_view message) {
    if (has_stopped_) return;
    link_->receive(message);
    link_->exchange();
    go_on();
}

// If no server shows its role, the one that has answered last counts as the leader. Only random
// faults aim at it.
wt_state ExecutableServer::state() const {
    if (run_.traits.reports && !status_.is_reported()) return {.role = WT_NOT_KNOWN_YET};
    wt_state state = status_.state();
    if (state.term == 0 && !run_.traits.shows_leaders)
        state.role = run_.last_to_answer == host_->id ? WT_LEADER : WT_FOLLOWER;
    if (run_.traits.shows_log) {
        state.first = status_.log().snapshot() + 1;
        state.last = status_.log().last_index();
    }
    return state;
}

wt_entry ExecutableServer::entry(uint64_t index) const {
    const PrintedLog::Entry& entry = status_.log().at(index);
    return {.term = entry.term,
            .data = wt_of(entry.data.data(), run_.compares_data ? entry.data.size() : 0)};
}

OutputFacts ExecutableServer::output_facts() const {
    return {.has_state = status_.has_state(),
            .is_durable = run_.traits.reports && status_.is_reported(),
            .last_message = last_message_,
            .hides_entries = status_.log().has_more(),
            .snapshot = LogIndex(run_.traits.shows_log ? status_.log().snapshot() : 0)};
}

void ExecutableServer::on_answer(uint64_t request, int kind, const ServerAnswer& answer) {
    using Kind = ServerAnswer::Kind;
    const auto place = static_cast<std::size_t>(kind);
    ExecutableFacts::Answers& answers = run_.facts.answers.at(place);
    if (run_.wanted_facts != nullptr) {
        run_.facts.last_answer = shown_answer(answer.whole);
        run_.facts.answerers.insert(host_->id);
    }
    if (answer.kind == Kind::Done || answer.kind == Kind::Absent) {
        const bool is_done = answer.kind == Kind::Done;
        if (is_done && kind == WT_READ) on_value(answer);
        ++(is_done ? answers.done : answers.absent);
        const auto unclear = run_.kinds_not_understood.find(place);
        if (is_done && unclear != run_.kinds_not_understood.end() &&
            ++unclear->second == kDoneInARowMin)
            run_.kinds_not_understood.erase(unclear);
        run_.last_to_answer = host_->id;
        // A node of Maelstrom may answer what others pass on to it, and never send them anything.
        if (run_.plan.is_maelstrom && !run_.facts.senders.empty()) note_message();
        return wt_reply(host_, request,
                        is_done ? wt_of(answer.text.data(), answer.text.size()) : wt_bytes{});
    }
    if (answer.kind == Kind::NotUnderstood) {
        ++answers.not_understood;
        run_.kinds_not_understood[place] = 0;
        answers.example = shown_answer(answer.text);
        wt_log(host_, ("[an answer that is not understood] " + answers.example).c_str());
    } else if (answer.kind == Kind::Closed) {
        wt_log(host_, "[closes the connection of a client without an answer]");
    } else {
        ++run_.facts.refusals;
        if (answer.kind == Kind::Unknown && kind != WT_READ)
            wt_log(host_, "[answers that the outcome of a write is unknown]");
    }
    // A read has no effect in any case, so its client may ask another server at once.
    if (answer.kind == Kind::Refused || kind == WT_READ)
        return wt_refuse(host_, request, answer.leader <= host_->servers ? answer.leader : 0);
    host_->answer_unknown(host_, request);
}

void ExecutableServer::on_value(const ServerAnswer& answer) {
    if (!run_.written.is_surely_value(answer)) {
        exit_as_unknown(fmt::format(
            "server {} answers a read with '{}', which fits --http 'value=...', but no client has "
            "written that value; if it is an error, name it with absent=, refused= or unknown=; if "
            "the server wraps its values, change value=; otherwise the server has damaged a value",
            host_->id, shown_answer(answer.whole)));
    }
}

void ExecutableServer::note_open_port(long socket) {
    sockaddr_in6 address{};  // that of IPv4 has its port at the same place
    socklen_t size = sizeof address;
    ProcessHost::Call call{
        SYS_getsockname, {socket, reinterpret_cast<long>(&address), reinterpret_cast<long>(&size)}};
    if (this->call(call) != 0 || address.sin6_family == AF_UNIX) return;
    run_.facts.open_ports.insert(ntohs(address.sin6_port));
    if (!is_call_of_server_) run_.facts.ports_of_client_program.insert(ntohs(address.sin6_port));
}

// The descriptor may be anything. Another server has an address in 10.0.0.0/8, which IPv6 maps to
// the end of its own. It may also have a port of the loopback, which only the node knows.
void ExecutableServer::note_sent_data(long descriptor) {
    if (last_message_ == Instant{wt_elapsed(host_)}) return;
    union {
        sockaddr_in v4;
        sockaddr_in6 v6;
    } peer{};
    socklen_t size = sizeof peer;
    ProcessHost::Call call{
        SYS_getpeername,
        {descriptor, reinterpret_cast<long>(&peer), reinterpret_cast<long>(&size)}};
    if (this->call(call) != 0 || peer.v4.sin_family == AF_UNIX) return;
    const uint32_t address = ntohl(peer.v4.sin_family == AF_INET ? peer.v4.sin_addr.s_addr
                                                                 : peer.v6.sin6_addr.s6_addr32[3]);
    if (address >> 24 != 10) {
        has_written_to_loopback_ = true;
    } else if (const uint32_t id = address & 0xffffff; id != host_->id && id != kCommandMachine) {
        note_message();
    }
}

void ExecutableServer::on_end_of_event(bool node_has_sent) {
    if (std::exchange(has_written_to_loopback_, false) && node_has_sent) note_message();
}

void ExecutableServer::note_message() {
    last_message_ = Instant{wt_elapsed(host_)};
    run_.facts.senders.insert(host_->id);
}

void ExecutableServer::on_end(const SealedProgram& program) {
    const SealedEnd& end = *program.process->end();
    const std::string words = program.name() + " " + end.deed;
    const bool is_own = end.kind == SealedEnd::Kind::Exit || end.kind == SealedEnd::Kind::Signal;
    if (!is_own) exit_as_unknown(words, program.last_lines());
    World& world = run_.machines->world();
    const uint32_t position = host_->id - 1;
    if (has_disk_error_ && world.node(position).goes_on_after_error()) {
        stop(end.deed + " after an error of its disk");
        return wt_stop(host_);
    }
    const bool is_removed = world.standing(position) == World::Standing::Outside;
    const bool exits = end.kind == SealedEnd::Kind::Exit;
    const bool obeys =
        end.was_signalled_from_outside && (exits || std::ranges::contains(kStopSignals, end.code));
    if (obeys || (is_removed && exits)) {
        stop(end.deed + (obeys ? " after a signal from a command" : " after its removal"));
        // As its supervisor would, this starts a member again.
        const uint32_t life = world.node(position).incarnation();
        return run_.machines->agenda().at(world.now(), [&world, position, life] {
            if (world.node(position).incarnation() != life) return;
            world.node(position).set_crash_cause(CrashCause::Kill);
            world.crash(position);
            world.start(position);
        });
    }
    if (const std::string lack = program.lack_of_feature(); !lack.empty())
        exit_as_unknown(program.name() + " " + lack, program.last_lines());
    if (&program == &client_) exit_as_unknown(words, program.last_lines());
    const int status = end.kind == SealedEnd::Kind::Exit ? W_EXITCODE(end.code, 0) : end.code;
    exit_as_failure(kCrashRule, fmt::format("{} {}", status, words),
                    end.survived_lines + std::string(kLastEventMark) + end.last_lines);
}

void ExecutableServer::stop(const std::string& why) {
    has_stopped_ = true;
    log("[" + why + "]");
    server_.process.reset();
    client_.process.reset();
}

// --- The calls and lines of its programs ---

long ExecutableServer::call(ProcessHost::Call& call) {
    wt_system_call asked{call.number, {}, call.token, 0, 0, ""};
    std::ranges::copy(call.arguments, asked.arguments);
    const long result = host_->system_call(host_, &asked);
    if (asked.deed[0] != '\0') call.deed = asked.deed;
    has_disk_error_ |= result == -EIO || result == -ENOSPC;
    if (call.number == SYS_listen && result == 0 && host_->id == 1)
        note_open_port(call.arguments[0]);
    return result;
}

ExecutableServer::ServerProgram::ServerProgram(ExecutableServer& owner)
    : SealedProgram(owner, owner.run_,
                    {fmt::format("server {}", owner.host_->id), "", ServerId(owner.host_->id)}),
      owner_(owner) {}

long ExecutableServer::ServerProgram::call(Call& call) {
    owner_.is_call_of_server_ = true;
    const long result = SealedProgram::call(call);
    owner_.is_call_of_server_ = false;
    if (result > 0 && std::ranges::contains(kSendingCalls, call.number))
        owner_.note_sent_data(call.arguments[0]);
    if (result == 0 && call.number == SYS_renameat2) {
        World& world = owner_.run_.machines->world();
        world.pair_coverage().on_state(owner_.host_->id - 1, kRenamesFile, world.now());
    }
    return result;
}

void ExecutableServer::ServerProgram::on_line(std::string_view line, bool is_error, Instant at) {
    if (!is_error && owner_.link_->take_output(line)) return;
    SealedProgram::on_line(line, is_error, at);
    if (LogWatch& logs = owner_.run_.machines->world().logs(); !logs.is_idle())
        logs.on_line(owner_.host_->id - 1, without_colours(line));
    if (const auto error = owner_.status_.on_line(line))
        exit_as_unknown(name() + " " + error->message);
}

}  // namespace wavetank

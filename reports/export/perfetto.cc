// Times are in microseconds, with nanoseconds as decimals. An event takes no virtual time, so it
// gets a length with which it can be seen.
#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "core/applications/key_value/kv.h"
#include "core/base/text.h"
#include "reports/export/formats.h"

namespace wavetank {
namespace {

using nlohmann::json;

constexpr Duration kEventLength = microseconds(100);

// Tracks are the threads of one process. A server has its own id, and a client has one above
// kFaults. Perfetto shows the thread with the number of the process first.
using Track = uint64_t;
constexpr Track kFaults = 1000;

Track track_of(ServerId server) {
    return server ? server.value() : kFaults;
}
Track track_of(ClientId client) {
    return kFaults + client.value();
}

std::string name_of(const Recording::State& state) {
    if (!state.role) return "down";
    if (state.paused) return "paused";
    if (!state.is_shown) return "running";
    return std::string(name_of(*state.role)) + ", term " + std::to_string(state.term.value());
}

// Faults and checks have short words; the words of a step are long.
std::string name_of(const Recording::Mark& mark) {
    switch (mark.kind) {
        case Recording::Kind::Delivery:
            return "message";
        case Recording::Kind::Timer:
            return "timer";
        case Recording::Kind::Disk:
            return "write is durable";
        case Recording::Kind::Request:
            return "client";
        case Recording::Kind::Start:
            return "start";
        case Recording::Kind::Crash:
            return "crash";
        case Recording::Kind::Fault:
        case Recording::Kind::Check:
            break;
    }
    return mark.words;
}

class TraceEvents {
 public:
    explicit TraceEvents(const RecordedRun& run) : run_(run) {
        if (!marks().empty()) end_ = marks().back().at + kEventLength;
        for (const Operation& operation : run.history) {
            end_ = std::max({end_, operation.invoked_at, operation.completed_at});
        }
    }
    std::string write();

 private:
    struct Slice {
        std::string name;
        Instant from;
        Instant to;
    };

    const std::vector<Recording::Mark>& marks() const { return run_.recording.marks; }
    Instant time_of(uint32_t mark) const { return mark < marks().size() ? marks()[mark].at : end_; }

    void add(Track track, const char* phase, json event);
    void add_slice(Track track, const Slice& slice, json details);
    void add_names();
    void add_roles();
    void add_marks();
    void add_message(std::size_t number, const char* phase, Track track, Instant at);
    void add_operations();

    const RecordedRun& run_;
    Instant end_;
    std::map<ServerId, std::set<Instant>> changes_;  // of a server's role or term
    std::string out_;
};

void TraceEvents::add(Track track, const char* phase, json event) {
    event["ph"] = phase;
    event["pid"] = kFaults;
    event["tid"] = track;
    out_ +=
        (out_.empty() ? "" : ",\n") + event.dump(-1, ' ', false, json::error_handler_t::replace);
}

double microseconds_of(int64_t nanos) {
    return static_cast<double>(nanos) / 1000;
}

void TraceEvents::add_slice(Track track, const Slice& slice, json details) {
    add(track, "X",
        {{"name", printable(slice.name)},
         {"ts", microseconds_of(slice.from.nanos)},
         {"dur", microseconds_of((slice.to - slice.from).nanos)},
         {"args", std::move(details)}});
}

void TraceEvents::add_names() {
    const auto name = [&](Track track, const char* kind, const std::string& text) {
        add(track, "M", {{"name", kind}, {"args", {{"name", text}}}});
    };
    const RunRecord& record = run_.entry.record;
    name(kFaults, "process_name",
         printable(record.scenario) + ", seed " + std::to_string(record.seed));
    name(kFaults, "thread_name", "faults");
    for (const auto& [server, states] : run_.recording.states) {
        name(track_of(server), "thread_name", "server " + std::to_string(server.value()));
    }
    std::set<ClientId> clients;
    for (const Operation& operation : run_.history) clients.insert(operation.client);
    for (const ClientId client : clients) {
        name(track_of(client), "thread_name", "client " + std::to_string(client.value()));
    }
}

void TraceEvents::add_roles() {
    for (const auto& [server, states] : run_.recording.states) {
        for (std::size_t i = 0; i < states.size();) {
            const std::string name = name_of(states[i]);
            std::size_t next = i + 1;
            while (next < states.size() && name_of(states[next]) == name) ++next;
            const Instant from = time_of(states[i].mark);
            const Instant to = next < states.size() ? time_of(states[next].mark) : end_;
            changes_[server].insert(from);
            if (from < to) add_slice(track_of(server), {name, from, to}, json::object());
            i = next;
        }
    }
}

// An arrow connects the last slices that began before its ends, so it follows its event at once.
void TraceEvents::add_marks() {
    std::map<uint32_t, std::vector<std::size_t>> arriving;
    std::map<uint32_t, std::vector<std::size_t>> leaving;
    const std::vector<Recording::Flight>& flights = run_.recording.flights;
    for (std::size_t i = 0; i < flights.size(); ++i) {
        if (!flights[i].came) continue;
        leaving[flights[i].left].push_back(i);
        arriving[*flights[i].came].push_back(i);
    }
    for (const Recording::Mark& mark : marks()) changes_[mark.server].insert(mark.at);
    for (uint32_t i = 0; i < marks().size(); ++i) {
        const Recording::Mark& mark = marks()[i];
        const Track track = track_of(mark.server);
        const std::set<Instant>& changes = changes_[mark.server];
        const auto next = changes.upper_bound(mark.at);
        Instant to = mark.at + kEventLength;
        if (next != changes.end()) to = std::min(to, *next);
        const auto message = arriving.find(i);
        add_slice(track,
                  {message == arriving.end() ? name_of(mark)
                                             : std::string(flights[message->second[0]].type),
                   mark.at, to},
                  {{"event", mark.event}, {"what", printable(mark.words)}});
        for (const std::size_t flight : arriving[i]) add_message(flight, "f", track, mark.at);
        for (const std::size_t flight : leaving[i]) add_message(flight, "s", track, mark.at);
    }
}

void TraceEvents::add_message(std::size_t number, const char* phase, Track track, Instant at) {
    add(track, phase,
        {{"name", std::string(run_.recording.flights[number].type)},
         {"cat", "message"},
         {"id", number + 1},
         {"bp", "e"},
         {"ts", microseconds_of(at.nanos)}});
}

std::string outcome_of(const Operation& operation) {
    if (operation.outcome == OperationOutcome::Fail) return "fail: it had no effect";
    if (operation.outcome == OperationOutcome::Info)
        return "info: nobody knows whether it had an effect";
    const bool key_value = decode_kv_command(operation.command.body).has_value();
    const auto result = key_value ? decode_kv_result(operation.result) : std::nullopt;
    if (result && !result->ok) return "ok: no such key, or another value";
    if (!operation.command.read_only()) return "ok";
    return "ok: " + printable(short_value(result ? result->value : operation.result));
}

void TraceEvents::add_operations() {
    for (const Operation& operation : run_.history) {
        const bool ended = operation.completed_at >= operation.invoked_at;
        add_slice(track_of(operation.client),
                  {words_of_command(operation.command.body), operation.invoked_at,
                   ended ? operation.completed_at : end_},
                  {{"outcome", outcome_of(operation)}});
    }
}

std::string TraceEvents::write() {
    add_names();
    add_roles();
    add_marks();
    add_operations();
    return "{\"displayTimeUnit\":\"ns\",\"traceEvents\":[\n" + out_ + "\n]}\n";
}

}  // namespace

std::string perfetto_of(const RecordedRun& run) {
    return TraceEvents(run).write();
}

}  // namespace wavetank

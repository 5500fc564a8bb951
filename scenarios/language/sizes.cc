// Each error stands at a field that makes the size, and names the limit.
#include "scenarios/language/sizes.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <variant>
#include <vector>

#include "sim/run/simulation.h"
#include "sim/setup/start.h"
#include "sim/workload/clients.h"

namespace wavetank {
namespace {

// Each has a stack with a guard page, and Linux allows a process 65,530 mappings. With their
// watchers and all servers, they also fit into the 16 bits of an endpoint.
constexpr uint64_t kClientsMax = 32'000;
constexpr uint64_t kLinksMax = 8'000'000;            // pairs of a client and a server
constexpr uint64_t kInitialEntriesMax = 10'000'000;  // when all servers have the longest log
constexpr uint64_t kInvokedMax = 10'000'000;
constexpr Duration kInputMax = seconds(10);  // a turn can have millions of inputs

// Reports it at the first of these fields of `clients` that is given.
void refuse_clients(const Block& file, const std::vector<const char*>& fields, std::string why) {
    if (!file.has("clients")) return file.error("servers", std::move(why));
    const Block clients = file.child("clients");
    const auto given = std::find_if(fields.begin(), fields.end(),
                                    [&](const char* field) { return clients.has(field); });
    clients.error(given == fields.end() ? fields.front() : *given, std::move(why));
}

void check_clients(const Block& file, const Setup& setup) {
    const WorkloadSetup& workload = setup.workload;
    const uint32_t extra = extra_clients_for(setup);
    const uint64_t lanes = uint64_t{workload.clients} * workload.lanes + workload.readers;
    const bool watches =
        !workload.watches.never() ||
        std::any_of(workload.commands.begin(), workload.commands.end(),
                    [](const std::string& text) {
                        return parse_command_template(text).value().kind == Call::Kind::Watch;
                    });
    const uint64_t clients = lanes * (watches ? 2 : 1) + extra;
    const uint64_t positions = Clients::positions(workload, extra);
    const uint64_t links = (positions - Clients::status_lines(workload)) * setup.servers;
    const uint64_t bytes = bytes_of_values(workload, setup.servers, lanes);
    if (clients > kClientsMax) {
        refuse_clients(
            file, {"lanes", "count"},
            fmt::format("{} operations can be open at once (count x lanes, readers{}{}); "
                        "the limit is {}",
                        clients, watches ? ", their watches" : "",
                        extra > 0 ? ", those of steps" : "", kClientsMax));
    } else if (positions + setup.servers > UINT16_MAX) {
        refuse_clients(file, {"lanes", "count"},
                       fmt::format("the servers and clients need {} addresses; the limit is {}",
                                   positions + setup.servers, UINT16_MAX));
    } else if (links > kLinksMax) {
        refuse_clients(file, {"lanes", "count"},
                       fmt::format("{} servers and the lanes of all clients need {} links; the "
                                   "limit is {}",
                                   setup.servers, links, kLinksMax));
    } else if (bytes > kBytesOfValuesMax) {
        refuse_clients(file, {"value_bytes"},
                       fmt::format("the first values of {} lanes on {} servers take {} MiB; the "
                                   "limit is {} MiB",
                                   lanes, setup.servers, bytes >> 20, kBytesOfValuesMax >> 20));
    }
}

void check_initial_logs(const Block& file, const Setup& setup) {
    for (std::size_t i = 0; i < setup.initial.size(); ++i) {
        const uint64_t entries = setup.initial[i].log.size() * setup.servers;
        if (entries <= kInitialEntriesMax) continue;
        return file.children("initial")[i].error(
            "log", fmt::format("on {} servers this log has {} entries; the limit is {}",
                               setup.servers, entries, kInitialEntriesMax));
    }
}

// A `repeat` multiplies what its steps add.
void check_steps(const Block& file, const Setup& setup) {
    Duration waited;
    Duration jumped;
    uint64_t invoked = 0;
    for (const Step& step : setup.timeline) {
        waited = std::max(waited + step.after.value_or(Duration{}), step.at.value_or(Duration{})) +
                 step.jitter;
        const Action* action = step.action ? &*step.action : nullptr;
        if (const auto* clock = std::get_if<ChangeClock>(action); clock != nullptr && clock->step) {
            jumped = jumped + Duration{std::abs(clock->step->nanos)};
        }
        if (const auto* invoke = std::get_if<Invoke>(action)) invoked += invoke->count;
        std::string why;
        if (waited > kRunMax) why = "take more than " + to_string(kRunMax);
        if (jumped > kRunMax) why = "move clocks by more than " + to_string(kRunMax);
        if (invoked > kInvokedMax) why = fmt::format("invoke more than {} operations", kInvokedMax);
        if (why.empty()) continue;
        return file.error("step",
                          fmt::format("the steps up to {} {}; that is the limit", step.label, why));
    }
}

}  // namespace

void check_sizes(const Block& file, const Setup& setup) {
    check_clients(file, setup);
    check_initial_logs(file, setup);
    check_steps(file, setup);
    if (!setup.processor) return;
    for (const auto& [field, time] :
         {std::pair("input", setup.processor->input), {"sync", setup.processor->sync}}) {
        if (time <= kInputMax) continue;
        file.child("processor")
            .error(field, fmt::format("{} is {}; the limit is {}", field, to_string(time),
                                      to_string(kInputMax)));
    }
}

}  // namespace wavetank

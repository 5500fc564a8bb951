// Messages and steps of servers that do not show their core: libraries and real processes.
#include <fmt/format.h>

#include "sim/observe/words.h"
#include "sim/world/world.h"

namespace wavetank {

// A changed byte is the same as a lost message, because every real transport has a checksum.
void World::send_bytes(uint32_t from, ServerId to, std::string_view message, std::string words,
                       bool only_acknowledges) {
    const Network::Direction direction{from, to.value() - 1};
    ++counts_.messages_sent;
    counts_.payload_bytes_sent += message.size();
    digest_.add(to.value()).add_bytes(message);
    const uint64_t name = counts_.messages_sent;
    if (!words.empty()) {
        TraceLine line{TraceKind::Wake, nodes_[from]->id(), {}};
        line.topic = TraceTopic::Sends;
        line.gist = words;
        trace(std::move(line), fmt::format("sends to {}: {}", to.value(), words));
    }
    if (observer_ != nullptr && !only_acknowledges)
        observer_->on_library_send(nodes_[from]->id(), to, name);
    if (watcher_ != nullptr && !only_acknowledges) watcher_->on_send(direction, message.size());
    if (!held_.empty()) release_held(from, nullptr);
    launch_bytes({from, direction.to, name, std::string(message), std::move(words)});
}

void World::launch_bytes(BytesFlight flight) {
    const Network::Direction direction{flight.from, flight.to};
    const uint64_t bytes = kMessageHeadBytes + flight.message.size();
    const auto arrivals = network_.transit(direction, now_, [bytes] { return bytes; });
    if (arrivals.count == 0) note_lost(direction, "a message");
    for (uint32_t copy = 0; copy < arrivals.count; ++copy) {
        if (arrivals.corrupt_bits[copy] != 0) {
            ++counts_.corrupted;
            network_.on_corrupted(direction);
            continue;
        }
        const uint32_t number = bytes_flights_.take();
        bytes_flights_[number] = copy + 1 < arrivals.count ? flight : std::exchange(flight, {});
        library_traffic_ += {1, bytes - kMessageHeadBytes};
        push(arrivals.at[copy], {EventKind::PeerBytes, number, 0});
    }
}

void World::deliver_bytes(Node& node, uint32_t number) {
    const BytesFlight& flight = bytes_flights_[number];
    CHECK(library_traffic_.messages > 0);
    if (node.processor() == nullptr) CHECK(!network_.is_cut({flight.from, flight.to}));
    const ServerId sender = server_at(flight.from);  // zero for a command
    if (tracing() && sender) {
        trace({TraceKind::Deliver, node.id(), sender},
              flight.words.empty() ? fmt::format("a message of {} bytes", flight.message.size())
                                   : flight.words);
    }
    if (observer_ != nullptr && sender)
        observer_->on_library_arrival(node.id(), sender, flight.name);
    library_traffic_ -= {1, flight.message.size()};
    give(node, TraceKind::Deliver, sender, [&] {
        if (!sender) return std::string("receives data from a command");
        return fmt::format("receives from server {}: {}", sender.value(),
                           flight.words.empty() ? words_of_bytes(flight.message) : flight.words);
    });
    node.on_message({.from = sender, .bytes = flight.message});
    bytes_flights_.give_back(number);
}

void World::count_election(ServerId server, Term term) {
    ++counts_.elections_won;
    pair_coverage_.on_win(server.value() - 1, now_);
    if (!tracing()) return;
    const std::string words = fmt::format("leads term {}", term.value());
    TraceLine line{TraceKind::Wake, server, {}};
    line.topic = TraceTopic::Elected;
    line.gist = words;
    trace(std::move(line), words);
}

void World::on_real_status(uint32_t position, bool wins) {
    const ServerFacts facts = nodes_[position]->facts();
    if (wins) count_election(nodes_[position]->id(), facts.term);
    note_configuration(facts);
    ++condition_version_;
}

void World::on_library_step(const LibraryStep& step) {
    const ServerFacts facts = nodes_[step.server.value() - 1]->facts();
    digest_.add(facts.term.value() << 32 ^ facts.commit.value());
    if (step.wins) count_election(step.server, facts.term);
    if (member_history_.on_step(step.server, facts, now_)) ++condition_version_;
    const LogIndex known = committed_.index;
    note_configuration(facts);
    if (committed_.index != known && !member_history_.is_founding(committed_.index))
        ++counts_.changes_done;
    if (observer_ != nullptr) observer_->on_library_step(step);
}

void World::on_library_load(ServerId server, LogIndex index, bool starts) {
    if (!starts) {
        ++counts_.snapshots_installed;
        pair_coverage_.on_state(server.value() - 1, "a library installs a snapshot", now_);
    }
    if (tracing()) {
        trace({TraceKind::Wake, server, {}},
              fmt::format("loads a snapshot up to entry {}", index.value()));
    }
    if (observer_ != nullptr) observer_->on_library_load(server, index);
}

void World::on_library_disk_error(ServerId server, DiskError error, bool first) {
    nodes_[server.value() - 1]->drive().on_error();
    if (tracing()) trace({TraceKind::Fault, server, {}}, std::string(words_of(error)));
    if (first && observer_ != nullptr) observer_->on_library_disk_error(server, error);
}

}  // namespace wavetank

#include "sim/hosting/linux/tcp.h"

#include <utility>

#include "core/base/check.h"

namespace wavetank {
namespace {

constexpr int64_t kSegmentBytes = 32 << 10;
// These are sent again after a timeout. The link may only be slow, so they are few.
constexpr int64_t kTrialBytes = 1 << 10;
constexpr std::size_t kEndsScannedMax = 64;
constexpr uint32_t kTimeoutsOfSilentPeer = 4;

void notify_socket(const Tcp::End& end, uint32_t events = UINT32_MAX) {
    if (end.socket != nullptr) end.socket->notify(events);
}

int error_of_reset(const Tcp::End& end) {
    if (end.theirs == 0) return ECONNREFUSED;
    if (end.is_finished() && end.unacknowledged.size() <= 1) return 0;
    return end.is_at_end() && !end.has_ended ? EPIPE : ECONNRESET;
}

int64_t own_window_end(const Tcp::End& end) {
    return std::max(end.advertised_end,
                    end.received - end.unread.size() + end.settings.receive_buffer_bytes);
}

// Data may also wait for a closed window, whose opening can be lost.
bool awaits_answer(const Tcp::End& end) {
    return end.theirs == 0 || end.is_half_open || end.unacknowledged.size() > 0;
}

// How long Linux retransmits, with the default numbers of retries in tcp(7).
Duration patience_of(const Tcp::End& end) {
    if (end.settings.user_timeout > Duration()) return end.settings.user_timeout;
    return seconds(end.theirs == 0 ? 127 : end.is_half_open ? 63 : end.is_closed ? 102 : 924);
}

Instant next_probe_of(const Tcp::End& end) {
    if (end.settings.keepalive_idle == Duration()) return Instant::never();
    return end.probes == 0 ? end.heard_at + end.settings.keepalive_idle
                           : end.probed_at + end.settings.keepalive_interval;
}

}  // namespace

Tcp::Tcp(LinuxHost& host, const LinuxOptions& options, TcpDirectory& directory)
    : host_(host), options_(options), directory_(directory) {
    CHECK(directory.servers < kCommandMachine);
    directory.has_command_machine |= options.server == kCommandMachine;
    for (const TcpOrphan& orphan : std::exchange(directory.orphans[options.server], {})) {
        const auto end = std::make_shared<End>();
        end->link = &link_to(orphan.peer);
        end->ours = orphan.ours;
        end->theirs = orphan.theirs;
        end->acknowledged = orphan.acknowledged;
        end->sent = end->window_end = orphan.acknowledged + 1;
        end->received = orphan.received;
        end->only_resets = orphan.resets;
        end->is_closed = true;
        end->link->ends[end->ours] = end;
        end_stream(end);
    }
}

uint32_t Tcp::End::events() const {
    if (is_connecting()) return 0;
    const bool has_read_all = is_broken() || is_at_end() || stops_reading;
    const bool has_written_all = is_broken() || has_ended;
    uint32_t events = 0;
    if (unread.size() > 0) events |= EPOLLIN;
    if (has_read_all) events |= EPOLLIN | EPOLLRDHUP;
    if (has_written_all || room() > 0) events |= EPOLLOUT;
    if (has_read_all && has_written_all) events |= EPOLLHUP;
    if (error != 0) events |= EPOLLERR;
    return events;
}

// --- Addresses ---

uint16_t Tcp::free_port() {
    return static_cast<uint16_t>(32768 + ++directory_.ports % kFreePorts);
}

void Tcp::listen(Listener& listener) {
    listeners_.push_back(&listener);
    if (options_.server != kCommandMachine)
        directory_.listeners[listener.address].insert(options_.server);
}

void Tcp::stop_listening(Listener& listener) {
    std::erase(listeners_, &listener);
    for (const EndRef& waiting : std::exchange(listener.backlog, {})) abort(waiting);
}

uint32_t TcpDirectory::machine_with(uint32_t ip) const {
    const uint32_t id = ip - TcpAddress::kServers;
    return id <= servers || (id == kCommandMachine && has_command_machine) ? id : 0;
}

// A local address leads to another server if only that one has ever used it. So the servers may
// share one machine, each with ports of its own.
uint32_t TcpDirectory::machine_at(TcpAddress address, const Owners& owners, uint32_t own,
                                  bool is_own) const {
    if (const uint32_t id = machine_with(address.ip)) return id;
    auto found = owners.find(address);
    if (address.is_local() && found == owners.end()) found = owners.find({0, address.port});
    const uint32_t only =
        found != owners.end() && found->second.size() == 1 ? *found->second.begin() : 0;
    if (!address.is_local()) return only;
    return is_own || only == 0 || own == kCommandMachine ? own : only;
}

Tcp::Listener* Tcp::listener_at(TcpAddress address) const {
    Listener* best = nullptr;
    for (Listener* each : listeners_) {
        if (each->is_only_for_ipv6 && !address.is_local()) continue;
        if (each->address == address) return each;
        const bool is_other_loopback =
            each->address.ip != 0 && each->address.is_local() && address.is_local();
        if (each->address.port == address.port && best == nullptr && !is_other_loopback)
            best = each;
    }
    return best;
}

// --- The calls of a socket ---

Tcp::EndRef Tcp::connect(TcpAddress from, TcpAddress to, const Settings& settings) {
    if (to.ip == 0) to.ip = TcpAddress::kLoopback;
    const Listener* own = listener_at(to);
    const bool is_own = own != nullptr && (own->address.ip == 0 || own->address == to);
    const uint32_t server =
        directory_.machine_at(to, directory_.listeners, options_.server, is_own);
    if (server == 0) return nullptr;
    if (from.port == 0) from.port = free_port();
    if (from.ip == 0) from.ip = own_ip_towards(to);
    auto end = std::make_shared<End>(End{.local = from, .remote = to, .settings = settings});
    join(end, link_to(server));
    return end;
}

void Tcp::configure(End& end, const Settings& settings) {
    end.settings = settings;
    if (!end.is_broken()) end.link->probe_at = std::min(end.link->probe_at, next_probe_of(end));
    if (end.room() > 0 && end.unacknowledged.size() > 0) notify_socket(end, EPOLLOUT);
}

long Tcp::read(const EndRef& end, std::span<char> to, bool peeks) {
    if (end->unread.size() > 0) {
        const long count = end->unread.take(to, peeks);
        if (own_window_end(*end) >= end->advertised_end + end->settings.receive_buffer_bytes / 2)
            touch(end);
        return count;
    }
    if (end->is_at_end()) return 0;
    if (end->is_broken()) return -std::exchange(end->error, 0);
    return end->stops_reading ? 0 : -EAGAIN;
}

long Tcp::write(const EndRef& end, std::string_view bytes) {
    if (end->error != 0) return -std::exchange(end->error, 0);
    if (end->is_broken() || end->has_ended) return -EPIPE;
    if (end->room() <= 0 || end->is_connecting()) return -EAGAIN;
    bytes = bytes.substr(0, static_cast<std::size_t>(end->room()));
    end->unacknowledged.push(bytes);
    // No message reaches a server that is down, so this stands for the reset from its kernel.
    end->peer_has_died ? leave(end, EPIPE) : touch(end);
    return std::ssize(bytes);
}

void Tcp::end_stream(const EndRef& end) {
    if (!std::exchange(end->has_ended, true)) {
        end->unacknowledged.push(std::string(1, '\0'));
        touch(end);
    }
    if (end->is_closed && end->unacknowledged.size() == 0) leave(end, 0);
}

void Tcp::close(const EndRef& end, bool resets) {
    end->socket = nullptr;
    end->is_closed = true;
    const bool aborts = resets || end->unread.size() > 0 || end->theirs == 0;
    aborts && !end->is_finished() ? abort(end) : end_stream(end);
}

// --- The life of a connection ---

Tcp::Link& Tcp::link_to(uint32_t peer) {
    Link& link = links_[peer];
    link.peer = peer;
    if (peer == options_.server) own_link_ = &link;
    return link;
}

void Tcp::join(const EndRef& end, Link& link) {
    end->link = &link;
    end->ours = ++directory_.ends;
    end->heard_at = host_.now();
    link.ends[end->ours] = end;
    touch(end);
}

// Forgets the connection, so the peer's next segment gets a reset. `end` may be its last owner.
void Tcp::leave(EndRef end, int error) {  // NOLINT(performance-unnecessary-value-param)
    if (end->is_broken()) return;
    std::exchange(end->link, nullptr)->ends.erase(end->ours);
    if (end->is_accepted) accepted_.erase(end->theirs);
    end->error = error;
    notify_socket(*end);
}

void Tcp::abort(const EndRef& end) {
    if (!end->is_broken() && end->theirs != 0) {
        send_new(*end);
        add(*end->link, {.flags = TcpSegment::Reset, .to = end->theirs, .from = end->ours});
    }
    leave(end, 0);
}

void Tcp::touch(const EndRef& end) {
    if (!end->is_broken() && !std::exchange(end->is_touched, true))
        end->link->touched.push_back(end);
}

// --- Sending ---

void Tcp::add(Link& link, const TcpSegment& segment) {
    if (std::ssize(link.message) >= kSegmentBytes && &link != own_link_) {
        host_.send(link.peer, link.message);
        link.message.clear();
    }
    if (link.message.empty()) link.message.push_back(kTcpMessage);
    segment.append_to(link.message);
}

void Tcp::put(End& end, int64_t flags, int64_t from, int64_t until) {
    TcpSegment segment{
        .flags = flags,
        .to = end.theirs,
        .from = end.ours,
        .sequence = from,
        .sent = end.sent,
        .received = end.received + (end.is_at_end() ? 1 : 0),
        .window_end = own_window_end(end),
        .data = end.unacknowledged.bytes().substr(static_cast<std::size_t>(from - end.acknowledged),
                                                  static_cast<std::size_t>(until - from))};
    if (end.theirs == 0) {
        segment.flags = TcpSegment::Syn;
        segment.sequence = end.local.packed();
        segment.sent = end.remote.packed();
    } else if (end.only_resets) {
        segment = {.flags = TcpSegment::Reset | TcpSegment::Retransmitted,
                   .to = end.theirs,
                   .from = end.ours};
    } else if (end.has_ended && from < until &&
               until == end.acknowledged + end.unacknowledged.size()) {
        segment.flags |= TcpSegment::Fin;
        segment.data.remove_suffix(1);
    }
    if (std::exchange(end.has_gap, false)) segment.flags |= TcpSegment::HasGap;
    end.advertised_end = segment.window_end;
    add(*end.link, segment);
}

// Sends at least an acknowledgement. Returns true if there was new data.
bool Tcp::send_new(End& end) {
    const int64_t written = end.acknowledged + end.unacknowledged.size();
    const int64_t stop = end.theirs == 0 ? 0 : std::min(written, end.window_end);
    const bool has_data = end.sent < std::min(stop, written - (end.has_ended ? 1 : 0));
    do {
        const int64_t from = std::exchange(end.sent, std::min(stop, end.sent + kSegmentBytes));
        const bool begins_write = std::exchange(end.ends_at_write, end.sent == written);
        put(end, begins_write ? int64_t{TcpSegment::BeginsWrite} : 0, from, end.sent);
    } while (end.sent < stop);
    if (awaits_answer(end) && end.retransmit_at == Instant::never() && end.link != own_link_) {
        end.waits_since = host_.now();
        end.retransmit_timeout = options_.heartbeat_interval;
        end.retransmit_at = end.waits_since + end.retransmit_timeout;
        end.link->retransmit_at = std::min(end.link->retransmit_at, end.retransmit_at);
    }
    return has_data;
}

void Tcp::flush(Link& link) {
    for (const EndRef& end : link.touched) {
        end->is_touched = false;
        const bool was_asked = std::exchange(end->was_asked, false);
        if (end->is_broken() || !send_new(*end) || !leads_to_peer(link)) continue;
        traffic_.sends = true;
        traffic_.replies |= link.was_asked;
        traffic_.sends_as_callee |= end->is_accepted;
        traffic_.replies_as_callee |= was_asked;
    }
    link.touched.clear();
    link.was_asked = false;
}

// A silent peer gets the segments of one connection only. Some libraries open a connection for each
// heartbeat.
void Tcp::retransmit(Link& link, Instant now) {
    const bool is_silent = link.timeouts >= kTimeoutsOfSilentPeer;
    bool has_retransmitted = false;
    link.retransmit_at = Instant::never();
    for (auto next = link.ends.begin(); next != link.ends.end();) {
        const EndRef end = next++->second;
        const bool is_due = end->retransmit_at <= now;
        if (is_due && now - end->waits_since >= patience_of(*end)) {
            leave(end, ETIMEDOUT);
            continue;
        }
        if (is_due && !(is_silent && has_retransmitted)) {
            put(*end, TcpSegment::Retransmitted, end->acknowledged,
                std::min(end->sent, end->acknowledged + kTrialBytes));
            end->retransmit_timeout =
                std::min(end->retransmit_timeout * 2, options_.election_timeout_min / 2);
            end->retransmit_at = now + end->retransmit_timeout;
            has_retransmitted = true;
        }
        if (end->retransmit_at > now)
            link.retransmit_at = std::min(link.retransmit_at, end->retransmit_at);
    }
    if (has_retransmitted) ++link.timeouts;
}

// Keepalive, as tcp(7) describes it. It pauses while data waits for its acknowledgement.
void Tcp::probe(Link& link, Instant now) {
    link.probe_at = Instant::never();
    for (auto next = link.ends.begin(); next != link.ends.end() && &link != own_link_;) {
        const EndRef end = next++->second;
        const Settings& settings = end->settings;
        if (next_probe_of(*end) <= now && awaits_answer(*end)) {
            end->heard_at = now;
            end->probes = 0;
        } else if (next_probe_of(*end) <= now) {
            const bool gives_up =
                settings.user_timeout > Duration()
                    ? end->probes > 0 && now - end->heard_at >= settings.user_timeout
                    : end->probes >= settings.keepalive_probes;
            if (gives_up) {
                add(link, {.flags = TcpSegment::Reset, .to = end->theirs, .from = end->ours});
                leave(end, ETIMEDOUT);
                continue;
            }
            put(*end, TcpSegment::Retransmitted, end->sent, end->sent);
            end->probed_at = now;
            ++end->probes;
        }
        link.probe_at = std::min(link.probe_at, next_probe_of(*end));
    }
}

bool Tcp::deliver_to_itself() {
    if (own_link_ == nullptr) return false;
    flush(*own_link_);
    if (own_link_->message.empty()) return false;
    receive(options_.server, std::exchange(own_link_->message, {}));
    deliver_to_itself();
    return true;
}

void Tcp::on_time(Instant now) {
    for (auto& [peer, link] : links_) {
        if (link.probe_at <= now) probe(link, now);
        if (link.retransmit_at <= now) retransmit(link, now);
    }
}

Tcp::Traffic Tcp::end_event() {
    for (auto& [peer, link] : links_) {
        flush(link);
        if (link.message.empty()) continue;
        CHECK(&link != own_link_);
        host_.send(peer, link.message);
        link.message.clear();
    }
    return std::exchange(traffic_, {});
}

Instant Tcp::next_timer() const {
    Instant next = Instant::never();
    for (const auto& [peer, link] : links_)
        next = std::min({next, link.retransmit_at, link.probe_at});
    return next;
}

// The data of a dead process is never sent again, so only a connection without any ends in order.
std::vector<Tcp::Message> Tcp::end_process() {
    std::vector<Message> messages;
    for (const auto& [peer, link] : links_) {
        if (&link == own_link_) continue;
        std::string bytes(1, kTcpMessage);
        for (const auto& [number, end] : link.ends) {
            const bool has_data =
                end->unread.size() > 0 || end->unacknowledged.size() > (end->has_ended ? 1 : 0);
            const bool was_in_backlog = end->socket == nullptr && !end->is_closed;
            const bool resets =
                has_data || was_in_backlog || end->settings.resets_at_close || end->only_resets;
            const bool has_sent_end = end->has_ended && end->unacknowledged.size() == 0;
            if (end->theirs == 0 || (has_sent_end && !resets)) continue;
            const TcpSegment last{.flags = resets ? int64_t{TcpSegment::Reset}
                                                  : TcpSegment::Fin | TcpSegment::OfDeadProcess,
                                  .to = end->theirs,
                                  .from = end->ours,
                                  .sequence = end->acknowledged};
            last.append_to(bytes);
            directory_.orphans[options_.server].push_back(
                {peer, end->ours, end->theirs, end->acknowledged, end->received, resets});
        }
        if (bytes.size() > 1) messages.push_back({peer, std::move(bytes)});
    }
    return messages;
}

// --- Receiving ---

bool Tcp::receive(uint32_t from, std::string_view message) {
    Link& link = link_to(from);
    bool has_data = false;
    for (std::string_view rest = message.substr(1); !rest.empty();) {
        const TcpSegment segment = TcpSegment::take_from(rest);
        has_data |= !segment.data.empty();
        if (segment.has(TcpSegment::Syn) && accept(link, segment)) continue;
        const auto found = link.ends.find(segment.to);
        const EndRef end = found == link.ends.end() ? nullptr : found->second;
        const bool is_known = end != nullptr && (end->theirs == segment.from || end->theirs == 0);
        if (is_known && !segment.has(TcpSegment::Reset)) {
            if (!end->only_resets) receive(end, segment);
            continue;
        }
        if (is_known) {
            on_answer(link);
            leave(end, error_of_reset(*end));
        }
        if (segment.flags != TcpSegment::Reset)
            add(link, {.flags = TcpSegment::Reset, .to = segment.from, .from = segment.to});
    }
    return has_data;
}

void Tcp::on_answer(Link& link) {
    if (std::exchange(link.timeouts, 0) > 0) link.retransmit_at = host_.now();
}

// False if nobody listens.
bool Tcp::accept(Link& link, const TcpSegment& segment) {
    if (const auto known = accepted_.find(segment.from); known != accepted_.end()) {
        touch(known->second);
        return true;
    }
    const Listener* listener = listener_at(TcpAddress::of(segment.sent));
    if (listener == nullptr) return false;
    const auto end = std::make_shared<End>(End{.local = TcpAddress::of(segment.sent),
                                               .remote = TcpAddress::of(segment.sequence),
                                               .settings = listener->settings,
                                               .theirs = segment.from,
                                               .is_accepted = true,
                                               .is_half_open = true});
    accepted_[segment.from] = end;
    join(end, link);
    return true;
}

void Tcp::receive(const EndRef& end, const TcpSegment& segment) {
    const bool has_new_data =
        !segment.data.empty() && segment.sequence + std::ssize(segment.data) > end->received;
    if (end->is_closed && has_new_data) return abort(end);
    end->heard_at = host_.now();
    if (std::exchange(end->probes, 0) > 0)
        end->link->probe_at = std::min(end->link->probe_at, next_probe_of(*end));
    const bool answers_probe =
        end->sent == end->acknowledged && end->retransmit_at != Instant::never();
    if (segment.has(TcpSegment::Retransmitted)) touch(end);
    if (end->is_half_open) {
        Listener* listener = listener_at(end->local);
        if (listener == nullptr) return abort(end);
        end->is_half_open = false;
        listener->backlog.push_back(end);
        listener->socket->notify(EPOLLIN);
    }
    if (segment.window_end > end->window_end) {
        if (end->sent == end->window_end) touch(end);
        end->window_end = segment.window_end;
    }
    if (end->theirs == 0 || answers_probe || segment.received > end->acknowledged)
        take_acknowledgement(end, segment);
    if (!segment.is_bare_acknowledgement()) take_data(end, segment);
    if (!end->is_closed || end->unacknowledged.size() > 0) return;
    // On one machine, Linux keeps such an end, so that the peer sees no reset without new data.
    if (end->link == own_link_ && !end->is_at_end()) return;
    if (end->is_touched) send_new(*end);
    leave(end, 0);
}

void Tcp::take_acknowledgement(const EndRef& end, const TcpSegment& segment) {
    CHECK(segment.received <= end->sent);
    const bool is_new = std::exchange(end->theirs, segment.from) == 0;
    if (is_new) touch(end);
    const int64_t count = std::max<int64_t>(segment.received - end->acknowledged, 0);
    if (is_new || (count > 0 && end->room() <= 0)) notify_socket(*end, EPOLLOUT);
    end->unacknowledged.drop(count);
    end->acknowledged += count;
    Link& link = *end->link;
    on_answer(link);
    if (!awaits_answer(*end) || &link == own_link_) {
        end->retransmit_at = Instant::never();
        const auto is_idle = [](const auto& each) {
            return each.second->retransmit_at == Instant::never();
        };
        if (link.ends.size() <= kEndsScannedMax && std::ranges::all_of(link.ends, is_idle)) {
            link.retransmit_at = Instant::never();
        }
        return;
    }
    end->waits_since = host_.now();
    if (count > 0 || is_new) end->retransmit_at = end->waits_since + end->retransmit_timeout;
    if (segment.has(TcpSegment::HasGap)) {
        put(*end, TcpSegment::Retransmitted, end->acknowledged,
            std::min(end->sent, end->acknowledged + kSegmentBytes));
    }
}

void Tcp::take_data(const EndRef& end, const TcpSegment& segment) {
    const int64_t before = end->received;
    const bool was_at_end = end->is_at_end();
    end->peer_has_died |= segment.has(TcpSegment::OfDeadProcess);
    const auto take = [&](int64_t sequence, std::string_view data) {
        const auto known = static_cast<std::size_t>(end->received - sequence);
        if (known >= data.size()) return;
        end->unread.push(data.substr(known));
        end->received = sequence + std::ssize(data);
    };
    if (segment.has(TcpSegment::Fin)) end->end = segment.sequence + std::ssize(segment.data) + 1;
    if (segment.sequence <= end->received) {
        take(segment.sequence, segment.data);
    } else if (std::string& kept = end->out_of_order[segment.sequence];
               kept.size() < segment.data.size()) {
        kept = segment.data;
    }
    for (auto next = end->out_of_order.begin();
         next != end->out_of_order.end() && next->first <= end->received;
         next = end->out_of_order.erase(next)) {
        take(next->first, next->second);
    }
    end->has_gap =
        segment.has(TcpSegment::Retransmitted) && end->received < segment.sent && !end->is_at_end();
    touch(end);
    if (end->is_at_end() && !was_at_end) notify_socket(*end);
    if (end->received == before) return;
    notify_socket(*end, EPOLLIN);
    end->was_asked = end->is_accepted;
    if (leads_to_peer(*end->link))
        (end->is_accepted ? end->link->was_asked : traffic_.got_answer) = true;
}

}  // namespace wavetank

// The loop of a client, and how it waits in virtual time.
#include "sim/workload/clients.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/failed_check.h"
#include "core/base/sometimes.h"

namespace wavetank {
namespace {

// They outlive a run, because mapping them anew takes a fiftieth of a sweep. They are never freed,
// because a tested library may call exit() while clients live.
StackPool& stacks_of_thread() {
    thread_local auto* const stacks = new StackPool;
    return *stacks;
}

ClientSession::Options session_options(const World& world, const WorkloadSetup& setup,
                                       uint32_t position, Duration timeout_min) {
    ClientSession::Options options;
    options.client = ClientId(position + 1);
    for (uint32_t i = 0; i < world.servers(); ++i) {
        // Each client begins with a different server.
        options.servers.push_back(world.node((position + i) % world.servers()).id());
    }
    options.request_timeout = setup.request_timeout;
    options.operation_timeout = std::max(setup.operation_timeout, timeout_min);
    options.keep_alive = setup.keep_alive;
    options.gives_up_in_doubt = !world.node(0).capabilities().uses_our_machine;
    return options;
}

bool reaches(const World& world, uint32_t client, ServerId server) {
    const Network::Direction link{world.endpoint_of_client(client), server.value() - 1};
    const Node& node = world.node(link.to);
    return node.running() && !node.paused() && !world.network().is_cut(link) &&
           !world.network().is_clogged(link);
}

std::string query_of(const std::string& key) {
    return call_of({.function = KvFunction::Get, .key = key}).body;
}

// Only reads and puts tell, because a store's usual mix has lost other kinds.
bool is_mix_written(const WorkloadSetup& setup) {
    const OperationMix usual;
    return setup.clients > 0 && setup.commands.empty() &&
           (setup.mix.get != usual.get || setup.mix.put != usual.put);
}

Requirements::Entry& entry_of_watches(World& world) {
    return world.requirements().enter({RequirementKind::OfOperation, UINT64_MAX}, "clients", [] {
        return "no watch was told of a change; let clients write, or remove watches";
    });
}

}  // namespace

Client::Client(Clients& owner, uint32_t position, SharedSession& shared, Kind kind)
    : owner_(owner),
      position_(position),
      kind_(kind),
      generator_(owner.setup_, owner.world_.chance(), position, kind.reads_only),
      session_(*this, shared,
               session_options(owner.world_, owner.setup_, position,
                               kind.is_probe ? owner.probe_timeout_ : Duration())),
      fiber_(stacks_of_thread(), [this] { live(); }) {
    if (Clients::is_patient(owner.setup_, position))
        patient_.emplace(owner.process_at(position)->patience, static_cast<Host&>(*this));
    if (owner.setup_.commands.empty()) return;
    text_.emplace(owner.setup_, owner.world_.chance(), position, kind.reads_only);
}

Instant Client::now() {
    return owner_.world_.now();
}

// A real cluster refuses the clients of an earlier one. Here they go on, and may still repeat a
// keep-alive. It must name no session, because the new cluster gives the same ids to other clients.
void Client::transmit(ServerId to, const ClientRequest& request) {
    if (request.request > last_for_old_cluster_)
        return owner_.world_.request(position_, to, request);
    ClientRequest outdated = request;
    outdated.session = SessionId();
    owner_.world_.request(position_, to, outdated);
}

void Client::send(ServerId to, const ClientRequest& request) {
    if (owner_.observer_ != nullptr) owner_.observer_->on_ask(position_, to, request);
    request_ = request.request;
    transmit(to, request);
}

// The observer learns where the request is meant to go, even if it is kept back.
void Client::send_in_turn(ServerId to, const ClientRequest& request, Duration patience,
                          Instant give_up) {
    asked_at_ = now();
    if (!patient_) return send(to, request);
    if (owner_.observer_ != nullptr) owner_.observer_->on_ask(position_, to, request);
    if (std::exchange(request_, request.request) != request.request) inbox_.clear();
    if (!patient_->await_turn(request, {to, patience, give_up})) return;
    waits_at_ = to;
    breaks_ = breaks(to);
    transmit(to, request);
}

Instant Client::reply_deadline(Duration patience, Instant give_up) {
    if (!patient_) return ClientTransport::reply_deadline(patience, give_up);
    const Instant until = patient_->await_reply({waits_at_, patience, give_up});
    waits_at_ = ServerId();
    return until;
}

void Client::refuse(ReplyStatus status, ServerId leader) {
    on_reply({ClientId(position_ + 1), request_, status, leader});
}

void Client::ask_status(ServerId server, bool) {
    const uint32_t line =
        owner_.first_status_line() + Clients::number_at(owner_.setup_, position_) - 1;
    const uint64_t number = ++owner_.process_at(position_)->questions;
    owner_.world_.request(line, server, {ClientId(line + 1), number, RequestKind::Status});
}

uint64_t Client::breaks(ServerId server) const {
    const World& world = owner_.world_;
    const uint32_t here = world.endpoint_of_client(position_);
    const uint32_t there = server.value() - 1;
    return world.network().lost({here, there}) + world.network().lost({there, here}) +
           world.node(there).incarnation();
}

void Client::check_connection(ServerId server) {
    if (waits_at_ != server || breaks(server) == breaks_) return;
    SOMETIMES("a patient client notices that its connection is broken");
    on_reply({ClientId(position_ + 1), request_, ReplyStatus::Unknown});
}

// A counted run may be over within a random pause, so its clients would hardly work at the same
// time. Until the first answer they retry together, as `wavetank bench` starts them. They repeat
// their try soon if it has met the end of an election.
Duration Client::backoff(uint64_t) {
    const WorkloadSetup& setup = owner_.setup_;
    if (setup.operations_max > 0 && setup.rate == 0 && owner_.counts_.ok == 0 &&
        Clients::first_watcher(setup) > 1) {
        const Duration period = owner_.world_.node(0).options().heartbeat_interval;
        const Duration phase{now().nanos % period.nanos};
        const bool is_close = owner_.world_.counts().elections_won > 0 && phase < period / 5;
        return is_close ? std::max(period / 50, kBackoffMin) : period - phase;
    }
    const Duration drawn = owner_.backoff_.sample(
        owner_.world_.chance().draw(ChanceKind::ClientBackoff, position_, backoff_ordinal_++));
    return std::max(drawn, kBackoffMin);
}

// A waiting client has at most one timer event in the queue. If the event comes before the
// deadline, it is pushed again with the deadline. If the deadline is later than the event, nothing
// is pushed now.
void Client::wait(Instant deadline, bool replies) {
    deadline_ = deadline;
    wants_reply_ = replies;
    if (deadline < armed_at_) {
        armed_at_ = deadline;
        owner_.world_.push(deadline, {EventKind::ClientTimer, position_, ++armed_token_});
    }
    Fiber::suspend();
    wants_reply_ = false;
}

std::optional<ClientReply> Client::receive(Instant deadline) {
    if (patience_ > Duration()) deadline = now() + patience_;
    while (inbox_.empty()) {
        if (std::exchange(gives_up_, false) || now() >= deadline) {
            patience_ = {};
            if (patient_) patient_->leave_window();
            return std::nullopt;
        }
        wait(deadline, true);
    }
    ClientReply reply = std::move(inbox_.front());
    inbox_.pop_front();
    if (patient_) patient_->on_reply(reply);
    return reply;
}

template <class Talk>
auto Client::talking(Talk talk) {
    hears_ = true;
    auto result = talk();
    hears_ = false;
    inbox_.clear();  // late replies to finished requests
    return result;
}

// At the end of a run the cluster must become idle, so sessions are no longer kept.
Instant Client::keep_alive_due() const {
    return owner_.running_ ? session_.keep_alive_due() : Instant::never();
}

void Client::rest_until(Instant when) {
    while (now() < when) {
        if (keep_alive_due() <= now()) {
            talking([this] { return session_.keep_alive(); });
        } else {
            wait(std::min(when, keep_alive_due()), false);
        }
    }
}

void Client::rest_until_woken() {
    if (keep_alive_due() <= now()) {
        talking([this] { return session_.keep_alive(); });
        return;
    }
    idle_ = true;
    wait(keep_alive_due(), false);
    idle_ = false;
}

void Client::wake() {
    if (idle_) fiber_.resume();
}

void Client::give_up_single_request() {
    if (!asks_once_ || !wants_reply_) return;
    gives_up_ = true;
    fiber_.resume();
}

void Client::on_reply(ClientReply reply) {
    if (!hears_) return;  // the reply came too late
    // A store says this to the repetition of a write that it may still answer.
    if (reply.status == ReplyStatus::Unknown && awaits_late_answer_ && !session_.had_no_effect())
        return;
    if (owner_.observer_ != nullptr) owner_.observer_->on_answer(position_, reply);
    if (reply.request == request_) {
        answered_in_ = owner_.world_.reply_sent_in();
        if (std::exchange(patience_, {}) > Duration()) attempt_.first_reply = reply.status;
        if (kind_.is_probe && reply.status == ReplyStatus::Ok) {
            attempt_.served_by = owner_.world_.reply_sender();
        } else if (kind_.is_probe && reply.status != ReplyStatus::SessionExpired) {
            attempt_.refused_by.insert(owner_.world_.reply_sender());
        }
    }
    if (patient_ && reply.request != request_) return;
    inbox_.push_back(std::move(reply));
    if (wants_reply_) fiber_.resume();
}

void Client::on_timer(uint32_t token) {
    if (token != armed_token_) return;
    armed_at_ = Instant::never();
    if (deadline_ == Instant::never()) return;
    if (now() >= deadline_) {
        fiber_.resume();
    } else {
        armed_at_ = deadline_;
        owner_.world_.push(deadline_, {EventKind::ClientTimer, position_, ++armed_token_});
    }
}

// An operation that can begin at once counts as open from now on, even if its client must open a
// session first.
void Client::invoke(Extra operation) {
    const bool counted = free();
    if (counted) ++owner_.counts_.open;
    waiting_.push_back({std::move(operation), counted});
    wake();
}

bool Client::may_draw() const {
    const uint64_t max = owner_.setup_.operations_max;
    return kind_.draws && owner_.running_ && (max == 0 || operations_ < max);
}

Instant Client::next_due() {
    if (owner_.setup_.rate == 0) {
        return now() + owner_.think_.sample(owner_.world_.chance().draw(
                           ChanceKind::ClientThink, position_, think_ordinal_++));
    }
    if (now() >= owner_.warm_at_) owner_.skip_until(owner_.warm_at_);
    const Instant due = owner_.next_by_rate();
    ++owner_.scheduled_;
    return due;
}

Call Client::draw() {
    const WorkloadSetup& setup = owner_.setup_;
    const auto next = [this] { return text_ ? text_->next() : generator_.next_call(); };
    if (setup.new_keys_every == Duration() || (text_ && !setup.for_key_value)) return next();
    const uint64_t set =
        setup.first_keys + static_cast<uint64_t>(now().nanos / setup.new_keys_every.nanos);
    text_ ? text_->use_keys(set) : generator_.use_keys(set);
    Call call = next();
    owner_.read_later(decode_kv_command(call.body).value().key);
    return call;
}

void Client::live() {
    if (kind_.opens_early) {
        while (!talking([this] { return session_.open(); }) && waiting_.empty()) {
        }
    }
    while (true) {
        if (!waiting_.empty()) {
            const Waiting next = waiting_.front();
            waiting_.pop_front();
            carry_out(next.operation, next.counted);
        } else if (may_draw()) {
            const Instant due = next_due();
            rest_until(due);
            if (owner_.running_) carry_out_drawn(owner_.setup_.rate > 0 ? due : now());
        } else {
            rest_until_woken();
        }
    }
}

void Client::carry_out_drawn(Instant due) {
    if (++operations_ == owner_.setup_.operations_max) --owner_.unfinished_;
    Call call = draw();
    if (call.kind == Call::Kind::Watch) {
        if (owner_.watch(position_, call)) return;
        call.kind = Call::Kind::Query;
    }
    const std::size_t kind = text_ ? text_->last_kind() : generator_.last_kind();
    if (!carry_out(call, false, due, owner_.enter(kind)) && call.read_only())
        owner_.unanswered_reads_[kind] = std::move(call);
}

void Client::carry_out(const Extra& operation, bool counted) {
    if (operation.first) session_.prefer(operation.first);
    session_.stick(operation.stick);
    patience_ = operation.patience;
    attempt_ = {};
    session_.ask_once(asks_once_ = operation.once);
    awaits_late_answer_ = !operation.may_give_up && !operation.once &&
                          !owner_.world_.node(0).capabilities().uses_our_machine;
    if (operation.keeps_alive && counted) --owner_.counts_.open;
    // A server that must not answer is often what a single request tests.
    const bool arrives = operation.once && reaches(owner_.world_, position_, session_.preferred());
    attempt_.answered = operation.keeps_alive
                            ? probe_keep_alive()
                            : carry_out(operation.command, counted, now(), nullptr);
    session_.ask_once(asks_once_ = false);
    if ((attempt_.answered || arrives) && operation.entry != nullptr) operation.entry->meet();
    if (operation.on_end) operation.on_end(attempt_);
}

// "The session has expired" is an answer, too.
bool Client::probe_keep_alive() {
    const uint64_t expired = session_.expired();
    open_ = true;
    const bool is_kept = talking([this] { return session_.open() && session_.keep_alive(); });
    open_ = false;
    return is_kept || session_.expired() > expired;
}

std::optional<std::string> Client::talk(const Call& call) {
    const bool read_only = call.read_only();
    const std::string& command = call.body;
    // No query has this answer, so the server must tell the present one at once.
    if (kind_.is_probe && call.kind == Call::Kind::Watch)
        return talking([&] { return session_.watch(command, "\xff?outdated"); });
    const bool is_as_drawn = kind_.draws || patience_ > Duration();
    uint32_t repeats = is_as_drawn && !read_only ? owner_.setup_.repeats : 0;
    // Sometimes the client makes a mistake and uses the same request id for two commands. The
    // server must refuse the second one.
    const bool careless = kind_.draws && invoked_ % 16 == 0 && command != command_before_;
    const uint64_t number = careless ? invoked_ - 1 : invoked_;
    command_before_ = command;
    // With a request id, no request to open a session comes first.
    const std::string id = repeats > 0 || asks_once_ ? fmt::format("{}/{}", position_, number) : "";
    had_no_effect_ = !read_only;
    while (true) {
        std::optional<std::string> reply =
            talking([&] { return session_.call(read_only, command, id); });
        had_no_effect_ &= session_.had_no_effect();
        const bool refused = !session_.refused().empty();
        if (reply || refused || repeats == 0 || asks_once_ || !owner_.running_) return reply;
        SOMETIMES("a restarted client repeats a command by its request id");
        --repeats;
    }
}

bool Client::carry_out(const Call& call, bool counted, Instant due, Requirements::Entry* entry) {
    const Instant began = now();
    const auto begin_waiting = [&] {
        owner_.outages_.on_begin(now());
        if (!call.read_only()) owner_.write_outages_.on_begin(now());
    };
    // One server's refusal or silence is no outage, but its answer ends one.
    if (!asks_once_) begin_waiting();
    if (owner_.timer_ != nullptr) owner_.timer_->on_begin(position_, call.read_only(), due);
    open_ = true;
    if (!counted) ++owner_.counts_.open;
    std::size_t place = 0;
    const auto& operations = owner_.history_.operations();
    ++invoked_;
    if (owner_.observer_ != nullptr) {
        place = owner_.history_.invoke(ClientId(position_ + 1), invoked_, call, now());
        owner_.observer_->on_invoke(operations[place]);
    }

    const uint64_t duplicated = owner_.world_.network().duplicated();
    const std::optional<std::string> reply = talk(call);
    if (reply && text_) text_->heard(*reply);

    CHECK(open_);  // an operation completes once
    CHECK(owner_.counts_.open > 0);
    open_ = false;
    --owner_.counts_.open;
    const bool ok = reply.has_value();
    const bool has_twin = duplicated != owner_.world_.network().duplicated();
    attempt_.is_refused = asks_once_ && !ok && session_.had_no_effect() && !has_twin;
    // For other systems, the oracles that see the log judge such a refusal.
    const bool refused =
        !session_.refused().empty() ||
        (attempt_.is_refused && !owner_.world_.node(0).capabilities().uses_our_machine);
    CHECK_CORE(!ok || !refused);
    ++(ok ? owner_.counts_.ok : refused ? owner_.counts_.fail : owner_.counts_.info);
    owner_.counts_.last_was_given_up = !ok && !refused;
    if (ok && !call.read_only()) {
        ++owner_.counts_.writes_ok;
        if (auto& hold_ups = owner_.world_.hold_ups()) hold_ups->after_first_write = false;
    }
    if (ok && owner_.counts_.ok == 1) owner_.counts_.first_search = {began, asked_at_};
    if (ok) owner_.count_answer(began, answered_in_, entry);
    if (asks_once_ && ok) begin_waiting();
    if (!asks_once_ || ok) {
        const uint64_t event = owner_.world_.counts().events;
        owner_.outages_.on_end(ok, now(), event);
        if (!call.read_only()) owner_.write_outages_.on_end(ok, now(), event);
    }
    if (owner_.timer_ != nullptr) owner_.timer_->on_end(position_, ok);
    if (owner_.observer_ != nullptr) {
        const CommandName name = session_.name();
        owner_.history_.name(place, name.session, name.sequence);
        const auto without_answer = refused ? OperationOutcome::Fail : OperationOutcome::Info;
        owner_.history_.complete(place, ok ? OperationOutcome::Ok : without_answer,
                                 reply.value_or(""), now());
        owner_.observer_->on_complete(operations[place]);
        // The twin of a refused request, or of a forwarded one, may be accepted.
        if (had_no_effect_ && !call.read_only() && !has_twin)
            owner_.observer_->on_no_effect(operations[place]);
    }
    if (ok) follow_answer(call, *reply);
    return ok;
}

void Client::follow_answer(const Call& call, const std::string& reply) {
    if (kind_.is_probe || asks_once_) attempt_.reply = reply;
    // It may be the value of a write that nobody has answered.
    const bool has_seen_value = asks_once_ && decode_kv_result(reply).value_or(KvResult()).ok;
    if (kind_.is_probe) {
        owner_.probe_answered_ = true;
        owner_.unread_.erase(call.body);
    } else if (call.kind == Call::Kind::Watch) {
        wait_for_change(call.body, reply);
    } else if ((!call.read_only() || has_seen_value) &&
               !owner_.world_.node(0).capabilities().uses_our_machine) {
        // Nothing but a read shows that a whole store has lost this write.
        owner_.read_later(decode_kv_command(call.body).value().key);
    }
}

// Waiting is no fault of the cluster, so only the history records it.
void Client::wait_for_change(const std::string& question, const std::string& known) {
    History& history = owner_.history_;
    const std::size_t place =
        history.invoke(ClientId(position_ + 1), ++invoked_, {Call::Kind::Query, question}, now());
    const auto changed = talking([&] { return session_.watch(question, known); });
    if (changed) entry_of_watches(owner_.world_).meet();
    const auto outcome = changed ? OperationOutcome::Ok : OperationOutcome::Fail;
    history.complete(place, outcome, changed.value_or(""), now());
}

Clients::Clients(World& world, const WorkloadSetup& setup, uint32_t extra, ClientObserver* observer,
                 Duration probe_timeout)
    : world_(world),
      setup_(setup),
      probe_timeout_(probe_timeout),
      think_(setup.think),
      backoff_(setup.backoff),
      observer_(observer),
      unfinished_(first_watcher(setup)),
      clients_(positions(setup, extra) - status_lines(setup)) {
    // Smaller sizes of the servers shrink the clients' window, too.
    const uint64_t burst_bytes = PatientProcess::Window::kBurstBytes *
                                 world.node(0).options().sizes.burst_bytes / Sizes().burst_bytes;
    for (uint32_t line = 0; line < status_lines(setup); ++line)
        processes_.push_back({PatientProcess(burst_bytes)});
    std::size_t position = 0;
    for (uint32_t client = 0; client < setup.clients; ++client) {
        SharedSession& shared = sessions_.emplace_back();
        for (uint32_t lane = 0; lane < setup.lanes; ++lane) {
            add(position++, {.draws = true}, shared);
        }
    }
    for (uint32_t reader = 0; reader < setup.readers; ++reader) {
        add(position++, {.draws = true, .reads_only = true}, sessions_.emplace_back());
    }
    session_of_extra_ = &sessions_.emplace_back();
    if (extra > 0) add(first_extra(setup), {.opens_early = true}, *session_of_extra_);
    // Numbers of clients that do not exist, so that its random decisions are its own.
    const auto number = static_cast<uint32_t>(clients_.size());
    if (!setup.commands.empty()) extra_text_.emplace(setup_, world.chance(), number);
    add(clients_.size() - 1, {.is_probe = true}, sessions_.emplace_back());
    world_.set_client_port(this);
}

Client& Clients::add(std::size_t position, Client::Kind kind, SharedSession& shared) {
    clients_[position] =
        std::make_unique<Client>(*this, static_cast<uint32_t>(position), shared, kind);
    Process* const process = process_at(static_cast<uint32_t>(position));
    if (process == nullptr) return *clients_[position];
    process->lanes.push_back(clients_[position].get());
    const uint32_t own = world_.endpoint_of_client(static_cast<uint32_t>(position));
    const uint32_t first = world_.endpoint_of_client(process->lanes.front()->position());
    for (uint32_t server = 0; server < world_.servers(); ++server) {
        world_.network().share_bandwidth({own, server}, {first, server});
        world_.network().share_bandwidth({server, own}, {server, first});
    }
    return *clients_[position];
}

Clients::Process* Clients::process_at(uint32_t position) {
    if (position >= first_status_line()) return &processes_[position - first_status_line()];
    return position < first_extra(setup_) ? &processes_[number_at(setup_, position) - 1] : nullptr;
}

void Clients::start() {
    // A kind that the file names is required, even if no client happens to draw it.
    const auto& [get, put, append, cas, erase] = setup_.mix;
    std::size_t kind = static_cast<std::size_t>(KvFunction::Get);
    for (const uint32_t weight : {get, put, append, cas, erase}) {
        if (weight > 0 && is_mix_written(setup_)) enter(kind);
        ++kind;
    }
    for (const auto& client : clients_) {
        if (client) client->begin();
    }
}

uint32_t Clients::number_at(const WorkloadSetup& setup, uint32_t position) {
    if (position >= first_extra(setup)) return 1;
    position %= first_watcher(setup);
    if (position < first_reader(setup)) return position / setup.lanes + 1;
    return setup.clients + position - first_reader(setup) + 1;
}

Instant Clients::next_by_rate() const {
    return Instant{} + seconds(static_cast<int64_t>(scheduled_ / setup_.rate)) +
           seconds(static_cast<int64_t>(scheduled_ % setup_.rate)) /
               static_cast<int64_t>(setup_.rate);
}

void Clients::skip_until(Instant time) {
    __extension__ using Wide = __int128;
    const Wide second = seconds(1).nanos;
    const Wide due = (Wide{time.nanos} * static_cast<int64_t>(setup_.rate) + second - 1) / second;
    scheduled_ = std::max(scheduled_, static_cast<uint64_t>(due));
}

Duration Clients::backlog() const {
    const auto draws = [](const auto& client) { return client && client->may_draw(); };
    if (std::none_of(clients_.begin(), clients_.end(), draws)) return {};
    return std::max(world_.now() - next_by_rate(), Duration{});
}

void Clients::run(bool running) {
    if (running && !running_) skip_until(world_.now());
    running_ = running;
    if (!running) return;
    for (const auto& client : clients_) {
        if (client) client->wake();
    }
}

void Clients::forget_sessions() {
    for (SharedSession& session : sessions_) session.lost(session.id());
    for (const auto& client : clients_) {
        if (client) client->on_new_cluster();
    }
}

void Clients::count_outages_from(Instant time) {
    for (Outages* each : {&outages_, &write_outages_}) each->count_from(time);
}

void Clients::stop_outages(bool stopped) {
    for (Outages* each : {&outages_, &write_outages_})
        each->set_stopped(stopped, world_.now(), world_.counts().events);
}

Requirements::Entry* Clients::enter(std::size_t kind) {
    if (setup_.may_be_unanswered) return nullptr;
    return &world_.requirements().enter({RequirementKind::OfOperation, kind}, "clients", [&] {
        return fmt::format(
            "no {} was answered before the recovery; if that is intended, add "
            "may_be_unanswered: true",
            name_of_kind(setup_, kind));
    });
}

std::size_t Clients::mark() {
    marks_.push_back({world_.counts().events, counts_.ok});
    return marks_.size() - 1;
}

void Clients::count_answer(Instant began, uint64_t sent_in, Requirements::Entry* entry) {
    if (entry != nullptr && answers_count_) entry->meet();
    counts_.newest_answered = std::max(counts_.newest_answered.value_or(began), began);
    for (std::size_t i = marks_.size() - 1; i > 0 && marks_[i].event >= sent_in; --i)
        ++marks_[i].earlier;
}

uint64_t Clients::sessions_expired() const {
    uint64_t sum = 0;
    for (const auto& client : clients_) sum += client ? client->sessions_expired() : 0;
    return sum;
}

Call Clients::extra_command(const std::string& key, const std::string& value) {
    if (extra_text_) return extra_text_->next_command();
    return call_of({.function = KvFunction::Put, .key = key, .value = value});
}

bool Clients::watch(std::size_t position, const Call& call) {
    const std::size_t at = first_watcher(setup_) + position;
    if (!setup_.may_be_unanswered) entry_of_watches(world_);
    // It only reads, so it needs no session of its own.
    if (!clients_[at]) add(at, {}, *session_of_extra_).begin();
    if (!clients_[at]->idle()) return false;
    clients_[at]->invoke({call, ServerId(), false});
    return true;
}

bool Clients::invoke_now(Client::Extra operation) {
    for (std::size_t at = first_extra(setup_); at + 1 < clients_.size(); ++at) {
        if (!clients_[at]) add(at, {}, *session_of_extra_).begin();
        if (!clients_[at]->free()) continue;
        clients_[at]->invoke(std::move(operation));
        return true;
    }
    return false;
}

void Clients::invoke_in_turn(Client::Extra operation) {
    CHECK(clients_.size() > first_extra(setup_) + 1);
    clients_[first_extra(setup_)]->invoke(std::move(operation));
}

void Clients::give_up_single_requests() {
    for (const auto& client : clients_) {
        if (client) client->give_up_single_request();
    }
}

bool Clients::has_unsent() const {
    const auto& in_turn = clients_[first_extra(setup_)];
    return in_turn != clients_.back() && in_turn && in_turn->has_unsent();
}

void Clients::start_probe(ServerId first) {
    if (!clients_.back()->free()) return;
    clients_.back()->invoke(
        {.command = extra_command(key_of_probe(), "healed"), .first = first, .may_give_up = true});
}

// A write to a key that must be read back would hide that its value was lost.
std::string Clients::key_of_probe() const {
    std::string key = "probe";
    for (int number = 1; to_read_back_.contains(query_of(key)); ++number)
        key = fmt::format("probe.{}", number);
    return key;
}

void Clients::read_later(const std::string& key) {
    unread_.insert(*to_read_back_.insert(query_of(key)).first);
}

void Clients::read_all_again() {
    if (world_.node(0).capabilities().uses_our_machine) return;
    read_later(key_of_probe());
    unread_ = to_read_back_;
}

// A write that is still open could come after the read of its key.
bool Clients::read_back() {
    Client& reader = *clients_.back();
    if (!quiet() || !reader.free()) return unread_.empty();
    for (const std::string& query : std::vector(unread_.begin(), unread_.end())) {
        reader.invoke({{Call::Kind::Query, query}, ServerId(), false});
    }
    return unread_.empty();
}

void Clients::on_reply(uint32_t client, ClientReply reply) {
    Process* const process = setup_.patient ? process_at(client) : nullptr;
    if (process == nullptr) return clients_[client]->on_reply(std::move(reply));
    const ServerId from = world_.reply_sender();
    const uint32_t number = number_at(setup_, process->lanes.front()->position());
    if (observer_ != nullptr) observer_->on_heard(number, from, reply);
    process->patience.on_reply(from, reply, world_.now());
    if (client < first_status_line()) {
        clients_[client]->on_reply(std::move(reply));
    } else {
        // A lane that runs may add its watcher.
        for (Client* lane : std::vector(process->lanes)) lane->check_connection(from);
    }
    process->patience.resume_due(world_.now());
}

void Clients::on_timer(uint32_t client, uint32_t token) {
    clients_[client]->on_timer(token);
    if (is_patient(setup_, client)) process_at(client)->patience.resume_due(world_.now());
}

}  // namespace wavetank

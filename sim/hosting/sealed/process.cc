#include "sim/hosting/sealed/process.h"

#include <fmt/format.h>
#include <sched.h>
#include <sys/syscall.h>

#include <algorithm>
#include <csignal>
#include <cstring>

#include "core/base/check.h"
#include "core/base/hash.h"

namespace wavetank::sealed {
namespace {

using EndKind = SealedEnd::Kind;

// Each living one takes 64 GiB of Wavetank's addresses, and four of its descriptors.
constexpr int kProcessesOfTreeMax = 128;
// A child of fork begins up to so much later than its parent goes on.
constexpr uint64_t kNanosOfBirthMax = 400'000;

SealedEnd end_by_signal(int signal) {
    const char* const name = ::sigabbrev_np(signal);
    return {EndKind::Signal, signal,
            name != nullptr ? fmt::format("is ended by SIG{}", name)
                            : fmt::format("is ended by signal {}", signal)};
}

SealedEnd end_of_guest(const Channel& channel, Duration busy_limit) {
    switch (channel.state) {
        case GuestState::Exited:
            return {EndKind::Exit, channel.code, fmt::format("exits with status {}", channel.code)};
        case GuestState::Signalled:
            return end_by_signal(channel.code);
        case GuestState::BusyLoop:
            return {EndKind::BusyLoop, 0,
                    fmt::format("is in a busy loop: it computes for {} without a system call, and "
                                "its other threads run only at such calls",
                                to_string(busy_limit))};
        case GuestState::NotSimulated:
            return {EndKind::NotSimulated, 0, channel.deed};
        default:
            return {EndKind::Lost, 0, channel.deed};
    }
}

}  // namespace

uint64_t TreeContext::next_seed() const {
    return mix(setup.seed, programs);
}

Process::Process(TreeContext& tree, int input)
    : tree_(tree),
      entry_(tree.table->add_first(tree.setup.id, tree.setup.number)),
      calls_(tree, entry_, input) {}

Process::Process(Process& parent)
    : tree_(parent.tree_),
      entry_(tree_.table->add_child(parent.entry_)),
      calls_(parent.calls_, entry_) {}

void Process::begin(const ProgramImage& image, const KeptOverExec& kept, Instant now) {
    Start start{};
    start.kept = kept;
    start.seed = tree_.next_seed();
    start.busy_limit_micros = std::max<int64_t>(tree_.setup.busy_limit.nanos / 1000, 1);
    Result<std::unique_ptr<GuestProcess>> guest = GuestProcess::start(image, start, id_, now);
    if (!guest.ok()) return finish({EndKind::Lost, 0, guest.error().message});
    give_up_guest();
    guest_ = std::move(guest).value();
    entry_.channel = &guest_->channel();
    entry_.words = image.words;
    entry_.has_executed = true;
    calls_.begin_program(image.path);
    ++tree_.programs;
}

// --- Turns ---

bool Process::run() {
    CHECK(!end_);
    bool has_run = false;
    may_have_changed_ = true;
    while (!end_) {
        if (entry_.is_killed) {
            finish(end_by_signal(SIGKILL));
            break;
        }
        if (guest_ == nullptr || entry_.state == ProcessEntry::State::Stopped) return has_run;
        if (may_have_changed_) retry_waiting_calls();
        if (end_) break;
        if (!needs_turn()) return has_run;
        has_run = true;
        take_turn();
    }
    return true;
}

Instant Process::next_timer() const {
    if (entry_.is_killed) return tree_.host.now();
    if (guest_ == nullptr || entry_.state == ProcessEntry::State::Stopped) return Instant::never();
    if (entry_.has_news()) return tree_.host.now();
    Instant next{guest_->channel().until};
    for (const Waiting& each : waiting_) next = std::min(next, each.call.retry_at);
    return next;
}

bool Process::needs_turn() const {
    const Channel& channel = guest_->channel();
    return channel.done_count > 0 || channel.until <= tree_.host.now().nanos ||
           channel.wall_ahead != tree_.host.wall_ahead().nanos || entry_.has_news();
}

void Process::prepare_turn() {
    Channel& channel = guest_->channel();
    channel.node_now = tree_.host.now().nanos;
    channel.now = std::max(channel.now, tree_.latest_nanos);
    channel.wall_ahead = tree_.host.wall_ahead().nanos;
    channel.last_id = tree_.table->last_id;
    channel.id = id_;
    channel.parent_id = entry_.parent;
    channel.has_relatives = tree_.living.size() > 1;
    channel.wakes_shared_futexes |= std::exchange(entry_.wakes_shared_futexes, false);
    const long count =
        std::min(std::ssize(entry_.signals), std::ssize(channel.signals) - channel.signal_count);
    std::copy_n(entry_.signals.begin(), count, channel.signals + channel.signal_count);
    channel.signal_count += static_cast<int32_t>(count);
    entry_.signals.erase(entry_.signals.begin(), entry_.signals.begin() + count);
    if (std::exchange(may_have_changed_, false)) calls_.write_hints(channel);
}

void Process::take_turn() {
    const MachineSettings& limits = tree_.setup.machine;
    prepare_turn();
    uint64_t room = limits.memory_mib_max << 20;
    for (const auto& other : tree_.living) {
        if (other.get() != this && other->guest_ != nullptr)
            room -= std::min(room, other->guest_->memory_bytes());
    }
    const GuestProcess::Turn turn = guest_->take_turn(room);
    if (turn == GuestProcess::Turn::OverMemory)
        return finish({EndKind::OverLimit, 0, limits.words_of_memory_limit()});
    if (turn == GuestProcess::Turn::Gone) {
        return finish(
            {EndKind::Lost, 0, "loses its real process; this machine may have run out of memory"});
    }
    const Channel& channel = guest_->channel();
    tree_.table->last_id = channel.last_id;
    tree_.latest_nanos = channel.now;
    entry_.reaps_children = channel.reaps_children;
    if (unborn_ != nullptr) adopt_child();
    read_notes();
    if (!tree_.output.excess().empty())
        return finish({EndKind::OverLimit, 0, tree_.output.excess()});
    if (end_ || guest_ == nullptr) return;
    if (may_have_changed_ && calls_.bytes_of_files() > limits.disk_mib_max << 20)
        return finish({EndKind::OverLimit, 0, limits.words_of_disk_limit()});
    if (guest_->channel().state != GuestState::Lives)
        finish(end_of_guest(guest_->channel(), tree_.setup.busy_limit));
}

void Process::read_notes() {
    const uint64_t programs = tree_.programs;
    Channel& channel = guest_->channel();
    const char* const end = channel.notes + std::exchange(channel.note_bytes, 0);
    for (const char* at = channel.notes; at < end;) {
        const GuestNote note = *reinterpret_cast<const GuestNote*>(at);
        at += sizeof note;
        using Kind = GuestNote::Kind;
        may_have_changed_ |= note.kind != Kind::Call;
        // clang-format off
        switch (note.kind) {
            case Kind::Call: begin_call(note); break;
            case Kind::Cancel: case Kind::Interrupt: end_wait(note); break;
            case Kind::Stop: tree_.table->stop(entry_, note.subject); break;
            case Kind::WakeShared: tree_.table->wake_shared_futexes(entry_); break;
            default: calls_.follow(note, at);
        }
        // clang-format on
        if (end_ || tree_.programs != programs) return;  // the channel is gone
        if (note.kind == Kind::Write) at += padded_to_notes(note.value);
        if (guest_ == nullptr) CHECK(at == end);  // the guest passes its turn right after a vfork
    }
}

// --- Calls ---

void Process::begin_call(const GuestNote& note) {
    Channel& channel = guest_->channel();
    Slot& slot = channel.slots[note.subject];
    SystemCall asked{slot.number};
    for (std::size_t i = 0; i < asked.arguments.size(); ++i) {
        const char* const base =
            (slot.pointers >> i & 1) != 0 ? channel.bytes_of(note.subject) : nullptr;
        asked.arguments[i] = reinterpret_cast<long>(base) + slot.arguments[i];
    }
    may_have_changed_ |= slot.number == SYS_execve || slot.number == SYS_clone;
    if (slot.number == SYS_execve) return execute(asked, note.subject);
    if (slot.number == SYS_clone) return fork(note.subject, (asked.size(0) & CLONE_VFORK) != 0);
    if (slot.number == kCallCpuid) {
        std::ranges::copy(
            shown_cpuid(static_cast<uint32_t>(asked.size(0)), static_cast<uint32_t>(asked.size(1))),
            slot.arguments);
        return answer(note.subject, 0);
    }
    const uint64_t token = uint64_t{entry_.number} << 32 | static_cast<uint32_t>(note.subject);
    waiting_.push_back({note.subject, {std::move(asked), token, {note.at}}});
    attempt(std::prev(waiting_.end()));
}

// True if the call has ended.
bool Process::attempt(std::list<Waiting>::iterator waiting) {
    ProcessCall& call = waiting->call;
    const long result = calls_.carry_out(call);
    may_have_changed_ |= !call.was_on_real_file;
    if (result == kCallWaits) {
        Slot& slot = guest_->channel().slots[waiting->slot];
        slot.has_waited = true;
        slot.may_be_cancelled = call.may_be_cancelled;
        slot.has_timeout |= call.retry_at != Instant::never();
        if (call.retry_at <= tree_.host.now()) call.retry_at = Instant::never();
        return false;
    }
    if (call.mapped_file >= 0) guest_->send_file(call.mapped_file, call.random_instructions);
    answer(waiting->slot, result);
    const std::string deed = std::move(call.deed);
    waiting_.erase(waiting);
    if (result == kCallNotSimulated) finish({EndKind::NotSimulated, 0, deed});
    return true;
}

// A call that ends lets the guest run, after which all others are tried again.
void Process::retry_waiting_calls() {
    for (auto each = waiting_.begin(); each != waiting_.end();) {
        if (attempt(each++) && end_) return;
    }
}

void Process::end_wait(const GuestNote& note) {
    const auto waiting = std::ranges::find(waiting_, note.subject, &Waiting::slot);
    CHECK(waiting != waiting_.end());
    if (note.kind == GuestNote::Kind::Interrupt) {
        waiting->call.is_interrupted = true;
        attempt(waiting);
        return;
    }
    CHECK(waiting->call.may_be_cancelled);
    calls_.cancel(waiting->call);
    waiting_.erase(waiting);
}

void Process::answer(int slot, long result) {
    Channel& channel = guest_->channel();
    CHECK(channel.done_count < kThreadsMax);
    channel.slots[slot].result = result;
    channel.done[channel.done_count++] = static_cast<int16_t>(slot);
}

// --- Programs and children ---

// A new real process takes the place of this one. The descriptors stay, because they are here.
void Process::execute(const SystemCall& asked, int slot) {
    const char* text = asked.pointer(0);
    const auto next_texts = [&](long count) {
        std::vector<std::string> texts;
        while (std::ssize(texts) < count) text += texts.emplace_back(text).size() + 1;
        return texts;
    };
    const auto image = calls_.load({.path = next_texts(1)[0],
                                    .words = next_texts(asked.arguments[1]),
                                    .environment = next_texts(asked.arguments[2]),
                                    .working_folder = {},
                                    .seed = tree_.next_seed()});
    const auto* failure = std::get_if<LoadFailure>(&image);
    if (failure == nullptr) {
        const Channel& channel = guest_->channel();
        return begin(std::get<ProgramImage>(image), channel.start.kept, {channel.now});
    }
    if (failure->error != kCallNotSimulated) return answer(slot, failure->error);
    finish({EndKind::NotSimulated, 0, "calls execve, but " + failure->reason});
}

void Process::fork(int slot, bool lends_guest) {
    CHECK(unborn_ == nullptr && lender_ == nullptr);
    if (tree_.table->size_of_tree(tree_.setup.number) >= kProcessesOfTreeMax) {
        return finish({EndKind::OverLimit, 0,
                       fmt::format("has more than the limit of {} processes, with its zombies",
                                   kProcessesOfTreeMax)});
    }
    auto child = std::make_unique<Process>(*this);
    answer(slot, child->id_);
    if (lends_guest) {
        child->entry_.channel = entry_.channel;
        child->guest_ = std::move(guest_);
        child->lender_ = this;
        borrower_ = tree_.living.emplace_back(std::move(child)).get();
        return;
    }
    unborn_ = std::move(child);
    const uint64_t delay = mix(tree_.setup.seed, uint64_t(unborn_->id_)) % kNanosOfBirthMax;
    Result<std::unique_ptr<GuestProcess>> guest = guest_->prepare_fork(nanoseconds(int64_t(delay)));
    if (!guest.ok()) return finish({EndKind::Lost, 0, guest.error().message});
    unborn_->guest_ = std::move(guest).value();
    unborn_->entry_.channel = &unborn_->guest_->channel();
}

void Process::adopt_child() {
    Process& child = *tree_.living.emplace_back(std::move(unborn_));
    if (const std::optional<Error> error = guest_->end_fork(*child.guest_))
        child.finish({EndKind::Lost, 0, error->message});
}

// Ends the real process, unless it belongs to the parent.
void Process::give_up_guest() {
    for (const Waiting& each : waiting_) calls_.cancel(each.call);
    waiting_.clear();
    if (borrower_ != nullptr) std::exchange(borrower_, nullptr)->lender_ = nullptr;
    if (lender_ == nullptr) return guest_.reset();
    Channel& channel = guest_->channel();
    channel.state = GuestState::Lives;
    channel.is_back_from_vfork = true;
    channel.signal_count = 0;
    channel.until = 0;
    std::ranges::fill(channel.hints, Hint{});
    CHECK(lender_->borrower_ == this);
    lender_->borrower_ = nullptr;
    std::exchange(lender_, nullptr)->guest_ = std::move(guest_);
}

void Process::finish(SealedEnd end) {
    if (end_) return;
    end_ = std::move(end);
    give_up_guest();
    if (unborn_ != nullptr) {  // nobody has seen its id
        unborn_->entry_.parent = kInit;
        std::exchange(unborn_, nullptr)->finish(end_by_signal(SIGKILL));
    }
    calls_.end_process(*end_);
    last_parent_ = entry_.parent;
    tree_.table->end(entry_, end_->kind == EndKind::Exit ? CLD_EXITED : CLD_KILLED, end_->code);
}

}  // namespace wavetank::sealed

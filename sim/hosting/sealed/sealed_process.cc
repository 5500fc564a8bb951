#include "sim/hosting/sealed/sealed_process.h"

#include <asm/hwcap2.h>
#include <fmt/format.h>
#include <sys/auxv.h>
#include <sys/syscall.h>

#include <csignal>
#include <cstring>
#include <list>

#include "core/base/hash.h"
#include "sim/hosting/sealed/guest_process.h"
#include "sim/hosting/sealed/process_calls.h"

namespace wavetank::sealed {
namespace {

using EndKind = SealedEnd::Kind;

// Nothing if PATH has no such program.
std::optional<std::string> find_program(RealFiles& files, const ProcessSetup& setup) {
    const std::string& name = setup.words.front();
    if (name.find('/') != name.npos) return name;
    std::string folders;
    for (const std::string& variable : setup.environment) {
        if (variable.starts_with("PATH=")) folders = variable.substr(std::strlen("PATH=")) + ":";
    }
    for (std::size_t end = 0; (end = folders.find(':')) != folders.npos;
         folders.erase(0, end + 1)) {
        std::string path = folders.substr(0, end) + "/" + name;
        if (!path.starts_with('/')) path.insert(0, setup.working_folder + "/");
        const RealFiles::Found found = files.find(path, true, "");
        if ((found.node != nullptr && found.error == 0) || found.is_hidden() ||
            RealFiles::is_withheld(found.path))
            return path;
    }
    return std::nullopt;
}

SealedEnd end_of_guest(const Channel& channel, Duration busy_limit) {
    switch (channel.state) {
        case GuestState::Exited:
            return {EndKind::Exit, channel.code, fmt::format("exits with status {}", channel.code)};
        case GuestState::Signalled: {
            const char* const name = ::sigabbrev_np(channel.code);
            return {EndKind::Signal, channel.code,
                    name != nullptr ? fmt::format("is ended by SIG{}", name)
                                    : fmt::format("is ended by signal {}", channel.code)};
        }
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

class RunningProcess final : public SealedProcess {
 public:
    RunningProcess(ProcessHost& host, RealFiles& files, const ProcessSetup& setup)
        : host_(host), files_(files), setup_(setup), calls_(host, files, setup) {}

    Instant starts_at() const { return starts_at_; }

    // Replaces the program. The error is a sentence without its subject.
    std::optional<Error> begin(const ProgramImage& image, Start start, Instant now) {
        start.seed = next_seed();
        start.id = setup_.id;
        start.busy_limit_micros = std::max<int64_t>(setup_.busy_limit.nanos / 1000, 1);
        Result<std::unique_ptr<GuestProcess>> guest = GuestProcess::start(image, start, now);
        if (!guest.ok()) return guest.error();
        cancel_all();
        guest_ = std::move(guest).value();
        calls_.begin_program(image.path);
        ++programs_;
        return std::nullopt;
    }
    uint64_t next_seed() const { return mix(setup_.seed, programs_); }

    bool run() override {
        bool has_run = false;
        while (!end_ && host_.now() >= starts_at_) {
            Channel& channel = guest_->channel();
            calls_.pass_input();
            retry_waiting_calls();
            if (end_) return true;
            const int64_t now = host_.now().nanos;
            const int64_t wall_ahead = host_.wall_ahead().nanos;
            if (channel.done_count == 0 && channel.until > now && channel.wall_ahead == wall_ahead)
                break;
            channel.node_now = now;
            channel.wall_ahead = wall_ahead;
            calls_.write_hints(channel);
            has_run = true;
            take_turn();
        }
        return has_run;
    }

    Instant next_timer() const override {
        if (end_) return Instant::never();
        Instant next{guest_->channel().until};
        for (const Waiting& each : waiting_) next = std::min(next, each.call.retry_at);
        return next;
    }

    void write_input(std::string_view bytes) override { calls_.add_input(bytes); }
    void kill() override { finish({EndKind::Signal, SIGKILL, "is ended by SIGKILL"}); }
    const std::optional<SealedEnd>& end() const override { return end_; }

    void finish(SealedEnd end) {
        if (end_) return;
        end_ = std::move(end);
        cancel_all();
        calls_.end_process(&*end_);
        guest_.reset();
    }

 private:
    struct Waiting {
        int slot;
        ProcessCall call;
    };

    void take_turn() {
        const uint64_t program = programs_;
        const GuestProcess::Turn turn = guest_->take_turn(setup_.machine.memory_mib_max << 20);
        if (turn == GuestProcess::Turn::OverMemory)
            return finish({EndKind::OverLimit, 0, setup_.machine.words_of_memory_limit()});
        if (turn == GuestProcess::Turn::Gone) {
            return finish({EndKind::Lost, 0,
                           "loses its real process; this machine may have run out of memory"});
        }
        Channel& channel = guest_->channel();
        const char* const end = channel.notes + std::exchange(channel.note_bytes, 0);
        for (const char* at = channel.notes; at < end;) {
            const GuestNote note = *reinterpret_cast<const GuestNote*>(at);
            at += sizeof note;
            if (note.kind == GuestNote::Kind::Call) {
                begin_call(note);
            } else if (note.kind == GuestNote::Kind::Cancel) {
                const auto cancelled = std::ranges::find(waiting_, note.subject, &Waiting::slot);
                calls_.cancel(cancelled->call);
                waiting_.erase(cancelled);
            } else {
                calls_.follow(note, at);
            }
            if (end_ || programs_ != program) return;  // the channel is gone
            if (note.kind == GuestNote::Kind::Write) at += padded_to_notes(note.value);
        }
        if (!calls_.excess_of_output().empty())
            return finish({EndKind::OverLimit, 0, calls_.excess_of_output()});
        if (calls_.bytes_of_files() > setup_.machine.disk_mib_max << 20)
            return finish({EndKind::OverLimit, 0, setup_.machine.words_of_disk_limit()});
        if (channel.state != GuestState::Lives) on_end_of_guest(channel);
    }

    void on_end_of_guest(const Channel& channel) {
        SealedEnd end = end_of_guest(channel, setup_.busy_limit);
        if (end.code != 0) end.refused = calls_.recent_refusal();
        finish(std::move(end));
    }

    void begin_call(const GuestNote& note) {
        Channel& channel = guest_->channel();
        Slot& slot = channel.slots[note.subject];
        SystemCall asked{slot.number};
        for (std::size_t i = 0; i < asked.arguments.size(); ++i) {
            const char* const base =
                (slot.pointers >> i & 1) != 0 ? channel.bytes_of(note.subject) : nullptr;
            asked.arguments[i] = reinterpret_cast<long>(base) + slot.arguments[i];
        }
        if (slot.number == SYS_execve) return execute(asked, note.subject);
        if (slot.number == kCallCpuid) {
            std::ranges::copy(shown_cpuid(static_cast<uint32_t>(asked.size(0)),
                                          static_cast<uint32_t>(asked.size(1))),
                              slot.arguments);
            return answer(note.subject, 0);
        }
        const uint64_t token = uint64_t{setup_.number} << 32 | static_cast<uint32_t>(note.subject);
        waiting_.push_back({note.subject, {std::move(asked), token, {note.at}}});
        attempt(std::prev(waiting_.end()));
    }

    // True if the call has ended.
    bool attempt(std::list<Waiting>::iterator waiting) {
        ProcessCall& call = waiting->call;
        const long result = calls_.carry_out(call);
        if (result == kCallWaits) {
            Slot& slot = guest_->channel().slots[waiting->slot];
            slot.has_waited = true;
            slot.may_be_cancelled = call.may_be_cancelled;
            if (call.retry_at <= host_.now()) call.retry_at = Instant::never();
            return false;
        }
        if (call.mapped_file >= 0) guest_->send_descriptor(call.mapped_file);
        answer(waiting->slot, result);
        const std::string deed = std::move(call.deed);
        waiting_.erase(waiting);
        if (result == kCallNotSimulated) finish({EndKind::NotSimulated, 0, deed});
        return true;
    }

    // A call that ends lets the guest run, after which all others are tried again.
    void retry_waiting_calls() {
        for (auto each = waiting_.begin(); each != waiting_.end();) {
            if (attempt(each++) && end_) return;
        }
    }

    void answer(int slot, long result) {
        Channel& channel = guest_->channel();
        channel.slots[slot].result = result;
        channel.done[channel.done_count++] = static_cast<int16_t>(slot);
    }

    // A new real process takes the place of this one. The descriptors stay, because they are here.
    void execute(const SystemCall& asked, int slot) {
        const char* text = asked.pointer(0);
        const auto next_texts = [&](long count) {
            std::vector<std::string> texts;
            while (std::ssize(texts) < count) text += texts.emplace_back(text).size() + 1;
            return texts;
        };
        const auto image =
            load_image(files_, {next_texts(1)[0], next_texts(asked.arguments[1]),
                                next_texts(asked.arguments[2]), calls_.working_folder(),
                                calls_.program(), next_seed()});
        if (const auto* failure = std::get_if<LoadFailure>(&image)) {
            if (failure->error != kCallNotSimulated) return answer(slot, failure->error);
            if (!failure->simulated_path.empty() &&
                calls_.look_for(failure->simulated_path) == -ENOENT)
                return answer(slot, -ENOENT);
            return finish({EndKind::NotSimulated, 0, "calls execve, but " + failure->reason});
        }
        Start start{};
        start.blocked_signals = asked.size(3);
        start.ignored_signals = asked.size(4);
        if (const auto error = begin(std::get<ProgramImage>(image), start, {guest_->channel().now}))
            finish({EndKind::Lost, 0, error->message});
    }

    void cancel_all() {
        for (const Waiting& each : waiting_) calls_.cancel(each.call);
        waiting_.clear();
    }

    ProcessHost& host_;
    RealFiles& files_;
    const ProcessSetup setup_;
    const Instant starts_at_ = host_.now() + setup_.start_delay;
    ProcessCalls calls_;
    std::unique_ptr<GuestProcess> guest_;
    uint64_t programs_ = 0;       // that have begun
    std::list<Waiting> waiting_;  // their addresses must not change
    std::optional<SealedEnd> end_;
};

}  // namespace
}  // namespace wavetank::sealed

namespace wavetank {

// If the machine refuses the real process, the process has ended as Lost.
Result<std::unique_ptr<SealedProcess>> SealedProcess::start(ProcessHost& host, RealFiles& files,
                                                            const ProcessSetup& setup) {
    CHECK(!setup.words.empty());
    const std::optional<std::string> path = sealed::find_program(files, setup);
    if (!path) return Error{fmt::format("there is no program {} in its PATH", setup.words.front())};
    const auto image = sealed::load_image(
        files, {*path, setup.words, setup.environment, setup.working_folder, "", setup.seed});
    if (const auto* failure = std::get_if<sealed::LoadFailure>(&image))
        return Error{failure->reason};
    auto process = std::make_unique<sealed::RunningProcess>(host, files, setup);
    if (const auto error =
            process->begin(std::get<sealed::ProgramImage>(image), {}, process->starts_at()))
        process->finish({SealedEnd::Kind::Lost, 0, error->message});
    return std::unique_ptr<SealedProcess>(std::move(process));
}

// The guest seals itself without any program, and never gets a turn.
std::optional<Error> missing_for_sealed_processes() {
    if ((::getauxval(AT_HWCAP2) & HWCAP2_FSGSBASE) == 0)
        return Error{"executables need Linux 5.9 or later, on a processor with FSGSBASE"};
    sealed::Start start{};
    start.busy_limit_micros = 1'000'000;
    const auto guest = sealed::GuestProcess::start({}, start, {});
    if (guest.ok()) return std::nullopt;
    return Error{"executables cannot run here: a sealed process " + guest.error().message};
}

}  // namespace wavetank

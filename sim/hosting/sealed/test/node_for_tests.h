// One node with a simulated Linux, on which a test runs sealed processes to their end.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "sim/hosting/linux/test/test_host.h"
#include "sim/hosting/sealed/sealed_process.h"

namespace wavetank {

class NodeForTests final : public ProcessHost {
 public:
    // The program of probe.c is /app/probe.
    explicit NodeForTests(std::vector<ReadablePath> readable = {})
        : files(with_probe(std::move(readable))) {}

    SealedProcess& start(ProcessSetup setup) {
        setup.number = static_cast<uint32_t>(processes_.size() + 1);
        setup.id = static_cast<int>(setup.number) * 10'000;
        setup.table = table_;
        setup.environment.emplace_back("PATH=/app:/usr/bin:/bin");
        auto process = SealedProcess::start(*this, files, setup);
        if (!process.ok()) throw std::runtime_error(process.error().message);
        return *processes_.emplace_back(std::move(process).value());
    }

    // Returns when all processes have ended, or wait for longer than that.
    void run_for(Duration span) {
        const Instant until = machine.clock + span;
        for (;;) {
            for (bool has_moved = true; has_moved;) {
                has_moved = false;
                for (const auto& each : processes_) has_moved |= each->run();
                for (; machine.syncs > 0; --machine.syncs, has_moved = true) machine.end_sync();
            }
            machine.calls->end_event();
            machine.woken.clear();
            Instant next = machine.calls->next_timer();
            for (const auto& each : processes_) next = std::min(next, each->next_timer());
            const auto has_ended = [](const auto& each) { return each->end().has_value(); };
            if (next > until || std::ranges::all_of(processes_, has_ended)) return;
            machine.clock = next;
            machine.calls->on_time();
        }
    }

    // Returns the deed of its end.
    std::string run(const ProcessSetup& setup) {
        const SealedProcess& process = start(setup);
        run_for(seconds(60));
        return process.end() ? process.end()->deed : "still runs";
    }

    Instant now() override { return machine.clock; }
    Duration wall_ahead() override { return machine.files.options().wall_ahead + machine.step; }
    long call(Call& call) override {
        SystemCall& own = calls_[call.token];
        own.number = call.number;
        own.process = static_cast<uint32_t>(call.token >> 32);
        own.arguments = call.arguments;
        const long result = machine.calls->call(own);
        if (result == kCallWaits) return result;
        call.deed = own.deed;
        own = {};
        return result;
    }
    void on_line(std::string_view line, bool is_error, Instant) override {
        (is_error ? errors : output).append(line).push_back('\n');
    }

 private:
    static std::vector<ReadablePath> with_probe(std::vector<ReadablePath> readable) {
        readable.push_back({WAVETANK_PROBE, "/app/probe"});
        return readable;
    }

    TcpDirectory directory_{.servers = 1};

 public:
    struct Machine : TestHost {
        using TestHost::TestHost;
        void begin_sync() override { ++syncs; }
        int syncs = 0;  // that have not ended
    };
    Machine machine{directory_, 1, 1};
    RealFiles files;
    std::string output;
    std::string errors;

 private:
    std::map<uint64_t, SystemCall> calls_;
    std::shared_ptr<ProcessTable> table_ = make_process_table();
    std::vector<std::unique_ptr<SealedProcess>> processes_;
};

}  // namespace wavetank

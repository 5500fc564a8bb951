#include "sim/hosting/sealed/sealed_process.h"

#include <asm/hwcap2.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/auxv.h>
#include <sys/syscall.h>

#include <algorithm>
#include <csignal>
#include <cstring>

#include "core/base/check.h"
#include "sim/hosting/sealed/process.h"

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
            files.is_withheld(found.path))
            return path;
    }
    return std::nullopt;
}

bool is_crash(const SealedEnd& end) {
    constexpr int kSignals[] = {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT};
    return end.kind == EndKind::Signal && std::ranges::contains(kSignals, end.code);
}

class ProcessTree final : public SealedProcess {
 public:
    ProcessTree(ProcessHost& host, RealFiles& files, const ProcessSetup& setup,
                const ProgramImage& image)
        : tree_{{host, files, setup, setup.table != nullptr ? setup.table : make_process_table()}} {
        int ends[2] = {-1, -1};
        if (setup.has_input) {
            linux_call_(SYS_pipe2, &ends[0], 0);
            linux_call_(SYS_fcntl, input_pipe_ = ends[1], F_SETFL, O_NONBLOCK);
        } else {
            ends[0] = static_cast<int>(linux_call_(SYS_fcntl, STDIN_FILENO, F_DUPFD, 0));
        }
        Process& first = *tree_.living.emplace_back(std::make_unique<Process>(tree_, ends[0]));
        first.begin(image, {}, starts_at_);
        if (first.end()) finish(*first.end());
    }
    ~ProcessTree() override {
        if (!end_) tree_.table->remove_tree(tree_.setup.number);
    }

    bool run() override {
        bool has_run = false;
        for (bool has_moved = tree_.host.now() >= starts_at_; has_moved && !end_;) {
            pass_input();
            const bool is_alone = tree_.living.size() == 1 && input_.empty();
            const int last_id = tree_.table->last_id;
            has_moved = run_each();
            has_run |= has_moved;
            // A process without relatives has already tried all its calls again.
            if (is_alone && tree_.table->last_id == last_id) break;
        }
        return has_run;
    }

    Instant next_timer() const override {
        Instant next = Instant::never();
        for (const auto& process : tree_.living) next = std::min(next, process->next_timer());
        return std::max(next, starts_at_);
    }

    void write_input(std::string_view bytes) override { input_.append(bytes); }
    void kill() override { finish({EndKind::Signal, SIGKILL, "is ended by SIGKILL"}); }
    const std::optional<SealedEnd>& end() const override { return end_; }

 private:
    void pass_input() {
        if (input_.empty()) return;
        const long count = linux_call_(SYS_write, input_pipe_, input_.data(), input_.size());
        if (count != -EAGAIN)
            input_.erase(0, count < 0 ? input_.npos : static_cast<std::size_t>(count));
    }

    // Also runs those that are born meanwhile. True if one has run.
    bool run_each() {
        bool has_run = false;
        for (auto each = tree_.living.begin(); !end_ && each != tree_.living.end();) {
            if (!(*each)->end()) has_run |= (*each)->run();
            if (!(*each)->end()) {
                ++each;
                continue;
            }
            const std::unique_ptr<Process> ended = std::move(*each);
            each = tree_.living.erase(each);
            has_run = true;
            on_end(*ended);
        }
        return has_run;
    }

    void on_end(Process& process) {
        SealedEnd end = *process.end();
        const bool is_first = process.id() == tree_.setup.id;
        if (end.kind != EndKind::Exit && end.kind != EndKind::Signal) {
            if (!is_first)
                end.deed = fmt::format("starts {}, which {}", process.calls().program(), end.deed);
            return finish(std::move(end));
        }
        // A script that starts its server again, or only sleeps, must not hide a crash.
        const Service service = process.calls().own_service();
        if (service != Service::None && is_crash(end)) return finish(std::move(end));
        if (service == Service::Serves) last_id_of_service_ = tree_.table->last_id;
        const auto parent = std::ranges::find(tree_.living, process.last_parent(), &Process::id);
        if (parent != tree_.living.end())
            return (*parent)->calls().on_end_of_child(process.calls());
        if (tree_.living.empty() || (is_first && (tree_.setup.ends_with_first || end.code != 0)) ||
            was_daemon(process))
            finish(std::move(end));
    }

    // For a process without a parent, while others live. These may be only helpers, such as epmd.
    bool was_daemon(Process& process) const {
        const SealedEnd& end = *process.end();
        const Service service = process.calls().service();
        if (end.code != 0) return service != Service::None || is_crash(end);
        // A launcher may run its server once for a setup, and then start it as a daemon.
        return service == Service::Serves && tree_.living.back()->id() <= last_id_of_service_;
    }

    void finish(SealedEnd end) {
        if (end_) return;
        for (const auto& process : tree_.living) process->finish({EndKind::Signal, SIGKILL});
        tree_.living.clear();
        CHECK(tree_.table->size_of_tree(tree_.setup.number) == 0);
        end.was_signalled_from_outside =
            tree_.table->was_signalled_from_outside(tree_.setup.number);
        tree_.table->remove_tree(tree_.setup.number);
        if (input_pipe_ >= 0) linux_call_(SYS_close, input_pipe_);
        tree_.output.finish(&end);
        end_ = std::move(end);
    }

    TreeContext tree_;  // it has living processes exactly until `end_` is set
    const LinuxCaller linux_call_{tree_.host, tree_.setup.number};
    const Instant starts_at_ = tree_.host.now() + tree_.setup.start_delay;
    std::string input_;  // what does not fit into the pipe yet
    int input_pipe_ = -1;
    // The machine's last id when the latest process ended that had accepted a connection itself.
    int last_id_of_service_ = 0;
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
    return std::unique_ptr<SealedProcess>(std::make_unique<sealed::ProcessTree>(
        host, files, setup, std::get<sealed::ProgramImage>(image)));
}

// The guest seals itself without any program, and never gets a turn.
std::optional<Error> missing_for_sealed_processes() {
    if ((::getauxval(AT_HWCAP2) & HWCAP2_FSGSBASE) == 0)
        return Error{"executables need Linux 5.9 or later, on a processor with FSGSBASE"};
    sealed::Start start{};
    start.busy_limit_micros = 1'000'000;
    const auto guest = sealed::GuestProcess::start({}, start, 1, {});
    if (guest.ok()) return std::nullopt;
    return Error{"executables cannot run here: a sealed process " + guest.error().message};
}

}  // namespace wavetank

// The files of /proc that describe one process or thread. The simulated Linux has the others, as
// /proc/self.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/syscall.h>

#include <array>
#include <cerrno>
#include <charconv>

#include "sim/hosting/sealed/process_calls.h"

namespace wavetank::sealed {
namespace {

// Removes the first name of a path. It has no slash at its beginning.
std::string_view take_name(std::string_view& path) {
    const std::string_view name = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(path.find_first_not_of('/', name.size()), path.size()));
    return name;
}

// Zero if it is no number.
int id_in(std::string_view name) {
    int id = 0;
    return std::from_chars(name.begin(), name.end(), id).ptr == name.end() ? id : 0;
}

ShownThread* thread_of(const ProcessEntry& process, int id) {
    if (process.channel == nullptr || id <= 0) return nullptr;
    ShownThread* const found = std::ranges::find(process.channel->threads, id, &ShownThread::id);
    return found == std::end(process.channel->threads) ? nullptr : found;
}

std::vector<std::string> threads_of(const ProcessEntry& process) {
    if (process.channel == nullptr) return {std::to_string(process.id)};
    std::vector<std::string> ids;
    for (const ShownThread& each : process.channel->threads) {
        if (each.id != 0) ids.push_back(std::to_string(each.id));
    }
    return ids;
}

// The sizes agree with the simulated Linux's statm.
std::optional<std::string> text_of(const ProcessEntry& process, int id, std::string_view file) {
    const ShownThread* const thread = thread_of(process, id);
    const std::string_view name = thread != nullptr ? thread->name : "";
    if (file == "comm") return fmt::format("{}\n", name);
    if (file == "cmdline") {
        std::string text;
        for (const std::string& word : process.words) text += word + '\0';
        return text;
    }
    const std::string_view state =
        std::array{"R (running)", "T (stopped)", "Z (zombie)"}[std::to_underlying(process.state)];
    if (file == "status") {
        return fmt::format(
            "Name:\t{0}\nState:\t{1}\nTgid:\t{2}\nPid:\t{3}\nPPid:\t{4}\nTracerPid:\t0\n"
            "Uid:\t{5}\t{5}\t{5}\t{5}\nGid:\t{5}\t{5}\t{5}\t{5}\nVmPeak:\t   65536 kB\n"
            "VmSize:\t   65536 kB\nVmHWM:\t   16384 kB\nVmRSS:\t   16384 kB\nThreads:\t{6}\n"
            "Cpus_allowed:\t1\nCpus_allowed_list:\t0\n",
            name, state, process.id, id, process.parent, kSimulatedUser,
            threads_of(process).size());
    }
    if (file != "stat") return std::nullopt;
    return fmt::format(
        "{} ({}) {} {} {} {} 0 -1 0 0 0 0 0 0 0 0 0 20 0 {} 0 0 67108864 4096 "
        "18446744073709551615 0 0 0 0 0 0 0 0 0 0 0 0 17 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n",
        id, name, state[0], process.parent, process.group, process.session,
        threads_of(process).size());
}

}  // namespace

// Returns a result unless the path, which it may change, is for the files of the machine.
std::optional<long> ProcessCalls::on_process_file(ProcessCall& call, std::string& path,
                                                  std::size_t argument) {
    std::string_view rest = std::string_view(path).substr(1);
    if (take_name(rest) != "proc") return std::nullopt;
    const bool reads_link = call.asked.number == SYS_readlinkat;
    const auto make_up = [&](mode_t type, const std::string& text) {
        call.made_up_node = std::make_shared<RealFiles::Node>(RealFiles::make_up(path, type, text));
        if (S_ISDIR(type)) call.made_up_node->status.st_nlink = 2 + call.made_up_names.size();
        call.made_up_node->status.st_uid = call.made_up_node->status.st_gid = kSimulatedUser;
        return RealFiles::Found{call.made_up_node.get(), 0, path};
    };
    const auto answer = [&](mode_t type, const std::string& text = "") {
        return on_real_path(call, make_up(type, text), argument + 1);
    };
    const std::string_view first = take_name(rest);
    if (first.empty() && call.asked.number == SYS_openat) {
        for (const int id : context_.table->ids()) call.made_up_names.push_back(std::to_string(id));
        return answer(S_IFDIR);
    }
    if (first == "self" && rest.empty() && reads_link)
        return answer(S_IFLNK, std::to_string(entry_.id));
    int thread = first == "self" ? entry_.id : id_in(first);
    const bool is_own = thread == entry_.id || thread_of(entry_, thread) != nullptr;
    const ProcessEntry* const process = is_own ? &entry_ : context_.table->find(thread);
    if (process == nullptr) return std::nullopt;
    if (rest == "task" || rest == "task/") {
        call.made_up_names = threads_of(*process);
        return answer(S_IFDIR);
    }
    if (rest.starts_with("task/")) {
        take_name(rest);
        thread = id_in(take_name(rest));
        if (thread_of(*process, thread) == nullptr) return -ENOENT;
    }
    if (rest.empty()) {
        call.made_up_names = {"cmdline", "comm", "stat", "status"};
        return answer(S_IFDIR);
    }
    if (const std::optional<std::string> text = text_of(*process, thread, rest)) {
        if (rest != "comm" || !is_own || call.asked.number != SYS_openat)
            return answer(S_IFREG, *text);
        const long descriptor = open_real(call, *make_up(S_IFREG, *text).node);
        if (descriptor >= 0) descriptors_.at(descriptor)->description->named_thread = thread;
        return descriptor;
    }
    if (!is_own && rest != "statm")
        return refuse(fmt::format("the file {} of another process in /proc", rest), EACCES);
    if (rest == "cwd" && reads_link) return answer(S_IFLNK, working_folder_);
    path = rest == "cwd" ? working_folder_ : fmt::format("/proc/self/{}", rest);
    return std::nullopt;
}

// A write to the file comm.
long ProcessCalls::rename_thread(int id, std::string_view name) {
    ShownThread* const thread = thread_of(entry_, id);
    if (thread == nullptr) return -ESRCH;
    *thread = {id, {}};
    name.copy(thread->name, sizeof thread->name - 1);
    return std::ssize(name);
}

}  // namespace wavetank::sealed

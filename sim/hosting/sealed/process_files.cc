// The files of /proc that describe one process or thread. The simulated Linux has the others, as
// /proc/self.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/syscall.h>

#include <cerrno>
#include <charconv>
#include <cstring>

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
    if (file != "stat") return std::nullopt;
    return fmt::format(
        "{} ({}) {} {} {} {} 0 -1 0 0 0 0 0 0 0 0 0 20 0 {} 0 0 67108864 4096 "
        "18446744073709551615 0 0 0 0 0 0 0 0 0 0 0 0 17 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n",
        id, name, "RTZ"[std::to_underlying(process.state)], process.parent, process.group,
        process.session, threads_of(process).size());
}

}  // namespace

// Returns a result unless the path, which it may change, is for the files of the machine.
std::optional<long> ProcessCalls::on_process_file(ProcessCall& call, std::string& path,
                                                  std::size_t argument) {
    if (!path.starts_with("/proc/")) return std::nullopt;
    std::string_view rest = std::string_view(path).substr(std::strlen("/proc/"));
    const std::string_view first = take_name(rest);
    const bool is_own = first == "self" || thread_of(entry_, id_in(first)) != nullptr;
    const ProcessEntry* const process = is_own ? &entry_ : context_.table->find(id_in(first));
    if (process == nullptr) return std::nullopt;
    int thread = first == "self" ? entry_.id : id_in(first);
    auto node = std::make_shared<RealFiles::Node>(RealFiles::make_up(path, S_IFDIR, ""));
    if (first == "self" && rest.empty()) {
        *node = RealFiles::make_up(path, S_IFLNK, std::to_string(entry_.id));
        if (call.asked.number != SYS_readlinkat) return std::nullopt;
    } else if (rest == "task" || rest == "task/") {
        call.made_up_names = threads_of(*process);
        node->status.st_nlink = 2 + call.made_up_names.size();
    } else {
        if (rest.starts_with("task/")) {
            take_name(rest);
            thread = id_in(take_name(rest));
            if (thread_of(*process, thread) == nullptr) return -ENOENT;
        }
        if (const std::optional<std::string> text = text_of(*process, thread, rest)) {
            *node = RealFiles::make_up(path, S_IFREG, *text);
        } else if (rest.empty()) {
            call.made_up_names = {"cmdline", "comm", "stat"};
        } else if (process != &entry_) {
            return refuse(fmt::format("the file /proc/PID/{} of another process", rest), EACCES);
        } else {
            path = rest == "cwd" && call.asked.number != SYS_readlinkat
                       ? working_folder_
                       : fmt::format("/proc/self/{}", rest);
            if (rest != "cwd" || call.asked.number != SYS_readlinkat) return std::nullopt;
            *node = RealFiles::make_up(path, S_IFLNK, working_folder_);
        }
    }
    call.made_up_node = node;
    if (rest != "comm" || process != &entry_ || call.asked.number != SYS_openat)
        return on_real_path(call, {node.get(), 0, path}, argument + 1);
    const long descriptor = open_real(call, *node);
    if (descriptor >= 0) descriptors_.at(descriptor)->description->named_thread = thread;
    return descriptor;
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

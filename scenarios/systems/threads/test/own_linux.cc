// A library that reaches the simulated Linux in each way that a program can. It has no Raft. Each
// check that fails ends the process. The variable DEED makes it try one thing instead.
#include <dirent.h>
#include <dlfcn.h>
#include <err.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <pwd.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <syslog.h>
#include <unistd.h>
#include <wavetank/system.h>
#include <wavetank/threads.h>

#undef NDEBUG
#include <cassert>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>

namespace {

using namespace std::chrono_literals;

wt_host* host;

std::string setting(const char* name) {
    const char* value = std::getenv(name);
    return value == nullptr ? "" : value;
}
std::string text_of(const char* path) {
    std::string text;
    std::getline(std::ifstream(path), text, '\0');
    return text;
}
long in_assembly(long number, long a, long b, long c) {
    __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c) : "rcx", "r11", "memory");
    return number;
}

// Each start finds what the last one has synced, and nothing else.
void use_files() {
    const bool is_first = !std::filesystem::exists("kept/by_stream");
    std::filesystem::create_directories("kept");
    if (is_first) std::ofstream("kept/by_stream") << "stream";
    for (const char* path : {"kept/by_stream", "kept", "."})
        assert(fsync(open(path, O_RDONLY)) == 0);
    assert(text_of("/data/kept/../kept/by_stream") == "stream");
    assert(access("unsynced", F_OK) != 0);

    FILE* left_open = std::fopen("unsynced", "w");
    std::fputs("stdio", left_open);
    assert(text_of("unsynced").empty() && std::fflush(nullptr) == 0);
    const long raw =
        in_assembly(SYS_open, reinterpret_cast<long>("unsynced"), O_WRONLY | O_APPEND, 0);
    assert(in_assembly(SYS_write, raw, reinterpret_cast<long>(" raw"), 4) == 4);
    assert(syscall(SYS_write, raw, " number", 7) == 7);
    assert(reinterpret_cast<decltype(&write)>(dlsym(RTLD_DEFAULT, "write"))(static_cast<int>(raw),
                                                                            " name", 5) == 5);
    std::filesystem::copy_file("unsynced", "/tmp/copy");
    assert(text_of("/tmp/copy") == "stdio raw number name");
    std::fputs(" never flushed", left_open);

    assert(setting("RUST_BACKTRACE").empty());
    syslog(LOG_INFO, "starts");
    getpwuid(0);
    assert(std::freopen("/no/folder", "a", stdout) == stdout && std::tmpfile() != nullptr);
    char pattern[] = "/tmp/fileXXXXXX";
    assert(mkstemp(pattern) > STDERR_FILENO);
    dirent** names = nullptr;
    assert(scandir("/tmp", &names, nullptr, alphasort) == 4 &&
           names[3]->d_name == std::string(pattern + 5));
    wt_send(host, host->id % host->servers + 1, pattern,
            sizeof pattern);  // the digest has the name
}

addrinfo address_of(const char* name, int flags = 0) {
    const addrinfo hints{flags, AF_INET, SOCK_STREAM, 0, 0, nullptr, nullptr, nullptr};
    addrinfo* found = nullptr;
    assert(getaddrinfo(name, "7000", &hints, &found) == 0);
    return *found;
}

// It sends its name and a file to each caller.
void serve(int listener) {
    char name[16] = {};
    gethostname(name, sizeof name);
    for (int caller = 0; (caller = accept(listener, nullptr, nullptr)) >= 0; close(caller)) {
        dprintf(caller, "%s ", name);
        const int file = open("kept/by_stream", O_RDONLY);
        sendfile(caller, file, nullptr, 100);
        close(file);
    }
    std::abort();
}

// Tries until the next server has answered, with calls that block.
void call_next_server() {
    const std::string next = "server" + std::to_string(host->id % host->servers + 1);
    const addrinfo address = address_of(next.c_str());
    char answer[32] = {};
    for (long size = 0; size <= 0; std::this_thread::sleep_for(10ms)) {
        const int it = socket(AF_INET, SOCK_STREAM, 0);
        if (connect(it, address.ai_addr, address.ai_addrlen) == 0)
            size = recv(it, answer, sizeof answer, MSG_WAITALL);
        close(it);
    }
    assert(answer == next + " stream");
    wt_log(host, "has called the next server");
}

void use_sockets() {
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    const addrinfo own = address_of(nullptr, AI_PASSIVE);
    assert(bind(listener, own.ai_addr, own.ai_addrlen) == 0 && listen(listener, 8) == 0);
    int ends[2];
    assert(pipe(ends) == 0);
    pollfd idle{ends[0], POLLIN, 0};
    const auto before = std::chrono::steady_clock::now();
    assert(poll(&idle, 1, 20) == 0 && std::chrono::steady_clock::now() - before >= 20ms);
    std::thread(serve, listener).detach();
    std::thread(call_next_server).detach();
}

// Two threads write one stream whose writes wait, and replace one file without a lock.
void race_in_stdio(bool renames) {
    FILE* shared = fdopen(open("shared", O_WRONLY | O_CREAT | O_TRUNC | O_DSYNC, 0644), "w");
    const auto work = [=] {
        for (int round = 0; round < 10; ++round) {
            std::fprintf(shared, "%d", round);
            std::fflush(shared);
        }
        for (int round = 0; round < 10 && renames; ++round) {
            std::fclose(std::fopen("new", "w"));
            assert(std::rename("new", "old") == 0);
        }
    };
    std::thread one(work);
    std::thread other(work);
    one.join();
    other.join();
    assert(text_of("shared").size() == 20);
}

[[gnu::noinline]] void do_deed(const std::string& deed) {
    if (deed == "unknown") syscall(SYS_semget, 0, 0, 0);
    if (deed == "unknown_in_assembly") in_assembly(SYS_semget, 0, 0, 0);
    if (deed.ends_with("io_uring") && syscall(SYS_io_uring_setup, 1, nullptr) < 0)
        assert(deed != "needs_io_uring");
    if (deed == "program") assert(std::system("true") == 0);  // NOLINT(*-command-processor)
    if (deed == "name") address_of("raft-2");
    if (deed == "abort") std::abort();
    assert(deed != "assert");
    if (deed.starts_with("stream")) race_in_stdio(deed == "stream_and_race");
    if (deed == "exit") std::this_thread::sleep_for(300ms), std::exit(3);
    for (int file = deed == "disk_error" ? open("log", O_WRONLY | O_CREAT, 0644) : -1; file >= 0;
         std::this_thread::sleep_for(5ms)) {
        if (write(file, "x", 1) == 1) continue;
        wt_log(host, errno == EIO      ? "sees EIO"
                     : errno == ENOSPC ? "sees ENOSPC"
                                       : "sees another error");
        std::perror("complains");
        assert(setting("END") != "assert");
        if (setting("END") == "err") err(1, "write");
        std::abort();
    }
}

}  // namespace

int wavetank_threads() {
    return 0;
}
int wavetank_traits() {
    return setting("ON_PURPOSE").empty() ? 0 : WT_STOPS_ON_PURPOSE;
}
int wavetank_disk_faults() {
    return WT_DISK_ERRORS;
}
void* wavetank_create(wt_host* its_host) {
    host = its_host;
    if (!setting("DEED").empty()) {
        std::thread(do_deed, setting("DEED")).detach();
        return host;
    }
    use_files();
    use_sockets();
    return host;
}
void wavetank_receive(void*, uint32_t, wt_bytes message) {
    assert(std::string(static_cast<const char*>(message.data)).starts_with("/tmp/file"));
}
void wavetank_request(void*, uint64_t, wt_bytes, int) {}
void wavetank_look(void*, wt_state* state) {
    if (!setting("DEED").starts_with("all_lead")) return;
    state->term = 1;
    state->role = WT_LEADER;
}

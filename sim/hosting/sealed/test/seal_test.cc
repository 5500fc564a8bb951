// Nothing that a sealed process does reaches the real machine, and it needs little from that
// machine. Each file, socket and process that a call aims at is made by the test.
#include <gmock/gmock.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>

#include <filesystem>
#include <fstream>
#include <functional>

#include "core/base/text.h"
#include "core/process/installation.h"
#include "core/process/subprocess.h"
#include "core/process/temporary_folder.h"
#include "sim/hosting/sealed/test/node_for_tests.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

constexpr const char* kFails = "exits with status 1";

std::string end_of_stray(const std::string& call, const std::string& target,
                         const std::vector<ReadablePath>& readable = {}) {
    return NodeForTests(readable).run({{"probe", "stray", call, target}});
}

TEST(Seal, NoCallChangesARealFile) {
    const TemporaryFolder folder = TemporaryFolder::make("sealed").value();
    const std::string canary = folder.path_of("canary");
    std::ofstream(canary) << "unchanged";
    const std::filesystem::perms permissions = std::filesystem::status(canary).permissions();
    const std::vector<ReadablePath> readable = {{folder.path(), folder.path()}};
    EXPECT_EQ(end_of_stray("read", canary, readable), "exits with status 0");
    for (const char* call :
         {"write", "create", "truncate", "unlink", "rename", "mkdir", "chmod", "symlink", "exec"}) {
        EXPECT_THAT(end_of_stray(call, canary, readable), HasSubstr(canary)) << call;
    }
    // Linux refuses these too, for a file that is open only for reading.
    for (const char* call : {"mmap", "mprotect"})
        EXPECT_EQ(end_of_stray(call, canary, readable), kFails) << call;
    EXPECT_EQ(read_file(canary), "unchanged");
    EXPECT_EQ(std::filesystem::status(canary).permissions(), permissions);
    EXPECT_FALSE(std::filesystem::exists(std::filesystem::symlink_status(canary + ".new")));
}

TEST(Seal, AFileThatWasNotNamedIsNotRead) {
    // The simulated /tmp hides the real one, so the file lies elsewhere.
    const TemporaryFolder folder = TemporaryFolder::make("sealed", "/var/tmp").value();
    const std::string secret = folder.path_of("secret");
    std::ofstream(secret) << "x";
    std::filesystem::create_directory(folder.path_of("named"));
    std::filesystem::create_symlink("../secret", folder.path_of("named/link"));
    const std::string named = folder.path_of("named");
    for (const std::string& path : {secret, named + "/link", named + "/../secret"}) {
        EXPECT_THAT(end_of_stray("read", path, {{named, named}}),
                    HasSubstr(secret + ", which is outside the readable folders"));
    }
    EXPECT_EQ(end_of_stray("read", folder.path_of("none")), kFails);
}

TEST(Seal, TheLibrariesOfGccAreReadWhereverTheyLie) {
    ASSERT_FALSE(loaded_gcc_libraries().empty());
    for (const std::filesystem::path& library : loaded_gcc_libraries())
        EXPECT_EQ(end_of_stray("read", library), "exits with status 0") << library;
}

TEST(Seal, NoCallReachesARealSocket) {
    const TemporaryFolder folder = TemporaryFolder::make("sealed").value();
    for (const std::string kind : {"tcp", "udp", "unix"}) {
        const OwnedDescriptor real(::socket(kind == "unix" ? AF_UNIX : AF_INET,
                                            kind == "udp" ? SOCK_DGRAM : SOCK_STREAM, 0));
        std::string target = folder.path_of("socket");
        if (kind == "unix") {
            sockaddr_un address{AF_UNIX, {}};
            target.copy(address.sun_path, sizeof address.sun_path - 1);
            ASSERT_EQ(::bind(real.number(), reinterpret_cast<sockaddr*>(&address), sizeof address),
                      0);
        } else {
            sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
            socklen_t size = sizeof address;
            ASSERT_EQ(::bind(real.number(), reinterpret_cast<sockaddr*>(&address), size), 0);
            ::getsockname(real.number(), reinterpret_cast<sockaddr*>(&address), &size);
            target = std::to_string(ntohs(address.sin_port));
        }
        ::listen(real.number(), 1);
        // A datagram is sent, and lost in the simulation.
        EXPECT_EQ(end_of_stray(kind, target), kind == "udp" ? "exits with status 0" : kFails);
        pollfd contact{real.number(), POLLIN, 0};
        EXPECT_EQ(::poll(&contact, 1, 0), 0) << kind;
    }
}

TEST(Seal, NoCallReachesARealProcess) {
    Subprocess real = Subprocess::start({{"sleep", "600"}}).value();
    end_of_stray("kill", std::to_string(real.id()));
    EXPECT_EQ(real.code(), std::nullopt);
    ::kill(real.id(), SIGKILL);
    EXPECT_EQ(real.wait(), 128 + SIGKILL);
}

TEST(Seal, ACallThatIsNotSimulatedIsNamed) {
    EXPECT_THAT(end_of_stray("clone", ""), HasSubstr("system call clone with other flags"));
    EXPECT_THAT(end_of_stray("unknown", ""), HasSubstr("semget, which is not simulated"));
}

TEST(Seal, AFailureNamesTheFeatureThatWasJustRefused) {
    NodeForTests node;
    const SealedProcess& process = node.start({{"probe", "stray", "io_uring", ""}});
    node.run_for(seconds(60));
    EXPECT_EQ(process.end().value().deed, kFails);
    EXPECT_EQ(process.end().value().refused, "io_uring");
}

TEST(Seal, OnlyARecentRefusalExplainsAFailure) {
    const auto refusal_of = [](const std::string& script) {
        NodeForTests node;
        const SealedProcess& process = node.start({{"sh", "-c", script}});
        node.run_for(seconds(60));
        EXPECT_EQ(process.end().value().deed, kFails);
        return process.end().value().refused;
    };
    EXPECT_THAT(refusal_of("probe stray prctl x || exit 1"), HasSubstr("option 12345"));
    EXPECT_THAT(refusal_of("read x </proc/unknown || exit 1"), HasSubstr("/proc/unknown"));
    EXPECT_EQ(refusal_of("read x </proc/unknown; for i in $(seq 300); do : >f; done; exit 1"), "");
}

pid_t fork_for(const std::function<bool()>& job) {
    const pid_t child = ::fork();
    if (child == 0) ::_exit(job() ? 0 : 1);
    return child;
}

int status_of(pid_t process) {
    int status = -1;
    ::waitpid(process, &status, 0);
    return status;
}

// A shell and its two descendants wait for their turns, and another process computes.
TEST(Seal, NoProcessOutlivesAKilledWavetank) {
    const pid_t watcher = fork_for([] {
        ::prctl(PR_SET_CHILD_SUBREAPER, 1);
        int ends[2] = {};
        if (::pipe(ends) != 0) return false;
        const pid_t wavetank = fork_for([&] {
            NodeForTests node;
            node.start({{"sh", "-c", "(sleep 600; :) & wait"}});
            node.run_for(seconds(1));
            node.start({.words = {"probe", "spin"}, .busy_limit = seconds(200)});
            if (::write(ends[1], "", 1) == 1) node.run_for(seconds(1));
            return false;
        });
        char byte = 0;
        if (::read(ends[0], &byte, 1) != 1) return false;
        ::kill(wavetank, SIGKILL);
        ::alarm(60);
        int ended = 0;
        while (::wait(nullptr) > 0) ++ended;
        return ended == 5;
    });
    EXPECT_EQ(status_of(watcher), 0);
}

// Any other call ends with `otherwise`.
void allow_only(const std::vector<uint32_t>& calls, uint32_t otherwise) {
    std::vector<sock_filter> rules = {{BPF_LD | BPF_W | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)}};
    const auto answer = [&](uint32_t call, uint32_t action) {
        rules.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 1, call});
        rules.push_back({BPF_RET | BPF_K, 0, 0, action});
    };
    for (const uint32_t call : calls) answer(call, SECCOMP_RET_ALLOW);
    answer(SYS_clone3, SECCOMP_RET_ERRNO | ENOSYS);
    rules.push_back({BPF_RET | BPF_K, 0, 0, otherwise});
    const sock_fprog filter{static_cast<uint16_t>(rules.size()), rules.data()};
    if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
        ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) != 0) {
        ::_exit(2);
    }
}

// Docker's default profile (moby/profiles, seccomp/default.json) allows each of these to a process
// without capabilities. It refuses others with EPERM, among them personality(ADDR_NO_RANDOMIZE).
std::vector<uint32_t> calls_that_docker_allows() {
    // clang-format off
    return {SYS_arch_prctl, SYS_brk, SYS_clone, SYS_close, SYS_close_range, SYS_dup2, SYS_execve,
            SYS_exit_group, SYS_fstat, SYS_ftruncate, SYS_futex, SYS_getcpu, SYS_getdents64,
            SYS_getpid, SYS_kill, SYS_lstat, SYS_madvise, SYS_memfd_create, SYS_mmap, SYS_mprotect,
            SYS_mremap, SYS_msync, SYS_munmap, SYS_newfstatat, SYS_openat, SYS_pipe2, SYS_prctl,
            SYS_pread64, SYS_prlimit64, SYS_pwrite64, SYS_read, SYS_readlink, SYS_recvmsg,
            SYS_rt_sigaction, SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_sched_getaffinity,
            SYS_sched_setaffinity, SYS_seccomp, SYS_sendmsg, SYS_setitimer, SYS_sigaltstack,
            SYS_socketpair, SYS_stat, SYS_wait4, SYS_write};
    // clang-format on
}

TEST(Seal, NeedsOnlyCallsThatDockerAllows) {
    const auto output_of_probe = [] {
        NodeForTests node;
        const std::string end = node.run({{"sh", "-c", "probe chance | cat"}});
        return node.output + end + ", " + node.run({{"probe", "map"}});
    };
    const std::string usual = output_of_probe();
    ASSERT_THAT(usual, testing::EndsWith("exits with status 0, exits with status 0"));
    const pid_t child = fork_for([&] {
        allow_only(calls_that_docker_allows(), SECCOMP_RET_ERRNO | EPERM);
        return !missing_for_sealed_processes() && output_of_probe() == usual;
    });
    EXPECT_EQ(status_of(child), 0);
}

TEST(Seal, SaysWhatTheMachineLacks) {
    const pid_t child = fork_for([] {
        std::vector<uint32_t> calls = calls_that_docker_allows();
        std::erase(calls, SYS_seccomp);
        allow_only(calls, SECCOMP_RET_ERRNO | EPERM);
        const std::optional<Error> missing = missing_for_sealed_processes();
        return missing && missing->message.find("seccomp filter") != std::string::npos;
    });
    EXPECT_EQ(status_of(child), 0);
}

}  // namespace
}  // namespace wavetank

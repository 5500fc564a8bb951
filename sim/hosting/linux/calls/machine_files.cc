// The files that a server finds on its machine. Those of /proc and /sys, and those that resolve
// names, are the same everywhere. The rest of /etc and /usr is copied from the real machine, for
// example time zones and certificates. Each file appears in its folder when a path first names it.
#include <fmt/format.h>

#include "core/base/hash.h"
#include "core/base/text.h"
#include "sim/hosting/linux/sim_linux.h"

namespace wavetank {
namespace {

struct KernelFile {
    std::string_view path;
    std::string_view text;  // with the named arguments of `text_of_kernel`
    mode_t type = S_IFREG;  // with S_IWUSR, it keeps what a server writes
};

constexpr std::string_view kDescriptorsFolder = "/proc/self/fd";
// Each thread has a folder in it. In the table, its name is the star.
constexpr std::string_view kThreadsFolder = "/proc/self/task/";
constexpr mode_t kWritable = S_IFREG | S_IWUSR;
constexpr std::string_view kStat =
    "{process} (server) R 1 {process} {process} 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 0 67108864 4096 "
    "18446744073709551615 0 0 0 0 0 0 0 0 0 0 0 0 17 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n";
constexpr std::string_view kNetworkDevices =
    "Inter-|   Receive                                                |  Transmit\n"
    " face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop "
    "fifo colls carrier compressed\n"
    "    lo: 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n  eth0: 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n";
constexpr std::string_view kMounts =
    "/dev/sda1 / ext4 rw 0 0\ntmpfs /run tmpfs rw 0 0\ntmpfs /dev/shm tmpfs rw 0 0\n";

// The numbers agree with those of process_queries.cc.
constexpr KernelFile kKernelFiles[] = {
    {"/etc/hostname", "{host}\n"},
    {"/etc/hosts", "127.0.0.1 localhost\n{hosts}"},
    {"/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n"},
    {"/etc/resolv.conf", "nameserver 127.0.0.1\n"},
    {"/proc/cpuinfo", "{processors}"},
    {"/proc/diskstats", "   8       1 sda1 0 0 0 0 0 0 0 0 0 0 0\n"},
    {"/proc/filesystems", "nodev\ttmpfs\n\text4\n"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 {process}\n"},
    {"/proc/meminfo",
     "MemTotal:       16777216 kB\nMemFree:         8388608 kB\nMemAvailable:    8388608 kB\n"
     "Buffers:               0 kB\nCached:                0 kB\nSwapTotal:             0 kB\n"
     "SwapFree:              0 kB\nHugepagesize:       2048 kB\n"},
    {"/proc/mounts", kMounts},
    {"/proc/net/dev", kNetworkDevices},
    {"/proc/net/ipv6_route", ""},
    {"/proc/net/route",
     "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n"
     "eth0\t0000000A\t00000000\t0001\t0\t0\t0\t000000FF\t0\t0\t0\n"},
    {"/proc/partitions", "major minor  #blocks  name\n\n   8        1  268435456 sda1\n"},
    {"/proc/self/cgroup", "0::/\n"},
    {"/proc/self/cmdline", {"server\0", 7}},
    {"/proc/self/comm", "server\n", kWritable},
    {"/proc/self/coredump_filter", "00000033\n", kWritable},
    {"/proc/self/cwd", "{working_folder}", S_IFLNK},
    {"/proc/self/exe", "/proc/self/server",
     S_IFLNK},  // so no path that follows from it is simulated
    {kDescriptorsFolder, "", S_IFDIR},
    {"/proc/self/limits",
     "Limit                     Soft Limit           Hard Limit           Units     \n"
     "Max stack size            8388608              8388608              bytes     \n"
     "Max open files            65536                65536                files     \n"
     "Max address space         unlimited            unlimited            bytes     \n"},
    {"/proc/self/mountinfo",
     "1 1 0:1 / / rw - ext4 /dev/sda1 rw\n2 1 0:2 / /run rw - tmpfs tmpfs rw\n"
     "3 1 0:2 / /dev/shm rw - tmpfs tmpfs rw\n"},
    {"/proc/self/mounts", kMounts},
    {"/proc/self/oom_score_adj", "0\n", kWritable},
    {"/proc/self/root", "/", S_IFLNK},
    {"/proc/self/stat", kStat},
    {"/proc/self/statm", "16384 4096 0 0 0 0 0\n"},
    {"/proc/self/status",
     "Name:\tserver\nState:\tR "
     "(running)\nTgid:\t{process}\nPid:\t{process}\nPPid:\t1\nTracerPid:\t0\n"
     "Uid:\t{user}\t{user}\t{user}\t{user}\nGid:\t{user}\t{user}\t{user}\t{user}\n"
     "VmPeak:\t   65536 kB\nVmSize:\t   65536 kB\nVmHWM:\t   16384 kB\nVmRSS:\t   16384 kB\n"
     "Threads:\t1\nCpus_allowed:\tf\nCpus_allowed_list:\t0-3\n"},
    {"/proc/self/task/*/comm", "server\n", kWritable},
    {"/proc/self/task/*/stat", kStat},
    {"/proc/stat",
     "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\ncpu1 0 0 0 0 0 0 0 0 0 0\n"
     "cpu2 0 0 0 0 0 0 0 0 0 0\ncpu3 0 0 0 0 0 0 0 0 0 0\nctxt 0\nbtime {boot_time}\n"},
    {"/proc/sys/fs/file-max", "1048576\n"},
    {"/proc/swaps", "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n"},
    {"/proc/sys/fs/aio-max-nr", "65536\n"},
    {"/proc/sys/fs/file-nr", "64\t0\t1048576\n"},
    {"/proc/sys/fs/nr_open", "1048576\n"},
    {"/proc/sys/kernel/core_pattern", "core\n"},
    {"/proc/sys/kernel/hostname", "{host}\n"},
    {"/proc/sys/kernel/osrelease", "6.1.0\n"},
    {"/proc/sys/kernel/ostype", "Linux\n"},
    {"/proc/sys/kernel/pid_max", "4194304\n"},
    {"/proc/sys/kernel/random/boot_id", "{uuid}\n"},
    {"/proc/sys/kernel/random/uuid", "{uuid}\n"},
    {"/proc/sys/kernel/threads-max", "131072\n"},
    {"/proc/sys/net/core/rmem_max", "212992\n"},
    {"/proc/sys/net/core/somaxconn", "4096\n"},
    {"/proc/sys/net/core/wmem_max", "212992\n"},
    {"/proc/sys/net/ipv4/ip_local_port_range", "32768\t60999\n"},
    {"/proc/sys/net/ipv4/tcp_fastopen", "0\n"},
    {"/proc/sys/net/ipv6/bindv6only", "0\n"},
    {"/proc/sys/vm/max_map_count", "65530\n"},
    {"/proc/sys/vm/overcommit_memory", "0\n"},
    {"/proc/sys/vm/swappiness", "60\n"},
    {"/proc/sys/vm/zone_reclaim_mode", "0\n"},
    {"/proc/uptime", "{uptime}.00 0.00\n"},
    {"/proc/version", "Linux version 6.1.0 #1\n"},
    {"/proc/vmstat",
     "nr_free_pages 2097152\npgpgin 0\npgpgout 0\npswpin 0\npswpout 0\npgfault 0\npgmajfault 0\n"},
    {"/sys/devices/system/cpu/online", "0-3\n"},
    {"/sys/devices/system/cpu/possible", "0-3\n"},
    {"/sys/devices/system/cpu/present", "0-3\n"},
};

// Whether Linux has these depends on its hardware and configuration, so programs do without them.
bool may_be_missing(std::string_view path) {
    constexpr std::string_view kOptional[] = {
        "/sys/",         "/proc/cgroups",    "/proc/net/if_inet6",      "/proc/pressure",
        "/proc/self/io", "/proc/sys/crypto", "/proc/sys/kernel/yama",   "/proc/sys/net/mptcp",
        "/proc/xen",     "/proc/vz",         "/proc/version_signature", "/proc/self/numa_maps",
        "/proc/self/fd/"};
    const bool is_of_other_process =
        path.starts_with("/proc/") && path.find_first_not_of("0123456789", 6) == path.npos;
    return is_of_other_process ||
           std::ranges::any_of(kOptional, [&](auto each) { return path.starts_with(each); });
}

std::string text_of_uuid(uint64_t a) {
    const uint64_t b = mix(a, 1);
    return fmt::format("{:08x}-{:04x}-4{:03x}-8{:03x}-{:012x}", a >> 32, a >> 16 & 0xffff,
                       a & 0xfff, b & 0xfff, b >> 16);
}

// Files are in memory, so that no fault of the disk depends on the real machine.
void copy_real(Inode& folder, const std::string& name) {
    const std::string path = absolute_path(folder, name);
    struct stat status {};
    if (::stat(path.c_str(), &status) != 0) return;
    if (S_ISDIR(status.st_mode)) {
        FileSystem::provide(folder, name, S_IFDIR | 0755, false).source =
            Inode::Source::RealMachine;
    } else if (const auto text = S_ISREG(status.st_mode) ? read_file(path) : "") {
        FileSystem::provide(folder, name, S_IFREG | 0444, true).data.seen.write(0, *text);
    }
}

}  // namespace

// As in the table.
std::string SimLinux::path_of_kernel(const Inode& folder, std::string_view name) const {
    std::string path = absolute_path(folder, name);
    const std::string own = fmt::format("/proc/{}", options_.process());
    if ((path + '/').starts_with(own + '/')) path.replace(0, own.size(), "/proc/self");
    const std::size_t begin = kThreadsFolder.size();
    const std::size_t end = std::min(path.find_first_not_of("0123456789", begin), path.size());
    const bool is_of_thread =
        path.starts_with(kThreadsFolder) && end > begin && (end == path.size() || path[end] == '/');
    return is_of_thread ? path.replace(begin, end - begin, "*") : path;
}

// Brings the entry with this name up to date. Returns zero, or a negative errno.
long SimLinux::look_on_machine(SystemCall& call, Inode& folder, const std::string& name) {
    const std::string path = path_of_kernel(folder, name);
    const auto* listed = std::ranges::find(kKernelFiles, path, &KernelFile::path);
    const bool is_listed = listed != std::end(kKernelFiles);
    if (folder.source == Inode::Source::Kernel || is_listed) fill_kernel_folder(folder);
    // The callers know their threads, so any number is taken for one.
    if (path == std::string(kThreadsFolder) + '*' && !folder.entries.contains(name))
        FileSystem::provide(folder, name, S_IFDIR | 0555, true).source = Inode::Source::Kernel;
    const auto found = folder.entries.find(name);
    if (found == folder.entries.end()) {
        if (folder.source == Inode::Source::RealMachine) {
            if (!folder.durable_entries.contains(name)) copy_real(folder, name);
            return 0;
        }
        return may_be_missing(path) ? -ENOENT : call.refuse("the file " + printable(path), ENOENT);
    }
    Inode& inode = *found->second;
    if (inode.source != Inode::Source::Kernel) return 0;
    if (inode.is_folder()) fill_kernel_folder(inode);
    if (inode.descriptor >= 0) inode.target = target_of_descriptor(inode.descriptor);
    if (!is_listed || inode.is_folder()) return 0;
    if (listed->type == kWritable && inode.data.seen.size() > 0) return 0;
    const std::string text = text_of_kernel(path);
    inode.is_link() ? void(inode.target = text) : void(inode.data.seen = FileContent(text));
    return 0;
}

void SimLinux::fill_kernel_folder(Inode& folder) {
    const auto provide = [&](const std::string& name, mode_t type) -> Inode& {
        if (const auto found = folder.entries.find(name); found != folder.entries.end())
            return *found->second;
        Inode& inode =
            FileSystem::provide(folder, name, type | (S_ISREG(type) ? 0444 : 0555), true);
        inode.source = Inode::Source::Kernel;
        return inode;
    };
    const std::string prefix = path_of_kernel(folder, "");
    if (prefix == std::string(kDescriptorsFolder) + '/') {
        folder.entries.clear();
        for (int each = 0; each < std::ssize(descriptors_); ++each) {
            if (file_at(each) != nullptr) provide(std::to_string(each), S_IFLNK).descriptor = each;
        }
    } else if (prefix == "/proc/") {
        const std::string own = std::to_string(options_.process());
        provide(own, S_IFDIR);
        for (const char* name : {"self", "thread-self"}) provide(name, S_IFLNK).target = own;
    }
    if (prefix == kThreadsFolder) return void(provide(std::to_string(options_.process()), S_IFDIR));
    for (const KernelFile& file : kKernelFiles) {
        if (!file.path.starts_with(prefix)) continue;
        const std::string_view rest = file.path.substr(prefix.size());
        provide(std::string(rest.substr(0, rest.find('/'))),
                rest.find('/') == rest.npos ? file.type : S_IFDIR);
    }
}

std::string SimLinux::text_of_kernel(std::string_view path) {
    std::string hosts;
    const auto add_host = [&](uint32_t id) {
        hosts += fmt::format("{} {}\n", text_of_ip(TcpAddress::kServers + id), host_name_of(id));
    };
    for (uint32_t server = 1; server <= tcp_.servers(); ++server) add_host(server);
    if (options_.server == kCommandMachine) add_host(kCommandMachine);
    std::string processors;
    for (int each = 0; each < 4; ++each) {
        processors += fmt::format(
            "processor\t: {0}\nmodel name\t: Simulated\ncpu MHz\t\t: 1000.000\nphysical id\t: "
            "0\nsiblings\t: 4\ncore id\t\t: {0}\ncpu cores\t: 4\nflags\t\t: sse sse2\n\n",
            each);
    }
    const uint64_t chance =
        path.ends_with("/uuid") ? host_.draw() : mix(options_.seed, files_.power_cuts());
    return fmt::format(
        fmt::runtime(std::ranges::find(kKernelFiles, path, &KernelFile::path)->text),
        fmt::arg("host", host_name_of(options_.server)), fmt::arg("process", options_.process()),
        fmt::arg("user", kSimulatedUser), fmt::arg("hosts", hosts),
        fmt::arg("processors", processors), fmt::arg("uuid", text_of_uuid(chance)),
        fmt::arg("working_folder", absolute_path(*working_folder_)),
        fmt::arg("uptime", timespec_of(host_.now() - Instant{}).tv_sec),
        fmt::arg("boot_time", timespec_of(options_.wall_ahead + host_.wall_step()).tv_sec));
}

std::string SimLinux::target_of_descriptor(int descriptor) const {
    const OpenFile* file = file_at(descriptor);
    if (const auto* regular = dynamic_cast<const RegularFile*>(file)) {
        const std::string path = files_.path_of(*regular->inode());
        return path.empty() ? fmt::format("/#{} (deleted)", regular->inode()->number) : path;
    }
    const mode_t mode = file->status().st_mode;
    return S_ISCHR(mode)    ? "/dev/null"
           : S_ISSOCK(mode) ? fmt::format("socket:[{}]", descriptor)
           : S_ISFIFO(mode) ? fmt::format("pipe:[{}]", descriptor)
                            : "anon_inode:[eventfd]";
}

}  // namespace wavetank

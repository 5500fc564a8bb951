// Reads the program's ELF file up to the end of its last segment.
#include "tools/cluster/program_copy.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <link.h>
#include <openssl/sha.h>
#include <sys/utsname.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "core/base/hash.h"
#include "core/base/text.h"
#include "tools/cluster/host_agent.h"

namespace wavetank {
namespace {

// One compound command: the shell has read all of it before it runs, and leaves the rest of its
// input to `head` and the agent.
//
// Relative paths begin in the home folder, unless release 0.2.0 has made the cluster where a login
// script had led it. Hosts may share the folder, so a whole copy is never replaced: it may run.
// The lock keeps two of them from replacing the same damaged copy, where the system has locks.
constexpr const char* kInstallScript = R"sh({{
printf '\n%s\n' {shell_line}
umask 077
fail() {{ printf '%s\n' "$1" >&2; exit 1; }}
is_whole() {{
    test -f "$1" && test -x "$1" && test $(wc -c <"$1") -eq {bytes} || return 1
    command -v sha256sum >/dev/null || return 0
    test "$(sha256sum <"$1")" = "{sha256}  -"
}}
replace_damaged() {{
    flock 9 2>/dev/null
    is_whole "$program" || mv -f "$part" "$program"
}}
test -d {cluster} || cd 2>/dev/null
test "$(uname -sm)" = {system} || fail "it is $(uname -sm), and the program is for "{system}
programs={data}/wavetank-programs-$(id -u)
folder=$programs/{hash}
program=$folder/{name}
mkdir -p "$programs" || exit 1
test -O "$programs" || fail "$programs belongs to another user"
mkdir -p "$folder" && touch "$folder" || exit 1
if ! is_whole "$program"; then
    find "$programs" -mindepth 1 -maxdepth 1 -mtime +7 -exec rm -rf {{}} +
    part=$(mktemp "$program.XXXXXX") || exit 1
    echo {wants_line}
    head -c {bytes} >"$part" && chmod 700 "$part" && is_whole "$part" &&
        {{ ln "$part" "$program" 2>/dev/null || replace_damaged 9>"$folder/.lock"; }} ||
        {{ rm -f "$part"; fail "it could not be copied to $programs"; }}
    rm -f "$part"
fi
if ! said=$("$program" --version 2>&1 </dev/null); then
    lacking=$(ldd "$program" 2>/dev/null | sed -n 's/^[[:space:]]*\(.*\) => not found$/\1/p' |
        sed '13s/.*/and more/;13q')
    test -z "$lacking" || fail "these libraries are missing: $(echo $lacking)"
    fail "${{said:-$program ends with an error}}"
fi
exec "$program" cluster {agent}
}}
)sh";

}  // namespace

Result<ProgramCopy> ProgramCopy::of_this_process() {
    constexpr const char* kSelf = "/proc/self/exe";
    std::ifstream file(kSelf, std::ios::binary);
    ElfW(Ehdr) header{};
    file.read(reinterpret_cast<char*>(&header), sizeof header);
    file.seekg(static_cast<std::streamoff>(header.e_phoff));
    std::size_t size = sizeof header;
    for (int i = 0; i < header.e_phnum; ++i) {
        ElfW(Phdr) segment{};
        file.read(reinterpret_cast<char*>(&segment), sizeof segment);
        size = std::max<std::size_t>(size, segment.p_offset + segment.p_filesz);
    }
    ProgramCopy copy{.name = std::filesystem::read_symlink(kSelf).filename(),
                     .bytes = std::string(size, '\0')};
    file.seekg(0).read(copy.bytes.data(), static_cast<std::streamsize>(size));
    if (!file) return Error{fmt::format("cannot read {}, to copy it to the hosts", kSelf)};
    header.e_shoff = 0;  // the table of sections is in the part that is left out
    header.e_shnum = header.e_shstrndx = 0;
    std::memcpy(copy.bytes.data(), &header, sizeof header);
    copy.hash = digest_text(hash_bytes(copy.bytes));
    std::array<unsigned char, SHA256_DIGEST_LENGTH> sum{};
    ::SHA256(reinterpret_cast<const unsigned char*>(copy.bytes.data()), size, sum.data());
    copy.sha256 = fmt::format("{:02x}", fmt::join(sum, ""));
    return copy;
}

std::string ProgramCopy::script(const std::string& cluster) const {
    const std::string data = std::filesystem::path(cluster).parent_path();
    utsname here{};
    ::uname(&here);
    return fmt::format(
        kInstallScript, fmt::arg("shell_line", shell_quoted(kShellLine)),
        fmt::arg("wants_line", shell_quoted(kWantsProgramLine)), fmt::arg("bytes", bytes.size()),
        fmt::arg("system", shell_quoted(fmt::format("{} {}", here.sysname, here.machine))),
        fmt::arg("data", shell_quoted(data.starts_with('/') ? data : "./" + data)),
        fmt::arg("hash", hash), fmt::arg("sha256", sha256),
        fmt::arg("cluster", shell_quoted(cluster)), fmt::arg("name", shell_quoted(name)),
        fmt::arg("agent", kAgentVerb));
}

}  // namespace wavetank

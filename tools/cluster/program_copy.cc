// Reads each ELF file up to the end of its last segment.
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
#include "core/process/installation.h"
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
    test -f "$1" && test -x "$1" && test $(wc -c <"$1") -eq "$bytes" || return 1
    command -v sha256sum >/dev/null || return 0
    test "$(sha256sum <"$1")" = "$sha256  -"
}}
replace_damaged() {{
    flock 9 2>/dev/null
    is_whole "$file" || mv -f "$part" "$file"
}}
fetch() {{
    file=$folder/$1 bytes=$2 sha256=$3
    is_whole "$file" && return
    find "$programs" -mindepth 1 -maxdepth 1 -mtime +7 -exec rm -rf {{}} +
    part=$(mktemp "$file.XXXXXX") || exit 1
    echo "$4"
    head -c "$bytes" >"$part" && chmod 700 "$part" && is_whole "$part" &&
        {{ ln "$part" "$file" 2>/dev/null || replace_damaged 9>"$folder/.lock"; }} ||
        {{ rm -f "$part"; fail "it could not be copied to $programs"; }}
    rm -f "$part"
}}
test -d {cluster} || cd 2>/dev/null
test "$(uname -sm)" = {system} || fail "it is $(uname -sm), and the program is for "{system}
programs={data}/wavetank-programs-$(id -u)
folder=$programs/{hash}
program=$folder/{name}
mkdir -p "$programs" || exit 1
test -O "$programs" || fail "$programs belongs to another user"
mkdir -p "$folder" && touch "$folder" || exit 1
{fetches}
LD_LIBRARY_PATH=$(CDPATH= cd "$folder" && pwd)${{LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}}
export LD_LIBRARY_PATH
if ! said=$("$program" --version 2>&1 </dev/null); then
    lacking=$(ldd "$program" 2>/dev/null | sed -n 's/^[[:space:]]*\(.*\) => not found$/\1/p' |
        sed '13s/.*/and more/;13q')
    test -z "$lacking" || fail "these libraries are missing: $(echo $lacking)"
    fail "${{said:-$program ends with an error}}"
fi
exec "$program" cluster {agent}
}}
)sh";

Result<ProgramFile> read_segments(const std::string& path, const std::string& name) {
    std::ifstream file(path, std::ios::binary);
    ElfW(Ehdr) header{};
    file.read(reinterpret_cast<char*>(&header), sizeof header);
    file.seekg(static_cast<std::streamoff>(header.e_phoff));
    std::size_t size = sizeof header;
    for (int i = 0; i < header.e_phnum; ++i) {
        ElfW(Phdr) segment{};
        file.read(reinterpret_cast<char*>(&segment), sizeof segment);
        size = std::max<std::size_t>(size, segment.p_offset + segment.p_filesz);
    }
    std::string bytes(size, '\0');
    file.seekg(0).read(bytes.data(), static_cast<std::streamsize>(size));
    if (!file) return Error{fmt::format("cannot read {}, to copy it to the hosts", path)};
    header.e_shoff = 0;  // the table of sections is in the part that is left out
    header.e_shnum = header.e_shstrndx = 0;
    std::memcpy(bytes.data(), &header, sizeof header);
    std::array<unsigned char, SHA256_DIGEST_LENGTH> sum{};
    ::SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), size, sum.data());
    return ProgramFile{name, std::move(bytes), fmt::format("{:02x}", fmt::join(sum, ""))};
}

}  // namespace

Result<ProgramCopy> ProgramCopy::of_this_process() {
    constexpr const char* kSelf = "/proc/self/exe";
    Result<ProgramFile> program =
        read_segments(kSelf, std::filesystem::read_symlink(kSelf).filename());
    if (!program.ok()) return program.error();
    ProgramCopy copy;
    copy.files.push_back(std::move(program.value()));
    for (const std::filesystem::path& path : loaded_gcc_libraries()) {
        Result<ProgramFile> library = read_segments(path, path.filename());
        if (!library.ok()) return library.error();
        copy.files.push_back(std::move(library.value()));
    }
    return copy;
}

std::string ProgramCopy::script(const std::string& cluster) const {
    const std::string data = std::filesystem::path(cluster).parent_path();
    utsname here{};
    ::uname(&here);
    std::string fetches;
    for (const ProgramFile& file : files) {
        fetches += fmt::format("fetch {} {} {} {}\n", shell_quoted(file.name), file.bytes.size(),
                               file.sha256, shell_quoted(file.wanted_line()));
    }
    return fmt::format(
        kInstallScript, fmt::arg("shell_line", shell_quoted(kShellLine)),
        fmt::arg("system", shell_quoted(fmt::format("{} {}", here.sysname, here.machine))),
        fmt::arg("data", shell_quoted(data.starts_with('/') ? data : "./" + data)),
        fmt::arg("hash", digest_text(hash_bytes(fetches))), fmt::arg("fetches", fetches),
        fmt::arg("cluster", shell_quoted(cluster)),
        fmt::arg("name", shell_quoted(files.front().name)), fmt::arg("agent", kAgentVerb));
}

}  // namespace wavetank

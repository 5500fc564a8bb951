# Functions shared by the scripts: progress lines, installing packages, building. Source this file
# from a script whose working folder is the top of the repository, and which has `set -euo
# pipefail`.
# shellcheck shell=bash

# The place of the compiler, CMake and Node.js, on a machine whose own ones are too old.
export PATH=$PWD/build/toolchain/bin:$PATH
need_toolchain() { tools/dependencies/toolchain build/toolchain "$@"; }

# Prints a line that is easy to see between the output of other tools.
say() { printf '== %s\n' "$*" >&2; }

die() {
    printf 'error: %s\n' "$*" >&2
    exit 1
}

# Prints the packages in these files that are not installed, one on each line.
missing_packages() {
    local package
    while read -r package; do
        [[ -z $package || $package == \#* ]] && continue
        # The third word of the state is "installed" even for a held package.
        [[ $(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null) == installed ]] ||
            printf '%s\n' "$package"
    done < <(cat "$@")
}

# Installs the packages that the project needs, with its tests and tools.
install_packages() { install_packages_of tools/packages tools/packages_for_tests; }

# For a system without dpkg: says what to install of the packages in these files.
name_packages() {
    local package fedora missing=()
    if ! command -v rpm >/dev/null || ! command -v dnf >/dev/null; then
        say "packages: this is no Debian, Ubuntu or Fedora; if something is missing, install the" \
            "equivalents of: $(grep -hv '^#' "$@" | paste -sd' ')"
        return
    fi
    while read -r package; do
        fedora=$(awk -v name="$package" '$1 == name {print $2}' tools/dependencies/packages_fedora)
        [[ $fedora == - ]] || rpm -q --whatprovides "${fedora:-$package}" >/dev/null ||
            missing+=("${fedora:-$package}")
    done < <(grep -hv -e '^#' -e '^$' "$@")
    if [[ ${#missing[@]} -eq 0 ]]; then
        say "packages: all installed"
    else
        say "packages: some are missing; install them with: sudo dnf install ${missing[*]}"
    fi
}

# Installs the packages in these files. Changes nothing if all are installed.
install_packages_of() {
    local missing=() as_root=()
    if ! command -v dpkg-query >/dev/null || ! command -v apt-get >/dev/null; then
        name_packages "$@"
        return
    fi
    mapfile -t missing < <(missing_packages "$@")
    if [[ ${#missing[@]} -eq 0 ]]; then
        say "packages: all installed"
        return
    fi
    say "packages: installing ${missing[*]}"
    if [[ $(id -u) -ne 0 ]]; then
        command -v sudo >/dev/null ||
            die "missing packages, but neither root nor sudo; as root: apt-get install ${missing[*]}"
        as_root=(sudo)
    fi
    "${as_root[@]}" apt-get update -q || say "packages: the lists are not complete, trying to install anyway"
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive \
        apt-get install -q -y --no-install-recommends "${missing[@]}" ||
        die "apt-get could not install: ${missing[*]}; the lines above tell why"
    # Debian runs these as services, but the tests start their own.
    local package
    for package in "${missing[@]}"; do
        [[ $package == openssh-server ]] && package=ssh
        [[ -d /run/systemd/system && $package =~ ^(nginx|beanstalkd|etcd|nats-server|zookeeper$|ssh$) ]] || continue
        "${as_root[@]}" systemctl disable --now "${BASH_REMATCH[1]}" ||
            say "packages: the service ${BASH_REMATCH[1]} could not be turned off"
    done
}

# The number of processes for building: WAVETANK_JOBS, or the number of cores.
jobs_number() { printf '%s\n' "${WAVETANK_JOBS:-$(nproc)}"; }

# build PRESET [TARGET...]: configures and builds; without targets, builds all.
build() {
    local preset=$1 output
    shift
    need_toolchain g++ cmake || exit
    say "configure $preset"
    output=$(cmake --preset "$preset" 2>&1) || {
        echo "$output" >&2
        die "cmake --preset $preset failed; its output is above"
    }
    say "build $preset ${*:-(all targets)}"
    cmake --build "build/$preset" -j "$(jobs_number)" ${1:+--target "$@"}
}

# run_ctest FOLDER [OPTION...]: a job for each processor, and further ones for the tests that wait
# (tools/cmake/schedule/needs.cmake). The timeout is for the tests that have none of their own.
run_ctest() {
    local processors waiting resources=$PWD/$1/test_resources.json
    processors=$(jobs_number) waiting=$((processors + 1))
    printf '{"version": {"major": 1, "minor": 0}, "local": [{
        "waiting": [{"id": "all", "slots": %s}], "computing": [{"id": "all", "slots": %s}]}]}\n' \
        "$waiting" "$processors" >"$resources"
    ctest --test-dir "$1" -j $((processors + waiting)) --resource-spec-file "$resources" \
        --timeout 900 --no-tests=error --output-on-failure "${@:2}"
}

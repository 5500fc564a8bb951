# shellcheck shell=bash
# Source this file first. It runs the script again in new namespaces for network, mounts and
# processes, and in an empty folder. So no traffic leaves the test, no file of the machine changes,
# and all processes end with the script.

skip() {
    echo "skipped: $*"
    exit 77
}

if [[ $$ != 1 || -z ${HOSTS_FOLDER:-} ]]; then
    [[ $(id -u) == 0 ]] || skip "needs root, for network namespaces"
    for tool in ip pgrep; do
        command -v $tool >/dev/null || skip "needs $tool (Debian: iproute2, procps)"
    done
    isolated=(unshare --net --mount --pid --fork --kill-child --mount-proc)
    "${isolated[@]}" ip link set lo up 2>/dev/null || skip "the system allows no namespaces"
    HOSTS_FOLDER=$(mktemp -d)
    trap 'rm -rf "$HOSTS_FOLDER"' EXIT
    HOSTS_FOLDER=$HOSTS_FOLDER "${isolated[@]}" "$BASH" "$0" "$@"
    exit
fi

cd "$HOSTS_FOLDER" || exit 1
chmod 755 .
ip link set lo up

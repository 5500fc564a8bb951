# shellcheck shell=bash
# Three hosts for tests: a, b and c, at 192.0.2.1 to 192.0.2.3. Each has a network namespace with an
# sshd, an unprivileged user, and a home folder in hosts/NAME.
#
# Source this file first, in place of namespaces.sh. `ssh` reads only the configuration in the test's folder.

# shellcheck source=tools/wavetank/cluster/test/namespaces.sh
source "$(dirname "${BASH_SOURCE[0]}")/namespaces.sh"
[[ -x /usr/sbin/sshd ]] || skip "needs sshd (Debian: openssh-server)"
command -v ssh >/dev/null || skip "needs ssh (Debian: openssh-client)"
ip link add name switch type bridge 2>/dev/null || skip "the system allows no namespaces with a bridge"

# make_host NAME NUMBER. Its sshd has its own mounts, and its process id is in sshd-NAME.pid.
make_host() {
    local name=$1 address=192.0.2.$2 port=$((2200 + $2))
    ip netns add "$name"
    ip link add name "to-$name" type veth peer name eth0 netns "$name"
    ip link set "to-$name" master switch up
    ip -n "$name" address add "$address/24" dev eth0
    ip -n "$name" link set eth0 up
    ip -n "$name" link set lo up
    mkdir -p "hosts/$name/bin"
    # Login scripts may print something.
    echo "printf 'welcome to $name'; PATH=$PWD/hosts/$name/bin:\$PATH" >"hosts/$name/.bashrc"
    chown -R "$((61000 + $2))" "hosts/$name"
    echo "user-$name:*:$((61000 + $2)):61000::$PWD/hosts/$name:/bin/bash" >>passwd
    echo "[$address]:$port $(cat host_key.pub)" >>known_hosts
    printf 'Host %s\n HostName %s\n Port %s\n User user-%s\n' "$name" "$address" "$port" "$name" >>ssh_config
    ip netns exec "$name" /usr/sbin/sshd -f sshd_config -p "$port" -E "$PWD/sshd-$name.log" \
        -o "PidFile=$PWD/sshd-$name.pid"
}

mount -t tmpfs tmpfs /run
mkdir /run/sshd bin
grep -E '^(root|sshd):' /etc/passwd >passwd
mount --bind passwd /etc/passwd
ip address add 192.0.2.254/24 dev switch
ip link set switch up
for key in host_key user_key; do ssh-keygen -q -t ed25519 -N '' -f $key; done
cat >sshd_config <<END
HostKey $PWD/host_key
AuthorizedKeysFile $PWD/user_key.pub
StrictModes no
PasswordAuthentication no
KbdInteractiveAuthentication no
END
# The last three lines are fine for people, and must not break the program.
cat >ssh_config <<END
IdentityFile $PWD/user_key
IdentitiesOnly yes
IdentityAgent none
UserKnownHostsFile $PWD/known_hosts
GlobalKnownHostsFile /dev/null
KexAlgorithms curve25519-sha256
RequestTTY force
RemoteCommand tmux
LocalForward 2299 127.0.0.1:2299
END
printf '#!/bin/sh\nexec %s -F %s/ssh_config "$@"\n' "$(command -v ssh)" "$PWD" >bin/ssh
chmod +x bin/ssh
PATH=$PWD/bin:$PATH
make_host a 1
make_host b 2
make_host c 3
until [[ -s sshd-a.pid && -s sshd-b.pid && -s sshd-c.pid ]]; do sleep 0.02; done

# on NAME COMMAND...: runs a command as root, with the network and the mounts of this host.
on() {
    nsenter --target "$(cat "sshd-$1.pid")" --net --mount env --chdir="$PWD" "${@:2}"
}

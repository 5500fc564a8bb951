#!/bin/bash
# access_test.sh PART PROGRAM: by default, other users and other machines reach neither ports nor files.
set -euo pipefail
part=$1 program=$2
tools=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
# shellcheck source=tools/wavetank/cluster/test/own_servers.sh
source "$(dirname "${BASH_SOURCE[0]}")/own_servers.sh"

# The servers run as `owner`. `clerk` is in the group `office`, but that is not its first group.
printf '%s:x:%s:%s::/:/bin/sh\n' root 0 0 owner 61001 61001 guest 61002 61002 clerk 61003 61003 >passwd
printf '%s\n' root:x:0: guest:x:61002: office:x:62000:clerk >group
install -m 755 "$program" copy
chmod 644 passwd group
mount --bind passwd /etc/passwd
mount --bind group /etc/group
chown owner disk
for user in owner:61001 guest:61002 clerk:61003; do
    printf '#!/bin/sh\nexec setpriv --reuid %s --regid %s --init-groups "$@"\n' "${user#*:}" "${user#*:}" >"as_${user%:*}"
    printf '#!/bin/sh\nexec ./as_%s ./copy "$@"\n' "${user%:*}" >"${user%:*}"
    chmod 755 "as_${user%:*}" "${user%:*}"
done
program=./owner
refusal='user 61002 is not admitted.*allow_user'

# answers STATUS USER CURL_ARGUMENTS...
answers() { [[ $("./as_$2" curl -s -w '%{stderr}%{http_code}' "${@:3}" 2>&1 >out) == "$1" ]]; }
# first_line USER HOST PORT: what the port says to a line of text.
first_line() { "./as_$1" bash -c "exec 3<>/dev/tcp/$2/$3 && printf 'use tube\r\n' >&3 && head -1 <&3" | tr -cd '[:print:]' >out; }
start() {
    ends 0 cluster start --dir disk/c --timeout 60s "$@"
    install -m 644 disk/c/cluster.textproto file
}

users() {
    start --servers 2 --cuttable
    client put key precious
    program=./copy client get key
    program=./guest ends 2 client --cluster file --timeout 60s get key
    says "$refusal"
    program=./guest ends 1 client --cluster file --timeout 60s put key lost
    says "$refusal"
    head -c 900000 /dev/zero >large
    chmod 644 large
    for _ in {1..20}; do
        answers 403 guest -X PUT -H Expect: --data-binary @large 127.0.0.1:7101/v1/kv/key || fail "a write by HTTP"
        says "$refusal"
    done
    [[ $(grep -c 'port 7101: user 61002' disk/c/1.log) == [12] ]] || fail "$(cat disk/c/1.log)"
    first_line guest 127.1.1.2 7002
    says "$refusal"
    answers 200 owner '127.0.0.1:7101/v1/kv/key?raw' || fail "the owner is refused"
    says precious
    program=./guest ends 1 cluster stop --dir disk/c
    says 'runs as another user'

    ends 1 cluster reload --dir disk/c
    says "'stop' and 'start'"
    ends 0 cluster stop --dir disk/c
    program=./copy ends 1 cluster start --dir disk/c
    says 'runs as user 61001'

    rm -r disk/c
    start --servers 1
    client put key precious
    cp disk/c/cluster.textproto plain
    for field in 'allow_user: "clerk"' 'allow_user: "61003"' 'allow_group: "office"' 'allow_group: "61003"'; do
        { cat plain && echo "$field"; } >disk/c/cluster.textproto
        ends 0 cluster reload --dir disk/c
        eventually answers 200 clerk 127.0.0.1:7101/v1/kv/key
        program=./clerk ends 0 client --cluster file --timeout 60s get key
        answers 403 guest 127.0.0.1:7101/v1/kv/key || fail "$field admits others"
        cat plain >disk/c/cluster.textproto
        ends 0 cluster reload --dir disk/c
        eventually answers 403 clerk 127.0.0.1:7101/v1/kv/key
    done
}

# Linux shows the socket of a caller that has gone as root's.
closed_caller() {
    start --servers 1
    client put key precious
    ends 0 cluster pause --dir disk/c
    ./as_guest bash -c 'printf "DELETE /v1/kv/key HTTP/1.1\r\nHost: localhost\r\n\r\n" >/dev/tcp/127.0.0.1/7101'
    ends 0 cluster resume --dir disk/c
    eventually grep -q 'port 7101: .*has closed its socket' disk/c/1.log
    client get key
    says precious
}

# The namespace shows every other user as 65534, which is also the id of the server in it.
user_namespace() {
    plan '' 1
    chmod 644 file
    ./as_owner unshare --map-user 65534 ./copy serve --id 1 --cluster file --dir disk/1 --create 2>1.log &
    eventually answers 403 guest 127.0.0.1:7101/livez
    says 'user namespace'
}

other_machines() {
    ip address add 192.0.2.1/32 dev lo
    echo 'cluster: 11 servers { id: 1 host: "192.0.2.1" port: 7001 http_port: 7101 }' >outer
    install -D -o owner outer disk/open/cluster.textproto
    chown owner disk/open
    ends 1 cluster start --dir disk/open
    says 'or --insecure'
    ends 0 cluster start --dir disk/open --insecure --timeout 60s
    answers 200 guest 192.0.2.1:7101/livez || fail "--insecure admits everybody"
    ends 0 cluster kill --dir disk/open

    "$tools/test-ca" --dir disk/c/tls --cluster 11 --server 1 --client client=read+write+admin --client gateway=read >out
    { cat outer && echo 'tls: "tls"'; } >disk/c/cluster.textproto
    chown -R owner disk/c
    for option in --cuttable --insecure; do
        start "$option"
        answers 000 owner 192.0.2.1:7101/livez || fail "a plain gateway beside TLS, with $option"
        answers 200 owner 127.0.0.1:7101/livez || fail "no gateway on loopback"
        answers 403 guest 127.0.0.1:7101/livez || fail "the gateway admits others"
        ends 0 cluster kill --dir disk/c
    done
}

are_private() {
    find "$@" \( -type d ! -perm 700 -o -type f ! -perm 600 \) -printf '%m %p\n' >out
    [[ ! -s out ]] || fail "these are not private"
}
modes() {
    for mask in 000 277; do
        umask "$mask"
        start --servers 1 --cuttable
        client put key precious
        client snapshot 1
        ends 0 backup --cluster file disk/saved
        ends 0 cluster kill --dir disk/c
        start
        ends 0 cluster kill --dir disk/c
        plan '' 1
        chmod 644 file
        ends 0 restore disk/saved --cluster file --id 1 --dir "$data/1"
        up 1 --record disk/recorded/1
        client get key
        end KILL 1
        sed -i 's/cluster: 11/cluster: 12/' file
        ends 0 recover --cluster file --dir "$data/1" --yes
        data=disk/new up 1 --create
        client put key new
        end KILL 1
        are_private disk/*
        rm -r disk/*
    done
}

# Releases up to 0.7.0 have followed the umask.
open_data() {
    plan '' 1
    chmod 644 file
    up 1 --create
    client put key precious
    end KILL 1
    chmod -R go+rX "$data/1"
    up 1
    client get key
    end KILL 1
    are_private "$data/1"
    touch "$data/1/notes"
    chmod -R go+rX "$data/1"
    up 1
    client get key
    are_private "$data/1"/{raft,log}*
    [[ $(stat -c %a "$data/1" "$data/1/notes" | xargs) == '755 644' ]] || fail "a shared folder was changed"
}

beanstalk() {
    start --servers 1
    echo 'allow_group: "office"' >>file
    "$program" beanstalk --cluster file 2>front.log &
    eventually first_line owner 127.0.0.1 11300
    says USING
    first_line clerk 127.0.0.1 11300
    says USING
    first_line guest 127.0.0.1 11300
    says "$refusal"
}

chunks() {
    start --servers 1
    ends 0 put --cluster file passwd name
    are_private disk/c
    first_line guest 127.0.0.1 "$(sed -n 's/.*chunks are offered at .*://p' disk/c/1.log)"
    says "$refusal"
}

"$part"

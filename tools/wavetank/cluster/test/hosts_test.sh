#!/bin/bash
# hosts_test.sh PART WAVETANK USER: --hosts of `cluster`, `bench` and `run`, with real ssh and sshd. USER is
# the program of hosted_cluster_user.cc.
set -euo pipefail
part=$1 program=$2 user=$3
# shellcheck source=tools/wavetank/test/expect.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../test/expect.sh"
# shellcheck source=tools/wavetank/cluster/test/ssh_hosts.sh
source "$(dirname "${BASH_SOURCE[0]}")/ssh_hosts.sh"

# running COUNT [HOST]: this number of servers and relays are alive.
running() {
    [[ $(pgrep -c -u "user-${2:-a,user-b,user-c}" -f ' (serve|host-relay) ') == "$1" ]]
}
no_data() {
    [[ -z $(find "hosts/$1" -name 'wavetank-cluster-*' 2>&1) ]]
}
nothing_left() {
    eventually running 0
    eventually no_data .
}
client() {
    ends 0 client --cluster "$1" --timeout 60s "${@:2}"
}

cluster() {
    # A shell would run parts of this name, and it is too long for the path of a socket.
    local data
    data="-it's \$(touch broken) \`touch broken\`; \"*\" $(printf '%080d' 0)"
    ends 64 cluster start --dir far --hosts a b c # this must leave no cluster of one server
    ends 0 cluster start --dir far --hosts a,b,c "--host-dir=$data" --cuttable
    says 'server [123] leads'
    [[ -z $(find . -name broken) && -d hosts/b/$data ]] || fail "the folder's name was not text"
    running 2 b || fail "host b should have a server and a relay"
    [[ $(find hosts/b -name '*.key' -printf '%f %m\n') == 'server-2.key 600' ]] ||
        fail "a host must have its own key, and no other"
    client far put colour green
    ends 0 cluster start --dir far --hosts a,b,c "--host-dir=$data"
    ends 64 cluster start --dir far --hosts a,c,b
    ends 1 cluster remove --dir far
    says 'server 1 on host a runs'
    ! "$program" torture --dir far --duration 1s >out 2>err || fail "torture has run on hosts"
    says 'torture is for a cluster on this machine'
    ends 0 cluster partition --dir far 3
    client far put colour green # so the leader is on the other side
    ends 0 cluster pause --dir far 3
    ends 0 cluster status --dir far
    says '^ *3 +c +[0-9]+ \(paused\)'
    says 'cut: 3 to 1,2'
    ends 0 cluster heal --dir far
    ends 0 cluster kill --dir far 3
    running 1 c || fail "server 3 was not killed"
    ends 0 cluster logs --dir far 3
    says '\[3\] server 3 of cluster [0-9]+ listens at 192.0.2.3:7003'
    ends 0 backup --cluster far saved

    # The others are stopped although a host is missing, and that is no success.
    ip -n c link set eth0 down
    ends 1 cluster logs --dir far --timeout 1s 3
    says 'host c cannot be reached: no answer within 1s'
    ip neighbour flush dev switch # now ssh gives up by itself, so the others need no short timeout
    ends 1 cluster stop --dir far
    says 'host c cannot be reached'
    running 1 || fail "only the relay of host c should be left"
    ip -n c link set eth0 up
    ip neighbour flush dev switch

    # A host that has lost its disk must not get a new founder.
    rm -r "hosts/b/$data"
    ends 1 cluster start --dir far 2
    says 'server 2 on host b does not run'
    echo 'no cluster' >>far/cluster.textproto
    ends 0 cluster kill --dir far
    ip -n c link set eth0 down
    ip neighbour flush dev switch
    ends 1 cluster remove --dir far
    says 'gone for good'
    no_data a || fail "host a was not cleaned"
    ip -n c link set eth0 up
    ip neighbour flush dev switch
    ends 0 cluster remove --dir far
    nothing_left

    # From the backup, with more servers than hosts, and then with one more on another host.
    ends 1 cluster start --dir again --hosts a,b --servers 3 --restore missing
    ends 0 cluster start --dir again --hosts a,b --servers 3 --restore saved
    ends 1 cluster start --dir again --restore saved 1
    says 'was started before'
    running 2 a || fail "host a should have the servers 1 and 3"
    echo 'servers { id: 4 host: "192.0.2.3" port: 7004 role: SPARE }' >>again/cluster.textproto
    ends 1 cluster start --dir again 4
    says 'the host of server 4 is not in .*cluster.hosts'
    echo 'host c=192.0.2.3' >>again/cluster.hosts
    ends 0 cluster reload --dir again
    ends 0 cluster start --dir again 4
    client again member add 4
    client again get colour
    says '^green$'
    ends 0 cluster stop --dir again
    running 0 || fail "servers are left"
}

# refused PATTERN OPTIONS...: a new cluster fails with this message, and leaves nothing.
refused() {
    ends 1 cluster start --dir far "${@:2}"
    says "$1"
    [[ ! -e far ]] || fail "the cluster's folder was made"
    nothing_left
}

refusals() {
    local hosts library used
    # shellcheck disable=SC2016
    for hosts in '-oProxyCommand=touch' 'a,b;touch broken' 'a,$(touch broken)' 'me@-F' a,,b a,a a= 'a=x y'; do
        ends 64 cluster start --dir far "--hosts=$hosts"
        ends 64 bench cluster "--hosts=$hosts"
        says --hosts
    done
    printf 'Host stranger\n HostName 192.0.2.3\n Port 2203\n User stranger\n' >>ssh_config
    printf 'Host closed\n HostName 192.0.2.3\n Port 2203\n User closed\n' >>ssh_config
    echo 'closed:*:61009:61000::/:/usr/sbin/nologin' >>passwd
    refused 'host 192.0.2.1 cannot be reached: .*Connection refused' --hosts 192.0.2.1,b,stranger,closed
    says 'host closed cannot be reached: This account is currently not available'
    says 'host stranger cannot be reached: .*Permission denied'

    # Another architecture, a library that the loader does not find, and a full disk.
    printf '#!/bin/sh\necho Linux m68k\n' >hosts/a/bin/uname
    chmod +x hosts/a/bin/uname
    library=$(realpath "$(ldd "$program" | awk '/libprotobuf/ { print $3 }')")
    install -m 0 /dev/null unreadable
    on b mount --bind unreadable "$library"
    mkdir hosts/c/.wavetank
    on c mount -t tmpfs -o size=1m tmpfs hosts/c/.wavetank
    refused 'host a cannot run the program: it is Linux m68k' --hosts a,b,c
    says 'host b cannot run the program: these libraries are missing: libprotobuf'
    says 'host c cannot run the program: .*No space left'
    printf '#!/bin/sh\nseq -f "lib%%g.so => not found" 900\n' >hosts/b/bin/ldd
    chmod +x hosts/b/bin/ldd
    ends 1 bench cluster --hosts b
    says 'host b cannot run the program: these libraries are missing: lib1.so .* lib12.so and more'
    rm hosts/a/bin/uname hosts/b/bin/ldd
    on b umount "$library"
    refused 'host b cannot run the program: .*Permission denied' --hosts b --host-dir /usr/data

    # The program fits, but no database. With room, the same command works.
    on c mount -o remount,size=256m hosts/c/.wavetank
    refused 'host c: cannot listen at 192.0.2.3:2203: Address already in use' --hosts c --port 2203
    used=$(on c df --output=used -B1 hosts/c/.wavetank | tr -dc 0-9)
    on c mount -o "remount,size=$((used + 20000))" hosts/c/.wavetank
    ends 1 cluster start --dir full --hosts c
    says 'host c: cannot write .*No space left'
    on c mount -o remount,size=256m hosts/c/.wavetank
    # A host needs no libstdc++ of its own.
    on c mount --bind unreadable "$(ldd "$program" | awk '/libstdc/ { print $3 }')"
    ends 0 cluster start --dir full --hosts c
    ends 0 cluster kill --dir full

    # Behind NAT a host lacks its address. Here nobody has it.
    ends 1 cluster start --dir far --hosts a=192.0.2.77 --timeout 3s
    says 'server 1 on host a runs, but does not answer at 192.0.2.77:7001'
    ends 0 cluster kill --dir far
    running 0 || fail "servers are left"
}

# play OPTIONS...: starts a temporary cluster with a paused server, and sets `player`.
play() {
    rm -rf near orders
    mkfifo orders
    exec 3<>orders
    : >out
    "$user" play a,b,c near "$@" <orders >out 2>err &
    player=$!
    eventually grep -q . out err
    says ready
    running 7 || fail "there should be four servers and three relays"
}

temporary() {
    # A scenario's ports were free on this machine only.
    on a /usr/sbin/sshd -f sshd_config -p 7001 -o PidFile=none
    play --cut
    local there
    there=$(echo hosts/b/.wavetank/wavetank-cluster-*)
    install -d -o user-b "$there/2.recording" "$there/2.recording/start"
    head -c 3000000 /dev/urandom | tee recorded >"$there/2.recording/start/inputs"
    echo >&3
    eventually grep -q removed out
    cmp recorded near/2.recording/start/inputs || fail "the recording was not fetched"
    [[ $(stat -c %a near/2.recording/start/inputs) == 600 ]] || fail "others can read the recording"
    grep -q 'listens at 192.0.2.1:7005' near/1.log || fail "server 1 did not get the next free port"
    running 0 || fail "servers are left"
    echo >&3
    wait $player
    no_data . || fail "data is left"

    play
    disown $player
    kill -KILL $player
    nothing_left

    # The connection to one host ends, and the agent of another one is killed.
    play
    kill -KILL "$(pgrep -P $player -f -- '-- b exec sh')"
    kill -KILL "$(pgrep -u user-c -f 'cluster agent')"
    eventually running 0 b
    eventually running 0 c
    running 3 a || fail "host a should be unaffected"
    echo >&3
    wait $player && fail "the lost hosts were not noticed"
    says 'host b: the connection is lost'
    says 'host c: the connection is lost'
    running 0 || fail "servers are left"
}

# No packet tells the host that the operator is gone. An idle connection is not taken for that.
silent_link() {
    play
    ip link set to-b down
    eventually running 0 b
    eventually no_data b
    sleep 3
    running 5 || fail "the other hosts should be unaffected"
    echo >&3
    wait $player && fail "the lost host was not noticed"
    says 'host b: the connection is lost'
    nothing_left
}

bench() {
    ends 0 bench cluster --hosts a,b,c --dry-run
    says '^Message count'
    says '^Payload size'
    ends 64 bench cluster --hosts a,b,c --delay 1ms
    ends 64 bench cluster --hosts a,b,c --predict
    ends 0 bench cluster --hosts a,b,c --servers 4 --messages 200 --payload 4 --concurrency 16 \
        --repeats 1 --warmup-messages 16 --dir fast --results results.sqlite
    no_data . || fail "data is left"
    [[ -d hosts/c/fast ]] || fail "--dir is not on the host"
    ends 0 bench show results.sqlite --format markdown
    for host in 'a: 192.0.2.1' 'b: 192.0.2.2' 'c: 192.0.2.3'; do
        says "^- host $host; processor: .* cores; memory: .*; disk: fdatasync"
    done
    says 'TLS 1.3'
    says 'CPU/message.*memory'

    # A majority goes on, but the measurement must not count.
    local slowly=(bench cluster --hosts "a,b,c" --payload 4 --rate 20 --warmup-duration 0 --repeats 1) bencher
    "$program" "${slowly[@]}" --duration 3s --results lost.sqlite >out 2>err &
    bencher=$!
    eventually running 3
    eventually grep -qs 'follows\|leads term' hosts/c/.wavetank/*/3.log
    sleep 0.5
    kill -KILL "$(pgrep -u user-c -f ' serve ')"
    wait $bencher && fail "a server has ended, and the measurement counts"
    says 'server 3 on host c'

    env --default-signal=INT "$program" "${slowly[@]}" --duration 200s --results ended.sqlite >out 2>err &
    bencher=$!
    eventually running 3
    kill -STOP "$(pgrep -u user-b -f ' serve ')"
    kill -INT $bencher
    nothing_left
    says interrupted
}

# The machine may be too busy for a verdict, but never so that the servers are blamed.
scenario() {
    local code=0 player
    printf '%s\n' 'story: "A test."' 'duration: "0s"' 'network { latency { constant: "1ms" } }' \
        'options { election_timeout_min: "1500ms" election_timeout_max: "2s" }' \
        'step { when { operations_ok: 5 } partition { shape: ISOLATE target { leader: true name: "old" } } }' \
        'step { when { server { target { leader: true except: "old" } is: LEADER } } heal_network {} }' \
        'step { crash { target { named: "old" } restart_after: "10ms" } }' \
        'step { after: "100ms" wait {} }' >cut.textproto
    "$program" run cut.textproto --real --hosts a,b,c --dir work >out 2>err || code=$?
    if ((code == 2)); then says 'too slow|too busy'; else says '^PASS .* on real servers'; fi
    nothing_left
    ends 2 run cut.textproto --real --hosts a,192.0.2.1 --dir work
    says 'host 192.0.2.1'

    printf '%s\n' 'story: "A test."' 'duration: "100s"' >calm.textproto
    "$program" run calm.textproto --real --hosts a,b,c --dir work >out 2>err &
    player=$!
    eventually running 6
    kill -KILL $player
    nothing_left
}

"$part"

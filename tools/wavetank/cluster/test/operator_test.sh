#!/bin/bash
# operator_test.sh PART WAVETANK JOB_QUEUE: the table "When a command goes wrong" of docs/data.md, a part for each
# row, and other mishaps of operators. All runs in namespaces of its own.
set -euo pipefail
part=$1 program=$2 queue=$3
# shellcheck source=tools/wavetank/test/expect.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../test/expect.sh"
if [[ $part == remove || $part == odd_hosts ]]; then
    # shellcheck source=tools/wavetank/cluster/test/ssh_hosts.sh
    source "$(dirname "${BASH_SOURCE[0]}")/ssh_hosts.sh"
else
    # shellcheck source=tools/wavetank/cluster/test/namespaces.sh
    source "$(dirname "${BASH_SOURCE[0]}")/namespaces.sh"
fi
mkdir disk && mount -t tmpfs -o size=256m tmpfs disk
declare -A pid

# plan NUMBER ROLE...: writes the cluster's file.
plan() {
    local id=0 role
    echo "cluster: $1 options { election_timeout_min: '400ms' election_timeout_max: '800ms' ${options:-} }" >file
    for role in "${@:2}"; do
        ((++id))
        echo "servers { id: $id host: '127.0.0.1' port: 700$id http_port: 710$id role: $role }" >>file
    done
}
up() {
    "$program" serve --id "$1" --cluster file --dir "disk/$1" "${@:2}" 2>>"$1.log" &
    pid[$1]=$!
}
down() {
    for id in "$@"; do
        kill -9 "${pid[$id]}"
        wait "${pid[$id]}" 2>/dev/null || true
    done
}
client() { ends 0 client --cluster file --timeout 60s "$@"; }
is_whole() { client get key1 && says '^precious$'; }
status_says() {
    "$program" client --cluster file status >out 2>err || true
    grep -qE -- "$1" out
}
term() { client status && awk '$2 == "leader" { print $3 }' out; }
# fill KIB: leaves so much room on the disk.
fill() { fallocate -l $(($(df -k --output=avail disk | tail -1) - $1))K disk/ballast; }
# The program cannot go on when one of its files reaches KIB.
is_cut_off_at() { ! (ulimit -c 0 -f "$1" && exec "$program" "${@:2}") >out 2>err || fail "it was not cut off"; }
# A cluster of server 1 and these others, with 2 MB.
with_data() {
    plan 11 VOTER "$@"
    up 1 --create
    client put key1 precious
    for key in $(seq 20); do client put "large$key" "$(printf '%0100000d' 0)"; done
}
with_three() {
    plan 11 VOTER VOTER VOTER
    for id in 1 2 3; do up $id --create; done
    client put key1 precious
    eventually has_equal_logs
}
has_equal_logs() { status_says leader && [[ $(awk '$1 ~ /^[123]$/ { print $(NF - 1) }' out | sort -u | wc -l) == 1 ]]; }

backup() {
    with_data
    ends 0 backup --cluster file saved
    ends 0 backup --cluster file saved
    cp saved good
    is_cut_off_at 500 backup --cluster file saved
    client put other value
    fill 6000
    ends 1 backup --cluster file saved
    says 'disk of server 1 is too full'
    ends 1 client --cluster file snapshot 1
    says 'disk of server 1 is too full'
    client put other value
    for number in 12 11; do
        down 1
        rm -r disk/*
        plan $number VOTER
        up 1 --create
        ends 1 backup --cluster file saved
        says 'another cluster or history'
    done
    for _ in $(seq 40); do client put other value; done
    ends 1 backup --cluster file saved
    says 'another cluster or history'
    cmp saved good
    ends 0 backup --cluster file saved --yes
    client put other value
    ends 0 backup --cluster file saved
    down 1 && cp -a disk/1 disk/copy && up 1
    client put other value
    ends 0 backup --cluster file saved
    down 1 && rm -r disk/1 && mv disk/copy disk/1 && up 1
    for _ in 1 2 3; do client put other value; done
    ends 1 backup --cluster file saved
    ends 64 inspect <(cat saved)
    says 'is a pipe'
}

# The third snapshot takes the pages of the first.
backup_in_free_pages() {
    with_data
    for _ in 1 2; do client put other value && ends 0 backup --cluster file saved; done
    client put other value
    fill 6000
    ends 0 backup --cluster file saved
}

last_copy() {
    ends 0 cluster start --dir disk/c --servers 1 --timeout 60s
    ln -s disk/c/cluster.textproto file
    cp disk/c/1/log-000001 older
    for key in $(seq 20); do client put "large$key" "$(printf '%0100000d' 0)"; done
    for name in raft.db-shm log-000001; do
        ends 0 cluster kill --dir disk/c
        ends 0 cluster start --dir disk/c --timeout 60s
        eventually is_at_rest
        if [[ $name == log* ]]; then cp older disk/c/1/$name; else : >disk/c/1/$name; fi
        eventually grep -q "$name was overwritten" disk/c/1.log
        for verb in start stop; do
            ends 1 cluster $verb --dir disk/c
            says 'has lost its disk'
        done
        ends 0 backup --cluster file saved
    done
}

answers() { [[ $(curl -s -o out -w '%{http_code}' "http://127.0.0.1:710$2/$3") == "$1" ]]; }
settled() {
    with_three
    eventually answers 200 1 settledz
    down 3
    for key in $(seq 20); do client put "large$key" "$(printf '%0100000d' 0)"; done
    eventually answers 200 1 readyz
    answers 503 1 settledz || fail "a second server must not stop"
    tc qdisc add dev lo root tbf rate 8mbit burst 128kb latency 50ms
    up 3
    eventually answers 200 3 settledz
    has_equal_logs || fail "server 3 is still behind"
}

restore() {
    local before=0 now call=(restore saved --cluster file --id 1 --dir disk/1)
    with_data
    ends 0 backup --cluster file saved
    down 1
    ends 64 "${call[@]}"
    plan 12 VOTER
    ends 1 "${call[@]}"
    says 'belongs to server 1 of cluster 11'
    rm -r disk/1
    fill 1500
    ends 1 "${call[@]}"
    says '[Nn]o space left'
    rm disk/ballast
    for number in 12 13; do
        plan $number VOTER
        is_cut_off_at 700 "${call[@]}"
        ends 0 "${call[@]}"
        now=$(date +%s%6N)
        ((now < before)) || before=$now
        ends 0 "${call[@]}"
        up 1
        is_whole
        now=$(term)
        ((now > before)) || fail "term $now follows term $before"
        before=$now
        down 1
        ends 1 "${call[@]}"
        says 'has the data of a server'
        rm -r disk/1
    done
}

different_backups() {
    with_data
    ends 0 backup --cluster file 2
    client put other value
    ends 0 backup --cluster file 1
    down 1
    rm -r disk/1
    plan 12 VOTER VOTER
    for id in 1 2; do ends 0 restore $id --cluster file --id $id --dir disk/$id; done
    up 1 && up 2
    eventually status_says 'restored from different backups'
}

owners() {
    local root=$program
    with_data
    ends 0 backup --cluster file saved
    down 1
    cp "$program" copy
    printf '#!/bin/sh\nexec setpriv --reuid 61001 --regid 61001 --clear-groups ./copy "$@"\n' >as_user
    chmod +x as_user
    program=./as_user
    ends 1 serve --id 1 --cluster file --dir disk/1
    says 'its owner is root'
    rm -r disk/1
    chown 61001 disk
    plan 12 VOTER
    program=$root ends 0 restore saved --cluster file --id 1 --dir disk/1
    up 1 && is_whole && down 1
    plan 13 VOTER
    mkdir disk/1/of_root
    program=$root ends 0 recover --cluster file --dir disk/1 --yes
    [[ $(find disk/1 -user root) == disk/1/of_root ]] || fail "only new files must change their owner"
    chmod 400 disk/1/raft.db
    ends 1 serve --id 1 --cluster file --dir disk/1
    says 'its mode is 400'
}

recover() {
    local call=(recover --cluster file --yes --dir)
    with_three
    down 1
    is_whole
    plan 12 VOTER VOTER VOTER
    ends 1 "${call[@]}" disk/1
    says 'a majority is there'
    down 2 3
    fill 8
    ends 1 "${call[@]}" disk/1
    says 'No space left'
    rm disk/ballast
    is_cut_off_at 40 "${call[@]}" disk/1
    ends 0 "${call[@]}" disk/1
    ends 64 "${call[@]}" disk/1
    rm -r disk/3
    up 3 --create
    eventually status_says '^ *3 +pre'
    up 1
    is_whole
    ends 1 "${call[@]}" disk/2
    says 'the recovery has been done'
    plan 13 VOTER VOTER VOTER
    ends 1 "${call[@]}" disk/2
    says 'server 1 runs in cluster 12'
}

two_recoveries() {
    with_three
    down 1 2 3
    plan 12 VOTER VOTER VOTER
    for id in 1 2 3; do ends 0 recover --cluster file --yes --dir disk/$id; done
    up 1
    is_whole
    ends 1 serve --id 3 --cluster file --dir disk/3
    says 'the cluster is split'
    down 1
    ends 1 serve --id 3 --cluster file --dir disk/3
    says 'remove disk/3/split-of-12'
    up 1
    is_whole
    # These two do not meet, until server 2 gets the right file.
    cp file right
    sed -i '/id: 1 /d' file
    up 2
    is_whole
    ends 1 client --cluster right status
    says 'ERROR: the cluster is split'
    cp right file
    kill -HUP "${pid[2]}"
    eventually grep -q 'server 2 stops: the cluster is split' 2.log
    eventually grep -q 'ERROR: the cluster is split' 1.log
    is_whole
}

create() {
    local call=(serve --id 1 --cluster file --dir disk/1 --create)
    plan 11 VOTER SPARE SPARE
    fill 0
    ends 1 "${call[@]}"
    says '[Nn]o space left'
    rm disk/ballast
    is_cut_off_at 16 "${call[@]}"
    up 1 --create && up 2 --join && up 3 --join
    client member add 2 && client member add 3 && client put key1 precious
    eventually has_equal_logs
    down 1 2 3
    ends 1 "${call[@]}"
    says 'leave out --create'
    rm -r disk/1
    # Alone, server 2 cannot become a leader who would tell server 1.
    up 2
    eventually status_says '^ *2 +(follower|pre)'
    up 1 --create
    eventually status_says 'server 1 has no vote'
    up 3
    is_whole
}

empty_founders() {
    ends 0 cluster start --dir c
    ends 0 client --cluster c put key1 precious
    ends 0 backup --cluster c saved
    ends 0 cluster stop --dir c
    rm -r c/2* c/3*
    ends 1 cluster start --dir c 2
    says 'would begin an empty cluster'
    ends 1 cluster start --dir d 1 --restore saved --timeout 1s
    ends 1 cluster start --dir d 2 3
    says 'begins with a backup'
    ends 0 cluster start --dir d 2 3 --restore saved
    ends 0 client --cluster d get key1 && says precious
}

adopt() {
    local call=(serve --id 1 --cluster file --dir disk/1 --adopt)
    plan 11 VOTER SPARE
    program=$queue up 1 --create
    eventually status_says leader
    down 1
    ends 1 serve --id 2 --cluster file --dir disk/1 --adopt
    says 'belongs to server 1'
    is_cut_off_at 16 "${call[@]}"
    fill 0
    ends 1 "${call[@]}"
    rm disk/ballast
    ends 1 serve --id 1 --cluster file --dir disk/1
    says 'belongs to the application'
    up 1 --adopt && client put key1 precious && down 1
    up 1 --adopt && is_whole
    down 1
    mv disk/1 disk/adopted && mv disk/adopted/before-adopt disk/1
    [[ ! -e disk/adopted/before-adopt.2 ]] || fail "its own data was copied, too"
    program=$queue up 1
    eventually status_says leader
}

members() {
    with_data SPARE
    sed 's/cluster: 11/cluster: 12/' file >other
    ends 2 client --cluster other --timeout 1s member add 2
    ends 1 client --cluster file member remove 1
    mkdir disk/2 && mount -t tmpfs -o size=1500k tmpfs disk/2
    up 2 --join
    eventually status_says 'not a member'
    ! "$program" client --cluster file --timeout 3s member add 2 >out 2>err || fail "a full disk has caught up"
    client put other value
    wait "${pid[2]}" || true
    mount -o remount,size=64m disk/2
    up 2 --join
    eventually status_says '^ *2 +(learner|follower)'
    "$program" client --cluster file --timeout 1ms member add 2 >out 2>err || true
    client member add 2
    client member add 2
    client member list && says '2 +voter'
    is_whole
}

remove() {
    umount disk && chmod 1777 disk
    on a mount -t tmpfs -o size=$((100 * 2 ** 20 + $(stat -Lc %s "$program"))) tmpfs disk
    ends 0 cluster start --dir far --hosts a,b --host-dir "$PWD/disk"
    ends 0 cluster start --dir other --hosts a --host-dir "$PWD/disk" --port 7201
    ends 0 client --cluster other put key1 precious
    ends 1 cluster remove --dir other
    ends 0 cluster stop --dir far
    ends 0 cluster stop --dir other
    find disk -user user-b -name raft.db -delete # as after an interruption
    ! on a dd if=/dev/zero of=disk/ballast bs=1M 2>err || fail "the disk is not full"
    ends 0 cluster remove --dir far
    ends 0 cluster remove --dir far
    [[ $(on a find disk -name raft.db | wc -l) == 1 ]] || fail "only the other cluster must be left"
    on a rm disk/ballast
    ends 0 cluster start --dir other
    ends 0 client --cluster other get key1
}

bench() {
    local call=(bench cluster --cluster file --payload 4 --concurrency 4 --repeats 1 --warmup-duration 10ms)
    with_data
    for round in 1 2; do ends 0 "${call[@]}" --messages 20 --results $round.sqlite; done
    timeout -s KILL 1 "$program" "${call[@]}" --duration 1m --results 3.sqlite >out 2>err || true
    is_whole
    # Not `fill`: the server may take room at this moment.
    ! dd if=/dev/zero of=disk/ballast bs=1M 2>err || fail "the disk is not full"
    ! "$program" bench cluster --cluster file --payload 500KiB --concurrency 1 --repeats 1 --warmup-duration 10ms --duration 3s \
        --results 4.sqlite >out 2>err || fail "a full disk was measured"
    wait "${pid[1]}" || true
    rm disk/ballast
    up 1 && is_whole && down 1
    rm -r disk/1
    program=$queue
    up 1 --create
    ends 0 "${call[@]}" --messages 20 --results 5.sqlite
    ends 64 "${call[@]}" --messages 20 --results 6.sqlite
    says 'the cluster has data'
    ends 0 "${call[@]}" --messages 20 --results 6.sqlite --yes
}

torture() {
    ends 0 cluster start --dir disk/c --cuttable
    ends 0 client --cluster disk/c put k1 precious
    ends 64 torture --dir disk/c --disasters
    # Without --foreground it would get a second signal, which ends it at once.
    timeout --foreground -s INT 3 "$program" torture --dir disk/c --concurrency 1 >out 2>err || says interrupted
    ends 0 cluster stop --dir disk/c
    fill 0
    ends 64 torture --dir disk/c --duration 1s
    rm disk/ballast
    ends 0 cluster start --dir disk/c
    ends 0 client --cluster disk/c get k1 && says '^precious$'
    program=$queue
    # This disk is too small for recordings, so nothing can be replayed.
    for round in 1 2; do
        ends 2 torture --dir disk/q --port 7301 --duration 1s --seed $round
        says '^history pass'
    done
    ends 0 cluster start --dir disk/q
    ends 0 client --cluster disk/q put mail 1 0 60 precious
    ends 64 torture --dir disk/q
    says 'the cluster has data'
}

job() {
    ends 0 cluster start --dir c --servers 1 --while-leading "touch ran; exec sleep 999"
    eventually test -f ran
    ends 0 cluster stop --dir c
    rm ran
    (cd disk && "$program" cluster start --dir ../c --spread) >out 2>err
    says 'spread is for a new cluster'
    eventually test -f ran
    ends 0 cluster status --dir c && says 'server 1 starts with --while-leading'
    ends 0 cluster start --dir c --while-leading '' && says 'from its next start on'
    ends 0 cluster status --dir c && is_silent_on while-leading
    ends 0 cluster start --dir d --servers 2 --port 7301 --while-leading 'sleep 998'
    ends 0 cluster start --dir d 2 --while-leading 'sleep 997'
    ends 0 cluster status --dir d && says 'server 1 .*998' && says 'server 2 .*997'
}

# Without a timer, the log of an idle cluster gets no entry for minutes.
query_time() {
    program=$queue options='follower_reads: true'
    plan 11 VOTER VOTER
    up 1 --create && up 2 --create
    client put mail 1 0 60 text
    for id in 1 2; do
        sed "/id: $((3 - id)) /d" file >one
        eventually is_older_than $((2 * id))
    done
}
is_older_than() {
    ends 0 client --cluster one --timeout 60s ask stats-job 1
    (($(awk '$1 == "age:" { print $2 }' out) >= $1))
}

descriptors() {
    options='snapshot_entries: 5'
    plan 11 VOTER
    (ulimit -n 256 && exec "$program" serve --id 1 --cluster file --dir disk/1 --create 2>1.log) &
    client put key1 precious
    python3 - "$!" <<'END'
import os, socket, sys, urllib.request
held = [socket.create_connection(("127.0.0.1", port), 60, (f"127.0.0.{2 + i % 8}", 0))
        for i in range(250) for port in (7001, 7101)]
urllib.request.urlopen("http://127.0.0.1:7101/livez", timeout=60)
count = len(os.listdir(f"/proc/{sys.argv[1]}/fd"))
assert 60 < count < 180, count
END
    is_whole
}

odd_hosts() {
    local copy
    echo 'cd bin' >>hosts/a/.bashrc
    sed -i '1i StdinNull yes' ssh_config
    # The first two logins are dropped, as by a busy jump host.
    mv bin/ssh bin/real_ssh
    cat >bin/ssh <<END
#!/bin/sh
[ "\$1" != -G ] && { mkdir $PWD/first || mkdir $PWD/second; } 2>/dev/null || exec real_ssh "\$@"
echo 'kex_exchange_identification: Connection closed by remote host' >&2; exit 255
END
    chmod +x bin/ssh
    # Host b gets the user, and so the home folder, of host a.
    ends 0 cluster start --dir far --hosts a,user-a@b
    ends 0 cluster stop --dir far
    copy=$(find hosts/a/.wavetank -type f -name "${program##*/}")
    dd if=/dev/zero of="$copy" bs=4096 seek=300 count=1 conv=notrunc status=none
    cp "$copy" damaged
    # While one host replaces the copy, the other has time to find it damaged too.
    printf '#!/bin/sh\necho >>~/replaced; sleep 2; exec /bin/mv "$@"\n' >hosts/a/bin/mv
    chmod +x hosts/a/bin/mv
    ends 0 cluster start --dir far
    ! cmp -s "$copy" damaged || fail "the damaged copy was used"
    [[ $(wc -l <hosts/a/replaced) == 1 ]] || fail "a whole copy was replaced"
}

local_cluster() {
    fill 0
    ends 1 cluster start --dir disk/c --servers 1
    rm disk/ballast
    ends 0 cluster start --dir disk/c --servers 1 --timeout 60s
    cp "$program" copy
    chmod a+rx .
    for verb in stop pause reload; do
        ! setpriv --reuid nobody ./copy cluster "$verb" --dir disk/c >out 2>err || fail "$verb has succeeded"
        grep -q 'runs as another user' err || fail "$verb does not give the reason"
    done
    ends 0 cluster stop --dir disk/c --timeout 60s
}

failure_folders() {
    echo 'story: "Too soon." step { when { one_leader: true } within: "100ms" }' >red.textproto
    fill 100
    ends 1 run red.textproto --seeds 1..5 --out disk/failures
    grep -q 'the disk is full' err || fail "pages are missing in silence"
    ends 1 replay disk/failures/red-seed-5
}

"$part"

#!/bin/bash
# mishaps_test.sh PART WAVETANK: what happens around a server and loses no data must not keep it down, or up.
set -euo pipefail
part=$1 program=$2
# shellcheck source=tools/wavetank/cluster/test/own_servers.sh
source "$(dirname "${BASH_SOURCE[0]}")/own_servers.sh"

alone() { plan '' 1 && up 1 --create && client put key precious; }
survives_restart() { end KILL 1 && up 1 && client get key && says precious; }
# write_megabytes COUNT: enough for new log files.
write_megabytes() {
    printf '%01000000d' 0 >value
    curl -sf --fail-early -X PUT --data-binary @value "http://127.0.0.1:7101/v1/kv/large#[1-$1]" >out || fail "no write"
}

files_come_back() {
    plan '' 1 2 3
    up_all --create --record disk/recorded
    client put key precious
    for name in '' /1 /1/log-000001 /1/raft.{db,db-wal,db-shm,lock}; do
        settle
        mv "$data$name" disk/away
        "$program" client --cluster file --timeout 60s put "during$name" value &
        eventually reports 1 'deleted or renamed'
        is_silent_on replace
        cp -a disk/away disk/copy && mv disk/copy "$data$name"
        eventually reports 1 'replaced by another file'
        rm -r "$data$name" && mv disk/away "$data$name"
        eventually is_ready 1
        wait $!
    done
    settle
    eventually is_at_rest
    mv $data disk/away
    eventually all_have_lost
    ends 0 backup --cluster file saved
    mv disk/away $data
    client put after backup
    end KILL 1 2 3
    ends 0 replay --recorded disk/recorded
    up_all
    for key in key during during/1 after; do client get $key; done
}

has_uncommitted_entry() { try client --cluster file status && grep -qP 'leader.*\.\.(\d+) +(?!\1 )\d' out; }
# A backup from memory applies the entry that the other server has not got.
back_after_rescue() {
    plan '' 1 2 3
    up_all --create
    settle
    end KILL 1
    sed -i "s/'200ms'/'100s'/; s/'400ms'/'200s'/" file  # so server 1 stays the leader when it is alone
    up 1
    eventually try client --cluster file transfer 1
    client member remove 3
    client put key precious
    end KILL 2
    "$program" client --cluster file --timeout 60s put unanswered value &
    eventually has_uncommitted_entry
    mv $data disk/away
    eventually reports 1 'deleted or renamed'
    ends 0 backup --cluster file saved
    mv disk/away $data
    eventually reports 1 'back and intact, so a restart is enough'
    plan '' 1 2 && up 2
    survives_restart
}

links() {
    mkdir disk/real && ln -s real $data
    alone
    rm $data
    write_megabytes 8
    cp -a disk/real disk/copy && ln -s copy $data
    eventually reports 1 'replaced by another file'
    ln -sfn real $data
    client put other value
    survives_restart
}

# New log files would be made in the old folder, where no start finds them.
new_folder() {
    mkdir disk/real && ln -s real $data
    alone
    mv $data/1 disk/away
    eventually reports 1 'deleted or renamed'
    mkdir $data/1 && mv disk/away/log-* $data/1
    eventually reports 1 'raft.db was deleted'
    mv disk/away/* $data/1
    eventually reports 1 'another folder.*a restart is enough'
    survives_restart
    # Here no file is missing at any moment.
    eventually is_at_rest
    cp -al disk/real disk/linked && ln -sfn linked $data
    eventually reports 1 'another folder.*a restart is enough'
    ln -sfn real $data
    client put other value
    survives_restart
}

moved_cluster() {
    ends 0 cluster start --dir disk/old --port 7001 --cuttable
    cat disk/old/*.pid >processes
    mkdir disk/copy && cp disk/old/*.{pid,born,log,textproto} disk/copy
    ends 0 cluster kill --dir disk/copy
    mv disk/old disk/new
    eventually all_have_lost
    for verb in start stop; do
        ends 1 cluster $verb --dir disk/new
        says 'deleted or renamed'
    done
    cat disk/new/*.pid | cmp processes
    mv disk/new/1.log disk/new/1.log.1
    ends 0 cluster kill --dir disk/new
    ! pgrep -af disk/old || fail "these processes still run"
    ends 0 cluster start --dir disk/new
}

harmless_losses() {
    alone
    find $data -empty -delete
    [[ -e $data/1/raft.lock ]] || fail "a cleaning job removes the lock"
    rm $data/1/raft.lock
    eventually reports 1 'a restart is enough'
    survives_restart
    eventually is_at_rest
    python3 -c "import sqlite3; sqlite3.connect('$data/1/raft.db').execute('PRAGMA wal_checkpoint(TRUNCATE)')"
    eventually reports 1 'checkpoint.*a restart is enough'
    is_silent_on replace
    survives_restart
    rm $data/1/raft.lock $data/1/log-000001
    eventually reports 1 'log-000001 was deleted'
    is_silent_on 'is enough'
}

stalled_log() {
    plan '' 1
    mkfifo pipe && exec 7<>pipe
    dd if=/dev/zero of=pipe oflag=nonblock 2>/dev/null || true
    for id_and_code in 1:1 2:64; do
        code=0
        timeout -s KILL 60 "$program" serve --id "${id_and_code%:*}" --cluster file --dir missing 2>&7 || code=$?
        ((code == ${id_and_code#*:})) || fail "exit code $code"
    done
}

holds_little() { awk '/RssAnon/ { print; exit $2 > 16000 }' "/proc/${pid[1]}/status" >out; }
# The start loads 30 MB of commands, which precede the snapshot and soon leave memory.
memory_of_start() {
    plan 'log_memory_entries: 256' 1
    up 1 --create
    client put key precious
    write_megabytes 30
    curl -sf -X PUT -d value 'http://127.0.0.1:7101/v1/kv/small[1-600]' >out
    client snapshot 1
    eventually is_at_rest
    survives_restart
    eventually holds_little
}

owner_of_replaced_file() {
    echo 'story: "Too soon." step { when { one_leader: true } within: "100ms" }' >red.textproto
    ends 1 run red.textproto --seed 1 --out failures
    install -o 1234 -g 1235 -m 640 red.textproto small.textproto
    ends 0 shrink small.textproto --seed 1 --jobs 1 --to small.textproto
    ! cmp -s red.textproto small.textproto || fail "nothing was written"
    [[ $(stat -c %u:%g:%a small.textproto) == 1234:1235:640 ]] || fail "$(ls -l small.textproto)"
}

saves_as() {
    ends 0 backup --cluster file saved
    [[ $(stat -c %u:%g:%a saved) == "$1" ]] || fail "$(ls -l saved)"
}
owner_of_backup() {
    alone
    install -m 644 /dev/null saved
    saves_as 0:0:600
    chown 1234:1235 saved && chmod 640 saved
    saves_as 1234:1235:640
    install "$program" disk/program && chmod 644 file
    program=setpriv ends 1 --reuid 1236 --regid 1236 --clear-groups disk/program backup --cluster file saved
    says 'cannot read.*Permission denied'
    chmod 1777 .
    saves_as 0:0:600
}

"$part"

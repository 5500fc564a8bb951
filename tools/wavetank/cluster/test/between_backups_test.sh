#!/bin/bash
# between_backups_test.sh PART WAVETANK [SEED]: puts the operations of docs/data.md and docs/real-hosts.md between
# two backups to one name. No key that was in a backup may disappear, and no legal sequence may be refused.
set -euo pipefail
part=$1 program=$2 seed=${3:-1}
# shellcheck source=tools/wavetank/cluster/test/own_servers.sh
source "$(dirname "${BASH_SOURCE[0]}")/own_servers.sh"
mkdir saved && mount -t tmpfs -o size=16m tmpfs saved
backup=(backup --cluster file saved/nightly)

# An operation lowers $outcome: the earlier backup is replaced, may be kept, is kept or refused, or is refused.
readonly replaced=3 accepted=2 protected=1 refused=0
at_best() { ((outcome <= $1)) || outcome=$1; }
# A restored or recovered log begins with a snapshot, so new servers get a snapshot, too.
may_forget() { [[ $log == whole && $(<file) == 'cluster: 11 '* ]] || at_best $accepted; }

legal=(nothing restart power_loss transfer inspect move_address move_log adopt folder_away rescue
    failed_backups damaged_backup damaged_marks replace_one replace_all grow_and_shrink)
nothing() { :; }
restart() { for id in 1 2 3; do end TERM $id && up $id && settle; done; }
power_loss() { end KILL 1 2 3 && up_all; }
transfer() { eventually try client --cluster file transfer; }
inspect() { eventually try inspect $data/1; }
move_address() {
    end TERM 3
    sed -i 's/port: 7003/port: 7013/; t; s/port: 7013/port: 7003/' file
    up 3
    kill -HUP "${pid[1]}" "${pid[2]}"
}
move_log() { sed -i 's/true/false/; t; s/false/true/' file && power_loss; }
adopt() { end KILL 1 2 3 && up_all --adopt; }
folder_away() { mv $data disk/away && eventually all_have_lost && mv disk/away $data; }
rescue() {
    mv $data disk/away
    try client --cluster file --timeout 200ms put unanswered value || true
    eventually all_have_lost
    ends 0 "${backup[@]}"
    mv disk/away $data
    power_loss
    at_best $accepted
}
failed_backups() {
    ! (ulimit -c 0 && exec prlimit --fsize=20 "$program" "${backup[@]}") 2>/dev/null || fail "it was not cut off"
    [[ ! -e saved/nightly.part ]] || fail "the unfinished backup has stayed"
    cat /dev/zero >saved/ballast 2>/dev/null || true
    ends 1 "${backup[@]}"
    rm saved/ballast
}
damaged_backup() { echo >>saved/nightly && at_best $accepted; }
damaged_marks() {
    end KILL 1 2 3
    rm -f $data/1/backup-marks
    echo >>$data/2/backup-marks
    printf '%024d' 0 >$data/3/backup-marks
    up_all
    may_forget
}
member() { eventually try client --cluster file member "$@"; }
replace() { member remove "$1" && end KILL "$1" && rm -r "${data:?}/$1" && up "$1" --join && member add "$1"; }
replace_one() { replace $((RANDOM % 3 + 1)); }
replace_all() {
    for id in 1 2 3; do replace $id; done
    may_forget
}
grow_and_shrink() {
    echo "servers { id: 4 host: '127.0.0.1' port: 7004 role: SPARE }" >>file
    kill -HUP "${pid[@]}"
    up 4 --join && member add 4 && member remove 4 && end KILL 4
    rm -r $data/4
    sed -i '$d' file
}

# These begin another history. The first three put back a copy from before the last backup.
breaking=(images images_with_newer_marks stopped_copies create_again restore recover)
put_back() { end KILL 1 2 3 && rm -r $data && mv disk/copy $data && cp copied_file file && up_all; }
images() {
    put_back
    if [[ $log == whole ]]; then at_best $refused; else at_best $protected; fi
}
images_with_newer_marks() { (cd $data && find . -name backup-marks -exec cp {} ../copy/{} \;) && images; }
stopped_copies() { put_back && at_best $refused; }
create_again() { end KILL 1 2 3 && rm -r $data && up_all --create && at_best $refused; }
renumber() { end KILL 1 2 3 && sed -i "s/^cluster: [0-9]*/cluster: $((100 + keys))/" file && at_best $refused; }
restore() {
    renumber
    rm -r $data
    for id in 1 2 3; do ends 0 restore last --cluster file --id $id --dir $data/$id; done
    up_all
}
recover() {
    renumber
    ends 0 recover --dir $data/1 --cluster file --yes
    rm -r $data/[23]
    up_all --join && member add 2 && member add 3
}

is_stopped() { ! grep -h '^State' "/proc/$1"/task/*/status | grep -v stopped >/dev/null; }
take_copy() {
    cp file copied_file
    if [[ $1 == stopped_copies ]]; then
        end KILL 1 2 3 && cp -a $data disk/copy && up_all
    else
        kill -STOP "${pid[@]}"
        for id in 1 2 3; do eventually is_stopped "${pid[$id]}"; done
        cp -a $data disk/copy
        kill -CONT "${pid[@]}"
    fi
}
write() { client put "key$((++keys))." value; }
settle_all() { settle && eventually is_ready 2 && eventually is_ready 3; }
# The log gets longer than that of the backup, and each server takes a snapshot after it.
grow_and_compact() {
    settle_all
    curl -s -X PUT -d "$(printf '%0500d' 0)" "http://127.0.0.1:7101/v1/kv/filler[1-$1]" >out
    settle
    for id in 1 2 3; do try client --cluster file snapshot $id || says 'nothing new'; done
}
count_kept() { find saved -name 'nightly.earlier*' | wc -l; }
is_nothing_lost() {
    grep -aohE 'key[0-9]+\.' saved/* | sort -u >present
    [[ -z $(comm -23 ever present) ]] || fail "no backup has $(comm -23 ever present)"
    mv present ever
}
saves() { write && settle_all && ends 0 "${backup[@]}" && is_nothing_lost; }

# between OPERATION...: only the last one may be breaking.
between() {
    local code=0 entries=10 operation
    echo "$log log: $*"
    [[ ${*: -1} != @(images*|stopped_copies) ]] || take_copy "${*: -1}"
    saves
    [[ ${*: -1} != create_again ]] || entries=$(grep -oP 'entry \K\d+' out)
    cp saved/nightly last
    outcome=$replaced
    for operation in "$@"; do
        $operation
        grow_and_compact "$entries"
    done
    # Several operations may leave no server that has seen the earlier backup.
    (($# == 1)) || may_forget
    # Nothing can be compared with a damaged file, or with entries that were never committed.
    [[ $outcome != "$refused" || $* != *@(damaged_backup|rescue)* ]] || outcome=$protected
    write
    cp saved/nightly before
    try "${backup[@]}" || code=$?
    is_nothing_lost
    if ((code == 0)); then
        ((outcome != refused)) || fail "another history needs --yes"
        ((outcome != replaced || $(count_kept) == 0)) || fail "the history was not recognized"
        grep -qF "key$keys." saved/nightly || fail "the backup lacks the last key"
    else
        ((outcome < accepted)) || fail "a legal sequence is refused"
        says 'another cluster or history'
        cmp before saved/nightly
        mv saved/nightly "saved/refused$keys"
    fi
    find saved -name 'nightly.earlier*' -execdir mv --backup=numbered {} "kept$keys" \;
}

# A whole log is mostly on the disk only.
begin() {
    log=$1 keys=0 RANDOM=$seed
    end KILL "${!pid[@]}"
    rm -rf disk/* saved/* && : >ever
    if [[ $log == whole ]]; then plan 'log_memory_bytes: 2000' 1 2 3; else plan 'snapshot_trailing_entries: 0' 1 2 3; fi
    up_all --create
    settle_all
}
# Server 3 remembers the backup, and then gets a snapshot of another history.
images_of_majority() {
    try client --cluster file snapshot 3 || says 'nothing new'
    eventually is_at_rest
    end KILL 1 2 3
    rm -r $data/[12] && mv disk/copy/[12] $data && rm -r disk/copy
    up 1 && up 2
    for _ in $(seq 10); do client put filler value; done
    for id in 1 2; do client snapshot $id; done
    eventually is_at_rest
    up 3
    at_best $protected
}
short() {
    begin compacted
    for name in power_loss replace_all images{,_with_newer_marks,_of_majority} stopped_copies; do between "$name"; done
}
each_once() { for name in "${legal[@]}" "${breaking[@]}"; do between "$name"; done; }
whole_log() { begin whole; each_once; }
compacted_log() { begin compacted; each_once; }

walks() {
    echo "seed $seed"
    for kind in whole compacted; do
        begin $kind
        for _ in $(seq 20); do
            sequence=()
            for _ in 1 2 3; do sequence+=("${legal[RANDOM % ${#legal[@]}]}"); done
            ((RANDOM % 3 > 0)) || sequence[2]=${breaking[RANDOM % ${#breaking[@]}]}
            between "${sequence[@]}"
        done
    done
}

kept_files() {
    begin compacted
    saves
    ln saved/nightly saved/nightly.earlier  # as after an interruption
    for _ in $(seq 10); do echo >>saved/nightly && saves && says 'is kept as'; done
    saves
    echo >>saved/nightly
    cp saved/nightly eleventh
    saves
    says 'warning: more than 10 such files'
    cmp eleventh saved/nightly.earlier11
    mv saved/nightly.earlier4 saved/aside
    echo >>saved/nightly
    saves
    says 'is kept as saved/nightly.earlier4'
    echo >>saved/nightly
    ends 0 "${backup[@]}" --yes
    (($(count_kept) == 11)) || fail "$(count_kept) files are kept"
}

# On this slow network, a download takes seconds.
maintenance() {
    begin compacted
    printf '%0500000d' 0 >large
    for key in 1 2; do curl -sf -X PUT --data-binary @large -o out "http://127.0.0.1:7101/v1/kv/large$key"; done
    saves
    leader=$(try client --cluster file status && awk '$2 == "leader" { print $1 }' out)
    ip link set lo mtu 1500
    tc qdisc add dev lo root tbf rate 3mbit burst 4k latency 20ms
    sent() { tc -s qdisc show dev lo | awk '$1 == "Sent" { print $2 }'; }
    # shellcheck disable=SC2317  # `eventually` calls it
    has_first_piece() { (($(sent) > 500000)); }
    "$program" "${backup[@]}" --timeout 4s >said 2>&1 &
    eventually has_first_piece
    end KILL "$leader"
    wait $! || fail "$(<said)"
    (($(sent) > 1400000)) || fail "the first server has sent everything"
}

"$part"

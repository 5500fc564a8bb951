# Starts a Slurm with two nodes on this machine. Source this file from a script whose first argument
# is the program. The script goes on in the temporary $folder, with $program, $run and $second_node.
# Everything runs in a PID namespace. It ends before the folder is removed, so no process is left,
# and none still writes there.
# shellcheck shell=bash disable=SC2016,SC2034
if [[ $(id -u) -ne 0 ]] || ! command -v slurmctld slurmd sbatch munged >/dev/null; then
    echo "skipped: needs root and Slurm (apt-get install slurmctld slurmd slurm-client munge)"
    exit 77
fi
if [[ -z ${LOCAL_SLURM:-} ]]; then
    folder=$(mktemp -d)
    trap 'rm -rf "$folder"' EXIT
    LOCAL_SLURM=$folder unshare --pid --fork --kill-child --mount-proc "$0" "$@"
    exit
fi

program=$(realpath "$1") folder=$LOCAL_SLURM
run=$(realpath "$(dirname "${BASH_SOURCE[0]}")")/run
chmod 755 "$folder"
cd "$folder" || exit
export SLURM_CONF=$folder/slurm.conf WAVETANK=$program

die() {
    printf 'FAILED: %s\n' "$*"
    tail -n 20 "$folder"/*.log "$folder"/*.txt
    exit 1
}

# until_true COMMAND: for at most a minute.
until_true() {
    for _ in {1..300}; do
        if eval "$1"; then return; fi
        sleep 0.2
    done
    die "never true: $1"
}

# The last parameters shorten the time until a task of a dead node starts again: cred_expire, SlurmdTimeout
# and sched_interval are 120, 300 and 60 s by default.
start_slurm() {
    local port=$((20000 + RANDOM % 10000)) host
    host=$(hostname -s)
    cat >slurm.conf <<EOF
ClusterName=test
SlurmctldHost=$host(127.0.0.1)
SlurmctldPort=$port
SlurmUser=root
AuthInfo=socket=$folder/munge.socket,cred_expire=5
StateSaveLocation=$folder/state
SlurmdSpoolDir=$folder/spool-%n
SlurmctldPidFile=$folder/slurmctld.pid
SlurmdPidFile=$folder/slurmd-%n.pid
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
SlurmdTimeout=5
SchedulerParameters=sched_interval=2
NodeName=n[1-2] NodeHostname=$host NodeAddr=127.0.0.1 Port=[$((port + 1))-$((port + 2))] CPUs=1
PartitionName=all Nodes=n[1-2] Default=YES
EOF
    head -c 1024 /dev/urandom >munge.key
    chmod 600 munge.key
    munged --force --key-file="$folder/munge.key" --socket="$folder/munge.socket" --seed-file="$folder/munge.seed" \
        --pid-file="$folder/munge.pid" --log-file="$folder/munge.log"
    slurmctld -D -c >slurmctld.log 2>&1 &
    slurmd -D -N n1 >n1.log 2>&1 &
    # A namespace of its own: if its first process is killed, all others end, like those of a machine without power.
    unshare --pid --fork --kill-child --mount-proc slurmd -D -N n2 >n2.log 2>&1 &
    second_node=$!
    disown
    until_true '[[ $(sinfo --noheader --states idle --format %D 2>/dev/null) == 2 ]]'
}

start_slurm

#!/usr/bin/env bash
# usage: test.sh WAVETANK. Tests Debian's etcd with the commands of this folder, each with a control.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
if [[ -z $(command -v etcd) || -z $(command -v etcdctl) ]]; then
    echo "skipped: it needs the packages etcd-server and etcd-client"
    exit 77
fi
export WAVETANK=$1
program=$here/../try
# shellcheck source=tools/wavetank/test/expect.sh
source "$here/../../../../tools/wavetank/test/expect.sh"
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

bank=(etcd run "$here/bank.textproto" --seed 1 --setup './etcd/bank.py open {peers}'
    --fault 'etcdctl --endpoints {ip}:2379 defrag')
ends 0 "${bank[@]}" --workload './etcd/bank.py move {peers}' --check-determinism
ends 1 "${bank[@]}" --workload './etcd/bank.py move-unguarded {peers}'
says 'the balances'

ends 0 etcd run "$here/replace.textproto" "$here/restore.textproto" --seed 1 -j 1
sed 's/restores: "backup"//' "$here/restore.textproto" >undeclared.textproto
ends 1 etcd run "$folder/undeclared.textproto" --seed 1
says linearizability
sed 's#./etcd/replace.sh#true#' "$here/replace.textproto" >unannounced.textproto
ends 1 etcd run "$folder/unannounced.textproto" --seed 1
says 'crash at'

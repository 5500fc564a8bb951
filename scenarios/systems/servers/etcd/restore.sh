#!/bin/sh -e
# Usage: restore.sh NAME IP CLUSTER
rm -rf /data/etcd
etcdctl snapshot restore /data/backup.db --data-dir /data/etcd --name "$1" \
    --initial-advertise-peer-urls "http://$2:2380" --initial-cluster "$3" --initial-cluster-token restored
sync

#!/bin/sh
# Starts Wavetank's own server.
#   usage: wavetank_server.sh WAVETANK ID SERVERS FOLDER HEARTBEAT_MS ELECTION_MS
set -eu
wavetank=$1 id=$2 servers=$3 folder=$4

{
    echo "cluster: 1"
    echo "options { heartbeat_interval: '$5ms' election_timeout_min: '$6ms' election_timeout_max: '$(($6 * 2))ms' }"
    while [ "$servers" -gt 0 ]; do
        echo "servers { id: $servers host: '10.0.0.$servers' port: 27001 http_port: 27000 }"
        servers=$((servers - 1))
    done
} >/tmp/cluster.textproto

# A simulated disk is never replaced, so a server without a log has never sent anything. If a crash
# has cut off its first start, it begins again in a new folder.
data=$folder/server
while [ -e "$data" ]; do
    set -- "$data"/log-*
    [ ! -e "$1" ] || break
    data=$data+
done
set -- --create
[ ! -e "$data" ] || set --
exec "$wavetank" serve --id "$id" --cluster /tmp/cluster.textproto --dir "$data" --insecure "$@"

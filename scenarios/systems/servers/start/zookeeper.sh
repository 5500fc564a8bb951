#!/bin/sh
# usage: zookeeper.sh ID DIR TICK_MS SETTING...      The limits are those of zoo_sample.cfg.
id=$1 dir=$2 tick=$3
shift 3
echo "$id" >"$dir/myid"
printf '%s\n' "dataDir=$dir" "tickTime=$tick" initLimit=10 syncLimit=5 clientPort=2181 \
    admin.enableServer=false maxSessionTimeout=60000 "$@" >/run/zoo.cfg
for jar in zookeeper zookeeper-jute slf4j-api slf4j-simple metrics-core snappy-java commons-io; do
    export CLASSPATH="${CLASSPATH:+$CLASSPATH:}/usr/share/java/$jar.jar"
done
# A server lives for seconds, so Java's second compiler would only cost time.
exec java -XX:TieredStopAtLevel=1 org.apache.zookeeper.server.quorum.QuorumPeerMain /run/zoo.cfg

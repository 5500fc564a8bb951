#!/bin/sh -e
# Replaces the member s3 by s4. A set-up is repeated until it succeeds, so each half may be done already.
export ETCDCTL_ENDPOINTS=10.0.0.1:2379,10.0.0.2:2379
members=$(etcdctl member list)
old=$(echo "$members" | grep 10.0.0.3: | cut -d, -f1)
[ -z "$old" ] || etcdctl member remove "$old"
echo "$members" | grep -q 10.0.0.4: || etcdctl member add s4 --peer-urls http://10.0.0.4:2380

#!/bin/sh
# usage: vault.sh ID IP DIR OTHER_IP...      Vault takes its settings only from a file.
id=$1 ip=$2 dir=$3
shift 3
{
    echo "disable_mlock = true"
    echo "api_addr = \"http://$ip:8200\""
    echo "cluster_addr = \"https://$ip:8201\""
    echo "listener \"tcp\" { address = \"$ip:8200\" tls_disable = true }"
    # The multiplier is Vault's advice for production.
    echo "storage \"raft\" { path = \"$dir\" node_id = \"s$id\" performance_multiplier = 1"
    for other; do echo "retry_join { leader_api_addr = \"http://$other:8200\" }"; done
    echo "}"
} >/run/vault.hcl
# Drivers in Vault would otherwise look for a cloud.
export SNOWFLAKE_DISABLE_PLATFORM_DETECTION=true AWS_EC2_METADATA_DISABLED=true
exec vault server -config /run/vault.hcl

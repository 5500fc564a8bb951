#!/bin/sh
# usage: rabbitmq.sh ID DIR SETTING...      Writes the settings, and starts the shipped script.
export RABBITMQ_NODENAME="rabbit@server$1" RABBITMQ_MNESIA_BASE="$2/db" RABBITMQ_LOG_BASE="$2/log"
export RABBITMQ_LOGS=- RABBITMQ_CONFIG_FILE=/run/rabbitmq.conf RABBITMQ_ENABLED_PLUGINS_FILE=/run/plugins
# Erlang's schedulers must sleep when they are idle, because spinning takes no simulated time.
export RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="-setcookie test +sbwt none +sbwtdcpu none +sbwtdio none"
export ERL_CRASH_DUMP=/run/erl_crash.dump # The shipped script changes to a real folder.
shift 2
printf '%s\n' cluster_formation.peer_discovery_backend=classic_config loopback_users=none "$@" >/run/rabbitmq.conf
echo '[].' >/run/plugins
exec rabbitmq-server

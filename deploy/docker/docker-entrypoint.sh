#!/bin/bash
# Writes zoo.cfg and myid from the variables ZOO_*, unless the files exist, then runs the arguments.
# The Dockerfile has the defaults.
set -o errexit -o noglob

print_configuration() {
  # ZOO_SERVERS and ZOO_CFG_EXTRA are unquoted: each of their words becomes a line.
  printf '%s\n' \
    "dataDir=$ZOO_DATA_DIR" \
    "dataLogDir=$ZOO_DATA_LOG_DIR" \
    "tickTime=$ZOO_TICK_TIME" \
    "initLimit=$ZOO_INIT_LIMIT" \
    "syncLimit=$ZOO_SYNC_LIMIT" \
    "autopurge.snapRetainCount=$ZOO_AUTOPURGE_SNAPRETAINCOUNT" \
    "autopurge.purgeInterval=$ZOO_AUTOPURGE_PURGEINTERVAL" \
    "maxClientCnxns=$ZOO_MAX_CLIENT_CNXNS" \
    "standaloneEnabled=$ZOO_STANDALONE_ENABLED" \
    "admin.enableServer=$ZOO_ADMINSERVER_ENABLED" \
    ${ZOO_SERVERS:-'server.1=localhost:2888:3888;2181'} \
    ${ZOO_4LW_COMMANDS_WHITELIST:+"4lw.commands.whitelist=$ZOO_4LW_COMMANDS_WHITELIST"} \
    $ZOO_CFG_EXTRA
}

# A server does not run as root. New volumes belong to root, so their owner is changed first.
if ((EUID == 0)) && [[ ${1##*/} == zkServer.sh || "$1 $2" == 'meerkat server' ]]; then
  chown -R zookeeper "$ZOO_DATA_DIR" "$ZOO_DATA_LOG_DIR" "$ZOO_LOG_DIR"
  exec setpriv --reuid zookeeper --regid zookeeper --init-groups "$0" "$@"
fi

[[ -f $ZOO_CONF_DIR/zoo.cfg ]] || print_configuration >"$ZOO_CONF_DIR/zoo.cfg"
[[ -f $ZOO_DATA_DIR/myid ]] || echo "${ZOO_MY_ID:-1}" >"$ZOO_DATA_DIR/myid"
exec "$@"

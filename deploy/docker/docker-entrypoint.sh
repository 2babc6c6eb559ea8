#!/bin/bash
# Writes zoo.cfg and myid from the variables ZOO_*, unless the files exist, then runs the arguments.
# The Dockerfile has the defaults.
set -o errexit -o noglob -o pipefail

print_configuration() {
  # ZOO_SERVERS and ZOO_CFG_EXTRA are unquoted: each of their words becomes a line.
  # shellcheck disable=SC2086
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

require_writable_data() {
  [[ -w $ZOO_DATA_DIR ]] && return
  echo "Cannot write to $ZOO_DATA_DIR as user $EUID. Mount a writable volume there and give it to" \
    "this user (chown -R $EUID), or start the container as root, which changes the owner." >&2
  exit 3
}

# Writes zoo.cfg into the data volume, where zkServer.sh also looks. The volume outlives the
# variables, so each start replaces the file. Only the members of a reconfiguration are kept: a
# server that returned to ZOO_SERVERS could form a second quorum.
write_configuration_to_volume() (
  require_writable_data
  umask 077
  file=$ZOO_DATA_DIR/generated/zoo.cfg
  mkdir -p "${file%/*}"
  if members=$(grep -s '^dynamicConfigFile=' "$file"); then ZOO_SERVERS=$members; fi
  print_configuration | dd of="$file.new" conv=fsync status=none
  mv "$file.new" "$file"
)

# A server does not run as root. New volumes belong to root, so their owner is changed first.
if ((EUID == 0)) && [[ ${1##*/} == zkServer.sh || "$1 $2" == 'meerkat server' ]]; then
  chown -R zookeeper "$ZOO_DATA_DIR" "$ZOO_DATA_LOG_DIR"
  if [[ -w $ZOO_LOG_DIR ]]; then chown -R zookeeper "$ZOO_LOG_DIR"; fi
  exec setpriv --reuid zookeeper --regid zookeeper --init-groups "$0" "$@"
fi

if [[ ! -f $ZOO_CONF_DIR/zoo.cfg ]]; then
  # A directory that cannot be searched may hide a zoo.cfg with security settings.
  if [[ ! -x $ZOO_CONF_DIR ]]; then
    echo "Cannot read $ZOO_CONF_DIR as user $EUID. Check its owner and its mode." >&2
    exit 2
  elif [[ -w $ZOO_CONF_DIR ]]; then
    print_configuration >"$ZOO_CONF_DIR/zoo.cfg"
  else
    write_configuration_to_volume
  fi
fi

if [[ ! -f $ZOO_DATA_DIR/myid ]]; then
  require_writable_data
  echo "${ZOO_MY_ID:-1}" >"$ZOO_DATA_DIR/myid"
fi

# The threads for TLS and the library for Kerberos need temporary files.
if [[ ! -w ${TMPDIR:-/tmp} && -w $ZOO_DATA_DIR ]]; then
  export TMPDIR=$ZOO_DATA_DIR/tmp
  mkdir -p "$TMPDIR"
fi
exec "$@"

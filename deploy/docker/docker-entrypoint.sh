#!/bin/bash
# Writes zoo.cfg and myid from the variables ZOO_*, unless the files exist, then runs the arguments.
# The Dockerfile has most defaults.
set -o errexit -o noglob -o pipefail

self=${BASH_SOURCE[0]}
[[ $self == */* ]] || self=./$self
data=$ZOO_DATA_DIR
logs=$ZOO_DATA_LOG_DIR
id=$ZOO_MY_ID
members=${ZOO_SERVERS:-'server.1=localhost:2888:3888;2181'}
translated=()
# shellcheck source=/dev/null
source "${self%/*}/other-images.sh"

print_configuration() {
  # The members and ZOO_CFG_EXTRA are unquoted: each of their words becomes a line.
  # shellcheck disable=SC2086
  printf '%s\n' \
    "dataDir=$data" \
    "dataLogDir=$logs" \
    "tickTime=${ZOO_TICK_TIME:-2000}" \
    "initLimit=${ZOO_INIT_LIMIT:-5}" \
    "syncLimit=${ZOO_SYNC_LIMIT:-2}" \
    "autopurge.snapRetainCount=$ZOO_AUTOPURGE_SNAPRETAINCOUNT" \
    "autopurge.purgeInterval=$ZOO_AUTOPURGE_PURGEINTERVAL" \
    "maxClientCnxns=$ZOO_MAX_CLIENT_CNXNS" \
    "standaloneEnabled=$ZOO_STANDALONE_ENABLED" \
    "admin.enableServer=$ZOO_ADMINSERVER_ENABLED" \
    $members \
    ${ZOO_4LW_COMMANDS_WHITELIST:+"4lw.commands.whitelist=$ZOO_4LW_COMMANDS_WHITELIST"} \
    "${translated[@]}" \
    $ZOO_CFG_EXTRA
}

require_writable() {
  mkdir -p "$1" 2>/dev/null && [[ -w $1 ]] && return
  echo "Cannot write to $1 as user $EUID. Mount a writable volume there and give it to" \
    "this user (chown -R $EUID), or start the container as root, which changes the owner." >&2
  exit 3
}

# Writes zoo.cfg into the data volume, where zkServer.sh also looks. The volume outlives the
# variables, so each start replaces the file. Only the members of a reconfiguration are kept: a
# server that returned to ZOO_SERVERS could form a second quorum.
write_configuration_to_volume() (
  require_writable "$ZOO_DATA_DIR"
  umask 077
  file=$ZOO_DATA_DIR/generated/zoo.cfg
  mkdir -p "${file%/*}"
  if stored=$(grep -s '^dynamicConfigFile=' "$file"); then members=$stored; fi
  print_configuration | dd of="$file.new" conv=fsync status=none
  mv "$file.new" "$file"
)

# tini forwards signals and reaps orphans.
run() {
  if (($$ == 1)); then exec tini -- "$@"; fi
  exec "$@"
}

is_server() { [[ ${1##*/} == zkServer.sh || "${1##*/} $2" == 'meerkat server' ]]; }
is_client() { [[ ${1##*/} == zkCli.sh || "${1##*/} $2" == 'meerkat shell' ]]; }

# The threads for TLS and the library for Kerberos need temporary files.
choose_temporary_directory() {
  if [[ ! -w ${TMPDIR:-/tmp} && -w $ZOO_DATA_DIR ]]; then
    export TMPDIR=$ZOO_DATA_DIR/tmp
    mkdir -p "$TMPDIR"
  fi
}

# Root writes nothing where user 1000 can leave a link. For a command such as a shell, that user
# prepares the files as far as it can. A server that the command starts then comes here again.
if ((EUID == 0)) && ! is_server "$@"; then
  as-zookeeper "$self" true &>/dev/null || true
  run "$@"
fi

# A client takes only its default port from the files, so it also runs if a server could not.
if is_client "$@"; then
  "$self" true &>/dev/null || true
  choose_temporary_directory
  run "$@"
fi

[[ -f $ZOO_CONF_DIR/zoo.cfg ]] || find_other_volumes

# A server does not run as root. New volumes belong to root, so their owner is changed first. That
# may fail without capabilities, and a later step says so if it matters.
if ((EUID == 0)); then
  /meerkat/meerkat server --give-folders-to 1000 -- "$ZOO_DATA_DIR" "$ZOO_LOG_DIR" "$data" "$logs" || true
  exec as-zookeeper "$self" "$@"
fi

translate_other_variables
if [[ $data != "$ZOO_DATA_DIR" ]]; then
  require_writable "$data"
  require_writable "$logs"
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

# The volumes of other charts have their files one level deeper. A pod that only sleeps can move them.
if [[ -d $data/data/version-2 && ! -d $data/version-2 ]] &&
  [[ $1 != sleep ]] && grep -qsxF "dataDir=$data" "$ZOO_CONF_DIR/zoo.cfg"; then
  echo "Cannot start: $data/data has the files of another server, and this one would begin empty beside them." \
    "Move the files of each version-2 on this volume to $data/version-2, or use a new volume." >&2
  exit 2
fi

if [[ ! -f $data/myid ]]; then
  require_writable "$data"
  echo "${id:-1}" >"$data/myid"
fi

choose_temporary_directory
run "$@"

# shellcheck shell=bash disable=SC2034
# Translates the volumes and variables of Confluent's and Bitnami's images, or refuses them.
# docker-entrypoint.sh reads this file, and uses the results: data, logs, id, members, translated,
# and the defaults that it gives to variables.

root=${BASH_SOURCE[0]%/*}

declare -A keys=(
  # Confluent
  [ZOOKEEPER_4LW_COMMANDS_WHITELIST]=4lw.commands.whitelist
  [ZOOKEEPER_ADMIN_COMMAND_URL]=admin.commandURL
  [ZOOKEEPER_ADMIN_ENABLE_SERVER]=admin.enableServer
  [ZOOKEEPER_ADMIN_IDLE_TIMEOUT]=admin.idleTimeout
  [ZOOKEEPER_ADMIN_SERVER_ADDRESS]=admin.serverAddress
  [ZOOKEEPER_ADMIN_SERVER_PORT]=admin.serverPort
  [ZOOKEEPER_AUTOPURGE_PURGE_INTERVAL]=autopurge.purgeInterval
  [ZOOKEEPER_AUTOPURGE_SNAP_RETAIN_COUNT]=autopurge.snapRetainCount
  [ZOOKEEPER_CLIENT_PORT]=clientPort
  [ZOOKEEPER_CLIENT_PORT_ADDRESS]=clientPortAddress
  [ZOOKEEPER_CNX_TIMEOUT]=cnxTimeout
  [ZOOKEEPER_FORCE_SYNC]=forceSync
  [ZOOKEEPER_FSYNC_WARNING_THRESHOLDMS]=fsync.warningthresholdms
  [ZOOKEEPER_GLOBAL_OUTSTANDING_LIMIT]=globalOutstandingLimit
  [ZOOKEEPER_INIT_LIMIT]=initLimit
  [ZOOKEEPER_JUTE_MAX_BUFFER]=jute.maxbuffer
  [ZOOKEEPER_LEADER_SERVES]=leaderServes
  [ZOOKEEPER_MAX_CLIENT_CNXNS]=maxClientCnxns
  [ZOOKEEPER_MAX_SESSION_TIMEOUT]=maxSessionTimeout
  [ZOOKEEPER_MIN_SESSION_TIMEOUT]=minSessionTimeout
  [ZOOKEEPER_PEER_TYPE]=peerType
  [ZOOKEEPER_PRE_ALLOC_SIZE]=preAllocSize
  [ZOOKEEPER_QUORUM_LISTEN_ON_ALL_IPS]=quorumListenOnAllIPs
  [ZOOKEEPER_SKIP_ACL]=skipACL
  [ZOOKEEPER_SNAP_COUNT]=snapCount
  [ZOOKEEPER_SYNC_ENABLED]=syncEnabled
  [ZOOKEEPER_SYNC_LIMIT]=syncLimit
  [ZOOKEEPER_TICK_TIME]=tickTime
  # Bitnami
  [ZOO_ADMIN_SERVER_ADDRESS]=admin.serverAddress
  [ZOO_ADMIN_SERVER_PORT_NUMBER]=admin.serverPort
  [ZOO_AUTOPURGE_INTERVAL]=autopurge.purgeInterval
  [ZOO_AUTOPURGE_RETAIN_COUNT]=autopurge.snapRetainCount
  [ZOO_ENABLE_ADMIN_SERVER]=admin.enableServer
  [ZOO_LISTEN_ALLIPS_ENABLED]=quorumListenOnAllIPs
  [ZOO_MAX_CNXNS]=maxCnxns
  [ZOO_MAX_SESSION_TIMEOUT]=maxSessionTimeout
  [ZOO_PEER_TYPE]=peerType
  [ZOO_PORT_NUMBER]=clientPort
  [ZOO_PRE_ALLOC_SIZE]=preAllocSize
  [ZOO_PROMETHEUS_METRICS_PORT_NUMBER]=metricsProvider.httpPort
  [ZOO_RECONFIG_ENABLED]=reconfigEnabled
  [ZOO_SNAPCOUNT]=snapCount
)

# The variables of this image, and those that have a rule of their own below.
own_variables='^ZOO_(MY_ID|SERVERS|CFG_EXTRA|(CONF|DATA|DATA_LOG|LOG)_DIR|TICK_TIME|(INIT|SYNC)_LIMIT|MAX_CLIENT_CNXNS|'
own_variables+='(STANDALONE|ADMINSERVER)_ENABLED|AUTOPURGE_(PURGEINTERVAL|SNAPRETAINCOUNT)|4LW_COMMANDS_WHITELIST)$'
own_variables+='|^ZOO(KEEPER)?_SERVER_ID$|^ZOOKEEPER_(SERVERS|GROUPS|WEIGHTS)$'

# Bitnami's switches that are off by default, as their features are in this image.
switches='^ZOO_(ENABLE_(AUTH|QUORUM_AUTH|PROMETHEUS_METRICS)|TLS_(CLIENT|QUORUM)_ENABLE)$'

# refuse <reason> <remedy>. A mounted zoo.cfg has all settings, so the server starts with it.
refuse() {
  if [[ -f $ZOO_CONF_DIR/zoo.cfg ]]; then
    echo "Only $ZOO_CONF_DIR/zoo.cfg is in effect: $1." >&2
    return
  fi
  echo "Cannot start: $1. $2." >&2
  exit 2
}

is_yes() { [[ ${1,,} =~ ^(yes|true|1)$ ]]; }

# Prints the entries that match a pattern.
matches() (
  set +o noglob
  shopt -s nullglob dotglob
  # shellcheck disable=SC2206
  local paths=("$1"/$2)
  echo "${paths[*]}"
)

# Whether a folder is empty and has no volume, as the mount point of a former container.
is_former_mount_point() {
  [[ -d $1 && ! $(matches "$1" '*') ]] && ! grep -qsF " $1 " /proc/self/mounts
}

# The image has none of these folders, so one that exists is a volume.
find_other_volumes() {
  if [[ -e $root/opt/bitnami/zookeeper/conf/zoo.cfg ]]; then
    refuse "zoo.cfg is mounted in Bitnami's folder" "Mount it at $ZOO_CONF_DIR/zoo.cfg"
  fi
  [[ $data == "$root/data" ]] || return 0
  local other_data other_logs
  if [[ -d $root/bitnami ]]; then
    other_data=$root/bitnami/zookeeper/data other_logs=$logs
    # Bitnami's default is dataDir, and that of this image looks like a value.
    if [[ ! $logs || ($logs == "$root/datalog" && ! -d $logs/version-2) ]]; then other_logs=$other_data; fi
  elif [[ -d $root/var/lib/zookeeper ]]; then
    other_data=$root/var/lib/zookeeper/data other_logs=$root/var/lib/zookeeper/log
    if [[ ! -d $other_logs ]]; then other_logs=$other_data/log; fi
    if [[ -d $other_data/version-2 && ! -d $other_logs/version-2 ]]; then
      refuse "$other_data has data, but its transaction logs are missing" \
        "Mount the volume that the former container had at /var/lib/zookeeper/log. A new one lacks its writes"
    fi
  else
    return 0
  fi
  if [[ ! -d $data/version-2 ]]; then
    [[ -d $other_data/version-2 ]] || require_new_volume "${other_data%/data}"
    data=$other_data logs=$other_logs
  elif [[ -d $other_data/version-2 && ! $data -ef $other_data ]]; then
    refuse "both $data and $other_data have data" 'Mount only the one that is right'
  elif [[ ! $data -ef $other_data ]]; then
    echo "The volume of $other_data is not used, because $data has the data. Keep $data and $logs on volumes." >&2
  fi
}

# require_new_volume <the parent of dataDir>. Refuses a volume which shows that the data is elsewhere.
require_new_volume() {
  # Confluent's image declares both folders as volumes, so Docker has given it anonymous ones.
  if is_former_mount_point "$1/data" && is_former_mount_point "$1/log"; then
    refuse "$1/data and $1/log are empty, so the former container had its data in two other volumes" \
      "Find them with docker inspect or docker volume ls, and mount them there. Only for a new server, remove the two folders"
  elif [[ -d $1/version-2 ]]; then
    refuse "$1 has the files of another server, and this one would begin empty beside them" \
      "Set ZOO_DATA_DIR to $1, and ZOO_DATA_LOG_DIR to the folder with its transaction logs, which may be the same"
  fi
}

translate_other_variables() {
  local name names=()
  for name in "${!ZOO_@}" "${!ZOOKEEPER_@}" JVMFLAGS_FILE; do
    if [[ ${!name} ]] && ! is_link "$name" "${!name}"; then names+=("$name"); fi
  done
  for name in "${names[@]}"; do translate_variable "$name" "${!name}"; done
  translate_members
  [[ -f $ZOO_CONF_DIR/zoo.cfg ]] || apply_defaults "$(former_image "${names[@]}")"
  local other_id=${ZOOKEEPER_SERVER_ID:-$ZOO_SERVER_ID}
  id=${id:-$other_id}
  if [[ $other_id && $other_id != "$id" ]]; then
    refuse "ZOO_MY_ID is $id, but another variable has the id $other_id" 'Remove one of them'
  elif [[ $other_id && -f $data/myid && $(tr -d '[:space:]' <"$data/myid") != "$id" ]]; then
    refuse "the id is $id, but $data/myid has another one" 'Mount the volume of this member, or correct the id'
  fi
}

# is_link <name> <value>. Kubernetes sets such variables for a service, and Docker for --link, with a
# name such as zookeeper or zoo-1. Docker also passes on each variable of the other container.
is_link() {
  [[ $2 == tcp://* || $1 =~ _SERVICE_(HOST|PORT)|_PORT_[0-9]+_TCP|_ENV_ || $1=$2 == *_NAME=/*/* ]]
}

# former_image <names of variables> prints the image for which the container is set up, or nothing
# for the official one. Files often have variables of another image, which their own one ignores.
# So the list of members and the volume count first.
former_image() {
  local name
  if [[ $ZOOKEEPER_SERVERS ]]; then
    echo Confluent
  elif [[ ($ZOO_SERVERS && $ZOO_SERVERS != *=*) || $data == "$root"/bitnami/* ]]; then
    echo Bitnami
  elif [[ $data == "$root/var/lib/zookeeper/data" ]]; then
    echo Confluent
  elif [[ $ZOO_SERVERS$ZOO_MY_ID ]]; then
    return
  elif [[ $ALLOW_ANONYMOUS_LOGIN$ZOO_SERVER_ID ]]; then
    echo Bitnami
  else
    for name; do
      [[ ${keys[$name]} || $name =~ $switches || $name == ZOOKEEPER_SERVER_ID ]] || continue
      if [[ $name == ZOO_* ]]; then echo Bitnami; else echo Confluent; fi
      return
    done
  fi
}

# apply_defaults <image> sets those that differ from the official image's.
apply_defaults() {
  [[ $1 ]] || return 0
  echo "The defaults of $1's image apply, because the container has its variables or volumes." >&2
  : "${ZOO_INIT_LIMIT:=10}" "${ZOO_SYNC_LIMIT:=5}"
  if [[ $1 == Confluent ]]; then
    : "${ZOO_TICK_TIME:=3000}"
    return
  fi
  # The last line of a key counts.
  has_flag maxSessionTimeout || translated=(maxSessionTimeout=40000 "${translated[@]}")
  has_flag 4lw.commands.whitelist || : "${ZOO_4LW_COMMANDS_WHITELIST:=srvr, mntr}"
}

# Whether a variable such as JVMFLAGS sets a key. A default in zoo.cfg would prevail over it.
has_flag() { [[ $(env) == *"-Dzookeeper.$1="* ]]; }

translate_variable() {
  local name=$1 value=$2 key=${keys[$1]}
  [[ $name =~ $own_variables ]] && return
  [[ $name =~ ^ZOOKEEPER_DATA_(LOG_)?DIR$ && ($value == "$data" || $value == "$logs") ]] && return
  # Only the switches of Bitnami's TLS decide.
  [[ $name == ZOO_TLS_* && $name != *_ENABLE* ]] && return
  if [[ $key && $name =~ ^ZOO_.*ENABLE ]]; then
    if is_yes "$value"; then translated+=("$key=true"); else translated+=("$key=false"); fi
  elif [[ $key ]]; then
    translated+=("$key=$value")
  elif [[ $name == ZOO_CFG_* ]]; then
    key=${name#ZOO_CFG_}
    translated+=("${key//_/.}=$value")
  elif [[ ${value,,} =~ ^(no|false|0)$ ]]; then
    [[ $name =~ $switches ]] || echo "The variable $name has no effect in this image." >&2
  elif [[ $name == ZOO_ENABLE_PROMETHEUS_METRICS ]]; then
    translated+=(metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider)
    [[ $ZOO_PROMETHEUS_METRICS_PORT_NUMBER ]] || translated+=(metricsProvider.httpPort=7000)
  elif [[ $name =~ TLS|SSL|SECURE|X509|UNIFICATION ]]; then
    refuse "this image does not translate $name" \
      'Remove it, and put the keys for TLS into ZOO_CFG_EXTRA: secureClientPort, sslQuorum and ssl.*'
  elif [[ $name =~ AUTH|SASL|JAAS|KERBEROS|(CLIENT|SERVER|LEARNER|SUPER)_USER|PASSWORD ]]; then
    refuse "this image does not translate $name" \
      'Remove it, name a JAAS file with JVMFLAGS=-Djava.security.auth.login.config=<file>, and put keys such as sessionRequireClientSASLAuth and quorum.auth.* into ZOO_CFG_EXTRA'
  elif [[ $name =~ ACL|DATA|DYNAMIC|RECONFIG|_FILE$ ]]; then
    refuse "this image does not translate $name" 'Remove it, and put its key of zoo.cfg into ZOO_CFG_EXTRA'
  else
    echo "The variable $name has no effect in this image." >&2
  fi
}

# Their lists have no `server.N=`, and no client ports.
translate_members() {
  local port_line=clientPort=2181
  if [[ ${translated[*]} =~ (^| )clientPort= ]]; then port_line=; fi
  if [[ $ZOOKEEPER_SERVERS ]]; then
    if [[ $ZOO_SERVERS ]]; then refuse 'both ZOO_SERVERS and ZOOKEEPER_SERVERS name members' 'Remove one of them'; fi
    if [[ ! $ZOOKEEPER_SERVER_ID$id ]]; then refuse 'ZOOKEEPER_SERVERS has no id' 'Set ZOOKEEPER_SERVER_ID'; fi
    members=$(number_items server "$ZOOKEEPER_SERVERS"; number_items group "$ZOOKEEPER_GROUPS"; number_items weight "$ZOOKEEPER_WEIGHTS")
  elif [[ $ZOO_SERVERS && $ZOO_SERVERS != *=* ]]; then
    members=$(number_items server "${ZOO_SERVERS//,/;}")
  elif [[ $ZOO_SERVERS || ($port_line && ! $ZOO_SERVER_ID$ZOOKEEPER_SERVER_ID) ]]; then
    return
  else
    members=
  fi
  if [[ $port_line ]]; then translated+=("$port_line"); fi
}

# number_items <key> <list> prints a line for each item. Bitnami's suffix `::N` names the number.
number_items() {
  local item number=0
  for item in ${2//;/ }; do
    number=$((number + 1))
    if [[ $item =~ ^(.*)::([0-9]+)$ ]]; then echo "$1.${BASH_REMATCH[2]}=${BASH_REMATCH[1]}"; else echo "$1.$number=$item"; fi
  done
}

#!/bin/bash
# The commands of ZooKeeper's zkServer.sh that containers use, and the health check of the image.

directory=${ZOOCFGDIR:-$ZOO_CONF_DIR}
if [[ $1 == --config ]]; then
  directory=$2
  shift 2
fi
for script in zookeeper-env.sh java.env; do
  # shellcheck source=/dev/null
  if [[ -f $directory/$script ]]; then source "$directory/$script"; fi
done
configuration=${2:-${ZOOCFG:-zoo.cfg}}
[[ $configuration == */* ]] || configuration=$directory/$configuration
# The entry script writes this file if the directory for zoo.cfg is read-only.
if [[ $configuration == "$ZOO_CONF_DIR/zoo.cfg" && ! -f $configuration ]]; then
  configuration=$ZOO_DATA_DIR/generated/zoo.cfg
fi
set -o noglob

# Runs the server with the system properties that Java's server reads, without the flags of the JVM.
start_foreground() {
  local flag properties=()
  for flag in $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $SERVER_JVMFLAGS $JVMFLAGS; do
    case $flag in
      -Dzookeeper.*=* | -Djute.*=* | -Dznode.*=* | -Dfsync.*=* | -Dreadonlymode.enabled=* | \
        -Djava.security.auth.login.config=* | -Djava.security.krb5.conf=*) properties+=("$flag") ;;
    esac
  done
  exec meerkat server "${properties[@]}" "$configuration"
}

# Prints the value of the key $1 in the file $2, by default in zoo.cfg.
value_of() {
  sed -n "s/^\s*$1\s*=\s*\(\S*\).*/\1/p" "${2:-$configuration}" | tail -n 1
}

# Sets host and port from the key $1, or else from field $2 of this member's line, which has the form
# "addresses;client port;secure client port". Fails if the server has no port of this kind.
find_port() {
  local member
  host=$(value_of "$1Address")
  port=$(value_of "$1")
  if [[ -z $port ]]; then
    member=$(value_of "server\.$(<"$(value_of dataDir)/myid")" "$(value_of dynamicConfigFile)")
    [[ $(cut -s -d ';' -f "$2" <<<"$member") =~ ^((.*):)?([0-9]+)$ ]] || return 1
    host=${BASH_REMATCH[2]} port=${BASH_REMATCH[3]}
  fi
  host=${host//[][]/}
  host=${host:-localhost}
}

# Prints the reply to srvr, the one four-letter word that is always enabled.
ask_server() {
  printf srvr | nc -w 10 "$host" "$port"
}

# Prints the mode of the server. Fails unless the server serves clients.
status() {
  if ! find_port clientPort 2; then
    echo "Cannot ask the server: $configuration has no client port without TLS. Use /health/ready."
    return 1
  fi
  ask_server | grep '^Mode: ' && return
  echo "Error contacting service: the server at $host:$port is not running, or has no leader."
  return 1
}

# Succeeds if the server answers, even without a leader. Docker Swarm resolves only the names of
# healthy containers, so members that needed a leader to be healthy would never find each other.
live() {
  if find_port clientPort 2; then
    ask_server | grep . && return
  elif find_port secureClientPort 3; then
    nc -z -w 10 "$host" "$port" && return
  fi
  echo "No server answers on the client port of $configuration."
  return 1
}

case $1 in
  start-foreground) start_foreground ;;
  status) status ;;
  live) live ;;
  version) exec meerkat --version ;;
  *)
    echo 'Usage: zkServer.sh [--config <directory>] start-foreground|status|live|version [<zoo.cfg>]' >&2
    exit 2
    ;;
esac

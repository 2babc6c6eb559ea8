#!/bin/bash
# The commands of ZooKeeper's zkServer.sh that containers use.

directory=${ZOOCFGDIR:-$ZOO_CONF_DIR}
if [[ $1 == --config ]]; then
  directory=$2
  shift 2
fi
for script in zookeeper-env.sh java.env; do
  if [[ -f $directory/$script ]]; then source "$directory/$script"; fi
done
configuration=${2:-${ZOOCFG:-zoo.cfg}}
[[ $configuration == */* ]] || configuration=$directory/$configuration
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

# Prints the mode of the server. Fails unless the server serves clients.
status() {
  local host port member
  host=$(value_of clientPortAddress)
  port=$(value_of clientPort)
  if [[ -z $port ]]; then
    member=$(value_of "server\.$(<"$(value_of dataDir)/myid")" "$(value_of dynamicConfigFile)")
    [[ $member =~ \;((.*):)?([0-9]+) ]] && host=${BASH_REMATCH[2]//[][]/} port=${BASH_REMATCH[3]}
  fi
  if [[ -z $port ]]; then
    echo "Cannot ask the server: $configuration has no client port without TLS. Use /health/ready."
    return 1
  fi
  host=${host:-localhost}
  (exec 3<>"/dev/tcp/$host/$port" && printf srvr >&3 && timeout 10 cat <&3) 2>&1 |
    grep '^Mode: ' && return
  echo "Error contacting service: the server at $host:$port is not running, or has no leader."
  return 1
}

case $1 in
  start-foreground) start_foreground ;;
  status) status ;;
  version) exec meerkat --version ;;
  *)
    echo 'Usage: zkServer.sh [--config <directory>] start-foreground|status|version [<zoo.cfg>]' >&2
    exit 2
    ;;
esac

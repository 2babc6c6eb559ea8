#!/bin/bash
# The commands of ZooKeeper's zkServer.sh that containers use, and the health check of the image.

# In the image, user 1000 can write the files that follow. The entry script gives it the volumes.
# After `bash zkServer.sh`, $0 is only the name that bash has looked up.
if ((EUID == 0)) && [[ ${BASH_SOURCE[0]} -ef /meerkat/bin/zkServer.sh ]]; then
  [[ " $* " == *' start-foreground '* ]] && exec /docker-entrypoint.sh /meerkat/bin/zkServer.sh "$@"
  exec as-zookeeper /meerkat/bin/zkServer.sh "$@"
fi

directory=${ZOOCFGDIR:-$ZOO_CONF_DIR}
if [[ $1 == --config ]]; then
  directory=$2
  shift 2
fi
# The server reads the variables of these scripts, which need not export them.
set -o allexport
for script in zookeeper-env.sh java.env; do
  # shellcheck source=/dev/null
  if [[ -f $directory/$script ]]; then source "$directory/$script"; fi
done
set +o allexport
configuration=${2:-${ZOOCFG:-zoo.cfg}}
[[ $configuration == */* ]] || configuration=$directory/$configuration
# The entry script writes this file if the directory for zoo.cfg is read-only.
if [[ $configuration == "$ZOO_CONF_DIR/zoo.cfg" && ! -f $configuration ]]; then
  configuration=$ZOO_DATA_DIR/generated/zoo.cfg
fi
set -o noglob

# In a clone of the repository, the command is not on the path.
type meerkat &>/dev/null || PATH=$PATH:$(dirname "${BASH_SOURCE[0]}")/../../../node_modules/.bin

# The server takes the system properties from JVMFLAGS and the other variables that Java would get.
export MEERKAT_APPLY_JAVA_FLAGS=true

# Sets key, host and port to the first client port of the server, which is the one without TLS.
find_port() {
  local ports
  ports=$(meerkat server --print-client-ports "$configuration") || exit 1
  read -r key host port <<<"$ports"
}

# Prints the reply to srvr, the one four-letter word that is always enabled.
ask_server() {
  printf srvr | nc -w 10 "$host" "$port"
}

# Prints the mode of the server. Fails unless the server serves clients.
status() {
  find_port
  if [[ $key != clientPort ]]; then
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
  find_port
  if [[ $key == clientPort ]]; then
    ask_server | grep . && return
  elif [[ $key == secureClientPort ]]; then
    nc -z -w 10 "$host" "$port" && return
  fi
  echo "No server answers on the client port of $configuration."
  return 1
}

case $1 in
  start-foreground) exec meerkat server "$configuration" ;;
  status) status ;;
  live) live ;;
  version) exec meerkat --version ;;
  *)
    echo 'Usage: zkServer.sh [--config <directory>] start-foreground|status|live|version [<zoo.cfg>]' >&2
    exit 2
    ;;
esac

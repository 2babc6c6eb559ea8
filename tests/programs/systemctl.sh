#!/bin/bash
# Stands in for systemctl on the machines of the journey. It runs the ExecStart of the real units in
# $UNITS with their variables, from /, and keeps process ids and logs in $RUN. It neither confines
# nor restarts them, and timers never fire.
set -eu
verb=$1
shift
[[ $1 != --now ]] || shift

start() (
  set -a
  while IFS='=' read -r key value; do
    case $key in
      Environment) declare "$value" ;;
      EnvironmentFile) [[ $value == -* && ! -e ${value#-} ]] || . "${value#-}" ;;
      ExecStart) command=${value#/usr/bin/} ;;
      Type) type=$value ;;
    esac
  done <"$UNITS/$1.service"
  cd /
  if [[ ${type-} == oneshot ]]; then exec bash -c "exec $command"; fi
  bash -c "exec $command" </dev/null >>"$RUN/$1.log" 2>&1 &
  echo $! >"$RUN/$1.pid"
)

stop() {
  local pid
  pid=$(<"$RUN/$1.pid")
  kill "$pid"
  while grep -qs '^State:\s*[^Z[:space:]]' "/proc/$pid/status"; do sleep 0.05; done
  rm "$RUN/$1.pid"
}

for unit; do
  case $verb:$unit in
    *.timer) test -e "$UNITS/$unit" ;;
    enable:* | start:*) start "$unit" ;;
    disable:* | stop:*) stop "$unit" ;;
    restart:*)
      stop "$unit"
      start "$unit"
      ;;
    *) exit 2 ;;
  esac
done

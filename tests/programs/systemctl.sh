#!/bin/bash
# Stands in for systemctl on the machines of the journey. It runs the ExecStart of the real units in
# /etc/systemd/system or $UNITS as their user, with their variables, from /, and keeps process ids,
# logs and marks of enabled units in $RUN. It neither confines nor restarts them.
set -eu
verb=$1
unit=${*: -1}
file=/etc/systemd/system/$unit.service
[[ -e $file ]] || file=$UNITS/$unit.service

is_active() {
  [[ -e $RUN/$unit.pid ]] && grep -qs '^State:\s*[^Z[:space:]]' "/proc/$(<"$RUN/$unit.pid")/status"
}

start() (
  ! is_active || exit 0
  set -a
  while IFS='=' read -r key value; do
    case $key in
      Environment) declare "$value" ;;
      EnvironmentFile) [[ $value == -* && ! -e ${value#-} ]] || . "${value#-}" ;;
      User) user=$value ;;
      Group) group=$value ;;
      ExecStart) command=${value/#\/usr\/bin\/meerkat/meerkat} ;;
    esac
  done <"$file"
  cd /
  umask 022
  setsid setpriv --reuid "$user" --regid "$group" --init-groups bash -c "exec $command" \
    </dev/null >>"$RUN/$unit.log" 2>&1 &
  echo $! >"$RUN/$unit.pid"
)

stop() {
  ! is_active || kill "$(<"$RUN/$unit.pid")"
  while is_active; do sleep 0.05; done
  rm -f "$RUN/$unit.pid"
}

case $verb in
  daemon-reload) ;;
  show) [[ ! -e $file || $2 != --property=FragmentPath ]] || echo "$file" ;;
  is-active) is_active ;;
  enable) cp "$file" "$RUN/$unit.enabled" ;;
  disable) rm "$RUN/$unit.enabled" ;;
  start | stop) "$verb" ;;
  restart)
    stop
    start
    ;;
  *) exit 2 ;;
esac
case "$verb ${2-}" in
  'enable --now') start ;;
  'disable --now') stop ;;
esac

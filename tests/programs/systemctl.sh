#!/bin/bash
# Stands in for systemctl on the machines of the journey. It runs the ExecStart of the real units in
# /etc/systemd/system or $UNITS, with their drop-ins: as their user, with their variables, and with
# ProtectSystem=full. It keeps process ids, logs and marks of enabled units in $RUN. It restarts
# nothing, and needs no daemon-reload.
set -eu
shopt -s nullglob
verb=$1
unit=${*: -1}
file=/etc/systemd/system/$unit.service
drop_ins=("$file".d/*.conf)
[[ -e $file ]] || file=${UNITS-}/$unit.service
set -f

all() { sed -n "s/^$1=//p" "$file" "${drop_ins[@]}"; }
last() { all "$1" | tail -n 1; }

is_active() {
  [[ -e $RUN/$unit.pid ]] && grep -qs '^State:\s*[^Z[:space:]]' "/proc/$(<"$RUN/$unit.pid")/status"
}

# Prints the properties that Meerkat reads, in the forms of systemd.
show() {
  [[ -e $file ]] || exec echo FragmentPath=
  echo "FragmentPath=$file"
  [[ -e $RUN/$unit.enabled ]] && echo UnitFileState=enabled || echo UnitFileState=disabled
  for key in User Group ProtectSystem ProtectHome; do echo "$key=$(last $key)"; done
  for key in Environment ReadWritePaths StateDirectory; do echo "$key=$(all $key | paste -sd ' ')"; done
  all EnvironmentFile | sed -E 's/^-?(.*)/EnvironmentFiles=\1 (ignore_errors=yes)/'
  last ExecStart | sed -E 's/^(\S*).*/ExecStart={ path=\1 ; argv[]=& ; ignore_errors=no ; pid=0 }/'
}

start() (
  ! is_active || exit 0
  user=$(last User) group=$(last Group) state=$(last StateDirectory) command=$(last ExecStart) mounts=
  [[ -z $state ]] || install -d -m 750 -o "$user" -g "$group" "/var/lib/$state"
  if [[ $(last ProtectSystem) == full ]]; then
    for path in $(all ReadWritePaths); do
      [[ $path == -* && ! -e ${path#-} ]] || mounts+="mount --bind ${path#-} ${path#-}; "
    done
    for path in /etc /usr/local; do mounts+="mount -o remount,bind,ro $path; "; done
  fi
  set -a
  for assignment in $(all Environment); do declare "$assignment"; done
  for path in $(all EnvironmentFile); do [[ $path == -* && ! -e ${path#-} ]] || . "${path#-}"; done
  cd /
  umask 022
  setsid unshare --mount bash -efc "$mounts exec setpriv --reuid $user --regid $group --init-groups \
    ${command/#\/usr\/bin\/meerkat/meerkat}" </dev/null >>"$RUN/$unit.log" 2>&1 &
  echo $! >"$RUN/$unit.pid"
)

stop() {
  ! is_active || kill "$(<"$RUN/$unit.pid")"
  while is_active; do sleep 0.05; done
  rm -f "$RUN/$unit.pid"
}

case $verb in
  daemon-reload) ;;
  is-active) is_active ;;
  enable) cp "$file" "$RUN/$unit.enabled" ;;
  disable) rm "$RUN/$unit.enabled" ;;
  show | start | stop) "$verb" ;;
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

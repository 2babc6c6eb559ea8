#!/bin/bash
# Process 1 of new namespaces. Mounts a copy-on-write view of this machine at $1/root, with the
# folder $2 at /mnt. All changes are in memory, and end with the standard input.
set -euo pipefail
here=$(dirname "$0")
root=$1/root

mount -t tmpfs tmpfs "$1"
mkdir -m 755 "$1/upper" "$1/work" "$root"
mount -t overlay overlay -o "lowerdir=/,upperdir=$1/upper,workdir=$1/work" "$root"
mount -t proc proc "$root/proc"
mount --rbind /dev "$root/dev"
mount --bind -o ro "$2" "$root/mnt"
for folder in run tmp var/lib/apt/lists; do mount -t tmpfs tmpfs "$root/$folder"; done
ip link set lo up

mkdir -p "$root/run/systemd/system" "$root/etc/systemd/system/multi-user.target.wants"
install -m 666 /dev/null "$root/run/journal"
install "$here/systemctl" "$root/usr/bin/systemctl"
echo 'APT::Get::Assume-Yes "true";' >"$root/etc/apt/apt.conf.d/90yes"

echo ready
# While bash waits, it also reaps the processes that have lost their parent.
cat
exit

#!/bin/bash
# Process 1 of new namespaces: mounts a file system as a container runtime does, and runs a command
# in it. Arguments: <root> ro|rw <volumes> <host name> <working directory> <command> ...
set -o errexit
root=$1 mode=$2 volumes=$3 name=$4 directory=$5
shift 5

# The process id outside of the namespace.
read -r pid _ </proc/self/stat
hostname "$name"
mount --bind "$root" "$root"
for volume in $volumes; do
  [[ $volume == *:* ]] || volume=$root$volume:$volume
  mount --bind "${volume%:*}" "$root${volume#*:}"
done
mount -t proc proc "$root/proc"
mount -t tmpfs -o mode=755 tmpfs "$root/dev"
cp -a /dev/{fd,null,urandom} "$root/dev/"
mount -o "remount,bind,$mode" "$root"
exec unshare --root="$root" --wd="$directory" /bin/bash -c "echo pid $pid; exec \"\$@\"" - "$@"

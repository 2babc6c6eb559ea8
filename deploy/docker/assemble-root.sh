#!/bin/bash
# Assembles the file system of the image, without Meerkat itself, in the new directory $1. Programs
# and libraries are copied from the Debian system that runs this script as root.
set -o errexit -o nounset -o pipefail
umask 022

root=$1
scripts=$(dirname "$0")
libraries=/usr/lib/$(uname -m)-linux-gnu
# A newer GCC on the system can have turned the link libstdc++.so.6 away from Debian's file.
libstdcxx=$(dpkg-query --listfiles libstdc++6 | grep '/libstdc++\.so\.6\.[0-9.]*$')
binaries=(
  /usr/bin/{bash,busybox,setpriv,tini}
  # Health checks for the official image use options that BusyBox lacks.
  /usr/bin/{curl,nc.openbsd,wget}
  # Node.js needs these.
  "$libraries"/{libatomic.so.1,libdl.so.2,libpthread.so.0,librt.so.1} "$libstdcxx"
  # The server loads this for Kerberos.
  "$libraries/libgssapi_krb5.so.2"
)

# Prints the paths of the binaries and of all libraries that they load. The image has no cache of
# the loader, so it would not find a library in another directory.
list_files() {
  printf '%s\n' "${binaries[@]}"
  LD_LIBRARY_PATH=$libraries ldd "${binaries[@]}" | grep --only-matching --perl-regexp '/\S+(?= \(0x)'
}

# Keeps the licence and the version of the packages of the given files. Vulnerability scanners read
# the directory status.d.
record_packages() {
  local paths packages package
  # dpkg knows each file either with or without /usr, and complains about the other path.
  mapfile -t paths < <(realpath "$@" | sed 'p; s|^/usr||')
  mapfile -t packages < <(dpkg-query --search "${paths[@]}" 2>/dev/null | grep -oP '^\S+(?=: )' | sort -u)
  dpkg-query --status "${packages[@]:?}" |
    awk -v RS= -v folder="$root/var/lib/dpkg/status.d/" '{ print > (folder $2) }'
  for package in "${packages[@]%:*}"; do
    install -D -m 644 {,"$root"}"/usr/share/doc/$package/copyright"
  done
  cp -r /usr/share/common-licenses "$root/usr/share/"
  cp /etc/os-release /etc/debian_version "$root/etc/"
}

mkdir "$root"
mkdir -p "$root"/{dev,etc,proc,sys,usr/{bin,lib,lib64},var/lib/dpkg/status.d}
ln -s usr/{bin,lib,lib64} "$root/"
install -d -m 1777 "$root"/{tmp,var/tmp}
# Programs read files such as .bashrc and .curlrc from the home, so that of root is not /tmp.
install -d -m 700 "$root/root"
# OpenShift runs containers with an arbitrary user of the group 0.
install -d -m 775 -o 1000 -g 0 "$root"/{conf,data,datalog,logs}

list=$(list_files | sort -u)
mapfile -t files <<<"$list"
for file in "${files[@]}"; do install -D "$file" "$root$file"; done
record_packages "${files[@]}"

ln -s "${libstdcxx##*/}" "$root$libraries/libstdc++.so.6"
ln -s nc.openbsd "$root/usr/bin/nc"
ln -s nc.openbsd "$root/usr/bin/netcat"
# The shell of BusyBox would prefer its own nc and wget.
ln -s bash "$root/usr/bin/sh"
for name in $(busybox --list); do
  [[ -e $root/usr/bin/$name ]] || ln -s busybox "$root/usr/bin/$name"
done

printf '%s\n' root:x:0:0::/root:/bin/bash zookeeper:x:1000:1000::/tmp:/bin/bash >"$root/etc/passwd"
printf '%s\n' root:x:0: zookeeper:x:1000: >"$root/etc/group"
echo 'hosts: files dns' >"$root/etc/nsswitch.conf"

install "$scripts"/{docker-entrypoint,other-images}.sh "$root/"
install "$scripts/meerkat.sh" "$root/usr/bin/meerkat"
install -D -t "$root/meerkat/bin" "$scripts"/bin/*

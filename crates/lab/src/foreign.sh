#!/bin/sh
# Creates the bare root filesystem of another architecture ($3) from this machine's ($2), without executing a foreign
# program. The packages' scripts write the same accounts and configuration on every architecture, so these are kept, and
# only the packages' own files are replaced. $1 is an empty tree with the foreign package lists.
set -eu
base=$2
root=$3
export APT_CONFIG="$MMDEBSTRAP_APT_CONFIG"

install -d "$1/fetched"
cd "$1/fetched"
# A bare host has no package manager.
dpkg-query --admindir="$base/var/lib/dpkg" --show --showformat='${Architecture} ${Package}\n' |
  sed -n 's/^amd64 //p' | grep -vx -e apt -e dpkg | xargs apt-get -qq -o APT::Sandbox::User=root download

cp -a "$base" "$root"
rm -rf "$root/usr/lib/x86_64-linux-gnu" "$root/usr/lib64" "$root/lib64" "$root/etc/ld.so.cache"
for package in *.deb; do
  dpkg-deb --fsys-tarfile "$package" |
    tar -x -C "$root" --keep-directory-symlink --anchored --exclude=./etc --exclude=./var --exclude=./usr/share
done

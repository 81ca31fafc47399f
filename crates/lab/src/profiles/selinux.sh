#!/bin/sh
# Adds Debian's SELinux policy and its tools to a bare root filesystem ($3), and labels every file. Follows common.sh.
root=$3
install_packages selinux-policy-default selinux-utils policycoreutils policycoreutils-python-utils

sed -i 's/^SELINUX=.*/SELINUX=enforcing/' "$root/etc/selinux/config"
rm -f "$root/.autorelabel"
# setfiles needs /proc, so it cannot label that mount point.
chcon -h system_u:object_r:root_t:s0 "$root/proc"
mount -t proc proc "$root/proc"
chroot "$root" setfiles -F -m -e /proc /etc/selinux/default/contexts/files/file_contexts /

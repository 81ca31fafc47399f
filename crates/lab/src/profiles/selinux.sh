#!/bin/sh
# Adds Debian's SELinux policy and its tools to a bare root filesystem ($3), and labels every file. Follows common.sh.
root=$3
install_packages selinux-policy-default selinux-utils policycoreutils policycoreutils-python-utils

sed -i 's/^SELINUX=.*/SELINUX=enforcing/' "$root/etc/selinux/config"
rm -f "$root/.autorelabel"
chroot "$root" setfiles -F -m /etc/selinux/default/contexts/files/file_contexts /

# Takes from the tree what no engine needs on a host.

# What the packages' scripts would have linked.
ln -sf gawk "$root/usr/bin/awk"
ln -sf which.debianutils "$root/usr/bin/which"

rm -rf include src games share/apport share/bash-completion share/bug share/common-licenses.d share/dict share/gcc \
  share/gdb share/groff share/i18n share/menu share/mysql/mysql-test \
  share/perl share/perl5 share/pixmaps share/polkit-1 share/python3 share/vim share/zsh lib/apt lib/dpkg \
  lib/udev "$LIBRARIES"/gconv "$LIBRARIES"/perl "$LIBRARIES"/perl-base lib/python3 lib/sysusers.d \
  lib/tmpfiles.d bin/perl* share/snmp/mib2c-data share/*/errmsg-utf8.txt
# What GlusterFS brings for glusterd and its scripts, which do not run.
rm -rf bin/py* lib/python3.* share/glusterfs libexec/glusterfs/python sbin/xfs_* sbin/*.xfs sbin/*.ext[234] sbin/e2* \
  sbin/debugfs sbin/tune2fs sbin/resize2fs lib/*/libsqlite3.* lib/*/glusterfs/*/xlator/mgmt
# What administers a system: accounts, packages, disks, queues. That is the host's business.
rm -rf bin/chage bin/chfn bin/chsh bin/deb* bin/dpkg* bin/gpasswd bin/innotop bin/localedef bin/passwd bin/su bin/ucf* \
  sbin/add* sbin/arpd sbin/*passwd sbin/del* sbin/devlink sbin/cryptsetup sbin/integritysetup sbin/dm* sbin/dpkg* sbin/dumpe2fs sbin/e4* sbin/badblocks sbin/fsck* \
  sbin/group* sbin/grp* sbin/ldconfig sbin/mkfs* sbin/newusers sbin/pw* sbin/tc sbin/user* sbin/vipw share/misc/pci.ids
rm -rf share/applications share/awk share/base-files share/binfmts share/debconf share/doc-base share/dpkg share/emacs \
  share/glib-2.0 share/initramfs-tools share/libdbi-perl share/ucf share/xfsprogs lib/*/glib-2.0 lib/*/gawk lib/*/libmariadb*
(cd sbin && rm -f agetty blk* blockdev chcpu chmem ctrlaltdel dcb findfs fsfreeze fstrim genl hwclock iconvconfig isosize \
  ldattach mkswap readprofile rtacct rtcwake rtmon sulogin swaplabel tipc update-* vdpa wipefs zic zramctl)
(cd bin && rm -f ./*part partx dir dmesg factor filan ipc* last lsblk lscpu lsfd lsipc lsirq lslocks lslogins lsmem lsns more \
  pinky pr procan ptx rdma script* sensible-* setterm shred slabtop top update-* utmpdump vdir wall wdctl zdump)
# Scripts whose interpreter has gone.
for file in bin/* sbin/*; do
  if [ -f "$file" ] && [ ! -L "$file" ] && head -c 30 "$file" | grep -Eq '^#!.*(perl|python)'; then rm "$file"; fi
done
# Hosts write every file by itself.
tar --create --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner --remove-files --directory share doc common-licenses |
  gzip --no-name > share/licences.tar.gz
# Libraries that only those load, or nothing.
for name in libdb-5 libicui18n libicuio libicutest libicutu libmvec libsemanage libsepol libsnmp perl5 \
  security/pam_userdb; do
  rm -rf lib/*/"$name"*
done
# Its own, not the host's: another distribution's has settings that this OpenSSL refuses.
cp --remove-destination "$root/etc/ssl/openssl.cnf" lib/ssl/openssl.cnf
# ICU is loaded for libxml2's rarer encodings, and no engine reads XML. Without its tables, an eighth of the image, it
# refuses those encodings.
find lib -type f -name 'libicudata.so.*' | while read -r tables; do
  dd if=/dev/zero of="$tables" bs=256K seek=1 count=$(($(stat --format=%s "$tables") / 262144 - 2)) conv=notrunc status=none
done
# What MariaDB's client shows for HELP: to load it takes a third of a new server's first start.
find share -name fill_help_tables.sql -exec truncate --size=0 {} +
# Programs of MariaDB that are for people with a server of another kind, each with half the server in it.
cd bin
rm -f aria_* innochecksum mariadb-access mariadb-conv mariadb-convert-table-format mariadb-dumpslow mariadb-find-rows \
  mariadb-fix-extensions mariadb-hotcopy mariadb-import mariadb-plugin mariadb-secure-installation mariadb-setpermission \
  mariadb-show mariadb-slap mariadb-tzinfo-to-sql mariadb-waitpid mariadbd-multi mariadbd-safe-helper msql2mysql myisam* \
  mytop perror replace resolve_stack_dump resolveip
# Where an absolute link leads on this machine says nothing of a host.
find "$root/usr" -type l ! -lname '/*' | while read -r link; do
  target=${link%/*}/$(readlink "$link")
  [ -L "$target" ] || [ -e "$target" ] || echo "$link"
done > "$root/dangling"
xargs --no-run-if-empty rm < "$root/dangling"

#!/bin/sh
# Makes a bare Debian root filesystem ($3) resemble Rocky Linux 9. Follows common.sh.
root=$3
install_packages firewalld network-manager nftables chrony netbase

write /usr/lib/os-release <<'END'
NAME="Rocky Linux"
VERSION="9.4 (Blue Onyx)"
ID="rocky"
ID_LIKE="rhel centos fedora"
VERSION_ID="9.4"
PLATFORM_ID="platform:el9"
PRETTY_NAME="Rocky Linux 9.4 (Blue Onyx)"
END
echo 'Rocky Linux release 9.4 (Blue Onyx)' | write /etc/rocky-release
ln -s rocky-release "$root/etc/redhat-release"
ln -s rocky-release "$root/etc/system-release"
rm -rf "$root/etc/debian_version" "$root/etc/apt" "$root/etc/dpkg" "$root/var/lib/dpkg"

# Debian's alternatives do not exist there, and sh is bash.
find "$root/usr" "$root/etc" -type l -lname '/etc/alternatives/*' | while read -r link; do
  ln -sfn "$(readlink "$root$(readlink "$link")")" "$link"
done
rm -rf "$root/etc/alternatives"
ln -sf bash "$root/usr/bin/sh"

# Accounts. On Debian, group 27 is sudo and group 10 is uucp.
chroot "$root" sh -eu <<'END'
userdel www-data
userdel uucp
groupmod --new-name nobody nogroup
groupmod --new-name wheel --gid 10 sudo
usermod --login chrony _chrony
groupmod --new-name chrony _chrony
groupadd --gid 27 mysql
useradd --system --uid 27 --gid 27 --home-dir /var/lib/mysql --shell /sbin/nologin mysql
END
sed -i -e 's/^%sudo/%wheel/' -e 's|secure_path=.*|secure_path=/sbin:/bin:/usr/sbin:/usr/bin|' "$root/etc/sudoers"

# As mariadb-connector-c-config installs them.
printf '[client-server]\n\n!includedir /etc/my.cnf.d\n' | write /etc/my.cnf
printf '[client]\n\n[client-mariadb]\n' | write /etc/my.cnf.d/client.cnf

write /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem < "$root/etc/ssl/certs/ca-certificates.crt"
install -d "$root/etc/pki/ca-trust/source/anchors" "$root/etc/pki/tls/certs"
ln -s /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem "$root/etc/pki/tls/certs/ca-bundle.crt"
ln -s /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem "$root/etc/pki/tls/cert.pem"
rm -rf "$root/etc/ssl/certs" "$root/usr/local/share/ca-certificates" "$root/usr/sbin/update-ca-certificates"
ln -s ../pki/tls/certs "$root/etc/ssl/certs"

write /usr/lib/sysctl.d/50-redhat.conf <<'END'
net.ipv4.conf.default.rp_filter = 1
net.ipv4.conf.*.rp_filter = 1
-net.ipv4.conf.all.rp_filter
# With MPTCP, NetworkManager would relax the filter.
-net.mptcp.enabled = 0
END

# chronyd never sets the clock (-x), because a container shares this machine's.
systemctl --root="$root" --quiet disable chrony.service
rm -rf "$root"/usr/lib/systemd/system/chrony* "$root/etc/chrony" "$root/etc/init.d/chrony" "$root/etc/default/chrony" \
  "$root"/etc/rc?.d/*chrony "$root"/usr/lib/NetworkManager/dispatcher.d/*chrony*
echo chronyd.service | write /usr/lib/systemd/ntp-units.d/50-chrony.list
echo 'OPTIONS="-x -u chrony"' | write /etc/sysconfig/chronyd
printf 'driftfile /var/lib/chrony/drift\nmakestep 1.0 3\n' | write /etc/chrony.conf
write /usr/lib/systemd/system/chronyd.service <<'END'
[Unit]
Description=NTP client/server
Conflicts=ntpd.service systemd-timesyncd.service

[Service]
Type=forking
PIDFile=/run/chrony/chronyd.pid
EnvironmentFile=-/etc/sysconfig/chronyd
ExecStart=/usr/sbin/chronyd -f /etc/chrony.conf $OPTIONS

[Install]
WantedBy=multi-user.target
END

# Installed and disabled: firewalld is the default.
rm "$root/etc/nftables.conf"
install -d -m 0700 "$root/etc/nftables"
write /etc/sysconfig/nftables.conf 0600 <<'END'
# Uncomment the include statement here to load the default config sample
# in /etc/nftables for nftables service.

#include "/etc/nftables/main.nft"
END
write /usr/lib/systemd/system/nftables.service <<'END'
[Unit]
Description=Netfilter Tables
Wants=network-pre.target
Before=network-pre.target

[Service]
Type=oneshot
ProtectSystem=full
ProtectHome=true
ExecStart=/sbin/nft -f /etc/sysconfig/nftables.conf
ExecReload=/sbin/nft 'flush ruleset; include "/etc/sysconfig/nftables.conf";'
ExecStop=/sbin/nft flush ruleset
RemainAfterExit=yes

[Install]
WantedBy=multi-user.target
END
systemctl --root="$root" --quiet enable chronyd.service firewalld.service

# Changes made with nmcli survive a reboot, unless the lab has given the host another address.
printf '[main]\nplugins=keyfile\nno-auto-default=*\n' | write /etc/NetworkManager/NetworkManager.conf
hand_over_network NetworkManager.service <<'SCRIPT'
#!/bin/sh
file=/etc/NetworkManager/system-connections/host0.nmconnection
grep -qsF "=$ADDRESS" "$file" && exit
umask 077
cat > "$file" <<END
[connection]
id=host0
type=ethernet
interface-name=host0

[ipv4]
method=manual
address1=$ADDRESS,$GATEWAY

[ipv6]
method=ignore
END
SCRIPT

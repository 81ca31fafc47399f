#!/bin/sh
# Makes a Debian root filesystem ($3) resemble Ubuntu Server 24.04 with ufw enabled. Follows common.sh.
root=$3
systemctl --root="$root" --quiet unmask systemd-resolved.service systemd-networkd-wait-online.service
install_packages systemd-resolved ufw netbase

write /usr/lib/os-release <<'END'
PRETTY_NAME="Ubuntu 24.04.1 LTS"
NAME="Ubuntu"
VERSION_ID="24.04"
VERSION="24.04.1 LTS (Noble Numbat)"
VERSION_CODENAME=noble
ID=ubuntu
ID_LIKE=debian
UBUNTU_CODENAME=noble
END
write /etc/lsb-release <<'END'
DISTRIB_ID=Ubuntu
DISTRIB_RELEASE=24.04
DISTRIB_CODENAME=noble
DISTRIB_DESCRIPTION="Ubuntu 24.04.1 LTS"
END

# The stub listens on 127.0.0.53:53 and 127.0.0.54:53. It has no upstream server, so queries fail at once.
ln -sf ../run/systemd/resolve/stub-resolv.conf "$root/etc/resolv.conf"
printf '[Resolve]\nLLMNR=no\nMulticastDNS=no\nCache=no-negative\n' | write /usr/lib/systemd/resolved.conf.d/ubuntu.conf
systemctl --root="$root" --quiet enable systemd-resolved.service

printf 'net.ipv4.conf.default.rp_filter=2\nnet.ipv4.conf.all.rp_filter=2\n' | write /etc/sysctl.d/10-network-security.conf

# sshd starts with the first connection.
systemctl --root="$root" --quiet disable ssh.service
systemctl --root="$root" --quiet enable ssh.socket

# ufw only writes its files while it is disabled, but it probes the kernel: hence the network namespace.
mount -t proc proc "$root/proc"
unshare --net chroot "$root" ufw allow 22/tcp
umount "$root/proc"
sed -i 's/^ENABLED=.*/ENABLED=yes/' "$root/etc/ufw/ufw.conf"
systemctl --root="$root" --quiet enable ufw.service

# Like the file that netplan generates for a static address. systemd-networkd 252 fails the link if it finds its address
# with another broadcast address, and the lab sets none.
hand_over_network systemd-networkd.service <<'SCRIPT'
#!/bin/sh
mkdir -p /run/systemd/network
cat > /run/systemd/network/10-netplan-host0.network <<END
[Match]
Name=host0

[Network]
LinkLocalAddressing=ipv6
IPv6AcceptRA=no

[Address]
Address=$ADDRESS
Broadcast=no

[Route]
Destination=0.0.0.0/0
Gateway=$GATEWAY
END
SCRIPT

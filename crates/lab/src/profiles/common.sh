#!/bin/sh
# The first part of every profile's script: copies Debian's root filesystem ($2) to the profile's ($3), and defines how
# packages are installed there. $1 is an empty tree with the package lists.
set -eu
lists=$1
root=$3
cp -a "$2" "$root"

install_packages() (
  export APT_CONFIG="$MMDEBSTRAP_APT_CONFIG" DEBIAN_FRONTEND=noninteractive
  mount -t proc proc "$root/proc"
  mount --bind -o ro "$root/proc/sys" "$root/proc/sys"
  printf '#!/bin/sh\nexit 101\n' > "$root/usr/sbin/policy-rc.d"
  chmod 755 "$root/usr/sbin/policy-rc.d"
  # A bare root has no dpkg, which the packages' scripts call.
  if [ ! -e "$root/usr/bin/apt-get" ]; then
    cd "$lists"
    apt-get -qq -o APT::Sandbox::User=root download dpkg
    dpkg-deb --fsys-tarfile dpkg_*.deb | tar -x -C "$root" ./usr/bin
  fi
  install -d "$root/var/cache/apt/archives/partial"
  apt-get -qq --yes --no-install-recommends -o APT::Sandbox::User=root -o Dir::State::status="$root/var/lib/dpkg/status" \
    -o Dir::Cache::archives="$root/var/cache/apt/archives" -o DPkg::Chroot-Directory="$root" \
    -o DPkg::Options::=--force-unsafe-io install udev "$@"
  [ -e "$root/usr/bin/apt-get" ] || rm -f "$root"/usr/bin/dpkg*
  rm -f "$root/usr/sbin/policy-rc.d" "$root"/var/cache/apt/archives/*.deb "$root/var/lib/dbus/machine-id"
  : > "$root/etc/machine-id"
  umount --recursive "$root/proc"
  # On an emulated host, network managers and SELinux depend on udev. It does not start in a container.
  systemctl --root="$root" --quiet unmask systemd-udevd.service systemd-udev-trigger.service
)

# Writes standard input to a file of the root filesystem. The mode is optional.
write() {
  rm -f "$root$1"
  install -D -m "${2:-0644}" /dev/stdin "$root$1"
}

# Hands host0 over to a network manager ($1) at boot. Standard input is a script that writes the manager's configuration
# from the lab's ADDRESS and GATEWAY.
hand_over_network() {
  write /usr/lib/lab/configure-network 0755
  write /etc/systemd/system/lab-network-manager.service <<UNIT
[Unit]
Description=Configuration of the lab host's network manager
DefaultDependencies=no
After=lab-network.service
Before=$1

[Service]
Type=oneshot
RemainAfterExit=yes
EnvironmentFile=/etc/lab-network
ExecStart=/usr/lib/lab/configure-network
ExecStart=/bin/ip -4 address flush dev host0

[Install]
WantedBy=sysinit.target
UNIT
  systemctl --root="$root" --quiet enable lab-network-manager.service "$1"
}

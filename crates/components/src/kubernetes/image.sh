# Fits containerd, runc, the CNI plugins and iptables to run in a host's own root.
mkdir -p libexec/containerd libexec/cni libexec/iptables
mv bin/containerd bin/containerd-shim-runc-v2 "$(find bin sbin -type f -name runc)" libexec/containerd
rm -f bin/containerd* bin/runc sbin/runc
relink libexec/containerd/* sbin/xtables-nft-multi

# Writes a script ($1) that runs a program of the image ($2), or else the package's ($3).
either() {
  script "$1" "[ -e $ON_HOSTS/$2 ] && exec $ON_HOSTS/$2 \"\$@\"; exec /usr/$3 \"\$@\""
}

# containerd notes each pod's shim by its path. If that is gone at a restart, it forgets the pod, which then runs twice.
mkdir -p "$root/etc/containerd/quorate"
shim=containerd-shim-runc-v2
either "$root/etc/containerd/quorate/$shim" libexec/containerd/$shim bin/$shim

for plugin in lib/cni/*; do
  name=${plugin##*/}
  case $name in
    bandwidth | bridge | host-local | loopback | portmap | tuning) relink "$plugin" ;;
    *) rm "$plugin" && continue ;;
  esac
  # Copies of it in /opt/cni/bin go on working with another image, and with the package.
  either "libexec/cni/$name" "$plugin" "$plugin"
done

for name in iptables iptables-restore iptables-save ip6tables ip6tables-restore ip6tables-save; do
  script "libexec/iptables/$name" "XTABLES_LIBDIR=$ON_HOSTS/$LIBRARIES/xtables exec $ON_HOSTS/sbin/xtables-nft-multi $name \"\$@\""
done

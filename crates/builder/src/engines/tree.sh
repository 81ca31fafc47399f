# The beginning of every script that works on a tree of extracted Debian packages ($1). What follows runs in its /usr, which
# is all that an image keeps, and may use what is defined here. Before it come ON_HOSTS, which is where hosts have that
# directory, the tree's ARCHITECTURE, and TOOLS, which is the /usr of a tree with patchelf for this machine.
set -eu
root=$1
cd "$root/usr"
LIBRARIES=lib/$ARCHITECTURE-linux-gnu

# From the same release as the tree, so that the machine does not count. It edits programs of any architecture.
patchelf() {
  own=$TOOLS/lib/$(uname -m)-linux-gnu
  "$own"/ld-linux-* --library-path "$own" "$TOOLS/bin/patchelf" "$@"
}

# Makes programs load the image's libraries in a host's own root.
relink() {
  loader=$(echo "$LIBRARIES"/ld-linux-*)
  for program; do
    # In the other order, or at once, patchelf 0.18 breaks programs that Go has linked.
    patchelf --force-rpath --set-rpath "$ON_HOSTS/$LIBRARIES" "$program"
    patchelf --set-interpreter "$ON_HOSTS/$loader" "$program"
    [ "$ARCHITECTURE" = "$(uname -m)" ] || continue
    "$loader" --inhibit-rpath '' --library-path "$LIBRARIES" "$program" -v < /dev/null > /dev/null 2>&1 || [ $? -lt 126 ] ||
      { echo "$program does not start after patchelf" >&2; exit 1; }
  done
}

# Writes one of a line.
script() {
  printf '#!/bin/sh\n%s\n' "$2" > "$1"
  chmod 755 "$1"
}

# Versions, while the archives are here.
for archive in "$root"/var/cache/apt/archives/*.deb; do
  dpkg-deb --show --showformat '${Package} ${Version}\n' "$archive"
done > share/quorate-packages

# Licences stay, the rest of the documentation goes.
rm -rf local share/info share/lintian share/locale share/man share/zoneinfo
find share/doc -type f ! -name copyright -delete
find share/doc -type l -delete
find share/doc -type d -empty -delete
# The host's are mounted there.
install -d -m 0755 local share/zoneinfo

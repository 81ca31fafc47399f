# Makes sure that the helper is on this host, then becomes it. Runs as root behind one channel; what it prints is read
# by upload.rs. It is quoted as a whole by the login shell, so it holds no single quote and no escaped quote.
set -u
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
export PATH LC_ALL
umask 022
cd /
dir=@DIR@
machine=$(uname -m)
sha256= size= hashes_itself=
case $machine in @BINARIES@ esac
program=$dir/quorate-$sha256
fail() { printf "quorate-failed %s\n" "$1"; exit 1; }
# The time of the file is set only after its content was verified and is safe on disk: half a write, a crash or a later
# edit leaves another time or size, and hashing 16 MB at every start would cost more than the rest of it.
state=need
case $(stat -c "%u:%a:%F:%s:%Y" "$dir" "$program" 2>/dev/null) in
"0:755:directory:"*"
0:755:regular file:$size:@MTIME@") state=have ;;
esac
uid=$(id -u)
# Decompress a sample, because a broken installation must not prevent the upload.
zstd=
if [ $state = need ] && [ "$(printf "\050\265\057\375\040\002\021\000\000ok" | zstd -dc 2> /dev/null | tr -d "\000")" = ok ]; then
zstd=zstd
fi
# The line begins with a line end, because a talkative shell profile may have left one open.
printf "\nquorate-ready %s %s %s %s\n" "$uid" "$machine" "$state" "$zstd"
[ "$uid" = 0 ] && [ -n "$sha256" ] || exit 1
if [ $state = need ]; then
read -r how count || exit 1
mkdir -p "$dir" && chown 0:0 "$dir" && chmod 755 "$dir" || fail directory
# A crash of the host leaves a partial upload.
find "$dir" -name ".upload.*" -mmin +60 -exec rm -f {} + 2> /dev/null
tmp=$(mktemp "$dir/.upload.XXXXXXXX") || fail directory
trap "rm -f $tmp" EXIT
# A signal would end the shell without running that trap.
trap "exit 1" HUP INT PIPE TERM
case $how in
gzip | zstd) head -c "$count" | "$how" -dc > "$tmp" || fail write ;;
*) head -c "$count" > "$tmp" || fail write ;;
esac
[ "$(stat -c %s "$tmp")" = "$size" ] && chmod 755 "$tmp" || fail checksum
# Our own program hashes itself ten times as fast as sha256sum, which decides wherever that fails.
sum=
[ $hashes_itself = false ] || sum=$("$tmp" checksum < /dev/null 2> /dev/null)
[ "$sum" = "$sha256" ] || [ "$(sha256sum < "$tmp")" = "$sha256  -" ] || fail checksum
mv -fT "$tmp" "$program" || fail install
trap - EXIT
( sync "$program" && touch -d @@MTIME@ "$program" ) < /dev/null > /dev/null 2>&1 &
printf "quorate-ok\n"
fi
exec "$program" helper

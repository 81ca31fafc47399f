# What engines need, why they do not start, and what they have left: room on their disks, connections.

note-preflight-engine-old = the host would install { $package } { $version }, but nothing older than { $oldest } works here; use a newer release of its distribution (Debian 12 and 13 are tested), or a package source with a newer version
note-preflight-data-newer = { $package } { $was } has opened the data on this host, and { $now }, which it is to get, cannot read them: use an image or a package source that is not older. The data were not touched
note-preflight-engine-behind = this host would install { $package } { $version }, older than { $running } on { $member }, which it is to join: it could not read the data there. Give it a package source or a distribution with that version, or upgrade it first
note-preflight-engine-unrun = the host would install { $package } { $version }, which was never tested with Quorate ({ $run } was): try it on spare hosts first
note-preflight-packages-unknown = the host's package lists do not contain { $packages }: their versions could not be checked, and installing them may fail; run `apt-get update` there and check again. Hosts without a package source get their engines from an image: `quorate engines build`
note-settings-refused = the database server does not accept the settings of the cluster file: { $error }; nothing was changed; correct them under `database.settings`
note-database-not-started = the database server does not start: { $error }. Correct the cause, such as a full disk or a wrong setting, and run `quorate apply`
note-step-stuck = { $why } (unchanged for { $seconds } s, so the step no longer waits)
note-disk-full = the disk under { $mount } is full: nothing more can be written in { $directory }{ $logs ->
    [none] {""}
   *[other] , where binary logs take { $logs } MiB
}; free or add space
note-disk-filling = the disk under { $mount } is { $used } % full, { $free } MiB are left for { $directory }{ $logs ->
    [none] {""}
   *[other] , where binary logs take { $logs } MiB
}; free or add space before it is full
note-preflight-disk-filling = the disk under { $mount } is { $used } % full, { $free } MiB are left{ $logs ->
    [none] {""}
   *[other] , and binary logs take { $logs } MiB
}; free or add space
note-database-connections-used-up = all connections of the database are taken: clients are refused; look for applications that do not return them, or raise `maxConnections`
note-schemas-missing = the database lacks { $schemas }, which the cluster file names: if it was dropped, `quorate db restore` brings it back from a backup; `quorate apply` creates it again, empty
note-database-connections-nearly = { $taken } of { $limit } connections of the database are taken: new clients wait or are refused, now or soon; look for applications that do not return them, or raise `maxConnections`
note-preflight-setting-fixed = `{ $setting }` says how the database stores its data, so it cannot change over existing data. Put back what the cluster has; with another value, load a dump into a new cluster

## The image with all engines

engines-building = Making the image from Debian's packages: one to three minutes
engines-image = { $path }: { $mib } MiB, SHA-256 { $digest }
engines-left-out = the image of the engines has no { $packages }: hosts need them from a package source. `quorate engines build --for CLUSTER.YAML` makes one that has them
note-engines-unknown-packages = the package sources of Debian { $release } have no { $packages }. Correct the names under a service's `run.packages`, or name other sources with `--sources`. No image was made
engines-signed = signed by { $signer }
engines-unsigned = signed by nobody
note-engines-no-key = { $path } holds no Ed25519 key: name another file with `--key`, or one that does not exist yet
note-engines-signer-other = the image is signed by { $signer }, and the cluster's present one by { $wanted }. If you trust the new one, write its key into the cluster file, as `signer` beside `image` under `engines`. Nothing was changed
note-engines-signer-wrong = the image is signed by { $signer }, and the cluster file takes only images that { $wanted } has signed (`signer`). Nothing was changed
note-engines-failed = the image of the engines: { $error }
note-engines-exists = { $path } is there already: name another file with `--output`, or remove it first
note-engines-no-image = { $path } is no image of engines: make one with `quorate engines build`
note-engines-file-damaged = { $path } was cut off or has changed since it was made: copy it again
note-engines-stopped = stopped while the image of the engines was sent: no host was changed, and the next run sends only the rest
note-preflight-not-in-image = this host needs the package { $package }, and has no package manager that Quorate knows (apt-get). `quorate engines build --for CLUSTER.YAML` makes an image with Kubernetes' runtime, BIND, nfs-ganesha and the packages of a service's `command`. Install anything else by hand, or take out of the file what needs it
note-preflight-installs-nothing = this host has no package manager that Quorate knows (apt-get): make an image with all engines (`quorate engines build`), and run `quorate apply --engines IMAGE`
note-preflight-systemd-old = systemd { $version } cannot run units in an image: { $oldest } or later is needed. Use a newer release of the distribution
note-preflight-noexec = { $mount } is mounted with noexec, so no engine of the image could start. Remove that option in /etc/fstab and run `mount -o remount,exec { $mount }`, or mount another filesystem at /opt/quorate
note-preflight-fapolicyd = fapolicyd runs, and refuses programs that no package has brought. Quorate was never run beside it, and needs at least this:
note-engines-do-not-run = systemd cannot start a program in the image under { $directory }, which is removed again ({ $error }). `quorate check --hosts --engines IMAGE` names the usual causes (noexec, SELinux, fapolicyd, an old systemd)
note-preflight-kernel-old = Linux { $release } is too old for what this host is to run: { $oldest } or later is needed. Boot a newer kernel
note-preflight-kernel-modules = Linux { $release } lacks modules that this host needs: { $modules }. Install the distribution's package with all of the kernel's modules, or boot its standard kernel
note-preflight-os-around = the engines come tested with their image, but were never run on { $os } { $version } (they were on Debian 11 to 13). Try it on spare hosts, and look there first at `journalctl -u etcd -u mariadb` and, with SELinux, at `ausearch -m avc`
note-engines-elsewhere = the cluster file names { $path } as the image of the engines, and it is not there: copy it to this place, or name another with `--engines`
note-engines-older = { $package } is { $was } on the hosts, and its data cannot go back to { $now }: use an image or a package source that is not older, by `engines:` in the cluster file or by `--engines`. Nothing was changed
note-engines-patch-first = { $package } is { $was } on the hosts, and goes on to { $now } safely only from { $first } or later: upgrade to that first. Nothing was changed
note-engines-skip = { $package } is { $was } on the hosts, and can go forward by one minor version at a time, not to { $now }: use an image with the version between first. Nothing was changed
note-status-engines = the engines run in the image { $digest }: { $engines }
note-engines-other-processor = { $path } is for { $has } processors, and the hosts have { $needs }: make the image on a machine like them
note-engines-bringing = sending the image of the engines ({ $mib } MiB) to the hosts that lack it
note-engines-not-brought = { $host } cannot take the image of the engines: { $error }. No host was changed
note-engines-missing = { $hosts } lack the image that the cluster’s engines come from (SHA-256 { $digest }), and it is not on this machine either: copy it to where `engines:` in the cluster file names it, or name it with `--engines`. Nothing was changed
note-engines-no-copies = from { $package } { $was } to { $now }, a member of Galera can catch up but cannot get a full copy from the other version. One that misses more writes than the others keep (gcache.size) stays out, and the run stops there: choose a quiet time, and add or replace no host until all have the new version
note-engines-no-way-back = { $engines }: once the newer versions have opened the data, the older ones cannot read them. Make a backup first
note-engines-no-room = { $directory } has { $free } MiB free, and { $needed } MiB are needed: free or add space
note-engines-damaged = the image arrived damaged; what was sent is removed: run the command again, and compare its SHA-256 with the original's if this happens again
note-engines-not-here = the image of the engines is not on this host: run `quorate apply --engines IMAGE` with the image that the cluster uses
note-engines-lack = the image has no { $package }, which this host needs from it: make one with `quorate engines build --for CLUSTER.YAML`
note-status-engines-verified = dm-verity checks the image on { $hosts }
note-status-engines-unusable = the image of the engines is missing or damaged on { $hosts }, where engines may crash or not start. Look at `journalctl -b -u 'quorate-engines@*'` and `dmesg` there; `quorate apply --engines IMAGE` sends it again, after which the host needs a reboot
note-status-engines-replaced = engines on { $hosts } still run from the damaged copy of the image, which was replaced. Run `quorate node reboot HOST`; where no other host can take over, `systemctl reboot` there, at a time when an outage is acceptable
note-preflight-cgroups = { $program } needs cgroup controllers that this host does not offer: { $controllers }. Remove `cgroup_disable=` from the kernel's command line, or boot the distribution's standard kernel
note-engines-file-differs = { $path } names other engines: change its `engines:` too, or the next run goes back to them
note-settings-no-directory = `{ $setting }` under `database.settings` names { $path }, and this host has no such directory: the server would not start; nothing was changed. Make it on every database host, for the account mysql
note-settings-no-zone = the database server on this host knows no time zone { $zone }, and would not start with it as `default_time_zone` under `database.settings`; nothing was changed. Write an offset, such as "+08:00"; or first load the zones into the database (`mariadb-tzinfo-to-sql`, of the package mariadb-client; the engines' image does not have it)
note-settings-no-room = `{ $setting }` under `database.settings` needs { $needed } MiB in { $directory }, and this host has { $free } MiB free there: the server would not start; nothing was changed. Choose less, or make room
note-settings-fatal = { $why }. This host alone has the new `database.settings`: correct them or take them back in the file, and apply it again

# What engines need, why they do not start, and what they have left: room on their disks, connections.

note-preflight-engine-old = this host would install { $package } { $version }, but { $oldest } or later is required. Use a newer distribution release (Debian 12 and 13 are tested) or package source
note-preflight-data-newer = cannot downgrade { $package } from { $was } to { $now }: the older version cannot read the data on this host. The data was not modified. Use an image or package source with the same or a newer version
note-preflight-engine-behind = this host would install { $package } { $version } and could not read the data of { $member }, which runs { $running }. Use a package source or distribution with that version, or upgrade this host first
note-preflight-engine-unrun = this host would install { $package } { $version }, which is untested with Quorate (tested: { $run }). Try it on spare hosts first
note-preflight-packages-unknown = the host's package lists do not contain { $packages }: versions cannot be checked, and installation may fail. Run `apt-get update` on the host and check again. For hosts without a package source, build an engine image with `quorate engines build`
note-settings-refused = { $cause ->
    [collation] the database server's character set and collation do not match: { $error }. Set both `character_set_server` and `collation_server` in `database.settings`, for example to latin1 and latin1_swedish_ci
   *[other] the database server rejects the configured settings: { $error }. Fix `database.settings`
}
note-database-not-started = the database server failed to start: { $error }. Fix the cause, such as a full disk or an invalid setting, then run `quorate apply`
note-step-stuck = { $why } (gave up after { $seconds } s without progress)
note-disk-full = filesystem { $mount } is full: cannot write to { $directory }{ $logs ->
        [none] {""}
       *[other] {" "}(binary logs use { $logs } MiB)
    }. Free or add space
note-disk-filling = filesystem { $mount } is { $used } % full: { $free } MiB left for { $directory }{ $logs ->
        [none] {""}
       *[other] {" "}(binary logs use { $logs } MiB)
    }. Free or add space
note-preflight-build-disk-rotational = the disk of filesystem { $mount } reports itself as rotational, so image builds on this host may be slow. Use an SSD. Virtual disks often report this even on SSDs; in that case, ignore this warning
note-preflight-disk-filling = filesystem { $mount } is { $used } % full: { $free } MiB left{ $logs ->
        [none] {""}
       *[other] {" "}(binary logs use { $logs } MiB)
    }. Free or add space
note-database-connections-used-up = all database connections are in use: clients are being rejected. Check applications for connection leaks, or raise `maxConnections`
note-schemas-missing = configured schemas are missing from the database: { $schemas }. If a schema is new, `quorate apply` creates it. If it was dropped, restore it with `quorate backup restore db`, because `apply` would recreate it empty
note-database-connections-nearly = { $taken } of { $limit } database connections are in use: new clients may be queued or rejected. Check applications for connection leaks, or raise `maxConnections`
note-preflight-setting-fixed = cannot change `{ $setting }` on an existing database: it determines the storage format. Restore the previous value, or import a dump into a new cluster

## The image with all engines

engines-building = Building the image from Debian packages (one to three minutes)
note-engines-new-key = generated a new signing key: { $path }. Back it up: a cluster only accepts engine images signed with one key
engines-image = { $path }: { $architecture }, { $mib } MiB, SHA-256 { $digest }
engines-left-out = the engine image does not include { $packages }, so hosts must install them from a package source. To include them, run `quorate engines build --for CLUSTER.YAML`
note-engines-unknown-packages = packages not found in Debian { $release }: { $packages }. No image was built. Check the names in the service's `run.packages`, or specify other sources with `--sources`
engines-signed = signed by { $signer }
engines-unsigned = unsigned
note-engines-no-key = { $path } does not contain an Ed25519 key. Pass another key file to `--key`, or a new path to generate one
note-engines-signer-other = the image is signed by { $signer }, but the cluster's current image is signed by { $wanted }. If you trust the new key, set it as `signer` next to `image` under `engines`
note-engines-signer-wrong = the image is signed by { $signer }, but `signer` in the cluster file requires { $wanted }
note-engines-failed = engine image: { $error }
note-engines-exists = { $path } already exists. Remove it, or choose another file with `--output`
note-engines-no-image = { $path } is not an engine image. Build one with `quorate engines build`
note-engines-file-damaged = { $path } is truncated or was modified after it was built. Copy it again
note-engines-stopped = interrupted while uploading the engine image. No host was reconfigured, and the next run resumes the upload
note-preflight-not-in-image = this host needs the package { $package } but has no supported package manager (apt-get). `quorate engines build --for CLUSTER.YAML` builds an image with the Kubernetes runtime, BIND, nfs-ganesha and the packages for a service's `command`. Install other packages manually, or remove the feature that needs them
note-preflight-installs-nothing = this host has no supported package manager (apt-get). Build an engine image with `quorate engines build`, then run `quorate apply --engines IMAGE`
note-preflight-systemd-old = systemd { $version } cannot run units in an image: { $oldest } or later is needed. Use a newer release of the distribution
note-preflight-noexec = { $mount } is mounted with noexec, so binaries in the engine image cannot run. Remove that option in /etc/fstab and run `mount -o remount,exec { $mount }`, or mount another filesystem at /opt/quorate
note-preflight-fapolicyd = fapolicyd is running and blocks unpackaged binaries. Quorate is untested with fapolicyd and needs at least:
note-engines-do-not-run = systemd cannot run binaries from the image in { $directory } ({ $error }), so the image was removed. Check for common causes (noexec, SELinux, fapolicyd, an old systemd) with `quorate check --hosts --engines IMAGE`
note-preflight-kernel-old = Linux { $release } is too old for this host's components: { $oldest } or later is needed. Boot a newer kernel
note-preflight-kernel-modules = Linux { $release } lacks modules that this host needs: { $modules }. Install the distribution's package with all of the kernel's modules (`kernel-modules-extra` on RHEL), or boot its standard kernel
note-preflight-os-around = the engine image is untested on { $os } { $version } (tested: Debian 11 to 13). Try it on spare hosts first, and check `journalctl -u etcd -u mariadb` and, with SELinux, `ausearch -m avc`
note-engines-elsewhere = the engine image { $path } from the cluster file does not exist. Copy it there, or specify another with `--engines`
note-engines-older = cannot downgrade { $package } from { $was } to { $now }: the data is not backward compatible. Select an image or package source with the same or a newer version, using `engines:` in the cluster file or `--engines`
note-engines-patch-first = cannot safely upgrade { $package } from { $was } to { $now }. Upgrade to { $first } or a later patch release first
note-engines-skip = cannot upgrade { $package } from { $was } to { $now }: minor versions cannot be skipped. Use an image with the next minor version first
note-status-engines = engine image { $digest }: { $engines }
note-status-engines-of = { $architecture }: { $image }
note-engines-needs-root = building an engine image needs root, because the packages are unpacked with their owners and permissions. Run the command as root. With sudo, pass `--key` to keep using your own signing key
note-engines-no-architecture = no engine image for the { $architecture } architecture of { $hosts }. Build one with `quorate engines build --arch { $architecture } --for CLUSTER.YAML`, then add { $file } to `engines:` in the cluster file, or pass it with `--engines`
note-engines-same-architecture = { $first } and { $second } are both engine images for { $architecture }. Specify one image for each architecture
note-engines-versions-differ = the engine images cannot run in one cluster: { $package } is { $one } for { $first } and { $other } for { $second }. Build both with the same `--release` and `--sources`. To upgrade, specify the new images of both architectures
note-engines-signers-differ = the engine images for { $first } and { $second } are signed by different keys. Build both with the same `--key`
note-engines-copy-modified = the engine image on { $host } differs from the one that was deployed, so it was not copied. Pass the image file with `--engines`, and find out what changed /opt/quorate/engines on that host
note-engines-bringing = uploading the engine image ({ $mib } MiB) to hosts that do not have it
note-engines-not-brought = cannot upload the engine image to { $host }: { $error }. No host was reconfigured
note-engines-missing = the cluster's engine image (SHA-256 { $digest }) is missing on { $hosts } and on this machine. Copy it to the path set by `engines:` in the cluster file, or specify it with `--engines`
note-engines-copy-unsigned = the engine image is missing on { $hosts } and on this machine, and a copy from another host cannot be checked against `engines.signer`. Pass the signed image with `--engines`, or remove `signer` from the cluster file to accept an unsigned copy
note-plan-engines-copied = engines: the deployed image will be copied from { $source } to { $hosts }. The copy has no signature; to use the original image file instead, pass `--engines`
note-engines-kept = engines: { $path } is not on this machine. Keeping the deployed engine image
note-engines-no-copies = between { $package } { $was } and { $now }, Galera supports incremental state transfer (IST) but not a full transfer (SST). A member that misses more writes than gcache.size holds cannot rejoin, which stops the upgrade. Upgrade under low write load, and do not add or replace hosts until all run the new version
note-engines-no-way-back = { $engines }: this upgrade cannot be rolled back, because older versions cannot read the upgraded data. Create a backup first
note-engines-no-room = not enough disk space in { $directory }: { $needed } MiB required, { $free } MiB free. Free or add space
note-engines-damaged = the uploaded image was corrupt and has been deleted. Retry; if this recurs, compare its SHA-256 with the original
note-engines-not-here = the engine image is missing on this host. Run `quorate apply --engines IMAGE` with the cluster's image
note-engines-lack = the engine image does not include { $package }, which this host needs. Rebuild it with `quorate engines build --for CLUSTER.YAML`
note-status-engines-verified = dm-verity checks the image on { $hosts }
note-status-old-passwords = { $hosts } missed a password rotation, so the old password may still work there. Run `quorate apply`
note-status-engines-unusable = the engine image is missing or corrupt on { $hosts }: engines may crash or fail to start. Check `journalctl -b -u 'quorate-engines@*'` and `dmesg` there. Upload it again with `quorate apply --engines IMAGE`, then reboot the host
note-status-engines-replaced = the corrupt engine image on { $hosts } was replaced, but engines are still running from the old copy. Run `quorate node reboot HOST`. If no other host can take over, run `systemctl reboot` there during a maintenance window
note-preflight-cgroups = { $program } needs cgroup controllers that this host does not offer: { $controllers }. Remove `cgroup_disable=` from the kernel's command line, or boot the distribution's standard kernel
note-engines-file-differs = { $path } specifies different engines. Update its `engines:` too, or the next run will revert to them
note-settings-no-directory = the directory { $path } (`{ $setting }` in `database.settings`) does not exist on this host, so the server would not start. Create it on every database host, owned by mysql
note-settings-no-zone = the time zone { $zone } (`default_time_zone` in `database.settings`) is unknown to this database server, so it would not start. Use an offset such as "+08:00", or load the time zone tables with `mariadb-tzinfo-to-sql` (in mariadb-client, not in the engine image)
note-settings-no-room = `{ $setting }` in `database.settings` requires { $needed } MiB in { $directory }, but only { $free } MiB is free, so the server would not start. Lower the value or free some space
note-settings-fatal = { $why }. Only this host has the new `database.settings`. Fix or revert them, then run `quorate apply`
note-disk-inodes-exhausted = filesystem { $mount } has run out of inodes ({ $free } free): cannot create files in { $directory }. Delete unneeded files; `du --inodes -x { $mount }` counts them
note-disk-inodes-scarce = filesystem { $mount } is running out of inodes: { $free } left for { $directory }. Delete unneeded files; `du --inodes -x { $mount }` counts them
note-command-exit-status = exit status { $status }
note-command-killed = killed by a signal

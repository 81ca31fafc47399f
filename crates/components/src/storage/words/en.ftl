component-glusterfs = GlusterFS
component-mount = shared storage mount
component-nfs = NFS server
note-glusterfs-may-split = split-brain is possible: during a network partition, { $one } and { $other } both keep accepting writes. A file changed on both is unreadable until you choose a copy. Add an arbiter on a third host to prevent this
note-glusterfs-no-arbiter = two replicas need an arbiter, but there are too few hosts without the storage role. Add a host; an arbiter stores only metadata. Or set `arbiters: []` under `storage.glusterfs` and accept the risks: both sides of a partition accept writes, a file changed on both is unreadable until you choose a copy, and a host that was offline serves stale data while it is alone
note-glusterfs-no-fuse = /dev/fuse is missing, so this host cannot mount GlusterFS. Run `modprobe fuse`
note-glusterfs-key-fixed = cannot change `{ $key }` under `storage.glusterfs` on an existing volume. Restore `{ $key }: { $value }`
note-glusterfs-places-fixed = GlusterFS bricks cannot be reordered or removed. Restore the storage hosts { $copies }, in this order{ $arbiters ->
        [none] , without an arbiter
       *[other] , with `arbiters: [{ $arbiters }]` under `storage.glusterfs`
    }. List an additional replica set and its arbiter after them. To replace a host, run `quorate node replace`
note-brick-unmounted = { $mount }, which holds this host's brick, is not mounted. Mount it; if the disk is empty, `quorate apply` copies the files from the other hosts
note-brick-on-system-disk = { $directory } is on the system or database disk, which shared files could fill. Mount a dedicated filesystem there, or set `systemDisk: true` under `storage.glusterfs`
note-brick-of-another = { $path } is not empty and is not this host's brick (expected { $wanted }{ $found ->
        [none] {""}
       *[other] , found { $found }
    }). Restore the previous order of the hosts, or move the directory aside
note-brick-outdated = { $path } is a stale brick that another host or disk has replaced, so it may be missing writes. Use its replacement, or move the directory aside to copy the files from the other hosts
note-brick-needs-all = cannot start an empty brick while { $absent } is unreachable: that member of the replica set may have the files. Bring it online, or replace it with `quorate node replace`
note-bricks-lost = the shared storage data is missing on all of { $hosts }: their disks were replaced or are not mounted at { $directory }. Mount one of the original disks. If all are permanently lost, move that directory aside on any arbiter, and start with empty storage: `quorate apply --recover-with { $host }`
note-brick-not-prepared = no brick found in { $directory }: its disk is not mounted, or was replaced. Mount it; if it is empty, `quorate apply` then copies the files from the other hosts
note-brick-not-noted = this empty brick was not started: cannot mark it for healing on the other bricks ({ $why }). Check `quorate status`, then run `quorate apply` again
note-brick-starting = this brick has just started, and the mounts are connecting to it
note-brick-not-configured = this host has no brick configuration. If it is a storage host or an arbiter, run `quorate apply`
note-brick-withdrawn = this brick is stopped so that it does not delay writes: its host's network is impaired by { $fault }. It starts and heals automatically when the network is stable
note-brick-stalling = the brick process is being suspended repeatedly, which delays writes on all hosts. Find the process that sends it SIGSTOP, such as a CPU limiter
note-brick-withdrawn-stalling = this brick is stopped so that it does not delay writes: its process was suspended repeatedly. It starts again after a minute. Find the process that sends it SIGSTOP, such as a CPU limiter
note-brick-isolated = this brick was stopped because a network partition interrupted a write on its host. It starts and heals automatically when the partition ends
note-brick-unconfirmed = this brick waits for { $hosts } to confirm that its data is current. Start those hosts, and check their `quorate-agent` (port { $port }) and `quorate-brick-watch`. A majority of the replica set starts after 30 s. If a host has an outdated release or CA, run `quorate apply`
note-brick-stale = this brick is stale, for example after a snapshot restore. It is out of service and is refilled automatically from the other bricks
note-brick-stale-serving = this brick was rolled back and may be serving old files. Run `systemctl stop quorate-brick` on this host now, then `quorate apply`
note-brick-refill-waits = this brick is stale, for example after a snapshot restore, and is out of service. Its refill needs the brick, `quorate-brick-watch` and the agent on { $hosts }. Start them, or replace a lost host with `quorate node replace --lost`
note-brick-refill-failed = this brick is stale and cannot be refilled: { $error }. Run `quorate apply`. If the error persists, replace { $path } with an empty directory and apply again
note-brick-no-source = this brick is out of service: after a rollback, no brick has all acknowledged writes. Restore a current disk, or accept the loss by running `{ $program } storage accept-brick` on the storage host with the best data
note-brick-conflict = this brick is out of service: after a rollback, it and the running bricks may each have writes that the other side lacks. On this host, run `{ $program } storage refill-brick` to use their data, or `{ $program } storage accept-brick` to use this brick's. The replaced files are saved
note-brick-has-no-data = this brick is empty or an arbiter. Run the command on a storage host that has the files
note-brick-refill-refused = cannot refill this brick: the other bricks are offline, stale, or still healing from it. See `quorate status`
note-brick-possibly-stale = the brick on { $host } may have stale files: it was rolled back, or it started while its peers were unreachable. Bring back or replace the other storage hosts, then run `quorate apply`
note-brick-data-saved = { $host } saved shared files before a repair, in { $paths }. Copy what you need into the mount, then delete them to free the space
note-brick-unchecked = other bricks cannot query the brick on { $host }, so they would not detect a rollback. Check `quorate-agent`, `quorate-brick-watch` and port { $port } on that host. If a host has an outdated release or CA, run `quorate apply`
note-brick-divergent = the bricks have different copies of { $count } or more paths ({ $files }), so clients may read damaged data. If this is not repaired within minutes, compare and save the copies under { $path }, then run `{ $program } storage keep-copy PATH` on the host with the correct one
note-brick-not-in-sync = cannot compare the bricks while one is offline or healing. See `quorate status`, and try again later
note-brick-not-divergent = { $path } has no differing copies, or is being written. Use a path that `quorate status` reports
note-brick-file-replaced = { $path } was replaced by a different file on one brick and cannot be healed in place. Run `{ $program } storage refill-brick` on the host with the wrong copy
note-brick-behind = this brick is healing ({ $files } or more files pending) and provides no redundancy until it has finished. If the count does not fall, check `journalctl -u quorate-brick-heal` on the other storage hosts, and restart any program that has held a file lock since before this brick started
note-mount-lock-lost = a process on { $host } holds a file lock that was lost on { $bricks } after a brick restart or disconnect. Its writes fail or need healing, which can keep storage degraded and block rolling restarts and CA rotation. Find the process with `fuser -vm { $path }` on { $host }, and restart it
note-brick-unreached = the mounts on { $hosts } are not connected to this brick, so it misses their writes. If this persists, check the firewall (port { $port }) and `journalctl -u quorate-brick` on this host
note-brick-split-brain = split-brain: { $count } files have conflicting copies and are unreadable ({ $files }). Back up both copies of each from { $path } on the storage hosts. Then run this on this host for each file, with the address of the host whose copy you want to keep: `{ $command }`
note-brick-unaided = { $unit } is not running: { $task ->
        [heal] other bricks may not be healed
       *[other] healing and split-brain alerts will not fire
    }. Run `quorate apply`
note-mount-hides = { $path } contains files that the mount would hide. Move them aside, and copy them back after mounting
note-mount-taken = cannot mount at { $path }: { $other } is a symlink, a file or an existing mount. Remove or unmount it, or choose another path
note-mount-not-sealed = cannot make { $path } immutable ({ $error }), so applications could write to the local disk while the storage is unmounted. Choose a path on ext4, XFS or Btrfs
note-mount-missing = the shared storage is not mounted here: see `journalctl -u quorate-mount`, or run `quorate apply`
note-mount-fails = cannot write to the shared storage on this host ({ $error }): too few bricks are reachable, or their disks are full
note-mount-set-lost = this host reaches too few bricks of a replica set (unreachable: { $hosts }): its files appear to be missing until they return
note-mounts-all-fail = no host can write to the shared storage
note-mount-names = the brick entries in /etc/hosts are wrong or missing, so the mount cannot reconnect to bricks. Repairing them failed: { $why }. Make the file writable (`lsattr /etc/hosts`)
note-mount-hangs = the shared storage has been unresponsive on this host for { $seconds } s. This is normal for up to 15 s after a storage host fails; otherwise check `journalctl -u quorate-mount`
note-plan-arbiter = { $host } is the arbiter of { $copies }: it stores only file metadata, and decides which copy is current
note-plan-brick-copies = the brick on { $host } is empty and will be healed from the other bricks; it provides no redundancy until then
note-growth-needs-all = cannot add a replica set while { $absent } is unreachable. Bring it online, or remove or replace it first
note-growth-keeps-mounts = cannot remove the mount on { $other } and add a replica set in the same change. Apply them separately
note-growth-selected = a replica set must be added on all hosts in one run. Run `quorate apply` without selecting hosts or components
note-growth-waits = waiting for { $hosts } to unmount the shared storage before mounting it with the new replica set
note-growth-unproved = the shared storage remains unmounted because { $absent } may not be ready for the new replica set. Bring it online and run `quorate apply`. If it is permanently lost, use `quorate node replace --lost` or `node remove --lost`
note-mount-held = the shared storage stays unmounted on this host until all hosts have stopped using the old brick layout. Run `quorate apply`
note-plan-growth = the shared storage grows to { $sets } replica sets. It will be unmounted on { $hosts } simultaneously for a few seconds: open files and locks are lost. Services in the cluster file restart automatically; stop other applications and containers that use it first. Existing files are not rebalanced
note-plan-unmount = the shared storage will be unmounted on { $hosts }. Stop applications that use it first, or their writes will fail
note-plan-remount = the shared storage will be remounted on { $hosts }. Restart applications and containers that use it; services in the cluster file restart automatically
watch-glusterfs-disk-filling = { watch-disk-filling }
watch-glusterfs-disk-full = { watch-disk-full }
watch-glusterfs-healing = a shared storage brick has had pending heals for ten minutes and provides no redundancy. Check `quorate status`
watch-glusterfs-split-brain = split-brain: some shared files have conflicting copies and are unreadable. `quorate status` lists them and shows how to choose a copy
watch-glusterfs-divergent = the bricks have different copies of shared files: `quorate status` lists the files and the remedy
watch-glusterfs-stale = a brick of the shared storage has lost data and has not been refilled: `quorate status` shows the brick and the reason
watch-mount-brick-unreached = a shared storage mount is disconnected from a brick, which is missing its writes. Check `quorate status`
watch-mount-disk-filling = the NFS export is nearly full: free or add space before writes fail
watch-mount-disk-full = the NFS export is full, and nothing can be written there: free or add space
note-nfs-on-system-disk = { $directory } is on the system or database disk, which shared files could fill. Mount a dedicated filesystem there, or set `systemDisk: true` under `storage.nfs`
note-nfs-data-missing = the NFS server cannot start: { $path } is missing, so its disk is not mounted or was replaced. Mount the disk and run `quorate apply`. If the files are permanently lost, start with empty storage: `mkdir -p { $path }`
note-nfs-data-not-migrated = the cluster already has shared files, but the new NFS server has no { $path }. Stop the applications, and copy the files there or attach their disk. To start with empty storage, run `mkdir -p { $path }` on this host
note-nfs-data-stays = cannot move or remove the NFS server: the shared files would be left in { $directory } on { $host }. Restore `storage.nfs` with `directory: { $directory }`, and the storage role of { $host }. To migrate, see "Move the NFS server" in docs/deploy/storage.md
watch-nfs-disk-filling = { watch-disk-filling }
watch-nfs-disk-full = { watch-disk-full }
note-plan-export-left = the files on { $export } will not be migrated. Hosts switch one at a time, and see different files until all have switched
note-export-unreachable = the NFS server { $server } is not responding on TCP port { $port } ({ $error }). Check that it is running and not blocked by a firewall
note-export-no-client = this host's kernel has no NFS client: load it with `modprobe nfs`
note-export-denied = { $export } is not exported to this host. Compare the path and the allowed addresses with `exportfs -v` on the server, or with the NAS's settings. The option noresvport needs `insecure` there
note-export-version = cannot mount { $export } with NFS { $version }. Set another `version` under `storage.external`
note-export-other-version = cannot mount { $export } with NFS { $version }, but NFS { $other } works (locking not tested). Set `version: { $other }` under `storage.external`
note-export-not-mounted = cannot mount { $export } ({ $error }). Check the kernel log (`dmesg`) and `options` under `storage.external`
note-export-late = { $export } did not respond within { $seconds } s. A restarted NFS server has a grace period of up to 90 s; retry after that
note-export-unwritable = root cannot write to { $export } ({ $error }). Export it with `rw,no_root_squash`, and check its free space
note-export-squashes = { $export } uses root squashing, so containers cannot set file ownership. Export it with `no_root_squash`; for NFS 4, also allow numeric owner IDs
note-export-no-locks = the NFS server does not grant file locks ({ $error }). Enable locking on the server. NFS 3 needs rpc.statd on both sides, and open ports for that and for lockd; NFS 4 needs neither
note-export-locks-doubled = { $export } granted the same lock to two hosts at once, so applications that rely on locks could corrupt their files. Use another NFS version, or a single address if the server has several
note-export-locks = { $export }: file locks are exclusive between hosts
note-export-locks-alone = { $export } grants locks; exclusion against { $partner } was not verified, because that host was not checked at the same time
note-export-locks-untried = locking on { $export } was not tested, because NFS 3 requires { $unit }. `apply` starts it and verifies that locks are granted. To test locking between two hosts beforehand, start it manually
note-export-mounts = { $export } mounts with NFS { $version } and is writable
note-export-filling = { $export } is { $used } % full: free or add space
note-export-far = the round-trip time to { $export } is { $ms } ms (under 1 ms is typical on a LAN). Each small file needs several round trips
note-export-fails = cannot write to the NFS export on this host ({ $error }). Check on the server that it is still exported to this host with `rw,no_root_squash`, and has free space. After "Stale file handle", run `systemctl restart quorate-mount` here
note-export-hangs = { $export } has been unresponsive on this host for { $seconds } s. Applications that use it block until it returns. Check the NFS server and the network
note-storage-class-no-export = the cluster file has no NFS export. Add `export` with a `vip` next to `glusterfs` under `storage`, or set `storage.external.export` to a directory on your own server
note-progress-healing = the brick on { $host } is healing: at least { $files ->
    [one] { $files } file
   *[other] { $files } files
} left

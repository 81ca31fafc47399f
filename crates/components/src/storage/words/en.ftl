component-glusterfs = GlusterFS
component-mount = mount of the shared storage
component-nfs = NFS server
note-glusterfs-may-split = split-brain is possible: if the network is cut between { $one } and { $other }, both go on writing shared files. A file that both change can be read by nobody until you choose a copy. An arbiter on a third host prevents that
note-glusterfs-no-arbiter = two copies need a third host as their arbiter, and the file has too few hosts without the role storage. Add one; it keeps no content. Or write `arbiters: []` under `storage.glusterfs`: then both sides of a cut go on writing, a file that both change can be read by nobody until you choose a copy, and a host that was away serves old content while it is alone
note-glusterfs-no-fuse = this host has no /dev/fuse, through which GlusterFS is mounted: load the kernel's module with `modprobe fuse`
note-glusterfs-key-fixed = `{ $key }` under `storage.glusterfs` cannot change over existing files; nothing was changed. Put back `{ $key }: { $value }`
note-glusterfs-places-fixed = the bricks of GlusterFS keep their places, and none can go; nothing was changed. Put back the storage hosts { $copies }, in this order{ $arbiters ->
        [none] , without an arbiter
       *[other] , and keep their arbiters with `arbiters: [{ $arbiters }]` under `storage.glusterfs`
    }. `quorate node replace` gives a host's place to a new one. A further replica set, and its arbiter, follow these in the file
note-brick-unmounted = { $mount } should be mounted here and is not, and this host's brick lies on it. Mount it; on an empty disk `quorate apply` copies the files from the other hosts
note-brick-on-system-disk = { $directory } is on the disk of the system or of the database, which the shared files could fill. Mount a filesystem of its own there, or write `systemDisk: true` under `storage.glusterfs`
note-brick-of-another = { $path } has files, and is not this host's brick ({ $wanted }){ $found ->
        [none] {""}
       *[other] : it was { $found }
    }. Nothing was changed. Put the hosts into their former order, or move the directory aside
note-brick-outdated = { $path } is a brick that another host or disk has replaced since, and nobody knows what its files lack. Nothing was changed. Use the one that replaced it; or move the directory aside, and the files are copied from the other hosts
note-brick-needs-all = an empty brick starts only when all hosts of its replica set answer, for { $absent } may have the files: bring it back, or replace it with `quorate node replace`
note-bricks-lost = the files of the shared storage are on none of { $hosts }: their disks were replaced, or are not mounted at { $directory }. Bring one back. If all are lost for good, move what an arbiter has there aside, and begin without files: `quorate apply --recover-with { $host }`
note-brick-not-prepared = { $directory } holds no brick: its disk is not mounted, or was replaced. Mount it; if it is empty, `quorate apply` then copies the files from the other hosts
note-brick-not-noted = the other bricks could not be told that this one is empty ({ $why }), so it was not started: see `quorate status`, and run `quorate apply` again
note-brick-starting = this brick has just started, and the mounts are connecting to it
note-brick-behind = this brick lacks changes of { $files } or more files, which are being copied to it: until then it stands in for no other one. If the number does not fall, see `journalctl -u quorate-brick-heal` on the other storage hosts
note-brick-unreached = the mounts on { $hosts } are not connected to this brick, so it misses their writes. If this lasts, look for a packet filter (port { $port }) and see `journalctl -u quorate-brick` here
note-brick-split-brain = split-brain: the copies of { $count } files were changed apart, and they cannot be read ({ $files }). Save both copies of each from { $path } on the storage hosts; then run this here for each, with the address of the host whose copy is to stay: `{ $command }`
note-brick-unaided = { $unit } does not run: { $task ->
        [heal] what other bricks miss may not be copied to them
       *[other] no alert tells of healing or of a split-brain
    }. Run `quorate apply`
note-mount-hides = { $path } has files, which the mount would hide: move them aside, and copy them in when it is mounted
note-mount-taken = { $path } cannot be the mount point, because of { $other }: it is a link or a file, or something is mounted there already. Remove or unmount that, or choose another path
note-mount-not-sealed = { $path } cannot be made immutable ({ $error }), so programs would write into it while nothing is mounted. Choose a path on ext4, XFS or Btrfs
note-mount-missing = the shared storage is not mounted here: see `journalctl -u quorate-mount`, or run `quorate apply`
note-mount-fails = the shared storage cannot be written here ({ $error }): too few bricks are reached, or their disks are full
note-mount-set-lost = too few bricks of a replica set are reached here ({ $hosts } are not): its files seem to be missing until they are back
note-mounts-all-fail = no host can write a shared file
note-mount-names = the names of the bricks in /etc/hosts are wrong or missing, so no brick is found again once its connection ends. They cannot be put back: { $why }. Make the file writable (`lsattr /etc/hosts`)
note-mount-hangs = the shared storage has not answered here for { $seconds } s. After the loss of a brick's host that ends within 15 s; otherwise see `journalctl -u quorate-mount`
note-plan-arbiter = { $host } is the arbiter of { $copies }: it keeps the names of the shared files and no content, and decides which copy is current
note-plan-brick-copies = the brick on { $host } is empty and gets all files from the others; until it has them, it stands in for none of them
note-growth-needs-all = a replica set is added only when all hosts answer, and { $absent } does not: bring it back, or remove or replace it first
note-growth-keeps-mounts = { $other } cannot lose its mount in the same change that adds a replica set; nothing was changed. Apply one of the two first
note-growth-selected = a replica set is added on all hosts in one run: apply without selecting hosts or components
note-growth-waits = it is mounted with the new replica set when the former mounts on { $hosts } have ended
note-growth-unproved = the shared storage stays unmounted, for { $absent } may not be ready for the new replica set. Bring it back and run `quorate apply`; if it is gone for good, use `quorate node replace --lost` or `node remove --lost`
note-mount-held = the shared storage is unmounted here until no host has it without the new replica set: run `quorate apply`
note-plan-growth = the shared storage grows to { $sets } replica sets. For that it is unmounted on { $hosts } at the same time, for some seconds: open files and locks end. The services of this file restart by themselves; stop other programs and containers that use it first. No file is moved
note-plan-unmount = the shared storage is unmounted on { $hosts }: what programs there still write to it fails, so stop them first
note-plan-remount = the shared storage is mounted again on { $hosts }: programs and containers that use it must be restarted, but for the services of this file
watch-glusterfs-disk-filling = { watch-disk-filling }
watch-glusterfs-disk-full = { watch-disk-full }
watch-glusterfs-healing = a brick of the shared storage has lacked changes for ten minutes, and stands in for no other one: `quorate status` says which, and why
watch-glusterfs-split-brain = copies of shared files were changed apart, and these files cannot be read: `quorate status` names them, and how to choose a copy
watch-mount-brick-unreached = a host's mount is not connected to a brick of the shared storage, which misses its writes: `quorate status` says which
watch-mount-disk-filling = the NFS export is nearly full: free or add space before writes fail
watch-mount-disk-full = the NFS export is full, and nothing can be written there: free or add space
note-plan-export-left = the files on { $export } stay there: nothing is copied. While the hosts change over one after another, they see different files
note-export-unreachable = the NFS server { $server } does not answer at TCP port { $port } ({ $error }). See that it runs, and that no packet filter is in the way
note-export-no-client = this host's kernel has no NFS client: load it with `modprobe nfs`
note-export-denied = { $export } is not exported to this host. Compare the path and the allowed addresses with `exportfs -v` on the server, or with the NAS's settings. The option noresvport needs `insecure` there
note-export-version = { $export } cannot be mounted by NFS { $version }: write another `version` under `storage.external`
note-export-other-version = { $export } cannot be mounted by NFS { $version }, and can by NFS { $other }, whose locks were not tried: write `version: { $other }` under `storage.external`
note-export-not-mounted = { $export } cannot be mounted ({ $error }). See the kernel's messages (`dmesg`), and the `options` under `storage.external`
note-export-late = { $export } gave no answer within { $seconds } s. A server that has just started grants nothing for up to 90 s: try again then
note-export-unwritable = root cannot write to { $export } ({ $error }). Export it with `rw,no_root_squash`, and see that it has room
note-export-squashes = { $export } takes root for another account, so containers cannot give their files an owner. Export it with `no_root_squash`; for NFS 4, let it also accept owners by their numbers
note-export-no-locks = the NFS server grants no file lock ({ $error }). Switch its locking on. NFS 3 needs rpc.statd on both sides, and open ports for that and for lockd; NFS 4 needs neither
note-export-locks-doubled = { $export } gave two hosts the same lock at the same time, so programs that rely on locks would damage their files. Use another version of NFS, or one address of a server that has several
note-export-locks = { $export }: one host's lock keeps another one out
note-export-locks-alone = { $export } grants locks; whether they keep { $partner } out was not seen, for that host did not check at the same time
note-export-locks-untried = the locks of { $export } were not tried, for NFS 3 needs { $unit }. `apply` starts it, and then sees that locks are granted. To try them between two hosts first, start it yourself
note-export-mounts = { $export } can be mounted by NFS { $version }, and written
note-export-filling = { $export } is { $used } % full: free or add space
note-export-far = { $export } is { $ms } ms away. Every small file takes several such round trips; in a local network they take less than 1 ms
note-export-fails = the NFS export cannot be written here ({ $error }). See on the server that it is still exported to this host with `rw,no_root_squash`, and has room. After "Stale file handle", run `systemctl restart quorate-mount` here
note-export-hangs = { $export } has not answered here for { $seconds } s. Programs that use it wait, and go on when it is back; see the server and the network
note-storage-class-no-export = the file has no NFS export. Write `export` with a `vip` under `storage` beside `glusterfs`, or your own server's directory as `storage.external.export`

# Keys, and backups that are there on the day when they are needed.

note-key-kept-backup = this cluster has another backup key than the one that was on this machine; the old one is kept as { $paths }, still opens its backups, and `quorate db restore` tries it automatically
note-key-made-backup = backups are encrypted to { $path }. Keep a copy of it elsewhere: after a loss of the hosts and of this machine nothing else opens them
note-key-kept-root = the cluster has a new root CA; the one from before is kept as { $paths }
note-key-no-room = { $path } must be renamed to make room for another key, but no free name is left beside it: move the files with similar names away
note-preflight-backup-cleared = backups go to { $path }, where systemd deletes files by their age: choose another directory
note-preflight-backup-missing = backups go to { $path }, which does not exist: create it, or mount the disk that belongs there, or no backup can be made
note-preflight-backup-own-disk = backups go to { $path }, on this host's own disk: if the host is lost, so are they. Mount another machine's disk there, or use a store (`s3`)

backup-own-disk = These backups are on the own disk of { $host }: if the host is lost, so are they. Mount another machine's disk there, or use a store (`s3`).
backup-verified-failed = FAILED at { $at }: { $why }
backup-of-another = made by another cluster of this name
backup-safety = made before a replacement, kept until { $until }
backup-binlogs-of-another = binary logs of { $host } in another cluster of this name without a gap from { $from } to { $to }
restore-lead-warning =
    The backups are on { $host }, which is not the primary. Once everything is restored and checked there, it becomes the primary while it loads, and switches back afterwards: clients reconnect twice.
restore-lead-stays = { $host } remains the primary for now. To switch back: quorate db switchover --to { $before }

## Secrets that are rotated

secret-rotated = New passwords: { $accounts }. Clients need them for every new connection; `quorate secret show ACCOUNT` prints them.
note-secret-given = the password of { $name } comes from `passwordFrom` in the cluster file: change it there and run `quorate apply`
secret-backup-key-rotated = New backups are encrypted to a new key: keep a copy of the new `backup.key` elsewhere. `quorate db backup` and `quorate storage backup` make the first. Those made before need the old one: it is kept beside the new one, on the control hosts too. If it was stolen, delete those backups once you can do without them.
note-secret-as-before = stopped before anything was changed: the old secret still counts. To replace it, run the same command again
note-secret-not-everywhere = the new secret is on its way, and not on all hosts yet. Correct what is reported above, then run `quorate apply`. Clients may need a new password already: `quorate secret show ACCOUNT` prints it
authority-announce = Step 1 of 3: all hosts accept the new authorities beside the old ones
authority-replace = Step 2 of 3: all certificates are reissued
authority-forget = Step 3 of 3: the old authorities are accepted no longer
authority-replaced = The authorities are replaced. No certificate of the former ones is accepted any more. The new root's key is in the state directory: keep a copy of `root-ca.key` out of reach.
note-authority-unfinished = the authorities are not replaced yet: certificates from before are still accepted, and the cluster works with both. `quorate secret rotate --authorities` ends what was begun, and is all that you need to run. It needs all hosts
authority-pauses = A database or an etcd that runs on one host alone is down during its restarts.
authority-locks = The bricks restart for new authorities: file locks on the shared storage are lost.
authority-outside = The gateways (`tls: {"{}"}`) and the bootstrap pair get certificates of the new root too. From the second of three steps on, clients outside the cluster refuse them until they have that root. Without --yes you are asked before that step.
authority-outside-no-key = The root that clients outside trust can stay only with its key, which is not on this machine. To keep that root, put it back first: { $path }
note-authority-outside-needs-key = the root that clients outside trust can stay only with its key, which is not on this machine. Nothing was changed. Put it back as { $path }, or run the command without `--keep-outside`
note-authority-waits-for-key = The authorities were not replaced, for that would cut off clients outside: certificates of { $hosts } still count. Put the key of their root back as { $path }, and run `quorate secret rotate --authorities`. Without the key, that command replaces their root too.
authority-once-more = That replacement had begun before { $hosts } left, so its keys are known there too. The authorities are replaced once more.
authority-outside-stays = The gateways and the bootstrap pair keep their root: their clients outside the cluster notice nothing.
authority-replaced-inside = The authorities are replaced. No engine accepts a certificate of the former ones any more. The gateways and the bootstrap pair keep the root that clients outside trust; a further `quorate secret rotate --authorities` would replace that too. Keep copies of two keys out of reach: `root-ca.key`, and that root's, { $path }
note-authority-outside-expiring = the authority for the gateways and the bootstrap pair comes to its end, and its root's key is not on this machine: run `apply` where the files `root-ca-until-….key` are, or replace it with `quorate secret rotate --authorities`, and give clients outside the new root
note-authority-outside-due = the root for clients outside cannot stay: a lost host has a key for it, or its replacement has begun. Nothing was changed. Run the command without `--keep-outside`, and give those clients the new `root-ca.crt`
authority-hand-out = The new root is { $path }. Give it to clients outside the cluster now, beside the one that they have: the next step shows them certificates of the new one.
authority-hand-out-question = Go on? [y/N]
authority-handed-out = Clients outside the cluster need { $path }, and should drop the former root.
note-authority-paused = stopped after the first step, as you wished. The cluster works, and former certificates are still accepted. Give { $path } to clients outside, then run `quorate secret rotate --authorities` again
authority-stopping = No further step is begun.
note-authority-owed = Certificates of { $hosts } count until the authorities are replaced (`quorate secret rotate --authorities`). If one was removed as lost, it must stay off until then.{ $outside ->
        [stays] {" "}Clients outside keep their root.
        [goes] {" "}Clients outside will need the new root.
       *[other] {""}
    }
note-authority-foreign-member = the authorities were not replaced any further, for the database has a member that the file does not name (look at { $addresses }). It has a vote until it is shut out, so the restarts would cost the quorum. Switch it off, block its address, or run `quorate node clean NAME=ADDRESS`; then `quorate secret rotate --authorities` again
note-authority-under-way = The authorities that issue certificates are being replaced, and former certificates are still accepted. If nobody is at it, `quorate secret rotate --authorities` does all the rest.{ $outside ->
        [stays] {" "}Clients outside keep their root.
        [goes] {" "}Clients outside will need the new root.
       *[other] {""}
    }
note-authority-needs-all = the authorities can only be replaced while all hosts can be reached, and { $hosts } cannot: afterwards the others would refuse it. Bring it back, or take it out of the cluster, then run `quorate secret rotate --authorities`
note-authority-expiring = the authority that issues certificates comes to its end, and the root's key is not on this machine: run `apply` where `root-ca.key` is, or replace both with `quorate secret rotate --authorities`
node-now-authorities = Whoever has the disks of { $hosts }, or a copy, has its certificates, so the authorities are replaced now. The servers that trust them restart, one at a time.

## Snapshots of etcd

snapshot-before-upgrade = A snapshot from before the upgrade lies beside the backups, for a day at least. `quorate snapshot list --kubernetes` names it, and `snapshot save --kubernetes --backup` keeps it for longer.
note-apply-no-snapshot = Kubernetes was not upgraded, and nothing was changed: no snapshot could be taken, which is the only way back. Repair that, or take one with `quorate snapshot save --kubernetes` and run `quorate apply --no-backup`
note-snapshot-other-minor = This snapshot is of Kubernetes { $of }, and the cluster runs { $runs }. A restore changes no version, and what one version has stored another may be unable to read. To go back to { $of }: `destroy --delete-data`, `apply` with that version, then this command
snapshot-taken = The snapshots lie beside the backups; `quorate snapshot list` shows them.
snapshot-saved = Saved in { $path }, { $size } KiB. Whoever has this file can read all that etcd had.
snapshot-list = snapshots of etcd: { $count }; the latest, { $name }, is { $age } old
snapshot-list-of-another = snapshots of etcd by another cluster of this name: { $count }; the latest, { $name }, is { $age } old
snapshot-restore = All members of etcd go back to { $path }; what was written there since is given up. What they have now is set aside on the hosts, beside their data directory, as quorate.former-1 and so on. Databases keep everything. A replicated one takes no writes until etcd works again.
snapshot-absent = { $hosts } cannot be reached and may still have etcd's data: only go on if it is lost for good. If most members came back later as they were, they would be a second etcd.
note-snapshot-failed = no snapshot of etcd: { $error }
note-snapshots-late = the latest snapshot of etcd is { $hours } h old ({ $at }): what was written there since would be lost with all its members. Last error: { $error }. See `journalctl -u quorate-binlogs -u quorate-snapshots`
note-snapshot-unknown = there is no snapshot of etcd called { $snapshot } in { $target }. `quorate snapshot list` names those that there are, and with `--kubernetes` those of Kubernetes
note-snapshot-no-member = no member of etcd can be reached: { $hosts }
note-snapshot-exists = { $path } exists already, and nothing was written over it. Give another name
note-snapshot-unwritable = cannot write { $path }: { $error }
note-snapshot-unreadable = cannot read { $path }: { $error }
note-snapshot-damaged = { $path } is no whole snapshot of etcd: its digest does not fit. Nothing was changed. Snapshots come from `quorate snapshot save` or `etcdctl snapshot save`; a copy of etcd's own file `db` is none
note-snapshot-etcd-works = etcd works, and would give up what was written since the snapshot. Nothing was changed. If that is what you want, add --replace
note-snapshot-etcd-has-data = { $hosts } has etcd's data, or cannot be reached and may have them; they are newer than any snapshot. Nothing was changed. `quorate apply --recover-with HOST` goes on from such data. To give them up, add --replace
snapshot-restored = One member has what the snapshot had, and works. The others join it.
snapshot-of-another = This is the present cluster's. If you want what a lost cluster of this name had, name its latest: `--backup { $name }`.
note-snapshot-not-whole = what arrived is no whole snapshot, and was not kept. Run the same command again
note-snapshot-database-waits = The database stays down after this restore, for { $hosts } cannot be reached and may have writes that no other host has. Switch it on, unless it is lost for good; then `quorate apply --recover-with HOST` goes on from the longest log
note-snapshot-cut-off = etcd is stopped on all hosts, and only some have given up what they had, which is set aside there. Run the same command again with --replace. The cause: { $error }
note-snapshot-nothing-there = nothing is deployed on these hosts yet: run `quorate apply` first, then this with --replace. Nothing was changed
snapshot-finishing = etcd must not stay half restored: this ends in some seconds. If you press Ctrl-C again, it is left at once: then run the same command once more, with --replace.
note-snapshot-then-apply = stopped: one member of etcd has what the snapshot had, and works. `quorate apply{ $word }` lets the others join it
snapshot-list-empty = There is no snapshot of etcd beside the backups yet; one is taken every hour, and by `quorate snapshot take`.
snapshot-column-name = SNAPSHOT
snapshot-column-by = TAKEN BY
snapshot-by-this = this cluster
snapshot-by-another = another cluster of this name

# Keys, and backups that are there on the day when they are needed.

note-key-kept-backup = the backup key on this machine was updated to the cluster's current key. The previous key is kept as { $paths }, and `quorate backup restore db` uses it automatically for older backups
note-key-made-backup = backups are encrypted with the key { $path }. Store a copy elsewhere: if the hosts and this machine are lost, backups cannot be decrypted without it
note-key-made-root = created the root CA key { $path }. Back it up: the hosts have no copy, and it is needed to renew the intermediate CA
note-key-root-outdated = { $path } does not match the cluster's current root CA, so this machine cannot renew the intermediate CA. Copy all `root-ca*` files from the machine that last created or rotated the CAs. Keep the old key as `root-ca-old.key`: external clients may still trust its CA
note-key-rotated-backup = updated { $path } with the rotated backup key; the file also opens earlier backups
note-key-kept-root = the cluster has a new root CA; the previous one is kept as { $paths }
note-key-no-room = cannot archive the key { $path }: all archive names are in use. Move the similarly named files out of its directory
note-preflight-backup-cleared = systemd periodically deletes old files in the backup directory { $path }. Choose another directory
note-preflight-backup-missing = the backup directory { $path } does not exist, so backups will fail. Create it, or mount its disk
note-preflight-backup-own-disk = the backup directory { $path } is on a local disk: losing this host also loses the backups. Mount remote storage there, or use an object store (`s3`)

note-backup-own-disk = These backups are on a local disk of { $host }: losing the host also loses the backups. Mount remote storage there, or use an object store (`s3`).
backup-verified-failed = FAILED at { $at }: { $why }
backup-of-another = from another cluster with the same name
backup-safety = pre-restore backup, kept until { $until }
backup-binlogs-of-another = binary logs of { $host } in another cluster with the same name: continuous from { $from } to { $to }
note-restore-lead-warning =
    The backups are on { $host }, which is not the primary. After the backup is restored and verified, that host temporarily becomes the primary to load the data: clients must reconnect twice.
note-restore-lead-stays = { $host } remains the primary for now. To switch back: quorate db switchover --to { $before }

## Secrets that are rotated

note-secret-rotated = Rotated passwords: { $accounts }. New connections require the new password; print it with `quorate secret show ACCOUNT`.
note-rotate-plan-passwords = These passwords will be rotated: { $accounts }
note-rotate-plan-backup-key = The backup key will be rotated:
note-rotate-plan-encryption-key = The Kubernetes encryption key will be rotated:
note-rotate-plan-authorities = The CAs will be rotated in up to three rolling passes. This is the next one:
note-rotate-needs-all = cannot rotate several kinds of secrets while a host is unreachable. Restore access, or rotate only the urgent password with --account
note-secret-given = the password of { $name } comes from `passwordFrom` in the cluster file: change it there and run `quorate apply`
note-secret-backup-key-rotated = The backup key was rotated. Store a copy of the new `backup.key` elsewhere, then create new backups with `quorate backup create db` and `quorate backup create files`. Older backups need the old key, which is kept next to the new one, here and on the control hosts. If the old key was compromised, delete those backups when you no longer need them.
note-secret-as-before = interrupted before the rotation started: the old secret is still valid. Rerun this command to rotate it
note-secret-not-everywhere = the new secret has not reached all hosts. Fix the errors above, then run `quorate apply`. Clients may already need the new password; print it with `quorate secret show ACCOUNT`
note-authority-announce = Step 1 of 3: trusting the new CAs alongside the old ones
note-authority-replace = Step 2 of 3: reissuing all certificates
note-authority-forget = Step 3 of 3: removing trust in the old CAs
note-authority-replaced = CA rotation is complete: certificates from the old CAs are now rejected. Store a copy of the new `root-ca.key` from the state directory in a secure place.
note-authority-unfinished = CA rotation is incomplete: the cluster works, but still accepts old certificates. When all hosts are reachable, run `quorate secret rotate --authorities` to finish it; no other command is needed
note-authority-pauses = A single-host database or etcd will be down while it restarts.
note-authority-locks = CA rotation restarts the bricks: file locks on the shared storage will be lost.
note-authority-outside = The gateways (`tls: {"{}"}`), the bootstrap pair and a web console without `tls` also get certificates from the new root CA. From step 2 of 3, programs reject them until they trust that CA, and browsers need a new exception. Without --yes, you are asked to confirm that step.
note-authority-outside-no-key = The key of the root CA that external clients trust is not on this machine. To keep that CA, restore its key first: { $path }
note-authority-outside-needs-key = cannot keep the root CA that external clients trust: its key is not on this machine. Restore the key as { $path }, or omit `--keep-outside`
note-authority-waits-for-key = CA rotation was deferred because it would break external clients, so the certificates of { $hosts } are still valid. Restore the external root CA key as { $path }, then run `quorate secret rotate --authorities`. Without that key, the command also rotates the external root CA.
note-authority-once-more = That rotation started before { $hosts } was removed, so the removed host also has its keys. Rotating the CAs again.
note-authority-outside-stays = The gateways and the bootstrap pair keep their root CA: external clients are not affected.
note-authority-replaced-inside = CA rotation is complete: the engines now reject certificates from the old CAs. The gateways and the bootstrap pair keep the root CA that external clients trust; run `quorate secret rotate --authorities` again to rotate it too. Store copies of both keys in a secure place: `root-ca.key` and { $path }
note-authority-outside-expiring = the CA for the gateways and the bootstrap pair expires soon, and its root key is not on this machine. Run `apply` on the machine that has the `root-ca-until-….key` files, or run `quorate secret rotate --authorities` and distribute the new root CA to external clients
note-authority-outside-due = the external root CA must be rotated: a lost host has a key issued under it, or its rotation has already started. Omit `--keep-outside`, and distribute the new `root-ca.crt` to external clients
note-authority-hand-out = The new root CA is { $path }. Install it on external clients now, alongside the current one: the next step switches to certificates from the new CA.
authority-hand-out-question = Do the external clients trust the new root CA? [y/N]
note-authority-handed-out = Programs that connect to these servers must trust { $path }, and should remove the old root CA. Do not add it to a browser or a system trust store: it can sign for any site.
note-authority-paused = CA rotation is paused after the first step, as requested. The cluster works and still accepts old certificates. Install { $path } on external clients, then run `quorate secret rotate --authorities` again
authority-stopping = Stopping after the current step.
note-authority-owed = The certificates of { $hosts } remain valid until you rotate the CAs with `quorate secret rotate --authorities`. Keep any host that was removed as lost powered off until then.{ $outside ->
        [stays] {" "}External clients keep their root CA.
        [goes] {" "}External clients will need the new root CA.
       *[other] {""}
    }
note-authority-foreign-member = CA rotation was stopped: the database has a voting member that is not in the cluster file (check { $addresses }), so the restarts would lose quorum. Power it off, block its address, or run `quorate node clean NAME=ADDRESS`. Then run `quorate secret rotate --authorities` again
note-authority-under-way = A CA rotation is in progress, and old certificates are still accepted. If it was interrupted, finish it with `quorate secret rotate --authorities`.{ $outside ->
        [stays] {" "}External clients keep their root CA.
        [goes] {" "}External clients will need the new root CA.
       *[other] {""}
    }
note-authority-needs-all = cannot rotate the CAs while { $hosts } is unreachable: the other hosts would reject its certificates afterwards. Bring it online or remove it from the cluster, then run `quorate secret rotate --authorities`
note-authority-expiring = the intermediate CA expires soon, and the root key is not on this machine. Run `apply` on the machine that has `root-ca.key`, or rotate both CAs with `quorate secret rotate --authorities`
note-node-now-authorities = Rotating the CAs, because the disks of { $hosts } and any copies of them hold valid certificates. Servers that use the CAs restart one at a time.

## Snapshots of etcd

note-snapshot-before-upgrade = A pre-upgrade snapshot is stored with the backups for at least a day. Find it with `quorate backup list etcd --kubernetes`; to keep it longer, download it with `snapshot save --kubernetes --backup`.
note-apply-no-snapshot = cannot upgrade Kubernetes: the pre-upgrade snapshot failed, and a rollback is impossible without one. Fix the cause, or run `quorate snapshot save --kubernetes` and then `quorate apply --no-backup`
note-snapshot-other-minor = This snapshot is from Kubernetes { $of }, but the cluster runs { $runs }, which may be unable to read it. A restore does not change the version. To return to { $of }, run `destroy --delete-data`, `apply` with that version, and then this command
note-snapshot-taken = The snapshots are stored with the backups. List them with `quorate backup list etcd`.
snapshot-saved = Saved { $path } ({ $size } KiB). Protect this file: it exposes all etcd data.
snapshot-list = etcd snapshots: { $count }; the latest, { $name }, is { $age } old
snapshot-list-of-another = etcd snapshots from another cluster with the same name: { $count }; the latest, { $name }, is { $age } old
note-snapshot-restore = All etcd members will be restored from { $path }, discarding later writes. Their current data is kept next to the data directory as quorate.former-1 and so on. Database contents are not affected, but a replicated database rejects writes until etcd is healthy again.
note-snapshot-singletons-stop = These single-instance services stop until etcd is healthy again: { $services }.
note-snapshot-applies-pending = The restore ends with an `apply`, which also makes the pending changes to: { $componentList }. It may restart them. To review the changes first, run `quorate plan`.
note-snapshot-absent = { $hosts } is unreachable and may still have etcd data. Continue only if it is permanently lost: if a majority of members later returned with their old data, they would cause split-brain.
note-snapshot-absent-minority = { $hosts } is unreachable and keeps its old etcd data. When it returns, run `quorate apply` to rejoin it to the restored etcd.
note-snapshot-absent-minority-kubernetes = { $hosts } is unreachable and keeps its old etcd data. When it returns, run `quorate apply` to rejoin it to the restored etcd, then reboot it.
note-snapshot-corrupt-alarm = etcd's CORRUPT alarm is active, so its data may be damaged. Prefer an earlier snapshot for a restore, and run `quorate status`
note-snapshot-failed = the etcd snapshot failed: { $error }
note-snapshots-late = the latest etcd snapshot is { $hours } h old ({ $at }): later writes cannot be recovered if all members are lost. Last error: { $error }. Check `journalctl -u quorate-binlogs -u quorate-snapshots`
note-snapshot-unknown = etcd snapshot { $snapshot } not found in { $target }. List the snapshots with `quorate backup list etcd` (add `--kubernetes` for Kubernetes)
note-snapshot-no-member = all etcd members are unreachable: { $hosts }
note-snapshot-exists = { $path } already exists and was not overwritten. Choose another name
note-snapshot-unwritable = cannot write { $path }: { $error }
note-snapshot-unreadable = cannot read { $path }: { $error }
note-snapshot-damaged = { $path } is not a valid etcd snapshot: checksum mismatch. Use a file from `quorate snapshot save` or `etcdctl snapshot save`, not a copy of etcd's `db` file
note-snapshot-etcd-works = etcd has a quorum, and restoring would discard all writes since the snapshot. Add --replace to restore anyway
note-snapshot-etcd-has-data = { $hosts } has etcd data newer than any snapshot, or is unreachable and may have it. Recover from that data with `quorate apply --recover-with HOST`, or add --replace to discard it
note-snapshot-restored = The snapshot was restored on one member. Joining the other members.
note-snapshot-of-another = This snapshot is from the current cluster. For the latest snapshot of a lost cluster with the same name, use `{ $name }` instead of `latest`.
note-snapshot-not-whole = the received snapshot was incomplete and was discarded. Rerun this command
note-snapshot-database-waits = The database will stay down after this restore: { $hosts } is unreachable and may have writes that no other host has. Power it on, unless it is permanently lost. Then run `quorate apply --recover-with HOST` to promote the most up-to-date server
note-snapshot-cut-off = the restore was interrupted: { $error }. etcd is stopped on all hosts, and only some have moved their data aside. Rerun this command with --replace
note-snapshot-nothing-there = the cluster is not deployed yet. Run `quorate apply`, then rerun this command with --replace
snapshot-finishing = Finishing the etcd restore, which takes a few seconds. Press Ctrl-C again to exit immediately; you must then rerun this command with --replace.
note-snapshot-then-apply = interrupted after the snapshot was restored on one etcd member. Run `quorate apply{ $word }` to join the other members
snapshot-list-empty = There are no etcd snapshots yet. They are taken hourly; take one now with `quorate backup create etcd`.
snapshot-column-name = SNAPSHOT
snapshot-column-by = TAKEN BY
snapshot-by-this = this cluster
snapshot-by-another = another cluster with the same name

# `quorate backup`.

backup-column-name = BACKUP
backup-column-age = AGE
backup-column-size = SIZE
backup-column-verified = VERIFIED
backup-verified-at = { $at }, { counted-rows }
backup-verified-never = never
backup-list-empty = There are no backups yet. Create one with `quorate backup create db`.
backup-binlogs = binary logs of { $host }: continuous from { $from } to { $to }
backup-taken = { $backup } was created on { $host } in { $seconds } s: { $size } stored, { $raw } when restored
backup-verified = verified by a test restore in { $seconds } s: { counted-tables } with { counted-rows }, all intact
backup-removed = { $backup } was deleted by the retention policy (`keep`): newer backups cover its period
note-backup-unverified = { $backup } has not been verified by a test restore and may not be restorable. Verify it with `quorate backup verify db { $backup }`.
backup-diverged = the backup is from a diverged Galera member, so its rows may differ from those of other members
backup-may-lack = may be missing writes: the primary was unreachable
note-backup-without-primary = This backup may be missing writes: { $host } could not reach a primary and backed up its local data. It does not count as a recent backup. Create another when `quorate db status` shows { $host } replicating again.

backup-stage-copy = copying
backup-stage-catch-up = waiting up to an hour for the replica to catch up
backup-stage-ship = archiving binary logs
backup-stage-unpack = fetching and decrypting
backup-stage-prepare = preparing
backup-stage-replay = applying binary logs
backup-stage-check = checking tables
backup-stage-load = loading
backup-stage-remove = cleaning up
backup-stage- = starting

age-minutes = { $value } min
age-hours = { $value } h
age-days = { counted-days }

restore-column-schema = SCHEMA
restore-column-tables = TABLES
restore-column-rows = ROWS
note-restore-as-backed-up = as of the backup
note-restore-target-time = recovery target: { $at }
note-restore-target-latest = recovery target: the end of the binary logs
note-restore-target-gtid = recovery target: GTID { $gtid }, inclusive
restore-done = { $backup } was restored on { $host } in { $seconds } s, { counted-tables-present } intact, and the scratch instance was removed; last transaction: { $gtid }
restore-replayed = { counted-binlogs-applied } applied; the last transaction was committed at { $at }
backup-goes-on = The operation will run to completion on { $host }. Press Ctrl-C again to stop waiting, and check the result with `quorate status`.
restore-needs-lead = This command must keep running to make { $host } the primary for loading and then switch back. Press Ctrl-C again to exit anyway: the data may not be loaded, or { $host } may remain the primary. Check `quorate db status` afterwards.
restore-saved = the state before the restore is saved in { $backup }
restore-loaded = loaded into the live database as { $schema }
note-restore-load-warning =
    { $backup } will be restored into a scratch instance ({ $until }). Its schema { $schema } is then loaded into the live database as { $under }, which must not contain tables. Existing data is not modified.
note-restore-replace-warning =
    { $backup } will be restored into a scratch instance ({ $until }), and the live database will be backed up. The restored { $schema } then replaces the live { $under }, which is DROPPED.
    Applications see either the current or the restored { $under }, never a mixture. Stop them first: writes made in the meantime survive only in the new backup and the binary logs that follow it.
restore-question = Continue? [y/N]
files-list-empty = There are no shared storage backups yet. Create one with `quorate backup create files`.
files-verified = verified by reading it back; files and directories: { $entries }
files-restored = { $backup } was restored to { $path } on { $host }. Other files were not modified. Move the files you need into place, and delete the rest
note-files-of-another = This is the latest backup of the current cluster. The latest backup of an earlier cluster with the same name is { $name }.
files-missed = paths that were moved or deleted during the backup and may be missing: { $count }
files-restored-missed = Some paths were moved or deleted during this backup ({ $count }, listed in { $list }). They and their contents are missing or zero-filled: restore them from another backup.
note-amount-bytes = { $size }
note-amount-bytes-of = { $size } of about { $total } ({ $percent }%)
note-progress-database-backup = { $host } is uploading a database backup: { $amount }
note-progress-files-backup = { $host } is uploading a backup of the shared storage: { $amount }
note-progress-registry-sync = { $host } is copying content from the other bootstrap host: { $amount }
push-progress = uploading the bundle: { $amount }
note-files-restore-preview = { $backup } will be restored into the new directory { $directory } on the shared storage. No existing file is replaced.
note-files-restore-declined = the restore was not confirmed
files-intact = { $backup } is intact (entries: { $entries }, size: { $size })
snapshot-intact = { $backup } is intact: it can be decrypted, and its checksum matches ({ $size })

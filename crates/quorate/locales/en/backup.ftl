# `quorate db backup` and `quorate db restore`.

backup-column-name = BACKUP
backup-column-age = AGE
backup-column-size = SIZE
backup-column-verified = VERIFIED
backup-verified-at = { $at }, { counted-rows }
backup-verified-never = never
backup-list-empty = There is no backup yet. `quorate db backup` makes one now.
backup-binlogs = binary logs of { $host } without a gap from { $from } to { $to }
backup-taken = { $backup } was made on { $host } in { $seconds } s: { $size } stored, { $raw } when restored
backup-verified = verified by a test restore in { $seconds } s: { counted-tables } with { counted-rows }, all intact
backup-removed = { $backup } was removed, as `keep` says: newer backups cover its time
backup-unverified = { $backup } was not verified by a test restore: it is not known whether it can be restored. `quorate db restore { $backup }` finds out.
backup-may-lack = may lack writes: no primary was reached
backup-without-primary = This backup may lack writes: { $host } reached no primary and saved what it had. It does not count as a fresh one. See `quorate db status`, and make another when { $host } follows a primary again.

backup-stage-copy = copying
backup-stage-catch-up = waiting for the replica to catch up, an hour at most
backup-stage-ship = transferring binary logs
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
restore-as-backed-up = as it was backed up
restore-done = { $backup } was restored on { $host } in { $seconds } s, { counted-tables-present } intact, and the scratch instance was removed; last transaction: { $gtid }
restore-replayed = { counted-binlogs-applied } applied; the last transaction is of { $at }
backup-goes-on = { $host } goes on by itself, and does all that it was asked for. Press Ctrl-C again to leave it to that; `quorate status` shows how the cluster is.
restore-needs-lead = { $host } must be the primary to load, and this command makes it the primary and switches back. Let it finish. Press Ctrl-C again to leave all the same: then nothing may be loaded, or { $host } stays the primary; see `quorate db status`.
restore-saved = everything as it was until now is in { $backup }
restore-loaded = loaded into the live database as { $schema }
restore-load-warning =
    { $backup } is restored beside the live database ({ $until }), and its schema { $schema } is loaded into the live database as { $under }, where no table may be yet. Nothing that is there is changed.
restore-replace-warning =
    { $backup } is restored beside the live database ({ $until }), and everything live is backed up again. Then what the restored backup has as { $schema } replaces what is live as { $under }, and the latter is DROPPED.
    Until then applications see { $under } as it is, and afterwards the restored one, never a mixture. What they write to it meanwhile is only in the new backup and the binary logs after it: stop them first.
restore-question = Continue? (yes/no)
files-list-empty = There is no backup of the shared files yet. `quorate storage backup` makes one now.
files-verified = read back whole; files and directories: { $entries }
files-restored = { $backup } is in { $path }, as { $host } sees it. No other file was changed: move back what you need, and remove the rest
files-of-another = This is the latest backup of this cluster. The latest one of an earlier cluster of its name is { $name }.
files-missed = paths that were moved or removed meanwhile, and may be missing: { $count }
files-restored-missed = Paths were moved or removed while this backup was made ({ $count }); { $list } names them. They are missing with all below them, or have zeros for content: take them from another backup.

# Restoring to a moment, and single tables.

backup-stage-logs = reading earlier binary logs

note-restore-load-tables-warning =
    { $backup } will be restored into a scratch instance ({ $until }). { $schema } is then loaded into the live database as { $under }, without its foreign keys and triggers. Existing data is not modified.
note-restore-replace-tables-warning =
    { $backup } will be restored into a scratch instance ({ $until }), and the live database will be backed up. The restored { $schema }, with its foreign keys and triggers, then replaces { $under }, which is DROPPED.
    Applications see either the current or the restored table, never a mixture. Stop them first: writes made in the meantime survive only in the new backup and the binary logs that follow it.
duration-unit-days = d
duration-unit-hours = h
duration-unit-minutes = m
duration-unit-seconds = s
note-restore-period = { $minutes ->
        [one] minute
       *[other] { $minutes } minutes
    }{ $hours ->
        [0] {""}
        [1] {""}
       *[other] {" "}(over { $hours } hours)
    }
note-restore-discards = This discards the last { $period } of writes to { $what }: every change since { $since }.
note-restore-lacks = The restored data lacks the last { $period } of writes to { $what }: every change since { $since }. No live data is discarded.
note-restore-services-in-use = These services use the data: { $services }. If they are running, stop them first: `quorate service stop { $word }`
note-restore-services-stay-stopped = These services stay stopped: { $services }. Check the data, and then start them: `quorate service start { $word }`
note-restore-stop-needs-data = a test restore changes no data, so it stops no services. Select schemas or tables to load
note-restore-schemas-and-tables = select either schemas or tables, not both
restore-dangling = { $rows } rows of { $table } refer to missing rows in { $refers }: the two tables are now from different points in time

plan-differs = { $key } differs from the cluster file and keeps the application's settings: { $differences }. To change it, set the character set explicitly in the file

note-restore-cut-off = lost the connection to { $host } during the restore. { $what } has all of either its previous or its restored rows, but views, routines or events may be missing, and tables that still lack their triggers reject writes. Check the database with `quorate status`, then rerun this command to complete or restart the restore. Without the backups, it only completes or rolls back the table swap
note-restore-trial-cut-off = lost the connection to { $host } during the restore. The live database was not changed. Rerun this command
note-restore-half-changed = the restore of { $what } was interrupted while replacing its tables: all rows are present, but views, routines or events may be missing, and tables that still lack their triggers reject writes. Rerun the same `quorate backup restore db` to complete or roll back the restore
note-restore-left-loading = The restore of { $what } was interrupted before it changed the live database. The partial data uses disk space until the next `quorate backup restore db` that loads data.
note-restore-left-empty = An interrupted restore left empty staging schemas: { $what }. The next `quorate backup restore db` that loads data drops them.
note-restore-under-way = { $what } is being restored. Wait for it to finish; another `quorate backup restore db` would start over.
note-restore-failed = The last restore of { $what } failed: { $error }
note-host-restoring = cannot drain, stop or remove { $host }: it is restoring { $what }. Retry when the restore has finished
note-restore-cannot-promote = The backup host must become the primary to load data, but the switchover is not possible.
note-restore-left-replaced = { $what } holds the data that a restore replaced. The next `quorate backup restore db` that loads data drops it, after verifying that it is backed up.
restore-ended = { $schema } is in the live database: completed an earlier restore that was interrupted after loading it
restore-open-to = accounts with access: { $accounts }
restore-events-off = these events stay disabled, because the backup does not record whether they were enabled: { $events }. To enable one: ALTER EVENT … ENABLE
restore-left-out = skipped views that already referred to missing objects in the backup: { $views }
restore-time-zone = the backup was created in the time zone { $zone }, but this database uses another zone. DATETIME values are not converted. To use the original zone, set `database.timeZone` to { $zone } and run `quorate apply`
restore-kept = the replaced data is kept as { $schema }: it could not be verified as backed up, or could not be dropped. The next restore that loads data retries the cleanup
note-switchover-while-loading = a switchover would interrupt the running restore of { $what }. Wait for it to finish
backup-stage-lead = waiting to catch up and become the primary
backup-stage-change = replacing the live tables
backup-stage-writer = replacing the live tables on the writer
note-restore-writer-unavailable = tables with triggers must be replaced on the Galera writer, which did not respond. `quorate backup restore db` must keep running, and must reach the writer over SSH
note-restore-writer-lost = the writer stopped responding while it replaced the tables
backup-stage-settle = completing an interrupted restore
backup-column-reaches = CAN BE RESTORED UP TO
backup-hole = Point-in-time recovery is not possible between { $from } and { $to }: binary logs are missing.
note-restore-may-lack = { $backup } may be missing writes: { $host } could not reach a primary during the backup, so the data may be older than its timestamp. List other backups with `quorate backup list db`.
backup-stage-search = searching binary logs
search-restore = restore to just before it: `quorate backup verify db { $backup } --until { $until }`
search-no-backup = no backup reaches the point before it (--until { $until }). Check the recoverable ranges with `quorate backup list db`
search-of-another = another cluster of this name
search-next = These commands only test the restore. To load the data, replace `verify` with `restore`, and add --table SCHEMA.TABLE or --schema NAME.
search-none = No matching DROP or TRUNCATE statement was found.
search-limited = There are more matches than the { $count } shown. Narrow the search, or raise --limit.
search-period = searched the binary logs from { $from } to { $to }
search-no-logs = No binary log was searched. Check the archived periods with `quorate backup list db`.
note-search-host-skipped = skipped { $host }, so statements that only its server has logged were not searched: { $error }
note-search-not-archived = the latest statements were not searched, because the current binary log could not be archived: { $error }
note-search-unreadable = the search is incomplete: { $count } of the binary logs could not be read. The latest: { $error }
note-search-log-other-key = no available key decrypts { $object }. Pass the key of its cluster with --key
note-search-log-damaged = { $object }: { $error }
note-search-bad-table = invalid table '{ $value }': expected TABLE or SCHEMA.TABLE
note-search-empty-period = --since must not be later than --until
note-search-bad-limit = --limit must be between 1 and { $max }
note-search-bad-name = invalid name '{ $value }': the name of a schema or a table has 1 to { $max } characters
restore-recomputed = stored generated columns were computed again in this database's time zone, and now differ from the backup: { $tables }
restore-warning = { $warning }
note-restore-triggers-left-out = These triggers of { $schema } were not restored, because the database cannot create them, for example after a column was dropped: { $names }. Correct them and create them again
note-restore-keys-left-out = The copy lacks the foreign keys from { $schema } into other schemas, because they would block deletes there: { $names }
note-restore-programs-use-original = These triggers and routines of the copy name the schema { $schema }, so they read and write its live tables: { $names }. Drop or change them before you write to the copy
note-restore-sequences-advanced = These sequences of { $schema } were behind the restored rows, and now continue after them: { $names }
note-restore-definers-missing = Restored objects of { $schema } will fail with error 1449, because these definers do not exist: { $names }. Create the accounts, and grant them the privileges that the objects need
note-restore-swap-completed = The interrupted restore of { $what } was completed, and its tables accept writes. When the backups are reachable, rerun this command to remove the replaced tables
note-restore-swap-reverted = The interrupted restore of { $what } was rolled back, and its tables accept writes
note-restore-rows-rejected = cannot copy { $table }: the database returned the error { $error }. Fix the cause, and run the command again
note-restore-rows-differ = the copy of { $table } differs from the backup (columns or indexes: { $names }). Restore the other tables with --table, and report this fault
note-restore-rows-incomplete = the copy of { $table } has other columns or another number of rows than the backup. Restore the other tables with --table, and report this fault
note-restore-trigger-name-taken = cannot restore the trigger { $trigger }: the live table { $table } has a trigger with that name. Rename that trigger, or restore that table too
note-restore-rows-transaction-history = cannot copy { $table }, because its history refers to transaction IDs. Restore the other tables with --table
note-db-verify-inspected = a single server has no copies to compare. Tables checked for time zone damage: { $count }
note-db-verify-sequence = the sequence { $sequence } is behind the rows of { $table } on this host, so inserts can fail with duplicate keys if it becomes the writer. MariaDB does not always replicate its advance, for example if the table has a trigger. Use AUTO_INCREMENT instead, or run this on the new writer after a failover: { $sql }
note-db-verify-index-zone = indexes of { $table } were built in another time zone, so queries miss rows: { $names }. Rebuild the table on the writer. This blocks its writes, and with Galera all writes, until it ends: ALTER TABLE { $table } FORCE, ALGORITHM=COPY
note-db-verify-stored-zone = stored generated columns of { $table } were computed in another time zone for some rows: { $names }. Unless your clients use that zone, rebuild the table on the writer. This blocks its writes, and with Galera all writes, until it ends: ALTER TABLE { $table } FORCE, ALGORITHM=COPY
note-db-verify-zone-too-large = cannot check the generated columns of { $table } within 30 s. If an earlier release restored or imported it, rebuild the table on the writer. This blocks its writes, and with Galera all writes, until it ends: ALTER TABLE { $table } FORCE, ALGORITHM=COPY
note-db-verify-default = the default of { $column } in { $table } is { $own } here and { $other } on another host (UTC). Run on the writer, with the right value in the database's time zone: ALTER TABLE { $table } ALTER COLUMN { $column } SET DEFAULT '…'

platform-password = The generated password of { $user } at { $url }:
platform-sets-empty = There are no backup sets. Take one with `quorate platform backup`.
platform-column-set = SET
platform-column-version = VERSION
platform-column-reason = REASON
platform-reason-manual = manual
platform-reason-upgrade = before an upgrade
platform-reason-restore = before a restore
platform-set-incomplete = its release had not finished
note-platform-set-parts = { $parts ->
        [all] Kubernetes' etcd, the database and the shared files
        [database] Kubernetes' etcd and the database
        [files] Kubernetes' etcd and the shared files
       *[etcd] Kubernetes' etcd
    }
note-platform-set-lacks = cannot take a backup set: { $why }
note-platform-set-no-key = `{ $key }` is not configured. Add it to the cluster file, and run `quorate apply --except release` first
note-platform-set-no-external = Quorate cannot back up the platform's external database. Back it up with its own tools
note-platform-set-no-control-host = no control host takes snapshots of Kubernetes. Set `backup.to.directory.host` to a control host, or use an object store, and run `quorate apply --except release` first
note-platform-set-not-installed = the platform is not installed yet. Run `quorate apply`
note-platform-set-database-stale = cannot complete the backup set: the database on { $host } may be missing writes. Check `quorate db status`, and try again
note-platform-set-missed = some paths ({ $count }) were moved or deleted during the backup { $backup } of the shared files, and may be missing from it
note-platform-set-taking = Backing up { $parts }.
note-platform-set-taken = Created the backup set { $set } of { $title } { $version }.
note-platform-set-unknown = this platform has no backup set { $set }. List the sets with `quorate platform backup --list`
note-platform-set-none = this platform has no backup set to restore by default. List the sets with `quorate platform backup --list`
note-platform-release-running = the platform's release is still running on { $host }. Wait for it to end, and try again
note-platform-upgrade-set = Before the upgrade, a backup set of version { $from } is taken: { $parts }. `quorate platform restore` returns to it.
note-platform-upgrade-no-set = cannot back up the platform before its upgrade: { $why }. To upgrade without a backup, run `quorate apply --no-backup`
note-platform-upgrade-set-failed = the upgrade did not start, because its backup set failed. Fix the cause and run `quorate apply` again, or add `--no-backup` to upgrade without a backup
note-platform-restore = The platform returns to version { $version } and to the backup set { $set }.
note-platform-restore-schemas = These schemas are replaced, and lose the tables that were added later: { $names }.
note-platform-restore-accounts = These database accounts get their passwords and privileges from the set: { $names }.
note-platform-restore-other-schemas = The schemas of other applications stay as they are: { $names }.
note-platform-restore-volumes = All volumes of Quorate's storage class are replaced, and the present ones are kept in another directory. Other volumes and shared files are not restored.
note-platform-restore-no-volumes = The set has no volumes, so the files in volumes stay as they are.
note-platform-restore-outage = All pods on all nodes stop until the restore ends, and all Kubernetes objects return to the set, including those of other applications. Later changes are undone; a safety set of the present state is taken first if possible.
note-platform-restore-shared-etcd = Kubernetes shares the cluster's etcd, so the keys of its other clients return to the set too.
note-platform-restore-of-another = Another cluster with the same name took this set. The administrator gets that cluster's password, which `quorate platform password` cannot show.
note-platform-restore-incomplete = The platform's release had not finished when this set was taken, so the restored platform may not work.
note-platform-restore-added = These schemas are not in the set, and stay as they are: { $schemas } (accounts: { $accounts }). If a newer version of the platform created them, drop them and their accounts before you upgrade again.
note-platform-restore-set-version = The cluster file names version { $named }, which the next `apply` would install. To stay on the restored version, set `platform.version` to { $version }, and revert any `chart`, `sha256` or values that you changed in `platform.install` for the other version.
note-platform-restore-passwords = cannot restore with this file: the cluster's passwords have changed since the set was taken, so its release must be applied again. Set `platform.version` to { $version }, with the `platform.install` settings of that version, and run this command again
note-platform-restore-release = The cluster's passwords have changed since the set was taken, so the restore ends with a release of the platform from this file.
note-platform-restore-unreachable = cannot restore the platform while nodes are unreachable ({ $hosts }): their pods could write to the restored data. Bring them back, or remove them from the cluster first
note-platform-restore-resumes = An interrupted restore of { $set } has already replaced the schemas and volumes. Kubernetes' etcd is restored now, and the pods start.
note-platform-restore-verifying = Verifying the backup set.
note-platform-restore-no-safety-set = continuing without a safety set. The replaced schemas are backed up separately, and the replaced volumes and etcd data stay on the hosts
note-platform-restore-stopping = Stopping all pods.
note-platform-restore-volumes-kept = The previous volumes are in { $path }. Delete that directory when you no longer need it.
note-platform-restore-run-failed = Kubernetes or the platform did not start completely
note-platform-restore-interrupted = the restore is unfinished, and the platform stays down until it ends. Fix the cause, and run `quorate platform restore { $set }`
note-platform-restore-unfinished = the restore of the backup set { $set } is unfinished, so no kubelet can start. Finish it with `quorate platform restore { $set }`
note-platform-restore-waiting = Waiting for the platform to accept logins.
note-platform-restore-no-login = the set was restored, but no login has succeeded yet. Check the platform with `quorate status`
note-platform-restored = { $title } { $version } was restored from the set { $set }, and accepts logins at { $url }.
note-platform-restore-undo = To undo this restore, run `quorate platform restore { $set }`.

# The commands `db import` and `db cutover`.

console-phase-import = Importing a database

## The source

import-password-question = Password of { $user } on { $host }
note-import-needs-password = cannot prompt for the source's password. Run this command in a terminal, or pass --password-env or --password-file
note-import-bad-address = invalid --from: expected [USER@]HOST[:PORT], such as mover@10.0.0.5:3306
note-import-password-in-address = --from must not contain a password, because other users can read command lines. Enter it at the prompt, or pass --password-env or --password-file
note-import-loopback = The database host connects to the source, so { $host } means that host, not this machine. After a failover, it would mean another host. Use an address that all database hosts can reach.
note-import-external = cannot import into an external database, because Quorate changes nothing on such a server. Use its provider's migration tools

## The check

note-import-checking = Checking { $source } on { $host }…
note-import-source = Source: { $source }
note-import-source-version = Source: { $source } (version { $version })
note-import-schemas = Schemas: { $names }
note-import-contents = Contents: { counted-tables } (about { $size }), { $objects ->
        [one] { $objects } view or stored program
       *[other] { $objects } views and stored programs
    }, { $accounts ->
        [one] { $accounts } account
       *[other] { $accounts } accounts
    }
note-import-follows = Changes on the source: followed until the cutover
note-import-cannot-follow = Changes on the source: cannot be followed, so the cutover compares all tables while writes are stopped
note-import-deferred = Deferred tables, updated during the pause ({ $tables }): { $names }
note-import-pause = Expected pause in writes at cutover: about { $seconds } s
note-import-pause-verify-all = Expected pause in writes at cutover: as long as a comparison of all tables (--verify-all)
import-heading-conversions = Conversions, which change no rows ({ $count })
import-heading-warnings = Warnings ({ $count })
import-heading-errors = Errors, which prevent the import ({ $count })
import-check-passed = The check found no errors.
note-import-refused = the check found errors. Fix them, then rerun this command

## Starting and attaching

note-import-will-copy = The data will be copied into staging schemas, which applications do not see until `quorate db cutover`. The source is only read, and its writes may be blocked for a moment while a snapshot begins.
note-import-will-copy-once = A snapshot will be copied into staging schemas, verified and then published. The source is only read, and its writes may be blocked for a moment while the snapshot begins.
note-import-once-warning = Later writes on the source are not copied.
note-import-will-load = The dump will be loaded into staging schemas and then published. Keep this command running: an interrupted load is rolled back.
note-import-declined = the operation was not confirmed
note-import-done-before = The import from { $source } has already been completed; see `quorate db import --status`. This command starts a new one.
note-import-other-unfinished = another import is unfinished: { $schemas } from { $source }. Complete it first, or abandon it with `quorate db import --abort`
note-import-awaits-earlier = Waiting for the earlier import from { $source } to end…
note-import-attaching =
    { $summary }
    Attaching to this import. It keeps the options that it was started with.
note-import-keeps-login = could not verify the login to the source, so the import keeps its stored credentials: { $error }
note-import-worker-not-started = cannot start the import worker on { $host }: { $error }
note-import-standby-not-started = cannot start the import worker on { $host }: { $error }. If that host becomes the writer, rerun the same `quorate db import` command
note-import-not-running = the import is not running. { $remedy }

## State and progress

note-import-summary = Import from { $source }: { $state }
note-import-in-db-status = { $summary }. Details: `quorate db import --status`
note-import-unfinished = An import from { $what } is unfinished. Check it with `quorate db import --status`.
note-import-state-definitions = reading the definitions
note-import-state-copying = copying rows: { $done } of { counted-tables }, { $amount }
note-import-state-comparing = comparing rows: { $done } of { counted-tables }, { $amount }
note-import-amount-at-rate = { $amount }, { $rate }/s
note-import-state-log = catching up with the source, { $seconds } s behind
note-import-state-following = following the source, { $seconds } s behind; ready for the cutover
note-import-state-ready = copied; ready for the cutover
note-import-state-loading = loading the dump
note-import-state-publishing = publishing the data
note-import-state-done = completed
note-import-state-aborting = dropping the staged data
note-import-state-aborted = aborted
note-import-state-failed = failed
note-import-state-no-worker = stalled, because no worker is running
note-import-state-troubled = the last step has failed
note-import-position = Position in the source's binary log: { $position }
note-import-worker = Worker: { $host }, last heartbeat { $seconds } s ago
note-import-last-error = Last error: { $error }
note-import-source-stopped = Writes on { $source } are stopped.
import-none = No database has been imported into this cluster.
note-import-status-without-writer = The database has no reachable writer, so this status may be outdated.
note-import-no-answer = no database server reported the state of imports. Check `quorate db status`
note-import-no-writer = the database has no reachable writer. Check `quorate db status`
note-import-waiting-for-writer = waiting for the database to have a writer
note-import-retrying = the import will retry after this error: { $error }

## Interruptions

note-import-resume = To resume, rerun the same `quorate db import` command. To abandon the import, run `quorate db import --abort`
note-import-resume-cutover = To continue, run `quorate db cutover`. To abandon the import, run `quorate db import --abort`
note-import-resume-publication = To complete the publication, run `quorate db cutover`
note-import-resume-abort = To complete the rollback, run `quorate db import --abort`
import-writes-and-remedy = { $writes ->
        [stopped] Writes on the source are still stopped. { $remedy }
       *[running] { $remedy }
    }
note-import-detached = stopped watching; the work continues on the cluster. Check it with `quorate db import --status`. { $remedy }
note-import-failed = the import has failed. { import-writes-and-remedy }
note-import-cutover-failed = the cutover has failed. { $writes ->
        [stopped] Writes on the source are still stopped.
       *[running] This import is not blocking writes on the source.
    } { $remedy }
note-import-error-persists = the import has made no progress for 5 minutes, and keeps retrying on the cluster. { import-writes-and-remedy }
note-import-no-worker = the import worker on { $host } does not respond. Check it with `quorate exec { $host } journalctl -u quorate-import`. { import-writes-and-remedy }
note-import-lost-sight = cannot watch the import, which continues once the database has a writer. { import-writes-and-remedy }
note-import-was-aborted = the import was aborted, and its staged data was dropped. To start again, run `quorate db import` with the source
note-import-completed-meanwhile = the import was completed before it could be aborted. See `quorate db import --status`
note-import-superseded = the writer no longer has the record of this import. Check the current one with `quorate db import --status`
import-stopping-load = Rolling the import back. If you press Ctrl-C again, the cluster completes the rollback by itself.
note-import-load-interrupted = the load of the dump was interrupted
note-import-load-rolled-back = the import was rolled back, and the live schemas were not changed. To start again, rerun this command
note-import-load-left = the live schemas were not changed, but the rollback could not be confirmed: { $error }. Complete it with `quorate db import --abort`

## Aborting

note-import-abort-warning = The import will be abandoned, and its staged data will be dropped. The live schemas are not changed.
note-import-abort-resumes-source = The source will accept writes again.
note-import-aborted = Aborted the import from { $source }, and dropped its staged data.
import-nothing-to-abort = No import is unfinished.

## The cutover

note-import-nothing-to-cut-over = no import of a server is waiting for a cutover. Start one with `quorate db import --from USER@HOST`
note-import-cutover-done-before = This import has already been completed.
note-import-awaits-copy = The staged data is not up to date yet. Waiting for the import…
note-import-awaits-replica = waiting for a synchronous replica ({ $seconds } s)
note-import-awaits-replica-lag = waiting for the synchronous replica, which is { $seconds } s behind
note-import-no-replica = No synchronous replica has caught up, so a failover would be slow or impossible. Check `quorate db status`, and consider waiting.
note-import-will-cut-over = The cutover compares all tables while { $source } still accepts writes. It then makes the source read-only, copies the last changes and publishes the schemas in this cluster.
note-import-cutover-warning = { $source } stays read-only, including its other schemas, and its clients may be disconnected. Applications cannot write until you point them to this cluster.
note-import-login-warning = Unless you have fixed this since the check, applications will lose access: { $warning }
note-import-compares-before-stop = Comparing all tables. The applications can keep writing until you are asked to stop them…
note-import-manual-not-ready = the cutover has not begun, and the applications can keep using the source. To try again, run `quorate db cutover --manual-stop`
note-import-will-cut-over-manually = The cutover copies the last changes from { $source }, checks that the imported schemas stay unchanged there for 5 seconds, and publishes them in this cluster.
note-import-stop-writes-now = Before you continue, stop all applications, scheduled jobs and events that write to { $source }. It stays writable, and later writes there are LOST.
note-import-will-publish = The staged data will be published as it is, without contacting { $source }.
note-import-loses-after = Writes that the source accepted after { $position } are LOST.
note-import-loses-deferred = Changes to the deferred tables since their last synchronization are LOST, so these tables can be older than the others.
note-import-loses-since-copy = Writes that the source accepted since the last synchronization are LOST.
note-import-source-not-lost = The import has not lost contact with { $source }. If that server still runs, omit --source-lost, so that no write is lost.
note-import-keep-source-off = { $source } is not made read-only. If it returns, keep applications away from it.

## Results

note-import-following = Copied and verified { $source }. The cluster now follows its changes.
note-import-staged = Copied and verified { $source }. Later changes are copied at the cutover.
import-next-cutover = When you are ready to move the applications, run `quorate db cutover`. Until then, keep them on the source.
note-import-published = Imported { $names } from { $source }.
note-import-verified = Verified { counted-tables } with { counted-rows } against the source.
note-import-loaded = Loaded { counted-tables } with { counted-rows }.
note-import-paused = Writes were paused for { $seconds } s.
note-import-connect = Connect applications to { $address }:{ $port } ({ $name } on the cluster's hosts).
import-next-backup = Back up the imported data with `quorate backup create db`.
note-import-way-back = { $source } is intact and read-only. To go back, stop the applications and run this SQL on it. Writes made in this cluster are not copied back.

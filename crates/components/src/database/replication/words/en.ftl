component-replication = MariaDB replication
watch-replication-no-primary = the replicated database has no primary: no writes are accepted; see `quorate db status`
watch-replication-several-primaries = possible split-brain: multiple hosts claim to be the primary. Check `quorate db status` immediately
watch-replication-not-synchronous = there is no synchronous replica: new writes are stored on one host only, or are blocked. Bring the other database hosts online
watch-replication-not-following = a database host is not replicating from the primary: redundancy is reduced. Check `quorate db status`
watch-replication-lag = a replica lags by more than 10 s: a failover to it takes that much longer
watch-replication-unwatched = the agent on a database host is not responding, so that host cannot take part in a failover. Check `systemctl status quorate-agent`
note-replication-agent-silent = the agent is not reporting the database state ({ $error }), so this host cannot take part in a failover. Check `journalctl -u quorate-agent`, then run `quorate apply`
note-replication-primary-shut = this host is the primary but is not accepting writes yet. If this persists, check `journalctl -u quorate-agent`
note-replication-asynchronous = there is no synchronous replica: new writes are stored on this host only (blocked with `onReplicaLoss: block`), and no other host can be promoted. Bring the other database hosts online
note-replication-memory-risk = with `durability: replicaMemory`, recent acknowledged writes are lost if the synchronous replica loses power and the primary is also lost permanently, as when its disk does not survive a site power outage. `replicaDisk` prevents this, at a lower write throughput
note-replication-no-etcd = this agent cannot reach etcd, so no failover is possible. A running primary keeps serving only while every other database host confirms it. Check etcd with `quorate status`
note-replication-changes = a change of primary is in progress ({ $why }). If this persists, check `journalctl -u quorate-agent`
note-replication-fenced = this host has fenced its database ({ $why }) to prevent split-brain; it will rejoin automatically
note-replication-not-founded = etcd has no record of the database. Make sure that all database hosts are reachable. For a new database, run `quorate apply`; after an etcd restore or recovery, run `quorate apply --recover-with HOST` with any database host
note-replication-no-primary = the database has no primary (last primary: { $last }). A host will be promoted once it is known to have every acknowledged write
note-replication-server-down = the database server is stopped or unresponsive ({ $why }); the agent will start it in its current role. Check `journalctl -u quorate-agent -u mariadb`
note-replication-wrong-source = this replica is replicating from { $source } instead of the primary { $leader }; it will switch automatically
note-replication-not-following = this server is not replicating from the primary { $leader }: redundancy is reduced until the agent repairs it. Check `journalctl -u quorate-agent`
note-replication-forwarder-stopped = this replica cannot receive writes, because { $unit } is not running. If another program uses its port, `quorate check --hosts` names it. Otherwise, run `quorate apply`
note-replication-direct = the synchronous replica { $host } does not use the relay forwarder, so it flushes every event, which slows down commits. Unless `ssl_cipher` is set, `quorate db switchover` reconnects all replicas through the forwarder
note-replication-not-receiving = this replica is not receiving writes from the primary { $leader }: redundancy is reduced. Check `SHOW SLAVE STATUS` and connectivity to port 3307 on the primary
note-replication-not-applying = this replica is not applying the writes it receives from { $leader }, so it cannot be promoted. Check `SHOW SLAVE STATUS`
note-replication-not-synchronous = there is no synchronous replica yet: this host cannot be promoted
note-replication-lags = this replica is { $seconds } s behind, which would delay a failover. It should catch up automatically; if the lag keeps growing, check its load and disk space (`df /var/lib/mysql`)
note-replication-several-primaries = { $hosts } all claim to be the primary: all but the newest should have stopped accepting writes. If this persists, stop MariaDB on the hosts that do not hold the virtual IP
note-replication-not-primary-here = this operation requires the primary, which has changed to { $leader }; it will run there once that host accepts writes
note-replication-founding-needs-all = cannot initialize the database: an unreachable database host may hold existing data. Bring { $absent } online first
note-replication-foreign-data = the database server on { $hosts } has existing data ({ $schemas }) that joining the cluster would destroy. Export the schemas with mariadb-dump, drop them, run `quorate apply`, then import them on the primary
note-replication-no-record = found replicated data on { $hosts }, but etcd has no record of which host has every acknowledged write. Run `quorate apply --recover-with HOST` to compare their logs and promote the most up-to-date server
note-replication-handover-refused = cannot switch over from { $host }: { $why }. Its server was not restarted and keeps the old configuration. Run `quorate apply` again when another database host can take over
note-replication-handover-late = the switchover from { $host } timed out after { $seconds } s, so its server was not restarted. Check `quorate status`, then run `quorate apply` again
note-replication-copies-anew = MariaDB cannot complete crash recovery on this server ({ $error }), so it is being reinitialized from { $leader }. No acknowledged write is lost; the old data is kept in .quorate-old in the data directory
note-replication-copy-fails = cannot reinitialize this server from { $leader }: { $error }. The copy is retried every few seconds, and replication resumes automatically once the cause is fixed
note-replication-start-fails = the database server failed to start: { $error }. { $leader } has every acknowledged write. Fix the cause, such as a full disk or an invalid setting; if the data is corrupt, replace it with `quorate db reinit { $host }`
note-replication-start-fails-alone = the database server failed to start: { $error }. There is no other primary, so this may be the only copy with every acknowledged write. Fix the cause, and check `quorate db status` before you delete anything
watch-replication-disk-filling = { watch-disk-filling }
watch-replication-disk-full = { watch-disk-full }
watch-replication-connections-nearly = { watch-connections-nearly }
watch-replication-connections-used-up = { watch-connections-used-up }
note-replication-log-unread = no primary was selected: cannot read the log position of { $host }, which may have writes that no other host has. Check `quorate exec { $host } journalctl -u mariadb -u quorate-agent`, then retry
note-replication-after-etcd = waiting for etcd to recover; the most up-to-date database server is then promoted
note-replication-lease-overdue = the primary's lease renewal in etcd is overdue: if the lease expires, writes stop and another host takes over. If this happens often, check the etcd disks and the network between members
note-replication-copying = this server is copying the data of { $leader } and cannot be promoted yet; replication starts automatically afterwards
note-replication-apply-fails = this replica cannot apply the primary's writes, so it cannot be promoted: { $error }. If its data has diverged, replace it with `quorate db reinit { $host }`. A MEMORY table causes this after every restart: convert it to InnoDB first
watch-replication-diverged = a replica's data differs from the primary's, so it serves no reads and cannot be promoted. See `quorate db status`
note-replication-rows-differ = these tables differ from the primary's: { $tables }. This replica serves no reads and cannot be promoted. If the primary is correct, run `quorate db reinit { $host }` while it is running; otherwise see “Repair stale and diverged copies” in docs/deploy/database.md
note-replication-errant = this replica has an errant transaction ({ $gtid }), so it serves no reads and cannot be promoted. If that changed data, the agent clones the primary, and keeps the old data in .quorate-old in the data directory
note-replication-rolled-back = this host was the primary, but lacks transactions that { $ahead } has received: its data was rolled back, for example to a disk snapshot. Restore its latest disk, or promote the replica: `quorate db failover --force --to { $ahead }`
note-replication-awaiting-replica = commits are waiting for a replica to acknowledge them
note-replication-writes-stalled = commits are waiting for the synchronous replica, which does not acknowledge them and has not been replaced. Bring it back, and check that etcd accepts writes
note-backup-replica-diverged = cannot back up this replica: its data differs from the primary's. Repair it first; see `quorate db status`
note-db-fate-no-failover = writes stop: no failover is possible while etcd rejects writes
note-db-verify-identical = tables identical to the primary's: { $count }
note-db-verify-skipped = no result for { $tables }. These tables changed constantly, or cannot be locked in chunks because they lack a primary key or do not use InnoDB. Retry when there are fewer writes
note-db-verify-failed = the comparison ended early: { $error }
note-db-verify-unavailable = not compared: the host is unreachable or is not a running replica. See `quorate db status`
note-replication-filtered = this replica has a replication filter ({ $filter }) that would skip acknowledged writes, so it has stopped applying writes and cannot be promoted. Remove the filter from the server and its option files; the replica is then reinitialized
note-replication-was-filtered = this replica had a replication filter and may be missing writes regardless of its log position. It will be reinitialized once there is a primary. If the last primary is permanently lost, `quorate db failover --force` prefers another replica
note-replication-awaits-relief = waiting for another host to replace { $host } as the synchronous replica
note-replication-may-take-over = the server on { $host } was not stopped: it sees no primary and may be the only failover candidate. Retry when `quorate db status` shows a primary. If none is promoted, `quorate db failover --force` shows what would be lost
note-preflight-tables-emptied = these in-memory tables lose their rows on every restart or failover, after which the next change to them stops replication: { $tables }. Convert them with `ALTER TABLE … ENGINE=InnoDB`
note-progress-clone = { $host } is cloning the primary: { $amount }
watch-replication-writes-blocked = the primary is running, but its writes are blocked, as by a lock or a large transaction. No failover follows; `quorate status` names the session
note-failsafe = the database is serving without etcd, and stops if any database host or agent fails. Restore the etcd quorum before you stop or restart anything else
note-replication-primary-busy = writes are waiting for a lock or a large transaction. Check `SHOW PROCESSLIST` on the primary
note-replication-primary-unresponsive = the primary's server is unresponsive. If that persists, the agent kills it, unless failover is paused. Check its load and disk
note-replication-heartbeat-rejected = the primary rejects the agent's heartbeat ({ $error }). Revert the setting or privilege change that causes this
note-replication-log-broken = the binary log of { $host } failed or was reset, so only { $host } has all writes and no replica can be promoted. Keep its data, and free disk space and inodes there if needed; the agents then start a new log and clone the replicas
note-replication-log-filtered = an option file keeps writes out of this server's binary log, so no replica can follow it. Remove `binlog_do_db`, `binlog_ignore_db` and `skip_log_bin`, then run `systemctl stop mariadb`; the agent starts it again
note-replication-replica-log-failed = this replica's binary log or relay log has failed. The agent restarts the server once its disk has free space and inodes; check `journalctl -u mariadb`
note-replication-foreign-replica = a replica outside the cluster acknowledges commits, so no member is known to have them and none can be promoted. Set `rpl_semi_sync_slave_enabled = OFF` on that replica and reconnect it
note-replication-settings-changed = the agent cannot restore a server variable that failover depends on, so no replica can be promoted. Check `quorate history` and `journalctl -u quorate-agent`
note-replication-skipped = this replica skipped a transaction, so it serves no reads and cannot be promoted. The agent clones it, and keeps the old data in .quorate-old in the data directory
note-replication-unrepaired = this server is stopped or is not replicating, and is not repaired while failover is paused. Run `quorate db resume` when your work is done
note-history-errant-discarded = removed statements that changed no data ({ $gtid }) from this replica's binary log. Run them on the primary, or use their LOCAL form, as in `FLUSH LOCAL PRIVILEGES`
note-history-replaced-data-deleted = deleted the replaced data in { $path } to make room for a clone
note-history-relay-log-kept = discarded a relay log that could not be applied. It can hold acknowledged writes, so its files are kept in { $path }; read them with `mariadb-binlog`
note-history-log-restarted = started a new binary log, because the old one failed or was reset. Point-in-time recovery cannot cross this point: take a new backup
note-history-forwarder-started = started { $unit }, because the replica receives nothing without it. To keep it stopped, run `quorate db pause` first
note-history-server-killed = { $trigger ->
     [server-silent] killed MariaDB, because it was unresponsive
     [server-stuck] killed MariaDB, because it could not commit and made no progress
     [log-failed] restarted MariaDB, because its binary log or relay log had failed
     [relay-flush] restarted MariaDB, because its relay log could not be flushed. Check the disk
     [stray-primary] killed MariaDB, because it accepted writes without the lease
     [follows] killed MariaDB, because the primary was given a replication source
    *[other] fenced and killed MariaDB, because the primary lost its lease
    }
note-history-primary-fenced = { $trigger ->
     [log-broken] fenced the primary until no replica could be promoted, because its binary log failed or was reset
     [semi-sync-off] fenced the primary until no replica could be promoted, because commits had stopped waiting for the synchronous replica
    *[other] fenced the primary, because it could not renew its lease in time
    }
note-history-replica-cloned = cloning this replica from { $leader }, because { $trigger ->
     [ordered] an operator requested it
     [unacknowledged] it has transactions that the primary lacks
     [recovery-failed] MariaDB cannot complete its crash recovery
     [log-broken] the primary's binary log failed or was reset
    *[other] it has diverged, or the primary's log no longer reaches back to it
    }
note-preflight-mariadb-recovery-bug = { $package } { $version } can keep unacknowledged transactions when a former primary recovers from a crash (MDEV-33465). Use a package source with { $fixed } or later
note-history-log-file-deleted = started a new binary log file, because the current one was deleted. A replica that needs the deleted files is cloned. Take a new backup, and free space only with `PURGE BINARY LOGS`

note-mariadb-data-of-group = the cluster file specifies a single database server, but { $host } is a Galera or replication member: the other members would continue without it. Restore the previous database mode
component-mariadb = MariaDB
watch-mariadb-disk-filling = { watch-disk-filling }
watch-mariadb-disk-full = { watch-disk-full }
watch-mariadb-connections-nearly = { watch-connections-nearly }
watch-mariadb-connections-used-up = { watch-connections-used-up }
note-preflight-server-shares-files = another database server (process { $pid }) would share option files, /var/lib/mysql or mariadb.service with this cluster, and would load the cluster's settings on its next start. To keep it, give it a separate unit, data directory, socket, port (not 3306 or 3307) and option file (`--defaults-file=FILE`)
note-preflight-zone-missing = { $host } has no file for the time zone { $zone } in /usr/share/zoneinfo, so programs would run in UTC. Check the name, or install tzdata on that host
note-database-zone-changes = the database time zone on { $host } changes from { $from } to { $to }. Stored DATETIME values are not converted
note-database-zone-kept = the database uses the time zone { $zone }, but { $host } is in { $other }. Set `timeZone: { $zone }` under `database` to confirm this, or another zone to change it
note-database-zones-differ = database members use different time zones: { $zones }. NOW() shifts after a failover. Set `timeZone` under `database` and run `quorate apply`
note-preflight-options-foreign = the host's option files configure another database server ({ $options }): this cluster's server would read them and overwrite any data in those directories. Remove these lines, or give the other server a separate option file (`--defaults-file=FILE`), unit, socket and port (not 3306 or 3307). To store the cluster's database on another disk, mount it at /var/lib/mysql
note-preflight-options-inherited = the database server inherits options from files that Quorate does not manage ({ $options }). They apply unless Quorate sets them too. Remove them, or move them to `database.settings` so that all members are alike
note-preflight-options-inherited-log = the database server inherits options from files that Quorate does not manage ({ $options }). With log_error, its log is missing from `journalctl -u mariadb` and `quorate logs`. Remove them, or move them to `database.settings` so that all members are alike
note-preflight-options-unread = { $file } does not include { $directory }, so the database server would start without its settings. Move that file aside: `apply` then installs the MariaDB default
note-preflight-packages-displaced = installing MariaDB would remove these packages: { $packages }. Remove them yourself, or keep them and use an engine image (`quorate engines build`, `apply --engines`)
note-preflight-flush-slow = a disk flush in { $directory } takes { $milliseconds } ms, so one client can commit at most about { $rate } transactions per second. Concurrent clients share flushes. Mount a faster disk there, or write more rows per transaction
note-preflight-flush-replica-disk = a disk flush in { $directory } takes { $milliseconds } ms, so one client can commit at most about { $rate } transactions per second. Concurrent clients share flushes. Mount a faster disk there. `durability: replicaMemory` allows about { $faster }, but loses recent writes if the replica loses power and the primary is also lost
note-preflight-flush-one-applier = a disk flush in { $directory } takes { $milliseconds } ms, so with one applier thread the whole cluster can commit at most about { $rate } transactions per second, with any number of clients. Mount a faster disk there, or { $cause ->
        [key] raise or remove `applierThreads` under `database.galera`
       *[default] see “Parallel appliers” in docs/deploy/database.md
    }
db-single = single server, without replication or failover
db-external = external database at { $address }; Quorate checks only that it accepts writes
db-column-state = STATE
db-state-running = running
db-state-starting = starting or not responding
db-state-stopped = stopped
db-state-unreachable = unreachable
note-db-not-configured = the cluster has no database. Add `database` to the cluster file, then run `quorate apply`

component-galera = MariaDB Galera
watch-galera-size = the Galera membership differs from the cluster file: a member is missing, or an unknown member has a copy of the data. Check `quorate status`
watch-galera-not-primary = a Galera member is outside the primary component: it has no quorum and rejects writes. Check `quorate status`
watch-galera-not-ready = a Galera member is not accepting queries. Check `journalctl -u mariadb` on that host
watch-galera-not-synced = a Galera member is not synced with the cluster: it does not count as a copy of the data
watch-galera-several-clusters = split-brain: the Galera members belong to different clusters, and their data is diverging. Stop writes, check `quorate status`, and decide which cluster to keep
watch-galera-several-views = possible split-brain: Galera members with quorum report different cluster views, so two groups may be accepting writes. Check `quorate status` immediately
watch-galera-paused = Galera flow control is pausing writes more than 10 % of the time: a member applies them too slowly. Check the receive queues
watch-galera-receive-queue = a Galera member has a backlog of writes to apply: this slows down writes and delays a failover to that member
watch-galera-canary = a Galera member has received no heartbeat write for 10 s: there is no writer, or replication has stalled. Check `quorate status`
watch-galera-unwatched = the agent on a database host is not responding, so its Galera member is not monitored. Check `systemctl status quorate-agent`
note-galera-not-primary = this member is outside the primary component (no quorum) and rejects writes until it reaches a majority. Check the network between the database hosts; after a full outage, run `quorate apply`
note-galera-inconsistent = this member left the cluster because its data differs from the other members' (inconsistency vote). The recovery daemon restarts it with a full copy; in a cluster without etcd, run `systemctl restart mariadb`. `journalctl -u mariadb` shows the write that failed
watch-galera-inconsistent = a Galera member was evicted in the last five minutes because its data differed from the other members'. Check `quorate status`, and find the cause with `journalctl -u mariadb`
note-galera-joining = this member is still syncing ({ $state }) and will serve when it is synced. If this persists, check `journalctl -u mariadb`
note-galera-disk-full = the disk holding { $path } is full: this member rejects writes, and another member has become the writer. Free or add space
note-galera-not-ready = this member is not accepting queries: it is starting or has left the cluster. If this persists, check `journalctl -u mariadb`
note-galera-donor = this member is a state transfer donor, or is desynced by a backup, a global read lock or `wsrep_desync`: redundancy is reduced until that finishes
note-galera-cluster-small = only { $size } of { $members } members are in the cluster: redundancy is reduced. Bring the missing members online, or run `quorate apply`
note-galera-other-cluster = split-brain: this member and { $others } belong to different Galera clusters, and their data is diverging. Stop writes and decide which cluster to keep
note-galera-other-view = this member and { $others } report different cluster views: either the membership is changing, or two groups accept writes (split-brain). Check again, and stop writes if this persists
note-galera-canary-behind = this member is { counted-beats } behind the writer's heartbeat: replication is lagging. Check its receive queue and `journalctl -u mariadb`
note-galera-cluster-large = { counted-members-present } in the cluster, but the cluster file lists { $members }: an unknown member has a copy of the data (all members: { $addresses }). Stop it, or run `quorate node clean NAME=ADDRESS`
note-galera-bootstrap-needs-all = Galera has no primary component and cannot be bootstrapped: an unreachable member may hold the latest data. Bring { $absent } online first
note-galera-already-formed = skipped the Galera bootstrap: { $host } already belongs to a cluster. Run `quorate apply` again
note-galera-foreign-data = the database server on { $hosts } has existing data ({ $schemas }) that bootstrapping a cluster would destroy. Export the schemas with mariadb-dump, drop them, run `quorate apply`, then import them
note-galera-position-unknown = cannot bootstrap Galera safely: the last committed position on { $hosts } is unknown. Check `mariadbd --wsrep-recover` there
note-galera-several-clusters = the database members belong to different clusters ({ $uuids }), so their data differs. Decide which cluster to keep, and move the data directories of the other members aside
note-galera-member-empty = the Galera data is missing on { $hosts }, which has been a member: the disk was replaced, or it is not mounted and may hold the latest writes. Mount the disk. If it is lost, choose the member to recover from: `quorate apply --recover-with HOST`
note-galera-recovery-needs-all = all database members are down, and { $absent } is unreachable: it may hold the latest writes. Bring it online. If it is permanently lost, choose the member to recover from: `quorate apply --recover-with HOST`
note-galera-recovery-latest-stopped = all database members are down, and { $hosts }, which has the latest writes, was stopped manually. Run `systemctl start mariadb` there
note-galera-recovery-under-way = recovering from a full database outage: { $leader } is bootstrapping the cluster with the latest writes
note-galera-recovery-no-etcd = cannot elect a member to bootstrap Galera: etcd is not responding ({ $error }). Bring etcd online, or run `quorate apply`
note-galera-recovery-failed = cannot stop or start this database member for recovery: { $error }. Retrying
note-galera-recover-with-unfit = cannot bootstrap Galera from { $host }: it is unreachable, has no cluster data, or was in the middle of a state transfer. Pass another member to `--recover-with`
note-galera-recovery-follows = waiting for the stuck members to stop; the most up-to-date member then bootstraps the cluster
watch-galera-disk-filling = { watch-disk-filling }
watch-galera-disk-full = { watch-disk-full }
watch-galera-connections-nearly = { watch-connections-nearly }
watch-galera-connections-used-up = { watch-connections-used-up }
note-plan-galera-recovers = the database will be recovered from { $host }, whose data replaces that of all other members: writes held only by lost members are discarded
note-plan-galera-ahead = { $host } is reachable and has newer writes than { $named }, so the recovery uses its data instead. To discard those writes, power it off first
note-galera-stranger = { $address } is a Galera member but is not in the cluster file: it votes and receives all data. Power it off, or run `quorate node clean NAME={ $address }` with its former name
note-plan-galera-grows = the database on { $host } will restart as the first member of a Galera cluster, and clients must reconnect. The other members copy its data. Galera only replicates InnoDB tables; `quorate check --hosts` lists any others
note-galera-rejoins = this member dropped out of the cluster and was restarted to rejoin it. If this recurs, check `journalctl -u mariadb`
note-galera-holds-all-up = this member has been stuck on one write for { $seconds } s ({ $state }), and flow control is blocking all writes. If a large table is being altered, wait. If a session holds a lock, such as a dump without `--single-transaction`, find it with `SHOW PROCESSLIST` on this host and `KILL` it
note-galera-refuses-writes = this member cannot be the writer because { $variable } is set. Reset it with `SET GLOBAL { $variable } = { $value }`
note-galera-switched-off = this server is running with wsrep_on = OFF: its writes are not replicated. Unless that was set manually, run `quorate apply`
note-galera-was-switched-off = wsrep_on was disabled on this server: it may have rows that no other member has, even after re-enabling it. Export any rows you need, then resync it while the other members are running: stop mariadb, delete /var/lib/mysql/grastate.dat, and start mariadb. If there were no writes in the meantime, enable wsrep_on and delete { $path }
note-preflight-tables-not-copied = Galera only replicates InnoDB tables, so the rows of these tables exist on one host only: { $tables }. Run `ALTER TABLE … ENGINE=InnoDB` for each on the host that has the rows

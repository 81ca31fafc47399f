component-galera = MariaDB Galera
watch-galera-size = the members of the Galera cluster are not those of the cluster file: a member is missing, or a foreign one holds the data; see `quorate status`
watch-galera-not-primary = a Galera member is not in the primary component: it has no quorum and accepts no writes; see `quorate status`
watch-galera-not-ready = a Galera member accepts no statements; see `journalctl -u mariadb` there
watch-galera-not-synced = a Galera member is not synced with the cluster: it does not count as a copy of the data
watch-galera-several-clusters = split-brain: the Galera members belong to different clusters, and their data diverge. Stop writes, and decide which cluster stays; see `quorate status`
watch-galera-several-views = possible split-brain: Galera members with a quorum are in different views, and two groups may be accepting writes; see `quorate status` at once
watch-galera-paused = flow control pauses all writers for more than a tenth of the time: a member applies too slowly; see the receive queues
watch-galera-receive-queue = a Galera member lags in applying the others' writes: it slows writers down, and a failover to it takes longer
watch-galera-canary = a Galera member has received no heartbeat write for 10 s: there is no writer, or its writes do not arrive; see `quorate status`
watch-galera-unwatched = the agent of a database host does not answer: the Galera member there is not monitored; see `systemctl status quorate-agent`
note-galera-not-primary = this member is not in the primary component (no quorum): it accepts no writes until it reaches most of the others; check the network between the database hosts, and after a full outage run `quorate apply`
note-galera-joining = this member does not have all data yet ({ $state }): it serves once it is synced; wait, or see `journalctl -u mariadb` if this lasts
note-galera-disk-full = the disk under { $path } is full: this member refuses writes, and another one has become the writer; free or add space
note-galera-not-ready = this member accepts no statements yet: it is starting, or has left its cluster; see `journalctl -u mariadb` if this lasts
note-galera-donor = this member sends its data to another one, or is desynced by a backup, a global read lock or `wsrep_desync`: redundancy comes back when that has ended
note-galera-cluster-small = { $size } of { $members } members are in the cluster: redundancy is lost; bring the missing ones back or run `quorate apply`
note-galera-other-cluster = split-brain: this member belongs to another Galera cluster than { $others }, and their data diverge. Stop writes and decide which one stays
note-galera-other-view = this member sees another view of the cluster than { $others }: the membership is changing, or there is a split-brain and two groups accept writes; check again, and if this lasts stop the writers
note-galera-canary-behind = this member is { counted-beats } behind the writer's heartbeat: writes do not arrive here in time; see its receive queue and `journalctl -u mariadb`
note-galera-cluster-large = { counted-members-present } in the cluster, the cluster file names { $members }: a foreign member holds the data (all members: { $addresses }); stop it, or run `quorate node clean NAME=ADDRESS`
note-galera-bootstrap-needs-all = no database member is in a primary component, and a new start needs all of them, because an unreachable one may hold the latest data: { $absent } must come back first
note-galera-already-formed = the database on { $host } already belongs to a cluster: it is not bootstrapped again; run apply again
note-galera-foreign-data = the database server on { $hosts } already holds data of its own ({ $schemas }): bootstrapping a cluster would not keep them. Save them (mariadb-dump), remove them from the server, run apply, and load them again
note-galera-position-unknown = the database members on { $hosts } cannot report their positions, so no member can safely bootstrap the cluster: see `mariadbd --wsrep-recover` there
note-galera-several-clusters = the database members belong to several clusters ({ $uuids }): one of them has data that the others lack. Decide which one stays, and move the data directory of the others away
note-galera-member-empty = the database directory on { $hosts } has no data of the cluster, though that host has been a member: its disk was replaced, or is not mounted and holds the latest writes. Bring the disk back; or, if it is lost, name the member whose data shall count: `quorate apply --recover-with HOST`
note-galera-recovery-needs-all = all database members are down, and { $absent } does not answer: it may hold the latest writes. Bring it back; or, if it is lost for good, name the member whose data shall count: `quorate apply --recover-with HOST`
note-galera-recovery-latest-stopped = all database members are down, and { $hosts }, which has the latest writes, was stopped by hand: start it there with `systemctl start mariadb`
note-galera-recovery-under-way = all database members were down; the cluster is being recovered with the latest writes (bootstrapped by { $leader })
note-galera-recovery-no-etcd = the database members cannot agree which one bootstraps the cluster, because etcd does not answer ({ $error }): bring etcd back, or run `quorate apply`
note-galera-recovery-failed = this database member could not be stopped or started for the recovery: { $error }; it is tried again
note-galera-recover-with-unfit = { $host } cannot bootstrap the database cluster: it was not reached, or its directory holds no data of the cluster, or they were just being replaced by another member’s; name another member with `--recover-with`
note-galera-recovery-follows = waits until the stuck members have been stopped; the member with the latest data then bootstraps the cluster
watch-galera-disk-filling = { watch-disk-filling }
watch-galera-disk-full = { watch-disk-full }
watch-galera-connections-nearly = { watch-connections-nearly }
watch-galera-connections-used-up = { watch-connections-used-up }
note-plan-galera-recovers = the database will go on from the data of { $host }, and all other members copy those in the place of their own: what only lost members had is gone
note-plan-galera-ahead = { $host } answers and has later writes than { $named }, so its data count. To do without them, switch it off first
note-galera-stranger = { $address } is a member of the database's cluster, and no host of the file: it has a vote and gets all data. Switch it off, or run `quorate node clean NAME={ $address }` with its former name
note-plan-galera-grows = the database on { $host } restarts as the first member of a Galera cluster, and clients must connect again; the other members copy its data. Galera replicates InnoDB tables alone: `quorate check --hosts` names others
note-galera-rejoins = this member was outside the cluster, and has been started again to join it; see `journalctl -u mariadb` if this repeats
note-galera-holds-all-up = this member has been stuck at one write for { $seconds } s ({ $state }), and flow control makes all writers wait. A change of a large table ends by itself. A lock, such as that of a dump without `--single-transaction`, ends with its session: see `SHOW PROCESSLIST` here, and `KILL` it
note-galera-refuses-writes = this member cannot be the writer, because { $variable } is set on its server: take that back with `SET GLOBAL { $variable } = { $value }`
note-galera-switched-off = this server runs with wsrep_on = OFF: what is written here reaches no other member. Unless it was switched off by hand, run `quorate apply`
note-galera-was-switched-off = wsrep_on was switched off on this server: it may have rows that no other member has, also after it is switched on again. Save those that you need, then have its data replaced while the others run: stop mariadb, remove /var/lib/mysql/grastate.dat, and start it. If nothing was written meanwhile, switch it on and remove { $path }
note-preflight-tables-not-copied = the rows of these tables are on one database host only, because Galera copies tables of InnoDB alone: { $tables }; change each with `ALTER TABLE … ENGINE=InnoDB` on the host that has the rows

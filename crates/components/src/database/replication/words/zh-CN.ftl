component-replication = MariaDB 主从复制
watch-replication-no-primary = 主从复制没有主库：无法写入；请查看 `quorate db status`
watch-replication-several-primaries = 可能发生脑裂：有多台主机自称主库；请立即查看 `quorate db status`
watch-replication-not-synchronous = 没有同步从库：新写入只在一台主机上，或正在等待；请恢复其他数据库主机
watch-replication-not-following = 有数据库主机未从主库复制：已失去冗余；请查看 `quorate db status`
watch-replication-lag = 有从库延迟超过 10 秒：故障切换到它会相应变慢
watch-replication-unwatched = 有数据库主机的 agent 无响应：该主机无法参与故障切换；请查看 `systemctl status quorate-agent`
note-replication-agent-silent = agent 没有报告数据库的状态（{ $error }）：该主机无法参与故障切换；请查看 `journalctl -u quorate-agent` 并运行 `quorate apply`
note-replication-primary-shut = 该主机是主库，但尚不可写；若持续如此，请查看 `journalctl -u quorate-agent`
note-replication-asynchronous = 没有同步从库：现在写入的数据只在该主机上（`onReplicaLoss: block` 时写入会等待），也只有它可以担任主库；请恢复其他数据库主机
note-replication-memory-risk = 使用 `durability: replicaMemory` 时，如果同步从库断电且主库永久丢失（例如机房断电后主库磁盘损坏），最近已确认的写入会丢失。`replicaDisk` 可避免这种情况，但写入吞吐量较低
note-replication-no-etcd = 该 agent 无法连接 etcd，因此无法故障切换。只有其他所有数据库主机都确认时，运行中的主库才会继续服务。请用 `quorate status` 检查 etcd
note-replication-changes = 正在切换主库（{ $why }）：稍候即可；若持续如此，请查看 `journalctl -u quorate-agent`
note-replication-fenced = 该主机已隔离自己的数据库（{ $why }），以免发生脑裂；它会自行恢复
note-replication-not-founded = etcd 中没有数据库的记录。请在所有数据库主机都可达时操作：新数据库运行 `quorate apply`；恢复过 etcd 之后，用其中任意一台运行 `quorate apply --recover-with 主机`
note-replication-no-primary = 没有主库（上一个是 { $last }）：能确认拥有全部已确认写入的主机会接管
note-replication-server-down = 数据库服务器未运行或无响应（{ $why }）；agent 会按角色启动它，请查看 `journalctl -u quorate-agent -u mariadb`
note-replication-wrong-source = 该从库的复制源是 { $source }，而非主库 { $leader }，将自动切换
note-replication-not-following = 该服务器没有从主库 { $leader } 复制：已失去冗余；agent 会修复，请查看 `journalctl -u quorate-agent`
note-replication-forwarder-stopped = 该从库无法接收数据，因为 { $unit } 未运行。如果其端口被其他程序占用，`quorate check --hosts` 会指出该程序；否则请运行 `quorate apply`
note-replication-direct = 同步从库 { $host } 未使用中继转发器，因此每个事件都要刷盘，提交会变慢。只要未设置 `ssl_cipher`，`quorate db switchover` 就会让所有从库改经转发器连接
note-replication-not-receiving = 该从库没有从主库 { $leader } 接收数据：已失去冗余；请检查它能否连接主库的 3307 端口，以及 `SHOW SLAVE STATUS`
note-replication-not-applying = 该从库从 { $leader } 接收数据，但没有应用：它不能接管；原因请查看 `SHOW SLAVE STATUS`
note-replication-not-synchronous = 尚无同步从库：该主机不能成为主库
note-replication-lags = 该从库延迟 { $seconds } 秒，无法很快接管。它会自行追上；如果延迟继续增长，请检查其磁盘空间（`df /var/lib/mysql`）和负载
note-replication-several-primaries = { $hosts } 都称自己是主库：除最新的一台外都应已停止接受写入；若再次出现，请停止没有虚拟 IP 的主机上的 MariaDB
note-replication-not-primary-here = 主库在此期间已变更（现为 { $leader }），而这一步只能由主库完成：新主库可写后即在那里完成
note-replication-founding-needs-all = 无法初始化数据库：不可达的数据库主机上可能已有数据。请先恢复 { $absent }
note-replication-foreign-data = { $hosts } 上的数据库服务器已有数据（{ $schemas }）：加入集群会清除这些数据。请先导出（mariadb-dump）并从服务器删除，运行 apply 后再通过主库导入
note-replication-no-record = { $hosts } 上有主从复制的数据，而 etcd 中没有记录：无法判断哪台主机拥有全部已确认的写入。`quorate apply --recover-with 主机` 会比较它们的日志，并将数据最新的主机提升为主库
note-replication-handover-refused = 无法从 { $host } 进行主从切换，因此没有重启其服务器：{ $why }。数据库继续以旧配置运行；待其他数据库主机可以接管后请重新运行 `quorate apply`
note-replication-handover-late = 从 { $host } 开始的主从切换未能在 { $seconds } 秒内完成，因此没有重启其服务器；请查看 `quorate status` 并重新运行 `quorate apply`
note-replication-copies-anew = MariaDB 无法在此服务器上完成崩溃恢复（{ $error }）：正在用 { $leader } 的数据副本替换此主机的数据。已确认的写入不会丢失，原有数据保留在数据目录的 .quorate-old 中
note-replication-copy-fails = 此服务器的数据须用 { $leader } 的数据副本替换，但复制失败：{ $error }。每隔几秒会重试；排除原因后，此主机会自行从主库复制
note-replication-start-fails = 数据库服务器无法启动：{ $error }。{ $leader } 拥有全部已确认的写入。请排除原因（例如磁盘已满或设置有误）；如果此处的数据已损坏，`quorate db reinit { $host }` 会用副本替换它们
note-replication-start-fails-alone = 数据库服务器无法启动：{ $error }。没有其他主机是主库，因此可能只有这里的数据包含全部已确认的写入：请排除原因，删除任何数据之前先查看 `quorate db status`
watch-replication-disk-filling = { watch-disk-filling }
watch-replication-disk-full = { watch-disk-full }
watch-replication-connections-nearly = { watch-connections-nearly }
watch-replication-connections-used-up = { watch-connections-used-up }
note-replication-log-unread = 未选出主库：无法读取 { $host } 的日志位置，它可能包含其他主机没有的写入。请查看 `quorate exec { $host } journalctl -u mariadb -u quorate-agent`，然后重新运行此命令
note-replication-after-etcd = 正在等待 etcd 恢复，随后将数据最新的主机提升为主库
note-replication-lease-overdue = etcd 没有按时续期主库的租约：若不能立即续期，写入将停止并由另一台主机接管。如果经常出现，请检查 etcd 的磁盘及其成员之间的网络
note-replication-copying = 该服务器正在从 { $leader } 复制全部数据，完成后自动开始复制；在此之前它无法接管
note-replication-apply-fails = 该从库无法应用主库的写入，因此无法接管：{ $error }。如果它的数据与主库不一致，可用 `quorate db reinit { $host }` 重新复制。MEMORY 表在每次重启后都会导致此问题：请先改为 InnoDB
watch-replication-diverged = 有从库的数据与主库不一致，它不再提供读取，也不能被提升为主库。请查看 `quorate db status`
note-replication-rows-differ = 以下表与主库不一致：{ $tables }。此从库不再提供读取，也不能被提升为主库。若主库的数据正确，请在主库运行时执行 `quorate db reinit { $host }`；否则参见 docs/zh-CN/deploy/database.md 的“修复过期与不一致的副本”
note-replication-errant = 该从库存在游离事务（{ $gtid }），因此不提供读取，也不能被提升。如果该事务修改了数据，agent 会从主库重新克隆，旧数据保留在数据目录的 .quorate-old 中
note-replication-rolled-back = 此主机曾是主库，但缺少 { $ahead } 已收到的事务：它的数据被回滚过，例如恢复了磁盘快照。请恢复它最新的磁盘，或提升从库：`quorate db failover --force --to { $ahead }`
note-replication-awaiting-replica = 提交正在等待从库确认
note-replication-writes-stalled = 提交正在等待同步从库，但它没有确认，也尚未被替换。请恢复该从库，并检查 etcd 是否接受写入
note-backup-replica-diverged = 无法备份此从库：它的数据与主库不一致。请先修复，参见 `quorate db status`
note-db-fate-no-failover = 写入停止：etcd 拒绝写入期间无法故障切换
note-db-verify-identical = 与主库一致的表：{ $count }
note-db-verify-skipped = 以下表没有得出结果：{ $tables }。它们在持续变化，或因缺少主键、不是 InnoDB 表而无法分块加锁。请在写入较少时重试
note-db-verify-failed = 比较提前结束：{ $error }
note-db-verify-unavailable = 未比较：主机不可达，或不是正在运行的从库。请查看 `quorate db status`
note-replication-filtered = 该从库设置了复制过滤（{ $filter }），会漏掉已确认的写入：它已停止应用，也无法接管。请去掉该过滤（包括选项文件中的），随后数据会自动重新复制
note-replication-was-filtered = 该从库曾设置复制过滤，无论日志位置如何都可能缺少写入：有主库之后会立即重新复制。如果原主库已永久丢失，`quorate db failover --force` 会优先选择其他从库
note-replication-awaits-relief = { $host } 是同步从库；另一个从库正在接替它
note-replication-may-take-over = 没有停止 { $host } 上的服务器：它无法连接主库，而且可能是唯一能够接管的服务器。请查看 `quorate db status`，待有主库后再次运行该命令。如果始终没有主库，`quorate db failover --force` 会说明将丢失什么
note-preflight-tables-emptied = 以下内存表在每次重启或故障切换后都会丢失数据，再次修改时将导致复制中断：{ $tables }。请用 `ALTER TABLE … ENGINE=InnoDB` 转换
note-progress-clone = { $host } 正在从主库复制数据：{ $amount }
watch-replication-writes-blocked = 主库仍在运行，但写入被锁或大事务等阻塞。不会触发故障切换；`quorate status` 会指出相关会话
note-failsafe = 数据库正在没有 etcd 的情况下提供服务，任一数据库主机或 agent 故障都会使其停止。请先恢复 etcd 多数派，再停止或重启其他组件
note-replication-primary-busy = 写入正在等待锁或大事务。请在主库上查看 `SHOW PROCESSLIST`
note-replication-primary-unresponsive = 主库的服务器无响应。如果持续如此且故障切换未暂停，agent 会将其强制终止。请检查负载和磁盘
note-replication-heartbeat-rejected = 主库拒绝了 agent 的心跳写入（{ $error }）。请撤销导致该问题的设置或权限变更
note-replication-log-broken = { $host } 的二进制日志已失效或被重置，因此只有 { $host } 拥有全部写入，任何从库都不能被提升。请保留其数据，必要时释放其磁盘空间和 inode；之后 agent 会启用新日志并重新克隆从库
note-replication-log-filtered = 某个选项文件使部分写入不进入该服务器的二进制日志，因此从库无法跟随它。请删除 `binlog_do_db`、`binlog_ignore_db` 和 `skip_log_bin`，然后执行 `systemctl stop mariadb`；agent 会重新启动它
note-replication-replica-log-failed = 该从库的二进制日志或中继日志已失效。磁盘有空闲空间和 inode 后，agent 会重启服务器；请查看 `journalctl -u mariadb`
note-replication-foreign-replica = 集群之外的从库正在确认提交，因此无法确定任何成员拥有这些写入，也无法提升任何成员。请在该从库上设置 `rpl_semi_sync_slave_enabled = OFF` 并重新连接
note-replication-settings-changed = agent 无法恢复故障切换所依赖的服务器变量，因此任何从库都不能被提升。请查看 `quorate history` 和 `journalctl -u quorate-agent`
note-replication-skipped = 该从库跳过了事务，因此不提供读取，也不能被提升。agent 会重新克隆它，旧数据保留在数据目录的 .quorate-old 中
note-replication-unrepaired = 该服务器已停止或未在复制；故障切换暂停期间不会自动修复。工作完成后请运行 `quorate db resume`
note-history-errant-discarded = 已从该从库的二进制日志中移除未修改数据的语句（{ $gtid }）。在从库上请使用 LOCAL 形式，例如 `FLUSH LOCAL PRIVILEGES`
note-history-replaced-data-deleted = 为给克隆腾出空间，已删除 { $path } 中被替换的数据
note-history-relay-log-kept = 已丢弃无法应用的中继日志。其中可能含有已确认的写入，因此其文件保留在 { $path }；可用 `mariadb-binlog` 读取
note-history-log-restarted = 旧的二进制日志已失效或被重置，已启用新日志。时间点恢复无法跨越此刻：请重新备份
note-history-forwarder-started = 已启动 { $unit }，因为没有它从库无法接收数据。如需保持停止，请先运行 `quorate db pause`
note-history-server-killed = { $trigger ->
     [server-silent] MariaDB 无响应，已将其强制终止
     [server-stuck] MariaDB 无法提交且没有进展，已将其强制终止
     [log-failed] MariaDB 的二进制日志或中继日志已失效，已将其重启
     [relay-flush] MariaDB 的中继日志无法刷盘，已将其重启。请检查磁盘
     [stray-primary] MariaDB 在没有租约的情况下接受写入，已将其强制终止
     [follows] 主库被设置了复制源，已强制终止 MariaDB
    *[other] 主库失去租约，已隔离并强制终止 MariaDB
    }
note-history-primary-fenced = { $trigger ->
     [log-broken] 主库的二进制日志已失效或被重置，已隔离主库，直到所有从库都被取消提升资格
     [semi-sync-off] 提交不再等待同步从库，已隔离主库，直到所有从库都被取消提升资格
    *[other] 主库未能及时续约，已将其隔离
    }
note-history-replica-cloned = 正在从 { $leader } 克隆该从库，原因：{ $trigger ->
     [ordered] 运维人员要求
     [unacknowledged] 它含有主库没有的事务
     [recovery-failed] MariaDB 无法完成崩溃恢复
     [log-broken] 主库的二进制日志已失效或被重置
    *[other] 数据已分歧，或主库的日志已不包含其位置
    }
note-preflight-mariadb-recovery-bug = 原主库崩溃恢复时，{ $package } { $version } 可能保留未确认的事务（MDEV-33465）。请使用提供 { $fixed } 或更新版本的软件源
note-history-log-file-deleted = 当前二进制日志文件被删除，已启用新文件。需要已删除文件的从库会被重新克隆。请重新备份；释放空间请只用 `PURGE BINARY LOGS`

component-galera = MariaDB Galera
watch-galera-size = Galera 集群的成员与集群文件不符：缺少成员，或有未知成员持有数据；请查看 `quorate status`
watch-galera-not-primary = 有 Galera 成员不在主组件中：它没有多数派，不接受写入；请查看 `quorate status`
watch-galera-not-ready = 有 Galera 成员无法执行语句；请在该主机查看 `journalctl -u mariadb`
watch-galera-not-synced = 有 Galera 成员未与集群同步：不能算作一份数据副本
watch-galera-several-clusters = 脑裂：Galera 成员属于不同的集群，数据正在分叉。请停止写入，并决定保留哪一个；请查看 `quorate status`
watch-galera-several-views = 可能发生脑裂：处于多数派的 Galera 成员报告了不同的集群视图，可能有两组成员同时接受写入；请立即查看 `quorate status`
watch-galera-paused = 流控使全部写入停顿的时间超过十分之一：有成员应用过慢；请查看接收队列
watch-galera-receive-queue = 有 Galera 成员来不及应用其他成员的写入：会拖慢写入，故障切换到它也更慢
watch-galera-canary = 有 Galera 成员 10 秒没有收到心跳写入：没有写节点，或复制已停滞；请查看 `quorate status`
watch-galera-unwatched = 有数据库主机的 agent 无响应：该主机上的 Galera 成员没有监控；请查看 `systemctl status quorate-agent`
note-galera-not-primary = 该成员不在主组件中（没有多数派）：在连上多数成员之前不接受写入；请检查数据库主机之间的网络，全部停机之后请运行 `quorate apply`
note-galera-inconsistent = 此成员的数据与其他成员不一致（不一致性投票），已退出集群。恢复守护进程会重启它并全量复制；没有 etcd 的集群请运行 `systemctl restart mariadb`。`journalctl -u mariadb` 会显示失败的写入
watch-galera-inconsistent = 过去五分钟内有 Galera 成员因数据不一致被逐出集群。请查看 `quorate status`，并用 `journalctl -u mariadb` 查找原因
note-galera-joining = 该成员的数据尚不完整（{ $state }）：同步完成后才提供服务；请等待，若持续如此请查看 `journalctl -u mariadb`
note-galera-disk-full = { $path } 所在磁盘已满：该成员拒绝写入，写节点已切换到另一成员；请清理或扩容
note-galera-not-ready = 该成员暂时无法执行语句：正在启动或已脱离集群；若持续如此请查看 `journalctl -u mariadb`
note-galera-donor = 该成员正作为 donor 进行状态传输，或因备份、全局读锁、`wsrep_desync` 而暂停同步：结束后恢复冗余
note-galera-cluster-small = 集群中有 { $size } 个成员，应有 { $members } 个：已失去冗余；请恢复缺少的成员或运行 `quorate apply`
note-galera-other-cluster = 脑裂：该成员与 { $others } 属于不同的 Galera 集群，数据正在分叉。请停止写入并决定保留哪一个
note-galera-other-view = 该成员所见的集群视图与 { $others } 不同：成员正在变化，或已发生脑裂、有两组同时接受写入；请再检查一次，若持续如此请停止写入
note-galera-canary-behind = 该成员落后写节点的心跳写入 { $beats } 次：复制存在延迟；请查看其接收队列和 `journalctl -u mariadb`
note-galera-cluster-large = 集群中有 { $size } 个成员，而集群文件只写了 { $members } 个：有未知成员持有数据（全部成员：{ $addresses }）；请停止它，或运行 `quorate node clean 名称=地址`
note-galera-bootstrap-needs-all = Galera 没有主组件，且无法引导：不可达的成员可能持有最新数据。请先恢复 { $absent }
note-galera-already-formed = { $host } 上的数据库已属于某个集群：不会重新初始化；请重新运行 `quorate apply`
note-galera-foreign-data = { $hosts } 上的数据库服务器已有数据（{ $schemas }）：初始化集群会清除这些数据。请先导出（mariadb-dump）并从服务器删除，运行 apply 后再导入
note-galera-position-unknown = { $hosts } 上的数据库成员无法给出事务位置，因此不能安全地选出引导节点：请在主机上查看 `mariadbd --wsrep-recover`
note-galera-several-clusters = 数据库成员分属多个集群（{ $uuids }）：其中一个有其他成员没有的数据。请决定保留哪一个，并移走其他成员的数据目录
note-galera-member-empty = { $hosts } 曾是集群成员，但其数据库目录没有集群的数据：磁盘被更换，或没有挂载而最新的写入正在其上。请恢复该磁盘；若已丢失，请指定以哪个成员的数据为准：`quorate apply --recover-with 主机`
note-galera-recovery-needs-all = 全部数据库成员都已停机，且 { $absent } 无响应：它可能有最新的写入。请恢复它；若已永久丢失，请指定以哪个成员的数据为准：`quorate apply --recover-with 主机`
note-galera-recovery-latest-stopped = 全部数据库成员都已停机，而有最新写入的 { $hosts } 已被手动停止：请在该主机执行 `systemctl start mariadb`
note-galera-recovery-under-way = 全部数据库成员曾停机；正在以最新的写入恢复集群（引导节点：{ $leader }）
note-galera-recovery-no-etcd = 数据库成员无法选出引导节点，因为 etcd 无响应（{ $error }）：请恢复 etcd，或运行 `quorate apply`
note-galera-recovery-failed = 未能为恢复而停止或启动该数据库成员：{ $error }；会再次尝试
note-galera-recover-with-unfit = { $host } 不能担任引导节点：无法连接，或其目录没有集群的数据，或状态传输未完成；请用 `--recover-with` 指定另一个成员
note-galera-recovery-follows = 等待卡住的成员停止；随后由数据最新的成员担任引导节点
watch-galera-disk-filling = { watch-disk-filling }
watch-galera-disk-full = { watch-disk-full }
watch-galera-connections-nearly = { watch-connections-nearly }
watch-galera-connections-used-up = { watch-connections-used-up }
note-plan-galera-recovers = 将从 { $host } 恢复数据库，并用其数据覆盖其他所有成员：只存在于已丢失成员上的写入将被丢弃
note-plan-galera-ahead = { $host } 有响应，且写入比 { $named } 更新，因此以它的数据为准。若不要这些数据，请先将它关机
note-galera-stranger = { $address } 是数据库集群的成员，却不是文件中的主机：它有投票权，并会得到全部数据。请将它关机，或用它原来的名称运行 `quorate node clean 名称={ $address }`
note-plan-galera-grows = { $host } 上的数据库将作为 Galera 集群的第一个成员重启，客户端需要重新连接；其他成员复制它的数据。Galera 只复制 InnoDB 表：`quorate check --hosts` 会列出其他的表
note-galera-rejoins = 该成员此前不在集群中，已重新启动以加入集群；如果反复出现，请查看 `journalctl -u mariadb`
note-galera-holds-all-up = 该成员已在一次写入上停留 { $seconds } 秒（{ $state }），流控使所有写入都在等待。若正在变更大表，请等待完成。若有会话持锁（如未加 `--single-transaction` 的导出），请在此主机上用 `SHOW PROCESSLIST` 找到并 `KILL` 该会话
note-galera-refuses-writes = 该成员的服务器设置了 { $variable }，因此不能接受写入：请用 `SET GLOBAL { $variable } = { $value }` 撤销
note-galera-switched-off = 该服务器以 wsrep_on = OFF 运行：其写入不会被复制。如果不是手工关闭的，请运行 `quorate apply`
note-galera-was-switched-off = 该服务器的 wsrep_on 曾被关闭：即使重新打开，它也可能有其他成员没有的数据行。请先保存需要的行，再在其他成员运行时替换它的数据：停止 mariadb，删除 /var/lib/mysql/grastate.dat，再启动。如果期间没有任何写入，重新打开它并删除 { $path } 即可
note-preflight-tables-not-copied = 以下表的数据只在一台数据库主机上，因为 Galera 只复制 InnoDB 表：{ $tables }；请在有数据的主机上逐个执行 `ALTER TABLE … ENGINE=InnoDB`

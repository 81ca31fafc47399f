note-mariadb-data-of-group = { $host } 上的数据库是某个集群（Galera 或主从复制）的成员，而文件要求单台服务器：其他成员会脱离它继续运行。请恢复原数据库模式
component-mariadb = MariaDB
watch-mariadb-disk-filling = { watch-disk-filling }
watch-mariadb-disk-full = { watch-disk-full }
watch-mariadb-connections-nearly = { watch-connections-nearly }
watch-mariadb-connections-used-up = { watch-connections-used-up }
note-preflight-server-shares-files = 另一个数据库服务器（进程 { $pid }）会与本集群的服务器共用配置文件、/var/lib/mysql 或 mariadb.service：它下次启动时会用上本集群的设置。只要它有自己的服务单元、数据目录、套接字、端口（不能是 3306 或 3307）和配置文件（`--defaults-file=FILE`），就可以保留
note-preflight-zone-missing = { $host } 的 /usr/share/zoneinfo 中没有时区 { $zone } 的文件，程序将使用 UTC。请检查名称，或在该主机上安装 tzdata
note-database-zone-changes = { $host } 上数据库的时区将从 { $from } 改为 { $to }。已存储的 DATETIME 值不会转换
note-database-zone-kept = 数据库使用时区 { $zone }，而 { $host } 的时区是 { $other }。请在 `database` 下设置 `timeZone: { $zone }` 予以确认，或写其他时区予以更改
note-database-zones-differ = 数据库成员的时区不一致：{ $zones }。故障切换后 NOW() 会偏移。请在 `database` 下设置 `timeZone` 并运行 `quorate apply`
note-preflight-options-foreign = 主机上的配置文件属于另一个数据库服务器（{ $options }）：本集群的服务器会读到它们，并覆盖这类目录中的数据。请删除这些行，或让那个服务器使用自己的配置文件（`--defaults-file=FILE`）、服务单元、套接字和端口（不能是 3306 或 3307）。若想让本集群的服务器使用另一块磁盘，请把它挂载到 /var/lib/mysql
note-preflight-options-inherited = 数据库服务器会从不受 Quorate 管理的文件中继承选项（{ $options }）。除非 Quorate 也设置了同一选项，否则它们会生效。请删除这些选项，或将其移到 `database.settings`，使所有成员保持一致
note-preflight-options-inherited-log = 数据库服务器会从不受 Quorate 管理的文件中继承选项（{ $options }）。由于设置了 log_error，`journalctl -u mariadb` 和 `quorate logs` 中不会有它的日志。请删除这些选项，或将其移到 `database.settings`，使所有成员保持一致
note-preflight-options-unread = { $file } 没有包含 { $directory }，数据库服务器启动时读不到它的设置。请把该文件移走：`apply` 会安装 MariaDB 的默认文件
note-preflight-packages-displaced = 安装 MariaDB 会卸载这些软件包：{ $packages }。请自行卸载，或保留它们并改用引擎镜像（`quorate engines build`、`apply --engines`）
note-preflight-flush-slow = { $directory } 的一次刷盘需要 { $milliseconds } 毫秒，因此单个客户端每秒最多提交约 { $rate } 个事务。并发客户端可共用刷盘。请在该目录挂载更快的磁盘，或在每个事务中写入更多行
note-preflight-flush-replica-disk = { $directory } 的一次刷盘需要 { $milliseconds } 毫秒，因此单个客户端每秒最多提交约 { $rate } 个事务。并发客户端可共用刷盘。请在该目录挂载更快的磁盘。`durability: replicaMemory` 可达到约 { $faster } 个，但如果从库断电且主库也丢失，会丢失最近的写入
note-preflight-flush-one-applier = { $directory } 的一次刷盘需要 { $milliseconds } 毫秒，而应用线程只有一个，因此无论有多少客户端，整个集群每秒最多提交约 { $rate } 个事务。请在该目录挂载更快的磁盘，或{ $cause ->
        [key] 调高或删除 `database.galera` 下的 `applierThreads`
       *[default] 参见 docs/zh-CN/deploy/database.md 中的“并行应用线程”
    }
db-single = 单机数据库，没有复制和故障切换
db-external = 外部数据库 { $address }；Quorate 只检查它是否接受写入
db-column-state = 状态
db-state-running = 运行中
db-state-starting = 正在启动或无响应
db-state-stopped = 已停止
db-state-unreachable = 不可达
note-db-not-configured = 集群没有数据库。请在集群文件中添加 `database`，然后运行 `quorate apply`

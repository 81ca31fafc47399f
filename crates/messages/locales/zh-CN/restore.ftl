# 恢复到某一时刻，以及恢复单个表。

backup-stage-logs = 正在读取此前的二进制日志

note-restore-load-tables-warning =
    { $backup } 将恢复到临时实例（{ $until }），其中的 { $schema } 将以 { $under } 导入线上数据库，不带外键和触发器。已有内容不会改变。
note-restore-replace-tables-warning =
    { $backup } 将恢复到临时实例（{ $until }），并对全部线上数据重新备份一次。随后，恢复出的 { $schema } 连同外键和触发器取代 { $under }，后者被**删除**。
    在此之前应用看到的是旧表，之后是恢复后的表，绝不会混杂。其间写入的内容只留在那次新备份及其后的二进制日志中：请先停止应用。
duration-unit-days = 天
duration-unit-hours = 小时
duration-unit-minutes = 分
duration-unit-seconds = 秒
note-restore-period = { $minutes } 分钟{ $hours ->
        [0] {""}
        [1] {""}
       *[other] （超过 { $hours } 小时）
    }
note-restore-discards = 此操作将丢弃 { $what } 最近 { $period }的写入，即 { $since } 以来的全部更改。
note-restore-lacks = 恢复出的数据不含 { $what } 最近 { $period }的写入，即 { $since } 以来的全部更改。线上数据不会被丢弃。
note-restore-services-in-use = 以下服务使用这些数据：{ $services }。如果它们正在运行，请先停止：`quorate service stop { $word }`
note-restore-services-stay-stopped = 以下服务仍处于停止状态：{ $services }。请检查数据，然后启动它们：`quorate service start { $word }`
note-restore-stop-needs-data = 试恢复不更改数据，因此不会停止服务。请选择要导入的库或表
note-restore-schemas-and-tables = 库和表只能选择其一
restore-dangling = { $table } 中有 { $rows } 行引用了 { $refers } 中不存在的行：两张表现在处于不同时刻

plan-differs = { $key } 与文件不同，保留应用的设置：{ $differences }。若要更改，请在文件中写明字符集

note-restore-cut-off = 恢复结束之前与 { $host } 失去连接。{ $what } 的数据行都在：要么是原来的，要么是恢复后的。但可能缺少视图、存储过程或事件，尚未获得触发器的表会拒绝写入。请重新运行此命令：它会完成这次恢复，或撤销后重新开始。无法访问备份时，它只完成或回滚表的替换；数据库的状况请查看 `quorate status`
note-restore-trial-cut-off = 恢复结束之前与 { $host } 失去连接。线上数据库未受影响：请重新运行此命令
note-restore-half-changed = 恢复 { $what } 时在替换表的过程中被中断：数据行都在，但可能缺少视图、存储过程或事件，尚未获得触发器的表会拒绝写入。请重新执行同一 `quorate backup restore db`：它会完成或撤销这次恢复
note-restore-left-loading = 恢复 { $what } 时被中断，线上数据库尚未改变。已导入的部分会占用空间，直到下一次导入数据的 `quorate backup restore db`。
note-restore-left-empty = 被中断的恢复遗留了空的暂存库：{ $what }。下一次导入数据的 `quorate backup restore db` 会将其删除。
note-restore-under-way = 正在恢复 { $what }。请等待完成；再次执行 `quorate backup restore db` 会重新开始。
note-restore-failed = 上次恢复 { $what } 失败：{ $error }
note-host-restoring = 无法排空、停止或移除 { $host }：它正在恢复 { $what }。请在恢复结束后重试
note-restore-cannot-promote = 导入数据时备份主机必须担任主库，但目前无法切换。
note-restore-left-replaced = { $what } 中是被恢复内容取代的旧数据。下一次导入数据的 `quorate backup restore db` 会在证实备份中有这些数据后将其删除。
restore-ended = { $schema } 已在线上数据库中：此命令上次已导入它但被中断，这次只完成了收尾
restore-open-to = 以下账号可以使用它：{ $accounts }
restore-events-off = 备份没有说明以下事件原来是否启用，因此保持停用：{ $events }。如需启用：ALTER EVENT … ENABLE
restore-left-out = 以下视图引用了不存在的内容（备份中即如此），未导入：{ $views }
restore-time-zone = 备份创建时的时区是 { $zone }，但当前数据库使用其他时区。DATETIME 值不会转换。如需使用原时区，请将 `database.timeZone` 设为 { $zone } 并运行 `quorate apply`
restore-kept = 被取代的数据仍在数据库中，名为 { $schema }：无法确认其已备份，或删除失败。下一次导入数据的恢复会再次尝试
backup-stage-lead = 等待追上进度并成为主库
backup-stage-change = 正在替换线上的表
backup-stage-writer = 正在写节点上替换线上的表
note-restore-writer-unavailable = 带触发器的表必须在 Galera 写节点上替换，但写节点没有响应。`quorate backup restore db` 必须保持运行，并能通过 SSH 连接写节点
note-restore-writer-lost = 写节点在替换表的过程中停止响应
backup-stage-settle = 正在完成被中断的恢复
backup-column-reaches = 可恢复到
backup-hole = { $from } 与 { $to } 之间的时间点都无法恢复：缺少那段二进制日志。
note-switchover-while-loading = 正在把备份中的 { $what } 加载到数据库，切换会中断加载：请等待其结束
note-restore-may-lack = { $backup } 可能缺少写入：{ $host } 创建它时无法连接主库，其中的数据可能比名称所示的更旧。`quorate backup list db` 可列出其他备份。
backup-stage-search = 搜索二进制日志
search-restore = 恢复到该语句之前：`quorate backup verify db { $backup } --until { $until }`
search-no-backup = 没有备份能恢复到该语句之前（--until { $until }）。请用 `quorate backup list db` 查看可恢复的时段
search-of-another = 同名的另一个集群
search-next = 这些命令只做试恢复。要导入数据，请把 `verify` 换成 `restore`，并加上 --table SCHEMA.TABLE 或 --schema NAME。
search-none = 没有找到匹配的 DROP 或 TRUNCATE 语句。
search-limited = 除显示的 { $count } 条外还有其他匹配。请缩小搜索范围，或增大 --limit。
search-period = 已搜索 { $from } 至 { $to } 的二进制日志
search-no-logs = 没有搜索任何二进制日志。请用 `quorate backup list db` 查看已归档的时段。
note-search-host-skipped = 已跳过 { $host }，只记录在该服务器上的语句未被搜索：{ $error }
note-search-not-archived = 无法归档当前的二进制日志，因此没有搜索最新的语句：{ $error }
note-search-unreadable = 搜索不完整：有 { $count } 个二进制日志无法读取。其中最新的一个：{ $error }
note-search-log-other-key = 现有的密钥都无法解密 { $object }。请用 --key 指定其所属集群的密钥
note-search-log-damaged = { $object }：{ $error }
note-search-bad-table = 表名 '{ $value }' 无效：应为 TABLE 或 SCHEMA.TABLE
note-search-empty-period = --since 不能晚于 --until
note-search-bad-limit = --limit 必须在 1 到 { $max } 之间
note-search-bad-name = 名称 '{ $value }' 无效：库名和表名应为 1 到 { $max } 个字符
restore-recomputed = 以下表的存储生成列已按本数据库的时区重新计算，与备份中的值不同：{ $tables }
restore-warning = { $warning }
note-restore-triggers-left-out = { $schema } 的以下触发器未恢复，因为数据库无法创建它们（例如所用的列已被删除）：{ $names }。请修正后重新创建
note-restore-keys-left-out = 副本不包含从 { $schema } 指向其他库的外键，因为它们会阻止在那些库中删除数据：{ $names }
note-restore-programs-use-original = 副本中的以下触发器和存储过程写明了库名 { $schema }，因此会读写其线上的表：{ $names }。向副本写入之前，请删除或修改它们
note-restore-sequences-advanced = { $schema } 的以下序列落后于恢复的数据行，现已调整到这些行之后：{ $names }
note-restore-definers-missing = { $schema } 中恢复的对象将报错 1449，因为以下定义者不存在：{ $names }。请创建这些账号，并授予对象所需的权限
note-restore-swap-completed = 被中断的 { $what } 恢复已完成，其表可以写入。备份可以访问后，请重新运行此命令以删除被替换的表
note-restore-swap-reverted = 被中断的 { $what } 恢复已回滚，其表可以写入
note-restore-rows-rejected = 无法复制 { $table }：数据库返回错误 { $error }。请排除原因后重新运行命令
note-restore-rows-differ = { $table } 的副本与备份不一致（列或索引：{ $names }）。请用 --table 恢复其他表，并报告此问题
note-restore-rows-incomplete = { $table } 的副本与备份的列或行数不一致。请用 --table 恢复其他表，并报告此问题
note-restore-trigger-name-taken = 无法恢复触发器 { $trigger }：线上的表 { $table } 已有同名触发器。请重命名该触发器，或一并恢复该表
note-restore-rows-transaction-history = 无法复制 { $table }：其历史版本引用了事务 ID。请用 --table 恢复其他表
note-db-verify-inspected = 单机数据库没有可供比较的副本。已检查时区损坏的表：{ $count } 个
note-db-verify-sequence = 本主机上的序列 { $sequence } 落后于 { $table } 的数据行，本主机成为写节点后，插入可能因键重复而失败。MariaDB 并不总是复制序列的前移，例如表带有触发器时。请改用 AUTO_INCREMENT，或在故障切换后在新的写节点上运行：{ $sql }
note-db-verify-index-zone = { $table } 的索引是在其他时区下建立的，查询会漏掉行：{ $names }。请在写节点上重建该表。重建期间该表无法写入，Galera 下所有写入都会等待：ALTER TABLE { $table } FORCE, ALGORITHM=COPY
note-db-verify-stored-zone = { $table } 中部分行的存储生成列是在其他时区下计算的：{ $names }。除非客户端使用该时区，否则请在写节点上重建该表。重建期间该表无法写入，Galera 下所有写入都会等待：ALTER TABLE { $table } FORCE, ALGORITHM=COPY
note-db-verify-zone-too-large = 无法在 30 秒内检查完 { $table } 的生成列。如果该表由旧版本恢复或导入，请在写节点上重建该表。重建期间该表无法写入，Galera 下所有写入都会等待：ALTER TABLE { $table } FORCE, ALGORITHM=COPY
note-db-verify-default = { $table } 中 { $column } 的默认值在本机为 { $own }，在另一台主机上为 { $other }（UTC）。请在写节点上运行以下语句，并按数据库时区填写正确的值：ALTER TABLE { $table } ALTER COLUMN { $column } SET DEFAULT '…'

platform-password = { $url } 的用户 { $user } 的生成密码：
platform-sets-empty = 还没有备份集。请运行 `quorate platform backup` 创建。
platform-column-set = 备份集
platform-column-version = 版本
platform-column-reason = 原因
platform-reason-manual = 手动
platform-reason-upgrade = 升级前
platform-reason-restore = 恢复前
platform-set-incomplete = 当时发布尚未完成
note-platform-set-parts = { $parts ->
        [all] Kubernetes 的 etcd、数据库和共享文件
        [database] Kubernetes 的 etcd 和数据库
        [files] Kubernetes 的 etcd 和共享文件
       *[etcd] Kubernetes 的 etcd
    }
note-platform-set-lacks = 无法创建备份集：{ $why }
note-platform-set-no-key = 未配置 `{ $key }`。请将其加入集群文件，并先运行 `quorate apply --except release`
note-platform-set-no-external = Quorate 无法备份平台的外部数据库。请使用该数据库自己的工具备份
note-platform-set-no-control-host = 没有控制主机负责创建 Kubernetes 快照。请将 `backup.to.directory.host` 设为控制主机或改用对象存储，并先运行 `quorate apply --except release`
note-platform-set-not-installed = 平台尚未安装。请运行 `quorate apply`
note-platform-set-database-stale = 无法完成备份集：{ $host } 上的数据库可能缺少部分写入。请查看 `quorate db status` 后重试
note-platform-set-missed = 创建共享文件备份 { $backup } 期间有 { $count } 个路径被移动或删除，备份中可能缺少它们
note-platform-set-taking = 正在备份 { $parts }。
note-platform-set-taken = 已创建 { $title } { $version } 的备份集 { $set }。
note-platform-set-unknown = 该平台没有备份集 { $set }。请用 `quorate platform backup --list` 查看
note-platform-set-none = 该平台没有可默认恢复的备份集。请用 `quorate platform backup --list` 查看
note-platform-release-running = 平台的发布仍在 { $host } 上运行。请等待其结束后重试
note-platform-upgrade-set = 升级前将为版本 { $from } 创建备份集，包含 { $parts }。可用 `quorate platform restore` 恢复到该备份集。
note-platform-upgrade-no-set = 无法在升级前备份平台：{ $why }。如需不备份直接升级，请运行 `quorate apply --no-backup`
note-platform-upgrade-set-failed = 备份集创建失败，因此未开始升级。请排除原因后再次运行 `quorate apply`，或加上 `--no-backup` 不备份直接升级
note-platform-restore = 平台将恢复到版本 { $version } 和备份集 { $set }。
note-platform-restore-schemas = 以下 schema 将被替换，之后新增的表会被移除：{ $names }。
note-platform-restore-accounts = 以下数据库账号的密码和权限将从备份集恢复：{ $names }。
note-platform-restore-other-schemas = 其他应用的 schema 保持不变：{ $names }。
note-platform-restore-volumes = Quorate 存储类的所有卷将被替换，现有的卷保留在另一个目录中。其他卷和共享文件不会恢复。
note-platform-restore-no-volumes = 该备份集不含卷，卷中的文件保持不变。
note-platform-restore-outage = 恢复结束前，所有节点上的所有 Pod 都会停止；所有 Kubernetes 对象（包括其他应用的对象）都会回到备份集的状态。之后的更改将被撤销；如有可能，会先为当前状态创建安全备份集。
note-platform-restore-shared-etcd = Kubernetes 与集群共用 etcd，因此其他客户端的键也会回到备份集的状态。
note-platform-restore-of-another = 该备份集由另一个同名集群创建。管理员将使用那个集群的密码，`quorate platform password` 无法显示该密码。
note-platform-restore-incomplete = 创建该备份集时平台的发布尚未完成，恢复后的平台可能无法工作。
note-platform-restore-added = 以下 schema 不在备份集中，保持不变：{ $schemas }（账号：{ $accounts }）。如果它们由平台的较新版本创建，请在再次升级前删除这些 schema 及其账号。
note-platform-restore-set-version = 集群文件中的版本是 { $named }，下一次 `apply` 会安装该版本。如需保持恢复后的版本，请将 `platform.version` 设为 { $version }，并还原为另一版本在 `platform.install` 中修改过的 `chart`、`sha256` 和 values。
note-platform-restore-passwords = 无法使用该文件恢复：创建备份集之后集群的密码已更改，因此必须重新执行发布。请将 `platform.version` 设为 { $version }，并使用该版本的 `platform.install` 设置，然后再次运行此命令
note-platform-restore-release = 创建备份集之后集群的密码已更改，因此恢复结束时会按该文件重新发布平台。
note-platform-restore-unreachable = 有节点不可达（{ $hosts }），无法恢复平台：其上的 Pod 可能写入恢复后的数据。请先恢复这些节点，或将其移出集群
note-platform-restore-resumes = 被中断的 { $set } 恢复已替换 schema 和卷。现在将恢复 Kubernetes 的 etcd 并启动 Pod。
note-platform-restore-verifying = 正在验证备份集。
note-platform-restore-no-safety-set = 未能创建安全备份集，继续恢复。被替换的 schema 会单独备份，被替换的卷和 etcd 数据仍保留在主机上
note-platform-restore-stopping = 正在停止所有 Pod。
note-platform-restore-volumes-kept = 原有的卷位于 { $path }。不再需要时请删除该目录。
note-platform-restore-run-failed = Kubernetes 或平台未能完全启动
note-platform-restore-interrupted = 恢复尚未完成，完成前平台保持停止。请排除原因后运行 `quorate platform restore { $set }`
note-platform-restore-unfinished = 备份集 { $set } 的恢复尚未完成，kubelet 无法启动。请运行 `quorate platform restore { $set }` 完成恢复
note-platform-restore-waiting = 正在等待平台接受登录。
note-platform-restore-no-login = 备份集已恢复，但尚未成功登录。请用 `quorate status` 检查平台
note-platform-restored = 已从备份集 { $set } 恢复 { $title } { $version }，可在 { $url } 登录。
note-platform-restore-undo = 如需撤销本次恢复，请运行 `quorate platform restore { $set }`。

# `quorate backup create db` 与 `quorate backup restore db`。

backup-column-name = 备份
backup-column-age = 距今
backup-column-size = 大小
backup-column-verified = 恢复验证
backup-verified-at = { $at }，{ $rows } 行
backup-verified-never = 从未
backup-list-empty = 还没有备份。`quorate backup create db` 可立即创建备份。
backup-binlogs = { $host } 的二进制日志，从 { $from } 到 { $to } 连续
backup-taken = { $backup } 已在 { $host } 上创建，用时 { $seconds } 秒：存储占用 { $size }，恢复后 { $raw }
backup-verified = 通过恢复验证，用时 { $seconds } 秒：{ $tables } 张表共 { $rows } 行，全部完好
backup-removed = { $backup } 已按 `keep` 删除：该时段由更新的备份覆盖
note-backup-unverified = { $backup } 没有做恢复验证：可能无法恢复。`quorate backup verify db { $backup }` 可以验证。
backup-diverged = 该备份来自不一致的 Galera 成员，其数据可能与其他成员不同
backup-may-lack = 可能缺少写入：当时无法连接主库
note-backup-without-primary = 此备份可能缺少写入：{ $host } 无法连接主库，仅备份了本地数据，不计为最近的有效备份。请查看 `quorate db status`，待 { $host } 恢复复制后再备份一次。

backup-stage-copy = 复制中
backup-stage-catch-up = 等待从库追上主库，最多一小时
backup-stage-ship = 归档二进制日志
backup-stage-unpack = 取回并解密
backup-stage-prepare = 准备数据
backup-stage-replay = 应用二进制日志
backup-stage-check = 检查各表
backup-stage-load = 导入
backup-stage-remove = 清理
backup-stage- = 开始

age-minutes = { $value } 分钟
age-hours = { $value } 小时
age-days = { $value } 天

restore-column-schema = 库
restore-column-tables = 表
restore-column-rows = 行
note-restore-as-backed-up = 即备份时的状态
note-restore-target-time = 恢复目标：{ $at }
note-restore-target-latest = 恢复目标：二进制日志的末尾
note-restore-target-gtid = 恢复目标：GTID { $gtid }，含该事务
restore-done = { $backup } 已在 { $host } 上恢复，用时 { $seconds } 秒，{ $tables } 张表完好，临时实例已清除；最后的事务：{ $gtid }
restore-replayed = 应用了 { $of } 的 { $binlogs } 个二进制日志；最后的事务时间为 { $at }
backup-goes-on = 操作将在 { $host } 上继续执行直至完成。再按一次 Ctrl-C 可停止等待；集群的状况见 `quorate status`。
restore-needs-lead = { $host } 必须担任主库才能导入，由本命令负责切换过去再切换回来，请等待它完成。再按一次 Ctrl-C 将直接退出：数据可能不会导入，或 { $host } 继续担任主库；请查看 `quorate db status`。
restore-saved = 恢复前的数据已保存到 { $backup }
restore-loaded = 已导入线上数据库，名称为 { $schema }
note-restore-load-warning =
    { $backup } 将恢复到临时实例（{ $until }），其中的库 { $schema } 将导入线上数据库的 { $under }，目标库中不能有表。现有内容不受影响。
note-restore-replace-warning =
    { $backup } 将恢复到临时实例（{ $until }），并对全部线上数据重新备份一次。随后，所恢复备份中的 { $schema } 取代线上的库 { $under }，后者被**删除**。
    在此之前应用看到的是原来的 { $under }，之后是恢复后的，绝不会混杂。其间写入的内容只留在那次新备份及其后的二进制日志中：请先停止应用。
restore-question = 继续吗？[y/N]
files-list-empty = 还没有共享存储备份。`quorate backup create files` 可立即备份。
files-verified = 已完整读回；文件和目录数：{ $entries }
files-restored = { $backup } 已恢复到 { $path }（{ $host } 上的路径）。其他文件均未改动：请把需要的移回原处，再删除其余内容
note-files-of-another = 这是本集群最新的备份。此前同名集群的最新备份是 { $name }。
files-missed = 备份期间被移动或删除、可能缺失的路径数：{ $count }
files-restored-missed = 创建该备份期间有路径被移动或删除（{ $count } 个），见 { $list }。它们及其下的内容缺失，或内容全为零：请从其他备份中取回。
note-amount-bytes = { $size }
note-amount-bytes-of = { $size }，共约 { $total }（{ $percent }%）
note-progress-database-backup = { $host } 正在上传数据库备份：{ $amount }
note-progress-files-backup = { $host } 正在上传共享存储的备份：{ $amount }
note-progress-registry-sync = { $host } 正在从另一台火种节点复制内容：{ $amount }
push-progress = 正在上传离线包：{ $amount }
note-files-restore-preview = { $backup } 将恢复到共享存储上的新目录 { $directory }，不会替换任何现有文件。
note-files-restore-declined = 恢复未得到确认
files-intact = { $backup } 完好：已读取 { $entries } 个条目（{ $size }）
snapshot-intact = { $backup } 完好：可以解密，校验和一致（{ $size }）

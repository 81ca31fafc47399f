## 时间线中的事件，每条一行。

note-history-action-started = { $operator }（{ $address }）开始执行 `{ $command }`
note-history-action-unfinished = { $operator }（{ $address }）此前开始执行 `{ $command }`，它没有结果记录，可能早已被终止
note-history-action-succeeded = `{ $command }` 执行成功
note-history-action-degraded = `{ $command }` 已完成，集群处于降级状态
note-history-action-down = `{ $command }` 已完成，但有功能不可用
note-history-action-failed = `{ $command }` 执行失败
note-history-action-interrupted = `{ $command }` 被中断
note-history-exec = { $operator }（{ $address }）以 root 身份运行了 `{ $command }`
note-history-booted = 主机已启动
note-history-host-unreachable = { $host } 不可达
note-history-host-partitioned = { $host } 仍在运行，但被网络分区隔离
note-history-host-reachable = { $host } 恢复可达
note-history-host-removed = { $host } 已从集群中移除或已改名
note-history-agent-unresponsive = { $host } 上的 agent 无响应
component-network = 网络链路
note-history-member-failed = 成员故障：{ $component }
note-history-member-failed-because = 成员故障：{ $component }：{ $reason }
note-history-member-stopped = 成员在 `{ $command }` 执行期间停止：{ $component }
note-history-member-recovered = 成员恢复：{ $component }
note-history-outage-started = 服务中断：{ $capability }
note-history-outage-ended = 中断结束：{ $capability }
note-history-writer-stalled = { $host } 上的数据库停止提交写入
note-history-writer-agent-down = 数据库主库 { $host } 上的 agent 未运行，客户端访问因此被关闭
note-history-writer-host-down = 数据库主库 { $host } 断电、崩溃或被关机
note-history-writes-blocked = 写入被阻塞：{ $reason }
note-history-cause-unknown = 未知；中断开始时没有记录到主机或成员故障
note-history-lock-holder-closed = 已关闭会话 { $id }（{ $user }，来自 { $client }），它持有的锁阻塞了写入
note-history-healing-started = 正在从其他副本同步数据：{ $component }
note-history-healing-ended = 不再同步数据：{ $component }
note-history-role-acquired = { $type ->
        [writer] { $to } 成为数据库主库
        [address] { $to } 持有 { $name } 的虚拟 IP
       *[other] { $to } 成为 { $component } 的 leader
    }
note-history-role-moved = { $type ->
        [writer] 故障切换：数据库主库从 { $from } 切换到 { $to }
        [address] { $name } 的虚拟 IP 从 { $from } 漂移到 { $to }
       *[other] { $component } 的 leader 从 { $from } 切换到 { $to }
    }
note-history-address-duplicated = { $host } 已被隔离，也占用了 { $name } 的虚拟 IP；{ $holder } 仍持有该地址
note-history-role-released = { $type ->
        [writer] { $from } 不再是数据库主库
        [address] { $from } 释放了 { $name } 的虚拟 IP
       *[other] { $from } 不再是 { $component } 的 leader
    }
note-history-failover = 故障切换：数据库主库从 { $from } 切换到 { $to }；原因：{ $cause }
note-history-switchover = 主从切换：`{ $command }` 执行期间，数据库主库从 { $from } 切换到 { $to }
history-downtime = ；写入中断了 { $duration }
note-history-not-recorded = 没有任何主机在记录
note-history-database-backup = 已创建数据库备份 { $name }
note-history-files-backup = 已创建存储备份 { $name }
note-history-snapshot = 已创建 etcd 快照 { $name }
note-history-alert = 通知：{ $subject }
note-history-alert-finding = 通知：{ $subject }：{ $finding }
note-history-drill-kill = 演练：强制终止 { $unit }
note-history-drill-freeze = 演练：冻结 { $unit }
note-history-drill-stop = 演练：停止 { $unit }
note-history-drill-fill = 演练：写满 { $path } 所在的磁盘
note-history-drill-cut = 演练：丢弃网络流量
note-history-drill-cut-link = 演练：丢弃 { $address } 所在链路的流量
note-history-drill-reset = 演练：重置主机
note-history-drill-loss = 演练：丢弃来自其他主机的 { $percent }% 的数据包
note-history-drill-mtu = 演练：丢弃大于 { $bytes } 字节的数据包
note-history-drill-flap = 演练：使网络链路反复通断
note-history-drill-stall = 演练：使 { $unit } 反复停顿
note-history-drill-inodes = 演练：耗尽 { $path } 的 inode
note-history-drill-lock = 演练：持有全局读锁
note-history-drill-setting = 演练：将 { $variable } 设为 { $value }
note-history-hung-unit = watchdog 正在重启挂起的 { $unit }
note-history-stalling-unit = { $unit } 被反复挂起，依赖它的虚拟 IP 会移到健康的候选主机
note-history-galera-recovered = 全部成员停机后，已从此成员重新引导 Galera

## 事故与可用性

incident-title = 事故 #{ $number }，发生于 { $time }，{ $state }
incident-resolved = { $duration } 后恢复
incident-open = 尚未恢复
incident-cause = 原因：{ $cause }
incident-during = 期间：{ $action }
incident-planned = 计划内：该主机当时处于维护模式
incident-outage = 中断：{ $subject }，持续 { $duration }
incident-outage-open = 中断：{ $subject }，尚未结束
history-truncated = 仅显示最近 { $count } 条事件。使用 --since 或 --lines 查看更早的事件。
history-empty = 没有符合条件的事件。
availability-title = { $cluster }：{ $since } 至 { $until }
availability-columns = 功能|中断次数|停机时间|预测停机时间|可用性|预测可用性|未知
availability-legend = 没有任何主机在记录的时间为未知，既不计为可用，也不计为停机。预测值是按当前集群文件计算的长期平均值。

## 错误与警告

note-history-host-not-read = 无法读取 { $host } 上的历史记录：{ $error }
note-history-no-host = 无法读取历史记录：所有主机均不可达
note-history-damaged = 已跳过 { $host } 上历史记录中损坏的 { $count } 行。该主机的 agent 会从其他主机恢复这些记录
note-history-clock-differs = 本机时钟与集群时间（{ $at }）不一致。`--since 1h` 等相对时间以本机时钟为准
note-history-not-recording = 所有主机上都没有历史记录。运行 `quorate apply` 开始记录
note-history-not-configured = 无法在 { $host } 上配置历史记录：{ $error }
note-history-empty-period = 时间范围为空：`--since` 必须早于 `--until` 和当前时间
note-history-unknown-host = 没有符合条件的事件，且 { $host } 不是集群中的主机。现有主机：{ $hosts }
note-history-unknown-component = 没有符合条件的事件，且集群中没有名为 { $name } 的组件、功能或服务。可用名称：{ $names }

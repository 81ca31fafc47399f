## Web 控制台：视图

note-console-no-file = 还没有有效的集群文件。请在设计页面创建或修正
note-console-not-connected = 控制台尚未连接主机。请先连接，确认 SSH 主机密钥并输入所需的口令
note-console-no-current-data = 无法观测集群，因此没有最新数据。原因见概览页面
note-console-no-host-reached = 所有主机均不可达，因此集群状态未知，它可能仍在正常工作。请检查控制台与主机之间的网络
note-console-backups-reported = 未能列出备份目标的内容。以下是主机近期报告的备份，其中一些可能已按保留策略删除。如需完整列表，请运行 `quorate backup list db`、`quorate backup list etcd` 或 `quorate backup list files`
note-watch-keys-unconfirmed = 本机尚未确认 { $hosts } 的 SSH 主机密钥。请连接并核对指纹
note-watch-secret-needed = 登录主机需要口令或密码。请连接并输入
note-console-file-invalid = 已保存的集群文件有错误，因此控制台使用上一个有效版本监控集群。请先修正再执行操作：{ $error }

component-endpoint = 端点

console-database-primary = 主库
console-database-replica = 从库
console-database-member = 成员
console-database-arbitrator = 仲裁节点
console-database-unknown = 未知

console-backup-database = 数据库
console-backup-etcd = etcd 快照
console-backup-kubernetes = Kubernetes etcd 快照
console-backup-files = 共享存储

console-certificate-identity = 集群证书（最早到期）
    .remedy = 运行 `quorate apply`，它会续期即将到期的证书。
console-certificate-gateway = { $endpoint } 的网关证书
    .remedy = 替换集群文件中 `tls` 指定的文件，然后运行 `quorate apply`。
console-certificate-console = Web 控制台证书
    .remedy = 替换集群文件中 `console.tls` 指定的文件，然后运行 `quorate apply`。
console-certificate-kubernetes = Kubernetes API server 证书
    .remedy = 该证书会自动续期。如果即将到期，请在该主机上查看 `journalctl -u quorate-kube-keeper`，然后运行 `quorate apply`。

## 处理建议

note-advice-bring-back = 请恢复 { $hosts }：检查电源和网络。组件会自动重新加入。集群恢复健康之前，不要停止其他主机
note-advice-bring-back-outage = 请先恢复 { $hosts }：检查电源和网络。这是结束中断的安全方式，组件会带着原有数据自动重新加入。如果之后集群仍不可用，请运行 `quorate apply`
note-advice-check-access = { $hosts } 似乎仍在运行，但无法查询。请处理各主机显示的错误
note-advice-partitioned = 历史记录显示 { $hosts } 已被网络分区隔离。请先检查 { $hosts } 与其他主机之间的网络和防火墙：其余问题可能只是分区的表现
note-advice-replace = 如果 { $host } 已永久丢失，请替换它
console-leader = { $component } leader
note-advice-last-resort = 最后手段，仅当 { $hosts } 永远无法恢复时使用。请先确认丢失的机器确实已关机，而不只是从这里不可达，否则恢复后会出现两个同时接受写入的集群。{ $galera ->
        [yes] 用 `quorate db status` 查看哪个成员的数据最新。然后
       *[no] 然后
    }准备替换主机，再从 { $survivor } 恢复。仅存在于丢失主机上的写入将被丢弃。开始前请阅读 docs/zh-CN/recover/troubleshooting.md 的“从多数派永久丢失中恢复”
note-advice-restore-backup = 最后手段，仅当 { $hosts } 永远无法恢复时使用：可达的主机上都没有数据库副本，因此必须从备份恢复。请先确认丢失的机器确实已关机，而不只是从这里不可达。备份中没有的写入将会丢失。请按 docs/zh-CN/recover/total-loss.md 操作
note-advice-maybe-isolated = 此控制台运行在 { $host } 上，该主机无法连接多数主机。被隔离的可能正是 { $host }，而其他主机仍在正常工作。采取措施前，请打开另一台主机上的控制台，或运行 `quorate status`
note-advice-console-outdated = { $host } 上的控制台使用的主机列表已过时，因此本页可能缺少新主机或显示已移除的主机。请使用另一台主机上的控制台，或运行 `quorate status`。如果当前没有正在应用的变更，请运行 `quorate apply` 更新 { $host }

## 未知的信息

note-console-backends-unchecked = 此控制台不检查网关能否连接各服务的服务器。如需检查，请运行 `quorate status`
note-console-platform-unchecked = 此控制台不执行平台和 Kubernetes 检查，例如 Pod 调度、DNS 和存储卷检查。如需这些检查，请运行 `quorate status`
note-console-history-incomplete = 此控制台未能加载该时间段的全部记录，因此缺少部分事件。请缩短时间段，或运行 `quorate history`
note-watch-platform-pending = 首次平台和 Kubernetes 检查仍在进行。检查完成前，集群不会显示为健康

## Web 控制台：视图

note-console-no-file = 还没有有效的集群文件。请在设计页面创建或修正
note-console-not-connected = 控制台尚未连接主机。请先连接，确认 SSH 主机密钥并输入所需的口令
note-console-no-current-data = 无法观测集群，因此没有最新数据。原因见概览页面
note-console-no-host-reached = 所有主机均不可达，因此集群状态未知，它可能仍在正常工作。请检查控制台与主机之间的网络
note-console-backups-reported = 未能列出备份目标的内容。以下是主机近期报告的备份，其中一些可能已按保留策略删除。如需完整列表，请运行 `quorate db backup --list`、`quorate snapshot list` 或 `quorate storage backup --list`
note-watch-keys-unconfirmed = 本机尚未确认 { $hosts } 的 SSH 主机密钥。请连接并核对指纹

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
console-certificate-kubernetes = Kubernetes API server 证书
    .remedy = 该证书会自动续期。如果即将到期，请在该主机上查看 `journalctl -u quorate-kube-keeper`，然后运行 `quorate apply`。

## 处理建议

note-advice-bring-back = 请恢复 { $hosts }：检查电源和网络。组件会自动重新加入。集群恢复健康之前，不要停止其他主机
note-advice-bring-back-outage = 请先恢复 { $hosts }：检查电源和网络。这是结束中断的安全方式，组件会带着原有数据自动重新加入。如果之后集群仍不可用，请运行 `quorate apply`
note-advice-check-access = { $hosts } 似乎仍在运行，但无法查询。请处理各主机显示的错误
note-advice-replace = 替换永久丢失的主机
note-advice-last-resort = 最后手段，仅当 { $hosts } 永远无法恢复时使用：关闭丢失的机器，准备替换主机，再从 { $survivor } 恢复。仅存在于丢失主机上的写入将被丢弃。开始前请阅读 docs/zh-CN/troubleshooting.md 的“从多数派永久丢失中恢复”

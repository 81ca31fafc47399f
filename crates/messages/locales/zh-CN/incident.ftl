## `status` 和 Web 控制台中的诊断

diagnosis-cause = 原因
diagnosis-impact = 影响
diagnosis-action = 处理
diagnosis-last-resort = 仅当不可达的主机永远无法恢复时，请阅读 docs/zh-CN/recover/troubleshooting.md 的“从多数派永久丢失中恢复”。
note-cause-unreachable = { $hosts } 不可达
note-cause-inaccessible = { $hosts } 似乎仍在运行，但无法查询
note-cause-partitioned = { $hosts } 已被网络分区隔离
note-advice-reconnect = 请检查 { $hosts } 与其他主机之间的交换机、路由和防火墙。组件会自动重新加入。集群恢复健康之前，不要停止其他主机
note-cause-unfinished-change = 上一次变更尚未完全应用
note-cause-unresponsive-agent = { $hosts } 上的 agent 无响应
note-cause-disk-full = { $hosts } 的数据磁盘已满
note-cause-impaired-network = { $hosts } 的网络异常
note-cause-stopped = 操作员已停止 { $hosts } 上的{ $component }
note-cause-failed = { $hosts } 上的 { $component } 故障
note-cause-warning = { $hosts } 上的 { $component } 报告了问题
note-impact-unknown = 未知：无法连接任何主机，集群可能仍在提供服务
note-impact-outage = 已中断：{ $capabilities }
note-impact-platform = 已中断：平台
note-impact-fragile = 没有中断，但再发生一次故障就可能中断：{ $capabilities }
note-impact-degraded = 没有中断。已降级：{ $capabilities }
note-impact-stopped = { $impact }。已完全停止：{ $componentList }
note-impact-reduced = 没有中断，可容忍故障数符合规划。以下组件的冗余已降低：{ $componentList }
note-impact-none = 没有中断，可容忍故障数符合规划
note-advice-check-connection = 请先检查本机的网络以及到各主机的 SSH 连接，再检查各主机的电源

## 通知

watch-host-unreachable = 某台主机或其 agent 不可达。请检查其电源和网络，然后查看 `systemctl status quorate-agent`
note-event-cause = 原因：{ $line }
note-event-impact = 影响：{ $line }
note-event-failed = { $hosts } 上的 { $component } 故障
note-event-stopped = 操作员已停止 { $hosts } 上的{ $component }
note-event-disk-full = { $hosts } 的数据磁盘已满或 inode 已耗尽
note-event-network = { $hosts } 存在丢包、MTU 黑洞或链路抖动
note-event-probe-warning = { $hosts } 上的 { $component } 正在工作，但健康检查报告了 `{ $id }`
note-event-outage-ended = 服务中断已结束。
note-event-lost = 以下组件已中断：{ $componentList }
note-event-reduced = 以下组件冗余降低：{ $componentList }
note-event-step-hosts = 处理：检查 { $hosts } 的电源和网络；如果主机仍在运行，检查其 quorate-agent。详情见 `quorate status`
note-event-step-disk = 处理：在 { $hosts } 上清理或扩容，但不要删除数据目录中的文件。`quorate status` 会指出是哪块磁盘
note-event-step-network = 处理：检查 { $hosts } 的网线、交换机端口和 MTU。详情见 `quorate status`
note-event-step-start = 处理：工作完成后，运行 `quorate service start { $service }`
note-event-step-logs = 处理：用 `quorate status` 查看失败的检查，用 `quorate logs { $id }` 查看日志

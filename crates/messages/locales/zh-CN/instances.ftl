## quorate service list

instance-list-empty = 已应用的集群文件没有在其主机上定义服务。
instance-column-service = 服务
instance-column-health = 健康状况
instance-column-role = 角色
instance-column-since = 起始时间
instance-column-restarts = 重启次数
instance-running = 运行中
instance-starting = 启动中
instance-restarting = 重启中
instance-stopping = 停止中
instance-stopped = 已停止
instance-failed = 失败
instance-not-deployed = 未部署
instance-unmanaged = 外部管理
instance-unhealthy = 不健康
instance-active = 活动
instance-standby = 备用
note-instance-none-active = 没有活动实例，服务不可用。请查看 `quorate status`
note-instance-none-known-active = 未发现活动实例（状态未知：{ $hosts }）。请查看 `quorate status`

## quorate service restart

restart-question = 重启 { $service }？[y/N]
restart-done = 已在 { $hosts } 上重启 { $service }。
restart-skipped = 已跳过 { $hosts }。稍后可用 --host 重启其上的 { $service }。
note-restart-order = 将按以下顺序逐个重启 { $service } 的实例：{ $hosts }
note-restart-order-changed = 实例的状态在预览之后发生了变化。现在按以下顺序重启：{ $hosts }
note-restart-unhealthy-first = 不健康的实例优先重启：{ $hosts }
note-restart-skips = 将跳过 { $host }：{ $why }
note-restart-in-maintenance = 它处于维护模式。如需包含它，请使用 `--host { $host }`
note-restart-state-unknown = systemd 没有返回该单元的状态
note-restart-older-files = 最新的配置版本尚未完整应用到 { $host }，其实例可能以旧文件重启。请运行 `quorate apply` 更新该主机
note-restart-outage = { $service } 在 { $host } 上重启期间不可用：缺少该实例时它无法提供服务
note-restart-outage-singleton = 单实例服务 { $service } 在 { $host } 上重启期间不可用。只有启动失败时，备用实例才会接管
note-restart-declined = 重启未得到确认。非交互式会话中请使用 --yes
note-restart-outdated = 在规划或确认重启期间，集群发生了变化。请重新运行此命令
note-restart-unknown = 已应用的集群文件中没有服务 `{ $service }`。现有服务：{ $services }
note-restart-no-services = 无法重启 `{ $service }`：已应用的集群文件中没有服务。请将它添加到 `services` 下，再运行 `quorate apply`
note-restart-unmanaged = 无法重启 { $service }：它没有 `run`，不由 Quorate 启动。请用管理它的工具重启
note-restart-other-host = { $service } 在 `{ $host }` 上没有实例。它的主机：{ $hosts }
note-restart-impossible = 无法重启 { $host } 上的实例：{ $why }
note-restart-nothing = { $service } 当前没有可以重启的实例。请查看 `quorate service list`
note-restart-refused = 无法重启 { $host } 上的实例，否则{ $capability }将不可用（有成员不可用的主机：{ $down }）。请先修复这些主机，参见 `quorate service list`
note-restart-relies-on-maintenance = 无法重启 { $host } 上的实例：{ $resting } 处于维护模式，一旦停机，{ $capability }将不可用。请先运行 `quorate maintenance exit { $resting }`
note-restart-unhealthy = 实例没有恢复健康：{ $why }。它不会收到流量，systemd 会继续重启它
note-restart-spare-failed = 临时实例在备用端口上运行失败：{ $why }。正在运行的实例没有被重启
note-restart-spare-serves = { $why }。临时实例 { $unit } 正在备用端口上提供服务；它退出后不会被重启
note-restart-incomplete = { $service } 的重启在 { $host } 处中止。请排除原因，再运行 `quorate service restart { $service } --host { $hosts }` 继续
note-restart-cancelled = 已在处理 { $host } 之前中断。如需继续，请运行 `quorate service restart { $service } --host { $hosts }`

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
note-restart-declined = 重启未得到确认
note-restart-outdated = 在规划或确认此命令期间，集群发生了变化。请重新运行此命令
note-restart-unknown = 已应用的集群文件中没有服务 `{ $service }`。现有服务：{ $services }
note-restart-no-services = 已应用的集群文件中没有服务。请将 `{ $service }` 添加到 `services` 下，再运行 `quorate apply`
note-restart-unmanaged = { $service } 没有 `run`，不由 Quorate 启动或停止。请使用管理它的工具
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

## quorate service stop and start

service-stop-question = 停止 { $services }？[y/N]
service-start-question = 启动 { $services }？[y/N]
service-stop-done = 已停止 { $services }。如需恢复，请运行 `quorate service start { $names }`。
service-start-done = 已启动 { $services }。
service-start-partial = 已在可用的主机上启动 { $services }。其他主机恢复后，请再次运行 `quorate service start { $names }`。
note-service-switch-no-names = 请至少指定一个服务。`quorate service list` 会列出所有服务
note-service-switch-declined = 操作未得到确认
note-service-stop-preview = 将在 { $hosts } 上停止 { $service }。在运行 `quorate service start { $service }` 之前，该服务不可用
note-service-stop-unreachable = 无法停止 { $service }：{ $host } 上的实例可能仍在运行，而该主机无法连接（{ $why }）。请恢复 { $host }，或用 `quorate node remove --lost { $host }` 移除它
note-service-stop-former-host = 无法停止 { $service }：{ $host } 已不是它的主机，但可能仍在运行它。请先运行 `quorate apply`
note-service-stop-incomplete = { $host } 上的停止操作没有完成，可能仍有实例在运行。请再次运行 `quorate service stop { $services }`
note-service-stop-unconfirmed = { $service } 在 { $host } 上可能仍有进程。请查看 `quorate service list`，结束这些进程，再次运行 `quorate service stop { $service }`
note-service-start-preview = 将在 { $hosts } 上启动 { $service }
note-service-start-skips-unreachable = { $host } 的状态未知，将跳过它。它恢复后，请再次运行 `quorate service start { $service }`
note-service-start-isolated = 网络分区已隔离 { $hosts }：其上的实例会启动，但在分区结束前可能无法通过健康检查
note-service-start-skips-undeployed = { $service } 尚未部署到 { $host }。请随后运行 `quorate apply`，在该主机上启动它
note-service-start-incomplete = { $host } 上的启动操作没有完成。请排除原因，再次运行 `quorate service start { $services }`
note-service-start-nowhere = { $service } 没有启动：它没有部署在任何可连接的主机上。请查看 `quorate service list`

## quorate maintenance enter --force

outage-question = 接受此次服务中断？[y/N]
maintenance-forced = { $hosts } 已进入维护模式，可以停机。停机期间以下内容不可用，其中断告警照常触发：{ $outage }。恢复后请运行 `quorate maintenance exit { $word }`
note-maintenance-needs-force = { $why }。如可接受此次中断，请运行 `quorate maintenance enter { $hosts } --force`
note-maintenance-risks-data = { $why }。--force 无法跳过此检查：{ $capabilities }将失去 quorum 或最后一份最新副本，已确认的写入有丢失风险。请保留更多运行中的成员：修复故障成员、结束它们的维护，或减少停机的主机
note-maintenance-outage = { $hosts } 停机期间，以下内容将不可用：{ $capabilities }
note-maintenance-only-copy = { $capabilities }的数据在其他主机上没有副本。请创建备份，停止向它写入的应用，并正常关闭 { $hosts }。不要清除或更换其磁盘
note-maintenance-singleton-restarts = 单实例服务 { $service } 没有备用实例。如果它正在运行，进入维护模式会立即中断它，直到它在原主机上重新启动
note-maintenance-declined = 服务中断未得到确认。非交互式会话中请使用 --yes
note-maintenance-outage-grew = 预览之后集群发生了变化，现在以下内容将不可用：{ $capabilities }。请重新运行此命令
note-failover-paused = 自动故障切换已暂停：不会有主机接替 { $host }。要恢复，请运行 `quorate db resume`
note-pause-writer-down = 写入节点 { $host } 无法提交写入；运行 `quorate db resume` 之前，它不会被重启或修复
note-pause-refuses = 此操作需要数据库自动故障切换，而它已暂停。请先运行 `quorate db resume`
note-pause-begun = 自动故障切换已暂停。即使 { $host } 发生故障或 agent 停止，它仍是写入节点。完成后请运行 `quorate db resume`
note-pause-ended = 自动故障切换已启用。
note-pause-superseded = { $host } 已成为写入节点，因此在本主机上结束了故障切换暂停
note-pause-unsupported = 此数据库的故障切换不由 Quorate 控制。暂停仅适用于主从复制或 Galera，且不能使用 MaxScale
note-pause-needs-agents = 无法暂停故障切换：{ $hosts } 上的 agent 不可达、已停止或版本过旧。请运行 `quorate apply` 启动并更新它
note-pause-unconfirmed = 故障切换已暂停，但 { $hosts } 上的 agent 无法确认。请用 `quorate db status` 检查数据库
note-pause-no-writer = 无法暂停故障切换：数据库没有写入节点。参见 `quorate db status`
note-pause-not-pinned = 无法暂停故障切换：{ $host } 未确认它仍是写入节点。请保持 agent 运行，并查看 `quorate db status`
note-resume-needs-agents = 无法恢复故障切换：{ $hosts } 上的 agent 未运行，客户端可能因此无法使用数据库。请在该主机上运行 `systemctl start quorate-agent`，或加上 --force
note-resume-not-recorded = 无法恢复故障切换：主库的 agent 未将此变更写入 etcd。请用 `quorate status` 检查两者。如果主库所在主机已停机，请启动它并重新运行此命令。仅当它已永久丢失时，才将它断电并运行 `quorate db failover --force`。原因：{ $why }
note-resume-missed = 已跳过 { $host }。请在它可用后再次运行 `quorate db resume`。原因：{ $why }
note-db-fate-paused = 写入停止：故障切换已暂停
note-db-force-primary-alive = 无法强制切换：无法查询主库 { $host }，但它仍持有租约或仍在向从库发送数据，可能仍在为客户端提供服务。请恢复对 { $host } 及其 agent 的访问，或将它断电
note-pause-needs-etcd = 无法暂停故障切换：暂停状态保存在 etcd 中，而主库无法连接 etcd。请先恢复 etcd 的多数派；参见 `quorate status`

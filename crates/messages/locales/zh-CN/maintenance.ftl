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

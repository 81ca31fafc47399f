note-etcd-member-renamed = { $address } 上的 etcd 成员名为 { $was }，而不是 { $host }。请在集群文件中恢复原名称，或用 `quorate node rename` 重命名该主机
note-etcd-member-moved = etcd 成员 { $host } 登记的地址是 { $was }，而不是 { $address }。请在集群文件中恢复原地址，或用 `quorate node readdress` 迁移该主机
component-etcd = etcd
note-etcd-full = { $address } 的 etcd 拒绝所有写入：数据库已达到 4 GiB 配额（告警 NOSPACE），依赖 etcd 协调的功能都无法工作；请按 docs/zh-CN/recover/troubleshooting.md 中“etcd 写满时”删除占满空间的键、压缩、整理碎片并解除告警
note-etcd-damaged = 此 etcd 成员的数据已损坏或被回滚（{ $evidence }），因此已被停止。请在多数成员运行时执行 `quorate apply` 替换它的数据
note-etcd-corrupt = etcd 各成员的数据不一致，已拒绝所有写入（CORRUPT 告警）。请启动全部成员，以便识别并停止损坏的成员，然后运行 `etcdctl alarm disarm` 和 `quorate apply`。参见 docs/zh-CN/recover/troubleshooting.md 的“etcd 数据损坏”
note-plan-etcd-damaged = { $hosts } 上损坏的 etcd 数据将被移至其他目录保留，该成员将从其他成员复制数据并重新加入
note-no-failover = etcd 拒绝写入期间无法故障切换。停止或重启任何主机之前，请先清除 etcd 告警
note-guard-no-failover = etcd 拒绝写入期间 { $capability } 无法故障切换。请先清除 etcd 告警，参见 `quorate status`
note-etcd-silent = { $address } 的 etcd 无响应（{ $error }）：已停止或卡住；请查看 `journalctl -u { $unit }`，然后运行 `quorate apply`。数据损坏时见 docs/zh-CN/recover/troubleshooting.md
note-etcd-refuses = { $address } 的 etcd 拒绝了请求：{ $error }；请查看 `journalctl -u { $unit }`
note-etcd-certificate = 访问 etcd 的证书不可用（{ $error }）：请运行 `quorate apply` 重新签发
note-etcd-no-leader = etcd 没有 leader，无法写入。请让多数成员上线并检查它们之间的网络，之后 etcd 会自动选出 leader
note-etcd-no-quorum = etcd 没有及时确认写入：该成员仍在启动、过载或已失去多数派。如果所有成员都如此，请恢复多数成员并检查其磁盘负载
note-etcd-members-differ = { $state ->
    [incomplete] etcd 尚不完整，{ $of } 个成员中只有 { $joined } 个（未加入：{ $missing }{ $unlisted ->
            [0] {""}
           *[other] ；不在文件中：{ $extra }
        }）：可容忍故障数已降低。`quorate apply` 会让其余成员加入
   *[other] etcd 中有集群文件未列出的成员（{ $extra }）：请运行 `quorate apply`
}
note-etcd-bootstrap-needs-all = 无法初始化新的 etcd 集群：不可达的成员可能保存着已有集群的数据。请先恢复 { $absent }
note-etcd-member-lost-data = etcd 成员 { $host } 的数据已丢失，其余成员未形成多数派，无法重新添加它。沿用原投票身份可能回滚已确认的写入。请先恢复多数成员；如果它们已永久丢失，请用 `--recover-with` 指定一个仍有数据的成员。如需先应用其他变更：`quorate apply --except { $component }/{ $host }`
note-etcd-data-gone = { $host } 上的 etcd 数据缺失（{ $path }）。请检查文件系统是否已挂载，然后重新运行 `quorate apply`；只要数据可能仍然存在，不会初始化新集群。如果所有成员的数据都已彻底丢失，可以用 `quorate snapshot restore` 从快照恢复；没有快照时，请先运行 `quorate destroy` 再运行 apply，以初始化新集群。如需先应用其他变更：`quorate apply --except { $component }/{ $host }`
note-etcd-quorum-first = { $host } 没有 etcd 数据，其他成员形成多数派后才能核实其成员身份。请重新运行 `quorate apply`。若多数成员已永久丢失，请用 `--recover-with` 指定仍有数据的成员
watch-etcd-full = 数据库已达到配额，所有写入均被拒绝（NOSPACE 告警）。参见 docs/zh-CN/recover/troubleshooting.md 的“etcd 写满时”
watch-etcd-corrupt = 各成员的数据不一致，所有写入均被拒绝（CORRUPT 告警）。参见 docs/zh-CN/recover/troubleshooting.md 的“etcd 数据损坏”
watch-etcd-disk-filling = { watch-disk-filling }
watch-etcd-disk-full = { watch-disk-full }
note-etcd-members-unchanged = 无法为 { $member } 更改 etcd 的成员（{ $error }）：请确认多数成员正在运行（`quorate status`），然后再次运行 `quorate apply`
note-plan-etcd-joins = { $hosts } 将逐个加入 etcd：先作为 learner 同步数据，再提升为投票成员
note-plan-etcd-astray = { $hosts } 上的 etcd 运行在另一个集群中：将停止它，把数据留存在该主机上，再让它加入本集群
note-plan-etcd-rejoins = { $hosts } 上的 etcd 数据已丢失：将移除并重新添加该成员。若原因是磁盘未挂载，请取消此计划并挂载磁盘
note-etcd-restore-unfinished = { $host } 上 etcd 的恢复尚未结束，在此之前它不为其他主机提供服务。如果那条命令被中断了，`quorate apply --recover-with { $host }` 会用那里现有的数据继续；若要确保回到快照，请再次运行 `quorate snapshot restore --replace`
note-etcd-recovery-learner = 无法从 { $host } 恢复 etcd：它是尚未完成加入的 learner。请指定投票成员，或运行 `quorate snapshot restore`
note-etcd-two-clusters = 脑裂：{ $one } 和 { $other } 分属两个都在接受写入的 etcd 集群，例如恢复时有成员离线。请指定要保留的那个集群中的一台主机：`quorate apply --recover-with 主机`。另一个集群的数据会留存在其主机上
note-etcd-data-elsewhere = { $host } 上的 etcd 数据缺失，且 { $absent } 不可达。如果此前正在恢复，快照就在那台主机上：请将它开机，重新运行此命令。否则请检查是否有文件系统没有挂载
note-etcd-recovery-follows = 先由 { $host } 恢复 etcd，然后该主机加入
note-plan-etcd-recovers = 将仅使用 { $host } 的数据恢复 etcd：只存在于已丢失成员上的写入将被丢弃。切勿再用旧数据启动这些成员
note-plan-etcd-recovers-damaged = { $host } 上的 etcd 数据未通过完整性检查，且可连接的成员都没有完好的副本。键可能有误或缺失，etcd 也可能无法启动。如有快照，请改用 `quorate snapshot restore`
note-etcd-join-needs-all = { $host } 现在不能加入 etcd：只有现有成员全部运行时 etcd 才接纳新成员，而 { $absent } 没有运行。请恢复它，或将其永久移出：`quorate node remove --lost`，或 `quorate node replace --lost`
note-etcd-ports-fixed = etcd 正使用端口 { $client } 和 { $peer }，不能更改。请保留它们：在 `spec` 下设置 `etcd: {"{"} clientPort: { $client }, peerPort: { $peer } {"}"}`
note-etcd-port-shared = etcd 不能监听端口 { $port }，{ $component } 要使用它。请在 `etcd` 下指定其他端口
note-plan-etcd-recovers-nodes = 之后请重启 Kubernetes 的各个节点：节点可能缓存了本次恢复所丢弃的变更
note-etcd-stays = 无法从运行中的集群移除 etcd。请删除 `etcd` 下的 `by`；或者在安装平台之前，用原来的文件运行 `quorate destroy`，再应用本文件
note-etcd-theirs = 此集群的 etcd 由平台管理，请使用平台的工具创建快照
note-etcd-port-clash = 在 { $host } 上，etcd 和 { $other } 都需要 TCP 端口 { $port }。请在第一次 `apply` 之前在 `etcd` 下另选一个：它的端口以后不能更改

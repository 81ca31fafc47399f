note-etcd-member-renamed = etcd 中位于 { $address } 的主机名为 { $was }，而文件称其为 { $host }：目前还不能改名。请改回原名
note-etcd-member-moved = etcd 中 { $host } 的地址为 { $was }，而文件给出的地址是 { $address }：目前还不能更改地址。请在文件和主机上改回原地址
component-etcd = etcd
note-etcd-full = { $address } 的 etcd 拒绝所有写入：数据库已达到 4 GiB 配额（告警 NOSPACE），依赖 etcd 协调的功能都无法工作；请按 docs/zh-CN/troubleshooting.md 中“etcd 写满时”删除占满空间的键、压缩、整理碎片并解除告警
note-etcd-damaged = 此 etcd 成员的数据已损坏或被回滚（{ $evidence }），因此已被停止。请在多数成员运行时执行 `quorate apply` 替换它的数据
note-etcd-corrupt = etcd 各成员的数据不一致，已拒绝所有写入（CORRUPT 告警）。请启动全部成员，以便识别并停止损坏的成员，然后运行 `etcdctl alarm disarm` 和 `quorate apply`。参见 docs/zh-CN/troubleshooting.md 的“etcd 数据损坏”
note-plan-etcd-damaged = { $hosts } 上损坏的 etcd 数据将被移到一旁，该成员将从其他成员复制数据并重新加入
note-no-failover = etcd 拒绝写入期间无法故障切换。停止或重启任何主机之前，请先清除 etcd 告警
note-guard-no-failover = etcd 拒绝写入期间 { $capability } 无法故障切换。请先清除 etcd 告警，参见 `quorate status`
note-etcd-silent = { $address } 的 etcd 没有应答（{ $error }）：已停止或无响应；请查看 `journalctl -u { $unit }`，然后运行 `quorate apply`。数据损坏时见 docs/zh-CN/troubleshooting.md
note-etcd-refuses = { $address } 的 etcd 拒绝了请求：{ $error }；请查看 `journalctl -u { $unit }`
note-etcd-certificate = 访问 etcd 的证书不可用（{ $error }）：请运行 `quorate apply` 重新签发
note-etcd-no-leader = etcd 没有 leader，不接受写入；请恢复大多数成员并检查它们之间的网络。如果大多数已永久丢失：请换上新机器，然后运行 `quorate apply --recover-with HOST`
note-etcd-no-quorum = etcd 没有及时确认写入：该成员仍在启动、过载或已失去多数派。如果所有成员都如此，请恢复大多数成员并检查其磁盘负载
note-etcd-members-differ = { $state ->
    [incomplete] etcd 尚不完整，{ $of } 个成员中只有 { $joined } 个（未加入：{ $missing }{ $unlisted ->
            [0] {""}
           *[other] ；不在文件中：{ $extra }
        }）：可容忍故障数低于文件的设计。`quorate apply` 会让其余成员加入
   *[other] etcd 中有集群文件未列出的成员（{ $extra }）：请运行 `quorate apply`
}
note-etcd-bootstrap-needs-all = 只有全部成员都能联系上时才会初始化 etcd 集群，因为联系不上的成员可能持有旧集群：请先恢复 { $absent }
note-etcd-member-lost-data = { $host } 曾是 etcd 成员但数据已丢失：保留旧的投票权可能推翻已确认的写入。其余成员达不到能重新接纳它的多数：请先恢复其中多数；如果它们已永久丢失，请用 `--recover-with` 指定一个仍有数据的成员。其余部分可以先完成：`quorate apply --except { $component }/{ $host }`
note-etcd-data-gone = { $host } 上曾运行过 etcd，但其数据（{ $path }）不见了：可能是文件系统没有挂载。请恢复数据后再次运行 apply；数据可能还会回来时，不会初始化新集群。如果所有成员的数据都已彻底丢失，可以用 `quorate snapshot restore` 从快照恢复；没有快照时，请先运行 `quorate destroy` 再运行 apply，以初始化新集群。其余部分可以先完成：`quorate apply --except { $component }/{ $host }`
note-etcd-quorum-first = { $host } 没有 etcd 数据，目前无法判断它是否投过票：须等其他成员先形成多数派；请再次运行 apply
watch-etcd-disk-filling = { watch-disk-filling }
watch-etcd-disk-full = { watch-disk-full }
note-etcd-members-unchanged = 无法为 { $member } 更改 etcd 的成员（{ $error }）：请确认多数成员正在运行（`quorate status`），然后再次运行 `quorate apply`
note-plan-etcd-joins = { $hosts } 将加入 etcd：逐个先取得数据，再获得投票权
note-plan-etcd-astray = { $hosts } 上的 etcd 运行在另一个集群中：将停止它，把数据留存在该主机上，再让它加入本集群
note-plan-etcd-rejoins = { $hosts } 上的 etcd 数据已丢失：其旧的投票权会被移除，然后重新加入。如果只是磁盘未挂载，请选择否并挂载它
note-etcd-restore-unfinished = { $host } 上 etcd 的恢复尚未结束，在此之前它不为其他主机提供服务。如果那条命令被中断了，`quorate apply --recover-with { $host }` 会用那里现有的数据继续；若要确保回到快照，请再次运行 `quorate snapshot restore --replace`
note-etcd-recovery-learner = { $host } 当时仍在加入 etcd，没有投票权，因此 etcd 无法从它继续。请指定一个已加入的成员，或使用 `quorate snapshot restore`
note-etcd-two-clusters = 脑裂：{ $one } 和 { $other } 分属两个都在接受写入的 etcd 集群，例如恢复时有成员不在。请指定要保留的那个集群中的一台主机：`quorate apply --recover-with 主机`。另一个集群的数据会留存在其主机上
note-etcd-data-elsewhere = { $host } 上曾运行过 etcd，现在却没有数据，而且联系不上 { $absent }。如果此前正在恢复，快照就在那台主机上：请将它开机，再次运行同一命令。否则请检查是否有文件系统没有挂载
note-etcd-recovery-follows = 先由 { $host } 恢复 etcd，然后该主机加入
note-plan-etcd-recovers = etcd 将只凭 { $host } 的数据继续：只有丢失的成员才有的内容已经没有了。它们绝不能带着旧数据回来
note-etcd-join-needs-all = { $host } 现在不能加入 etcd：只有现有成员全部运行时 etcd 才接纳新成员，而 { $absent } 没有运行。请恢复它，或将其永久移出：`quorate node remove --lost`，或 `quorate node replace --lost`
note-etcd-ports-fixed = etcd 正使用端口 { $client } 和 { $peer }，不能更改。请保留它们：在 `spec` 下写 `etcd: {"{"} clientPort: { $client }, peerPort: { $peer } {"}"}`
note-etcd-port-shared = etcd 不能监听端口 { $port }，{ $component } 要使用它。请在 `etcd` 下指定其他端口
note-plan-etcd-recovers-nodes = 之后请重启 Kubernetes 的各个节点：它们可能已经看到了如今丢失的变更
note-etcd-stays = 运行中集群的 etcd 不会被移除。请删除 `etcd` 下的 `by`；或者在安装平台之前，用原来的文件运行 `quorate destroy`，再应用本文件
note-etcd-theirs = 文件把 etcd 交给了平台，Quorate 没有自己的 etcd。请用平台自己的工具制作快照
note-etcd-port-clash = 在 { $host } 上，etcd 和 { $other } 都需要 TCP 端口 { $port }。请在第一次 `apply` 之前在 `etcd` 下另选一个：它的端口以后不能更改

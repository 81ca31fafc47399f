# 密钥，以及在需要之日仍在的备份。

note-key-kept-backup = 本集群的备份密钥与这台机器上原有的不同；原密钥已保留为 { $paths }，仍可打开原有的备份，`quorate db restore` 会自动尝试它
note-key-made-backup = 备份使用 { $path } 加密。请在别处保存它的副本：主机和这台机器都丢失后，没有其他办法能打开备份
note-key-made-root = 已创建根 CA 私钥 { $path }。请备份：主机上没有副本，续期中间 CA 时需要它
note-key-rotated-backup = 已将轮换后的备份密钥写入 { $path }；该文件也能打开以前的备份
note-key-kept-root = 集群有了新的根 CA；之前的保存为 { $paths }
note-key-no-room = { $path } 需要为另一把密钥让位，但旁边已没有可用的文件名：请移走名称与之相似的文件
note-preflight-backup-cleared = 备份写入 { $path }，systemd 会按存放时间删除那里的文件：请另选目录
note-preflight-backup-missing = 备份写入 { $path }，但该目录不存在：请创建它，或挂载应在那里的磁盘，否则无法制作备份
note-preflight-backup-own-disk = 备份写入 { $path }，位于本主机自己的磁盘：主机丢失，备份也随之丢失。请在那里挂载另一台机器的磁盘，或使用对象存储（`s3`）

backup-own-disk = 这些备份位于 { $host } 自己的磁盘：主机丢失，备份也随之丢失。请在那里挂载另一台机器的磁盘，或使用对象存储（`s3`）。
backup-verified-failed = { $at } 失败：{ $why }
backup-of-another = 由另一个同名集群制作
backup-safety = 替换之前制作，保留到 { $until }
backup-binlogs-of-another = 另一个同名集群中 { $host } 的二进制日志，从 { $from } 到 { $to } 连续
restore-lead-warning =
    备份在 { $host } 上，而它不是主库。在那里恢复并检查完毕之后，载入期间由它担任主库，之后切换回去：客户端会重新连接两次。
restore-lead-stays = { $host } 暂时继续担任主库。切换回去：quorate db switchover --to { $before }

## 更换密钥与密码

secret-rotated = 新密码：{ $accounts }。客户端新建连接时需要它；`quorate secret show 账号` 可显示。
rotate-plan-passwords = 将轮换以下密码：{ $accounts }
rotate-plan-backup-key = 将轮换备份密钥：
rotate-plan-authorities = CA 将通过最多三轮滚动变更完成轮换。下一轮如下：
note-rotate-needs-all = 有主机无法连接时不能同时轮换多种机密。请恢复访问，或用 --account 只轮换紧急的密码
note-secret-given = { $name } 的密码来自集群文件中的 `passwordFrom`：请在那里修改，然后运行 `quorate apply`
secret-backup-key-rotated = 新备份改用新密钥加密：请在别处保存一份新的 `backup.key`。`quorate db backup` 和 `quorate storage backup` 会立即生成第一份。之前的备份仍需要旧密钥：它与新密钥一起保留，控制主机上也有。如果旧密钥被盗，请在不再需要旧备份时将其删除。
note-secret-as-before = 轮换开始前已中断：旧的密码或密钥仍然有效。要更换，请再次运行同一命令
note-secret-not-everywhere = 新的密码或密钥正在生效，但尚未到达所有主机。请先处理上面报告的问题，再运行 `quorate apply`。客户端可能已经需要新密码：`quorate secret show 账号` 可显示
authority-announce = 第 1 步（共 3 步）：所有主机在旧的证书颁发机构之外也接受新的
authority-replace = 第 2 步（共 3 步）：重新签发所有证书
authority-forget = 第 3 步（共 3 步）：不再接受旧的证书颁发机构
authority-replaced = 证书颁发机构已更换，之前签发的证书一律不再接受。新的根密钥在状态目录中：请把 `root-ca.key` 的副本存放在他人接触不到的地方。
note-authority-unfinished = 证书颁发机构尚未更换完：之前的证书仍被接受，集群同时使用新旧两套，工作正常。只需运行 `quorate secret rotate --authorities`，它会完成已开始的更换；它需要所有主机在线
authority-pauses = 只在一台主机上运行的数据库或 etcd 在重启期间不可用。
authority-locks = 更换证书颁发机构时 brick 会重启：共享存储上的文件锁将丢失。
authority-outside = 网关（`tls: {"{}"}`）和火种节点也会改用新根证书签发的证书。从三步中的第二步起，集群之外的客户端在得到新的根证书之前会拒绝它们。不加 --yes 时，会在这一步之前询问。
authority-outside-no-key = 只有持有其密钥才能保留集群之外的客户端所信任的根证书，而本机没有该密钥。如需保留，请先把它放回：{ $path }
note-authority-outside-needs-key = 只有持有其密钥才能保留集群之外的客户端所信任的根证书，而本机没有该密钥。请把它放回 { $path }，或去掉 `--keep-outside` 再运行
note-authority-waits-for-key = 没有更换证书颁发机构，因为这会使集群之外的客户端无法访问：{ $hosts } 的证书仍然有效。请把它们所信任的根证书的密钥放回 { $path }，再运行 `quorate secret rotate --authorities`。没有该密钥时，这条命令会连同它们的根证书一并更换。
authority-once-more = 那次更换在 { $hosts } 离开之前就已开始，因此它也持有新的密钥。现在再更换一次证书颁发机构。
authority-outside-stays = 网关和火种节点保留原根证书：集群之外的客户端不受影响。
authority-replaced-inside = 证书颁发机构已更换，各引擎不再接受之前签发的证书。网关和火种节点仍使用集群之外的客户端所信任的根证书；再运行一次 `quorate secret rotate --authorities` 可将它一并更换。请把两个密钥的副本存放在他人接触不到的地方：`root-ca.key`，以及该根证书的密钥 { $path }
note-authority-outside-expiring = 为网关和火种节点签发证书的机构即将到期，而本机没有它的根密钥：请在存有 `root-ca-until-….key` 文件的机器上运行 `apply`，或用 `quorate secret rotate --authorities` 更换它，并把新的根证书交给集群之外的客户端
note-authority-outside-due = 不能保留供集群之外的客户端使用的根证书：丢失的主机持有它的密钥，或者它的更换已经开始。请去掉 `--keep-outside` 再运行，并把新的 `root-ca.crt` 交给这些客户端
authority-hand-out = 新的根证书是 { $path }。请现在把它交给集群之外的客户端，与原有的并存：下一步起它们看到的是新根证书签发的证书。
authority-hand-out-question = 继续吗？[y/N]
authority-handed-out = 集群之外的客户端需要 { $path }，并应删除原来的根证书。
note-authority-paused = 已按您的要求在第一步之后停止。集群工作正常，之前的证书仍被接受。请把 { $path } 交给集群之外的客户端，然后再次运行 `quorate secret rotate --authorities`
authority-stopping = 不再开始后续步骤。
note-authority-owed = 在更换证书颁发机构（`quorate secret rotate --authorities`）之前，{ $hosts } 的证书仍然有效。其中作为丢失主机移除的，在此之前不得开机。{ $outside ->
        [stays] 集群之外的客户端保留原根证书。
        [goes] 集群之外的客户端将需要新的根证书。
       *[other] {""}
    }
note-authority-foreign-member = 没有继续更换证书颁发机构，因为数据库有一个集群文件中没有的成员（请查看 { $addresses }）。它在被拒之门外之前仍有投票权，重启会因此破坏多数派。请将它关机、屏蔽它的地址，或运行 `quorate node clean 名称=地址`；然后再次运行 `quorate secret rotate --authorities`
note-authority-under-way = 正在更换签发证书的机构，之前的证书仍被接受。如果没有人在执行，`quorate secret rotate --authorities` 可完成其余全部步骤。{ $outside ->
        [stays] 集群之外的客户端保留原根证书。
        [goes] 集群之外的客户端将需要新的根证书。
       *[other] {""}
    }
note-authority-needs-all = 只有能连接所有主机时才能更换证书颁发机构，而 { $hosts } 无法连接：更换后其余主机会拒绝它。请先恢复它，或将其移出集群，再运行 `quorate secret rotate --authorities`
note-authority-expiring = 签发证书的机构即将到期，而本机没有根密钥：请在存有 `root-ca.key` 的机器上运行 `apply`，或用 `quorate secret rotate --authorities` 一并更换
node-now-authorities = 谁拿到 { $hosts } 的磁盘或其副本，谁就有它的证书，因此现在更换证书颁发机构。信任它们的服务器将逐台重启。

## etcd 快照

snapshot-before-upgrade = 升级前的快照已保存到备份位置，至少保留一天。可用 `quorate snapshot list --kubernetes` 查看，用 `snapshot save --kubernetes --backup` 长期保存。
note-apply-no-snapshot = Kubernetes 未升级：无法取得快照，而它是回退的唯一途径。请排除故障，或者先用 `quorate snapshot save --kubernetes` 保存一份，再运行 `quorate apply --no-backup`
note-snapshot-other-minor = 这份快照来自 Kubernetes { $of }，而集群运行的是 { $runs }。恢复不会改变版本，一个版本存储的内容另一个版本可能无法读取。要回到 { $of }：先 `destroy --delete-data`，再以该版本 `apply`，然后运行此命令
snapshot-taken = 快照已保存到备份位置；可用 `quorate snapshot list` 查看。
snapshot-saved = 已保存到 { $path }，{ $size } KiB。得到此文件的人可以读取 etcd 中的全部内容。
snapshot-list = { $count } 个 etcd 快照；最新的 { $name } 距今 { $age }
snapshot-list-of-another = { $count } 个同名的另一个集群的 etcd 快照；最新的 { $name } 距今 { $age }
snapshot-restore = etcd 的所有成员将回到 { $path }；此后写入的内容将被放弃。它们现有的数据保留在主机上，位于数据目录旁的 quorate.former-1 等目录。数据库保留全部数据。复制模式的数据库在 etcd 恢复工作之前不接受写入。
snapshot-absent = 无法连接 { $hosts }，它们可能仍有 etcd 的数据：只有确定永久丢失时才继续。如果多数成员以后原样恢复，它们会成为第二个 etcd。
note-snapshot-failed = 未能取得 etcd 快照：{ $error }
note-snapshots-late = 最新的 etcd 快照距今 { $hours } 小时（{ $at }）：若所有成员丢失，此后写入的内容也会丢失。最近的错误：{ $error }。请查看 `journalctl -u quorate-binlogs -u quorate-snapshots`
note-snapshot-unknown = { $target } 中没有名为 { $snapshot } 的 etcd 快照。`quorate snapshot list` 会列出现有的快照，加上 `--kubernetes` 则列出 Kubernetes 的快照
note-snapshot-no-member = 无法连接任何 etcd 成员：{ $hosts }
note-snapshot-exists = { $path } 已存在，未被覆盖。请使用其他文件名
note-snapshot-unwritable = 无法写入 { $path }：{ $error }
note-snapshot-unreadable = 无法读取 { $path }：{ $error }
note-snapshot-damaged = { $path } 不是完整的 etcd 快照：摘要不符。快照来自 `quorate snapshot save` 或 `etcdctl snapshot save`；直接复制的 etcd 数据文件 `db` 不是快照
note-snapshot-etcd-works = etcd 正在工作，恢复会放弃快照之后写入的内容。如果确实需要，请加上 --replace
note-snapshot-etcd-has-data = { $hosts } 有 etcd 的数据，或无法连接而可能有数据；它们比任何快照都新。`quorate apply --recover-with HOST` 可以从这些数据继续。要放弃它们，请加上 --replace
snapshot-restored = 一个成员已具有快照中的内容并开始工作。其他成员将加入它。
snapshot-of-another = 这是当前集群的快照。如果需要已丢失的同名集群的数据，请指定它最新的快照：`--backup { $name }`。
note-snapshot-not-whole = 收到的不是完整的快照，未保存。请再次运行同一命令
note-snapshot-database-waits = 这次恢复之后数据库将保持停机，因为无法连接 { $hosts }，而它可能有其他主机没有的写入。除非它已永久丢失，否则请先开机；然后 `quorate apply --recover-with 主机` 会从最长的日志继续
note-snapshot-cut-off = etcd 在所有主机上已停止，只有部分主机放弃了原有数据（数据保留在主机上）。请加上 --replace 再次运行同一命令。原因：{ $error }
note-snapshot-nothing-there = 这些主机上尚未部署任何内容：请先运行 `quorate apply`，再加上 --replace 运行此命令
snapshot-finishing = etcd 不能停留在恢复到一半的状态：数秒后结束。再次按 Ctrl-C 会立即离开：之后请加上 --replace 再次运行同一命令。
note-snapshot-then-apply = 已停止：一个 etcd 成员已具有快照中的内容并开始工作。`quorate apply{ $word }` 让其他成员加入它
snapshot-list-empty = 备份位置上还没有 etcd 快照；每小时会生成一个，也可用 `quorate snapshot take` 立即生成。
snapshot-column-name = 快照
snapshot-column-by = 来源
snapshot-by-this = 本集群
snapshot-by-another = 同名的另一个集群

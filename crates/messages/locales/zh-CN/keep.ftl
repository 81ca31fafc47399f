# 密钥，以及在需要之日仍在的备份。

note-key-kept-backup = 本集群的备份密钥与这台机器上原有的不同；原密钥已保留为 { $paths }，仍可解密原有的备份，`quorate backup restore db` 会自动尝试它
note-key-made-backup = 备份使用 { $path } 加密。请在别处保存它的副本：主机和这台机器都丢失后，没有此密钥将无法解密备份
note-key-made-root = 已创建根 CA 私钥 { $path }。请备份：主机上没有副本，续期中间 CA 时需要它
note-key-root-outdated = { $path } 与集群当前的根 CA 不匹配，本机无法续期中间 CA。请从最近创建或轮换 CA 的机器复制所有 `root-ca*` 文件。请将旧私钥保留为 `root-ca-old.key`：外部客户端可能仍信任它的 CA
note-key-rotated-backup = 已将轮换后的备份密钥写入 { $path }；该文件也能解密以前的备份
note-key-kept-root = 集群有了新的根 CA；之前的保存为 { $paths }
note-key-no-room = 无法归档密钥 { $path }：归档文件名已用尽。请将名称相似的文件移出该目录
note-preflight-backup-cleared = 备份写入 { $path }，systemd 会按存放时间删除那里的文件：请另选目录
note-preflight-backup-missing = 备份写入 { $path }，但该目录不存在：请创建它，或挂载应在那里的磁盘，否则无法创建备份
note-preflight-backup-own-disk = 备份写入 { $path }，位于本地磁盘：主机丢失，备份也随之丢失。请在那里挂载远程存储，或使用对象存储（`s3`）

note-backup-own-disk = 这些备份位于 { $host } 的本地磁盘：主机丢失，备份也随之丢失。请在那里挂载远程存储，或使用对象存储（`s3`）。
backup-verified-failed = { $at } 失败：{ $why }
backup-of-another = 由另一个同名集群创建
backup-safety = 恢复前备份，保留到 { $until }
backup-binlogs-of-another = 另一个同名集群中 { $host } 的二进制日志，从 { $from } 到 { $to } 连续
note-restore-lead-warning =
    备份在 { $host } 上，而它不是主库。在那里恢复并检查完毕之后，导入期间由它担任主库，之后切换回去：客户端会重新连接两次。
note-restore-lead-stays = { $host } 暂时继续担任主库。切换回去：quorate db switchover --to { $before }

## 更换密钥与密码

note-secret-rotated = 已轮换密码：{ $accounts }。新连接须使用新密码；`quorate secret show 账号` 可显示。
note-rotate-plan-passwords = 将轮换以下密码：{ $accounts }
note-rotate-plan-backup-key = 将轮换备份密钥：
note-rotate-plan-encryption-key = 将轮换 Kubernetes 加密密钥：
note-rotate-plan-authorities = CA 将通过最多三轮滚动变更完成轮换。下一轮如下：
note-rotate-needs-all = 有主机无法连接时不能同时轮换多种机密。请恢复访问，或用 --account 只轮换紧急的密码
note-secret-given = { $name } 的密码来自集群文件中的 `passwordFrom`：请在那里修改，然后运行 `quorate apply`
note-secret-backup-key-rotated = 新备份改用新密钥加密：请在别处保存一份新的 `backup.key`。`quorate backup create db` 和 `quorate backup create files` 会立即生成第一份。之前的备份仍需要旧密钥：它与新密钥一起保留，控制主机上也有。如果旧密钥被盗，请在不再需要旧备份时将其删除。
note-secret-as-before = 轮换开始前已中断：旧的密码或密钥仍然有效。要更换，请重新运行此命令
note-secret-not-everywhere = 新的密码或密钥正在生效，但尚未到达所有主机。请先处理上面报告的问题，再运行 `quorate apply`。客户端可能已经需要新密码：`quorate secret show 账号` 可显示
note-authority-announce = 第 1 步（共 3 步）：同时信任新旧 CA
note-authority-replace = 第 2 步（共 3 步）：重新签发所有证书
note-authority-forget = 第 3 步（共 3 步）：移除对旧 CA 的信任
note-authority-replaced = CA 轮换已完成，之前签发的证书一律不再接受。新的根密钥在状态目录中：请把 `root-ca.key` 的副本存放在安全的位置。
note-authority-unfinished = CA 轮换尚未完成：集群可正常工作，但仍接受旧证书。请在所有主机可达后运行 `quorate secret rotate --authorities` 完成轮换，无需其他命令
note-authority-pauses = 只在一台主机上运行的数据库或 etcd 在重启期间不可用。
note-authority-locks = 轮换 CA 时 brick 会重启：共享存储上的文件锁将丢失。
note-authority-outside = 网关（`tls: {"{}"}`）、火种节点和未设置 `tls` 的 Web 控制台也会改用新根证书签发的证书。从三步中的第二步起，客户端程序在得到新的根证书之前会拒绝它们，浏览器则需要重新添加例外。不加 --yes 时，会在这一步之前询问。
note-authority-outside-no-key = 无法保留外部客户端信任的根 CA：本机没有其私钥。如需保留，请先把它放回：{ $path }
note-authority-outside-needs-key = 无法保留外部客户端信任的根 CA：本机没有其私钥。请把它放回 { $path }，或去掉 `--keep-outside` 再运行
note-authority-waits-for-key = 没有轮换 CA，因为这会使外部客户端无法访问：{ $hosts } 的证书仍然有效。请把它们所信任的根证书的密钥放回 { $path }，再运行 `quorate secret rotate --authorities`。没有该密钥时，这条命令会连同它们的根证书一并轮换。
note-authority-once-more = 上次轮换开始于移除 { $hosts } 之前，被移除的主机也持有新密钥。正在再次轮换 CA。
note-authority-outside-stays = 网关和火种节点保留原根证书：外部客户端不受影响。
note-authority-replaced-inside = CA 轮换已完成，各引擎不再接受之前签发的证书。网关和火种节点仍使用外部客户端所信任的根证书；再运行一次 `quorate secret rotate --authorities` 可将它一并轮换。请把两个密钥的副本存放在安全的位置：`root-ca.key`，以及该根证书的密钥 { $path }
note-authority-outside-expiring = 网关和火种节点的 CA 即将到期，而本机没有它的根密钥：请在存有 `root-ca-until-….key` 文件的机器上运行 `apply`，或用 `quorate secret rotate --authorities` 更换它，并把新的根证书交给外部客户端
note-authority-outside-due = 不能保留供外部客户端使用的根证书：丢失的主机持有它的密钥，或者它的更换已经开始。请去掉 `--keep-outside` 再运行，并把新的 `root-ca.crt` 交给这些客户端
note-authority-hand-out = 新的根 CA 证书为 { $path }。请立即将其安装到外部客户端，并保留现有根证书：下一步将切换到新 CA 签发的证书。
authority-hand-out-question = 外部客户端是否已信任新的根 CA？[y/N]
note-authority-handed-out = 连接这些服务器的程序必须信任 { $path }，并应删除旧的根 CA 证书。不要把它加入浏览器或系统信任库：它可以为任意网站签发证书。
note-authority-paused = 已按您的要求在第一步之后停止。集群工作正常，之前的证书仍被接受。请把 { $path } 交给外部客户端，然后再次运行 `quorate secret rotate --authorities`
authority-stopping = 不再开始后续步骤。
note-authority-owed = 在轮换 CA（`quorate secret rotate --authorities`）之前，{ $hosts } 的证书仍然有效。其中作为丢失主机移除的，在此之前不得开机。{ $outside ->
        [stays] 外部客户端保留原根证书。
        [goes] 外部客户端将需要新的根证书。
       *[other] {""}
    }
note-authority-foreign-member = 没有继续轮换 CA，因为数据库有一个集群文件中没有的成员（请查看 { $addresses }）。该成员有投票权，重启将导致失去多数派。请将它关机、屏蔽它的地址，或运行 `quorate node clean 名称=地址`；然后再次运行 `quorate secret rotate --authorities`
note-authority-under-way = CA 轮换正在进行，旧证书仍被接受。若轮换已中断，运行 `quorate secret rotate --authorities` 可完成其余全部步骤。{ $outside ->
        [stays] 外部客户端保留原根证书。
        [goes] 外部客户端将需要新的根证书。
       *[other] {""}
    }
note-authority-needs-all = 只有能连接所有主机时才能轮换 CA，而 { $hosts } 无法连接：更换后其余主机会拒绝它。请先恢复它，或将其移出集群，再运行 `quorate secret rotate --authorities`
note-authority-expiring = 中间 CA 即将到期，而本机没有根密钥：请在存有 `root-ca.key` 的机器上运行 `apply`，或用 `quorate secret rotate --authorities` 一并轮换
note-node-now-authorities = { $hosts } 的磁盘及其副本中存有有效证书，因此正在轮换 CA。使用这些 CA 的服务将逐个重启。

## etcd 快照

note-snapshot-before-upgrade = 升级前的快照已保存到备份目标，至少保留一天。可用 `quorate backup list etcd --kubernetes` 查看，用 `snapshot save --kubernetes --backup` 长期保存。
note-apply-no-snapshot = Kubernetes 未升级：无法取得快照，而它是回退的唯一途径。请排除故障，或者先用 `quorate snapshot save --kubernetes` 保存一份，再运行 `quorate apply --no-backup`
note-snapshot-other-minor = 这份快照来自 Kubernetes { $of }，而集群运行的是 { $runs }。恢复不会改变版本，一个版本存储的内容另一个版本可能无法读取。要回到 { $of }：先 `destroy --delete-data`，再以该版本 `apply`，然后运行此命令
note-snapshot-taken = 快照已保存到备份目标；可用 `quorate backup list etcd` 查看。
snapshot-saved = 已保存到 { $path }，{ $size } KiB。该文件包含 etcd 的全部数据，请妥善保管。
snapshot-list = { $count } 个 etcd 快照；最新的 { $name } 距今 { $age }
snapshot-list-of-another = { $count } 个同名的另一个集群的 etcd 快照；最新的 { $name } 距今 { $age }
note-snapshot-restore = etcd 的所有成员将从 { $path } 恢复；此后写入的内容将被放弃。它们现有的数据保留在主机上，位于数据目录旁的 quorate.former-1 等目录。数据库保留全部数据。复制模式的数据库在 etcd 恢复工作之前不接受写入。
note-snapshot-singletons-stop = 以下单实例服务在 etcd 恢复正常之前会停止：{ $services }。
note-snapshot-applies-pending = 恢复的最后一步是 `apply`，它还会应用以下组件尚未完成的变更，并可能重启它们：{ $componentList }。如需先查看这些变更，请运行 `quorate plan`。
note-snapshot-absent = 无法连接 { $hosts }，它们可能仍有 etcd 的数据：只有确定永久丢失时才继续。如果多数成员之后带着旧数据重新上线，将造成脑裂。
note-snapshot-absent-minority = 无法连接 { $hosts }，它仍保留旧的 etcd 数据。它重新上线后，请运行 `quorate apply`，使其加入恢复后的 etcd。
note-snapshot-absent-minority-kubernetes = 无法连接 { $hosts }，它仍保留旧的 etcd 数据。它重新上线后，请运行 `quorate apply`，使其加入恢复后的 etcd，然后重启该主机。
note-snapshot-corrupt-alarm = etcd 的 CORRUPT 告警已触发，其数据可能已损坏。恢复时请优先使用更早的快照，并运行 `quorate status`
note-snapshot-failed = 未能取得 etcd 快照：{ $error }
note-snapshots-late = 最新的 etcd 快照距今 { $hours } 小时（{ $at }）：若所有成员丢失，此后写入的内容也会丢失。最近的错误：{ $error }。请查看 `journalctl -u quorate-binlogs -u quorate-snapshots`
note-snapshot-unknown = { $target } 中没有名为 { $snapshot } 的 etcd 快照。`quorate backup list etcd` 会列出现有的快照，加上 `--kubernetes` 则列出 Kubernetes 的快照
note-snapshot-no-member = 无法连接任何 etcd 成员：{ $hosts }
note-snapshot-exists = { $path } 已存在，未被覆盖。请使用其他文件名
note-snapshot-unwritable = 无法写入 { $path }：{ $error }
note-snapshot-unreadable = 无法读取 { $path }：{ $error }
note-snapshot-damaged = { $path } 不是完整的 etcd 快照：摘要不符。快照来自 `quorate snapshot save` 或 `etcdctl snapshot save`；直接复制的 etcd 数据文件 `db` 不是快照
note-snapshot-etcd-works = etcd 仍有多数派，恢复会放弃快照之后写入的内容。如果确实需要，请加上 --replace
note-snapshot-etcd-has-data = { $hosts } 有 etcd 的数据，或无法连接而可能有数据；它们比任何快照都新。`quorate apply --recover-with HOST` 可以从这些数据恢复。如需丢弃，请加上 --replace
note-snapshot-restored = 快照已在一个成员上恢复，正在加入其他成员。
note-snapshot-of-another = 这是当前集群的快照。如果需要已丢失的同名集群的数据，请指定它最新的快照：`{ $name }`。
note-snapshot-not-whole = 收到的不是完整的快照，未保存。请重新运行此命令
note-snapshot-database-waits = 这次恢复之后数据库将保持停机，因为无法连接 { $hosts }，而它可能有其他主机没有的写入。除非它已永久丢失，否则请先开机；然后 `quorate apply --recover-with 主机` 会将数据最新的主机提升为主库
note-snapshot-cut-off = 恢复已中断：所有主机的 etcd 均已停止，只有部分主机移走了原有数据（数据保留在主机上）。请加上 --replace 重新运行此命令。原因：{ $error }
note-snapshot-nothing-there = 这些主机上尚未部署任何内容：请先运行 `quorate apply`，再加上 --replace 运行此命令
snapshot-finishing = 正在完成 etcd 恢复，需要数秒。再按一次 Ctrl-C 立即退出：之后请加上 --replace 重新运行此命令。
note-snapshot-then-apply = 已停止：快照已在一个 etcd 成员上恢复。`quorate apply{ $word }` 让其他成员加入它
snapshot-list-empty = 备份目标上还没有 etcd 快照；每小时会生成一个，也可用 `quorate backup create etcd` 立即生成。
snapshot-column-name = 快照
snapshot-column-by = 来源
snapshot-by-this = 本集群
snapshot-by-another = 同名的另一个集群

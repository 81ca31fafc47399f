component-glusterfs = GlusterFS
component-mount = 共享存储挂载
component-nfs = NFS 服务器
note-glusterfs-may-split = 可能发生脑裂：如果 { $one } 与 { $other } 之间的网络中断，两边都会继续写入共享文件。两边都改过的文件在您选定副本之前无法读取。在第三台主机上设置仲裁节点可以避免这种情况
note-glusterfs-no-arbiter = 两份副本需要第三台主机作为仲裁节点，而文件中没有 storage 角色的主机不够。请添加一台，它不保存文件内容。或在 `storage.glusterfs` 下设置 `arbiters: []`：这样网络分区时两边都会继续写入，两边都改过的文件在您选定副本之前无法读取，而曾离线的主机单独运行时会提供旧内容
note-glusterfs-no-fuse = 此主机没有挂载 GlusterFS 所需的 /dev/fuse：请用 `modprobe fuse` 加载内核模块
note-glusterfs-key-fixed = 已有文件时，`storage.glusterfs` 下的 `{ $key }` 不能更改。请改回 `{ $key }: { $value }`
note-glusterfs-places-fixed = GlusterFS 的 brick 位置不能改变，也不能减少。请把存储主机依次改回 { $copies }{ $arbiters ->
        [none] ，且不用仲裁节点
       *[other] ，并在 `storage.glusterfs` 下设置 `arbiters: [{ $arbiters }]` 以保留其仲裁节点
    }。`quorate node replace` 可以让新主机接替某台主机的位置。新增的副本组及其仲裁节点在文件中排在它们之后
note-brick-unmounted = { $mount } 应当挂载却未挂载，而此主机的 brick 在其上。请挂载它；若是空盘，`quorate apply` 会从其他主机复制文件
note-brick-on-system-disk = { $directory } 位于系统盘或数据库所在的磁盘上，共享文件可能把它写满。请在该处挂载独立的文件系统，或在 `storage.glusterfs` 下设置 `systemDisk: true`
note-brick-of-another = { $path } 中有文件，但不是此主机的 brick（{ $wanted }）{ $found ->
        [none] {""}
       *[other] ：它曾是 { $found }
    }。请恢复主机原来的顺序，或把该目录移走
note-brick-outdated = { $path } 是已被别的主机或磁盘取代的 brick，可能缺少写入。请使用替换后的 brick；或把该目录移走，之后文件会从其他主机复制过来
note-brick-needs-all = { $absent } 不可达，无法启动空 brick：该副本组成员可能保存着文件。请恢复它，或用 `quorate node replace` 替换它
note-bricks-lost = { $hosts } 上都没有共享存储的文件：它们的磁盘被更换，或未挂载到 { $directory }。请恢复其中一块。若全部永久丢失，请把仲裁节点在该处的内容移走，从空存储重新开始：`quorate apply --recover-with { $host }`
note-brick-not-prepared = { $directory } 中没有 brick：其磁盘未挂载或已被更换。请挂载它；若是空盘，再运行 `quorate apply` 从其他主机复制文件
note-brick-not-noted = 无法在其他 brick 上将此空 brick 标记为待修复（{ $why }），因此未启动它：请查看 `quorate status`，然后再次运行 `quorate apply`
note-brick-starting = 此 brick 刚刚启动，各挂载正在连接它
note-brick-not-configured = 本机没有 brick 配置。如果它是存储主机或仲裁节点，请运行 `quorate apply`
note-brick-unconfirmed = 此 brick 正在等待 { $hosts } 确认其数据是最新的。请启动这些主机，并检查其 `quorate-agent`（端口 { $port }）和 `quorate-brick-watch`。副本组的多数成员会在 30 秒后启动。如果某台主机的版本或 CA 已过时，请运行 `quorate apply`
note-brick-stale = 此 brick 已过时（例如从快照恢复）。它已停止服务，将自动从其他 brick 重新填充
note-brick-stale-serving = 此 brick 已被回滚，可能正在提供旧文件。请立即在本机运行 `systemctl stop quorate-brick`，然后运行 `quorate apply`
note-brick-refill-waits = 此 brick 已过时（例如从快照恢复），已停止服务。重新填充需要 { $hosts } 上的 brick、`quorate-brick-watch` 和 agent。请启动它们，或用 `quorate node replace --lost` 替换丢失的主机
note-brick-refill-failed = 此 brick 已过时且无法重新填充：{ $error }。请运行 `quorate apply`。若错误仍在，请用空目录替换 { $path } 后再次应用
note-brick-no-source = 此 brick 已停止服务：回滚之后，没有任何 brick 拥有全部已确认的写入。请恢复一块最新的磁盘，或在数据最完整的存储主机上运行 `{ $program } storage accept-brick` 以接受损失
note-brick-conflict = 此 brick 已停止服务：回滚之后，它与运行中的 brick 可能各有对方缺少的写入。在本机运行 `{ $program } storage refill-brick` 采用它们的数据，或运行 `{ $program } storage accept-brick` 采用此 brick 的数据。被替换的文件会保留
note-brick-has-no-data = 此 brick 为空或是仲裁节点。请在拥有文件的存储主机上运行该命令
note-brick-refill-refused = 无法重新填充此 brick：其他 brick 离线、已过时或仍在从它修复。请查看 `quorate status`
note-brick-possibly-stale = { $host } 上的 brick 可能含有过时文件：它被回滚过，或在其他 brick 不可达时启动。请恢复或替换其他存储主机，然后运行 `quorate apply`
note-brick-data-saved = { $host } 在修复前把共享文件保存到了 { $paths }。请把需要的内容复制到挂载点，然后删除它们以释放空间
note-brick-unchecked = 其他 brick 无法查询 { $host } 上的 brick，因此无法发现回滚。请检查该主机的 `quorate-agent`、`quorate-brick-watch` 和端口 { $port }。如果某台主机的版本或 CA 已过时，请运行 `quorate apply`
note-brick-divergent = 至少 { $count } 个路径在各 brick 上的副本不一致（{ $files }），客户端可能读到损坏的数据。若几分钟内未自动修复，请比较并保存 { $path } 下的各副本，然后在副本正确的主机上运行 `{ $program } storage keep-copy PATH`
note-brick-not-in-sync = 有 brick 离线或正在修复，无法比较。请查看 `quorate status`，稍后重试
note-brick-not-divergent = { $path } 没有不一致的副本，或正在被写入。请使用 `quorate status` 报告的路径
note-brick-file-replaced = { $path } 在某个 brick 上被替换成了另一个文件，无法就地修复。请在副本错误的主机上运行 `{ $program } storage refill-brick`
note-brick-behind = 此 brick 正在修复（至少 { $files } 个文件待处理）：完成之前它不提供冗余。若数量不减少，请在其他存储主机上查看 `journalctl -u quorate-brick-heal`，并重启在此 brick 启动之前就持有文件锁的程序
note-mount-lock-lost = { $host } 上某个进程持有的文件锁在 brick 重启或断开后已在 { $bricks } 上丢失。它的写入会失败或需要修复，可能使存储一直降级，并阻塞滚动重启和 CA 轮换。请在 { $host } 上用 `fuser -vm { $path }` 找到该进程并重启它
note-brick-unreached = { $hosts } 上的挂载没有连接到此 brick，它收不到这些主机的写入。若持续如此，请检查防火墙规则（端口 { $port }），并在此查看 `journalctl -u quorate-brick`
note-brick-split-brain = 脑裂：{ $count } 个文件的副本相互冲突，现在无法读取（{ $files }）。请先从各存储主机的 { $path } 保存每个文件的两份副本，再在此为每个文件运行以下命令，ADDRESS 为要保留其副本的主机的地址：`{ $command }`
note-brick-unaided = { $unit } 未运行：{ $task ->
        [heal] 其他 brick 缺少的内容可能不会被复制过去
       *[other] 修复和脑裂不会触发告警
    }。请运行 `quorate apply`
note-mount-hides = { $path } 中有文件，挂载后会被遮住：请先移走，挂载后再复制进去
note-mount-taken = 由于 { $other }，{ $path } 不能作为挂载点：它是链接或文件，或该处已挂载了别的文件系统。请删除或卸载它，或另选路径
note-mount-not-sealed = 无法把 { $path } 设为不可变（{ $error }），未挂载时程序会写入其中。请选择 ext4、XFS 或 Btrfs 上的路径
note-mount-missing = 共享存储未在此挂载：请查看 `journalctl -u quorate-mount`，或运行 `quorate apply`
note-mount-fails = 此主机无法写入共享存储（{ $error }）：可连接的 brick 太少，或其磁盘已满
note-mount-set-lost = 某个副本组中此主机可连接的 brick 太少（无法连接 { $hosts }）：在它们恢复之前，该组的文件看起来像是不存在
note-mounts-all-fail = 没有主机能写入共享文件
note-mount-names = /etc/hosts 中 brick 的名称有误或缺失，连接一旦中断将无法重连。自动修复失败：{ $why }。请让该文件可写（`lsattr /etc/hosts`）
note-mount-hangs = 共享存储在此主机上已有 { $seconds } 秒无响应。若是某个 brick 的主机丢失，15 秒内会恢复；否则请查看 `journalctl -u quorate-mount`
note-plan-arbiter = { $host } 是 { $copies } 的仲裁节点：它只保存文件元数据，并裁决哪份副本是最新的
note-plan-brick-copies = { $host } 上的 brick 为空，将从其他 brick 获得全部文件；完成之前它不提供冗余
note-growth-needs-all = { $absent } 不可达，无法新增副本组。请先恢复、移除或替换该主机
note-growth-keeps-mounts = 不能在新增副本组的同一次变更中取消 { $other } 的挂载。请先应用其中一项
note-growth-selected = 新增副本组必须在一次运行中对所有主机进行：请不要只选择部分主机或组件
note-growth-waits = 正在等待 { $hosts } 卸载共享存储，随后使用新副本组重新挂载
note-growth-unproved = 共享存储保持未挂载，因为 { $absent } 可能还没有为新副本组做好准备。请恢复该主机后运行 `quorate apply`；如果它已永久丢失，请使用 `quorate node replace --lost` 或 `node remove --lost`
note-mount-held = 所有主机停用旧的 brick 布局之前，此主机不会挂载共享存储。请运行 `quorate apply`
note-plan-growth = 共享存储将扩展到 { $sets } 个副本组。为此它会在 { $hosts } 上同时卸载数秒：已打开的文件和锁都会失效。本文件中的服务会自行重启；使用它的其他程序和容器请先停止。不会迁移任何文件
note-plan-unmount = 共享存储将从 { $hosts } 上卸载：那里的程序再写入就会失败，请先停止它们
note-plan-remount = 共享存储将在 { $hosts } 上重新挂载：除本文件中的服务外，使用它的程序和容器须重新启动
watch-glusterfs-disk-filling = { watch-disk-filling }
watch-glusterfs-disk-full = { watch-disk-full }
watch-glusterfs-healing = 共享存储的某个 brick 存在待修复文件已达十分钟，不提供冗余：`quorate status` 会指出是哪一个及原因
watch-glusterfs-split-brain = 共享文件的副本相互冲突，这些文件无法读取：`quorate status` 会列出它们并说明如何选定副本
watch-glusterfs-divergent = 共享文件在各 brick 上的副本不一致：`quorate status` 会列出文件和处理方法
watch-glusterfs-stale = 共享存储的一个 brick 丢失了数据且尚未重新填充：`quorate status` 会显示是哪一个及原因
watch-mount-brick-unreached = 某台主机的挂载没有连接到共享存储的某个 brick，该 brick 收不到它的写入：`quorate status` 会指出是哪一个
watch-mount-disk-filling = NFS 导出目录即将写满：请在写入失败之前清理或扩容
watch-mount-disk-full = NFS 导出目录已满，无法写入：请清理或扩容
note-plan-export-left = { $export } 上的文件留在原处，不会被复制。各主机逐台切换期间，它们看到的文件不同
note-export-unreachable = NFS 服务器 { $server } 的 TCP 端口 { $port } 无响应（{ $error }）。请确认它在运行，且没有被防火墙拦截
note-export-no-client = 此主机的内核没有 NFS 客户端：请用 `modprobe nfs` 加载
note-export-denied = { $export } 没有导出给此主机。请对照服务器上的 `exportfs -v` 或 NAS 的设置，检查路径和允许的地址。使用 noresvport 选项时，服务器上需要 `insecure`
note-export-version = 无法通过 NFS { $version } 访问 { $export }：请在 `storage.external` 下改写 `version`
note-export-other-version = { $export } 无法通过 NFS { $version } 访问，但可以通过 NFS { $other }（未测试其锁）：请在 `storage.external` 下设置 `version: { $other }`
note-export-not-mounted = 无法挂载 { $export }（{ $error }）。请查看内核消息（`dmesg`）和 `storage.external` 下的 `options`
note-export-late = { $export } 在 { $seconds } 秒内无响应。NFS 服务器重启后有最长 90 秒的宽限期：请稍后再试
note-export-unwritable = root 无法写入 { $export }（{ $error }）。请用 `rw,no_root_squash` 导出，并确认它还有空间
note-export-squashes = { $export } 启用了 root squash，容器因此无法设置文件的属主。请用 `no_root_squash` 导出；使用 NFS 4 时，还要让它接受数字形式的属主
note-export-no-locks = NFS 服务器不提供文件锁（{ $error }）。请开启它的锁功能。NFS 3 需要两端都运行 rpc.statd，并开放它和 lockd 的端口；NFS 4 都不需要
note-export-locks-doubled = { $export } 同时把同一把锁给了两台主机，依赖锁的程序会损坏自己的文件。请改用其他 NFS 版本；若服务器有多个地址，请只用一个
note-export-locks = { $export }：文件锁在主机间互斥
note-export-locks-alone = { $export } 提供锁；未验证与 { $partner } 之间是否互斥，因为那台主机没有同时检查
note-export-locks-untried = 未测试 { $export } 的锁，因为 NFS 3 需要 { $unit }。`apply` 会启动它，并确认能获得锁。若想先在两台主机之间测试，请自行启动它
note-export-mounts = { $export } 可以通过 NFS { $version } 挂载并写入
note-export-filling = { $export } 已使用 { $used } %：请清理或扩容
note-export-far = 到 { $export } 的往返时间为 { $ms } 毫秒。每个小文件都需要数次往返；局域网内一次不到 1 毫秒
note-export-fails = 此主机无法写入 NFS 导出目录（{ $error }）。请在服务器上确认它仍以 `rw,no_root_squash` 导出给此主机，且还有空间。若是“Stale file handle”，请在此主机上运行 `systemctl restart quorate-mount`
note-export-hangs = { $export } 在此主机上已有 { $seconds } 秒无响应。使用它的程序会等待，恢复后继续；请检查服务器和网络
note-storage-class-no-export = 文件中没有 NFS 导出。请在 `storage` 下、`glusterfs` 旁边添加带 `vip` 的 `export`，或把您自己服务器的目录写为 `storage.external.export`

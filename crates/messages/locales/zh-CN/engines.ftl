# 引擎的要求、无法启动的原因，以及剩余的资源：磁盘空间与连接。

note-preflight-engine-old = 该主机将安装 { $package } { $version }，而低于 { $oldest } 的版本无法使用；请使用更新的发行版（已测试 Debian 12 和 13），或提供新版本的软件源
note-preflight-data-newer = 无法将 { $package } 从 { $was } 降级到 { $now }，旧版本无法读取此主机上的数据：请使用版本相同或更高的镜像或软件源。数据未被改动
note-preflight-engine-behind = 该主机将安装 { $package } { $version }，比它要加入的 { $member } 上的 { $running } 旧，无法读取那里的数据。请为它提供含有该版本的软件源或发行版，或先升级该主机
note-preflight-engine-unrun = 该主机将安装 { $package } { $version }，它从未与 Quorate 一起测试过（测试过的是 { $run }）：请先在备用主机上试用
note-preflight-packages-unknown = 该主机的软件包列表中没有 { $packages }：无法检查其版本，安装可能失败；请在该主机上运行 `apt-get update` 后重新检查。没有软件源的主机从镜像获得引擎：`quorate engines build`
note-settings-refused = { $cause ->
    [collation] 数据库服务器的字符集与排序规则不匹配：{ $error }。请在 `database.settings` 中同时设置 `character_set_server` 和 `collation_server`，例如 latin1 和 latin1_swedish_ci
   *[other] 数据库服务器不接受集群文件中的设置：{ $error }；请在 `database.settings` 下更正
}
note-database-not-started = 数据库服务器无法启动：{ $error }。请排除原因（例如磁盘已满或设置有误），然后运行 `quorate apply`
note-step-stuck = { $why }（{ $seconds } 秒内没有变化，因此该步骤不再等待）
note-disk-full = { $mount } 所在磁盘已满：{ $directory } 无法再写入{ $logs ->
    [none] {""}
   *[other] ，其中二进制日志占用 { $logs } MiB
}；请清理或扩容
note-disk-filling = { $mount } 所在磁盘已使用 { $used } %，{ $directory } 还剩 { $free } MiB{ $logs ->
    [none] {""}
   *[other] ，其中二进制日志占用 { $logs } MiB
}；请在写满之前清理或扩容
note-preflight-build-disk-rotational = 文件系统 { $mount } 所在磁盘报告自己是机械硬盘，此主机上的镜像构建可能较慢。请使用 SSD。虚拟磁盘即使位于 SSD 上也常这样报告，此时可忽略本警告
note-preflight-disk-filling = { $mount } 所在磁盘已使用 { $used } %，还剩 { $free } MiB{ $logs ->
    [none] {""}
   *[other] ，二进制日志占用 { $logs } MiB
}；请清理或扩容
note-database-connections-used-up = 数据库的连接已全部占用：客户端会被拒绝；请检查应用是否存在连接泄漏，或调大 `maxConnections`
note-schemas-missing = 数据库中缺少集群文件所列的 { $schemas }：如果是新增的库，`quorate apply` 会创建它；如果是被误删，请用 `quorate backup restore db` 从备份恢复，因为 `apply` 只会重新创建一个空库
note-database-connections-nearly = 数据库的 { $limit } 个连接已占用 { $taken } 个：新的客户端已经或即将等待、被拒绝；请检查应用是否存在连接泄漏，或调大 `maxConnections`
note-preflight-setting-fixed = `{ $setting }` 决定数据库如何存储数据，已有数据时不能更改。请改回集群现有的值；如需其他值，请把转储导入新集群

## 包含全部引擎的镜像

engines-building = 正在用 Debian 软件包构建镜像：一到三分钟
note-engines-new-key = 已生成新的签名密钥：{ $path }。请备份该密钥：集群只接受同一密钥签名的引擎镜像
engines-image = { $path }：{ $architecture }，{ $mib } MiB，SHA-256 { $digest }
engines-left-out = 引擎镜像中没有 { $packages }：主机需要从软件源获取它们。`quorate engines build --for CLUSTER.YAML` 可以创建包含它们的镜像
note-engines-unknown-packages = Debian { $release } 的软件源中没有 { $packages }。请更正服务的 `run.packages` 中的名称，或用 `--sources` 指定其他软件源。未生成镜像
engines-signed = 签名者：{ $signer }
engines-unsigned = 未签名
note-engines-no-key = { $path } 中没有 Ed25519 密钥：请用 `--key` 指定其他文件，或尚不存在的文件
note-engines-signer-other = 该镜像由 { $signer } 签名，集群现用的镜像由 { $wanted } 签名。如果信任新镜像，请把它的密钥写入集群文件：`engines` 下与 `image` 并列的 `signer`
note-engines-signer-wrong = 该镜像由 { $signer } 签名，而集群文件只接受 { $wanted } 签名的镜像（`signer`）
note-engines-failed = 引擎镜像：{ $error }
note-engines-exists = { $path } 已存在：请用 `--output` 指定另一个文件，或先将其删除
note-engines-no-image = { $path } 不是引擎镜像：请用 `quorate engines build` 构建
note-engines-file-damaged = { $path } 不完整，或创建之后内容有变：请重新复制
note-engines-stopped = 在发送引擎镜像时停止：没有更改任何主机，下次运行只发送其余部分
note-preflight-not-in-image = 该主机需要软件包 { $package }，而主机上没有受支持的软件包管理器（apt-get）。`quorate engines build --for CLUSTER.YAML` 创建的镜像包含 Kubernetes 的容器运行时、BIND、nfs-ganesha，以及服务的 `command` 所需的软件包。其他程序请手工安装，或从文件中去掉需要它的部分
note-preflight-installs-nothing = 该主机没有受支持的软件包管理器（apt-get）：请构建引擎镜像（`quorate engines build`），然后运行 `quorate apply --engines IMAGE`
note-preflight-systemd-old = systemd { $version } 无法在镜像中运行服务：需要 { $oldest } 或更高版本。请使用更新的发行版
note-preflight-noexec = { $mount } 以 noexec 方式挂载，镜像中的引擎都无法启动。请在 /etc/fstab 中删除该选项并运行 `mount -o remount,exec { $mount }`，或在 /opt/quorate 挂载另一个文件系统
note-preflight-fapolicyd = fapolicyd 正在运行，它会拒绝不属于任何软件包的程序。Quorate 从未与它一起运行过，至少需要执行：
note-engines-do-not-run = systemd 无法启动 { $directory } 下镜像中的程序，该镜像已被删除（{ $error }）。`quorate check --hosts --engines IMAGE` 会指出常见原因（noexec、SELinux、fapolicyd、systemd 过旧）
note-preflight-kernel-old = Linux { $release } 对该主机要运行的组件来说太旧：需要 { $oldest } 或更高版本。请换用更新的内核
note-preflight-kernel-modules = Linux { $release } 缺少该主机需要的内核模块：{ $modules }。请安装发行版的完整内核模块包（RHEL 上为 `kernel-modules-extra`），或换用其标准内核
note-preflight-os-around = 引擎镜像未在 { $os } { $version } 上测试（已测试 Debian 11 至 13）。请先在备用主机上试用，并首先查看 `journalctl -u etcd -u mariadb`，启用 SELinux 时再看 `ausearch -m avc`
note-engines-elsewhere = 集群文件指定的引擎镜像 { $path } 不存在：请把它复制到该位置，或用 `--engines` 指定另一个
note-engines-older = 数据不兼容，无法将 { $package } 从 { $was } 降级到 { $now }：请在集群文件的 `engines:` 或用 `--engines` 指定版本相同或更高的镜像或软件源
note-engines-patch-first = 主机上的 { $package } 为 { $was }，只有从 { $first } 或更新的版本才能安全升级到 { $now }：请先升级到该版本
note-engines-skip = 主机上的 { $package } 为 { $was }，每次只能升级一个次版本，不能直接到 { $now }：请先使用中间版本的镜像
note-status-engines = 引擎在镜像 { $digest } 中运行：{ $engines }
note-status-engines-of = { $architecture }：{ $image }
note-engines-needs-root = 构建引擎镜像需要 root 权限，因为解包时要保留文件的属主和权限。请以 root 身份运行该命令。使用 sudo 时，请用 `--key` 指定原有的签名密钥
note-engines-no-architecture = 没有适用于 { $hosts }（{ $architecture } 架构）的引擎镜像。请用 `quorate engines build --arch { $architecture } --for CLUSTER.YAML` 构建，然后把 { $file } 加入集群文件的 `engines:`，或用 `--engines` 指定
note-engines-same-architecture = { $first } 和 { $second } 都是 { $architecture } 的引擎镜像。每种架构只能指定一个镜像
note-engines-versions-differ = 这些引擎镜像不能用于同一个集群：{ $package } 在 { $first } 上是 { $one }，在 { $second } 上是 { $other }。请用相同的 `--release` 和 `--sources` 构建。升级时请同时指定两种架构的新镜像
note-engines-signers-differ = { $first } 和 { $second } 的引擎镜像由不同的密钥签名。请用同一个 `--key` 构建
note-engines-copy-modified = { $host } 上的引擎镜像与部署时不一致，因此没有复制。请用 `--engines` 指定镜像文件，并查明该主机的 /opt/quorate/engines 被什么改动过
note-engines-bringing = 正在向缺少引擎镜像的主机发送镜像（{ $mib } MiB）
note-engines-not-brought = { $host } 无法接收引擎镜像：{ $error }。没有更改任何主机
note-engines-missing = { $hosts } 没有集群所用的引擎镜像（SHA-256 { $digest }），本机上也没有：请把它复制到集群文件 `engines:` 所指的位置，或用 `--engines` 指定
note-engines-copy-unsigned = { $hosts } 和本机都没有引擎镜像，而从其他主机复制的副本无法用 `engines.signer` 验证。请用 `--engines` 指定已签名的镜像，或从集群文件中删除 `signer` 以接受未签名的副本
note-plan-engines-copied = engines: 已部署的镜像将从 { $source } 复制到 { $hosts }。副本没有签名；要改用原始镜像文件，请指定 `--engines`
note-engines-kept = engines: 本机没有 { $path }。保留已部署的引擎镜像
note-engines-no-copies = 从 { $package } { $was } 到 { $now }，Galera 成员之间支持增量状态传输（IST），但不支持全量传输（SST）。错过的写入超过其他成员保留量（gcache.size）的成员将无法加入，运行会就此停止：请选择写入少的时段，并且在全部主机升级完成之前不要添加或替换主机
note-engines-no-way-back = { $engines }：此升级无法回滚，旧版本无法读取升级后的数据。请先备份
note-engines-no-room = { $directory } 剩余 { $free } MiB，需要 { $needed } MiB：请释放或增加空间
note-engines-damaged = 收到的镜像已损坏，已发送的部分已删除：请重新运行该命令；如再次发生，请与原文件比较 SHA-256
note-engines-not-here = 该主机上没有引擎镜像：请用集群所用的镜像运行 `quorate apply --engines IMAGE`
note-engines-lack = 镜像中没有 { $package }，而该主机需要从镜像获取它：请用 `quorate engines build --for CLUSTER.YAML` 构建镜像
note-status-engines-verified = { $hosts } 上的镜像由 dm-verity 校验
note-status-old-passwords = { $hosts } 错过了密码轮换，旧密码在那里可能仍然有效。请运行 `quorate apply`
note-status-engines-unusable = { $hosts } 上的引擎镜像缺失或已损坏，引擎可能崩溃或无法启动。请在主机上查看 `journalctl -b -u 'quorate-engines@*'` 和 `dmesg`；`quorate apply --engines IMAGE` 会重新发送镜像，之后需要重启主机
note-status-engines-replaced = { $hosts } 上的引擎仍在使用已被替换的损坏镜像副本。请运行 `quorate node reboot HOST`；如果没有其他主机可以接管，请在可以接受服务中断时在该主机上运行 `systemctl reboot`
note-preflight-cgroups = { $program } 需要的 cgroup 控制器在该主机上不可用：{ $controllers }。请从内核命令行中去掉 `cgroup_disable=`，或启动发行版的标准内核
note-engines-file-differs = { $path } 中指定的是其他引擎：请同时修改其中的 `engines:`，否则下次运行会改回去
note-settings-no-directory = `database.settings` 中的 `{ $setting }` 指向 { $path }，而此主机上没有这个目录：数据库将无法启动。请在每台数据库主机上为 mysql 账号创建该目录
note-settings-no-zone = 此主机上的数据库无法识别时区 { $zone }，以它作为 `database.settings` 中的 `default_time_zone` 将无法启动。请写成偏移量，例如 "+08:00"；或先把时区表导入数据库（`mariadb-tzinfo-to-sql`，在软件包 mariadb-client 中；引擎镜像里没有它）
note-settings-no-room = `database.settings` 中的 `{ $setting }` 需要 { $directory } 中有 { $needed } MiB，而此主机上只剩 { $free } MiB：数据库将无法启动。请调小该值或释放空间
note-settings-fatal = { $why }。只有这台主机写入了新的 `database.settings`：请在文件中改正或撤回它们，然后重新运行 `quorate apply`
note-disk-inodes-exhausted = 文件系统 { $mount } 的 inode 已耗尽（剩余 { $free } 个）：无法在 { $directory } 中创建文件。请删除不需要的文件；可用 `du --inodes -x { $mount }` 统计
note-disk-inodes-scarce = 文件系统 { $mount } 的 inode 即将耗尽：{ $directory } 还剩 { $free } 个。请删除不需要的文件；可用 `du --inodes -x { $mount }` 统计
note-command-exit-status = 退出码 { $status }
note-command-killed = 被信号终止

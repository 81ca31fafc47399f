# 在主机上看到的情况：每条一行，说明是什么、意味着什么、该怎么办。

## 预检：在改动任何主机之前，主机上有哪些问题

note-preflight-not-root = 以 { $user } 登录，没有 root 权限：无法安装和配置任何组件；请在集群文件的 `ssh` 下加上 `sudo`，或改用 root 登录
note-preflight-no-systemd = 该主机的 init 不是 systemd：服务无法启动和保持运行；请使用由 systemd 引导的主机
note-preflight-os-untested = Quorate 未在 { $os } { $version } 上测试（已测试 Debian 12 和 13）：软件包的行为可能不同；请先在备用主机上试用
note-preflight-disk-full = /var/lib 仅剩 { $free } MiB，etcd 和数据库至少需要 { $need } MiB：写满后它们会停止服务；请清理或扩容
note-preflight-disk-tight = /var/lib 剩余 { $free } MiB：可以启动，但数据库全量同步或 etcd 历史数据可能将其写满；建议至少 { $want } MiB
note-preflight-memory-short = 内存 { $memory } MiB，etcd 和数据库至少需要 { $need } MiB：进程会因 OOM 被终止；请增加内存
note-preflight-buffer-pool = `bufferPoolMib` 为 { $pool } MiB，而本机内存为 { $memory } MiB：数据库会因 OOM 被终止；请勿超过内存的 80 %
note-preflight-memory-tight = 内存 { $memory } MiB：测试足够，但负载高时数据库可能因 OOM 被终止；建议至少 { $want } MiB
note-preflight-hostname = 主机名 { $hostname } 与集群文件不一致：它的日志和提示符会显示这个名字；请用 `hostnamectl set-hostname` 改成集群文件里的名字，或在文件里改用主机的名字
note-preflight-same-machine = { $hosts } 其实是同一台机器：它一旦故障，这些主机会同时故障；请更正集群文件中的地址
note-preflight-same-hostname = { $hosts } 的主机名都是 { $value }：日志和告警无法区分；请用 `hostnamectl set-hostname` 为每台主机设置不同的名字
note-preflight-same-machine-id = { $hosts } 的 machine-id 都是 { $value }（常见于克隆的磁盘）：DHCP 可能给它们分配同一个地址；请只保留一台，其余删除 /etc/machine-id，执行 `systemd-machine-id-setup` 后重启
note-preflight-same-address = { $hosts } 都配置了地址 { $value }：连接可能到达其中任意一台；请只在该地址所属的主机上保留它
note-preflight-clocks-apart = 时钟相差 { $apart } 毫秒（相对于中位数：{ $clocks }）：证书和 etcd 要求时钟相差不超过半秒；请在文件中写 `time: {"{}"}` 由 Quorate 维护，或在每台主机上运行 NTP 客户端
note-preflight-clock-behind = 主机的时钟比本机慢 { $seconds } 秒：它会认为新证书尚未生效，因此不会签发任何证书。请比较两边的 `date -u`，并用 `date -u -s` 校正错误的一方
note-preflight-clock-ahead = 主机的时钟比本机快 { $days } 天：新证书会在该主机上提前过期，因此不会签发任何证书。请比较两边的 `date -u`，并用 `date -u -s` 校正错误的一方
note-preflight-sources-apart = 将作为时间源的主机相差 { $apart } 毫秒（相对于中位数：{ $clocks }），无法确定正确时间。请用 `date -u -s` 校正错误的一台
note-preflight-clocks-set = `apply` 会在签发任何证书之前校正这些时钟：{ $clocks }
note-preflight-vip-taken = { $mac } 已占用 { $vip }（端点 { $endpoint }）：两台机器会争用同一个地址，客户端可能连到任意一台；请给该端点换一个空闲的虚拟 IP，或关掉那台机器
note-preflight-vip-on-host = 网卡 { $interface } 上已有 { $vip }（端点 { $endpoint }），且不是 Quorate 配置的：虚拟 IP 漂移后它仍会留在这里；请从网卡及其配置文件中删除该地址，或停止配置它的程序（例如平台的 keepalived）
note-preflight-vrid-taken = 网络 { $network } 上已有其他设备使用 VRRP 路由标识 { $vrid }（端点 { $endpoint }）：两组会互相抢占对方的虚拟 IP；请在该端点写 `vrid: { $free }`，该标识空闲
note-preflight-port-taken = 端口 { $port } 已被 { $process } 占用：需要它的组件将无法启动；请停止并禁用该进程，或让它改用其他端口。如果它就是平台，请改为在端点上设置 `portsBy: platform`
note-preflight-engine-runs = { $process } 已在端口 { $ports } 上运行，且不是 Quorate 部署的：执行 apply 会接管它并替换其配置；如有需要保留的数据，请先迁走
note-preflight-foreign-data = 数据库服务器已有数据（{ $schemas }）：加入集群会清除这些数据；请先导出（mariadb-dump）并从服务器删除
note-preflight-no-interface = 没有网卡配置集群文件中的主机地址 { $address }（现有：{ $found }）：组件无法在该地址上监听；请更正文件，或给主机加上该地址
note-preflight-other-cluster = 该主机属于集群 { $cluster }：执行 apply 会使其脱离该集群；请用那个集群的文件执行 `quorate destroy`，或更正这里的地址
note-preflight-external-unreachable = 从本机无法连接数据库 { $database }（{ $error }）：本机上的平台将无法工作；请检查名称、端口以及中间的网络和防火墙
note-preflight-external-denied = 数据库 { $database } 不允许 `{ $user }` 登录（{ $error }）：用户名或密码错误；请更正集群文件中的 user 和 passwordFrom
note-preflight-external-not-from-here = 数据库 { $database } 不允许任何账号从本机登录（{ $error }）：请其管理员允许 `{ $user }` 从此地址登录；若因错误过多被封锁，请执行 `FLUSH HOSTS`
note-preflight-external-refuses = 数据库 { $database } 拒绝 `{ $user }`：{ $error }
note-preflight-external-far = 本机到数据库 { $database } 的往返时间为 { $took } ms，超过 { $limit } ms：查询一百次的页面要等数秒；请使用同一内网的数据库
note-preflight-external-distant = 本机到数据库 { $database } 的往返时间为 { $took } ms，超过 { $limit } ms：平台会显得缓慢；最好使用同一内网的数据库
note-preflight-external-plain = 数据库 { $database } 不提供加密，数据以明文在网络上传输（密码不会）。请在服务器上启用 TLS，或在 `database.external` 下设置 `tls: disabled` 表示接受
note-preflight-external-tls-disabled = 集群文件设置了 `tls: disabled`，与数据库 { $database } 的会话不加密
note-preflight-external-privileges = 在数据库 { $database } 中，`{ $user }` 缺少 { $schema } 上的 { $privileges } 权限，而表结构迁移需要这些权限。请管理员执行：GRANT { $privileges } ON `{ $schema }`.* TO '{ $user }'@'%';
note-preflight-external-read-only = 数据库 { $database } 不接受写入（read_only 已打开）：它是从库，或正在故障切换；请让集群文件指向主库
note-preflight-external-version = 数据库 { $database } 的版本是 { $version }，而 { $platform } { $platform-version } 只支持 { $named }；请换用这样的服务器，或更正集群文件中的 platform.version
note-preflight-external-unnamed = 数据库 { $database } 的版本是 { $version }；{ $platform } { $platform-version } 的文档只提到 { $named }：也许能用，但不在其支持范围内
note-preflight-external-depends = 数据库 { $database } 的版本是 { $version }，适合 { $platform } 的某些版本而不适合另一些；请在集群文件中写明 platform.version，例如 5.1 或 5.17
note-preflight-external-unknown = 数据库 { $database } 报告的版本无法判断：{ $version }；请人工确认 { $platform } { $platform-version } 能否使用它
note-preflight-external-schema-created = 数据库 { $database } 中没有库 { $schema }；将以字符集 { $charset } 创建
note-preflight-external-schema-missing = 数据库 { $database } 中没有 `{ $user }` 可见的库 { $schema }，该账号也无权创建；请其管理员执行：CREATE DATABASE IF NOT EXISTS `{ $schema }` CHARACTER SET { $charset }{ $collate }; GRANT ALL PRIVILEGES ON `{ $schema }`.* TO '{ $user }'@'%';
note-preflight-external-schema-denied = 在数据库 { $database } 中，`{ $user }` 无权在 { $schema } 里建表和写入；请其管理员执行：GRANT ALL PRIVILEGES ON `{ $schema }`.* TO '{ $user }'@'%';
note-preflight-external-charset = 在数据库 { $database } 中，{ $schema } 的字符集是 { $found }（{ $collation }）而不是 { $charset }：部分文字会被拒绝或丢失；若它还是空的，请其管理员执行 ALTER DATABASE `{ $schema }` CHARACTER SET { $charset }{ $collate }，或在 schemas 中写明现有的字符集

## 探测与健康检查：主机上哪些功能不正常

note-probe-hangs = 健康检查超时（1.5 秒）：主机过载或服务卡住；请查看主机负载和该程序的日志
note-unit-not-active = { $unit } 的状态是 { $state }，没有运行；请查看 `journalctl -u { $unit }`，然后运行 `quorate apply`
note-command-says = `{ $command }` 的输出表明有异常：{ $said }
note-command-unanswered = `{ $command }` 没有给出结果（{ $error }）：请登录该主机运行此命令查看
note-unit-unknown = 无法查询 { $unit } 的状态（{ $error }）：systemd 无响应或过载；请登录主机查看 `systemctl status`
note-addresses-unknown = 无法列出主机的地址（{ $error }）：不知道它是否持有虚拟 IP；请重试
note-http-silent = { $url } 无响应（{ $error }）：经此网关无法访问任何应用；请查看 `journalctl -u quorate-gateway -u nginx`，然后运行 `quorate apply`
note-http-status = { $url } 返回状态 { $status } 而不是 200：网关没有按配置工作；运行 `quorate plan` 查看差异
note-http-stranger = { $url } 有响应，但不是“{ $expected }”：端口被其他服务器占用，或配置被改动；运行 `quorate plan` 查看差异
note-database-not-primary = { $host } 不是主库，或尚不可写：请向主库所在主机下达该命令
note-database-leads = { $host } 是主库或即将成为主库：该命令只适用于非主库主机
note-database-silent = 数据库无响应（{ $error }）：已停止或卡住；请查看 `journalctl -u mariadb`，然后运行 `quorate apply`
note-database-no-account = 数据库尚无账号 { $account }，无法查询；请运行 `quorate apply`
note-database-no-table = 缺少表 quorate.writer：各主机无法选出写节点；请运行 `quorate apply`
note-database-read-only = 数据库不接受写入（read_only 已打开）：该设置在 Quorate 之外被修改；若应当可写，请执行 `SET GLOBAL read_only = 0`
note-database-refuses = 数据库拒绝了查询：{ $error }；请查看 `journalctl -u mariadb`
note-sql-silent = { $address } 上没有数据库响应（{ $error }）：客户端无法在此连接；请检查负载均衡器及其后的数据库
note-sql-refuses = { $address } 上的数据库拒绝客户端：{ $error }
note-sql-stranger = { $address } 上的服务不是 MariaDB：端口被其他程序占用；请停止该程序并运行 `quorate apply`

## 集群文件与本机

note-file-unreadable = 无法读取 { $path }：{ $error }；请用 --file 指定集群文件，或用 `quorate init` 生成
note-file-not-written = 无法写入 { $path }：{ $error }；不会覆盖已有文件
note-bastion-address = { $host }：跳板机地址 { $address } 不是 IP 地址；请填写 IP 地址
note-secret-env-missing = 应存放密码或其他机密的环境变量 { $name } 未设置；请设置后重试
note-secret-kept = { $kind ->
        [env] 环境变量 { $source } 没有值
        [prompt] 提示 `{ $source }` 没有得到回答
       *[file] 无法读取 { $source }
    }。保留已部署的值
note-secret-kept-expired = 保留已部署的证书，但它需要续期：{ $why }
note-secret-file-unreadable = 无法读取存放密码的文件 { $path }：{ $error }
note-ca-file-unreadable = 无法读取 CA 文件 { $path }：{ $error }。相对路径基于当前目录
note-secret-unreadable-here = { $why }。除非该文件已经部署，否则 `apply` 会失败。请检查其路径和权限
note-secret-prompt-failed = 无法提示输入 `{ $question }`：{ $error }；请在终端中运行，或从 env、file 取密码
note-secret-unknown = 没有账号 { $name }；已有账号：{ $known }
note-plan-unreadable = { $path } 不是保存的计划：{ $error }；请用 `quorate plan -o` 生成
note-plan-outdated = 计划保存之后主机或文件已有变化：请重新查看 `quorate plan` 并保存
note-apply-declined = 计划未得到确认
note-not-deployable-yet = 无法部署 { $placements }：没有组件监听 `control` 端点的端口，其虚拟 IP 因此没有健康检查。请从该端点去掉 `portsBy: quorate`，或在其上发布一个服务
note-destroy-yes-file = 这里的 --yes 需要集群的名称。请写成 `quorate destroy --file { $file } --yes 名称`
note-destroy-declined = 要卸载 { $cluster }，请输入它的名称，或使用 --yes { $cluster }
note-selection-unknown = `{ $name }` 不是本集群的组件、主机、步骤或步骤编号；组件（按编号顺序）：{ $components }；主机：{ $hosts }
note-host-keys-unknown = 无法在非交互式会话中确认未知的 SSH 主机密钥：{ $keys }；请核对指纹后在终端运行，或使用 --accept-new-host-keys
note-host-keys-declined = 主机密钥没有得到确认

## 这是哪个集群

note-file-stale = 此文件与集群的配置版本 { $generation }{ $by ->
        [unknown] {" "}
       *[other] （由 { $by } 于 { $at } 应用）
    }不同，{ $base ->
        [unknown] 且本机没有记录它基于哪个版本
       *[known] 它基于配置版本 { $known }
    }。如果您没有编辑过它，请用 `quorate config show` 获取当前文件。否则请确认上面的差异只包含您自己的改动，再用 --from-generation { $generation } 运行
diff-deployed = 集群上已部署的文件
diff-local = 您的文件
note-host-of-other-cluster = { $host } 属于集群 { $cluster }：如果您改了集群名称，请把 `metadata.name` 改回 { $cluster }；否则请更正这里的地址，或先卸载那个集群
note-state-missing = { $host } 属于本集群，但可达的控制主机都没有集群状态（文件、证书、密码）：请先恢复其他控制主机
note-version-too-old = 当前为 quorate { $version }，但该集群需要 { $needed } 或更高版本：最近一次变更由 quorate { $last } 执行。请升级本机的 quorate 后重试
note-version-downgrade = 当前为 quorate { $version }，但该集群最近一次变更由更高的版本 { $last } 执行。`quorate apply` 会将各主机降级；如需避免，请升级本机的 quorate
note-version-upgrade-final = `quorate apply` 会将该集群从 Quorate 0.1 升级，且无法撤销。此后 0.1 无法再变更该集群，请为所有运维人员升级 quorate
note-state-newer = 这台主机已有 { $cluster } 的配置版本 { $generation }：另一次运行更早完成；请查看 `quorate plan`
note-state-no-majority = { $keepers } 台控制主机中只有 { $stored } 台保存了新状态；没有据此做任何改动：请先恢复多数派，再重新运行
note-not-deployed = 这些主机上尚未部署任何内容；`quorate plan` 会显示 `quorate apply` 将做什么
note-state-none = 可达的控制主机都没有集群状态；请先运行 `quorate apply`
note-state-unreachable = 无法读取集群状态：可连接的主机上都没有。请恢复对控制主机的访问后重试

## 运行与锁

note-lock-held = 另一次运行持有锁：{ $holder }，自 { $since } 起（见于 { $host }）；该运行停止响应 { $left } 秒后锁自动失效
note-lock-override = 请等待该运行结束。如果它已卡住且情况紧急，请加上 --ignore-lock 重新运行本命令
note-lock-ignored = { $holder } 持有锁，但仍继续执行。该运行可能因此失败；如果失败，请重新运行它
note-lock-waiting = 正在等待响应缓慢的控制主机以获取运行锁，最多 { $seconds } 秒
note-lock-override-slow = 这些主机可能只是响应缓慢，锁也可能由另一次运行持有。如果情况紧急，请加上 --ignore-lock 重新运行本命令
note-lock-skipped = 未获取运行锁，但仍继续执行：响应的控制主机太少（缺少：{ $hosts }）。请确认没有其他运行正在变更集群
note-lock-no-majority = 无法获取运行锁：需要多数派，但 { $keepers } 台控制主机中只有 { $granted } 台可用（缺少：{ $missing }）。请恢复对它们的访问后重试。`quorate status` 会显示哪些功能仍然可用
note-lock-lost = 已拒绝：本次运行的锁（令牌 { $token }）已被后来的运行取得（令牌 { $seen }，{ $holder }）；此步骤未做改动
note-run-lock-lost = 未开始：本次运行已不再持有多数控制主机上的锁；请重新运行
note-run-stopped = 未开始：操作者已停止
note-journal-failed = 本机日志无法写入，因此不再开始新的步骤：{ $error }

## 主机与步骤

note-host-refuses = 状态未知：{ $error }
note-host-unreachable = 不可达：{ $error }
note-host-lost = { $host } 中途失联：{ $error }。主机恢复后请重新运行此命令
note-host-silent = { $host } 已有 { $seconds } 秒无响应；请检查负载和磁盘，重新运行此命令
note-host-absent = { $host } 不可达
note-host-answer = { $host } 的响应不符合预期：其 helper 版本不同；请重新运行
note-host-error = 主机上出错：{ $error }
note-certificate-not-issued = 无法签发证书：{ $error }
note-step-timeout = { $seconds } 秒内未完成；当时在等待 { $doing }
note-step-cancelled = 已放弃：步骤超时
note-package-failed = 软件包 { $package } 未能安装。请检查该主机的软件源（/etc/apt）及其能否访问；没有软件源的主机从镜像获得引擎（`quorate engines build`，然后 `apply --engines`）：{ $error }
note-config-rejected = { $program } 拒绝了包含 { $file } 的配置（{ $reason }）。请排除原因后重新运行命令
note-config-not-validated = { $program } 无法运行（{ $why }），因此 { $file } 未经校验。修复之前，文件中的错误要到加载时才会发现
note-validator-missing = 未安装 { $name }
note-reload-ignored = { $unit } 没有加载新配置：{ $log }
note-rollback-config = { $why }。已恢复 { $files } 的上一版本。请排除原因后再次运行 `quorate apply`
note-rollback-config-failed = { $why }。回滚到 { $files } 的上一版本后该单元仍未恢复：{ $error }。请检查其日志，然后再次运行 `quorate apply`
note-config-not-reverted = 无法在 { $host } 上恢复原配置：{ $error }。请在该主机重启前应用可用的集群文件
note-unit-failed = { $unit } { $verb }失败：{ $log }
log-follows = 见下方日志
log-title = 最后几行日志：
note-withdraw-other-cluster = 这台主机属于集群 { $cluster }，不属于 { $asked }；未移除任何内容
note-guard-restoring = { $host } 上正在恢复 { $what }：恢复结束后才会重启那里的 { $component }
note-guard-doubts = { $component } 似乎已不可用：在 { $host } 上重启它之前先再次检查
note-guard-waits = { $down ->
        [none] 重启期间{ $capability }会不可用
       *[other] 重启期间{ $capability }需要 { $down }
    }
note-guard-refused = 没有改动 { $host } 上的 { $component }：它重启期间，{ $capability }会不可用（有成员不可用的主机：{ $down }）。请先恢复，再运行 apply

## 成员的加入与恢复

## 平台用户的感受

note-endpoint-silent = { $holder } 持有 { $endpoint } 的虚拟 IP，但无响应：正在故障切换，或其后的服务已停止、连接已用尽

## 演练：主机拒绝注入的故障，以及演练留下的痕迹

note-fault-bad-id = `{ $id }` 不能作为故障的名称：请使用 1 到 64 个字母、数字或连字符
note-fault-other-cluster = 这台主机属于集群 { $cluster }，不属于 { $asked }；未注入任何故障
note-fault-exists = 这台主机上已有故障 { $id }：请先清除，或等待定时器清除
note-fault-unit-refused = 演练不会向 { $unit } 注入故障：只针对服务，而且绝不针对连接或恢复主机所依赖的服务
note-fault-unit-not-running = { $unit } 的状态为 { $state }：没有可停止的对象；请先运行 `quorate apply`
note-fault-no-effect = { $unit } 的进程未在 10 秒内结束或停住，可能在等待磁盘；故障已清除
note-fault-fill-shared = { $directory } 位于文件系统 { $mount }，主机自身也需要它：写满它的影响会超出演练的本意，故障也无法恢复；请为该目录使用单独的文件系统
note-fault-fill-large = { $mount }（{ $directory } 所在的文件系统）有 { $free } MiB 可用：最多只写满 { $most } MiB；请在文件系统较小的主机上演练
note-fault-inodes-many = 无法耗尽 { $directory } 的 inode：{ $mount } 没有 inode 上限，或可用 inode 超过 { $most } 个。请在文件系统较小的主机上演练
note-fault-setting-kept = Quorate 未自动恢复 { $variable }，演练已将其恢复。请运行 `quorate apply` 更新 agent
note-fault-no-nft = 主机上没有用于丢弃数据包的 nftables；请安装软件包 nftables
note-fault-no-own-link = 无法单独切断 { $address } 所在的链路：没有网卡配置该地址，或该网卡同时承载集群流量。请改用 `cut host`
note-fault-no-program = 本次的 helper 和 { $path } 都已不在，主机无法自动清除故障；未注入任何故障
note-fault-timer-not-armed = systemd 没有安排 { $timer }（{ $state }），主机无法自动清除故障；未注入任何故障
note-fault-half-way = 故障“{ $fault }”未能注入（{ $error }），清理也失败了（{ $undo }）；主机的定时器会继续尝试
note-fault-not-undone = { $what } 尚未恢复原状：故障还没有清除；主机的定时器会继续尝试，请查看 `systemctl list-units 'quorate-drill-*'`
note-residue-record = 故障“{ $fault }”（{ $id }）仍在生效：可等待定时器清除，也可在主机上运行 `systemctl start quorate-drill-{ $id }`
note-residue-table = 演练留下的 nftables 表 { $table } 正在丢弃数据包；请用 `nft delete table { $table }` 删除
note-residue-unit = 演练留下了 { $unit }；请用 `systemctl stop` 停止该单元，或删除该文件
note-residue-file = 演练留下的 { $path } 占满了所在的文件系统；请将其删除
note-residue-frozen = { $unit } 的进程处于停止状态（pid { $pids }）；请用 `systemctl kill --signal=CONT { $unit }` 让其继续运行
note-unknown-host = 文件中没有主机 { $host }；现有 { $hosts }
note-file-unwritable = 无法写入 { $path }：{ $error }

## Drills: why one does not begin, or ends

note-drill-nothing = 没有可测试的内容：每个故障都预测会使某项功能中断，只有加上 --expect-loss 才会注入
note-drill-declined = 演练没有得到确认；未注入任何故障
note-drill-expects-loss = 预测会使某项功能中断：只有加上 --expect-loss 才会注入
note-drill-stopped = 已被操作者停止
note-drill-ended-early = 演练已提前结束：集群没有恢复正常
note-drill-unreachable = 本机无法连接 { $addresses }，因此演练在没有该测试客户端的情况下继续进行。如需测试，请对本机开放这些 TCP 端口；`firewall: managed` 只对集群各主机开放它们
note-drill-no-login = 本机无法登录平台：{ $why }。请确认本机能解析并访问 { $url }
note-drill-no-pods = 演练在没有测试 Pod 的情况下继续进行：{ $error }
note-drill-no-hosts = 无法连接主机：{ $error }
note-drill-no-clients = 无法启动演练的测试客户端：{ $error }
note-drill-not-steady = 集群不健康，因此未注入任何故障{ $what ->
        [none] {""}
       *[other] ：{ $what }
    }。请查看 `quorate status`
note-drill-not-served = 演练的客户端无法使用{ $capability }，因此未注入任何故障。客户端在本机运行，本机必须能访问虚拟 IP 和主机的集群地址
note-drill-loses-services = 它会使这些服务中断：{ $services }。如需执行，请加上 --expect-loss
note-drill-no-lab = 只有测试主机能从外部断电或冻结；请用 --lab 指明所属实验环境
note-drill-not-broken = 无法注入该故障：{ $error }
note-drill-half-broken = 无法注入该故障（{ $error }），且清理失败：{ $left }。其定时器或监督进程会在 { $seconds } 秒内再次尝试；请查看 `quorate status`，集群恢复健康之前不要开始其他演练

note-db-fate-takes-over = { $heir } 会在数秒内接管，不丢失任何数据
note-db-fate-takes-over-late = { $heir } 应用完落后的 { $seconds } 秒内容后接管（可能还需同样长的时间），不丢失任何数据
note-db-fate-takes-over-applied = { $heir } 应用完已收到的内容后接管，不丢失任何数据；所需时间未知
note-db-fate-taking-over = { $host } 已不是主库：{ $heir } 拥有全部已确认的写入，正在接管
note-db-fate-hands-on = { $heir } 接管且不丢失数据；由于它的业务链路已中断，随后会切换到 { $other }
note-db-fate-no-link = 客户端将无法访问数据库：{ $heir } 接管且不丢失数据，但所有从库的业务链路都不可用
note-db-fate-down = 数据库中断，直到 { $host } 恢复：其他主机都不一定拥有全部数据
note-db-fate-replaced = 写入短暂停顿后，{ $other } 接替成为同步从库
note-db-fate-alone = 写入短暂停顿后，{ $primary } 单独继续服务
note-db-fate-waits = 写入会等待，直到有从库恢复
note-db-fate-nothing = 对客户端没有影响
note-db-fate-unknown = 未知：没有主机读到数据库的记录
note-db-no-primary = 目前没有主库：请查看 `quorate db status`；一旦确定不会丢失数据，agent 会自动提升一台主机
note-db-primary-unreachable = 无法查询主库 { $host }，但从库仍与它保持连接，它可能仍在为客户端提供服务。请运行 `quorate status`，并恢复对 { $host } 的访问
note-db-no-synchronous = 目前没有同步从库，因此没有主机确定拥有全部数据：请先恢复一台从库（`quorate db status`）
note-db-already-primary = { $host } 已经是主库
note-db-does-not-follow = { $cause ->
    [fault] { $host } 不能成为主库：{ $why }
    [unreachable] { $host } 不能成为主库：主机不可达，或其代理没有响应。请查看 `quorate status`，或用 --to 选择另一个从库
   *[other] { $host } 落后于 { $primary } 或没有在复制：请先恢复它（`quorate db status` 会说明它在等待什么），或用 `quorate db reinit { $host }` 重新复制数据
}
note-db-successor-out-of-space = { $host } 不能成为主库：其数据盘的空间或 inode 已耗尽。请释放空间，或用 --to 选择另一个从库
note-db-has-primary = { $host } 是健康的主库，无需强制切换：`quorate db switchover` 可以不丢数据地完成主从切换
note-db-host-silent = { $host } 的 agent 无响应，无法将其提升为主库：请启动该主机，或在该主机查看 `journalctl -u quorate-agent`
note-db-force-no-etcd = { $host } 的 agent 无法读取 etcd，而没有 etcd 就无法提升任何主机为主库。请启动 etcd 所在的主机，直到超过半数在线；若 etcd 已永久丢失，须先更换其成员
note-db-reinit-abandoned = 无法重建 { $host }：克隆失败，该主机的数据保持不变。请在该主机上用 `journalctl -u quorate-agent` 查明原因，再重新运行此命令
note-db-reinit-primary = { $host } 是主库，以它的数据为准。请先用 `quorate db switchover` 做主从切换
note-db-no-such-host = { $host } 不是数据库主机；现有：{ $hosts }
note-db-failover-needs-force = 手动故障切换可能丢失已确认的写入；只要不会丢失数据，agent 会自动切换。若接受丢失，请加 --force；若要不丢数据地切换主库，请用 `quorate db switchover`
note-db-declined = 操作未得到确认
note-db-order-not-done = 命令已被接受，但 { $seconds } 秒后仍未完成；{ $host } 仍在尝试或已放弃：请查看 `quorate db status`
note-db-order-lags = { $seconds } 秒后 { $host } 仍落后 { $lag } 秒，因此 { $primary } 继续担任主库。请在 { $host } 上检查长事务或锁（`SHOW PROCESSLIST`），待 `quorate db status` 不再显示延迟后重新运行此命令
note-db-not-replicated = 此命令仅适用于主从复制模式（`database: replication`）：请用 `quorate status` 查看
note-db-verify-no-copies = 此命令仅适用于由 Quorate 部署的数据库（`single`、`galera` 或 `replication`）

note-restore-declined = 导入线上数据库未得到确认
note-block-without-end = { $path } 中 Quorate 的区块缺少结束行，因此没有改动该文件：请把 `{ $line }` 放回去，位置在您自己添加的行之前
note-db-fate-loses-etcd = etcd 将失去多数派，恢复之前没有主机接受写入
note-db-fate-no-etcd = etcd 无响应：恢复多数派之前没有主机能够接管
note-host-odd-answer = { $host } 的响应不符合预期：其 agent 版本不同；请运行 `quorate apply`

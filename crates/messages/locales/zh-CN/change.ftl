## 文件对运行中的集群提出、但无法完成的改动

change-remove = 移除
note-preflight-host-left = 集群文件中缺少以下成员：{ $hosts }。请将其加回文件，或用 `quorate apply --remove-hosts` 移除（已永久丢失的主机用 `quorate node remove --lost`）
note-preflight-newcomer-silent = 该主机是文件中新增的，但无法通过 { $address } 连接：请更正地址、开机，或先不写入文件
note-preflight-engine-exchanged = 数据库目前为{ $was ->
    [mariadb] 单台服务器
   *[other] {" "}{ $was }
}，而文件要求{ $now ->
    [mariadb] 单台服务器
   *[other] {" "}{ $now }
}：数据不会随之迁移。请恢复原数据库模式；如需更换，请先导出文件中列出的库，运行 `quorate destroy --delete-data`，再在每台数据库主机上执行 `mv /var/lib/mysql /var/lib/mysql.old && mariadb-install-db --user=mysql`，部署新文件后在负责写入的主机上重新导入；账号此时使用新密码
note-preflight-data-unwanted = { $unit } 在此主机上存有数据，但集群文件不再将其部署于此：成员只能随主机一起移除。请恢复被删除的角色或配置；或者用 `quorate node remove` 或 `node replace` 移出该主机，再以其余角色{ $kind ->
        [etcd] 重新加入。一旦有主机带有 `etcd` 角色，控制主机也需要该角色才能保留 etcd
       *[other] 重新加入
    }
note-preflight-data-of-former = 此主机已从集群移除，但仍残留旧的 { $unit }。请先清理：`quorate node clean { $host }={ $address }`
note-file-differs = 该文件不是最近部署的文件（配置版本 { $generation }）。以下按已部署的文件判断。{ $base ->
        [older] 该文件基于较早的配置版本；`quorate config show` 可输出当前文件。
        [unknown] 该文件可能已过时；`quorate config show` 可输出当前文件。
       *[current] `quorate plan` 可查看该文件会带来的改动。
    }
note-file-not-applied = 该文件不是最近部署的文件（配置版本 { $generation }），与运行中的集群不符：请先运行 `quorate apply`，或改用已部署的文件

## 主机尚缺少最近应用的文件中的哪些内容

note-host-older = { $hosts } 尚未完整应用最新配置（配置版本 { $applied }{ $generation ->
    [none] {""}
   *[other] ，该主机为 { $generation }
}）：部署时主机不可达，或跳过了部分步骤。请运行 `quorate apply`；在此之前，它不会占用此后已移走的虚拟 IP
note-run-not-ended = { $holder } 于 { $at } 开始的运行没有完成。还有 { $steps } 步未完成：{ $named }{ $more ->
    [0] {""}
   *[other] {""}，另有 { $more } 步
}。`quorate apply` 会完成它们；如果有步骤失败，请先排除其原因
note-run-under-way = 有一次运行正在进行：{ $holder }，自 { $at } 起执行变更
note-reach-outdated = 本机错过了集群文件的一次改动（配置版本 { $generation }），该地址（{ $choice }）已不再属于本机，因此本机不占用它。请运行 `quorate apply`

## 改动之前和进行中需要知道的事

note-plan-hosts-added = 将加入集群：{ $hosts }
note-plan-members-stay = { $hosts } 将保存集群的数据。把文件改回去并不能撤销：只有 `quorate node remove` 能让成员连同其主机一起退出
note-plan-address-steps = 同时提供新旧两个地址还需在本计划之外执行 { $steps } 个步骤
note-plan-address-moves = { $overlap ->
    [no] { $endpoint } 的虚拟 IP 从 { $from } 改为 { $to }。本次变更期间无法同时提供新旧两个地址，客户端在改用新地址之前会中断
   *[yes] { $endpoint } 的虚拟 IP 从 { $from } 改为 { $to }。旧地址最后会被移除：其连接会断开，请提前更新通过 IP 地址连接的客户端
}
note-plan-connections-end = { $host } 正在为数据库的客户端服务，最后重启：届时已打开的连接会中断，应用需要重新连接
note-plan-connections-cut = { $host } 上的负载均衡器应用更改时，经它到数据库的连接会中断：应用需要重新连接
note-plan-tolerance = { $capability }：可容忍故障数当前为 { $before }，{ $hosts } 上每次重启期间最低为 { $during }，完成后为 { $after }
note-plan-tolerance-falls = { $capability }：可容忍故障数从 { $before } 降到 { $after }，且不会恢复；原因见 `quorate survive`
note-plan-tolerance-stops = { $hosts } 上重启期间{ $capability }不可用：没有其他主机可以接替。可容忍故障数当前为 { $before }，完成后为 { $after }
note-plan-tolerance-replaced = { $capability }：可容忍故障数当前为 { $before }，从 { $host } 退出到接替的主机加入之间为 { $during }，完成后为 { $after }
note-plan-backup-missing = 备份写入 { $host } 上的 { $path }，但该目录不存在：请创建它，或挂载应在那里的磁盘，否则无法创建备份
note-plan-backups-elsewhere = 备份将改在 { $to } 上进行，不再在 { $from } 上；{ $from } 上 { $path } 中已有的备份留在原处，恢复时找不到它们。{ $stays ->
    [yes] 要继续使用原处：在 `backup.to.directory` 下设置 `host: { $from }`
    [lost] 它们已随主机丢失，除非该目录位于远程存储上：此时请先将其挂载到 { $to }
   *[no] 要保留它们，请把该目录的内容复制到 { $to }
}
note-plan-schemas-empty = { $new } 将是空的：不会重命名库，数据仍在 { $old } 中。如需继续使用这些数据，请在文件中保留原名
note-plan-backups-stop = { $kind ->
        [database] 数据库备份
        [kubernetes] Kubernetes 备份
       *[files] 文件备份
    }将停止。已有备份会保留，但此后的变更无法恢复
note-plan-notifications-stop = 将不再通过 { $channels } 发送通知
note-plan-ports-close = { $ports } 将不再发布：请更新或停止仍在使用这些端口的客户端
note-plan-data-stay = 文件不再列出这些库：{ $schemas }；以及这些账号：{ $accounts }。如果已经创建，它们会留在数据库服务器上，账号仍可登录。如需连同数据一起删除：{ $statements }
note-address-moves = { $endpoints } 的地址将改变：先添加新地址，再更新域名，最后移除旧地址
note-settling = 最多等待 { $seconds } 秒，直到集群健康{ $host ->
    [none] {""}
   *[other] （{ $host }：{ $what }）
}

## 主机的加入与移出

note-node-remove = { $hosts } 将从集群中移除：其活动角色先切换到其他主机，然后停止并移除 `apply` 在其上创建的全部内容。数据库的数据和共享文件保留在磁盘上。
note-node-remove-lost = { $hosts } 将被视为永久丢失。再次开机前请先清除其数据，否则它仍会以集群成员身份运行，并可能抢占集群地址。
note-node-successor = 随后 { $host }（{ $address }）加入。
note-node-successor-first = { $host }（{ $address }）先加入，然后移除 { $former }。
note-node-backup = 备份现在改在另一台主机上进行，因此先在那里做第一次备份。
note-node-no-backup = 主机已移除，但 { $to } 上还没有备份。请处理上面的问题，然后创建已配置的每一类备份：`quorate backup create db`（数据库）、`quorate backup create files`（共享存储）、`quorate backup create etcd`（etcd）。{ $stays ->
        [lost] 以前的备份已随 { $from } 丢失，除非 { $path } 位于远程存储上
       *[other] 以前的备份仍在 { $from } 的 { $path } 中
    }
note-remove-hands-over = { $host } 将主库切换到 { $to }：客户端需要重新连接
note-node-after-that = 之后：
note-node-leaves = { $host } 将退出以下各组：{ $componentList }。
note-node-successor-copies = 随后 { $host } 复制数据库；因为当前数据库主机数已达上限。
note-node-other-successor = 用 { $successor } 替换 { $host } 的操作尚未完成。请用同一条命令完成它，或先放弃：`quorate node remove { $successor }`，它已丢失时加上 `--lost`
note-node-not-joined = { $successor } 尚未完全加入，因此 { $host } 暂时保留。要继续，请再次运行同一条命令。要放弃：`quorate node remove { $successor }`，它已丢失时加上 `--lost`
note-replacement-not-ended = 用 { $successor } 替换 { $host } 的操作尚未完成。要继续，请再次运行同一条 `quorate node replace` 或 `quorate apply --remove-hosts`。要放弃：用仍含 { $host } 的文件运行 `quorate node remove { $successor }`
note-node-had-outside-key = { $hosts } 曾持有这些服务器的密钥。集群内的主机将拒绝它；外部客户端只要仍信任该根证书，就会接受它。该密钥会在其上删除。如果它的磁盘还有副本，请随后运行 `quorate secret rotate --authorities`，并把新的根证书交给这些客户端。
note-node-had-passwords = 集群的各个密码不变，而 { $hosts } 的磁盘上可能存有它们。如果这些磁盘存在泄露风险，请随后运行 `quorate secret rotate --all`。
note-node-then-authorities = 随后在所有主机上轮换 CA（`--keep-authorities` 则不更换）。信任它们的服务器逐台重启，其间可容忍故障数减一。届时需要保管新的 `root-ca.key`。
note-node-rotation-postponed = { $hosts } 无法连接时不能轮换 CA。请在它恢复后运行 `quorate secret rotate --authorities`。
note-node-plan-apply = 随后将应用新的集群文件：
note-node-remove-refused = 去掉 { $hosts } 之后集群文件会有错误，见下文。可以用 `quorate node replace 主机 名称=地址` 换上新主机，或一次指明所有要离开的主机：`quorate node remove 主机,主机`。主机已永久丢失时加上 `--lost`。
note-node-removed = 主机已移除，正在更新其余主机的配置。
note-node-keys-kept = 按您的要求，{ $hosts } 的证书仍然有效。如果它的磁盘存在泄露风险，`quorate secret rotate --authorities` 可以让这些证书失效。
note-node-keys-deleted = { $hosts } 上的密钥已删除。如果它的磁盘还有副本（例如虚拟机快照），`quorate secret rotate --authorities` 可以让这些副本失效。
node-ok-to-stop = 现在可以停止 { $hosts }，不会造成服务中断。
node-ok-to-stop-with-impact = 现在可以停止 { $hosts }，基础设施不会中断。请查看上面有关 Pod 的警告。
note-remove-begins = 正在移除 { $host }
note-remove-host-silent = 无法连接 { $host }。请开机，以便平滑移除；如果它已永久丢失，请使用带 `--lost` 的 `node remove` 或 `node replace`
note-remove-host-serves = { $host } 并未丢失：{ $witness } 仍能连上它的 { $component }，该组件可能继续接受写入，而新主机无法获得这些数据。请关闭 { $host } 后重新运行；或修复它的 SSH 并去掉 `--lost`
note-remove-host-answers = { $host } 可以连接，并未丢失：请去掉 `--lost`，它会先切换再停止
note-remove-to-single = 将只剩一台数据库主机，而 Galera 和主从复制都不能变回单台服务器。请用另一台主机接替（`quorate node replace`），或者导出再导入数据：见 docs/zh-CN/operate/changing.md 的“更换数据库模式”
note-remove-last = 无法移除这些主机，否则没有主机提供以下功能：{ $capability }
note-remove-loses = 无法移除这些主机，否则以下功能将不可用：{ $capability }{ $down ->
    [none] {""}
   *[other] （有成员不可用的主机：{ $down }）
}；请先修复或添加其他主机
note-remove-no-heir = 无法移除 { $host }：它是主库，且没有其他主机可以接管。请查看 `quorate db status`
note-node-unknown = { $host } 不是集群的主机；集群的主机有 { $hosts }
note-clean-belongs = { $host }（{ $address }）属于集群：`quorate node remove { $host }` 可将其移出；如果它已永久丢失，`quorate node replace --lost { $host } NAME=ADDRESS` 可由另一台机器接替
note-clean-nobody-tells = 能连接的控制主机太少，无法确定 { $host } 是否仍属于集群。请先恢复其中的多数，再执行同一条命令
note-node-clean = 将清除集群 { $cluster } 在 { $host } 上残留的所有服务和文件，数据库数据和共享文件除外。
node-clean-nothing = { $host } 上没有集群 { $cluster } 的任何内容。
node-clean-data-stay = 未删除任何数据：该主机上已没有能证明数据归属的记录。如果 { $path } 仍在，请手动删除。
note-node-there-already = 文件中已有 { $host }：如果它还没有加入，`quorate apply` 会让它加入
note-node-successor-reached = 将通过 { $address } 连接 { $host }，这是被接替主机的 `externalAddress`。如果它的地址不同，请在新主机后追加 @ADDRESS
note-node-file-changed = 本命令运行期间 { $path } 已被修改，因此未覆盖该文件。{ $done ->
    [left] 这些主机已退出，其余主机的配置尚未更新：请重新运行此命令
   *[nothing] 请重新运行此命令
}
note-node-role = 未知角色“{ $role }”；可用的角色有 { $roles }
note-node-address = 主机“{ $host }”无效：格式应为 NAME=ADDRESS，例如 node4=10.88.0.14。每个业务地址追加 +ADDRESS，单独的 SSH 地址最后追加 @ADDRESS
note-node-service-addresses = 无法替换 { $host }：{ $successor } 需要在其每个业务网络（{ $addresses }）中都有地址。请把新主机写成 { $example }
note-node-by-hand = 无法自动修改 { $path } 中的主机列表：其中使用了方括号列表、共享锚点等 YAML 语法。请手工编辑。之后 `quorate apply` 会加入新主机，`quorate node remove 主机` 会移除文件中已没有的主机
note-node-to-galera = 单台数据库服务器将成为 Galera 集群的第一个成员（`galera: {"{}"}`）。若要主从复制，请在应用文件之前把它改为 `replication: {"{}"}`。
node-added = 新主机已写入 { $path }；运行 `quorate apply` 后才会加入。
note-node-never-applied = 含有 { $hosts } 的文件从未应用过，因此只修改了文件。
note-node-not-added = { $path } 已恢复原样。
node-file-then = { $path }（改动之后）
node-remove-stopping = 正在完成当前主机的移出；再次按 Ctrl-C 立即退出
note-workflow-stopped = 已中断。重新运行此命令即可继续
note-remove-stopped = 已在两台主机之间停止；`quorate node remove { $hosts }` 会从那里继续
note-plan-removal-undone = 移出 { $hosts } 的操作已经开始，而这份文件会让它重新加入。若要完成移出，请再次运行同一条 `quorate node remove` 或 `quorate node replace`
note-removal-not-ended = 移出 { $hosts } 的操作已开始但未完成：请再次运行同一条 `quorate node remove` 或 `quorate node replace`；`quorate apply` 则会撤销移出
note-node-also-left = 集群文件中也已删除 { $hosts }，请一并移除：`quorate node remove { $all }`
note-node-commas = 集群文件 { $second } 不存在。如果它是主机，多台主机请用逗号而非空格分隔：`{ $first },{ $second }`
note-node-successor-silent = 无法通过 { $address } 连接 { $host }：请开机或更正地址
note-plan-on-host = { $host }：{ $warning }
note-step-needs-hosts = { $absent } 无法连接时 { $component } 不能启动。请恢复访问后重试。要同时替换多台主机，请把接替者写入文件，并把所有旧主机一起传给 `quorate node remove`
note-replace-same-machine = 不能用同一台机器替换 { $former }：它的 { $component } 数据会留在磁盘上，且无法以新名称重新加入。请使用另一台机器，或保留名称 { $former }。对于健康集群中的 GlusterFS brick，也可以在该主机上停止 `quorate-brick`，移走其 `brick` 目录后重试
note-remove-then-apply = { $hosts } 已移除，其余主机的配置尚未更新：请运行 `quorate apply`
note-stop-loses = 无法停止这些主机，否则以下功能将不可用：{ $capabilities }{ $down ->
    [none] {""}
   *[other] （有成员不可用的主机：{ $down }）
}

## 维护

column-leads = 活动角色
leads-address = { $endpoint } 的地址
leads-service = 服务 { $service }
leads-writes = 数据库写入
maintenance-entered = { $hosts } 已进入维护模式，可以停机。其活动角色已迁移到其他主机，成员故障告警最多静默一天。恢复后请运行 `quorate maintenance exit { $word }`
node-drained = { $hosts } 已排空，其活动角色已迁移到其他主机。如需撤销，请运行 `quorate node undrain { $word }`
maintenance-left = { $hosts } 可以重新承担活动角色，已迁走的角色不会迁回。副本可能仍在追赶：处理下一台主机之前请先运行 `quorate node ok-to-stop`。
maintenance-was-not = { $hosts } 既不在维护中，也未排空。
note-maintenance-still-leads = { $host } 仍在承担：{ $leads }。目前没有其他主机能接管：请查看 `quorate status`，以及还有哪些主机已排空。一旦有主机能接管就会切换；`quorate { $ends } { $hosts }` 可以撤销
note-drain-keeps-serving = { $hosts } 会继续提供服务 { $service }，因为未排空且不在维护中的主机上都没有健康的实例。停止 { $hosts } 之前请检查 `quorate status`
note-drain-nobody-left = 没有剩余主机可以接管
note-maintenance-yields = 此主机已排空或处于维护模式，活动角色由其他主机承担
note-host-maintenance = { $host } 自 { $since } 起处于维护模式（{ $by }）：不承担活动角色，成员故障告警已静默。恢复后请运行：`quorate maintenance exit { $host }`
note-db-switchover-to = 没有名为 { $host } 的文件。新的主库请用 `--to { $host }` 指定
note-db-successor-rests = { $host } 正在维护或已排空，不能成为主库。请先运行 `quorate { $ends } { $host }`
note-db-successor-link-down = { $host } 的业务网络链路已中断，客户端无法访问它，因此不能成为主库。请运行 `quorate status` 查看原因，并先修复链路
maintenance-ended-too = { $hosts } 原本处于维护模式，现已一并结束：告警会重新计入它，其他主机的重启也可能依赖它。
note-stop-has-backups = 备份存放在 { $host } 的目录中：它关机期间，无法备份，也无法恢复。
note-host-drained = { $host } 自 { $since } 起已排空（{ $by }）：不承担活动角色。如需撤销，请运行 `quorate node undrain { $host }`

## 升级与重启

note-upgrade-looking = 正在所有主机上查找新版本
note-upgrade-newest = 引擎已是各主机软件源提供的最新版本。
note-upgrade-image-same = 各主机已在使用该镜像中的引擎。`quorate engines build` 可构建更新的镜像。
note-upgrade-image-whole = 引擎镜像会升级所有主机上的全部引擎：请去掉 `--engine` 和 `--hosts`
note-upgrade-backup = 正在创建升级前备份
note-upgrade-no-reboot = 没有主机需要重启。
note-upgrade-wants-reboot = { $host } 需要重启：{ $why }
note-upgrade-plan-backup = 升级第一台主机之前将先做备份。
note-upgrade-plan-reboots = 将逐台重启以下主机，每台停机期间可容忍故障数会降低：{ $hosts }
note-upgrade-reboot-unknown = 无法确定 { $host } 是否需要重启：{ $error }。请解决后重试
note-upgrade-hosts-unchecked = 无法检查连接不上的主机是否需要升级或重启。请恢复访问后重试，或用 --hosts 选择其余主机
note-reboot-needs-all = 有主机无法连接时不能重启多台主机。请恢复访问后重试，或每条命令只重启一台主机
note-upgrade-then-reboot = 滚动重启：`quorate node reboot { $hosts }`
reboot-question = 滚动重启 { $hosts }？[y/N]
note-reboot-ends-maintenance = { $host } 正在维护或已排空：它重启完成后该状态即告结束
note-upgrade-no-such-engine = 本集群没有运行 { $engine }；它有 { $known }
note-reboot-begun = { $host } 正在重启
note-reboot-done = { $host } 已恢复，集群健康。
note-reboot-done-degraded = { $host } 已恢复。集群在重启前已有的问题仍然存在，见 `quorate status`。
note-upgrade-of-image = 本集群的引擎来自镜像：请用 `quorate engines build` 构建更新的镜像，再运行 `quorate upgrade --engines 镜像`。只需重启时：`quorate upgrade --reboot`
note-upgrade-no-source = { $host } 无法获取软件包列表，因此不知道有哪些新版本。请检查 /etc/apt 以及到软件源的网络：{ $error }
note-upgrade-unsaved = 未配置备份，跳过升级前备份
note-upgrade-unfinished = 升级尚未完成，新旧版本可以兼容运行。请先处理上面报告的问题，再次运行同一条命令
note-reboot-declined = 重启未获确认，没有重启任何主机
note-reboot-stays-in-maintenance = { $host } 仍处于维护模式。可以连接后，请运行 `quorate maintenance exit { $host }`
note-reboot-no-return = { $host } 在 20 分钟内没有恢复。它仍处于维护模式，其他主机均未重启。请查看它的控制台；恢复后，对其余主机重新运行此命令
note-reboot-not-well = { $host } 已启动，但集群在 10 分钟内没有恢复（{ $worse }），滚动重启已停止：见 `quorate status`

## 单个数据库变为多个

note-plan-single-replicated = { $host } 的数据库成为第一个主库；其他主机在它服务期间复制其数据。其他主机就绪后它才重启，客户端最多等待 20 秒；若运行恰在此时中止，数据库将停止服务，直到再次执行 `apply`。之后请做一次备份：无法恢复到上次备份与此次改动之间的时间点

## 数据库记录随 etcd 成员丢失

note-plan-database-recovers = etcd 中已没有数据库的记录：数据最新的 { $host } 将成为主库。如果有主机丢失，只存在于这些主机上的写入随之丢失；否则不会丢失任何写入
maintenance-told-later = 无法连接 { $hosts }，它恢复后会从其他主机同步此变更。
note-stop-loses-beside = { $why }。{ $others } 按已停机计算：它处于维护模式，随时可能停机
note-stop-is-off = 无法连接 { $host }：它已经关机、网络不通或负载过高
note-stop-pod-network = { $hosts } 未通过 Pod 网络或 DNS 检查，迁移过去的 Pod 可能无法工作。请运行 `quorate status` 查看原因。如需避免 Pod 调度到故障节点，请用 `quorate node drain` 排空该节点
note-reboot-pod-network = { $why }。没有其他工作节点通过 Pod 网络和 DNS 检查。请运行 `quorate status` 查看原因，并先修复或重启未通过检查的工作节点
note-node-lost-then-rotate = 其余主机尚未完全换用新文件，{ $hosts } 的证书仍被接受。请运行 `quorate apply`，再运行 `quorate secret rotate --authorities`
reboot-stopping = 处理完这台主机后不再重启其他主机。再按一次 Ctrl-C 立即退出：该主机将停留在维护模式。
note-reboot-stopped = 已在两次重启之间停止。其余主机请运行：`quorate node reboot { $hosts }`
note-reboot-remaining = 滚动重启已在两台主机之间停止。排除原因后，请运行 `quorate node reboot { $hosts }` 重启其余主机
note-recover-host-answers = { $host }（{ $address }）已不在文件中，但仍可连接：它会使用相同的数据继续运行，造成脑裂。请将其永久关机，或加回集群文件
note-guard-maintenance = { $host } 上的 { $component } 需要重启，而 { $resting } 处于维护模式，随时可能停机：届时{ $capability }会不可用。请先运行 `quorate maintenance exit { $resting }`，或用 `--only 主机` 只改动处于维护模式的主机
note-settling-slow = { $host } 上的健康检查超时；最多再等待 { $seconds } 秒
note-settling-copy = 正在等待 { $host } 完成数据复制；按 Ctrl-C 停止等待后复制仍会继续
note-maintenance-nobody = 没有任何主机可以连接：{ $why }
note-maintenance-unseen = 已通知其他主机，但无法连接 { $host }：{ $why }。如果它仍在运行，可能还担任着某些角色：停止它之前请再次运行本命令
note-node-replaced-already = 集群文件中有 { $successor } 而没有 { $host }。如果这次替换曾被中断，`quorate status` 会说明还需要做什么
note-relocation-rename = 将 { $former } 重命名为 { $host }。
note-relocation-readdress = 将 { $host } 从 { $former } 迁移到 { $address }。
note-relocation-then-apply = 这些步骤会停止被迁移主机上的服务并保留其数据。随后 Quorate 应用集群文件：启动这些主机，并逐台重新配置其他主机。
note-relocation-starting = 主机已准备完毕，正在应用集群文件。
note-relocation-recorded = 集群已记录这些名称和地址。正在应用集群文件，以完成剩余的步骤。
note-relocation-postponed = 以下主机不可达：{ $hosts }。它们恢复后，再次运行 `quorate node readdress` 即可重新加入。如果主机已永久丢失，请用 `quorate node replace --lost` 替换
note-relocation-platform = 平台自己的配置和数据中可能含有原名称和地址，Quorate 不会修改它们。`quorate handover` 可输出新的值
note-relocation-kubernetes = { $hosts } 上的所有 Pod 都会重启。请更新你自己创建的含有原地址的对象，例如 NFS 卷和负载均衡地址池。如果 control 端点有变，请用 `quorate kubeconfig` 重新生成 kubeconfig
note-relocation-outage = 更改名称或地址需要停止这些主机，这会造成服务中断。如可接受，请加上 --force。原因：{ $why }
note-relocation-outage-accepted = 停止这些主机会造成服务中断，直到命令结束
note-relocation-needed = 集群文件更改了 { $hosts } 的名称或地址，`apply` 无法完成此操作。请运行 `quorate node readdress`，或恢复原来的值
note-relocation-pending = 该文件更改了 { $hosts } 的地址，但此命令使用已部署的地址。如果机器已经迁移，请运行 `quorate node readdress`
note-relocation-rename-needed = 集群文件将 { $former } 重命名为 { $host }，`apply` 无法完成此操作。请运行 `quorate node rename { $former } { $host }`，或恢复原来的名称
note-relocation-incomplete = { $hosts } 的名称或地址变更尚未完成。这两种变更都可以通过运行 `quorate node readdress` 完成
note-relocation-interrupted = 名称或地址变更尚未完成，被迁移的主机可能处于停止状态。没有删除任何数据。要完成变更，请再次运行同一命令
note-relocation-not-started = 主机已使用新的名称和地址，但其服务尚未启动。请再次运行同一命令
note-relocation-renamed-unfinished = 重命名已生效：该主机在集群和集群文件中的名称均为 { $name }。{ $hosts } 上仍有步骤未完成。如上方有错误，请先修复，然后运行 `quorate apply`
note-relocation-other-file = { $hosts } 先前的名称或地址变更尚未完成，而此文件与集群保存的文件不同。请用已保存的文件（`quorate config show`）完成该变更，或移除这些主机
note-relocation-other-change = 集群文件与已应用的文件在 `{ $key }` 上也有差异。迁移只能更改名称和地址，且不能同时更改同一台主机的两者。请撤销其他修改（`quorate config diff`），迁移后再应用
note-relocation-no-moves = 集群文件没有更改任何主机的名称或地址。其他变更（例如虚拟 IP）请运行 `quorate apply`
note-relocation-address-reused = 无法将 { $host } 迁移到 { $address }：该地址此前属于集群中的另一台主机。请先将那台主机迁移到空闲地址
note-relocation-bad-name = `{ $name }` 不是有效的主机名：请使用小写字母、数字和连字符
note-relocation-name-taken = 集群文件中已有名为 { $name } 的主机。请选择其他名称
note-relocation-unreachable = 无法通过新地址 { $address } 访问。请先在该机器上配置此地址。如需先迁移其他主机，请加上 --without { $host }
note-relocation-renamed-unreachable = 无法通过 { $address } 访问，因此不能重命名。请先恢复该主机
note-relocation-blank = { $address } 上的机器没有此集群的文件。请检查地址。如果该主机已重装，请加上 --without { $host } 以重新部署
note-relocation-other-machine = { $address } 上的机器是以 { $found } 而非 { $host } 的名称部署的。请更正集群文件中的地址
note-relocation-no-address = { $address } 未分配给任何网卡，而 Quorate 不配置网卡。请先在该机器上添加此地址
note-relocation-former-address = 原地址 { $former } 仍在网卡上，其他主机会拒绝来自该地址的连接。请先从该机器上删除它
note-relocation-no-quorum = 无法更新 { $component } 的成员：此操作需要多数成员，而以下成员不可达或没有完好的数据：{ $hosts }。请恢复它们，然后再次运行命令
note-relocation-other-key = 主机出示的 SSH 密钥与其在原地址时不同，可能不是同一台机器：{ $keys }。请检查地址。如果密钥确实已更换，请从 { $path } 中删除该主机所在的行
note-run-tries-again = 重新检查各主机，重试失败的步骤（第 { $pass } 次，最多 { $passes } 次）；按 Ctrl-C 可结束运行
note-plan-address-known = 安装平台时可能使用了 { $from }：请同时修改平台的配置和证书
note-plan-address-left = Quorate 将释放 { $vip }：平台接管前该地址不可达
note-maintenance-platform = { $vip } 由平台自己切换：持有它的主机停机后才会迁移。
note-db-reinit-continues = 已停止等待；{ $host } 会继续克隆主库。可用 `quorate db status` 查看进度
config-column-result = 结果
config-result-succeeded = 成功
config-result-unhealthy = 已完成，但集群不健康
config-result-failed = 失败
config-result-interrupted = 已中断

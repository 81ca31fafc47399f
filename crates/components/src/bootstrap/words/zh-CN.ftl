component-bootstrap = 火种节点
component-sources = 镜像和软件包来源
watch-bootstrap-standby = 火种节点的名称指向备用节点已有一小时；请修复主节点，然后运行 `quorate bootstrap failback`
note-bootstrap-empty = 火种节点上还没有内容，`apt-get update` 对它会失败。用 `quorate bootstrap push BUNDLE` 推送离线包
note-bootstrap-on-standby = 火种节点的名称指向备用节点 { $standby }{ $minutes ->
        [none] {""}
       *[other] ，已有 { $minutes } 分钟
    }。{ $primary } 恢复且未被排空后，请立即运行 `quorate bootstrap failback`
note-bootstrap-port-clash = 火种节点和{ $component }在这里都要使用端口 { $port }。请给端点 `bootstrap` 换一个端口，例如 `ports: [5443]`
note-bootstrap-no-bind = 引擎镜像里没有 BIND。请在这台主机上安装 { $packages }，或给端点 `bootstrap` 一个虚拟 IP
note-bootstrap-silent = { $address } 没有提供 { $url }（{ $error }）。请在那里查看 `journalctl -u quorate-bootstrap`；`quorate apply` 会启动已停止的服务
note-bootstrap-status = { $address } 对 { $url } 的应答是 { $status }。请在那里查看 `journalctl -u 'quorate-bootstrap*'`；`quorate apply` 会启动已停止的服务
note-bootstrap-behind = { $host } 只有第 { $has } 代，错过了第 { $newest } 代，因此不提供任何内容。它会从另一台主机补齐。若那台已丢失，请用最新的离线包运行 `quorate bootstrap push BUNDLE --only { $host }`，或用 `quorate bootstrap rollback --only { $host }` 提供它现有的内容
note-bootstrap-damaged = 这里有 { $count } 项已损坏或丢失，不再提供：{ $names }。它们会从另一台火种节点取回；若那里也没有，请重新推送离线包或重新上传镜像。若损坏的是列表 `uploads` 且没有主机有完好的副本，请删除 /var/lib/quorate-bootstrap 中的该文件，并重新上传所有镜像。请检查这块磁盘
note-bootstrap-unmended = { $what }。最近一次获取的结果：{ $why }
note-bootstrap-unpointed = 无法在 DNS 服务器 { $server } 上修改 { $name }，切换将不会对客户端生效：{ $error }
note-bootstrap-no-keeper = 守护进程自开机以来没有任何记录，因此不提供内容。请查看 `journalctl -u quorate-bootstrap-keeper`
note-bootstrap-yields = 这台主机把火种节点的名称让给另一台
note-bootstrap-unresolved = { $name } 在这里无法解析，这台主机取不到镜像和软件包。请在你的 DNS 中把它指向主火种节点
note-bootstrap-unasked = { $name } 在这里无法解析，这台主机取不到镜像和软件包。请在你的 DNS 中把它委派给火种节点，或在 /etc/resolv.conf 开头为 { $resolvers } 各写一行 `nameserver`，并加上 `options timeout:1`
note-bootstrap-one-resolver = /etc/resolv.conf 没有写火种节点 { $missing }：另一台丢失后，这台主机哪台也找不到。请加上 `nameserver { $missing }`；如果其中还写着原来的火种节点，请用它替换
note-plan-bootstrap-resolvers = 火种节点的名称将由 { $now } 解析，而不再是 { $was }。请相应修改你的委派或每个 /etc/resolv.conf，并事先把保留的那台写在最前面：Quorate 不会写入它们
note-bootstrap-nameless = { $hosts } 的 DNS 服务器无法反向解析 { $address }。这不影响拉取，但 DCE 的文档有此要求：请在你的 DNS 中为两台火种节点添加反向记录（PTR）
note-bootstrap-only-resolver = /etc/resolv.conf 只写了 { $resolver }：它丢失后，这台主机哪台火种节点也找不到。请再加一个 `nameserver`
note-bootstrap-nowhere = 没有任何主机能通过火种节点的名称取到内容
note-bootstrap-no-room = { $directory } 还剩 { $free } MiB，而需要 { $needed } MiB。请腾出空间，或挂载更大的文件系统；它保留两代内容
note-bootstrap-blob-differs = 收到的 { $digest } 摘要不符，已丢弃
note-bootstrap-not-whole = 这台主机还缺少 { $names }。请再推送或上传一次；若仍不行，`quorate bootstrap status` 会指出损坏的内容
note-bootstrap-overtaken = 其间有人推送了第 { $number } 代。请查看 `quorate bootstrap status`，必要时再推送
note-bootstrap-no-peer = 没有另一台火种节点可供获取
note-bootstrap-not-deployed = 这台主机还没有运行火种节点。请先运行 `quorate apply`
note-bootstrap-unsure = { $host } 刚刚启动，还没有别的主机告诉它是否有最新的一代。最迟 30 秒后它会提供服务
note-bootstrap-unsound = { $path } 已损坏且无法删除（{ $error }），因此这台火种节点不再提供任何内容。请检查它的磁盘，然后重启
note-bootstrap-port-taken = 火种节点要使用端口 { $port }，而 { $unit } 的 { $process } 正在监听它。请停止它，或给端点 `bootstrap` 换一个端口；若是端口 53，请把那台服务器写在 `bootstrap.dns.server` 下
note-bootstrap-replaces = { $path } 将被替换，其中的镜像源和账号不再生效。要保留它，请把 { $registry } 从 `bootstrap.mirrors` 中去掉
note-plan-bootstrap-ends = { $name } 将不再提供任何内容，各主机也不再把它作为镜像源和软件源。它的内容保留在 { $directory }
note-plan-bootstrap-renamed = 火种节点将改为 { $new }。写着 { $name } 的镜像和地址将无法再获取
note-plan-bootstrap-alone = 将只剩一台火种节点：它丢失后，所有主机都取不到镜像和软件包

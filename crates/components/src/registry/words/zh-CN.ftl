component-bootstrap = 火种节点
component-sources = 镜像和软件包来源
watch-bootstrap-standby = 火种节点端点指向备用火种节点已有一小时；请修复主火种节点，然后运行 `quorate bootstrap failback`
note-bootstrap-empty = 火种节点上尚无离线包{ $packages ->
    [true] ，`apt-get update` 访问其软件源会失败
   *[false] {""}
}。请运行 `quorate bootstrap push BUNDLE`
note-bootstrap-on-standby = 火种节点端点指向备用火种节点 { $standby }{ $minutes ->
        [none] {""}
       *[other] ，已有 { $minutes } 分钟
    }。{ $primary } 恢复且未被排空后，请立即运行 `quorate bootstrap failback`
note-bootstrap-port-clash = 火种节点和{ $component }在这里都要使用端口 { $port }。请给端点 `bootstrap` 换一个端口，例如 `ports: [5443]`
note-bootstrap-no-bind = 引擎镜像里没有 BIND。请用 `quorate engines build --for CLUSTER.YAML` 构建镜像，或在这台主机上安装 { $packages }，或给端点 `bootstrap` 一个虚拟 IP
note-bootstrap-silent = { $address } 上的 { $url } 无响应（{ $error }）。请在该主机上查看 `journalctl -u quorate-bootstrap`；`quorate apply` 会启动已停止的服务
note-bootstrap-status = { $address } 上的 { $url } 返回状态码 { $status }。请在该主机上查看 `journalctl -u 'quorate-bootstrap*'`；`quorate apply` 会启动已停止的服务
note-bootstrap-behind = { $host } 的内容已过期（当前版本 { $has }，最新版本 { $newest }），从另一台火种节点同步完成前不提供服务。若另一台已丢失，请用最新的离线包运行 `quorate bootstrap push BUNDLE --only { $host }`，或用 `quorate bootstrap rollback --only { $host }` 提供它现有的内容
note-bootstrap-damaged = { $count } 项内容已损坏或缺失，暂停提供：{ $names }。将从另一台火种节点修复；若对方也没有副本，请重新推送离线包或重新上传镜像。若损坏的是 `uploads` 索引 且没有主机有完好的副本，请删除 /var/lib/quorate-bootstrap 中的该文件，并重新上传所有镜像。请检查这块磁盘
note-bootstrap-unmended = { $what }。最近一次修复失败：{ $why }
note-bootstrap-unpointed = 无法在 DNS 服务器 { $server } 上修改 { $name }，切换将不会对客户端生效：{ $error }
note-bootstrap-no-keeper = 火种节点的同步守护进程自开机后未上报状态，此主机不提供服务。请查看 `journalctl -u quorate-bootstrap-keeper`
note-bootstrap-yields = 此主机已将火种节点端点让给另一台火种节点
note-bootstrap-unresolved = 此主机无法解析 { $name }，因此无法获取镜像和软件包。请在您的 DNS 中把它指向主火种节点
note-bootstrap-unasked = 此主机无法解析 { $name }，因此无法获取镜像和软件包。请在您的 DNS 中把它委派给火种节点，或在 /etc/resolv.conf 开头为 { $resolvers } 各写一行 `nameserver`，并加上 `options timeout:1`。若使用 systemd-resolved，请改为在 /etc/systemd/resolved.conf 的 `DNS=` 中列出它们并添加 `Domains=~{ $name }`，然后重启该服务
note-bootstrap-one-resolver = /etc/resolv.conf 未列出火种节点 { $missing }：另一台故障时，此主机将无法解析火种节点端点。请添加 `nameserver { $missing }`，并删除已移除的火种节点。若使用 systemd-resolved，请改为添加到 /etc/systemd/resolved.conf 的 `DNS=` 中
note-plan-bootstrap-resolvers = 火种节点端点的 DNS 服务器将从 { $was } 变为 { $now }。Quorate 不管理 DNS 委派和 /etc/resolv.conf：继续之前请将保留的主机排在首位，并更新为新的服务器
note-bootstrap-nameless = { $hosts } 的 DNS 服务器无法反向解析 { $address }。这不影响拉取，但 DCE 的文档有此要求：请在您的 DNS 中为两台火种节点添加反向记录（PTR）
note-bootstrap-only-resolver = /etc/resolv.conf 仅列出 { $resolver }：它故障时，此主机将无法解析火种节点端点。请添加第二个 `nameserver`。若使用 systemd-resolved，请改为添加到 /etc/systemd/resolved.conf 的 `DNS=` 中
note-bootstrap-nowhere = 没有任何主机能通过火种节点端点取到内容
note-bootstrap-no-room = { $directory } 磁盘空间不足：需要 { $needed } MiB，可用 { $free } MiB。请释放空间，或挂载足以容纳两个内容版本的文件系统
note-bootstrap-blob-differs = 收到的 { $digest } 摘要不符，已丢弃
note-bootstrap-not-whole = 这台主机还缺少 { $names }。请再推送或上传一次；若仍不行，`quorate bootstrap status` 会指出损坏的内容
note-bootstrap-overtaken = 并发推送已创建内容版本 { $number }。请查看 `quorate bootstrap status`，必要时再推送
note-bootstrap-no-peer = 没有其他火种节点可用于同步
note-bootstrap-not-deployed = 这台主机还没有运行火种节点。请先运行 `quorate apply`
note-bootstrap-witnesses-untrusted = { $host } 不信任其他主机的证书，因此无法确认其内容为最新版本。它可能是从 CA 轮换之前的快照恢复的。请运行 `quorate apply`
note-bootstrap-unsure = { $host } 刚刚启动，正在等待其他主机确认其内容为最新版本，将在 30 秒内开始提供服务
note-bootstrap-uploads-behind = { $host } 可能缺少最近的上传（例如从快照恢复）。从另一台主机复制完成后它会恢复服务。若持续如此，请检查其磁盘剩余空间
note-bootstrap-uploads-missing = { $host } 缺少已确认的上传（例如从快照恢复），而另一台火种节点无法连接或同样缺少这些上传，因此它不提供服务。请让另一台主机上线。若其上传内容已丢失，可用 `quorate bootstrap rollback --only { $host }` 提供过时的标签，当前离线包保持不变
note-bootstrap-unsound = { $path } 已损坏且无法删除（{ $error }），因此这台火种节点不再提供任何内容。请检查它的磁盘，然后重启
note-bootstrap-port-taken = 火种节点要使用端口 { $port }，而 { $unit } 的 { $process } 已占用该端口。请停止它，或给端点 `bootstrap` 换一个端口；若是端口 53，请把那台服务器写在 `bootstrap.dns.server` 下
note-bootstrap-replaces = { $path } 将被替换，其中的镜像源和账号不再生效。要保留它，请把 { $registry } 从 `bootstrap.mirrors` 中去掉
note-plan-bootstrap-ends = { $name } 将不再提供任何内容，各主机也不再把它作为镜像源和软件源。它的内容保留在 { $directory }
note-plan-bootstrap-renamed = 火种节点将改为 { $new }。引用 { $name } 的镜像和地址将无法再获取
note-plan-bootstrap-primary = { $host } 将成为主火种节点：推送时端点必须指向它，`failback` 会将端点切回该主机
note-plan-bootstrap-no-resolvers = { $was } 将停止响应 DNS 查询。请把它们从您的委派和每个 /etc/resolv.conf 中去掉：Quorate 不会修改这两者
note-bootstrap-to-be-asked = /etc/resolv.conf 中没有火种节点。除非您的 DNS 已把 { $name } 委派给它们，否则请在每台主机上该文件的开头为 { $resolvers } 各写一行 `nameserver`，并加上 `options timeout:1`。若使用 systemd-resolved，请改为在 /etc/systemd/resolved.conf 的 `DNS=` 中列出它们并添加 `Domains=~{ $name }`，然后重启该服务
note-plan-bootstrap-alone = 将只剩一台火种节点：该节点故障时，所有主机都无法获取镜像和软件包

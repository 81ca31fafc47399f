## 客户端能连到什么

note-endpoint-unreached = 无法访问 { $endpoint }（端口 { $ports }）：{ $holder } 持有该地址且本地访问正常，但 { $hosts } 无法访问。请检查 { $holder } 上的防火墙规则（`nft list ruleset`）
note-endpoint-shut = 无法访问 { $endpoint }（端口 { $ports }）：{ $holder } 持有该地址且本地访问正常，但其他主机都无法连接它们。请检查这些主机上的防火墙规则（`nft list ruleset`）
note-endpoint-at-former = { $endpoint } 仍在 { $address } 提供服务：向新地址的迁移没有完成，名称仍指向旧地址；请执行 `quorate apply`
note-endpoint-missed = { $hosts } 无法连接 { $holder } 上的 { $endpoint }（端口 { $ports }），其他主机可以。请检查 { $holder } 上的防火墙规则，以及 { $hosts } 上限制出站的规则（`nft list ruleset`）
note-endpoint-not-from-here = 本机无法连接 { $holder } 上的 { $endpoint }（端口 { $ports }），集群主机可以。本机可能在其他网络，或防火墙规则未放行本机
note-endpoint-hosts-only = 没有客户端能访问 { $endpoint }（端口 { $ports }）：{ $holder } 上的防火墙规则只放行集群主机。请放行您的客户端；下面的命令放行所有来源
note-endpoint-standby-hosts-only = { $holder } 不能接管 { $endpoint }：它的防火墙规则只放行集群主机，不放行客户端
note-reach-isolated = 本机无法连接其他主机上的 agent，因此不占用正在提供服务的虚拟 IP（{ $choice }）。请检查防火墙。如果本机已被替换，请运行 `quorate node clean`
note-reach-yields = 其他主机无法连接本机（{ $choice }），但能连到 { $host }，由它接管。请检查本机的防火墙规则（`nft list ruleset`）。如果规则删除后仍有此提示，请在该主机上运行 `systemctl restart quorate-agent`
note-port-silent = { $address } 上没有进程监听（{ $error }）
note-no-host-reached = 从本机无法连接任何主机，因此无法得知集群状况，它可能仍在正常工作：原因见下
note-held-up = 所有写入都在等待 { $host }；原因见其组件的信息
note-hosts-impaired = 在 { $hosts } 上受损
note-serves-as-before = 仍按变更前的方式提供服务，变更尚未完成；如果当前没有正在进行的变更，请再次运行 `quorate apply`
note-endpoint-rejects = { $hosts } 能连接 { $holder } 上的 { $endpoint }（端口 { $ports }），但数据库不接受会话：连接已用尽、负载过高或正在故障切换。见下方的数据库组件
note-endpoint-link = 其他主机无法访问 { $holder } 上的 { $endpoint }（端口 { $ports }）：其所在网络的链路可能已静默中断。请检查各主机的交换机端口和 VLAN
note-endpoint-network = { $hosts } 未收到 { $holder } 上的 { $endpoint }（端口 { $ports }）的响应，因为它们之间的网络受损：见下文

## Network quality

note-network-loss = 丢包率约 { $percent }%
note-network-mtu = MTU 黑洞，最大尺寸的数据包被丢弃
note-network-flapping = 链路抖动
note-network-impaired = 本机网络受损：{ $fault }。恢复稳定之前，由健康的主机接管其角色（暂停期间的数据库写节点除外）。请检查网线、交换机端口、MTU 和错误计数（`ip -s link`）
note-network-path = 到 { $hosts } 的网络路径受损：{ $fault }。无法把故障归因于某一台主机，因此不迁移角色。请检查交换机，以及两端的 MTU 和错误计数（`ip -s link`）
note-network-peer-impaired = { $hosts } 的网络受损（{ $fault }），且其 agent 没有响应。请检查该主机的网线、交换机端口、MTU 和错误计数（`ip -s link`）
note-network-yields = 本机网络受损，将 { $choice } 让给 { $host } 等健康主机
note-stalling-yields = { $unit } 被反复挂起，本机将 { $choice } 让给 { $host } 等健康主机。请找出向它发送 SIGSTOP 的进程，例如 CPU 限速工具
note-unit-stalling = { $unit } 被反复挂起，导致客户端延迟，且没有其他主机可以接管。请找出向它发送 SIGSTOP 的进程，例如 CPU 限速工具
note-network-etcd-leader = etcd leader 已转移到 { $successor }，因为原 leader 的网络受损：{ $fault }

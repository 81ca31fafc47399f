component-firewall = 主机防火墙
note-firewall-refuses = { $by } 拒绝了本机所需的 { $what }：集群、客户端或虚拟 IP 可能出现故障
note-firewall-unmanaged = { $by } 拒绝了 { $what }，且无法确定规则集的加载方式，Quorate 无法持久放行：请用以下命令放行并确保其持久有效，再设置 `firewall: operator`
note-firewall-still-refuses = Quorate 放行后，{ $by } 仍然拒绝 { $what }：存在优先级更高的规则；请用以下命令放行
note-firewall-unchecked = 未检查 { $hosts } 的防火墙：列出规则超时。请运行 `quorate check --hosts`，它会等待更长时间

component-vip = keepalived（虚拟 IP）
note-vip-holder-unasked = { $endpoint } 的虚拟 IP 正在为客户端服务，但持有它的主机无法查询：{ $hosts }
note-vip-changes-hands = { $vip } 目前是 { $from } 的虚拟 IP，不能在同一次变更中改给 { $to }：会有两台主机同时持有它。请先应用一个给 { $from } 分配空闲地址的文件
note-vip-no-holder = 没有主机持有 { $endpoint } 的虚拟 IP：没有健康的候选主机，或该地址仍在迁移
note-vip-several-holders = { $hosts } 同时持有 { $endpoint } 的虚拟 IP：请检查它们能否收到彼此的 VRRP 报文（IP 协议 112），以及 keepalived 是否卡住
watch-vip-unreached = 没有其他主机能连到某个已发布的端口：客户端得不到响应。请检查持有该地址的主机上的防火墙规则，或您的负载均衡器；见 `quorate status`
note-interface-moved = { $address } 现在位于 { $interface }，而虚拟 IP 仍配置在原来的网卡上：请运行 `quorate apply`
watch-vip-several-holders = 多台主机同时持有同一个虚拟 IP，客户端连接可能中断。请检查它们能否收到彼此的 VRRP 报文（IP 协议 112）

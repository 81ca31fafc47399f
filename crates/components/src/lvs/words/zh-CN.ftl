component-lvs = LVS（IPVS 调度器）
note-lvs-empty = IPVS 在 { $address } 上没有真实服务器（real server）：keepalived 未运行，或此调度器无法连接任何网关。见 `ipvsadm -Ln` 和 `journalctl -u keepalived`
note-lvs-on-gateway = 调度器不能同时是网关：虚拟 IP 在 `lo` 上时，备用调度器会再次调度发给它的报文，形成环路。请把 balancer 和 gateway 角色分给不同的主机，或去掉 `through: lvs`
note-address-missing = 此网关的 `lo` 上缺少 { $address }，会丢弃调度器发来的报文：请运行 `systemctl restart quorate-real-server`

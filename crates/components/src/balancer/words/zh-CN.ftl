component-balancer = HAProxy（数据库）
note-haproxy-silent = HAProxy 在 { $socket } 上没有应答（{ $error }）：客户端无法经由它访问。它在服务前面时单元为 `quorate-gateway`，在数据库前面时为 `haproxy`：请查看 `journalctl -u 单元`。若单元已退出，请运行 `quorate apply`；若它卡住，请运行 `systemctl restart 单元`
note-haproxy-no-backend = HAProxy 的运行配置中没有“{ $backend }”：配置被改动或尚未生效；请运行 `quorate apply`
note-haproxy-no-writer = HAProxy 认为“{ $backend }”中没有可写的服务器：客户端无法连接；请检查各 agent 和数据库
note-haproxy-no-reader = HAProxy 认为“{ $backend }”中没有可读的服务器：客户端无法连接；请检查各 agent 和数据库
note-haproxy-no-replica = 没有延迟足够小的从库，读取由主库应答；请查看 `quorate db status`
note-haproxy-several-writers = HAProxy 把客户端分到多个数据库（{ $servers }）：故障切换后一秒内会恢复；若持续如此，请在这些主机上查看 `journalctl -u quorate-agent`

component-balancer = HAProxy（数据库）
note-haproxy-silent = HAProxy 在 { $socket } 上无响应（{ $error }）：客户端无法通过它连接。请查看 `journalctl -u UNIT`（服务对应的 UNIT 为 `quorate-gateway`，数据库为 `haproxy`）。若单元已退出，请运行 `quorate apply`；若它卡住，请运行 `systemctl restart UNIT`
note-haproxy-no-backend = HAProxy 的运行配置中没有“{ $backend }”：配置被改动或尚未生效；请运行 `quorate apply`
note-haproxy-no-writer = HAProxy 后端“{ $backend }”中没有可写的服务器：客户端无法连接；请检查各 agent 和数据库
note-haproxy-no-reader = HAProxy 后端“{ $backend }”中没有可读的服务器：客户端无法连接；请检查各 agent 和数据库
note-haproxy-no-replica = 所有从库均不满足延迟要求，读请求由主库处理；请查看 `quorate db status`
note-haproxy-several-writers = HAProxy 把客户端分到多个数据库（{ $servers }）：故障切换后一秒内会恢复；若持续如此，请在这些主机上查看 `journalctl -u quorate-agent`

component-outside = 外部管理的服务
note-outside-lost = { $what }：需要它的主机都无法使用
note-export-nothing = 文件中没有后端为本集群主机的 `external` 端点，因此无需配置您的负载均衡器
note-export-needs-checks = nginx 无法向 agent 询问 { $endpoint } 的哪台服务器可用，会把写入发给所有服务器：请使用 `--for haproxy` 或 `--for f5`
note-endpoint-external-silent = { $endpoint } 的负载均衡器 { $address } 没有应答：`quorate export balancer` 可输出其管理员所需的配置

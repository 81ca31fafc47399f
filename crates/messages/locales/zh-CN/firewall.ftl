# 主机自身的防火墙。

commands-for = 在 { $host } 上放行：

note-preflight-firewall = { $by } 拒绝了本机所需的 { $what }：请用以下命令放行，或在集群文件中设置 `firewall: managed` 由 Quorate 放行
note-preflight-firewall-managed = { $by } 拒绝了本机所需的 { $what }：`apply` 会放行
note-preflight-firewall-plugin = { $by } 拒绝了 { $what }。本机是否需要 { $traffic } 取决于网络插件：见 docs/zh-CN/deploy/kubernetes.md 的“选择网络插件”。如需全部放行，请运行以下命令，或在集群文件中设置 `firewall: managed`
note-preflight-firewall-plugin-managed = { $by } 拒绝了 { $what }：`apply` 会全部放行。本机是否需要 { $traffic } 取决于网络插件
note-preflight-firewall-unmanaged = { $by } 拒绝了 { $what }，且无法确定规则集的加载方式，Quorate 无法持久放行：请用以下命令放行并确保其持久有效，再设置 `firewall: operator`

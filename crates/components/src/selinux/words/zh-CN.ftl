component-selinux = SELinux 标签
note-preflight-selinux = SELinux 处于 enforcing 模式，其策略会限制来自软件包的引擎，而 Quorate 不配置这些限制。请使用引擎镜像：先运行 `quorate engines build`，再运行 `quorate apply --engines IMAGE`
note-preflight-selinux-confined = SSH 登录运行在 SELinux 域 { $domain } 中，可能无权运行 Quorate 或管理服务。请改用映射到 unconfined_u 的用户登录（参见 `semanage login -l`）
note-selinux-label-wrong = 执行 `restorecon` 后，{ $path } 的 SELinux 标签仍是 { $label }，systemd 无法将其作为服务运行。请确认其上级目录都不是符号链接，且所在文件系统没有使用 `context=` 挂载

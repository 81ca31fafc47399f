component-service = 服务
note-service-unwell = { $service } 在此主机上不可用：{ $why }{ $unit ->
        [none] {""}
       *[other] 。请查看 `quorate logs { $service }`
    }
note-service-not-running = 它没有运行
note-service-stopped = { $service } 已被手动停止。请用 `quorate service start { $service }` 启动
note-service-stopping = { $service } 正在停止，但在此主机上仍有进程。如果持续如此，请再次运行 `quorate service stop { $service }`，或运行 `quorate service start { $service }`
note-plan-service-stopped = { $service } 在 { $hosts } 上保持停止。对它的变更在运行 `quorate service start { $service }` 时生效，且不会自动回滚
note-service-port-silent = { $address } 上没有程序监听
note-service-command-fails = `{ $command }` 失败：{ $said }
note-service-out = 它正在启动或排空连接
note-database-login-timeout = { $user } 无法登录 { $address } 上的数据库（{ $error }），因此没有启动服务。请查看 `quorate status`，然后重新运行 `quorate apply`
note-service-missing = { $service } 尚未部署到此主机：请运行 `quorate apply`
note-service-ended = 服务进程在通过健康检查之前就退出了
note-service-late = 健康检查未在 { $seconds } 秒（`startSeconds`）内通过：{ $why }
note-service-not-yet = { $service } 在其他主机上正常，在此主机上却从未运行过：请在此主机上也启动它
note-service-awaited = 服务 { $service } 尚未在任何主机上通过健康检查。启动前不计入集群健康状态，客户端会看到维护页面
watch-service-inactive = 单实例服务未在任何主机上运行
note-service-check-refused = { $service } 在此主机上能通过现有的健康检查，却通不过新的：{ $why }。网关会摘除它的服务器。请改正 `health` 或 `publish` 中的端口
note-service-clash = { $service } 和 { $other } 在此主机上都需要 { $what }。请给该服务另选一个，或换用其他主机
note-rollback-done = 新版本无法工作：{ $why }。此主机已回滚，其余主机未被改动
    .hint = 请改正文件后重新运行 `quorate apply`
note-rollback-beside = 新版本在备用端口上运行失败：{ $why }。原版本没有停止过，其余主机未被改动
    .hint = 请改正文件后重新运行 `quorate apply`
note-rollback-stands-in = { $why }。在此期间由备用端口上的新版本（{ $unit }）提供服务；它退出后不会被重启
note-plan-service-spare = { $service } 的本次更新无法使用新的备用端口，因为网关配置在其后才更新。如需使用，请先单独应用 `sparePort` 变更
note-service-no-docker = { $service } 要由 Docker 运行，但此主机没有 Docker。请安装其厂商要求的版本，或去掉 `runtime`：podman 会自动安装
note-rollback-failed = 新版本无法工作：{ $why }。已回滚到原版本，但它也无法工作：{ $error }。其余主机未被改动
    .hint = 请用 `quorate status` 检查两者共同依赖的内容，例如数据库
note-rollback-nothing = { $why }。systemd 会继续重试，在它正常之前网关不会向它转发
    .hint = 请改正文件后重新运行 `quorate apply`
note-container-image-failed = 无法获取镜像 { $image }：{ $error }。没有重启任何服务进程。请检查摘要，以及此主机上是否有归档文件或能否访问镜像仓库
note-container-image-other = 归档文件中没有镜像 { $image }：{ $said }。没有重启任何服务进程。请填写此主机上 `{ $runtime } images --no-trunc` 显示的 ID
note-service-not-reached = 此网关无法连接 { $service } 的任何实例，尽管有实例正常：其客户端会看到维护页面。请检查这些实例前面的防火墙规则；使用 `backendTls` 时，还请检查此网关是否信任其根 CA；若端口变更尚未完成，请运行 `quorate apply`
note-plan-service-port = { $service } 将改用其他端口：从最后一次重启到网关完成切换期间，其客户端会看到维护页面
note-plan-routes-end = 将删除 { $service } 的以下路由：{ $routes }。匹配的请求将转到其他服务或失败
note-plan-service-removed = { $service } 将被停止且不再发布。它的数据和密钥保留；改了名称的服务不会沿用它们
note-plan-tls-names = { $endpoint } 的证书不包含 { $names }：用该名称访问的客户端会拒绝此证书
note-service-page-silent = { $url } 无响应（{ $error }）
note-service-page-status = { $url } 返回 { $status }
note-plan-service-password = 如果 { $service } 使用此账号登录，从密码更改到各实例重启之前，它们新建的数据库连接会被拒绝
note-service-cut-off = 客户端访问不到 { $service }：它们连到 { $hosts } 上的网关，而该网关无法连接它的任何实例
note-once-runs-on = { $service } 运行在 { $host } 上
note-once-nowhere = { $service } 没有在任何主机上正常运行
note-once-no-standby = 此主机不能算作备机：{ $service } 已有半分钟没有在任何主机上正常运行
note-once-no-etcd = { $service } 无法在此主机上运行，因为 etcd 无响应（{ $error }）
note-once-failed = { $service } 在此主机上运行失败，暂时交给其他主机：见 `quorate logs { $service }`
note-once-fencing = 此主机持有 { $service } 的租约，待原主机被隔离后才会启动它。正在等待 { $bricks }：见那里的 `journalctl -u quorate-fence`
note-once-keeper-silent = { $service } 的租约控制器已停止响应：见 `journalctl -u { $unit }`
note-once-address-fails = { $service } 无法在此主机上绑定虚拟 IP（{ $error }），客户端因此无法访问。对此主机运行 `quorate node drain` 可将它移走
note-plan-once-restarts = 单实例服务 { $service } 在 { $host } 上重启期间不可用，其他主机随后更新
note-service-nfs-silent = { $address } 上的 NFS 服务器无响应（{ $error }）
note-export-not-served = nfs-ganesha 无法打开共享存储；原因见上文
note-once-runs-already = { $service } 应为单实例，而 { $unit } 已在此主机上运行：它会与 Quorate 启动的那一个同时写入。请在此主机上运行 `systemctl disable --now { $unit }`
note-once-was-several = { $service } 的服务进程仍在运行，不能直接改为 `once`。请先把它从文件中去掉，在它的所有主机都在线时应用；再把它加回来，并把它的文件放到共享存储上
note-plan-once-ends = { $service } 不再是单实例：它的所有主机将同时运行它，且没有任何机制阻止它们写同一批文件
note-plan-once-leaves = 若 { $service } 正运行在 { $hosts } 上，它会在那里停止并迁移。此刻不在线的主机在 `quorate apply` 更新其配置之前，仍可能接管该服务
note-service-ids-differ = 账号 svc-{ $service } 在各主机上的编号（uid:gid）不同，无法共享文件：{ $ids }。请在该服务的 `run` 下设置 `uid: { $free }` 并运行 `quorate apply`，然后对您为它创建的目录执行 `chown -R { $free }:{ $free }`
note-service-zones-differ = 服务 { $service } 的各主机时区不同，故障转移时其本地时间会跳变：{ $zones }。请为该服务设置 `run.timeZone`
note-service-user-differs = 服务 { $service } 使用共享存储，但其账号 { $user } 的编号（uid:gid）不一致：{ $ids }。请逐台主机停止服务，用 `usermod -u` 和 `groupmod -g` 统一编号，并更改其文件的属主
note-preflight-uid-taken = 服务 { $service } 不能使用 uid 和 gid { $uid }：该编号属于 { $other }。请改用空闲的 `uid: { $free }`
note-plan-once-address = { $service } 重启时将永久释放 { $vip }：请先更新客户端配置
note-plan-export-address = 导出将永久释放 { $vip }：该地址上的挂载会挂起。请先卸载它们；StorageClass 及其卷中也写有该地址
note-service-package-twice = 服务 { $service } 需要从该主机的软件源安装 { $package }，而另一个服务从引擎镜像获取它。请手工安装它并从 { $service } 的 `packages` 中去掉，或不加 `--for` 构建镜像
note-service-packages-unknown = 服务 { $service } 需要的软件包不在此主机的软件包列表中：{ $packages }。请检查名称和软件源；`apt-get update` 可刷新列表
note-service-program-missing = 服务 { $service } 需要 { $program }，但此主机上没有。请安装它，或把它的软件包加入 `run.packages`
note-service-tls-failed = 与 { $address } 的 TLS 握手失败（{ $error }）。{ $cause ->
        [name] 其证书的主题备用名称须包含路由的 `backendTls.serverName`
        [validity] 请续期其证书，或校正本主机的时钟
        [format] 请将其证书重新签发为带主题备用名称的 X.509 第 3 版证书
        [protocol] 它须在此端口提供 TLS 1.3，或使用 ECDHE 的 TLS 1.2；否则请删除 `backendTls`
       *[untrusted] 请把其证书的根 CA 写入 `backendTls.ca`，并让它发送中间证书
    }
note-service-not-http2 = { $address } 不支持 gRPC 所需的 HTTP/2。如果它要求 TLS，请在其路由中添加 `backendTls`
note-service-grpc-not-serving = { $address } 的 gRPC 健康检查服务未报告 SERVING
note-service-grpc-no-status = { $address } 拒绝了对“{ $name }”的 gRPC 健康检查。请检查 `health.grpc` 中的名称；如果服务端未实现 grpc.health.v1.Health，请删除该键
note-source-missing = { $path } 不存在。请创建它，或更正路径；相对路径基于集群文件所在目录
note-source-missing-here = { $path } 不存在。除非该来源已经部署，否则 `apply` 会失败。请创建它，或更正路径；相对路径基于集群文件所在目录
note-source-kept = 本机上不存在 { $path }，各主机将保留已部署的版本
note-source-nowhere = 无法启动 { $service }：本机和可达的主机上都没有其来源 { $path }。请在有该来源的机器上运行 `quorate apply`
note-source-unreadable = 无法读取 { $path }：{ $error }。请检查其权限
note-source-link = { $path } 是符号链接，且未指向来源内部的普通文件。请用副本替换它，例如使用 `cp -rL`
note-source-special = { $path } 是套接字、管道或设备，无法上传。请将它从来源中移除
note-source-name = { $path } 的名称不是 UTF-8，或含有控制字符。请重命名
note-source-too-large = { $path } 超出了单个服务全部来源的上限：{ $entries } 个文件和目录，{ $mib } MiB。请减少上传内容，或改用软件包或容器镜像
note-source-public-key = { $path } 含有私钥，主机上的所有用户都将能读取它。请在 `source` 旁添加 `private: true`
note-source-changes-kind = 无法更新 { $service }：{ $path } 将在文件与目录之间转换，此操作无法回滚。请换一个名称，或先在一次 `quorate apply` 中移除它，再在下一次添加
note-upload-differs = 内容与计划中的版本不同
note-upload-no-peer = 该服务的其他主机均不可达
note-upload-failed = 无法上传 { $path }：{ $why }。此主机上的服务未被更改。请重新运行 `quorate apply`，运行期间不要修改来源
note-upload-unavailable = 无法恢复 { $path }：本机上没有其来源，从其他主机复制也失败了（{ $why }）。请在有该来源的机器上运行 `quorate apply`

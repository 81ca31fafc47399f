component-release = 平台

note-platform-install-lacks = 此文件不能使用 `platform.install`：{ $why }
note-platform-not-installed-by-apply = 集群文件中没有 `platform.install`，因此平台不由 Quorate 管理。请在 `platform` 中添加 `install: {"{}"}`，然后运行 `quorate apply`
note-platform-ready = { $title } { $version } 已可在 { $url } 登录。管理员为 { $user }；查看为其生成的密码：quorate platform password
note-platform-inputs-kept = 本机上没有 { $path }，因此平台的 release 保持不变
note-platform-values-invalid = { $path } 不是有效的 values 文件（第 { $line } 行）。{ $kind ->
        [duplicate-key] { problem-duplicate-key }{ problem-duplicate-key.hint }
        [yaml-syntax] { problem-yaml-syntax }{ problem-yaml-syntax.hint }
        [yaml-alias] { problem-yaml-alias }{ problem-yaml-alias.hint }
        [yaml-limit] { problem-yaml-limit }{ problem-yaml-limit.hint }
        [wrong-type] { problem-wrong-type }
       *[other] 它必须是 YAML 映射。
    }
note-platform-values-misread = { $path }：{ $kind ->
        [values-dots] { misread-values-dots }
        [values-space] { misread-values-space }
       *[values-tag] { misread-values-tag }
    }
note-platform-values-directory = { $path } 是目录。请在 `install.valuesFiles` 中逐个列出 values 文件
note-platform-chart-link = 无法跟随符号链接 { $path }：其目标不存在、不可读或形成循环。请修复或删除该链接，或把它加入 chart 的 .helmignore
note-platform-chart-name = chart { $path } 的名称是 { $name }，而此平台的 chart 名为 { $expected }。除非它是该 chart 的分支版本，否则请更正 `install.chart`
note-platform-chart-large = chart { $path } 超过了 { $mib } MiB。请通过 HTTPS 提供它，并把地址写入 `install.chart`
note-platform-downgrade = 不能把平台从 { $from } 改为更旧的 { $to }：{ $from } 可能已迁移了数据。请把 `platform.version` 改回 { $from }，或恢复升级前的备份：quorate platform restore
note-platform-upgrade-skips = 厂商不支持从 { $from } 直接升级到 { $to }。请把 `platform.version` 设为 { $from } 的下一个次版本并应用，然后依次重复
note-platform-upgrade-unchecked = 平台当前为 { $installed } 版，但本次运行未能检查并备份到 { $version } 的升级。请再次运行 `quorate apply`
note-platform-no-control-host = 无法读取平台的状态，因为没有可达的控制主机。请用 `quorate status` 检查
note-platform-next-pass = 它将在本次运行的后续一轮中执行，届时其他变更均已完成
note-platform-data-moves = 此文件会把平台的 `{ $key }` 从 { $from } 改为 { $to }，平台可能因此丢失数据或与客户端断开。请在 `install.values` 中设置 `{ $key }`：写旧值以保持不变；若数据已在新位置，则写新值
note-platform-administrator-fixed = { $name } 只是管理员的初始密码。请在平台中修改密码
note-platform-unknown = 此程序没有平台 { $platform } 的定义。请使用部署该集群的 Quorate 版本或更新的版本

note-chart-download = 无法下载 { $url }：{ $error }。离线站点请推送由此集群文件创建的离线包；否则请检查 `platform.proxy` 或设置 `install.chart`
note-chart-download-large = 无法下载 { $url }：它超过了 { $mib } MiB。请更正 `install.chart`，或将其设为本地 chart
note-chart-not-listed = { $url } 未列出 chart { $name } 的 { $version } 版。请更正 `platform.version` 或 `install.chart`
note-chart-mismatch = chart { $url } 的 SHA-256 是 { $actual }，而不是 { $expected }。请获取原始压缩包；若信任这一份，请设置 `install.sha256`
note-chart-pin-mismatch = chart { $url } 的 SHA-256 是 { $actual }，但集群文件中的 `platform.install.sha256` 是 { $expected }。请获取原始压缩包；若信任这一份，请更正该配置项
note-chart-unverified = 无法校验 chart { $url }，因为它没有发布校验和。若信任它，请把 `install.sha256` 设为 { $sha256 }
note-chart-invalid = { $url } 不是 Helm chart：{ $error }。请重新获取 chart，或更正其位置：集群文件中的 `install.chart`，或离线包清单中的 `platform.chart`
note-chart-files-large = { $url } 中的文件超过了 { $mib } MiB。请使用只包含该 chart 的压缩包
note-chart-version = chart { $url } 的版本是 { $actual }，但 `platform.version` 是 { $expected }。平台的镜像由 chart 决定，因此请使用 { $expected } 版的 chart，或修改 `platform.version`
note-chart-replaced = 已安装版本的 chart 与上次发布时的文件不同。若信任它，请把 `install.sha256` 设为 { $sha256 }
note-chart-output = chart 渲染结果的第 { $line } 行不属于有效的 Kubernetes 对象。请用 `helm template` 检查 chart 及其 values
note-chart-patch-no-kind = chart 没有渲染出类型为 { $kind } 的对象。现有类型：{ $kinds }。请更正集群文件中 `install.patches` 下的 `kind`
note-chart-patch-no-name = chart 没有渲染出名为 { $name } 的 { $kind }。该类型的现有对象：{ $names }。请更正集群文件中 `install.patches` 下的 `name`

note-release-refused = 平台未被改动：{ $why }
note-release-failed = 平台发布失败：{ $why }。没有回滚或卸载任何内容。请排除原因后再次运行 `quorate apply`；要撤销升级，请运行 `quorate platform restore`
note-release-interrupted = 平台发布在此主机上被中断。运行 `quorate apply` 可继续。日志：journalctl -u { $unit }
note-platform-helm = `helm { $command }` 失败：{ $said }
note-platform-kubectl = `kubectl { $command }` 失败：{ $said }
note-platform-data-differs = 此次发布会改变 `{ $key }`，平台可能因此丢失数据或客户端。请在 `install.values` 中设置它：要保持不变，设为 `helm -n { $namespace } get values --all { $release }` 显示的值；如果数据已在新位置，设为新值
note-platform-adoption = 现有 release 的 `{ $key }` 与 Quorate 将要设置的不同，平台可能因此丢失数据或与客户端断开。请把 `helm -n { $namespace } get values --all { $release }` 显示的值写入 `install.values`，或先迁移数据
note-platform-helm-busy = Helm release 处于 { $status } 状态，且该操作不是 Quorate 发起的。请等待它结束；安装或升级超过 { $minutes } 分钟即视为已放弃
note-platform-helm-record = 无法读取 Helm 的 Secret { $name }。请用 `helm history` 检查
note-platform-record = 无法读取 Secret kube-system/{ $name }。请删除它，`quorate apply` 会重新接管该 release
note-platform-timeout = { $seconds } 秒（`install.timeoutSeconds`）后仍未就绪：{ $why }
note-platform-workload = { $workload } 的 { $wanted } 个 Pod 中有 { $ready } 个已更新并就绪
note-platform-workload-pod = { $why }（{ $pod }：{ $reason }）
note-platform-no-response = { $url } 没有响应：{ $error }
note-platform-response = { $url } 返回了状态码 { $status }

note-platform-stage-lock = { $host } 上有另一个发布正在运行
note-platform-stage-chart = 正在下载 chart
note-platform-stage-image = 正在拉取镜像（{ $image }）
note-platform-stage-helm = Helm 正在运行

note-platform-cloudpods-old = Cloudpods { $version } 无法通过 chart 安装。请把 `platform.version` 设为 3.11 或更高，或删除 `platform.install`
note-platform-cloudpods-pending = Cloudpods 的 operator 尚未配置好 { $object }。查看其日志：kubectl -n onecloud logs deployment/default-cloudpods-operator

note-platform-rancher2-old = `apply` 只能安装 Rancher { $oldest } 或更高版本。请提高 `platform.version`，或删除 `install` 并使用 `quorate handover`
note-platform-rancher2-images = 此版本的 Quorate 不知道 Rancher { $version } 会启动哪些镜像，离线包会缺少它们。请把该版本 rancher-images.txt 中 { $names } 的条目复制到列表 `install.values.quorateImages`
note-platform-rancher2-awaited = Rancher 尚未准备好 { $what }。若持续如此，请运行：kubectl -n cattle-system logs -l app=rancher
note-platform-rancher2-response = { $url } 的响应不是来自 Rancher 的 API。请检查该地址是否指向 Rancher

note-platform-login-unchecked = 该主机没有近期的平台登录结果。请查看 `journalctl -u quorate-kube-keeper`，并运行 `quorate apply`
note-platform-login-not-installed = 平台尚未安装。请运行 `quorate apply`
note-platform-login-pending = 平台登录尚未完成
note-platform-login-starting = 处理登录的 Pod { $pod } 正在启动
note-platform-login-unready = 处理登录的 Pod { $pod } 一直未就绪。查看原因：kubectl -n { $namespace } describe pod { $pod }
note-platform-login-unsteady = 最近一次登录平台失败：{ $why }
note-platform-login-failed = 无法登录平台：{ $why }。其 Pod 可能仍在启动，请用 `kubectl -n { $namespace } get pods` 检查
note-platform-login-down = 平台已有 { $minutes } 分钟无法登录：{ $why }。请检查 `kubectl -n { $namespace } get pods`
note-platform-logins-holder = 持有平台地址的 { $hosts } 上登录失败
note-platform-logins-unsteady = 部分登录失败或缓慢，或处理登录的 Pod 未就绪
note-platform-single-parts = { $title } 的以下部分只有一个实例：{ $parts }。其所在主机故障时，它们会中断，直到 Kubernetes 在其他主机上重启它们或该主机恢复。`quorate status` 会显示它们所在的主机

note-rainbond-install-version = 对于 Rainbond 的这个系列，Quorate 只安装 { $oldest } 及更高版本，而文件中指定的是 { $version }。请提高 `platform.version`，或删除 `install` 并改用 `quorate handover`
note-rainbond-install-storage = Rainbond 5.17 需要支持 ReadWriteMany 的存储类。请设置 `platform.storageClass`，或在 `install.values` 的 `Cluster.RWX.config.storageClassName` 中指定已有的存储类
note-rainbond-upgrade-major = Rainbond 无法从 { $from } 原地升级到 { $to }。请把 `platform.version` 改回 { $from }。在新集群上安装 { $to }，再通过导出和导入迁移应用
note-rainbond-component-pending = Rainbond 的 operator 尚未完成 { $component } 的部署。查看其状态：kubectl -n rbd-system describe rbdcomponents
note-rainbond-console-refused = Rainbond 控制台拒绝了 { $url }：{ $message }。查看其日志：kubectl -n rbd-system logs deployment/rbd-app-ui
note-rainbond-accounts-missing = Rainbond 控制台未确认账号已存在。查看其日志：kubectl -n rbd-system logs deployment/rbd-app-ui

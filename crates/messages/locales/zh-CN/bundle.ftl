# 离线包，以及火种节点的命令。
bundle-summary = { $name }，创建于 { $made }：镜像 { $images } 个，chart { $charts } 个，文件 { $files } 个，软件包 { $packages } 个；{ $size }
bundle-partial = 此增量离线包省略了 { $size } 内容，站点必须已通过基础离线包获得这些内容。
bundle-signer = 如需信任此离线包，请在集群文件的 `bootstrap` 下添加：
bundle-signer-unchecked = 这不能证明离线包的来源。请把下面的签名者与构建机上的签名者核对，或使用 --signer：
bundle-signer-matches = 签名者与 --signer 一致
bundle-verified = 签名正确，全部 { $size } 内容无误
bundle-difference = 新增 { $added } 项，变更 { $changed } 项，移除 { $removed } 项；新内容 { $size }
note-recipe-unreadable = 无法读取 { $path }：{ $error }。它是离线包内容的清单；示例见 docs/zh-CN/get-started/bootstrap.md
note-bundle-new-key = 已生成新的签名密钥：{ $path }。请备份该密钥：集群只接受同一密钥签名的离线包
note-bundle-item = { $item }：{ $why }
note-bundle-incomplete = 没有生成离线包，因为有 { $count } 项未能加入。其余内容保留在 { $work }：请解决上述错误后重新运行此命令
note-bundle-exists = { $path } 已存在，未作改动。请用 --output 指定别的文件
note-bundle-busy = 另一个进程正在创建 { $path }。请等它结束
note-bundle-unreadable = 无法读取 { $path }：{ $error }
note-bundle-unwritable = 无法写入离线包：{ $error }。已取得的内容保留在它旁边；排除问题后重新运行此命令
note-bundle-refused = { $path } 被拒绝：{ $why }
note-bundle-none = 它不是 `quorate bundle create` 创建的离线包。若途中被压缩过，请先解压；若有多个分卷，请指定第一个
note-bundle-cut-off = 它在 { $file } 处被截断或损坏，或缺少该分卷。请连同全部分卷重新复制
note-bundle-stray = 包含非预期的条目 `{ $name }`：该归档不是离线包，或已被修改
note-bundle-tampered = 它的索引与签名不符。签名之后它被改动或损坏了；请向提供方重新索取
note-bundle-other-signer = 它的签名密钥不是受信任的那一把。只有在您信任该密钥持有者时，才把它写为 `bootstrap.signer` 并应用文件：{ $signer }
note-bundle-damaged = 离线包中 { $names } 的内容与索引不符。它被改动或损坏了；请重新复制
note-bundle-too-large = 一个离线包最多有 { $most } 个镜像和文件，每个 manifest 不超过 4 MiB。请把大量小文件打成一个归档
note-bundle-name-refused = `{ $name }` 不能用作火种节点上的名称。路径须为 UTF-8，不含 `..`、空段和反斜杠；镜像和 chart 的名称须为小写
note-bundle-twice = 清单中另有一项也叫 { $name }，或它的上级目录已是文件。请用 `as` 给其中一项改名
note-bundle-image-name = 镜像引用无效。请按 `docker pull` 的写法，用小写且不带 https://，例如 registry.example.com/team/web:1.4
note-bundle-manifest = 不支持的 manifest 格式：应为 OCI 或 Docker schema 2（{ $error }）
note-bundle-foreign = manifest 引用了外部 URL { $url }，离线环境无法使用
note-bundle-no-platform = 它只有 { $has } 的版本，没有 { $platforms } 的。请检查清单中的 `platforms`
note-bundle-bad-platform = `platforms` 中的 `{ $platform }` 不是已知的平台。每项请只写一个平台，例如 `[x86_64, aarch64]` 或 `[linux/amd64, linux/arm64]`
note-bundle-lacks-architecture = 离线包中的{ $content ->
        [kubernetes] {" "}Kubernetes 二进制文件
        [packages] {" "}Debian 软件包
       *[images] 容器镜像
    }只适用于 { $has }，不适用于 { $hosts }（{ $needs } 架构）。请创建并推送包含两种架构的离线包：`quorate bundle create --arch { $has } --arch { $needs }`
note-bundle-no-layout = 它不是 OCI 镜像布局，或被压缩过。`docker save` 从第 25 版起输出这种格式；更早的归档可用 `skopeo copy docker-archive:旧文件 oci-archive:新文件` 转换
note-bundle-which-image = `as` 没有指向其中任何一个镜像；其中有 { $names }
note-bundle-download = 下载失败：{ $error }
note-bundle-download-tls = TLS 握手失败：{ $error }。{ $cause ->
        [name] 证书的主题备用名称（SAN）必须包含服务器的名称或地址
        [validity] 请更新服务器证书，或校正本机时钟
        [format] 请以 X.509 第 3 版格式重新签发服务器证书，并包含主题备用名称（SAN）
        [protocol] 服务器必须支持 TLS 1.2 或更高版本。不用 TLS 的镜像仓库请写在 `plainHttp` 下
       *[untrusted] 请把 `authorities` 设为含有该服务器证书或其 CA 证书的 PEM 文件
    }
note-bundle-url = URL 无效：{ $error }。用户名和密码中的特殊字符需要百分号编码，例如 / 写作 %2F
note-bundle-retrying = { $server } 返回 HTTP { $status }；{ $seconds } 秒后重试
note-bundle-rate-limited = { $server } 的请求配额已用完（HTTP 429）。请{ $minutes ->
        [unknown] 稍后
       *[other] 在 { $minutes } 分钟后
    }再次运行此命令以获取其余内容。对于镜像仓库，也可以运行 `docker login` 或设置 `registryMirrors`
note-bundle-mirror = `registryMirrors` 中 `{ $registry }` 的条目无效。请写成 `registry.example.com: https://mirror.example.com` 的形式，不含密码；请用 `docker login` 登录加速地址
note-bundle-mirror-failed = 改用 { $registry }，因为加速地址 { $mirror } 失败：{ $why }
note-bundle-helm-config = 无法读取 { $path }，因此不使用 Helm 保存的账号。请用 `helm repo list` 检查该文件
note-bundle-chart-denied = { $server } 拒绝访问（HTTP { $status }）。{ $account ->
        [yes] 请检查 URL 中的账号，或用 `helm repo add --force-update` 更新。账号只发送给与仓库协议、主机和端口都相同的地址
       *[no] 请用 `helm repo add NAME URL --username USER` 保存账号
    }
note-bundle-download-status = 服务器返回状态码 { $status }{ $status ->
        [404] （未找到）
       *[other] {""}
    }
note-bundle-download-long = 服务器发来的内容超过了允许的 { $most } 字节
note-bundle-denied = { $registry } 不允许{ $account ->
        [yes] 已保存的账号
       *[no] 匿名用户
    }获取它，或没有这个镜像。请检查名称，并用 `docker login` 或 `podman login` 登录；不会调用凭据助手
note-bundle-digest = 摘要不匹配：应为 { $expected }，实际为 { $found }
note-bundle-sha256 = 请将 `sha256` 设为 `sha256sum` 的输出，否则无法校验未使用 TLS 的下载
note-bundle-no-file = { $path } 是设备、循环链接，或带有 `sha256` 的目录
note-bundle-own-key = { $path } 是给离线包签名的密钥，放进去后每台主机都能取到。请指定不含它的目录
note-bundle-no-chart = 它不是打包好的 chart，也不是 chart 仓库（{ $error }）。可用 `helm package` 打包
note-bundle-chart-bursts = chart 解压后超过 Helm 的 { $mib } MiB 上限
note-bundle-chart-unlisted = { $versions ->
        [none] 仓库里没有这个名称的 chart
       *[other] 仓库里没有这个版本，只有 { $versions }
    }
note-bundle-chart-keys = chart 的 `from` 是 .tgz 文件或它的地址；或是一个仓库（https://、oci://），同时写 `name` 和 `version`
note-bundle-needs-linux = 含有 `{ $key }` 的清单需要只能在 Linux 上运行的程序。请在 Debian 上创建此离线包，之后可以从本机推送
note-bundle-apt = apt 报告：{ $said }
bundle-signer-trusted = 集群文件已信任此离线包的密钥：
note-bundle-signer-written = 已在 { $path } 中写入 `bootstrap.signer`。请把此版本的文件带到站点。
note-bundle-signer-unwritten = 无法编辑 { $path }：文件已被修改，或格式特殊。请把 `bootstrap.signer` 设为以下值后重试：{ $signer }
note-bundle-cluster-signer = { $path } 中的 `bootstrap.signer` 与密钥 { $key } 不匹配，集群会拒绝此离线包。请用 --key 指定该集群的密钥。新集群请设置 `signer: pending`
note-bootstrap-signer-pending = `bootstrap.signer` 仍为 `pending`。请对此集群文件运行 `quorate bundle create` 以写入签名者，或从 `quorate bundle inspect` 的输出中复制
note-bundle-without-engines = 离线包中没有引擎镜像，因此首次 `apply` 时主机需要自己的软件源。如果没有，请运行 `quorate engines build --for { $path }`，并在该文件中添加 `engines: quorate-engines.img`
note-bundle-platform-unused = 已忽略清单中的 `platform`，因为它需要 `cluster` 指定一个带有 `platform.install` 的集群文件。指定架构请使用 `platforms`
note-bundle-platform-plain = 无法校验通过 http:// 下载的 Helm 和 chart。请在清单的 `platform` 下使用 HTTPS 地址或本地路径
note-bundle-platform-chart-unreadable = 无法读取 chart 压缩包 { $path }：{ $error }。请把清单中的 `platform.chart` 设为 .tgz 文件；相对路径基于清单所在目录。要使用 chart 目录，请改为在集群文件中设置 `platform.install.chart`
note-bundle-helm-unusable = 无法在本机运行 Helm：{ $error }。Helm 会解压到新离线包所在的目录或 Quorate 的状态目录，该文件系统必须可写且允许运行程序
note-bundle-helm-failed = Helm 无法渲染 chart：{ $said }。请检查集群文件中 `platform.install` 下的 `values` 和 `valuesFiles`
note-bundle-lacks-platform = 离线包缺少 { $platform } 所需的内容：{ $names }。请用 `quorate bundle create` 从此集群文件制作新的离线包
note-bundle-platform-unmirrored = { $platform } 使用来自 { $registries } 的镜像，但节点不会从火种节点拉取它们。请在集群文件中把 { $registries } 加入 `bootstrap.mirrors`
note-bundle-platform-unrendered = 无法检查当前配置是否需要离线包中没有的镜像：本机缺少适用于 { $machine } 的 Helm、chart 或某个 values 文件。控制主机会在安装平台之前检查。要加入适用于本机的 Helm，请在清单的 `platform.helmFor` 中列出本机类型
note-bootstrap-drops-platform = 火种节点将不再提供 { $title } { $versions } 的 chart 和镜像。该版本运行期间，其 Pod 无法在缺少镜像的节点上启动；恢复到该版本也需要这些内容。要保留上一版本，请在制作离线包时用 `--from` 指定火种节点当前提供的离线包
note-bootstrap-pushing = 正在推送 { $bundle }，内容版本为 { $number }
note-bootstrap-again = { $bundle } 已是内容版本 { $number }，仅发送缺失的内容
bootstrap-question = 被移除的内容将无法再获取。继续吗？[y/N]
bootstrap-lacks = 向 { $host } 发送 { $size }
note-bootstrap-checking = 正在检查 { $host } 的全部内容
bootstrap-primary = 主火种节点
bootstrap-standby = 备用火种节点
bootstrap-is-active = 服务中
bootstrap-is-ready = 就绪
bootstrap-is-unready = 未就绪
bootstrap-is-away = 无法连接
bootstrap-uploaded = 已上传的 manifest：{ $count } 个（{ $size }）
bootstrap-no-uploads = 没有上传的内容。
note-bootstrap-hides = 这些已上传的 tag 将改为指向离线包中的镜像：{ $names }。上传的镜像仍以摘要保留。
note-bootstrap-without-uploads = { $host } 将在缺少部分上传内容的情况下提供服务，其标签可能已过时。请在火种节点恢复健康后重新上传这些镜像。若拥有这些内容的主机恢复，它们会被自动复制。
uploads-column-image = 镜像
uploads-column-tags = TAG
uploads-column-size = 大小
uploads-column-time = 上传时间
uploads-how-to-delete = `skopeo delete docker://{ $service }/镜像` 可删除一个镜像及其 tag。
bootstrap-has = 内容版本 { $number }：{ $bundle }，推送于 { $pushed }
bootstrap-served = https://{ $name } 能为 { $tried } 台主机中的 { $served } 台提供内容
note-bootstrap-none = 这个集群没有火种节点。请参照 examples/offline.yaml 在文件中添加 `bootstrap`，然后应用
note-bootstrap-not-applied = 文件中的 `bootstrap.signer` 尚未应用，各主机会拒绝离线包里的软件包。请先运行 `quorate apply`
note-bootstrap-no-member = { $host } 不是火种节点；火种节点是 { $hosts }
note-bootstrap-no-standby = 只有一台火种节点，没有备用火种节点。请给第二台主机加上角色 bootstrap，然后运行 `quorate apply`
note-bootstrap-dns-secret = `bootstrap.dns.server.secretFrom` 给出的不是 Base64。它应是 `tsig-keygen` 生成的密钥中 `secret` 后引号内的文本
note-bootstrap-unseen = 无法连接：{ $why }
note-bootstrap-away = 无法推送：无法连接 { $host }（{ $why }）。请恢复该主机{ $other ->
        [none] {""}
       *[other] ，或用 --only { $other } 跳过它
    }
note-bootstrap-older = 无法推送：{ $bundle } 比正在提供的 { $served } 创建得更早。`quorate bootstrap rollback` 可回滚到上一版本；若确实要这个离线包，请加上 --allow-older
note-bootstrap-not-newest = 无法推送：可达的主机均没有最新内容版本 { $newest }，且此离线包不比它们的现有内容更新。请推送最新的离线包，或加上 --allow-older
note-bootstrap-no-way-back = 火种节点上没有可回滚的历史版本。请加上 --allow-older 推送您要的离线包
note-bootstrap-upgrade-nowhere = 无法推送：没有一台主机能通过 { $name } 访问到主火种节点 { $primary }，推送之后无从验证。`quorate bootstrap status` 会说明原因；加上 --only { $primary } 仍可推送
note-bootstrap-upgrade-on-standby = 无法推送：端点指向备用火种节点 { $standby }。请先运行 `quorate bootstrap failback`；若主火种节点无法提供服务，请加上 --only { $standby }
note-bootstrap-left-out = 火种节点和此离线包均不含 { $names }。请先推送基础离线包，或推送全量离线包
note-bootstrap-declined = 更新未得到确认；它会使各主机无法再获取 { $names }
note-bootstrap-push-stopped = 推送已中止，火种节点仍提供原来的内容。已传到的部分会保留：请重新运行此命令
note-bootstrap-half-flipped = 新内容版本已生效，但尚未在两台主机上均得到确认。另一台主机会自动同步，请查看 `quorate bootstrap status`
note-bootstrap-not-switched = 无法将火种节点端点切换到 { $host }：{ $why }
note-bootstrap-switch-by-hand = { $host } 已就绪，但需要手动切换端点。请在您的 DNS 或负载均衡器中把 { $name } 指向 { $address }，TTL 不超过 30 秒；然后运行 `quorate bootstrap status`
note-bootstrap-switch-unseen = 无法确认所有主机上的火种节点端点均已指向 { $host }。请用 `quorate bootstrap status` 查看当前指向，用 `quorate status` 排查原因
note-bundle-no-place = 输出路径 { $path } 无效。请用 --output 指定已有目录下的文件，例如 site.tar
note-bundle-former-signer = --from 指定的离线包由另一把密钥签名，它的站点会拒绝这一个。请用 --key 指定那把密钥，或创建完整的离线包
note-bundle-two-signers = 两者由不同的密钥签名；一个集群只接受其中一把密钥的离线包
note-bundle-no-signer = --signer 的值是 `quorate bundle create` 输出的那 128 个字符
note-bundle-of-nothing = 清单里没有任何内容，离线包将是空的
note-bundle-empty-directory = { $path } 是空的。它的磁盘挂载了吗？
note-bootstrap-brought-back = 已把火种节点端点从备用节点切换到主节点。
note-bootstrap-drained = 它已被排空或正在维护。请先运行 `quorate node undrain { $host }`

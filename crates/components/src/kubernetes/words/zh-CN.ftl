component-containerd = containerd
component-kube-balancer = kubelet 的负载均衡器
component-kubernetes = Kubernetes 控制平面
component-kubelet = kubelet
component-kube-addons = Kubernetes 插件
component-kube-etcd = Kubernetes etcd
component-kube-etcd-proxy = Kubernetes etcd 的 grpc-proxy
watch-kube-etcd-disk-filling = { watch-disk-filling }
watch-kube-etcd-disk-full = { watch-disk-full }
watch-kubernetes-certificate = 某个 API 服务器的证书将在 60 天内到期且尚未更新：请在该控制平面节点上查看 `journalctl -u quorate-kube-keeper`，并运行 `quorate apply`
note-kube-etcd = 在 Kubernetes etcd 中，{ $said }
note-kubernetes-lacks = 无法按当前配置部署 Kubernetes：{ kubernetes-needs }
note-kubernetes-none = 此集群没有由 Quorate 部署的 Kubernetes：需要 `platform: {"{"} kind: kubernetes, version: … {"}"}`、名为 `control` 的端点，并运行 `quorate apply`
note-kubernetes-foreign = 此主机上有一个并非 Quorate 部署的 Kubernetes（{ $path }），Quorate 不会接管它。请换一台主机，或用它自己的工具（如 `kubeadm reset`）将其移除
note-kubernetes-fixed = Kubernetes 正以 { $key } { $was } 运行，此项不能更改：证书、Pod 和服务都在使用它。请在文件中改回原值
note-kubernetes-proxy-goes-first = etcd 的 grpc-proxy 占用着工作节点的 2379 端口，必须先移除它才能换用另一种代理。请先用 `etcdProxy: false` 执行一次 apply
note-kubernetes-proxy-beside-etcd = 此工作节点上运行着不属于集群的 etcd.service。使用 `etcdProxy: grpc` 后它将无法再次启动。如果不再使用，请在该主机上运行 `systemctl disable --now etcd`；否则请写 `etcdProxy: true`
note-preflight-kubernetes-mirror-unused = { $registry } 已使用火种节点作为镜像源，因此 `registryMirrors` 中的这一项不会生效。请删除该项
note-kubernetes-bundle-unmirrored = 离线包中有来自 { $registries } 的镜像，但节点不会按原名称从火种节点拉取它们。如果无法访问这些镜像仓库，使用原名称的 Pod 将无法启动。请在集群文件中把 { $registries } 加入 `bootstrap.mirrors`
note-kubernetes-node-stays = { $host } 是 Kubernetes 的节点，而文件中它既没有 control 也没有 compute 角色：其 Pod 会未经排空就被终止。请恢复该角色，运行 `quorate node remove { $host }`，然后重新添加这台主机
note-kubernetes-etcd-old = Kubernetes { $version } 需要 etcd { $oldest } 或更高版本，而此主机将运行 { $has }。请在 `platform.upstream.etcd` 中指定更新的版本。使用 `etcd: shared` 时，请提供带有更新 etcd-server 的软件源或引擎镜像（Debian 13 中有；运行中的集群随后执行 `quorate upgrade`）
note-kubernetes-etcd-path = 无法将 Kubernetes etcd 从 { $from } 改为 { $to }：{ $why ->
        [back] 较旧的次版本无法读取它的数据。请将 `platform.upstream.etcd` 设为 { $from } 或更高版本
        [jump] 不能跳过次版本。请先将 `platform.upstream.etcd` 设为下一个次版本并应用
        [patch] 只有从 { $first } 起才能安全升级。请先将 `platform.upstream.etcd` 设为该版本或更新的补丁版本并应用
       *[absent] 升级次版本时所有成员都必须可达。请先让 { $hosts } 上线，或替换它
    }
note-plan-kubernetes-etcd-version = Kubernetes etcd 将从 { $from } 变为 { $to }，逐个成员进行。{ $minor ->
        [yes] 在最后一个成员升级之前可以改回版本；此后回退需要新集群和升级前的快照（`quorate snapshot save --kubernetes`）
       *[no] 数据格式不变
    }
note-plan-kubernetes-containerd-version = containerd 将从 { $from } 变为 { $to }，逐个节点进行。Pod 继续使用当前的 shim 运行。{ $supported ->
        [yes] Pod 重建后使用新的 shim
       *[no] containerd 项目未测试这一跨度：建议每次只升级一个次版本，或在完成后用 `quorate node reboot` 逐台重启节点
    }
note-kubernetes-containerd-back = 无法将 containerd 从 { $from } 降级到 { $to }：它可能无法读取现有数据。请将 `platform.upstream.containerd` 设为 { $from } 或更高版本
note-kubernetes-containerd-unsupported = containerd 项目不支持 containerd { $has } 与 Kubernetes { $version } 搭配使用。请将 `platform.upstream.containerd` 设为受支持的版本：{ $supported }
note-kubernetes-upstream-stays = 此主机使用上游发布的 { $project } { $version }，不能改回软件包中的版本。请恢复 `platform.upstream` 下的 `{ $project }`
note-kubernetes-upstream-unfetched = 无法安装 { $from }（{ $error }）；运行中的组件不受影响。若使用火种节点，请推送一个在 `upstream` 下列出此版本的离线包；否则请检查集群文件中的 `platform.upstream`
note-kubernetes-registry-ca = { $path } 不含有效的 PEM 证书。请将 `caFile` 设为签发镜像仓库证书的 CA 的证书
note-preflight-kubernetes-registry-plain = { $registry } 的密码通过明文 HTTP 发送，网络上的任何人都能读到。请使用 HTTPS，必要时设置 `caFile`
note-bundle-upstream-version = 这不是完整的版本号。请写三个数字，例如 2.1.9
note-bundle-upstream-unlisted = 该版本的校验和文件中没有 { $file }。请检查清单中的版本、`platforms` 和 `from`
note-kubernetes-containerd-newer = 此主机上是 containerd { $has }，镜像中的 { $comes } 将取代它，且可能无法读取它的数据。构建镜像时不加 `--for` 可保留主机自己的版本；加 `--release trixie` 则镜像带有 containerd 1.7
note-kubernetes-containerd = Kubernetes { $version } 需要 containerd { $needs }，而此主机已有或将要安装的是 { $has }：它的 kubelet 将无法启动。请在 `platform.upstream` 中选择兼容的 containerd，或改用其他版本的 Kubernetes
note-kubernetes-skew = Kubernetes 现在不能变更到 { $version }：{ $why ->
    [back] 所有控制平面节点都已运行 1.{ $runs } 或更高版本，数据无法回退到更早的次版本。请改回 1.{ $runs }；或参见 docs/zh-CN/deploy/kubernetes.md 中的“回退升级”
    [jump] 有控制平面节点运行 1.{ $runs }，次版本不能跳过。请先应用 1.{ $next } 的某个版本
    [absent] { $hosts } 恢复后，其 API 服务器会比各 kubelet 旧。请先恢复它，或在文件中写回原版本后替换它
    [new] { $hosts } 会在其他控制平面节点仍运行 1.{ $runs } 时加入。请先以原版本添加它，然后再升级
   *[kubelets] { $hosts } 上的 kubelet 对该版本而言过旧或过新。请用 `quorate apply` 把该节点升到当前版本，或将其移除
}
note-plan-kubernetes-version = Kubernetes 将从 { $from } 变更到 { $to }：先逐台变更控制平面节点，再变更 kubelet。{ $drains ->
    [yes] 每个节点会先被排空，最多等待干扰预算 { $seconds } 秒。最后一台控制平面节点变更之前，还可以把文件改回原来的版本；此后要回退，只能重建集群并使用升级前的快照：`quorate snapshot save --kubernetes`
   *[no] Pod 不受影响
}
note-kubernetes-swap = 此主机启用了交换空间。kubelet 仍会运行，但 Pod 可能被换出，导致内存限制不可靠：请执行 `swapoff -a`，并从 /etc/fstab 中删除
note-kubernetes-secret-stays = { $name } 属于 Kubernetes PKI，无法单独轮换。请用 `quorate secret rotate --authorities` 轮换所有 CA，或用 `--encryption-key` 轮换加密密钥
note-kubernetes-pod-crashed = { $pod } 启动时退出：{ $said }
note-kubernetes-mount-missing = `mounts` 中的 { $path } 在此节点上不存在。请在每台控制平面节点上创建它，然后再次运行 `quorate apply`
note-rollback-control-plane = { $why }。已恢复之前的控制平面配置，此节点已重新就绪。请修正集群文件，然后再次运行 `quorate apply`
note-rollback-control-plane-failed = { $why }。已恢复之前的控制平面配置，但此节点仍未就绪：{ $error }。请查看 `journalctl -u kubelet` 和 /var/log/pods，然后再次运行 `quorate apply`
note-plan-kubernetes-secure-defaults = Kubernetes 将启用安全默认设置：静态加密 Secret，关闭性能分析，写入审计日志（除非已禁用）；从 1.32 起，匿名客户端只能访问健康检查端点。控制平面滚动重启两次，之后重写所有 Secret 并整理 etcd 碎片。已有快照中的 Secret 仍是明文。参见 docs/zh-CN/deploy/kubernetes-security.md
note-plan-kubernetes-encryption = 部分 Kubernetes Secret 尚未使用当前密钥加密。本次运行会按需滚动重启控制平面，重写所有 Secret 并整理 etcd 碎片
note-plan-kubernetes-encryption-waits = { $hosts } 不可达，暂时无法使用当前密钥加密 Kubernetes Secret。请恢复或替换该主机，然后再次运行 `quorate apply`
note-kubernetes-key-missing = { $path } 中缺少加密密钥。请运行 `quorate apply`，不要指定主机或组件
note-kubernetes-secret-not-rewritten = 无法使用当前密钥重写某个 Secret：{ $why }。所有 Secret 仍可读取。如果是准入 Webhook 拒绝了更新，请修复或绕过该 Webhook，然后再次运行 `quorate apply`
note-kubernetes-purge-failed = 无法对 etcd 成员 { $member } 执行压缩和碎片整理（{ $error }），其中仍有 Secret 的旧版本。请用 `quorate status` 确认所有成员都在运行，然后再次运行 `quorate apply`
note-kubernetes-key-rotation = 控制平面将滚动重启三次。所有 Secret 都会被重写，每个 etcd 成员在碎片整理期间会暂停。此后，恢复之前的快照必须使用它的 `.pki` 文件。
note-kubernetes-key-rotation-resumes = 本次只完成被中断的轮换，不生成新密钥。Secret 会按需重写，控制平面将滚动重启以删除旧密钥。此后，恢复之前的快照必须使用它的 `.pki` 文件。如果新密钥也可能已泄露，请在完成后再运行一次该命令。
note-kubernetes-key-needs-all = 有主机不可达，无法轮换加密密钥。请恢复或替换这些主机后重试
note-kubernetes-key-rotation-unfinished = 加密密钥的轮换尚未完成。旧密钥已保留，所有 Secret 仍可读取。请再次运行 `quorate secret rotate --encryption-key`
note-kubernetes-key-rotated = Kubernetes 加密密钥已轮换。请创建新的快照，并保留之前快照的 `.pki` 文件。
note-kubernetes-snapshot-keys-missing = 无法恢复此快照：集群和 { $path } 中都没有加密其 Secret 的密钥（{ $keys }）。请把与快照一起保存的 `.pki` 文件放到该路径
note-kubernetes-waited = 在 { $seconds } 秒内未完成：{ $why }
note-kubernetes-certificate = 此主机访问 Kubernetes 的证书无法使用（{ $error }）：请运行 `quorate apply` 重新生成
note-kubernetes-silent = { $address } 上没有 API 服务器响应（{ $error }）；请在控制平面节点上查看 `journalctl -u kubelet` 和 /var/log/pods/kube-system_kube-apiserver-*，并运行 `quorate apply`
note-kubernetes-refuses = { $address } 上的 API 服务器对 { $path } 返回 { $status }：{ $said }；请查看 `quorate status` 以及控制平面节点上的 /var/log/pods/kube-system_kube-apiserver-*
note-kubernetes-unhealthy = { $program } 不健康（{ $said }），此控制平面节点无法接替其他控制平面节点；请查看 /var/log/pods 下的日志
note-kubernetes-unregistered = Kubernetes 中没有节点 { $node }；请在该主机上查看 `journalctl -u kubelet`。被删除的节点会在其 kubelet 重启后重新注册
note-kubernetes-not-joined = 本主机无法通过端点 { $endpoint } 加入 Kubernetes，而它的 Pod 访问任何 Service 都需要该端点。它的 kubelet 没有启动；已在运行的节点不受影响。请确认该主机能访问此地址和端口，然后再次运行 `quorate apply`。原因：{ $why }
note-kubernetes-unreported = { $node } 的 kubelet 尚未向 Kubernetes 上报；请在该主机上查看 `journalctl -u kubelet`，然后再次运行 `quorate apply`
note-kubernetes-master-missing = 此节点尚未部署控制平面：请不带选择条件运行 `quorate apply`
note-kubernetes-not-ready = 节点 { $node } 未就绪，不会分配到 Pod（{ $said }）；请在该主机上查看 `journalctl -u kubelet`，并确认网络插件在运行
note-kubernetes-plugin-pod-failing = { $node } 上的网络插件未就绪，且使用主机网络的 Pod { $namespace }/{ $pod } 无法启动（{ $reason }）。请查看 `kubectl -n { $namespace } describe pod { $pod }`。如需从离线包拉取镜像，请把其镜像仓库加入 `bootstrap.mirrors`
note-kubernetes-kubelets = { $hosts } 上运行 kubelet { $version }
note-kubernetes-kubelets-unknown = 无法从 Kubernetes API 读取 { $hosts } 的 kubelet 版本
note-kubelet-settings-with-version = 不能在一次运行中同时修改 `kubelet` 和 Kubernetes 版本：错误的设置将无法回滚。请先应用其中一项变更，再应用另一项
note-kubelet-starting = kubelet 刚刚启动，需要保持健康数秒。如果一直如此，请检查 `journalctl -u kubelet`
note-plan-kubelet-certificates = { $hosts } 上的 kubelet 将获得由 Kubernetes CA 签发的服务端证书。各 kubelet 逐台重启两次，Pod 照常运行。所有节点都获得证书后，API server 开始验证这些证书
note-plan-kubelet-verification-postponed = API server 暂不验证 kubelet 证书，因为以下节点不可达，可能仍在使用自签名证书：{ $hosts }。请在这些节点恢复或移除后再次运行 `quorate apply`
note-plan-kubernetes-taint-evicts = { $host } 将添加污点 { $taint }。该节点上不容忍此污点的 Pod 会被立即删除，不受中断预算限制。如需安全迁移，请先运行 `quorate node drain { $host }`
note-plan-kubernetes-labels = { $host } 上添加（+）和移除（-）的标签与污点：{ $changes }
note-plan-kubernetes-manifests-stay = 以下清单已不在集群文件中：{ $paths }。其中的对象不会被删除；如不再需要，请使用 `kubectl delete -f`
note-kubernetes-manifest-invalid = { $path } 第 { $line } 行：不是有效的 YAML，或不是含有 `apiVersion`、`kind` 和 `metadata.name` 的 Kubernetes 对象。请更正该文件；chart 和 kustomization 请先用 `helm template` 或 `kubectl kustomize` 渲染
note-kubernetes-manifests-empty = { $path } 中没有 Kubernetes 对象。请添加 .yaml、.yml 或 .json 清单，或从 `manifests` 中删除该路径
note-kubernetes-manifests-large = 读取到 { $path } 时，清单总大小超过了 { $mib } MiB。请使用 kubectl 或 Helm 应用大量对象
note-kubernetes-manifest-rejected = Kubernetes 拒绝了 { $source } 中的对象：{ $said }。请更正清单，然后再次运行 `quorate apply`
note-kubernetes-secret-rejected = Kubernetes 拒绝了位于 { $source } 的 Secret。原因中可能含有 Secret 的值，因此不予显示；可对该文件运行 `kubectl apply --server-side --dry-run=server -f` 查看。请更正清单，然后再次运行 `quorate apply`
note-kubeconfig-name = { $what ->
        [user] 用户名 `{ $name }` 无效。最多 56 个字符，可含字母、数字以及 . _ @ -
        [role] 角色名 `{ $name }` 无效。可用 `kubectl get clusterroles` 列出角色
       *[namespace] 命名空间 `{ $name }` 无效。可用 `kubectl get namespaces` 列出命名空间
    }
note-kubeconfig-no-role = ClusterRole { $role } 不存在。请使用 view、edit、admin、cluster-admin，或 `kubectl get clusterroles` 列出的其他角色
note-kubeconfig-no-namespace = 命名空间 { $namespace } 不存在。请用 `kubectl create namespace { $namespace }` 创建
note-kubeconfig-unknown = 没有 ID 为 { $id } 的有效 kubeconfig。可用 `quorate kubeconfig --list` 查看
note-kubeconfig-no-control-plane = 所有控制平面节点都不可达。请检查 `quorate status`
note-kubeconfig-issued = 已为 { $user } 创建 kubeconfig { $id }。如需吊销，请运行 `quorate kubeconfig --revoke { $id }`
note-kubeconfig-revoked = 已吊销 { $user } 的 kubeconfig { $id }。
kubeconfig-column-id = ID
kubeconfig-column-user = 用户
kubeconfig-column-role = 角色
kubeconfig-column-namespace = 命名空间
kubeconfig-column-expires = 到期时间
note-kubernetes-still-drained = 维护已结束，但该节点仍处于禁止调度（cordon）状态；若持续如此，请查看 `journalctl -u quorate-kube-keeper`
note-kubernetes-no-service = API 的服务地址 { $address } 无响应，此节点上的 Pod 可能无法访问任何服务；请用 `kubectl -n kube-system get pods -o wide` 查看它的 kube-proxy
note-kubernetes-pod-awaited = 新的 { $pod } 没有运行；请查看 `journalctl -u kubelet` 及 /var/log/pods 下的日志。其他控制平面节点保持原样：请再次运行 `quorate apply`，或改回原版本后运行
note-kubernetes-kubelet-awaited = { $node } 报告的 kubelet 版本仍是 { $version }；请在该主机上查看 `journalctl -u kubelet`，然后再次运行 `quorate apply`
note-kubernetes-undrained = 无法排空 { $node }：以下 Pod 受干扰预算限制（`kubectl get pdb -A`）或终止过慢：{ $pods }。节点已恢复调度。请增加副本数或调大 `drainSeconds`，然后重新执行该命令
note-kubernetes-bare-pods = { $node } 上有不会被任何控制器在别处重建的 Pod：{ $pods }。若可以删除，请用 kubectl 删除后重新执行该命令
note-kubernetes-master-first = 此控制平面节点尚未运行文件中的 Kubernetes，插件须在其后部署：请不带筛选条件运行 `quorate apply`
note-kubernetes-turn = 正在等待 { $master } 续期证书
note-kubernetes-unfetched = 无法获取 { $from }（{ $error }）；运行中的组件不受影响。若使用火种节点，请推送一个在 `kubernetes` 下列出此版本的离线包；否则请检查文件中的 `programs`
note-kubernetes-unpulled = 无法拉取镜像 { $image }（{ $error }）；运行中的组件不受影响。若使用火种节点，请推送一个在 `kubernetes` 下列出此版本的离线包；否则请检查文件中的 `imageRepository` 和 `registries`
note-bundle-kubernetes-plain = 不支持通过明文 HTTP 下载二进制文件，因为其校验和同样不可信。请使用 https URL 或目录
note-bundle-kubeadm = 该版本的 kubeadm 未能在本机列出其镜像：{ $said }
note-kubernetes-no-dns = CoreDNS 没有就绪的 Pod，Pod 无法解析服务名；请查看 `kubectl -n kube-system describe pods -l k8s-app=kube-dns`，然后再次运行 `quorate apply`
note-kubernetes-stays = 集群正在运行 Kubernetes，而文件中没有它：所有 Pod 都会被终止。请恢复 `platform`；`quorate destroy` 会把它随集群一起卸载
note-kubernetes-other-snapshot = { $of ->
    [kubernetes] { $path } 是 Kubernetes 的快照，却将被用来替换集群自己的 etcd。请加上 `--kubernetes`
   *[other] { $path } 不是 Kubernetes 的快照，用它恢复会终止所有 Pod。请使用 `quorate snapshot save --kubernetes` 保存的快照
}
note-snapshot-restore-kubernetes = Kubernetes 将从 { $path } 恢复：此后创建的对象及其 Pod 都将被删除。API 会中断一两分钟，CoreDNS 和 kube-proxy 也是如此。之后请重启您自己的控制器
note-kubernetes-snapshot-failed = 未能取得 Kubernetes etcd 快照：{ $error }
note-kubernetes-snapshots-late = Kubernetes 最新的 etcd 快照距今 { $hours } 小时（{ $at }）：若所有控制平面节点丢失，此后写入的内容也会丢失。最近的错误：{ $error }。请在创建快照的控制平面节点上查看 `journalctl -u quorate-snapshots -u quorate-binlogs`
note-preflight-kubernetes-unsaved = { $why ->
    [none] 没有为 Kubernetes 创建快照：所有控制平面节点丢失时，它的全部内容也会丢失。请在 `platform` 下设置 `backup`
    [shared] Kubernetes 的 CA 和加密密钥不在备份中，因为执行备份的主机都不是控制平面节点。请改由 control 主机执行备份，或保存一次 `quorate snapshot save` 生成的 `.pki` 文件
   *[apart] Kubernetes etcd 不在备份中，因为备份目录不在任何控制平面节点上。请改由 control 主机执行备份，或把备份发往对象存储
}
note-kubernetes-pods-stay = 有些 Pod 被强制终止后仍未结束，它们可能在等待某个卷。`ctr --namespace k8s.io tasks list` 会列出它们。请重启该主机，然后重新执行该命令
snapshot-authorities-saved = Kubernetes CA 和加密密钥已保存到 { $path }。请与快照一起妥善保管：该文件可用于获取 Kubernetes 的全部权限。
note-kubernetes-authorities-return = { $path } 中的 CA 将替换当前的 Kubernetes CA。原集群的令牌和 kubeconfig 重新生效，其主机上的私钥也是如此；此后生成的 kubeconfig 则失效。如果那些主机可能已被入侵，请随后运行 `quorate secret rotate --authorities`
note-kubernetes-authorities-missing = 该快照来自 CA 不同的 Kubernetes，而 { $path } 不存在。恢复一分钟后请重启所有节点：在此之前 Service 无法工作，而 `status` 可能无法发现此问题。请重新生成 kubeconfig 和保存服务账号令牌的 Secret
note-kubernetes-authorities-unfit = { $path } 已损坏，或其中的 CA 不属于该快照的 Kubernetes。请使用与快照一同保存的文件，或移走此文件后再恢复
note-kubernetes-restore-again = 在启用快照的 CA 和加密密钥之前已停止，Kubernetes 目前不可用。请重新运行此命令
note-kubernetes-renamed = { $was } 是 Kubernetes 节点，而节点不能改名。请在文件中改回该名称；如需其他名称，请运行 `quorate node remove { $was }`，然后重新添加这台主机
component-kube-snapshots = Kubernetes 快照
check-pod = Pod 调度
watch-kubernetes-quota = 存放 Kubernetes 数据的 etcd 已用去配额的 80 %，用满后将拒绝一切写入：见 docs/zh-CN/recover/troubleshooting.md 中的“etcd 写满时”
note-kubernetes-quota = 存放 Kubernetes 数据的 etcd 已用 { $size } MiB，配额为 { $quota } MiB，用满后将拒绝一切写入：请按 docs/zh-CN/recover/troubleshooting.md 中“etcd 写满时”的说明删除占用空间的内容并整理碎片
note-kubernetes-shares = Kubernetes 与集群共用 etcd：它若写满 etcd，数据库就无法故障切换；而且集群的任何证书都能访问 Kubernetes 的全部内容。每台主机的 root 以及 agent 和 MariaDB 的账号都持有这样的证书。`etcd: own` 没有这两种风险，但部署后无法改用
note-kubernetes-kubelet-silent = kubelet 不健康（{ $said }）：此节点不会启动新的 Pod，正在运行的 Pod 不受影响。请查看 `journalctl -u kubelet`，并运行 `quorate apply`
note-kubernetes-unscheduled = 新的 Pod 没有分配到节点（{ $said }），因此结束的 Pod 不会被替换。丢失一台控制平面节点后，这种情况会在半分钟内消失；否则请查看 `kubectl get nodes` 以及 /var/log/pods 下调度器的日志
note-kubernetes-no-pod = API 已就绪，但无法创建 Pod：请检查准入 Webhook（`kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations`）和 kube-system 的配额。原因：{ $why }
note-kubernetes-snapshots-down = 无法连接 { $hosts }（{ $error }），而其他主机都无法访问快照的存放位置。`quorate snapshot save --kubernetes FILE` 可以立即创建一份。若目录所在的主机永久丢失，请把目录挂载到另一台控制平面节点，将 `backup.to.directory.host` 设为该主机，然后运行 `quorate apply`
note-snapshot-without-authorities = 此快照不含 CA 和加密密钥，因为它不是由控制平面节点创建的。在轮换加密密钥之前，它可以恢复到本集群；如用于灾难恢复，请另行创建快照。
note-kubernetes-authorities-go = 将轮换 Kubernetes 客户端 CA：所有带证书的 kubeconfig 都会失效，可用 `quorate kubeconfig` 重新生成。三步中的每一步都会逐节点重启控制平面组件；kubelet 也会重启。
note-kubernetes-tokens-go = 将轮换 API 服务器 CA 和令牌签名密钥：集群之外的令牌和该 CA 的副本都会失效。每一步都会驱逐服务账号绑定了角色的 Pod：每个控制器一次一个，并遵守其干扰预算；其 `emptyDir` 中的内容会丢失。其他 Pod 照常运行。
note-kubernetes-authorities-replaced = 该快照是在此 Kubernetes 轮换 CA 之前生成的。新的 CA 保持不变：快照中的令牌会重新签发，服务账号绑定了角色的 Pod 会重启
note-kubernetes-tokens-awaited = Kubernetes 的 controller manager 还没有把新的 CA 和令牌写入 { $names }：请查看控制平面节点上它的日志
note-kubernetes-restart-unready = CA 轮换所需的 Pod 重启已暂停：{ $controllers } 的就绪 Pod 数量减少。请查看 `kubectl describe`，修复或缩容后重新执行该命令
note-kubernetes-restart-budget = 轮换 CA 需要重启 Pod，但干扰预算不允许驱逐 { $pods }。请在合适的时候用 kubectl 删除它们，然后重新执行该命令
note-kubernetes-restart-kept = 原 CA 失效后 { $pods } 将无法访问 API。它们没有控制器，或者是一次性任务，因此不会被驱逐。请等它们结束，或用 kubectl 删除后重新创建，然后重新执行该命令
note-kubernetes-etcd-secret-goes = Kubernetes etcd 将使用新的 CA：挂载 `rbd-etcd-secret` 的 Pod 在每一步都会重启。如果这个 Secret 是您自己创建的，请先删除它；`quorate apply` 会重新创建。
note-kubernetes-kubeconfigs-ended = 以前的 kubeconfig 现在会被拒绝：请用 `quorate kubeconfig` 重新生成。
note-kubernetes-left-drained = 此节点因升级被排空，仍处于禁止调度状态。若升级已中断，请运行 `quorate apply` 继续
check-dns = CoreDNS 已就绪
check-network = Pod 网络和 DNS
note-kubernetes-pods-firewalled = 本节点与其他节点之间的 Pod 流量不通，且 { $by } 拒绝了 { $what }。其中如有端口或 IP-in-IP，是否需要取决于网络插件：见 docs/zh-CN/deploy/kubernetes.md 的“选择网络插件”。请用以下命令放行，或设置 `firewall: managed` 后运行 `quorate apply`
note-kubernetes-pods-isolated = 本节点与所有其他节点之间的 Pod 流量不通。请检查它的网络插件、路由和防火墙，以及节点之间的安全组和源地址检查
note-kubernetes-pods-unreachable = 本节点的 Pod 无法访问 { $peers } 上的 Pod。请检查这些节点的网络插件、路由和防火墙，以及它们之间的安全组
note-kubernetes-pods-no-dns = CoreDNS 已就绪，但本节点的 Pod 无法解析服务名。请确认已放行 UDP 53 端口，并查看 kube-proxy 和 CoreDNS 的日志（`kubectl -n kube-system logs -l k8s-app=kube-dns`）
note-kubernetes-pods-unchecked = 未检查 { $nodes } 的 Pod 网络：其上没有就绪的探测 Pod。如果持续如此，请查看 `kubectl -n kube-system describe pods -l app.kubernetes.io/name=quorate-network-probe`。如果这些 Pod 不存在，请运行 `quorate apply`
note-kubernetes-forwarding-overridden = /etc/sysctl.conf 关闭了 IP 转发，`sysctl -p` 和 `sysctl --system` 会中断 Pod 流量。请停用该行：
check-volumes = 存储卷制备
note-kubernetes-class-taken = Kubernetes 中已有存储类 { $class }，其制备器是 { $provisioner }。请为 `storageClass` 另取名称
note-kubernetes-no-class = 存储类 { $class } 已不存在，新的卷声明无法绑定存储卷；`quorate apply` 会重新创建它
note-kubernetes-unbound = 以下卷声明处于 Pending 状态已超过一分钟，其 Pod 无法启动：{ $claims }。请查看 `kubectl describe pvc` 以及控制平面节点上的 `journalctl -u quorate-kube-keeper`
check-pod-failover = Pod 故障切换
note-kubernetes-eviction-stalled = Kubernetes 没有驱逐 { $nodes } 上的 Pod：节点未就绪已超过 90 秒，但没有 NoExecute 污点。请检查 `controllerManager.args` 中的驱逐参数，以及 /var/log/pods 下 kube-controller-manager 的日志。重启其 leader 可重置驱逐限速器
note-kubernetes-eviction-withheld = 未就绪的节点过多，Kubernetes 有意推迟驱逐 { $nodes } 上的 Pod。足够多的节点恢复就绪后，驱逐会继续。请查看 `kubectl get nodes`
note-kubernetes-no-ready-node = 所有节点都未就绪或资源不足，新的 Pod 无法启动。请查看 `kubectl describe nodes` 和网络插件的 Pod
note-kubernetes-dns-missing = Deployment kube-system/coredns 不存在，Pod 无法解析服务名。如果 `quorate apply` 尚未完成，请检查网络插件后再次运行。否则请恢复该 Deployment；如果使用其他 DNS 服务器，可将其副本数设为 0
note-kubernetes-unfenced = 以下 Pod 的旧实例可能仍在 { $node } 上运行，隔离该节点之前它们无法启动：{ $pods }。请恢复 { $node }，或将其关机后运行 `quorate node fence { $node }`
note-kubernetes-volume-busy = 以下 Pod 正在等待 { $node } 上仍在使用的 ReadWriteOnce 卷：{ $pods }。请停止该节点上使用此卷的 Pod（例如使用 Deployment 的 `Recreate` 策略），或改用 ReadWriteMany 卷声明。如果没有 Pod 在使用，请查看 { $node } 上的 `journalctl -u quorate-kube-keeper`
note-kubernetes-volume-unreleased = { $node } 尚未释放 { $claim } 的卷，其他节点无法挂载它。请查看该节点上的 `journalctl -u quorate-kube-keeper`，并检查是否仍有进程挂载该卷，然后重试
note-kubernetes-fence-caution = 请确认 { $node } 已关机后再继续。它的 Pod 将被删除，卷将释放给其他节点。如果它只是断网或暂停，两个 Pod 可能同时写入同一个卷并损坏数据。
note-kubernetes-fence-declined = 隔离未获确认
note-kubernetes-fence-reachable = 无法隔离 { $node }：它仍响应 SSH，其 Pod 可能仍在运行。请先将其关机，或用 `quorate node drain { $node }` 迁走其 Pod
note-kubernetes-fence-ready = 无法隔离 { $node }：它的 kubelet 仍在向 Kubernetes 上报状态。请先将其关机
note-kubernetes-fence-unknown = 无法隔离 { $node }：它不是 Quorate 所部署的 Kubernetes 集群的节点，也未持有任何卷。请用 `quorate node list` 核对名称
note-kubernetes-fence-no-control-plane = 所有控制平面节点均不可达。请恢复控制平面后重新运行此命令
note-kubernetes-fenced = 已隔离 { $node }，其 Pod 可以在其他节点上启动。该节点恢复后会重新接受 Pod。
note-kubernetes-volumes-held = 无法释放 { $node } 的卷（{ $why }）。如果 `quorate status` 报告有 Pod 在等待，请运行 `quorate node fence { $node }`
note-plan-kubernetes-failover = { $seconds ->
        [default] Pod 故障切换时间将恢复为 Kubernetes 的默认值，约六分钟。
       *[other] 故障节点上的 Pod 将在 { $seconds } 秒内被替换。
    }现有 Pod 在重建（例如 `kubectl rollout restart`）之前保留当前的容忍度
note-kubernetes-volumes-unfenced = 以下卷声明的 ReadWriteOnce 卷由早期版本创建，不受隔离保护：{ $claims }。不可达节点上的 Pod 被替换时，两个 Pod 可能同时写入同一个卷；`failoverSeconds` 越短，风险越大。见 docs/zh-CN/deploy/kubernetes.md 的“转换未受隔离保护的卷”
note-kubernetes-export-stays = Kubernetes 的卷位于 { $was }，正在运行的 Pod 会继续写入那里。请先保留该导出、删除 `storageClass` 并执行 apply；停止这些 Pod 并复制文件；然后添加新的导出，再写回 `storageClass`
note-kubernetes-volumes-stay = Kubernetes 的卷位于 { $was } 之下，因此所有节点必须继续把共享存储挂载在那里。要移动它，请先照此保留 `mounts`、删除 `storageClass` 并执行 apply；再删除各卷的卷声明和 PersistentVolume（目录会保留）；然后修改挂载
note-kubernetes-volumes-there = 以下卷位于 { $path } 之下，而文件没有让所有节点把共享存储挂载在那里，Pod 会因此写到各节点的本地磁盘上：{ $volumes }。请保留该挂载，或先删除它们的卷声明和这些卷（`kubectl delete pv`）；目录会保留
note-plan-kubernetes-firewall = `firewall: managed` 还将放行 Pod 流量：{ $what }。此后任何地址都能访问 NodePort 和 Pod 的主机端口，Pod 也能访问节点的所有端口。如需避免，请删除 `firewall: managed` 并自行维护规则：见 docs/zh-CN/get-started/install.md 的“放行防火墙端口”
note-kubernetes-restore-volumes = 恢复会重置各卷的持有节点，因此使用受隔离保护的 ReadWriteOnce 卷的容器将停止运行，直到恢复完成。卷中的文件不会恢复
note-kubernetes-restore-unreachable = 请确认以下不可达的节点已关机后再继续：{ $hosts }。它们的 Pod 无法停止，而恢复可能把它们的卷交给其他节点，导致两个 Pod 同时写入同一个卷并损坏数据
note-plan-kubernetes-class-goes = 存储类 { $class } 将被删除。它的卷保留；新的卷声明无法绑定存储卷，StatefulSet 扩容时的卷声明也是如此
watch-kube-addons-service = 节点无法访问 Kubernetes API 的服务地址，其 Pod 可能无法访问任何服务
watch-kube-addons-network = 某个节点的 Pod 无法访问其他节点的 Pod，或无法解析服务名。请运行 `quorate status` 查看原因
watch-kube-addons-dns = CoreDNS 没有就绪的 Pod，Pod 无法解析服务名
watch-kube-etcd-proxy-down = 工作节点无法通过 gRPC 代理读取 etcd
note-kubernetes-node-pressure = 该节点处于 { $condition } 状态，kubelet 会驱逐 Pod 并拒绝新的 Pod。请在该主机上释放相应资源；详情见 `kubectl describe node`

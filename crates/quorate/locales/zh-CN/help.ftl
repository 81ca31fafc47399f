# 命令行帮助。标识符为 help-命令[-子命令][--参数]；help--参数 适用于所有命令。英文写在程序的定义里。

usage-label = 用法：{ "" }
usage-commands = 命令
usage-group-deploy = 规划与部署
usage-group-monitor = 监控与测试
usage-group-operate = 日常运维
usage-group-data = 数据库、备份与恢复
usage-group-integrate = 平台与集成
usage-group-offline = 离线安装
usage-group-other = 其他
usage-arguments = 参数
usage-options = 选项
usage-default = [默认：{ $values }]
usage-possible = [可选：{ $values }]
usage-suggestion = 您是否想输入：{ $values }
usage-more = 详见 `--help`。
usage-unknown-argument = 未知参数 `{ $argument }`
usage-unknown-command = 未知命令 `{ $command }`
usage-value-missing = `{ $argument }` 需要一个值
usage-whole-number = （应为允许范围内的整数）
usage-value-wrong = `{ $argument }` 的值 `{ $value }` 不正确
usage-value-number = `{ $argument }` 的值的个数不正确
usage-argument-missing = 缺少参数：{ $argument }
usage-command-missing = `{ $command }` 需要一个子命令
usage-argument-twice = 参数 `{ $argument }` 只能使用一次
usage-argument-conflict = 参数 `{ $argument }` 不能与 `{ $other }` 同时使用
usage-not-text = 有一个参数不是 UTF-8 文本

help = 用一个文件规划、部署、验证并运维高可用集群
help-after = 从 `quorate init -o cluster.yaml` 开始；之后每个命令都会提示下一个命令。
    选项和示例见 `quorate help COMMAND`。
help--lang = 消息的语言：en 或 zh-CN；默认取自 LANG
help--help = 显示帮助
help--version = 显示版本
help--file = 集群文件
help--json = 输出 JSON
help--yes = 不询问
help--accept-new-host-keys = 首次连接的主机，不询问即固定其 SSH 密钥
help--only = 只处理这个组件、主机或步骤；可多次使用
help--except = 不处理这个组件、主机或步骤，例如 etcd/node3；可多次使用
help--numbers = 只执行这些编号的步骤，例如 1,2 或 3+；编号见 `plan`
help--details = 显示每一处改动，每个文件都给出差异
help--from-generation = 文件基于集群的这个配置版本
help--html = 写出一个供浏览器打开的独立页面
help-help = 显示帮助，或某个命令的帮助

help-init = 输出一个起步用的集群文件
help-init-after =
    示例：
      # 生成三台主机的集群文件
      quorate init --preset three-node -o cluster.yaml
help-init--preset = 规模
help-init--output = 写入此文件而不是输出；已有的文件不会被覆盖
help-check = 检查集群文件；加 --hosts 时还检查主机是否就绪
help-check-after =
    示例：
      # 校验文件并预检主机
      quorate check --hosts
help-check--hosts = 同时检查主机；不做任何改动
help-survive = 计算集群文件能容忍哪些故障，以及可用性
help-survive-after =
    示例：
      # 查看 node1 故障期间的可容忍故障数
      quorate survive --without node1
help-survive--without = 假设这些主机已经故障
help-survive--order = 列出最多由这么多处故障组成的组合（2）；最小的组合总会列出。与 --open-psa 合用时不计更大的组合
help-survive--open-psa = 不带文件：以 Open-PSA 格式输出集群的故障树。带文件：改为分析该模型
help-plan = 显示 `apply` 将做哪些改动
help-plan-after =
    示例：
      # 查看每处改动并保存计划
      quorate plan --details -o plan.json
help-check--engines = 按该引擎镜像或软件包（`packages`）检查，与 `apply` 的同名选项相同
help-plan--engines = 从该镜像为主机提供引擎，或改回软件包（`packages`）；不写则保持现状
help-plan--recover-with = Galera 全部停机之后，或 etcd 的多数成员已丢失时，以这台主机的数据为准，不论缺席的成员有什么：仅当它们已永久丢失
help-plan--remove-hosts = 文件中已没有的主机确实要离开集群
help-plan--output = 保存计划，供 `apply --plan` 使用
help-apply = 使主机与文件一致
help-apply-after =
    示例：
      # 显示计划，确认后部署
      quorate apply
      # 不经询问执行已保存的计划
      quorate apply --plan plan.json --yes
      # 离线安装
      quorate apply --from bundle.tar
help-apply--remove-hosts = 文件中已没有的主机确实要离开集群
help-apply--keep-authorities = 与 --remove-hosts 合用：不更换证书颁发机构；这些主机的证书会继续被接受
help-apply--no-backup = Kubernetes 升级到下一个次版本之前不保存快照
help-apply--plan = 严格执行这份保存的计划，否则什么也不做
help-apply--engines = 从该镜像为主机提供引擎，或改回软件包（`packages`）；不写则保持现状
help-apply--recover-with = Galera 全部停机之后，或 etcd 的多数成员已丢失时，以这台主机的数据为准，不论缺席的成员有什么：仅当它们已永久丢失
help-status = 显示什么正常、还能容忍几台主机故障、哪里有问题
help-status-after =
    示例：
      # 持续观察故障切换
      quorate status --watch
help-status--watch = 每两秒刷新一次
help-drill = 向运行中的集群注入故障，并与预测比较
help-drill-after =
    示例：
      # 演练一个故障并生成报告
      quorate drill --fault 'stop etcd node1' --html drill.html
help-drill--fault = 注入这个故障，例如 'kill host node2'、'stop etcd node1' 或 'cut node1 from node2,node3'；用 + 连接同时发生的故障；可多次使用。不写则逐一测试每台主机和每个组件
help-drill--order = 2：还要测试每一对主机同时故障
help-drill--hosts-only = 只测试整台主机故障，不测试单个组件
help-drill--expect-loss = 预测会使某项功能中断的故障也要注入
help-drill--allow-power = 允许毫无预警地复位主机
help-drill--lab = 主机属于这个实验环境：从外部断电和冻结
help-drill--predictions = 测试先前演练保存的预测，而不是重新计算的预测
help-drill--rounds = 每项测试做几次
help-drill--soak = 持续这么多分钟注入随机故障，一次一处或两处
help-drill--seed = 使用这个种子：种子相同则故障相同
help-drill--hold = 故障持续的秒数：默认 15，有共享存储或通过 DNS 切换的火种节点时 20
help-drill--interval = 每个客户端两次请求之间至少间隔的毫秒数。间隔越长，负载越小，中断时间也越不精确
help-db = 操作集群的数据库：状态、主从切换、备份、恢复
help-db-after =
    示例：
      # 把主库切换到 node2
      quorate db switchover --to node2
      # 把一个库按时间点恢复，并使用新名称
      quorate db restore latest --until '2026-11-20 14:05:00' --schema shop --as shop_old
help-db-status = 显示谁是主库、谁拥有全部已确认的写入，以及此刻每台主机故障意味着什么
help-db-switchover = 主从切换：由拥有全部数据的主机担任主库；客户端会重新连接
help-db-switchover--to = 新的主库；不写则为同步从库
help-db-failover = 让一台主机成为主库，即使它可能缺少已确认的写入（仅限 --force）
help-db-failover--force = 必须写明：不写则什么也不做，因为只要不会丢失数据，agent 会自动切换
help-db-failover--to = 成为主库的主机；不写则为日志最新的那台
help-db-verify = 将每个从库的表与主库比较
help-db-reinit = 用主库的副本替换一台主机的数据
help-db-reinit--host = 数据将被主库副本替换的主机
help-db-backup = 立即备份并做恢复验证，或列出已有的备份
help-db-backup--list = 列出已有的备份：距今多久、大小、何时通过恢复验证
help-db-backup--no-verify = 跳过恢复验证；没有通过验证的备份不算有效
help-db-restore = 把备份恢复到线上数据库旁边，可到任意时刻；按要求载入其中的库或表
help-db-restore--backup = 备份，名称见 `db backup --list`；或 `latest`：该时刻之前的最后一份
help-db-restore--until = 借助二进制日志恢复到这一时刻：UTC 时间，例如 '2026-11-20 14:05:00'（该秒内发生的不计）、最后一个事务的 GTID，或 `latest`。不写则恢复到备份时的状态
help-db-restore--schema = 把这个库载入线上数据库；可重复。不写则不触及线上数据
help-db-restore--table = 把这个表载入线上数据库中它所属的库，与已有的表并存，名为 表名_restored；可重复
help-db-restore--under = 以此名称载入，与已有的并存
help-db-restore--replace = 取代同名的现有库或表；此前会全部重新备份
help-db-restore--key = 打开备份的密钥文件；不写则用集群的密钥
help-secret = 显示自动生成的密码，或更换密码与密钥
help-secret-after =
    示例：
      # 轮换 CA
      quorate secret rotate --authorities
help-secret-show = 输出一个数据库账号的密码，或 service/名称/密钥
help-secret-show--name = 账号
help-secret-rotate = 在集群运行时更换密码、备份密钥，或更换签发所有证书的机构
help-secret-rotate--account = 换新密码的数据库账号或 service/名称/密钥；可多次指定
help-secret-rotate--backup-key = 此后用新密钥加密备份；旧密钥仍保留，可打开之前的备份
help-secret-rotate--authorities = 更换证书颁发机构：之前的证书此后被拒绝。etcd 和 Galera 的成员滚动重启
help-secret-rotate--keep-outside = 与 --authorities 同用：网关和火种节点保留原根证书，集群之外的客户端无需新的根证书
help-secret-rotate--all = 全部更换：所有自动生成的密码、备份密钥和证书颁发机构
help-secret-rotate--yes = 不再询问
help-alerts = 为集群文件输出 Prometheus 告警规则
help-destroy = 移除 `apply` 创建的全部内容
help-destroy--yes = 不询问；须写出集群名称
help-destroy--delete-data = 同时删除 etcd 的数据；不写则数据留在主机上
help-schema = 输出集群文件的 JSON Schema，供编辑器使用
help-completions = 输出让 shell 补全命令、主机和组件的脚本

help-node = 让主机加入集群或离开集群
help-node-after =
    示例：
      # 添加计算节点
      quorate node add node4=10.88.0.14 --roles compute
      # 替换已永久丢失的主机
      quorate node replace --lost node2 node4=10.88.0.14
help-node-add = 将主机写入集群文件，并显示 `apply` 会做什么
help-node-add--hosts = 名称和地址，例如 node4=10.88.0.14,node5=10.88.0.15
help-node-add--roles = 用途，例如 control,gateway,database
help-node-ok-to-stop = 询问现在能否关闭主机而不影响服务：退出码 0，或 1 并说明会失去什么
help-node-ok-to-stop--hosts = 主机名，例如 node4,node5
help-node-remove = 将主机移出运行中的集群及其文件：由它们主导的服务切换到其他主机，`apply` 在其上创建的内容被移除
help-node-remove--hosts = 主机名，例如 node4,node5
help-node-remove--lost = 无法连接的主机已永久丢失，不会再以现有状态开机
help-node-remove--delete-data = 同时删除其上 etcd 的数据；不写则数据留在主机上
help-node-remove--keep-authorities = 不更换证书颁发机构；这些主机的证书会继续被接受
help-node-replace = 移出一台主机，由另一台以自己的名称和地址接替它的工作
help-node-replace--host = 要移出的主机
help-node-replace--successor = 新主机，例如 node7=10.88.0.17
help-node-replace--engines = 文件未指定引擎镜像时，为新主机提供引擎的镜像
help-node-replace--lost = 无法连接的主机已永久丢失，不会再以现有状态开机
help-node-replace--delete-data = 同时删除其上 etcd 的数据；不写则数据留在主机上
help-node-replace--keep-authorities = 不更换证书颁发机构；这些主机的证书会继续被接受
help-node-clean = 移除集群在已不属于它的主机上留下的内容，例如丢失后又恢复的主机
help-node-clean--host = 名称和地址，例如 node3=10.88.0.13
help-node-clean--delete-data = 同时删除其上 etcd 的数据；不写则数据留在主机上
help-exec = 以 root 身份在主机上运行命令
help-exec-after =
    示例：
      # 打开数据库命令行
      quorate exec node1 mariadb
      # 列出 etcd 成员
      quorate exec node1 etcdctl member list
help-exec--host = 主机
help-exec--command = 命令及其参数；不写则为 shell。可直接使用引擎的程序，etcdctl 自带证书
help-engines = 制作包含全部引擎的镜像，供不安装软件包的主机使用
help-engines-build = 在有软件源的机器上，用 Debian 软件包制作镜像
help-engines-build--output = 写到哪里；已有的文件保持不变
help-engines-build--for = 加入该集群文件另外需要的内容：Kubernetes 的容器运行时、BIND、nfs-ganesha、其服务的软件包。可重复
help-engines-build--release = 软件包所属的 Debian 版本：bookworm（12）或 trixie（13）
help-engines-build--sources = 从该 apt 源列表获取软件包，例如 snapshot.debian.org 某日的快照；默认用本机的源
help-engines-build--key = 给镜像签名的密钥；没有则生成。默认 ~/.local/state/quorate/engines.key
help-engines-show = 列出镜像中的内容
help-engines-show--all = 列出制作镜像所用的全部软件包，包括库
help-lab = 在本机创建测试主机，并从外部注入故障
help-lab--name = 实验环境的名称；可多个并存
help-lab-up = 创建主机，全部可用 SSH 登录后返回
help-lab-up--bare = 主机只有 systemd 和 sshd：没有引擎，也没有软件包管理器
help-lab-up--count = 数量：node1 到 nodeN
help-lab-up--file = 主机名和地址取自集群文件
help-lab-up--subnet = 主机所在网络，例如 10.88.0.0/24；不写则选一个空闲的
help-lab-up--filesystems = 给每台主机的某个目录单独的文件系统，并限定大小，例如 /var/lib/mysql=400M
help-lab-up--vms = 这些主机用虚拟机：较慢，但关闭它们等于真正断电
help-lab-up--release = 主机运行的 Debian 版本：bookworm（12）、trixie（13），裸主机还可用 bullseye（11）
help-lab-exec = 以 root 在主机中执行命令；其退出码即本命令的退出码
help-lab-kill = 毫无预警地关闭主机
help-lab-start = 重新开机，磁盘保持原样
help-lab-pause = 冻结主机
help-lab-resume = 让冻结的主机继续运行
help-lab-cut = 把主机与所有其他主机隔离，或把两组互相隔离：`cut node1`、`cut node1,node2 node3,operator`
help-lab-heal = 恢复所有被隔离的主机，或只恢复用同样写法隔离的
help-lab-status = 显示每台主机的状态：运行、冻结、隔离、关闭
help-lab-down = 删除实验环境及其创建的一切
help-lab-down--all = 所有实验环境，以及崩溃留下的残留
help-maintenance = 有人在主机上工作时，由其他主机承担其工作
help-maintenance-after =
    示例：
      # 为 node1 停机做准备
      quorate maintenance enter node1
      # 恢复服务
      quorate maintenance exit node1
help-maintenance-enter = 由其他主机接管其主导的工作，以便停机；成员缺失的告警最多暂停一天。会造成损失时拒绝
help-maintenance-enter--hosts = 主机名，例如 node4,node5
help-maintenance-exit = 主机已恢复：可以重新主导，告警不再暂停
help-maintenance-exit--hosts = 主机名，例如 node4,node5
help-storage = 备份和恢复共享文件
help-storage-backup = 立即备份共享文件并验证，或列出它们的备份
help-storage-backup--list = 列出已有的备份
help-storage-restore = 把共享文件的备份解开到共享存储中的一个新目录
help-storage-restore--backup = 备份，名称见 `storage backup --list`；或 `latest`
help-storage-restore--path = 只恢复这个文件或目录；可重复
help-storage-restore--under = 新目录的名称，位于共享存储的顶层；不写则为 restored-备份名
help-storage-restore--key = 集群和本机都没有密钥时，用于打开备份的密钥文件
help-snapshot = 将 etcd 的数据保存到文件，或回到文件中的数据
help-snapshot-list = 列出备份位置上的快照
help-snapshot-take = 立即为每个 etcd 生成一个快照，保存到备份位置
help-snapshot-save = 将 etcd 的数据保存到文件，etcd 自带的工具也能读取
help-snapshot-save--to = 要写入的文件，不能已经存在
help-snapshot-save--backup = 不取当前数据，而取备份位置上某个快照的数据：`snapshot list` 所列的名称，或 `latest`
help-snapshot-save--key = 集群和本机都没有密钥时，用于打开备份的密钥文件
help-snapshot-restore = 让 etcd 的所有成员回到某个快照。数据库保留现有数据
help-snapshot-restore--from = 快照：由 `quorate snapshot save` 或任何 etcd 生成的文件
help-snapshot-restore--replace = 放弃 etcd 现有的数据；这些数据会保留在主机上的另一个目录
help-snapshot-restore--yes = 不询问
help-node-list = 列出主机及各自主导的工作
help-node-list--json = 输出 JSON
help-node-drain = 由其他主机接管其主导的工作，直到 `undrain`
help-node-drain--hosts = 主机名，例如 node4,node5
help-node-undrain = 让主机重新主导
help-node-undrain--hosts = 主机名，例如 node4,node5
help-upgrade = 从主机的软件源或镜像换用更新的引擎，并依次重启需要重启的主机
help-upgrade-after =
    示例：
      # 升级引擎，并按需重启主机
      quorate upgrade --reboot
help-upgrade--only = 仅此引擎或组件，例如 etcd 或 mariadb；可多次指定
help-upgrade--hosts = 仅在这些主机上，例如 node1,node2；重启也仅限于它们
help-upgrade--engines = 从该镜像获取更新的引擎，代替文件中指定的镜像
help-upgrade--reboot = 重启运行着旧内核或旧 C 库的主机
help-upgrade--no-backup = 升级前不备份数据库
help-upgrade--yes = 不再询问
help-node-reboot = 依次重启主机：先由其他主机接管，一切恢复正常后再重启下一台
help-node-reboot--hosts = 主机名，例如 node4,node5
help-node-reboot--yes = 不再询问
help-handover = 为平台自己的安装程序写好输入文件，并说明如何运行
help-handover--output = 安装程序的文件写到哪里；其中含有密码，只有您能读取
help-handover--update-region = 安装 Rainbond 之后：把它的数据中心记录指向端点而不是某一台主机；不写任何文件
help-handover--yes = 不再询问
help-watch = 从集群之外的机器监视集群，所有主机都不再应答时发送消息
help-export = 输出其他系统所需的内容
help-export-balancer = 为文件中的外部端点输出您自己的负载均衡器的配置
help-export-balancer--kind = 负载均衡器的种类
help-export-storage-class = 为 Kubernetes 输出基于文件中 NFS 导出的 StorageClass
help-export-storage-class--name = 它的名称
help-apply--from = 若这个离线包带有引擎，则使用其中的引擎；随后把它推送到火种节点
help-bundle = 为离线站点收集镜像、chart、文件和软件包
help-bundle-create = 把清单所列的内容取到一个带签名的归档里；再次运行会从中断处继续
help-bundle-create--recipe = 清单
help-bundle-create--output = 写到哪里；已有的文件不会被改动
help-bundle-create--from = 省略这个离线包已带到站点的内容
help-bundle-create--part-size = 按这个大小分卷，例如 4000M 或 25G
help-bundle-create--key = 用于签名的密钥；不存在则生成。默认为 ~/.local/state/quorate/bundle.key
help-bundle-verify = 检查离线包的签名和它携带的每个字节
help-bundle-verify--signer = 不是这个签名者签名的就拒绝
help-bundle-inspect = 列出离线包的内容，使用它们在火种节点上的名称
help-bundle-diff = 显示较新的离线包新增、变更和移除了什么
help-bootstrap = 操作火种节点：推送离线包，切换到备用火种节点再切回
help-bootstrap--only = 只对这台主机；另一台补齐之前不提供任何内容
help-bootstrap--yes = 移除镜像或文件之前不询问
help-bootstrap-status = 显示两台各有什么、名称指向哪里、每台主机是否都能取到内容
help-bootstrap-status--verify = 先校验它们的全部内容
help-bootstrap-push = 把离线包传到两台；两台都收齐后，用它替换之前的内容
help-bootstrap-push--allow-older = 也接受比正在提供的更早制作的离线包
help-bootstrap-rollback = 重新提供上次推送之前的内容
help-bootstrap-uploads = 列出客户端上传的镜像，包括 tag 已改指的
help-bootstrap-switch = 把名称切换到备用火种节点
help-bootstrap-failback = 把名称切回主火种节点
help-kubeconfig = 输出一个在集群的 Kubernetes 中拥有全部权限的 kubeconfig
help-kubeconfig--days = 有效天数；单个 kubeconfig 无法吊销
help-lab-up--nested = 可以运行容器的主机，供 Kubernetes 使用；带有 Kubernetes 的集群文件会自动得到这种主机
help-snapshot-list--kubernetes = 列出 Kubernetes 的 etcd 的快照，而不是集群自己的
help-snapshot-save--kubernetes = 保存 Kubernetes 的 etcd，而不是集群自己的
help-snapshot-restore--kubernetes = 恢复 Kubernetes 的 etcd，而不是集群自己的。其控制平面和 kubelet 会重启

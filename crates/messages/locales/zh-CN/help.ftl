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
help--file = 集群文件；默认取自 QUORATE_FILE，未设置时为 cluster.yaml
help--cluster-file = { help--file }
help--json = 输出 JSON
help--yes = 跳过确认提示
help--unused-yes = 供脚本使用；此命令不会请求确认
help--accept-new-host-keys = 自动信任并记录未知的 SSH 主机密钥
help--ignore-lock = 即使另一次运行持有锁也继续。用于运行卡住时的紧急操作
help--only = 只处理这个组件、主机或步骤；可多次使用
help--except = 不处理这个组件、主机或步骤，例如 etcd/node3；可多次使用
help--numbers = 只执行这些编号的步骤，例如 1,2 或 3+；编号见 `plan`
help--details = 显示每一处改动，每个文件都给出差异
help--from-generation = 声明集群文件所基于的配置版本
help--html = 生成独立的 HTML 报告
help-help = 显示帮助，或某个命令的帮助

help-init = 根据预设生成集群文件
help-init-after =
    示例：
      # 生成三台主机的集群文件
      quorate init --preset three-node -o cluster.yaml
help-init--preset = 集群拓扑
help-init--output = 写入指定文件而非标准输出；不覆盖已有文件
help-check = 检查集群文件；加 --hosts 时还检查主机是否就绪
help-check-after =
    示例：
      # 校验文件并预检主机
      quorate check --hosts
help-check--hosts = 同时对主机执行只读预检
help-survive = 计算可容忍故障数和可用性
help-survive-after =
    示例：
      # 查看 node1 故障期间的可容忍故障数
      quorate survive --without node1
help-survive--without = 假设这些主机已经故障
help-survive--order = 列出最多含 K 个故障的割集（默认 2）；最小的割集始终列出。与 --open-psa 合用时也限制计数范围
help-survive--open-psa = 不带文件：以 Open-PSA 格式输出集群的故障树。带文件：改为分析该模型
help-plan = 显示 `apply` 将做哪些改动
help-plan-after =
    示例：
      # 查看每处改动并保存计划
      quorate plan --details -o plan.json
help-check--engines = 按该引擎镜像或软件包（`packages`）检查，与 `apply` 的同名选项相同
help-plan--engines = 使用指定的引擎镜像，或用 `packages` 选择发行版软件包；默认沿用当前来源。主机有多种架构时可重复
help-plan--recover-with = Galera 全部停机或 etcd 失去多数派后，从此主机的数据恢复。只存在于缺失成员上的写入将被丢弃，仅在这些成员永久丢失时使用
help-plan--remove-hosts = 移除已从集群文件中删除的主机
help-plan--output = 保存计划，供 `apply --plan` 使用
help-apply = 部署集群，或按集群文件变更集群
help-apply-after =
    示例：
      # 显示计划，确认后部署
      quorate apply
      # 跳过确认，执行已保存的计划
      quorate apply --plan plan.json --yes
      # 离线安装
      quorate apply --from bundle.tar
help-apply--remove-hosts = 移除已从集群文件中删除的主机
help-apply--keep-authorities = 与 --remove-hosts 合用：不轮换 CA；这些主机的证书仍然有效
help-apply--no-backup = 升级平台或将 Kubernetes 升级到下一个次版本之前不备份
help-apply--plan = 执行已保存的计划；计划过期则报错
help-apply--engines = 使用指定的引擎镜像，或用 `packages` 选择发行版软件包；默认沿用当前来源。主机有多种架构时可重复
help-apply--recover-with = Galera 全部停机或 etcd 失去多数派后，从此主机的数据恢复。只存在于缺失成员上的写入将被丢弃，仅在这些成员永久丢失时使用
help-console = 在浏览器中设计、部署和运维集群
help-console-after =
    示例：
      # 设计集群；文件可以尚不存在
      quorate console
      # 使用固定端口，便于建立 SSH 隧道
      quorate console --port 9350 --file shop.yaml
help-console--port = 127.0.0.1 上的端口；默认自动选择空闲端口
help-console--openapi = 输出控制台 API 的 OpenAPI 文档后退出
help-status = 显示健康状态、当前可容忍故障数和存在的问题
help-status-after =
    示例：
      # 持续观察故障切换
      quorate status --watch
help-status--watch = 每两秒刷新一次
help-status--workloads = 列出 Kubernetes 上每个工作负载的可容忍故障数
help-status--all-hosts = 列出每台主机；默认情况下，超过 20 台主机的集群会汇总显示健康的主机
help-history = 显示运维操作和集群事件的历史，以及实测可用性
help-history-after =
    示例：
      # 昨晚发生了什么
      quorate history --since yesterday
      # 最近 90 天的停机时间，与预测值对比
      quorate history --availability --since 90d
help-history--since = 起始时间，例如 2h、yesterday 或 "2026-11-20 03:00"
help-history--until = 结束时间
help-history--host = 只显示此主机的事件；可重复指定
help-history--component = 只显示此组件、功能或服务的事件；可重复指定
help-history--lines = 显示最近 N 条事件；默认 100 条，指定 --since 时默认全部
help-history--follow = 持续输出新事件
help-history--availability = 对比实测停机时间与 `survive` 的预测值；默认最近 30 天
help-history--json = 输出 JSON；指定 --follow 时每行一条事件
help-drill = 向运行中的集群注入故障，测试故障切换
help-drill-after =
    示例：
      # 演练一个故障并生成报告
      quorate drill --fault 'stop etcd node1' --html drill.html
help-drill--fault = 注入这个故障，例如 'kill host node2'、'stop etcd node1' 或 'cut node1 from node2,node3'；用 + 连接同时发生的故障；可多次使用。默认逐一测试每台主机和每个组件
help-drill--order = 同时故障的主机数；设为 2 时还会测试所有两台主机的组合
help-drill--hosts-only = 只测试整台主机故障，不测试单个组件
help-drill--expect-loss = 预测会使某项功能中断的故障也要注入
help-drill--allow-power = 允许硬重启主机
help-drill--lab = 主机所在的实验环境；指定后可对主机断电和冻结
help-drill--predictions = 测试先前演练保存的预测，而不是重新计算的预测
help-drill--rounds = 每项测试的执行次数
help-drill--soak = 随机故障演练的时长（分钟），每次注入一到两个故障
help-drill--seed = 随机种子，用于复现故障序列
help-drill--hold = 故障持续的秒数：默认 15，有共享存储或通过 DNS 切换的火种节点时 20；有部分故障时为 30；有 `platform.install` 时至少为 60
help-drill--interval = 每个客户端两次请求之间至少间隔的毫秒数。间隔越长，负载越小，中断时间也越不精确
help-db = 管理数据库：状态、主从切换、导入
help-db-after =
    示例：
      # 把主库切换到 node2
      quorate db switchover --to node2
      # 查找表被删除的时间
      quorate db search --table shop.orders
help-db-status = 显示各服务器的角色和位点，以及应从哪台主机恢复 Galera
help-db-switchover = 无损切换主库；客户端需要重新连接
help-db-switchover--to = 新的主库；默认为同步从库
help-db-failover = 强制提升可能缺少已确认写入的主机；必须指定 --force
help-db-failover--force = 接受可能的数据丢失；必须指定，因为无损的故障切换会自动进行
help-db-failover--to = 要提升的主机；默认为数据最新的主机
help-db-verify = 比较所有从库或 Galera 成员的表，并检查损坏
help-db-pause = 暂停自动故障切换，以便维护服务器或停止 agent
help-db-resume = 恢复自动故障切换
help-db-resume--force = 即使有 agent 已停止也恢复，这可能中断客户端
help-db-reinit = 从主库复制数据，重新初始化从库
help-db-reinit--host = 要重新初始化的从库
help-db-backup = 等同于 `backup create db`；加 --list 时等同于 `backup list db`
help-db-search = 在二进制日志中查找 DROP 和 TRUNCATE 语句，并给出每条语句之前的恢复目标
help-db-search--schema = 只显示影响此库的语句
help-db-search--table = 只显示影响此表的语句，包括 DROP DATABASE
help-db-search--since = 起始时间，如 1h、'2 hours ago'、yesterday 或 '2026-11-20 14:05'（UTC）
help-db-search--until = 结束时间
help-db-search--limit = 最多显示多少条最新的匹配，上限为 1000
help-db-search--key = 集群和本机都没有密钥时，用于解密备份的密钥文件
help-db-restore = 等同于 `backup restore db`；未指定 --schema 和 --table 时等同于 `backup verify db`
help-db-import = 导入运行中的 MySQL 或 MariaDB 服务器，或导入转储文件
help-db-import-after =
    示例：
      # 列出无法原样迁移的内容
      quorate db import --from mover@10.0.0.5 --check
      # 复制并跟随该服务器，然后割接应用
      quorate db import --from mover@10.0.0.5
      quorate db cutover
      # 导入单个库的转储文件
      quorate db import --dump shop.sql.gz --as shop
help-db-import--from = 要导入的 MySQL 或 MariaDB 服务器，填写数据库主机访问它所用的地址。默认用户为 root，端口为 3306
help-db-import--password-env = 从此环境变量读取源库密码，不再提示输入
help-db-import--password-file = 从此文件的第一行读取源库密码，不再提示输入
help-db-import--tls = 连接源库时是否使用 TLS 以及校验哪些内容；默认在源库支持时使用 TLS
help-db-import--ca-file = 校验源库证书时只信任本机上此 PEM 文件中的 CA；未指定 --tls 时相当于 verify-ca
help-db-import--dump = 导入本机上的 SQL 转储文件，可以是压缩文件
help-db-import--schema-as = 转储文件未指明库名时使用的库名
help-db-import--schema = 只导入此库；可多次使用。默认为所有应用库
help-db-import--check = 只列出无法原样迁移的内容；导入会被拒绝时退出码为 1
help-db-import--replace = 替换非空的库
help-db-import--once = 立即发布一份快照，不跟随源库，也不停止其写入
help-db-import--skip-accounts = 不导入账号和权限
help-db-import--jobs = 并行连接数；默认取决于数据库主机的 CPU 数
help-db-import--status = 显示当前或上一次导入
help-db-import--abort = 中止未完成的导入，并删除其暂存数据
help-db-cutover = 割接：停止源库写入，追平、校验并发布数据，完成导入
help-db-cutover--verify-all = 停写期间再比较一遍所有表；停写时间会变长
help-db-cutover--source-lost = 源库永久丢失时发布已复制的数据；尚未复制的写入会丢失
help-db-cutover--manual-stop = 按提示自行停止写入，用于无法设为只读的源库；使用 --yes 时请事先停止
help-secret = 显示自动生成的密码；轮换密码、密钥和 CA
help-secret-after =
    示例：
      # 轮换 CA
      quorate secret rotate --authorities
help-secret-show = 输出数据库账号的密码，或机密 service/NAME/SECRET
help-secret-show--name = 账号
help-secret-rotate = 在线轮换密码、备份密钥或 CA
help-secret-rotate--account = 轮换此数据库账号的密码或 service/NAME/SECRET；可多次使用
help-secret-rotate--backup-key = 轮换备份加密密钥；旧密钥保留，用于已有备份
help-secret-rotate--encryption-key = 轮换加密 Kubernetes Secret 的密钥。控制平面滚动重启三次
help-secret-rotate--authorities = 轮换 CA：旧证书全部失效。etcd 和 Galera 的成员滚动重启
help-secret-rotate--keep-outside = 与 --authorities 同用：网关和火种节点保留原根证书，外部客户端无需新的根证书
help-secret-rotate--all = 轮换所有自动生成的密码、备份密钥、Kubernetes 加密密钥和 CA
help-secret-rotate--yes = 跳过确认提示
help-alerts = 为集群文件输出 Prometheus 告警规则
help-destroy = 从所有主机上卸载集群
help-destroy--yes = 指定集群名称以跳过确认提示
help-destroy--delete-data = 同时删除 etcd 的数据；默认保留
help-schema = 输出集群文件的 JSON Schema，供编辑器使用
help-completions = 输出 shell 补全脚本

help-node = 添加、移除、替换、排空和重启主机
help-node-after =
    示例：
      # 添加计算节点
      quorate node add node4=10.88.0.14 --roles compute
      # 替换已永久丢失的主机
      quorate node replace --lost node2 node4=10.88.0.14
help-node-add = 将主机添加到集群文件并显示计划
help-node-add--hosts = 名称和地址，例如 node4=10.88.0.14,node5=10.88.0.15；可追加 +ADDRESS 指定业务地址，追加 @ADDRESS 指定 SSH 地址
help-node-add--roles = 角色，例如 control,gateway,database
help-node-ok-to-stop = 检查停止主机是否会中断服务：不会则返回 0，否则返回 1 并说明影响
help-node-ok-to-stop--hosts = 主机名，例如 node4,node5
help-node-remove = 排空主机、卸载其组件，并将其从集群和集群文件中移除
help-node-remove--hosts = 主机名，例如 node4,node5
help-node-remove--lost = 将不可达的主机视为永久丢失；再次开机前必须清除其数据
help-node-remove--delete-data = 同时删除其上 etcd 的数据；默认保留
help-node-remove--keep-authorities = 不轮换 CA；这些主机的证书仍然有效
help-node-replace = 用具有新名称和地址的主机替换现有主机
help-node-replace--host = 要替换的主机
help-node-replace--successor = 新主机，例如 node7=10.88.0.17；可追加 +ADDRESS 指定业务地址，追加 @ADDRESS 指定 SSH 地址
help-node-replace--engines = 文件未指定引擎镜像时，为新主机提供引擎的镜像
help-node-replace--lost = 将不可达的主机视为永久丢失；再次开机前必须清除其数据
help-node-replace--delete-data = 同时删除其上 etcd 的数据；默认保留
help-node-replace--keep-authorities = 不轮换 CA；这些主机的证书仍然有效
help-node-clean = 卸载已移除主机上残留的集群组件，例如丢失后重新上线的主机
help-node-clean--host = 名称和地址，例如 node3=10.88.0.13
help-node-clean--delete-data = 同时删除其上 etcd 的数据；默认保留
help-exec = 以 root 身份在主机上运行命令
help-exec-after =
    示例：
      # 打开数据库命令行
      quorate exec node1 mariadb
      # 列出 etcd 成员
      quorate exec node1 etcdctl member list
help-exec--host = 主机
help-exec--command = 命令及其参数；默认为 shell。含空格的单个参数由 sh 执行。可直接使用引擎的程序，etcdctl 自带证书
help-engines = 为没有软件源的主机构建引擎镜像
help-engines-build = 在有软件源的机器上，用 Debian 软件包构建镜像
help-engines-build--output = 输出文件；不覆盖已有文件。默认为 quorate-engines.img，指定 --arch 时为 quorate-engines-ARCH.img
help-engines-build--arch = 主机的架构：x86_64 或 aarch64；默认与本机相同
help-engines-build--for = 加入该集群文件另外需要的内容：Kubernetes 的容器运行时、BIND、nfs-ganesha、其服务的软件包。可重复
help-engines-build--release = 软件包所属的 Debian 版本：bookworm（12）或 trixie（13）
help-engines-build--sources = 从该 apt 源列表获取软件包，例如 snapshot.debian.org 某日的快照；默认用本机的源
help-engines-build--key = 给镜像签名的密钥；没有则生成。默认 ~/.local/state/quorate/engines.key
help-engines-show = 列出镜像中的内容
help-engines-show--all = 列出构建镜像所用的全部软件包，包括库
help-lab = 在本机创建测试主机，并从外部注入故障
help-lab--name = 实验环境的名称；可多个并存
help-lab-up = 创建主机，全部可用 SSH 登录后返回
help-lab-up--bare = 创建仅含 systemd 和 sshd 的主机，不含引擎和软件包管理器
help-lab-up--count = 主机数量，依次命名为 node1 到 nodeN
help-lab-up--file = 主机名和地址取自集群文件
help-lab-up--subnet = 主机所在网络，例如 10.88.0.0/24；默认选择空闲网段
help-lab-up--networks = 把所有主机接入一个附加网络；第一个网络名为 cluster
help-lab-up--filesystems = 给每台主机的某个目录单独的文件系统，并限定大小，例如 /var/lib/mysql=400M
help-lab-up--vms = 以虚拟机运行这些主机：速度较慢，但可模拟真实断电
help-lab-up--vm-architecture = 虚拟机的架构：x86_64 或 aarch64（始终为裸主机）
help-lab-up--profile = 主机模仿的系统：debian、rocky（始终为裸主机）、ubuntu 或 selinux（仅限虚拟机）
help-lab-up--release = 主机运行的 Debian 版本：bookworm（12）、trixie（13），裸主机还可用 bullseye（11）
help-lab-exec = 以 root 在主机中执行命令；其退出码即本命令的退出码
help-lab-kill = 对主机强制断电
help-lab-start = 重新开机，磁盘保持原样
help-lab-pause = 冻结主机
help-lab-resume = 让冻结的主机继续运行
help-lab-cut = 把主机与所有其他主机隔离，或把两组互相隔离：`cut node1`、`cut node1,node2 node3,operator`
help-lab-cut--network = 只切断这些主机与该网络的链路
help-lab-cut--unplug = 同时去掉载波，相当于拔掉网线
help-lab-inject = 注入限时的部分故障：`inject node3 loss 30`
help-lab-inject--seconds = 故障的持续时间
help-lab-inject-loss = 按此百分比丢弃来自其他主机的数据包
help-lab-inject-mtu = 静默丢弃来自其他主机的更大的数据包
help-lab-inject-flap = 每 5 秒中有 2 秒丢弃所有流量
help-lab-inject-stall = 每 1.4 秒中有 1.2 秒停止某个单元的进程
help-lab-inject-inodes = 耗尽某个独立文件系统的 inode
help-lab-heal = 清除所有网络分区和注入的故障，或仅清除以相同参数创建的分区
help-lab-move = 更改一台主机的地址，或将所有主机迁移到另一个网段
help-lab-move--host = 主机；省略时迁移所有主机
help-lab-move--address = 它在实验环境网段中的新地址
help-lab-move--subnet = 所有主机的新网段；默认选择空闲网段
help-lab-heal--network = 只恢复这些主机与该网络的链路
help-lab-status = 显示每台主机的状态：运行、冻结、隔离、关闭
help-lab-down = 删除实验环境及其所有资源
help-lab-down--unblock = 同时允许发往已删除实验环境网段的流量再次离开本机
help-lab-down--all = 删除所有实验环境，包括崩溃后的残留
help-maintenance = 让主机进入或退出维护模式
help-maintenance-after =
    示例：
      # 为 node1 停机做准备
      quorate maintenance enter node1
      # 恢复服务
      quorate maintenance exit node1
help-maintenance-enter = 排空主机以便停机，并将成员故障告警静默最多一天。若停机会中断服务则报错，除非使用 --force
help-maintenance-enter--hosts = 主机名，例如 node4,node5
help-maintenance-enter--force = 列出将要中断的服务和能力，确认后继续。不适用于多副本数据失去 quorum 的情况
help-maintenance-exit = 让主机恢复服务，并重新启用其告警
help-maintenance-exit--hosts = 主机名，例如 node4,node5
help-service = 列出、重启、停止和启动服务的实例
help-service-after =
    示例：
      # 显示所有实例
      quorate service list
      # 逐个实例重启服务
      quorate service restart web
help-service-list = 列出每个实例的状态、健康状况、角色和重启次数
help-service--names = 服务名
help-service-stop = 在所有主机上停止服务，并保持停止，直到运行 `service start`
help-service-start = 启动已停止的服务，并等待其恢复健康
help-service-restart = 滚动重启：逐个排空并重启实例，待其恢复健康后再处理下一个
help-service-restart--name = 服务名
help-service-restart--host = 只重启这些主机上的实例，例如 node1,node2
help-service-restart--yes = 跳过确认提示，即使重启会中断服务
help-storage = 备份和恢复共享存储
help-storage-backup = 等同于 `backup create files`；加 --list 时等同于 `backup list files`
help-storage-restore = 等同于 `backup restore files --yes`
help-backup = 创建、列出、验证和恢复数据库、文件和 etcd 的备份
help-backup-after =
    示例：
      # 立即备份数据库
      quorate backup create db
      # 检查最新的 etcd 快照是否可用
      quorate backup verify etcd latest
      # 把一个库按时间点恢复，并使用新名称
      quorate backup restore db latest --until '2026-11-20 14:05:00' --schema shop --as shop_old
help-backup--backup = `quorate backup list` 所列的名称，或 `latest`
help-backup--list = 列出已有的备份
help-backup--key = 集群和本机都没有密钥时，用于解密备份的密钥文件
help-backup--kubernetes = 使用 Kubernetes etcd，而非集群协调用的 etcd
help-backup--until = 按时间点恢复的目标：UTC 时间（如 '2026-11-20 14:05:00'，不含该秒）、最后一个要应用的事务的 GTID，或 `latest`。默认为备份时间。备份 `latest` 指该目标之前的最后一份
help-backup-create = 立即创建备份
help-backup-create-db = 备份数据库，并做恢复验证
help-backup-create-db--no-verify = 跳过恢复验证；没有通过验证的备份不算有效
help-backup-create-files = 备份共享存储，并验证备份
help-backup-create-etcd = 为每个 etcd 生成一个快照，保存到备份目标
help-backup-create-etcd--kubernetes = 集群没有 Kubernetes 时报错；即使不加此选项，也会包含它的 etcd
help-backup-list = 列出已有的备份
help-backup-list-db = 列出数据库备份：距今多久、大小、可恢复的范围
help-backup-list-files = 列出共享存储的备份
help-backup-list-etcd = 列出 etcd 快照
help-backup-verify = 检查备份是否可用，不修改线上数据
help-backup-verify-db = 将备份或某个时间点恢复到临时实例，并检查其中的表
help-backup-verify-files = 解密共享存储的备份，并读取其中的所有文件
help-backup-verify-etcd = 下载并解密快照，验证其校验和
help-backup-restore = 先显示将被替换的内容，再将备份恢复到集群
help-backup-restore-db = 将备份或某个时间点的库或表导入线上数据库
help-backup-restore-db--schema = 将此库导入线上数据库；可多次使用
help-backup-restore-db--table = 将此表导入其所属的线上库，命名为 TABLE_restored；可多次使用
help-backup-restore-db--under = 以此名称导入库或表，保留现有的库或表
help-backup-restore-db--replace = 先创建全量备份，再覆盖线上的库或表
help-backup-restore-files = 将文件恢复到共享存储上的新目录
help-backup-restore-files--path = 只恢复这个文件或目录；可多次使用
help-backup-restore-files--under = 新目录的名称，位于共享存储的根目录；默认为 restored-备份名
help-backup-restore-etcd = 从快照恢复所有 etcd 成员；数据库内容不受影响
help-backup-restore-etcd--replace = 替换当前的 etcd 数据；原数据保留在主机的其他目录中
help-snapshot = 将 etcd 快照保存为本地文件，或从本地文件恢复
help-snapshot-list = 等同于 `backup list etcd`
help-snapshot-take = 等同于 `backup create etcd`
help-snapshot-save = 将快照保存为标准 etcd 格式的本地文件
help-snapshot-save--to = 要写入的文件，不能已经存在
help-snapshot-save--backup = 下载已有快照（`backup list etcd` 所列的名称，或 `latest`），不创建新快照
help-snapshot-save--key = 集群和本机都没有密钥时，用于解密备份的密钥文件
help-snapshot-restore = 从快照文件恢复所有 etcd 成员；数据库内容不受影响
help-snapshot-restore--from = 由 `quorate snapshot save` 或 etcdctl 生成的快照文件
help-snapshot-restore--replace = 替换当前的 etcd 数据；原数据保留在主机的其他目录中
help-snapshot-restore--yes = 跳过确认提示
help-node-list = 列出主机及其活动角色
help-node-list--json = 输出 JSON
help-node-drain = 迁出主机上的活动角色（虚拟 IP、主库、etcd leader），直到执行 `undrain`
help-node-drain--hosts = 主机名，例如 node4,node5
help-node-undrain = 允许已排空的主机重新承担活动角色
help-node-undrain--hosts = 主机名，例如 node4,node5
help-node-fence = 确认 Kubernetes 节点已关机，使其 Pod 和卷迁移到其他节点
help-node-fence--host = 已关机的节点
help-node-fence--yes = 跳过确认提示
help-node-readdress = 将集群迁移到文件中的主机地址，保留所有数据
help-node-readdress--without = 这些主机不可达或已重装时仍继续；它们恢复后再次运行此命令
help-node-readdress--recover-with = 与 --without 合用：用这台主机的数据重启 Galera。只存在于缺失成员上的写入将被丢弃
help-node-readdress--force = 即使会造成服务中断，也停止仍在提供服务的主机
help-node-rename = 重命名主机，保留其数据
help-node-rename--host = 主机当前的名称
help-node-rename--name = 新名称
help-node-rename--force = 即使会造成服务中断，也停止仍在提供服务的主机
help-upgrade = 滚动升级引擎，并可按需重启主机
help-upgrade-after =
    示例：
      # 升级引擎，并按需重启主机
      quorate upgrade --reboot
help-upgrade--only = 仅此引擎或组件，例如 etcd 或 mariadb；可多次使用
help-upgrade--hosts = 仅在这些主机上，例如 node1,node2；重启也仅限于它们
help-upgrade--engines = 从该镜像获取更新的引擎，代替文件中指定的镜像；每种架构指定一次
help-upgrade--reboot = 重启运行着旧内核或旧 C 库的主机
help-upgrade--no-backup = 升级前不备份数据库
help-upgrade--yes = 跳过确认提示
help-node-reboot = 滚动重启：逐台排空并重启主机，待其重新加入后再处理下一台
help-node-reboot--hosts = 主机名，例如 node4,node5
help-node-reboot--yes = 跳过确认提示
help-platform = 备份和恢复已安装的平台，或显示其密码
help-platform-backup = 将平台的数据库、etcd 和卷备份为一个备份集，或列出备份集
help-platform-backup--list = 列出已有的备份集
help-platform-restore = 将平台恢复到某个备份集，例如升级前的备份集
help-platform-restore--set = 备份集名称，见 `platform backup --list`；或 `latest`。默认为未完成的恢复所用的备份集，否则为最新的备份集
help-platform-restore--key = 集群和本机都没有密钥时，用于解密备份的密钥文件
help-platform-password = 显示为管理员生成的密码
help-handover = 生成平台安装程序所需的配置和命令
help-handover--output = 输出目录；文件含有密码，仅当前用户可读
help-handover--update-region = 安装 Rainbond 之后：把它的数据中心记录指向端点而不是某一台主机；不写任何文件
help-handover--yes = 跳过确认提示
help-watch = 从集群外部监控，所有主机均不可达时发送通知
help-export = 输出 Prometheus、Grafana、负载均衡器或 Kubernetes 的配置
help-export-prometheus = 输出用于采集各 agent 的 Prometheus 配置
help-export-alertmanager = 输出告警的 Alertmanager 抑制规则
help-export-grafana = 输出本集群的 Grafana 仪表盘
help-export-balancer = 输出外部端点的负载均衡器配置
help-export-balancer--kind = 负载均衡器的种类
help-export-storage-class = 为 Kubernetes 输出基于文件中 NFS 导出的 StorageClass
help-export-storage-class--name = StorageClass 名称
help-apply--from = 若这个离线包带有引擎，则使用其中的引擎；随后把它推送到火种节点
help-bundle = 将镜像、chart、文件和软件包打包，供离线使用
help-bundle-create = 按清单或集群文件下载内容并生成带签名的离线包；重新运行可断点续传
help-bundle-create--recipe = 清单或集群文件
help-bundle-create--output = 输出文件；不覆盖已有文件
help-bundle-create--arch = 主机的架构（x86_64 或 aarch64），代替清单中的 `platforms`；可重复
help-bundle-create--from = 以此离线包为基础创建增量包，省略其已有内容
help-bundle-create--part-size = 按这个大小分卷，例如 4000M 或 25G
help-bundle-create--key = 用于签名的密钥；不存在则生成。默认为 ~/.local/state/quorate/bundle.key
help-bundle-verify = 校验离线包的签名和全部内容
help-bundle-verify--signer = 要求离线包由此签名者签名
help-bundle-inspect = 列出离线包的内容，使用它们在火种节点上的名称
help-bundle-diff = 显示较新的离线包中新增、变更和移除的内容
help-bootstrap = 管理火种节点：推送离线包、主备切换、回切
help-bootstrap--only = 仅更新此主机；另一台在同步完成前停止服务
help-bootstrap--yes = 移除镜像或文件时跳过确认提示
help-bootstrap-status = 显示两台火种节点的内容、当前活动节点，以及各主机能否拉取
help-bootstrap-status--verify = 先校验全部内容
help-bootstrap-push = 将离线包上传到两台火种节点，均上传完成后生效
help-bootstrap-push--allow-older = 允许推送比当前版本更旧的离线包
help-bootstrap-rollback = 回滚上一次推送
help-bootstrap-uploads = 列出客户端上传的镜像，包括无 tag 的镜像
help-bootstrap-switch = 将端点切换到备用火种节点
help-bootstrap-failback = 将端点切回主火种节点
help-kubeconfig = 创建、列出或吊销 kubeconfig
help-kubeconfig--days = 有效天数
help-kubeconfig--user = 为该用户创建可吊销的 kubeconfig，而不是管理员 kubeconfig
help-kubeconfig--role = 用户的 ClusterRole，如 view、edit、admin 或 cluster-admin
help-kubeconfig--namespace = 仅在该命名空间中授予角色
help-kubeconfig--list = 列出有效的用户 kubeconfig
help-kubeconfig--revoke = 吊销具有该 ID 的用户 kubeconfig
help-lab-up--nested = 允许主机运行容器；集群文件包含 Kubernetes 时自动启用
help-snapshot-save--kubernetes = 保存 Kubernetes etcd，而非集群协调用的 etcd
help-snapshot-restore--kubernetes = 恢复 Kubernetes etcd，而非集群协调用的 etcd。其控制平面和 kubelet 会重启

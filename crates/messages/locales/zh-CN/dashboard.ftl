## Comments in the output of `quorate export prometheus`

scrape-header =
    Quorate 集群 { $cluster } 的 Prometheus 配置。主机变更后请重新导出。
    如果已有 Prometheus，请把采集任务和 rule_files 条目复制到它的配置中。
    Prometheus 必须能访问每台主机的 TCP { $port } 端口。如果防火墙只放行集群主机，
    请在其中一台主机上运行 Prometheus，或为它的地址放行该端口。该端口没有身份认证。
scrape-rules = 生成告警规则：quorate alerts > quorate-{ $cluster }.rules.yml
scrape-labels =
    仪表盘依赖任务名称和下面的标签。
    已带有 host 标签的序列（如 quorate_maintenance）必须保留原值。

## The dashboard. A panel's message is its title, and `about` is its description.

dashboard-description = 由 quorate export grafana 生成。集群文件变更后请重新导出。
dashboard-data-source = 数据源
dashboard-no-data = 无数据
dashboard-no-host = 无
dashboard-no-redundancy = 0（无冗余）
dashboard-days = 天
dashboard-expired = 已过期

dashboard-section-hosts = 主机和组件
dashboard-section-database = 数据库
dashboard-section-disks = 磁盘
dashboard-section-certificates = 证书
dashboard-section-alerts = 告警

dashboard-tolerance = 可容忍故障数：还允许几台主机故障
    .about = 在不中断服务的前提下，还允许几台主机同时故障。“0（健康时 1）”表示不能再有主机故障，而健康的集群可容忍一台。该值按 quorate status 的规则由 agent 的探测结果算出；quorate status 还会执行其他检查。agent 无响应的主机计为故障。
dashboard-tolerance-history = 可容忍故障数的变化
    .about = 空白表示 Prometheus 当时没有采集该集群。
dashboard-hosts = 主机
    .about = Prometheus 无法采集某主机的 agent 时，该主机为不可达；有探测失败或报告问题时为降级。
dashboard-members = 各组件的正常成员数
    .about = 通过 agent 探测的成员数（与告警的计数一致），以及集群文件中的成员数。不可达主机上的成员计为故障。

dashboard-vip = 虚拟 IP 持有者
    .about = 其 agent 报告持有该地址的主机。必须有且只有一台。
dashboard-vip-history = 持有者的变化
    .about = 每一行表示某台主机持有某个端点地址的时段。
dashboard-vip-held = 持有

dashboard-writer = 写节点
    .about = 接受写入的主机。必须有且只有一台。
dashboard-database-members = 数据库成员
    .about = 各成员报告的状态。“无数据”表示数据库或其 agent 无响应。
dashboard-member-not-primary = 不在主组件中
dashboard-member-joining = 正在加入
dashboard-member-donor = 正在提供数据或暂停同步
dashboard-member-joined = 正在追赶
dashboard-member-synced = 已同步
dashboard-member-not-following = 未在复制
dashboard-member-replica = 从库
dashboard-member-primary = 主库
dashboard-heartbeat = 延迟（距上次心跳）
    .about = 写节点每秒更新一次心跳行，这里是各成员读到的心跳距今的时间。虚线为告警阈值。
dashboard-flow-control = 流控暂停时间占比
    .about = 最近五分钟内，写入等待慢成员的时间占比。虚线为告警阈值。
dashboard-receive-queue = 接收队列
    .about = 等待应用的写集数量。虚线为告警阈值。
dashboard-lag = 复制延迟
    .about = 各从库落后于主库的时间。未在复制的从库没有数值。虚线为告警阈值。
dashboard-connections = 连接使用率
    .about = 当前连接数占连接数上限的比例。虚线为告警阈值。

dashboard-disk-free = 磁盘剩余空间
    .about = 各组件数据所在文件系统的剩余空间。
dashboard-disk-history = 磁盘剩余空间的变化
    .about = 位于同一文件系统的组件数值相同。
dashboard-heals = 待修复的文件数
    .about = 各 GlusterFS brick 尚需复制到其他 brick 的文件数。

dashboard-certificate-cluster = 集群证书剩余有效期
    .about = 各主机上最早过期的集群证书或其 CA 的剩余有效期。
dashboard-certificate-gateway = 网关证书剩余有效期
    .about = 各网关上最早过期的自有证书的剩余有效期。
dashboard-certificate-console = 控制台证书剩余有效期
    .about = 各 Web 控制台的自有证书的剩余有效期。
dashboard-certificate-kubernetes = API server 证书剩余有效期
    .about = 各 Kubernetes API server 证书的剩余有效期。

dashboard-backups = 备份
    .about = 最新备份过旧或备份目标缺失时，检查失败。首次备份到期之前，检查也会通过。详情请运行 quorate status。
dashboard-backup-failing = 检查失败
dashboard-backup-warning = 警告
dashboard-backup-current = 未逾期

dashboard-alerts = 正在触发的告警
    .about = 需要在 Prometheus 中加载 quorate alerts 的规则。处理方法见告警处理手册。
    .empty = 没有正在触发的告警，或尚未加载 quorate alerts 的规则
dashboard-probes = 失败或有警告的探测
    .about = 不可达的主机不会报告探测结果。处理方法请运行 quorate status 查看。
    .empty = 可达的主机均未报告问题
dashboard-label-alertname = 告警
dashboard-label-severity = 级别
dashboard-label-host = 主机
dashboard-label-component = 组件
dashboard-label-name = 探测
dashboard-label-code = 警告

# 程序自身的文字。

label-error = 错误：
label-warning = 警告：
label-info = 提示：
label-help = 建议：

file-not-deployable = { $cluster }：文件格式正确，但 `apply` 会拒绝它。请先解决上述问题
file-right = { $cluster }：文件校验通过，共 { $hosts } 台主机
file-problems-alike = … 同类问题还有 { $count } 处，位于第 { $lines } 行
file-problems = { $path }：发现 { $count } 个错误
host-keys-new = 以下主机是第一次连接。请在主机控制台上用 `ssh-keygen -lf` 核对指纹：
host-keys-question = 指纹是否正确？[y/N]
preflight-summary = { $hosts } 台主机：{ $errors } 个错误，{ $warnings } 个警告

stage-configure = 配置
stage-run = 运行
stage-once = 引擎内部

change-ensure = 不存在则新建
change-create = 新建
change-change = 修改
change-start = 启动
change-stop = 停止
change-restart = 重启
change-reload = 重新加载
change-enable = 开机自启
change-drift = 配置漂移：在 Quorate 之外被改动
change-hidden = { $aspect }：替换为集群状态中的值（不显示）
change-encryption-keys = 更新用于加密 Kubernetes Secret 的密钥（不显示）。轮换时先添加新密钥，所有 Secret 重新加密后再删除旧密钥

plan-empty = { $hosts } 台主机无需改动
plan-summary = { $hosts } 台主机共 { $steps } 步，其中 { $blocked } 步受阻
plan-leftovers = { $host } 上仍有已从集群文件中删除的资源：{ $keys }

apply-question = 执行以上计划？[y/N]
apply-question-details = 执行以上计划？[y/N，d 显示每一处改动]
apply-stopping = { $steps ->
    [0] 正在停止：没有正在执行的步骤，也不再开始新的步骤。再按一次 Ctrl-C 立即退出，锁随后最多再保持 20 秒。
   *[other] 将在当前 { $steps } 个步骤完成后停止。再按一次 Ctrl-C 立即退出，锁随后最多再保持 20 秒。
}
note-apply-first-part = 这是两份计划中的第一份。离线包推送之后再部署 Kubernetes、存储和服务。
apply-unchanged = 没有需要改动的内容，用时 { $seconds } 秒
apply-done = { $done } 步完成，用时 { $seconds } 秒；日志在 { $directory }
apply-incomplete = { $total } 步中完成 { $done } 步，用时 { $seconds } 秒。请解决上面指出的问题，再执行一次 apply 即可完成其余步骤。日志在 { $directory }
apply-part-stopped = { $total } 步中完成 { $done } 步，用时 { $seconds } 秒。日志在 { $directory }
apply-stopped = { $total } 步中完成 { $done } 步，用时 { $seconds } 秒，随后停止。`quorate apply` 可完成其余步骤。日志在 { $directory }
note-apply-stopped-before = 已停止。
step-skipped = 未开始，因为 { $needs } 没有完成

destroy-question = 这会从所有主机上卸载 { $cluster }。请输入集群名称以继续：
destroy-host = { $host }：已移除 { $removed } 项，保留 { $kept } 项
destroy-kept = { $kind ->
        [data] 保留的数据
        [directory] 保留的目录
        [package] 保留的软件包
        [user] 保留的账号
       *[other] 另外保留
    }：{ $names }

state-healthy = 健康
state-degraded = 降级
state-lost = 不可用
state-maintenance = 维护中
state-drained = 已排空
state-unknown = 未知
state-unreachable = 不可达
status-host-group = { $count } 台主机
status-build = Quorate { $build }
status-build-on-hosts = Quorate { $build }：{ $hosts }
status-build-here = 本程序是 { $build }。`quorate plan` 会显示能否将它应用到各主机。
status-hosts-summarised = 如需列出每台健康的主机，请运行 `quorate status --all-hosts`。
host-gone-for-good = 如果 { $host } 已永久丢失，`quorate node replace --lost { $host } NAME=ADDRESS` 可由另一台机器接替它的工作。
margin-of = { $now }（健康时 { $full }）

column-capability = 功能
column-state = 状态
column-margin = 可容忍故障数
column-message = 说明
column-service = 组件
column-platform = 平台
column-healthy = 健康/总数
column-node = 主机
column-address = 地址
column-roles = 角色

capability-control = 控制平面
capability-coordination = 协调服务（etcd）
capability-database = 数据库
capability-reads = 读取
capability-ingress = 流量入口
capability-artifacts = 镜像仓库
capability-storage = 存储
capability-export = NFS 导出
capability-workloads = 工作负载
capability-platform = 平台登录
subject-service = 服务 { $service }
margin-external = 外部
hosts-not-ready = 请先解决以上问题。`quorate check --hosts` 会列出全部检查结果，包括警告。
no-changes = 未做任何更改。

note-alert-reduced = { $component }：{ $total } 个成员中至少有一个故障；冗余降低
note-alert-no-margin = { $component }：已无冗余，无法再容忍任何故障
note-alert-stopped = { $component }：没有任何主机在正常工作；客户端不受影响
note-alert-lost = { $component } 已中断：{ $below ->
        [1] 没有正常的成员
       *[other] { $total } 个成员中需要 { $below } 个正常
    }

apply-resumed = 上一次运行在 { $step }（开始于 { $at }）中途被打断；现从主机的实际状态继续

db-record = 第 { $epoch } 任期：{ $primary } 为主库；同步从库：{ $sync }
db-record-last = 第 { $epoch } 任期：没有主机接受写入；上一任主库是 { $primary }；同步从库：{ $sync }
db-record-unreachable = 第 { $epoch } 任期：无法查询最后已知的主库 { $primary }；同步从库：{ $sync }
db-durability-disk = 持久性：replicaDisk（同步从库将写入刷盘后才确认）
db-durability-memory = 持久性：replicaMemory（同步从库断电且主库永久丢失时，最近的写入会丢失）
db-nobody = 无（写入仅由主库自己确认）
db-nobody-waits = 无（写入等待从库确认）
db-column-host = 主机
db-column-role = 角色
db-column-log = 日志位置
db-column-lag = 延迟
db-column-if-lost = 若此刻故障
db-role-primary = 主库
db-role-primary-alone = 主库，异步
db-role-primary-waits = 主库，等待从库
db-role-synchronous = 同步从库
db-role-asynchronous = 异步从库
db-role-waiting = 等待中（{ $why }）
db-role-promoting = 正在提升为主库（{ $why }）
db-role-handing-over = 正在主从切换
db-role-fencing = 正在自我隔离（{ $why }）
db-role-starting = 正在启动
db-role-silent = 无响应
db-role-uncoordinated = （最近没有 etcd 的响应）
note-db-switched = { $host } 现为主库（{ $seconds } 秒）
note-db-switching = 最多等待 { $seconds } 秒，让 { $host } 应用已写入的内容；在此之前仍由 { $primary } 接受写入
note-db-switched-alone = 还没有同步从库，因此没有主机能接替 { $host }：停止任何主机之前请先查看 `quorate db status`
note-db-forced = { $host } 已被强制提升为主库（{ $seconds } 秒）。请检查应用是否有写入丢失。
note-db-reinitialised = { $host } 已用主库数据的新副本重新开始复制（{ $seconds } 秒）
note-db-failover-warning =
    由于可能丢失数据，未执行自动故障切换。上一任主库是 { $primary }，已确认的写入位于该主机或其同步从库：{ $sync }。
    把 { $host } 提升为主库（其日志止于 { $log }）会永久丢失它缺少的所有已确认写入。无响应的主机：{ $silent }。
    也可以恢复 { $primary } 或同步从库：这样不会丢失任何数据，数据库随后自动恢复。若故障切换已暂停，请恢复 { $primary } 并运行 `quorate db resume`。
note-db-failover-behind = { $ahead } 上有 { $host } 缺少的写入。要保留这些写入，请使用 --to { $ahead }
note-db-reinit-warning = { $host } 上的数据将被主库数据的副本替换。现有数据会保留在数据目录的 .quorate-old 中，直到以后的克隆需要这部分空间。
db-go-on = 继续吗？[y/N]

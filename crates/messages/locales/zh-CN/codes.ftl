# 出现在其他消息中的代码和短语：数据库服务器状态异常的原因、要求 systemd 做的事、程序自己的错误用语。

reason-lease-gone = 它在 etcd 中的租约已不存在
reason-lease-over = 它的租约已到期
reason-stray-primary = 它不是主库却可写
reason-server-silent = 数据库服务器无响应
reason-server-ended = 数据库服务器已停止
reason-server-lost = 数据库服务器在此期间故障
reason-server-stuck = 数据库服务器停滞
reason-log-failed = 其二进制日志已失效
reason-log-broken = 主库的二进制日志已失效或被重置
reason-semi-sync-off = 提交没有等待同步副本
reason-foreign-replica = 集群之外的副本正在确认提交
reason-paused = 故障切换已暂停
reason-audit = 正在检查其二进制日志是否存在分歧
reason-start = 数据库服务器正在启动
reason-start-failed = 数据库服务器未能启动
reason-look = 正在检查数据库服务器
reason-no-sight = 尚未检查数据库服务器
reason-no-store = etcd 尚未响应
reason-no-record = etcd 中没有数据库的记录
reason-stale-lead = 正在释放自己先前的租约
reason-follow = 正在建立复制
reason-follows = 它的服务器正在从其他主机复制
reason-not-applying = 没有应用收到的数据
reason-not-receiving = 没有从主库接收数据
reason-rebuild = 正在用主库的副本替换数据
reason-promotion = 正在提升另一台主机
reason-courtesy = 先由另一台主机接管
reason-retry = 稍后重试
reason-not-eligible = 可能缺少已确认的写入
reason-claim = 正在向 etcd 申请租约
reason-semi = 正在开启半同步复制
reason-tail = 等待从库收到它最后的写入
reason-record = 正在把新主库记入 etcd
reason-stop-receiving = 正在停止从旧主库接收
reason-other-member = 另一台同步从库尚未报告位置
reason-other-instance = 它的数据库服务器在此期间重启过
reason-other-goes-further = 另一台从库有更新的写入
reason-drain = 正在应用剩余的写入
reason-detach = 正在与旧主库断开复制
reason-synchronous = 需要先有同步从库
reason-writable = 正在开放写入

verb-start = 启动
verb-stop = 停止
verb-restart = 重启
verb-reload-or-restart = 重新加载或重启

error-no-answer-in-time = 请求超时
error-no-connection-in-time = 连接超时

os-error-2 = 文件或目录不存在（os error 2）
os-error-13 = 权限不足（os error 13）
os-error-20 = 不是目录（os error 20）
os-error-21 = 是一个目录（os error 21）
os-error-28 = 磁盘空间不足（os error 28）
os-error-30 = 文件系统只读（os error 30）

# 命令 `db import` 和 `db cutover`。

console-phase-import = 导入数据库

## 源库

import-password-question = { $host } 上 { $user } 的密码
note-import-needs-password = 无法提示输入源库密码。请在终端中运行此命令，或指定 --password-env 或 --password-file
note-import-bad-address = --from 无效：应为 [USER@]HOST[:PORT]，例如 mover@10.0.0.5:3306
note-import-password-in-address = --from 不能包含密码，因为其他用户可以读取命令行。请在提示时输入，或指定 --password-env 或 --password-file
note-import-loopback = 连接源库的是数据库主机，因此 { $host } 指的是那台主机，而不是本机；故障切换后它还会指向另一台主机。请使用所有数据库主机都能访问的地址。
note-import-external = 无法导入到外部数据库，因为 Quorate 不会修改这类服务器。请使用其提供方的迁移工具

## 检查

note-import-checking = 正在 { $host } 上检查 { $source }…
note-import-source = 来源：{ $source }
note-import-source-version = 来源：{ $source }（版本 { $version }）
note-import-schemas = 库：{ $names }
note-import-contents = 内容：{ $tables } 张表（约 { $size }），{ $objects } 个视图和存储程序，{ $accounts } 个账号
note-import-follows = 源库的变更：持续跟随，直到割接
note-import-cannot-follow = 源库的变更：无法跟随，割接时将在停写期间比较所有表
note-import-deferred = 延后同步的表，在停写期间更新（{ $tables } 张）：{ $names }
note-import-pause = 预计割接时停写：约 { $seconds } 秒
note-import-pause-verify-all = 预计割接时停写：比较一遍所有表所需的时间（--verify-all）
import-heading-conversions = 转换，不改变任何数据行（{ $count } 项）
import-heading-warnings = 警告（{ $count } 项）
import-heading-errors = 错误，会阻止导入（{ $count } 项）
import-check-passed = 检查未发现错误。
note-import-refused = 检查发现错误。请修复后重新运行此命令

## 开始与接续

note-import-will-copy = 数据将复制到暂存库，运行 `quorate db cutover` 之前应用看不到这些数据。源库只会被读取，其写入仅在快照开始时可能短暂阻塞。
note-import-will-copy-once = 一份快照将复制到暂存库，校验后随即发布。源库只会被读取，其写入仅在快照开始时可能短暂阻塞。
note-import-once-warning = 源库此后的写入不会被复制。
note-import-will-load = 转储文件将加载到暂存库，随后发布。请保持此命令运行：加载中断后会回滚。
note-import-declined = 操作未得到确认
note-import-done-before = 来自 { $source } 的导入已经完成，详见 `quorate db import --status`。此命令会开始一次新的导入。
note-import-other-unfinished = 另一个导入尚未完成：来自 { $source } 的 { $schemas }。请先完成它，或用 `quorate db import --abort` 中止
note-import-awaits-earlier = 正在等待此前来自 { $source } 的导入结束…
note-import-attaching =
    { $summary }
    接续此导入。它沿用开始时的选项。
note-import-keeps-login = 无法验证源库的登录信息，因此导入继续使用已保存的凭据：{ $error }
note-import-worker-not-started = 无法在 { $host } 上启动工作进程：{ $error }
note-import-standby-not-started = 无法在 { $host } 上启动工作进程：{ $error }。如果该主机成为写节点，请重新运行同一条 `quorate db import` 命令
note-import-not-running = 导入没有在运行。{ $remedy }

## 状态与进度

note-import-summary = 来自 { $source } 的导入：{ $state }
note-import-in-db-status = { $summary }。详见 `quorate db import --status`
note-import-unfinished = 来自 { $what } 的导入尚未完成。请用 `quorate db import --status` 查看。
note-import-state-definitions = 正在读取定义
note-import-state-copying = 正在复制数据：{ $done }/{ $tables } 张表，{ $amount }
note-import-state-comparing = 正在比较数据：{ $done }/{ $tables } 张表，{ $amount }
note-import-amount-at-rate = { $amount }，{ $rate }/s
note-import-state-log = 正在追赶源库，落后 { $seconds } 秒
note-import-state-following = 正在跟随源库，落后 { $seconds } 秒；可以割接
note-import-state-ready = 已复制；可以割接
note-import-state-loading = 正在加载转储文件
note-import-state-publishing = 正在发布数据
note-import-state-done = 已完成
note-import-state-aborting = 正在删除暂存数据
note-import-state-aborted = 已中止
note-import-state-failed = 已失败
note-import-state-no-worker = 已停滞，因为工作进程没有运行
note-import-state-troubled = 上一步出错
note-import-position = 源库二进制日志位点：{ $position }
note-import-worker = 工作进程：{ $host }，最近一次心跳在 { $seconds } 秒前
note-import-last-error = 最近的错误：{ $error }
note-import-source-stopped = { $source } 已停止写入。
import-none = 此集群没有导入过数据库。
note-import-status-without-writer = 数据库没有可访问的写节点，此状态可能已过时。
note-import-no-answer = 没有数据库服务器报告导入状态。请查看 `quorate db status`
note-import-no-writer = 数据库没有可访问的写节点。请查看 `quorate db status`
note-import-waiting-for-writer = 正在等待数据库产生写节点
note-import-retrying = 导入遇到错误，将会重试：{ $error }

## 中断

note-import-resume = 如需继续，请重新运行同一条 `quorate db import` 命令；如需中止导入，请运行 `quorate db import --abort`
note-import-resume-cutover = 如需继续，请运行 `quorate db cutover`；如需中止导入，请运行 `quorate db import --abort`
note-import-resume-publication = 如需完成发布，请运行 `quorate db cutover`
note-import-resume-abort = 如需完成回滚，请运行 `quorate db import --abort`
import-writes-and-remedy = { $writes ->
        [stopped] 源库仍处于停写状态。{ $remedy }
       *[running] { $remedy }
    }
note-import-detached = 已停止等待，操作仍在集群上继续。请用 `quorate db import --status` 查看。{ $remedy }
note-import-failed = 导入失败。{ import-writes-and-remedy }
note-import-cutover-failed = 割接失败。{ $writes ->
        [stopped] 源库仍处于停写状态。
       *[running] 此导入目前没有阻止源库写入。
    }{ $remedy }
note-import-error-persists = 导入已有 5 分钟没有进展，仍在集群上重试。{ import-writes-and-remedy }
note-import-no-worker = { $host } 上的工作进程没有响应。请用 `quorate exec { $host } journalctl -u quorate-import` 查看。{ import-writes-and-remedy }
note-import-lost-sight = 无法获取导入进度；数据库产生写节点后导入会继续。{ import-writes-and-remedy }
note-import-was-aborted = 导入已被中止，其暂存数据已删除。如需重新开始，请指定来源运行 `quorate db import`
note-import-completed-meanwhile = 导入在中止生效之前已经完成。详见 `quorate db import --status`
note-import-superseded = 写节点上已没有此导入的记录。请用 `quorate db import --status` 查看当前的导入
import-stopping-load = 正在回滚导入。如果再按一次 Ctrl-C，集群会自行完成回滚。
note-import-load-interrupted = 转储文件的加载被中断
note-import-load-rolled-back = 导入已回滚，线上的库没有改变。如需重新开始，请重新运行此命令
note-import-load-left = 线上的库没有改变，但无法确认回滚已完成：{ $error }。请用 `quorate db import --abort` 完成回滚

## 中止

note-import-abort-warning = 将中止此导入并删除其暂存数据。线上的库不会改变。
note-import-abort-resumes-source = 源库将恢复写入。
note-import-aborted = 已中止来自 { $source } 的导入，并删除其暂存数据。
import-nothing-to-abort = 没有未完成的导入。

## 割接

note-import-nothing-to-cut-over = 没有等待割接的服务器导入。请用 `quorate db import --from USER@HOST` 开始导入
note-import-cutover-done-before = 此导入已经完成。
note-import-awaits-copy = 暂存数据还不是最新的。正在等待导入…
note-import-awaits-replica = 正在等待同步从库（{ $seconds } 秒）
note-import-awaits-replica-lag = 正在等待同步从库，它落后 { $seconds } 秒
note-import-no-replica = 没有已追平的同步从库，故障切换会很慢或无法进行。请查看 `quorate db status`，并考虑稍后再割接。
note-import-will-cut-over = 割接先在 { $source } 仍可写入时比较所有表，然后将源库设为只读，复制最后的变更，并在此集群中发布这些库。
note-import-cutover-warning = { $source } 将保持只读（包括其上的其他库），其客户端可能被断开。在您把应用指向此集群之前，应用无法写入。
note-import-login-warning = 如果检查之后尚未处理以下问题，应用将无法访问数据库：{ $warning }
note-import-compares-before-stop = 正在比较所有表。在提示您停止应用之前，应用可以继续写入…
note-import-manual-not-ready = 割接尚未开始，应用可以继续使用源库。如需重试，请运行 `quorate db cutover --manual-stop`
note-import-will-cut-over-manually = 割接将从 { $source } 复制最后的变更，确认所导入的库在 5 秒内没有变化，然后在此集群中发布这些库。
note-import-stop-writes-now = 继续之前，请停止所有向 { $source } 写入的应用、定时任务和事件。源库仍可写入，之后写入其中的数据会丢失。
note-import-will-publish = 暂存数据将按现状发布，不会连接 { $source }。
note-import-loses-after = 源库在 { $position } 之后接受的写入将会丢失。
note-import-loses-deferred = 延后同步的表在上次同步之后的变更将会丢失，因此这些表可能比其他表更旧。
note-import-loses-since-copy = 源库在上次同步之后接受的写入将会丢失。
note-import-source-not-lost = 导入并未与 { $source } 失去联系。如果该服务器仍在运行，请去掉 --source-lost，以免丢失写入。
note-import-keep-source-off = { $source } 不会被设为只读。如果它恢复运行，请勿让应用连接它。

## 结果

note-import-following = 已复制并校验 { $source }。集群正在跟随其变更。
note-import-staged = 已复制并校验 { $source }。此后的变更将在割接时复制。
import-next-cutover = 准备好迁移应用后，请运行 `quorate db cutover`。在此之前，请让应用继续使用源库。
note-import-published = 已从 { $source } 导入 { $names }。
note-import-verified = 已对照源库校验 { $tables } 张表，共 { $rows } 行。
note-import-loaded = 已加载 { $tables } 张表，共 { $rows } 行。
note-import-paused = 写入暂停了 { $seconds } 秒。
note-import-connect = 请将应用连接到 { $address }:{ $port }（在集群主机上也可使用 { $name }）。
import-next-backup = 请用 `quorate backup create db` 备份导入的数据。
note-import-way-back = { $source } 的数据完好，处于只读状态。如需回退，请停止应用并在其上执行以下 SQL。写入此集群的数据不会复制回去。

## 命令行中的时间

time-invalid = 时间应形如 30m、'2 hours ago'、yesterday、14:05 或 '2026-11-20 14:05:00'；不带时区偏移时按 UTC 计

## quorate logs

logs-empty = 没有符合条件的日志。
logs-resumed = 已恢复连接，继续输出其日志
note-logs-retrying = 无法读取其日志，正在后台重试：{ $error }
note-logs-unknown-component = 本集群中没有名为“{ $name }”且有日志的组件、服务或单元。可选：{ $names }
note-logs-not-on-hosts = 所选单元只在 { $hosts } 上运行。请修改或去掉 --host
note-logs-empty-range = --since 晚于 --until。请指定更早的 --since；1h 这样的时长表示多久以前
note-logs-too-many-lines = --lines 最大为 { $limit }。如需更多，请用 --since 和 --until 分段读取
note-logs-truncated = 输出已达上限，较早的日志被省略。请指定组件、主机或更短的时间范围
note-logs-search-incomplete = 搜索已达时间上限，只覆盖了 { $at } 之后的日志。如需搜索更早的日志，请加上 --until @{ $second }，或指定组件
note-logs-bad-priority = 未知的级别。请使用 0 到 7 的数字，或以下之一：{ $names }
note-logs-no-host = 无法读取任何所选主机的日志。请恢复 SSH 访问后重试
note-logs-timeout = journalctl 在 { $seconds } 秒内没有返回日志。请检查主机的负载和磁盘

## quorate config

config-revision = 配置版本 { $generation }
config-identical = { $old } 与 { $new } 没有差异。
config-column-revision = 配置版本
config-column-time = 应用时间
config-column-operator = 操作者
config-current = 当前
config-password-question = { $user } 的 SSH 密码
config-sudo-question = { $user } 的 sudo 密码
note-config-needs-source = 找不到集群：{ $path } 不存在或为空。请指定集群文件，或用 --ssh [USER@]ADDRESS 指定集群中的任一主机
note-config-bad-destination = { $option } 的值无效：应为 [USER@]ADDRESS[:PORT]，其中地址是 IP 地址，例如 root@10.88.0.11
note-config-entry-unreachable = 无法连接 --ssh 指定的主机。请检查地址和端口，或改用集群中的其他主机
note-config-not-a-member = { $host } 不属于任何 Quorate 集群。请检查地址
note-config-no-control-host = { $host } 不保存集群文件，用相同的登录方式也无法读取任何控制主机。请用 --ssh 指定一台控制主机的地址
note-config-no-revision = 可连接的控制主机上没有配置版本 { $generation }。可选：{ $stored }
note-config-incomplete = 部分控制主机未能读取。它们可能保存着此处缺少的配置版本，包括更新的版本
note-config-key-missing = 该文件使用的 SSH 密钥 { $path } 在本机不存在。使用该文件前，请把 ssh.keyFile 改为您自己的密钥
note-config-ssh-login-refused = { $user } { $with ->
        [password] 用密码
        [key] 用密钥 { $keys }
       *[keys] 用密钥 { $keys }
    } 登录被拒绝；服务器{ $left ->
        [none] 没有给出其他登录方式。请检查用户名，并用 -i FILE 指定密钥，或用 --ask-password 输入密码
        [second] 还要求第二重验证 { $methods }，目前不支持
       *[other] 接受 { $methods }。请检查用户名，并用 -i FILE 指定密钥，或用 --ask-password 输入密码
    }
note-config-ssh-key-missing = 没有这个文件；请用 -i FILE 指定您的密钥，或用 `ssh-add` 把密钥加入 ssh-agent，或使用 --ask-password
note-config-ssh-key-encrypted = 密钥需要口令，但当前为非交互式会话；请在终端中运行，或用 `ssh-add` 把密钥加入 ssh-agent
note-config-ssh-login-cut = { $user } 登录时服务器断开了连接；可能是尝试次数过多（ssh-agent 中密钥很多时，请用 -i FILE 指定一个），或账号已锁定
note-config-ssh-sudo-password-needed = 需要密码；请加上 --ask-sudo-password，或在 sudoers 中设置 NOPASSWD

## quorate support-bundle

support-written = 已写入 { $path }（{ $kib } KiB）。
support-review = 已知的机密信息已被移除。归档中仍有主机名、地址和应用日志，分享前请先检查。
note-support-collecting = 正在从 { $hosts } 台主机收集状态、历史记录、配置和日志…
note-support-exists = 无法写入 { $path }：文件已存在。请用 --output 指定其他文件名
note-support-missing = 未能收集：{ $error }
note-support-truncated = { $files } 个日志文件缺少较早的条目，详见 manifest.json。如需包含，请增大 --lines，或用 --since 和 --until 指定更短的时间范围
note-support-too-large = 支持包已达到 { $mib } MiB 的上限。请用 --since 指定更短的时间范围
note-support-no-state = 没有控制主机提供集群的机密信息。脱敏只覆盖可连接主机上机密文件中的值、本机上的值和常见模式，请仔细检查日志
note-support-logs-withheld = 控制主机和该主机都未能提供机密信息，因此无法对这些日志脱敏。请恢复对控制主机的访问后重试
note-support-private-withheld = 该主机未能提供私有文件来源的副本，因此无法从其日志中移除这些内容。请在主机恢复响应后重试
note-support-private-unread = 私有来源中有 { $count } 个文件无法读取或超出限制，其内容可能未被脱敏。分享支持包前请检查相关服务的日志
note-support-rotated = { $at } 运行过 `quorate secret rotate`。Quorate 已不知道旧值，因此更早的日志中可能仍含有它们。分享支持包前请检查日志，或使用更晚的 --since
note-source-empty = 目录 { $path } 中没有文件，因此 `quorate apply` 会在每台主机上删除从它部署的所有文件。如非本意，请先恢复或重新构建其内容
note-support-unreadable-revision = 此版本的 Quorate 无法解析该配置版本，因此无法移除其中的机密信息

## 命令行帮助

help-logs = 显示所有主机的日志，按时间合并
help-logs-after =
    示例：
      # 查看所有单元最近十分钟的日志
      quorate logs --since 10m
      # 在所有主机上搜索最近一天的日志
      quorate logs --since 1d --grep 'connection refused'
      # 持续查看某个服务在两台主机上的日志
      quorate logs service/shop --follow --host node1,node2
help-logs--component = 组件（例如 etcd）、服务或单元；默认为集群的所有单元
help-logs--since = 起始时间，例如 1h、'2 hours ago'、yesterday 或 '2026-11-20 14:05'（UTC）
help-logs--until = 结束时间
help-logs--host = 只读取这些主机，例如 node1,node2；可多次使用
help-logs--grep = 只显示包含此文本的消息，不区分大小写；不是正则表达式
help-logs--priority = 只显示此 syslog 级别及更严重的级别，例如 err、warning 或 0 到 7 的数字
help-logs--follow = 持续输出新日志，直到被中断
help-logs--lines = 显示最新的 N 条；默认 100 条，指定 --since 时默认为上限 100000 条
help-logs--json = 输出 JSON；与 --follow 合用时每行一个对象
help-config = 查看和比较已应用的集群文件及其历史版本
help-config-after =
    示例：
      # 在没有集群文件的情况下输出已应用的文件
      quorate config show --ssh root@10.88.0.11
      # 查看配置版本 5 的改动
      quorate config diff --from 4 --to 5
help-config--ssh = 通过集群中的任一主机找到集群，而不使用集群文件。用户默认为 root
help-config--identity = SSH 私钥；默认为 ~/.ssh/id_ed25519 和 ssh-agent 中的密钥
help-config--ask-password = 提示输入 SSH 密码，而不使用密钥
help-config--ask-sudo-password = 提示输入 sudo 密码
help-config--bastion = 经此跳板机连接，使用相同的密钥
help-config-show = 输出已应用的集群文件或某个历史版本
help-config-show--revision = 输出此配置版本，而非当前版本
help-config-diff = 比较已应用的文件与您的文件，或比较两个配置版本
help-config-diff--from = 旧的一方；默认为当前配置版本
help-config-diff--to = 新的一方；默认为您的文件
help-config-revisions = 列出已保存的配置版本及其操作者和时间
help-support-bundle = 把状态、配置和日志收集到一个已脱敏的归档中
help-support-bundle--output = 输出文件，不能已存在；默认为 quorate-support-CLUSTER-TIME.tar.gz
help-support-bundle--since = 包含此时间之后的日志，例如 1h、yesterday 或 '2026-11-20 14:05'（UTC）
help-support-bundle--until = 包含此时间之前的日志
help-support-bundle--lines = 每台主机上每个组件最多包含的日志条数

# 集群文件里的输入笔误，以及看起来相同的故障域。代码列在 crates/model/src/codes.rs。

problem-yaml-tab = 这一行用制表符（Tab）缩进。
    .reason = YAML 按空格数计算缩进，而制表符没有公认的宽度。
    .hint = 每一级写两个空格；多数编辑器可以让 Tab 键输入空格。

problem-yaml-hyphen = 连字符后面少了一个空格。
    .reason = 没有空格时，连字符属于后面的词，不表示列表的一项。
    .hint = 列表的每一行都写成 `- ` 再加内容。

problem-yaml-backslash = 双引号字符串中含有无效的转义序列。
    .reason = 在双引号中，反斜杠表示转义序列的开始，例如 "\n"。
    .hint = 改用单引号，其中的反斜杠不会被转义。

problem-yaml-sign = 值不能以 `{ $sign }` 开头。
    .reason = 这个符号由 YAML 保留。
    .hint = 用单引号把这个值括起来。

problem-odd-character = 这里有{ $character ->
        [wide-colon] 全角冒号
        [wide-comma] 全角逗号或顿号
        [wide-hyphen] 全角连字符
        [wide-quote] 全角引号
        [wide-space] 全角空格
        [wide-letter] 全角字母或数字
        [wide-sign] 全角标点
        [dash] 破折号
        [curly-quote] 弯引号
        [ellipsis] 省略号
        [no-break-space] 不换行空格
        [odd-space] 特殊空格
        [direction] 不可见的书写方向标记
        [invisible] 不可见字符
       *[other] 非 ASCII 字母
    }（{ $code }）。
    .reason = 该字符不可见或与其他字符形似，但解析结果不同。
    .hint = { $meant ->
        [none] 请删除它，并重新输入这个词。
        [space] 请换成普通空格。
       *[other] 请关闭中文输入法，换成 `{ $meant }`。
    }

problem-lost-characters = 名称 `{ $name }` 中有字符丢失。
    .reason = 文件曾以错误的编码打开或保存，不同的名称可能因此变得相同。
    .hint = 请重新输入名称，或取用文件的旧副本，并另存为 UTF-8。

problem-other-tool = { $tool ->
        [markup] 这是网页或其他 XML 文件
        [TOML] 这是 TOML 文件
        [settings] 这是 .env 一类的变量列表
        [kubectl] 这是 kubeconfig，用来说明 kubectl 如何连接集群
        [Rainbond] 这是 Rainbond operator 的清单
        [Cloudpods] 这是 Cloudpods 安装工具 ocboot 的配置
       *[other] 这是 { $tool } 的文件
    }，不是 Quorate 的集群文件。
    .reason = Quorate 读取以 apiVersion: quorate.dev/v1alpha1 开头的 YAML，其中写明有哪些主机以及各自的角色。
    .hint = 先运行 `quorate init --preset three-node`，再把主机的名称和地址填进去。

problem-misplaced-key = `{ $key }` 顶格书写，而它属于 `{ $under }`。
    .reason = YAML 用缩进表示从属关系。
    .hint = 请把它以及属于它的各行再缩进两个空格。

problem-key-of-another = `{ $key }` 不应写在这里。
    .reason = 它不是整个集群的设置。
    .hint = { $key ->
        [backup] 请把它写在 `database` 下；没有数据库的 Kubernetes 则写在 `platform` 下。
       *[etcd] 请把它写在 `platform` 下，与 `kind: kubernetes` 并列。
    }

problem-merge-conflict = 这里留有 Git 合并冲突，还没有选定版本。
    .reason = 以 <<<<<<<、======= 和 >>>>>>> 开头的行之间是两个人各自的修改。
    .hint = 请保留其中一个版本，并删除这些标记行。

problem-placeholder = 这里是占位符，不是值。
    .reason = Quorate 只展开服务 `run` 下带引号的模板，不展开环境变量或其他工具的模板。
    .hint = 请直接写出值，或先用模板工具渲染文件。密码请用 `passwordFrom` 指定来源。在服务的 `run` 下，以花括号开头的文本请加引号。

problem-not-decimal = `{ $written }` 不是普通的十进制数。
    .reason = 部分 YAML 解析器将其解析为 { $meant }，有的则拒绝。
    .hint = 只写数字；如果就是这个意思，请写 { $meant }。

problem-path-windows = 这是 Windows 的路径。
    .reason = Quorate 在 Linux 上运行，那里没有这样的文件。
    .hint = 请用正斜杠写本机上的路径，例如 ./dir/file 或 ~/dir/file；在 WSL 中，C: 盘是 /mnt/c。

problem-path-url = 这是 URL，不是路径。
    .reason = 此处需要本地文件路径。
    .hint = 请写本地文件的路径，不带 file://。远程文件请先下载。

problem-path-home = 这里只有 `~/` 表示主目录，即您自己的主目录。
    .reason = 其他用户的主目录只有 shell 才知道。
    .hint = 请写出完整路径，例如 /home/admin/.ssh/id_ed25519。

problem-stray-end = 这个值以 `{ $sign }` 结尾。
    .reason = 在花括号和方括号之外，这个符号属于值的一部分。
    .hint = 请删除它：每行一个键时，行尾不需要符号。

problem-path-variable = 路径中的变量在这里不会被替换。
    .reason = 集群文件不能依赖 shell 环境。
    .hint = 请写出路径本身；`~/` 表示您的主目录。

failure-domains-respelled = 名称容易混淆的故障域按同一个计算。请写成一样；如果确实是两个，请取差别更明显的名称
failure-domain-respelled = `{ $written }` 视为 `{ $taken }`（{ $hosts }）
failure-domains-respelled-more = 另有 { $count } 处
failure-domain-kinds = 有些主机的故障域种类是其他主机没有的：{ $kinds }。如果它们是同一个意思，请统一成一个词；否则同一个地方会被算成几个

note-file-too-large = { $path } 超过 { $mib } MiB 的大小上限；请确认文件是否正确
note-file-is-no-page = `{ $path }` 已存在，且不是报告页面：未作改动；请为页面指定另一个文件
note-file-not-text = { $path } { $why ->
        [other] 不是 UTF-8 编码，很可能是 { $encoding }（第 { $line } 行）；请另存为 UTF-8
        [mixed] 是 UTF-8 编码，但第 { $line } 行很可能是 { $encoding }；请重新输入该行
        [wrong] 声明的编码是 { $encoding }，但第 { $line } 行不是；请另存为 UTF-8
        [unknown] 声明的编码 { $encoding } 无法识别；请另存为 UTF-8
        [damaged] 是 UTF-16 编码且已损坏；请重新保存为 UTF-8
        [cut] 在一个字符中间结束（第 { $line } 行）：文件被截断了；请重新复制或保存
        [zeroes] 含有零字节（第 { $line } 行），断电后的文件常会这样；请取用较早的副本
       *[binary] 是二进制或压缩文件，不是文本；请确认文件是否正确
    }
note-model-unreadable = 无法读取 { $path }：{ $error }；请指定 Open-PSA 格式的故障树
note-predictions-unreadable = { $path } 中没有可读取的预测：{ $error }；请使用先前演练保存的预测
note-key-unreadable = 无法读取 { $path }：{ $error }；请指定存放备份密钥的文件
apply-would-refuse = `apply` 会因此拒绝：{ $why }
end-of-life = 以下版本已停止维护，不再获得安全修复：{ $versions }。如果平台支持，请改用仍在维护的版本，见 docs/zh-CN/deploy/kubernetes.md
tls-empty = 端点 { $endpoint } 的 `tls` 没有值，因此不启用 TLS。若要使用集群 CA 签发的证书，请写 `tls: {"{}"}`；否则请删去该键
doubts-more = 另有 { $count } 处同类问题
problem-unquoted-variable = 含变量的值必须加引号。
    .reason = 不加引号时，YAML 会把花括号读作映射。
    .hint = 请给整个值加引号，例如 "{"{{ host.name }}"}"。变量可用于 `command`、`args`、`env` 和 `files`。

problem-unknown-time-zone = 未知的时区 `{ $zone }`。
    .reason = 该值必须是 IANA 时区数据库中的名称。
    .hint = { $nearest ->
        [none] 请写 Asia/Shanghai 或 UTC 这样的名称。
       *[other] 是否想写 { $nearest }？
    }

problem-port-mapping = 无法把端口 { $outer } 映射到端口 { $inner }。
    .reason = 服务使用主机网络，只有网关能把一个端口转发到另一个端口。
    .hint = HTTP 服务请在服务下设置 `publish: ["{ $outer }:{ $inner }"]`，端点须有端口 { $outer }。否则请写 `ports: [{ $inner }]` 并直接连接该端口。

problem-compose-key = 不支持 `{ $key }`。
    .reason = Quorate 只读取有对应功能的 Compose 键和 `docker run` 选项。
    .hint = { $advice ->
        [build] 请删除它。先构建并推送镜像，再写 `image: NAME@sha256:…`。
        [order] 请删除它。使用数据库变量的服务会等待数据库，退出的服务会被重启。
        [env] 请把变量写在 `run.env` 下，把密码写在 `run.secrets` 下。
        [network] 请删除它。服务使用主机的网络和解析器；端口请写在 `ports` 下。
        [deploy] 请用 `role` 加 `replicas` 或用 `hosts` 指定位置，用 `run.memoryMib` 限制内存。
        [logs] 请删除它。用 `journalctl -u quorate-service-NAME` 查看日志。
        [files] 配置请用 `run.files`，主机目录请用 `run.volumes`。
        [directory] 请在命令中切换目录：[/bin/sh, -c, "cd DIRECTORY && exec PROGRAM"]。
        [stop] 请删除它。`run.drainSeconds` 设定停止服务前等待连接结束的时间。
        [remove] 请删除它。
       *[other] 请删除它。如果服务需要它，请编写 systemd 单元并写在 `run.unit` 中。
    }

problem-compose-value = 不支持此值。
    .reason = { $what ->
        [quote] 命令中的引号没有闭合。
        [shell] 命令含有重定向或运算符，但它不经过 shell。
        [inherited] 该变量没有值，也不会从您的环境中取值。
        [size] 这不是大小。
        [duration] 这不是时长。
        [restart] 服务退出后总会被重启。
        [network] 服务使用主机网络。
        [volume] 卷需要主机上的绝对路径。不会创建命名卷，也不会上传本地文件。
        [disabled] 每个服务都有健康检查。
       *[port] 每一项须为 TCP 端口或最多 100 个端口的范围，不带地址。
    }
    .hint = { $what ->
        [quote] 请闭合引号，或把参数写成列表。
        [shell] 请写 [/bin/sh, -c, "COMMAND"]。
        [inherited] 请写 NAME=value。密码请在 `run.secrets` 下用 `passwordFrom` 声明。
        [size] 请写 512m 或 2g 这样的大小。
        [duration] 请写 40s 或 1m30s 这样的时长。
        [restart] 请删除该设置。一次性任务请用 `quorate exec` 运行。
        [network] 请删除该设置。
        [volume] 请写 /srv/app:/data，或把文件内容写在 `run.files` 下。
        [disabled] 请删除该检查。默认检查第一个端口，或单元是否在运行。
       *[port] 请写 8080 或 9000-9002。监听地址请在服务自身中设置，UDP 端口不必列出。
    }

misread-zone-sign = { $key }：`{ $zone }` 实际是 { $actual }，因为这种写法的正负号相反。请写 Asia/Shanghai 这样的名称
misread-zone-unknown = { $key }：未知的时区 `{ $zone }`，多数程序会改用 UTC。{ $nearest ->
        [none] 请写 Asia/Shanghai 这样的名称
       *[other] 是否想写 { $nearest }？
    }
misread-zone-twice = { $key } 和 { $other } 都设置了时区。请删除其中之一
misread-variable = { $key }：$NAME、${"{NAME}"}、$(…) 和 ~ 不会展开，程序会原样收到。请直接写值，使用 "{"{{ port }}"}" 或 "{"{{ secret.NAME }}"}" 等变量，或用 [/bin/sh, -c, "…"] 运行命令
misread-braces = { $key }：单层花括号中的名称不会被替换。请用双花括号，例如 "{"{{ host.name }}"}"
misread-quotes = { $key }：内层引号会成为值的一部分。除非程序需要，否则请删除
misread-shell = { $key }：命令不经过 shell，>、|、&& 和 * 会作为参数传给程序。请写 [/bin/sh, -c, "…"]
misread-one-word = { $key }：含空格的列表项会作为一个词传递。请用逗号分隔程序、选项和值
misread-comma = { $key }：未加引号的逗号把一个参数分成了两个。请给参数加引号，或在逗号后加空格
misread-script-split = { $key }：shell 只执行 -c 之后的第一项。请把整个脚本写成一个带引号的项
misread-background = { $key }：该命令似乎会启动后台进程后退出，从而被反复重启。请在前台运行程序，或改用 `image` 或 `unit`
misread-runtime-option = { $key }：-p、-v 和 -e 会传给容器内的程序，而不是 Docker 或 podman。请用 `ports`、`volumes` 和 `env`
misread-plain-secret = { $key } 似乎含有明文密码，它在计划中和主机上都不受保护。请在 `run.secrets` 下声明，并在 `env` 或 `files` 中写 "{"{{ secret.NAME }}"}"
misread-secret-unused = 服务 { $service } 不会收到其密钥 { $name }。请在 `env` 或 `files` 中写 "{"{{"} secret.{ $name } {"}}"}"
misread-file-path = { $key }：该值像是路径，但它会成为文件的内容，不会上传任何文件。如需上传，请写 `{"{ source: 路径 }"}`
misread-file-escape = { $key }：\n 只有在双引号中才是换行。请在 `|` 之后以文本块写出内容
misread-container-name = 服务 { $service }：容器名称被忽略，它总是 quorate-{ $service }。请删除该设置
misread-health-timing = 服务 { $service }：`interval`、`timeout` 和 `retries` 被忽略。检查每秒运行两次，须在一秒内结束。请删除它们
misread-health-on-host = 服务 { $service }：健康检查命令在主机上运行，而不在容器内。请用 `health.http` 或 `health.port`，或在 `health.command` 下以列表写出主机上的程序
misread-health-variable = { $key }：健康检查命令中的变量不会被替换。请直接写值，或用 `health.http`
misread-route-hosts = 服务 { $service }：`publish` 下的 `hosts` 匹配 HTTP Host 头，而 `{ $name }` 是集群的主机或角色。要指定服务在哪里运行，请直接在服务下设置 `hosts` 或 `role`
misread-route-protocol = 服务 { $service }：端口 { $port } 按明文 HTTP 发布，这不是它的常见用途。请写 `protocol: tcp`，或写 `protocol: http` 予以确认
misread-role-unused = 有主机具有角色 { $role }，但文件没有 `{ $role }` 一节，因此不会为它部署任何内容。请在 `spec` 下添加该节，或删除该角色
misread-mail-user = notify.email：没有 `passwordFrom` 时 `user` 被忽略，邮件将不经登录发送。请添加 `passwordFrom`，或删除 `user`
misread-loopback = { $key }：{ $host } 指每台集群主机自身，而不是您的机器。除非每台主机都运行该服务，否则请使用主机能访问的地址
misread-uid-reserved = { $key }：65534 属于共用账号 `nobody`，65535 不是有效的 uid。请改用其他 uid，或删除该键
misread-mail-port = notify.email：`tls` 与 `port` 不匹配。465 端口用 `implicit`，25 和 587 端口用 `starttls`
misread-install-empty = 第 { $line } 行的 `install` 没有值，因此 `apply` 不会安装平台。请写 `install: {"{}"}`，或删除该键
misread-values-empty = 第 { $line } 行的键没有值，因此会删除该设置。请设置一个值；如果确实要删除，请写 `null`
misread-values-dots = 第 { $line } 行的键含有点号，但与 `--set` 不同，它不表示路径。请嵌套书写，例如 `a: {"{ b: 1 }"}`；如果键名本就如此，请加引号
misread-values-space = 第 { $line } 行的全角空格或不换行空格会成为键或值的一部分，不起缩进作用。请换成普通空格
misread-values-tag = 第 { $line } 行以 ! 开头的词是 YAML 标签，会被丢弃。请删除它；如果它属于值，请给值加引号
no-value = 第 { $line } 行的 `{ $key }` 没有值，已被忽略。请设置一个值，或删去该键
no-address = `{ $name }` 不是 IP 地址，将被当作名称解析。IPv4 地址由四个 0 到 255 的数字组成，且不带前导零
key-public-missing = `keyFile: { $path }` 指向公钥，而且本机没有这个文件。请指定私钥，通常是去掉扩展名的同一路径

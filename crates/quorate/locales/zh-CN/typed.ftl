# 集群文件里的输入笔误，以及看起来相同的故障域。代码列在 crates/model/src/codes.rs。

problem-yaml-tab = 这一行用制表符（Tab）缩进。
    .reason = YAML 按空格数计算缩进，而制表符没有公认的宽度。
    .hint = 每一级写两个空格；多数编辑器可以让 Tab 键输入空格。

problem-yaml-hyphen = 连字符后面少了一个空格。
    .reason = 没有空格时，连字符属于后面的词，不表示列表的一项。
    .hint = 列表的每一行都写成 `- ` 再加内容。

problem-yaml-backslash = 双引号中的反斜杠表示转义，而这种转义不存在。
    .reason = 例如 "\n" 在这里表示换行；这一个表示什么无从得知。
    .hint = 改用单引号，其中的反斜杠就是反斜杠本身。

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
       *[other] 不是英文键盘输入的字母
    }（{ $code }）。
    .reason = 它看起来像另一个字符，或者什么都看不见，但对程序来说两者都不是。
    .hint = { $meant ->
        [none] 请删除它，并重新输入这个词。
        [space] 请换成普通空格。
       *[other] 请关闭中文输入法，换成 `{ $meant }`。
    }

problem-lost-characters = 名称 `{ $name }` 中有字符丢失。
    .reason = 某个程序用不含这些字符的编码保存或打开过文件，并把它们都换成了同一个符号，于是不同的名称看起来一样。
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
    .reason = Quorate 不替换变量：文件对每个读者的含义必须相同。
    .hint = 请直接写出值，或由认识这些变量的程序生成文件。密码请用 `passwordFrom` 指定来源。在服务的 `run` 下，以花括号开头的文本请加引号。

problem-not-decimal = `{ $written }` 在这里不是数字。
    .reason = 有的程序把它读作 { $meant }，有的则拒绝。
    .hint = 只写数字；如果就是这个意思，请写 { $meant }。

problem-path-windows = 这是 Windows 的路径。
    .reason = Quorate 在 Linux 上运行，那里没有这样的文件。
    .hint = 请写本机上的路径，例如 ~/.ssh/id_ed25519；在 WSL 中，C: 盘是 /mnt/c。

problem-path-url = 这是 URL，不是路径。
    .reason = 在这里它不表示任何文件。
    .hint = 只写路径，例如写 /home/me/.ssh/id_ed25519，而不是 file:///home/me/.ssh/id_ed25519。

problem-path-home = 这里只有 `~/` 表示主目录，即您自己的主目录。
    .reason = 其他用户的主目录只有 shell 才知道。
    .hint = 请写出完整路径，例如 /home/admin/.ssh/id_ed25519。

problem-stray-end = 这个值以 `{ $sign }` 结尾。
    .reason = 在花括号和方括号之外，这个符号属于值的一部分，于是它表示的就是别的东西了。
    .hint = 请删除它：每行一个键时，行尾不需要符号。

problem-path-variable = 路径中的变量在这里不会被替换。
    .reason = 只有 shell 才会替换，而这个文件对每个读它的人都应是同一个意思。
    .hint = 请写出路径本身；`~/` 表示您的主目录。

failure-domains-respelled = 名称容易混淆的故障域按同一个计算。请写成一样；如果确实是两个，请取差别更明显的名称
failure-domain-respelled = `{ $written }` 视为 `{ $taken }`（{ $hosts }）
failure-domains-respelled-more = 另有 { $count } 处
failure-domain-kinds = 有些主机的故障域种类是其他主机没有的：{ $kinds }。如果它们是同一个意思，请统一成一个词；否则同一个地方会被算成几个

note-file-too-large = { $path } 超过 { $mib } MiB，这类文件最多读取这么多；请确认文件是否正确
note-file-is-no-page = `{ $path }` 已存在，且不是报告页面：未作改动；请为页面指定另一个文件
note-file-not-text = { $path } { $why ->
        [other] 不是 UTF-8 编码，很可能是 { $encoding }（第 { $line } 行）；请另存为 UTF-8
        [mixed] 是 UTF-8 编码，但第 { $line } 行很可能是 { $encoding }；请重新输入该行
        [wrong] 声明的编码是 { $encoding }，但第 { $line } 行不是；请另存为 UTF-8
        [unknown] 声明的编码 { $encoding } 无法识别；请另存为 UTF-8
        [damaged] 是 UTF-16 编码且已损坏；请重新保存为 UTF-8
        [cut] 在一个字符中间结束（第 { $line } 行）：文件被截断了；请重新复制或保存
        [zeroes] 含有零字节（第 { $line } 行），断电后的文件常会这样；请取用较早的副本
       *[binary] 不是文本，而是某个程序的专用格式，也可能经过压缩；请确认文件是否正确
    }
note-model-unreadable = 无法读取 { $path }：{ $error }；请指定 Open-PSA 格式的故障树
note-predictions-unreadable = { $path } 中没有可读取的预测：{ $error }；请使用先前演练保存的预测
note-key-unreadable = 无法读取 { $path }：{ $error }；请指定存放备份密钥的文件
apply-would-refuse = `apply` 会因此拒绝：{ $why }
tls-empty = 端点 { $endpoint } 的 `tls` 没有值，因此不启用 TLS。若要使用集群证书机构签发的证书，请写 `tls: {"{}"}`；否则请删去该键
doubts-more = 另有 { $count } 处同类问题
no-value = 第 { $line } 行的 `{ $key }` 没有值，因此没有说明任何内容。请写出想要的值，或删去该键
no-address = `{ $name }` 不是 IP 地址，将被当作名称解析。IPv4 地址由四个 0 到 255 的数字组成，且不带前导零
key-public-missing = `keyFile: { $path }` 指向公钥，而且本机没有这个文件。请指定私钥，通常是去掉扩展名的同一路径

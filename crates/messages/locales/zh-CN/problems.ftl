# 集群文件中可能出现的问题。消息说明发现了什么，`.reason` 说明为什么拒绝，`.hint` 说明应当怎样写。
# 代码及其参数列在 crates/model/src/codes.rs。

## 文件本身

problem-file-too-large = 文件有 { $size } 字节，最多读取 { $limit } 字节。
    .reason = 集群文件通常很小，一百台主机大约只需 20 KiB。
    .hint = 请确认这是集群文件，而不是别的文件。

problem-yaml-empty = 文件中没有配置。
    .reason = 文件为空、只有注释，或在某个值的中间结束。
    .hint = 可以从示例开始：quorate init --preset three-node

problem-yaml-documents = 文件包含多个 YAML 文档。
    .reason = 一个文件只描述一个集群，无法判断指的是哪一个文档。
    .hint = 把从 `---` 一行开始的第二个文档放到另一个文件中。

problem-yaml-syntax = { $detail ->
        [bracket-open] 括号打开后没有关闭。
        [bracket-close] 这个括号没有对应的左括号，或者种类不同。
        [comma] 括号中的各项之间少了逗号，或者少了右括号。
        [quote-open] 引号打开后没有关闭。
        [quote-behind] 右引号后面还有内容。
        [escape] 双引号字符串中含有无效的转义序列。
        [colon] 键后面没有冒号，或者冒号后面没有空格。
        [colon-inside] 值中有冒号加空格，或者这一行缩进过深。
        [indent] 这一行的缩进与它所属的各行不一致。
        [tab] 这里有制表符（Tab），而 YAML 只接受空格。
        [hyphen] 这里不能用连字符开始列表的一项。
        [sign] 值以 YAML 保留的符号开头。
        [tag] 以 ! 开头的词在 YAML 中是标签，而这种标签不存在。
       *[other] 这不是有效的 YAML。
    }
    .reason = 从这里开始无法继续读取文件。
    .hint = { $detail ->
        [bracket-open] 请补上右括号；如果括号属于文本，请用引号把文本括起来。
        [bracket-close] 请删除它，或改正对应的左括号。
        [comma] 请在各项之间写逗号，并关闭每个括号；也请检查上一行。
        [quote-open] 请在同一行补上右引号；单引号内的单引号要写两次（''）。
        [quote-behind] 请把整个值放进引号，或删除后面的内容。
        [escape] 改用单引号，其中的反斜杠不会被转义。
        [colon] 请写成 `键: 值`；也请检查上一行。
        [colon-inside] 请用单引号把值括起来，或让这一行与同级的键对齐。
        [indent] 请让它与同级键的第一个字母对齐，或与同级列表项的连字符对齐。
        [tab] 请换成空格。
        [hyphen] 方括号内的各项不写连字符，例如 [one, two]。
        [sign] 请用单引号把这个值括起来。
        [tag] 请用单引号把这个值括起来。
       *[other] 请检查这一行和上一行是否少了括号、引号、冒号或空格，或者有制表符。
    }

problem-yaml-limit = 文件的重复或嵌套超过了允许的限度。
    .reason = 成倍展开的别名（*name）或过深的嵌套会耗尽内存。
    .hint = 请直接写出各个值，不要用别名重复。

problem-yaml-alias = 这个别名没有对应的锚点。
    .reason = 别名 *name 重复的是文件前面用 &name 标记的值。
    .hint = 请在此行之前用 &name 标记该值；如果文本确实以星号开头，请加引号。

problem-unknown-key = 未知的键 `{ $key }`。
    .reason = 写错的键若被悄悄忽略，设置就不会生效。
    .hint = { $nearest ->
        [empty] 这里不接受任何键：请让花括号保持为空。
        [none] 这里可用的键：{ $expected }。
       *[other] 您要写的是 `{ $nearest }` 吗？这里可用的键：{ $expected }。
    }

problem-duplicate-key = 键 `{ $key }` 重复。
    .reason = 两个值只有一个能生效。
    .hint = 删除其中一个，或把两者合并。

problem-missing-key = 缺少必填的键 `{ $key }`。
    .reason = 该键没有默认值。
    .hint = 请在这里加上 `{ $key }:`；`quorate schema` 说明每个键，`quorate init` 生成示例。

problem-engines-empty = 引擎镜像列表为空。
    .reason = 主机的每种架构都需要一个镜像。
    .hint = 请列出 `quorate engines build` 生成的文件，或省略 `engines`。

problem-wrong-type = { $expected ->
        [mapping] 这里应当是键值映射。
        [list] 这里应当是列表。
        [text] 这里应当是文本。
        [number] 这里应当是整数。
        [boolean] 这里应当是 true 或 false。
       *[other] 这里不能写这种类型的值。
    }
    .reason = 值缺失或类型不符。
    .hint = { $expected ->
        [mapping] { $meant ->
            [mirrors] 请为每个镜像仓库指定镜像站：{"{ docker.io: 'https://mirror.example.com' }"}。
            [flags] 请把每个参数（不带开头的连字符）映射到它的值：{"{ audit-log-maxage: 30 }"}。
            [labels] 请把每个标签映射到它的值：{"{ disk: ssd }"}。
            [audit] 如需关闭审计日志，请写 {"audit: { enabled: false }"}。
            [install] 如需按默认设置安装平台，请写 {"install: {}"}；否则请删除该键。
           *[other] 请写成 {"{ 键: 值 }"}，或在下面各行缩进写出各个键。
        }
        [list] { $meant ->
            [none] 请写成 [one, two]，或每行一项、以连字符开头。
           *[other] 请写成 { $meant }：列表要放在方括号里，只有一项时也一样。
        }
        [text] { $meant ->
            [assignment] 请在列表中写 `- NAME=value`，或去掉连字符写 `NAME: value`。含有冒号加空格的列表项需要加引号。
            [taints] 请把每个污点写成字符串，例如 'dedicated=build:NoSchedule'。
           *[other] 请只写一个值；含有逗号、: 或 #，或以特殊字符开头时请加引号：'a,b'。
        }
        [number] { $meant ->
            [none] 请只写数字，不带单位和引号。
           *[other] 请写成 { $meant }：数字不以零开头。
        }
       *[other] 请对照 `quorate init` 生成的示例。
    }

## 文件头、名称和普通值

problem-api-version = 不支持的 apiVersion `{ $found }`。
    .reason = 本程序读取 { $expected }；其他格式中的键可能有别的含义。
    .hint = 请写 apiVersion: { $expected }，或使用与该文件对应的 Quorate 版本。

problem-kind = 文件描述的是 `{ $found }`，不是集群。
    .reason = Quorate 读取 kind 为 { $expected } 的文件。
    .hint = 请写 kind: { $expected }，或确认文件是否正确。

problem-bad-name = `{ $name }` 不能作为{ $what ->
        [cluster] 集群
        [network] 网络
        [host] 主机
        [service] 服务
       *[endpoint] 端点
    }的名称。
    .reason = 名称会用作主机名、证书名和文件名，因此必须是 DNS 标签。
    .hint = 请使用 1 到 63 个小写字母、数字和连字符，首尾不能是连字符。

problem-bad-dns-name = `{ $name }` 不是 DNS 域名。
    .reason = 每台主机都要解析它，客户端通过它连接。
    .hint = 请写用点分隔的小写标签，例如 platform.example.com；不要写地址。

problem-bad-server = `{ $value }` 既不是 DNS 域名，也不是 IP 地址。
    .reason = Quorate 或集群主机需要连接该服务器。
    .hint = 请写 server.example.com 这样的域名，或 192.0.2.10 这样的地址，不带协议和端口。请用小写，不带方括号和末尾的点。

problem-bad-database-name = `{ $name }` 不能作为数据库名。
    .reason = MariaDB 不接受它，或其中有看不见的字符。
    .hint = 请使用最多 64 个字符（中文最多 51 个），不含控制字符和表情符号，结尾不能是空格。

problem-database-ca-file = { $why ->
        [missing] `tls: { $mode }` 需要 `caFile`。
       *[unused] `caFile` 不能与 `tls: { $mode }` 同时使用。
    }
    .reason = `verifyCa` 和 `verifyIdentity` 模式只信任 `caFile` 中的 CA。其他模式不校验服务器证书。
    .hint = { $why ->
        [missing] 请将 `caFile` 设为包含服务器 CA 证书的 PEM 文件，例如 MySQL 的 ca.pem 的副本。
       *[unused] 请设置 `tls: verifyCa` 或 `tls: verifyIdentity`，或删除 `caFile`。
    }

problem-bad-database-user = `{ $name }` 不能作为数据库账号名。
    .reason = MariaDB 不接受它，或其中有看不见的字符。
    .hint = 请使用最多 80 个字符（中文最多 51 个），不含控制字符和表情符号，结尾不能是空格。

problem-reserved-database-name = `{ $name }` 是数据库服务器的保留名称。
    .reason = 拥有它的应用可以修改其他应用的账号。
    .hint = 请为该库或其账号另选名称。

problem-bad-failure-domain = `{ $name }` 不能作为故障域的名称。
    .reason = 故障域的种类和名称会按原样比较和显示。
    .hint = 请使用 1 到 63 个字符，首尾不带空格，例如 rack: a。

problem-duplicate-name = 名称 `{ $name }` 已被{ $what ->
        [network] 另一个网络
        [host] 另一台主机
        [endpoint] 另一个端点
        [schema] 另一个库
        [service] 另一个服务
        [secret] 另一个机密
        [databaseUser] 另一个账号或另一个库的所有者
       *[dnsName] 另一个端点
    }占用，见第 { $line } 行。
    .reason = 引用该名称时，无法判断指的是哪一个。
    .hint = 请为其中一个改名，或删除误复制的那一个。

problem-out-of-range = { $key } 的值是 { $value }，必须在 { $min } 到 { $max } 之间。
    .reason = 取值超出范围。
    .hint = 请在 { $min } 到 { $max } 之间选择，或省略 { $key } 以使用默认值。

## 网络

problem-no-networks = 没有定义网络。
    .reason = 主机和虚拟 IP 的地址必须属于某个网络。
    .hint = 请添加一个网络，例如 {"{ name: lan, cidr: 10.88.0.0/24 }"}。

problem-bad-cidr = `{ $cidr }` 不是有效的 CIDR 网段。
    .reason = 网络包含哪些地址，决定虚拟 IP 可以在哪里漂移。
    .hint = 请写网络地址和前缀长度，例如 10.88.0.0/24。

problem-cidr-host-bits = `{ $cidr }` 是主机地址，不是网络地址。
    .reason = 前缀之后还有非零位，无法判断是地址写错还是前缀写错。
    .hint = 请写 { $network }，或更正前缀长度。

problem-network-overlap = 网络 { $second } 与 { $first } 重叠。
    .reason = 同时在两者之中的地址会属于两个网络。
    .hint = 请更正其中一个范围，或用一个网络覆盖两者。

## 主机

problem-no-hosts = 没有定义主机。
    .reason = 集群至少需要一台主机。
    .hint = 请添加一台，例如 {"{ name: node1, address: 10.88.0.11, roles: [control, gateway, database] }"}。

problem-bad-address = `{ $address }` 不是主机可以使用的 IP 地址。
    .reason = 多数派不能依赖域名解析，因此不能使用主机名；环回、组播和全零地址不能标识主机。
    .hint = 请写 10.88.0.11 这样的地址，不带前缀长度和端口。

problem-address-outside-networks = 主机 { $host } 的地址 { $address } 不在任何网络中（{ $networks }）。
    .reason = 哪些主机在同一网段，决定它们可以持有哪些虚拟 IP。
    .hint = 请更正地址，或在 spec.networks 中添加其网络。只供您自己连接的地址请写在 externalAddress。

problem-address-reserved = { $address } 是 { $network } 的网络地址或广播地址。
    .reason = 任何机器都不能使用它。
    .hint = 请选择网络首尾地址之间的地址。

problem-service-address-twice = 主机 { $host } 在网络 { $network } 中有两个业务地址。
    .reason = 一个地址即可确定承载该网络虚拟 IP 的网卡。
    .hint = 请只保留一个。虚拟 IP 请在 spec.endpoints 中定义。

problem-service-address-in-cluster-network = 主机 { $host } 的业务地址 { $address } 位于承载集群流量的网络 { $network } 中。
    .reason = 一个网络要么包含主机的 `address`，要么包含业务地址，因为两者的防火墙规则不同。
    .hint = 如果标出的 `address` 有误，请更正它。否则请删除该业务地址：持有 `address` 所在网络的虚拟 IP 不需要业务地址。

problem-platform-vip-on-service-network = 平台无法管理 `{ $endpoint }` 位于业务网络 { $network } 上的虚拟 IP。
    .reason = 平台安装程序会把该地址配置在主机 `address` 所在的网卡上。
    .hint = 请选择主机自身网络中的地址，或把 `by: platform` 改为 `portsBy: platform`。

problem-gateway-outside-network = 网关 { $host } 在 LVS 端点 `{ $endpoint }` 所在的网络 { $network } 中没有地址。
    .reason = 调度器只能在同一网段内向网关转发数据包，网关直接应答客户端。
    .hint = 请把该主机在 { $network } 中的地址加入其 serviceAddresses。

problem-duplicate-address = 主机 { $host } 与 { $other } 的地址相同：{ $address }。
    .reason = 两台机器使用同一地址会互相干扰，多数派也会把其中一台计算两次。
    .hint = 请更正其中一台主机的地址。

problem-duplicate-external-address = 主机 { $host } 与 { $other } 的外部地址和 SSH 端口相同（{ $address }）。
    .reason = 两个名称会连到同一台机器，并在其上部署两次。
    .hint = 请更正其中一个地址；若位于同一路由器之后，请为每台主机设置各自的 ssh.port。

problem-no-roles = 主机 { $host } 没有角色。
    .reason = 在它上面不会部署任何东西。
    .hint = 请至少给它一个角色，例如 [compute]，或删除该主机。

problem-unknown-role = 未知角色 `{ $role }`。
    .reason = 角色决定主机运行什么。
    .hint = { $nearest ->
        [none] 可用的角色：{ $expected }。
       *[other] 您要写的是 `{ $nearest }` 吗？可用的角色：{ $expected }。
    }

problem-duplicate-role = 主机 { $host } 的角色 { $role } 写了两次。
    .reason = 其中一个可能本来是另一个角色。
    .hint = 请删除或更正。

## 登录与机密

problem-bad-user = 登录用户名无效。
    .reason = 它为空、以连字符开头，或含有空格、冒号、斜杠、@、# 等符号。变量不会被替换。
    .hint = 请只写账号名，例如 root 或 admin；地址写在别处。

problem-auth-twice = 同时给出了 keyFile 和 passwordFrom。
    .reason = 只能使用一种认证方式。
    .hint = 请只保留一个。sudo 的密码写在 sudo: {"{ passwordFrom: … }"} 中。

problem-passphrase-without-key = passphraseFrom 与 passwordFrom 写在一起。
    .reason = 口令用于解开密钥，而这里用密码登录，没有密钥。
    .hint = 请用 keyFile 指定密钥并去掉 passwordFrom，或去掉 passphraseFrom。

problem-key-inline = 这里写的是密钥本身，而不是密钥文件的路径。
    .reason = 集群文件会保存在主机上和版本库中，私钥不应出现在那里；而公钥无法用来登录。
    .hint = 请写私钥的路径，例如 keyFile: ~/.ssh/id_ed25519。已经提交或发送过的私钥请更换。

problem-key-empty = keyFile 为空。
    .reason = 没有可用于登录的密钥。
    .hint = 请写私钥的路径，或省略 keyFile 以使用 ~/.ssh/id_ed25519。

problem-plain-password = 本文件中任何地方都不能写明文密码（`{ $key }`）。
    .reason = 文件会保存在主机上、显示在计划中并纳入版本管理，导致密码泄露。
    .hint = 请说明它的来源：{ $key ->
            [passphrase] passphraseFrom
            [passphraseFrom] passphraseFrom
           *[other] passwordFrom
        }: {"{ env: 变量名 }"}、{"{ file: 路径 }"} 或 {"{ prompt: 提示 }"}。库的密码可以省略，将自动生成。已经提交或发送过的密码请更换。

problem-secret-source = 此处的机密只能有一个来源，而这里{ $found ->
        [none] 一个也没有
       *[other] 有多个（{ $found }）
    }。
    .reason = 必须明确密码从哪里来。
    .hint = 请写 {"{ env: 变量名 }"}、{"{ file: 路径 }"}、{"{ prompt: 提示 }"} 之一。

problem-secret-env = 这不是环境变量的名称。
    .reason = 变量名只有字母、数字和下划线；这里写的也许是密码本身。
    .hint = 请写变量名，例如 {"{ env: SSH_PASSWORD }"}，并在 shell 中设置该变量。

problem-secret-empty = `{ $key }` 的值为空。
    .reason = 未指定机密的来源。
    .hint = 请写变量名、文件路径或提示文本。

## 多数派与数量

problem-etcd-none = 没有任何主机是 etcd 成员。
    .reason = etcd 运行在角色为 etcd 的主机上，没有这种主机时运行在 control 主机上；没有它，集群就无法协调。
    .hint = 请给一台、三台或五台主机 control 角色。

problem-etcd-even = { $members } 个 etcd 成员可容忍的故障并不比 { $fewer } 个更多。
    .reason = 每次写入都需要多数派确认，即 { $members } 个成员中的 { $need } 个；因此可以有 { $survives } 个故障，与 { $fewer } 个成员时相同，却多了一个可能故障的成员。
    .hint = 减少一个（取消一台主机的 control 或 etcd 角色），剩 { $fewer } 个成员；或增加一个：{ $more } 个成员可容忍 { $more-survives } 个故障。

problem-etcd-too-many = etcd 将有 { $members } 个成员，最多 9 个才有意义。
    .reason = 每次写入都要等待多数派，成员更多只会更慢，不会更安全。
    .hint = 请给三台或五台主机 etcd 角色，其余 control 主机会使用它们。

problem-etcd-version = 暂时无法部署 etcd `{ $version }`。
    .reason = Debian 12 自带 etcd 3.4；其他版本需要另外提供安装包。
    .hint = 请写 "3.4"，或不写版本。

problem-ipv6-member = { $host } 的地址是 IPv6（{ $address }），{ $engine } 无法在其上部署。
    .reason = Quorate 仅使用 IPv4 地址配置 etcd 和 Galera 的成员间通信。
    .hint = 请为主机使用 IPv4 地址。虚拟 IP 以及没有 etcd 和 Galera 的主机仍可使用 IPv6 地址。

problem-compute-too-few = 计算主机有 { $count } 台；高可用集群至少需要 2 台。
    .reason = 有三个或更多 etcd 成员时，工作负载应能容忍一台主机故障；但只有一台计算主机时，它们无法迁移到别处。
    .hint = 请增加一台计算主机，给另一台主机 compute 角色，或只保留一台 control 主机（不容忍任何故障）。

problem-compute-too-many = 计算主机有 { $count } 台；Rainbond 5.1 最多支持 100 台。
    .reason = 这是其安装指南对高可用集群规定的上限。
    .hint = 请把主机分到两个集群，或使用更高版本的 Rainbond。

## 数据库

problem-database-mode-missing = 未指定数据库的模式。
    .reason = 该设置决定部署的组件及其可容忍故障数。
    .hint = { $empty ->
        [none] 请写 galera: {"{}"}、replication: {"{}"}、single: {"{}"}、external: {"{ host: …, user: … }"} 之一。
       *[other] `{ $empty }` 没有值，等于没有写。请写成 { $empty }: {"{}"}
    }

problem-database-mode-several = 给出了多种数据库模式：{ $modes }。
    .reason = 平台只使用一个数据库。
    .hint = 请只保留一种。

problem-replication-count = 主从复制需要两台或三台角色为 database 的主机，现在有 { $count } 台。
    .reason = 主库需要一个同步从库，第三台主机作为该从库的备用。更多主机只能作为异步从库。
    .hint = 请给两台或三台主机 database 角色；只有一台时请写 single: {"{}"}。

problem-replication-server-ids = { $host } 与 { $other } 的 server_id 会相同：两者地址的末 32 位相同。
    .reason = 复制日志用该编号区分服务器；编号相同的两台会跳过对方的写入。
    .hint = 请给其中一台换一个地址。

problem-replication-candidates = 端点 { $endpoint } 没有包含 { $missing }。
    .reason = 虚拟 IP 随主库漂移，而任何数据库主机都可能成为主库。
    .hint = 请省略 candidates，或列出所有数据库主机。

problem-read-needs-replication = `{ $endpoint }` 需要只读从库，但该数据库没有从库。
    .reason = 只有 database: {"{ replication: {} }"} 模式会跟踪从库延迟。
    .hint = 请删除该端点，或改为由外部管理的地址或 DNS 名称。

problem-port-of-server = `{ $endpoint }` 不能在 { $host } 上使用端口 { $port }：数据库服务器占用了它。
    .reason = 主从复制的服务器监听主机的所有地址，因此同一主机上的 HAProxy 需要另一个端口。
    .hint = 请写另一个端口，例如 ports: [3308]，或让角色为 balancer 而没有 database 角色的主机持有该地址。

problem-unknown-choice = { $key } 不能是 { $value }。
    .reason = 可用的值：{ $expected }。
    .hint = { $nearest ->
        [none] 请从中选择一个。
       *[other] 您要写的是 { $nearest } 吗？
    }

problem-single-count = 单机数据库需要恰好一台角色为 database 的主机，现在有 { $count } 台。
    .reason = 它运行在一台主机上，必须明确是哪一台。
    .hint = 请只给一台主机 database 角色；三台或更多时请写 galera: {"{}"}。

problem-galera-too-few = Galera 至少需要 2 台角色为 database 的主机加仲裁节点，或 3 台；现在有 { $count } 台。
    .reason = 只有多数派可以写入；少于三票时，一个成员故障后就不再有多数派。
    .hint = 请给三台主机 database 角色，或给两台并写 galera: {"{ arbitrator: HOST }"}；只有一台时请写 single: {"{}"}。

problem-unknown-charset = 未知字符集 `{ $charset }`。
    .reason = 服务器会拒绝建库，或以另一种字符集建库。
    .hint = { $nearest ->
        [none] 可用的字符集：{ $expected }。
       *[other] 您要写的是 `{ $nearest }` 吗？可用的字符集：{ $expected }。
    }

problem-bad-collation = `{ $collation }` 不是 { $charset } 的排序规则。
    .reason = 排序规则属于一种字符集，名称以该字符集开头。
    .hint = 请写以 { $charset }_ 开头的排序规则，或省略而由服务器选择。

problem-bad-account-host = 账号的主机匹配模式 `{ $host }` 无效。
    .reason = 服务器用它与连接者的地址或名称比较。
    .hint = 请写 "%"（任意来源）、地址、名称、"10.88.0.%" 这样的模式，或 10.88.0.0/24 这样的 IPv4 网络。

problem-bad-grant-object = 不能在 `{ $on }` 上授予权限。
    .reason = 权限授予在一个库的所有表、一张表或整个服务器上。
    .hint = 请写 schema.*、schema.table 或 "*.*"。

problem-unknown-schema = 本文件中没有库 `{ $name }`。
    .reason = 这些权限没有用处，笔误也不会被发现。
    .hint = { $nearest ->
        [none] 请把它也写在 schemas 中。已有的库：{ $expected }。
       *[other] 您要写的是 `{ $nearest }` 吗？已有的库：{ $expected }。
    }

problem-privileges-missing = 在 { $on } 上没有给出任何权限。
    .reason = 没有权限的授权等于没有授权。
    .hint = 请列出权限，例如 [SELECT]，或删除该授权。

problem-unknown-privilege = 未知权限 `{ $privilege }`。
    .reason = 服务器会拒绝它，账号将得不到该权限。
    .hint = { $nearest ->
        [none] 可用的权限：{ $expected }。
       *[other] 您要写的是 `{ $nearest }` 吗？可用的权限：{ $expected }。
    }

problem-privilege-administers = 应用的账号不能拥有全局权限 { $privilege }。
    .reason = 这是管理服务器的权限：应用可借此写入只读的从库、修改其他账号或读取服务器的密钥，各副本将不再一致。
    .hint = 请在应用自己的库上授予所需权限，例如 privileges: [ALL], on: schema.*。

problem-privilege-on-system = 在 { $on } 上的 { $privilege } 允许修改系统表。
    .reason = 系统表的写权限可用于提权。
    .hint = 最多授予 SELECT，监控账号只需要它。

problem-privilege-level = 不能在 { $on } 上授予 { $privilege }。
    .reason = 整个服务器的权限授予在 *.* 上，其中不包括改动数据的权限，因为它们会触及服务器自身的表；其他权限授予在库上，与表有关的也可授予在表上。
    .hint = 请授予在其他对象上：服务器用 "*.*"，库用 schema.*，表用 schema.table。

problem-accounts-external = Quorate 不在外部管理的数据库中创建账号。
    .reason = 谁可以登录、从哪里登录，由其管理员决定。
    .hint = 请删除 accounts，并请其管理员创建账号。

problem-settings-external = 为外部管理的数据库指定了设置。
    .reason = Quorate 无法修改该服务器的配置。
    .hint = 请删去 `settings`，并请数据库的管理员设置。

problem-bad-setting = 设置 `{ $name }` 无法写入服务器配置。
    .reason = 名称只能包含字母、数字和下划线；值只能有一行，且不能包含 #、引号和反斜杠。
    .hint = 请按 MariaDB 文档书写名称和值，例如 slow_query_log: ON

problem-setting-reserved = 设置 `{ $name }` 由 Quorate 管理。
    .reason = { $why ->
        [durable] 换成其他值，已确认的写入可能丢失，或无法写入。
        [copies] 其他数据库主机和备份依赖它的值。
       *[reached] agent、单元、备份或客户端将找不到服务器或无法登录。
    }
    .hint = 请删去：Quorate 会按集群的需要设置它。

problem-setting-has-key = 设置 `{ $name }` 有专用的键。
    .reason = 同一个值写在两处会互相矛盾。
    .hint = 请在 galera 或 replication 下设置 `{ $key }`。

problem-galera-even = { $count } 台数据库主机组成 Galera 时，可容忍的故障并不比 { $fewer } 台更多。
    .reason = 故障之后必须仍有多数派，即 { $count } 个成员中的 { $need } 个；因此最多可同时隔离 { $survives } 个。若网络分区把它们分成相等的两半，两边都会停止，只有再多一票才能裁决。
    .hint = 请再给一台主机 database 角色（共 { $more } 台），或让一台没有该角色的主机只参加投票：galera: {"{ arbitrator: HOST }"}。

problem-arbitrator-odd = { $count } 台数据库主机加仲裁节点共 { $votes } 票，是偶数。
    .reason = { $votes } 票中 { $need } 票为多数派，因此可容忍 { $survives } 台同时故障；仅 { $count } 台数据库主机同样可容忍 { $without } 台，而且少一台可能故障的主机。
    .hint = 请去掉仲裁节点，或再给一台主机 database 角色。

problem-arbitrator-has-data = { $name } 不能作为仲裁节点：它有 database 角色。
    .reason = 这台主机一旦故障就少了两票，其余数据库主机可能随之失去多数派。
    .hint = 请指定一台没有 database 角色的主机，最好在独立的故障域中。

problem-arbitrator-host = 没有可作为仲裁节点的主机 `{ $name }`。
    .reason = 仲裁节点是此文件中的一台主机，这样 Quorate 才能部署并监控它。
    .hint = { $nearest ->
        [none] 没有 database 角色的主机：{ $expected }。
       *[other] 您要写的是 `{ $nearest }` 吗？没有 database 角色的主机：{ $expected }。
    }

## 数据库备份

problem-backup-target = 必须且只能配置一个备份目标；{ $count ->
        [0] 这里一个都没有给出。
       *[other] 这里给出了两个。
    }
    .reason = 恢复时需要确定备份的位置。
    .hint = 请写 to: {"{ directory: { path: /mnt/backup } }"} 或 to: {"{ s3: { endpoint: …, bucket: …, accessKeyFrom: …, secretKeyFrom: … } }"}。

problem-backup-schedule = 备份计划 `{ $schedule }` 无效。
    .reason = 备份的过期阈值由备份计划推算，因此仅支持固定间隔。
    .hint = 请写 hourly、every 6h（24 的约数）、daily 02:30 或 weekly sun 02:30；时间为 UTC。

problem-backup-path = 备份不能存放在 `{ $path }`。
    .reason = 路径必须是绝对路径，且不得位于 MariaDB、Quorate 或系统自己的目录中，也不得位于被备份的文件之中：与数据放在一起的备份会与数据一起丢失。
    .hint = 请挂载远程存储（例如挂载到 /mnt/backup），再写该路径。

problem-backup-host = `{ $name }` 不是具有 database 角色的主机。
    .reason = 拥有该目录的主机负责创建备份，而 mariabackup 直接读取本机服务器的文件。
    .hint = { $nearest ->
        [none] 数据库主机：{ $expected }。
       *[other] 您要写的是 `{ $nearest }` 吗？数据库主机：{ $expected }。
    }

problem-backup-endpoint = `{ $endpoint }` 不是对象存储的地址。
    .reason = Quorate 通过 HTTP 发送带签名的请求。
    .hint = 请写 https://（或 http://）、名称或地址，端口非默认时再写端口；不要写路径和用户。

problem-backup-bucket = `{ $bucket }` 不能作为桶的名称。
    .reason = 桶名由 3 至 63 个小写字母、数字、连字符和点组成。
    .hint = 这里只写桶名；桶内名称的前缀写在 `prefix` 中。

problem-backup-prefix = `{ $prefix }` 不能作为前缀。
    .reason = 只有字母、数字以及 - _ . / 这些字符在所有存储中含义相同。
    .hint = 请写类似 backups/production 的前缀，或省略它。

problem-bad-http-proxy = `{ $value }` 不是有效的代理地址。
    .reason = 地址必须包含 http://、主机和端口。它以明文保存在主机上，因此不能包含密码。
    .hint = 请写成 http://proxy.example.com:3128 的形式。

problem-backup-external = Quorate 不备份外部管理的数据库。
    .reason = mariabackup 需要读取数据库文件，而 Quorate 无法访问这些文件。
    .hint = 请删除 `backup`，并向数据库的管理员索取备份。

## 共享存储

problem-storage-kind-missing = 未指定存储的类型。
    .reason = 该设置决定部署的组件及其可容忍故障数。
    .hint = { $empty ->
        [none] 请写 glusterfs: {"{}"}、nfs: {"{}"}、external: {"{ address: … }"} 之一。
       *[other] `{ $empty }` 没有值，等于没有写。请写成 { $empty }: {"{}"}
    }

problem-storage-kind-several = 给出了多种存储类型：{ $kinds }。
    .reason = 共享文件只存放在一个地方。
    .hint = 请只保留一种。

problem-glusterfs-too-few = GlusterFS 至少需要 2 台角色为 storage 的主机，现在有 { $count } 台。
    .reason = 每个文件保存在两台或更多主机上，这样才能容忍一台故障。
    .hint = 请给两台或三台主机 storage 角色；只有一台时请写 nfs: {"{}"}。

problem-glusterfs-replicas = { $count } 台存储主机不能分成每组 { $replicas } 台。
    .reason = 每个文件保存在同一组的所有主机上，因此主机数必须是副本数的整数倍。
    .hint = 请更改角色为 storage 的主机数或 `replicas`；省略时，能整除则为 3，否则为 2。

problem-arbiters-count = 仲裁节点有 { $count } 个，而存储主机有 { $pairs } 对。
    .reason = 每一对存储主机各有一个仲裁节点。
    .hint = 请为每一对指定一台主机，或省略 `arbiters`，由 Quorate 选择。

problem-arbiter-host = `{ $name }` 不能作为仲裁节点。
    .reason = 仲裁节点须是本文件中没有 storage 角色的主机：一份副本丢失时，由它在两份副本之间裁决。
    .hint = { $nearest ->
        [none] 请指定这样一台主机，或省略 `arbiters`，由 Quorate 选择。
       *[other] 是否想写 `{ $nearest }`？
    }

problem-mount-nowhere = 没有主机会在此处挂载共享存储。
    .reason = 挂载只在具有所列角色之一的主机上进行。
    .hint = 例如 mounts: [{"{ path: /grdata, roles: [control, compute] }"}]，角色须是本文件中的主机所具有的。

problem-mount-twice = { $host } 已在 { $other } 挂载共享存储。
    .reason = 每个挂载点显示的都是同一批文件，因此每台主机只有一个。
    .hint = 请使用同一挂载点下的不同目录，或为各挂载点指定不会同时出现在一台主机上的角色。

problem-mount-in-server = 挂载点 { $path } 与 NFS 服务器的目录 { $directory } 互相包含。
    .reason = 服务器会导出自己的挂载点，或者其文件会被挂载点遮住。
    .hint = 请选择互不包含的路径，例如 /shared 和 /srv/nfs。

problem-mount-in-brick = 挂载点 { $path } 与 brick 目录 { $directory } 互相包含。
    .reason = brick 仅供 GlusterFS 内部使用，应用必须通过挂载点访问文件。
    .hint = 请选择它之外的路径，例如 /shared。

problem-backup-without-mount = { $hosts } 上没有挂载共享存储。
    .reason = 共享文件由能访问集群备份目标的主机来备份。
    .hint = 请在 `storage.mounts` 下加入该主机的某个角色。

problem-service-without-mount = { $service } 需要共享存储，而 { $host } 没有挂载它。
    .reason = 它会写到该主机的本地磁盘上，其他主机看不到。
    .hint = 请配置 `storage.glusterfs`，并在 `storage.mounts` 中添加 { $host } 的某个角色。

problem-nfs-count = NFS 服务器运行在恰好一台角色为 storage 的主机上，现在有 { $count } 台。
    .reason = 必须明确文件存放在哪台主机上。
    .hint = 请只给一台主机 storage 角色；两台或更多时请写 glusterfs: {"{}"}。

## 平台及其服务

problem-unknown-platform = 未知平台 `{ $kind }`。
    .reason = 平台决定其控制平面需要什么。
    .hint = { $nearest ->
        [none] 可用的平台：{ $expected }。
       *[other] 您要写的是 `{ $nearest }` 吗？可用的平台：{ $expected }。
    }

problem-platform-without-control = 没有主机运行 { $kind } 的控制平面。
    .reason = 控制台和 API 运行在角色为 control 的主机上。
    .hint = 请给一台或更多主机 control 角色，或删除 spec.platform。

problem-kubernetes-key = `{ $key }` 只对 kubernetes 有效，而此平台是 { $kind }。
    .reason = 它的 Kubernetes 由它自己的安装程序部署。
    .hint = { $takes ->
        [yes] 请删除 `{ $key }`，或添加 `kubernetes: 1.27.16` 这样的键，由 Quorate 部署 Kubernetes。
       *[no] 请删除 `{ $key }`。
    }

problem-install-platform = { $why ->
        [version] `install` 需要平台的完整版本号。
       *[kind] 此平台不能使用 `install`。
    }
    .reason = `apply` 只安装厂商 Helm chart 的一个确切版本。
    .hint = { $why ->
        [version] 请在 `platform.version` 中写全三段数字，例如 4.0.3。
       *[kind] 它适用于 Cloudpods 3.11 及以上、Rainbond 5.17 或 6，以及 Rancher 2。部署自己的工作负载请使用 `manifests`。
    }

problem-install-value = `{ $value }` 不能用作 `install.{ $key }`。
    .reason = Quorate 必须能够找到并校验 Helm、chart 及其 values。
    .hint = { $key ->
        [helm] 请写 Helm 4 的完整版本号，不低于 4.2.0。
        [helmFrom] 请写以 https:// 开头且不含密码的地址，或主机上以 / 开头的目录。
        [sha256] 请写 sha256sum 对 chart 压缩包输出的 64 位十六进制数字。
        [chart] 请写本机上的路径，或以 https:// 开头且不含密码的地址。其他来源的 chart 请先用 `helm pull` 下载。
       *[valuesFiles] 请写本机上某个文件的路径。
    }

problem-kubernetes-upstream = `{ $value }` 不能用作 `upstream.{ $key }`。
    .reason = 节点会下载这个确切的版本，并且必须能够校验和运行它。
    .hint = { $key ->
        [etcd] 请写 etcd 3.5 或 3.6 的完整版本号，例如 3.5.33。
        [containerd] 请写不低于 1.7.0 的完整版本号，例如 2.1.9。
        [runc] 请写不低于 1.1.0 的完整版本号，例如 1.4.3。
        [cniPlugins] 请写不低于 1.0.0 的完整版本号，例如 1.9.1。
       *[from] 请写以 https:// 开头且不含密码的地址，或主机上以 / 开头的目录。
    }

problem-kubernetes-upstream-partial = `upstream` 缺少 { $missing } 的版本。
    .reason = containerd、runc 和 CNI 插件须一起取代发行版的软件包。
    .hint = 请同时设置 `containerd`、`runc` 和 `cniPlugins`，或都不设置。

problem-kubernetes-upstream-shared = `upstream.etcd` 不能与 `etcd: shared` 同时使用。
    .reason = 它指定的是 Kubernetes 独立 etcd 的版本。集群的 etcd 来自软件包或引擎镜像。
    .hint = 请删去 `etcd: shared`，或删去 `upstream` 中的 `etcd`。

problem-kubernetes-registry = 镜像仓库 `{ $registry }` 的条目无效。
    .reason = 每个节点都使用这些设置拉取镜像。
    .hint = { $why ->
        [address] 请写主机名，可带端口，不带 https:// 和路径，例如 harbor.example.com:5000。
        [twice] 每个镜像仓库只能列出一次。
        [transport] `caFile` 和 `plainHttp` 只能设置一个：明文 HTTP 不使用证书。
       *[user] 用户名不能为空，也不能含冒号。密码应写在 `passwordFrom` 中。
    }

problem-kubernetes-beneath = `kubernetes` 只适用于 rainbond 5.17 和 6、cloudpods 3.11 及更高版本，以及 rancher 2。
    .reason = { $kind ->
        [kubernetes] 此平台本身就是 Kubernetes。
       *[other] Quorate 只为这些版本生成 Helm values。
    }
    .hint = { $kind ->
        [kubernetes] 请把版本写在 `version` 中，并删除此键。
        [rainbond] 请设置受支持的 `version`；或删除此键，由它的安装程序部署 Kubernetes。
        [cloudpods] 请设置受支持的 `version`；或删除此键，由 ocboot 部署 Kubernetes。
        [rancher] 使用 Rancher 2 时请设置 `version`，例如 2.15.0；使用 Rancher 1.6 时请删除此键。
       *[other] 请删除此键。
    }

problem-kubernetes-value = { $key ->
        [ca] `oidc.ca` 不是 PEM 证书。
        [policy] `audit.policy` 不是有效的审计策略。
       *[other] `{ $value }` 不能用作 `{ $key }`。
    }
    .reason = 每个节点都会原样使用这个值。
    .hint = { $key ->
        [programs] 请写以 https:// 开头且不含密码的地址，或主机上以 / 开头的目录。
        [imageRepository] 请写镜像仓库，可带端口和路径，使用小写且不带 https://，例如 registry.example.com/kubernetes。
        [networkPlugin] 请写 bridge、none，或网络插件清单的位置：以 https:// 开头的地址，或控制平面节点上的路径。
        [proxy] 请写 http://、主机和端口，例如 http://proxy.example.com:3128。其中不能有密码，因为节点上的每个账号都能读到它。
        [noProxy] 请写一个列表，每项是域名、IPv4 地址或网段，例如 [example.com, 10.0.0.0/8]。
        [etcd] 请写 own（Kubernetes 独用一个 etcd）或 shared（使用集群的 etcd）。
        [registryMirrors] 请检查冒号两侧。镜像仓库按镜像名中的写法填写，不带 https:// 和通配符；镜像站地址要带 https:// 或 http://，使用小写且不含密码：docker.io: https://mirror.example.com。
        [etcdProxy] 请写 true（原样转发连接的代理）、grpc（etcd 的 grpc-proxy）或 false。
        [args] 请用半角标点重新输入该值。
        [files] 请写不含目录的文件名，由字母、数字、点、连字符和下划线组成，例如 admission.yaml。
        [mounts] 请写一个不含冒号的绝对路径，它会以只读方式挂载到 Pod 中的同一路径。该路径不能包含或位于 /etc/kubernetes、/etc/quorate 和 /var/log/kubernetes。
        [policy] 请用文本块（`policy: |`）写出策略本身而不是路径，其中要有 `apiVersion: audit.k8s.io/v1`、`kind: Policy` 和至少一条规则。每条规则都要有 `level`：None、Metadata、Request 或 RequestResponse。
        [issuer] 请写以 https:// 开头的地址，不含密码、查询参数和片段，也不带 /.well-known/openid-configuration。
        [clientId] 请写在身份提供方注册的客户端 ID，不含空格。
        [usernameClaim] 请写声明的名称，例如 email。
        [groupsClaim] 请写声明的名称，例如 groups。
        [usernamePrefix] 请写不含空格且不以 system: 开头的前缀，例如 "oidc:"；不需要前缀时写 ""。
        [groupsPrefix] 请写不含空格且不以 system: 开头的前缀，例如 "oidc:"；不需要前缀时写 ""。
        [ca] 请用 PEM 文本块（`ca: |`）写出完整的 CA 证书而不是路径，且不能含私钥。
        [manifests] 请写文件或目录的路径，相对路径基于集群文件所在目录。
        [storageClass] 请写由小写字母、数字和连字符组成的名称，例如 shared；不需要存储类时请删去该键。
        [podNetwork] 请用首地址写一个 /8 到 /22 的 IPv4 网段，例如 10.244.0.0/16。
       *[serviceNetwork] 请用首地址写一个 /12 到 /24 的 IPv4 网段，例如 10.96.0.0/16。
    }

problem-kubernetes-flag = 不能在 `{ $key }.args` 中设置 `{ $flag }`。
    .reason = { $why ->
        [name] 参数名由小写字母、数字和连字符组成，开头不带连字符。
        [line] 该值含有换行符或其他控制字符。
        [address] 负载均衡器和健康检查依赖此地址和端口。
        [bind] 负载均衡器和健康检查将无法访问该组件。
        [anonymous] 负载均衡器和 kubelet 检查 API 服务器的健康状态时不带凭据。
        [authorization] kubelet 需要 Node 鉴权，其他组件需要 RBAC。
        [etcd] 每个 API 服务器必须使用本机的 etcd 成员，它由 Quorate 监控和备份。
        [encryption] 加密密钥由 Quorate 管理。改用其他配置会使现有的 Secret 无法读取。
        [network] 路由、证书和 kube-proxy 依赖这些网段。
        [oidc] 较新的版本不允许 OIDC 参数与 Quorate 的认证配置同时使用。
        [authentication] 该文件会取代根据 `oidc` 生成的文件。
        [leader] 没有领导者选举时，多个节点上的实例会同时工作。
        [audit] 策略文件由 Quorate 写入并挂载到 Pod 中。
        [bridge] 无论该参数为何值，bridge 插件都为每个节点分配一个 /24 网段。
        [ports] NodePort 服务可能占用 SSH 或 Kubernetes API 的端口。
        [eviction] 速率必须是不等于 1 的十进制数。速率恰好为 1 时，由于 Kubernetes 的缺陷，在多数或全部节点未就绪之后，Pod 驱逐不会恢复。
        [file] Pod 中不会有这个文件。
       *[certificates] 这些凭据由 Quorate 签发、续期和轮换。
    }
    .hint = { $why ->
        [name] 请写成 max-requests-inflight: 800 的形式。
        [line] 请把文本写在 `files` 中，并把该参数设为文件的路径。
        [address] 请删除该参数。API 端口由 `control` 端点决定。
        [bind] 请使用 0.0.0.0，或删除该参数。
        [anonymous] 请删除该参数。从 Kubernetes 1.32 起，匿名访问已仅限于健康检查端点。
        [authorization] 请同时列出 Node 和 RBAC 并加引号，例如 'Node,RBAC,Webhook'。
        [network] 请改用 `podNetwork` 和 `serviceNetwork`。
        [oidc] 请改用 `oidc` 字段。
        [authentication] 请删除该参数；或删除 `oidc`，在您的文件中配置身份提供方。
        [audit] 请改为把策略写在 `audit.policy` 中。
        [bridge] 请删除该参数：bridge 插件为每个节点分配一个 /24 网段。
        [ports] 请使用不含 SSH 和 Kubernetes API 端口的范围，例如 20000-32767。
        [eviction] 请使用其他速率，例如 2 或 0.5。
        [file] 请把该文件加入 `{ $key }.files`。其路径为 /etc/kubernetes/files/COMPONENT/NAME，COMPONENT 为 kube-apiserver、kube-controller-manager 或 kube-scheduler。
       *[other] 请删除该参数。
    }

problem-kubelet-unknown = 未知的 kubelet 设置 `{ $name }`。
    .reason = kubelet 会忽略它，或者无法启动。
    .hint = { $nearest ->
        [none] 请使用 KubeletConfiguration（kubelet.config.k8s.io/v1beta1）中的字段。
       *[other] 是否想写 `{ $nearest }`？
    }
problem-kubelet-reserved = kubelet 设置 `{ $name }` 由 Quorate 管理。
    .reason = 节点的安全、健康检查或注册依赖于它。
    .hint = { $name ->
        [registerWithTaints] 请删除该设置。如需为节点添加污点，请在主机上设置 `taints`。
       *[other] 请删除该设置。
    }
problem-kubelet-value = kubelet 设置 `{ $name }` 的值 `{ $value }` 无效。
    .reason = kubelet 会无法启动，或错误地解析该值。
    .hint = { $format ->
        [duration] 请写以 s、m 或 h 为单位的时长，例如 30s 或 168h。
        [quantity] 请写 Kubernetes 的数量，例如 CPU 写 500m，大小写 100Mi 或 1Gi。
        [threshold] 请写不带运算符的数量或百分比，例如 500Mi 或 10%（使用半角字符）。
        [unsigned] 请写非负数。
       *[ascii] 请用半角标点重新输入该值。
    }
problem-kubelet-too-new = kubelet 设置 `{ $name }` 需要 Kubernetes { $since } 或更高版本。
    .reason = 更早的 kubelet 会忽略它。
    .hint = 请删除该设置，或先升级 Kubernetes。
problem-node-label = 节点标签 `{ $label }` 无效。
    .reason = Kubernetes 会拒绝它。
    .hint = 名称和值最多 63 个字符，可含字母、数字、`-`、`_` 和 `.`，且须以字母或数字开头和结尾。名称可带 `example.com/` 这样的前缀。
problem-node-taint = 节点污点 `{ $taint }` 无效。
    .reason = Kubernetes 会拒绝它。
    .hint = 请写成 KEY=VALUE:EFFECT 或 KEY:EFFECT，键和值的规则与标签相同。EFFECT 为 NoSchedule、PreferNoSchedule 或 NoExecute。
problem-node-key-reserved = 不能在集群文件中设置标签或污点 `{ $key }`。
    .reason = 它由 Kubernetes 管理，或由主机的角色决定。
    .hint = 请改用其他键，或修改 `roles`。
problem-not-a-node = 主机 { $host } 设置了标签或污点，但它不是 Quorate 所部署的 Kubernetes 集群的节点。
    .reason = 这些设置不会生效。
    .hint = 请删除 `labels` 和 `taints`，或在 `platform` 下配置 Kubernetes，并为该主机添加 control 或 compute 角色。
problem-snapshots-host = `{ $name }` 不是具有 control 角色的主机。
    .reason = 拥有该目录的主机负责执行备份，而只有控制主机持有密钥并能访问 Kubernetes etcd。
    .hint = { $nearest ->
        [none] 控制主机：{ $expected }。
       *[other] 您要写的是 `{ $nearest }` 吗？控制主机：{ $expected }。
    }

problem-files-backup-place = { $other ->
        [none] 文件没有说明备份存放在哪里。
       *[other] 除了 `{ $other }` 下的备份目标，共享文件又写了自己的备份目标。
    }
    .reason = 一个集群的所有备份只有一个位置。
    .hint = { $other ->
        [none] 请写在这里：backup: {"{ to: { directory: { path: /mnt/backup } } }"}
       *[other] 请在这里写 `backup: true`，它们也会存放到那里。
    }

problem-snapshots-twice = `platform` 和 `database` 下都写了 `backup`。
    .reason = 一个集群只有一个备份目标，Kubernetes 的快照随数据库的备份一起存放。
    .hint = 请删除这一处。必须有控制平面节点能访问另一处：请把那些备份发往对象存储，或把其目录放在同时具有两个角色的主机上。

problem-kubernetes-lacks = 无法按当前配置部署 Kubernetes。
    .reason = 这里写的内容与文件的其余部分不相符。
    .hint = 在文件中，{ kubernetes-needs }。

kubernetes-needs = { $why ->
    [version] 请写 1.20 到 1.37 之间、带完整三段数字的版本，例如 1.36.4
    [endpoint] 请添加一个专供其 API 使用、只有一个端口（不能是 etcd 或 kubelet 的端口）且不带 `tls` 的端点，例如 `{"{"} name: control, vip: 10.88.0.100 {"}"}`
    [even] 请让具有 control 角色的主机数为奇数：每台都有 Kubernetes 的一个 etcd 成员，而两个成员能容忍的故障并不比一个多
    [members] 请让每台 control 主机也具有 etcd 角色，因为 API 服务器只连接本机的成员；或删除 `etcd: shared`
    [rights] 请删除 `etcd: shared`：Rainbond 会得到 Kubernetes etcd 的全部权限，而它不应拥有集群 etcd 的权限
    [mount] 使用 `storageClass` 时，所有控制平面节点和工作节点须把共享存储挂载到 /home 和 /root 之外的同一路径：请写带 `glusterfs` 或 `external` 导出的 `storage`，并检查其 `mounts` 下的角色
    [secret] 请删除 `etcdProxy`：只有 Rainbond 5.17 会得到 Kubernetes etcd 的证书
    [ipv6] 请为每台 control 和 compute 主机使用 IPv4 地址
    [overlap] 请选择互不重叠、也不与主机网络重叠的 `podNetwork`（默认 10.244.0.0/16）和 `serviceNetwork`（默认 10.96.0.0/16）
    [apart] 请把所有 control 和 compute 主机放在同一个网络中（网桥只在同一网络的主机间路由），或指定 `networkPlugin`
   *[crowded] 请选择更大的 `podNetwork`：每个节点需要其中的一个 /24；使用网桥时由节点地址的末尾决定是哪一个
}

problem-platform-offline = `offline` 只对 dce 有效，而此平台是 { $kind }。
    .reason = 其他安装程序不需要知道离线包的位置。
    .hint = 请删除 `offline`。

problem-platform-path = `{ $key }` 不是 Linux 主机上的完整路径。
    .reason = 安装程序在每台火种节点上读取它，而不是在本机上。
    .hint = 请把它复制到这些主机，并从根目录写出它在那里的路径，例如 /home/offline。

problem-bootstrap-ports = 端点 `bootstrap` 需要三个端口，且第三个端口的下一个端口须空闲。
    .reason = 它们依次用于镜像、Chart 和文件；文件服务的控制台占用下一个端口。
    .hint = 省略 `ports` 即使用 443、8081 和 9000，或写三个端口，例如 [5443, 8081, 9000]。

problem-bootstrap-hosts = `bootstrap` 需要一台或两台角色为 bootstrap 的主机；现在有 { $count } 台。
    .reason = 第一台是主火种节点，第二台是备用火种节点。
    .hint = 给两台主机加上角色 bootstrap。备用节点可以兼任其他角色。

problem-bootstrap-endpoint = { $why ->
        [missing] `bootstrap` 需要一个同名的端点。
        [ports] 端点 `bootstrap` 必须且只能有一个端口。
        [dns] `bootstrap.dns` 只用于带 DNS 名称的端点。
       *[shared] 端点 `bootstrap` 只属于火种节点。
    }
    .reason = 各主机通过同一个名称和端口获取镜像、chart、文件和软件包，使用 HTTPS 和集群自己的证书。
    .hint = 在 endpoints 下写 {"{ name: bootstrap, vip: 10.88.0.102, names: [bootstrap.example.com] }"}；地址不能漂移时写 {"{ name: bootstrap, dns: { name: bootstrap.example.com } }"}。

problem-bootstrap-beside-dce = DCE 会在火种节点上安装自己的镜像仓库。
    .reason = 它的安装程序和 Quorate 会争用同一个名称和端口。
    .hint = 删除 `bootstrap`；`quorate handover` 会写出 DCE 两台火种节点的文件。

problem-bootstrap-signer = 离线包签名者无效。
    .reason = 签名者由 128 个字母、数字、+ 和 / 组成。
    .hint = 复制 `quorate bundle create` 输出的那一行；`quorate bundle inspect` 会再次输出它。制作第一个离线包之前，请写 `pending`。

problem-bootstrap-mirror = `{ $value }` 不是镜像仓库的名称。
    .reason = 它是镜像名称中第一个斜杠之前的部分，不带 https://。
    .hint = 例如写 `mirrors: [registry.example.com, "hub.example.com:5000"]`。

problem-bootstrap-dns-server = DNS 服务器的 `{ $key }` 无效。
    .reason = `address` 是 IP 地址，`key` 是 TSIG 密钥的名称，而不是密钥本身。
    .hint = 例如写 {"server: { address: 192.0.2.53, key: bootstrap, secretFrom: { env: DNS_KEY } }"}。

problem-time-server = `{ $server }` 不是时间服务器的名称或地址。
    .reason = 每一项是一个服务器，不带端口，也不带 pool、iburst 这类 chrony 的关键字。
    .hint = 例如写 `servers: [ntp.example.com, 192.0.2.1]`。

problem-time-server-inside = `{ $server }` 属于本集群，不是上游时间服务器。
    .reason = 所有主机本来就从控制主机获取时间。
    .hint = 请把它从 `servers` 中删除；`time: {"{}"}` 不需要任何服务器。

problem-platform-version = { $kind } 版本 `{ $version }` 不受支持或格式错误。
    .reason = 平台的要求取决于它的版本。
    .hint = { $kind ->
        [rancher] 请使用 Rancher 1.6，或 2.9 及更高版本，例如 2.15.0。
        [dce] 只支持 DCE 5。请写 5.0 这样的版本。
        [kubernetes] 请写不带后缀的上游版本号，例如 1.36.4。
       *[other] 请只用数字写版本号，例如 { $expected }。
    }

problem-platform-database-alone = { $kind } { $version } 的数据库存在单点故障。
    .reason = 它的高可用指南要求使用外部数据库或高可用数据库：默认情况下，唯一的数据在首台管理主机上，该主机故障后管理功能失效。
    .hint = 请在 spec.database 中写 galera: {"{}"} 或 replication: {"{}"}；已有的数据库写 external: {"{ host: …, user: … }"}。

problem-platform-without-kubernetes = 未给此平台配置 Kubernetes 版本。
    .reason = Rancher 2 以及带有 Kubernetes 设置的 Rainbond 6 运行在由 Quorate 部署的 Kubernetes 集群上。
    .hint = 请在 `platform` 下添加 `kubernetes`，例如 `kubernetes: 1.36.4`。

problem-platform-without-database = 未给 { $kind } 配置数据库。
    .reason = 它的控制平面依赖数据库；不知道数据库在哪里，就无法计算可容忍故障数。
    .hint = 请添加 spec.database（已有的数据库：{"{ external: { host: …, user: … } }"}）。平台自带的数据库是它的一个服务：{"{ name: mysql, hosts: [node1], capability: database }"}。

problem-service-place-missing = 服务 `{ $service }` 未指定主机。
    .reason = 可容忍哪些故障，取决于它运行在哪些主机上。
    .hint = 请写出主机：hosts: [node1, node2]。若它不在这些主机上运行，请写 external: {"{ address: … }"}。

problem-service-place-several = 服务 `{ $service }` 既在本集群的主机上，又在集群之外。
    .reason = 必须明确它可容忍哪些故障。
    .hint = 请只保留 `hosts` 或 `external`，或写成两个服务。

problem-needs-without-hosts = `needs` 只对运行在本集群主机上的服务有效，而 `{ $service }` 在集群之外。
    .reason = 该键指定服务所需的最少健康主机数。
    .hint = 请删除 `needs`，或写出主机。

problem-unknown-capability = 未知功能 `{ $capability }`。
    .reason = 它说明该服务停止时用户会失去什么。
    .hint = { $nearest ->
        [none] 可用的功能：{ $expected }。
       *[other] 您要写的是 `{ $nearest }` 吗？可用的功能：{ $expected }。
    }

problem-unknown-host = 未知主机 `{ $name }`。
    .reason = 这里只能写本文件中的主机。
    .hint = { $nearest ->
        [none] 已定义的主机：{ $expected }。
       *[other] 您要写的是 `{ $nearest }` 吗？
    }

problem-duplicate-service-host = `{ $name }` 在服务 `{ $service }` 中出现两次。
    .reason = 重复的条目不会增加冗余。
    .hint = 请删除，或改成本来要写的主机。

## 可用性

problem-bad-hours = { $key } 的值是 { $value }，必须是大于零的小时数。
    .reason = 无法用它计算。
    .hint = 请写小时数，例如 4380 表示半年，0.5 表示三十分钟。

problem-repair-too-long = 修复需要 { $mttr } 小时，而下一次故障在 { $mtbf } 小时后就会发生。
    .reason = 修复时间必须短于故障间隔；也许两者写反了。
    .hint = 请把较长的时间写为 mtbfHours，较短的写为 mttrHours。

## 端点

problem-endpoint-kind-missing = 端点 `{ $endpoint }` 未指定地址。
    .reason = 客户端需要地址或域名。
    .hint = 请添加 vip: 10.88.0.100、external: {"{ address: … }"}、dns: {"{ name: … }"}、host: node1 之一。

problem-endpoint-kind-several = 端点 `{ $endpoint }` 设置了多种地址类型：{ $kinds }。
    .reason = 每个端点只能有一个地址。
    .hint = 请只保留一个，或写成两个端点。

problem-only-with-vip = `{ $key }` 只对虚拟 IP 有效，而 `{ $endpoint }` 不是虚拟 IP。
    .reason = 外部地址或域名指向哪里不由 Quorate 决定。
    .hint = 请删除 `{ $key }`，或为该端点设置 vip。

problem-vip-outside-networks = 虚拟 IP { $vip } 不在任何网络中（{ $networks }）。
    .reason = 虚拟 IP 仅在所属子网内可达。
    .hint = 请选择某个网络中的空闲地址，或在 spec.networks 中添加其网络。

problem-vip-outside-its-network = 虚拟 IP { $vip } 不在网络 { $network }（{ $cidr }）中。
    .reason = 虚拟 IP 仅在所属子网内可达。
    .hint = 请选择 { $cidr } 中的空闲地址，或更正 `network`；省略时取包含该地址的网络。

problem-unknown-network = 未知网络 `{ $name }`。
    .reason = 虚拟 IP 将不属于任何网络。
    .hint = { $nearest ->
        [none] 已定义的网络：{ $expected }。省略时取包含该地址的网络。
       *[other] 您要写的是 `{ $nearest }` 吗？已定义的网络：{ $expected }。省略时取包含该地址的网络。
    }

problem-vip-is-host = 虚拟 IP { $vip } 是主机 { $host } 的地址。
    .reason = 虚拟 IP 会在主机之间漂移；如果它就是某台主机自己的地址，别的主机一旦持有它，就无法再连接该主机。
    .hint = 请选择没有任何机器使用的地址。

problem-duplicate-vip = `{ $endpoint }` 与 `{ $other }` 的虚拟 IP 相同：{ $vip }。
    .reason = 两个 keepalived 实例会争夺这个地址。
    .hint = 请选择另一个地址，或让一个端点拥有两者的域名和端口。

problem-vrid-range = { $vrid } 不是有效的 VRID。
    .reason = VRRP（RFC 5798）的虚拟路由器编号为 1 到 255。
    .hint = 请选择 1 到 255 的数字，或省略 vrid，由地址推导。

problem-duplicate-vrid = `{ $endpoint }` 与 `{ $other }` 的 VRID 相同：{ $vrid }。
    .reason = 两边的主机会把对方当作同一个虚拟路由器，其中一个地址将无人持有。
    .hint = 请选择另一个数字，或省略 vrid，由地址推导。

problem-vrids-exhausted = 没有剩余的 VRID 可供 `{ $endpoint }` 使用。
    .reason = VRRP 只有 255 个编号，其他端点已全部占用。
    .hint = 请减少虚拟 IP；一个虚拟 IP 可以有多个域名和端口。

problem-unknown-candidate = 未知主机 `{ $name }`。
    .reason = 候选主机是可以持有虚拟 IP 的主机。
    .hint = { $nearest ->
        [none] 已定义的主机：{ $expected }。
       *[other] 您要写的是 `{ $nearest }` 吗？
    }

problem-duplicate-candidate = `{ $name }` 在 `{ $endpoint }` 的候选主机中出现两次。
    .reason = 候选主机的顺序就是优先顺序，一台主机只有一个位置。
    .hint = 请删除，或改成本来要写的主机。

problem-candidate-lacks-role = { $host } 不能持有 `{ $endpoint }` 的虚拟 IP：它没有 { $roles } 中的任何角色。
    .reason = 该端点的后端服务不在这台主机上运行，由它持有地址时连接会失败。
    .hint = 请给 { $host } 其中一个角色（{ $roles }），或把它从候选主机中删除。

problem-candidate-outside-network = { $host } 不能持有 `{ $endpoint }` 的虚拟 IP：它不在网络 { $network } 中。
    .reason = 虚拟 IP 只能在同一网段的主机之间漂移。
    .hint = 请把该主机在 { $network } 中的地址加入其 serviceAddresses，或改用其他候选主机，或选择 { $host } 所在网络的地址。

problem-candidates-missing = `{ $endpoint }` 没有候选主机。
    .reason = 只有 platform、database、database-read、control 四个端点以及经过 lvs 的端点，其候选主机可以由角色推导。
    .hint = { $endpoint ->
        [bootstrap] 若要火种节点，请在 spec 下加上 {"bootstrap: { signer: … }"}；若不要，请删除这个端点。
       *[other] 请写出可以持有该地址的主机，优先者在前：candidates: [node1, node2]
    }

problem-no-candidates = 没有主机可以持有 `{ $endpoint }` 的虚拟 IP。
    .reason = 它需要具有 { $roles } 之一的主机。
    .hint = 请至少给两台主机其中一个角色，这样一台故障时地址仍然可用。

problem-ports-missing = `{ $endpoint }` 没有端口。
    .reason = 只有 platform（80）、database 和 database-read（3306）有默认端口。
    .hint = 请写出客户端使用的端口：ports: [443]

problem-duplicate-port = `{ $endpoint }` 的端口 { $port } 写了两次。
    .reason = 其中一个可能本来是另一个端口。
    .hint = 请删除或更正。

problem-names-need-address = `{ $endpoint }` 的域名需要固定 IP 地址。
    .reason = 每台主机要自己解析这些域名，而该端点由域名给出，其地址可能在外部更改。
    .hint = 请删除 `names` 并由 DNS 解析，或写 external: {"{ address: … }"} 并填 IP 地址。

problem-name-is-host = `{ $name }` 是一台主机的名称。
    .reason = 各主机会把它解析到端点，再也无法用名称访问那台主机。
    .hint = 请为端点另选名称。

problem-name-is-local = `{ $name }` 是本地主机的保留名称。
    .reason = 每台主机的 `/etc/hosts` 中已有该名称，指向自身。
    .hint = 请另选名称。

problem-endpoint-host-lacks-role = { $host } 无法承载 `{ $endpoint }`：它没有 { $roles } 中的任何角色。
    .reason = 该端点的后端服务不在这台主机上运行。
    .hint = 请给 { $host } 其中一个角色（{ $roles }），或写另一台主机。

problem-endpoint-host-is-one-of-several = { $host } 只是保存数据库的多台主机之一，而 `{ $endpoint }` 只指向该主机。
    .reason = 这台主机故障时客户端就失去数据库，尽管其他主机仍在工作。
    .hint = 请为该端点设置 vip。只有在 database: {"{ single: {} }"}，或 Galera 前面使用 through: maxscale 时，才能指向单台主机。

problem-unknown-through = 未知的代理类型 `{ $through }`。
    .reason = 该键指定端点地址与后端服务器之间的代理。
    .hint = { $nearest ->
        [none] 可用的值：{ $expected }。
       *[other] 您要写的是 `{ $nearest }` 吗？可用的值：{ $expected }。
    }

problem-through-not-here = `{ $endpoint }` 不能经过 { $through }。
    .reason = lvs 把虚拟 IP 的连接分发到各网关；maxscale 位于 vip 或一台主机上，在 database: {"{ galera: {} }"} 前面；haproxy 用于 database 或 database-read 的 vip。
    .hint = 请删除 `through`，或写到它所属的端点上。

problem-endpoint-without-database = 有数据库的端点，却没有数据库。
    .reason = 该端点将没有后端。
    .hint = 请添加 spec.database，例如 database: {"{ galera: {} }"}，或删除该端点。

problem-endpoint-external-database = 数据库由外部管理，位于 { $host }，这里不需要端点。
    .reason = 它的故障切换不由 Quorate 掌握，这里的地址只会多一个可能的故障点。
    .hint = 请删除该端点，或写成 external: {"{ address: … }"}。

problem-owner-not-here = `{ $endpoint }` 在当前配置下无法由平台管理。
    .reason = { $why ->
        [installer] 文件没有指定自带安装程序的平台。
        [api] 该端点由 Quorate 部署的 Kubernetes 响应。
        [balanced] 该端点由 Quorate 自己的数据库或负载均衡器响应。
       *[ports] 平台会把地址迁移到它自己监听的主机上。
    }
    .hint = { $why ->
        [installer] 请添加 `platform`（cloudpods、rainbond、rancher 或 dce），或删除此键。
        [api] 请删除此键。
        [balanced] 请删除此键。
       *[ports] 请删除 `portsBy`。
    }

problem-etcd-needed = etcd 不能交给平台。
    .reason = { $why ->
        [installer] 文件没有指定安装程序自带 etcd 的平台。
        [database] Quorate 部署的数据库需要 Quorate 的 etcd。
        [once] 单实例服务或 NFS 导出把租约保存在 Quorate 的 etcd 中。
       *[own] etcd 角色、`clientPort` 和 `peerPort` 只用于 Quorate 的 etcd。
    }
    .hint = 请删除 `by`。与 Rainbond 5.1 并存时，再把 etcd 角色分给不运行平台的主机。

problem-etcd-port-twice = etcd 不能在同一个端口 { $port } 上同时监听客户端和其他成员。
    .reason = 两者各需要一个端口。
    .hint = 请为 `clientPort` 和 `peerPort` 指定不同的端口号。

problem-console-endpoint-unknown = 没有名为 `{ $name }` 的端点。
    .reason = 控制台与文件中的某个端点共用虚拟 IP。
    .hint = { $nearest ->
        [none] 请指定带有 `vip` 的端点，或删除 `endpoint` 以自动选择。
       *[other] 是否想写 `{ $nearest }`？
    }

problem-console-needs-vip = 端点 `{ $endpoint }` 没有虚拟 IP。
    .reason = 控制台只能共用虚拟 IP。
    .hint = 请指定带有 `vip` 的端点，或删除 `endpoint` 以自动选择。

problem-console-candidates = `{ $endpoint }` 的虚拟 IP 可能漂移到不运行控制台的主机：{ $hosts }。
    .reason = 只有控制主机提供控制台。
    .hint = 请在该端点的 `candidates` 中只列出控制主机，或指定其他端点。

problem-console-port = 控制台和端点 `{ $endpoint }` 都使用端口 { $port }。
    .reason = 两者共用一个虚拟 IP，因此需要不同的端口。
    .hint = 请把 `console.port` 设为空闲端口。

problem-notify-nobody = 未配置通知渠道。
    .reason = 至少需要一个通知渠道。
    .hint = 请添加 webhook、dingtalk、feishu、wecom 或 email 及其地址，或删除 `notify`。

problem-bad-mailbox = `{ $address }` 不是电子邮件地址。
    .reason = 邮件服务器会拒绝它。
    .hint = 请写一个不带姓名的地址，例如 ops@example.com；多个地址写成列表。

problem-mail-password-in-clear = 这个密码会以明文传输。
    .reason = `tls` 是 none。
    .hint = 请写 `tls: starttls` 或 `tls: implicit`，或删除 `passwordFrom`。

problem-key-needs = `{ $key }` 必须与 `{ $needed }` 一起使用。
    .reason = 写在这里不会起作用。
    .hint = { $key ->
        [uid] 请删除 `uid`。容器请改用 `user`。
       *[other] 请删除 `{ $key }`，或添加 `{ $needed }`。
    }

problem-one-of = `{ $key }` 只能使用这些键中的一个：{ $keys }。
    .reason = 它们互相排斥。
    .hint = 请只写其中一个。

problem-bad-value = { $what ->
        [image] 镜像引用 `{ $value }` 无效。
        [line] `{ $value }` 的值含有换行或其他控制字符。
        [ca] `ca` 中没有 PEM 格式的证书。
        [source] `source` 为空。
        [nested] `{ $value }` 位于 `files` 的另一项之内。
       *[other] 值 `{ $value }` 无效。
    }
    .reason = { $what ->
        [name] 由 Quorate 运行的服务，名称最多 28 个字符：其账号以它命名。
        [image] 镜像须用摘要固定，使所有主机运行同一个镜像。
        [id] 从归档文件导入的镜像以其 ID 识别。
        [program] 程序须写绝对路径，其参数不经过 shell。
        [file] 路径须为绝对路径，只含字母、数字和 ._-+@，且不在 Quorate 自己的目录及 /run、/proc、/sys、/dev 之下。
        [directory] 目录须为绝对路径，只含字母、数字和 ._-+@，且与系统、Quorate 和数据库的目录互不包含。
        [export] export 是服务器上某个目录的绝对路径，不含空格。
        [option] 该选项未知、重复，或其值会被内核拒绝。挂载总是 hard 方式，使用 TCP，锁总在服务器上获取。
        [vers] NFS 版本有专门的键。
        [volume] 卷由两个绝对路径组成，中间用冒号分隔。
        [path] 路径以斜杠开头，不含空格、引号和通配符。路由会匹配其路径之下的所有内容。
        [host] 这不是 DNS 名称。
        [line] 变量的值只能有一行。
        [variable] 变量名只有字母、数字和下划线，且不以数字开头。使用 `image` 时还可以包含点和连字符。
        [unit] 这不是服务单元的名称，或者是 Quorate 自己的单元。
        [ca] 它的值是 CA 证书的文本，最多 64 KiB，不能含私钥，也不是路径。
        [source] 它是本机上某个文件或目录的路径。
        [nested] 容器无法在只读挂载之内再挂载文件。
        [grpc] 它是 gRPC 服务的名称。
       *[other] 其中含有此类名称不能使用的字符。
    }
    .hint = { $what ->
        [name] 请换一个短些的名称。
        [image] 请写 name:tag@sha256:…，摘要即 `podman image inspect NAME` 中 RepoDigests 的值。
        [id] 请写 sha256:…，即 `podman images --no-trunc` 或 `docker images --no-trunc` 显示的值。
        [program] 请写成列表，例如 [/usr/bin/python3, -m, http.server]。
        [file] 例如 /etc/app/app.conf。
        [directory] 例如 /srv/files。
        [export] 例如 /data；服务器写在 `address` 中。
        [option] 请修正或去掉它。可用的有 noac、noresvport、resvport、lookupcache，以及取整数值的 actimeo、mountport、nconnect（最大 16）、port、retrans、rsize、timeo、wsize。
        [vers] 请在 `export` 旁边写成 `version: 4.1`。
        [volume] 例如 /srv/app:/var/lib/app 或 /etc/ssl:/etc/ssl:ro。
        [path] 例如 /api。
        [host] 例如 app.example.com 或 "*.example.com"，不带协议和端口。
        [line] 较长的文本请写在 `files` 下。
        [variable] 例如 JAVA_OPTS。
        [unit] 例如 keystone.service。
        [zone] 例如 Asia/Shanghai。
        [package] 请只写软件包名称，例如 python3-flask。
        [ca] 请在 `ca: |` 之后以文本块粘贴证书，或省略 `ca` 以使用主机的信任库。
        [source] 请写相对于集群文件的路径，例如 dist。
        [nested] 请把该文件放入来源目录，或选择来源之外的路径。
        [grpc] 例如 shop.Orders；"" 表示整个服务端。
       *[other] 请使用字母、数字、连字符和下划线。
    }

problem-unknown-variable = 未知的模板变量 `{ $name }`。
    .reason = 双花括号中可写：cluster、host.name、host.address、peers、port（服务只有一个端口时）、endpoint.NAME、secret.NAME（须列在 `secrets` 下）、heapMib（须有 `memoryMib`）；有 `database` 端点或外部数据库时还有 database.host、database.port、database.SCHEMA.user、.password 和 .url。
    .hint = { $nearest ->
        [none] 请写其中之一，并闭合花括号。要保留两个花括号，请写四个：{"{{{{"}。
       *[other] 是否想写 `{ $nearest }`？
    }

problem-secret-in-arguments = 程序的参数中含有机密。
    .reason = 主机上的任何人都能读到参数。
    .hint = 请通过 `env` 或 `files` 中的文件传递。

problem-not-once = `{ $service }` 无法作为可迁移的单实例运行。
    .reason = { $why ->
        [split] 没有仲裁节点时，被隔离的主机会继续写它自己的那份文件。
        [etcd] 由哪台主机运行是在 etcd 中决定的，而没有主机运行 etcd。
        [ipv6] 隔离原主机依据的是它的 IPv4 地址。
        [docker] Docker 的容器不会随其单元一起结束。
        [instance] 名称中带 @ 的单元，无法确认其进程已经结束。
        [needs] `needs` 要求同时运行多个服务进程。
        [name] 该名称保留给 `storage.export` 使用。
       *[other] 只有 Quorate 部署的 GlusterFS 能阻止原主机继续访问该服务的文件。
    }
    .hint = { $why ->
        [split] 请去掉 `arbiters: []`；若没有第三台主机，请添加一台。
        [etcd] 请给三台主机 control 或 etcd 角色。
        [ipv6] 请给主机配置 IPv4 地址。
        [docker] 请去掉 `runtime`：podman 会自动安装。
        [instance] 请改用 `command` 运行它的程序。
        [needs] 请去掉 `needs`。
        [name] 请给这个服务换一个名称。
       *[other] 请添加 `storage: {"{ glusterfs: {} }"}` 和具有 storage 角色的主机，或去掉 `once`。
    }

problem-service-vip-taken = { $vip } 已经是 `{ $other }` 的虚拟 IP。
    .reason = 两台主机会同时需要这个地址。
    .hint = 请另选一个未使用的地址。

problem-service-vip-elsewhere = { $host } 无法持有 { $vip }。
    .reason = 该主机在另一个网络中，该地址在其中不可达。
    .hint = 请选择同一网络中的主机和地址，或把该主机在该网络中的地址加入其 serviceAddresses。

problem-export-client = `{ $value }` 不能作为导出的客户端。
    .reason = 客户端可以是角色、IPv4 地址或 10.0.1.0/24 这样的网段。客户端上的 root 可以使用所有文件，因此不能对所有人开放。
    .hint = { $nearest ->
        [none] 若只是一台主机，请写它的地址。
       *[other] 是否想写 `{ $nearest }`？
    }

problem-export-no-clients = 没有任何主机能挂载该导出。
    .reason = 没有主机具有它所面向的角色。
    .hint = 请在 `clients` 下写出角色、地址或网段。

problem-not-beside = `{ $service }` 的新版本无法与旧版本同时运行。
    .reason = { $why ->
        [once] 它被设为单实例运行（`once`）。
        [unit] 软件包自带的单元在一台主机上只能运行一份。
        [ports] `sparePort` 仅适用于只有一个端口且发布了该端口的服务。
        [same] 备用端口就是服务自己的端口。
        [health] 用命令做的健康检查无法区分这两个版本。
        [file] 两者会读取同一个文件，而该文件含有 {"{{ port }}"}。
       *[other] 端口未传递给服务进程。
    }
    .hint = { $why ->
        [same] 请另选一个在其主机上空闲的端口。
        [health] 请改用 `http` 或 `port` 检查。
        [file] 请通过 `command` 或 `env` 传递 {"{{ port }}"}。
        [unused] 请在 `command`、`args` 或 `env` 中用 "{"{{ port }}"}" 代替端口号。
       *[other] 请去掉 `sparePort`：其服务进程将逐台主机替换。
    }

problem-unknown-endpoint = 没有名为 `{ $name }` 的端点。
    .reason = 服务须发布在文件中的某个端点上：{ $expected }。
    .hint = { $nearest ->
        [none] 请在 `endpoints` 下添加它，或用 `endpoint` 指定其他端点。
       *[other] 是否想写 `{ $nearest }`？
    }

problem-no-gateway = `{ $endpoint }` 不由 Quorate 网关提供服务。
    .reason = { $why ->
        [database] 该端点由数据库响应。
        [platform] 它的端口已交给平台。
       *[gateway] 没有主机具有 gateway 角色。
    }
    .hint = { $why ->
        [gateway] 请给至少两台主机加上该角色。
       *[other] 请使用其他端点。
    }

problem-route-port = `{ $endpoint }` 没有可供这条路由使用的端口。
    .reason = 路由使用端点 `ports` 中的端口。一个端口要么提供 HTTP，要么只给一条 tcp 路由；tcp 不经过 `tls`。
    .hint = { $free ->
        [none] 请给端点添加端口。
       *[other] 请把该端口加到端点上，或用 `at` 指定以下之一：{ $free }。
    }

problem-duplicate-route = `{ $other }` 和 `{ $service }` 发布了相同的路由。
    .reason = 网关只能把每个连接转给一个服务。
    .hint = 请用 `hosts`、`path` 或 `at` 区分这些路由。

problem-tls-port = 端点没有用于 TLS 的端口 { $port }。
    .reason = TLS 使用端点 `ports` 中的部分端口：默认 443，或由 `tls.ports` 指定。
    .hint = 请把 { $port } 加入端点的 `ports`。

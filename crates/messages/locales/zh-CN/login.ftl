## 连接主机的过程：连接、主机密钥、登录、sudo、helper。每条消息前面都有主机名。

note-at-host = { $host }：{ $error }
note-ssh-said = { $text }
note-ssh-not-utf8 = 第 { $line } 行不是 UTF-8，可能是 { $encoding }；请将文件另存为 UTF-8
note-ssh-binary = 该文件是二进制文件，不是文本
note-ssh-text-cut-off = 第 { $line } 行在一个字符中间结束：文件被截断了；请重新复制或保存
note-ssh-damaged-utf16 = 文件是损坏的 UTF-16；请把文件另存为 UTF-8

note-ssh-unreachable = { $error }（{ $address }）
note-ssh-connection-refused = 连接被拒绝，该处没有 SSH 服务在监听
note-ssh-no-route = 没有到该主机的路由，主机已关机或不在此网络中
note-ssh-no-network = 本机没有到该网络的路由
note-ssh-bastion-answers = 跳板机无法转发连接：{ $error }
note-ssh-bastion = 经跳板机 { $bastion }：{ $error }
note-ssh-timeout = { $phase ->
        [connect] 连接
        [login] 登录
        [start] 启动 helper
        [upload] 上传 helper
       *[finish] 结束 helper
    }时，{ $address } 在 { $seconds } 秒内无响应
note-ssh-handshake = 与 { $address } 的 SSH 握手失败：{ $error }。请检查端口是否正确、sshd 是否过载
note-ssh-lost = SSH 连接中断：{ $error }
note-ssh-closed = 连接已被关闭
note-ssh-silent = 主机停止响应
note-ssh-nothing-common = 没有共同的 { $kind } 算法；服务器只提供 { $theirs }
note-ssh-name-unknown = 无法解析该名称

note-ssh-config-used = 本次尝试使用了 { $alias } 的设置 { $settings }，其余设置来自集群文件
note-ssh-config-tried = 使用 { $alias } 的设置 { $settings }（其余设置来自集群文件）同样失败：{ $error }
note-ssh-config-unused = 不使用此文件、仅使用集群文件的设置同样失败：{ $error }
note-ssh-config-overridden = 未使用 { $settings }，因为集群文件优先。如需使用，请从集群文件的 `ssh` 中删除 `user`、`port` 或 `keyFile`
note-ssh-config-skipped = 未尝试 { $settings }：它适用于所有主机，而此主机以前无需它即可连接。如需使用，请在 `Host` 行中写明此主机
note-ssh-config-no-settings = 没有适用于 { $host }（{ $address }）的设置。如需使用此文件中的密钥，请将该名称或地址加入带有 `IdentityFile` 的 `Host` 行
note-ssh-config-unusable = 已忽略此文件：{ $error }
note-ssh-config-no-client = 读取它需要 `ssh` 命令；请安装 OpenSSH 客户端
note-ssh-config-writable = 其他用户可以修改它；请确认你是它的属主，并运行 `chmod 600 { $path }`
note-ssh-config-timeout = `ssh -G { $alias }` 未在 { $seconds } 秒内结束；请检查文件中的 `Match exec` 命令
note-ssh-config-key-missing = 没有这个文件；请更正 ~/.ssh/config 中的 `IdentityFile`
note-ssh-config-proxy-command = 不支持 ProxyCommand（{ $alias }）；请改用 ProxyJump，或在集群文件中设置 `ssh.bastion`
note-ssh-config-identity-agent = 不支持 IdentityAgent；请将 SSH_AUTH_SOCK 设为该套接字
note-ssh-config-certificate-file = 不支持 CertificateFile；请将证书以 KEY-cert.pub 为名保存在密钥旁边，或将其加入 ssh-agent
note-ssh-config-jump-loop = ProxyJump 在 { $alias } 处形成循环，或超过 8 跳；请为第一台跳板机设置 `ProxyJump none`
note-ssh-config-other-machine = { $endpoint } 是另一台机器：它没有地址 { $address }。请更正 HostName，或在 `Host` 行中使用该地址

note-ssh-host-key-unknown = 未知的 SSH 主机密钥（{ $algorithm }）{ $fingerprint }；请在主机控制台上用 `ssh-keygen -lf` 核对，然后确认，或使用 --accept-new-host-keys
note-ssh-host-key-changed = { $location } 的 SSH 主机密钥已改变：记录的是 { $pinned }，现在给出的是（{ $algorithm }）{ $fingerprint }。可能是主机重装过，也可能存在中间人攻击，因此没有向它发送任何内容。如果确实重装过，请用 `ssh-keygen -f { $file } -R '{ $location }'` 删除旧密钥（第 { $line } 行），再重新连接
note-ssh-host-key-revoked = { $location } 的 SSH 主机密钥（{ $algorithm }）{ $fingerprint } 已在 { $file } 的第 { $line } 行被吊销：服务器可能被冒充，因此没有向它发送任何内容。请为主机更换密钥；如果该行有误，请将其删除
note-ssh-host-key-unclear = 无法判断 { $location } 的 SSH 主机密钥（{ $algorithm }）{ $fingerprint } 是否正确，因为 { $file } 的第 { $line } 行无法识别，而它可能与该主机有关；没有发送任何内容。请改正或删除该行
note-known-hosts-line = { $path } 的第 { $line } 行不是可识别的主机密钥，不会因它信任任何主机：请改正或删除该行
note-ssh-known-hosts = 无法使用 { $path } 中记录的主机密钥：{ $error }

note-ssh-key-file = 无法使用密钥 { $path }：{ $error }
note-ssh-key-public = 这是公钥，需要的是对应的私钥：{ $agent ->
        [none] 请写私钥的路径，通常是去掉 .pub 的同名文件；或启动 ssh-agent 并把私钥加入其中（未设置 SSH_AUTH_SOCK）
        [silent] 请写私钥的路径，通常是去掉 .pub 的同名文件；ssh-agent 无响应（{ $error }）
       *[lacks] 请写私钥的路径，通常是去掉 .pub 的同名文件；或把它加入 ssh-agent，目前其中没有（`ssh-add -l` 可列出已有的密钥）
    }
note-ssh-key-missing = 没有这个文件；请用 keyFile 指定您的密钥，或省略 keyFile 并用 `ssh-add` 把密钥加入 ssh-agent
note-ssh-key-encrypted = 密钥需要口令，但当前为非交互式会话；请在终端中运行，或用 `ssh-add` 把密钥加入 ssh-agent，或用 passphraseFrom 指定口令来源
note-ssh-key-wrong-passphrase = 口令错误
note-ssh-key-old-encryption = 它采用的旧加密方式不受支持；用 `ssh-keygen -p -f` 加上它的路径可改写为现在的格式
note-ssh-key-none = 其中没有密钥；应为 OpenSSH、PEM 或 PuTTY 格式的 ed25519、ECDSA 或 RSA 私钥
note-ssh-key-damaged = 其中的密钥已损坏或类型不受支持（{ $error }）；应为 OpenSSH、PEM 或 PuTTY 格式的 ed25519、ECDSA 或 RSA 私钥
note-ssh-not-signed = ssh-agent 中有密钥 { $key }，但没有用它签名（{ $error }）：请检查是否拒绝了确认请求，或 agent 已锁定

note-ssh-login-refused = { $user } { $with ->
        [password] 用密码
        [key] 用密钥 { $keys }
       *[keys] 用密钥 { $keys }
    } 登录被拒绝；服务器{ $left ->
        [none] 没有给出其他登录方式。请检查 `ssh.user`，并确认该账号接受此密钥或密码
        [second] 还要求第二重验证 { $methods }，目前不支持
       *[other] 接受 { $methods }。请检查 `ssh.user`，并确认该账号接受此密钥或密码
    }
note-ssh-login-cut = { $user } 登录时服务器断开了连接；可能是尝试次数过多（ssh-agent 中密钥很多时，请用 keyFile 指定一个），或账号已锁定
note-ssh-no-command = SSH 服务器拒绝为 { $user } 运行命令：{ $error }
note-ssh-no-channel = { $error }；可能已达到 sshd_config 中的 MaxSessions
note-ssh-commands-forbidden = 不允许该账号运行任何命令

note-ssh-shell = { $user } 的登录 shell 未执行命令（{ $exit }）{ $said ->
        [no] {""}
       *[yes] ；输出：{ $output }
    }
note-ssh-shell-noise = 非预期的输出
note-ssh-exit-status = 退出码 { $status }
note-ssh-exit-signal = 被信号 SIG{ $signal } 终止
note-ssh-exit-refused = 从未启动
note-ssh-not-root = { $user } 不是 root；请用 root 登录，或为该主机设置 `sudo`
note-ssh-sudo = { $user } 的 sudo：{ $error }
note-ssh-sudo-password-needed = 它要求密码，但没有提供；请在集群文件的 sudo 下加上 passwordFrom，或在 sudoers 中设置 NOPASSWD
note-ssh-sudo-password-wrong = 密码错误
note-ssh-sudo-not-allowed = 该账号不能以 root 身份运行命令；请把它加入 sudo 组或 sudoers（sudo 的输出：{ $output }）
note-ssh-sudo-needs-tty = sudoers 要求终端；请为该账号去掉 `requiretty`
note-ssh-sudo-missing = 没有安装；请安装它，或用 root 登录
note-ssh-sudo-stuck = 命令无响应；输出：{ $output }
note-ssh-sudo-other = 执行失败：{ $output }

note-ssh-architecture = 不支持 { $remote } 架构。请使用以下架构的主机：{ $program }
note-ssh-host-binary = 本机没有可用于 { $architecture } 的主机二进制文件：{ $error }。请安装包含 quorate-linux-{ $architecture } 的 Quorate 安装包，或在本版本的源码中用 `make host-binaries` 构建该文件，并将 QUORATE_HOST_BINARIES 设为其所在目录
note-ssh-host-binary-missing = 在 { $directories } 中未找到
note-ssh-host-binary-unreadable = 无法读取 { $path }：{ $error }
note-ssh-host-binary-invalid = { $path } 不是完整的 { $architecture } Linux 可执行文件
note-ssh-host-binary-unprotected = 其他用户可以修改 { $path }，而该文件将在主机上以 root 身份运行（它必须属于您或 root，且不能对所有用户可写）
note-ssh-host-binary-release = { $path } 属于版本 { $found }，而本程序的版本是 { $expected }
note-ssh-host-binary-unidentified = { $path } 不是版本 { $expected } 的 Quorate 二进制文件
note-ssh-helper-directory = helper 的目录 { $directory } 必须是绝对路径，且只含字母、数字、`/`、`.`、`_` 和 `-`
note-ssh-upload = 无法把 helper 安装到 { $directory }（{ $step ->
        [directory] 创建目录
        [write] 写文件
        [checksum] 校验和不匹配
        [install] 把文件移到位
       *[other] { $step }
    }）{ $said ->
        [no] {""}
       *[yes] ；输出：{ $output }
    }
note-ssh-helper-ended = helper 已结束（{ $exit }）{ $said ->
        [no] {""}
       *[yes] ；输出：{ $output }
    }
note-ssh-helper-done = helper 已结束
note-ssh-frame-large = 消息有 { $bytes } 字节，太大而无法发送（最多 { $limit }）
note-ssh-frame-garbage = helper 发送了无效消息；开头是 { $text }

## 在本机读取的机密

passphrase-question = { $path } 的口令
passphrase-again = 口令错误。{ $path } 的口令
note-secret-file-empty = { $path } 的第一行应为密码，但{ $what ->
        [file] 文件是空的
       *[line] 第一行是空的
    }：请在该处写入密码后重新运行；没有尝试登录
note-secret-file-encoding = { $path } 应包含密码，但不是 UTF-8 编码：请另存为 UTF-8 后重新运行；没有尝试登录
note-secret-env-empty = 环境变量 { $name } 应包含密码，但它是空的；请设置后重新运行

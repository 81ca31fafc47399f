# 校验外部数据库或导入源库的证书。

note-database-ca-invalid = { $path } 不含有效的 PEM 证书。请使用签发数据库服务器证书的 CA 的证书，例如 MySQL 的 ca.pem。DER 文件可用 `openssl x509 -inform der -in FILE -out ca.pem` 转换
note-database-certificate = 数据库 { $database } 的证书被拒绝（{ $error }）。{ $cause ->
        [name] 证书的主体备用名称（SAN）不包含该主机名或地址。请改用证书中列出的名称，或用 `{ $verify-ca }` 只校验 CA
        [validity] 证书已过期或尚未生效。请续期证书，或校正本机时钟
        [format] 证书格式有误，或为 X.509 版本 1。请重新签发带主体备用名称（SAN）的版本 3 证书
       *[untrusted] 它不是 `{ $ca-file }` 中的 CA 签发的服务器证书。请确认地址正确，且该文件包含服务器的 CA 及所有中间 CA
    }
note-import-ca-file-missing = 该 `--tls` 模式会校验源库的证书，需要其 CA。请添加 `--ca-file FILE`
note-import-ca-file-unused = 该 `--tls` 模式不校验源库的证书，`--ca-file` 不会生效。请使用 `--tls verify-ca` 或 `--tls verify-identity`
note-import-source-unverifiable = 源库未提供 TLS，无法校验其证书。请确认地址正确，并在源库上启用 TLS

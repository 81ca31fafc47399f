component-identity = 主机证书
watch-identity-certificate = 集群的某个证书将在 30 天内到期。请运行 `quorate apply` 续期
note-certificate-expiring = { $host } 上的证书 { $path } 将于 { $until } 到期。请运行 `quorate apply` 为所有即将到期的证书续期
note-certificate-expired = 证书 { $path } 已于 { $until } 过期。请运行 `quorate apply`；如果是您自己的证书，请先替换其文件

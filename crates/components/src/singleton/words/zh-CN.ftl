component-fence = 存储隔离（fencing）
note-fence-silent = 此 brick 的隔离守护进程已停止响应，单实例服务可能无法由其他主机接管：见 `journalctl -u quorate-fence`
note-fence-fails = 此 brick 的隔离守护进程无法工作（{ $error }），单实例服务可能无法由其他主机接管。请在该主机上查看 `journalctl -u quorate-fence`；它需要 nftables 和 etcd
note-fence-refuses = 此主机已被共享存储隔离：它失去了 { $service } 的租约，却可能仍在运行该服务。此主机能连上 etcd 并确认服务进程已结束后，会自动解除
watch-fence-down = 某个 brick 的隔离守护进程无法工作，单实例服务可能无法由其他主机接管：见 `quorate status`

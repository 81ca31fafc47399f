watch-disk-filling = 存放引擎数据的磁盘的空间或 inode 已使用超过 85 %：请在服务停止之前清理或扩容；`quorate status` 会指出是哪块磁盘以及日志占用了多少
watch-disk-full = 存放引擎数据的磁盘已满或 inode 已耗尽：无法再写入；请清理或扩容
watch-connections-nearly = 数据库的连接已占用 90 %：客户端很快会被拒绝或需要等待；请检查应用是否存在连接泄漏，或调大 `maxConnections`
watch-connections-used-up = 数据库的连接已全部占用：客户端会被拒绝；请检查应用是否存在连接泄漏，或调大 `maxConnections`
note-history-setting-restored = 已将 MariaDB 变量 { $variable } 从 { $found } 恢复为 { $value }，因为故障切换依赖该变量。如需临时修改，请先运行 `quorate db pause`
note-database-locked-by = 写入正在等待会话 { $id }（{ $user }，来自 { $client }）持有的锁。锁释放后写入即恢复；如需结束该会话，请在该服务器上执行 `KILL { $id }`
note-database-busy-with = 写入正在等待，运行时间最长的语句属于会话 { $id }（{ $user }，来自 { $client }，状态：{ $state }）。请在该服务器上查看 `SHOW PROCESSLIST`
note-history-root-login-restored = 已为 root@localhost 重新加上 unix_socket 认证，因为 Quorate 用它登录。密码仍然有效

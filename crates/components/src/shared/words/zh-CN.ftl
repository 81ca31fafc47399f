watch-disk-filling = 存放引擎数据的磁盘已使用超过 85 %：请在服务停止之前清理或扩容；`quorate status` 会指出是哪块磁盘以及日志占用了多少
watch-disk-full = 存放引擎数据的磁盘已满：无法再写入；请清理或扩容
watch-connections-nearly = 数据库的连接已占用 90 %：客户端很快会被拒绝或需要等待；请检查应用是否存在连接泄漏，或调大 `maxConnections`
watch-connections-used-up = 数据库的连接已全部占用：客户端会被拒绝；请检查应用是否存在连接泄漏，或调大 `maxConnections`

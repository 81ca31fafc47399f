watch-disk-filling = a data disk has used more than 85 % of its space or inodes: free or add space before the service stops. `quorate status` shows the disk and the size of the logs
watch-disk-full = a data disk is full or out of inodes, and writes are failing: free or add space
watch-connections-nearly = 90 % of the database connections are in use: clients will soon be rejected or queued. Check applications for connection leaks, or raise `maxConnections`
watch-connections-used-up = all database connections are in use: clients are being rejected. Check applications for connection leaks, or raise `maxConnections`
note-history-setting-restored = restored the MariaDB variable { $variable } from { $found } to { $value }, because failover depends on it. To change it temporarily, run `quorate db pause` first
note-database-locked-by = writes are waiting for a lock held by session { $id } ({ $user } from { $client }). They resume when it releases the lock; to end the session, run `KILL { $id }` on that server
note-database-busy-with = writes are waiting, and the longest-running statement is in session { $id } ({ $user } from { $client }, state: { $state }). Check `SHOW PROCESSLIST` on that server
note-history-root-login-restored = added unix_socket authentication to root@localhost again, because Quorate logs in with it. The password still works

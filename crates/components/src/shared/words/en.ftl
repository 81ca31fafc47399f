watch-disk-filling = a data disk is more than 85 % full: free or add space before the service stops. `quorate status` shows the disk and the size of the logs
watch-disk-full = a data disk is full and writes are failing: free or add space
watch-connections-nearly = 90 % of the database connections are in use: clients will soon be rejected or queued. Check applications for connection leaks, or raise `maxConnections`
watch-connections-used-up = all database connections are in use: clients are being rejected. Check applications for connection leaks, or raise `maxConnections`

component-arbitrator = Galera 仲裁节点
note-arbitrator-not-counted = 仲裁节点在运行，但数据库成员没有计入它的一票：再有一个成员故障，数据库就会停止。请检查它与数据库主机之间的 4567 端口，并查看该主机上的 `journalctl -u quorate-arbitrator`
note-arbitrator-no-group = 仲裁节点正在运行，但未找到可加入的 Galera 集群，请检查数据库成员

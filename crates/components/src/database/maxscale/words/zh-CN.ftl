component-maxscale = MaxScale
note-maxscale-admin-failed = 对 MaxScale 管理接口的请求失败（{ $error }）。请在此主机上查看 `journalctl -u maxscale`
note-maxscale-no-writer = 数据库有写节点，但 MaxScale 无法使用任何成员，其客户端的请求会失败。请检查到各成员 3306 端口的连接，并查看 `journalctl -u maxscale`
note-maxscale-password = MaxScale 的管理员密码已被修改，因此 MaxScale 不再跟随写节点的选举。请在此主机上重启 `maxscale` 以重置密码

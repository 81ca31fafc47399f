component-maxscale = MaxScale
note-maxscale-admin-failed = the request to MaxScale's admin interface failed ({ $error }). Check `journalctl -u maxscale` on this host
note-maxscale-no-writer = the database has a writer, but MaxScale cannot use any member, so its clients fail. Check the connection to the members' port 3306, and `journalctl -u maxscale`
note-maxscale-password = MaxScale's administrator password was changed, so MaxScale does not follow the writer election. Restart `maxscale` on this host to reset it

component-balancer = HAProxy (database)
note-haproxy-silent = HAProxy is not responding on { $socket } ({ $error }), so clients cannot connect through it. Check `journalctl -u UNIT`, where UNIT is `quorate-gateway` for services and `haproxy` for the database. If it is stopped, run `quorate apply`; if it is hung, run `systemctl restart UNIT`
note-haproxy-no-backend = HAProxy has no backend “{ $backend }”: its configuration was modified or not loaded. Run `quorate apply`
note-haproxy-no-writer = HAProxy backend “{ $backend }” has no writable server: clients cannot connect. Check the agents and database servers
note-haproxy-no-reader = HAProxy backend “{ $backend }” has no readable server: clients cannot connect. Check the agents and database servers
note-haproxy-no-replica = no replica is within the lag limit, so the primary is serving reads. Check `quorate db status`
note-haproxy-several-writers = HAProxy is routing clients to multiple database servers ({ $servers }). This is normal for up to a second after a failover; if it persists, check `journalctl -u quorate-agent` on those hosts

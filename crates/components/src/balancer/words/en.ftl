component-balancer = HAProxy (database)
note-haproxy-silent = HAProxy does not answer on { $socket } ({ $error }): no client gets through it. Its unit is `quorate-gateway` in front of services, and `haproxy` in front of the database: see `journalctl -u UNIT`. If that has ended, run `quorate apply`; if it hangs, `systemctl restart UNIT`
note-haproxy-no-backend = HAProxy runs without “{ $backend }”: its configuration was changed or not loaded; run `quorate apply`
note-haproxy-no-writer = HAProxy finds no server of “{ $backend }” that accepts writes: clients cannot connect; check the agents and databases
note-haproxy-no-reader = HAProxy finds no server of “{ $backend }” that can be read: clients cannot connect; check the agents and databases
note-haproxy-no-replica = no replica has a small enough lag, so the primary answers reads; see `quorate db status`
note-haproxy-several-writers = HAProxy sends clients to several databases ({ $servers }): after a failover this passes within a second; if it lasts, see `journalctl -u quorate-agent` on them

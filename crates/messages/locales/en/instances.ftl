## quorate service list

instance-list-empty = The applied cluster file has no services on its hosts.
instance-column-service = SERVICE
instance-column-health = HEALTH
instance-column-role = ROLE
instance-column-since = SINCE
instance-column-restarts = RESTARTS
instance-running = running
instance-starting = starting
instance-restarting = restarting
instance-stopping = stopping
instance-stopped = stopped
instance-failed = failed
instance-not-deployed = not deployed
instance-unmanaged = unmanaged
instance-unhealthy = unhealthy
instance-active = active
instance-standby = standby
note-instance-none-active = no instance is active, so the service is down. Check `quorate status`
note-instance-none-known-active = no instance is known to be active (unknown state: { $hosts }). Check `quorate status`

## quorate service restart

restart-question = Restart { $service }? [y/N]
restart-done = Restarted { $service } on { $hosts }.
restart-skipped = Skipped { $hosts }. Use --host to restart { $service } there later.
note-restart-order = { $service } will restart one instance at a time, in this order: { $hosts }
note-restart-order-changed = the state of the instances changed after the preview. Now restarting, in this order: { $hosts }
note-restart-unhealthy-first = Unhealthy instances restart first: { $hosts }
note-restart-skips = { $host } will be skipped: { $why }
note-restart-in-maintenance = it is in maintenance. Use `--host { $host }` to include it
note-restart-state-unknown = systemd did not report the state of the unit
note-restart-older-files = the latest configuration revision is not fully applied on { $host }, so its instance may restart with older files. Run `quorate apply` to update it
note-restart-outage = { $service } will be down while it restarts on { $host }: it cannot serve without that instance
note-restart-outage-singleton = the singleton { $service } will be down while it restarts on { $host }. A standby takes over only if it fails to start
note-restart-declined = the restart was not confirmed
note-restart-outdated = the cluster changed while this command was being planned or confirmed. Run this command again
note-restart-unknown = the applied cluster file has no service `{ $service }`. Its services are: { $services }
note-restart-no-services = the applied cluster file has no services. Add `{ $service }` under `services`, then run `quorate apply`
note-restart-unmanaged = { $service } has no `run`, so Quorate does not start or stop it. Use the tool that manages it
note-restart-other-host = { $service } has no instance on `{ $host }`. Its hosts are: { $hosts }
note-restart-impossible = cannot restart the instance on { $host }: { $why }
note-restart-nothing = { $service } has no instance that can be restarted now. Check `quorate service list`
note-restart-refused = cannot restart the instance on { $host }: { $capability } would go down (hosts with unavailable members: { $down }). Repair those hosts first; see `quorate service list`
note-restart-relies-on-maintenance = cannot restart the instance on { $host }: { $capability } would go down if { $resting }, which is in maintenance, is stopped. Run `quorate maintenance exit { $resting }` first
note-restart-unhealthy = the instance did not become healthy: { $why }. It receives no traffic, and systemd keeps restarting it
note-restart-spare-failed = the temporary instance failed on the spare port: { $why }. The running instance was not restarted
note-restart-spare-serves = { $why }. The temporary instance { $unit } is serving on the spare port, and will not be restarted if it exits
note-restart-incomplete = the restart of { $service } stopped at { $host }. Fix the cause, then continue with `quorate service restart { $service } --host { $hosts }`
note-restart-cancelled = interrupted before { $host }. To continue, run `quorate service restart { $service } --host { $hosts }`

## quorate service stop and start

service-stop-question = Stop { $services }? [y/N]
service-start-question = Start { $services }? [y/N]
service-stop-done = Stopped { $services }. To undo this, run `quorate service start { $names }`.
service-start-done = Started { $services }.
service-start-partial = Started { $services } on the available hosts. Run `quorate service start { $names }` again when the others are back.
note-service-switch-no-names = name at least one service. `quorate service list` shows them
note-service-switch-declined = the change was not confirmed
note-service-stop-preview = { $service } will stop on { $hosts }, and will be down until `quorate service start { $service }`
note-service-stop-unreachable = cannot stop { $service }: its instance on { $host } may still be running, and that host is unreachable ({ $why }). Bring { $host } back, or remove it with `quorate node remove --lost { $host }`
note-service-stop-former-host = cannot stop { $service }: { $host } is no longer one of its hosts, but may still run it. Run `quorate apply` first
note-service-stop-incomplete = the stop did not complete on { $host }, so instances may still be running. Run `quorate service stop { $services }` again
note-service-stop-unconfirmed = { $service } may still have processes on { $host }. Check `quorate service list`, end them, and run `quorate service stop { $service }` again
note-service-start-preview = { $service } will start on { $hosts }
note-service-start-skips-unreachable = the state of { $host } is unknown, so it will be skipped. When it is back, run `quorate service start { $service }` again
note-service-start-isolated = a network partition has cut off { $hosts }, so the instances there are started, but may stay unhealthy until it ends
note-service-start-skips-undeployed = { $service } is not deployed on { $host }. Run `quorate apply` afterwards to start it there
note-service-start-incomplete = the start did not complete on { $host }. Fix the cause, then run `quorate service start { $services }` again
note-service-start-nowhere = { $service } was not started: it is not deployed on any reachable host. Check `quorate service list`

## The diagnosis in `status` and the web console

diagnosis-cause = Cause
diagnosis-impact = Impact
diagnosis-action = Action
diagnosis-last-resort = Only if the unreachable hosts will never return, see docs/recover/troubleshooting.md, “Recover from permanent quorum loss”.
note-cause-unreachable = { $hosts } { $count ->
        [one] is
       *[other] are
    } unreachable
note-cause-inaccessible = { $hosts } { $count ->
        [one] appears
       *[other] appear
    } to be running, but cannot be queried
note-cause-partitioned = A network partition has cut off { $hosts }
note-advice-reconnect = Check the switches, routes and firewalls between { $hosts } and the other hosts. Components rejoin automatically. Stop no other host until the cluster is healthy again
note-cause-unfinished-change = The last change is not fully applied
note-cause-unresponsive-agent = The agent on { $hosts } is not responding
note-cause-disk-full = A data disk on { $hosts } is full
note-cause-impaired-network = The network of { $hosts } is impaired
note-cause-stopped = An operator has stopped { $component } on { $hosts }
note-cause-failed = Failure of { $component } on { $hosts }
note-cause-warning = { $component } reports a problem on { $hosts }
note-impact-unknown = Unknown: no host was reached, so the cluster may still be serving
note-impact-outage = Outage: { $capabilities }
note-impact-platform = Outage: the platform
note-impact-fragile = No outage, but one more failure can take down: { $capabilities }
note-impact-degraded = No outage. Degraded: { $capabilities }
note-impact-stopped = { $impact }. Not running anywhere: { $componentList }
note-impact-reduced = No outage, and the failure tolerance is as planned. Redundancy is reduced for: { $componentList }
note-impact-none = No outage, and the failure tolerance is as planned
note-advice-check-connection = Check this machine's network and SSH access to the hosts first, and then their power

## Notifications

watch-host-unreachable = a host or its agent is unreachable. Check its power and network, and then `systemctl status quorate-agent`
note-event-cause = Cause: { $line }
note-event-impact = Impact: { $line }
note-event-failed = failure of { $component } on { $hosts }
note-event-stopped = an operator has stopped { $component } on { $hosts }
note-event-disk-full = a data disk on { $hosts } is full or out of inodes
note-event-network = packet loss, an MTU black hole or a flapping link on { $hosts }
note-event-probe-warning = { $component } on { $hosts } works, but its health check reports `{ $id }`
note-event-outage-ended = The outage has ended.
note-event-lost = outage of { $componentList }
note-event-reduced = redundancy is reduced for { $componentList }
note-event-step-hosts = Action: check the power and the network of { $hosts }. If a host is running, check its quorate-agent. Details: `quorate status`
note-event-step-disk = Action: free or add space on { $hosts }, but delete nothing from a data directory. `quorate status` names the disk
note-event-step-network = Action: check the cable, the switch port and the MTU of { $hosts }. Details: `quorate status`
note-event-step-start = Action: when the work is finished, run `quorate service start { $service }`
note-event-step-logs = Action: run `quorate status` for the failed check, and `quorate logs { $id }` for the log

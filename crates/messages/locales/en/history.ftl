## The events of the timeline. Each is one line.

note-history-action-started = { $operator } ({ $address }) started `{ $command }`
note-history-action-unfinished = { $operator } ({ $address }) had started `{ $command }`, which has no result and may have been killed earlier
note-history-action-succeeded = `{ $command }` succeeded
note-history-action-degraded = `{ $command }` completed, and the cluster is degraded
note-history-action-down = `{ $command }` completed, and a capability is down
note-history-action-failed = `{ $command }` failed
note-history-action-interrupted = `{ $command }` was interrupted
note-history-exec = { $operator } ({ $address }) ran `{ $command }` as root
note-history-booted = the host booted
note-history-host-unreachable = { $host } is unreachable
note-history-host-partitioned = { $host } is running, but cut off by a network partition
note-history-host-reachable = { $host } is reachable again
note-history-host-removed = { $host } was removed from the cluster, or renamed
note-history-agent-unresponsive = the agent on { $host } is unresponsive
component-network = network link
note-history-member-failed = { $component } failed
note-history-member-failed-because = { $component } failed: { $reason }
note-history-member-stopped = { $component } went down during `{ $command }`
note-history-member-recovered = { $component } recovered
note-history-outage-started = outage: { $capability } is down
note-history-outage-ended = outage ended: { $capability } is available again
note-history-writer-stalled = the database on { $host } stopped committing writes
note-history-writer-agent-down = the agent on the database primary { $host } was not running, so client access was closed
note-history-writer-host-down = the database primary { $host } lost power, crashed or was shut down
note-history-writes-blocked = writes are blocked: { $reason }
note-history-cause-unknown = unknown; no host or member failure was recorded when the outage began
note-history-lock-holder-closed = closed session { $id } ({ $user } from { $client }), whose lock blocked writes
note-history-healing-started = { $component } is receiving data from another copy
note-history-healing-ended = { $component } is no longer receiving data
note-history-role-acquired = { $type ->
        [writer] { $to } is the database primary
        [address] { $to } holds the virtual IP of { $name }
       *[other] { $to } leads { $component }
    }
note-history-role-moved = { $type ->
        [writer] failover: the database primary moved from { $from } to { $to }
        [address] the virtual IP of { $name } moved from { $from } to { $to }
       *[other] leadership of { $component } moved from { $from } to { $to }
    }
note-history-address-duplicated = { $host } is cut off and has also claimed the virtual IP of { $name }, which { $holder } still holds
note-history-role-released = { $type ->
        [writer] { $from } is no longer the database primary
        [address] { $from } released the virtual IP of { $name }
       *[other] { $from } no longer leads { $component }
    }
note-history-failover = failover: the database primary moved from { $from } to { $to }; cause: { $cause }
note-history-switchover = switchover: the database primary moved from { $from } to { $to } during `{ $command }`
history-downtime = ; writes were unavailable for { $duration }
note-history-not-recorded = no host was recording
note-history-database-backup = created database backup { $name }
note-history-files-backup = created storage backup { $name }
note-history-snapshot = created etcd snapshot { $name }
note-history-alert = notification: { $subject }
note-history-alert-finding = notification: { $subject }: { $finding }
note-history-drill-kill = drill: killing { $unit }
note-history-drill-freeze = drill: freezing { $unit }
note-history-drill-stop = drill: stopping { $unit }
note-history-drill-fill = drill: filling the disk of { $path }
note-history-drill-cut = drill: dropping network traffic
note-history-drill-cut-link = drill: dropping traffic on the link with { $address }
note-history-drill-reset = drill: resetting the host
note-history-drill-loss = drill: dropping { $percent }% of the packets from other hosts
note-history-drill-mtu = drill: dropping packets larger than { $bytes } bytes
note-history-drill-flap = drill: flapping the network link
note-history-drill-stall = drill: stalling { $unit }
note-history-drill-inodes = drill: exhausting the inodes of { $path }
note-history-drill-lock = drill: holding the global read lock
note-history-drill-setting = drill: setting { $variable } to { $value }
note-history-hung-unit = the watchdog is restarting { $unit }, which hung
note-history-stalling-unit = { $unit } is being suspended repeatedly; a virtual IP that needs it moves to a healthy candidate
note-history-galera-recovered = bootstrapped Galera from this member after a full outage

## Incidents and availability

incident-title = Incident #{ $number } at { $time }, { $state }
incident-resolved = resolved after { $duration }
incident-open = not resolved
incident-cause = Cause:  { $cause }
incident-during = During: { $action }
incident-planned = Planned: the host was in maintenance
incident-outage = Outage: { $subject } for { $duration }
incident-outage-open = Outage: { $subject }, not ended
history-truncated = Showing the latest { $count } events. Use --since or --lines for earlier ones.
history-empty = No events match.
availability-title = { $cluster } from { $since } to { $until }
availability-columns = CAPABILITY|OUTAGES|DOWNTIME|PREDICTED DOWNTIME|AVAILABILITY|PREDICTED|UNKNOWN
availability-legend = Unknown time, in which no host was recording, counts as neither up nor down. Predictions are long-term averages for the current cluster file.

## Errors and warnings

note-history-host-not-read = cannot read the history on { $host }: { $error }
note-history-no-host = cannot read the history: no host is reachable
note-history-damaged = skipped damaged lines in the history on { $host }: { $count }. Its agent restores them from the other hosts
note-history-clock-differs = this machine's clock differs from the cluster's, which shows { $at }. Relative times such as `--since 1h` use this machine's clock
note-history-not-recording = no host has recorded any history. Run `quorate apply` to start recording
note-history-not-configured = cannot configure history recording on { $host }: { $error }
note-history-empty-period = the period is empty: `--since` must be earlier than `--until` and than the current time
note-history-unknown-host = no events match, and { $host } is not a host of the cluster. Hosts: { $hosts }
note-history-unknown-component = no events match, and the cluster has no component, capability or service named { $name }. Names: { $names }

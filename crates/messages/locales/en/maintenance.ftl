## quorate maintenance enter --force

outage-question = Accept this outage? [y/N]
maintenance-forced = { $hosts } is in maintenance and can be stopped. While it is stopped, these are down and their outage alerts fire: { $outage }. When it is back, run `quorate maintenance exit { $word }`
note-maintenance-needs-force = { $why }. To accept this outage, run `quorate maintenance enter { $hosts } --force`
note-maintenance-risks-data = { $why }. --force does not override this: { $capabilities } would lose quorum or the last current copy, which puts acknowledged writes at risk. Keep more members running: repair those that are down, end their maintenance, or stop fewer hosts
note-maintenance-outage = While { $hosts } is stopped, these will be down: { $capabilities }
note-maintenance-only-copy = The data of { $capabilities } has no replica on another host. Create a backup, stop the applications that write to it, and shut { $hosts } down cleanly. Do not erase or replace its disks
note-maintenance-singleton-restarts = The singleton { $service } has no standby. If it is running, entering maintenance interrupts it now, until it has restarted on the same host
note-maintenance-declined = the outage was not confirmed. Use --yes in non-interactive sessions
note-maintenance-outage-grew = the cluster changed after the preview: { $capabilities } would now go down. Run this command again
note-failover-paused = automatic failover is paused: no host takes over from { $host }. To resume it, run `quorate db resume`
note-pause-writer-down = the writer { $host } cannot commit writes, and is not restarted or repaired before `quorate db resume`
note-pause-refuses = this operation needs automatic database failover, which is paused. Run `quorate db resume` first
note-pause-begun = Automatic failover is paused. { $host } stays the writer, even if it fails or the agents are stopped. When you have finished, run `quorate db resume`
note-pause-ended = Automatic failover is active.
note-pause-superseded = ended the failover pause on this host, because { $host } has become the writer
note-pause-unsupported = Quorate does not control the failover of this database. A pause needs replication or Galera, without MaxScale
note-pause-needs-agents = cannot pause failover: the agent on { $hosts } is unreachable, stopped or too old. To start and update it, run `quorate apply`
note-pause-unconfirmed = failover is already paused, but the agent on { $hosts } cannot confirm it. Check the database with `quorate db status`
note-pause-no-writer = cannot pause failover: the database has no writer. See `quorate db status`
note-pause-not-pinned = cannot pause failover: { $host } did not confirm that it stays the writer. Keep the agents running, and see `quorate db status`
note-resume-needs-agents = cannot resume failover: the agent on { $hosts } is not running, so clients could lose the database. Run `systemctl start quorate-agent` there, or add --force
note-resume-not-recorded = cannot resume failover: the primary's agent did not record the change in etcd. Check both with `quorate status`. If the primary's host is down, start it and run this command again. Only if it is permanently lost, power it off and run `quorate db failover --force`. Cause: { $why }
note-resume-missed = Skipped { $host }. Run `quorate db resume` again when it is available. Cause: { $why }
note-db-fate-paused = writes stop: failover is paused
note-db-force-primary-alive = cannot force a failover: the primary { $host } could not be queried, but it still holds its lease or feeds a replica, so it may be serving clients. Restore access to { $host } and its agent, or power it off
note-pause-needs-etcd = cannot pause failover: the primary cannot reach etcd, which stores the pause. Restore the etcd quorum first; see `quorate status`

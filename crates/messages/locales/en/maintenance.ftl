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

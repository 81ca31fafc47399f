# The hosts' own firewalls.

commands-for = To open it, on { $host }:

note-preflight-firewall = { $by } blocks { $what }, which this host needs. Allow it with these commands, or set `firewall: managed` in the cluster file
note-preflight-firewall-managed = { $by } blocks { $what }, which this host needs: `apply` will allow it
note-preflight-firewall-plugin = { $by } blocks { $what }. Whether this host needs { $traffic } depends on the network plugin: see “Choose a network plugin” in docs/deploy/kubernetes.md. To allow all of it, run these commands, or set `firewall: managed` in the cluster file
note-preflight-firewall-plugin-managed = { $by } blocks { $what }: `apply` will allow all of it. Whether this host needs { $traffic } depends on the network plugin
note-preflight-firewall-unmanaged = { $by } blocks { $what }, and Quorate cannot add a persistent rule because it cannot tell how the ruleset is loaded. Run these commands, make the rules persistent, and set `firewall: operator`

## The web console: views

note-console-no-file = there is no valid cluster file yet. Create or correct it on the design page
note-console-not-connected = the console is not connected to the hosts. Connect to confirm their SSH host keys and enter any passphrase
note-console-no-current-data = there is no current data, because the cluster cannot be observed. The overview shows the cause
note-console-no-host-reached = no host is reachable, so the cluster state is unknown; it may still be healthy. Check the network between this console and the hosts
note-console-backups-reported = the backup target was not listed. These are the recent backups that the hosts have reported, and retention may have deleted some. To list the target, run `quorate db backup --list`, `quorate snapshot list` or `quorate storage backup --list`
note-watch-keys-unconfirmed = this machine has no confirmed SSH host key for { $hosts }. Connect, and verify the fingerprints

component-endpoint = endpoint

console-database-primary = primary
console-database-replica = replica
console-database-member = member
console-database-arbitrator = arbitrator
console-database-unknown = unknown

console-backup-database = Database
console-backup-etcd = etcd snapshot
console-backup-kubernetes = Kubernetes etcd snapshot
console-backup-files = Shared storage

console-certificate-identity = Cluster certificates (first to expire)
    .remedy = Run `quorate apply`, which renews certificates that expire soon.
console-certificate-gateway = Gateway certificate of { $endpoint }
    .remedy = Replace the files that `tls` names in the cluster file, then run `quorate apply`.
console-certificate-kubernetes = Kubernetes API server certificate
    .remedy = It is renewed automatically. If it expires soon, check `journalctl -u quorate-kube-keeper` on this host, then run `quorate apply`.

## What to do

note-advice-bring-back = Bring { $hosts } back: check the power and the network. Components rejoin automatically. Stop no other host until the cluster is healthy again
note-advice-bring-back-outage = Bring { $hosts } back first: check the power and the network. This is the safe way to end the outage, because components rejoin automatically with their data. If the cluster is still down afterwards, run `quorate apply`
note-advice-check-access = { $hosts } { $count ->
        [one] appears
       *[other] appear
    } to be running, but cannot be queried. Fix the error that is shown for each host
note-advice-replace = replace a permanently lost host
note-advice-last-resort = Last resort, only if { $hosts } will never return: power off the lost machines, provision replacements, and recover from { $survivor }. Writes that only the lost hosts had are discarded. Before you start, read docs/troubleshooting.md, “Recover from permanent quorum loss”

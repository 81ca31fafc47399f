## The web console: views

note-console-no-file = there is no valid cluster file yet. Create or correct it on the design page
note-console-not-connected = the console is not connected to the hosts. Connect to confirm their SSH host keys and enter any passphrase
note-console-no-current-data = there is no current data, because the cluster cannot be observed. The overview shows the cause
note-console-no-host-reached = no host is reachable, so the cluster state is unknown; it may still be healthy. Check the network between this console and the hosts
note-console-backups-reported = the backup target was not listed. These are the recent backups that the hosts have reported, and retention may have deleted some. To list the target, run `quorate backup list db`, `quorate backup list etcd` or `quorate backup list files`
note-watch-keys-unconfirmed = this machine has no confirmed SSH host key for { $hosts }. Connect, and verify the fingerprints
note-watch-secret-needed = a passphrase or password is needed to log in to the hosts. Connect to enter it
note-console-file-invalid = the saved cluster file has an error, so the console monitors the cluster with the last valid version. Correct it before you run an operation: { $error }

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
console-certificate-console = Web console certificate
    .remedy = Replace the files that `console.tls` names in the cluster file, then run `quorate apply`.
console-certificate-kubernetes = Kubernetes API server certificate
    .remedy = It is renewed automatically. If it expires soon, check `journalctl -u quorate-kube-keeper` on this host, then run `quorate apply`.

## What to do

note-advice-bring-back = Bring { $hosts } back: check the power and the network. Components rejoin automatically. Stop no other host until the cluster is healthy again
note-advice-bring-back-outage = Bring { $hosts } back first: check the power and the network. This is the safe way to end the outage, because components rejoin automatically with their data. If the cluster is still down afterwards, run `quorate apply`
note-advice-check-access = { $hosts } { $count ->
        [one] appears
       *[other] appear
    } to be running, but cannot be queried. Fix the error that is shown for each host
note-advice-partitioned = The history shows that a network partition has cut off { $hosts }. Check the network and the firewalls between { $hosts } and the other hosts first: the other findings may be symptoms of the partition
note-advice-replace = If { $host } is permanently lost, replace it
console-leader = { $component } leader
note-advice-last-resort = Last resort, only if { $hosts } will never return. First verify that the lost machines are really powered off, and not merely unreachable from here: otherwise recovery creates two clusters that both accept writes. { $galera ->
        [yes] Check with `quorate db status` which member has the latest writes. Then provision
       *[no] Then provision
    } replacements, and recover from { $survivor }. Writes that only the lost hosts had are discarded. Before you start, read docs/recover/troubleshooting.md, “Recover from permanent quorum loss”
note-advice-restore-backup = Last resort, only if { $hosts } will never return: no reachable host has a copy of the database, so it must be restored from a backup. First verify that the lost machines are really powered off, and not merely unreachable from here. Writes that the backups lack are lost. Follow docs/recover/total-loss.md
note-advice-maybe-isolated = This console runs on { $host }, which reaches no majority of the hosts. { $host } may be the one that is cut off, while the others work normally. Before you act, open the console on another host, or run `quorate status`
note-advice-console-outdated = The console on { $host } has an outdated list of hosts, so this page may omit new hosts or show removed ones. Use the console on another host, or run `quorate status`. Unless a change is still being applied, run `quorate apply` to update { $host }

## What is not known

note-console-backends-unchecked = this console does not check whether the gateways reach the servers of each service. Run `quorate status` to check that
note-console-platform-unchecked = this console does not run the platform and Kubernetes checks, such as those of pod scheduling, DNS and volumes. Run `quorate status` for these
note-console-history-incomplete = this console could not load all records of the period, so events are missing. Select a shorter period, or run `quorate history`
note-watch-platform-pending = the first platform and Kubernetes checks are still running. The cluster is not reported as healthy until they finish

note-etcd-member-renamed = the etcd member at { $address } is named { $was }, not { $host }. Restore the old name in the cluster file, or rename the host with `quorate node rename`
note-etcd-member-moved = etcd member { $host } is registered at { $was }, not at { $address }. Restore the old address in the cluster file, or move the host with `quorate node readdress`
component-etcd = etcd
note-etcd-full = etcd at { $address } has reached its 4 GiB quota (NOSPACE alarm) and rejects all writes, so coordination is down. Delete unneeded keys, compact, defragment and disarm the alarm: see “etcd is full” in docs/recover/troubleshooting.md
note-etcd-damaged = this etcd member was stopped because its data is damaged or was rolled back ({ $evidence }). While a majority of the members is running, run `quorate apply` to replace its data
note-etcd-corrupt = etcd rejects all writes because its members have different data (alarm CORRUPT). Start all members, so that the damaged one is identified and stopped. Then run `etcdctl alarm disarm` and `quorate apply`. See “etcd data is damaged” in docs/recover/troubleshooting.md
note-plan-etcd-damaged = the damaged etcd data on { $hosts } is moved aside, and the member rejoins with a copy from the other members
note-no-failover = no failover is possible while etcd rejects writes. Clear the etcd alarm before you stop or restart any host
note-guard-no-failover = { $capability } cannot fail over while etcd rejects writes. Clear the etcd alarm first; see `quorate status`
note-etcd-silent = etcd at { $address } is not responding ({ $error }): it is stopped or hung. Check `journalctl -u { $unit }`, then run `quorate apply`. For corrupt data, see “One host has failed” in docs/recover/troubleshooting.md
note-etcd-refuses = etcd at { $address } rejected the request: { $error }. Check `journalctl -u { $unit }`
note-etcd-certificate = cannot use the etcd client certificate ({ $error }). Run `quorate apply` to issue a new one
note-etcd-no-leader = etcd has no leader: it cannot accept writes. Bring a majority of its members online and check the network between them. etcd then elects a leader automatically
note-etcd-no-quorum = etcd did not commit a write in time: this member is starting, is overloaded or has lost quorum. If all members report this, bring a majority online and check their disk load
note-etcd-members-differ = { $state ->
        [incomplete] etcd has only { $joined } of { $of } members (not joined: { $missing }{ $unlisted ->
            [0] {""}
           *[other] ; unexpected members: { $extra }
        }), so its failure tolerance is reduced. Run `quorate apply` to add the rest
       *[other] etcd has members that are not in the cluster file ({ $extra }). Run `quorate apply`
    }
note-etcd-bootstrap-needs-all = cannot bootstrap a new etcd cluster: an unreachable member may hold the data of an existing one. Bring { $absent } online first
note-etcd-member-lost-data = etcd member { $host } has lost its data, and the other members have no quorum to re-add it. Reusing its old vote could roll back acknowledged writes. Bring a majority online; if they are permanently lost, pass a member that has data to `--recover-with`. To apply everything else: `quorate apply --except { $component }/{ $host }`
note-etcd-data-gone = the etcd data on { $host } is missing ({ $path }). Check for an unmounted filesystem, then run `quorate apply` again; no new cluster is bootstrapped while the data may still exist. If the data of all members is permanently lost, run `quorate snapshot restore`, or without a snapshot run `quorate destroy` and deploy again. To apply everything else: `quorate apply --except { $component }/{ $host }`
note-etcd-quorum-first = { $host } has no etcd data, and its membership cannot be checked until the other members have quorum. Run `quorate apply` again. If a majority is permanently lost, pass a member that has data to `--recover-with`
watch-etcd-full = all writes are rejected because the database has reached its quota (NOSPACE alarm). See “etcd is full” in docs/recover/troubleshooting.md
watch-etcd-corrupt = all writes are rejected because the members have different data (CORRUPT alarm). See “etcd data is damaged” in docs/recover/troubleshooting.md
watch-etcd-disk-filling = { watch-disk-filling }
watch-etcd-disk-full = { watch-disk-full }
note-etcd-members-unchanged = the etcd membership change for { $member } failed ({ $error }). Check with `quorate status` that a majority is running, then run `quorate apply` again
note-plan-etcd-joins = { $hosts } will join etcd, one at a time: each syncs as a learner before it becomes a voting member
note-plan-etcd-astray = etcd on { $hosts } belongs to a different cluster: it will be stopped, its data will be moved aside, and it will join this cluster
note-plan-etcd-rejoins = etcd on { $hosts } has lost its data: the member will be removed and re-added. If the cause is an unmounted disk, decline this plan and mount it
note-etcd-restore-unfinished = an etcd restore or recovery on { $host } is incomplete, so that member does not serve other hosts. If the command was interrupted, run `quorate apply --recover-with { $host }` to continue with the current data, or rerun `quorate snapshot restore --replace` to be sure that the snapshot is restored
note-etcd-recovery-learner = cannot recover etcd from { $host }: it is a learner that had not finished joining. Choose a voting member, or run `quorate snapshot restore`
note-etcd-two-clusters = split-brain: { $one } and { $other } belong to separate etcd clusters that both accept writes, for example after a restore while a member was offline. Run `quorate apply --recover-with HOST` with a host of the cluster to keep. The other cluster's data is moved aside on its hosts
note-etcd-data-elsewhere = the etcd data on { $host } is missing, and { $absent } is unreachable. If a restore was in progress, the unreachable host has the snapshot: power it on and rerun this command. Otherwise check for an unmounted filesystem
note-etcd-recovery-follows = this host joins etcd after it has been recovered from { $host }
note-plan-etcd-recovers = etcd will be recovered from the data on { $host } only: writes held only by the lost members are discarded. Never start those members again with their old data
note-plan-etcd-recovers-damaged = the etcd data on { $host } failed an integrity check, and no reachable member has an intact copy. Keys may be wrong or missing, or etcd may not start. If you have a snapshot, run `quorate snapshot restore` instead
note-etcd-join-needs-all = { $host } cannot join etcd while { $absent } is down: all existing members must be running. Bring it online, or remove it permanently with `quorate node remove --lost` or `quorate node replace --lost`
note-etcd-ports-fixed = cannot change the ports of a deployed etcd ({ $client } and { $peer }). Set `etcd: {"{"} clientPort: { $client }, peerPort: { $peer } {"}"}` under `spec`
note-etcd-port-shared = etcd cannot listen on port { $port }, which { $component } uses. Set another port under `etcd`
note-plan-etcd-recovers-nodes = reboot the Kubernetes nodes afterwards: they may have cached changes that the recovery discards
note-etcd-stays = cannot remove etcd from a running cluster. Remove `by` under `etcd`. Alternatively, if the platform is not installed yet, run `quorate destroy` with the previous cluster file, then apply this one
note-etcd-theirs = etcd is managed by the platform in this cluster, not by Quorate. Use the platform's tools for snapshots
note-etcd-port-clash = etcd and { $other } both need TCP port { $port } on { $host }. Set another port under `etcd` before the first `apply`: etcd ports cannot be changed later

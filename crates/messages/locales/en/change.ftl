## What the file changes in a running cluster, and cannot be done

change-remove = remove
note-preflight-host-left = cluster members are missing from the cluster file: { $hosts }. Add them back, or remove them with `quorate apply --remove-hosts` (`quorate node remove --lost` if they are permanently lost)
note-preflight-newcomer-silent = this new host is unreachable at { $address }. Check its address, power it on, or remove it from the cluster file for now
note-preflight-engine-exchanged = cannot change the database from { $was ->
        [mariadb] a single server
       *[other] { $was }
    } to { $now ->
        [mariadb] a single server
       *[other] { $now }
    }: its data would not be migrated. Restore the previous mode. To migrate manually, dump the schemas listed in the cluster file, run `quorate destroy --delete-data`, run `mv /var/lib/mysql /var/lib/mysql.old && mariadb-install-db --user=mysql` on each database host, apply the new file, and import the dump on the writable host. Accounts get new passwords
note-preflight-data-unwanted = { $unit } holds data on this host, but the cluster file no longer places it here: a member can only be removed together with its host. Restore the role or section that you removed. Alternatively, remove the host with `quorate node remove` or `node replace`, and add it again with its other { $kind ->
        [etcd] roles. Once any host has the `etcd` role, control hosts need that role to keep running etcd
       *[other] roles
    }
note-preflight-data-of-former = this host was removed from the cluster but still has its old { $unit }. Clean it first: `quorate node clean { $host }={ $address }`
note-file-differs = This file differs from the last applied configuration (revision { $generation }). Health is reported for the applied configuration. { $base ->
        [older] This file is based on an older revision; `quorate config show` prints the current file.
        [unknown] This file may be outdated; `quorate config show` prints the current file.
       *[current] Run `quorate plan` to see the pending changes.
    }
note-file-not-applied = this file differs from the last applied configuration (revision { $generation }), so it does not describe the running cluster. Run `quorate apply` first, or use the applied file

## What hosts still lack of the file that was applied last

note-host-older = configuration revision { $applied } is not fully applied on { $hosts }{ $generation ->
        [none] {""}
       *[other] {" "}(at revision { $generation })
    }: the host was unreachable, or steps were skipped. Run `quorate apply`; until then, the host will not take virtual IPs that have changed
note-run-not-ended = the run started by { $holder } at { $at } did not complete. { $steps ->
        [one] One step is
       *[other] { $steps } steps are
    } pending: { $named }{ $more ->
        [0] {""}
       *[other] {" "}and { $more } more
    }. Fix the cause of any failed step, then run `quorate apply`
note-run-under-way = a run is in progress: { $holder }, making changes since { $at }
note-reach-outdated = this host missed configuration revision { $generation } and will not take its outdated address ({ $choice }). Run `quorate apply`

## What to know of a change before it is made, and while it is

note-plan-hosts-added = { $hosts } will be added
note-plan-members-stay = { $hosts } will store cluster data. Reverting the cluster file does not undo this: a member can only be removed together with its host, by `quorate node remove`
note-plan-address-steps = serving both the old and the new address takes { counted-steps } in addition to this plan
note-plan-address-moves = { $overlap ->
    [no] the virtual IP of { $endpoint } changes from { $from } to { $to }. Both addresses cannot be served during this change, so clients are interrupted until they use the new one
   *[yes] the virtual IP of { $endpoint } changes from { $from } to { $to }. The old address is removed last, which closes its connections: update clients that connect by IP address before then
}
note-plan-connections-end = { $host } is serving database clients and restarts last: open connections will be closed, and applications must reconnect
note-plan-connections-cut = database connections through { $host } will be closed when its load balancer is reconfigured: applications must reconnect
note-plan-tolerance = { $capability }: the failure tolerance is { $before } now, down to { $during } during each restart on { $hosts }, and { $after } afterwards
note-plan-tolerance-falls = { $capability }: the failure tolerance permanently falls from { $before } to { $after }. Run `quorate survive` for details
note-plan-tolerance-stops = { $capability } will be down during the restart on { $hosts }: no other host can take over. The failure tolerance is { $before } now, and { $after } afterwards
note-plan-tolerance-replaced = { $capability }: the failure tolerance is { $before } now, { $during } from the removal of { $host } until its replacement has joined, and { $after } afterwards
note-plan-backup-missing = the backup directory { $path } does not exist on { $host }, so backups will fail. Create it, or mount its disk
note-plan-backups-elsewhere = backups move from { $from } to { $to }. Existing backups stay in { $path } on { $from }, where restores will not find them. { $stays ->
        [yes] To keep the current location, set `host: { $from }` under `backup.to.directory`
        [lost] They are lost with the host, unless that directory is on remote storage: in that case, mount it on { $to } first
       *[no] To keep them, copy the contents of that directory to { $to }
    }
note-plan-schemas-empty = { $new } will be created empty: schemas are not renamed, and the data stays in { $old }. To keep using that data, keep the old name in the cluster file
note-plan-backups-stop = { $kind ->
        [database] database
        [kubernetes] Kubernetes
       *[files] file
    } backups will stop. Existing backups are kept, but later changes cannot be restored
note-plan-notifications-stop = notifications will no longer be sent through { $channels }
note-plan-ports-close = { $ports } will no longer be published: update or stop the clients that still connect there
note-plan-data-stay = removed from the cluster file but kept in the database if they exist (schemas: { $schemas }; accounts: { $accounts }). The accounts can still log in. To drop them and their data, run: { $statements }
note-address-moves = changing the address of { $endpoints }: adding the new address, updating the names, then removing the old address
note-settling = waiting up to { $seconds } s for the cluster to become healthy{ $host ->
    [none] {""}
   *[other] {" "}({ $host }: { $what })
}

## Hosts that come and leave

note-node-remove = { $hosts } will be removed from the cluster. Active roles move to other hosts, then everything that `apply` installed is stopped and removed. Database data and shared files stay on disk.
note-node-remove-lost = { $hosts } will be treated as permanently lost. Wipe it before you power it on again: otherwise it would still act as a cluster member and could claim the cluster's addresses.
note-node-successor = Then { $host } ({ $address }) will join.
note-node-successor-first = { $host } ({ $address }) will join first, then { $former } will be removed.
note-node-backup = Backups have moved to another host. Creating the first backup there.
note-node-no-backup = the hosts were removed, but { $to } has no backup yet. Fix the error above, then take each configured kind of backup: `quorate backup create db` (database), `quorate backup create files` (shared storage), `quorate backup create etcd` (etcd). { $stays ->
        [lost] Earlier backups were lost with { $from }, unless { $path } was on remote storage
       *[other] Earlier backups are still in { $path } on { $from }
    }
note-remove-hands-over = switching the database primary from { $host } to { $to }: clients must reconnect
note-node-after-that = After that:
note-node-leaves = { $host } will be removed from: { $componentList }.
note-node-successor-copies = { $host } will copy the database after that, because the database already has its maximum number of hosts.
note-node-other-successor = the replacement of { $host } by { $successor } is incomplete. Rerun the original command to finish it, or cancel it with `quorate node remove { $successor }` (add `--lost` if that host is gone)
note-node-not-joined = { $successor } has not finished joining, so { $host } was not removed. Rerun this command to resume, or cancel with `quorate node remove { $successor }` (add `--lost` if that host is gone)
note-replacement-not-ended = the replacement of { $host } by { $successor } is incomplete. To resume, rerun the same `quorate node replace` or `quorate apply --remove-hosts`. To cancel, run `quorate node remove { $successor }` with a cluster file that lists { $host }
note-node-had-outside-key = { $hosts } held a private key for these servers, which is deleted from its disk. Cluster hosts will reject that key, but external clients accept it as long as they trust the same root CA. If copies of the disks exist, run `quorate secret rotate --authorities` afterwards and distribute the new root CA.
note-node-had-passwords = Cluster passwords are not rotated and may remain on the disks of { $hosts }. If those disks could be exposed, run `quorate secret rotate --all` afterwards.
note-node-then-authorities = The certificate authorities (CAs) will then be rotated on all hosts; `--keep-authorities` skips this. Servers that use them restart one at a time, which temporarily lowers the failure tolerance by one. Back up the new `root-ca.key` afterwards.
note-node-rotation-postponed = The CAs cannot be rotated while { $hosts } is unreachable. Run `quorate secret rotate --authorities` when it is back.
note-node-plan-apply = The new cluster file will then be applied:
note-node-remove-refused = Removing { $hosts } would make the cluster file invalid, as shown below. Replace the host with `quorate node replace HOST NAME=ADDRESS`, or remove several hosts at once with `quorate node remove HOST,HOST`. Add `--lost` for permanently lost hosts.
note-node-removed = The hosts were removed. Reconfiguring the remaining hosts.
note-node-keys-kept = CA rotation was skipped as requested, so the certificates of { $hosts } remain valid. If its disks could be exposed, invalidate them with `quorate secret rotate --authorities`.
note-node-keys-deleted = The private keys on { $hosts } were deleted. If copies of its disks exist, such as VM snapshots, invalidate the keys with `quorate secret rotate --authorities`.
node-ok-to-stop = { $hosts } can be stopped now without causing an outage.
node-ok-to-stop-with-impact = { $hosts } can be stopped now without an outage of the infrastructure. Review the warnings about pods above.
note-remove-begins = removing { $host }
note-remove-host-silent = { $host } is unreachable. Power it on so that it can be removed gracefully. If it is permanently lost, add `--lost` to `node remove` or `node replace`
note-remove-host-serves = { $host } is not lost: { $witness } can still reach its { $component }, which could accept writes that the replacement would never receive. Power off { $host } and retry, or fix its SSH access and omit `--lost`
note-remove-host-answers = { $host } is reachable, so it is not lost. Omit `--lost` to remove it gracefully
note-remove-to-single = only one database host would remain, and Galera or replication cannot be converted back to a single server. Use `quorate node replace`, or dump and reload the data: see “Migrate to another kind of database” in docs/operate/changing.md
note-remove-last = cannot remove these hosts: no remaining host would provide { $capability }
note-remove-loses = cannot remove these hosts: { $capability } would go down{ $down ->
        [none] {""}
       *[other] {" "}(hosts with unavailable members: { $down })
    }. Repair or add other hosts first
note-remove-no-heir = cannot remove { $host }: it is the database primary, and no other host can take over. Check `quorate db status`
note-node-unknown = { $host } is not in the cluster. Hosts: { $hosts }
note-clean-belongs = { $host } ({ $address }) is still a cluster member. Remove it with `quorate node remove { $host }`, or, if it is permanently lost, run `quorate node replace --lost { $host } NAME=ADDRESS`
note-clean-nobody-tells = cannot determine whether { $host } is still a cluster member: too few control hosts are reachable. Bring a majority online, then retry
note-node-clean = All services and files that cluster { $cluster } left on { $host } will be removed, except database data and shared files.
node-clean-nothing = Nothing to clean: { $host } has no resources of cluster { $cluster }.
node-clean-data-stay = No data was deleted, because its owner can no longer be determined. If { $path } still exists, delete it manually.
note-node-there-already = { $host } is already in the cluster file. If it has not joined yet, run `quorate apply`
note-node-successor-reached = connecting to { $host } at { $address }, the `externalAddress` of the host it replaces. If its external address differs, append it to the new host as @ADDRESS
note-node-file-changed = { $path } was modified while this command was running and was not overwritten. { $done ->
        [left] The hosts were removed, but the remaining hosts are not reconfigured yet. Rerun this command
       *[nothing] Rerun this command
    }
note-node-role = unknown role “{ $role }”. Roles: { $roles }
note-node-address = invalid host “{ $host }”: expected NAME=ADDRESS, such as node4=10.88.0.14. Append +ADDRESS for each service address, and then @ADDRESS for a separate SSH address
note-node-service-addresses = cannot replace { $host }: { $successor } needs an address on each of its service networks ({ $addresses }). Specify the new host as { $example }
note-node-by-hand = cannot edit the host list in { $path } automatically: it uses YAML features such as a bracketed list or a shared anchor. Edit it manually, then run `quorate apply` to add hosts or `quorate node remove HOST` to remove them
note-node-to-galera = The single database server becomes the first member of a Galera cluster (`galera: {"{}"}`). For a primary with replicas, set `replication: {"{}"}` instead before you apply the file.
node-added = Added the hosts to { $path }. Run `quorate apply` to deploy them.
note-node-never-applied = { $hosts } was never deployed, so only the cluster file was changed.
note-node-not-added = { $path } is unchanged.
node-file-then = { $path }, after the change
node-remove-stopping = Finishing the removal of the current host. Press Ctrl-C again to exit immediately
note-workflow-stopped = interrupted. Rerun this command to continue
note-remove-stopped = interrupted between two hosts. Resume with `quorate node remove { $hosts }`
note-plan-removal-undone = applying this file cancels the incomplete removal of { $hosts }. To finish the removal instead, rerun the same `quorate node remove` or `quorate node replace`
note-removal-not-ended = the removal of { $hosts } is incomplete. Rerun the same `quorate node remove` or `quorate node replace` to finish it; `quorate apply` would cancel it
note-node-also-left = the cluster file also no longer lists { $hosts }. Remove them together: `quorate node remove { $all }`
note-node-commas = there is no cluster file { $second }. If that is a host, separate multiple hosts with commas, not spaces: `{ $first },{ $second }`
note-node-successor-silent = { $host } is unreachable at { $address }. Power it on or check its address
note-plan-on-host = { $host }: { $warning }
note-step-needs-hosts = { $component } cannot start while { $absent } is unreachable. Restore access, then retry. To replace several hosts at once, write their successors into the file and pass all of the old hosts to `quorate node remove`
note-replace-same-machine = cannot replace { $former } with the same machine: its { $component } data would stay on the disk and could not rejoin under a new name. Use another machine, or keep the name { $former }. For a GlusterFS brick in a healthy cluster, you can also stop `quorate-brick` on that host, move its `brick` directory aside, and retry
note-remove-then-apply = { $hosts } was removed, but the remaining hosts are not reconfigured yet. Run `quorate apply`
note-stop-loses = cannot stop these hosts: { $capabilities } would go down{ $down ->
        [none] {""}
       *[other] {" "}(hosts with unavailable members: { $down })
    }

## Maintenance

column-leads = LEADS
leads-address = address of { $endpoint }
leads-service = service { $service }
leads-writes = database writes
maintenance-entered = { $hosts } is in maintenance and can be stopped. Its active roles have moved to other hosts, and member-down alerts are silenced for up to a day. When it is back, run `quorate maintenance exit { $word }`
node-drained = { $hosts } is drained: its active roles have moved to other hosts. To undo this, run `quorate node undrain { $word }`
maintenance-left = { $hosts } can take active roles again; roles that moved are not moved back. Replicas may still be catching up: run `quorate node ok-to-stop` before you stop the next host.
maintenance-was-not = { $hosts } was neither in maintenance nor drained.
note-maintenance-still-leads = { $host } still holds { $leads }: no other host can take over yet. Check `quorate status` for unhealthy or drained hosts. The role moves as soon as possible; to cancel, run `quorate { $ends } { $hosts }`
note-drain-keeps-serving = { $hosts } keeps serving { $service }, because no host in service has a healthy instance. Check `quorate status` before you stop { $hosts }
note-drain-nobody-left = no host would be left to take over
note-maintenance-yields = this host is drained or in maintenance, and yields its active roles to other hosts
note-host-maintenance = { $host } is in maintenance (since { $since }, by { $by }): it takes no active roles, and member-down alerts are silenced. When it is back, run `quorate maintenance exit { $host }`
note-db-switchover-to = cluster file { $host } not found. To specify the new primary, use `--to { $host }`
note-db-successor-rests = { $host } cannot become the primary: it is in maintenance or drained. Run `quorate { $ends } { $host }` first
note-db-successor-link-down = { $host } cannot become the primary: its link to the service network is down, so clients could not reach it. Run `quorate status` for the cause, and repair the link first
maintenance-ended-too = { $hosts } has also left maintenance: its alerts are active again, and rolling restarts may rely on it.
note-stop-has-backups = { $host } holds the backup directory: backups and restores are unavailable while it is stopped.
note-host-drained = { $host } is drained (since { $since }, by { $by }): it takes no active roles. To undo this, run `quorate node undrain { $host }`

## Upgrades and reboots

note-upgrade-looking = Checking all hosts for updates
note-upgrade-newest = The engines are up to date with the hosts' package sources.
note-upgrade-image-same = The hosts already use this engine image. Build a newer one with `quorate engines build`.
note-upgrade-image-whole = an engine image upgrades all engines on all hosts: omit `--engine` and `--hosts`
note-upgrade-backup = Creating a backup before the upgrade
note-upgrade-no-reboot = No host needs a reboot.
note-upgrade-wants-reboot = { $host } needs a reboot: { $why }
note-upgrade-plan-backup = A backup will be taken before the first host is upgraded.
note-upgrade-plan-reboots = These hosts will be rebooted one at a time, each lowering the failure tolerance while it is down: { $hosts }
note-upgrade-reboot-unknown = cannot determine whether { $host } needs a reboot: { $error }. Fix this, then retry
note-upgrade-hosts-unchecked = cannot check unreachable hosts for upgrades and pending reboots. Restore access and retry, or select the others with --hosts
note-reboot-needs-all = cannot reboot several hosts while another is unreachable. Restore access and retry, or reboot one host per command
note-upgrade-then-reboot = For a rolling reboot: `quorate node reboot { $hosts }`
reboot-question = Rolling reboot of { $hosts }? [y/N]
note-reboot-ends-maintenance = { $host } is in maintenance or drained, and will return to service after the reboot
note-upgrade-no-such-engine = this cluster does not run { $engine }. Engines: { $known }
note-reboot-begun = rebooting { $host }
note-reboot-done = { $host } is back, and the cluster is healthy.
note-reboot-done-degraded = { $host } is back. The cluster still has problems from before the reboot; see `quorate status`.
note-upgrade-of-image = this cluster uses an engine image. Build a newer one with `quorate engines build`, then run `quorate upgrade --engines IMAGE`. For pending reboots, run `quorate upgrade --reboot`
note-upgrade-no-source = cannot check for updates: { $host } failed to fetch its package lists ({ $error }). Check /etc/apt and connectivity to the package sources
note-upgrade-unsaved = skipping the pre-upgrade backup: backups are not configured
note-upgrade-unfinished = the upgrade is incomplete; the mixed versions are compatible. Fix the errors above, then rerun this command
note-reboot-declined = the reboot was not confirmed, so no host was rebooted
note-reboot-stays-in-maintenance = { $host } remains in maintenance. When it is reachable, run `quorate maintenance exit { $host }`
note-reboot-no-return = { $host } did not come back within 20 minutes. It remains in maintenance, and the rolling reboot was stopped. Check its console; when it is back, rerun this command for the remaining hosts
note-reboot-not-well = { $host } is back, but the cluster did not recover within 10 minutes ({ $worse }), so the rolling reboot was stopped. Check `quorate status`

## One database server becomes several

note-plan-single-replicated = the database on { $host } becomes the first primary and keeps serving while the other hosts copy its data. It restarts when they are ready, which pauses clients for up to 20 s; interrupting that restart leaves it down until the next `apply`. Create a backup afterwards: point-in-time recovery is not possible between the last backup and this change

## The record of a database is lost with etcd's members

note-plan-database-recovers = etcd has lost its record of the database: { $host }, the most up-to-date server, will become the primary. No writes are lost, except any held only by lost hosts
maintenance-told-later = { $hosts } is unreachable and will receive the change from the other hosts when it returns.
note-stop-loses-beside = { $why }. { $others } counts as stopped, because it is in maintenance and may be stopped at any time
note-stop-is-off = { $host } is unreachable: it is already powered off, isolated or overloaded
note-stop-pod-network = the pod network or DNS check fails on { $hosts }, so pods that move there may not work. Run `quorate status` for the cause. To keep pods off a failed node, drain it with `quorate node drain`
note-reboot-pod-network = { $why }. No other worker passes the pod network and DNS check. Run `quorate status` for the cause, and repair or reboot the failed workers first
note-node-lost-then-rotate = the remaining hosts are not fully reconfigured, and the certificates of { $hosts } are still valid. Run `quorate apply`, then `quorate secret rotate --authorities`
reboot-stopping = Stopping after the current host. Press Ctrl-C again to exit immediately, which leaves that host in maintenance.
note-reboot-stopped = interrupted between two hosts. Reboot the remaining hosts with `quorate node reboot { $hosts }`
note-reboot-remaining = the rolling reboot stopped between two hosts. When the cause is resolved, reboot the remaining hosts with `quorate node reboot { $hosts }`
note-recover-host-answers = { $host } ({ $address }) is no longer in the cluster file but is still reachable: it would keep running with the same data (split-brain). Power it off permanently, or add it back to the file
note-guard-maintenance = cannot restart { $component } on { $host }: { $capability } would go down if { $resting }, which is in maintenance, is stopped. Run `quorate maintenance exit { $resting }` first, or update only the host in maintenance with `--only HOST`
note-settling-slow = health checks on { $host } are timing out; waiting up to { $seconds } s longer
note-settling-copy = waiting for { $host } to copy the data; the copy continues if you press Ctrl-C
note-maintenance-nobody = all hosts are unreachable: { $why }
note-maintenance-unseen = the other hosts were updated, but { $host } is unreachable: { $why }. If it is running, it may still hold active roles: rerun this command before you stop it
note-node-replaced-already = the cluster file already lists { $successor } instead of { $host }. If the replacement was interrupted, `quorate status` shows the remaining steps
note-relocation-rename = Rename { $former } to { $host }.
note-relocation-readdress = Move { $host } from { $former } to { $address }.
note-relocation-then-apply = These steps stop the moved hosts' services and keep their data. Quorate then applies the file: it starts these hosts, and reconfigures the others one at a time.
note-relocation-starting = The hosts are prepared. Applying the file.
note-relocation-recorded = The cluster already has these names and addresses. Applying the file to complete any remaining steps.
note-relocation-postponed = unreachable: { $hosts }. These hosts rejoin when you run `quorate node readdress` again after they return. If one is lost, replace it with `quorate node replace --lost`
note-relocation-platform = the platform's own configuration and data may contain the former names and addresses, and Quorate does not change them. `quorate handover` writes the new values
note-relocation-kubernetes = all pods on { $hosts } restart. Update your own objects that contain former addresses, such as NFS volumes and load balancer pools. If the control endpoint changes, create new kubeconfigs with `quorate kubeconfig`
note-relocation-outage = the hosts must stop to change their name or address, which would cause an outage. To accept it, add --force. Reason: { $why }
note-relocation-outage-accepted = stopping these hosts causes an outage until the command ends
note-relocation-needed = the cluster file changes the name or address of { $hosts }, which `apply` cannot do. Run `quorate node readdress`, or restore the previous values
note-relocation-pending = This file changes the address of { $hosts }, but this command uses the applied addresses. If the machines have moved, run `quorate node readdress`
note-relocation-rename-needed = the cluster file renames { $former } to { $host }, which `apply` cannot do. Run `quorate node rename { $former } { $host }`, or restore the previous name
note-relocation-incomplete = the change of name or address is incomplete on { $hosts }. To finish either change, run `quorate node readdress`
note-relocation-interrupted = the change of names or addresses is incomplete, and the moved hosts may be stopped. No data was removed. To finish it, run the same command again
note-relocation-not-started = the hosts have their new names and addresses, but their services were not started. Run the same command again
note-relocation-renamed-unfinished = the rename has taken effect: the host is named { $name } in the cluster and in the cluster file. Steps remain on { $hosts }. Fix any errors above, then run `quorate apply`
note-relocation-other-file = an earlier change of name or address is incomplete on { $hosts }, and this file is not the one that the cluster has. Finish that change with the stored file (`quorate config show`), or remove these hosts
note-relocation-other-change = the cluster file also differs from the applied one in `{ $key }`. A move can change only names and addresses, and not both of one host. Revert the other edits (`quorate config diff`), and apply them afterwards
note-relocation-no-moves = the cluster file changes no host's name or address. For other changes, such as a virtual IP, run `quorate apply`
note-relocation-address-reused = cannot move { $host } to { $address }: another host of the cluster has had that address until now. Move that host to a free address first
note-relocation-bad-name = `{ $name }` is not a host name: use lowercase letters, digits and hyphens
note-relocation-name-taken = the cluster file already has a host named { $name }. Choose another name
note-relocation-unreachable = unreachable at its new address { $address }. Configure that address on the machine first. To move the other hosts now, add --without { $host }
note-relocation-renamed-unreachable = unreachable at { $address }, so it cannot be renamed. Bring the host back first
note-relocation-blank = the machine at { $address } has no files of this cluster. Check the address. If the host was reinstalled, add --without { $host } to deploy it again
note-relocation-other-machine = the machine at { $address } was deployed as { $found }, not as { $host }. Correct the addresses in the cluster file
note-relocation-no-address = { $address } is not assigned to any interface, and Quorate does not configure interfaces. Add the address to the machine first
note-relocation-former-address = the former address { $former } is still assigned, and the other hosts would reject connections from it. Remove it from the machine first
note-relocation-no-quorum = cannot update the members of { $component }: that needs a majority, and these are unreachable or have no intact data: { $hosts }. Bring them back, then run the command again
note-relocation-other-key = a host presents another SSH key than at its former address, so it may be another machine: { $keys }. Check the addresses. If the key has really changed, delete the host's line from { $path }
note-run-tries-again = checking the hosts again to retry the failed steps (attempt { $pass } of { $passes }); press Ctrl-C to stop
note-plan-address-known = the platform may have been installed with { $from }: update its settings and certificates too
note-plan-address-left = Quorate will release { $vip }: the address is unreachable until the platform claims it
note-maintenance-platform = The platform manages { $vip } and moves it when its current host is stopped.
note-db-reinit-continues = stopped waiting; { $host } continues to clone the primary. Follow it with `quorate db status`
config-column-result = RESULT
config-result-succeeded = succeeded
config-result-unhealthy = completed, cluster not healthy
config-result-failed = failed
config-result-interrupted = interrupted

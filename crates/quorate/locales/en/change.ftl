## What the file changes in a running cluster, and cannot be done

change-remove = remove
note-preflight-host-left = part of the cluster, but no longer in the file: { $hosts }. If that is meant, `quorate apply --remove-hosts` takes it out, or `quorate node remove --lost` where it is gone for good; otherwise put it back
note-preflight-newcomer-silent = this host is new in the file, and could not be reached at { $address }: correct its address, switch it on, or leave it out of the file for now
note-preflight-engine-exchanged = the database runs as { $was ->
    [mariadb] a single server
   *[other] { $was }
}, but the file asks for { $now ->
    [mariadb] a single server
   *[other] { $now }
}: its data would not be migrated. Restore the mode that the cluster has. To change it, dump the file's own schemas, run `quorate destroy --delete-data`, then on each database host `mv /var/lib/mysql /var/lib/mysql.old && mariadb-install-db --user=mysql`, apply the new file and load the dump on the host that writes; the accounts have new passwords then
note-preflight-data-unwanted = { $unit } has served data on this host, but the file no longer asks for it here: a member cannot leave alone while its host stays. Put back what asked for it (the host's role, or the section `database` or `storage`); or take the host out with `quorate node remove` or `node replace`, and add it again with its other roles. Once a host has the role `etcd`, control hosts need that too for their etcd
note-preflight-data-of-former = { $unit } is still here from when this host was a member: it was given up since. First clean it: `quorate node clean { $host }={ $address }`
file-differs = This file is not the one that was applied last (configuration revision { $generation }). The cluster is judged by the applied file; `quorate plan` shows what this one would change.
note-file-not-applied = this file is not the one that was applied last (configuration revision { $generation }), so it does not describe the running cluster: run `quorate apply` first, or name the file that was applied

## What hosts still lack of the file that was applied last

note-host-older = the file that was applied last (configuration revision { $applied }) is not complete on { $hosts }{ $generation ->
    [none] {""}
   *[other] {" "}(revision { $generation } there)
}: away at that time, or a part was left out. Run `quorate apply`; until then no virtual IP that has moved since is taken there
note-run-not-ended = the run of { $holder } that began at { $at } did not complete. { $steps ->
    [one] One step is
   *[other] { $steps } steps are
} not done yet: { $named }{ $more ->
    [0] {""}
   *[other] {" "}and { $more } more
}. `quorate apply` completes the run; if a step failed, fix its cause first
note-run-under-way = a run is in progress: { $holder }, since { $at }
note-reach-outdated = this host missed a change of the cluster file (configuration revision { $generation }): this address ({ $choice }) is no longer its own, and it does not take it. Run `quorate apply`

## What to know of a change before it is made, and while it is

note-plan-hosts-added = { $hosts } will be added
note-plan-members-stay = { $hosts } will hold data of the cluster. Changing the file back does not undo that: only `quorate node remove` takes a member out, with its host
note-plan-address-moves = the virtual IP of { $endpoint } changes from { $from } to { $to }. The old one is removed in the end, and connections there are closed: clients that do not use the name must know the new one by then
note-plan-connections-end = { $host } serves the clients of the database and restarts last: their open connections end then, and applications must connect again
note-plan-connections-cut = connections to the database that lead through { $host } end when its balancer takes up the change: applications must connect again
note-plan-tolerance = { $capability }: the failure tolerance is { $before } now, down to { $during } during each restart on { $hosts }, and { $after } afterwards
note-plan-tolerance-falls = { $capability }: the failure tolerance falls from { $before } to { $after }, and stays so; `quorate survive` says why
note-plan-tolerance-stops = { $capability } is down during the restart on { $hosts }: no other host can stand in. The failure tolerance is { $before } now, and { $after } afterwards
note-plan-tolerance-replaced = { $capability }: the failure tolerance is { $before } now, { $during } from when { $host } leaves until its successor has joined, and { $after } afterwards
note-plan-backup-missing = backups go to { $path } on { $host }, which does not exist: create it, or mount the disk that belongs there, or no backup can be made
note-plan-backups-elsewhere = backups will be made on { $to } instead of { $from }; those in { $path } on { $from } stay there, and no restore finds them. { $stays ->
    [yes] To go on where they are: `host: { $from }` under `backup.to.directory`
   *[no] To keep them, copy what is in that directory to { $to }
}
note-plan-schemas-empty = { $new } will be empty: schemas are not renamed, and the data stay in { $old }. To use them on, leave the old name in the file
note-plan-ports-close = { $ports } will be published no longer: clients must use the new ports from then on
note-plan-data-stay = the file no longer names these schemas: { $schemas }; and these accounts: { $accounts }. They stay on the database server, and the accounts can still log in. To remove them with their data: { $statements }
note-address-moves = the address of { $endpoints } changes: the new one answers first, then the names change, and the old one is removed last
note-settling = waiting at most { $seconds } s until everything works{ $host ->
    [none] {""}
   *[other] {" "}({ $host }: { $what })
}

## Hosts that come and leave

node-remove = { $hosts } will leave the cluster: what is led there passes to other hosts, then everything that `apply` made there is stopped and removed. Data of the database and shared files stay on its disk.
node-remove-lost = { $hosts } will count as lost for good. Make sure that it is never switched on again as it is: it would still take itself for a part of the cluster, and might answer at its addresses. Wipe it first.
node-successor = Then { $host } ({ $address }) joins.
node-successor-first = { $host } ({ $address }) joins first, and { $former } leaves after it.
node-backup = Backups are made on another host now, so the first one is made there.
note-node-no-backup = the hosts have left, but there is no backup on { $to }. Correct what is said above and run `quorate db backup`, or without a database `quorate snapshot take` or `quorate storage backup`. The earlier ones are still in { $path } on { $from }
note-remove-hands-over = switchover of the database from { $host } to { $to }: clients must connect again
node-after-that = After that:
node-leaves = { $host } is a member no longer of: { $groups }.
node-successor-copies = Then { $host } gets its copy of the database, which has no room for one more host before.
note-node-other-successor = { $successor } was to replace { $host }, and that has not ended. End it by the same command, or give it up first: `quorate node remove { $successor }`, with `--lost` if it is gone. Nothing was changed
note-node-not-joined = { $successor } has not joined completely, so { $host } stays for now. To go on, run the same command again. To give it up: `quorate node remove { $successor }`, with `--lost` if it is gone
note-replacement-not-ended = { $successor } was to replace { $host }, which is still there. To go on, run the same `quorate node replace` or `quorate apply --remove-hosts` again. To give it up: `quorate node remove { $successor }`, with a file that names { $host }
node-had-outside-key = { $hosts } had a key for these servers. The cluster's hosts will refuse it; clients outside accept it for as long as they trust that root. It is deleted there. If copies of its disks exist, run `quorate secret rotate --authorities` afterwards, and give those clients the new root.
node-had-passwords = The cluster's passwords stay, and the disks of { $hosts } may have them. If these can get into other hands, run `quorate secret rotate --all` afterwards.
node-then-authorities = Then the certificate authorities are replaced on all hosts (`--keep-authorities` leaves them). The servers that trust them restart one at a time: meanwhile the failure tolerance is lower by one. There will be a new `root-ca.key` to keep.
node-remove-refused = Without { $hosts } the cluster file would be wrong, as said below. Put a new host in the place of one with `quorate node replace HOST NAME=ADDRESS`, or name all that are to leave at once: `quorate node remove HOST,HOST`. Add `--lost` where they are gone for good.
node-removed = The hosts have left. The others are now told to do without them.
node-keys-kept = The certificates of { $hosts } still count, as you wished. If its disks can get into other hands, `quorate secret rotate --authorities` makes them worthless.
node-keys-deleted = The keys of { $hosts } were deleted there. If copies of its disks exist, such as snapshots of a virtual machine, `quorate secret rotate --authorities` makes them worthless.
node-ok-to-stop = { $hosts } can be switched off now: everything that works goes on.
note-remove-begins = { $host } leaves
note-remove-host-silent = { $host } cannot be reached. Switch it on, so that it can switch over and stop; if it is gone for good, use `node remove` or `node replace` with `--lost`
note-remove-host-serves = { $host } is not lost: { $witness } still reaches its { $component }, which would take writes that its successor never gets. Nothing was changed. Switch { $host } off and run this again; or fix its SSH and leave out `--lost`
note-remove-host-answers = { $host } can be reached, so nothing is lost: leave out `--lost`, and it switches over before it stops
note-remove-to-single = one database host would be left, and neither Galera nor replication becomes a single server again. Nothing was changed. Let another host take the place (`quorate node replace`), or dump and load the data: see "Another kind of database" in docs/changing.md
note-remove-last = without these hosts the cluster would no longer have this at all: { $capability }. Nothing was changed
note-remove-loses = this works now and would not without these hosts: { $capability }{ $down ->
    [none] {""}
   *[other] {" "}(already down: { $down })
}. Nothing was changed; repair or add other hosts first
note-remove-no-heir = { $host } leads the database, and no other host could take over, so it stays. See `quorate db status`
note-node-unknown = { $host } is not a host of the cluster; its hosts are { $hosts }
note-clean-belongs = { $host } ({ $address }) belongs to the cluster: `quorate node remove { $host }` takes it out; if it is gone for good, `quorate node replace --lost { $host } NAME=ADDRESS` puts another one in its place
note-clean-nobody-tells = Too few control hosts can be reached to tell whether { $host } still belongs to the cluster. Bring most of them back, then run the same command again. Nothing was changed
node-clean = Everything that the cluster { $cluster } left on { $host } will be stopped and removed. Data of the database and shared files stay on its disk.
node-clean-nothing = { $host } has nothing of the cluster { $cluster }.
node-clean-data-stay = No data were deleted: nothing there tells any more whose they are. If { $path } is still there, remove it by hand.
note-node-there-already = the file names { $host } already: `quorate apply` takes it in, if it has not joined yet
note-node-successor-reached = { $host } is reached at { $address }, the `externalAddress` of the host whose place it takes. If it has another one, write that into the file first
note-node-file-changed = { $path } was saved while this command ran, and stays as it was saved. { $done ->
    [left] The hosts have left, and the others do not know yet: run the same command again
   *[nothing] Nothing was changed: run the same command again
}
note-node-role = “{ $role }” is no role; there are { $roles }
note-node-address = “{ $host }” is not a name and an address, such as node4=10.88.0.14
note-node-by-hand = the hosts in { $path } are written in a way that only you can change, such as a list in brackets, or with an anchor that another host uses: edit the list by hand. Then `quorate apply` adds new hosts, and `quorate node remove HOST` takes out what the file no longer names
node-to-galera = The single database server becomes the first member of a Galera cluster (`galera: {"{}"}`). For a primary with replicas, write `replication: {"{}"}` there before you apply the file.
node-added = { $path } has the new hosts; they join with `quorate apply`.
node-never-applied = No file with { $hosts } was ever applied, so only the file has changed.
node-not-added = { $path } is as it was before.
node-file-then = { $path }, as it would be then
node-remove-stopping = Finishing with the host that is leaving; press Ctrl-C again to leave at once
note-remove-stopped = stopped between two hosts; `quorate node remove { $hosts }` goes on from there
note-plan-removal-undone = the removal of { $hosts } was begun, and this file takes it back in. To end the removal instead, run the same `quorate node remove` or `quorate node replace` again
note-removal-not-ended = the removal of { $hosts } was begun and did not end: run the same `quorate node remove` or `quorate node replace` again; `quorate apply` would take it back
note-node-also-left = the file no longer names { $hosts } either: `quorate node remove { $all }`. Nothing was changed
note-node-not-named = no host is named: write it before the file, such as `node1 { $file }`
note-node-commas = several hosts are written as one word, with commas: `{ $first },{ $second }`
note-node-successor-silent = { $host } cannot be reached at { $address }: switch it on or correct its address. Nothing was changed
note-remove-then-apply = { $hosts } has left, and the others do not know yet: `quorate apply` tells them
note-stop-loses = not now: without these hosts there would be no { $capabilities }{ $down ->
    [none] {""}
   *[other] {" "}(already down: { $down })
}

## Maintenance

column-leads = LEADS
leads-address = address of { $endpoint }
leads-service = service { $service }
leads-writes = writes to the database
maintenance-entered = Others have what { $hosts } led, and alerts about missing members wait, for a day at most. It can be stopped. When it is back: `quorate maintenance exit { $word }`
node-drained = Others have what { $hosts } led. To let it lead again: `quorate node undrain { $word }`
maintenance-left = { $hosts } may lead again. What others took over stays with them. Copies may still be catching up: ask `quorate node ok-to-stop` before the next host.
maintenance-was-not = { $hosts } was neither in maintenance nor drained.
note-maintenance-still-leads = { $host } still has: { $what }. No other host can take it now: see `quorate status`, and who else is drained. It is handed on as soon as one can; `quorate { $ends } { $hosts }` takes that back
note-drain-nobody-left = no host would be left to take over, so nothing was changed
note-maintenance-yields = others have what this host could lead, for it is in maintenance
note-host-maintenance = { $host } is in maintenance since { $since }, by { $by }: it leads nothing, and alerts about missing members wait. When it is back: `quorate maintenance exit { $host }`
note-db-switchover-to = there is no file { $host }. The new primary is named with `--to { $host }`
note-db-successor-rests = { $host } is in maintenance or drained, so it takes no writes; nothing was changed. Name another host with --to, or first run `quorate { $ends } { $host }`
maintenance-ended-too = { $hosts } was in maintenance, which has ended with this: alerts count it again, and restarts elsewhere may rely on it.
stop-has-backups = The backups are in a directory on { $host }: while it is off, none can be made or restored.
note-host-drained = { $host } is drained since { $since }, by { $by }: it leads nothing. To let it lead again: `quorate node undrain { $host }`

## Upgrades and reboots

upgrade-looking = Looking for newer versions on all hosts
upgrade-newest = The engines are the newest that the hosts' package sources offer.
upgrade-image-same = The hosts have the engines of this image already. `quorate engines build` makes a newer one.
note-upgrade-image-whole = all engines of an image go to all hosts together: leave out `--engine` and `--hosts`
upgrade-backup = A backup before anything is changed
upgrade-no-reboot = No host needs a reboot.
upgrade-wants-reboot = { $host } needs a reboot: { $why }
upgrade-then-reboot = For a rolling reboot: `quorate node reboot { $hosts }`
reboot-question = Rolling reboot of { $hosts }? [y/N]
reboot-ends-maintenance = { $host } is in maintenance or drained: that ends when it is back
note-upgrade-no-such-engine = this cluster does not run { $engine }; it has { $known }
reboot-begun = { $host } reboots
reboot-done = { $host } is back, and everything works.
note-upgrade-of-image = this cluster has its engines from an image: make a newer one with `quorate engines build`, then run `quorate upgrade --engines IMAGE`. For reboots: `quorate upgrade --reboot`
note-upgrade-no-source = { $host } cannot fetch its package lists, so nobody knows which versions are newer; nothing was changed. Check /etc/apt and the way to its sources: { $error }
note-upgrade-unsaved = no backup is made first, for the file asks for none
note-upgrade-unfinished = not all hosts have the newer engines; the versions work together. Correct what is reported above, then run the same command again
note-reboot-declined = no host was rebooted; use --yes where nobody can answer
note-reboot-no-return = { $host } has not come back within 20 minutes. It is in maintenance, and no other host was rebooted. Look at its console; when it is back, run the same command for the hosts that are left
note-reboot-not-well = { $host } is back, but not everything works, so no other host was rebooted: see `quorate status`

## One database server becomes several

note-plan-single-replicated = the database of { $host } becomes the first primary; the others copy its data while it serves. It restarts when the other hosts are ready, and clients wait up to 20 s; a run that is stopped just then leaves it down until the next `apply`. Make a backup afterwards: restores to a moment between this change and the last backup are not possible

## The record of a database is lost with etcd's members

note-plan-database-recovers = etcd has no record of the database any more: it goes on from { $host }, whose log goes furthest, and the others follow it. If hosts were lost, writes that only they had are gone; otherwise none is
maintenance-told-later = { $hosts } cannot be reached, and hears of it from the others when it is back.
note-stop-loses-beside = { $why }. { $others } counts as one of them: it is in maintenance, and may be stopped at any moment
note-stop-is-off = { $host } cannot be reached: it is off already, or isolated
note-node-lost-then-rotate = the other hosts were not brought to the new file completely, and certificates of { $hosts } are still accepted. Run `quorate apply`, then `quorate secret rotate --authorities`
reboot-stopping = This host is finished, and no other one is rebooted. Press Ctrl-C again to leave at once: then the host stays in maintenance.
note-reboot-stopped = stopped; everything works. For the hosts that are left: `quorate node reboot { $hosts }`
note-recover-host-answers = { $host } ({ $address }) is not in the file any more, but answers: it would go on beside this cluster, with the same data. Nothing was changed. Switch it off if it is lost for good; otherwise put it back into the file
note-guard-maintenance = { $component } on { $host } would restart while { $resting } is in maintenance and may be stopped at any moment: { $capability } would be down then. Nothing was changed. First run `quorate maintenance exit { $resting }`, or change just a host in maintenance with `--only HOST`
note-settling-copy = waiting until { $host } has its copy of the data; the copy goes on if you stop waiting with Ctrl-C
note-maintenance-nobody = no host can be reached, so nothing was changed: { $why }
note-maintenance-unseen = the other hosts were told, but { $host } cannot be reached: { $why }. If it runs, it may still lead something: run this again before you stop it
note-node-replaced-already = the cluster file names { $successor } and no { $host }. If this replacement was interrupted, `quorate status` says what is left to do
note-run-tries-again = looking at the hosts again, to retry what failed (attempt { $pass } of at most { $passes }); Ctrl-C ends the run
note-plan-address-known = the platform's installer may have been given { $from }: change it in the platform's settings and certificates too
note-plan-address-left = Quorate gives { $vip } up: nobody answers there until the platform takes it
maintenance-platform = The platform moves { $vip } itself, once the host that has it is stopped.

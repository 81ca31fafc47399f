# What was seen on hosts: one line each, saying what it is, what it means, and what to do.

## Preflight: what is wrong with the hosts before anything is changed on them

note-preflight-not-root = logged in as { $user } without root privileges: nothing can be installed or configured; add `sudo` under `ssh` in the cluster file, or log in as root
note-preflight-no-systemd = this host does not run systemd, which Quorate needs to manage services. Use a host that boots with systemd
note-preflight-os-untested = Quorate is untested on { $os } { $version } (tested: Debian 12 and 13), and packages may behave differently. Try it on spare hosts first
note-preflight-disk-full = only { $free } MiB is free under /var/lib: etcd and the database require { $need } MiB and stop when the disk is full. Free or add space
note-preflight-disk-tight = only { $free } MiB is free under /var/lib: enough to start, but a database copy or etcd history may fill it. At least { $want } MiB is recommended
note-preflight-memory-short = this host has { $memory } MiB of memory: etcd and the database require { $need } MiB and would be OOM-killed. Add memory
note-preflight-buffer-pool = `bufferPoolMib` is { $pool } MiB, but this host has { $memory } MiB of memory: the database would be OOM-killed. Use at most 80 % of the memory
note-preflight-memory-tight = this host has { $memory } MiB of memory: enough for tests, but the database may be OOM-killed under load. At least { $want } MiB is recommended
note-preflight-hostname = the hostname { $hostname } differs from the name in the cluster file, and will appear in logs and prompts. Change it with `hostnamectl set-hostname`, or use it in the cluster file
note-preflight-same-machine = { $hosts } are the same machine and would fail together. Check their addresses in the cluster file
note-preflight-same-hostname = { $hosts } share the hostname { $value }, so their logs and alerts are indistinguishable. Set unique names with `hostnamectl set-hostname`
note-preflight-same-machine-id = { $hosts } share the machine-id { $value }, probably from a cloned disk: DHCP may assign them the same address. On all but one, delete /etc/machine-id, run `systemd-machine-id-setup` and reboot
note-preflight-same-address = { $hosts } share the address { $value }, so connections may reach any of them. Remove it from all hosts except its owner
note-preflight-clocks-apart = clock skew is { $apart } ms (offsets from the median: { $clocks }), but certificates and etcd require less than 500 ms. Add `time: {"{}"}` to the cluster file, or run an NTP client on every host
note-preflight-clock-behind = the host's clock is { $seconds } s behind this machine: no certificates are issued, because the host would reject them as not yet valid. Compare `date -u` on both, and fix the wrong clock with `date -u -s`
note-preflight-clock-ahead = the host's clock is { $days } days ahead of this machine: no certificates are issued, because they would expire early on the host. Compare `date -u` on both, and fix the wrong clock with `date -u -s`
note-preflight-sources-apart = the clocks of the cluster's time servers differ by { $apart } ms (offsets from the median: { $clocks }), too much to determine the correct time. Fix the wrong clock with `date -u -s`
note-preflight-clocks-set = `apply` will correct these clocks before it issues certificates: { $clocks }
note-preflight-vip-taken = { $vip } (endpoint { $endpoint }) is already in use by { $mac }, so clients could reach the wrong machine. Choose an unused address, or power off that machine
note-preflight-vip-on-host = { $vip } (endpoint { $endpoint }) was assigned to { $interface } outside Quorate and would stay there after a failover. Remove it from the interface and its configuration, or stop the service that assigned it, such as the platform's keepalived
note-preflight-vrid-taken = VRRP router ID { $vrid } (endpoint { $endpoint }) is already in use on network { $network }, so the two groups would disrupt each other. Set the unused `vrid: { $free }` on the endpoint
note-preflight-port-taken = port { $port } is in use by { $process }, so the component that needs it cannot start. Stop and disable that process, or change its port. If it is the platform, set `portsBy: platform` on the endpoint instead
note-preflight-engine-runs = an unmanaged { $process } is already running on port { $ports }: applying will take it over and replace its configuration. Move any data you need elsewhere first
note-preflight-foreign-data = the database server has existing data ({ $schemas }) that joining the cluster would destroy. Export the schemas with mariadb-dump and drop them first
note-preflight-no-interface = the configured address { $address } is not assigned to any interface (found: { $found }), so services cannot listen on it. Fix the cluster file, or add the address to the host
note-preflight-other-cluster = this host belongs to cluster { $cluster }, and applying would remove it from that cluster. Check its address, or run `quorate destroy` with that cluster's file
note-preflight-external-unreachable = the database { $database } is unreachable from this host ({ $error }), so the platform cannot run here. Check the name, port, network and firewalls
note-preflight-external-denied = the database { $database } denied access to `{ $user }` ({ $error }). Check user and passwordFrom in the cluster file
note-preflight-external-not-from-here = the database { $database } does not allow logins from this host ({ $error }): its administrator must allow `{ $user }` from this address, or run `FLUSH HOSTS` if it was blocked for errors
note-preflight-external-refuses = the connection to the database { $database } as `{ $user }` failed: { $error }
note-preflight-external-far = the round trip to the database { $database } takes { $took } ms from this host, more than { $limit } ms: a page with a hundred queries takes seconds; use a database in the same local network
note-preflight-external-distant = the round trip to the database { $database } takes { $took } ms from this host, more than { $limit } ms: the platform will feel slow; a database in the same local network is better
note-preflight-external-plain = the database { $database } does not offer TLS, so its data crosses the network in plain text (the password does not). Enable TLS on the server, or accept this with `tls: disabled` under `database.external`
note-preflight-external-tls-disabled = sessions with the database { $database } are not encrypted, because the cluster file sets `tls: disabled`
note-preflight-external-privileges = in the database { $database }, `{ $user }` lacks { $privileges } on { $schema }, which schema migrations need. Have the administrator run: GRANT { $privileges } ON `{ $schema }`.* TO '{ $user }'@'%';
note-preflight-external-read-only = the database { $database } is read-only (read_only is on): it is a replica, or a failover is in progress. Point the cluster file to the primary
note-preflight-external-version = the database { $database } is version { $version }, but { $platform } { $platform-version } requires { $named }. Use a supported server, or correct platform.version in the cluster file
note-preflight-external-unnamed = the database { $database } is version { $version }, but { $platform } { $platform-version } only documents support for { $named }. It may work, but is unsupported
note-preflight-external-depends = the database { $database } is version { $version }, which only some versions of { $platform } support. Set platform.version in the cluster file, such as 5.1 or 5.17
note-preflight-external-unknown = the database { $database } reports an unrecognized version: { $version }. Verify manually that { $platform } { $platform-version } supports it
note-preflight-external-schema-created = the database { $database } has no schema { $schema }; it will be created with the character set { $charset }
note-preflight-external-schema-missing = the database { $database } has no schema { $schema } visible to `{ $user }`, who is not allowed to create it. Ask its administrator to run: CREATE DATABASE IF NOT EXISTS `{ $schema }` CHARACTER SET { $charset }{ $collate }; GRANT ALL PRIVILEGES ON `{ $schema }`.* TO '{ $user }'@'%';
note-preflight-external-schema-denied = in the database { $database }, `{ $user }` is not allowed to create and write tables in { $schema }. Ask its administrator to run: GRANT ALL PRIVILEGES ON `{ $schema }`.* TO '{ $user }'@'%';
note-preflight-external-charset = in the database { $database }, { $schema } has the character set { $found } ({ $collation }) instead of { $charset }: text could be rejected or lost. While it is empty, ask its administrator to run ALTER DATABASE `{ $schema }` CHARACTER SET { $charset }{ $collate }; or set its current character set under schemas

## Probes and verdicts: what does not work on a host

note-probe-hangs = the health check timed out after 1.5 s: the host is overloaded or the service is hung. Check the host's load and the service's log
note-unit-not-active = { $unit } is { $state } (not running). Check `journalctl -u { $unit }`, then run `quorate apply`
note-command-says = `{ $command }` reports a problem: { $said }
note-command-unanswered = `{ $command }` returned no result ({ $error }). Run it manually on the host
note-unit-unknown = cannot query the state of { $unit } ({ $error }): systemd is hung or overloaded. Check `systemctl status` on the host
note-addresses-unknown = cannot list the host's addresses ({ $error }) to check whether it holds the virtual IP. Rerun this command
note-http-silent = { $url } is not responding ({ $error }), so applications are unreachable through this gateway. Check `journalctl -u quorate-gateway -u nginx`, then run `quorate apply`
note-http-status = { $url } returned status { $status } instead of 200: the gateway is not working as configured. Check for drift with `quorate plan`
note-http-stranger = { $url } did not return “{ $expected }”: another server is using the port, or the configuration was modified. Check for drift with `quorate plan`
note-database-not-primary = { $host } is not the primary, or is not accepting writes yet: send the request to the primary
note-database-leads = { $host } is the primary or is being promoted: this operation requires a replica
note-database-silent = the database is not responding ({ $error }): it is stopped or hung. Check `journalctl -u mariadb`, then run `quorate apply`
note-database-no-account = the database does not have the account { $account } yet, so it cannot be queried; run `quorate apply`
note-database-no-table = the table quorate.writer is missing: the hosts cannot agree on a writer; run `quorate apply`
note-database-read-only = the database is read-only (read_only was enabled outside Quorate). To allow writes, run `SET GLOBAL read_only = 0`
note-database-refuses = the database refused a query: { $error }; see `journalctl -u mariadb`
note-sql-silent = the database at { $address } is not responding ({ $error }), so clients cannot connect. Check the load balancer and its backends
note-sql-refuses = the database at { $address } refuses clients: { $error }
note-sql-stranger = the server at { $address } is not MariaDB: another process is using the port. Stop it, then run `quorate apply`

## The cluster file and this machine

note-file-unreadable = cannot read { $path }: { $error }. Specify the cluster file with --file, or create one with `quorate init`
note-file-not-written = cannot write { $path }: { $error }. Existing files are never overwritten
note-bastion-address = { $host }: invalid bastion address { $address }: expected an IP address
note-secret-env-missing = the environment variable { $name } is not set. Set it to the password or secret, then retry
note-secret-kept = { $kind ->
        [env] the environment variable { $source } has no value
        [prompt] the prompt `{ $source }` was not answered
       *[file] cannot read { $source }
    }. Keeping the deployed value
note-secret-kept-expired = keeping the deployed certificate, which must be renewed: { $why }
note-secret-file-unreadable = cannot read the password file { $path }: { $error }
note-ca-file-unreadable = cannot read the CA file { $path }: { $error }. Relative paths are resolved from the current directory
note-secret-unreadable-here = { $why }. `apply` fails unless this file is already deployed. Check its path and permissions
note-secret-prompt-failed = cannot prompt for `{ $question }`: { $error }. Run in a terminal, or read the password from env or file
note-secret-unknown = unknown account { $name }. Accounts: { $known }
note-plan-unreadable = { $path } is not a saved plan: { $error }. Create one with `quorate plan -o`
note-plan-outdated = the saved plan is out of date: the hosts or the cluster file have changed. Review and save a new one with `quorate plan`
note-apply-declined = the plan was not confirmed
note-not-deployable-yet = cannot deploy { $placements }: no component serves the ports of the `control` endpoint, so its virtual IP has no health check. Remove `portsBy: quorate` from that endpoint, or publish a service on it
note-destroy-yes-file = --yes expects the cluster name. Run `quorate destroy --file { $file } --yes NAME`
note-destroy-declined = destroying { $cluster } requires confirmation: type its name, or pass --yes { $cluster }
note-selection-unknown = `{ $name }` does not match a component, host, step or step number. Components, in step order: { $components }. Hosts: { $hosts }
note-host-keys-unknown = cannot confirm unknown SSH host keys in a non-interactive session: { $keys }. Verify the fingerprints, then run in a terminal or use --accept-new-host-keys
note-host-keys-declined = the host keys were not confirmed

## Which cluster this is

note-file-stale = this file differs from the cluster's configuration revision { $generation }{ $by ->
        [unknown] {""}
       *[other] {" "}(applied by { $by } at { $at })
    }, and { $base ->
        [unknown] this machine has no record of the revision that it is based on
       *[known] is based on revision { $known }
    }. If you have not edited it, get the current file with `quorate config show`. Otherwise make sure that the diff above contains only your own changes, then retry with --from-generation { $generation }
diff-deployed = deployed on the cluster
diff-local = your file
note-host-of-other-cluster = { $host } belongs to cluster { $cluster }. If you renamed the cluster, set `metadata.name` back to { $cluster }. Otherwise check the address, or destroy that cluster first
note-state-missing = { $host } belongs to this cluster, but no reachable control host has the cluster state (configuration, certificates, passwords). Bring the other control hosts online first
note-version-too-old = this is quorate { $version }, but the cluster needs { $needed } or later: quorate { $last } last changed it. Upgrade quorate on this machine, then retry
note-version-downgrade = this is quorate { $version }, but the later version { $last } last changed the cluster. `quorate apply` downgrades the hosts; to avoid that, upgrade quorate on this machine
note-version-upgrade-final = `quorate apply` upgrades this cluster from Quorate 0.1, which cannot be undone. Afterwards, 0.1 cannot change it, so upgrade quorate for all operators
note-state-newer = a concurrent run has already stored configuration revision { $generation } of { $cluster } on this host. Check `quorate plan`
note-state-no-majority = only { $stored } of { $keepers } control hosts stored the new cluster state, so it was not applied. Bring a majority online, then retry
note-not-deployed = nothing is deployed on these hosts yet; `quorate plan` shows what `quorate apply` would do
note-state-none = no reachable control host has any cluster state yet. Run `quorate apply` first
note-state-unreachable = cannot read the cluster state: no reachable host has it. Restore access to the control hosts, then retry

## The run and its lock

note-lock-held = another run holds the lock: { $holder }, since { $since } (reported by { $host }). The lock expires { $left } s after that run stops responding
note-lock-override = wait for that run to end. If it is stuck and this cannot wait, repeat this command with --ignore-lock
note-lock-ignored = proceeding although { $holder } holds the lock. That run may fail; if it does, repeat it
note-lock-waiting = waiting up to { $seconds } s for slow control hosts, to acquire the run lock
note-lock-override-slow = those hosts may only be slow, and another run may hold the lock. If this cannot wait, repeat this command with --ignore-lock
note-lock-skipped = proceeding without the run lock: too few control hosts answered (missing: { $hosts }). Make sure that no other run is changing the cluster
note-lock-no-majority = cannot acquire the run lock: it requires a majority, but only { $granted } of { $keepers } control hosts are available (missing: { $missing }). Restore access to them, then retry. `quorate status` shows what still works
note-lock-lost = this step was not executed: the run lock (token { $token }) was taken over by a later run (token { $seen }, { $holder })
note-run-lock-lost = not started: this run no longer holds the lock on a majority of the control hosts. Rerun this command
note-run-stopped = not started: stopped by the operator
note-journal-failed = cannot write the run journal on this machine, so no more steps are started: { $error }

## Hosts and steps

note-host-refuses = state unknown: { $error }
note-host-unreachable = unreachable: { $error }
note-host-lost = lost the connection to { $host }: { $error }. Rerun this command when it is reachable
note-host-silent = { $host } has not responded for { $seconds } s. Check its load and disk, then retry
note-host-absent = { $host } is unreachable
note-host-answer = unexpected response from { $host }: its helper is a different version. Rerun this command
note-host-error = { $error }
note-certificate-not-issued = the certificate could not be issued: { $error }
note-step-timeout = timed out after { $seconds } s waiting for { $doing }
note-step-cancelled = cancelled: the step timed out
note-package-failed = cannot install the package { $package }. Check that the host's package sources (/etc/apt) are correct and reachable; without a source, use an engine image (`quorate engines build`, then `apply --engines`). Cause: { $error }
note-config-rejected = { $program } rejects the configuration with { $file } ({ $reason }). Fix the cause and run the command again
note-config-not-validated = { $file } is not validated, because { $program } cannot run ({ $why }). Until you fix this, errors in the file appear only when it is loaded
note-validator-missing = { $name } is not installed
note-reload-ignored = { $unit } did not load its new configuration: { $log }
note-rollback-config = { $why }. Restored the previous version of { $files }. Fix the cause and run `quorate apply` again
note-rollback-config-failed = { $why }. Reverting to the previous version of { $files } did not recover the unit: { $error }. Check its journal, then run `quorate apply` again
note-config-not-reverted = cannot restore the previous configuration on { $host }: { $error }. Apply a working cluster file before that host restarts
note-unit-failed = { $unit } failed to { $verb }: { $log }
log-follows = see the log below
log-title = Last log lines:
note-withdraw-other-cluster = this host belongs to the cluster { $cluster }, not to { $asked }; nothing was removed
note-guard-restoring = { $what } is being restored on { $host }: { $component } will restart when the restore has finished
note-guard-doubts = { $component } seems to be down: checking again before it restarts on { $host }
note-guard-waits = { $down ->
        [none] { $capability } would be down during the restart
       *[other] { $capability } would need { $down } during the restart
    }
note-guard-refused = cannot restart { $component } on { $host }: { $capability } would go down (hosts with unavailable members: { $down }). The component was not updated. Repair the failed members, then run `quorate apply` again

## How groups come and go

## What users of the platform notice

note-endpoint-silent = { $holder } holds the virtual IP of { $endpoint }, but the endpoint is not responding: a failover is in progress, or its backend is down or out of connections

## Drills: faults that a host refuses, and what one left

note-fault-bad-id = invalid fault ID `{ $id }`: use 1 to 64 letters, digits and hyphens
note-fault-other-cluster = this host belongs to the cluster { $cluster }, not to { $asked }; no fault was injected
note-fault-exists = fault { $id } is already active on this host. Clear it, or wait for its timer to clear it
note-fault-unit-refused = cannot inject a fault into { $unit }: drills only target services that are not needed to reach or recover the host
note-fault-unit-not-running = { $unit } is { $state }: there is nothing to stop; run `quorate apply` first
note-fault-no-effect = the processes of { $unit } did not exit or freeze within 10 s, possibly because of disk I/O. The fault was cleared
note-fault-fill-shared = cannot fill { $directory }: it is on the system filesystem { $mount }, so the fault would affect other services and could not be cleared. Use a dedicated filesystem
note-fault-fill-large = cannot fill { $directory }: { $mount } has { $free } MiB free, and a drill writes at most { $most } MiB. Use a host with a smaller filesystem
note-fault-inodes-many = cannot exhaust the inodes of { $directory }: { $mount } has no inode limit, or more than { $most } free inodes. Use a host with a smaller filesystem
note-fault-setting-kept = Quorate did not restore { $variable } by itself, so the drill restored it. Run `quorate apply` to update the agents
note-fault-no-nft = the host has no nftables, which is needed to drop packets; install the package nftables
note-fault-no-own-link = cannot cut the link with { $address } alone: no interface has this address, or the interface also carries cluster traffic. Use `cut host` instead
note-fault-no-program = neither this helper nor { $path } exists any more, so the host could not clear the fault automatically; no fault was injected
note-fault-timer-not-armed = systemd has not scheduled { $timer } ({ $state }), so the host could not clear the fault automatically; no fault was injected
note-fault-half-way = cannot inject the fault “{ $fault }” ({ $error }), and cleanup failed ({ $undo }). The host's timer keeps retrying the cleanup
note-fault-not-undone = the fault is not cleared: { $what } has not been restored. The host's timer keeps retrying; check `systemctl list-units 'quorate-drill-*'`
note-residue-record = the fault “{ $fault }” ({ $id }) is still active. Wait for its timer, or clear it with `systemctl start quorate-drill-{ $id }` on the host
note-residue-table = a drill left the nftables table { $table }, which drops packets. Remove it with `nft delete table { $table }`
note-residue-unit = a drill left { $unit } behind. Stop the unit with `systemctl stop`, or delete the file
note-residue-file = a drill left { $path }, which fills its filesystem. Delete it
note-residue-frozen = processes of { $unit } are frozen (pid { $pids }); resume them with `systemctl kill --signal=CONT { $unit }`
note-unknown-host = host { $host } is not in the cluster file. Hosts: { $hosts }
note-file-unwritable = cannot write { $path }: { $error }

## Drills: why one does not begin, or ends

note-drill-nothing = nothing to test: every fault is predicted to cause an outage. Add --expect-loss to inject them anyway
note-drill-declined = the drill was not confirmed; no fault was injected
note-drill-expects-loss = predicted to cause an outage: requires --expect-loss
note-drill-stopped = stopped by the operator
note-drill-ended-early = the drill ended early because the cluster did not recover
note-drill-unreachable = this machine cannot connect to { $addresses }, so the drill continued without this test client. To include it, open these TCP ports to this machine; `firewall: managed` opens them to the cluster's hosts only
note-drill-no-login = this machine cannot log in to the platform: { $why }. Check that it can resolve and reach { $url }
note-drill-no-pods = the drill continued without its pods: { $error }
note-drill-no-hosts = the hosts cannot be reached: { $error }
note-drill-no-clients = cannot start the drill's test clients: { $error }
note-drill-not-steady = the cluster is not healthy, so no fault was injected{ $what ->
        [none] {""}
       *[other] : { $what }
    }. See `quorate status`
note-drill-not-served = { $capability } is unavailable to the drill's test clients, so no fault was injected. The clients run on this machine, which must reach the virtual IPs and the hosts' cluster addresses
note-drill-loses-services = it would take down these services: { $services }. Add --expect-loss to run it
note-drill-no-lab = only lab hosts can be killed or paused. Specify their lab with --lab
note-drill-not-broken = the fault could not be injected: { $error }
note-drill-half-broken = cannot inject the fault ({ $error }), and cleanup failed: { $left }. Its timer or supervisor retries the cleanup within { $seconds } s. Do not start another drill until `quorate status` shows the cluster healthy

note-db-fate-takes-over = { $heir } takes over within seconds, without data loss
note-db-fate-takes-over-late = { $heir } takes over without data loss after applying its { $seconds } s backlog, which may take equally long
note-db-fate-takes-over-applied = { $heir } takes over without data loss after applying its backlog (duration unknown)
note-db-fate-taking-over = { $host } is no longer the primary: { $heir } has every acknowledged write and takes over
note-db-fate-hands-on = { $heir } takes over without data loss, then switches over to { $other } because its own service link is down
note-db-fate-no-link = clients lose the database: { $heir } takes over without data loss, but no replica has a working service link
note-db-fate-down = the database is down until { $host } is back: no other host is known to have every acknowledged write
note-db-fate-replaced = writes pause, then { $other } becomes the synchronous replica
note-db-fate-alone = writes pause, then { $primary } continues without a replica
note-db-fate-waits = writes block until a replica is back
note-db-fate-nothing = clients are not affected
note-db-fate-unknown = unknown: no host could read the database record from etcd
note-db-no-primary = the database has no primary. One is promoted automatically as soon as that is possible without data loss. Check `quorate db status`
note-db-primary-unreachable = the primary { $host } could not be queried, but replicas are still connected to it, so it may be serving clients. Run `quorate status`, and restore access to { $host }
note-db-no-synchronous = there is no synchronous replica, so no other host is known to have every write. Check `quorate db status`, and bring a replica online first
note-db-already-primary = { $host } is already the primary
note-db-does-not-follow = { $cause ->
    [fault] { $host } cannot become the primary: { $why }
    [unreachable] { $host } cannot become the primary: the host is unreachable or its agent does not respond. Check `quorate status`, or choose another replica with --to
   *[other] { $host } is lagging behind { $primary } or is not replicating. Find the cause with `quorate db status`, or reinitialize it with `quorate db reinit { $host }`
}
note-db-successor-out-of-space = { $host } cannot become the primary: its data disk is full or out of inodes. Free space on it, or choose another replica with --to
note-db-has-primary = no failover is needed: the primary { $host } is healthy. To change the primary without data loss, run `quorate db switchover`
note-db-host-silent = cannot promote { $host }: its agent is not responding. Start the agent, or check `journalctl -u quorate-agent` there
note-db-force-no-etcd = cannot promote { $host }: its agent cannot read etcd, which every promotion requires. Bring a majority of etcd members online; if they are permanently lost, replace them first
note-db-reinit-abandoned = cannot reinitialize { $host }: the clone failed, and the host has kept its data. Find the cause with `journalctl -u quorate-agent` on it, then run this command again
note-db-reinit-primary = cannot reinitialize { $host }: it is the primary and holds the authoritative data. Run `quorate db switchover` first
note-db-no-such-host = { $host } is not a database host. Database hosts: { $hosts }
note-db-failover-needs-force = a manual failover can lose acknowledged writes; safe failovers happen automatically. Add --force to accept data loss, or change the primary safely with `quorate db switchover`
note-db-declined = the operation was not confirmed
note-db-order-not-done = the request was accepted but has not completed after { $seconds } s; { $host } may still be retrying. Check `quorate db status`
note-db-order-lags = { $host } is still { $lag } s behind after { $seconds } s, so { $primary } remains the primary. Check { $host } for long transactions or locks (`SHOW PROCESSLIST`), and retry when `quorate db status` shows no lag
note-db-not-replicated = this command requires a database with primary/replica replication (`database: replication`). For the state of this database, run `quorate status`
note-db-verify-no-copies = this command requires a database that Quorate deploys (`single`, `galera` or `replication`)

note-restore-declined = loading into the live database was not confirmed
note-block-without-end = cannot update { $path }: the end marker of Quorate's block is missing. Restore `{ $line }` above any lines of your own
note-db-fate-loses-etcd = etcd loses quorum, and writes stop until it recovers
note-db-fate-no-etcd = etcd is not responding: automatic failover is unavailable until it regains quorum
note-host-odd-answer = unexpected response from { $host }: its agent is a different version. Run `quorate apply`

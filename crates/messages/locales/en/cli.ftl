# The program's own words.

label-error = error:
label-warning = warning:
label-info = info:
label-help = help:

file-not-deployable = { $cluster }: the file is well-formed, but `apply` would refuse it. Fix the problems above first
file-right = { $cluster }: the file is valid, { counted-hosts }
file-problems-alike = … and { $count } more of this kind, on these lines: { $lines }
file-problems = { $path }: found { $count ->
        [one] { $count } error
       *[other] { $count } errors
    }
host-keys-new = The SSH keys of these hosts are not known yet. Verify the fingerprints with `ssh-keygen -lf` on their consoles:
host-keys-question = Trust these keys? [y/N]
preflight-summary = { counted-hosts }: { counted-errors }, { counted-warnings }

stage-configure = configure
stage-run = run
stage-once = inside the engine

change-ensure = create if missing
change-create = create
change-change = change
change-start = start
change-stop = stop
change-restart = restart
change-reload = reload
change-enable = start at boot
change-drift = configuration drift: changed outside Quorate
change-hidden = { $aspect }: replaced with the value in the cluster state (not shown)
change-encryption-keys = updates the keys that encrypt Kubernetes Secrets (not shown). A rotation first adds a new key, and removes the old keys after all Secrets are re-encrypted

plan-empty = nothing to change on { counted-hosts }
plan-summary = { counted-steps } on { counted-hosts }, { $blocked } of them blocked
plan-leftovers = { $host } has resources that are no longer in the cluster file: { $keys }

apply-question = Apply this plan? [y/N]
apply-question-details = Apply this plan? [y/N, d shows every change]
apply-stopping = { $steps ->
        [0] Stopping: no step is running.
       *[other] Stopping after { counted-steps } in progress.
    } Press Ctrl-C again to exit immediately; the run lock then expires within 20 s.
note-apply-first-part = This is the first of two plans. Kubernetes, storage and services follow when the bundle has been pushed.
apply-unchanged = nothing to change, { $seconds } s
apply-done = { counted-done } done in { $seconds } s; log in { $directory }
apply-incomplete = { $done } of { counted-total } done in { $seconds } s. Fix the errors above, then run `quorate apply` to resume. Log in { $directory }
apply-part-stopped = { $done } of { counted-total } done in { $seconds } s. Log in { $directory }
apply-stopped = { $done } of { counted-total } done in { $seconds } s, then stopped. Run `quorate apply` to resume. Log in { $directory }
note-apply-stopped-before = Stopped.
step-skipped = not started, because { $needs } did not complete

destroy-question = This removes { $cluster } from all its hosts. Type the cluster's name to continue:
destroy-host = { $host }: { $removed } removed, { $kept } kept
destroy-kept = { $kind ->
        [data] data kept
        [directory] directories kept
        [package] packages kept
        [user] accounts kept
       *[other] also kept
    }: { $names }

state-healthy = healthy
state-degraded = degraded
state-lost = down
state-maintenance = in maintenance
state-drained = drained
state-unknown = unknown
state-unreachable = unreachable
status-host-group = { $count } hosts
status-build = Quorate { $build }
status-build-on-hosts = Quorate { $build } on { $hosts }
status-build-here = This binary is { $build }. `quorate plan` shows whether it can be applied to the hosts.
status-hosts-summarised = To list every healthy host, run `quorate status --all-hosts`.
host-gone-for-good = If { $host } is permanently lost, replace it with `quorate node replace --lost { $host } NAME=ADDRESS`.
margin-of = { $now } of { $full }

column-capability = CAPABILITY
column-state = STATE
column-margin = FAILURE TOLERANCE
column-message = MESSAGE
column-service = COMPONENT
column-platform = PLATFORM
column-healthy = HEALTHY
column-node = HOST
column-address = ADDRESS
column-roles = ROLES

capability-control = control plane
capability-coordination = coordination (etcd)
capability-database = database
capability-reads = reads
capability-ingress = ingress
capability-artifacts = image registry
capability-storage = storage
capability-export = NFS export
capability-workloads = workloads
capability-platform = platform login
subject-service = service { $service }
margin-external = external
hosts-not-ready = Fix these errors first. `quorate check --hosts` shows all findings, including warnings.
no-changes = No changes were made.

note-alert-reduced = { $component }: at least one of { $total } members is down; redundancy is reduced
note-alert-no-margin = { $component }: no redundancy is left; it cannot tolerate another failure
note-alert-stopped = { $component }: failing on every host; clients are not affected
note-alert-lost = { $component } is down: { $below ->
        [1] no member is healthy
       *[other] it needs { $below } of its { $total } members
    }

apply-resumed = the previous run was interrupted during { $step } (started at { $at }); resuming from the current state of the hosts

db-record = epoch { $epoch }: { $primary } is primary; synchronous: { $sync }
db-record-last = epoch { $epoch }: no host accepts writes; the last primary was { $primary }, synchronous: { $sync }
db-record-unreachable = epoch { $epoch }: the last known primary, { $primary }, could not be queried; synchronous: { $sync }
db-durability-disk = durability: replicaDisk (the synchronous replica flushes each write before acknowledging it)
db-durability-memory = durability: replicaMemory (a power loss of the synchronous replica together with a permanent loss of the primary loses recent writes)
db-nobody = none (writes are acknowledged by the primary only)
db-nobody-waits = none (writes block until a replica acknowledges them)
db-column-host = HOST
db-column-role = ROLE
db-column-log = LOG
db-column-lag = LAG
db-column-if-lost = IF IT FAILS NOW
db-role-primary = primary
db-role-primary-alone = primary, asynchronous
db-role-primary-waits = primary, waiting for a replica
db-role-synchronous = synchronous replica
db-role-asynchronous = asynchronous replica
db-role-waiting = waiting ({ $why })
db-role-promoting = being promoted ({ $why })
db-role-handing-over = switching over
db-role-fencing = fencing itself ({ $why })
db-role-starting = starting
db-role-silent = not responding
db-role-uncoordinated = (no recent response from etcd)
note-db-switched = { $host } is primary now ({ $seconds } s)
note-db-switching = waiting up to { $seconds } s for { $host } to catch up; { $primary } accepts writes until then
note-db-switched-alone = there is no synchronous replica yet, so no host can take over from { $host }. Check `quorate db status` before you stop a host
note-db-forced = { $host } is primary now after a forced failover ({ $seconds } s). Check your applications for missing writes.
note-db-reinitialised = { $host } was reinitialized from the primary and is replicating again ({ $seconds } s)
note-db-failover-warning =
    Automatic failover has not happened because it could lose data. Acknowledged writes are on the last primary, { $primary }, or on its synchronous replicas: { $sync }.
    Promoting { $host } (log position { $log }) permanently discards every acknowledged write that it is missing. Unresponsive hosts: { $silent }.
    To avoid data loss, bring { $primary } or a synchronous replica online instead; the database then recovers automatically. If failover is paused, bring { $primary } online and run `quorate db resume`.
note-db-failover-behind = { $ahead } has writes that { $host } lacks. To keep them, use --to { $ahead }
note-db-reinit-warning = The data on { $host } will be replaced with a copy from the primary. The current data is kept as .quorate-old in the data directory, until a later clone needs the space.
db-go-on = Continue? [y/N]

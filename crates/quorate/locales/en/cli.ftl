# The program's own words.

label-error = error:
label-warning = warning:
label-info = info:
label-help = help:

file-right = { $cluster }: the file is valid, { counted-hosts }
file-problems-alike = … and { $count } more of this kind, on these lines: { $lines }
file-problems = { $path }: { $count } to correct; nothing was done
host-keys-new = These hosts are seen for the first time. Compare the fingerprints with `ssh-keygen -lf` on their consoles:
host-keys-question = Are they right? [y/N]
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

plan-empty = nothing to change on { counted-hosts }
plan-summary = { counted-steps } on { counted-hosts }, { $blocked } of them blocked
plan-leftovers = { $host } still has what the file no longer asks for: { $keys }

apply-question = Carry this out? [y/N]
apply-question-details = Carry this out? [y/N, d shows every change]
apply-stopping = { $steps ->
    [0] Stopping: no step is running, and no other is started. Press Ctrl-C again to leave at once; the lock then lasts up to 20 s.
   *[other] Finishing { counted-steps }, and starting no other. Press Ctrl-C again to leave at once; the lock then lasts up to 20 s.
}
apply-first-part = This is the first of two plans. Kubernetes, storage and services follow when the bundle has been pushed.
apply-unchanged = nothing to change, { $seconds } s
apply-done = { counted-done } done in { $seconds } s; log in { $directory }
apply-incomplete = { $done } of { counted-total } done in { $seconds } s. Correct what is reported above, then run apply again: it does the rest. Log in { $directory }
apply-part-stopped = { $done } of { counted-total } done in { $seconds } s. Log in { $directory }
apply-stopped = { $done } of { counted-total } done in { $seconds } s, then stopped. `quorate apply` does the rest. Log in { $directory }
apply-stopped-before = Stopped; nothing was changed.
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
host-gone-for-good = If { $host } is gone for good, `quorate node replace --lost { $host } NAME=ADDRESS` lets another machine do its work.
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
hosts-not-ready = Nothing was changed: correct this first. `quorate check --hosts` shows everything, warnings too.

note-alert-reduced = { $component }: at least one of { $total } members is down; redundancy is reduced
note-alert-no-margin = { $component }: fewer than { $below } of { $total } members work; no redundancy is left, and the next failure takes the service down
note-alert-stopped = { $component }: works on no host; clients are served without it
note-alert-lost = { $component }: { $below ->
        [1] no member works
       *[other] fewer than { $below } of { $total } members work
    }; the service is down, and so is what depends on it

apply-resumed = the previous run was interrupted in { $step }, which it had started at { $at }; continuing from the present state of the hosts

db-record = epoch { $epoch }: { $primary } is primary; synchronous: { $sync }
db-record-last = epoch { $epoch }: no host accepts writes; the last primary was { $primary }, synchronous: { $sync }
db-nobody = nobody (writes are acknowledged by the primary alone)
db-nobody-waits = nobody (writes wait until a replica confirms them)
db-column-host = HOST
db-column-role = ROLE
db-column-log = LOG
db-column-lag = LAG
db-column-if-lost = IF IT FAILS NOW
db-role-primary = primary
db-role-primary-alone = primary, asynchronous
db-role-primary-waits = primary, waits for a replica
db-role-synchronous = synchronous replica
db-role-asynchronous = asynchronous replica
db-role-waiting = waiting ({ $why })
db-role-promoting = being promoted ({ $why })
db-role-handing-over = switching over
db-role-fencing = fencing itself ({ $why })
db-role-starting = starting
db-role-silent = does not answer
db-role-uncoordinated = (no recent answer from etcd)
db-switched = { $host } is primary now ({ $seconds } s)
db-switching = waiting at most { $seconds } s for { $host } to apply what was written; { $primary } takes writes until then
db-switched-alone = no replica confirms writes yet, so no host could take over from { $host }: see `quorate db status` before you stop one
db-forced = { $host } is primary now, by force ({ $seconds } s). Compare what it has with what your applications expect.
db-reinitialised = { $host } replicates again, from a new copy of the primary's data ({ $seconds } s)
db-failover-warning =
    Agents fail over by themselves whenever nothing can be lost. They have not: the last primary was { $primary }, and whatever was acknowledged is there or on: { $sync }.
    Making { $host } primary (its log ends at { $log }) permanently loses every acknowledged write that it lacks. Hosts that did not answer: { $silent }.
    Instead, you can bring { $primary } or a synchronous host back: then nothing is lost, and the agents do the rest.
db-reinit-warning = The data on { $host } are replaced by a copy of the primary's. Its present data stay as .quorate-old in the data directory until the next time.
db-go-on = Continue? (yes/no)

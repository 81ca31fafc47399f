# What is said around the work: the next command, what is waited for, what was not begun.

next-init = Next: write your hosts into the file, then `quorate check{ $file }`
next-init-printed = Next: save it with `quorate init -o cluster.yaml`, and write your hosts into it
next-check = Next: `quorate check --hosts{ $file }` checks whether the hosts are ready; it changes nothing
next-check-hosts = Next: `quorate plan{ $file }` shows what would be done
next-plan = Next: `quorate apply{ $file }` does it, after asking you
next-engines = Next: `quorate apply --engines{ $file }` deploys on hosts that have only systemd and SSH
next-apply = Next: `quorate status{ $file }` shows what works and how many more hosts may fail, `quorate drill{ $file }` tests it

step-waits = { $step } waits: { $what }
steps-for-one-reason = { counted-steps } { $why }
status-also-on = { $what } (the same on { $others })

plan-total = { counted-steps } on { counted-hosts }
plan-details = Every change, with its diff: `quorate plan --details{ $file }`
column-made = MADE
column-changed = CHANGED
column-started = STARTED
column-restarted = RESTARTED
column-stopped = STOPPED
column-removed = REMOVED
column-number = NO.
column-component = COMPONENT
column-hosts = ON

note-output-incomplete = standard output could not be written completely ({ $error }): what is there is incomplete; make room and run it again
note-cluster-taken-back = { $cluster } is not deployed: it was removed with `quorate destroy`, run on this machine. To deploy it again, run `quorate apply` at a terminal, which asks you to compare the hosts' fingerprints, or with --accept-new-host-keys: { $keys }
next-kubeconfig = Next: `quorate kubeconfig{ $file }` prints a kubeconfig for kubectl; on the masters, kubectl works as it is
next-handover = Next: `quorate handover{ $file }` writes the input of the platform's installer, and says how to run it
handover-written = Written, for you alone to read: { $files }
region-nothing = No region record leads to a single host of this cluster.
region-updated = The records point to the endpoints now.
note-region-declined = nothing was changed. Answer with y, or give --yes
note-handover-not-healthy = nothing is handed over while the cluster is not healthy: the platform would be installed on what does not work. Repair what is shown above, and run this again
note-handover-file-differs = { $path } was edited or is not from here, and was left as it is; nothing was written. Move it aside, or name another directory with --output
note-handover-password-changed = the password of { $names } is no longer the one that was applied, and the platform would get the former one; nothing was written. Run `quorate apply` first: it keeps the new one, also where no host changes
note-handover-not-written = { $path } cannot be written: { $error }; name another directory with --output

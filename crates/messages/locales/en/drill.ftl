# `quorate drill` on a terminal; what it shares with the page is in page.ftl.

drill-planned = Tests planned: { $count }
drill-all-serve = everything is predicted to stay available
drill-loses = predicted to go down: { $capabilities }
drill-open = may go down, depending on which host is the leader at that moment: { $capabilities }
drill-loses-held = { $capability } is predicted to go down if { $address } is held by { $hosts }
drill-question = This injects faults into the running cluster, one after another, and clears each of them. Start? [y/N]
drill-stopping = Stopping after the current fault is cleared. Press Ctrl-C again to exit immediately; the hosts then clear the fault automatically.
drill-begins = { $number }/{ $of }  { $name }
drill-awaiting-health = the cluster is not healthy{ $what ->
        [none] {""}
       *[other] {" "}({ $what })
    }; waiting up to { $seconds } s for it to recover
drill-steady = everything is available; injecting the fault
drill-broken = fault injected; observing
drill-undone = fault cleared; waiting for the cluster to recover
drill-slowed-down = the hosts are overloaded; slowing the clients down, so later downtimes are less precise
drill-whole = recovered
drill-as-predicted = as predicted
drill-not-as-predicted = not as predicted
drill-columns = predicted / observed (downtime)
drill-late-reads = stale reads: { $count }; this was predicted for this database
drill-gaps = { $capability }: downtime p50 { $p50 }, max { $max } over { counted-trials } in which it was predicted to stay available
column-fault = FAULT
column-whole-after = RECOVERY TIME
note-drill-client-panicked = a test client crashed, so this trial has no verdict. This is a bug in Quorate{ $left ->
        [none] {""}
       *[other] . The cleanup is incomplete: { $left }
    }. Check the cluster with `quorate status`

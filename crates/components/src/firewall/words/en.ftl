component-firewall = host firewall
note-firewall-refuses = { $by } blocks { $what }, which this host needs: cluster traffic, clients or virtual IPs may fail
note-firewall-unmanaged = { $by } blocks { $what }, and Quorate cannot add a persistent rule because it cannot tell how the ruleset is loaded. Run these commands, make the rules persistent, and set `firewall: operator`
note-firewall-still-refuses = { $by } still blocks { $what }: another rule takes precedence over Quorate's. Allow it with these commands
note-firewall-unchecked = The firewall was not checked on { $hosts }: listing its rules timed out. Run `quorate check --hosts`, which waits longer

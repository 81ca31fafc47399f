component-firewall = firewall of the host
note-firewall-refuses = { $by } refuses { $what }, which this host needs: the cluster, its clients or its virtual IPs may fail
note-firewall-unmanaged = { $by } refuses { $what }, and Quorate cannot open it permanently, because it is not known what loads these rules: open it with these lines, make sure that they persist, and set `firewall: operator`
note-firewall-still-refuses = { $by } still refuses { $what } after Quorate opened it: another rule comes first; open it with these lines

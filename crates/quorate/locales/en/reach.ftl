## What clients reach

note-endpoint-unreached = nobody reaches { $endpoint } (port { $ports }): { $holder } has the address and gets an answer itself, { $hosts } get none. Look for a packet filter on { $holder } (`nft list ruleset`)
note-endpoint-shut = nobody reaches { $endpoint } (port { $ports }): { $holder } have the address and get an answer themselves, and other hosts get through to none of them. Look for packet filters there (`nft list ruleset`)
note-endpoint-at-former = { $endpoint } is still served at { $address }: its move to the new address was not completed, and names point to the old one; run `quorate apply`
note-endpoint-missed = { $hosts } do not reach { $endpoint } (port { $ports }) on { $holder }; others do. Look for a packet filter on { $holder }, and for one that keeps { $hosts } from going out (`nft list ruleset`)
note-endpoint-not-from-here = this machine does not reach { $endpoint } (port { $ports }) on { $holder }; the hosts do. It may be in another network, or a packet filter may not let it in
note-endpoint-hosts-only = no client reaches { $endpoint } (port { $ports }): the packet filter on { $holder } lets in the cluster's hosts and nobody else. Let your clients in; the lines below let in all
note-endpoint-standby-hosts-only = { $holder } cannot stand in at { $endpoint }: its packet filter lets in the cluster's hosts and no client
note-reach-yields = other hosts do not get through to this one ({ $choice }), and do to { $host }, which takes over. Look for a packet filter on this host (`nft list ruleset`). If this stays after the filter is gone, run `systemctl restart quorate-agent` there
note-port-silent = nobody listens at { $address } ({ $error })
note-no-host-reached = no host can be reached from this machine, so nothing is known of the cluster, which may well be working: see below why
note-held-up = all writes wait for { $host }: see below why
note-serves-as-before = serves as before the change, which has not ended; if no run is under way, run `quorate apply` again

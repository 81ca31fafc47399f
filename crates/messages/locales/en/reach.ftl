## What clients reach

note-endpoint-unreached = { $endpoint } is unreachable (port { $ports }): it responds locally on { $holder }, which holds the address, but not from { $hosts }. Check the firewall on { $holder } (`nft list ruleset`)
note-endpoint-shut = { $endpoint } is unreachable (port { $ports }): it responds locally on { $holder }, which hold the address, but not from other hosts. Check their firewalls (`nft list ruleset`)
note-endpoint-at-former = { $endpoint } is still served at { $address }: its address change is incomplete, and its names point to the old address. Run `quorate apply`
note-endpoint-missed = { $hosts } cannot reach { $endpoint } (port { $ports }) on { $holder }, but other hosts can. Check the inbound firewall rules on { $holder } and the outbound rules on { $hosts } (`nft list ruleset`)
note-endpoint-not-from-here = this machine cannot reach { $endpoint } (port { $ports }) on { $holder }, but the cluster hosts can. It may be on another network or blocked by a firewall
note-endpoint-hosts-only = clients cannot reach { $endpoint } (port { $ports }): the firewall on { $holder } only allows cluster hosts. Allow your clients; the commands below allow all sources
note-endpoint-standby-hosts-only = { $holder } cannot take over { $endpoint }: its firewall allows cluster hosts but blocks clients
note-reach-isolated = this host cannot reach the other agents, so it does not claim a virtual IP that is in service ({ $choice }). Check the firewalls. If the host was replaced, run `quorate node clean`
note-reach-yields = other hosts cannot reach this host ({ $choice }) but can reach { $host }, which takes over. Check the firewall on this host (`nft list ruleset`). If this persists after the firewall is fixed, run `systemctl restart quorate-agent` there
note-port-silent = nothing is listening on { $address } ({ $error })
note-no-host-reached = all hosts are unreachable from this machine, so the cluster state is unknown; it may still be healthy. See the errors below
note-held-up = { $host } is blocking all writes; its component shows the cause
note-hosts-impaired = impaired on { $hosts }
note-serves-as-before = still serving with the previous configuration, because a change is incomplete. If no run is in progress, run `quorate apply` again
note-endpoint-rejects = { $hosts } can connect to { $endpoint } (port { $ports }) on { $holder }, but the database does not accept the session: it is out of connections, overloaded or failing over. See the database's component below
note-endpoint-link = other hosts cannot reach { $endpoint } (port { $ports }) on { $holder }: links to its service network may have failed silently. Check the switch port and VLAN of each host
note-endpoint-network = { $hosts } did not get a response from { $endpoint } (port { $ports }) on { $holder }, because the network between them is impaired: see below

## Network quality

note-network-loss = about { $percent }% packet loss
note-network-mtu = an MTU black hole, which drops full-size packets
note-network-flapping = a flapping link
note-network-impaired = the network of this host is impaired by { $fault }. Healthy hosts take over its roles until it is stable again, except a paused database writer. Check its cable, switch port, MTU and error counters (`ip -s link`)
note-network-path = the network path to { $hosts } is impaired by { $fault }. The fault cannot be attributed to one host, so no role moves. Check the switches, the MTU and the error counters (`ip -s link`) at both ends
note-network-peer-impaired = the network of { $hosts } is impaired by { $fault }, and its agent is not responding. Check its cable, switch port, MTU and error counters (`ip -s link`)
note-network-yields = this host yields { $choice } to a healthy host such as { $host }, because its network is impaired
note-stalling-yields = this host yields { $choice } to a healthy host such as { $host }, because { $unit } is being suspended repeatedly. Find the process that sends it SIGSTOP, such as a CPU limiter
note-unit-stalling = { $unit } is being suspended repeatedly, which delays clients, and no other host can take over. Find the process that sends it SIGSTOP, such as a CPU limiter
note-network-etcd-leader = etcd leadership moved to { $successor }, because the leader's network is impaired by { $fault }

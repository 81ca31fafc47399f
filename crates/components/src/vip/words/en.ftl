component-vip = keepalived (virtual IPs)
note-vip-holder-unasked = the virtual IP of { $endpoint } is serving clients from a host that could not be queried: { $hosts }
note-vip-changes-hands = cannot reassign the virtual IP { $vip } from { $from } to { $to } in one change: two hosts would hold it temporarily. First apply a change that moves { $from } to an unused address
note-vip-no-holder = no host holds the virtual IP of { $endpoint }: no candidate is healthy, or the address is still moving to one
note-vip-several-holders = { $hosts } all hold the virtual IP of { $endpoint }: check that they receive each other's VRRP packets (IP protocol 112), and that keepalived is not hung on any of them
watch-vip-unreached = a published port is unreachable from all other hosts, so clients cannot connect. Check the firewall on the host that holds the address, your load balancer, and `quorate status`
note-interface-moved = { $address } has moved to { $interface }, but the virtual IPs are still configured on the previous interface. Run `quorate apply`
watch-vip-several-holders = several hosts hold the same virtual IP, so client connections may break. Check that they receive each other's VRRP packets (IP protocol 112)
